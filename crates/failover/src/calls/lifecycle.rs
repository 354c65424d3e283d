//! The course of a call from its submission to its completion: where it is sent, what it waits for, and when it is given
//! up.

use std::sync::Arc;
use std::time::Duration;

use super::{Call, WaitingFor};
use crate::Failover;
use crate::call::{AttemptReason, CallFailure, CallResult, CallSpec, Completion, TraceStep};
use crate::event::Action;
use crate::ids::CallId;
use crate::journal::JournalEvent;
use crate::snapshot::Counter;
use crate::time::Timestamp;
use crate::timers::Timer;

impl Failover {
    pub(crate) fn new_call(&self, id: CallId, spec: CallSpec, now: Timestamp) -> Call {
        Call::new(id, spec, self.line.carried(), now, &self.policy)
    }

    pub(crate) fn submit(&mut self, mut call: Call, now: Timestamp) {
        if self.nodes.len() == 1 || self.requirement(now).is_some() {
            // There is no other node that could give a second opinion.
            call.tried.clear();
        }
        if self.nodes.is_empty() {
            self.complete(call, CallResult::Failed(CallFailure::NoNodes), now);
            return;
        }
        if self.asks_in_turn() {
            self.outage.next_request_turn();
        }
        if !call.spec.background {
            self.make_overdue_checks(now);
            if self.recheck.no_usable_node() {
                self.recheck_again(now);
            }
        }
        call.sampled = self.on_trial(&call, now).or_else(|| self.sampled_elsewhere(&call, now));
        self.go_on(call, now);
    }

    /// Cancels a call at its caller's request: no node is blamed, and nothing more is sent.
    pub(crate) fn cancel(&mut self, id: CallId, now: Timestamp) {
        if let Some(call) = self.calls.remove(&id) {
            self.abandon(&call.live, now);
        }
    }

    /// Sends the call to the next node, makes it wait, or completes it.
    pub(crate) fn go_on(&mut self, mut call: Call, now: Timestamp) {
        if call.is_trial {
            self.give_up(call, now);
            return;
        }
        if !call.live.is_empty() && !self.should_retry_elsewhere(&call, now) {
            let hold = self.shortest_hold(&call, now);
            let another_round = call.retries.rounds + 1 < self.policy.rounds || hold.is_some();
            if another_round && self.view.usable > 0 && call.may_run_twice() && !self.may_be_answered(&call) {
                // Only nodes that are no longer trusted still owe an answer: the others may be asked again.
                self.pause_for_round(call, hold, now);
            } else {
                // An attempt in flight may still return the answer.
                self.requeue(call);
            }
            return;
        }
        if now >= call.deadline {
            self.give_up(call, now);
            return;
        }
        let enough = if call.spec.sparing { 2 } else { 3 };
        if call.attempts() >= enough && self.is_withheld(&call) {
            self.give_up(call, now);
            return;
        }
        if call.spec.sparing && call.attempts() >= enough && call.ended_silently() {
            // By then, a health check shows whether the nodes are alive.
            let known = call.last_ended() + self.policy.confirm_within.saturating_mul(2);
            if now < known {
                self.wait(call, WaitingFor::Until(known));
                return;
            }
        }
        if self.parks(&call) {
            self.wait(call, WaitingFor::AnyNode);
            return;
        }
        match self.choose(&call, now) {
            Some(index) if self.needs_check(&call, index, now) => self.check_first(call, index, now),
            Some(index) if call.trace.is_empty() => self.start_or_queue(call, index, AttemptReason::First, now),
            Some(index) => self.send_on(call, index, AttemptReason::Moved, now),
            None if call.findings.met_stale && !call.findings.ignore_read_index => {
                // Every node is behind the read index: the freshest answer is better than none, and is marked as
                // such.
                self.give_up_read_index(now);
                call.findings.ignore_read_index = true;
                call.tried.clear();
                // Every node was healthy, so the next move is not a retry.
                call.retries.next_is_free = true;
                self.go_on(call, now);
            }
            None => self.no_candidate(call, now),
        }
    }

