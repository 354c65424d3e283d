//! The entry point for simulated users: any node accepts their actions, verifies their tokens and commits the actions
//! to the log.

use axum::extract::State;
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, HeaderValue};
use axum::routing::post;
use axum::{Json, Router};
use serde::{Deserialize, Serialize};

use crate::anywhere::WriteFailure;
use crate::api::{App, Node};
use crate::auth;
use crate::clock;
use crate::peers::{Ask, PeerError};
use crate::store::NodeId;
use crate::store::entry::{Action, Command, RequestKey, TokenHolder};
use crate::vcube::Content;

/// The status of an action that was certainly not applied, and of one that may have been.
pub(super) const NOT_APPLIED: u16 = 503;
pub(super) const NO_ANSWER: u16 = 504;

/// An action requested by a simulated user.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct UserAction {
    pub test: String,
    pub key: Option<String>,
    pub action: Action,
}

/// The result of an action. The token was verified in any case.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ActionResult {
    /// The status according to the contract; 503 if it has reached no leader, and 504 without an answer.
    pub status: u16,
    pub consensus_ms: Option<f64>,
}

impl ActionResult {
    fn refused(status: u16) -> Self {
        Self { status, consensus_ms: None }
    }
}

/// The routes called by other nodes.
pub fn routes() -> Router<App> {
    Router::new().route("/raft/trial", post(perform))
}

async fn perform(State(app): State<App>, headers: HeaderMap, Json(action): Json<UserAction>) -> Json<ActionResult> {
    let header = headers.get(AUTHORIZATION).and_then(|value| value.to_str().ok()).unwrap_or("");
    let token = header.strip_prefix("Bearer ").unwrap_or("");
    Json(app.perform(token, action).await)
}

impl Node {
    /// Performs the action at `node`, which may be this one.
    pub async fn perform_at(&self, node: NodeId, token: &str, action: UserAction) -> ActionResult {
        if node == self.id {
            return self.perform(token, action).await;
        }
        self.result(node, token, &action).await.unwrap_or_else(|error| {
            tracing::debug!(%error, node, "a node did not take part in a performance test");
            ActionResult::refused(if matches!(error, PeerError::NotReached(_)) { NOT_APPLIED } else { NO_ANSWER })
        })
    }

    async fn result(&self, node: NodeId, token: &str, action: &UserAction) -> Result<ActionResult, PeerError> {
        let mut ask = Ask::post("/raft/trial", serde_json::to_vec(action)?.into());
        if let Ok(bearer) = HeaderValue::try_from(format!("Bearer {token}")) {
            ask.headers.insert(AUTHORIZATION, bearer);
        }
        self.peers.ask(node, ask, super::run::ANSWER_LIMIT).await?.json()
    }

    async fn perform(&self, token: &str, action: UserAction) -> ActionResult {
        let Some(identity) = self.state.read(|state| state.identity.clone()) else {
            return ActionResult::refused(NOT_APPLIED);
        };
        let Ok(TokenHolder { caller, .. }) = auth::read_token(&identity, token, self.token_leeway_secs) else {
            return ActionResult::refused(401);
        };
        let booked = match &action.action {
            Action::Reserve { wanted, .. } => Some(Content::Trial { provider_id: wanted.provider_id.clone() }),
            _ => None,
        };
        // Every action has a unique key, so no fingerprint is needed to distinguish them.
        let key = action.key.map(|key| RequestKey { key, fingerprint: String::new() });
        let action = Action::InTrial { test: action.test, action: Box::new(action.action) };
        let command = Command { at_ms: clock::now_ms(), by: Some(caller), key, action };
        match self.write_anywhere(command).await {
            Ok(written) => {
                let status = written.reply.status;
                if let Some(content) = booked.filter(|_| status == 201) {
                    self.vcube.broadcast(content);
                }
                let counts = (200..300).contains(&status);
                ActionResult { status, consensus_ms: counts.then_some(written.consensus_ms) }
            }
            Err(WriteFailure::NotApplied) => ActionResult::refused(NOT_APPLIED),
            Err(WriteFailure::Unknown) => ActionResult::refused(NO_ANSWER),
        }
    }
}
