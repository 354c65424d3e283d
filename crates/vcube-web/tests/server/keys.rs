//! Calls that name their machine by its key, and members that the gateway does not list.

use std::fs;
use std::net::SocketAddr;

use axum::{Json, Router};
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::running::{Running, eventually, free_address, program};
use crate::world::{dead, echo, node, site};

const SECRET: &str = "0123456789abcdef0123456789abcdef";

/// Starts a node that answers every request with its id.
async fn with_id(id: u8) -> SocketAddr {
    node(Router::new().fallback(async move || Json(json!({ "nodeId": id })))).await
}

async fn json_at(gateway: &Running, target: &str) -> Value {
    serde_json::from_str(&gateway.ask(&format!("GET {target}"), &[]).await.text).unwrap()
}

async fn health_by_key(gateway: &Running, position: usize, key: &Value) -> Value {
    json_at(gateway, &format!("/node/{position}/api/health?node-key={}", key.as_str().unwrap())).await
}

fn start_with_secret(options: &str, secret: &str) -> Running {
    let folder = site();
    fs::write(folder.path().join("secret"), secret).unwrap();
    Running::start_with(&format!("{options} --secret-file secret"), folder, |_| ())
}

/// Regression test: after the dead b had left the list, a call for c reached d.
#[tokio::test]
async fn a_key_leads_to_its_machine_after_a_change_of_the_list_and_to_no_other_once_that_has_left() {
    let nodes = [with_id(0).await, with_id(1).await, with_id(2).await].map(|address| format!("http://{address}"));
    let folder = site();
    fs::write(folder.path().join("settings"), json!({ "nodes": nodes }).to_string()).unwrap();
    let gateway = Running::start_with("--config settings", folder, |_| ());
    let before = json_at(&gateway, "/config.json").await["listing"].clone();

    fs::write(gateway.file("settings"), json!({ "nodes": [&nodes[2], &nodes[0]] }).to_string()).unwrap();
    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("The configuration was reloaded").await;

    assert_eq!(health_by_key(&gateway, 0, &before["keys"][0]).await["nodeId"], 0);
    assert_eq!(health_by_key(&gateway, 1, &before["keys"][1]).await["error"], "node_not_listed");
    assert_eq!(health_by_key(&gateway, 2, &before["keys"][2]).await["nodeId"], 2);
    assert_eq!(json_at(&gateway, "/node/0/api/health").await["nodeId"], 2, "without a key, the position counts");

    let now = json_at(&gateway, "/config.json").await["listing"].clone();
    assert_ne!(now["edition"], before["edition"]);
    assert_eq!(gateway.ask("GET /node/7/api/health", &[]).await.header("x-node-list"), now["edition"]);
    let is_recorded = async || (json_at(&gateway, "/status.json").await["keys"] == now["keys"]).then_some(());
    eventually("the keys in the record", is_recorded).await;
}

