//! Reads that wait for an election.
//!
//! Many clusters read through their leader. When it is lost, the others answer every read with an error (Consul) or not at
//! all (etcd) until they have elected another, and their health checks do not say when that has happened. Such reads are
//! *stuck*. If a node was lost a moment ago, they wait instead of failing, and one of them at a time is sent again as a
//! *poll*. The first read that is served releases all the others. It also renews the long polls, because a follower may have
//! passed them on to the lost leader.
//!
//! Polls belong to the loss and not to a call, so their number does not grow with the traffic, and they take nothing from the
//! retry budget; only a policy without retries has none. If every node responds, there is no election to wait for, and an
//! error is returned at once. If none does, there is nobody to poll.
//!
//! A read is stuck after a 5xx from two nodes, or 800 ms of silence. A poll is sent every 200 ms, later after a fifth of
//! the time since the loss, and once more before a deadline. If most nodes refuse connections, it is an ordinary outage.

use std::sync::Arc;
use std::time::Duration;

use super::{Attempt, Call, WaitingFor};
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::{AttemptId, CallId, NodeId};
use crate::node::{FailureReason, Node};
use crate::policy::election::{CHECK_PAUSE, PAUSE_DIVISOR, RECENT, SHORTEST_PAUSE, WINDOW};
use crate::reach::Reach;
use crate::snapshot::Counter;
use crate::stats::Class;
use crate::time::Timestamp;
use crate::timers::Timer;

/// What is known about an election while reads are stuck.
#[derive(Debug, Default, Hash)]
pub(crate) struct Election {
    /// When the stuck reads are looked at again; `None` while there are none.
    due: Option<Timestamp>,
    /// When the node was lost whose successor they wait for.
    lost_at: Option<Timestamp>,
    last_poll: Option<(Timestamp, NodeId)>,
    /// When a read showed the end of the last election.
    ended_at: Option<Timestamp>,
    /// When the nodes were last checked for a stuck read.
    checked_at: Option<Timestamp>,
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
    pub met_failure: bool,
    /// The read has waited for an election, so its errors were not the fault of their nodes.
    pub has_waited: bool,
    has_checked_nodes: bool,
    /// It was sent again because another read was served.
    was_released: bool,
}

impl Call {
    fn may_await_election(&self) -> bool {
        self.spec.read && !self.spec.background && !self.is_trial
    }

    /// Returns when its latest attempt began.
    fn last_sent(&self) -> Timestamp {
        self.submitted + self.trace.last().map(|step| step.started_after).unwrap_or_default()
    }
}

impl Failover {
    /// Ends a call that has no node left to ask, unless it is a read that an election may still serve.
    pub(super) fn give_up_or_await_election(&mut self, call: Call, now: Timestamp) {
        let has_reason = || call.election.met_failure || call.election.has_waited || self.recent_loss(now).is_some();
        if call.may_await_election() && self.may_poll() && has_reason() {
            self.wait(call, WaitingFor::Election);
            self.watch_for_election(now, now);
        } else {
            self.give_up(call, now);
        }
    }

    /// Notes a read that is late or has met a failure, and may become stuck.
    pub(super) fn watch_read(&mut self, id: CallId, now: Timestamp) {
        if self.calls.get(&id).is_some_and(Call::may_await_election) && self.may_poll() {
            self.watch_for_election(now, now);
        }
    }

    /// Looks at the reads after every event from now on, and at `at` at the latest.
    fn watch_for_election(&mut self, at: Timestamp, now: Timestamp) {
        if self.election.due.is_none_or(|due| due <= now || at < due) {
            self.election.due = Some(at);
            self.timers.set(at, Timer::Election);
        }
    }

