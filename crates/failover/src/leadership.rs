//! Which node is the leader, according to health reports or, without them, to the results of writes.

use std::sync::Arc;

use super::Failover;
use super::ids::NodeId;
use super::journal::JournalEvent;
use super::outcome::{FailureReason, Outcome};
use super::report::{HealthReport, Role};
use super::time::Timestamp;

#[derive(Debug, Default, Hash)]
pub(crate) struct Leadership {
    /// The leader according to the reports, as of the last event.
    leader: Option<NodeId>,
    /// The node that last applied a write. Writes go there first while no report names a leader, which those of the
    /// older backend never do.
    last_writer: Option<NodeId>,
    /// The nodes that have left a write unconfirmed since the last confirmed one. The next write goes to another node,
    /// because a follower may refuse writes in a way that a browser cannot read. The latest is last.
    unconfirmed: Vec<NodeId>,
}

impl Leadership {
    /// Records that `node` applied a write or forwarded it to the leader.
    pub fn write_confirmed(&mut self, node: NodeId) {
        self.last_writer = Some(node);
        self.unconfirmed.clear();
    }

    /// Records that a write to `node` ended without saying whether it was applied.
    pub fn write_unconfirmed(&mut self, node: NodeId, outcome: &Outcome, may_run_twice: bool) {
        // If it led a moment ago, the write itself may be at fault. But a leader that is cut off lets writes hang, and a second try
        // there would lose another one that cannot be repeated.
        let has_hung = *outcome == Outcome::Failure { reason: FailureReason::TimedOut };
        let gets_second_try = self.last_writer == Some(node) && (may_run_twice || !has_hung);
        self.forget_writer(node);
        if !gets_second_try {
            self.unconfirmed.retain(|other| *other != node);
            self.unconfirmed.push(node);
        }
    }

    pub fn last_writer(&self) -> Option<NodeId> {
        self.last_writer
    }

    /// Returns the turn of `node` among those that have not confirmed the last write that they received.
    pub fn unconfirmed_turn(&self, node: NodeId) -> Option<usize> {
        self.unconfirmed.iter().position(|other| *other == node)
    }

    /// Stops sending writes to `node` just because it took the last one.
    pub fn forget_writer(&mut self, node: NodeId) {
        if self.last_writer == Some(node) {
            self.last_writer = None;
        }
    }
}

/// A report that the node at `index` leads. The one with the higher term is the greater.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Claim {
    term: Option<u64>,
    index: usize,
}

impl Failover {
    /// Returns the leader according to the reports or, if they name none, the node that last applied a write.
    pub(crate) fn presumed_leader(&self) -> Option<usize> {
        if let Some(leader) = self.leader() {
            return Some(leader);
        }

        self.nodes.index_of(self.leadership.last_writer?)
    }

    /// Records a change of the leader, and continues the calls that wait for one.
    pub(crate) fn update_leader(&mut self, now: Timestamp) {
        let leader = self.leader().map(|index| self.nodes[index].id);
        if leader == self.leadership.leader {
            return;
        }

        self.leadership.leader = leader;
        let Some(index) = self.leader() else { return };

        let terms = self.nodes.iter().filter_map(|node| node.reported.health.as_ref()?.term);
        let term = terms.max().unwrap_or_default();
        self.record(now, JournalEvent::LeaderChanged { node: Arc::clone(&self.nodes[index].url), term });
        self.resume_after_leader_found(self.nodes[index].id, now);
    }

    /// Returns the leader according to the node with the highest term, which reports itself or another node.
    pub(crate) fn find_leader_in_reports(&self) -> Option<usize> {
        let leaders = self.own_reports().filter(|(_, report)| report.role == Some(Role::Leader));
        let own_claim = leaders.map(|(index, report)| Claim { term: report.term, index }).max();

        let best = own_claim.max(self.leader_named_by_newest_report())?;
        Some(best.index)
    }

    fn leader_named_by_newest_report(&self) -> Option<Claim> {
        let (_, newest) = self.own_reports().max_by_key(|(_, report)| report.term)?;
        let leader_id = newest.leader_id.as_ref()?;
        let (index, named) = self.own_reports().find(|(_, report)| report.node_id.as_ref() == Some(leader_id))?;

        let has_denied_it = named.role != Some(Role::Leader) && named.term >= newest.term;
        if has_denied_it {
            return None;
        }

        Some(Claim { term: newest.term, index })
    }

    /// Returns the health reports of the nodes of the page's own cluster, each with the index of its node.
    fn own_reports(&self) -> impl Iterator<Item = (usize, &HealthReport)> {
        let own_cluster = self.nodes.iter().enumerate().filter(|(_, node)| !node.identity.is_foreign());
        own_cluster.filter_map(|(index, node)| Some((index, node.reported.health.as_ref()?)))
    }
}
