//! How suitable each node is for requests, which one is the current node, and how much of the cluster is available.

use super::Failover;
use super::call::Target;
use super::ids::NodeId;
use super::node::{Node, NodeState};
use super::policy::Order;
use super::snapshot::ClusterMode;
use super::time::Timestamp;

/// How suitable a node is for a request; smaller values are better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Suitability {
    Good,
    /// An attempt has been waiting for it for longer than usual, or its origin does not respond.
    Slow,
    /// It works, but another node is much faster.
    SlowerThanOthers,
    /// It is recovering or flapping: it works, but clients that left it do not return yet.
    OnProbation,
    /// It was behind the read index a moment ago, and most likely still is.
    Stale,
    /// It works, but has not confirmed the last write, and the request is another one.
    UnconfirmedWrite,
    /// It works, but is in maintenance.
    OutOfService,
    /// It was added to the list, and its first probe has yet to show its cluster.
    NewlyAdded,
    /// It works, but too many of its requests fail, or its probes do. Or it has failed, and may take this write (`calls::avoided`).
    Unreliable,
    /// It works, but reported that it has no quorum: it cannot write, and what it reads may be old.
    NoQuorum,
    /// It asked for no requests for a while (429 or 503).
    Throttled,
    /// It had failed or was suspected, and has answered a probe since.
    HalfOpen,
    Suspect,
    /// It has failed, and is chosen only when no other node is left.
    Failed,
    /// It belongs to another cluster, and is never chosen.
    Foreign,
}

/// Values derived from all nodes whenever one of them changes, so that other events need not inspect every node.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct ClusterSummary {
    current: Option<usize>,
    leader: Option<usize>,
    pub usable: usize,
    pub suspects: usize,
    /// The number of unusable nodes that have answered a probe since they failed or were suspected.
    pub half_open: usize,
    /// The number of nodes that are avoided for their low success rate.
    pub ejected: usize,
    pub trials_due: usize,
    /// The number of working nodes that belong to another cluster.
    pub foreign: usize,
    /// The number of addresses that lead to the same node as an earlier entry of the list.
    pub duplicates: usize,
}

impl ClusterSummary {
    /// Returns whether every node has failed and none has answered since.
    pub fn nobody_answers(&self) -> bool {
        self.usable + self.suspects + self.half_open == 0
    }
}

impl Failover {
    /// Returns the index of the *current node*, which reads normally go to first; `None` only when the list is empty.
    pub fn current(&self) -> Option<usize> {
        self.summary.current
    }

    /// Returns whether what `node` reads may be old, because it has reported that it has no quorum. Such a node is read only
    /// when no other one is left.
    pub fn may_be_outdated(&self, node: NodeId) -> bool {
        self.nodes.get_by_id(node).is_some_and(|node| node.reported.lacks_quorum())
    }

    /// Returns whether some nodes are usable, and all of those report that they have no quorum. The others may have one.
    pub(crate) fn reaches_only_minority(&self) -> bool {
        let mut usable = self.nodes.iter().filter(|node| node.is_usable());
        (1..self.nodes.len()).contains(&self.summary.usable) && usable.all(|node| node.reported.lacks_quorum())
    }

    /// Returns the leader according to the health reports.
    pub(crate) fn leader(&self) -> Option<usize> {
        self.summary.leader
    }

    pub(crate) fn mode(&self) -> ClusterMode {
        if self.summary.usable == self.nodes.len() {
            ClusterMode::Normal
        } else if self.summary.usable > 0 {
            ClusterMode::Degraded
        } else if self.summary.suspects > 0 {
            ClusterMode::Panic
        } else if self.summary.foreign > 0 {
            ClusterMode::Foreign
        } else {
            let since = self.outage.since().unwrap_or(Timestamp::ZERO);
            ClusterMode::Outage { since, next_try: self.outage.next_probe_at() }
        }
    }

