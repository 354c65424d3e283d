//! Reads that wait for an election.
//!
//! Many clusters read through their leader. When it is lost, the others answer every read with an error (Consul) or not at
//! all (etcd) until they have elected another, and their probes do not say when that has happened. Such reads are *stuck*.
//! If a node was lost a moment ago (`node_loss`), they wait instead of failing, and one of them at a time is sent again as
//! a *canary*. The first read that is served releases all the others. It also restarts the long polls, because a follower
//! may have forwarded them to the lost leader.
//!
//! None of this applies to nodes that serve reads from their own log, as the reference nodes do (`may_send_canaries`).
//!
//! All stuck reads share one series of canaries, so their number does not grow with the traffic. They take nothing from the
//! retry budget; only a policy without retries has none. If every node responds, there is no election to wait for, and an
//! error is returned at once. If none does, there is nobody to send a canary to.
//!
//! A read is stuck after a 5xx from two nodes, or 800 ms of silence. A canary is sent every 200 ms, later after a fifth of
//! the time since the loss, and once more before a deadline. If most nodes refuse connections, it is an ordinary outage.

use std::sync::Arc;
use std::time::Duration;

use super::node_loss::Voter;
use super::{Attempt, Call, WaitingFor};
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::{AttemptId, CallId, NodeId};
use crate::node::{FailureReason, Node};
use crate::policy::election::{CANARY_PAUSE_DIVISOR, ELECTION_WINDOW, MIN_CANARY_PAUSE, PROBE_PAUSE};
use crate::reachability::Reachability;
use crate::snapshot::Counter;
use crate::stats::Class;
use crate::time::Timestamp;
use crate::timers::Timer;

/// What is known about an election while reads are stuck.
#[derive(Debug, Default, Hash)]
pub(crate) struct Election {
    /// When the stuck reads are evaluated again; `None` while there are none.
    due: Option<Timestamp>,
    /// When the node was lost whose successor they wait for.
    node_lost_at: Option<Timestamp>,
    last_canary: Option<(Timestamp, NodeId)>,
    /// When a read showed the end of the last election.
    ended_at: Option<Timestamp>,
    /// When the nodes were last probed because of a delayed read.
    probed_at: Option<Timestamp>,
}

impl Election {
    pub fn due(&self) -> Option<Timestamp> {
        self.due
    }
}

/// A read's part in the wait for an election.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct ElectionWait {
    /// A response has said that its node cannot serve, without saying why or for how long.
    pub saw_unexplained_error: bool,
    /// The read has waited for an election, so its errors were not the fault of their nodes.
    pub has_waited: bool,
    has_probed_nodes: bool,
    /// It was sent again because another read was served.
    was_released: bool,
}

impl Call {
    /// Returns when the call was submitted, if it has waited for an election.
    pub(super) fn election_wait_began(&self) -> Option<Timestamp> {
        self.election.has_waited.then_some(self.submitted)
    }

    fn may_await_election(&self) -> bool {
        self.spec.read && !self.spec.background && !self.is_trial
    }

    /// Returns whether it is a read without an attempt in flight whose failures an election may explain.
    fn is_waiting_after_failure(&self) -> bool {
        let has_failed = self.election.saw_unexplained_error || self.waiting_for == Some(WaitingFor::Election);
        self.may_await_election() && self.in_flight.is_empty() && (has_failed || self.election.has_waited)
    }
}

impl Failover {
    /// Ends a call that has no node left to ask, unless it is a read that may be served after an election.
    pub(super) fn give_up_or_await_election(&mut self, call: Call, now: Timestamp) {
        if self.should_await_election(&call, now) {
            self.wait(call, WaitingFor::Election);
            self.schedule_election_update(now, now);
        } else {
            self.give_up(call, now);
        }
    }

    fn should_await_election(&self, call: &Call, now: Timestamp) -> bool {
        if !call.may_await_election() || !self.may_send_canaries() {
            return false;
        }

        call.election.saw_unexplained_error || call.election.has_waited || self.recent_node_loss(now).is_some()
    }

