//! One node of the list: its health, its own reports, its measurements, and its probe schedule.
//!
//! Each of these is a struct of its own. The node forwards every event to those that it concerns:
//! `node/attempts.rs` the results of attempts, and `node/probes.rs` those of probes.

mod attempts;
mod probes;

use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use super::flapping::Flapping;
use super::health::{Context, Health};
use super::identity::Identity;
use super::ids::{NodeId, OriginId};
use super::maintenance::MaintenanceFlags;
use super::node_url::NodeUrl;
use super::policy::LINES_AN_EPISODE;
use super::probe_schedule::{NextProbe, ProbeSchedule};
use super::report::Reported;
use super::speed::RelativeSpeed;
use super::stats::{Class, Stats};
use super::success_rate::SuccessRate;
use super::throttle::Throttle;
use super::time::Timestamp;
use super::time_to_first_byte::TimeToFirstByte;
use super::traffic::Traffic;
use super::trial_state::TrialState;

pub use super::outcome::FailureReason;
pub use super::report::{Features, Role};
pub use super::state::NodeState;
pub(crate) use probes::EndedProbe;

#[derive(Debug)]
pub(crate) struct Node {
    pub id: NodeId,
    /// The normalised base URL, without a trailing slash.
    pub url: Arc<str>,
    /// Where its requests go. This differs from `url` for a machine that has moved.
    pub address: NodeUrl,
    pub origin: OriginId,
    /// The random number by which this client sorts its nodes.
    pub shuffle_key: u64,
    pub health: Health,
    pub trials: TrialState,
    pub probes: ProbeSchedule,
    pub time_to_first_byte: TimeToFirstByte,
    pub reported: Reported,
    pub stats: Stats,
    pub traffic: Traffic,
    pub flapping: Flapping,
    pub speed: RelativeSpeed,
    pub success_rate: SuccessRate,
    pub identity: Identity,
    pub maintenance: MaintenanceFlags,
    pub throttle: Throttle,
    /// The core's revision when the node's snapshot last changed.
    pub changed_at: u64,
    /// The number of journal entries about failed requests since the node's state last changed.
    journal_entries: u32,
}

/// The part of a node's state that determines where requests go. When it changes, the summary of the cluster is
/// recomputed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Routing {
    state: NodeState,
    is_half_open: bool,
    throttled_until: Option<Timestamp>,
    flapping_until: Option<Timestamp>,
    is_slower: bool,
    is_ejected: bool,
    has_failing_probes: bool,
    is_trial_due: bool,
    report_changes: u32,
    is_foreign: bool,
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
            shuffle_key: _,
            health,
            trials,
            probes,
            time_to_first_byte,
            reported,
            stats,
            traffic,
            flapping,
            speed,
            success_rate,
            identity,
            maintenance,
            throttle,
            changed_at: _,
            journal_entries: _,
        } = self;

        (id, origin, health, trials, probes, time_to_first_byte, reported, stats, maintenance).hash(state);
        (traffic, flapping, speed, success_rate, identity, throttle).hash(state);
    }
}

impl Node {
    pub fn new(id: NodeId, url: Arc<str>, origin: OriginId, shuffle_key: u64, now: Timestamp) -> Self {
        Self {
            id,
            address: NodeUrl::from_normalized(&*url),
            url,
            origin,
            shuffle_key,
            health: Health::new(now),
            trials: TrialState::default(),
            probes: ProbeSchedule::default(),
            time_to_first_byte: TimeToFirstByte::default(),
            reported: Reported::default(),
            stats: Stats::default(),
            traffic: Traffic::default(),
            flapping: Flapping::default(),
            speed: RelativeSpeed::default(),
            success_rate: SuccessRate::default(),
            identity: Identity::default(),
            maintenance: MaintenanceFlags::default(),
            throttle: Throttle::default(),
            changed_at: 0,
            journal_entries: 0,
        }
    }

    pub fn state(&self) -> NodeState {
        self.health.state()
    }

    /// Returns the state to display: a node that is usable but unreliable is shown as suspect.
    pub fn displayed_state(&self) -> NodeState {
        if self.why_unreliable().is_some() { NodeState::Suspect } else { self.state() }
    }

    /// Returns the reason to display for a node that is not healthy.
    pub fn displayed_reason(&self) -> Option<FailureReason> {
        self.why_unreliable().or(self.health.reason)
    }

    /// Returns why a usable node is avoided: too many of its requests fail, or its probes do.
    pub fn why_unreliable(&self) -> Option<FailureReason> {
        if !self.is_usable() {
            return None;
        }
        if self.success_rate.is_ejected() {
            return Some(FailureReason::LowSuccessRate);
        }

        self.trials.overruled_probe_failure()
    }

    /// Returns whether the node may receive new requests.
    pub fn is_usable(&self) -> bool {
        self.state().usable() && !self.identity.is_foreign()
    }

    /// Returns whether the node is not usable yet, but has answered a probe since it failed or was suspected.
    pub fn is_half_open(&self) -> bool {
        self.health.is_half_open() && !self.identity.is_foreign()
    }

    /// Returns whether the node is only suspected, which makes it a last resort.
    pub fn is_suspect(&self) -> bool {
        self.state() == NodeState::Suspect && !self.identity.is_foreign()
    }

    /// Returns whether an attempt to this node has a fair chance of being served.
    pub fn is_usable_or_half_open(&self) -> bool {
        self.is_usable() || self.is_half_open()
    }

