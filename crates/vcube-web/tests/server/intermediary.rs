//! What RFC 9110 and RFC 9112 ask of a server between a client and a node.

use std::io::Read as _;
use std::net::SocketAddr;

use axum::Router;
use axum::body::Body;
use axum::extract::ConnectInfo;
use flate2::read::GzDecoder;
use http_body_util::BodyExt as _;
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;

use crate::running::{Running, read_to_end, read_until};
use crate::world::{World, echo, listen, next_request, node, streaming};

async fn open(world: &World, request: &str) -> TcpStream {
    let mut stream = TcpStream::connect(world.address).await.unwrap();
    stream.write_all(request.as_bytes()).await.unwrap();
    stream
}

/// Returns what a client receives from a node that sends `response` and closes the connection.
async fn relayed(response: &'static str) -> String {
    let (listener, address) = listen().await;
    tokio::spawn(async move { next_request(&listener).await.write_all(response.as_bytes()).await.unwrap() });
    let world = World::start(&[address]).await;
    read_to_end(&mut open(&world, "GET /node/0/api/health HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n").await)
        .await
}

#[tokio::test]
async fn an_ambiguous_request_is_refused_and_ends_its_connection() {
    const NEXT: &str = "GET /healthz HTTP/1.1\r\nhost: a\r\n\r\n";
    let world = World::start(&[echo().await]).await;
    let requests = [
        ("\r\n", 400),
        ("host: a\r\nhost: b\r\n\r\n", 400),
        ("host: a@b\r\n\r\n", 400),
        ("host: a\r\ntransfer-encoding: gzip, chunked\r\n\r\n0\r\n\r\n", 501),
        ("host: a\r\ntransfer-encoding: chunked\r\n\r\nzz\r\n", 400),
        ("host: a\r\ncontent-length: 1\r\ncontent-length: 2\r\n\r\n", 400),
        ("host: a\r\ncontent-length: 70000\r\nexpect: 100-continue\r\n\r\n", 413),
        ("host: a\r\ncontent-length: 70000\r\n\r\n", 413),
    ];
    for (rest, status) in requests {
        let request = format!("POST /node/0/reservations/ HTTP/1.1\r\n{rest}{NEXT}");
        let received = read_to_end(&mut open(&world, &request).await).await;
        assert!(received.starts_with(&format!("HTTP/1.1 {status}")), "{rest:?}: {received}");
        assert_eq!(received.matches("HTTP/1.1").count(), 1, "{rest:?}: {received}");
    }
}

#[tokio::test]
async fn requests_on_one_connection_are_told_apart_however_they_are_cut() {
    const INNER: &str = "GET /healthz HTTP/1.1\r\nhost: a\r\n\r\n";
    let requests = format!(
        "POST /login HTTP/1.1\r\nhost: a\r\ncontent-length: {}\r\n\r\n{INNER}\
         POST /node/0/reservations/ HTTP/1.1\r\nhost: a\r\nx-long: {}\r\ntransfer-encoding: chunked\r\n\r\n2\r\n{{}}\r\n0\r\n\r\n\
         GET /node/0/nothing HTTP/1.1\r\nhost: a\r\n\r\n\
         GET /login HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n",
        INNER.len(),
        "a".repeat(9_000),
    );
    let world = World::start(&[echo().await]).await;
    for length in [7, 61, 1_000, requests.len()] {
        let mut stream = open(&world, "").await;
        stream.set_nodelay(true).unwrap();
        for piece in requests.as_bytes().chunks(length) {
            stream.write_all(piece).await.unwrap();
            tokio::task::yield_now().await;
        }
        let received = read_to_end(&mut stream).await;
        let statuses: Vec<&str> = received.split("HTTP/1.1 ").skip(1).map(|rest| &rest[..3]).collect();
        assert_eq!(statuses, ["405", "200", "404", "200"], "pieces of {length}");
    }
}

#[tokio::test]
async fn a_long_response_arrives_whole_and_its_connection_is_used_again() {
    const LENGTH: usize = 16 << 20;
    let world = World::start(&[node(Router::new().fallback(async || "a".repeat(LENGTH))).await]).await;
    for _ in 0..2 {
        assert_eq!(world.ask("GET /node/0/api/admin/users", &[]).await.text.len(), LENGTH);
    }
}

#[tokio::test]
async fn calls_share_a_connection_to_their_node() {
    let (listener, address) = listen().await;
    let router = Router::new().fallback(async |ConnectInfo(from): ConnectInfo<SocketAddr>| from.to_string());
    tokio::spawn(axum::serve(listener, router.into_make_service_with_connect_info::<SocketAddr>()).into_future());
    let world = World::start(&[address]).await;
    let first = world.ask("GET /node/0/api/health", &[]).await.text;
    assert_eq!(world.ask("POST /node/0/reservations/", &[]).await.text, first);
}

#[tokio::test]
async fn a_connection_that_the_node_has_closed_is_not_used_again() {
    let (listener, address) = listen().await;
    let world = World::start(&[address]).await;
    for _ in 0..2 {
        let answer = async {
            let mut stream = next_request(&listener).await;
            stream.write_all(b"HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}").await.unwrap();
            stream
        };
        let (asked, stream) = tokio::join!(world.ask("POST /node/0/reservations/", &[]), answer);
        assert_eq!(asked.status, 200);
        drop(stream);
        world.ask("GET /healthz", &[]).await;
    }
}

