//! The program with HTTPS: renewal of its certificate, and its end while HTTP/2 clients are connected.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use axum::body::Body;
use axum::http::Request;
use futures_util::StreamExt as _;
use http_body_util::BodyExt as _;
use hyper::client::conn::http2::{SendRequest, handshake};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rcgen::{CertificateParams, KeyPair, date_time_ymd};
use rustix::process::Signal;
use rustls::pki_types::{CertificateDer, ServerName};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::running::{Running, program};
use crate::tls::trusting;
use crate::world::{site, streaming, whole};

const TLS: &str = "--tls-cert cert.pem --tls-key key.pem";

/// Writes `cert.pem` and `key.pem` for a certificate that ends when `year` begins.
pub fn certify(folder: &Path, year: i32) -> CertificateDer<'static> {
    let mut parameters = CertificateParams::new(["localhost".to_owned()]).unwrap();
    parameters.not_after = date_time_ymd(year, 1, 1);
    write(folder, &parameters)
}

fn write(folder: &Path, parameters: &CertificateParams) -> CertificateDer<'static> {
    let key = KeyPair::generate().unwrap();
    let certificate = parameters.self_signed(&key).unwrap();
    fs::write(folder.join("cert.pem"), certificate.pem()).unwrap();
    fs::write(folder.join("key.pem"), key.serialize_pem()).unwrap();
    certificate.der().clone()
}

/// Returns the exit status and the standard error of `--check` in `folder`.
fn check(folder: &Path, options: &str) -> (Option<i32>, String) {
    let options = format!("--check --site . --node http://127.0.0.1:9 {options}");
    let output = program().args(options.split(' ')).current_dir(folder).output().unwrap();
    (output.status.code(), String::from_utf8(output.stderr).unwrap())
}

async fn start(year: i32) -> (Running, CertificateDer<'static>) {
    let folder = site();
    let certificate = certify(folder.path(), year);
    let options = format!("--node http://{} --metrics-listen 127.0.0.1:0 {TLS}", streaming().await);
    (Running::start_with(&options, folder, |_| ()), certificate)
}

/// Connects as a client that trusts only this certificate, and asks for `protocol`.
async fn connect(gateway: SocketAddr, trusted: &CertificateDer<'static>, protocol: &str) -> TlsStream<TcpStream> {
    let mut config = trusting(trusted);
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

#[tokio::test]
async fn an_expired_certificate_does_not_change_readiness() {
    let (gateway, _) = start(2020).await;
    gateway.wait_for_log("is up").await;
    assert!(gateway.metrics().await.contains("vcube_gateway_ready 1\n"));
}

#[tokio::test]
async fn a_certificate_for_other_names_is_warned_about_and_does_not_replace_one_that_fits() {
    let (folder, other) = (site(), CertificateParams::new(["other.example".to_owned()]).unwrap());
    write(folder.path(), &other);
    let options = format!("{TLS} --origin https://localhost:8443");
    let (code, said) = check(folder.path(), &options);
    assert!(code == Some(0) && said.contains("cert.pem covers none of the names"), "{said}");
    let gateway = Running::start_with(&format!("--node http://{} {options}", streaming().await), folder, |_| ());
    gateway.wait_for_log("cert.pem covers none of the names").await;

    let fitting = certify(&gateway.file("."), 2100);
    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("The certificate was reloaded").await;
    write(&gateway.file("."), &other);
    gateway.process.signal(Signal::HUP);
    gateway.wait_for_log("stays in use: The certificate cert.pem covers none").await;
    connect(gateway.address, &fitting, "h2").await;
}

#[test]
fn wildcards_and_addresses_count_as_names() {
    let folder = site();
    write(folder.path(), &CertificateParams::new(["*.booking.example", "::1"].map(String::from)).unwrap());
    for (origin, fits) in [("a.booking.example", true), ("[::1]:8443", true), ("booking.example", false)] {
        assert_eq!(check(folder.path(), &format!("{TLS} --origin https://{origin}")).1.is_empty(), fits, "{origin}");
    }
}

#[test]
fn a_certificate_is_warned_about_in_its_last_two_weeks() {
    let (folder, mut parameters) = (site(), CertificateParams::default());
    for (days, is_ending) in [(13, true), (15, false)] {
        parameters.not_after = (SystemTime::now() + Duration::from_secs(days * 24 * 3_600)).into();
        write(folder.path(), &parameters);
        let (code, said) = check(folder.path(), TLS);
        assert_eq!((code, said.contains("less than 14 days")), (Some(0), is_ending), "{said}");
    }
}

#[test]
fn pem_is_read_as_windows_saves_it_and_other_mistakes_are_named_with_their_remedy() {
    let folder = site();
    let read = |name: &str| fs::read_to_string(folder.path().join(name)).unwrap();
    certify(folder.path(), 2100);
    let (other, other_key) = (read("cert.pem"), read("key.pem"));
    let der = certify(folder.path(), 2100);
    let (own, key) = (read("cert.pem"), read("key.pem"));
    let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let utf16 = |text: &str| windows(text).encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    let cases: [(Vec<u8>, Vec<u8>, &str); 9] = [
        (windows(&own).into(), windows(&key).into(), ""),
        (utf16(&own), utf16(&key), ""),
        (der.to_vec(), key.clone().into(), "openssl x509 -inform DER -in cert.pem"),
        (own.clone().into(), KeyPair::generate().unwrap().serialize_der(), "openssl pkey -inform DER -in key.pem"),
        (key.clone().into(), own.clone().into(), "swap --tls-cert and --tls-key"),
        (own.clone().into(), own.clone().into(), "key.pem contains no readable key"),
        (own.clone().into(), key.replace("PRIVATE", "ENCRYPTED PRIVATE").into(), "key.pem has a passphrase"),
        (own.clone().into(), other_key.into(), "key.pem is not the key of cert.pem"),
        ((windows(&other) + &windows(&own)).into(), key.into(), "cert.pem is in the wrong order"),
    ];
    for (certificate, key, expected) in cases {
        fs::write(folder.path().join("cert.pem"), certificate).unwrap();
        fs::write(folder.path().join("key.pem"), key).unwrap();
        let (code, said) = check(folder.path(), TLS);
        assert!(code == Some((!expected.is_empty()).into()) && said.contains(expected), "{expected}: {said}");
    }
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
