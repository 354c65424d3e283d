//! The course of a call from its submission to its completion: where it is sent, what it waits for, and when it is given
//! up. [`Failover::advance`] decides on each step.
//!
//! A function that takes a [`Call`] by value owns it: the call is not in `Failover::calls` meanwhile. Every path ends by
//! putting it back (`start_attempt`, `wait`, `put_back_call`) or by completing it.

use std::sync::Arc;
use std::time::Duration;

use super::{Call, WaitingFor};
use crate::Failover;
use crate::call::{AttemptReason, CallFailure, CallResult, CallSpec, Completion, TraceStep};
use crate::event::Action;
use crate::ids::CallId;
use crate::journal::JournalEvent;
use crate::policy::{NETWORK_ERRORS_UNTIL_WITHHELD, SPARING_NETWORK_ERRORS_UNTIL_WITHHELD};
use crate::snapshot::Counter;
use crate::time::Timestamp;
use crate::timers::Timer;

impl Failover {
    pub(crate) fn new_call(&self, id: CallId, spec: CallSpec, now: Timestamp) -> Call {
        Call::new(id, spec, self.link.bytes_received(), now, &self.policy)
    }

    pub(crate) fn submit(&mut self, mut call: Call, now: Timestamp) {
        if self.nodes.is_empty() {
            self.complete(call, CallResult::Failed(CallFailure::NoNodes), now);
            return;
        }

        if self.nodes.len() == 1 || self.pinned_index(now).is_some() {
            // `CallSpec::avoid` cannot be honoured, because there is no other node to ask.
            call.tried.clear();
        }
        if self.uses_round_robin() {
            self.outage.advance_round_robin();
        }

        if !call.spec.background {
            self.start_missed_probes(now);
            if self.recheck.no_usable_node() {
                self.recheck_if_due(now);
            }
        }

        call.sampled_node = self.sample_ejected_node(&call, now);
        if call.sampled_node.is_none() {
            call.sampled_node = self.sample_for_latency(&call, now);
        }

        self.advance(call, now);
    }

    /// Cancels a call at its caller's request: nothing counts against a node, and nothing more is sent.
    pub(crate) fn cancel(&mut self, id: CallId, now: Timestamp) {
        let Some(call) = self.calls.remove(&id) else { return };
        self.abort_attempts(&call.in_flight, now);
    }

    /// Takes the next step of a call: sends it to a node, makes it wait, or completes it.
    pub(super) fn advance(&mut self, call: Call, now: Timestamp) {
        if call.is_trial {
            self.give_up(call, now);
            return;
        }

        if !call.in_flight.is_empty() && !self.should_retry_elsewhere(&call, now) {
            self.wait_for_attempts_in_flight(call, now);
            return;
        }

        if now >= call.deadline {
            self.give_up(call, now);
            return;
        }

        // Network errors from nodes that are alive mean that the browser withholds the response. Retries cannot help.
        let max_network_errors =
            if call.spec.sparing { SPARING_NETWORK_ERRORS_UNTIL_WITHHELD } else { NETWORK_ERRORS_UNTIL_WITHHELD };
        if call.attempt_count() >= max_network_errors && call.had_only_network_errors() {
            if self.is_withheld_by_browser(&call) {
                self.give_up(call, now);
                return;
            }

            // By this time, probes will have shown whether the nodes are alive.
            let probed_by = call.last_ended() + self.policy.confirm_within.saturating_mul(2);
            if call.spec.sparing && now < probed_by {
                self.wait(call, WaitingFor::Until(probed_by));
                return;
            }
        }

        if self.should_park(&call) {
            self.wait(call, WaitingFor::AnyNode);
            return;
        }

        if !call.spec.read && self.reaches_only_minority() {
            self.recheck_if_due(now);
        }

        let Some(index) = self.choose_node(&call, now) else {
            self.handle_no_node_left(call, now);
            return;
        };

        if self.needs_probe_first(&call, index, now) {
            self.probe_first(call, index, now);
        } else if call.trace.is_empty() {
            self.start_or_queue(call, index, AttemptReason::First, now);
        } else {
            self.retry_on(call, index, AttemptReason::Moved, now);
        }
    }

    /// Returns whether the call should not rely on its attempts in flight, because none of them is likely to be answered
    /// and another node may answer.
    fn should_retry_elsewhere(&self, call: &Call, now: Timestamp) -> bool {
        !self.has_promising_attempt(call) && self.choose_responsive_node(call, now).is_some()
    }

