//! What gateways find out about each other.

use std::net::SocketAddr;

use axum::http::StatusCode;
use axum::{Json, Router};
use serde_json::{Value, json};

use crate::running::{Running, eventually, free_address};
use crate::world::{dead, echo, node};

/// Starts a gateway for each list of nodes. All know each other, and the `further` ones.
fn start<const N: usize>(lists: [&[SocketAddr]; N], further: &[SocketAddr]) -> [Running; N] {
    let options = |name: &str, addresses: &[SocketAddr]| -> String {
        addresses.iter().map(|address| format!(" --{name} http://{address}")).collect()
    };
    let addresses = lists.map(|_| free_address());
    let common = format!("--metrics-listen 127.0.0.1:0{}", options("gateway", &[&addresses, further].concat()));
    std::array::from_fn(|index| {
        Running::start(&format!("--listen {} {common}{}", addresses[index], options("node", lists[index])))
    })
}

/// Waits until a page reads this `state` and these `nodes` of each gateway.
async fn wait_for(gateway: &Running, expected: &[[&str; 2]]) {
    let is_reported = async || {
        let report: Value = serde_json::from_str(&gateway.ask("GET /gateways.json", &[]).await.text).unwrap();
        let found = report["gateways"].as_array().unwrap().iter().map(|entry| json!([entry["state"], entry["nodes"]]));
        (found.collect::<Value>() == json!(expected)).then_some(())
    };
    eventually(&format!("{expected:?}"), is_reported).await;
}

async fn has_sample(gateway: &Running, name: &str, about: SocketAddr, value: u8) -> bool {
    gateway.metrics().await.contains(&format!("vcube_sibling_{name}{{gateway=\"http://{about}\"}} {value}"))
}

#[tokio::test]
async fn a_gateway_with_another_order_or_other_nodes_is_named_without_the_address_of_a_node() {
    let (a, b, c) = (echo().await, dead().await, echo().await);
    let [first, swapped, other] = start([&[a, b], &[b, a], &[a, c]], &[]);
    wait_for(&first, &[["up", "same"], ["up", "other_order"], ["up", "other_nodes"]]).await;
    first.wait_for_log(&format!("The gateway http://{} lists the nodes in another order", swapped.address)).await;
    first.wait_for_log(&format!("The gateway http://{} lists other nodes", other.address)).await;
    assert!(has_sample(&first, "same_nodes", first.address, 1).await);
    assert!(has_sample(&first, "same_nodes", swapped.address, 0).await);
    let origin = format!("http://{}", other.address);
    let report = first.ask("GET /gateways.json", &[("origin", &origin)]).await;
    assert_eq!((report.header("access-control-allow-origin"), report.header("cache-control")), (&*origin, "no-store"));
    assert!(report.text.contains(&origin) && !report.text.contains(&a.to_string()), "{}", report.text);
}

#[tokio::test]
async fn a_node_may_have_another_address_at_each_gateway_if_it_says_who_it_is() {
    let with_id = async |id: u8| node(Router::new().fallback(async move || Json(json!({ "nodeId": id })))).await;
    let [first, _second] = start([&[with_id(0).await], &[with_id(0).await]], &[]);
    wait_for(&first, &[["up", "same"], ["up", "same"]]).await;
}

#[tokio::test]
async fn a_gateway_that_reaches_no_node_and_one_that_is_lost_are_each_logged_once_and_measured() {
    let [first, second] = start([&[echo().await], &[dead().await]], &[]);
    let address = second.address;
    wait_for(&first, &[["up", "same"], ["no_node", "other_nodes"]]).await;
    assert!(has_sample(&first, "without_nodes", address, 1).await && has_sample(&first, "up", address, 1).await);
    let no_node = format!("The gateway http://{address} reaches no node.");
    first.wait_for_log(&no_node).await;
    drop(second);
    wait_for(&first, &[["up", "same"], ["lost", "unknown"]]).await;
    assert!(has_sample(&first, "up", address, 0).await);
    let lost = format!("The gateway http://{address} is lost: ");
    let losses = async || Some(first.log().split_once(&no_node)?.1.matches(&lost).count()).filter(|count| *count > 0);
    assert_eq!((eventually("the loss", losses).await, first.log().matches(&no_node).count()), (1, 1));
}

