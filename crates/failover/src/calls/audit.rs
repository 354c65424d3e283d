//! Invariants of calls and attempts that hold between any two events.

use crate::Failover;
use crate::audit::ensure;

impl Failover {
    /// Checks every invariant of the calls in flight.
    ///
    /// # Errors
    /// Returns a description of the first invariant that is violated.
    pub(crate) fn audit_calls(&self) -> Result<(), &'static str> {
        for node in self.nodes.iter() {
            let attempts = self.attempts.values().filter(|attempt| attempt.node == node.id).count();
            ensure(node.traffic.pending as usize == attempts, "a node's pending count is the number of its attempts")?;
        }

        for call in self.calls.values() {
            for id in &call.in_flight {
                let attempt = self.attempts.get(id);
                let belongs_to_call = attempt.is_some_and(|attempt| attempt.call == call.id && !attempt.is_superseded);
                ensure(belongs_to_call, "the attempts that a call lists are in flight and belong to it")?;
            }
        }

        let of_calls: usize = self.calls.values().map(|call| call.in_flight.len()).sum();
        let superseded = self.attempts.values().filter(|attempt| attempt.is_superseded).count();
        ensure(
            of_calls + superseded == self.attempts.len(),
            "every attempt in flight belongs to a call or is superseded",
        )?;

        let all_can_continue = self.calls.values().all(|call| !call.in_flight.is_empty() || call.waiting_for.is_some());
        ensure(all_can_continue, "an open call has an attempt in flight or waits for something")
    }
}
