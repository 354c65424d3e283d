//! What the results of attempts, including trial reads, mean for their node.

use std::time::Duration;

use super::Node;
use crate::health::Context;
use crate::outcome::{FailureReason, Outcome};
use crate::time::Timestamp;
use crate::trial_state::TrialReason;

impl Node {
    /// Handles the end of an attempt of the current epoch that began at `began`. `is_served` means that the answer is a
    /// valid 2xx, and not a refusal, which a proxy or a filter can give for a node that serves nothing.
    pub fn apply_attempt_outcome(
        &mut self,
        began: Timestamp,
        outcome: &Outcome,
        is_served: bool,
        cx: &mut Context<'_>,
    ) {
        if is_served {
            self.trials.clear_blame();
        }

        match outcome {
            Outcome::Delivered | Outcome::KeyInProgress { .. } => self.attempt_succeeded(began, cx),
            Outcome::Redirected { status } => self.attempt_got_error(FailureReason::Status(*status), cx),
            Outcome::Error { reason } => self.attempt_got_error(*reason, cx),
            Outcome::Failure { reason } => self.attempt_failed(*reason, cx),

            // These outcomes say nothing for or against the node's health.
            Outcome::Unsendable(_) => {}
            Outcome::NotLeader { .. } => self.reported.deny_leadership(),
            Outcome::Stale => self.reported.mark_stale(cx.now + cx.policy.stale_hold),
            Outcome::Throttled { asked } | Outcome::Draining { asked, .. } => self.attempt_refused(outcome, *asked, cx),
        }
    }

    /// Handles an attempt that has gone unanswered for too long.
    pub fn fell_silent(&mut self, cx: &mut Context<'_>) {
        self.transition(|health| health.fell_silent(FailureReason::Silent, cx));
        self.blame_if_unusable();
    }

    /// Handles an attempt that was aborted, which says nothing about the node.
    pub fn attempt_aborted(&mut self, is_trial: bool, now: Timestamp) {
        self.traffic.attempt_ended();

        if self.traffic.pending == 0 && !self.probes.is_pending() {
            self.time_to_first_byte.request_aborted(now);
        }
        if is_trial {
            self.trials.end();
        }
    }

    /// Counts a failed attempt in the node's statistics, without changing its state. Retries on it are no longer free.
    pub fn count_failure(&mut self, cx: &Context<'_>) {
        self.traffic.set_latest_result(false);
        self.stats.count_result(false, cx.now);
        self.success_rate.attempt_ended(false, cx.now, cx.policy);
    }

    /// Records that a failure was this node's own, because another node has answered the same call.
    pub fn confirm_failure(&mut self, reason: FailureReason, cx: &Context<'_>) {
        // These say that the node is behind, or that this client asks too much.
        if matches!(reason, FailureReason::Status(425 | 429)) {
            return;
        }

        if reason == FailureReason::Network {
            self.health.confirm_suspicion();
            self.blame_if_unusable();
        }
        self.schedule_trial_after_error(cx);
    }

    /// Blames the node for a call that has just failed, if it is unusable now: see [`crate::trial_state`].
    pub fn blame_if_unusable(&mut self) {
        if !self.state().usable() {
            self.trials.blame_for_call();
        }
    }

    /// Returns whether a trial read should be sent to the node now.
    pub fn is_trial_due(&self, now: Timestamp) -> bool {
        let is_wanted = self.trials.is_due() || (self.is_usable() && self.success_rate.is_trial_due(now));
        is_wanted && !self.throttle.is_active(now) && !self.identity.is_foreign()
    }

    pub fn trial_began(&mut self, cx: &Context<'_>) {
        self.trials.begin();
        self.success_rate.trial_began(cx.now, cx.policy);
    }

    /// Handles the end of a trial read, after its outcome was applied like that of any attempt.
    pub fn trial_ended(&mut self, is_served: bool, got_error: bool, cx: &mut Context<'_>) {
        let Some(trial_reason) = self.trials.end() else { return };

        match trial_reason {
            TrialReason::ProbeFailed(reason) if is_served => {
                if !self.last_probe_succeeded() {
                    self.trials.overrule_probe_failure(reason);
                    self.transition(|health| health.served_despite_failed_probe(cx.now));
                }
            }
            TrialReason::ProbeFailed(reason) => {
                // The failed probe was ignored until now, because the node used to serve.
                if self.trials.overruled_probe_failure().is_some() {
                    self.transition(|health| health.probe_failed(reason, cx));
                }
                self.trials.blame_for_call();
            }
            TrialReason::CallsFailed if got_error => self.schedule_trial_after_error(cx),
            TrialReason::CallsFailed => {}
        }
    }

    /// Returns whether the node becomes usable only by serving a call: see [`crate::trial_state`].
    pub(super) fn needs_trial(&self, cx: &Context<'_>) -> bool {
        !self.state().usable() && self.trials.is_blamed_for_call() && cx.trials_enabled
    }

    fn attempt_succeeded(&mut self, began: Timestamp, cx: &mut Context<'_>) {
        self.traffic.record_success(cx.now);
        if self.needs_trial(cx) {
            return;
        }

        self.traffic.set_latest_result(true);
        self.stats.count_result(true, cx.now);
        self.success_rate.attempt_ended(true, cx.now, cx.policy);

        self.reported.clear_stale();
        self.throttle.end_if_older_than(began);
        self.health.reset_error_counts();
        self.transition(|health| health.succeeded(began, cx));
    }

    fn attempt_got_error(&mut self, reason: FailureReason, cx: &mut Context<'_>) {
        self.count_failure(cx);
        self.transition(|health| health.attempt_got_error(reason, cx));
        if self.last_probe_succeeded() {
            self.health.note_answer();
        }
        self.blame_if_unusable();
    }

    fn attempt_failed(&mut self, reason: FailureReason, cx: &mut Context<'_>) {
        self.count_failure(cx);
        self.transition(|health| health.attempt_failed(reason, cx));

        // The request itself may cause a network error, so that one has to wait for `confirm_failure`.
        if reason != FailureReason::Network {
            self.blame_if_unusable();
        }
    }

    /// Handles a 429 or a 503.
    fn attempt_refused(&mut self, outcome: &Outcome, retry_after: Option<Duration>, cx: &mut Context<'_>) {
        self.traffic.set_latest_result(false);

        let had_given_reason = self.throttle.is_active(cx.now) && !self.throttle.is_unexplained(cx.now);
        self.begin_throttle(retry_after, cx);
        if !had_given_reason && retry_after.is_none() && outcome.may_be_refusal_by_proxy() {
            self.throttle.mark_unexplained();
        }
    }

    /// Makes a trial due at a node that is still used after an error. Otherwise a page that calls it rarely would take
    /// minutes to find that it serves nothing.
    fn schedule_trial_after_error(&mut self, cx: &Context<'_>) {
        let is_in_use = self.is_usable() && !self.success_rate.is_ejected();
        if cx.trials_enabled && is_in_use && self.traffic.latest_succeeded == Some(false) {
            self.trials.schedule(TrialReason::CallsFailed);
        }
    }
}
