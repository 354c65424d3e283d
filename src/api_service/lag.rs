//! Decides whether an answer may replace what a page knows.
//!
//! Reads carry the newest log index that the page has seen, so an older answer arrives only if every node that responds is
//! behind. Either the others cannot be reached, and what the page knows is still true; or the cluster was restored from a backup,
//! and the older state is the truth from now on. The leader tells the two apart.

use super::ApiService;
use super::failover::NodeSnapshot;

/// The position in the log of the data that a page displays.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Displayed(u64);

impl Displayed {
    /// Returns whether an answer that has just arrived replaces the data, and records that.
    pub fn is_replaced_by(&mut self, api: ApiService, is_outdated: bool) -> bool {
        let is_older = is_outdated && api.freshest_report().is_some_and(|freshest| api.lags(freshest, self.0));
        if !is_older {
            self.0 = api.client().newest_log_index();
        }
        !is_older
    }
}

impl ApiService {
    /// Returns whether the state at log index `index` is older than that at `known`, and will catch up with it.
    pub(crate) fn lags(self, index: u64, known: u64) -> bool {
        let snapshot = self.client().snapshot();
        let has_lost = |node: &NodeSnapshot| has_quorum(node) && applied(node).is_none_or(|applied| applied < known);
        let has_roles = snapshot.nodes.iter().any(|node| node.health.as_ref().is_some_and(|it| it.role.is_some()));
        let was_restored = match has_roles {
            true => snapshot.leader.and_then(|leader| snapshot.nodes.get(leader)).is_some_and(has_lost),
            false => snapshot.nodes.iter().filter(|node| has_lost(node)).count() * 2 > snapshot.nodes.len(),
        };
        index < known && !was_restored
    }

    /// Returns how much of the log the freshest node that responds has applied, by its last health check.
    fn freshest_report(self) -> Option<u64> {
        self.client().snapshot().nodes.iter().filter(|node| node.state.usable()).filter_map(applied).max()
    }
}

fn applied(node: &NodeSnapshot) -> Option<u64> {
    node.health.as_ref()?.last_applied
}

fn has_quorum(node: &NodeSnapshot) -> bool {
    node.state.usable() && node.health.as_ref().is_some_and(|health| health.quorum != Some(false))
}
