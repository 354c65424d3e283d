//! What gateways tell each other about bookings. A page repeats a failed attempt at any of them, so they have to judge as one.

use std::collections::BTreeMap;

use failover::Timestamp;

use crate::policy::COMPARED_WITHIN;

/// What one gateway has seen lately.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Account {
    /// When a booking last succeeded through it.
    pub succeeded_at: Option<Timestamp>,
    /// How many attempts have failed there since it last heard of a success.
    pub failed_in_a_row: u32,
    /// When the first of them has failed. Earlier versions do not say.
    pub failing_since: Option<Timestamp>,
    /// The latest bookings that have failed there.
    pub unserved: Vec<u64>,
    /// Those that have failed at another gateway and succeeded there, each with its node.
    pub served: Vec<(u64, usize)>,
    pub verdicts: BTreeMap<usize, Verdict>,
}

/// Whether a node fails bookings. Each gateway adopts the newest verdict of any, so none is lost with the gateway that found it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verdict {
    pub standing: Standing,
    /// When the node has last failed, or else when its blame has ended.
    pub at: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    Blamed,
    /// It has served bookings again, or has not been tried for long.
    Cleared,
    /// It seemed to be restarted. The gateway may only have lost its way to it, so one that has seen it fail goes by its own checks.
    Restarted,
}

impl Account {
    /// Returns how many attempts have failed in a row, if a booking is known to have `succeeded_at` this time. A gateway that
    /// has not heard of that one has gone on counting.
    pub(crate) fn failed_after(&self, succeeded_at: Option<Timestamp>) -> u32 {
        let has_missed_it = self.failing_since.is_some_and(|first| Some(first + COMPARED_WITHIN) < succeeded_at);
        if has_missed_it { 0 } else { self.failed_in_a_row }
    }
}
