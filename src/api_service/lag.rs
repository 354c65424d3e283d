//! Decides whether a response may replace what a page knows.
//!
//! Reads carry the newest log index that the page has seen, so an older response arrives only if every node that
//! responds is behind. Either the others cannot be reached, and what the page knows is still true; or the cluster was
//! restored from a backup, and the older state is the truth from now on. The leader tells the two apart.

use super::ApiService;
use super::failover::{ClusterSnapshot, NodeSnapshot};

/// The position in the log of the data that a page displays.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct DisplayedIndex(u64);

impl DisplayedIndex {
    /// Returns whether a response that has just arrived replaces the data, and records its position if it does.
    pub fn accept_response(&mut self, api: ApiService, is_outdated: bool) -> bool {
        let client = api.client();
        let nodes_lag = is_outdated && freshest_index(api).is_some_and(|freshest| api.lags(freshest, self.0));

        if is_outdated && api.was_rolled_back(client.newest_log_index()) {
            // Otherwise every response would count as outdated until the new log is as long as the old one.
            client.forget_log_index();
        }

        if nodes_lag {
            return false;
        }

        self.0 = client.newest_log_index();
        true
    }
}

impl ApiService {
    /// Returns whether the state at log index `index` is older than that at `known`, and will catch up with it.
    pub(crate) fn lags(self, index: u64, known: u64) -> bool {
        index < known && !self.was_rolled_back(known)
    }

    /// Returns whether a majority with its leader, where nodes name one, has gone back to before log index `known`.
    fn was_rolled_back(self, known: u64) -> bool {
        let ClusterSnapshot { nodes, leader, .. } = self.client().snapshot();

        let mut rolled_back = 0;
        let mut includes_leader = false;
        for node in &nodes {
            if has_quorum(node) && last_applied(node).is_none_or(|applied| applied < known) {
                rolled_back += 1;
                includes_leader |= leader == Some(node.index);
            }
        }

        let is_majority = rolled_back * 2 > nodes.len();
        let reports_roles = nodes.iter().any(|node| node.health.as_ref().is_some_and(|health| health.role.is_some()));
        is_majority && (includes_leader || !reports_roles)
    }
}

/// Returns the highest log index that a usable node has applied.
fn freshest_index(api: ApiService) -> Option<u64> {
    let nodes = api.client().snapshot().nodes;
    nodes.iter().filter(|node| node.state.usable()).filter_map(last_applied).max()
}

fn last_applied(node: &NodeSnapshot) -> Option<u64> {
    node.health.as_ref()?.last_applied
}

fn has_quorum(node: &NodeSnapshot) -> bool {
    node.state.usable() && node.health.as_ref().is_some_and(|health| health.quorum != Some(false))
}

#[cfg(test)]
mod tests {
    use crate::api_service::scripted::Stage;

    #[test]
    fn older_data_is_a_lag_unless_a_majority_with_the_leader_has_gone_back() {
        let leader = |applied: u8| format!(r#"{{"role":"leader","term":1,"lastApplied":{applied}}}"#);
        let follower = |applied: u8| format!(r#"{{"role":"follower","term":1,"lastApplied":{applied}}}"#);
        let without_role = |applied: u8| format!(r#"{{"lastApplied":{applied}}}"#);
        let cut_off = || r#"{"role":"follower","term":1,"lastApplied":5,"quorum":false}"#.to_owned();

        for (nodes, lags) in [
            (vec![leader(5), follower(5), follower(9)], false),
            (vec![leader(9), follower(5), follower(5)], true),
            (vec![leader(5), follower(9), follower(9)], true),
            (vec![leader(5), follower(5), follower(9), follower(9)], true),
            (vec![leader(5), cut_off(), follower(9)], true),
            (vec![without_role(5), without_role(5), without_role(9)], false),
        ] {
            let api = Stage::reporting(&nodes.iter().map(String::as_str).collect::<Vec<_>>()).api;
            assert_eq!((api.lags(5, 9), api.lags(9, 9)), (lags, false), "{nodes:?}");
        }
    }
}
