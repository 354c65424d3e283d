//! Invariants that hold between any two events. Used by tests; nothing here influences a decision.

use super::Failover;
use super::node::{Node, NodeState};
use super::time::Timestamp;

impl Failover {
    /// Returns the state of the node at `index` without building a whole snapshot; `None` when there is no such node.
    pub fn state_at(&self, index: usize) -> Option<NodeState> {
        self.nodes.get(index).map(|node| node.state())
    }

    /// Checks every invariant at `now`. This inspects the whole state and is meant for tests only.
    ///
    /// # Errors
    /// Returns a description of the first invariant that is violated.
    pub fn audit(&self, now: Timestamp) -> Result<(), &'static str> {
        ensure(self.next_wakeup() == self.earliest_due(now), "the next wake-up is the earliest due time")?;
        ensure(self.next_wakeup().is_none_or(|at| at > now), "every due timer has been handled")?;

        let is_summary_current = self.summary.usable == self.count_nodes(Node::is_usable)
            && self.summary.suspects == self.count_nodes(Node::is_suspect);
        ensure(is_summary_current, "the summary matches the states of the nodes")?;
        ensure(self.are_identities_consistent(), "identities are consistent with the reported names")?;

        ensure(self.are_probes_consistent(), "every probe in flight belongs to one node, and no node has two")?;
        ensure(self.probes.count() <= self.policy.probes_in_flight, "probes in flight are bounded")?;

        let timer_owners = self.calls.len() + self.attempts.len() + self.nodes.len();
        ensure(self.timers.len() <= 512 + 16 * timer_owners, "stale timers are removed")?;

        self.audit_calls()?;
        self.audit_connections()
    }

    fn are_probes_consistent(&self) -> bool {
        let are_all_listed = self.nodes.iter().all(|node| match node.probes.in_flight {
            Some(probe) => self.probes.contains(probe.id, node.id),
            None => true,
        });

        are_all_listed && self.count_nodes(|node| node.probes.in_flight.is_some()) == self.probes.count()
    }

    fn audit_connections(&self) -> Result<(), &'static str> {
        for origin in self.connections.origin_ids() {
            let probed = self.nodes.iter().filter(|node| node.origin == origin && node.probes.in_flight.is_some());
            self.connections.audit(origin, probed.count(), &self.policy)?;
        }

        Ok(())
    }

    /// Returns the earliest time after `now` at which anything is due, found by inspecting the whole state.
    fn earliest_due(&self, now: Timestamp) -> Option<Timestamp> {
        let attempts = self.attempts.values().map(|attempt| attempt.due());
        let calls = self.calls.values().filter_map(|call| call.due());
        let origins = self.connections.origin_ids().filter_map(|origin| self.origin_due(origin)).filter(|at| *at > now);
        let of_calls = attempts.chain(calls).chain(origins);

        let probes_in_flight = self.nodes.iter().filter_map(|node| node.probes.in_flight).map(|probe| probe.due());
        let next_probes = (0..self.nodes.len()).filter_map(|index| self.next_probe_at(index));
        let cooldowns = self.nodes.iter().flat_map(Node::cooldown_ends).filter(|at| *at > now);
        let of_nodes = probes_in_flight.chain(next_probes).chain(cooldowns);

        let single =
            [self.outage.next_probe_at(), self.operator.pinned_until(), self.slowness.due(), self.election.due()];
        let of_cluster = single.into_iter().flatten().chain(self.local_fault.due());

        of_calls.chain(of_nodes).chain(of_cluster).min()
    }
}

/// Returns the description of a rule as an error unless the rule holds.
pub(crate) fn ensure(holds: bool, rule: &'static str) -> Result<(), &'static str> {
    if holds { Ok(()) } else { Err(rule) }
}