    /// Lets a call wait for its attempts in flight. If they all went to suspect or failed nodes, the usable ones are asked
    /// again after a backoff.
    fn wait_for_attempts_in_flight(&mut self, call: Call, now: Timestamp) {
        let throttled_for = self.shortest_throttle(&call, now);
        let has_round_left = call.retries.rounds + 1 < self.policy.rounds || throttled_for.is_some();

        if has_round_left && self.summary.usable > 0 && call.may_run_twice() && !self.has_promising_attempt(&call) {
            self.wait_for_next_round(call, throttled_for, now);
        } else {
            self.put_back_call(call);
        }
    }

    /// Handles a call that has tried every node that it may use in this round. Before it gives up, it tries these in
    /// order: a read without the read index, a recheck, waiting for a leader, and another round.
    fn handle_no_node_left(&mut self, mut call: Call, now: Timestamp) {
        if call.findings.saw_stale_node && !call.findings.ignore_read_index {
            self.retry_without_read_index(call, now);
            return;
        }

        // The failure that led here may have been that of the last usable node.
        self.detect_no_usable_node(now);
        if self.operator.has_pinned_node() || self.local_fault.is_confirmed() {
            self.give_up_or_await_election(call, now);
            return;
        }

        self.recheck_if_due(now);
        if self.is_recheck_pending() {
            self.wait(call, WaitingFor::Recheck);
            return;
        }

        if self.attempts_exhausted(&call) || self.nodes.is_empty() {
            self.give_up_or_await_election(call, now);
            return;
        }

        if call.leader_search.is_backing_off && self.summary.usable > 0 {
            // The nodes are healthy but none of them leads. An election will produce a leader, possibly the previous one.
            call.tried.clear();
            self.wait_for_leader(call, now);
            return;
        }

        let throttled_for = self.shortest_throttle(&call, now);
        let has_round_left = call.retries.rounds + 1 < self.policy.rounds || throttled_for.is_some();
        if has_round_left || call.retries.next_is_free {
            self.wait_for_next_round(call, throttled_for, now);
        } else {
            self.give_up_or_await_election(call, now);
        }
    }

    /// Retries a read for which every node is behind the read index. The freshest answer is better than none, and is
    /// marked as possibly outdated.
    fn retry_without_read_index(&mut self, mut call: Call, now: Timestamp) {
        self.give_up_read_index(now);

        call.findings.ignore_read_index = true;
        call.tried.clear();
        // Every node was healthy, so this does not count against the retry budget.
        call.retries.next_is_free = true;
        self.advance(call, now);
    }

    /// Returns the time until the first throttled node may be asked again, limited to what is left of the time that a
    /// user can be made to wait.
    fn shortest_throttle(&self, call: &Call, now: Timestamp) -> Option<Duration> {
        let usable = self.nodes.iter().filter(|node| node.is_usable());
        let first_end = usable.filter_map(|node| node.throttle.until()).filter(|until| *until > now).min()?;

        let patience = self.policy.retry_after_person.saturating_sub(call.retries.throttled_for);
        let wait = first_end.since(now).min(patience);
        if wait.is_zero() { None } else { Some(wait) }
    }

    /// Backs off, after which every node may be tried again. Ends the call if its deadline comes first.
    pub(super) fn wait_for_next_round(&mut self, mut call: Call, throttled_for: Option<Duration>, now: Timestamp) {
        let backoff = self.draw_backoff(&mut call);
        let throttled_for = throttled_for.unwrap_or_default();

        call.begin_round(throttled_for);
        self.pause_or_give_up(call, throttled_for.max(backoff), now);
    }

    fn pause_or_give_up(&mut self, call: Call, pause: Duration, now: Timestamp) {
        let until = now + pause;
        if until >= call.deadline && call.in_flight.is_empty() {
            self.give_up(call, now);
        } else {
            self.wait(call, WaitingFor::Until(until));
        }
    }

    /// Returns the next backoff of this call: exponential, with jitter.
    pub(super) fn draw_backoff(&mut self, call: &mut Call) -> Duration {
        let backoff = call.next_backoff(&self.policy);
        self.random.jittered(backoff)
    }

    /// Sends the call to the node at `index` as soon as its origin has a free connection, without using the retry budget.
    pub(super) fn start_or_queue(&mut self, call: Call, index: usize, why: AttemptReason, now: Timestamp) {
        if self.must_wait_for_connection(&call, index) {
            self.wait_for_connection(call, self.nodes[index].origin, now);
        } else {
            self.start_attempt(call, index, why, now);
        }
    }

