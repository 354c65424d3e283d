//! Second attempts while the first is in flight: hedges of reads whose response does not begin, copies of responses that
//! arrive too slowly, and rescues from nodes that are no longer trusted.

use std::time::Duration;

use super::Call;
use super::transfer::Transfer;
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::{AttemptId, CallId, NodeId};
use crate::journal::JournalEvent;
use crate::node::Node;
use crate::outcome::FailureReason;
use crate::selection::Fitness;
use crate::snapshot::{ClusterMode, Counter};
use crate::stats::Class;
use crate::time::Timestamp;

impl Failover {
    /// Returns when an attempt of `call` is to be hedged. Only reads are hedged, at most once per call.
    pub(super) fn hedge_at(&self, call: &Call, index: usize, now: Timestamp) -> Option<Timestamp> {
        let spare = self.nodes.len() > 1 && self.choices.required_node().is_none();
        let known = self.nodes[index].stats.measured_hedge_delay(Class::Read, &self.policy);
        (call.may_be_hedged() && spare).then(|| now + known.unwrap_or(self.policy.hedge_checked))
    }

    /// Returns how long a read waits for the node at `index` before it is hedged. After the page was loaded, the health
    /// checks show how fast the nodes are, even while this one does not answer any.
    fn hedge_delay(&self, index: usize, now: Timestamp) -> Duration {
        let policy = &self.policy;
        let last_check = |node: &Node| node.stats.answered_checks().next().map(|(_, took)| took);
        let checked = || last_check(&self.nodes[index]).or_else(|| self.nodes.iter().filter_map(last_check).min());
        let estimated = || {
            let slow = checked()?.saturating_mul(policy.hedge_check_factor);
            Some(slow.max(policy.hedge_checked).min(policy.hedge_unmeasured))
        };
        let measured = self.nodes[index].stats.measured_hedge_delay(Class::Read, policy);
        let round_trip = self.round_trip(now);
        // Without measurements of reads, it is unknown whether they need a preflight or a new connection.
        let line = if measured.is_some() { self.usual_wait(round_trip) } else { self.allowance(round_trip) };
        let price = self.line.price_of_copy(now).min(policy.hedge_high);
        measured.or_else(estimated).unwrap_or(policy.hedge_unmeasured).max(line).max(price)
    }

    /// Hedges a read that has waited longer than usual: sends it to a second node as well, if there is a suitable one
    /// and a token.
    pub(super) fn hedge(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied().filter(|attempt| !attempt.lost) else { return };
        let delay = self.nodes.index_of(attempt.node).map_or(Duration::ZERO, |index| self.hedge_delay(index, now));
        if let Some(until) = self.excused_until(attempt.node, attempt.started, delay, now) {
            // The nodes or the line are slower than was hoped.
            self.change_attempt(id, |attempt| attempt.hedge_at = Some(until));
            if self.view.usable <= 1 && self.nodes.len() > 1 {
                self.recheck_again(now);
            }
            return;
        }
        let Some(call) = self.calls.get(&attempt.call) else { return };
        let alone = call.live == [id] && call.hedge.is_none() && call.waiting_for.is_none();
        let well = matches!(self.mode(), ClusterMode::Normal | ClusterMode::Degraded);
        if !alone || !well || self.local_fault.since().is_some() {
            return;
        }
        let Some(index) = self.second_node(call, now) else {
            // No node is available for a hedge. The recheck finds out in time which nodes have recovered, in case
            // this node falls silent.
            self.recheck_again(now);
            return;
        };
        self.send_hedge(attempt.call, index, now);
    }

    /// Returns the node that would serve a copy of the response to attempt `id` of `call`, if the call may have one.
    pub(super) fn rival_for(&self, id: AttemptId, call: &Call, now: Timestamp) -> Option<usize> {
        let is_stalled = |other: &AttemptId| {
            self.attempts.get(other).and_then(|attempt| attempt.transfer).is_some_and(|transfer| transfer.is_raced)
        };
        let alone = call.live.iter().all(|other| *other == id || is_stalled(other));
        self.second_node(call, now).filter(|_| alone && call.may_be_rescued())
    }

