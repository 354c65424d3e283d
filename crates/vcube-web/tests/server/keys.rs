//! Calls that name their machine by its key, and members that the gateway does not list.

use std::fs;
use std::net::SocketAddr;

use axum::{Json, Router};
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::running::{Running, eventually, free_address};
use crate::world::{echo, node, site};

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
