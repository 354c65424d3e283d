//! The state of one node, and its transitions (the crate's documentation has a diagram). It works like a circuit breaker.
//!
//! Each transition returns when the node is to be probed next. Its caller passes in what the transition depends on:
//! the time, the policy and the source of randomness.

use std::hash::{Hash, Hasher};

use super::outcome::FailureReason;
use super::policy::Policy;
use super::probe_schedule::NextProbe;
use super::random::Random;
use super::state::NodeState;
use super::time::{Timestamp, exponential_backoff};

/// The inputs of every transition.
#[derive(Debug)]
pub(crate) struct Context<'a> {
    pub now: Timestamp,
    pub policy: &'a Policy,
    pub random: &'a mut Random,
    /// Whether the driver sends trial reads.
    pub trials_enabled: bool,
}

/// A [`NodeState`] together with the data that exists only in that state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Unknown,
    Healthy,
    /// `probation_until` is set if the node was recovering when it became suspect.
    Suspect {
        probation_until: Option<Timestamp>,
    },
    Failed,
    Probing {
        successes: u32,
    },
    /// The node is on probation: it is usable, but counts as healthy only if it does not fail before this time.
    Recovering {
        probation_until: Timestamp,
    },
}

/// A time that influences no decision, and is therefore left out of the hash of the state.
#[derive(Debug)]
struct DisplayOnly(Timestamp);

impl Hash for DisplayOnly {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// The state of one node, and the data that its next transition depends on.
#[derive(Debug, Hash)]
pub(crate) struct Health {
    phase: Phase,
    /// When the node entered its present state. The probes of a failed node do not begin a new period.
    pub since: Timestamp,
    /// When the node last ceased to be usable. Its later changes between unusable states do not move this.
    unusable_since: DisplayOnly,
    /// Why the node is not healthy.
    pub reason: Option<FailureReason>,
    /// Grows whenever the node fails. Attempts of an older epoch no longer affect the node's state.
    pub epoch: u32,
    /// When the attempt or probe began whose success last cleared a suspicion. This is the beginning of the
    /// current *generation*: a failure of anything sent earlier says nothing about the node's present state.
    generation_began: Option<Timestamp>,
    /// How often the node has failed again since it was last healthy. Each time doubles the pause before its next probe.
    repeated_failures: u32,
    /// The number of recoveries that did not last. Each doubles the next probation.
    relapses: u32,
    /// When the node last became healthy after a failure.
    recovered_at: Option<Timestamp>,
    consecutive_errors: u32,
    /// The number of probes that succeeded after failed attempts, with no successful attempt in between.
    contradictions: u32,
    /// Another node has answered the call that led to the present suspicion.
    is_suspicion_confirmed: bool,
    /// The node is suspect and has passed a probe, but needs a trial. For a failed node, `Phase::Probing` records that.
    is_half_open_suspect: bool,
    /// See [`Self::passes_only_probes`].
    passes_only_probes: bool,
}

impl Health {
    pub fn new(now: Timestamp) -> Self {
        Self {
            phase: Phase::Unknown,
            since: now,
            unusable_since: DisplayOnly(now),
            reason: None,
            epoch: 0,
            generation_began: None,
            repeated_failures: 0,
            relapses: 0,
            recovered_at: None,
            consecutive_errors: 0,
            contradictions: 0,
            is_suspicion_confirmed: false,
            is_half_open_suspect: false,
            passes_only_probes: false,
        }
    }

    pub fn state(&self) -> NodeState {
        match self.phase {
            Phase::Unknown => NodeState::Unknown,
            Phase::Healthy => NodeState::Healthy,
            Phase::Suspect { .. } => NodeState::Suspect,
            Phase::Failed => NodeState::Failed,
            Phase::Probing { .. } => NodeState::Probing,
            Phase::Recovering { .. } => NodeState::Recovering,
        }
    }

    /// Returns since when the node has not been usable or, if it is, since when it has been in its state.
    pub fn displayed_since(&self) -> Timestamp {
        if self.state().usable() { self.since } else { self.unusable_since.0 }
    }