    /// Requests a copy of a response that is slow although the line has room. It is a hedge at first, and a rescue when the
    /// node is about to count as silent, or when no hedge can be had by then.
    pub(super) fn race(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        let (Some(own), Some(call)) = (self.nodes.index_of(attempt.node), self.calls.get(&attempt.call)) else {
            return;
        };
        let Some(index) = self.rival_for(id, call, now) else { return };
        let overdue_at = attempt.started + self.nodes[own].stats.silence(attempt.class, &self.policy) / 2;
        let (may_be_hedged, review_at) = (call.may_be_hedged(), overdue_at.max(now + self.policy.hedge_low));
        self.change_attempt(id, |attempt| {
            attempt.transfer.iter_mut().for_each(Transfer::found_slow);
            attempt.review_at(review_at);
        });
        self.find_waiting(own);
        if now < overdue_at {
            if may_be_hedged {
                self.send_hedge(attempt.call, index, now);
            }
        } else if let Some(mut call) = self.calls.remove(&attempt.call) {
            self.note_rescue(&mut call, now);
            self.send_on(call, index, AttemptReason::Rescued, now);
        }
    }

    /// Returns a node that can be expected to answer the call beside the one that has it.
    fn second_node(&self, call: &Call, now: Timestamp) -> Option<usize> {
        self.choose(call, now).filter(|index| {
            matches!(self.fitness(*index, call, now), Fitness::Good | Fitness::Watched | Fitness::OutOfService)
                && !self.was_asked_by_another_address(*index, call)
        })
    }

    /// Sends the call to the node at `index` as well, if there is a connection and a token.
    fn send_hedge(&mut self, id: CallId, index: usize, now: Timestamp) {
        let Some(call) = self.calls.get(&id) else { return };
        if self.needs_room(call, index) && !self.origin_has_room(self.nodes[index].origin) {
            return;
        }
        if !self.budgets.hedges.take() {
            self.counters.add(Counter::HedgeRefused);
            return;
        }
        let Some(call) = self.calls.remove(&id) else { return };
        self.counters.add(Counter::Hedge);
        if let Some(last) = call.trace.last() {
            let from = last.node.clone();
            self.record(now, JournalEvent::Hedged { call: id, from, to: self.nodes[index].url.clone() });
        }
        self.start_attempt(call, index, AttemptReason::Hedged, now);
    }

    /// Sends the calls that wait for a node that is no longer trusted to another node, at most once each.
    pub(crate) fn rescue_calls_on(&mut self, node: NodeId, now: Timestamp) {
        let pending = self.attempts.values().filter(|attempt| attempt.node == node && !attempt.lost);
        let waiting: Vec<CallId> = pending.map(|attempt| attempt.call).collect();
        for id in waiting {
            let Some(call) = self.calls.get(&id) else { continue };
            if !call.may_be_rescued() || self.may_be_answered(call) {
                continue;
            }
            let next = self.choose(call, now).filter(|index| self.nodes[*index].may_answer());
            if next.is_none() && self.view.usable == 0 {
                continue;
            }
            let Some(mut call) = self.calls.remove(&id) else { continue };
            self.note_rescue(&mut call, now);
            if self.view.usable == 0 {
                // No node is usable, but one has answered a health check: as in a recheck, every waiting call moves
                // there for free.
                call.retries.next_is_free = true;
            }
            match next {
                Some(index) => {
                    self.free_connections(&mut call, index, now);
                    self.send_on(call, index, AttemptReason::Rescued, now);
                }
                // The call was sent to every node while it looked for the leader: another round begins.
                None => self.pause_for_round(call, None, now),
            }
        }
    }

    fn note_rescue(&mut self, call: &mut Call, now: Timestamp) {
        call.retries.rescued = true;
        call.findings.last_reason = Some(FailureReason::Silent);
        self.home.caller_waited(now.since(call.submitted));
        self.counters.add(Counter::Rescue);
    }

    /// Returns whether an attempt of the call may well be answered: its node can be expected to, or its response is
    /// arriving, whatever has happened to other requests.
    pub(super) fn may_be_answered(&self, call: &Call) -> bool {
        call.live.iter().filter_map(|id| self.attempts.get(id)).any(|attempt| match attempt.transfer {
            Some(transfer) if transfer.is_raced => false,
            Some(transfer) if transfer.is_arriving() => true,
            _ => self.nodes.index_of(attempt.node).is_some_and(|index| self.nodes[index].may_answer()),
        })
    }
}
