//! What the gateway says in place of a node that it cannot reach.

use std::fs;
use std::net::SocketAddr;

use serde_json::Value;
use tokio::io::AsyncWriteExt as _;

use crate::certificates::certify;
use crate::running::Running;
use crate::world::{World, dead, listen, next_request, site};

/// Starts a server that sends `text` to everybody, and closes the connection.
async fn sending(text: &'static str) -> SocketAddr {
    let (listener, address) = listen().await;
    tokio::spawn(async move {
        loop {
            let _ = next_request(&listener).await.write_all(text.as_bytes()).await;
        }
    });
    address
}

#[tokio::test]
async fn the_answer_in_place_of_a_node_names_the_cause_and_only_the_log_names_hosts() {
    let folder = site();
    certify(folder.path(), 2100);
    let acceptor = vcube_web::tls::acceptor(&folder.path().join("cert.pem"), &folder.path().join("key.pem")).unwrap();
    let for_another_name = World::start_with(&[dead().await], "{}", Some(acceptor)).await;
    let (_silent, silent) = listen().await;
    let nodes = [
        (format!("http://{}", dead().await), 502, "refused"),
        (format!("http://{silent}"), 504, "silent"),
        // No label may be this long, so no name server is asked.
        (format!("http://{}.invalid", "a".repeat(64)), 502, "unknown_name"),
        (format!("https://{}", for_another_name.address), 502, "tls"),
        (format!("https://{}", sending("HTTP/1.1 400 Bad Request\r\n\r\n").await), 502, "tls"),
        (format!("http://{}", sending("").await), 502, "closed"),
        (format!("http://{}", sending("SSH-2.0\r\n").await), 502, "protocol"),
    ];
    let urls: Vec<&String> = nodes.iter().map(|(url, ..)| url).collect();
    let settings = serde_json::json!({ "nodes": urls, "requestTimeoutMs": 2_000 });
    fs::write(folder.path().join("settings"), settings.to_string()).unwrap();
    let gateway = Running::start_with("--config settings", folder, |command| {
        command.env("SSL_CERT_FILE", "cert.pem");
    });
    for (index, (url, status, cause)) in nodes.iter().enumerate() {
        let answer = gateway.ask(&format!("GET /node/{index}/api/health"), &[]).await;
        let body: Value = serde_json::from_str(&answer.text).unwrap();
        assert_eq!((answer.status.as_u16(), body["cause"].as_str()), (*status, Some(*cause)), "{url}: {body}");
        assert!(!answer.text.contains("127.0.0.1"), "{body}");
    }
    gateway.wait_for_log(r#"certificate not valid for name "127.0.0.1""#).await;
    let readiness = gateway.ask("GET /readyz", &[]).await.text;
    assert!(readiness.contains("TLS has failed") && !readiness.contains("127.0.0.1"), "{readiness}");
}
