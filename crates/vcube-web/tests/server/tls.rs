//! HTTPS.

use std::fs;
use std::sync::Arc;

use axum::body::Body;
use axum::http::{Request, Version};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use vcube_web::tls;

use crate::world::{World, dead, whole};

/// Returns the settings of a client that trusts only this certificate.
pub fn trusting(certificate: &CertificateDer<'static>) -> ClientConfig {
    let mut roots = RootCertStore::empty();
    roots.add(certificate.clone()).unwrap();
    #[expect(deprecated, reason = "the gateway uses ring")]
    let builder = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()));
    builder.with_safe_default_protocol_versions().unwrap().with_root_certificates(roots).with_no_client_auth()
}

#[tokio::test]
async fn a_browser_gets_http_2_and_is_told_to_stay_with_https() {
    let folder = tempfile::tempdir().unwrap();
    let (certificate, key) = (folder.path().join("cert.pem"), folder.path().join("key.pem"));
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    fs::write(&certificate, made.cert.pem()).unwrap();
    fs::write(&key, made.signing_key.serialize_pem()).unwrap();
    let world = World::start_with(&[dead().await], "{}", Some(tls::acceptor(&certificate, &key).unwrap())).await;

    let mut config = trusting(made.cert.der());
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    let stream = TcpStream::connect(world.address).await.unwrap();
    let name = ServerName::try_from("localhost").unwrap();
    let stream = TlsConnector::from(Arc::new(config)).connect(name, stream).await.unwrap();
    assert_eq!(stream.get_ref().1.alpn_protocol(), Some(&b"h2"[..]));
    let (mut client, connection) =
        hyper::client::conn::http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await.unwrap();
    tokio::spawn(connection);
    let request = Request::get("https://localhost/admin").body(Body::empty()).unwrap();
    let response = client.send_request(request).await.unwrap();
    assert_eq!(response.version(), Version::HTTP_2);
    assert_eq!(response.headers()["strict-transport-security"], "max-age=31536000");
    assert!(whole(response).await.text.contains("The page"));

    // Regression test: these had a body, which clients take for a broken protocol.
    for path in ["/admin", "/healthz", "/config.json", "/nowhere"] {
        let request = Request::head(format!("https://localhost{path}")).body(Body::empty()).unwrap();
        let response = client.send_request(request).await.unwrap();
        assert_ne!(response.headers()["content-length"], "0", "{path}");
        assert_eq!(whole(response).await.text, "", "{path}");
    }
}

#[test]
fn a_certificate_that_cannot_be_used_is_named() {
    let folder = tempfile::tempdir().unwrap();
    let empty = folder.path().join("empty.pem");
    fs::write(&empty, "").unwrap();
    let refused = |path: &std::path::Path| tls::acceptor(path, path).map(|_| ()).unwrap_err().to_string();
    assert!(refused(&empty).contains("empty.pem contains no certificate"));
    assert!(refused(&folder.path().join("missing.pem")).contains("missing.pem: "));
}
