//! The communication between nodes, through a private port of each node and with a shared secret.
//!
//! Raft, the diagnosis, the broadcast and writes forwarded by a follower all use these connections. By default, the
//! private port is a free port of the loopback interface. A node asks each peer for its port at the peer's public
//! address ([`private_port::PORT_PATH`]). Requests and responses both carry a proof of the secret ([`secret`]). This
//! protects against strangers who find the port, and against programs that reuse the port of a dead node. Nothing is
//! encrypted: if others can read the network, the private port needs TLS or a tunnel.

mod lookup;
pub mod private_port;
pub mod secret;

use std::collections::BTreeMap;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use axum::body::Bytes;
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use openraft::LogId;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::watch;
use tokio::time::timeout;

use crate::membership::{Member, Membership};
use crate::store::NodeId;
use private_port::{NONCE, PROOF};
use secret::{Request, Secret};

/// The timeout for establishing a connection.
const CONNECT_LIMIT: Duration = Duration::from_millis(500);
/// The timeout for a peer's answer about its private port.
const PORT_LIMIT: Duration = Duration::from_secs(1);
/// How long a request waits until its peer's private port is known. Short, because the peer may be gone for good.
const PORT_WAIT: Duration = Duration::from_millis(100);
/// The pause before a peer is asked for its private port again. Short, because it may be restarting.
const PORT_AGAIN: Duration = Duration::from_millis(100);

/// The addresses of the nodes, as configured at the start.
#[derive(Clone, Debug)]
pub struct Addresses {
    /// The public addresses, at which the nodes find each other.
    pub public: BTreeMap<NodeId, String>,
    /// The private addresses of nodes that need not be asked for them, because they are behind a load balancer or
    /// TLS.
    pub private: BTreeMap<NodeId, String>,
}

/// Why a peer gave no answer.
#[derive(Debug, thiserror::Error)]
pub enum PeerError {
    /// The request was not delivered.
    #[error("not reached: {0}")]
    NotReached(String),
    /// The request may have been delivered.
    #[error("no answer: {0}")]
    Lost(String),
    /// The response did not come from the peer.
    #[error("answered {0} without the secret of this cluster")]
    Stranger(StatusCode),
    #[error("answered {0}")]
    Refused(StatusCode),
    #[error("unexpected body: {0}")]
    Json(#[from] serde_json::Error),
}

/// A complete response of a peer, with any status.
pub struct PeerAnswer {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub body: Bytes,
}

impl PeerAnswer {
    /// # Errors
    /// Returns an error when the status is not 2xx, or when the body is not JSON of type `T`.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, PeerError> {
        if !self.status.is_success() {
            return Err(PeerError::Refused(self.status));
        }
        Ok(serde_json::from_slice(&self.body)?)
    }
}

/// A request to a peer.
pub struct Ask<'a> {
    pub method: Method,
    /// The path with its query.
    pub path: &'a str,
    pub headers: HeaderMap,
    pub body: Bytes,
}

impl<'a> Ask<'a> {
    fn get(path: &'a str) -> Self {
        Self { method: Method::GET, path, headers: HeaderMap::new(), body: Bytes::new() }
    }

    /// Creates a request with a JSON body.
    pub fn post(path: &'a str, body: Bytes) -> Self {
        let headers = HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static("application/json"))]);
        Self { method: Method::POST, path, headers, body }
    }
}

/// The connections from this node to all others.
pub struct Peers {
    me: NodeId,
    /// This node's own standing among them.
    pub(crate) membership: Membership,
    client: reqwest::Client,
    /// Opens a connection for each request. Only a maintenance needs it; `None` if it cannot be created.
    unpooled_client: OnceLock<Option<reqwest::Client>>,
    /// Some peer is reached by HTTPS.
    is_encrypted: bool,
    secret: Secret,
    links: BTreeMap<NodeId, Link>,
    /// The log entry of the latest membership whose addresses were taken over.
    learned_at: watch::Sender<Option<LogId<NodeId>>>,
}

struct Link {
    public: String,
    /// The address of the private port, if known.
    private: watch::Sender<Option<String>>,
    configured_private: Option<String>,
    /// The peer's entry in Raft's membership, if its addresses are not the configured ones.
    moved: watch::Sender<Option<Member>>,
    /// The newest format of log entries that the peer reads, as of its last answer.
    log_format: watch::Sender<Option<u32>>,
}

impl Peers {
    /// # Errors
    /// Returns an error when the HTTP client cannot be created.
    pub fn new(me: NodeId, addresses: Addresses, secret: Secret) -> Result<Self, reqwest::Error> {
        let urls = addresses.public.values().chain(addresses.private.values());
        let is_encrypted = urls.into_iter().any(|url| url.starts_with("https:"));
        let client = client_builder(is_encrypted).build()?;
        let link = |(id, public): (NodeId, String)| {
            let configured_private = addresses.private.get(&id).cloned();
            let private = watch::Sender::new(configured_private.clone());
            let moved = watch::Sender::new(None);
            (id, Link { public, private, configured_private, moved, log_format: watch::Sender::new(None) })
        };
        let links = addresses.public.clone().into_iter().map(link).collect();
        Ok(Self {
            me,
            membership: Membership::default(),
            client,
            unpooled_client: OnceLock::new(),
            is_encrypted,
            secret,
            links,
            learned_at: watch::Sender::new(None),
        })
    }

