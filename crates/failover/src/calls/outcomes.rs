//! Handles the end of an attempt: what its outcome means first for the node, then for the call.

use super::attempts::Attempt;
use super::{Call, WaitingFor};
use crate::Failover;
use crate::call::{CallFailure, CallResult, Target};
use crate::health::Context;
use crate::ids::{AttemptId, NodeId};
use crate::journal::JournalEvent;
use crate::node::Node;
use crate::outcome::{Answer, FailureReason, Outcome, Reply, Verdict, verdict};
use crate::policy::QUORUM_PROBE_FACTOR;
use crate::selection::Suitability;
use crate::snapshot::Counter;
use crate::stats::Class;
use crate::time::Timestamp;

/// The outcome of an attempt that ended without a complete response.
const NETWORK_ERROR: Outcome = Outcome::Failure { reason: FailureReason::Network };

/// The outcome of a repeated write that was answered 409 without an error code of the contract.
const UNEXPLAINED_CONFLICT: Outcome = Outcome::KeyInProgress { is_named: false };

impl Failover {
    /// Handles the driver's report that an attempt has ended, with a response or with a network error.
    pub(crate) fn attempt_ended(&mut self, id: AttemptId, reply: &Reply, now: Timestamp) {
        if *reply == Reply::Truncated {
            self.headers_arrived(id, now);
        }

        // An unknown attempt was aborted already, so its answer comes too late to matter.
        let Some(mut attempt) = self.attempts.remove(&id) else { return };

        if let Reply::Answer(answer) = reply {
            attempt.got_valid_2xx = answer.is_2xx() && !answer.malformed;
            self.learn_from_answer(&attempt, answer, now);
        } else if let Some(index) = self.nodes.index_of(attempt.node) {
            self.nodes[index].time_to_first_byte.reset();
        }

        let call = self.calls.get(&attempt.call);
        let is_repeated_write = call.is_some_and(Call::may_be_running);
        let outcome = if is_repeated_write { Outcome::of_repeated_write(reply) } else { Outcome::of(reply) };
        let election_wait_began = call.and_then(Call::election_wait_began);

        let has_answer = matches!(reply, Reply::Answer(_));
        self.apply_outcome(id, attempt, &outcome, has_answer, now);

        if outcome != Outcome::Delivered {
            self.watch_read_for_election(attempt.call, now);
        } else if attempt.class == Class::Read && !self.is_foreign(attempt.node) {
            self.release_stuck_reads(&attempt, election_wait_began, now);
        }
    }

    /// Records what a complete response shows about the link, the node and the leader, whatever its status.
    fn learn_from_answer(&mut self, attempt: &Attempt, answer: &Answer, now: Timestamp) {
        match attempt.transfer {
            None => self.measure_first_byte(attempt, now),
            // The node of a trial or of a stalled body may be slower than the link.
            Some(transfer) if attempt.is_trial || transfer.is_stalled => {}
            Some(transfer) => self.measure_bandwidth(&transfer, now),
        }
        self.clear_local_fault(now);
        self.restore_deadline(attempt, now);

        // Only reads count here: the node may have forwarded a write, and then returns the leader's log index.
        if attempt.class == Class::Read
            && let Some(index) = self.nodes.index_of(attempt.node)
        {
            self.nodes[index].reported.record_applied(answer.raft_index);
            if answer.status == 404 && self.nodes[index].has_reported() {
                // The answer may be that of a reverse proxy whose node is down.
                self.probe_soon(index, now);
            }
            self.probe_for_quorum(index, now);
        }

        let Some(call) = self.calls.get_mut(&attempt.call) else { return };
        call.election.saw_unexplained_error |= answer.may_be_due_to_election();
        if call.spec.target == Target::Leader && answer.is_2xx() {
            match attempt.class {
                Class::Write => self.leadership.write_confirmed(attempt.node),
                Class::Read => self.note_read_for_leader(attempt.node, now),
            }
        }
    }

