//! Finds out which nodes can carry the cluster: those that are in contact with the leader, have applied its log, and
//! are not about to end. The nodes are asked each time, because the diagnosis needs seconds to notice a failure.
//!
//! A node counts as in contact and up to date if it follows the present leader and, within 300 ms, has applied what the
//! leader's log held when it was asked.

use std::collections::BTreeSet;
use std::time::Duration;

use axum::extract::State;
use axum::routing::{get, post};
use axum::{Json, Router};
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use crate::api::{App, Node};
use crate::store::NodeId;

/// A node that needs longer to apply what the leader has is not up to date.
const CATCH_UP_LIMIT: Duration = Duration::from_millis(300);
/// A node that does not answer within this time is not in contact.
const ASK_LIMIT: Duration = Duration::from_millis(600);

/// A leader and the end of its log, at one moment.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Goal {
    leader: NodeId,
    term: u64,
    index: u64,
}

/// The routes called by other nodes.
pub(crate) fn routes() -> Router<App> {
    let goal = |State(app): State<App>| async move { Json(own_goal(&app)) };
    let fit = |State(app): State<App>, Json(goal): Json<Goal>| async move { Json(reaches(&app, goal).await) };
    let among = |State(app): State<App>, Json((leader, nodes))| async move {
        Json(dependable_among(&app, leader, nodes).await)
    };
    Router::new().route("/raft/goal", get(goal)).route("/raft/fit", post(fit)).route("/raft/fit-among", post(among))
}

/// Returns the nodes that are fit, which may include this one. None is fit unless `leader` confirms that it leads.
pub(crate) async fn fit_nodes(app: &Node, leader: NodeId) -> BTreeSet<NodeId> {
    fit_among(app, leader, app.peers.ids().collect()).await
}

/// Like [`fit_nodes`], but waits only for these `nodes`.
async fn fit_among(app: &Node, leader: NodeId, nodes: Vec<NodeId>) -> BTreeSet<NodeId> {
    let Some(goal) = goal_of(app, leader).await else { return BTreeSet::new() };
    let ask = |node| async move {
        let fit = match node == app.id {
            true => reaches(app, goal).await,
            false => app.peers.post(node, "/raft/fit", &goal, ASK_LIMIT).await.unwrap_or(false),
        };
        fit.then_some(node)
    };
    join_all(nodes.into_iter().map(ask)).await.into_iter().flatten().collect()
}

/// Like [`fit_among`], without those to which this node cannot open a new connection. A firewall usually lets the old ones go on,
/// but any timeout or election may need another.
pub(crate) async fn dependable_among(app: &Node, leader: NodeId, nodes: Vec<NodeId>) -> BTreeSet<NodeId> {
    let connect = |node| async move {
        let is_open = node == app.id || app.peers.answers_anew(node, "/raft/goal", ASK_LIMIT).await;
        is_open.then_some(node)
    };
    let fit = fit_among(app, leader, nodes).await;
    join_all(fit.into_iter().map(connect)).await.into_iter().flatten().collect()
}

/// Returns as many of the `fit` followers of this node as one of them reaches. They may be connected only through their leader.
pub(crate) async fn fit_without_leader(app: &Node, mut fit: BTreeSet<NodeId>) -> BTreeSet<NodeId> {
    fit.remove(&app.id);
    let question = (app.id, &fit);
    let answers =
        join_all(fit.iter().map(|node| app.peers.post(*node, "/raft/fit-among", &question, 4 * ASK_LIMIT))).await;
    // Earlier versions do not know the question, and have to be upgraded all the same.
    answers.into_iter().flatten().max_by_key(BTreeSet::len).unwrap_or(fit)
}

/// Waits briefly until this node has applied what the log of its leader holds now. Returns the leader if that one answers and
/// this node is still behind it.
pub(crate) async fn catch_up(app: &Node) -> Option<NodeId> {
    let goal = goal_of(app, app.leader()?).await?;
    let has_caught_up = app.state.wait_applied(goal.index, CATCH_UP_LIMIT).await;
    if has_caught_up || goal.leader == app.id { None } else { Some(goal.leader) }
}

/// Returns the end of the log of `leader`, if it answers and confirms that it leads.
async fn goal_of(app: &Node, leader: NodeId) -> Option<Goal> {
    if leader == app.id {
        return own_goal(app);
    }

    app.peers.get(leader, "/raft/goal", ASK_LIMIT).await.ok().flatten()
}

/// Returns the end of this node's log, if it leads.
fn own_goal(app: &Node) -> Option<Goal> {
    let metrics = app.raft.metrics();
    let now = metrics.borrow();
    let goal = Goal { leader: app.id, term: now.current_term, index: now.last_log_index.unwrap_or(0) };
    (now.current_leader == Some(app.id)).then_some(goal)
}

/// Returns whether this node is fit.
async fn reaches(app: &Node, goal: Goal) -> bool {
    let mut metrics = app.raft.metrics();
    let applied = metrics.wait_for(|now| {
        now.current_term > goal.term || now.last_applied.is_some_and(|applied| applied.index >= goal.index)
    });
    if timeout(CATCH_UP_LIMIT, applied).await.is_err() {
        return false;
    }
    let now = app.raft_position();
    (now.term, now.leader) == (goal.term, Some(goal.leader)) && now.quorum && !app.handover.is_retiring()
}
