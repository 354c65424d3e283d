//! Writes to the replicated log. Those that the nodes initiate themselves can be submitted to any node, which forwards
//! them to the leader.

use std::time::{Duration, Instant};

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use openraft::error::{ClientWriteError, RaftError};
use serde::{Deserialize, Serialize};

use crate::api::{App, Node};
use crate::peers::PeerError;
use crate::store::entry::{Command, Proposal};
use crate::store::state::Reply;
use crate::store::{NodeId, checks};

/// How long a write is attempted.
const HOLD: Duration = Duration::from_secs(5);
/// Maximum interval between two checks for a leader while there is none.
const HOLD_STEP: Duration = Duration::from_millis(50);

/// The result of a write.
#[derive(Debug, Serialize, Deserialize)]
pub struct Written {
    pub reply: Reply,
    /// The time from the proposal at the leader until the entry was applied there.
    pub consensus_ms: f64,
}

/// Why a write has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WriteFailure {
    #[error("the write was not applied, because no leader is reachable")]
    NotApplied,
    #[error("the write may or may not have been applied")]
    Unknown,
}

/// The routes called by other nodes.
pub fn routes() -> Router<App> {
    Router::new().route("/raft/propose", post(propose))
}

async fn propose(State(app): State<App>, Json(proposal): Json<Proposal>) -> Response {
    match app.commit(proposal).await {
        Ok(written) => Json(written).into_response(),
        Err(WriteFailure::NotApplied) => StatusCode::SERVICE_UNAVAILABLE.into_response(),
        Err(WriteFailure::Unknown) => StatusCode::GATEWAY_TIMEOUT.into_response(),
    }
}

impl Node {
    /// Commits `command` to the log, wherever the leader is.
    ///
    /// # Errors
    /// Returns [`WriteFailure::Unknown`] only for a command without a key. With a key, the write is repeated until it
    /// is answered or the time limit is reached.
    pub async fn write_anywhere(&self, command: Command) -> Result<Written, WriteFailure> {
        self.commit_anywhere(command.into()).await
    }

    /// Commits a command with its rider like [`Node::write_anywhere`].
    pub(crate) async fn commit_anywhere(&self, proposal: Proposal) -> Result<Written, WriteFailure> {
        let deadline = Instant::now() + HOLD;
        let mut may_be_applied = false;
        loop {
            let leader = self.leader();
            let tried = match leader {
                Some(id) if id == self.id => self.commit(proposal.clone()).await,
                Some(id) => self.write_there(id, &proposal, deadline).await,
                None => Err(WriteFailure::NotApplied),
            };
            match tried {
                Ok(written) => return Ok(written),
                Err(WriteFailure::NotApplied) => {}
                Err(WriteFailure::Unknown) => may_be_applied = true,
            }
            let again = !may_be_applied || proposal.command.key.is_some();
            if !again || Instant::now() >= deadline {
                return Err(if may_be_applied { WriteFailure::Unknown } else { WriteFailure::NotApplied });
            }
            self.pause_after(leader).await;
        }
    }

    /// Pauses after an attempt to write at `tried`, until there is another leader or for [`HOLD_STEP`].
    pub(crate) async fn pause_after(&self, tried: Option<NodeId>) {
        let mut metrics = self.raft.metrics();
        let _ = tokio::time::timeout(HOLD_STEP, metrics.wait_for(|now| now.current_leader != tried)).await;
    }

    /// Commits `command` to the log if this node is the leader. An invalid one is rejected with status 400, whoever
    /// proposes it.
    ///
    /// # Errors
    /// Returns [`WriteFailure::NotApplied`] when this node is not the leader.
    pub async fn write_here(&self, command: Command) -> Result<Written, WriteFailure> {
        self.commit(command.into()).await
    }

    /// Commits a command with its rider like [`Node::write_here`].
    pub(crate) async fn commit(&self, proposal: Proposal) -> Result<Written, WriteFailure> {
        if let Err(invalid) = checks::proposal(&proposal) {
            let reply = Reply::refused(400, "invalid", &invalid.to_string());
            return Ok(Written { reply, consensus_ms: 0.0 });
        }
        let _in_progress = self.handover.admit().await;
        let started = Instant::now();
        match tokio::time::timeout(HOLD, self.raft.client_write(proposal)).await {
            Ok(Ok(done)) => {
                let took = started.elapsed();
                self.meters.consensus(took);
                Ok(Written { reply: done.data, consensus_ms: took.as_secs_f64() * 1_000.0 })
            }
            Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_)))) => Err(WriteFailure::NotApplied),
            Ok(Err(error)) => {
                tracing::warn!(%error, "the outcome of a write is unknown");
                Err(WriteFailure::Unknown)
            }
            Err(_) => Err(WriteFailure::Unknown),
        }
    }

    async fn write_there(&self, leader: u64, proposal: &Proposal, deadline: Instant) -> Result<Written, WriteFailure> {
        let limit = deadline.saturating_duration_since(Instant::now());
        let answered = async {
            match self.peers.post(leader, "/raft/propose", proposal, limit).await {
                Ok(written) => Ok(written),
                Err(PeerError::NotReached(_) | PeerError::Refused(StatusCode::SERVICE_UNAVAILABLE)) => {
                    Err(WriteFailure::NotApplied)
                }
                Err(_) => Err(WriteFailure::Unknown),
            }
        };
        let mut metrics = self.raft.metrics();
        // The leader may be stopped, so the wait for its answer ends as soon as there is another leader.
        tokio::select! {
            outcome = answered => outcome,
            _ = metrics.wait_for(|metrics| metrics.current_leader.is_some_and(|now| now != leader)) => {
                Err(WriteFailure::Unknown)
            }
        }
    }
}
