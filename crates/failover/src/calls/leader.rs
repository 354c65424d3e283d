//! The search for the leader: following hints from other nodes, and waiting for an election.
//!
//! At first every node is asked, beginning with those that other nodes name as the leader. When all have denied being
//! the leader, either an election is in progress or they name each other in a circle. From then on each further node
//! is asked after a growing pause, and its hint is followed at once if it is new. The call continues earlier if a
//! health check finds the leader.

use std::sync::Arc;
use std::time::Duration;

use super::{Call, LeaderSearch, WaitingFor};
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::{CallId, NodeId};
use crate::journal::JournalEvent;
use crate::node::Node;
use crate::outcome::Outcome;
use crate::policy::Policy;
use crate::time::Timestamp;

impl LeaderSearch {
    /// Returns whether the call has followed a hint to the leader, or has waited for one.
    pub(super) fn has_begun(&self) -> bool {
        self.hops > 0 || self.paused
    }

    /// Returns whether the call immediately follows the hint of `from` that `leader` is the leader. It follows a new
    /// hint, a few times at first, and once after each pause.
    fn follows(&mut self, from: NodeId, leader: NodeId, policy: &Policy) -> bool {
        let allowed = self.paused || self.hops < policy.leader_hops;
        if !allowed || self.named.contains(&(from, leader)) {
            return false;
        }
        self.named.push((from, leader));
        self.hops += 1;
        true
    }

    /// Returns the longest pause before a call that was sent `attempts` times so far asks the next node.
    fn next_pause(&mut self, attempts: u32, policy: &Policy) -> Duration {
        let beyond_the_first = attempts.saturating_sub(policy.hops_a_pause.saturating_sub(1));
        let doublings = (beyond_the_first / policy.hops_a_pause.max(1)).min(16);
        self.paused = true;
        policy.election_pause_first.saturating_mul(1 << doublings).min(policy.election_pause_max)
    }
}

impl Failover {
    /// Continues a call after a healthy node said that it is not the leader. Nothing was applied, and the node is not
    /// to blame.
    pub(super) fn find_leader(&mut self, mut call: Call, from: NodeId, outcome: &Outcome, now: Timestamp) {
        let hint = self.hinted_leader(outcome);
        self.home.does_not_lead(from);
        self.check_leadership(from, hint, now);
        if self.choices.required_node().is_some() {
            self.give_up(call, now);
            return;
        }
        if let Some(index) = hint
            && self.nodes[index].id != from
            && self.nodes[index].usable()
            && !self.may_be_answered(&call)
            && call.leader_search.follows(from, self.nodes[index].id, &self.policy)
        {
            self.record_hop(&call, from, index, now);
            self.start_or_queue(call, index, AttemptReason::LeaderHop, now);
            return;
        }
        call.retries.next_is_free = true;
        let next = self.choose(&call, now);
        if let Some(index) = next.filter(|_| !call.leader_search.paused && !self.may_be_answered(&call)) {
            self.record_hop(&call, from, index, now);
            self.start_or_queue(call, index, AttemptReason::LeaderHop, now);
            return;
        }
        self.pause_search(call, from, next, now);
    }

    /// Continues a write that a node could not pass on to the leader, which has probably just failed. Once every node
    /// has been asked, the write waits for an election.
    pub(super) fn leader_not_reached(&mut self, mut call: Call, from: NodeId, now: Timestamp) {
        let next = self.choose(&call, now);
        let may_wait = self.view.usable > 0 && self.choices.required_node().is_none() && !self.may_be_answered(&call);
        if !may_wait || (next.is_some() && !call.leader_search.paused) {
            self.go_on(call, now);
            return;
        }
        call.retries.next_is_free = true;
        self.pause_search(call, from, next, now);
    }

    /// Waits for a leader. Without a `next` node, every node may then be asked again, and `last` only after the others.
    fn pause_search(&mut self, mut call: Call, last: NodeId, next: Option<usize>, now: Timestamp) {
        if next.is_none() {
            call.tried.clear();
            if self.nodes.iter().any(|node| node.id != last && node.usable()) {
                call.tried.push(last);
            }
        }
        self.wait_for_leader(call, now);
    }

    /// Waits after every node has denied being the leader. The wait is limited by the call's deadline.
    pub(super) fn wait_for_leader(&mut self, mut call: Call, now: Timestamp) {
        let most = call.leader_search.next_pause(call.attempts(), &self.policy);
        let until = now + self.random.between(most.saturating_mul(3) / 4, most);
        // A write that is sent without enough time for an answer would end with an unknown outcome.
        let too_late = until + self.policy.election_pause_first >= call.deadline;
        if too_late && call.live.is_empty() {
            self.give_up(call, now);
        } else {
            self.wait(call, WaitingFor::Leader(until));
        }
    }

    /// Continues the calls that wait for a leader, because one is known now.
    pub(crate) fn wake_waiting_for_leader(&mut self, leader: NodeId, now: Timestamp) {
        let waiting = self.calls.values().filter(|call| matches!(call.waiting_for, Some(WaitingFor::Leader(_))));
        let waiting: Vec<CallId> = waiting.map(|call| call.id).collect();
        for id in waiting {
            let Some(mut call) = self.calls.remove(&id) else { continue };
            call.waiting_for = None;
            call.tried.retain(|tried| *tried != leader);
            self.go_on(call, now);
        }
    }

    /// Checks the nodes whose reports about the leader are out of date, at most once a second each.
    fn check_leadership(&mut self, from: NodeId, hint: Option<usize>, now: Timestamp) {
        for index in self.nodes.index_of(from).into_iter().chain(hint) {
            let node = &self.nodes[index];
            // A failed node that followers name as the leader may have recovered, or it is dead and they have not
            // noticed.
            let pause = if node.usable() { self.policy.probe_timeout } else { self.policy.hinted_check_pause };
            if self.page.visible && !node.probes.checked_within(pause, now) {
                self.ask_for_probe(index, now);
            }
        }
    }

    /// Returns the node that the answer names as the leader, if it is in the list.
    fn hinted_leader(&self, outcome: &Outcome) -> Option<usize> {
        let Outcome::NotLeader { leader_url, leader_id } = outcome else { return None };
        let by_url =
            leader_url.as_ref().and_then(|url| self.nodes.iter().position(|node| *node.address.as_str() == **url));
        let by_id = || {
            let id = leader_id.as_ref()?;
            let says_so = |health: &crate::report::HealthReport| health.node_id.as_ref() == Some(id);
            let says_so =
                |node: &Node| !node.identity.is_foreign() && node.reported.health.as_ref().is_some_and(says_so);
            self.nodes.iter().position(says_so)
        };
        by_url.or_else(by_id)
    }

    fn record_hop(&mut self, call: &Call, from: NodeId, to: usize, now: Timestamp) {
        if let Some(from) = self.nodes.index_of(from) {
            let event = JournalEvent::LeaderHop {
                call: call.id,
                from: Arc::clone(&self.nodes[from].url),
                to: Arc::clone(&self.nodes[to].url),
            };
            self.record(now, event);
        }
    }
}
