//! A rescue is a retry that does not wait for the timeout: when a node becomes suspect or fails, the calls that still wait
//! for it are sent to another node as well. So is a call whose body has stalled (`transfer`).
//!
//! Unlike a hedge, a rescue applies to writes with an idempotency key too, and is paid for like any other retry.
//! A call has one rescue, which it regains if the retry budget refuses it or one of its attempts is
//! aborted as redundant (`transfer`). Reads that wait for an election are sent again by other rules (`election`).

use super::Call;
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::{AttemptId, CallId, NodeId};
use crate::outcome::FailureReason;
use crate::snapshot::Counter;
use crate::stats::Class;
use crate::time::Timestamp;

impl Failover {
    /// Rescues the calls that wait for `node`, which is no longer usable.
    pub(crate) fn rescue_calls_on(&mut self, node: NodeId, now: Timestamp) {
        let attempts = self.attempts.values().filter(|attempt| attempt.node == node && !attempt.is_superseded);
        let waiting: Vec<CallId> = attempts.map(|attempt| attempt.call).collect();

        for id in waiting {
            self.rescue(id, now);
        }
    }

    fn rescue(&mut self, id: CallId, now: Timestamp) {
        let Some(call) = self.calls.get(&id) else { return };
        if !call.may_be_rescued() || self.has_promising_attempt(call) {
            return;
        }

        let next = self.choose_responsive_node(call, now);
        if next.is_none() && self.summary.usable == 0 {
            return;
        }

        let Some(mut call) = self.calls.remove(&id) else { return };
        self.mark_rescued(&mut call, now);
        if self.summary.usable == 0 {
            // No node is usable, but one has answered a probe. As after a recheck, every waiting call goes there for free.
            call.retries.next_is_free = true;
        }

        match next {
            Some(index) => self.send_rescue(call, index, now),
            // The call has tried every usable node, for example while it looked for the leader.
            None => self.wait_for_next_round(call, None, now),
        }
    }

    pub(super) fn mark_rescued(&mut self, call: &mut Call, now: Timestamp) {
        call.retries.was_rescued = true;
        call.findings.last_reason = Some(FailureReason::Silent);

        self.current_node.note_caller_wait(now.since(call.submitted));
        self.counters.add(Counter::Rescue);
    }

    /// Sends the call to the node at `index`. Its earlier attempts stay in flight, except for those behind the same
    /// reverse proxy, whose connections the new attempt needs.
    pub(super) fn send_rescue(&mut self, mut call: Call, index: usize, now: Timestamp) {
        let origin = self.nodes[index].origin;
        if self.connections.is_shared(origin) {
            call.give_up_attempts_in_flight();

            let at_same_origin = call.in_flight.extract_if(.., |id| {
                self.attempts.get(id).is_some_and(|attempt| attempt.limited_origin == Some(origin))
            });
            let aborted: Vec<AttemptId> = at_same_origin.collect();
            self.abort_attempts(&aborted, now);
        }

        self.retry_on(call, index, AttemptReason::Rescued, now);
    }

    /// Returns whether one of the call's attempts in flight is likely to be answered.
    pub(super) fn has_promising_attempt(&self, call: &Call) -> bool {
        call.in_flight.iter().any(|id| self.is_likely_to_be_answered(*id))
    }

    fn is_likely_to_be_answered(&self, id: AttemptId) -> bool {
        let Some(attempt) = self.attempts.get(&id) else { return false };

        match attempt.transfer {
            Some(transfer) if transfer.is_stalled => false,
            // A body that is arriving counts for more than what has happened to other requests to its node.
            Some(transfer) if transfer.has_full_packet() => true,
            _ => self.nodes.get_by_id(attempt.node).is_some_and(|node| {
                // A node that answers reads with errors may be the only one that takes writes.
                let errs = node.last_probe_succeeded() && node.health.reason.is_some_and(FailureReason::is_own_error);
                node.is_usable_or_half_open() || (errs && attempt.class == Class::Write)
            }),
        }
    }
}
