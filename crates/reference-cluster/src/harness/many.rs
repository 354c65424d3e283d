//! Simulated nodes for clusters that are far larger than this machine could run. Each has a port of its own and
//! answers health checks itself, and forwards all other requests to a real node, like a follower to its leader. They are
//! used exclusively to test the page with up to a thousand nodes.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicU8, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::http::header::{ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, HeaderName, RETRY_AFTER};
use axum::response::IntoResponse;
use axum::routing::get;
use axum::{Json, Router};
use futures_util::future::{FutureExt as _, ready};
use futures_util::stream::StreamExt as _;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::ports::free_port;
use super::proxy::{Fault, Relay};

/// How a simulated node reacts to a health check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum NodeBehaviour {
    Healthy = 0,
    /// The connection is accepted, but never answered.
    Hanging = 1,
    /// The answer is a 500, also to every other request.
    Failing = 2,
    /// The answer is a 429 with `Retry-After: 7` and `X-Raft-Index: 41`, which a page may read.
    Patient = 3,
    /// The body of the answer is truncated.
    Truncating = 4,
}

#[derive(Debug, Default)]
struct StandIn {
    id: u64,
    behaviour: AtomicU8,
    checks: AtomicU64,
    taken_back: AtomicU64,
    /// The node id and cluster to report instead of the node's own number and no cluster.
    name: Mutex<Option<(u64, String)>>,
}

/// Counts a health check that the client cancelled before it was answered.
struct CountTakenBack(Arc<StandIn>);

impl Drop for CountTakenBack {
    fn drop(&mut self) {
        self.0.taken_back.fetch_add(1, Ordering::Relaxed);
    }
}

/// The simulated nodes. Dropping this value closes their ports.
pub struct ManyNodes {
    nodes: Vec<Arc<StandIn>>,
    ports: Vec<u16>,
    _tasks: JoinSet<()>,
    /// Forwarding ends when this is dropped.
    _no_fault: watch::Sender<Fault>,
}

impl ManyNodes {
    /// Starts `count` healthy nodes, each on a free port of the loopback interface. `leader` is the address of the real
    /// node that answers all requests other than health checks. Without one, they are answered with a 404.
    ///
    /// # Errors
    /// Returns an error when no port is available.
    pub async fn start(count: usize, leader: Option<&str>) -> std::io::Result<Self> {
        let (no_fault, _) = watch::channel(Fault::None);
        let relay = leader.map(|leader| Relay::to(leader.to_owned(), no_fault.subscribe())).transpose()?;
        let mut tasks = JoinSet::new();
        let (mut nodes, mut ports) = (Vec::with_capacity(count), Vec::with_capacity(count));
        for id in 0..count {
            let port = free_port()?;
            let listener = TcpListener::bind(SocketAddr::from((Ipv4Addr::LOCALHOST, port))).await?;
            let node = Arc::new(StandIn { id: id as u64, ..StandIn::default() });
            let mut router = Router::new().route("/api/health", get(health)).with_state(Arc::clone(&node));
            if let Some(relay) = relay.clone() {
                let node = Arc::clone(&node);
                router = router.fallback(move |request: Request| forward(Arc::clone(&node), relay.clone(), request));
            }
            tasks.spawn(async move {
                if let Err(error) = axum::serve(listener, router).await {
                    tracing::error!(%error, "a simulated node ended");
                }
            });
            nodes.push(node);
            ports.push(port);
        }
        Ok(Self { nodes, ports, _tasks: tasks, _no_fault: no_fault })
    }

    pub fn urls(&self) -> Vec<String> {
        self.ports.iter().map(|port| format!("http://127.0.0.1:{port}")).collect()
    }

    /// Changes the behaviour of the node at `index`. Does nothing for an index out of range.
    pub fn behave(&self, index: usize, behaviour: NodeBehaviour) {
        if let Some(node) = self.nodes.get(index) {
            node.behaviour.store(behaviour as u8, Ordering::Relaxed);
        }
    }

    /// Changes the node id and cluster reported by the node at `index`. Does nothing for an index out of range.
    pub fn name(&self, index: usize, id: u64, cluster: &str) {
        if let Some(node) = self.nodes.get(index) {
            *node.name.lock().unwrap_or_else(PoisonError::into_inner) = Some((id, cluster.to_owned()));
        }
    }

    /// Returns the number of health checks received by each node.
    pub fn checks(&self) -> Vec<u64> {
        self.nodes.iter().map(|node| node.checks.load(Ordering::Relaxed)).collect()
    }

    /// Returns how many checks of the node at `index` were cancelled while it was hanging.
    pub fn taken_back(&self, index: usize) -> u64 {
        self.nodes.get(index).map_or(0, |node| node.taken_back.load(Ordering::Relaxed))
    }
}

async fn forward(node: Arc<StandIn>, relay: Relay, request: Request) -> axum::response::Response {
    if node.behaviour.load(Ordering::Relaxed) == NodeBehaviour::Failing as u8 {
        return (StatusCode::INTERNAL_SERVER_ERROR, [(ACCESS_CONTROL_ALLOW_ORIGIN, "*")], "{}").into_response();
    }
    match relay.pass_on(request, Fault::None).await {
        Ok(response) => response.map(Body::new),
        Err(_) => (StatusCode::BAD_GATEWAY, [(ACCESS_CONTROL_ALLOW_ORIGIN, "*")]).into_response(),
    }
}

async fn health(State(node): State<Arc<StandIn>>) -> axum::response::Response {
    node.checks.fetch_add(1, Ordering::Relaxed);
    let behaviour = node.behaviour.load(Ordering::Relaxed);
    if behaviour == NodeBehaviour::Hanging as u8 {
        let _count = CountTakenBack(Arc::clone(&node));
        std::future::pending::<()>().await;
    }
    let any_origin = [(ACCESS_CONTROL_ALLOW_ORIGIN, "*")];
    if behaviour == NodeBehaviour::Failing as u8 {
        return (StatusCode::INTERNAL_SERVER_ERROR, any_origin, "{}").into_response();
    }
    if behaviour == NodeBehaviour::Patient as u8 {
        let headers = [
            (RETRY_AFTER, "7"),
            (HeaderName::from_static("x-raft-index"), "41"),
            (ACCESS_CONTROL_EXPOSE_HEADERS, "Retry-After, X-Raft-Index"),
        ];
        return (StatusCode::TOO_MANY_REQUESTS, any_origin, headers, "{}").into_response();
    }
    if behaviour == NodeBehaviour::Truncating as u8 {
        // The end of the body is delayed, because otherwise its first half would not be sent either.
        let half = ready(Ok("{\"status\":"));
        let end = tokio::time::sleep(Duration::from_millis(50)).map(|()| Err(std::io::Error::other("broken off")));
        return (any_origin, Body::from_stream(half.into_stream().chain(end.into_stream()))).into_response();
    }
    let role = if node.id == 0 { "leader" } else { "follower" };
    let (id, cluster) = match &*node.name.lock().unwrap_or_else(PoisonError::into_inner) {
        Some((id, cluster)) => (*id, Some(cluster.clone())),
        None => (node.id, None),
    };
    let mut body =
        serde_json::json!({"status": "UP", "nodeId": id, "role": role, "term": 1, "leaderId": 0, "quorum": true});
    if let Some(cluster) = cluster {
        body["clusterId"] = cluster.into();
    }
    (any_origin, Json(body)).into_response()
}
