//! Nodes that are out of service.

use std::fs;
use std::net::SocketAddr;

use axum::body::Body;
use axum::http::StatusCode;
use axum::response::IntoResponse as _;
use axum::{Json, Router};
use rustix::process::Signal;
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt as _;
use tokio::sync::watch;

use crate::running::{Running, eventually, read_until};
use crate::world::{World, dead, echo, node, site, streaming, whole};

const HEADER: &str = "x-node-maintenance";

/// Starts a node whose health is the value that was sent last. With `null`, it fails its checks.
async fn scripted(first: Value) -> (SocketAddr, watch::Sender<Value>) {
    let (script, health) = watch::channel(first);
    let answer = async move || match health.borrow().clone() {
        Value::Null => StatusCode::BAD_GATEWAY.into_response(),
        body => Json(body).into_response(),
    };
    (node(Router::new().fallback(answer)).await, script)
}

/// Waits until the metric `name` has these values for the nodes, in their order.
async fn wait_for(gateway: &Running, name: &str, values: &[u8]) {
    let has_them = async || {
        let metrics = gateway.metrics().await;
        let value_of = |node: usize| {
            let line = metrics.lines().find(|line| line.starts_with(&format!("vcube_node_{name}{{node=\"{node}\"")))?;
            line.rsplit(' ').next()?.parse().ok()
        };
        (0..values.len()).all(|node| value_of(node) == Some(values[node])).then_some(())
    };
    eventually(&format!("{name} {values:?}"), has_them).await;
}

#[tokio::test]
async fn every_response_below_a_node_that_the_file_names_is_marked_and_calls_still_reach_it() {
    let settings = r#"{"maintenance":["/node/0","/node/1"],"gateways":["http://a.example"]}"#;
    let world = World::start_with(&[echo().await, dead().await, echo().await], settings, None).await;
    let answers = [
        ("POST /node/0/reservations/", 200, "true"),
        ("GET /node/0/private", 404, "true"),
        ("GET /node/1/api/health", 502, "true"),
        ("GET /node/2/api/health", 200, ""),
        ("GET /healthz", 200, ""),
    ];
    for (request, status, mark) in answers {
        let answer = world.ask(request, &[("origin", "http://a.example")]).await;
        assert_eq!((answer.status.as_u16(), answer.header(HEADER)), (status, mark), "{request}");
        assert!(answer.header("access-control-expose-headers").contains("X-Node-Maintenance"));
    }
    let too_large = whole(world.send("POST /node/0/reservations/", &[], Body::from("a".repeat(70 << 10))).await).await;
    assert_eq!((too_large.status.as_u16(), too_large.header(HEADER)), (413, "true"));
}

#[tokio::test]
async fn the_mark_of_a_node_reaches_the_page_and_the_metric() {
    let marking = node(Router::new().fallback(async || ([(HEADER, "true")], "{}"))).await;
    let gateway =
        Running::start(&format!("--node http://{marking} --node http://{} --metrics-listen 127.0.0.1:0", echo().await));
    assert_eq!(gateway.ask("GET /node/0/reservations/", &[]).await.header(HEADER), "true");
    wait_for(&gateway, "maintenance", &[1, 0]).await;
}

#[tokio::test]
async fn a_reload_begins_and_ends_maintenance_and_ends_no_connection() {
    const CALL: &str = "GET /node/0/api/health HTTP/1.1\r\nhost: a\r\n\r\n";
    let folder = site();
    fs::write(folder.path().join("settings"), "{}").unwrap();
    let options = format!("--node http://{} --config settings --metrics-listen 127.0.0.1:0", streaming().await);
    let gateway = Running::start_with(&options, folder, |_| ());
    let mut connection = gateway.open("127.0.0.1", CALL).await;
    read_until(&mut connection, "{}").await;
    let steps = [
        (r#"["/node/0"]"#, "is in maintenance", true),
        (r#"["/node/1"]"#, "stays in use: settings: “maintenance”: “/node/1”", true),
        ("[]", "is no longer in maintenance", false),
    ];
    for (list, line, is_out) in steps {
        fs::write(gateway.file("settings"), format!(r#"{{"maintenance":{list}}}"#)).unwrap();
        gateway.process.signal(Signal::HUP);
        gateway.wait_for_log(line).await;
        connection.write_all(CALL.as_bytes()).await.unwrap();
        let response = read_until(&mut connection, "{}").await;
        assert!(response.starts_with("HTTP/1.1 200") && response.contains(HEADER) == is_out, "{list}: {response}");
        let published = gateway.ask("GET /config.json", &[]).await.text;
        assert_eq!(published.contains(r#""maintenance":["/node/0"]"#), is_out, "{published}");
        wait_for(&gateway, "maintenance", &[is_out.into()]).await;
    }
}

#[tokio::test]
async fn a_stopped_node_stays_in_maintenance_also_for_a_gateway_that_starts_meanwhile() {
    let health = |id: u8, listed: &[u8]| json!({ "nodeId": id, "quorum": true, "maintenance": listed });
    let ((first, of_first), (second, of_second)) = (scripted(health(4, &[5])).await, scripted(health(5, &[5])).await);
    let options = format!("--node http://{first} --node http://{second} --metrics-listen 127.0.0.1:0");
    let before = Running::start(&options);
    before.wait_for_log("is in maintenance").await;
    wait_for(&before, "up", &[1, 1]).await;
    of_second.send_replace(Value::Null);
    let meanwhile = Running::start(&options);
    for gateway in [&before, &meanwhile] {
        wait_for(gateway, "up", &[1, 0]).await;
        wait_for(gateway, "maintenance", &[0, 1]).await;
    }
    of_first.send_replace(health(4, &[]));
    for gateway in [&before, &meanwhile] {
        wait_for(gateway, "maintenance", &[0, 0]).await;
    }
    of_first.send_replace(Value::Null);
    wait_for(&before, "interruptions_total", &[1, 0]).await;
}
