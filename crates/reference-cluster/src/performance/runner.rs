//! Which node runs a test, and when it counts as gone.

use std::time::{Duration, Instant};

use axum::extract::State;
use axum::routing::get;
use axum::{Json, Router};

use crate::api::{App, Node};
use crate::fitness::fit_nodes;
use crate::store::trial::Runner;

const PATH: &str = "/raft/runner";
/// A node that does not answer within this time is not chosen.
const ASK_LIMIT: Duration = Duration::from_millis(600);
/// How long a leader with a majority has to find the node of a test faulty. Nodes that were frozen together are back by then.
const GONE_AFTER: Duration = Duration::from_secs(3);

/// The routes called by other nodes.
pub(crate) fn routes() -> Router<App> {
    Router::new().route(PATH, get(|State(app): State<App>| async move { Json(app.as_runner()) }))
}

/// Chooses the node for a test at the leader: a follower if there is one, so that the test outlives the leader.
pub(crate) async fn choose(app: &Node) -> Runner {
    for node in fit_nodes(app, app.id).await {
        if node != app.id
            && !app.in_maintenance(node)
            && let Ok(runner) = app.peers.get(node, PATH, ASK_LIMIT).await
        {
            return runner;
        }
    }
    app.as_runner()
}

/// Since when the node of a test has been missing.
#[derive(Default)]
pub(super) struct Absence(Option<Instant>);

impl Absence {
    /// Returns whether this node has to end the test of another process.
    pub fn is_gone(&mut self, app: &Node, runner: Runner) -> bool {
        let now = app.raft_position();
        let is_missing = now.leader == Some(app.id) && now.quorum && app.diagnosis.is_faulty(runner.node);
        self.0 = is_missing.then(|| self.0.unwrap_or_else(Instant::now));
        // This node has been restarted.
        runner.node == app.id || self.0.is_some_and(|since| since.elapsed() >= GONE_AFTER)
    }
}