    /// Returns whether the node's latest request succeeded. A successful probe is sufficient only before the first request.
    pub fn is_known_healthy(&self) -> bool {
        self.traffic.latest_succeeded.unwrap_or(self.state() == NodeState::Healthy)
    }

    /// Returns whether the silence of an attempt that began at `started` is no sign of a dead node: another attempt or
    /// a probe has succeeded there since, or the node cannot answer a write because it has no quorum.
    pub fn is_silence_harmless(&self, started: Timestamp, class: Class) -> bool {
        self.traffic.has_succeeded_since(started) || (class == Class::Write && self.reported.lacks_quorum())
    }

    /// Returns whether the node has failed, and has not answered since.
    pub fn is_gone(&self) -> bool {
        self.state().is_down() && !self.health.is_half_open()
    }

    /// Returns whether the node has ever answered a probe with a health report.
    pub fn has_reported(&self) -> bool {
        self.reported.health.is_some()
    }

    /// Returns whether the node serves reads with or without a leader. One that reports what it has applied of the log
    /// reads from that.
    pub fn reads_locally(&self) -> bool {
        self.reported.health.as_ref().is_some_and(|health| health.last_applied.is_some())
    }

    /// Returns the ends of the times for which the node is avoided: the one that it asked for, and the one for flapping.
    pub fn cooldown_ends(&self) -> impl Iterator<Item = Timestamp> + use<> {
        [self.throttle.until(), self.flapping.cooldown_ends_at].into_iter().flatten()
    }

    pub fn routing(&self) -> Routing {
        Routing {
            state: self.state(),
            is_half_open: self.is_half_open(),
            throttled_until: self.throttle.until(),
            flapping_until: self.flapping.cooldown_ends_at,
            is_slower: self.speed.slower().is_some(),
            is_ejected: self.success_rate.is_ejected(),
            has_failing_probes: self.trials.overruled_probe_failure().is_some(),
            is_trial_due: self.trials.is_due(),
            report_changes: self.reported.routing_changes,
            is_foreign: self.identity.is_foreign(),
            is_out_of_service: self.maintenance.is_out_of_service(),
            same_as: self.identity.same_as(),
        }
    }

    /// Handles the loss of an event stream from the node, or of its heartbeats.
    pub fn stream_lost(&mut self, cx: &mut Context<'_>) {
        self.transition(|health| health.fell_silent(FailureReason::StreamLost, cx));
    }

    /// Marks the node as failed, whatever its state, and begins a new epoch.
    pub fn fail(&mut self, reason: FailureReason, cx: &mut Context<'_>) {
        self.transition(|health| health.fail(reason, cx));
    }

    /// Clears the node's failures and penalties at the operator's request. The journal keeps the evidence.
    pub fn reset(&mut self, cx: &mut Context<'_>) {
        self.flapping.reset();
        self.speed.reset();
        self.success_rate.reset();
        self.throttle.end();

        self.transition(|health| health.reset(cx));
        self.probes.mark_requested();
    }

    /// Begins a new epoch after the machine slept, because nothing in flight is conclusive any more. The node is
    /// probed at `probe_at`.
    pub fn restart_after_sleep(&mut self, probe_at: Timestamp) {
        self.begin_epoch();
        self.time_to_first_byte.stop_waiting();
        self.probes.plan(NextProbe::At(probe_at));
    }

    /// Resets the node to unknown after a fault of the user's own network.
    pub fn mark_unknown(&mut self, now: Timestamp) {
        self.traffic.forget_latest_result();
        self.trials.clear_blame();

        self.transition(|health| {
            health.mark_unknown(now);
            NextProbe::Unchanged
        });
    }

    /// Begins a new epoch: attempts in flight no longer affect the node's state.
    pub fn begin_epoch(&mut self) {
        self.transition(|health| {
            health.begin_epoch();
            NextProbe::Unchanged
        });
    }

    /// Records the core's revision at which the node's snapshot changed.
    pub fn mark_changed(&mut self, revision: u64) {
        self.changed_at = revision;
    }

    pub fn count_journal_entry(&mut self) {
        self.journal_entries += 1;
    }

    pub fn is_over_journal_limit(&self) -> bool {
        self.journal_entries > LINES_AN_EPISODE
    }

    pub fn reset_journal_limit(&mut self) {
        self.journal_entries = 0;
    }

    /// Avoids the node for as long as it asked, and probes it when that time is over.
    fn begin_throttle(&mut self, retry_after: Option<Duration>, cx: &mut Context<'_>) {
        let until = self.throttle.begin(retry_after, cx);
        self.probes.plan(NextProbe::By(until));
    }

    /// Changes the node's health and updates what depends on it: the next probe and, in a new epoch, the attempts
    /// that wait.
    fn transition(&mut self, change: impl FnOnce(&mut Health) -> NextProbe) {
        let epoch_before = self.health.epoch;
        let was_down = self.state().is_down();

        let next_probe = change(&mut self.health);
        self.probes.plan(next_probe);

        let is_back = was_down && self.state() == NodeState::Recovering;
        if is_back && self.maintenance.state().is_some() {
            self.health.skip_probation();
            self.flapping.reset();
        }

        if self.health.epoch != epoch_before {
            self.traffic.forget_oldest_unanswered();
            self.success_rate.clear_results();
        }
    }
}
