//! One node of the list: its health, its own reports, its measurements, and its check schedule.
//!
//! Each of these is a struct of its own, which alone writes its fields. This module forwards every event at a node to
//! those that it concerns.

use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use super::echo::Echo;
use super::flapping::Flapping;
use super::health::{Context, Health};
use super::identity::Identity;
use super::ids::{NodeId, OriginId};
use super::maintenance::Requests;
use super::node_url::NodeUrl;
use super::outcome::Outcome;
use super::policy::{LINES_AN_EPISODE, Policy};
use super::probe_schedule::{NextProbe, Probe, ProbeSchedule};
use super::report::{HealthReport, Reported};
use super::service::{Question, Service};
use super::speed::RelativeSpeed;
use super::stats::{Check, Stats};
use super::tally::Tally;
use super::time::Timestamp;
use super::traffic::Traffic;

pub use super::outcome::FailureReason;
pub use super::report::{Features, Role};
pub use super::state::NodeState;

/// A completed health check.
#[derive(Debug)]
pub(crate) struct EndedCheck<'a> {
    pub began: Timestamp,
    pub outcome: &'a Outcome,
    /// The parsed body, if it could be read.
    pub report: Option<HealthReport>,
    pub took: Duration,
    /// Whether the node may be blamed for a failure. It may not while the user's own network is down.
    pub may_blame: bool,
    /// Whether a failure is followed by a trial read: something answered the check, or calls need the node.
    pub is_worth_a_trial: bool,
}

#[derive(Debug)]
pub(crate) struct Node {
    pub id: NodeId,
    /// The normalised base URL, without a trailing slash.
    pub url: Arc<str>,
    /// Where its requests go. This differs from `url` for a machine that has moved.
    pub address: NodeUrl,
    pub origin: OriginId,
    /// The node's position in this client's own random order.
    pub rank: u64,
    pub health: Health,
    pub service: Service,
    pub probes: ProbeSchedule,
    pub echo: Echo,
    pub reported: Reported,
    pub stats: Stats,
    pub traffic: Traffic,
    pub flapping: Flapping,
    pub speed: RelativeSpeed,
    pub tally: Tally,
    pub identity: Identity,
    pub maintenance: Requests,
    /// The node asked for no requests until this time (429, 503).
    pub held_until: Option<Timestamp>,
    /// When the node last asked for that.
    held_since: Option<Timestamp>,
    /// That was a 503 which named neither a reason of the node nor a time.
    is_hold_unexplained: bool,
    /// The core's revision when the node's snapshot last changed.
    pub changed_at: u64,
    /// Number of journal lines about failed requests since the node's state last changed.
    journal_lines: u32,
}

/// The part of a node's state that determines where requests go. When it changes, the view of all nodes is
/// recomputed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Routing {
    state: NodeState,
    answered_once: bool,
    held_until: Option<Timestamp>,
    return_after: Option<Timestamp>,
    slow: bool,
    low: bool,
    checks_fail: bool,
    trial_is_due: bool,
    routing_changes: u32,
    foreign: bool,
    is_out_of_service: bool,
    same_as: Option<NodeId>,
}

impl Hash for Node {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self {
            id,
            url: _,
            address: _,
            origin,
            rank: _,
            health,
            service,
            probes,
            echo,
            reported,
            stats,
            traffic,
            flapping,
            speed,
            tally,
            identity,
            maintenance,
            held_until,
            held_since,
            is_hold_unexplained,
            changed_at: _,
            journal_lines: _,
        } = self;
        (id, origin, health, service, probes, echo, reported, stats, maintenance).hash(state);
        (traffic, flapping, speed, tally, identity, held_until, held_since, is_hold_unexplained).hash(state);
    }
}

impl Node {
    pub fn new(id: NodeId, url: Arc<str>, origin: OriginId, rank: u64, now: Timestamp) -> Self {
        Self {
            id,
            address: NodeUrl::from_normalized(&*url),
            url,
            origin,
            rank,
            health: Health::new(now),
            service: Service::default(),
            probes: ProbeSchedule::default(),
            echo: Echo::default(),
            reported: Reported::default(),
            stats: Stats::default(),
            traffic: Traffic::default(),
            flapping: Flapping::default(),
            speed: RelativeSpeed::default(),
            tally: Tally::default(),
            identity: Identity::default(),
            maintenance: Requests::default(),
            held_until: None,
            held_since: None,
            is_hold_unexplained: false,
            changed_at: 0,
            journal_lines: 0,
        }
    }

