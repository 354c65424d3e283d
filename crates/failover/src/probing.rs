//! Health checks: when each node is due, how many are in flight at once, and what follows from a result.

use std::collections::VecDeque;
use std::time::Duration;

use super::Failover;
use super::event::Action;
use super::ids::{AttemptId, NodeId};
use super::lease::Lease;
use super::node::{EndedCheck, NodeState};
use super::outcome::{FailureReason, Outcome, Reply};
use super::policy::ANSWERS_REMEMBERED;
use super::probe_schedule::{NextProbe, Probe};
use super::report::HealthReport;
use super::snapshot::Counter;
use super::time::Timestamp;
use super::timers::Timer;

/// The health checks in flight, and those that wait because of the limit.
#[derive(Debug, Default, Hash)]
pub(crate) struct ProbesInFlight {
    out: Vec<(AttemptId, NodeId)>,
    /// Nodes that will be checked as soon as the limit allows.
    waiting: VecDeque<NodeId>,
    /// The number of checks started while the present event is handled.
    begun: usize,
}

impl ProbesInFlight {
    pub fn any_in_flight(&self) -> bool {
        !self.out.is_empty()
    }

    pub fn in_flight(&self) -> usize {
        self.out.len()
    }

    pub fn contains(&self, probe: AttemptId, node: NodeId) -> bool {
        self.out.contains(&(probe, node))
    }

    pub fn event_handled(&mut self) {
        self.begun = 0;
    }

    fn node_of(&self, probe: AttemptId) -> Option<NodeId> {
        self.out.iter().find(|(id, _)| *id == probe).map(|(_, node)| *node)
    }
}

impl Failover {
    /// Requests an immediate check of every node. A check in flight counts as such.
    pub fn ask_for_round(&mut self, now: Timestamp) {
        for index in 0..self.nodes.len() {
            self.ask_for_probe(index, now);
        }
        self.finish(now);
    }

    /// Requests an immediate check of one node. Does nothing for an index out of range.
    pub fn ask_for_probe_of(&mut self, index: usize, now: Timestamp) {
        if index < self.nodes.len() {
            self.ask_for_probe(index, now);
            self.finish(now);
        }
    }

    /// Returns whether a check of `node` is in flight or was requested.
    pub fn probe_expected(&self, node: NodeId) -> bool {
        self.nodes.index_of(node).is_some_and(|index| self.nodes[index].probes.is_expected())
    }

    pub(crate) fn ask_for_probe(&mut self, index: usize, now: Timestamp) {
        self.nodes[index].probes.ask(NextProbe::At(now));
        self.arm_probe(index);
    }

    /// Checks a node within the time after which a suspicion is confirmed or refuted.
    pub(crate) fn confirm_soon(&mut self, index: usize, now: Timestamp) {
        let jitter = self.random.between(Duration::ZERO, self.policy.confirm_within);
        self.nodes[index].probes.ask(NextProbe::By(now + jitter));
        self.arm_probe(index);
    }

    /// Plans a node's first check: immediately for a small cluster, spread over time for a large one.
    pub(crate) fn plan_first_probe(&mut self, index: usize, now: Timestamp) {
        let spread = if self.nodes.len() > self.policy.eager_nodes {
            self.random.between(Duration::ZERO, self.policy.first_round_spread)
        } else {
            Duration::ZERO
        };
        self.nodes[index].probes.follow(NextProbe::At(now + spread));
        self.arm_probe(index);
    }

    pub(crate) fn probe_ended(&mut self, id: AttemptId, reply: &Reply, report: Option<HealthReport>, now: Timestamp) {
        let Some(index) = self.probes.node_of(id).and_then(|node| self.nodes.index_of(node)) else { return };
        if matches!(reply, Reply::Answer(_)) {
            self.network_works(now);
        }
        let measured = match reply {
            Reply::Answer(answer) => answer.took,
            _ => None,
        };
        let outcome = Outcome::of_check(reply, self.nodes[index].has_reported());
        self.conclude_probe(index, &outcome, matches!(reply, Reply::Answer(_)), report, measured, now);
    }