/// Starts a node that answers only while `true` is sent to its gate.
async fn gated_node(id: u64) -> (tokio::sync::watch::Sender<bool>, std::net::SocketAddr) {
    let (gate, is_open) = tokio::sync::watch::channel(true);
    let answer = async move || {
        is_open.clone().wait_for(|is_open| *is_open).await.unwrap();
        Json(json!({ "nodeId": id }))
    };
    (gate, node(Router::new().fallback(answer)).await)
}

/// Regression test: the page waited for such a gateway, and took the nodes behind it for dead.
#[tokio::test]
async fn a_gateway_that_alone_does_not_hear_from_a_node_says_so_at_once() {
    let (gate, gated) = gated_node(0).await;
    let (_open, same) = gated_node(0).await;
    let other = node(Router::new().fallback(async || Json(json!({ "nodeId": 1 })))).await;
    let [first, _second] = start([&[gated, other], &[same, other]], &[]);
    wait_for(&first, &[["up", "same"], ["up", "same"]]).await;

    gate.send(false).unwrap();
    first.wait_for_log("is down").await;
    let answer = first.ask("GET /node/0/api/health", &[]).await;
    assert_eq!((answer.status.as_u16(), answer.text.contains("no_route")), (502, true), "{}", answer.text);

    gate.send(true).unwrap();
    let is_served = async || (first.ask("GET /node/0/api/health", &[]).await.status == 200).then_some(());
    eventually("the node is served again", is_served).await;
}

/// Regression test: the page waited for its second opinion on a dead node, and advised a restart.
#[tokio::test]
async fn a_gateway_that_alone_hears_from_no_node_lets_no_call_hang() {
    let (gates, ways): (Vec<_>, Vec<_>) =
        [gated_node(0).await, gated_node(1).await, gated_node(0).await, gated_node(1).await].into_iter().unzip();
    let [blind, _other] = start([&ways[..2], &ways[2..]], &[]);
    wait_for(&blind, &[["up", "same"], ["up", "same"]]).await;

    gates[..3].iter().for_each(|gate| gate.send(false).unwrap());
    blind.wait_for_log("is reached by another gateway, but not from here").await;
    blind.wait_for_log("Bookings have stopped at this gateway.").await;
    let answer = blind.ask("GET /node/0/api/health", &[]).await;
    assert_eq!((answer.status.as_u16(), answer.text.contains("no_route")), (502, true), "{}", answer.text);
}

/// Regression test: the log kept "refused" for a gateway that had started with an untrusted certificate.
#[tokio::test]
async fn a_gateway_that_stays_lost_for_another_reason_is_logged_again() {
    let other = free_address();
    let [gateway] = start([&[echo().await]], &[other]);
    gateway.wait_for_log(&format!("The gateway http://{other} is lost: ")).await;

    let listener = tokio::net::TcpListener::bind(other).await.unwrap();
    tokio::spawn(axum::serve(listener, Router::new().fallback(StatusCode::BAD_GATEWAY)).into_future());
    gateway.wait_for_log("answers 502").await;
}

#[tokio::test]
async fn another_kind_of_server_and_a_full_gateway_are_up_and_a_proxy_without_its_gateway_is_not() {
    let answering = async |status: u16, body: &'static str| {
        node(Router::new().fallback(async move || (StatusCode::from_u16(status).unwrap(), body))).await
    };
    let further = [
        answering(404, "").await,
        answering(200, r#"{"own":{"ranks":"<b>"}}"#).await,
        answering(503, r#"{"error":"gateway_busy"}"#).await,
        answering(502, "").await,
    ];
    let [gateway] = start([&[echo().await]], &further);
    let silent_on_nodes = ["up", "unknown"];
    wait_for(&gateway, &[["up", "same"], silent_on_nodes, silent_on_nodes, silent_on_nodes, ["lost", "unknown"]]).await;
}
