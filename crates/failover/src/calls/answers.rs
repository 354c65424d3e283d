//! Handles the end of an attempt: what its outcome means first for the node, then for the call.

use std::sync::Arc;

use super::attempts::Attempt;
use super::{Call, WaitingFor};
use crate::Failover;
use crate::call::{CallFailure, CallResult, Target};
use crate::ids::{AttemptId, NodeId};
use crate::journal::JournalEvent;
use crate::outcome::{FailureReason, Outcome, Reply, Verdict, verdict};
use crate::policy::QUORUM_CHECKS;
use crate::selection::Fitness;
use crate::snapshot::Counter;
use crate::stats::Class;
use crate::time::Timestamp;

/// The outcome of a request that ended without a complete response.
const SILENT: Outcome = Outcome::Failure { reason: FailureReason::Network };

/// The outcome of a repeated write that was answered 409 without a code of the contract.
const UNNAMED_CONFLICT: Outcome = Outcome::KeyInProgress { is_named: false };

impl Failover {
    pub(crate) fn attempt_ended(&mut self, id: AttemptId, reply: &Reply, now: Timestamp) {
        if *reply == Reply::Truncated {
            self.headers_came(id, now);
        }
        // An unknown attempt was given up already, so its answer comes too late to matter.
        let Some(mut attempt) = self.attempts.remove(&id) else { return };
        match (reply, attempt.transfer, self.nodes.index_of(attempt.node)) {
            // The node of a trial, or of a transfer that needed a copy, may be slower than the line.
            (Reply::Answer(_), Some(transfer), _) if attempt.is_trial || transfer.is_raced => {}
            (Reply::Answer(_), Some(transfer), _) => self.measure_line(&transfer, now),
            (Reply::Answer(_), None, _) => self.response_began(&attempt, now),
            (_, _, Some(index)) => self.nodes[index].echo.forget(),
            _ => {}
        }
        if let Reply::Answer(answer) = reply {
            self.network_works(now);
            self.restore_deadline(&attempt, now);
            attempt.is_served = (200..300).contains(&answer.status) && !answer.malformed;
            // The node may have forwarded a write, in which case the index is the leader's and not its own.
            if let Some(index) = self.nodes.index_of(attempt.node).filter(|_| attempt.class == Class::Read) {
                self.nodes[index].reported.has_applied(answer.raft_index);
                if answer.status == 404 && self.nodes[index].has_reported() {
                    // The answer may be that of a reverse proxy whose node is down.
                    self.confirm_soon(index, now);
                }
                self.recheck_quorum(index, now);
            }
            let for_leader = self.calls.get(&attempt.call).is_some_and(|call| call.spec.target == Target::Leader);
            if for_leader && (200..300).contains(&answer.status) {
                self.home.wrote(attempt.node);
            }
            if let Some(call) = self.calls.get_mut(&attempt.call) {
                call.election.met_failure |= answer.may_be_due_to_election();
            }
        }
        let is_repetition = self.calls.get(&attempt.call).is_some_and(Call::may_be_running);
        let outcome = if is_repetition { Outcome::of_repetition(reply) } else { Outcome::of(reply) };
        let waited_since = self.calls.get(&attempt.call).filter(|call| call.election.has_waited).map(|it| it.submitted);
        self.judge(id, attempt, &outcome, matches!(reply, Reply::Answer(_)), now);
        if outcome != Outcome::Delivered {
            self.watch_read(attempt.call, now);
        } else if attempt.class == Class::Read && !self.is_foreign(attempt.node) {
            self.release_stuck_reads(&attempt, waited_since, now);
        }
    }