    /// Retries the call on the node at `index` if the retry budget allows it.
    pub(super) fn retry_on(&mut self, mut call: Call, index: usize, why: AttemptReason, now: Timestamp) {
        if self.must_wait_for_connection(&call, index) {
            self.wait_for_connection(call, self.nodes[index].origin, now);
            return;
        }

        let is_paid = self.pay_for_retry(&mut call, index);
        if !is_paid {
            let is_allowed = |writer: &usize| self.suitability(*writer, &call, now) <= self.worst_allowed(&call);
            match self.unasked_writer(&call).filter(is_allowed) {
                Some(writer) => self.retry_on(call, writer, why, now),
                None => self.handle_retry_without_token(call, index, why, now),
            }
            return;
        }

        call.retries.has_retried = true;
        self.counters.add(Counter::Move);
        self.record_move(&call, index, now);
        self.start_attempt(call, index, why, now);
    }

    /// Takes a token from the retry budget unless the retry is free, and returns whether the retry may be made. A call's
    /// first retry is free if its destination, the node at `index`, is known to be healthy.
    fn pay_for_retry(&mut self, call: &mut Call, index: usize) -> bool {
        if call.retries.next_is_free {
            call.retries.next_is_free = false;
            return true;
        }
        if !call.retries.has_retried && self.nodes[index].is_known_healthy() {
            return true;
        }

        // Every write may have to go to such a node, and none of them would refill the budget.
        if self.unasked_writer(call) == Some(index) {
            return true;
        }
        if !call.spec.read && !call.retries.has_asked_avoided_node && self.is_avoided_for_calls(index) {
            call.retries.has_asked_avoided_node = true;
            return true;
        }

        self.budgets.retries.take()
    }

    /// Returns the node that has taken the last write, if `call` is another that has not been sent there yet, and need not avoid it.
    fn unasked_writer(&self, call: &Call) -> Option<usize> {
        let index = self.nodes.index_of(self.leadership.last_writer()?)?;
        let was_asked = self.was_tried(index, call) || call.trace.iter().any(|step| step.node == self.nodes[index].url);
        (!call.spec.read && !was_asked && !self.operator.has_pinned_node()).then_some(index)
    }

    /// Handles a call that the retry budget cannot pay for. It keeps waiting for its attempts in flight or, without
    /// any, asks again after a backoff. A refill of the budget does not wake it.
    fn handle_retry_without_token(&mut self, mut call: Call, index: usize, why: AttemptReason, now: Timestamp) {
        if !call.retries.was_refused {
            call.retries.was_refused = true;
            self.counters.add(Counter::BudgetRefused);
            self.record(now, JournalEvent::BudgetRefused { call: call.id });
        }

        if !call.in_flight.is_empty() {
            // The call keeps its rescue, so that it can try again when its node goes from suspect to failed.
            call.retries.was_rescued = false;
            self.put_back_call(call);
            return;
        }

        let backoff = self.draw_backoff(&mut call);
        let may_answer = self.nodes[index].is_usable_or_half_open() || self.is_avoided_for_calls(index);
        if now + backoff >= call.deadline && may_answer {
            // A call that has waited until its deadline is sent once even without a token.
            self.start_attempt(call, index, why, now);
        } else {
            self.pause_or_give_up(call, backoff, now);
        }
    }

    /// Writes to the journal that the call moves to the node at `to`.
    fn record_move(&mut self, call: &Call, to: usize, now: Timestamp) {
        let Some(reason) = call.findings.last_reason else { return };
        let Some(last) = call.trace.last() else { return };
        if last.node == self.nodes[to].url {
            return;
        }

        let from = match self.attempts.get(&last.attempt) {
            Some(attempt) => Some(attempt.node),
            None => call.tried.last().copied(),
        };
        let event = JournalEvent::RequestMoved {
            call: call.id,
            from: Arc::clone(&last.node),
            to: Arc::clone(&self.nodes[to].url),
            reason,
            waited: now.since(call.submitted),
        };

        match from {
            Some(node) => self.record_within_limit(node, now, event),
            None => self.record(now, event),
        }
    }

    pub(super) fn wait(&mut self, mut call: Call, waiting_for: WaitingFor) {
        call.waiting_for = Some(waiting_for);
        self.put_back_call(call);
    }

