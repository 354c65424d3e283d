//! The timers of the core: one heap, whose obsolete entries are dropped when they reach the top.
//!
//! An entry is not removed when its reason disappears, for example when an attempt is answered in time. It is
//! compared with the present state when it reaches the top. Setting a timer therefore costs one push, and cancelling
//! one costs nothing.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use super::ids::{AttemptId, CallId, NodeId, OriginId};
use super::policy::{SPARE_TIMERS, TIMERS_PER_ITEM};
use super::time::Timestamp;

/// What a timer stands for. The order of the variants decides between timers that are due at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timer {
    /// An attempt is due to be hedged or diagnosed, to make its node suspect, or to time out.
    Attempt(AttemptId),
    /// The wait of a call is over, or its deadline has passed.
    Call(CallId),
    /// A node's probe has been silent for half of its timeout, or has reached its deadline.
    ProbeInFlight(NodeId),
    /// A node is due for a probe.
    ProbeStart(NodeId),
    /// A node is no longer throttled, or avoided for flapping, so that it may be chosen again.
    Cooldown(NodeId),
    /// Calls wait for an origin that does not respond.
    Origin(OriginId),
    /// The next probe during an outage is due.
    Outage,
    /// A control fetch times out or is due.
    Control,
    /// The operator's pin of one node expires.
    PinExpiry,
    /// The next probes that compare a slow current node with the others are due.
    Measurement,
    /// The reads that may wait for an election are evaluated again.
    Election,
}

/// The heap of timers.
#[derive(Debug, Default)]
pub(crate) struct Timers(BinaryHeap<Reverse<(Timestamp, Timer)>>);

impl Timers {
    pub fn set(&mut self, at: Timestamp, timer: Timer) {
        self.0.push(Reverse((at, timer)));
    }

    /// Returns the first entry, valid or obsolete.
    pub fn first(&self) -> Option<(Timestamp, Timer)> {
        self.0.peek().map(|Reverse(entry)| *entry)
    }

    pub fn remove_first(&mut self) {
        self.0.pop();
    }

    /// Returns when the first entry, valid or obsolete, is due.
    pub fn first_at(&self) -> Option<Timestamp> {
        self.first().map(|(at, _)| at)
    }

    /// Returns whether most entries are obsolete. `owners` is the number of calls, attempts and nodes. The deadlines
    /// of calls that were answered in time lie far in the future, so that a burst of them has to be removed
    /// explicitly.
    pub fn are_mostly_obsolete(&self, owners: usize) -> bool {
        self.len() > SPARE_TIMERS + TIMERS_PER_ITEM * owners
    }

    /// Returns the number of entries, including obsolete ones.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Keeps the entries for which `is_valid` returns true, without duplicates.
    pub fn retain(&mut self, is_valid: impl Fn(Timestamp, Timer) -> bool) {
        self.0.retain(|Reverse((at, timer))| is_valid(*at, *timer));

        let mut entries = std::mem::take(&mut self.0).into_sorted_vec();
        entries.dedup();
        self.0 = entries.into();
    }
}
