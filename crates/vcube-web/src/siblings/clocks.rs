//! The clocks that gateways tell each other, so that one wrong clock does not date a record.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, RandomState};
use std::sync::LazyLock;
use std::time::Duration;

use failover::Timestamp;
use serde::{Deserialize, Serialize};
use status_record::Reading;

use super::Sibling;
use crate::clock;

/// An answer that took longer says too little about the time.
const ANSWERED_WITHIN: Duration = Duration::from_secs(1);
/// A reading is used for this time.
const VALID_FOR: Duration = Duration::from_secs(5);

/// Tells this process from the others. A gateway is among its own siblings, and one may have several addresses.
pub static PROCESS: LazyLock<u32> = LazyLock::new(|| RandomState::new().hash_one(()) as u32);

/// The part of `/gateways.json`.
#[derive(Clone, Copy, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Clocks {
    process: u32,
    calendar_ms: u64,
    record_ms: u64,
}

/// What another gateway's clocks have shown, and when.
#[derive(Clone, Copy)]
pub struct Heard {
    clocks: Clocks,
    at: Timestamp,
}

impl Clocks {
    pub fn own(record_ms: u64) -> Self {
        Self { process: *PROCESS, calendar_ms: clock::now_ms(), record_ms }
    }

    /// Takes them as the answer to a request that was sent at the time `asked`, and has just ended.
    pub fn heard(self, asked: Timestamp) -> Option<Heard> {
        let took = clock::now().since(asked);
        (took <= ANSWERED_WITHIN).then_some(Heard { clocks: self, at: asked + took / 2 })
    }

    /// Returns what the clocks of the other gateways show now; `None` if the site has no others.
    pub fn of_others(siblings: &[Sibling], now: Timestamp) -> Option<Vec<Reading>> {
        if siblings.is_empty() {
            return None;
        }

        let mut by_process = BTreeMap::new();
        for Heard { clocks, at } in siblings.iter().filter_map(Sibling::clocks) {
            let age = now.since(at);
            if clocks.process != *PROCESS && age <= VALID_FOR {
                let later = |ms: u64| ms.saturating_add(age.as_millis() as u64);
                let reading = Reading { calendar_ms: later(clocks.calendar_ms), record_ms: later(clocks.record_ms) };
                by_process.insert(clocks.process, reading);
            }
        }
        Some(by_process.into_values().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::second;

    #[test]
    fn each_other_process_counts_once_with_a_recent_reading_that_has_run_on_since() {
        let sibling = |(process, at): (u32, u64)| {
            let sibling = Sibling::at("http://b");
            sibling.hear_clocks(Heard {
                clocks: Clocks { process, calendar_ms: 100_000, record_ms: 200_000 },
                at: second(at),
            });
            sibling
        };
        let [own, twice, outdated] = [0, 1, 2].map(|other| *PROCESS ^ other);
        let siblings = [(own, 9), (twice, 5), (twice, 5), (outdated, 4)].map(sibling);

        let readings = Clocks::of_others(&siblings, second(10)).unwrap();
        let readings: Vec<_> = readings.iter().map(|reading| (reading.calendar_ms, reading.record_ms)).collect();
        assert_eq!(readings, [(105_000, 205_000)]);
    }

    #[test]
    fn a_gateway_that_hears_no_other_is_not_taken_for_the_only_one() {
        assert!(Clocks::of_others(&[], second(1)).is_none());
        assert!(Clocks::of_others(&[Sibling::at("http://b")], second(1)).is_some_and(|others| others.is_empty()));
    }

    #[test]
    fn a_gateway_tells_the_time_of_its_record_beside_that_of_its_machine() {
        let (before, clocks) = (clock::now_ms(), Clocks::own(7));

        assert_eq!((clocks.process, clocks.record_ms), (*PROCESS, 7));
        assert!(clocks.calendar_ms.abs_diff(before) < 3_600_000);
    }
}
