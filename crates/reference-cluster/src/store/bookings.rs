//! What the bookings of a performance test experienced: how many were made, how long they took from when they were due, and
//! what happened to the cluster meanwhile. The names are those of the contract. Times are in seconds since the load began.

use serde::{Deserialize, Serialize};

use super::NodeId;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Bookings {
    /// The sum of the next five.
    pub requested: u64,
    pub booked: u64,
    /// The seat was taken.
    pub refused: u64,
    /// Certainly not booked.
    pub failed: u64,
    /// Perhaps booked.
    pub unknown: u64,
    pub pending: u64,
    /// Over the bookings that were made.
    pub time_ms: Option<Spread>,
    /// Over the writes of the test, cancellations included.
    pub consensus_ms: Option<Spread>,
    /// Over the deliveries at the node that runs the test.
    pub causal_ms: Option<Spread>,
    /// The longest time in which no booking was made.
    pub longest_pause: Option<Period>,
    /// Every second of the clock. In a report, only those that the report is about.
    pub seconds: Vec<BookedSecond>,
    pub events: Vec<Event>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Spread {
    pub mean: f64,
    pub p50: f64,
    pub p95: f64,
    pub p99: f64,
    pub max: f64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Period {
    pub from: f64,
    pub to: f64,
}

/// The bookings that were made in one second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct BookedSecond {
    pub booked: u64,
    pub p50_ms: Option<f64>,
    pub max_ms: Option<f64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub(crate) enum Event {
    /// `node` has taken the lead from `previous`.
    Leader { at: f64, node: NodeId, previous: NodeId },
    /// The node that runs the test has stood still.
    Stall { at: f64, until: f64, node: NodeId },
    /// Another node has not answered the one that runs the test.
    Down { at: f64, until: f64, node: NodeId },
}

/// Maximum number of events of a test.
pub(crate) const EVENTS_KEPT: usize = 100;

impl Bookings {
    /// Takes over a report whose first second has the index `first`. It may repeat seconds that are known.
    pub fn follow(&mut self, report: Self, first: usize) {
        let mut seconds = std::mem::take(&mut self.seconds);
        seconds.extend(report.seconds.iter().skip(seconds.len().saturating_sub(first)));
        *self = Self { seconds, ..report };
    }

    /// Nobody waits for the pending bookings any more.
    pub fn end(&mut self) {
        self.unknown += std::mem::take(&mut self.pending);
    }
}
