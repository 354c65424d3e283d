//! What the bookings of a performance test experienced: the optional part `bookings` of its results. Times are in seconds
//! since the load began.

use serde::Deserialize;

use super::super::super::lenient;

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
    pub time_ms: Option<Spread>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub consensus_ms: Option<Spread>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    pub causal_ms: Option<Spread>,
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
        let overlap = |event: &TestEvent| event.until.unwrap_or(event.at).min(pause.to) - event.at.max(pause.from);
        let mut within = self.events.iter().filter(|event| overlap(event) >= 0.0);
        let is_cause = |event: &TestEvent| overlap(event) >= pause.seconds() / 2.0;
        within.clone().any(is_cause) && within.all(|event| event.kind == "stall")
    }
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
pub(crate) struct Spread {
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

/// Why a test has ended before its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EarlyEnd {
    Stopped,
    /// Its node has failed, so nobody has seen what became of the bookings.
    CutShort,
    CouldNotRun,
}

impl EarlyEnd {
    pub(super) fn of(phase: &str) -> Option<Self> {
        match phase {
            "stopped" => Some(Self::Stopped),
            "aborted" => Some(Self::CutShort),
            "failed" => Some(Self::CouldNotRun),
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
