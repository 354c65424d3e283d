//! Which member of the cluster an address stands for. Its last answer may have been given in place of a dead node.

use monitor::Listed;

use super::{Health, Node};
use crate::locked;

/// Forgets the id of each node that is down, if another one answers with it. The two addresses may have been swapped, or a proxy
/// may have fallen back from the one to the other.
pub fn forget_moved_ids(nodes: &[Node]) {
    for node in nodes.iter().filter(|node| node.is_down()) {
        let known = node.health().last_report;
        let tells_same = |other: &Node| {
            let health = locked(&other.health);
            let told = &health.last_report;
            health.facts.has_passed() && told.id == known.id && told.cluster_id == known.cluster_id
        };
        if known.id.is_some() && nodes.iter().any(tells_same) {
            locked(&node.health).last_report.id = None;
        }
    }
}

impl Health {
    /// Returns by what its peers may know the node.
    pub fn listed(&self, is_foreign: bool) -> Listed<'_> {
        let (has_no_id, answers) = (self.last_report.id.is_none(), self.facts.has_passed());
        let is_left_by_foreign_node = is_foreign && self.facts.is_up() == Some(false);
        Listed {
            id: self.last_report.id.as_deref().filter(|_| !is_foreign),
            address: None,
            is_nameless: (has_no_id && !answers) || is_left_by_foreign_node,
            is_anonymous: has_no_id && answers,
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::http::Response;
    use monitor::Key;
    use serde_json::json;

    use super::*;
    use crate::clock;
    use crate::node::view::View;
    use crate::observer::Observer;
    use crate::testing::nodes;

    /// Regression test: a dead node was also named as a member that the list lacks.
    #[test]
    fn a_dead_member_is_only_down_once_no_other_node_answers_at_its_address() {
        for (id, cluster) in [(2, "theirs"), (1, "ours")] {
            let nodes = nodes("http://a http://b http://c");
            let report = |id: usize, cluster: &str| Some(json!({ "nodeId": id, "clusterId": cluster }));
            nodes[0].hear(&[report(0, "ours")]);
            nodes[1].hear(&[report(id, cluster), None, None]);
            nodes[2].hear(&[report(1, "ours")]);

            let peers = json!([{ "nodeId": 1, "state": "correct" }, { "nodeId": 2, "state": "faulty" }]);
            let view = Response::new(json!({ "nodeId": 0, "peers": peers }));
            *locked(&nodes[0].view) = Some(View::new(Some(view), clock::now()));

            let mut observer = Observer::new(None);
            observer.review_if_due(&nodes, &[]);
            assert_eq!(Vec::from_iter(observer.status().problems.iter().map(|problem| problem.key)), [Key::Absent(1)]);
            assert_eq!(observer.ids()[1], None);
        }
    }
}
