//! A page repeats a failed booking at other nodes, through any gateway. This finds the failed attempts of one that has had its answer.

use std::collections::VecDeque;

use failover::Timestamp;

use crate::Attempt;
use crate::policy::REPEATED_WITHIN;

/// How many times are kept at which bookings have had their answers.
const MOST_ANSWERS: usize = 256;
/// How many failed and how many served bookings are kept, to find those that were both. Gateways need two seconds to compare them.
const MOST_BOOKINGS: usize = 4_096;
/// How many failed bookings the other gateways are asked about.
const MOST_IN_QUESTION: usize = 32;

/// A booking that has just failed at a node.
#[derive(Clone, Copy, Debug)]
pub struct Unserved {
    pub booking: u64,
    pub node: usize,
    pub attempt: Attempt,
    /// When a booking last had its answer before it began.
    pub follows: Option<Timestamp>,
    pub at: Timestamp,
    /// The streak that it counts towards.
    pub row: Option<Row>,
    /// Nothing has excused it, so it is held against its node if another one serves it.
    pub is_fault_of_node: bool,
}

/// Whether a known problem accounts for the attempts that fail in a row.
#[derive(Clone, Copy, Debug)]
pub enum Row {
    Explained,
    Unexplained,
}

#[derive(Debug, Default)]
pub struct Repetitions {
    unserved: VecDeque<Unserved>,
    /// The latest bookings that have succeeded here or were found taken, each with its node.
    served: VecDeque<(u64, usize)>,
    /// When any have, through any gateway, the oldest first.
    answered: VecDeque<Timestamp>,
}

impl Repetitions {
    pub fn note_failure(&mut self, failed: Unserved) {
        remember(&mut self.unserved, failed, MOST_BOOKINGS);
    }

    pub fn note_answer(&mut self, at: Timestamp) {
        if self.answered.back() < Some(&at) {
            remember(&mut self.answered, at, MOST_ANSWERS);
        }
    }

    pub fn last_answer_until(&self, time: Timestamp) -> Option<Timestamp> {
        self.answered.iter().copied().rfind(|at| *at <= time)
    }

    /// Records that a node has served a booking here.
    pub fn note_served(&mut self, booking: u64, node: usize) {
        remember(&mut self.served, (booking, node), MOST_BOOKINGS);
    }

    /// Returns the node that has served a recent booking here.
    pub fn served_by(&self, booking: u64) -> Option<usize> {
        self.served.iter().rfind(|(served, _)| *served == booking).map(|(_, node)| *node)
    }

    /// Removes the failed attempts of a booking, and returns them.
    pub fn take(&mut self, booking: u64) -> Vec<Unserved> {
        let mut attempts = Vec::new();
        self.unserved.retain(|failed| {
            attempts.extend((failed.booking == booking).then_some(*failed));
            failed.booking != booking
        });
        attempts
    }

    /// Forgets the attempts that are no longer repeated, and ceases to hold any against a node that `is_excused`.
    pub fn review(&mut self, is_excused: impl Fn(usize) -> bool, now: Timestamp) {
        self.unserved.retain(|failed| now.since(failed.at) <= REPEATED_WITHIN);
        for failed in self.unserved.iter_mut().filter(|failed| failed.is_fault_of_node) {
            failed.is_fault_of_node = !is_excused(failed.node);
        }
    }

    /// Returns the latest bookings that have failed, those first for which a node may be blamed.
    pub fn in_question(&self) -> Vec<u64> {
        let latest = |is_fault| self.unserved.iter().rev().filter(move |failed| failed.is_fault_of_node == is_fault);
        latest(true).chain(latest(false)).take(MOST_IN_QUESTION).map(|failed| failed.booking).collect()
    }
}

/// Adds the `newest` item, and drops the oldest one if there would be more than the `most`.
pub fn remember<T>(recent: &mut VecDeque<T>, newest: T, most: usize) {
    if recent.len() == most {
        recent.pop_front();
    }
    recent.push_back(newest);
}