    pub fn state(&self) -> NodeState {
        self.health.state()
    }

    /// Returns the state to display: a usable node with a flaw is shown as suspect.
    pub fn shown_state(&self) -> NodeState {
        if self.flaw().is_some() { NodeState::Suspect } else { self.state() }
    }

    /// Returns the reason to display for a node that is not healthy.
    pub fn shown_reason(&self) -> Option<FailureReason> {
        self.flaw().or(self.health.reason)
    }

    /// Returns why a usable node is avoided: too many of its requests fail, or its health checks do.
    pub fn flaw(&self) -> Option<FailureReason> {
        let low = self.tally.is_low().then_some(FailureReason::LowSuccessRate);
        low.or(self.service.failing_checks()).filter(|_| self.usable())
    }

    /// Returns whether the node may receive new requests.
    pub fn usable(&self) -> bool {
        self.state().usable() && !self.identity.is_foreign()
    }

    /// Returns whether an attempt in flight to this node is likely to be answered.
    pub fn may_answer(&self) -> bool {
        self.usable() || self.answered_once()
    }

    /// Returns whether the node had failed and has answered one health check since.
    pub fn answered_once(&self) -> bool {
        self.health.answered_once() && !self.identity.is_foreign()
    }

    /// Returns whether the node is only suspected, which makes it a last resort.
    pub fn suspect(&self) -> bool {
        self.state() == NodeState::Suspect && !self.identity.is_foreign()
    }

    /// Returns whether the node asked for no requests (429, 503) and that time has not passed.
    pub fn held(&self, now: Timestamp) -> bool {
        self.held_until.is_some_and(|until| until > now)
    }

    /// Returns whether the node is held for a 503 that an election may explain.
    pub fn is_held_without_reason(&self, now: Timestamp) -> bool {
        self.held(now) && self.is_hold_unexplained
    }

    pub fn end_hold(&mut self) {
        self.held_until = None;
    }

    /// Returns whether an attempt has been waiting for longer than the hedging delay, with no success of the node
    /// since it began. `allowance` returns the wait that the line explains.
    pub fn slow(&self, now: Timestamp, policy: &Policy, allowance: impl FnOnce() -> Duration) -> bool {
        self.traffic.wait_beyond_usual(now, &self.stats, policy).is_some_and(|wait| wait > allowance())
    }

    /// Returns whether a call may move to this node without a token. A successful health check is sufficient only
    /// until a request shows otherwise.
    pub fn takes_free_moves(&self) -> bool {
        self.traffic.latest_succeeded.unwrap_or(self.state() == NodeState::Healthy)
    }

    /// Returns the ends of its holds: the one that it asked for, and the one for flapping.
    pub fn holds(&self) -> impl Iterator<Item = Timestamp> {
        [self.held_until, self.flapping.return_after].into_iter().flatten()
    }

    pub fn routing(&self) -> Routing {
        Routing {
            state: self.state(),
            answered_once: self.answered_once(),
            held_until: self.held_until,
            return_after: self.flapping.return_after,
            slow: self.speed.slower().is_some(),
            low: self.tally.is_low(),
            checks_fail: self.service.failing_checks().is_some(),
            trial_is_due: self.service.trial_is_due(),
            routing_changes: self.reported.routing_changes,
            foreign: self.identity.is_foreign(),
            is_out_of_service: self.maintenance.is_out_of_service(),
            same_as: self.identity.same_as(),
        }
    }