    /// Decides whether the stuck reads wait for an election, and polls if it is time.
    pub(crate) fn settle_election(&mut self, now: Timestamp) {
        if self.election.due.is_none() {
            return;
        }
        // The checks begin early, once two nodes have not served a read: without a leader, they may take a second.
        let mut overdue = self.reads_stuck_for(self.policy.silence_floor / 2, now);
        let stuck = self.reads_stuck_for(self.policy.silence_unmeasured, now);
        overdue.retain(|id| {
            let is_silent_for_long = |call: &Call| !call.live.is_empty() && stuck.contains(id);
            self.calls.get(id).is_some_and(|call| call.trace.len() > 1 || is_silent_for_long(call))
        });
        self.check_nodes_for(&overdue, now);
        // A node that is back already has still caused an election.
        let is_unsettled = |at: &Timestamp| now.since(*at) < WINDOW && self.is_any_node_in_trouble();
        let lost_at = || self.recent_loss(now).or(self.election.lost_at.filter(is_unsettled));
        self.election.lost_at = if stuck.is_empty() || !self.may_poll() { None } else { lost_at() };
        if let Some(lost_at) = self.election.lost_at {
            let next = self.poll_if_due(&stuck, lost_at, now);
            self.watch_for_election(next, now);
            return;
        }
        let is_checking = self.is_checking_nodes(now);
        if !is_checking {
            self.end_election_wait(&stuck, now);
        }
        match self.next_threshold(is_checking, now) {
            Some(at) => self.watch_for_election(at, now),
            None if self.calls.values().any(|call| self.is_silent_read(call) || self.waits_after_failure(call)) => {
                self.watch_for_election(now + WINDOW, now);
            }
            None => self.election.due = None,
        }
    }

    /// Returns when the silence of a read or of a check next gains a meaning, without any event.
    fn next_threshold(&self, is_checking: bool, now: Timestamp) -> Option<Timestamp> {
        let limits =
            [self.policy.silence_floor / 2, self.policy.silence_unmeasured].map(|at| at.max(self.usual_silence(now)));
        let reads = self.calls.values().filter(|call| self.is_silent_read(call));
        let of_reads = reads.flat_map(|call| limits.map(|limit| call.submitted + limit));
        let checks = self.witness_indexes().filter_map(|index| self.nodes[index].probes.in_flight);
        let of_checks = checks.filter(|_| is_checking).map(|probe| probe.started + self.check_silence(now));
        of_reads.chain(of_checks).filter(|at| *at > now).min()
    }

    /// Sends the stuck reads to the node that has just served `served`. `waited_since` is when its call began, if that has waited
    /// for an election.
    pub(super) fn release_stuck_reads(&mut self, served: &Attempt, waited_since: Option<Timestamp>, now: Timestamp) {
        let Some(index) = self.nodes.index_of(served.node) else { return };
        if self.election.lost_at.is_some() {
            // Where some reads need no leader, their success says nothing about the others, which follow it only once.
            let is_released = |call: &&Call| {
                (self.waits_after_failure(call) || self.is_silent_read(call))
                    && call.last_sent() < served.started
                    && (waited_since.is_some() || !call.election.was_released)
            };
            let released = self.calls.values().filter(is_released).map(|call| call.id).collect();
            self.send_all_again(released, index, served.started, now);
        }
        if waited_since > self.election.ended_at {
            self.election.ended_at = Some(now);
            let may_hang = |call: &&Call| call.is_long_poll() && self.is_unanswered(call) && call.last_sent() < now;
            let renewed: Vec<CallId> = self.calls.values().filter(may_hang).map(|call| call.id).collect();
            for id in &renewed {
                let live = self.calls.get_mut(id).map(|call| std::mem::take(&mut call.live)).unwrap_or_default();
                self.abandon(&live, now);
            }
            self.send_all_again(renewed, index, served.started, now);
        }
    }

    fn send_all_again(&mut self, reads: Vec<CallId>, index: usize, sent_before: Timestamp, now: Timestamp) {
        for id in reads {
            self.make_room(index, sent_before, now);
            let Some(mut call) = self.calls.remove(&id) else { continue };
            call.election.was_released = true;
            self.send_again(call, index, now);
        }
    }

    /// Returns the reads that wait after a failure, or have been silent for `silence` and for longer than the line explains.
    fn reads_stuck_for(&self, silence: Duration, now: Timestamp) -> Vec<CallId> {
        let limit = silence.max(self.usual_silence(now));
        let is_stuck = |call: &&Call| {
            let is_late = now.since(call.submitted) >= limit && !self.has_flowed_since(call.submitted);
            self.waits_after_failure(call) || (self.is_silent_read(call) && (is_late || call.election.has_waited))
        };
        self.calls.values().filter(is_stuck).map(|call| call.id).collect()
    }

