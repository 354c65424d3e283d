//! A service with scripted nodes in virtual time, for the tests of what `tests/service` cannot reach.

#![cfg(test)]

#[path = "../../crates/failover-client/tests/driver/scripted.rs"]
#[allow(dead_code, reason = "the client's own tests use the rest")]
mod nodes;

use std::rc::Rc;

use super::ApiService;
use super::failover::{ClusterSnapshot, NodeSnapshot, NodeState};
use crate::config::Config;
pub(crate) use nodes::*;

pub(crate) type Stage = nodes::Stage<ApiService>;

impl Stage {
    /// Starts one node for each script, and waits for their first checks.
    pub fn of(scripts: impl Into<Vec<Script>>) -> Self {
        let scripts = scripts.into();
        Self::create(scripts.len(), scripts.into_iter().enumerate(), |nodes, transport, time| {
            let api = ApiService::with_transport(Config { nodes, ..Config::default() }.options(3), transport, time);
            api.client().start_checks();
            api
        })
    }

    /// Starts one node for each health answer.
    pub fn reporting(answers: &[&str]) -> Self {
        Self::of(answers.iter().map(|answer| always(json(200, answer))).collect::<Vec<_>>())
    }
}

/// Reacts in the same way to every request, including health checks.
pub(crate) fn always(reaction: Reaction) -> Script {
    Rc::new(move |_| reaction.clone())
}

/// Returns the snapshot of a cluster without nodes.
pub(crate) fn empty_cluster() -> ClusterSnapshot {
    Stage::reporting(&[]).api.client().snapshot()
}

/// Returns the snapshot of a node in `state` whose last health answer was `health`.
pub(crate) fn node_reporting(state: NodeState, health: &str) -> NodeSnapshot {
    NodeSnapshot { state, ..Stage::reporting(&[health]).api.client().snapshot().nodes.remove(0) }
}