    /// Probes a node that is being read if its last report of a quorum is old. Nothing in a response shows that the node
    /// has been cut off from its peers.
    fn probe_for_quorum(&mut self, index: usize, now: Timestamp) {
        let node = &self.nodes[index];
        let reports_quorum = node.reported.health.as_ref().is_some_and(|health| health.quorum.is_some());
        let interval = self.policy.health_check_interval / QUORUM_PROBE_FACTOR;

        if reports_quorum && !node.probes.ended_within(interval, now) {
            self.probe_now(index, now);
        }
    }

    /// Applies the outcome of an attempt to its node and then to its call. `has_answer` means that a complete response
    /// has arrived.
    pub(super) fn apply_outcome(
        &mut self,
        id: AttemptId,
        attempt: Attempt,
        outcome: &Outcome,
        has_answer: bool,
        now: Timestamp,
    ) {
        // The call is removed first, because a change of the node may start rescues, which are meant for the other calls.
        let call = if attempt.is_superseded { None } else { self.calls.remove(&attempt.call) };

        self.connections.attempt_ended(attempt.limited_origin, id);
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.change_node(index, now, |node, _| node.traffic.attempt_ended());
            self.replace_oldest_unanswered(index, attempt.started);
        }

        let Some(mut call) = call else {
            self.apply_superseded_outcome(&attempt, outcome, now);
            return;
        };
        if call.is_trial {
            self.conclude_trial(call, id, &attempt, outcome, now);
            return;
        }

        self.current_node.note_caller_wait(now.since(call.submitted));
        self.attribute_outcome(&mut call, &attempt, outcome, now);

        if call.spec.target == Target::Leader && attempt.class == Class::Write && outcome.leaves_write_unconfirmed() {
            self.leadership.write_unconfirmed(attempt.node, outcome, call.may_run_twice());
        }
        if *outcome == NETWORK_ERROR && attempt.transfer.is_some() {
            call.findings.was_truncated = true;
        }

        let url = call.url_of(id);
        call.attempt_ended(id, &url, outcome, has_answer && !self.is_foreign(attempt.node), now);
        if let Some(reason) = outcome.reason()
            && *outcome != Outcome::Stale
        {
            let waited = now.since(attempt.started);
            let event = JournalEvent::AttemptFailed { call: call.id, node: url, reason, waited };
            self.record_within_limit(attempt.node, now, event);
        }

