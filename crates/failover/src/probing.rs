//! Probes, or health checks: when each node is due, how many are in flight at once, and what follows from a result.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::Failover;
use super::event::Action;
use super::ids::{AttemptId, NodeId};
use super::node::{EndedProbe, NodeState};
use super::outcome::{Answer, FailureReason, Outcome, Reply};
use super::probe_deadline::ProbeDeadline;
use super::probe_schedule::{NextProbe, Probe};
use super::report::HealthReport;
use super::snapshot::Counter;
use super::time::Timestamp;
use super::timers::Timer;

/// The probes in flight, and those that wait because of the limit.
#[derive(Debug, Default, Hash)]
pub(crate) struct ProbesInFlight {
    in_flight: Vec<(AttemptId, NodeId)>,
    /// The nodes that will be probed as soon as the limit allows.
    queue: VecDeque<NodeId>,
    started_during_event: usize,
}

impl ProbesInFlight {
    pub fn count(&self) -> usize {
        self.in_flight.len()
    }

    pub fn contains(&self, probe: AttemptId, node: NodeId) -> bool {
        self.in_flight.contains(&(probe, node))
    }

    pub fn event_handled(&mut self) {
        self.started_during_event = 0;
    }

    fn node_of(&self, probe: AttemptId) -> Option<NodeId> {
        self.in_flight.iter().find(|(id, _)| *id == probe).map(|(_, node)| *node)
    }
}

impl Failover {
    /// Requests an immediate health check of every node. A check in flight counts as such.
    pub fn ask_for_round(&mut self, now: Timestamp) {
        for index in 0..self.nodes.len() {
            self.probe_now(index, now);
        }
        self.finish_event(now);
    }

    /// Requests an immediate health check of one node. Does nothing for an index out of range.
    pub fn ask_for_probe_of(&mut self, index: usize, now: Timestamp) {
        if index < self.nodes.len() {
            self.probe_now(index, now);
            self.finish_event(now);
        }
    }

    /// Returns whether a health check of `node` is in flight or was requested.
    pub fn probe_expected(&self, node: NodeId) -> bool {
        self.nodes.get_by_id(node).is_some_and(|node| node.probes.is_pending())
    }

    /// Probes a node before the present event is finished, unless a probe is in flight.
    pub(crate) fn probe_now(&mut self, index: usize, now: Timestamp) {
        self.nodes[index].probes.request(NextProbe::At(now));
        self.update_probe_timer(index);
    }

    /// Probes a node after a short random delay, unless a probe is in flight.
    pub(crate) fn probe_soon(&mut self, index: usize, now: Timestamp) {
        let jitter = self.random.up_to(self.policy.confirm_within);
        self.nodes[index].probes.request(NextProbe::By(now + jitter));
        self.update_probe_timer(index);
    }

    /// Plans a node's first probe: immediately for a small cluster, spread over time for a large one.
    pub(crate) fn plan_first_probe(&mut self, index: usize, now: Timestamp) {
        let is_large_cluster = self.nodes.len() > self.policy.eager_nodes;
        let delay = if is_large_cluster { self.random.up_to(self.policy.first_round_spread) } else { Duration::ZERO };

        self.nodes[index].probes.plan(NextProbe::At(now + delay));
        self.update_probe_timer(index);
    }

    /// Starts the probe of a node that is due, or delays it if too many others have just started or are in flight.
    pub(crate) fn start_or_queue_probe(&mut self, node: NodeId, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };
        self.nodes[index].time_to_first_byte.request_sent(now);

        if self.probes.started_during_event >= self.policy.probes_at_once {
            self.nodes[index].probes.plan(NextProbe::At(now + self.policy.probe_pause));
            self.update_probe_timer(index);
            return;
        }

