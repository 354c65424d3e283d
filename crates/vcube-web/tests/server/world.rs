//! A server with a small site, and nodes that behave as a test says. Everything listens on the loopback interface.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr};

use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::{HeaderMap, Request, StatusCode};
use axum::routing::get;
use futures_util::{StreamExt as _, stream};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use tempfile::TempDir;
use tokio::io::AsyncReadExt as _;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio_rustls::TlsAcceptor;
use vcube_web::{Configuration, Files, Server};

pub const SCRIPT: &str = "app-0123456789abcdef/app.js";

/// The files of the site. The compressed copies only need to differ from their file.
const SITE: [(&str, &str); 7] = [
    ("index.html", "<!doctype html><title>The page</title>"),
    ("app-0123456789abcdef/app.js", "plain"),
    ("app-0123456789abcdef/app.js.br", "brotli"),
    ("app-0123456789abcdef/app.js.gz", "gzip"),
    ("app-0123456789abcdef/app_bg.wasm", "wasm"),
    ("manifest.webmanifest", "{}"),
    ("config.json", "the one of the build"),
];

pub struct World {
    pub address: SocketAddr,
    pub end: watch::Sender<bool>,
    pub server: JoinHandle<()>,
    client: Client<HttpConnector, Body>,
}

pub struct Answer {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub text: String,
}

impl Answer {
    /// Returns the value of a header; empty without it.
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }
}

/// Writes the site to a folder.
pub fn site() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in SITE {
        let file = folder.path().join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }
    folder
}

impl World {
    pub async fn start(nodes: &[SocketAddr]) -> Self {
        Self::start_with(nodes, "{}", None).await
    }

    /// Starts a server with these settings as its `config.json`.
    pub async fn start_with(nodes: &[SocketAddr], settings: &str, tls: Option<TlsAcceptor>) -> Self {
        let folder = site();
        let file = folder.path().join("settings");
        fs::write(&file, settings).unwrap();
        let nodes: Vec<String> = nodes.iter().map(|address| format!("http://{address}")).collect();
        let configuration = Configuration::new(&nodes, Some(&file)).unwrap();
        let (end, ending) = watch::channel(false);
        let server = Server::new(Files::read(folder.path()).unwrap(), &configuration, tls, ending).unwrap();
        let (listener, address) = listen().await;
        let server = tokio::spawn(server.serve(listener));
        Self { address, end, server, client: Client::builder(TokioExecutor::new()).build_http() }
    }

    /// Sends a request and returns the response before its body has arrived.
    pub async fn send(
        &self,
        request: &str,
        headers: &[(&str, &str)],
        body: impl Into<Body>,
    ) -> hyper::Response<Incoming> {
        self.client.request(request_to(self.address, request, headers, body.into())).await.unwrap()
    }

    pub async fn ask(&self, request: &str, headers: &[(&str, &str)]) -> Answer {
        whole(self.send(request, headers, Body::empty()).await).await
    }
}

pub async fn whole(response: hyper::Response<Incoming>) -> Answer {
    let (parts, body) = response.into_parts();
    let text = String::from_utf8(body.collect().await.unwrap().to_bytes().into()).unwrap();
    Answer { status: parts.status, headers: parts.headers, text }
}

pub async fn listen() -> (TcpListener, SocketAddr) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
    let address = listener.local_addr().unwrap();
    (listener, address)
}

/// Starts a node that answers with this router.
pub async fn node(router: Router) -> SocketAddr {
    let (listener, address) = listen().await;
    tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
    address
}

/// Starts a node that answers every request with a description of it.
pub async fn echo() -> SocketAddr {
    let describe = async |request: Request<Body>| {
        let (parts, body) = request.into_parts();
        let body: Bytes = body.collect().await.unwrap().to_bytes();
        let headers: BTreeMap<&str, &str> =
            parts.headers.iter().map(|(name, value)| (name.as_str(), value.to_str().unwrap())).collect();
        format!("{} {} {headers:?} {}", parts.method, parts.uri, String::from_utf8_lossy(&body))
    };
    node(Router::new().fallback(describe)).await
}

/// Returns the text of `config.json` without the field that depends on the ports of the nodes.
pub fn without_listing(config: &str) -> String {
    let mut fields: serde_json::Map<_, _> = serde_json::from_str(config).unwrap();
    fields.remove("listing").expect("the keys of the nodes");
    serde_json::Value::Object(fields).to_string()
}

/// Returns the address of a node that was there and is gone.
pub async fn dead() -> SocketAddr {
    listen().await.1
}

/// Accepts the next connection and reads the beginning of its request.
pub async fn next_request(listener: &TcpListener) -> TcpStream {
    let (mut stream, _) = listener.accept().await.unwrap();
    let _ = stream.read(&mut [0; 4_096]).await.unwrap();
    stream
}

/// Sends a request on a connection of its own.
pub async fn ask(address: SocketAddr, request: &str, headers: &[(&str, &str)]) -> Answer {
    let client = Client::builder(TokioExecutor::new()).build_http();
    whole(client.request(request_to(address, request, headers, Body::empty())).await.unwrap()).await
}

/// Creates a request from a line such as `GET /`.
fn request_to(address: SocketAddr, request: &str, headers: &[(&str, &str)], body: Body) -> Request<Body> {
    let (method, path) = request.split_once(' ').unwrap();
    let request = Request::builder().method(method).uri(format!("http://{address}{path}"));
    headers.iter().fold(request, |request, (name, value)| request.header(*name, *value)).body(body).unwrap()
}

/// Starts a node that is healthy, and whose streams send one event and stay open.
pub async fn streaming() -> SocketAddr {
    let endless = async || {
        let events = stream::iter([Ok::<_, Infallible>("data: 1\n\n")]).chain(stream::pending());
        ([("content-type", "text/event-stream")], Body::from_stream(events))
    };
    node(Router::new().route("/api/health", get("{}")).fallback(endless)).await
}
