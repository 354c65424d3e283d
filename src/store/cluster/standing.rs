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

/// Returns the leader. `reported` is the one that the nodes name in their fresh reports, which are newer than their last
/// health checks. A node that claims to lead in an old term or without a majority does not.
pub(crate) fn leader(nodes: &[Standing], reported: Option<usize>) -> Option<Leader> {
    let ours = || nodes.iter().filter(|node| !node.foreign && node.same_as.is_none());
    let newest = ours().filter_map(|node| node.term).max();
    let answers = |index: usize| ours().any(|node| node.index == index && node.state.usable());
    if let Some(node) = reported.filter(|node| answers(*node)) {
        return Some(Leader { node, leads: true });
    }
    let last = ours().filter(|node| node.claim.is_some()).max_by_key(|node| node.claim)?;
    let leads = last.state.usable() && last.quorum != Some(false) && (last.term.is_none() || last.term == newest);
    Some(Leader { node: last.index, leads })
}

/// Returns how many of `size` nodes are a majority.
pub(crate) const fn majority(size: usize) -> usize {
    size / 2 + 1
}

/// A node of this cluster. Its state is the best of those at its addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Merged {
    pub index: usize,
    pub state: NodeState,
    pub since: Timestamp,
    pub slow: bool,
}

/// Returns each node of this cluster once.
pub(crate) fn merged(nodes: &[Standing]) -> Vec<Merged> {
    let of = |node: &Standing| Merged { index: node.index, state: node.state, since: node.since, slow: node.slow };
    let mut once: Vec<Merged> = nodes.iter().filter(|node| !node.foreign && node.same_as.is_none()).map(of).collect();
    // Only further addresses are searched for. A search for each of a thousand nodes would be a million comparisons at
    // every refresh.
    for again in nodes.iter().filter(|node| !node.foreign && node.same_as.is_some()) {
        if let Some(first) = once.iter_mut().find(|node| Some(node.index) == again.same_as)
            && again.state.urgency() > first.state.urgency()
        {
            (first.state, first.since) = (again.state, again.since);
        }
    }
    once
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(index: usize, state: NodeState) -> Standing {
        Standing {
            index,
            state,
            since: Timestamp::ZERO,
            foreign: false,
            same_as: None,
            slow: false,
            claim: None,
            term: Some(7),
            quorum: Some(true),
        }
    }

    #[test]
    fn who_claims_an_old_term_or_has_no_majority_does_not_lead() {
        let leads = |nodes: &[Standing]| leader(nodes, None).map(|leader| (leader.node, leader.leads));
        let leading = Standing { claim: Some(7), ..node(0, NodeState::Healthy) };
        let follower = node(1, NodeState::Healthy);
        assert_eq!(leads(&[leading, follower]), Some((0, true)));
        assert_eq!(leads(&[leading, Standing { term: Some(8), ..follower }]), Some((0, false)));
        assert_eq!(leads(&[Standing { quorum: Some(false), ..leading }, follower]), Some((0, false)));
        assert_eq!(leads(&[Standing { state: NodeState::Failed, ..leading }, follower]), Some((0, false)));
        let newer = Standing { claim: Some(8), term: Some(8), ..follower };
        assert_eq!(leads(&[leading, newer]), Some((1, true)));
        assert_eq!(leader(&[leading, follower], Some(1)), Some(Leader { node: 1, leads: true }), "its report is newer");
        assert_eq!(leads(&[follower]), None);
    }

    #[test]
    fn a_node_with_two_addresses_is_as_well_as_its_better_one() {
        let second = Standing { same_as: Some(0), ..node(1, NodeState::Healthy) };
        let states = |nodes: &[Standing]| merged(nodes).iter().map(|node| node.state).collect::<Vec<_>>();
        assert_eq!(states(&[node(0, NodeState::Failed), second]), [NodeState::Healthy]);
        assert_eq!(states(&[Standing { foreign: true, ..node(0, NodeState::Healthy) }]), []);
    }
}