    /// Puts the call back among the open ones, with a timer unless an attempt in flight will wake it.
    pub(super) fn put_back_call(&mut self, call: Call) {
        if let Some(at) = call.due() {
            self.timers.set(at, Timer::Call(call.id));
        }
        self.calls.insert(call.id, call);
    }

    /// Ends the wait of a call, and takes it out of the open ones so that it can be advanced.
    pub(super) fn end_wait(&mut self, id: CallId) -> Option<Call> {
        let mut call = self.calls.remove(&id)?;
        call.waiting_for = None;
        Some(call)
    }

    /// Returns the ids of the open calls that meet a condition, oldest first.
    pub(super) fn calls_where(&self, condition: impl Fn(&Call) -> bool) -> Vec<CallId> {
        self.calls.values().filter(|call| condition(call)).map(|call| call.id).collect()
    }

    /// Handles a call whose wait is over or whose deadline has passed.
    pub(crate) fn on_call_timer(&mut self, id: CallId, now: Timestamp) {
        let Some(mut call) = self.calls.remove(&id) else { return };
        let waited_for = call.waiting_for.take();

        if call.deadline <= now {
            self.give_up(call, now);
            return;
        }

        if let Some(WaitingFor::Repetition { node, .. }) = waited_for
            && let Some(index) = self.nodes.index_of(node)
            && !self.has_promising_attempt(&call)
            && self.nodes[index].is_usable()
        {
            self.start_or_queue(call, index, AttemptReason::AskedAgain, now);
            return;
        }

        self.advance(call, now);
    }

    /// Ends a call that has no time left or no attempt that could answer it.
    pub(super) fn give_up(&mut self, mut call: Call, now: Timestamp) {
        call.give_up_attempts_in_flight();

        let result = match call.fallback_result(now) {
            CallResult::Failed(failure) => CallResult::Failed(self.refine_failure(&call, failure, now)),
            answered => answered,
        };
        self.complete(call, result, now);
    }

    /// Replaces a general failure with its more specific cause, if one is known.
    fn refine_failure(&self, call: &Call, failure: CallFailure, now: Timestamp) -> CallFailure {
        if failure == CallFailure::Unreachable && self.is_withheld_by_browser(call) {
            return CallFailure::Withheld;
        }

        if let Some(pinned) = self.pinned_index(now)
            && matches!(failure, CallFailure::Unreachable | CallFailure::TimedOut | CallFailure::NoLeader)
        {
            return CallFailure::RequiredNode { node: Arc::clone(&self.nodes[pinned].url) };
        }

        failure
    }

    /// Returns whether the browser probably withholds the responses to this call for lack of CORS headers: every attempt
    /// ended with a network error, but the nodes of two attempts have answered a probe or another call since.
    fn is_withheld_by_browser(&self, call: &Call) -> bool {
        if !call.had_only_network_errors() {
            return false;
        }

        // CORS does not concern the nodes on the page's own origin, whose URLs are paths.
        let cross_origin = call.trace.iter().filter(|step| !step.node.starts_with('/'));
        cross_origin.filter(|step| self.has_node_succeeded_after(call, step)).count() > 1
    }

    /// Returns whether the node of an attempt has had a success since that attempt ended.
    fn has_node_succeeded_after(&self, call: &Call, step: &TraceStep) -> bool {
        let Some(ended_after) = step.ended_after else { return false };
        let Some(node) = self.nodes.iter().find(|node| node.url == step.node) else { return false };
        node.traffic.has_succeeded_since(call.submitted + ended_after)
    }

    /// Ends a call with the best result that its earlier attempts allow.
    pub(super) fn complete_with_fallback(&mut self, call: Call, now: Timestamp) {
        let result = call.fallback_result(now);
        self.complete(call, result, now);
    }

    /// Ends a call, and hands its result to the driver.
    pub(super) fn complete(&mut self, call: Call, result: CallResult, now: Timestamp) {
        let waited = now.since(call.submitted);

        match result {
            CallResult::Answered { .. } => {
                for id in &call.in_flight {
                    self.supersede_attempt(*id, now);
                }
            }
            CallResult::Failed(_) => {
                self.abort_attempts(&call.in_flight, now);
                if !call.is_trial {
                    self.record(
                        now,
                        JournalEvent::CallFailed { call: call.id, waited, attempts: call.attempt_count() },
                    );
                }
            }
        }

        let completion = Completion { result, trace: call.trace, waited };
        self.actions.push_back(Action::Complete { call: call.id, completion });
    }
}
