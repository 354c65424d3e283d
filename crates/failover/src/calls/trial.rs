//! Trial reads: a node is as good as what it serves.
//!
//! What calls have shown, only a call takes back. A node at which calls have failed is not used again because it answers a
//! health check; the check only makes a trial due. Likewise, a node whose health checks fail is given a trial, and if it
//! serves that, it is used when no better node is left.
//!
//! The core does not know what a read looks like. A driver that can repeat one says so with [`Failover::offer_trials`].
//! With any other driver, health checks are believed, and only a node with a low success rate is tried, with the
//! next read of a caller.

use super::{Attempt, Call};
use crate::Failover;
use crate::call::{AttemptReason, CallResult, CallSpec, Target};
use crate::ids::{AttemptId, CallId, NodeId};
use crate::node::Node;
use crate::outcome::Outcome;
use crate::time::Timestamp;

impl Failover {
    /// Says whether the driver has a read that it can repeat. While it has, it asks for [`Failover::next_trial`] after every
    /// event.
    pub fn offer_trials(&mut self, offered: bool) {
        self.has_trials = offered;
    }

    /// Returns a node to which a trial read should be sent now, with [`Failover::submit_trial`].
    pub fn next_trial(&self, now: Timestamp) -> Option<NodeId> {
        let has_room = |index: &usize| self.origin_has_room(self.nodes[*index].origin);
        self.trials_due(now).find(has_room).filter(|_| self.has_trials).map(|index| self.nodes[index].id)
    }

    /// Submits a read for which nobody waits, as the trial of `node`. It is sent once, to that node only, and completes like
    /// any other call.
    pub fn submit_trial(&mut self, call: CallId, spec: CallSpec, node: NodeId, now: Timestamp) {
        self.notice_late_wakeup(now);
        let mut call = self.new_call(call, spec, now);
        call.is_trial = true;
        // Whether the node is up to date is another question.
        call.findings.ignore_read_index = true;
        match self.nodes.index_of(node).filter(|index| self.origin_has_room(self.nodes[*index].origin)) {
            Some(index) => {
                self.change_node(index, now, |node, cx| node.trial_began(cx));
                self.start_attempt(call, index, AttemptReason::First, now);
            }
            None => self.give_up(call, now),
        }
        self.finish(now);
    }

    /// Returns the node that a caller's read tries, because the driver sends no trials.
    pub(super) fn on_trial(&mut self, call: &Call, now: Timestamp) -> Option<NodeId> {
        let spec = &call.spec;
        let plain = spec.read && spec.target == Target::AnyNode && !spec.slow && spec.avoid.is_none();
        if self.has_trials || !plain {
            return None;
        }
        let index = self.trials_due(now).find(|index| self.nodes[*index].tally.is_low())?;
        self.nodes[index].tally.trial_began(now, &self.policy);
        Some(self.nodes[index].id)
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
        // A refusal may come from a proxy or from a filter in front of what is broken.
        if *outcome != Outcome::Delivered || attempt.is_served {
            self.judge_node(attempt, outcome, now);
        }
        if let Some(reason) = outcome.unexplained_refusal() {
            self.judge_node(attempt, &Outcome::Error { reason }, now);
        }
        // A failure that is not an error has made the node suspect, unless it is excused.
        let has_failed = matches!(outcome, Outcome::Error { .. } | Outcome::Redirected { .. })
            || outcome.unexplained_refusal().is_some();
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.change_node(index, now, |node, cx| node.trial_ended(attempt.is_served, has_failed, cx));
        }
        let result =
            if *outcome == Outcome::Delivered { CallResult::Answered { attempt: id } } else { call.failure(now) };
        self.complete(call, result, now);
    }

    /// Returns the nodes whose trial is due.
    fn trials_due(&self, now: Timestamp) -> impl Iterator<Item = usize> {
        let may_try = self.view.low + self.view.trials > 0
            && self.choices.required_node().is_none()
            && self.local_fault.since().is_none();
        let is_due = move |node: &Node| {
            let is_wanted = node.service.trial_is_due() || (node.usable() && node.tally.trial_is_due(now));
            is_wanted && !node.held(now) && !node.identity.is_foreign()
        };
        (0..if may_try { self.nodes.len() } else { 0 }).filter(move |index| is_due(&self.nodes[*index]))
    }
}
