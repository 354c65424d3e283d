//! Takes nodes out of service and returns them, and tells clients about it.

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, Request, State};
use axum::http::{HeaderName, HeaderValue};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, put};
use serde::{Deserialize, Serialize};

use super::error::ApiError;
use super::extract::{Admin, LoggedIn, Researcher};
use super::write::Write;
use super::{App, Node, Routes, answer};
use crate::clock;
use crate::fitness::{dependable_among, fit_without_leader};
use crate::store::NodeId;
use crate::store::entry::{Action, Caller};
use crate::store::maintenance::{Absence, Change, Support};
use crate::wire::{MaintenanceState, NodeInMaintenance};

pub(super) const X_NODE_MAINTENANCE: HeaderName = HeaderName::from_static("x-node-maintenance");

const MAX_REASON_CHARS: usize = 200;

#[derive(Deserialize)]
struct Beginning {
    reason: Option<String>,
}

/// [`crate::wire::Maintenance`] with the reasons. That type is released, and cannot gain a field.
#[derive(Serialize)]
struct Maintenance {
    nodes: Vec<Explained>,
}

#[derive(Serialize)]
struct Explained {
    #[serde(flatten)]
    node: NodeInMaintenance,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

pub fn routes() -> Routes {
    vec![("/api/cluster/maintenance", get(list)), ("/api/cluster/maintenance/{nodeId}", put(begin).delete(end))]
}

/// Middleware that marks every response of a node in maintenance.
pub(super) async fn mark(State(app): State<App>, request: Request, next: Next) -> Response {
    let mut response = next.run(request).await;
    if app.in_maintenance(app.id) {
        response.headers_mut().insert(X_NODE_MAINTENANCE, HeaderValue::from_static("true"));
    }
    response
}

async fn list(State(app): State<App>, _: Researcher) -> Json<Maintenance> {
    Json(report(&app).await)
}

async fn begin(
    State(app): State<App>,
    write: Write,
    _: Admin,
    LoggedIn(by): LoggedIn,
    Path(node): Path<String>,
    body: Bytes,
) -> Result<Response, ApiError> {
    let node = member(&app, &node)?;
    let reason = reason_in(&body)?;
    let mut support = support(&app, app.id).await;
    if node == app.id {
        support.fit = fit_without_leader(&app, support.fit).await;
    }
    // Nobody is fit for a leader that is being replaced. Its successor decides.
    app.handover.proposable().await;
    if app.leader() != Some(app.id) {
        return Err(ApiError::NotLeader { leader: app.leader_for_clients() });
    }
    // Without a majority, the log could not even deliver the refusal.
    if let Some(refusal) = app.state.read(|state| state.roster.refusal(node, &support)) {
        return Ok(answer(refusal.status, refusal.body));
    }
    commit(&app, write, by, Change::Begin { node, support, reason }).await
}

async fn end(
    State(app): State<App>,
    write: Write,
    _: Admin,
    LoggedIn(by): LoggedIn,
    Path(node): Path<String>,
) -> Result<Response, ApiError> {
    commit(&app, write, by, Change::End { node: member(&app, &node)? }).await
}

fn reason_in(body: &[u8]) -> Result<Option<String>, ApiError> {
    if body.trim_ascii().is_empty() {
        return Ok(None);
    }

    let beginning: Option<Beginning> =
        serde_json::from_slice(body).map_err(|error| ApiError::Invalid(format!("The body: {error}.")))?;
    let reason = beginning.and_then(|beginning| beginning.reason).unwrap_or_default();
    if reason.chars().count() > MAX_REASON_CHARS {
        return Err(ApiError::Invalid(format!("The reason may have {MAX_REASON_CHARS} characters at most.")));
    }
    Ok(Some(reason.trim().to_owned()).filter(|reason| !reason.is_empty()))
}

fn member(app: &Node, id: &str) -> Result<NodeId, ApiError> {
    app.peers.ids().find(|node| node.to_string() == id).ok_or(ApiError::NotFound("There is no such node."))
}

async fn commit(app: &Node, write: Write, by: Caller, change: Change) -> Result<Response, ApiError> {
    let response = app.propose(write, Some(by), Action::Maintenance(change)).await?;
    Ok(if response.status().is_success() { Json(report(app).await).into_response() } else { response })
}

async fn support(app: &Node, leader: NodeId) -> Support {
    // A node that is out of service supports nobody, and may be frozen.
    let asked = app.peers.ids().filter(|node| *node == app.id || !app.in_maintenance(*node)).collect();
    Support { fit: dependable_among(app, leader, asked).await, majority: app.peers.majority() }
}

async fn report(app: &Node) -> Maintenance {
    let anybody_out = app.state.read(|state| state.roster.in_maintenance().next().is_some());
    let found = match app.leader().filter(|_| anybody_out) {
        Some(leader) => Some((leader, support(app, leader).await)),
        None => None,
    };
    // A node that is not up to date itself may not know who else is in maintenance.
    let found = found.filter(|(_, support)| support.fit.contains(&app.id));
    app.state.read(|state| {
        let is_ready = |node| {
            found.as_ref().is_some_and(|(leader, support)| *leader != node && state.roster.can_spare(node, support))
        };
        let entry = |node: NodeId, absence: &Absence| NodeInMaintenance {
            node_id: node,
            state: match absence.returning {
                true => MaintenanceState::Returning,
                false if is_ready(node) => MaintenanceState::Ready,
                false => MaintenanceState::Leaving,
            },
            since: clock::iso(absence.since_ms),
            by: absence.by.clone(),
        };
        let explained = |(node, absence)| Explained { node: entry(node, absence), reason: absence.reason.clone() };
        Maintenance { nodes: state.roster.entries().map(explained).collect() }
    })
}
