//! Decides whether an answer may replace what a page knows.
//!
//! Reads carry the newest log index that the page has seen, so an older answer arrives only if every node that responds is
//! behind. Either the others cannot be reached, and what the page knows is still true; or the cluster was restored from a backup,
//! and the older state is the truth from now on. The leader tells the two apart.

use super::ApiService;
use super::failover::{ClusterSnapshot, NodeSnapshot};

/// The position in the log of the data that a page displays.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Displayed(u64);

impl Displayed {
    /// Returns whether an answer that has just arrived replaces the data, and records that.
    pub fn is_replaced_by(&mut self, api: ApiService, is_outdated: bool) -> bool {
        let freshest = || api.client().snapshot().nodes.iter().filter(|it| it.state.usable()).filter_map(applied).max();
        let is_older = is_outdated && freshest().is_some_and(|freshest| api.lags(freshest, self.0));
        if is_outdated && api.has_lost(api.client().newest_log_index()) {
            // Otherwise every answer would count as outdated until the new log is as long as the old one.
            api.client().forget_log_index();
        }
        self.0 = if is_older { self.0 } else { api.client().newest_log_index() };
        !is_older
    }
}

impl ApiService {
    /// Returns whether the state at log index `index` is older than that at `known`, and will catch up with it.
    pub(crate) fn lags(self, index: u64, known: u64) -> bool {
        index < known && !self.has_lost(known)
    }

    /// Returns whether a majority with its leader, where nodes name one, has gone back to before log index `known`.
    fn has_lost(self, known: u64) -> bool {
        let ClusterSnapshot { nodes, leader, .. } = self.client().snapshot();
        let has_lost = |node: &&NodeSnapshot| has_quorum(node) && applied(node).is_none_or(|applied| applied < known);
        let has_roles = nodes.iter().any(|node| node.health.as_ref().is_some_and(|it| it.role.is_some()));
        let is_led = !has_roles || nodes.iter().filter(has_lost).any(|node| Some(node.index) == leader);
        is_led && nodes.iter().filter(has_lost).count() * 2 > nodes.len()
    }
}

fn applied(node: &NodeSnapshot) -> Option<u64> {
    node.health.as_ref()?.last_applied
}

fn has_quorum(node: &NodeSnapshot) -> bool {
    node.state.usable() && node.health.as_ref().is_some_and(|health| health.quorum != Some(false))
}