    /// Starts to watch for an election, because this call is late or has failed and may become stuck.
    pub(super) fn watch_read_for_election(&mut self, id: CallId, now: Timestamp) {
        if self.calls.get(&id).is_some_and(Call::may_await_election) && self.may_send_canaries() {
            self.schedule_election_update(now, now);
        }
    }

    /// Makes [`Failover::update_election`] run after every event from now on, and at `at` at the latest.
    fn schedule_election_update(&mut self, at: Timestamp, now: Timestamp) {
        if self.election.due.is_none_or(|due| due <= now || at < due) {
            self.election.due = Some(at);
            self.timers.set(at, Timer::Election);
        }
    }

    /// Decides whether the stuck reads wait for an election, and sends a canary if it is time.
    pub(crate) fn update_election(&mut self, now: Timestamp) {
        if self.election.due.is_none() {
            return;
        }

        let stuck = self.reads_stuck_for(self.policy.silence_unmeasured, now);
        let delayed = self.delayed_reads(&stuck, now);
        self.probe_for_lost_node(&delayed, now);

        self.election.node_lost_at = if stuck.is_empty() { None } else { self.election_start(now) };
        if let Some(lost_at) = self.election.node_lost_at {
            let voters = self.voters(now);
            self.begin_election_wait(&stuck, &voters, now);
            let next_canary = self.send_canary_if_due(&stuck, &voters, lost_at, now);
            self.schedule_election_update(next_canary, now);
            return;
        }

        let is_probing = self.is_probing_for_lost_node(now);
        if !is_probing {
            self.end_election_wait(&stuck, now);
        }

        if let Some(at) = self.next_silence_threshold(is_probing, now) {
            self.schedule_election_update(at, now);
        } else if self.calls.values().any(|call| self.may_be_stuck(call)) {
            self.schedule_election_update(now + ELECTION_WINDOW, now);
        } else {
            self.election.due = None;
        }
    }

    /// Returns when the node was lost whose successor the others may be electing now.
    fn election_start(&self, now: Timestamp) -> Option<Timestamp> {
        if !self.may_send_canaries() {
            return None;
        }
        if let Some(lost_at) = self.recent_node_loss(now) {
            return Some(lost_at);
        }

        // A node that is back already has still caused an election.
        let lost_at = self.election.node_lost_at?;
        let may_be_electing = now.since(lost_at) < ELECTION_WINDOW && self.is_any_node_in_trouble();
        may_be_electing.then_some(lost_at)
    }

    /// Returns whether an election may keep reads from being served, and they may be sent to other nodes.
    pub(super) fn may_send_canaries(&self) -> bool {
        self.nodes.len() > 1
            && self.policy.retry_tokens > 0
            && !self.operator.has_pinned_node()
            && !self.local_fault.is_confirmed()
            && !self.link_reference_nodes().any(Node::reads_locally)
    }

    /// Returns the reads that wait after a failure, or have been silent for `silence` and for longer than the link explains.
    fn reads_stuck_for(&self, silence: Duration, now: Timestamp) -> Vec<CallId> {
        let limit = silence.max(self.link_delay_from_probes(now));

        self.calls_where(|call| {
            if call.is_waiting_after_failure() {
                return true;
            }

            let is_late = now.since(call.submitted) >= limit && !self.link.has_downloaded_since(call.submitted);
            self.is_silent_read(call) && (is_late || call.election.has_waited)
        })
    }

    /// Returns the *delayed* reads, for which the nodes are probed. That begins before a read is stuck, once two nodes
    /// have not served it, because probes may take a second without a leader.
    fn delayed_reads(&self, stuck: &[CallId], now: Timestamp) -> Vec<CallId> {
        let mut delayed = self.reads_stuck_for(self.policy.silence_floor / 2, now);

        delayed.retain(|id| {
            let Some(call) = self.calls.get(id) else { return false };
            call.trace.len() > 1 || (!call.in_flight.is_empty() && stuck.contains(id))
        });
        delayed
    }

    fn may_be_stuck(&self, call: &Call) -> bool {
        self.is_silent_read(call) || call.is_waiting_after_failure()
    }

