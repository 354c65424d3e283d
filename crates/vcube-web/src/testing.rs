//! What the unit tests share. Only the servers that a test has started are ever asked.

use std::cell::RefCell;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, Request};
use axum::response::Response;
use failover::Timestamp;
use monitor::{Contact, NodeStatus, Status};
use tokio::net::TcpListener;
use tokio::sync::watch;

use crate::configuration::Sources;
use crate::gateway::Gateway;
use crate::node::Node;
use crate::proxies::{Caller, TrustedProxies};
use crate::record::Record;
use crate::server::{Options, Shared};
use crate::{Configuration, Files, Server};

pub const VISITOR: Caller =
    Caller { address: std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), is_secure: false, is_forwarded: false };

pub const fn second(second: u64) -> Timestamp {
    Timestamp::from_millis(second * 1_000)
}

/// Reads nodes and gateways that are separated by spaces.
pub fn configuration(nodes: &str, gateways: &str) -> Configuration {
    let [nodes, gateways] =
        [nodes, gateways].map(|text| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>());
    Configuration::from_sources(&Sources { nodes: &nodes, gateways: &gateways, ..Sources::default() }).unwrap()
}

pub fn gateway(configuration: &Configuration) -> Gateway {
    Gateway::new(configuration, None, watch::channel(false).1).unwrap()
}

pub fn nodes(list: &str) -> Vec<Node> {
    gateway(&configuration(list, "")).nodes
}

/// Returns the state of a server that has a record and 100 places, and no port.
pub fn shared(configuration: &Configuration) -> Arc<Shared> {
    let options = Options {
        max_connections: 100,
        trusted_proxies: TrustedProxies::default(),
        drain: Duration::ZERO,
        record: Some(Record::open(None)),
    };
    Server::with_options(Files::embedded(&[]), configuration, None, watch::channel(false).1, options).unwrap().shared()
}

/// Returns the status of so many nodes that answer steadily.
pub fn steady(nodes: usize) -> Status {
    let (mut status, mut node) = (Status::default(), NodeStatus::default());
    node.contact = Contact::Steady;
    status.nodes = vec![node; nodes];
    status.is_complete = true;
    status
}

pub fn header_map(headers: &[(&str, &str)]) -> HeaderMap {
    headers.iter().map(|(name, value)| (name.parse::<HeaderName>().unwrap(), value.parse().unwrap())).collect()
}

pub fn get(target: &str, headers: &[(&str, &str)]) -> Parts {
    let (mut head, ()) = Request::get(target).body(()).unwrap().into_parts();
    head.headers = header_map(headers);
    head
}

pub async fn text_of(response: Response) -> String {
    String::from_utf8(axum::body::to_bytes(response.into_body(), usize::MAX).await.unwrap().into()).unwrap()
}

/// Starts a server on the loopback interface, and returns its origin.
pub async fn serve(router: Router) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let origin = format!("http://{}", listener.local_addr().unwrap());
    tokio::spawn(axum::serve(listener, router).into_future());
    origin
}

/// Returns the lines that `action` logs, each with its level.
pub fn logged(action: impl FnOnce()) -> Vec<String> {
    // This fails only if another test has done it.
    let _ = tracing_subscriber::fmt()
        .with_writer(|| ThreadLog)
        .without_time()
        .with_target(false)
        .with_ansi(false)
        .try_init();

    LOG.take();
    action();
    String::from_utf8(LOG.take()).unwrap().lines().map(|line| line.trim().to_owned()).collect()
}

thread_local! {
    static LOG: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

struct ThreadLog;

impl io::Write for ThreadLog {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        LOG.with_borrow_mut(|log| log.extend(bytes));
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
