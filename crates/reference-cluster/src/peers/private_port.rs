//! The private port for communication between nodes, which requires a proof of the cluster's secret.

use axum::body::{Body, to_bytes};
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::http::{HeaderName, HeaderValue, Method, StatusCode};
use axum::middleware::{Next, from_fn, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use serde::{Deserialize, Serialize};

use super::secret::{self, Secret};
use crate::api::App;
use crate::store::NodeId;
use crate::{anywhere, api, diagnosis, fitness, handover, log_format, membership, performance, raft_net, vcube};

/// A random value, which is covered by [`PROOF`].
pub const NONCE: HeaderName = HeaderName::from_static("x-cluster-nonce");
/// Proves that the sender of a request or response knows the secret.
pub const PROOF: HeaderName = HeaderName::from_static("x-cluster-proof");

/// The path at which a node reports its private port to its peers. This is the only communication between nodes on
/// the public port.
pub const PORT_PATH: &str = "/.well-known/vcube-private-port";

/// Maximum length of a body. A snapshot chunk or a batch of entries as JSON is much smaller.
const BODY_LIMIT_BYTES: usize = 64 << 20;
/// Peers send no bodies to the public port.
const PUBLIC_BODY_LIMIT_BYTES: usize = 0;

/// Marks a request sent by another node of the cluster.
#[derive(Clone, Copy, Debug)]
pub struct FromNode;

/// The response at [`PORT_PATH`].
#[derive(Debug, Serialize, Deserialize)]
pub struct PrivatePort {
    pub port: u16,
}

#[derive(Clone)]
struct PeerAuthentication {
    me: NodeId,
    secret: Secret,
    body_limit: usize,
}

/// Returns the routes of the private port: `/raft/…`, and the writes forwarded by followers.
pub fn private_routes(app: &App, secret: Secret) -> Router {
    let passed_on = api::routes(app.clone()).layer(from_fn(writes_only));
    let authentication = PeerAuthentication { me: app.id, secret, body_limit: BODY_LIMIT_BYTES };
    let raft = raft_net::routes(app.raft.clone(), app.meters.clone())
        .route_layer(from_fn_with_state(app.clone(), membership::own_disk_only));

    Router::new()
        .merge(diagnosis::routes())
        .merge(vcube::routes())
        .merge(anywhere::routes())
        .merge(handover::routes())
        .merge(fitness::routes())
        .merge(log_format::routes())
        .merge(performance::entry::routes())
        .merge(performance::runner::routes())
        .merge(performance::pulse::routes())
        .merge(performance::subscribers::routes())
        .route_layer(from_fn_with_state(app.clone(), membership::absent_while_joining))
        .merge(membership::routes())
        .with_state(app.clone())
        .merge(raft)
        .fallback_service(passed_on)
        .layer(DefaultBodyLimit::max(BODY_LIMIT_BYTES))
        .layer(from_fn_with_state(authentication, admit))
}

/// Returns the route that reports `port`, the private one, to peers only.
pub fn public_routes(me: NodeId, secret: Secret, port: u16) -> Router {
    let authentication = PeerAuthentication { me, secret, body_limit: PUBLIC_BODY_LIMIT_BYTES };
    let port = get(move || async move { Json(PrivatePort { port }) });
    Router::new().route(PORT_PATH, port).layer(from_fn_with_state(authentication, admit))
}

/// Accepts only requests that prove knowledge of the secret, and adds a proof to the responses.
async fn admit(State(authentication): State<PeerAuthentication>, request: Request, next: Next) -> Response {
    let (mut parts, body) = request.into_parts();
    let (Some(proof), Some(nonce)) = (parts.headers.get(PROOF).cloned(), parts.headers.get(NONCE)) else {
        return StatusCode::UNAUTHORIZED.into_response();
    };
    let Ok(body) = to_bytes(body, authentication.body_limit).await else {
        return StatusCode::PAYLOAD_TOO_LARGE.into_response();
    };
    let signed = secret::Request {
        to: authentication.me,
        method: parts.method.as_str(),
        path: parts.uri.path_and_query().map_or("/", |path| path.as_str()),
        nonce: nonce.to_str().unwrap_or(""),
        body: &body,
    };
    if !authentication.secret.proves_request(&proof, &signed) {
        tracing::warn!(path = parts.uri.path(), "a request without the secret of this cluster was refused");
        return StatusCode::UNAUTHORIZED.into_response();
    }
    parts.extensions.insert(FromNode);
    let (mut parts, body) = next.run(Request::from_parts(parts, Body::from(body))).await.into_parts();
    let Ok(body) = to_bytes(body, usize::MAX).await else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    let answer = authentication.secret.of_answer(proof.to_str().unwrap_or(""), parts.status, &body);
    if let Ok(answer) = HeaderValue::try_from(answer) {
        parts.headers.insert(PROOF, answer);
    }
    Response::from_parts(parts, Body::from(body))
}

/// Rejects reads of the contract. Nodes forward only writes, and the complete response to a stream would never
/// arrive.
async fn writes_only(request: Request, next: Next) -> Response {
    if [Method::POST, Method::PUT, Method::DELETE].contains(request.method()) {
        return next.run(request).await;
    }
    StatusCode::METHOD_NOT_ALLOWED.into_response()
}