    fn waits_after_failure(&self, call: &Call) -> bool {
        let has_failed = call.election.met_failure || call.waiting_for == Some(WaitingFor::Election);
        call.may_await_election() && call.live.is_empty() && (has_failed || call.election.has_waited)
    }

    /// Returns whether the call is an unanswered read whose node has no reason to wait.
    fn is_silent_read(&self, call: &Call) -> bool {
        !call.spec.slow && self.is_unanswered(call)
    }

    /// Returns whether the call is a read that is on its way, and no response to it has begun.
    fn is_unanswered(&self, call: &Call) -> bool {
        let is_silent = |id: &AttemptId| self.attempts.get(id).is_some_and(|attempt| attempt.transfer.is_none());
        call.may_await_election() && !call.live.is_empty() && call.live.iter().all(is_silent)
    }

    /// Returns for how long the line may keep a response from beginning. Only successful checks of nodes with a quorum
    /// show how it is now: the others may have waited for a leader.
    fn usual_silence(&self, now: Timestamp) -> Duration {
        let measured = |node: &Node| match node.reported.lacks_quorum() {
            true => node.stats.answered_checks().map(|(_, took)| (true, took)).min(),
            false => node.stats.answered_checks().next().map(|(at, took)| (now.since(at) > RECENT, took)),
        };
        let fastest_of_the_recent = self.witness_indexes().filter_map(|index| measured(&self.nodes[index])).min();
        self.allowance(fastest_of_the_recent.map_or(self.policy.attempt_timeout, |(_, took)| took))
    }

    /// Returns after how long a health check in flight shows that its node is silent.
    fn check_silence(&self, now: Timestamp) -> Duration {
        self.policy.silence_floor.max(self.usual_silence(now))
    }

    /// Returns whether an election may keep reads from being served, and they may be sent to other nodes. A node that reports
    /// what it has applied of the log reads from that, with or without a leader.
    fn may_poll(&self) -> bool {
        let reads_locally = |node: &Node| node.reported.health.as_ref().is_some_and(|it| it.last_applied.is_some());
        self.nodes.len() > 1
            && self.policy.retry_tokens > 0
            && self.choices.required_node().is_none()
            && self.local_fault.since().is_none()
            && !self.witness_indexes().any(|index| reads_locally(&self.nodes[index]))
    }

    /// Returns the nodes that stand for the cluster, each once, with how they respond.
    fn electorate(&self, now: Timestamp) -> Vec<(usize, Reach)> {
        let limit = self.check_silence(now);
        let mut nodes: Vec<(usize, Reach)> = Vec::new();
        for index in self.witness_indexes().chain(self.leader()) {
            if !self.nodes[index].identity.is_foreign() && nodes.iter().all(|(known, _)| *known != index) {
                nodes.push((index, self.nodes[index].reach_at(now, limit)));
            }
        }
        nodes
    }

    fn is_any_node_in_trouble(&self) -> bool {
        self.witness_indexes().any(|index| self.nodes[index].state().is_in_trouble())
    }

    /// Returns when a node was lost, if the others may be electing its successor.
    fn recent_loss(&self, now: Timestamp) -> Option<Timestamp> {
        let nodes = self.electorate(now);
        let count = |wanted| nodes.iter().filter(|(_, reach)| *reach == wanted).count();
        let has_leader = nodes.iter().any(|(index, reach)| Some(*index) == self.leader() && *reach == Reach::Well);
        let responding = count(Reach::Well) + count(Reach::Alive);
        // Where every node responds, a proxy may do so for one that is lost. Then a majority of the checks succeeds.
        let is_lost = |reach: Reach| match responding == nodes.len() {
            true => reach == Reach::Alive && count(Reach::Well) * 2 > nodes.len() && !self.is_checking_nodes(now),
            false => !reach.responds(),
        };
        // If all nodes are silent, they or the line hang, and polls would only add to that.
        let has_witness = || {
            count(Reach::Gone) > 0 || nodes.iter().any(|(index, reach)| self.has_just_responded(*index, *reach, now))
        };
        if has_leader || count(Reach::Gone) * 2 > nodes.len() || !has_witness() {
            return None;
        }
        let lost_at = |node: &Node| if node.usable() { node.latest_check_at() } else { Some(node.health.since) };
        let lost = nodes.iter().filter(|(_, reach)| is_lost(*reach));
        lost.filter_map(|(index, _)| lost_at(&self.nodes[*index])).max().filter(|at| now.since(*at) < WINDOW)
    }