#[tokio::test]
async fn a_node_receives_its_query_without_the_key_and_its_maintenance_is_marked_at_any_position() {
    let folder = site();
    fs::write(folder.path().join("settings"), r#"{"maintenance": ["/node/1"]}"#).unwrap();
    let options = format!("--config settings --node Paris=http://{} --node Évry=http://{}", echo().await, echo().await);
    let gateway = Running::start_with(&options, folder, |_| ());

    let answer = gateway.ask("GET /node/0/api/health?a=1&node-key=%C3%89vry", &[]).await;
    assert!(answer.text.starts_with("GET /api/health?a=1 "), "{}", answer.text);
    assert_eq!(answer.header("x-node-maintenance"), "true");
}

#[tokio::test]
async fn gateways_with_named_nodes_agree_in_any_order() {
    let [paris, lyon] = [format!("Paris=http://{}", with_id(0).await), format!("Lyon=http://{}", with_id(1).await)];
    let [a, b] = [free_address(), free_address()];
    let common = format!("--gateway http://{a} --gateway http://{b} --metrics-listen 127.0.0.1:0");
    let first = Running::start(&format!("{common} --listen {a} --node {paris} --node {lyon}"));
    let _second = Running::start(&format!("{common} --listen {b} --node {lyon} --node {paris}"));

    first.wait_for_log(&format!("The gateway http://{b} lists the same nodes")).await;
    let report = json_at(&first, "/gateways.json").await["gateways"][1].clone();
    assert_eq!([&report["machines"], &report["nodes"]], ["same", "other_order"], "earlier pages are still warned");
    assert!(!first.log().contains("another order"), "{}", first.log());

    let metrics = first.metrics().await;
    assert!(metrics.contains(&format!("vcube_sibling_same_nodes{{gateway=\"http://{b}\"}} 1")), "{metrics}");
}

#[tokio::test]
async fn the_key_of_a_gateway_that_reaches_a_node_at_another_address_stays_valid_at_the_others() {
    let [a, b] = [free_address(), free_address()];
    let common = format!("--gateway http://{a} --gateway http://{b}");
    let first = Running::start(&format!("{common} --listen {a} --node http://{}", with_id(7).await));
    let second = Running::start(&format!("{common} --listen {b} --node http://{}", with_id(7).await));
    let key = json_at(&second, "/config.json").await["listing"]["keys"][0].clone();
    first.wait_for_log(&format!("The gateway http://{b} lists the same nodes")).await;

    drop(second);
    let is_lost = async || (json_at(&first, "/gateways.json").await["gateways"][1]["state"] == "lost").then_some(());
    eventually("the loss", is_lost).await;
    assert_eq!(health_by_key(&first, 0, &key).await["nodeId"], 7);
}

/// Regression test: after each restart of a gateway, the rows of the monitor said for 15 s that it did not list their nodes.
#[tokio::test]
async fn a_gateway_takes_the_keys_of_another_from_its_first_call_on() {
    let [a, b] = [free_address(), free_address()];
    let common = format!("--gateway http://{a} --gateway http://{b}");
    let running = Running::start(&format!("{common} --listen {a} --node http://{}", with_id(7).await));
    let has_id = async || (json_at(&running, "/status.json").await["ids"][0] == "7").then_some(());
    eventually("the id of the node", has_id).await;
    let key = json_at(&running, "/config.json").await["listing"]["keys"][0].clone();

    let starting = Running::start(&format!("{common} --listen {b} --node http://{}", with_id(7).await));
    assert_eq!(health_by_key(&starting, 0, &key).await["nodeId"], 7);
    assert_eq!(health_by_key(&starting, 0, &json!("other")).await["error"], "node_not_listed");
}

/// Regression test: whoever started a gateway with guessed addresses could compare its digests with those of a site.
#[tokio::test]
async fn without_the_secret_the_right_addresses_give_neither_the_keys_nor_the_digests_of_a_gateway() {
    let mut nodes = String::new();
    for id in 0..12 {
        nodes += &format!(" --node http://{}", with_id(id).await);
    }
    let published = async |gateway: &Running| {
        let listing = json_at(gateway, "/config.json").await["listing"].clone();
        let own = json_at(gateway, "/gateways.json").await["own"].clone();
        let [keys, edition, addresses] = ["keys", "edition", "addresses"].map(|field| listing[field].clone());
        [keys[0].clone(), edition, addresses, own["keys"][0].clone(), json!([own["addresses"], own["ranks"]])]
    };
    let gateway = start_with_secret(&nodes, SECRET);
    let of_site = published(&gateway).await;

    for guess in [Running::start(&nodes), start_with_secret(&nodes, &SECRET.to_uppercase())] {
        let guessed = published(&guess).await;
        assert!(guessed.iter().zip(&of_site).all(|(guessed, real)| guessed != real), "{guessed:?} {of_site:?}");
        assert_eq!(health_by_key(&gateway, 0, &guessed[0]).await["error"], "node_not_listed");
    }
}

#[tokio::test]
async fn gateways_with_one_secret_have_the_same_keys_and_agree_about_nodes_that_report_no_id() {
    let [a, b] = [free_address(), free_address()];
    let nodes = format!("--node http://{} --node http://{}", dead().await, echo().await);
    let common = format!("--gateway http://{a} --gateway http://{b} {nodes}");
    let first = start_with_secret(&format!("{common} --listen {a}"), SECRET);
    let second = start_with_secret(&format!("{common} --listen {b}"), &format!("{SECRET}\r\n"));

    assert_eq!(json_at(&first, "/config.json").await, json_at(&second, "/config.json").await);
    first.wait_for_log(&format!("The gateway http://{b} lists the same nodes")).await;
}

#[tokio::test]
async fn while_only_one_gateway_has_the_secret_each_takes_the_keys_of_the_other() {
    let [a, b] = [free_address(), free_address()];
    let common = format!("--gateway http://{a} --gateway http://{b} --node http://{}", with_id(7).await);
    let with = start_with_secret(&format!("{common} --listen {a}"), SECRET);
    let without = Running::start(&format!("{common} --listen {b}"));

    for (one, other) in [(&with, &without), (&without, &with)] {
        let key = json_at(one, "/config.json").await["listing"]["keys"][0].clone();
        eventually("the node", async || (health_by_key(other, 0, &key).await["nodeId"] == 7).then_some(())).await;
    }
}

#[tokio::test]
async fn check_refuses_a_short_secret_and_asks_for_one_where_visitors_see_the_key_of_an_unnamed_node() {
    let folder = site();
    fs::write(folder.path().join("secret"), SECRET).unwrap();
    fs::write(folder.path().join("short"), &SECRET[1..]).unwrap();
    let node = format!("http://{}", dead().await);
    let check = |options: String| {
        let options = format!("--check --site . --trusted-proxies 127.0.0.1 {options}");
        let output = program().args(options.split_whitespace()).current_dir(&folder).output().unwrap();
        (output.status.success(), String::from_utf8(output.stderr).unwrap())
    };

    let (passes, said) = check(format!("--node {node}"));
    assert!(passes && said.contains("--secret-file"), "{said}");
    assert_eq!(check(format!("--node {node} --secret-file secret")), (true, String::new()));
    assert_eq!(check(format!("--node Paris={node}")), (true, String::new()));

    for (file, reason) in [("short", "short: a secret needs 32"), ("missing", "missing: ")] {
        let (passes, said) = check(format!("--node {node} --secret-file {file}"));
        assert!(!passes && said.contains(reason) && !said.contains(&SECRET[1..]), "{said}");
    }
}

/// Regression test: two of five members were dead, and nothing said so.
#[tokio::test]
async fn a_dead_member_that_the_gateway_does_not_list_is_logged_measured_and_recorded() {
    let peer = |id, state| json!({ "nodeId": id, "state": state, "ageMs": 0 });
    let answer = json!({
        "nodeId": "a", "quorum": true, "features": ["cluster-view"], "peers": [peer("b", "correct"), peer("c\n", "faulty")],
    });
    let listed = node(Router::new().fallback(async move || Json(answer.clone()))).await;
    let gateway = Running::start(&format!("--node http://{listed} --metrics-listen 127.0.0.1:0"));

    gateway.wait_for_log(r"A member that this gateway does not list is down (id c\n).").await;
    assert!(gateway.metrics().await.contains("vcube_unlisted_members_down 1"));
    let is_recorded =
        async || json_at(&gateway, "/status.json").await.to_string().contains("unlisted-down").then_some(());
    eventually("the entry", is_recorded).await;
}