        self.apply_verdict(call, id, attempt.node, outcome, now);
    }

    /// Applies the outcome of an attempt whose call another node has answered. A failure was therefore not caused by the
    /// request.
    fn apply_superseded_outcome(&mut self, attempt: &Attempt, outcome: &Outcome, now: Timestamp) {
        self.apply_outcome_to_node(attempt, outcome, now);

        if let Some(index) = self.nodes.index_of(attempt.node)
            && let Some(reason) = outcome.reason()
        {
            self.change_node(index, now, |node, cx| node.confirm_failure(reason, cx));
        }
    }

    /// Counts an outcome for or against its node. An error that the request itself may have caused is set aside, and
    /// counts only once another node has served the same call.
    ///
    /// This is the first of three filters. `apply_outcome_to_node` leaves out faults of the user's network, and
    /// `update_health` what newer evidence has overtaken.
    fn attribute_outcome(&mut self, call: &mut Call, attempt: &Attempt, outcome: &Outcome, now: Timestamp) {
        let is_error = verdict(outcome, call.spec.replay) == Verdict::OneRetryElsewhere;
        let is_wrong_path = call.spec.read && outcome.may_be_about_the_path();
        let may_be_caused_by_request = self.nodes.len() > 1 && (is_error || is_wrong_path);

        // The browser may withhold the response to a wrong password. A probe shows whether the node is alive.
        let may_be_withheld = *outcome == NETWORK_ERROR && call.spec.sparing && attempt.transfer.is_none();
        if may_be_withheld && let Some(index) = self.nodes.index_of(attempt.node) {
            self.probe_soon(index, now);
        } else if !may_be_caused_by_request {
            self.apply_outcome_to_node(attempt, outcome, now);
        }

        if call.election.has_waited {
            // Until the election ended, no node could have done better.
            return;
        }

        if *outcome == Outcome::Delivered {
            self.count_errors_against_nodes(call, attempt.node, now);
            self.confirm_failures(call, attempt.node, now);
            return;
        }

        let error = if may_be_caused_by_request {
            outcome.reason()
        } else if call.spec.read {
            outcome.unexplained_refusal()
        } else {
            None
        };
        if let Some(reason) = error {
            call.unattributed_errors.entry(attempt.node).or_insert((*attempt, reason));
        }
    }

    /// Records that the request was not at fault where it failed, because `served_by` has answered it.
    fn confirm_failures(&mut self, call: &Call, served_by: NodeId, now: Timestamp) {
        for step in &call.trace {
            if let Some(reason) = step.reason
                && let Some(index) = self.nodes.iter().position(|node| node.url == step.node && node.id != served_by)
            {
                self.change_node(index, now, |node, cx| node.confirm_failure(reason, cx));
            }
        }
    }

    /// Updates the latency, the state and the success rate of the node of an attempt.
    pub(super) fn apply_outcome_to_node(&mut self, attempt: &Attempt, outcome: &Outcome, now: Timestamp) {
        let Some(index) = self.nodes.index_of(attempt.node) else { return };

        let is_attributable_to_node = self.screen_for_local_fault(attempt.node, outcome, attempt.started, now);
        self.change_node(index, now, |node, cx| {
            if *outcome == Outcome::Delivered {
                record_latency(node, attempt, cx);
            }
            if is_attributable_to_node {
                update_health(node, attempt, outcome, cx);
            }
        });
        self.replace_oldest_unanswered(index, attempt.started);

        if is_unforwarded_write(attempt, outcome) || outcome.may_be_refusal_by_proxy() {
            self.probe_soon(index, now);
        }

        if outcome.is_failure() {
            self.eject_if_outlier(index, now);
        } else if self.nodes[index].success_rate.has_passed_trials(&self.policy) {
            self.readmit(index, now);
        }

        if *outcome == Outcome::Delivered && attempt.class == Class::Read {
            self.evaluate_slowness(now);
        }
    }

    /// Continues the call as the table of outcomes in the crate's documentation prescribes.
    fn apply_verdict(&mut self, call: Call, id: AttemptId, node: NodeId, outcome: &Outcome, now: Timestamp) {
        let is_awaiting_election = call.election.has_waited && *outcome != Outcome::Stale;

        match verdict(outcome, call.spec.replay) {
            Verdict::Return => self.accept_answer(call, id, node, now),
            Verdict::OutcomeUnknown => self.complete_with_fallback(call, now),
            Verdict::CannotBeSent(what) => self.complete(call, CallResult::Failed(CallFailure::Unsendable(what)), now),
            Verdict::AskAgain => self.ask_again_later(call, node, outcome, now),

            // During an election, `calls::election` decides when and where the read is sent again.
            _ if is_awaiting_election && call.in_flight.is_empty() => self.give_up_or_await_election(call, now),
            _ if is_awaiting_election => self.put_back_call(call),

            Verdict::FindLeader => self.find_leader(call, node, outcome, now),
            Verdict::OneRetryElsewhere => self.handle_error_response(call, node, now),
            Verdict::NextNode => self.try_next_node(call, id, node, outcome, now),
        }
    }

    /// Returns the answer of `node` to the caller, unless another node can give a better one.
    fn accept_answer(&mut self, mut call: Call, id: AttemptId, node: NodeId, now: Timestamp) {
        if self.should_read_elsewhere(&call, node, now) {
            call.retries.next_is_free = true;
            self.advance(call, now);
        } else {
            self.complete_with_answer(call, id, now);
        }
    }

    /// Returns whether something has become known about `node` since a read was sent that makes its answer doubtful.
    fn should_read_elsewhere(&self, call: &Call, node: NodeId, now: Timestamp) -> bool {
        if !call.spec.read {
            return false;
        }

        // The data of another cluster is not what the caller wants.
        if self.is_foreign(node) {
            return true;
        }

        // Right after an election, a report of a missing quorum is more likely to be outdated than the answer.
        if call.election.has_waited || !self.may_be_outdated(node) {
            return false;
        }

        // The node has lost its quorum. Its answer is kept in case no better one follows.
        let Some(next) = self.choose_node(call, now) else { return false };
        self.suitability(next, call, now) < Suitability::NoQuorum
    }

    /// Repeats a write at the same node after a backoff, because a request with its idempotency key is still running.
    fn ask_again_later(&mut self, mut call: Call, node: NodeId, outcome: &Outcome, now: Timestamp) {
        if *outcome == UNEXPLAINED_CONFLICT && call.times_asked_again() >= self.policy.conflicts {
            self.complete_with_fallback(call, now);
            return;
        }

        let at = now + self.draw_backoff(&mut call);
        self.wait(call, WaitingFor::Repetition { at, node });
    }

    /// Continues a call that `node` could not serve, unless no other node would do better.
    fn try_next_node(&mut self, call: Call, id: AttemptId, node: NodeId, outcome: &Outcome, now: Timestamp) {
        let was_last_attempt = call.in_flight.is_empty();

        // The request named no read index and the node still reports that it is behind, so this answer is final.
        if was_last_attempt && *outcome == Outcome::Stale && call.findings.ignore_read_index {
            self.complete_with_answer(call, id, now);
            return;
        }

        // If no node knows the path, another round would bring the same answer.
        let is_wrong_path = call.spec.read && outcome.may_be_about_the_path();
        if was_last_attempt && is_wrong_path && self.choose_node(&call, now).is_none() {
            self.complete_with_fallback(call, now);
            return;
        }

        if call.spec.target == Target::Leader && outcome.is_not_forwarded() {
            self.leader_not_reached(call, node, now);
            return;
        }

        self.advance(call, now);
    }

    fn complete_with_answer(&mut self, call: Call, id: AttemptId, now: Timestamp) {
        let was_first_attempt = call.attempt_count() == 1;
        self.budgets.call_answered(was_first_attempt);
        if call.hedge == Some(id) {
            self.counters.add(Counter::HedgeWon);
        }

        self.complete(call, CallResult::Answered { attempt: id }, now);
    }
}

