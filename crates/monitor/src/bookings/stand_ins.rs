//! Whether travellers depend on one node, although the majority does not.
//!
//! That shows at the first request which it serves in place of another node, and also right after an election, whereas it takes
//! several requests to blame that other node.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::excuses::{fails_own_calls, has_other_problem};
use super::{Outcome, Unserved};
use crate::policy::{BOOKING_COUNTS_FOR, FAILING_IS_FORGOTTEN_AFTER};
use crate::reads::{FailedReads, Step};
use crate::{Contact, NodeStatus, Status};

/// What nodes have served in place of others.
#[derive(Debug, Default)]
pub struct StandIns {
    choice: Choice,
    /// For each node: when another last failed a booking that it then served.
    bookings: BTreeMap<usize, Timestamp>,
    /// The node that has taken the last booking, if it was out of service.
    last_taker: Option<usize>,
    /// The steps whose last read was served by a node that was out of service, each with that node and the time. Nothing
    /// identifies a read, but pages send one there only if the others keep them waiting or fail.
    reads: BTreeMap<Step, (usize, Timestamp)>,
    /// The nodes without an alternative, each with when it last served a traveller. What fails at the others is not counted, and
    /// pages soon cease to ask them.
    alone: BTreeMap<usize, Timestamp>,
    /// The nodes that travellers needed when an earlier run ended, each with that time. The record does not say why.
    inherited: BTreeMap<usize, Timestamp>,
}

/// Where travellers can turn, by the last status.
#[derive(Debug, Default)]
struct Choice {
    /// The observer has had the time to find the problems of the nodes.
    is_known: bool,
    /// Pages ask these last.
    out_of_service: BTreeSet<usize>,
    /// The nodes beside which all others have a problem.
    without_alternative: BTreeSet<usize>,
}

impl StandIns {
    /// Takes a node that travellers needed when an earlier run ended `at` this time.
    pub fn resume(&mut self, node: usize, at: Timestamp) {
        self.inherited.insert(node, at);
    }

    /// Takes the status by which the following requests are judged.
    pub fn review(&mut self, status: &Status, now: Timestamp) {
        self.choice = Choice::of(status);
        let is_recent = |at: Timestamp| now.since(at) < FAILING_IS_FORGOTTEN_AFTER;
        self.alone.retain(|node, at| is_recent(*at) && self.choice.without_alternative.contains(node));
        self.inherited.retain(|_, at| is_recent(*at));
    }

    /// Takes an attempt of a booking that this `node` has served. One that was merely sent on to the leader has not failed.
    pub fn note_failure(&mut self, node: usize, failed: &Unserved) {
        if failed.node != node && matches!(failed.attempt.outcome, Outcome::Failed | Outcome::Unanswered) {
            self.bookings.insert(node, failed.at);
        }
    }

    /// Takes a booking that any node has taken.
    pub fn note_booking(&mut self, node: usize, now: Timestamp) {
        let taker = self.choice.out_of_service.get(&node).copied();
        if std::mem::replace(&mut self.last_taker, taker) != taker {
            self.bookings.retain(|_, at| now.since(*at) <= BOOKING_COUNTS_FOR);
        }
        self.inherited.retain(|needed, _| *needed == node);
        self.note_served(node, now);
    }

    /// Takes a read that any node has served.
    pub fn note_read(&mut self, node: usize, step: Step, now: Timestamp) {
        if self.choice.out_of_service.contains(&node) {
            self.reads.insert(step, (node, now));
        } else {
            self.reads.remove(&step);
        }
        self.note_served(node, now);
    }

    fn note_served(&mut self, node: usize, now: Timestamp) {
        if self.choice.without_alternative.contains(&node) {
            self.alone.insert(node, now);
        }
    }

    /// Returns the nodes that travellers need: one without an alternative, and one that they ask last if it serves what others fail.
    pub fn last_resorts(&self, failed: &FailedReads, now: Timestamp) -> BTreeSet<usize> {
        let Choice { is_known, out_of_service, without_alternative } = &self.choice;
        let may_still_be_needed =
            |node: &&usize| !is_known || out_of_service.contains(node) || without_alternative.contains(node);

        let mut nodes = &self.stand_ins(failed, now) & out_of_service;
        nodes.extend(self.alone.keys());
        nodes.extend(self.inherited.keys().filter(may_still_be_needed));
        nodes
    }

    /// Returns the nodes that have lately served what another has failed. A pause does not show that the others take bookings again.
    fn stand_ins(&self, failed: &FailedReads, now: Timestamp) -> BTreeSet<usize> {
        let mut nodes = BTreeSet::new();
        for (node, at) in &self.bookings {
            let is_relieved = self.last_taker != Some(*node);
            if now.since(*at) <= if is_relieved { BOOKING_COUNTS_FOR } else { FAILING_IS_FORGOTTEN_AFTER } {
                nodes.insert(*node);
            }
        }
        for (step, (node, at)) in &self.reads {
            if now.since(*at) <= BOOKING_COUNTS_FOR && failed.failing(*step).any(|other| other != *node) {
                nodes.insert(*node);
            }
        }
        nodes
    }
}

impl Choice {
    fn of(status: &Status) -> Self {
        let out_of_service = BTreeSet::from_iter(status.nodes_where(NodeStatus::is_out_of_service));
        let is_fit = |node: usize| !has_other_problem(node, status) && !fails_own_calls(node, status);
        let may_be_fit = |node: &usize| is_fit(*node) || status.nodes[*node].contact == Contact::Unchecked;

        let mut candidates = (0..status.nodes.len()).filter(may_be_fit);
        let without_alternative = match (candidates.next(), candidates.next()) {
            _ if status.nodes.len() < 2 => BTreeSet::new(),
            (None, _) => out_of_service.clone(),
            (Some(only), None) if is_fit(only) => BTreeSet::from([only]),
            _ => BTreeSet::new(),
        };
        Self { is_known: status.is_complete, out_of_service, without_alternative }
    }
}
