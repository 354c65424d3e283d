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
    /// For each node: when another last failed a booking that it then served.
    bookings: BTreeMap<usize, Timestamp>,
    /// The node that has taken the last booking, if it was out of service.
    last_taker: Option<usize>,
    /// The steps whose last read was served by a node that was out of service, each with that node and the time. Nothing
    /// identifies a read, but pages send one there only if the others keep them waiting or fail.
    reads: BTreeMap<Step, (usize, Timestamp)>,
    /// The nodes beside which all others have a problem, each with when it last served a traveller. What fails at those others is not
    /// counted, and pages soon cease to ask them.
    alone: BTreeMap<usize, Timestamp>,
}

impl StandIns {
    /// Takes an attempt of a booking that this `node` has served. One that was merely sent on to the leader has not failed.
    pub fn note_failure(&mut self, node: usize, failed: &Unserved) {
        if failed.node != node && matches!(failed.attempt.outcome, Outcome::Failed | Outcome::Unanswered) {
            self.bookings.insert(node, failed.at);
        }
    }

    /// Takes a booking that any node has taken.
    pub fn note_booking(&mut self, node: usize, status: &Status, now: Timestamp) {
        let taker = is_out(node, status).then_some(node);
        if std::mem::replace(&mut self.last_taker, taker) != taker {
            self.bookings.retain(|_, at| now.since(*at) <= BOOKING_COUNTS_FOR);
        }
        self.note_served(node, status, now);
    }

    /// Takes a read that any node has served.
    pub fn note_read(&mut self, node: usize, step: Step, status: &Status, now: Timestamp) {
        if is_out(node, status) {
            self.reads.insert(step, (node, now));
        } else {
            self.reads.remove(&step);
        }
        self.note_served(node, status, now);
    }

    fn note_served(&mut self, node: usize, status: &Status, now: Timestamp) {
        if is_alone(node, status) {
            self.alone.insert(node, now);
        }
    }

    pub fn review(&mut self, status: &Status, now: Timestamp) {
        self.alone.retain(|node, at| now.since(*at) < FAILING_IS_FORGOTTEN_AFTER && is_alone(*node, status));
    }

    /// Returns the nodes that serve travellers, while all others have a problem.
    pub fn alone(&self) -> BTreeSet<usize> {
        self.alone.keys().copied().collect()
    }

    /// Returns the nodes that have lately served what another has failed. A pause does not show that the others take bookings again.
    pub fn nodes(&self, failed: &FailedReads, now: Timestamp) -> BTreeSet<usize> {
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

fn is_out(node: usize, status: &Status) -> bool {
    status.nodes.get(node).is_some_and(NodeStatus::is_out_of_service)
}

fn is_alone(node: usize, status: &Status) -> bool {
    let is_unfit = |index: usize| has_other_problem(index, status) || fails_own_calls(index, status);
    let is_no_choice = |other: usize| status.nodes[other].contact != Contact::Unchecked && is_unfit(other);
    let mut others = (0..status.nodes.len()).filter(|other| *other != node);
    status.nodes.len() > 1 && others.all(is_no_choice) && (is_out(node, status) || !is_unfit(node))
}