    /// Handles the result of a check. `measured` is its latency if that was measured more precisely than by the
    /// core's clock.
    fn conclude_probe(
        &mut self,
        index: usize,
        outcome: &Outcome,
        answered: bool,
        report: Option<HealthReport>,
        measured: Option<Duration>,
        now: Timestamp,
    ) {
        let is_needed = self.is_needed(index);
        let Some(probe) = self.take_probe(index) else { return };
        let node = self.nodes[index].id;
        let heard = now.since(probe.started);
        let took = measured.map_or(heard, |measured| measured.min(heard));
        let may_blame = !self.local_fault.explains(outcome, probe.started) && self.may_blame(node, outcome, now);
        let usual = self.nodes[index].stats.answered_checks().take(ANSWERS_REMEMBERED).map(|(_, took)| took).min();
        if answered {
            self.echo_came(index, probe.started, took);
        } else {
            self.nodes[index].echo.forget();
        }
        let is_worth_a_trial = answered || is_needed;
        self.change_node(index, now, |node, cx| {
            let check = EndedCheck { began: probe.started, outcome, report, took, may_blame, is_worth_a_trial };
            node.check_ended(check, cx);
        });
        self.settle_identity(index, now);
        self.review_slow_node(index, now);
        self.judge_slowness(now);
        if answered {
            self.line_was_tested(&probe, took, usual.unwrap_or_default(), now);
        }
        if !self.page.visible && self.page.watch_hidden {
            let interval = self.policy.hidden_check_interval;
            let low = interval.saturating_mul(self.policy.health_check_jitter_low_percent) / 100;
            let at = now + self.random.between(low, interval);
            self.nodes[index].probes.postpone(at);
            self.arm_probe(index);
        }
        if let Some(check) = self.nodes[index].stats.checks.back() {
            self.actions.push_back(Action::CheckEnded { node, check: *check });
        }
        self.start_waiting_probes(now);
    }

    /// Returns whether calls wait for the node at `index`, or need it as the leader, and it may be alive: when nothing
    /// answers at all, only if it served its last call.
    fn is_needed(&self, index: usize) -> bool {
        let node = &self.nodes[index];
        let others_answer = || self.nodes.iter().any(|other| other.id != node.id && other.last_check_succeeded());
        (node.probes.recheck_pending || self.leader() == Some(index))
            && (others_answer() || node.traffic.latest_succeeded == Some(true))
    }

    /// Removes and returns the node's check in flight, which frees its connection and its place under the limit.
    fn take_probe(&mut self, index: usize) -> Option<Probe> {
        let node = &mut self.nodes[index];
        let probe = node.probes.take()?;
        self.origins.probe_ended(node.origin);
        self.probes.out.retain(|(id, _)| *id != probe.id);
        Some(probe)
    }

    /// Cancels a check that nobody waits for.
    pub(crate) fn abort_probe(&mut self, index: usize) {
        if let Some(probe) = self.take_probe(index) {
            self.nodes[index].echo.stop_waiting();
            self.actions.push_back(Action::AbortProbe { probe: probe.id });
        }
    }