    /// Handles a call for which every node that may be asked was asked.
    fn no_candidate(&mut self, mut call: Call, now: Timestamp) {
        // The failure that led here may have been that of the last usable node.
        self.notice_no_usable_node(now);
        let alone = self.choices.required_node().is_some() || self.local_fault.since().is_some();
        if !alone {
            self.recheck_again(now);
        }
        let hold = self.shortest_hold(&call, now);
        let out_of_rounds =
            call.retries.rounds + 1 >= self.policy.rounds && hold.is_none() && !call.retries.next_is_free;
        if self.recheck_pending() && !alone {
            self.wait_for_recheck(call);
        } else if self.attempts_exhausted(&call) || alone || self.nodes.is_empty() {
            self.give_up_or_await_election(call, now);
        } else if call.leader_search.paused && self.view.usable > 0 {
            // The nodes are healthy but none of them leads: an election will produce a leader, possibly the previous
            // one.
            call.tried.clear();
            self.wait_for_leader(call, now);
        } else if out_of_rounds {
            self.give_up_or_await_election(call, now);
        } else {
            self.pause_for_round(call, hold, now);
        }
    }

    /// Returns whether the call should not rely on its attempts in flight, because none went to a usable node and
    /// another node may answer.
    fn should_retry_elsewhere(&self, call: &Call, now: Timestamp) -> bool {
        !self.may_be_answered(call) && self.choose(call, now).is_some_and(|index| self.nodes[index].may_answer())
    }

    /// Returns the time until the first held node may be asked again, limited to what is left of the time that a user
    /// can be made to wait.
    fn shortest_hold(&self, call: &Call, now: Timestamp) -> Option<Duration> {
        let holds = self.nodes.iter().filter(|node| node.usable()).filter_map(|node| node.held_until);
        let left = self.policy.retry_after_person.saturating_sub(call.retries.held_for);
        let shortest = holds.filter(|until| *until > now).min().map(|until| until.since(now).min(left));
        shortest.filter(|wait| !wait.is_zero())
    }

    /// Waits before every node may be tried again. Ends the call if its deadline comes first.
    pub(crate) fn pause_for_round(&mut self, mut call: Call, hold: Option<Duration>, now: Timestamp) {
        let backoff = self.backoff(&mut call);
        let hold = hold.unwrap_or_default();
        call.begin_round(hold);
        self.pause(call, hold.max(backoff), now);
    }

    fn pause(&mut self, call: Call, pause: Duration, now: Timestamp) {
        let until = now + pause;
        if until >= call.deadline && call.live.is_empty() {
            self.give_up(call, now);
        } else {
            self.wait(call, WaitingFor::Until(until));
        }
    }

    /// Returns the next back-off of this call: exponential, with jitter.
    pub(crate) fn backoff(&mut self, call: &mut Call) -> Duration {
        let most = call.next_backoff(&self.policy);
        self.random.between(most / 2, most)
    }

    /// Moves a call to another node if it may. The first move is free when that node is known to be healthy; every
    /// other move costs a token. A call without a token waits until other calls have succeeded.
    pub(crate) fn send_on(&mut self, mut call: Call, index: usize, why: AttemptReason, now: Timestamp) {
        if self.needs_room(&call, index) && !self.origin_has_room(self.nodes[index].origin) {
            self.wait_for_origin(call, self.nodes[index].origin, now);
            return;
        }
        if call.take_free_move(&self.nodes[index]) || self.budgets.retries.take() {
            call.retries.moved = true;
            self.counters.add(Counter::Move);
            self.record_move(&call, index, now);
            self.start_attempt(call, index, why, now);
            return;
        }
        if !std::mem::replace(&mut call.retries.budget_refused, true) {
            self.counters.add(Counter::BudgetRefused);
            self.record(now, JournalEvent::BudgetRefused { call: call.id });
        }
        if !call.live.is_empty() {
            // The outcome at its present node may provide another occasion for a rescue.
            call.retries.rescued = false;
            self.requeue(call);
            return;
        }
        let backoff = self.backoff(&mut call);
        if now + backoff >= call.deadline && self.nodes[index].may_answer() {
            // A call that has waited until its deadline is sent once even without a token.
            self.start_attempt(call, index, why, now);
        } else {
            self.pause(call, backoff, now);
        }
    }

