//! What the results of probes mean for their node.

use std::time::Duration;

use super::{Node, NodeState};
use crate::health::Context;
use crate::outcome::{FailureReason, Outcome};
use crate::probe_schedule::{NextProbe, Probe};
use crate::report::HealthReport;
use crate::stats::Check;
use crate::time::Timestamp;
use crate::trial_state::TrialReason;

/// A completed probe.
#[derive(Debug)]
pub(crate) struct EndedProbe<'a> {
    pub began: Timestamp,
    pub outcome: &'a Outcome,
    /// The parsed body, if it could be read.
    pub report: Option<HealthReport>,
    pub took: Duration,
    /// False for a failure while the user's own network was down.
    pub is_attributable_to_node: bool,
    /// Something answered the probe, or calls need the node. Either may earn it a trial after a failure.
    pub is_answered_or_node_needed: bool,
    /// A call needs the node, and no usable one has a quorum.
    pub is_last_hope: bool,
}

impl Node {
    pub fn probe_started(&mut self, probe: Probe, cx: &Context<'_>) {
        self.probes.started(probe);
        self.health.probe_started(cx.now);
    }

    /// Handles the end of a probe, and plans the next.
    pub fn probe_ended(&mut self, probe: EndedProbe<'_>, cx: &mut Context<'_>) {
        let result = match probe.outcome {
            Outcome::Failure { reason } | Outcome::Error { reason } => Err(*reason),
            Outcome::Unsendable(_) => Err(FailureReason::Unsendable),
            _ => Ok(probe.took),
        };
        self.probes.ended(cx.now);
        self.stats.record_probe(Check { at: cx.now, result }, cx.policy);

        match result {
            Ok(_) => self.probe_succeeded(probe, cx),
            Err(reason) => self.probe_failed(&probe, reason, cx),
        }

        if self.probes.next.is_none() {
            self.plan_regular_probe(cx);
        }
    }

    pub fn last_probe_succeeded(&self) -> bool {
        self.stats.probe_results.back().is_some_and(|probe| probe.result.is_ok())
    }

    /// Returns when the probe in flight began or, without one, when the last one ended.
    pub fn latest_probe_at(&self) -> Option<Timestamp> {
        match self.probes.in_flight {
            Some(probe) => Some(probe.started),
            None => self.probes.last_ended,
        }
    }

    fn probe_succeeded(&mut self, probe: EndedProbe<'_>, cx: &mut Context<'_>) {
        self.stats.count_result(true, cx.now);
        self.success_rate.probe_ended(true);
        self.trials.probe_succeeded();

        if matches!(probe.outcome, Outcome::Throttled { .. }) || (probe.report.is_none() && self.has_reported()) {
            self.stats.probe_throttled_at = Some(cx.now);
        }
        if let Some(report) = probe.report {
            if self.is_gone() {
                self.identity.forget_last_name();
            }
            self.identity.record_ids(report.node_id.as_ref(), report.cluster_id.as_ref(), &cx.policy.identity);
            self.reported.receive(report);
        }
        if let Outcome::Throttled { asked } | Outcome::Draining { asked, .. } = probe.outcome {
            self.begin_throttle(*asked, cx);
        }

        if self.needs_trial(cx) {
            self.trials.schedule(TrialReason::CallsFailed);
            self.transition(|health| health.become_half_open(cx));
        } else {
            let was_usable = self.state().usable();
            self.transition(|health| health.probe_succeeded(probe.began, cx));
            if self.state().usable() && !was_usable {
                self.trials.clear_blame();
            }
        }

        if self.state() != NodeState::Failed {
            self.traffic.record_success(cx.now);
        }
    }

    fn probe_failed(&mut self, probe: &EndedProbe<'_>, reason: FailureReason, cx: &mut Context<'_>) {
        if !probe.is_attributable_to_node || reason == FailureReason::Unsendable {
            self.health.record_reason_only(reason);
            return;
        }

        // A later attempt or probe has proved the node healthy since this one began.
        if cx.policy.generations && self.health.is_of_older_generation(probe.began) {
            return;
        }

        self.stats.count_result(false, cx.now);
        self.success_rate.probe_ended(false);
        self.maintenance.probe_failed(probe.began);

        let may_only_be_slow = probe.is_last_hope && reason == FailureReason::TimedOut;
        let deserves_trial = may_only_be_slow
            || self.trials.were_probes_wrong()
            || (probe.is_answered_or_node_needed && !self.trials.is_blamed_for_call());
        if cx.trials_enabled && deserves_trial {
            self.trials.schedule(TrialReason::ProbeFailed(reason));

            // A node that is known to serve although its probes fail stays usable until the trial has decided.
            if self.is_usable() && self.trials.overruled_probe_failure().is_some() {
                return;
            }
        } else {
            self.trials.cancel();
        }

        self.transition(|health| health.probe_failed(reason, cx));
    }

    fn plan_regular_probe(&mut self, cx: &mut Context<'_>) {
        let mut interval = cx.policy.health_check_interval;
        if self.reported.lacks_quorum() {
            // Reads avoid a node without a quorum, or mark its data as old, until a probe says otherwise.
            interval = interval.min(cx.policy.recheck_pause);
        }

        let pause = cx.policy.jittered_probe_interval(interval, cx.random);
        self.probes.plan(NextProbe::At(cx.now + pause));
    }
}
