//! The program with HTTPS: renewal of its certificate, and its end while HTTP/2 clients are connected.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::body::Body;
use axum::http::Request;
use futures_util::StreamExt as _;
use http_body_util::BodyExt as _;
use hyper::client::conn::http2::{SendRequest, handshake};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rcgen::{CertificateParams, KeyPair, date_time_ymd};
use rustix::process::Signal;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::running::{Running, program};
use crate::world::{site, streaming, whole};

const TLS: &str = "--tls-cert cert.pem --tls-key key.pem";

/// Writes `cert.pem` and `key.pem` for a certificate that ends when `year` begins.
pub fn certify(folder: &Path, year: i32) -> CertificateDer<'static> {
    let mut parameters = CertificateParams::new(["localhost".to_owned()]).unwrap();
    parameters.not_after = date_time_ymd(year, 1, 1);
    let key = KeyPair::generate().unwrap();
    let certificate = parameters.self_signed(&key).unwrap();
    fs::write(folder.join("cert.pem"), certificate.pem()).unwrap();
    fs::write(folder.join("key.pem"), key.serialize_pem()).unwrap();
    certificate.der().clone()
}

async fn start(year: i32) -> (Running, CertificateDer<'static>) {
    let folder = site();
    let certificate = certify(folder.path(), year);
    let options = format!("--node http://{} --metrics-listen 127.0.0.1:0 {TLS}", streaming().await);
    (Running::start_with(&options, folder, |_| ()), certificate)
}

/// Connects as a client that trusts only this certificate, and asks for `protocol`.
async fn connect(gateway: SocketAddr, trusted: &CertificateDer<'static>, protocol: &str) -> TlsStream<TcpStream> {
    let mut roots = RootCertStore::empty();
    roots.add(trusted.clone()).unwrap();
    let config = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()));
    let mut config =
        config.with_safe_default_protocol_versions().unwrap().with_root_certificates(roots).with_no_client_auth();
    config.alpn_protocols = vec![protocol.into()];
    let stream = TcpStream::connect(gateway).await.unwrap();
    TlsConnector::from(Arc::new(config)).connect(ServerName::try_from("localhost").unwrap(), stream).await.unwrap()
}

pub async fn browser(gateway: SocketAddr, trusted: &CertificateDer<'static>) -> SendRequest<Body> {
    let (client, connection) =
        handshake(TokioExecutor::new(), TokioIo::new(connect(gateway, trusted, "h2").await)).await.unwrap();
    tokio::spawn(connection);
    client
}

fn get(path: &str) -> Request<Body> {
    Request::get(format!("https://localhost{path}")).body(Body::empty()).unwrap()
}

#[tokio::test]
async fn sighup_renews_the_certificate_and_leaves_open_connections_alone() {
    let (gateway, first) = start(2100).await;
    let mut open = browser(gateway.address, &first).await;
    let renewed = certify(&gateway.file("."), 2101);
    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("The certificate was reloaded").await;
    assert_eq!(whole(open.send_request(get("/node/0/api/health")).await.unwrap()).await.text, "{}");
    assert!(gateway.metrics().await.contains("vcube_certificate_expiry_timestamp_seconds 4133980800\n"));

    certify(&gateway.file("."), 2020);
    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("stays in use: The certificate cert.pem expired on Jan  1 00:00:00 2020").await;
    fs::write(gateway.file("key.pem"), KeyPair::generate().unwrap().serialize_pem()).unwrap();
    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("stays in use: the certificate and its key cannot be used").await;
    let mut stream = connect(gateway.address, &renewed, "http/1.1").await;
    stream.write_all(b"GET /healthz HTTP/1.0\r\n\r\n").await.unwrap();
    let mut received = String::new();
    stream.read_to_string(&mut received).await.unwrap();
    assert!(received.ends_with("\r\n\r\nok\n"), "{received}");
}

#[tokio::test]
async fn an_expired_certificate_is_named_in_the_log_and_fails_the_check() {
    let (gateway, _) = start(2020).await;
    gateway.wait_for_log("The certificate cert.pem expired").await;
    let options = format!("--check --site . --node http://127.0.0.1:9 {TLS}");
    let checked = program().args(options.split(' ')).current_dir(gateway.file(".")).output().unwrap();
    assert!(checked.status.code() == Some(1) && String::from_utf8_lossy(&checked.stderr).contains("expired"));
}

/// Regression test: the port was closed for ten seconds before the process ended.
#[tokio::test]
async fn a_client_that_sleeps_does_not_hold_up_the_end_and_a_stream_ends_properly() {
    let (mut gateway, certificate) = start(2100).await;
    let mut sleeping = connect(gateway.address, &certificate, "h2").await;
    sleeping.write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0").await.unwrap();
    sleeping.read_u8().await.unwrap();
    let _before_its_handshake = TcpStream::connect(gateway.address).await.unwrap();
    let stream =
        browser(gateway.address, &certificate).await.send_request(get("/node/0/api/cluster/view/stream")).await;
    let mut events = stream.unwrap().into_body().into_data_stream();
    assert_eq!(events.next().await.unwrap().unwrap(), "data: 1\n\n");
    let asked = Instant::now();
    gateway.process.signal(Signal::TERM);
    while let Some(rest) = events.next().await {
        assert_eq!(rest.unwrap(), "");
    }
    assert!(gateway.process.wait().await.success());
    assert!(asked.elapsed() < Duration::from_secs(6), "{:?}", asked.elapsed());
}
