//! The search for the leader: following hints from other nodes, and waiting for an election.
//!
//! At first every node is asked, beginning with those that other nodes name as the leader. When all have denied being
//! the leader, either an election is in progress or they name each other in a circle. From then on each further node
//! is asked after a growing backoff, and its hint is followed at once if it is new. The call continues earlier if a
//! probe finds the leader.
//!
//! A leader that is slow fails its probes just as one that hangs does. So if the others name a node that was given up for its
//! silence, a write that may run twice is sent there too, while the search goes on.

use std::sync::Arc;
use std::time::Duration;

use super::{Call, LeaderSearch, WaitingFor};
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::NodeId;
use crate::journal::JournalEvent;
use crate::outcome::{FailureReason, Outcome};
use crate::policy::Policy;
use crate::stats::Class;
use crate::time::{Timestamp, exponential_backoff};

impl LeaderSearch {
    /// Returns whether the call has followed a hint to the leader, or has waited for one.
    pub(super) fn has_begun(&self) -> bool {
        self.hops > 0 || self.is_backing_off
    }

    /// Returns whether the call may immediately follow the hint of `from` that `leader` is the leader. It follows a new
    /// hint, a few times at first, and once after each backoff.
    fn may_follow_hint(&self, from: NodeId, leader: NodeId, policy: &Policy) -> bool {
        let has_hops_left = self.is_backing_off || self.hops < policy.leader_hops;
        has_hops_left && !self.followed_hints.contains(&(from, leader))
    }

    fn follow_hint(&mut self, from: NodeId, leader: NodeId) {
        self.followed_hints.push((from, leader));
        self.hops += 1;
    }

    /// Returns the backoff, before jitter, of a call that was sent `attempts` times so far.
    fn next_backoff(&mut self, attempts: u32, policy: &Policy) -> Duration {
        self.is_backing_off = true;

        let later_attempts = attempts.saturating_sub(policy.hops_a_pause.saturating_sub(1));
        let doublings = later_attempts / policy.hops_a_pause.max(1);
        exponential_backoff(policy.election_pause_first, doublings, policy.election_pause_max)
    }
}

impl Failover {
    /// Continues a call after a healthy node said that it is not the leader. Nothing was applied, and the node is not
    /// at fault.
    pub(super) fn find_leader(&mut self, mut call: Call, from: NodeId, outcome: &Outcome, now: Timestamp) {
        call.leader_search.is_needed = true;
        let hint = self.hinted_leader(outcome);
        self.leadership.forget_writer(from);
        self.refresh_leader_reports(from, hint, now);

        if self.operator.has_pinned_node() {
            self.give_up(call, now);
            return;
        }

        if let Some(index) = hint
            && self.nodes[index].id != from
            && self.nodes[index].is_usable()
            && !self.has_promising_attempt(&call)
            && call.leader_search.may_follow_hint(from, self.nodes[index].id, &self.policy)
        {
            call.leader_search.follow_hint(from, self.nodes[index].id);
            self.hop(call, from, index, now);
            return;
        }

        call.retries.next_is_free = true;
        let next = self.choose_node(&call, now);
        if let Some(index) = next
            && !call.leader_search.is_backing_off
            && !self.has_promising_attempt(&call)
        {
            self.hop(call, from, index, now);
            return;
        }

        if let Some(index) =
            self.possible_leaders(outcome).into_iter().find(|index| self.may_ask_silent_leader(&call, *index))
        {
            let id = call.id;
            self.hop(call, from, index, now);
            let Some(sent) = self.calls.remove(&id) else { return };
            call = sent;
        }
        self.pause_search(call, from, next, now);
    }

    /// Returns the nodes that the answer may mean. One that has never passed a probe has not told its id.
    fn possible_leaders(&self, outcome: &Outcome) -> Vec<usize> {
        if let Some(index) = self.hinted_leader(outcome) {
            return vec![index];
        }

        let Outcome::NotLeader { leader_id: Some(_), .. } = outcome else { return Vec::new() };
        (0..self.nodes.len()).filter(|index| self.nodes[*index].reported.node_id().is_none()).collect()
    }

    /// The node may hang after all, so it gets one write at a time, and none that would have to wait for a connection.
    fn may_ask_silent_leader(&self, call: &Call, index: usize) -> bool {
        let node = &self.nodes[index];
        let is_silent = matches!(node.health.reason, Some(FailureReason::TimedOut | FailureReason::Silent));
        let has_write =
            || self.attempts.values().any(|attempt| attempt.node == node.id && attempt.class == Class::Write);

        call.may_run_twice()
            && is_silent
            && !node.is_usable()
            && !node.identity.is_foreign()
            && !self.must_wait_for_connection(call, index)
            && !has_write()
    }