    /// Handles the end of a request of the current epoch that began at `began`. `is_served` means that the answer is no
    /// refusal, which a proxy or a filter can give for a node that serves nothing.
    pub fn request_ended(&mut self, began: Timestamp, outcome: &Outcome, is_served: bool, cx: &mut Context<'_>) {
        if is_served {
            self.service.clear_doubt();
        }
        match outcome {
            Outcome::Delivered | Outcome::KeyInProgress { .. } if self.needs_proof(cx) => self.traffic.answered(cx.now),
            Outcome::Delivered | Outcome::KeyInProgress { .. } => {
                self.traffic.latest_ended(true);
                self.reported.is_current();
                self.stats.counted(true, cx.now);
                self.tally.request_ended(true, cx.now, cx.policy);
                self.health.clear_evidence();
                self.traffic.answered(cx.now);
                // The node serves again before the time that it had asked for.
                if self.held_since.is_some_and(|since| since < began) {
                    self.held_until = None;
                }
                self.transition(|health| health.succeeded(began, cx));
            }
            // These answers say nothing for or against the node's health.
            Outcome::Unsendable(_) => {}
            Outcome::NotLeader { .. } => self.reported.denies_leadership(),
            Outcome::Stale => self.reported.stale_until(cx.now + cx.policy.stale_hold),
            Outcome::Throttled { asked } | Outcome::Draining { asked, .. } => {
                self.traffic.latest_ended(false);
                let was_explained = self.held(cx.now) && !self.is_hold_unexplained;
                self.hold(*asked, cx);
                self.is_hold_unexplained = !was_explained && asked.is_none() && outcome.may_be_a_proxys();
            }
            Outcome::Redirected { status } => {
                self.request_counts_against_it(cx);
                self.transition(|health| health.error_answered(FailureReason::Status(*status), cx));
                self.doubt_service();
            }
            Outcome::Error { reason } => {
                self.request_counts_against_it(cx);
                self.transition(|health| health.error_answered(*reason, cx));
                self.doubt_service();
            }
            Outcome::Failure { reason } => {
                self.request_counts_against_it(cx);
                self.transition(|health| health.request_failed(*reason, cx));
                // The request itself may cause a network error: see `failed_alone`.
                if *reason != FailureReason::Network {
                    self.doubt_service();
                }
            }
        }
    }

    /// Handles a request that was cancelled, which says nothing about the node.
    pub fn request_cancelled(&mut self, is_trial: bool, now: Timestamp) {
        self.traffic.returned();
        if self.traffic.pending == 0 && !self.probes.is_expected() {
            self.echo.cancelled(now);
        }
        if is_trial {
            self.service.trial_ended();
        }
    }

    /// Records that another node has answered a call that had failed here for this reason.
    pub fn failed_alone(&mut self, reason: FailureReason, cx: &Context<'_>) {
        match reason {
            // These say that the node is behind, or that this client asks too much.
            FailureReason::Status(425 | 429) => return,
            FailureReason::Network => {
                self.health.confirm_suspicion();
                self.doubt_service();
            }
            _ => {}
        }
        self.ask_again_after_error(cx);
    }

    /// Handles the start of a trial read.
    pub fn trial_began(&mut self, cx: &Context<'_>) {
        self.service.trial_began();
        self.tally.trial_began(cx.now, cx.policy);
    }

    /// Handles the end of a trial read, after its outcome was applied like that of any request.
    pub fn trial_ended(&mut self, is_served: bool, has_failed: bool, cx: &mut Context<'_>) {
        match self.service.trial_ended() {
            Some(Question::AfterFailedCheck(reason)) if is_served => {
                if !self.last_check_succeeded() {
                    self.service.serves_despite(reason);
                    self.transition(|health| health.serves_nevertheless(cx.now));
                }
            }
            Some(Question::AfterFailedCheck(reason)) => {
                if self.service.failing_checks().is_some() {
                    self.transition(|health| health.check_failed(reason, cx));
                }
                self.service.call_failed();
            }
            Some(Question::AfterFailedCalls) if has_failed => self.ask_again_after_error(cx),
            Some(Question::AfterFailedCalls) | None => {}
        }
    }

    /// Returns whether the node returns only by serving a call. Without trials, it might never be asked for one.
    fn needs_proof(&self, cx: &Context<'_>) -> bool {
        !self.state().usable() && self.service.is_in_doubt() && cx.has_trials
    }

    /// Makes a trial due at a node that is still used after an error. Otherwise a page that calls it rarely would take
    /// minutes to find that it serves nothing.
    fn ask_again_after_error(&mut self, cx: &Context<'_>) {
        if cx.has_trials && self.usable() && !self.tally.is_low() && self.traffic.latest_succeeded == Some(false) {
            self.service.ask(Question::AfterFailedCalls);
        }
    }

