//! Calls to the nodes.

use std::time::{Duration, Instant};

use axum::Router;
use axum::body::Body;
use axum::http::StatusCode;
use axum::response::Redirect;
use axum::routing::{get, post};
use futures_util::StreamExt as _;
use http_body_util::BodyExt as _;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::sync::mpsc;

use crate::world::{World, dead, echo, listen, next_request, node, whole};

#[tokio::test]
async fn a_call_reaches_its_node_as_it_was_sent() {
    let world = World::start(&[dead().await, echo().await]).await;
    let headers = [("authorization", "Bearer t"), ("idempotency-key", "k"), ("x-raft-min-index", "7")];
    let answer = whole(world.send("POST /node/1/reservations/?a=%2Fb", &headers, "{}").await).await;
    assert!(
        answer.text.starts_with("POST /reservations/?a=%2Fb {") && answer.text.ends_with("} {}"),
        "{}",
        answer.text
    );
    for (name, value) in headers.into_iter().chain([("x-forwarded-for", "127.0.0.1"), ("content-length", "2")]) {
        assert!(answer.text.contains(&format!("{name:?}: {value:?}")), "{name}: {}", answer.text);
    }
}

#[tokio::test]
async fn the_answer_of_a_node_comes_back_and_is_neither_stored_nor_run() {
    let refuse = async || {
        (StatusCode::SERVICE_UNAVAILABLE, [("retry-after", "3"), ("x-raft-index", "9")], "{\"error\":\"not_leader\"}")
    };
    let world = World::start(&[node(Router::new().fallback(refuse)).await]).await;
    let answer = world.ask("POST /node/0/reservations/", &[]).await;
    assert_eq!((answer.status.as_u16(), answer.text.as_str()), (503, "{\"error\":\"not_leader\"}"));
    let expected = [
        ("retry-after", "3"),
        ("x-raft-index", "9"),
        ("cache-control", "no-store"),
        ("content-security-policy", "sandbox"),
    ];
    for (name, value) in expected {
        assert_eq!(answer.headers[name], value, "{name}");
    }
}

#[tokio::test]
async fn a_redirect_to_the_leader_leads_to_its_path() {
    let leader = echo().await;
    let redirect = Redirect::temporary(&format!("http://{leader}/reservations/"));
    let world = World::start(&[node(Router::new().fallback(async move || redirect)).await, leader]).await;
    let answer = world.ask("POST /node/0/reservations/", &[]).await;
    assert_eq!((answer.status.as_u16(), answer.header("location")), (307, "/node/1/reservations/"));
}

#[tokio::test]
async fn nothing_but_the_calls_of_the_contract_reaches_a_node() {
    let world = World::start(&[echo().await]).await;
    let refused = [
        ("GET /node/0/actuator/env", 404),
        ("GET /node/0/api/internal", 404),
        ("GET /node/0/", 404),
        ("GET /node/1/api/health", 404),
        ("GET /node/x/api/health", 404),
        ("GET /node/0/reservations/byUser/..%2F..%2Fapi", 404),
        ("DELETE /node/0/reservations/..;", 404),
        ("DELETE /node/0/api/health", 405),
    ];
    for (request, status) in refused {
        let answer = world.ask(request, &[]).await;
        assert_eq!(answer.status.as_u16(), status, "{request}");
        assert!(!answer.text.contains("127.0.0.1"), "{request} reached the node: {}", answer.text);
    }
}

#[tokio::test]
async fn a_dead_node_is_reported_at_once_and_reached_again_when_it_is_back() {
    let address = dead().await;
    let world = World::start(&[address]).await;
    let asked = Instant::now();
    let answer = world.ask("GET /node/0/api/health", &[]).await;
    assert_eq!(answer.status, 502);
    assert!(answer.text.contains("node_unreachable") && !answer.headers.contains_key("retry-after"), "{}", answer.text);
    assert!(asked.elapsed() < Duration::from_secs(1), "{:?}", asked.elapsed());
    let listener = tokio::net::TcpListener::bind(address).await.unwrap();
    tokio::spawn(async { axum::serve(listener, Router::new().route("/api/health", get("{}"))).await });
    assert_eq!(world.ask("GET /node/0/api/health", &[]).await.status, 200);
}