    /// Applies the outcome of an attempt to its node and then to its call.
    pub(super) fn judge(&mut self, id: AttemptId, attempt: Attempt, outcome: &Outcome, answered: bool, now: Timestamp) {
        self.origins.request_returned(attempt.origin, id);
        // The call is removed first, because judging the node may start rescues, which are meant for the other calls.
        let call = if attempt.lost { None } else { self.calls.remove(&attempt.call) };
        self.request_returned(&attempt, now);
        let call = match call {
            Some(trial) if trial.is_trial => return self.conclude_trial(trial, id, &attempt, outcome, now),
            call => call,
        };
        if let Some(call) = &call {
            self.home.caller_waited(now.since(call.submitted));
        }
        // The request itself may cause the error. It counts against the node once another one has answered the same call.
        let is_open = self.nodes.len() > 1
            && call.as_ref().is_some_and(|call| {
                verdict(outcome, call.spec.replay) == Verdict::OneRetryElsewhere
                    || (call.spec.read && outcome.may_be_about_the_path())
            });
        // The browser may withhold the response to a wrong password. A health check shows whether the node is alive.
        let is_withheld =
            *outcome == SILENT && call.as_ref().is_some_and(|call| call.spec.sparing) && attempt.transfer.is_none();
        if let Some(index) = self.nodes.index_of(attempt.node).filter(|_| is_withheld) {
            self.confirm_soon(index, now);
        } else if !is_open {
            self.judge_node(&attempt, outcome, now);
        }
        let Some(mut call) = call else {
            if let Some((index, reason)) = self.nodes.index_of(attempt.node).zip(outcome.reason()) {
                self.change_node(index, now, |node, cx| node.failed_alone(reason, cx));
            }
            return;
        };
        if call.spec.target == Target::Leader && outcome.leaves_write_open() {
            self.home.left_write_open(attempt.node);
        }
        if *outcome == SILENT && attempt.transfer.is_some() {
            call.findings.broke_off = true;
        }
        let error = if is_open { outcome.reason() } else { outcome.unexplained_refusal().filter(|_| call.spec.read) };
        if call.election.has_waited {
            // Until the election ended, no node could have done better.
        } else if let Some(reason) = error {
            call.open_errors.entry(attempt.node).or_insert((attempt, reason));
        } else if *outcome == Outcome::Delivered {
            self.blame_errors(&call, attempt.node, now);
        }
        if *outcome == Outcome::Delivered && !call.election.has_waited {
            self.confirm_suspicions(&call, attempt.node, now);
        }
        let url = call
            .trace
            .iter()
            .find(|step| step.attempt == id)
            .map_or_else(|| Arc::from(""), |step| Arc::clone(&step.node));
        let ours = !self.is_foreign(attempt.node);
        call.attempt_ended(id, &url, outcome, answered && ours, now);
        if let Some(reason) = outcome.reason().filter(|_| *outcome != Outcome::Stale)
            && self.takes_journal_line(attempt.node)
        {
            let waited = now.since(attempt.started);
            self.record(now, JournalEvent::AttemptFailed { call: call.id, node: url, reason, waited });
        }
        self.follow_verdict(call, id, attempt.node, outcome, now);
    }

    /// Continues the call as the table of outcomes prescribes.
    fn follow_verdict(&mut self, mut call: Call, id: AttemptId, node: NodeId, outcome: &Outcome, now: Timestamp) {
        match verdict(outcome, call.spec.replay) {
            // The request was sent before the node turned out to belong to another cluster, so its data is not what
            // the caller wants.
            Verdict::Return if call.spec.read && self.is_foreign(node) => {
                call.retries.next_is_free = true;
                self.go_on(call, now);
            }
            // The node has lost its quorum since the request was sent. Its answer is kept in case no better one follows.
            // After an election, it is rather the reports that are outdated.
            Verdict::Return
                if call.spec.read
                    && !call.election.has_waited
                    && self.may_be_outdated(node)
                    && self.has_node_with_quorum(&call, now) =>
            {
                call.retries.next_is_free = true;
                self.go_on(call, now);
            }
            Verdict::Return => self.answer(call, id, now),
            Verdict::OutcomeUnknown => {
                let result = call.failure(now);
                self.complete(call, result, now);
            }
            Verdict::CannotBeSent(what) => {
                self.complete(call, CallResult::Failed(CallFailure::Unsendable(what)), now);
            }
            Verdict::AskAgain if *outcome == UNNAMED_CONFLICT && call.times_asked_again() >= self.policy.conflicts => {
                let result = call.failure(now);
                self.complete(call, result, now);
            }
            Verdict::AskAgain => {
                let at = now + self.backoff(&mut call);
                self.wait(call, WaitingFor::Repetition { at, node });
            }
            // The next poll decides where it is sent.
            _ if call.election.has_waited && call.live.is_empty() && *outcome != Outcome::Stale => {
                self.give_up_or_await_election(call, now);
            }
            _ if call.election.has_waited && *outcome != Outcome::Stale => self.requeue(call),
            Verdict::FindLeader => self.find_leader(call, node, outcome, now),
            Verdict::OneRetryElsewhere => self.follow_error(call, node, now),
            // The request named no read index and the node still reports that it is behind: this answer is final.
            Verdict::NextNode
                if *outcome == Outcome::Stale && call.findings.ignore_read_index && call.live.is_empty() =>
            {
                self.answer(call, id, now);
            }
            // Another round would bring the same answer.
            Verdict::NextNode
                if call.spec.read
                    && outcome.may_be_about_the_path()
                    && call.live.is_empty()
                    && self.choose(&call, now).is_none() =>
            {
                let result = call.failure(now);
                self.complete(call, result, now);
            }
            Verdict::NextNode if call.spec.target == Target::Leader && outcome.is_not_passed_on() => {
                self.leader_not_reached(call, node, now);
            }
            Verdict::NextNode => self.go_on(call, now),
        }
    }