    /// Returns when the probation of a recovering node ends.
    pub fn probation_until(&self) -> Option<Timestamp> {
        match self.phase {
            Phase::Recovering { probation_until } => Some(probation_until),
            _ => None,
        }
    }

    /// Returns whether the node is not usable yet, but has answered once since it failed or was suspected. In an outage, it
    /// is the most likely node to recover.
    pub fn is_half_open(&self) -> bool {
        self.is_half_open_suspect || matches!(self.phase, Phase::Probing { successes } if successes > 0)
    }

    /// Returns whether the node is not usable, although it has answered since and its last probe has succeeded. Unlike being
    /// half-open, that outlasts a failed trial.
    pub fn passes_only_probes(&self) -> bool {
        self.passes_only_probes
    }

    /// Records that a node whose last probe has succeeded has answered a call with an error. If that has failed it, its next probe
    /// may be many seconds away.
    pub fn note_answer(&mut self) {
        self.passes_only_probes |= self.state().is_down();
    }

    /// Returns whether an attempt or probe that began at `started` was sent before the one that last proved the node
    /// healthy.
    pub fn is_of_older_generation(&self, started: Timestamp) -> bool {
        self.generation_began.is_some_and(|began| started < began)
    }

    /// Handles the success of an attempt or probe of the current epoch that began at `began`.
    pub fn succeeded(&mut self, began: Timestamp, cx: &mut Context<'_>) -> NextProbe {
        self.begin_generation_after_success(began);

        match self.phase {
            Phase::Unknown | Phase::Healthy | Phase::Suspect { probation_until: None } => {
                self.become_healthy(cx.now);
                NextProbe::Unchanged
            }
            Phase::Suspect { probation_until: Some(probation_until) } => {
                self.enter(Phase::Recovering { probation_until }, cx.now);
                NextProbe::By(next_probe_on_probation(cx))
            }
            Phase::Failed | Phase::Probing { successes: 0 } => {
                self.enter(Phase::Probing { successes: 1 }, cx.now);
                NextProbe::At(cx.now + cx.random.between(cx.policy.second_probe_low, cx.policy.second_probe_high))
            }
            // The second success is a served call if the node needed a trial, and otherwise usually another probe.
            Phase::Probing { .. } => {
                let shortest = cx.random.between(cx.policy.stable_low, cx.policy.stable_high);
                let probation = exponential_backoff(shortest, self.relapses, cx.policy.stable_max);
                self.enter(Phase::Recovering { probation_until: cx.now + probation }, cx.now);
                NextProbe::At(next_probe_on_probation(cx))
            }
            Phase::Recovering { probation_until } if cx.now >= probation_until => {
                self.recovered_at = Some(cx.now);
                self.become_healthy(cx.now);
                NextProbe::Unchanged
            }
            Phase::Recovering { .. } => NextProbe::By(next_probe_on_probation(cx)),
        }
    }

    /// Handles an error response. One may be the fault of a single handler; several in a row count against the node.
    pub fn attempt_got_error(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        self.consecutive_errors += 1;

        let is_on_trial = cx.trials_enabled && self.is_half_open();
        if self.consecutive_errors < cx.policy.errors_until_suspect && !is_on_trial {
            return NextProbe::Unchanged;
        }

        self.attempt_failed(reason, cx)
    }

    /// Handles a failed attempt of the current epoch. The first failure makes a healthy node suspect, and further ones add
    /// nothing to that.
    pub fn attempt_failed(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        match self.phase {
            Phase::Unknown | Phase::Healthy => self.suspect(None, reason, cx),
            Phase::Recovering { .. } | Phase::Probing { .. } => self.fail(reason, cx),
            Phase::Suspect { .. } if self.is_half_open_suspect => self.fail(reason, cx),
            Phase::Suspect { .. } | Phase::Failed => NextProbe::Unchanged,
        }
    }