    /// Returns whether the call is an unanswered read whose node has no reason to take long.
    fn is_silent_read(&self, call: &Call) -> bool {
        !call.spec.slow && self.is_unanswered_read(call)
    }

    /// Returns whether the call is a read that is in flight, and no response to it has begun.
    fn is_unanswered_read(&self, call: &Call) -> bool {
        if !call.may_await_election() || call.in_flight.is_empty() {
            return false;
        }

        call.in_flight.iter().all(|id| self.attempts.get(id).is_some_and(|attempt| attempt.transfer.is_none()))
    }

    /// Returns when the next silent read becomes delayed or stuck, or the next probe shows that its node is silent.
    fn next_silence_threshold(&self, is_probing: bool, now: Timestamp) -> Option<Timestamp> {
        let link_delay = self.link_delay_from_probes(now);
        let delayed_after = link_delay.max(self.policy.silence_floor / 2);
        let stuck_after = link_delay.max(self.policy.silence_unmeasured);

        let mut thresholds = Vec::new();
        for call in self.calls.values().filter(|call| self.is_silent_read(call)) {
            thresholds.push(call.submitted + delayed_after);
            thresholds.push(call.submitted + stuck_after);
        }
        if is_probing {
            for probe in self.link_reference_nodes().filter_map(|node| node.probes.in_flight) {
                thresholds.push(probe.started + self.probe_silence_limit(now));
            }
        }

        thresholds.into_iter().filter(|at| *at > now).min()
    }

    /// Probes the nodes that have not responded to a delayed read, once for each read: one of them may be lost. If one
    /// answers with an error, the others are probed too, because the same error from all means no loss.
    fn probe_for_lost_node(&mut self, delayed: &[CallId], now: Timestamp) {
        if delayed.is_empty() || self.election.node_lost_at.is_some() || !self.may_send_canaries() {
            return;
        }

        let responders = self.take_responders_of_newest(delayed);
        let has_paused = self.election.probed_at.is_none_or(|at| now.since(at) >= PROBE_PAUSE);
        let begins_round = responders.is_some() && has_paused && self.summary.usable > 1;
        if begins_round {
            self.election.probed_at = Some(now);
        }
        let responders = responders.unwrap_or_default();

        let voters = self.voters(now);
        let has_probe_error = voters.iter().any(|voter| voter.reachability == Reachability::Unhealthy);
        for voter in voters {
            let node = &self.nodes[voter.index];
            if voter.reachability != Reachability::Healthy || node.probes.is_pending() {
                continue;
            }

            let has_not_responded = begins_round && !responders.contains(&node.url);
            let may_have_same_error = has_probe_error && node.probes.last_ended < self.election.probed_at;
            if has_not_responded || may_have_same_error {
                self.probe_now(voter.index, now);
            }
        }
    }

    /// Marks the delayed reads as having caused probes. Returns the URLs of the nodes that answered 500 to the newest one
    /// that was not marked before; `None` if all were.
    fn take_responders_of_newest(&mut self, delayed: &[CallId]) -> Option<Vec<Arc<str>>> {
        let mut responders = None;

        for id in delayed {
            let Some(call) = self.calls.get_mut(id) else { continue };
            if call.election.has_probed_nodes {
                continue;
            }

            call.election.has_probed_nodes = true;
            let errors = call.trace.iter().filter(|step| step.reason == Some(FailureReason::Status(500)));
            responders = Some(errors.map(|step| Arc::clone(&step.node)).collect());
        }

        responders
    }

    /// Marks the stuck reads as waiting for an election, and ends the throttling of nodes whose 503 the election explains.
    fn begin_election_wait(&mut self, stuck: &[CallId], voters: &[Voter], now: Timestamp) {
        for id in stuck {
            if let Some(call) = self.calls.get_mut(id) {
                call.election.has_waited = true;
            }
        }

        for voter in voters {
            if self.nodes[voter.index].throttle.is_unexplained(now) {
                self.change_node(voter.index, now, |node, _| node.throttle.end());
            }
        }
    }