    /// Notes that a call has failed, if the node is not usable after that.
    pub fn doubt_service(&mut self) {
        if !self.state().usable() {
            self.service.call_failed();
        }
    }

    /// Counts a failed or timed-out request against the node. If the node answered others meanwhile this is the only
    /// effect; free moves to it stop.
    pub fn request_counts_against_it(&mut self, cx: &Context<'_>) {
        self.traffic.latest_ended(false);
        self.stats.counted(false, cx.now);
        self.tally.request_ended(false, cx.now, cx.policy);
    }

    /// Handles a request that has gone unanswered for too long.
    pub fn fell_silent(&mut self, cx: &mut Context<'_>) {
        self.transition(|health| health.fell_silent(FailureReason::Silent, cx));
        self.doubt_service();
    }

    /// Handles the loss of an event stream from the node, or of its heartbeats.
    pub fn stream_lost(&mut self, cx: &mut Context<'_>) {
        self.transition(|health| health.fell_silent(FailureReason::StreamLost, cx));
    }

    /// Handles the start of a health check.
    pub fn check_started(&mut self, probe: Probe, cx: &Context<'_>) {
        self.probes.started(probe);
        self.health.check_started(cx.now);
    }

    /// Handles the end of a health check of the current epoch.
    pub fn check_ended(&mut self, check: EndedCheck<'_>, cx: &mut Context<'_>) {
        self.probes.ended(cx.now);
        let result = match check.outcome {
            Outcome::Failure { reason } | Outcome::Error { reason } => Err(*reason),
            Outcome::Unsendable(_) => Err(FailureReason::Unsendable),
            _ => Ok(check.took),
        };
        self.stats.checked(Check { at: cx.now, result }, cx.policy);
        match result {
            Ok(_) => {
                self.stats.counted(true, cx.now);
                self.tally.check_ended(true);
                if let Some(report) = check.report {
                    self.identity.names(report.node_id.as_ref(), &cx.policy.identity);
                    self.reported.receive(report);
                }
                if let Outcome::Throttled { asked } | Outcome::Draining { asked, .. } = check.outcome {
                    self.hold(*asked, cx);
                }
                self.check_succeeded(check.began, cx);
                if self.state() != NodeState::Failed {
                    self.traffic.answered(cx.now);
                }
            }
            Err(reason) if !check.may_blame || reason == FailureReason::Unsendable => {
                self.health.check_failed_blamelessly(reason)
            }
            // A later request or check has proved the node healthy since this one began.
            Err(_) if cx.policy.generations && self.health.is_of_older_generation(check.began) => {}
            Err(reason) => {
                self.stats.counted(false, cx.now);
                self.tally.check_ended(false);
                self.maintenance.end_return(Some(check.began));
                self.check_failed(reason, check.is_worth_a_trial, cx);
            }
        }
        if self.probes.next.is_none() {
            // Reads avoid a node without a quorum, or mark its data as old, until a check says otherwise.
            let policy = cx.policy;
            let interval = policy.health_check_interval;
            let interval = if self.reported.lacks_quorum() { interval.min(policy.recheck_pause) } else { interval };
            let low = interval.saturating_mul(policy.health_check_jitter_low_percent) / 100;
            self.probes.follow(NextProbe::At(cx.now + cx.random.between(low, interval)));
        }
    }

    fn check_succeeded(&mut self, began: Timestamp, cx: &mut Context<'_>) {
        self.service.check_succeeded();
        if self.needs_proof(cx) {
            self.service.ask(Question::AfterFailedCalls);
            self.transition(|health| health.require_proof(cx));
            return;
        }
        let was_usable = self.state().usable();
        self.transition(|health| health.check_succeeded(began, cx));
        if self.state().usable() && !was_usable {
            self.service.clear_doubt();
        }
    }

    fn check_failed(&mut self, reason: FailureReason, is_worth_a_trial: bool, cx: &mut Context<'_>) {
        let is_worth_a_trial = is_worth_a_trial || self.service.checks_have_misled();
        if cx.has_trials && is_worth_a_trial && self.service.may_serve() {
            self.service.ask(Question::AfterFailedCheck(reason));
            if self.usable() && self.service.failing_checks().is_some() {
                return;
            }
        } else {
            self.service.cancel_trial();
        }
        self.transition(|health| health.check_failed(reason, cx));
    }

