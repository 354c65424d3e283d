//! What the nodes do about a maintenance by themselves. A node in maintenance serves, votes and replicates like any
//! other; it only leaves the leadership to the others as long as one of them can have it.
//!
//! It starts elections after three times `--election-max-ms` without a leader.

use std::time::{Duration, Instant};

use tokio::time::sleep;

use crate::api::{App, Node};
use crate::clock;
use crate::fitness::fit_nodes;
use crate::handover::{Succession, hand_over};
use crate::store::NodeId;
use crate::store::entry::{Action, Command};
use crate::store::maintenance::Change;

/// The interval between two checks during a maintenance.
const LOOK_AGAIN: Duration = Duration::from_millis(100);
/// The pause after a transfer has failed. Long, because each attempt may hold writes.
const AFTER_FAILURE: Duration = Duration::from_secs(5);

impl Node {
    /// Returns whether `node` is in maintenance. An older backend knows no maintenance, whatever its data say.
    pub(crate) fn in_maintenance(&self, node: NodeId) -> bool {
        !self.older && self.state.read(|state| state.roster.is_out(node))
    }

    /// Resolves when `holds` is true of the applied state.
    async fn until(&self, holds: impl Fn() -> bool) {
        // This fails only without a sender, which `self` owns.
        let _ = self.state.applied().wait_for(|_| holds()).await;
    }
}

/// Keeps this node from starting elections during its maintenance, until the others have had their chance. It may be
/// the only node whose log lets it win.
pub(crate) async fn yield_elections(app: App) {
    let started = Instant::now();
    loop {
        app.until(|| app.in_maintenance(app.id)).await;
        while app.in_maintenance(app.id) {
            let silence = app.meters.since_leader_contact().unwrap_or_else(|| started.elapsed());
            app.set_yielding(silence < app.handover.chance_of_others());
            sleep(LOOK_AGAIN).await;
        }
        app.set_yielding(false);
    }
}

/// Hands the leadership over whenever this node has it during its maintenance.
pub(crate) async fn shed_leadership(app: App) {
    loop {
        app.until(|| app.in_maintenance(app.id)).await;
        let leads = app.leader() == Some(app.id);
        let failed = leads && hand_over(&app, |node| !app.in_maintenance(node)).await == Succession::Failed;
        sleep(if failed { AFTER_FAILURE } else { LOOK_AGAIN }).await;
    }
}

/// Records, while this node leads, that nodes have caught up after their maintenance.
pub(crate) async fn welcome_back(app: App) {
    loop {
        app.until(|| app.state.read(|state| state.roster.returning().next().is_some())).await;
        let fit = fit_nodes(&app, app.id).await;
        let back: Vec<_> = app.state.read(|state| state.roster.returning().filter(|node| fit.contains(node)).collect());
        for node in back {
            let action = Action::Maintenance(Change::Returned { node });
            if let Err(error) = app.write_here(Command { at_ms: clock::now_ms(), by: None, key: None, action }).await {
                tracing::info!(%error, node, "the return of a node is not recorded yet");
            }
        }
        sleep(LOOK_AGAIN).await;
    }
}