#[tokio::test]
async fn a_response_gets_the_version_and_the_framing_of_this_server() {
    let old = relayed("HTTP/1.0 200 OK\r\n\r\n{}").await;
    assert!(
        old.starts_with("HTTP/1.1 200") && old.contains("transfer-encoding: chunked") && old.contains("date: "),
        "{old}"
    );
    let both =
        relayed("HTTP/1.1 200 OK\r\ncontent-length: 1\r\ntransfer-encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n").await;
    assert!(both.contains("{}") && !both.contains("content-length: 1"), "{both}");
    for unusable in
        ["HTTP/1.1 200 OK\r\ntransfer-encoding: gzip\r\n\r\n", "HTTP/1.1 101 Switching\r\n\r\n", "SSH-2.0\r\n"]
    {
        assert!(relayed(unusable).await.starts_with("HTTP/1.1 502"), "{unusable}");
    }
    let broken =
        relayed("HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\ntransfer-encoding: chunked\r\n\r\n1\r\na\r\n")
            .await;
    assert!(broken.ends_with("1\r\na\r\n"), "a stream that breaks off has no last chunk: {broken}");
}

#[tokio::test]
async fn a_client_with_http_1_0_receives_a_stream_without_chunks() {
    let world = World::start(&[streaming().await]).await;
    let mut stream = open(&world, "GET /node/0/api/cluster/view/stream HTTP/1.0\r\n\r\n").await;
    assert!(read_until(&mut stream, "data: 1\n\n").await.ends_with("\r\n\r\ndata: 1\n\n"));
}

#[tokio::test]
async fn a_call_has_one_address_and_a_wrong_method_is_told_the_right_ones() {
    let world = World::start(&[echo().await]).await;
    for index in ["00", "+0", "%30"] {
        assert_eq!(world.ask(&format!("GET /node/{index}/api/health"), &[]).await.status, 404, "{index}");
    }
    assert_eq!(world.ask("PUT /node/0/reservations/", &[]).await.header("allow"), "POST, GET, HEAD");
    assert!(world.ask("POST /node/0/api/cluster/elect", &[]).await.text.contains(r#""content-length": "0""#));
}

#[tokio::test]
async fn asking_for_a_stream_does_not_lift_the_time_limit_of_another_call() {
    let (_silent, address) = listen().await;
    let world = World::start_with(&[address], r#"{"requestTimeoutMs":200}"#, None).await;
    assert_eq!(world.ask("GET /node/0/api/health", &[("accept", "text/event-stream")]).await.status, 504);
}

#[tokio::test]
async fn long_json_is_compressed_unless_it_may_contain_a_token() {
    let list = || serde_json::json!(vec!["a seat"; 20_000]);
    let world = World::start(&[node(Router::new().fallback(async move || axum::Json(list()))).await]).await;
    let gzip = [("accept-encoding", "gzip")];
    let response = world.send("GET /node/0/reservations/", &gzip, Body::empty()).await;
    assert_eq!(response.headers()["content-encoding"], "gzip");
    assert_eq!(response.headers()["vary"], "accept-encoding");
    let compressed = response.into_body().collect().await.unwrap().to_bytes();
    let mut text = String::new();
    GzDecoder::new(&compressed[..]).read_to_string(&mut text).unwrap();
    assert_eq!(text, list().to_string());
    assert!(compressed.len() < text.len() / 10);
    assert_eq!(world.ask("POST /node/0/api/auth/login", &gzip).await.text, text);
    assert_eq!(world.ask("GET /node/0/reservations/", &[]).await.text, text);
}

/// Regression test: a proxy compressed "This node is not the leader", and both followers "had failed bookings".
#[tokio::test]
async fn a_node_is_asked_not_to_compress_its_answer_to_a_booking() {
    let world = World::start(&[echo().await]).await;
    for (call, accepted) in [("POST /node/0/reservations/", "identity"), ("GET /node/0/reservations/", "br, zstd")] {
        let text = world.ask(call, &[("accept-encoding", "br, zstd")]).await.text;
        assert!(text.contains(&format!(r#""accept-encoding": "{accepted}""#)), "{text}");
    }
}

#[tokio::test]
async fn only_a_trusted_proxy_can_name_the_client() {
    let node = echo().await;
    let said = [("x-forwarded-for", "198.51.100.1, 192.0.2.1"), ("x-forwarded-proto", "https")];
    for (trusted, client, scheme) in [("10.0.0.1,127.0.0.0/8", "192.0.2.1", "https"), ("10.0.0.1", "127.0.0.1", "http")]
    {
        let gateway = Running::start(&format!("--node http://{node} --trusted-proxies {trusted}"));
        let seen = gateway.ask("GET /node/0/api/health", &said).await.text;
        assert!(seen.contains(&format!(r#""x-forwarded-for": "{client}""#)), "{seen}");
        assert!(seen.contains(&format!(r#""x-forwarded-proto": "{scheme}""#)), "{seen}");
    }
}

#[tokio::test]
async fn a_claimed_identity_reaches_a_node_only_where_the_site_uses_it() {
    for (settings, reaches) in [("{}", true), (r#"{"legacyIdentityHeaders":false}"#, false)] {
        let world = World::start_with(&[echo().await], settings, None).await;
        let seen = world.ask("GET /node/0/api/admin/users", &[("x-user-role", "ADMIN")]).await.text;
        assert_eq!(seen.contains("ADMIN"), reaches, "{settings}");
    }
}

#[tokio::test]
async fn the_routes_of_the_gateway_work_in_another_server() {
    let configuration = vcube_web::Configuration::new(&[format!("http://{}", echo().await)], None).unwrap();
    let (_end, ending) = tokio::sync::watch::channel(false);
    let routes: Router = vcube_web::gateway::routes(&configuration, ending).unwrap();
    let (listener, address) = listen().await;
    tokio::spawn(axum::serve(listener, routes.into_make_service_with_connect_info::<SocketAddr>()).into_future());
    assert!(crate::world::ask(address, "GET /node/0/api/health?a", &[]).await.text.starts_with("GET /api/health?a "));
}