    /// Ends the reads that only wait for an election, because there is none.
    fn end_election_wait(&mut self, stuck: &[CallId], now: Timestamp) {
        for id in stuck {
            let is_waiting = self.calls.get(id).is_some_and(|call| call.waiting_for == Some(WaitingFor::Election));
            if !is_waiting {
                continue;
            }

            let Some(call) = self.calls.remove(id) else { continue };
            self.give_up(call, now);
        }
    }

    /// Sends the stuck read that has been idle longest to the next node, if it is time. Returns when the next canary is due.
    fn send_canary_if_due(
        &mut self,
        stuck: &[CallId],
        voters: &[Voter],
        lost_at: Timestamp,
        now: Timestamp,
    ) -> Timestamp {
        if let Some(last) = self.last_canary_at(stuck) {
            let due = self.canary_after(last, stuck, lost_at, now);
            if due > now {
                return due;
            }
        }

        let next_due = self.canary_after(now, stuck, lost_at, now);
        let Some(index) = self.next_canary_node(voters, now) else { return next_due };
        // A read from a slow endpoint comes last, because it takes long to show that it is being served.
        let idlest = self.calls_of(stuck).min_by_key(|call| (call.spec.slow, call.last_sent()));
        let Some(id) = idlest.map(|call| call.id) else { return next_due };

        self.election.last_canary = Some((now, self.nodes[index].id));
        self.free_connection_for_read(index, now, now);
        if let Some(call) = self.calls.remove(&id) {
            self.resend_read(call, index, now);
        }

        next_due
    }

    /// Returns when the last canary was sent. A new read that has met an error is as good as one.
    fn last_canary_at(&self, stuck: &[CallId]) -> Option<Timestamp> {
        let failed = self.calls_of(stuck).filter(|call| call.in_flight.is_empty() && !call.trace.is_empty());
        let last_failed = failed.map(Call::last_sent).max();
        let last_canary = self.election.last_canary.map(|(at, _)| at);

        last_failed.max(last_canary)
    }

    /// Returns when the canary is due that follows one from `previous`.
    fn canary_after(&self, previous: Timestamp, stuck: &[CallId], lost_at: Timestamp, now: Timestamp) -> Timestamp {
        let min_pause = MIN_CANARY_PAUSE.max(self.link_delay_from_probes(now));
        let pause = now.since(lost_at) / CANARY_PAUSE_DIVISOR;

        // Every read gets a last chance before its deadline.
        let last_chance = self.calls_of(stuck).map(|call| call.deadline.saturating_sub(min_pause)).min().unwrap_or(now);
        (previous + pause).min(last_chance).max(previous + min_pause)
    }

    /// Returns the node after that of the last canary, among those that respond or, if none does, those that are silent.
    fn next_canary_node(&self, voters: &[Voter], now: Timestamp) -> Option<usize> {
        let any_responds = voters.iter().any(|voter| voter.reachability.responds());
        let worst_allowed = if any_responds { Reachability::Unhealthy } else { Reachability::Silent };

        let mut candidates = Vec::new();
        for voter in voters {
            if voter.reachability <= worst_allowed && !self.nodes[voter.index].throttle.is_active(now) {
                candidates.push(voter.index);
            }
        }

        if let Some((_, last_node)) = self.election.last_canary
            && let Some(position) = candidates.iter().position(|index| self.nodes[*index].id == last_node)
        {
            return Some(candidates[(position + 1) % candidates.len()]);
        }
        candidates.first().copied()
    }

    fn calls_of(&self, ids: &[CallId]) -> impl Iterator<Item = &Call> {
        ids.iter().filter_map(|id| self.calls.get(id))
    }

    /// Sends the stuck reads to the node that has just served the attempt `served`. `election_wait_began` is when the
    /// call of that attempt began, if it has waited for an election.
    pub(super) fn release_stuck_reads(
        &mut self,
        served: &Attempt,
        election_wait_began: Option<Timestamp>,
        now: Timestamp,
    ) {
        let Some(index) = self.nodes.index_of(served.node) else { return };

        if self.election.node_lost_at.is_some() {
            // Where some reads need no leader, their success says nothing about the others, which follow it only once.
            let released = self.calls_where(|call| {
                self.may_be_stuck(call)
                    && call.last_sent() < served.started
                    && (election_wait_began.is_some() || !call.election.was_released)
            });
            self.resend_reads(released, index, served.started, now);
        }

        let ends_new_election = election_wait_began > self.election.ended_at;
        if ends_new_election {
            self.election.ended_at = Some(now);
            self.restart_long_polls(index, served.started, now);
        }
    }