#[tokio::test]
async fn a_silent_node_is_reported_with_the_limit_of_the_gateway() {
    let (silent, address) = listen().await;
    let world = World::start_with(&[address], r#"{"requestTimeoutMs":200}"#, None).await;
    let answer = world.ask("GET /node/0/api/health", &[]).await;
    assert_eq!((answer.status.as_u16(), answer.text.contains("node_silent")), (504, true));
    assert!(answer.text.contains("the gateway's limit of 2 s"), "{}", answer.text);
    drop(silent);
}

/// Regression test: a longer timeout on `/settings`, or of one request, ended with 504 after that of the file.
#[tokio::test]
async fn a_call_may_take_longer_than_the_timeout_of_the_file() {
    let slow = async || {
        tokio::time::sleep(Duration::from_millis(600)).await;
        "{}"
    };
    let world =
        World::start_with(&[node(Router::new().fallback(slow)).await], r#"{"requestTimeoutMs":200}"#, None).await;

    let calls = [
        "GET /node/0/reservations/",
        "POST /node/0/reservations/",
        "POST /node/0/api/cluster/elect",
        "GET /node/0/api/health",
    ];
    let statuses = calls.map(async |call| world.ask(call, &[]).await.status);
    assert_eq!(futures_util::future::join_all(statuses).await, [StatusCode::OK; 4]);
}

#[tokio::test]
async fn a_call_that_its_client_gives_up_frees_the_connection_to_the_node() {
    let (listener, address) = listen().await;
    let world = World::start(&[address]).await;

    for rest in ["\r\n", "content-length: 2\r\n\r\n{}"] {
        let mut client = tokio::net::TcpStream::connect(world.address).await.unwrap();
        client.write_all(format!("POST /node/0/reservations/ HTTP/1.1\r\nhost: a\r\n{rest}").as_bytes()).await.unwrap();
        let mut at_node = next_request(&listener).await;

        drop(client);
        let closed = tokio::time::timeout(Duration::from_secs(20), at_node.read_to_end(&mut Vec::new())).await;
        assert!(closed.is_ok(), "the gateway still waits for the node");
    }
}

#[tokio::test]
async fn a_response_that_breaks_off_does_not_look_complete() {
    let (listener, address) = listen().await;
    let world = World::start(&[address]).await;
    tokio::spawn(async move {
        let mut stream = next_request(&listener).await;
        stream.write_all(b"HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n3\r\n[1,\r\n").await.unwrap();
    });
    let response = world.send("GET /node/0/api/admin/users", &[], Body::empty()).await;
    assert_eq!(response.status(), 200);
    assert!(response.into_body().collect().await.is_err());
}

#[tokio::test]
async fn each_event_of_a_stream_arrives_before_the_next_is_sent() {
    const EVENTS: [&str; 3] = ["data: 1\n\n", "data: 2\n\n", "data: 3\n\n"];
    let (listener, address) = listen().await;
    let world = World::start(&[address]).await;
    let (arrived, mut has_arrived) = mpsc::channel(1);
    tokio::spawn(async move {
        let mut stream = next_request(&listener).await;
        stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\n\r\n").await.unwrap();
        for event in EVENTS {
            stream.write_all(event.as_bytes()).await.unwrap();
            has_arrived.recv().await.unwrap();
        }
    });
    let response = world.send("GET /node/0/api/metrics/raft/events/stream", &[], Body::empty()).await;
    let mut received = response.into_body().into_data_stream();
    for event in EVENTS {
        assert_eq!(received.next().await.unwrap().unwrap(), event);
        arrived.send(()).await.unwrap();
    }
}

#[tokio::test]
async fn a_stream_whose_headers_come_with_its_first_event_is_waited_for() {
    let late = async || {
        tokio::time::sleep(Duration::from_millis(600)).await;
        ([("content-type", "text/event-stream")], "data: 1\n\n")
    };
    let router = Router::new().route("/api/metrics/raft/events/stream", get(late));
    let world = World::start_with(&[node(router).await], r#"{"requestTimeoutMs":200}"#, None).await;
    let request = "GET /node/0/api/metrics/raft/events/stream";
    assert_eq!(world.ask(request, &[("accept", "text/event-stream")]).await.text, "data: 1\n\n");
}

#[tokio::test]
async fn a_body_beyond_anything_in_the_contract_does_not_reach_a_node() {
    let world = World::start(&[node(Router::new().route("/api/auth/login", post("reached"))).await]).await;
    for (length, status) in [(60 << 10, 200), (70 << 10, 413)] {
        let response = world.send("POST /node/0/api/auth/login", &[], "a".repeat(length)).await;
        assert_eq!(response.status().as_u16(), status, "{length}");
    }
}