    /// Returns whether the node responds, and no check is open that may yet show otherwise.
    fn has_just_responded(&self, index: usize, reach: Reach, now: Timestamp) -> bool {
        let Node { probes, stats, .. } = &self.nodes[index];
        let has_overtaken_check = probes.in_flight.is_some_and(|probe| stats.last_seen > Some(probe.started));
        reach.responds() && (!probes.is_expected() || has_overtaken_check || probes.checked_within(RECENT, now))
    }

    /// Checks the nodes that have not responded to an overdue read, once for each read: one of them may be lost. If one
    /// answers with an error, the others are checked too, because the same error from all means no loss.
    fn check_nodes_for(&mut self, overdue: &[CallId], now: Timestamp) {
        if overdue.is_empty() || self.election.lost_at.is_some() || !self.may_poll() {
            return;
        }
        let mut responders = None;
        for id in overdue {
            let Some(call) = self.calls.get_mut(id) else { continue };
            if !std::mem::replace(&mut call.election.has_checked_nodes, true) {
                let answered = call.trace.iter().filter(|step| step.reason == Some(FailureReason::Status(500)));
                responders = Some(answered.map(|step| Arc::clone(&step.node)).collect::<Vec<_>>());
            }
        }
        let is_due = self.election.checked_at.is_none_or(|at| now.since(at) >= CHECK_PAUSE) && self.view.usable > 1;
        let responders = responders.filter(|_| is_due);
        if responders.is_some() {
            self.election.checked_at = Some(now);
        }
        let nodes = self.electorate(now);
        let has_error = nodes.iter().any(|(_, reach)| *reach == Reach::Alive);
        for (index, _) in nodes.into_iter().filter(|(_, reach)| *reach == Reach::Well) {
            let node = &self.nodes[index];
            let is_unheard = responders.as_ref().is_some_and(|responders| !responders.contains(&node.url));
            let is_unconfirmed = has_error && node.probes.last_ended < self.election.checked_at;
            if (is_unheard || is_unconfirmed) && !node.probes.is_expected() {
                self.ask_for_probe(index, now);
            }
        }
    }

    /// Returns whether a check is open that may show a node to be lost, or to be there.
    fn is_checking_nodes(&self, now: Timestamp) -> bool {
        let is_open = |index: usize| self.nodes[index].reach() == Reach::Well && self.nodes[index].probes.is_expected();
        self.may_poll() && self.electorate(now).iter().any(|(index, _)| is_open(*index))
    }

    /// Ends the reads that only wait for an election, because there is none.
    fn end_election_wait(&mut self, stuck: &[CallId], now: Timestamp) {
        for id in stuck {
            let waits = self.calls.get(id).is_some_and(|call| call.waiting_for == Some(WaitingFor::Election));
            if let Some(call) = waits.then(|| self.calls.remove(id)).flatten() {
                self.give_up(call, now);
            }
        }
    }

