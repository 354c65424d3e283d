//! A transfer that the leader begins, because it wants to be rid of the leadership.
//!
//! After SIGTERM or SIGINT, a leader first hands its leadership to a node that is in contact and up to date, if there is
//! one. Every node then closes its port, ends its streams, and answers the requests in progress, for at most 2 seconds.
//! Writes that arrive during a hand-over are held, not refused: among three nodes for one election, in a larger cluster
//! also for `--election-max-ms`. `POST /api/cluster/elect` hands over in the same way.

use std::time::Duration;

use axum::Json;
use axum::extract::State;
use tokio::time::{sleep, timeout};

use super::{ASK_LIMIT, TransferId, lead_in_turn};
use crate::api::App;
use crate::fitness::fit_nodes;
use crate::store::NodeId;

/// The interval at which a node that is about to end checks whether a transfer is over.
const LOOK_AGAIN: Duration = Duration::from_millis(20);

/// The result of an attempt to hand the leadership over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Succession {
    Done,
    /// No other node is fit. Nothing was changed.
    Nobody,
    /// Writes may have been held in vain.
    Failed,
}

/// Makes this node the leader because the leader asks for it. Answers whether it leads.
pub(super) async fn succeed(State(app): State<App>, Json(turn): Json<TransferId>) -> Json<bool> {
    // The election continues even if the leader disconnects.
    let led = tokio::spawn(async move {
        lead_in_turn(&app, turn).await.inspect_err(|why| tracing::info!(%why, "the leadership was not taken over"))
    });
    Json(matches!(led.await, Ok(Ok(_))))
}

/// Asks the fit nodes that `may_lead` to take the leadership of this node, one after another, and those in
/// maintenance last.
pub(crate) async fn hand_over(app: &App, may_lead: impl Fn(NodeId) -> bool) -> Succession {
    let mut outcome = Succession::Nobody;
    let mut fit = Vec::from_iter(fit_nodes(app, app.id).await);
    fit.sort_by_key(|node| app.in_maintenance(*node));
    for successor in fit.into_iter().filter(|node| *node != app.id && may_lead(*node)) {
        let turn: TransferId = rand::random();
        let limit = app.handover.longest_transfer();
        let led = app.peers.post(successor, "/raft/succeed", &turn, limit).await.unwrap_or(false);
        // A successor that has died would release nobody.
        app.resume_elections(turn);
        if led || !app.is_leader() {
            let mut metrics = app.raft.metrics();
            let known = metrics.wait_for(|now| now.current_leader.is_some_and(|leader| leader != app.id));
            let _ = timeout(ASK_LIMIT, known).await;
            return Succession::Done;
        }
        outcome = Succession::Failed;
    }
    outcome
}

/// Prepares the end of this node: it seeks the leadership no more, and hands it over if another node can take it.
/// Returns whether it did.
pub(crate) async fn retire(app: &App) -> bool {
    app.handover.retiring.send_replace(true);
    app.switch_elections(&app.handover.aside());
    let handed_over = async {
        loop {
            // A transfer in progress may need this node's vote, or make it the leader.
            while app.handover.aside().is_some() {
                sleep(LOOK_AGAIN).await;
            }
            if !app.is_leader() {
                return false;
            }
            match hand_over(app, |_| true).await {
                Succession::Done => return true,
                Succession::Nobody => return false,
                Succession::Failed => sleep(LOOK_AGAIN).await,
            }
        }
    };
    timeout(app.handover.longest_transfer(), handed_over).await.unwrap_or(false)
}