    /// Sends the call to the node as soon as its origin has a free connection.
    pub(crate) fn start_or_queue(&mut self, call: Call, index: usize, why: AttemptReason, now: Timestamp) {
        if self.needs_room(&call, index) && !self.origin_has_room(self.nodes[index].origin) {
            self.wait_for_origin(call, self.nodes[index].origin, now);
        } else {
            self.start_attempt(call, index, why, now);
        }
    }

    fn record_move(&mut self, call: &Call, to: usize, now: Timestamp) {
        let (Some(reason), Some(last)) = (call.findings.last_reason, call.trace.last()) else { return };
        let from = self.attempts.get(&last.attempt).map(|attempt| attempt.node).or(call.tried.last().copied());
        let again = last.node == self.nodes[to].url;
        if again || from.is_some_and(|node| !self.takes_journal_line(node)) {
            return;
        }
        let event = JournalEvent::RequestMoved {
            call: call.id,
            from: Arc::clone(&last.node),
            to: Arc::clone(&self.nodes[to].url),
            reason,
            waited: now.since(call.submitted),
        };
        self.record(now, event);
    }

    pub(super) fn wait(&mut self, mut call: Call, waiting_for: WaitingFor) {
        call.waiting_for = Some(waiting_for);
        self.requeue(call);
    }

    /// Keeps the call, with a timer unless an attempt in flight will wake it.
    pub(crate) fn requeue(&mut self, call: Call) {
        if let Some(at) = call.due() {
            self.timers.set(at, Timer::Call(call.id));
        }
        self.calls.insert(call.id, call);
    }

    /// Handles a call whose wait is over or whose deadline has passed.
    pub(crate) fn call_is_due(&mut self, id: CallId, now: Timestamp) {
        let Some(mut call) = self.calls.remove(&id) else { return };
        let waited_for = call.waiting_for.take();
        if call.deadline <= now {
            self.give_up(call, now);
            return;
        }
        if let Some(WaitingFor::Repetition { node, .. }) = waited_for
            && let Some(index) = self.nodes.index_of(node)
            && !self.may_be_answered(&call)
            && self.nodes[index].usable()
        {
            self.start_or_queue(call, index, AttemptReason::AskedAgain, now);
            return;
        }
        self.go_on(call, now);
    }

    /// Ends a call that has no time left or no attempt that could answer it.
    pub(crate) fn give_up(&mut self, mut call: Call, now: Timestamp) {
        call.cancel_live_attempts();
        let mut result = call.failure(now);
        if result == CallResult::Failed(CallFailure::Unreachable) && self.is_withheld(&call) {
            result = CallResult::Failed(CallFailure::Withheld);
        }
        if let Some(required) = self.requirement(now)
            && matches!(
                result,
                CallResult::Failed(CallFailure::Unreachable | CallFailure::TimedOut | CallFailure::NoLeader)
            )
        {
            let node = Arc::clone(&self.nodes[required].url);
            result = CallResult::Failed(CallFailure::RequiredNode { node });
        }
        self.complete(call, result, now);
    }

    /// Returns whether the browser probably withholds the responses to this call: every attempt failed without one, but the
    /// nodes of two attempts have answered a health check or another call since. CORS does not concern the nodes on the page's
    /// own origin.
    fn is_withheld(&self, call: &Call) -> bool {
        let answers = |step: &TraceStep| {
            let ended = step.ended_after.map(|after| call.submitted + after);
            let node = self.nodes.iter().find(|node| node.url == step.node);
            !step.node.starts_with('/')
                && ended.zip(node).is_some_and(|(ended, node)| node.traffic.answered_since(ended))
        };
        call.ended_silently() && call.trace.iter().filter(|step| answers(step)).count() > 1
    }

    pub(crate) fn complete(&mut self, call: Call, result: CallResult, now: Timestamp) {
        if matches!(result, CallResult::Answered { .. }) {
            self.keep_losers(&call.live, now);
        } else {
            self.abandon(&call.live, now);
        }
        let waited = now.since(call.submitted);
        if matches!(result, CallResult::Failed(_)) && !call.is_trial {
            let event = JournalEvent::CallFailed { call: call.id, waited, attempts: call.attempts() };
            self.record(now, event);
        }
        let completion = Completion { result, trace: call.trace, waited };
        self.actions.push_back(Action::Complete { call: call.id, completion });
    }
}