    /// Suspects the node, even while it is recovering, because an attempt has gone unanswered for too long or a stream
    /// was lost.
    pub fn fell_silent(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        match self.phase {
            Phase::Unknown | Phase::Healthy => self.suspect(None, reason, cx),
            Phase::Recovering { probation_until } => self.suspect(Some(probation_until), reason, cx),
            Phase::Suspect { .. } | Phase::Failed | Phase::Probing { .. } => NextProbe::Unchanged,
        }
    }

    /// Records that another node has answered the call that led to the present suspicion.
    pub fn confirm_suspicion(&mut self) {
        self.is_suspicion_confirmed = matches!(self.phase, Phase::Suspect { .. });
    }

    pub fn probe_started(&mut self, now: Timestamp) {
        if self.phase == Phase::Failed {
            self.enter(Phase::Probing { successes: 0 }, now);
        }
    }

    /// Handles the success of a probe that began at `began`.
    pub fn probe_succeeded(&mut self, began: Timestamp, cx: &mut Context<'_>) -> NextProbe {
        if self.is_contradicted_by_successful_probe() {
            self.contradictions += 1;

            if self.contradictions >= cx.policy.contradictions_until_failed {
                // The health endpoint succeeds while requests fail, and the requests are the better evidence.
                return self.fail(self.reason.unwrap_or(FailureReason::Network), cx);
            }
        }

        self.succeeded(began, cx)
    }

    /// Handles a failed probe. It confirms a suspicion, or raises one.
    pub fn probe_failed(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        self.passes_only_probes = false;
        match self.phase {
            Phase::Unknown | Phase::Healthy => self.suspect(None, reason, cx),
            _ => self.fail(reason, cx),
        }
    }

    /// Records why a probe failed, without changing the state, because the node was not at fault.
    pub fn record_reason_only(&mut self, reason: FailureReason) {
        self.reason = Some(reason);
    }

    /// Handles a successful probe of a node that becomes usable only by serving a call. If the trial decides nothing, the
    /// next probe leads to another.
    pub fn become_half_open(&mut self, cx: &mut Context<'_>) -> NextProbe {
        self.passes_only_probes = true;
        if self.state().is_down() {
            self.enter(Phase::Probing { successes: 1 }, cx.now);
        } else {
            self.is_half_open_suspect = true;
        }

        NextProbe::At(cx.now + cx.random.jittered(cx.policy.recheck_pause))
    }

    /// Handles a served trial of a node whose probes fail. It gets no probation, because probes could not observe that.
    pub fn served_despite_failed_probe(&mut self, now: Timestamp) -> NextProbe {
        self.become_healthy(now);
        NextProbe::Unchanged
    }

    /// Ends the probation that has just begun, because the absence was planned. It is no relapse, nor the cause of one.
    pub fn skip_probation(&mut self) {
        self.relapses = 0;
        self.recovered_at = None;
        self.become_healthy(self.since);
    }

    /// Marks the node as failed and begins a new epoch. Its next probe follows after an exponential backoff.
    pub fn fail(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        self.relapses = self.relapses_after_failure(cx);
        let is_first_failure =
            matches!(self.phase, Phase::Unknown | Phase::Healthy | Phase::Suspect { probation_until: None });
        if !is_first_failure {
            self.repeated_failures = self.repeated_failures.saturating_add(1);
        }

        self.reason = Some(reason);
        self.reset_error_counts();
        self.begin_epoch();
        self.enter(Phase::Failed, cx.now);

        let backoff = exponential_backoff(cx.policy.reprobe_first, self.repeated_failures, cx.policy.reprobe_max);
        NextProbe::At(cx.now + cx.random.jittered(backoff))
    }

    /// Clears the node's failures at the operator's request. One that is not usable is probed before it is used.
    pub fn reset(&mut self, cx: &mut Context<'_>) -> NextProbe {
        self.begin_epoch();
        self.repeated_failures = 0;
        self.recovered_at = None;
        self.reset_error_counts();

        match self.phase {
            Phase::Unknown | Phase::Healthy => {}
            // The node is usable already, and a reset must not make it less so.
            Phase::Recovering { .. } => self.become_healthy(cx.now),
            _ => self.enter(Phase::Suspect { probation_until: None }, cx.now),
        }

        confirming_probe(cx)
    }

