//! The state of one node, and every transition of the diagram in the crate's documentation.
//!
//! Each transition returns when the node is to be checked next. Its caller passes in what the transition depends on:
//! the time, the policy and the source of randomness.

use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::outcome::FailureReason;
use super::policy::Policy;
use super::probe_schedule::NextProbe;
use super::random::Random;
use super::state::NodeState;
use super::time::Timestamp;

/// The inputs of every transition.
#[derive(Debug)]
pub(crate) struct Context<'a> {
    pub now: Timestamp,
    pub policy: &'a Policy,
    pub random: &'a mut Random,
    /// Whether the driver sends trial reads.
    pub has_trials: bool,
}

/// A state together with the data that exists only in that state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Unknown,
    Healthy,
    /// `back_to_recovering` is the end of the observation period that the suspicion interrupted.
    Suspect {
        back_to_recovering: Option<Timestamp>,
    },
    Failed,
    Probing {
        successes: u32,
    },
    Recovering {
        stable_at: Timestamp,
    },
}

/// A time that influences no decision, and is therefore no part of the canonical form.
#[derive(Debug)]
struct Displayed(Timestamp);

impl Hash for Displayed {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// The state of one node, and the data that its next transition depends on.
#[derive(Debug, Hash)]
pub(crate) struct Health {
    phase: Phase,
    /// When the node entered its present state. The rechecks of a failed node do not begin a new period.
    pub since: Timestamp,
    /// When the node last ceased to be usable: the one beginning of its outage, whatever follows.
    lost_at: Displayed,
    /// Why the node is not healthy.
    pub reason: Option<FailureReason>,
    /// The current epoch. Attempts and checks of an older epoch no longer affect the node's state.
    pub epoch: u32,
    /// When the request or health check began whose success last cleared a suspicion. This is the beginning of the
    /// current *generation*: a failure of anything sent earlier says nothing about the node's present state.
    generation_began: Option<Timestamp>,
    /// Checks since the node failed: the exponent of the pause before the next one.
    tries: u32,
    /// Recoveries that did not last: the exponent of the observation period before the node is healthy again.
    relapses: u32,
    /// When the node last became healthy after a failure.
    recovered_at: Option<Timestamp>,
    errors_in_a_row: u32,
    /// Confirming checks that succeeded after failed requests, with no successful request in between.
    contradictions: u32,
    /// Another node has answered the request that led to the present suspicion.
    is_confirmed: bool,
    /// The suspected node has answered a health check, and has yet to serve a call.
    is_unproven: bool,
}

impl Health {
    pub fn new(now: Timestamp) -> Self {
        Self {
            phase: Phase::Unknown,
            since: now,
            lost_at: Displayed(now),
            reason: None,
            epoch: 0,
            generation_began: None,
            tries: 0,
            relapses: 0,
            recovered_at: None,
            errors_in_a_row: 0,
            contradictions: 0,
            is_confirmed: false,
            is_unproven: false,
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
    pub fn shown_since(&self) -> Timestamp {
        if self.state().usable() { self.since } else { self.lost_at.0 }
    }

    /// Returns whether the node has answered once since it failed: in an outage, the most likely node to recover.
    pub fn answered_once(&self) -> bool {
        self.is_unproven || matches!(self.phase, Phase::Probing { successes } if successes > 0)
    }

    /// Returns whether an attempt or check of the current epoch that began at `started` belongs to an older
    /// generation.
    pub fn is_of_older_generation(&self, started: Timestamp) -> bool {
        self.generation_began.is_some_and(|began| started < began)
    }

    /// Handles the success of a request or health check of the current epoch that began at `began`.
    pub fn succeeded(&mut self, began: Timestamp, cx: &mut Context<'_>) -> NextProbe {
        let Context { now, policy, random, .. } = cx;
        let now = *now;
        match self.phase {
            Phase::Suspect { .. } => self.generation_began = Some(began),
            // A check from before the failure may still be in flight, and must not undo this success.
            Phase::Failed => self.generation_began = Some(self.since),
            _ => {}
        }
        let next = match self.phase {
            Phase::Healthy => NextProbe::Unchanged,
            Phase::Unknown | Phase::Suspect { back_to_recovering: None } => {
                self.enter(Phase::Healthy, now);
                NextProbe::Unchanged
            }
            Phase::Suspect { back_to_recovering: Some(stable_at) } => {
                self.enter(Phase::Recovering { stable_at }, now);
                NextProbe::By(now + random.between(policy.recovering_probe_low, policy.recovering_probe_high))
            }
            Phase::Failed | Phase::Probing { successes: 0 } => {
                self.enter(Phase::Probing { successes: 1 }, now);
                NextProbe::At(now + random.between(policy.second_probe_low, policy.second_probe_high))
            }
            Phase::Probing { .. } => {
                let watch = random.between(policy.stable_low, policy.stable_high);
                let watch = watch.saturating_mul(1 << self.relapses.min(16)).min(policy.stable_max);
                self.enter(Phase::Recovering { stable_at: now + watch }, now);
                NextProbe::At(now + random.between(policy.recovering_probe_low, policy.recovering_probe_high))
            }
            Phase::Recovering { stable_at } if now >= stable_at => {
                self.recovered_at = Some(now);
                self.enter(Phase::Healthy, now);
                NextProbe::Unchanged
            }
            Phase::Recovering { .. } => {
                NextProbe::By(now + random.between(policy.recovering_probe_low, policy.recovering_probe_high))
            }
        };
        if self.phase == Phase::Healthy {
            self.tries = 0;
            self.reason = None;
        }
        next
    }

    /// Handles a successful health check of a node that returns only by serving a call. The next check repeats a trial that
    /// decides nothing.
    pub fn require_proof(&mut self, cx: &mut Context<'_>) -> NextProbe {
        if self.state().is_down() {
            self.enter(Phase::Probing { successes: 1 }, cx.now);
        } else {
            self.is_unproven = true;
        }
        NextProbe::At(cx.now + cx.random.between(cx.policy.recheck_pause / 2, cx.policy.recheck_pause))
    }

    /// Handles a served trial of a node whose health checks fail. They cannot observe its recovery, so there is none.
    pub fn serves_nevertheless(&mut self, now: Timestamp) -> NextProbe {
        (self.tries, self.reason) = (0, None);
        self.enter(Phase::Healthy, now);
        NextProbe::Unchanged
    }

    /// Ends the observation that has just begun, because the absence was planned. It is no relapse, nor the cause of one.
    pub fn excuse(&mut self) {
        (self.tries, self.relapses, self.recovered_at, self.reason) = (0, 0, None, None);
        self.enter(Phase::Healthy, self.since);
    }

    /// Returns when the observation of a recovering node ends.
    pub fn stable_at(&self) -> Option<Timestamp> {
        match self.phase {
            Phase::Recovering { stable_at } => Some(stable_at),
            _ => None,
        }
    }

    /// Discards the evidence of earlier requests, because a request was answered or a new episode begins.
    pub fn clear_evidence(&mut self) {
        self.errors_in_a_row = 0;
        self.contradictions = 0;
    }

    /// Handles an error response. One may be the fault of a single handler; several in a row count against the node.
    pub fn error_answered(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        self.errors_in_a_row += 1;
        let is_on_trial = cx.has_trials && self.answered_once();
        if self.errors_in_a_row < cx.policy.errors_until_suspect && !is_on_trial {
            return NextProbe::Unchanged;
        }
        self.request_failed(reason, cx)
    }

    /// Handles a failed request of the current epoch. The first failure makes the node suspect; later ones belong to
    /// the same episode.
    pub fn request_failed(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        match self.phase {
            Phase::Unknown | Phase::Healthy => self.suspect(None, reason, cx),
            Phase::Recovering { .. } | Phase::Probing { .. } => self.fail(reason, cx),
            Phase::Suspect { .. } if self.is_unproven => self.fail(reason, cx),
            Phase::Suspect { .. } | Phase::Failed => NextProbe::Unchanged,
        }
    }

    /// Suspects the node, even while it is recovering, because a request has gone unanswered for too long or a stream
    /// was lost.
    pub fn fell_silent(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        match self.phase {
            Phase::Unknown | Phase::Healthy => self.suspect(None, reason, cx),
            Phase::Recovering { stable_at } => self.suspect(Some(stable_at), reason, cx),
            Phase::Suspect { .. } | Phase::Failed | Phase::Probing { .. } => NextProbe::Unchanged,
        }
    }

    /// Records that another node has answered the request that led to the present suspicion.
    pub fn confirm_suspicion(&mut self) {
        self.is_confirmed = matches!(self.phase, Phase::Suspect { .. });
    }

    /// Handles the start of a health check.
    pub fn check_started(&mut self, now: Timestamp) {
        if self.phase == Phase::Failed {
            self.enter(Phase::Probing { successes: 0 }, now);
        }
    }

    /// Handles the success of a health check of the current epoch that began at `began`.
    pub fn check_succeeded(&mut self, began: Timestamp, cx: &mut Context<'_>) -> NextProbe {
        // A lost stream does not contradict a successful check: some proxies cut every stream after a while.
        // Neither does a network error that the request itself may have caused: a browser withholds error responses without
        // CORS headers.
        let contradicts = match self.reason {
            Some(FailureReason::StreamLost) => false,
            Some(FailureReason::Network) => self.is_confirmed,
            _ => true,
        };
        if matches!(self.phase, Phase::Suspect { .. }) && contradicts {
            self.contradictions += 1;
            if self.contradictions >= cx.policy.contradictions_until_failed {
                // The health endpoint succeeds while requests fail: the requests are the better evidence.
                return self.fail(self.reason.unwrap_or(FailureReason::Network), cx);
            }
        }
        self.succeeded(began, cx)
    }

    /// Handles the failure of a health check of the current epoch.
    pub fn check_failed(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        match self.phase {
            Phase::Unknown | Phase::Healthy => self.request_failed(reason, cx),
            _ => self.fail(reason, cx),
        }
    }

    /// Records the failure of a health check for which the node cannot be blamed.
    pub fn check_failed_blamelessly(&mut self, reason: FailureReason) {
        self.reason = Some(reason);
    }

    /// Marks the node as failed and begins a new epoch.
    pub fn fail(&mut self, reason: FailureReason, cx: &mut Context<'_>) -> NextProbe {
        let Context { now, policy, random, .. } = cx;
        let now = *now;
        self.relapses = match (self.phase, self.recovered_at) {
            (Phase::Probing { .. } | Phase::Failed, _) => self.relapses,
            (Phase::Recovering { .. } | Phase::Suspect { back_to_recovering: Some(_) }, _) => self.relapses + 1,
            // A failure soon after the last recovery lengthens the next observation period; after a long healthy
            // period it starts from the shortest again.
            (_, Some(at)) if now.since(at) <= policy.stable_high.saturating_mul(2) => self.relapses + 1,
            _ => 0,
        };
        if !matches!(self.phase, Phase::Unknown | Phase::Healthy | Phase::Suspect { back_to_recovering: None }) {
            self.tries = self.tries.saturating_add(1);
        }
        self.reason = Some(reason);
        self.clear_evidence();
        self.begin_epoch();
        self.enter(Phase::Failed, now);
        let pause = policy.reprobe_first.saturating_mul(1 << self.tries.min(16)).min(policy.reprobe_max);
        NextProbe::At(now + random.between(pause / 2, pause))
    }

    /// Clears the node's failures at the operator's request. One that is not usable is checked before it is trusted.
    pub fn reset(&mut self, cx: &mut Context<'_>) -> NextProbe {
        self.begin_epoch();
        self.tries = 0;
        self.recovered_at = None;
        self.clear_evidence();
        match self.phase {
            Phase::Unknown | Phase::Healthy => {}
            // Its outage has ended, and a reset begins no new one.
            Phase::Recovering { .. } => {
                self.reason = None;
                self.enter(Phase::Healthy, cx.now);
            }
            _ => self.enter(Phase::Suspect { back_to_recovering: None }, cx.now),
        }
        confirm(cx)
    }

    /// Resets the node to unknown after a fault of the user's own network: its failures were not its own.
    pub fn mark_unknown(&mut self, now: Timestamp) {
        self.begin_epoch();
        self.reason = None;
        self.clear_evidence();
        self.enter(Phase::Unknown, now);
    }

    /// Begins a new epoch: attempts and checks in flight no longer affect the node's state.
    pub fn begin_epoch(&mut self) {
        self.epoch = self.epoch.wrapping_add(1);
    }

    fn suspect(
        &mut self,
        back_to_recovering: Option<Timestamp>,
        reason: FailureReason,
        cx: &mut Context<'_>,
    ) -> NextProbe {
        self.reason = Some(reason);
        self.is_confirmed = false;
        self.enter(Phase::Suspect { back_to_recovering }, cx.now);
        confirm(cx)
    }

    fn enter(&mut self, phase: Phase, now: Timestamp) {
        let before = self.state();
        self.phase = phase;
        self.is_unproven = false;
        if before.usable() && !self.state().usable() {
            self.lost_at = Displayed(now);
        }
        if self.state() != before && !(before.is_down() && self.state().is_down()) {
            self.since = now;
        }
    }
}

/// Schedules a confirming check soon, at a random moment so that clients that saw the same failure do not check at
/// once.
fn confirm(cx: &mut Context<'_>) -> NextProbe {
    NextProbe::At(cx.now + cx.random.between(Duration::ZERO, cx.policy.confirm_within))
}
