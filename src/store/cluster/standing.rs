//! What this browser knows about one node, as far as it matters for the situation.

use crate::api_service::failover::{NodeSnapshot, NodeState, Role, Timestamp};

/// One address of the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Standing {
    /// The position in the list.
    pub index: usize,
    pub state: NodeState,
    /// When the node entered this state. The rechecks of a failed node do not begin a new period.
    pub since: Timestamp,
    /// The node belongs to another cluster.
    pub foreign: bool,
    /// The position of the first address that leads to the same node.
    pub same_as: Option<usize>,
    /// Another node is much faster.
    pub slow: bool,
    /// The term for which the node claimed to be the leader when it last answered.
    pub claim: Option<u64>,
    /// The term that the node last reported.
    pub term: Option<u64>,
    /// Whether the node last reported contact with a majority.
    pub quorum: Option<bool>,
}

impl From<&NodeSnapshot> for Standing {
    fn from(node: &NodeSnapshot) -> Self {
        let report = node.health.as_ref();
        let term = report.and_then(|report| report.term);
        let leads = report.is_some_and(|report| report.role == Some(Role::Leader));
        Self {
            index: node.index,
            state: node.state,
            since: node.since,
            foreign: node.foreign,
            same_as: node.same_as,
            slow: node.slower.is_some(),
            claim: leads.then(|| term.unwrap_or_default()),
            term,
            quorum: report.and_then(|report| report.quorum),
        }
    }
}

/// The node that leads the cluster, or the last one that did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leader {
    pub node: usize,
    /// Whether it still leads.
    pub leads: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::scripted::node_reporting;

    #[test]
    fn only_a_leader_claims_its_term() {
        for (health, expected) in [
            (r#"{"role":"leader","term":4,"quorum":true}"#, (Some(4), Some(4), Some(true))),
            (r#"{"role":"leader"}"#, (Some(0), None, None)),
            (r#"{"role":"follower","term":4,"quorum":false}"#, (None, Some(4), Some(false))),
        ] {
            let Standing { claim, term, quorum, .. } = Standing::from(&node_reporting(NodeState::Healthy, health));
            assert_eq!((claim, term, quorum), expected, "{health}");
        }
    }
}
