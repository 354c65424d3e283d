//! The HTTP contract of a node, with one file per domain.

mod admin;
mod cluster;
mod conditional;
pub(crate) mod error;
pub(crate) mod extract;
mod fleet;
mod identity;
mod joining;
mod maintenance;
mod metrics;
mod offers;
mod performance;
mod reservations;
mod streams;
mod table;
mod write;

use std::collections::{BTreeMap, HashMap};
use std::net::IpAddr;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::header::{AUTHORIZATION, CACHE_CONTROL, CONTENT_TYPE, ETAG, IF_NONE_MATCH, RETRY_AFTER};
use axum::http::{HeaderName, HeaderValue, Method, StatusCode};
use axum::middleware::{Next, from_fn, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::MethodRouter;
use tokio::sync::watch;
use tower_http::cors::{Any, CorsLayer};

use crate::connection_limits::ConnectionLimits;
use crate::diagnosis::Diagnosis;
use crate::handover::Handover;
use crate::meters::Meters;
use crate::older::{self, X_USER_ID, X_USER_ROLE};
use crate::passwords::Passwords;
use crate::peers::Peers;
use crate::performance::subscribers::Subscribers;
use crate::store::{NodeId, Raft, SharedState};
use crate::vcube::Vcube;
use error::ApiError;
pub(crate) use streams::LAST_EVENT_ID;
pub use streams::limits as stream_limits;
pub use table::ROUTES;

pub const X_RAFT_INDEX: HeaderName = HeaderName::from_static("x-raft-index");
pub const X_RAFT_MIN_INDEX: HeaderName = HeaderName::from_static("x-raft-min-index");
pub const IDEMPOTENCY_KEY: HeaderName = HeaderName::from_static("idempotency-key");

/// How long a read waits until the requested log index has been applied.
const MIN_INDEX_WAIT: Duration = Duration::from_millis(200);
/// How long a browser may cache the response to a CORS preflight.
const PREFLIGHT_MAX_AGE: Duration = Duration::from_secs(7_200);

/// How a follower handles a write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Writes {
    /// Forwards it to the leader, and holds it during an election.
    #[default]
    Forward,
    /// Answers with the address of the leader.
    Hint,
    /// Answers only that it is not the leader, like the older backend.
    Legacy,
}

/// The state shared by the handlers.
pub struct Node {
    pub id: NodeId,
    /// The connections to the other nodes.
    pub peers: Arc<Peers>,
    /// The addresses of the nodes for clients, as configured at the start.
    pub public_urls: BTreeMap<NodeId, String>,
    pub writes: Writes,
    /// Whether to behave like a backend without the extensions.
    pub older: bool,
    pub token_ttl_secs: u64,
    pub token_leeway_secs: u64,
    pub raft: Raft,
    pub state: SharedState,
    pub commit_index: Arc<AtomicU64>,
    pub meters: Arc<Meters>,
    pub vcube: Vcube,
    pub diagnosis: Arc<Diagnosis>,
    pub handover: Handover,
    pub subscribers: Arc<Subscribers>,
    pub passwords: Passwords,
    /// The open streams.
    pub streams: Arc<ConnectionLimits>,
    /// Proxies whose `X-Forwarded-For` header is trusted.
    pub trusted_proxies: Vec<IpAddr>,
    /// Becomes true when the node is asked to end.
    pub ending: watch::Receiver<bool>,
    /// The idempotency keys of the writes in progress at this node, by owner, with their fingerprints.
    pub keys_in_progress: Mutex<HashMap<(String, String), String>>,
}

pub type App = Arc<Node>;

/// Paths with their handlers.
type Routes = Vec<(&'static str, MethodRouter<App>)>;

fn handlers() -> impl Iterator<Item = (&'static str, MethodRouter<App>)> {
    let of_bookings = [identity::routes(), fleet::routes(), reservations::routes()];
    let of_operators = [
        cluster::routes(),
        maintenance::routes(),
        metrics::routes(),
        streams::routes(),
        admin::routes(),
        performance::routes(),
    ];
    of_bookings.into_iter().chain(of_operators).flatten()
}

/// Every route of the contract.
pub fn routes(app: App) -> Router {
    let routes = handlers()
        .fold(Router::new(), |router, (path, handler)| router.route(path, handler))
        .fallback(no_such_path)
        .method_not_allowed_fallback(no_such_method)
        .layer(from_fn_with_state(app.clone(), write::to_the_leader))
        .layer(from_fn_with_state(app.clone(), freshness))
        .layer(from_fn_with_state(app.clone(), joining::members_only));
    let routes = match app.older {
        true => older::translated(routes, app.clone()),
        false => routes
            .layer(from_fn(conditional::tagged))
            .layer(cors())
            .layer(from_fn_with_state(app.clone(), maintenance::mark)),
    };
    routes.with_state(app)
}

async fn no_such_path() -> ApiError {
    ApiError::NotFound("There is nothing at this address.")
}

async fn no_such_method() -> ApiError {
    ApiError::MethodNotAllowed
}

fn cors() -> CorsLayer {
    CorsLayer::new()
        .allow_origin(Any)
        .allow_methods([Method::GET, Method::POST, Method::PUT, Method::DELETE])
        .allow_headers([
            AUTHORIZATION,
            CONTENT_TYPE,
            IDEMPOTENCY_KEY,
            IF_NONE_MATCH,
            X_RAFT_MIN_INDEX,
            X_USER_ID,
            X_USER_ROLE,
            LAST_EVENT_ID,
        ])
        .expose_headers([X_RAFT_INDEX, RETRY_AFTER, ETAG, maintenance::X_NODE_MAINTENANCE])
        .max_age(PREFLIGHT_MAX_AGE)
}

/// Delays a read until this node has applied the requested log index, and adds the index of the response. No response
/// may be stored: a shared cache would offer seats that are taken, and report the health of a node that is gone.
async fn freshness(State(app): State<App>, request: Request, next: Next) -> Response {
    let fresh = match wanted_index(&request) {
        Ok(Some(wanted)) => fresh_enough(&app, wanted).await,
        Ok(None) => Ok(()),
        Err(error) => Err(error),
    };
    let mut response = match fresh {
        Ok(()) => next.run(request).await,
        Err(error) => error.into_response(),
    };
    let headers = response.headers_mut();
    // A response that came through the leader already has the leader's index.
    headers.entry(X_RAFT_INDEX).or_insert_with(|| HeaderValue::from(app.state.applied_index()));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

/// Returns the log index that a read requires, the highest in its header and its query.
fn wanted_index(request: &Request) -> Result<Option<u64>, ApiError> {
    if request.method() != Method::GET {
        return Ok(None);
    }
    let header = request.headers().get(X_RAFT_MIN_INDEX).map(|value| value.to_str().unwrap_or("?"));
    let query = request.uri().query().unwrap_or("");
    let wanted = header.into_iter().chain(query.split('&').filter_map(|pair| pair.strip_prefix("minIndex=")));
    let parsed: Result<Vec<u64>, _> = wanted.map(str::parse).collect();
    Ok(parsed.map_err(|_| ApiError::Invalid("The minimum index must be a number.".into()))?.into_iter().max())
}

async fn fresh_enough(app: &Node, wanted: u64) -> Result<(), ApiError> {
    if app.state.wait_applied(wanted, MIN_INDEX_WAIT).await {
        return Ok(());
    }
    Err(ApiError::IndexNotReached { wanted, applied: app.state.applied_index() })
}

/// Creates a JSON response from the reply of a log entry.
fn answer(status: u16, body: serde_json::Value) -> Response {
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    (status, axum::Json(body)).into_response()
}