    /// Returns all nodes of the cluster including this one, in ascending order.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> {
        self.links.keys().copied()
    }

    /// Returns all nodes except this one.
    pub fn others(&self) -> impl Iterator<Item = NodeId> {
        self.ids().filter(|id| *id != self.me)
    }

    /// Returns the number of nodes in the cluster.
    pub fn len(&self) -> usize {
        self.links.len()
    }

    pub fn is_empty(&self) -> bool {
        self.links.is_empty()
    }

    /// Returns the smallest number of nodes that are a majority of the cluster.
    pub(crate) fn majority(&self) -> usize {
        self.len() / 2 + 1
    }

    /// Returns the newest format of log entries that `peer` reads; `None` until it has answered.
    pub(crate) fn log_format(&self, peer: NodeId) -> Option<u32> {
        *self.links.get(&peer)?.log_format.borrow()
    }

    pub(crate) fn set_log_format(&self, peer: NodeId, format: u32) {
        if let Some(link) = self.links.get(&peer) {
            link.log_format.send_replace(Some(format));
        }
    }

    /// Reads `path` from a peer.
    ///
    /// # Errors
    /// Returns an error when the peer cannot be reached, does not answer within `limit`, or does not answer with a
    /// 2xx and JSON of type `T`.
    pub async fn get<T: DeserializeOwned>(&self, peer: NodeId, path: &str, limit: Duration) -> Result<T, PeerError> {
        self.ask(peer, Ask::get(path), limit).await?.json()
    }

    /// Sends `body` as JSON to a peer and returns its answer.
    ///
    /// # Errors
    /// Returns the errors of [`Peers::get`].
    pub async fn post<T: DeserializeOwned>(
        &self,
        peer: NodeId,
        path: &str,
        body: &impl Serialize,
        limit: Duration,
    ) -> Result<T, PeerError> {
        let body = serde_json::to_vec(body)?.into();
        self.ask(peer, Ask::post(path, body), limit).await?.json()
    }

    /// Sends a request and returns the complete response. A response without a proof of the secret is an error.
    ///
    /// # Errors
    /// Returns an error when the peer cannot be reached or does not answer within `limit`.
    pub async fn ask(&self, peer: NodeId, ask: Ask<'_>, limit: Duration) -> Result<PeerAnswer, PeerError> {
        let started = Instant::now();
        let link = self.links.get(&peer).ok_or_else(|| PeerError::NotReached(format!("there is no node {peer}")))?;
        let mut private = link.private.subscribe();
        let base = match timeout(limit.min(PORT_WAIT), private.wait_for(Option::is_some)).await {
            Ok(Ok(known)) => known.clone().unwrap_or_default(),
            _ => return Err(PeerError::NotReached("its private port is not known".into())),
        };
        let left = limit.saturating_sub(started.elapsed());
        let answer = self.ask_at(peer, &base, ask, left).await;
        // The peer may have been restarted with another port. Silence does not indicate this, because the peer may be
        // stopped or busy.
        if matches!(answer, Err(PeerError::NotReached(_) | PeerError::Stranger(_))) && link.fixed_private().is_none() {
            link.private.send_if_modified(|now| now.take_if(|now| *now == base).is_some());
        }
        answer
    }

    /// Returns whether `peer` answers a request for `path` over a new connection, within `limit` once that is open. A failure leaves
    /// the older connections in use.
    pub(crate) async fn answers_anew(&self, peer: NodeId, path: &str, limit: Duration) -> bool {
        let Some(base) = self.links.get(&peer).and_then(|link| link.private.borrow().clone()) else { return false };
        let create = || client_builder(self.is_encrypted).pool_max_idle_per_host(0).build().ok();
        let Some(client) = self.unpooled_client.get_or_init(create) else { return false };
        self.send(client, peer, &base, Ask::get(path), CONNECT_LIMIT + limit).await.is_ok()
    }

    async fn ask_at(&self, to: NodeId, base: &str, ask: Ask<'_>, limit: Duration) -> Result<PeerAnswer, PeerError> {
        self.send(&self.client, to, base, ask, limit).await
    }

    async fn send(
        &self,
        client: &reqwest::Client,
        to: NodeId,
        base: &str,
        ask: Ask<'_>,
        limit: Duration,
    ) -> Result<PeerAnswer, PeerError> {
        let nonce = format!("{:032x}", rand::random::<u128>());
        let signed = Request { to, method: ask.method.as_str(), path: ask.path, nonce: &nonce, body: &ask.body };
        let proof = self.secret.of_request(&signed);
        let request = client
            .request(ask.method, format!("{base}{}", ask.path))
            .headers(ask.headers)
            .header(NONCE, nonce)
            .header(PROOF, proof.as_str())
            .body(ask.body)
            .timeout(limit);
        let response = request.send().await.map_err(|error| {
            let connects = error.is_connect();
            let text = error.without_url().to_string();
            if connects { PeerError::NotReached(text) } else { PeerError::Lost(text) }
        })?;
        let (status, headers) = (response.status(), response.headers().clone());
        let body = response.bytes().await.map_err(|error| PeerError::Lost(error.without_url().to_string()))?;
        let believed = headers.get(PROOF).is_some_and(|sent| self.secret.proves_answer(sent, &proof, status, &body));
        if !believed {
            return Err(PeerError::Stranger(status));
        }
        Ok(PeerAnswer { status, headers, body })
    }
}

fn client_builder(is_encrypted: bool) -> reqwest::ClientBuilder {
    reqwest::Client::builder()
        // Reading the certificates of the system takes longer than the rest of a node's start.
        .tls_built_in_root_certs(is_encrypted)
        .no_proxy()
        .redirect(reqwest::redirect::Policy::none())
        .connect_timeout(CONNECT_LIMIT)
}