    fn has_node_with_quorum(&self, call: &Call, now: Timestamp) -> bool {
        self.choose(call, now).is_some_and(|index| self.fitness(index, call, now) < Fitness::NoQuorum)
    }

    /// Checks a node that is being read if its word about the quorum is old. Nothing in a response shows that the node has
    /// been cut off from its peers.
    fn recheck_quorum(&mut self, index: usize, now: Timestamp) {
        let node = &self.nodes[index];
        let reports_quorum = node.reported.health.as_ref().is_some_and(|health| health.quorum.is_some());
        if reports_quorum && !node.probes.checked_within(self.policy.health_check_interval / QUORUM_CHECKS, now) {
            self.ask_for_probe(index, now);
        }
    }

    /// Completes the call with the answer of this attempt.
    fn answer(&mut self, call: Call, id: AttemptId, now: Timestamp) {
        self.budgets.call_answered(call.attempts() == 1);
        if call.hedge == Some(id) {
            self.counters.add(Counter::HedgeWon);
        }
        self.complete(call, CallResult::Answered { attempt: id }, now);
    }

    /// Records that an attempt is no longer in flight to its node.
    fn request_returned(&mut self, attempt: &Attempt, now: Timestamp) {
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.change_node(index, now, |node, _| node.traffic.returned());
            self.refresh_waiting(index, attempt.started);
        }
    }

    /// Records that the requests which failed at other nodes were not at fault, because `served_by` has answered the same
    /// call.
    fn confirm_suspicions(&mut self, call: &Call, served_by: NodeId, now: Timestamp) {
        for (url, reason) in call.trace.iter().filter_map(|step| Some((&step.node, step.reason?))) {
            if let Some(index) = self.nodes.iter().position(|node| node.url == *url && node.id != served_by) {
                self.change_node(index, now, |node, cx| node.failed_alone(reason, cx));
            }
        }
    }

    /// Applies the outcome of a request to its node.
    pub(super) fn judge_node(&mut self, attempt: &Attempt, outcome: &Outcome, now: Timestamp) {
        let Some(index) = self.nodes.index_of(attempt.node) else { return };
        // The time that a body takes is that of the line, and so is a wait behind another one.
        let began = attempt.transfer.filter(|transfer| !transfer.is_raced).map_or(now, |transfer| transfer.began);
        let took = began.since(attempt.started);
        let is_atypical = attempt.slow || attempt.transfer.is_some_and(|transfer| transfer.has_queued);
        let blame = !self.local_fault.explains(outcome, attempt.started) && self.may_blame(attempt.node, outcome, now);
        // The fault may be the leader's. A health check decides whether it is this node's.
        let not_passed_on = attempt.class == Class::Write && outcome.is_not_passed_on();
        self.change_node(index, now, |node, cx| {
            if *outcome == Outcome::Delivered {
                node.stats.request_took(attempt.class, is_atypical, took, now, cx.policy);
            }
            if !blame || !attempt.is_of_epoch(node.health.epoch) {
                return;
            }
            let stale = cx.policy.generations && node.health.is_of_older_generation(attempt.started);
            if outcome.is_failure() && stale {
                return;
            }
            // As with silence, a node that answers other requests is not dead, whatever happened to this one. Without
            // a quorum every write times out while reads succeed.
            let timed_out = *outcome == Outcome::Failure { reason: FailureReason::TimedOut };
            if not_passed_on
                || timed_out
                    && !attempt.is_trial
                    && attempt.transfer.is_none()
                    && (node.traffic.answered_since(attempt.started) || node.reported.explains_silence(attempt.class))
            {
                node.request_counts_against_it(cx);
            } else {
                node.request_ended(attempt.started, outcome, attempt.is_served, cx);
                // A browser withholds a whole response or none of it, and no response to a read that it has shown before.
                if outcome.is_failure() && (attempt.transfer.is_some() || attempt.is_trial) {
                    node.doubt_service();
                }
            }
        });
        self.refresh_waiting(index, attempt.started);
        if not_passed_on || outcome.may_be_a_proxys() {
            self.confirm_soon(index, now);
        }
        if outcome.is_failure() {
            self.judge_success_rate(index, now);
        } else if self.nodes[index].tally.has_proved_itself(&self.policy) {
            self.trust_again(index, now);
        }
        if *outcome == Outcome::Delivered && attempt.class == Class::Read {
            self.judge_slowness(now);
        }
    }

    /// Returns whether the journal accepts another line about failed requests to this node.
    pub(super) fn takes_journal_line(&mut self, node: NodeId) -> bool {
        self.nodes.index_of(node).is_none_or(|index| self.nodes[index].take_journal_line())
    }
}
