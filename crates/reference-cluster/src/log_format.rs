//! Keeps entries out of the log while a node cannot read them. Such a node would stop replicating at the first of them.
//!
//! Each addition that an earlier build cannot parse gets the next format number, and a line in [`required`].

use std::time::Duration;

use axum::http::StatusCode;
use axum::routing::get;
use axum::{Json, Router};
use futures_util::future::join_all;
use serde::de::{DeserializeOwned, IgnoredAny};
use tokio::time::sleep;

use crate::api::{App, Node};
use crate::peers::PeerError;
use crate::store::NodeId;
use crate::store::entry::{Action, Proposal, Rider};
use crate::store::state::{Reply, State};
use crate::store::temporary::Replacement;
use crate::store::trial::TrialAction;

/// The format that every build reads.
const FIRST: u32 = 1;
/// Adds maintenance.
const MAINTENANCE: u32 = 2;
/// Adds temporary passwords, and the bookings in the reports of a performance test.
const PASSWORDS_AND_BOOKINGS: u32 = 3;
/// The newest format that this build reads.
const OWN: u32 = PASSWORDS_AND_BOOKINGS;

const PATH: &str = "/raft/log-format";
/// A build without [`PATH`] is recognised by a route that was added together with its format. The newest comes first.
const ROUTES_OF_FORMATS: [(&str, u32); 2] = [("/raft/pulse", PASSWORDS_AND_BOOKINGS), ("/raft/goal", MAINTENANCE)];

/// A node that does not answer within this time is judged by its last answer.
const ASK_LIMIT: Duration = Duration::from_millis(600);
/// The interval at which a node is asked until it reads [`OWN`].
const ASK_EVERY: Duration = Duration::from_secs(1);

/// The routes called by other nodes.
pub(crate) fn routes() -> Router<App> {
    Router::new().route(PATH, get(|| async { Json(OWN) }))
}

/// Follows the format of `peer` until it has been upgraded, so that it is also known while `peer` is down.
pub(crate) async fn watch(app: App, peer: NodeId) {
    loop {
        refresh(&app, peer).await;
        if app.peers.log_format(peer) >= Some(OWN) {
            return;
        }

        sleep(ASK_EVERY).await;
    }
}

/// Returns the refusal of a proposal that some node cannot read. A node that has not answered since this one started is no
/// obstacle, because it may be gone for good.
pub(crate) async fn refusal(app: &Node, proposal: &Proposal) -> Option<Reply> {
    let required = app.state.read(|state| required(state, proposal));
    if required == FIRST {
        return None;
    }

    // An upgrade may have been rolled back.
    join_all(app.peers.others().map(|peer| refresh(app, peer))).await;
    let is_outdated = |peer: &NodeId| app.peers.log_format(*peer).is_some_and(|format| format < required);
    let outdated: Vec<String> = app.peers.others().filter(is_outdated).map(|peer| format!("node {peer}")).collect();
    if outdated.is_empty() {
        return None;
    }

    let message = format!("Upgrade {} first: an earlier version cannot replicate this.", outdated.join(", "));
    Some(Reply::refused(409, "mixed_versions", &message))
}

/// Returns the format that `proposal` would bring into the log. What only continues an earlier entry brings none, so that a
/// maintenance can always be ended and a temporary password replaced.
fn required(state: &State, proposal: &Proposal) -> u32 {
    match (&proposal.command.action, &proposal.rider) {
        (Action::Maintenance(_), _) if state.roster.entries().next().is_none() => MAINTENANCE,
        (_, Some(Rider::Password(Replacement::Temporary { .. }))) => PASSWORDS_AND_BOOKINGS,
        // The reports that follow need it.
        (Action::Trial(action), _) if matches!(**action, TrialAction::Start { .. }) => PASSWORDS_AND_BOOKINGS,
        _ => FIRST,
    }
}

async fn refresh(app: &Node, peer: NodeId) {
    if let Ok(format) = format_of(app, peer).await {
        app.peers.set_log_format(peer, format);
    }
}

async fn format_of(app: &Node, peer: NodeId) -> Result<u32, PeerError> {
    if let Some(format) = get_if_served(app, peer, PATH).await? {
        return Ok(format);
    }

    for (path, format) in ROUTES_OF_FORMATS {
        if get_if_served::<IgnoredAny>(app, peer, path).await?.is_some() {
            return Ok(format);
        }
    }

    Ok(FIRST)
}

/// Reads `path` from `peer`; `None` if its build has no such route.
async fn get_if_served<T: DeserializeOwned>(app: &Node, peer: NodeId, path: &str) -> Result<Option<T>, PeerError> {
    match app.peers.get(peer, path, ASK_LIMIT).await {
        Err(PeerError::Refused(StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED)) => Ok(None),
        answer => answer.map(Some),
    }
}