    /// Resets the node to unknown after a fault of the user's own network: its failures were not its own.
    pub fn mark_unknown(&mut self, now: Timestamp) {
        self.begin_epoch();
        self.reason = None;
        self.reset_error_counts();
        self.enter(Phase::Unknown, now);
    }

    /// Begins a new epoch: attempts in flight no longer affect the node's state.
    pub fn begin_epoch(&mut self) {
        self.epoch = self.epoch.wrapping_add(1);
    }

    /// Discards the evidence of earlier attempts, because one was answered or a new epoch begins.
    pub fn reset_error_counts(&mut self) {
        self.consecutive_errors = 0;
        self.contradictions = 0;
    }

    /// Returns whether the node is suspect because of its own failure, so that a successful probe contradicts the
    /// suspicion.
    fn is_contradicted_by_successful_probe(&self) -> bool {
        if self.state() != NodeState::Suspect {
            return false;
        }

        match self.reason {
            // Some proxies cut every stream after a while.
            Some(FailureReason::StreamLost) => false,
            // The request itself may have caused it, because a browser withholds error responses without CORS headers.
            Some(FailureReason::Network) => self.is_suspicion_confirmed,
            _ => true,
        }
    }

    /// Returns the number of relapses if the node fails now. A failure during or soon after a probation lengthens the next
    /// one; after a long healthy period, it starts from the shortest again.
    fn relapses_after_failure(&self, cx: &Context<'_>) -> u32 {
        let soon = cx.policy.stable_high.saturating_mul(2);
        let has_just_recovered = self.recovered_at.is_some_and(|at| cx.now.since(at) <= soon);

        match self.phase {
            Phase::Probing { .. } | Phase::Failed => self.relapses,
            Phase::Recovering { .. } | Phase::Suspect { probation_until: Some(_) } => self.relapses + 1,
            _ if has_just_recovered => self.relapses + 1,
            _ => 0,
        }
    }

    fn begin_generation_after_success(&mut self, began: Timestamp) {
        match self.phase {
            Phase::Suspect { .. } => self.generation_began = Some(began),
            // A probe from before the failure may still be in flight, and must not undo this success.
            Phase::Failed => self.generation_began = Some(self.since),
            _ => {}
        }
    }

    fn suspect(
        &mut self,
        probation_until: Option<Timestamp>,
        reason: FailureReason,
        cx: &mut Context<'_>,
    ) -> NextProbe {
        self.reason = Some(reason);
        self.is_suspicion_confirmed = false;
        self.enter(Phase::Suspect { probation_until }, cx.now);

        confirming_probe(cx)
    }

    fn become_healthy(&mut self, now: Timestamp) {
        self.repeated_failures = 0;
        self.reason = None;
        self.enter(Phase::Healthy, now);
    }

    fn enter(&mut self, phase: Phase, now: Timestamp) {
        let before = self.state();
        self.phase = phase;
        self.is_half_open_suspect = false;

        let after = self.state();
        self.passes_only_probes &= !after.usable();
        if before.usable() && !after.usable() {
            self.unusable_since = DisplayOnly(now);
        }

        let stays_down = before.is_down() && after.is_down();
        if after != before && !stays_down {
            self.since = now;
        }
    }
}

/// Schedules the probe that confirms or clears a suspicion. Its jitter keeps clients that saw the same failure from
/// probing at once.
fn confirming_probe(cx: &mut Context<'_>) -> NextProbe {
    NextProbe::At(cx.now + cx.random.up_to(cx.policy.confirm_within))
}

fn next_probe_on_probation(cx: &mut Context<'_>) -> Timestamp {
    cx.now + cx.random.between(cx.policy.recovering_probe_low, cx.policy.recovering_probe_high)
}