    /// Aborts the unanswered long polls, which may wait at the lost leader, and sends them to the node at `index`.
    fn restart_long_polls(&mut self, index: usize, sent_before: Timestamp, now: Timestamp) {
        let long_polls =
            self.calls_where(|call| call.is_long_poll() && self.is_unanswered_read(call) && call.last_sent() < now);

        for id in &long_polls {
            let Some(call) = self.calls.get_mut(id) else { continue };
            let attempts = std::mem::take(&mut call.in_flight);
            self.abort_attempts(&attempts, now);
        }

        self.resend_reads(long_polls, index, sent_before, now);
    }

    fn resend_reads(&mut self, reads: Vec<CallId>, index: usize, sent_before: Timestamp, now: Timestamp) {
        for id in reads {
            self.free_connection_for_read(index, sent_before, now);

            let Some(mut call) = self.calls.remove(&id) else { continue };
            call.election.was_released = true;
            self.resend_read(call, index, now);
        }
    }

    /// Sends a stuck read to the node at `index`, or a long poll to another node if that one has enough of them.
    fn resend_read(&mut self, mut call: Call, index: usize, now: Timestamp) {
        call.election.has_waited = true;
        let index = if call.is_long_poll() { self.node_for_long_poll(index, now) } else { index };

        if self.must_wait_for_connection(&call, index) {
            let attempts = std::mem::take(&mut call.in_flight);
            self.abort_attempts(&attempts, now);
            call.tried.clear();
            call.retries.next_is_free = true;
        }

        self.counters.add(Counter::Move);
        let why = if call.in_flight.is_empty() { AttemptReason::Moved } else { AttemptReason::Rescued };
        self.start_or_queue(call, index, why, now);
    }

    /// Returns `preferred`, unless its origin cannot take another long poll and that of another responding node can.
    fn node_for_long_poll(&self, preferred: usize, now: Timestamp) -> usize {
        if !self.is_full_of_long_requests(self.nodes[preferred].origin) {
            return preferred;
        }

        for voter in self.voters(now) {
            if voter.reachability.responds() && !self.is_full_of_long_requests(self.nodes[voter.index].origin) {
                return voter.index;
            }
        }

        preferred
    }

    /// Aborts silent reads from before `sent_before` until the origin of the node at `index` has a connection to spare: a
    /// browser would queue another request behind them. The oldest are kept, because they may only be slow.
    fn free_connection_for_read(&mut self, index: usize, sent_before: Timestamp, now: Timestamp) {
        let origin = self.nodes[index].origin;

        let mut in_flight = 0;
        let mut silent_reads: Vec<(AttemptId, CallId)> = Vec::new();
        for (id, attempt) in self.attempts.iter().filter(|(_, attempt)| self.goes_to(attempt, origin)) {
            in_flight += 1;

            let is_ordinary_read = attempt.class == Class::Read && !attempt.is_slow_endpoint && !attempt.is_trial;
            if is_ordinary_read && attempt.transfer.is_none() && attempt.started < sent_before {
                silent_reads.push((*id, attempt.call));
            }
        }

        for (attempt_id, call_id) in silent_reads.into_iter().rev() {
            if in_flight < self.policy.origin_requests && self.has_free_connection(origin) {
                break;
            }

            in_flight -= 1;
            self.abort_attempts(&[attempt_id], now);

            let Some(mut call) = self.calls.remove(&call_id) else { continue };
            call.in_flight.retain(|id| *id != attempt_id);
            if call.in_flight.is_empty() && call.waiting_for.is_none() {
                let waiting_for = if call.may_await_election() { WaitingFor::Election } else { WaitingFor::AnyNode };
                call.waiting_for = Some(waiting_for);
            }
            self.put_back_call(call);
        }
    }
}
