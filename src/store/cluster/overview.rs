//! Figures for the cluster as a whole, counted from the failover core's state.

use crate::api_service::failover::snapshot::{ClusterMode, ClusterSnapshot, NodeSnapshot, Requirement};
use crate::api_service::failover::{NodeState, Timestamp};

/// Figures for the cluster as a whole.
#[derive(Clone, Debug, PartialEq)]
pub struct Overview {
    /// The number of healthy nodes in this cluster. Several addresses of one node count once, here and in `total`.
    pub healthy: usize,
    pub total: usize,
    /// The number of nodes that may receive new requests.
    pub usable: usize,
    /// Whether any usable node reports that it has contact with a majority; `None` while none reports anything about
    /// it.
    pub quorum: Option<bool>,
    /// The node that the next read goes to.
    pub current: Option<usize>,
    /// The node that the operator chose.
    pub preferred: Option<usize>,
    /// Its state, unless it is in maintenance.
    pub preferred_state: Option<NodeState>,
    /// The highest commit index reported by any node.
    pub highest_commit: Option<u64>,
    pub mode: ClusterMode,
    /// Since when the user's own network is considered down.
    pub local_fault: Option<Timestamp>,
    /// The only node that receives requests, while the operator requires it.
    pub required: Option<Requirement>,
}

impl Overview {
    /// Creates the overview before any node has been counted.
    pub const fn without_nodes(summary: &ClusterSnapshot) -> Self {
        Self {
            healthy: 0,
            total: 0,
            usable: 0,
            quorum: None,
            current: summary.current,
            preferred: summary.preferred,
            preferred_state: None,
            highest_commit: None,
            mode: summary.mode,
            local_fault: summary.local_fault,
            required: summary.required,
        }
    }

    /// Adds one node.
    pub fn count(&mut self, node: &NodeSnapshot) {
        let report = node.health.as_ref().filter(|_| !node.foreign);
        self.total += usize::from(node.same_as.is_none());
        self.healthy += usize::from(node.same_as.is_none() && !node.foreign && node.state == NodeState::Healthy);
        if node.state.usable() && !node.foreign {
            self.usable += 1;
            self.quorum = self.quorum.max(report.and_then(|report| report.quorum));
        }
        if Some(node.index) == self.preferred {
            self.preferred_state = Some(node.state);
        }
        self.highest_commit = self.highest_commit.max(report.and_then(|report| report.commit_index));
    }

    /// Returns the preferred node if another one is used in its place.
    pub fn preferred_but_unavailable(&self) -> Option<usize> {
        self.preferred.filter(|&preferred| self.current != Some(preferred))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::{empty_cluster, node_reporting};

    fn counted(nodes: &[NodeSnapshot]) -> Overview {
        let mut overview = Overview::without_nodes(&empty_cluster());
        nodes.iter().for_each(|node| overview.count(node));
        overview
    }

    #[test]
    fn a_foreign_node_is_listed_but_not_usable_and_a_second_address_is_usable_but_not_counted() {
        let healthy = || node_reporting(NodeState::Healthy, "{}");
        for (node, expected) in [
            (healthy(), (1, 1, 1)),
            (node_reporting(NodeState::Recovering, "{}"), (1, 0, 1)),
            (node_reporting(NodeState::Failed, "{}"), (1, 0, 0)),
            (NodeSnapshot { foreign: true, ..healthy() }, (1, 0, 0)),
            (NodeSnapshot { same_as: Some(1), ..healthy() }, (0, 0, 1)),
        ] {
            let Overview { total, healthy, usable, .. } = counted(std::slice::from_ref(&node));
            assert_eq!((total, healthy, usable), expected, "{node:?}");
        }
    }

    #[test]
    fn there_is_a_quorum_if_any_usable_node_of_the_cluster_has_one() {
        let with = node_reporting(NodeState::Healthy, r#"{"quorum":true}"#);
        let without = node_reporting(NodeState::Healthy, r#"{"quorum":false}"#);
        let failed = NodeSnapshot { state: NodeState::Failed, ..with.clone() };
        let foreign = NodeSnapshot { foreign: true, ..with.clone() };

        assert_eq!(counted(&[with, without.clone()]).quorum, Some(true));
        assert_eq!(counted(&[without, failed, foreign]).quorum, Some(false));
    }

    #[test]
    fn the_highest_commit_may_be_that_of_a_failed_node_but_not_of_a_foreign_one() {
        let nodes = [
            node_reporting(NodeState::Failed, r#"{"commitIndex":9,"lastApplied":8}"#),
            NodeSnapshot { foreign: true, ..node_reporting(NodeState::Healthy, r#"{"commitIndex":99}"#) },
            node_reporting(NodeState::Healthy, r#"{"commitIndex":7}"#),
        ];
        assert_eq!(counted(&nodes).highest_commit, Some(9));
    }
}
