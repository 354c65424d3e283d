//! What a node answers until it is a member of the cluster.

use axum::Json;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, RETRY_AFTER};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use serde::Serialize;

use super::{App, write};
use crate::peers::private_port::FromNode;
use crate::wire::Health;

#[derive(Serialize)]
struct Refusal {
    error: &'static str,
    message: String,
    #[serde(flatten)]
    health: Option<Health>,
}

/// Middleware that refuses every request of a node whose data are missing or incomplete. That includes the health check,
/// because any 2xx there means that the node can be used.
pub(super) async fn members_only(State(app): State<App>, request: Request, next: Next) -> Response {
    let Some(waiting) = app.peers.membership.waiting() else { return next.run(request).await };

    // This tells the sender that the write was not applied, and may go to another node.
    if !request.method().is_safe() {
        return write::refusal(&app, request.extensions().get::<FromNode>().is_some());
    }

    let message = format!("This node is not a member of the cluster yet. It waits for {waiting}.");
    let health = (request.uri().path() == "/api/health").then(|| Health { status: "JOINING".into(), ..app.health() });
    // In a health check, `Retry-After` would mean that the node is well and merely busy.
    let retry_after = health.is_none().then_some([(RETRY_AFTER, "1")]);
    (
        StatusCode::SERVICE_UNAVAILABLE,
        retry_after,
        [(CACHE_CONTROL, "no-store")],
        Json(Refusal { error: "starting", message, health }),
    )
        .into_response()
}