    /// Continues a write that a node could not forward to the leader, which has probably just failed. Once every node
    /// has been asked, the write waits for an election.
    pub(super) fn leader_not_reached(&mut self, mut call: Call, from: NodeId, now: Timestamp) {
        call.leader_search.is_needed = true;
        let next = self.choose_node(&call, now);
        let may_wait =
            self.summary.usable > 0 && !self.operator.has_pinned_node() && !self.has_promising_attempt(&call);
        let is_first_round = next.is_some() && !call.leader_search.is_backing_off;
        if !may_wait || is_first_round {
            self.advance(call, now);
            return;
        }

        call.retries.next_is_free = true;
        self.pause_search(call, from, next, now);
    }

    /// Waits for a leader. Without a `next` node, every node may then be asked again, and `last` only after the others.
    fn pause_search(&mut self, mut call: Call, last: NodeId, next: Option<usize>, now: Timestamp) {
        if next.is_none() {
            call.tried.clear();
            if self.nodes.iter().any(|node| node.id != last && node.is_usable()) {
                call.tried.push(last);
            }
        }

        self.wait_for_leader(call, now);
    }

    /// Waits after every node has denied being the leader. The wait is limited by the call's deadline.
    pub(super) fn wait_for_leader(&mut self, mut call: Call, now: Timestamp) {
        let backoff = call.leader_search.next_backoff(call.attempt_count(), &self.policy);
        let until = now + self.random.between(backoff.saturating_mul(3) / 4, backoff);

        // A write that is sent without enough time for an answer would end with an unknown outcome.
        let is_too_late = until + self.policy.election_pause_first >= call.deadline;
        if is_too_late && call.in_flight.is_empty() {
            self.give_up(call, now);
        } else {
            self.wait(call, WaitingFor::Leader(until));
        }
    }

    /// Continues the calls that wait for a leader, because one is known now.
    pub(crate) fn resume_after_leader_found(&mut self, leader: NodeId, now: Timestamp) {
        let waiting = self.calls_where(|call| matches!(call.waiting_for, Some(WaitingFor::Leader(_))));

        for id in waiting {
            let Some(mut call) = self.end_wait(id) else { continue };
            call.tried.retain(|tried| *tried != leader);
            self.advance(call, now);
        }
    }

    /// Handles a read that was meant for the leader, and that `node` has served. A follower does so without saying that it is none,
    /// so only its report can tell who has replaced a leader that was lost.
    pub(super) fn note_read_for_leader(&mut self, node: NodeId, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };
        let reports_role = self.nodes[index].reported.health.as_ref().is_some_and(|health| health.role.is_some());
        if reports_role && self.leader() != Some(index) {
            self.refresh_leader_reports(node, None, now);
        }
    }

    /// Probes the nodes whose reports about the leader are out of date, at most once a second each.
    fn refresh_leader_reports(&mut self, from: NodeId, hint: Option<usize>, now: Timestamp) {
        if !self.page.visible {
            return;
        }

        for index in self.nodes.index_of(from).into_iter().chain(hint) {
            let node = &self.nodes[index];
            // A failed node that followers name as the leader may have recovered, or it is dead and they have not
            // noticed.
            let pause = if node.is_usable() { self.policy.probe_timeout } else { self.policy.hinted_check_pause };
            if !node.probes.ended_within(pause, now) {
                self.probe_now(index, now);
            }
        }
    }

    /// Returns the node that the answer names as the leader, if it is in the list.
    fn hinted_leader(&self, outcome: &Outcome) -> Option<usize> {
        let Outcome::NotLeader { leader_url, leader_id } = outcome else { return None };

        if let Some(url) = leader_url
            && let Some(index) = self.nodes.iter().position(|node| *node.address.as_str() == **url)
        {
            return Some(index);
        }

        let id = leader_id.as_ref()?;
        self.nodes.iter().position(|node| !node.identity.is_foreign() && node.reported.node_id() == Some(id))
    }

    /// Sends the call on to the node at `to`, because `from` is not the leader.
    fn hop(&mut self, call: Call, from: NodeId, to: usize, now: Timestamp) {
        if let Some(from) = self.nodes.url_of(from) {
            let to = Arc::clone(&self.nodes[to].url);
            self.record(now, JournalEvent::LeaderHop { call: call.id, from, to });
        }

        self.start_or_queue(call, to, AttemptReason::LeaderHop, now);
    }
}
