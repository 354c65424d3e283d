//! Trial reads: real reads that nobody waits for, which test whether a node serves when its probes cannot be believed.
//!
//! A blamed node is not used again just because it answers a probe; the probe only makes a trial due. Conversely, a
//! node whose probes fail may serve a trial, and is then used when no better node is left. `trial_state` says when a
//! trial is sent.
//!
//! The core does not know what a read looks like. A driver that can repeat one says so with [`Failover::offer_trials`].
//! With any other driver, probes are believed, and only a node with a low success rate is tried, with the next read of a
//! caller.

use super::{Attempt, Call};
use crate::Failover;
use crate::call::{AttemptReason, CallResult, CallSpec};
use crate::ids::{AttemptId, CallId, NodeId};
use crate::outcome::Outcome;
use crate::time::Timestamp;

impl Failover {
    /// Says whether the driver has a read that it can repeat as a *trial*, to test whether a node serves. While it has, it
    /// asks for [`Failover::next_trial`] after every event.
    pub fn offer_trials(&mut self, offered: bool) {
        self.trials_enabled = offered;
    }

    /// Returns a node to which a trial read should be sent now, with [`Failover::submit_trial`].
    pub fn next_trial(&self, now: Timestamp) -> Option<NodeId> {
        if !self.trials_enabled || !self.may_have_trials_due() {
            return None;
        }

        let node = self.nodes.iter().find(|node| node.is_trial_due(now) && self.has_free_connection(node.origin))?;
        Some(node.id)
    }

    /// Submits a read for which nobody waits, as the trial of `node`. It is sent once, to that node only, and completes like
    /// any other call.
    pub fn submit_trial(&mut self, call: CallId, spec: CallSpec, node: NodeId, now: Timestamp) {
        self.notice_late_wakeup(now);

        let mut call = self.new_call(call, spec, now);
        call.is_trial = true;
        // A trial does not test whether the node is up to date.
        call.findings.ignore_read_index = true;

        if let Some(index) = self.nodes.index_of(node)
            && self.has_free_connection(self.nodes[index].origin)
        {
            self.change_node(index, now, |node, cx| node.trial_began(cx));
            self.start_attempt(call, index, AttemptReason::First, now);
        } else {
            self.give_up(call, now);
        }

        self.finish_event(now);
    }

    /// Uses a caller's read as the trial of a node with a low success rate, if the driver sends no trials of its own.
    /// Returns that node.
    pub(super) fn sample_ejected_node(&mut self, call: &Call, now: Timestamp) -> Option<NodeId> {
        if self.trials_enabled || !call.spec.is_ordinary_read() || !self.may_have_trials_due() {
            return None;
        }

        let node = self.nodes.iter_mut().find(|node| node.is_trial_due(now) && node.success_rate.is_ejected())?;
        node.success_rate.trial_began(now, &self.policy);
        Some(node.id)
    }

    /// Applies the outcome of a trial to its node, and completes its call.
    pub(super) fn conclude_trial(
        &mut self,
        call: Call,
        id: AttemptId,
        attempt: &Attempt,
        outcome: &Outcome,
        now: Timestamp,
    ) {
        // A 4xx proves nothing, because it may come from a proxy or from a filter in front of what is broken.
        let is_client_error = *outcome == Outcome::Delivered && !attempt.got_valid_2xx;
        if !is_client_error {
            self.apply_outcome_to_node(attempt, outcome, now);
        }

        let refusal = outcome.unexplained_refusal();
        if let Some(reason) = refusal {
            self.apply_outcome_to_node(attempt, &Outcome::Error { reason }, now);
        }

        // A network error or a timeout is not included: it has made the node suspect already, unless it was excused.
        let got_error = matches!(outcome, Outcome::Error { .. } | Outcome::Redirected { .. }) || refusal.is_some();
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.change_node(index, now, |node, cx| node.trial_ended(attempt.got_valid_2xx, got_error, cx));
        }

        if *outcome == Outcome::Delivered {
            self.complete(call, CallResult::Answered { attempt: id }, now);
        } else {
            self.complete_with_fallback(call, now);
        }
    }

    /// Returns whether it is worth searching the list for a node whose trial is due.
    fn may_have_trials_due(&self) -> bool {
        let has_candidates = self.summary.ejected + self.summary.trials_due > 0;
        has_candidates && !self.operator.has_pinned_node() && !self.local_fault.is_confirmed()
    }
}