    /// Recomputes the summary, after something that routing depends on has changed.
    pub(crate) fn update_summary(&mut self, now: Timestamp) {
        self.summary = ClusterSummary {
            current: self.choose_current_node(now),
            leader: self.find_leader_in_reports(),
            usable: self.count_nodes(Node::is_usable),
            suspects: self.count_nodes(Node::is_suspect),
            half_open: self.count_nodes(Node::is_half_open),
            ejected: self.count_nodes(|node| node.success_rate.is_ejected()),
            trials_due: self.count_nodes(|node| node.trials.is_due()),
            foreign: self.count_nodes(|node| node.identity.is_foreign() && node.state().usable()),
            duplicates: self.count_nodes(|node| node.identity.same_as().is_some()),
        };
    }

    pub(crate) fn count_nodes(&self, condition: fn(&Node) -> bool) -> usize {
        self.nodes.iter().filter(|node| condition(node)).count()
    }

    /// Returns the pinned node, or else the first of the most suitable nodes in the order of preference.
    fn choose_current_node(&self, now: Timestamp) -> Option<usize> {
        if let Some(pinned) = self.pinned_index(now) {
            return Some(pinned);
        }

        self.preference_order().min_by_key(|index| {
            let node = &self.nodes[*index];
            let suitability = self.general_suitability(node, Target::AnyNode, now);

            // Among nodes on probation, the current one stays current.
            let would_be_new_on_probation = suitability == Suitability::OnProbation && !self.current_node.is(node.id);
            (suitability, would_be_new_on_probation)
        })
    }

    /// Returns whether requests go to the nodes in turn. They do while none answers, because the one that is reachable again
    /// first has yet to be found.
    pub(crate) fn uses_round_robin(&self) -> bool {
        self.local_fault.is_confirmed() || matches!(self.mode(), ClusterMode::Outage { .. })
    }

    /// Returns the nodes in this client's order of preference: the operator's choice, the primary, then the client's
    /// own random order. A node may occur twice; its first position counts.
    pub(crate) fn preference_order(&self) -> impl Iterator<Item = usize> + '_ {
        let has_primary = self.policy.order == Order::Listed && !self.nodes.is_empty();
        let primary = has_primary.then_some(0);

        self.preferred_index().into_iter().chain(primary).chain(self.nodes.shuffled.iter().copied())
    }

    /// Returns whether the node at `index` is throttled, suspect, failed or foreign.
    pub(crate) fn cannot_serve(&self, index: usize, now: Timestamp) -> bool {
        self.general_suitability(&self.nodes[index], Target::AnyNode, now) >= Suitability::Throttled
    }

    /// Returns the part of a node's suitability that does not depend on the call.
    pub(crate) fn general_suitability(&self, node: &Node, target: Target, now: Timestamp) -> Suitability {
        let state = node.state();

        if node.identity.is_foreign() {
            Suitability::Foreign
        } else if node.health.is_half_open() {
            Suitability::HalfOpen
        } else if state.is_down() {
            Suitability::Failed
        } else if state == NodeState::Suspect {
            Suitability::Suspect
        } else if node.throttle.is_active(now) {
            Suitability::Throttled
        } else if node.reported.lacks_quorum() {
            Suitability::NoQuorum
        } else if node.why_unreliable().is_some() {
            Suitability::Unreliable
        } else if node.is_newly_added() {
            Suitability::NewlyAdded
        } else if node.maintenance.is_out_of_service() {
            Suitability::OutOfService
        } else if state == NodeState::Recovering || self.is_avoided_for_flapping(node, now) {
            Suitability::OnProbation
        } else if self.is_avoided_for_slowness(node, target) {
            Suitability::SlowerThanOthers
        } else {
            Suitability::Good
        }
    }

    /// A flapping node does not become the current one again, but the current one is not left for having flapped.
    fn is_avoided_for_flapping(&self, node: &Node, now: Timestamp) -> bool {
        node.flapping.is_avoided(now) && !self.current_node.is(node.id)
    }

    /// Writes do not avoid a slow node, since other nodes would forward them to the same leader. Neither is a node avoided
    /// that the operator chose.
    fn is_avoided_for_slowness(&self, node: &Node, target: Target) -> bool {
        target == Target::AnyNode && node.speed.slower().is_some() && self.operator.preferred != Some(node.id)
    }
}
