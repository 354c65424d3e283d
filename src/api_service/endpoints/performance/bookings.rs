//! What the bookings of a performance test experienced: the optional part `bookings` of its results. Times are in seconds
//! since the load began.

use serde::Deserialize;

use crate::api_service::lenient;

#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Bookings {
    pub requested: u64,
    pub booked: u64,
    /// The seat was taken.
    pub refused: u64,
    pub failed: u64,
    pub unknown: u64,
    #[serde(default, deserialize_with = "lenient::or_default")]
    pub pending: u64,
    /// Over the bookings that were made, each from when it was due.
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub time_ms: Option<Distribution>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub consensus_ms: Option<Distribution>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub causal_ms: Option<Distribution>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub longest_pause: Option<Period>,
    #[serde(default, deserialize_with = "lenient::or_default")]
    pub seconds: Vec<BookedSecond>,
    #[serde(default, deserialize_with = "lenient::or_default")]
    pub events: Vec<TestEvent>,
}

impl Bookings {
    /// Returns whether only the node that ran the test stood still in `pause`, so that others may have booked meanwhile.
    pub(super) fn has_paused_alone(&self, pause: Period) -> bool {
        let mut is_explained_by_stall = false;
        for event in &self.events {
            let overlap = event.overlap_with(pause);
            if overlap < 0.0 {
                continue;
            }
            if event.kind != "stall" {
                return false;
            }

            is_explained_by_stall |= overlap >= pause.seconds() / 2.0;
        }
        is_explained_by_stall
    }
}

/// The distribution of a duration, in milliseconds.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
pub(crate) struct Distribution {
    pub mean: f64,
    pub p50: f64,
    pub p99: f64,
    pub max: f64,
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
pub(crate) struct Period {
    pub from: f64,
    pub to: f64,
}

impl Period {
    pub fn seconds(self) -> f64 {
        (self.to - self.from).max(0.0)
    }
}

/// The bookings that were made in one second.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub(crate) struct BookedSecond {
    pub booked: u64,
    pub p50_ms: Option<f64>,
    pub max_ms: Option<f64>,
}

/// What the node that runs a test has noticed. The kinds are `leader`, `stall` and `down`; others are ignored.
#[derive(Clone, Debug, Deserialize, PartialEq)]
pub(crate) struct TestEvent {
    pub kind: String,
    pub at: f64,
    pub until: Option<f64>,
    pub node: Option<String>,
    pub previous: Option<String>,
}

impl TestEvent {
    /// Returns for how many seconds the event and `period` overlap. The result is negative if they are apart.
    fn overlap_with(&self, period: Period) -> f64 {
        let end = self.until.unwrap_or(self.at);
        end.min(period.to) - self.at.max(period.from)
    }
}

/// Why a test has ended before its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EarlyEnd {
    Stopped,
    /// Its node has failed, so nobody has seen what became of the bookings.
    Aborted,
    /// The test could not be run.
    Failed,
}

impl EarlyEnd {
    pub(super) fn of(phase: &str) -> Option<Self> {
        match phase {
            "stopped" => Some(Self::Stopped),
            "aborted" => Some(Self::Aborted),
            "failed" => Some(Self::Failed),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_of_the_node_that_runs_the_test_is_no_interruption_unless_another_was_down_too() {
        let is_alone = |events: &[(&str, f64)]| {
            let event = |&(kind, until): &(&str, f64)| TestEvent {
                kind: kind.into(),
                at: 3.0,
                until: Some(until),
                node: None,
                previous: None,
            };
            let bookings = Bookings { events: events.iter().map(event).collect(), ..Bookings::default() };
            bookings.has_paused_alone(Period { from: 2.9, to: 6.0 })
        };
        assert!(is_alone(&[("stall", 5.5)]));
        assert!(!is_alone(&[("stall", 5.5), ("down", 5.5)]) && !is_alone(&[("stall", 3.5)]) && !is_alone(&[]));
    }
}