    /// Handles the timers of a check. One whose lease has expired counts as a timeout, unless the line explains the wait.
    pub(crate) fn check_is_due(&mut self, node: NodeId, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };
        let Some(mut probe) = self.nodes[index].probes.in_flight else { return };
        if probe.witness_at.take().is_some() {
            self.seek_witness(node, probe.started, now);
        } else if let Some(until) = self.check_excused_until(index, &probe, now) {
            probe.lease.renew(until);
        } else {
            self.actions.push_back(Action::AbortProbe { probe: probe.id });
            self.conclude_probe(index, &Outcome::Failure { reason: FailureReason::TimedOut }, false, None, None, now);
            return;
        }
        self.nodes[index].probes.in_flight = Some(probe);
        self.timers.set(probe.due(), Timer::Lease(node));
    }

    fn check_excused_until(&mut self, index: usize, probe: &Probe, now: Timestamp) -> Option<Timestamp> {
        // A node that is known to be unwell does not get the benefit of the doubt, while other checks or calls wait for it.
        let node = &self.nodes[index];
        let is_waited_for = self.view.usable > 0 || (node.probes.recheck_pending && self.outage.is_on());
        let round_trip =
            if !node.usable() && is_waited_for { self.measured_round_trip() } else { self.round_trip(now) };
        let limit = self.policy.probe_timeout.max(self.allowance(round_trip));
        self.excused_until(self.nodes[index].id, probe.started, limit, now)
    }

    pub(crate) fn probe_is_due(&mut self, node: NodeId, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };
        self.nodes[index].echo.asked(now);
        if self.probes.begun >= self.policy.probes_at_once {
            self.nodes[index].probes.follow(NextProbe::At(now + self.policy.probe_pause));
            self.arm_probe(index);
        } else if self.room_for_probe(index) {
            self.start_probe(index, now);
        } else {
            self.nodes[index].probes.set_waits_for_room(true);
            self.probes.waiting.push_back(node);
        }
    }

    fn room_for_probe(&self, index: usize) -> bool {
        self.probes.in_flight() < self.policy.probes_in_flight
            && self.origins.has_room_for_probe(self.nodes[index].origin, &self.policy)
    }

    /// Starts waiting checks after another one has ended. Their timeout begins only now, so that the wait does not
    /// make a node look slow.
    pub(crate) fn start_waiting_probes(&mut self, now: Timestamp) {
        for _ in 0..self.probes.waiting.len() {
            if self.probes.in_flight() >= self.policy.probes_in_flight {
                return;
            }
            let Some(node) = self.probes.waiting.pop_front() else { return };
            let Some(index) = self.nodes.index_of(node) else { continue };
            self.nodes[index].probes.set_waits_for_room(false);
            match self.probe_due_at(index) {
                Some(due) if due <= now => self.probe_is_due(node, now),
                _ => self.arm_probe(index),
            }
        }
    }

    fn start_probe(&mut self, index: usize, now: Timestamp) {
        let id = self.attempt_ids.issue();
        let timeout = self.policy.probe_timeout;
        let probe = Probe {
            id,
            started: now,
            lease: Lease::new(now + timeout),
            witness_at: self.nodes[index].usable().then(|| now + timeout / 2),
            carried_before: self.line.carried(),
        };
        self.change_node(index, now, |node, cx| node.check_started(probe, cx));
        let node = &self.nodes[index];
        self.origins.probe_started(node.origin);
        self.probes.out.push((id, node.id));
        self.probes.begun += 1;
        self.timers.set(probe.due(), Timer::Lease(node.id));
        self.counters.add(Counter::Probe);
        self.actions.push_back(Action::StartProbe { probe: id, node: node.id, url: node.url.clone() });
    }

    /// Returns when the node at `index` is to be checked, if checks are allowed.
    pub(crate) fn probe_due_at(&self, index: usize) -> Option<Timestamp> {
        let node = &self.nodes[index];
        let waits_for_its_turn = self.outage.is_on() && node.state() == NodeState::Failed;
        let watched = self.page.visible || self.page.watch_hidden;
        node.probes.due(watched && !waits_for_its_turn && self.local_fault.since().is_none())
    }

    /// Sets the timer of a node's next check if its time has changed.
    pub(crate) fn arm_probe(&mut self, index: usize) {
        let due = self.probe_due_at(index);
        let node = &mut self.nodes[index];
        if let Some(at) = node.probes.arm(due) {
            self.timers.set(at, Timer::Probe(node.id));
        }
    }

    /// Updates the timers of all nodes after a change of which checks are allowed.
    pub(crate) fn arm_all_probes(&mut self) {
        (0..self.nodes.len()).for_each(|index| self.arm_probe(index));
    }
}