fn record_latency(node: &mut Node, attempt: &Attempt, cx: &Context<'_>) {
    // The time that a body takes is due to the link, unless it has stalled. So is a wait behind a download.
    let answered_at = match attempt.transfer {
        Some(transfer) if !transfer.is_stalled => transfer.began,
        _ => cx.now,
    };
    let was_queued = attempt.transfer.is_some_and(|transfer| transfer.was_queued);
    let is_atypical = attempt.is_slow_endpoint || attempt.is_background || was_queued;

    node.stats.record_latency(attempt.class, is_atypical, answered_at.since(attempt.started), cx.now, cx.policy);
}

/// Applies the outcome of an attempt to the state of its node, unless newer evidence has overtaken it.
fn update_health(node: &mut Node, attempt: &Attempt, outcome: &Outcome, cx: &mut Context<'_>) {
    if !attempt.is_of_epoch(node.health.epoch) {
        return;
    }
    if outcome.is_failure() && cx.policy.generations && node.health.is_of_older_generation(attempt.started) {
        return;
    }

    let is_harmless_timeout = *outcome == Outcome::Failure { reason: FailureReason::TimedOut }
        && !attempt.is_trial
        && attempt.transfer.is_none()
        && node.is_silence_harmless(attempt.started, attempt.class);
    if is_harmless_timeout || is_unforwarded_write(attempt, outcome) {
        node.count_failure(cx);
        return;
    }

    node.apply_attempt_outcome(attempt.started, outcome, attempt.got_valid_2xx, cx);

    // A network error has changed the node's state, but has not blamed it yet: it may be a response that the browser
    // withholds for lack of CORS headers. That is ruled out once a body has begun, and for a trial, which repeats an
    // ordinary read.
    if outcome.is_failure() && (attempt.transfer.is_some() || attempt.is_trial) {
        node.blame_if_unusable();
    }
}

/// Returns whether the node did not forward a write to the leader. The fault may be the leader's, so it takes a probe to
/// decide whether it is this node's.
fn is_unforwarded_write(attempt: &Attempt, outcome: &Outcome) -> bool {
    attempt.class == Class::Write && outcome.is_not_forwarded()
}
