//! Whether travellers depend on a node that is out of service.
//!
//! That shows at the first request which it serves in place of another node, and also right after an election, whereas it takes
//! several requests to blame that other node.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::excuses::{fails_own_calls, has_other_problem};
use super::{Outcome, Unserved};
use crate::policy::BOOKING_COUNTS_FOR;
use crate::reads::{FailedReads, Step};
use crate::{NodeStatus, Status};

/// What nodes have served that others may have failed.
#[derive(Debug, Default)]
pub struct StandIns {
    /// For each node: when it last served what another had failed, or what no other could have served.
    in_place_of_others: BTreeMap<usize, Timestamp>,
    /// The steps whose last read was served by a node that was out of service, each with that node and the time. Nothing
    /// identifies a read, but pages send one there only if the others keep them waiting or fail.
    reads: BTreeMap<Step, (usize, Timestamp)>,
}

impl StandIns {
    /// Takes an attempt of a booking that this `node` has served. One that was merely sent on to the leader has not failed.
    pub fn note_booking(&mut self, node: usize, failed: &Unserved) {
        if failed.node != node && matches!(failed.attempt.outcome, Outcome::Failed | Outcome::Unanswered) {
            self.note(node, failed.at);
        }
    }

    /// Takes any request that a node has served. What fails at nodes with a known problem is not counted, and pages soon cease to ask
    /// them.
    pub fn note_served(&mut self, node: usize, status: &Status, now: Timestamp) {
        let is_unfit = |other: usize| has_other_problem(other, status) || fails_own_calls(other, status);
        if is_out(node, status) && (0..status.nodes.len()).all(is_unfit) {
            self.note(node, now);
        }
    }

    fn note(&mut self, node: usize, at: Timestamp) {
        let latest = self.in_place_of_others.entry(node).or_default();
        *latest = at.max(*latest);
    }

    /// Takes a read that any node has served.
    pub fn note_read(&mut self, node: usize, step: Step, status: &Status, now: Timestamp) {
        self.note_served(node, status, now);
        if is_out(node, status) {
            self.reads.insert(step, (node, now));
        } else {
            self.reads.remove(&step);
        }
    }

    /// Returns the nodes that have lately served travellers in place of others.
    pub fn nodes(&self, failed: &FailedReads, now: Timestamp) -> BTreeSet<usize> {
        let mut lately = Vec::from_iter(self.in_place_of_others.iter().map(|(node, at)| (*node, *at)));
        for (step, (node, at)) in &self.reads {
            if failed.failing(*step).any(|other| other != *node) {
                lately.push((*node, *at));
            }
        }

        lately.retain(|(_, at)| now.since(*at) <= BOOKING_COUNTS_FOR);
        lately.into_iter().map(|(node, _)| node).collect()
    }
}

fn is_out(node: usize, status: &Status) -> bool {
    status.nodes.get(node).is_some_and(NodeStatus::is_out_of_service)
}