    /// Sends the stuck read that has been idle longest to the next node, if it is time. Returns when the next poll is due.
    fn poll_if_due(&mut self, stuck: &[CallId], lost_at: Timestamp, now: Timestamp) -> Timestamp {
        for id in stuck {
            self.calls.get_mut(id).into_iter().for_each(|call| call.election.has_waited = true);
        }
        let mut nodes = self.electorate(now);
        for (index, _) in &nodes {
            if self.nodes[*index].is_held_without_reason(now) {
                self.change_node(*index, now, |node, _| node.end_hold());
            }
        }
        let worst = if nodes.iter().any(|(_, reach)| reach.responds()) { Reach::Alive } else { Reach::Silent };
        nodes.retain(|(index, reach)| *reach <= worst && !self.nodes[*index].held(now));
        let reads = || stuck.iter().filter_map(|id| self.calls.get(id));
        let shortest = SHORTEST_PAUSE.max(self.usual_silence(now));
        // A read gets a last chance before its deadline.
        let last_chance = reads().map(|call| call.deadline.saturating_sub(shortest)).min().unwrap_or(now);
        let next_after = |at: Timestamp| (at + now.since(lost_at) / PAUSE_DIVISOR).min(last_chance).max(at + shortest);
        let next = next_after(now);
        let last_node = self.election.last_poll.and_then(|(_, node)| self.nodes.index_of(node));
        // A new read that has met an error is as good as a poll.
        let failed = reads().filter(|call| call.live.is_empty() && !call.trace.is_empty()).map(Call::last_sent);
        let last = failed.chain(self.election.last_poll.map(|(at, _)| at)).max();
        if let Some(due) = last.map(next_after).filter(|due| *due > now) {
            return due;
        }
        let turn = nodes.iter().position(|(index, _)| Some(*index) == last_node).map_or(0, |turn| turn + 1);
        // That a slow read is being served does not show.
        let idlest = reads().min_by_key(|call| (call.spec.slow, call.last_sent())).map(|call| call.id);
        if let Some(((index, _), id)) = nodes.get(turn).or(nodes.first()).copied().zip(idlest) {
            self.election.last_poll = Some((now, self.nodes[index].id));
            self.make_room(index, now, now);
            if let Some(call) = self.calls.remove(&id) {
                self.send_again(call, index, now);
            }
        }
        next
    }

    /// Sends a stuck read to the node at `index`, or a long poll to another node if that one has enough of them.
    fn send_again(&mut self, mut call: Call, mut index: usize, now: Timestamp) {
        call.election.has_waited = true;
        let is_tied_up = |index: usize| self.origin_is_tied_up(self.nodes[index].origin);
        if call.is_long_poll() && is_tied_up(index) {
            let mut others = self.electorate(now).into_iter().filter(|(_, reach)| reach.responds());
            index = others.find(|(other, _)| !is_tied_up(*other)).map_or(index, |(other, _)| other);
        }
        if self.needs_room(&call, index) && !self.origin_has_room(self.nodes[index].origin) {
            let live = std::mem::take(&mut call.live);
            self.abandon(&live, now);
            call.tried.clear();
            call.retries.next_is_free = true;
        }
        self.counters.add(Counter::Move);
        let why = if call.live.is_empty() { AttemptReason::Moved } else { AttemptReason::Rescued };
        self.start_or_queue(call, index, why, now);
    }

    /// Cancels silent reads from before `sent_before` until the origin of the node at `index` has a connection to spare: a
    /// browser would queue another request behind them. The oldest are kept, because they may only be slow.
    fn make_room(&mut self, index: usize, sent_before: Timestamp, now: Timestamp) {
        let origin = self.nodes[index].origin;
        let is_here = |attempt: &Attempt| {
            self.nodes.index_of(attempt.node).is_some_and(|index| self.nodes[index].origin == origin)
        };
        let is_silent = |attempt: &Attempt| {
            attempt.class == Class::Read && attempt.transfer.is_none() && !attempt.slow && !attempt.is_trial
        };
        let here = || self.attempts.iter().filter(|(_, attempt)| is_here(attempt));
        let mut in_flight = here().count();
        let silent = here().filter(|(_, attempt)| is_silent(attempt) && attempt.started < sent_before);
        let youngest_first: Vec<(AttemptId, CallId)> = silent.map(|(id, attempt)| (*id, attempt.call)).rev().collect();
        for (id, call) in youngest_first {
            if in_flight < self.policy.origin_requests as usize && self.origin_has_room(origin) {
                break;
            }
            in_flight -= 1;
            self.abandon(&[id], now);
            let Some(mut call) = self.calls.remove(&call) else { continue };
            call.live.retain(|live| *live != id);
            if call.live.is_empty() && call.waiting_for.is_none() {
                let waiting_for = if call.may_await_election() { WaitingFor::Election } else { WaitingFor::AnyNode };
                call.waiting_for = Some(waiting_for);
            }
            self.requeue(call);
        }
    }
}
