//! Hedging: a read whose response is late is also sent to a second node, and the first success wins.
//!
//! A call is hedged at most once, and each hedge takes a token from the hedge budget.
//! Being hedged does not count against the first node.

use std::sync::Arc;
use std::time::Duration;

use super::Call;
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::{AttemptId, CallId};
use crate::journal::JournalEvent;
use crate::selection::Suitability;
use crate::snapshot::{ClusterMode, Counter};
use crate::stats::Class;
use crate::time::Timestamp;

impl Failover {
    /// Returns when the hedge timer of an attempt that begins now first fires; `None` if it is never hedged. This is only a
    /// lower bound: [`Failover::hedge`] computes the hedge delay at that time, and waits for the rest of it.
    pub(super) fn earliest_hedge(&self, call: &Call, index: usize, now: Timestamp) -> Option<Timestamp> {
        let has_other_node = self.nodes.len() > 1 && !self.operator.has_pinned_node();
        if !has_other_node || !call.may_be_hedged() {
            return None;
        }

        let measured = self.nodes[index].stats.usual_response_time(Class::Read, &self.policy);
        Some(now + measured.unwrap_or(self.policy.hedge_checked))
    }

    /// Hedges a read whose attempt `id` has waited longer than usual, if there is a suitable second node.
    pub(super) fn hedge(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        if attempt.is_superseded {
            return;
        }

        // The timer was set to a lower bound of the hedge delay, so it may have to be set again.
        let delay = match self.nodes.index_of(attempt.node) {
            Some(index) => self.hedge_delay(index, now),
            None => Duration::ZERO,
        };
        let extended = self.investigate_silence_and_extend_wait(attempt.node, attempt.started, delay, now);
        if let Some(until) = extended {
            self.change_attempt(id, |attempt| attempt.hedge_at = Some(until));

            // No second node is usable, so the rest of the wait is used to look for one.
            if self.summary.usable <= 1 && self.nodes.len() > 1 {
                self.recheck_if_due(now);
            }
            return;
        }

        let Some(call) = self.calls.get(&attempt.call) else { return };
        let is_only_attempt = call.in_flight == [id] && call.hedge.is_none() && call.waiting_for.is_none();
        let has_usable_node = matches!(self.mode(), ClusterMode::Normal | ClusterMode::Degraded);
        if !is_only_attempt || !has_usable_node || self.local_fault.is_confirmed() {
            return;
        }

        match self.choose_second_node(call, now) {
            Some(index) => self.send_hedge(attempt.call, index, now),
            // If this node hangs, the call will need another, so it is time to find out which ones have recovered.
            None => self.recheck_if_due(now),
        }
    }

    /// Returns the *hedge delay*: how long a read waits for the node at `index` before it is hedged. It is the longest
    /// of the node's usual response time (estimated from probes at first), the delay of the link, and the time for
    /// which a second response would occupy the link.
    fn hedge_delay(&self, index: usize, now: Timestamp) -> Duration {
        let round_trip = self.round_trip(now);
        let second_response_cost = self.link.cost_of_second_response(now).min(self.policy.hedge_high);

        let delay = match self.nodes[index].stats.usual_response_time(Class::Read, &self.policy) {
            Some(measured) => measured.max(self.link_delay_before_overdue(round_trip)),
            // Without measurements of reads, it is unknown whether they need a preflight or a new connection.
            None => self.hedge_delay_from_probes(index).max(self.max_link_delay(round_trip)),
        };
        delay.max(second_response_cost)
    }

    /// Estimates the hedge delay before enough reads were measured. Probes show how fast the nodes are, even while the
    /// one at `index` has not answered any.
    fn hedge_delay_from_probes(&self, index: usize) -> Duration {
        let policy = &self.policy;

        let mut latency = self.nodes[index].stats.last_probe_latency();
        if latency.is_none() {
            latency = self.nodes.iter().filter_map(|node| node.stats.last_probe_latency()).min();
        }
        let Some(latency) = latency else { return policy.hedge_unmeasured };

        latency.saturating_mul(policy.hedge_check_factor).max(policy.hedge_checked).min(policy.hedge_unmeasured)
    }

    /// Returns a node that can be expected to answer the call, other than the one that it waits for.
    pub(super) fn choose_second_node(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let index = self.choose_node(call, now)?;

        let suitability = self.suitability(index, call, now);
        let is_suitable =
            matches!(suitability, Suitability::Good | Suitability::OnProbation | Suitability::OutOfService);
        if !is_suitable || self.was_tried_at_another_address(index, call) {
            return None;
        }

        Some(index)
    }

    /// Sends the call to the node at `index` as well, if there is a free connection and a token.
    pub(super) fn send_hedge(&mut self, id: CallId, index: usize, now: Timestamp) {
        let Some(call) = self.calls.get(&id) else { return };
        if self.must_wait_for_connection(call, index) {
            return;
        }

        let has_token = self.budgets.hedges.take();
        if !has_token {
            self.counters.add(Counter::HedgeRefused);
            return;
        }

        let Some(call) = self.calls.remove(&id) else { return };
        self.counters.add(Counter::Hedge);
        if let Some(last) = call.trace.last() {
            let from = Arc::clone(&last.node);
            let to = Arc::clone(&self.nodes[index].url);
            self.record(now, JournalEvent::Hedged { call: id, from, to });
        }

        self.start_attempt(call, index, AttemptReason::Hedged, now);
    }
}
