//! Health, Raft status, and this node's assessment of the others.

use std::sync::atomic::Ordering;
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::routing::{get, post};
use openraft::ServerState;
use serde::Serialize;

use super::error::ApiError;
use super::extract::Admin;
use super::{App, Node, Routes, Writes};
use crate::wire::{ClusterView, Elected, Health, Peer, PeerView, RaftStatus};
use crate::{clock, diagnosis, handover, patience};

/// The extensions of the contract that this backend supports.
const FEATURES: [&str; 7] =
    ["idempotency-key", "min-index", "event-id", "cluster-view", "cluster-elect", "account", "maintenance"];

pub fn routes() -> Routes {
    vec![
        ("/api/health", get(health)),
        ("/api/raft/status", get(status)),
        ("/api/cluster/view", get(view)),
        ("/api/cluster/elect", post(elect)),
    ]
}

/// This node's Raft status at one moment.
pub struct RaftPosition {
    pub role: &'static str,
    pub term: u64,
    pub leader: Option<u64>,
    pub commit_index: u64,
    pub last_applied: u64,
    pub quorum: bool,
}

impl Node {
    pub fn raft_position(&self) -> RaftPosition {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow();
        let role = match metrics.state {
            ServerState::Leader => "leader",
            ServerState::Follower => "follower",
            ServerState::Candidate => "candidate",
            ServerState::Learner | ServerState::Shutdown => "learner",
        };
        let alone = self.peers.len() == 1;
        // A leader that was just elected or restarted reports no quorum until its followers have answered.
        let silence = match metrics.state {
            ServerState::Leader => {
                metrics.millis_since_quorum_ack.map(|ms| Duration::from_millis(ms) + self.meters.since_raft_report())
            }
            _ if self.meters.is_unheard() => None,
            _ => metrics.current_leader.and_then(|_| self.meters.since_leader_contact()),
        };
        let is_in_contact = alone || silence.is_some_and(|silence| silence < patience::for_quorum(self.heartbeat()));
        let last_applied = self.state.applied_index();
        RaftPosition {
            role,
            term: metrics.current_term,
            leader: metrics.current_leader,
            commit_index: self.commit_index.load(Ordering::Relaxed).max(last_applied),
            last_applied,
            quorum: is_in_contact && self.peers.membership.is_member(),
        }
    }

    pub(super) fn health(&self) -> Health {
        let raft_position = self.raft_position();
        Health {
            status: "UP".into(),
            features: FEATURES.map(str::to_owned).into(),
            node_id: self.id,
            cluster_id: self.state.read(|state| state.identity.as_ref().map(|identity| identity.cluster_id.clone())),
            version: env!("CARGO_PKG_VERSION").into(),
            role: raft_position.role.into(),
            term: raft_position.term,
            leader_id: raft_position.leader,
            commit_index: raft_position.commit_index,
            last_applied: raft_position.last_applied,
            quorum: raft_position.quorum,
            maintenance: self.state.read(|state| state.roster.in_maintenance().collect()),
        }
    }

    /// Returns the present address of a node for clients.
    pub(super) fn public_url(&self, node: u64) -> Option<String> {
        let moved = self.peers.moved_public_url(node).filter(|_| node != self.id);
        moved.or_else(|| self.public_urls.get(&node).cloned())
    }
}

async fn health(State(app): State<App>) -> Json<Health> {
    Json(app.health())
}

async fn status(State(app): State<App>) -> Json<RaftStatus> {
    let raft_position = app.raft_position();
    let others = app.public_urls.keys().filter(|id| **id != app.id);
    Json(RaftStatus {
        node_id: app.id,
        state: raft_position.role.to_uppercase(),
        current_term: raft_position.term,
        current_leader: raft_position.leader,
        commit_index: raft_position.commit_index,
        last_applied: raft_position.last_applied,
        peers: others.filter_map(|id| Some(Peer { node_id: *id, url: app.public_url(*id)? })).collect(),
    })
}

/// Answers when this node has become the leader.
async fn elect(State(app): State<App>, _: Admin) -> Result<(StatusCode, Json<Elected>), ApiError> {
    if app.in_maintenance(app.id) {
        return Err(ApiError::InMaintenance);
    }
    // The election continues even if the caller disconnects.
    let led = tokio::spawn(async move { handover::lead(&app).await }).await;
    let elected = led.map_err(|error| ApiError::Internal(error.to_string()))??;
    Ok((StatusCode::ACCEPTED, Json(elected)))
}

/// The answer to `GET /api/cluster/view`. [`ClusterView`] is public, and cannot grow.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Report {
    #[serde(flatten)]
    view: ClusterView,
    leader_age_ms: Option<u64>,
    uptime_ms: u64,
    forwards_writes: bool,
}

async fn view(State(app): State<App>) -> Json<Report> {
    let view = app.cluster_view();
    let follows = view.leader_id.is_some_and(|leader| leader != app.id);
    let leader_age_ms = app.meters.since_leader_contact().filter(|_| follows).map(|age| age.as_millis() as u64);
    let uptime_ms = app.meters.uptime().as_millis() as u64;
    Json(Report { view, leader_age_ms, uptime_ms, forwards_writes: app.writes == Writes::Forward })
}

impl Node {
    /// Returns this node's present assessment of every other node.
    pub fn cluster_view(&self) -> ClusterView {
        let raft_position = self.raft_position();
        let peer = |(id, watched): (u64, diagnosis::Watched)| PeerView {
            node_id: id,
            url: self.public_url(id).unwrap_or_default(),
            state: watched.state,
            since: clock::iso(watched.since_ms),
            counter: watched.counter,
            tested_by: watched.tested_by,
            heard_from: watched.heard_from,
            age_ms: watched.age.map(|age| age.as_millis() as u64),
            round_trip_ms: watched.round_trip_ms,
            clock_offset_ms: watched.clock_offset_ms,
        };
        ClusterView {
            node_id: self.id,
            term: raft_position.term,
            leader_id: raft_position.leader,
            quorum: raft_position.quorum,
            peers: self.diagnosis.all().into_iter().map(peer).collect(),
            tests: self.diagnosis.tests(),
            interval: diagnosis::TEST_EVERY.max(patience::for_test(self.heartbeat())).as_millis() as u64,
            broadcast: self.vcube.figures(),
        }
    }
}
