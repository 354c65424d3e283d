//! Many connections, and more than the limit.

use tokio::io::AsyncWriteExt as _;

use crate::running::{Running, eventually, read_to_end, read_until};
use crate::world::streaming;

const HEALTH: &str = "GET /healthz HTTP/1.1\r\nhost: a\r\n\r\n";
const STREAM: &str = "GET /node/0/api/cluster/view/stream HTTP/1.1\r\nhost: a\r\n\r\n";

/// Regression test: after 1,024 connections the next visitor waited for ever.
#[tokio::test]
async fn a_thousand_pages_stay_connected_and_the_next_visitor_is_served() {
    let files = rustix::process::Resource::Nofile;
    let maximum = rustix::process::getrlimit(files).maximum;
    rustix::process::setrlimit(files, rustix::process::Rlimit { current: maximum, maximum }).unwrap();
    let gateway = Running::start(&format!("--node http://{}", streaming().await));
    let mut open = Vec::new();
    for _ in 0..1_100 {
        let mut stream = gateway.open("127.0.0.1", HEALTH).await;
        read_until(&mut stream, "\r\nok\n").await;
        open.push(stream);
    }
    assert_eq!(gateway.ask("GET /node/0/api/health", &[]).await.status, 200);
    open[0].write_all(HEALTH.as_bytes()).await.unwrap();
    assert!(read_until(&mut open[0], "\r\nok\n").await.starts_with("HTTP/1.1 200"));
}

#[tokio::test]
async fn at_the_limit_idle_connections_make_room_and_streams_go_on() {
    let node = streaming().await;
    let gateway = Running::start(&format!("--node http://{node} --max-connections 10 --metrics-listen 127.0.0.1:0"));
    let mut stream = gateway.open("127.0.0.1", STREAM).await;
    read_until(&mut stream, "data: 1").await;
    let mut idle = Vec::new();
    // Some have been served, some have sent nothing, and some half a request.
    for request in [HEALTH, "", "GET / HT"].repeat(10) {
        idle.push(gateway.open("127.0.0.1", request).await);
    }
    assert_eq!(gateway.ask("GET /node/0/api/health", &[]).await.status, 200);
    for evicted in &mut idle[..3] {
        read_to_end(evicted).await;
    }
    drop(idle);
    let only_the_stream = async || gateway.metrics().await.contains("vcube_used_connections 2\n").then_some(());
    eventually("the two connections of the stream", only_the_stream).await;
    drop(stream);
    let nothing = async || gateway.metrics().await.contains("vcube_used_connections 0\n").then_some(());
    eventually("the end of the stream whose client has left", nothing).await;
}

#[tokio::test]
async fn one_address_is_refused_before_it_has_every_place_and_the_log_names_it() {
    let node = streaming().await;
    let gateway = Running::start(&format!("--node http://{node} --max-connections 20 --origin http://b.example"));
    assert!(gateway.ask("GET /status.json", &[]).await.text.contains(r#""isFull":false"#));
    let mut streams = Vec::new();
    for _ in 0..9 {
        let mut stream = gateway.open("127.0.0.1", STREAM).await;
        assert!(read_until(&mut stream, "data: 1").await.starts_with("HTTP/1.1 200"));
        streams.push(stream);
    }
    for _ in 0..3 {
        let refused = gateway.ask("GET /node/0/api/health", &[("origin", "http://b.example")]).await;
        assert!(refused.status == 503 && refused.text.contains("gateway_busy"), "{}", refused.text);
        assert_eq!(refused.header("retry-after"), "1");
        assert_eq!(refused.header("access-control-allow-origin"), "http://b.example");
    }
    // Regression test: a browser took the refusal of the preflight for a dead node, and asked no other gateway.
    let preflight = [("origin", "http://b.example"), ("access-control-request-method", "POST")];
    assert_eq!(gateway.ask("OPTIONS /node/0/reservations/", &preflight).await.status, 204);
    // Regression test: `/admin` said that bookings continued, while those that hung had filled the gateway.
    let record = gateway.ask("GET /status.json", &[]).await;
    assert_eq!((record.status.as_u16(), record.text.contains(r#""isFull":true"#)), (200, true));
    let doubts =
        async || gateway.ask("GET /status.json", &[]).await.text.contains(r#""hasTurnedAway":true"#).then_some(());
    eventually("a doubt about bookings", doubts).await;
    assert_eq!(gateway.ask("GET /status.json?before=1", &[]).await.status, 503);
    // Only Linux has further loopback addresses.
    if cfg!(target_os = "linux") {
        let mut other = gateway.open("127.0.0.2", STREAM).await;
        assert!(read_until(&mut other, "data: 1").await.starts_with("HTTP/1.1 200"));
        assert!(read_to_end(&mut gateway.open("127.0.0.3", HEALTH).await).await.starts_with("HTTP/1.1 503"));
    }
    gateway.wait_for_log("127.0.0.1 is refused with 503").await;
    assert_eq!(gateway.log().matches("refused with 503").count(), 1, "{}", gateway.log());
}

/// Regression test: it answered 503 for 40 s, and neither its log nor `/admin` said so.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_gateway_without_open_files_says_so_and_counts_as_full() {
    use rustix::process::{Pid, Resource, Rlimit, getrlimit, prlimit};

    let gateway = Running::start(&format!("--node http://{}", streaming().await));
    let mut visitors = Vec::new();
    for _ in 0..4 {
        let mut visitor = gateway.open("127.0.0.1", HEALTH).await;
        read_until(&mut visitor, "\r\nok\n").await;
        visitors.push(visitor);
    }

    // The first streams may get the connections to the node that its checks have left open.
    let process = Some(Pid::from_child(&gateway.process.0));
    let none_left = Rlimit { current: Some(3), ..getrlimit(Resource::Nofile) };
    let usual = prlimit(process, Resource::Nofile, none_left).unwrap();
    for visitor in &mut visitors {
        visitor.write_all(STREAM.as_bytes()).await.unwrap();
    }
    gateway.wait_for_log("refused with 503: the system has no open file left").await;

    prlimit(process, Resource::Nofile, usual).unwrap();
    assert!(gateway.ask("GET /status.json", &[]).await.text.contains(r#""isFull":true"#));
}