        let is_below_limit = self.probes.count() < self.policy.probes_in_flight;
        if is_below_limit && self.connections.allows_probe(self.nodes[index].origin, &self.policy) {
            self.start_probe(index, now);
        } else {
            self.nodes[index].probes.set_queued(true);
            self.probes.queue.push_back(node);
        }
    }

    /// Starts queued probes after another one has ended. Their timeout begins only now, so that the wait does not
    /// make a node look slow.
    pub(crate) fn start_queued_probes(&mut self, now: Timestamp) {
        for _ in 0..self.probes.queue.len() {
            if self.probes.count() >= self.policy.probes_in_flight {
                return;
            }

            let Some(node) = self.probes.queue.pop_front() else { return };
            let Some(index) = self.nodes.index_of(node) else { continue };
            self.nodes[index].probes.set_queued(false);

            match self.next_probe_at(index) {
                Some(due) if due <= now => self.start_or_queue_probe(node, now),
                _ => self.update_probe_timer(index),
            }
        }
    }

    fn start_probe(&mut self, index: usize, now: Timestamp) {
        let id = self.attempt_ids.issue();
        let timeout = self.policy.probe_timeout;
        let probe = Probe {
            id,
            started: now,
            deadline: ProbeDeadline::new(now + timeout),
            test_link_at: self.nodes[index].is_usable().then_some(now + timeout / 2),
            link_bytes_at_start: self.link.bytes_received(),
        };
        self.change_node(index, now, |node, cx| node.probe_started(probe, cx));

        let node = &self.nodes[index];
        self.connections.probe_started(node.origin);
        self.probes.in_flight.push((id, node.id));
        self.probes.started_during_event += 1;

        self.timers.set(probe.due(), Timer::ProbeInFlight(node.id));
        self.counters.add(Counter::Probe);
        self.actions.push_back(Action::StartProbe { probe: id, node: node.id, url: Arc::clone(&node.url) });
    }

    /// Handles an unanswered probe. Halfway through its timeout the link is tested. At its deadline it fails, unless the
    /// link explains the wait.
    pub(crate) fn on_probe_timer(&mut self, node: NodeId, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };
        let Some(mut probe) = self.nodes[index].probes.in_flight else { return };

        if probe.test_link_at.is_some() {
            probe.test_link_at = None;
            self.test_link_if_silent(node, probe.started, now);
        } else {
            let timeout = self.probe_timeout_of(index, now);
            let extended = self.investigate_silence_and_extend_wait(node, probe.started, timeout, now);
            let Some(until) = extended else {
                self.actions.push_back(Action::AbortProbe { probe: probe.id });
                self.conclude_probe(index, &Outcome::Failure { reason: FailureReason::TimedOut }, None, None, now);
                return;
            };
            probe.deadline.extend_for_link(until);
        }

        self.nodes[index].probes.in_flight = Some(probe);
        self.timers.set(probe.due(), Timer::ProbeInFlight(node));
    }

    /// Returns how long a probe of the node at `index` may be silent on the present link.
    fn probe_timeout_of(&self, index: usize, now: Timestamp) -> Duration {
        let node = &self.nodes[index];

        // `round_trip` grows while all nodes are silent, and so prolongs the probe; `measured_round_trip` does not. The
        // probe of an unusable node should end promptly if another node is usable, or if calls wait for it in an outage.
        let should_end_promptly = self.summary.usable > 0 || (node.probes.recheck_pending && self.outage.is_active());
        let round_trip =
            if !node.is_usable() && should_end_promptly { self.measured_round_trip() } else { self.round_trip(now) };

        self.policy.probe_timeout.max(self.max_link_delay(round_trip))
    }

    /// Handles the driver's report that a probe has ended, with a response or with a network error.
    pub(crate) fn probe_ended(&mut self, id: AttemptId, reply: &Reply, report: Option<HealthReport>, now: Timestamp) {
        let Some(node) = self.probes.node_of(id) else { return };
        let Some(index) = self.nodes.index_of(node) else { return };

        let answer = match reply {
            Reply::Answer(answer) => Some(answer),
            _ => None,
        };
        if answer.is_some() {
            self.clear_local_fault(now);
        }

        let outcome = Outcome::of_check(reply, self.nodes[index].has_reported());
        self.conclude_probe(index, &outcome, answer, report, now);
    }

    /// Applies the result of a probe to its node, and to everything that waits for one.
    fn conclude_probe(
        &mut self,
        index: usize,
        outcome: &Outcome,
        answer: Option<&Answer>,
        report: Option<HealthReport>,
        now: Timestamp,
    ) {
        let is_answered_or_node_needed = answer.is_some() || self.is_needed_by_calls(index);
        let is_last_hope = self.nodes[index].probes.recheck_pending && self.reaches_only_minority();
        let Some(probe) = self.take_probe(index) else { return };
        let id = self.nodes[index].id;

        // The driver may have measured the latency closer to the network than the core's clock can.
        let elapsed = now.since(probe.started);
        let measured = answer.and_then(|answer| answer.took);
        let took = measured.unwrap_or(elapsed).min(elapsed);
        let usual = self.nodes[index].stats.fastest_recent_probe().unwrap_or_default();

        let is_attributable_to_node = self.screen_for_local_fault(id, outcome, probe.started, now);
        match answer {
            Some(_) => self.record_first_byte(index, probe.started, took),
            None => self.nodes[index].time_to_first_byte.reset(),
        }

        let ended = EndedProbe {
            began: probe.started,
            outcome,
            report,
            took,
            is_attributable_to_node,
            is_answered_or_node_needed,
            is_last_hope,
        };
        self.change_node(index, now, |node, cx| node.probe_ended(ended, cx));

        self.update_identity(index, now);
        self.reevaluate_slow_node(index, now);
        self.evaluate_slowness(now);
        if answer.is_some() {
            self.copy_stalled_transfers(&probe, took, usual, now);
        }

        if !self.page.visible && self.page.probes_while_hidden {
            let pause = self.policy.jittered_probe_interval(self.policy.hidden_check_interval, &mut self.random);
            self.nodes[index].probes.postpone(now + pause);
            self.update_probe_timer(index);
        }

        if let Some(check) = self.nodes[index].stats.probe_results.back() {
            self.actions.push_back(Action::CheckEnded { node: id, check: *check });
        }
        self.start_queued_probes(now);
    }

    /// Returns whether the node at `index` deserves a trial although its probe got no response. Calls must be waiting for it,
    /// or need it as the leader. In addition, another node must have answered its last probe, or this one its last call.
    fn is_needed_by_calls(&self, index: usize) -> bool {
        let node = &self.nodes[index];
        if !node.probes.recheck_pending && self.leader() != Some(index) {
            return false;
        }

        let others_answer = self.nodes.iter().any(|other| other.id != node.id && other.last_probe_succeeded());
        others_answer || node.traffic.latest_succeeded == Some(true)
    }

    /// Aborts a probe that nobody waits for.
    pub(crate) fn abort_probe(&mut self, index: usize) {
        let Some(probe) = self.take_probe(index) else { return };

        self.nodes[index].time_to_first_byte.stop_waiting();
        self.actions.push_back(Action::AbortProbe { probe: probe.id });
    }

    /// Removes and returns the node's probe in flight, which frees its connection and its place under the limit.
    fn take_probe(&mut self, index: usize) -> Option<Probe> {
        let node = &mut self.nodes[index];
        let probe = node.probes.take()?;

        self.connections.probe_ended(node.origin);
        self.probes.in_flight.retain(|(id, _)| *id != probe.id);
        Some(probe)
    }

    /// Returns when the node at `index` is to be probed, if probes are allowed.
    pub(crate) fn next_probe_at(&self, index: usize) -> Option<Timestamp> {
        let node = &self.nodes[index];

        let page_probes = self.page.visible || self.page.probes_while_hidden;
        let waits_for_its_turn = self.outage.is_active() && node.state() == NodeState::Failed;
        let allows_regular_probes = page_probes && !waits_for_its_turn && !self.local_fault.is_confirmed();

        node.probes.due(allows_regular_probes)
    }

    /// Sets the timer of a node's next probe if its time has changed.
    pub(crate) fn update_probe_timer(&mut self, index: usize) {
        let due = self.next_probe_at(index);
        let node = &mut self.nodes[index];
        if node.probes.timer_at() == due {
            return;
        }

        node.probes.set_timer_at(due);
        if let Some(at) = due {
            self.timers.set(at, Timer::ProbeStart(node.id));
        }
    }

    /// Updates the timers of all nodes after a change of which probes are allowed.
    pub(crate) fn update_all_probe_timers(&mut self) {
        for index in 0..self.nodes.len() {
            self.update_probe_timer(index);
        }
    }
}
