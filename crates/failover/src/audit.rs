//! Invariants that hold between any two events. Used by tests; nothing here influences a decision.

use super::Failover;
use super::node::NodeState;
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
        let usable = self.nodes.iter().filter(|node| node.usable()).count();
        let suspects = self.nodes.iter().filter(|node| node.suspect()).count();
        let probes = self.nodes.iter().filter_map(|node| node.probes.in_flight.map(|probe| (probe.id, node.id)));
        let rules = [
            (self.next_wakeup() == self.earliest_due(now), "the next wake-up is the earliest due time"),
            (self.next_wakeup().is_none_or(|at| at > now), "every due timer has been handled"),
            ((usable, suspects) == (self.view.usable, self.view.suspects), "the view matches the states of the nodes"),
            (self.identities_agree(), "identities are consistent with the reported names"),
            (
                probes.clone().count() == self.probes.in_flight()
                    && probes.clone().all(|(probe, node)| self.probes.contains(probe, node)),
                "every probe in flight belongs to one node, and no node has two",
            ),
            (self.probes.in_flight() <= self.policy.probes_in_flight, "probes in flight are bounded"),
            (
                self.timers.len() <= 512 + 16 * (self.calls.len() + self.attempts.len() + self.nodes.len()),
                "stale timers are removed",
            ),
        ];
        match rules.iter().find(|(holds, _)| !holds) {
            Some((_, rule)) => Err(rule),
            None => self.audit_calls().and_then(|()| self.audit_origins()),
        }
    }

    fn audit_origins(&self) -> Result<(), &'static str> {
        self.origins.ids().try_for_each(|origin| {
            let here = self.nodes.iter().filter(|node| node.origin == origin && node.probes.in_flight.is_some());
            self.origins.audit(origin, here.count(), &self.policy)
        })
    }

    /// Returns the earliest time after `now` at which anything is due, found by inspecting the whole state.
    fn earliest_due(&self, now: Timestamp) -> Option<Timestamp> {
        let attempts = self.attempts.values().map(|attempt| attempt.due());
        let calls = self.calls.values().filter_map(|call| call.due());
        let leases = self.nodes.iter().filter_map(|node| node.probes.in_flight.map(|probe| probe.due()));
        let probes = (0..self.nodes.len()).filter_map(|index| self.probe_due_at(index));
        let holds = self.nodes.iter().flat_map(|node| node.holds()).filter(|at| *at > now);
        let origins = self.origins.ids().filter_map(|origin| self.origin_due(origin, now));
        let own = self.outage.next_try().into_iter().chain(self.choices.required_until()).chain(self.local_fault.due());
        let own = own.chain(self.slowness.due()).chain(self.election.due());
        attempts.chain(calls).chain(leases).chain(probes).chain(holds).chain(origins).chain(own).min()
    }
}