    pub fn last_check_succeeded(&self) -> bool {
        self.stats.checks.back().is_some_and(|check| check.result.is_ok())
    }

    /// Returns when the check in flight began or, without one, when the last one ended.
    pub fn latest_check_at(&self) -> Option<Timestamp> {
        self.probes.in_flight.map(|probe| probe.started).or(self.probes.last_ended)
    }

    /// Returns whether the node has ever answered a health check with a report.
    pub fn has_reported(&self) -> bool {
        self.reported.health.is_some()
    }

    /// Marks the node as failed, whatever its state, and begins a new epoch.
    pub fn fail(&mut self, reason: FailureReason, cx: &mut Context<'_>) {
        self.transition(|health| health.fail(reason, cx));
    }

    /// Clears the node's failures and penalties at the operator's request. The journal keeps the evidence.
    pub fn reset(&mut self, cx: &mut Context<'_>) {
        self.flapping.forget();
        self.speed.forget();
        self.tally.forget();
        self.held_until = None;
        self.transition(|health| health.reset(cx));
        self.probes.mark_asked();
    }

    /// Begins a new epoch after the machine slept, because nothing in flight is conclusive any more. The node is
    /// checked at `probe_at`.
    pub fn restart_epoch(&mut self, probe_at: Timestamp) {
        self.begin_epoch();
        self.echo.stop_waiting();
        self.probes.follow(NextProbe::At(probe_at));
    }

    /// Resets the node to unknown after a fault of the user's own network.
    pub fn mark_unknown(&mut self, now: Timestamp) {
        self.traffic.forget_latest();
        self.service.clear_doubt();
        self.transition(|health| {
            health.mark_unknown(now);
            NextProbe::Unchanged
        });
    }

    /// Begins a new epoch: attempts and checks in flight no longer affect the node's state.
    pub fn begin_epoch(&mut self) {
        self.transition(|health| {
            health.begin_epoch();
            NextProbe::Unchanged
        });
    }

    /// Records the core's revision at which the node's snapshot changed.
    pub fn changed(&mut self, revision: u64) {
        self.changed_at = revision;
    }

    /// Resets the limit on journal lines about the node's requests, because its state changed.
    pub fn begin_journal_episode(&mut self) {
        self.journal_lines = 0;
    }

    /// Returns whether the journal accepts another line about a failed request to this node. The limit keeps a
    /// thousand requests caught on one dying node from pushing the beginning of the episode out of the ring buffer.
    pub fn take_journal_line(&mut self) -> bool {
        self.journal_lines += 1;
        self.journal_lines <= LINES_AN_EPISODE
    }

    /// Excludes the node for as long as it asked, or for a default time when it did not say how long.
    fn hold(&mut self, asked: Option<Duration>, cx: &mut Context<'_>) {
        let (low, high) = match asked {
            Some(wait) => {
                let wait = wait.min(cx.policy.retry_after_node);
                let jitter = wait.saturating_mul(cx.policy.retry_after_jitter_percent) / 100;
                (wait, wait.saturating_add(jitter))
            }
            None => {
                let wait = cx.policy.hold_unsaid;
                let jitter = wait.saturating_mul(cx.policy.hold_unsaid_jitter_percent) / 100;
                (wait.saturating_sub(jitter), wait.saturating_add(jitter))
            }
        };
        let until = cx.now + cx.random.between(low, high);
        self.held_until = self.held_until.max(Some(until));
        (self.held_since, self.is_hold_unexplained) = (Some(cx.now), false);
        self.probes.follow(NextProbe::By(until));
    }

    /// Changes the node's health and updates what depends on it: the next check and, in a new epoch, the attempts
    /// that wait.
    fn transition(&mut self, change: impl FnOnce(&mut Health) -> NextProbe) {
        let (epoch, was_down) = (self.health.epoch, self.state().is_down());
        let next = change(&mut self.health);
        if was_down && self.state() == NodeState::Recovering && self.maintenance.state().is_some() {
            self.health.excuse();
            self.flapping.forget();
        }
        if self.health.epoch != epoch {
            self.traffic.stop_waiting();
            self.tally.forget_window();
        }
        self.probes.follow(next);
    }
}
