//! The wall-clock times of past events.

use std::collections::VecDeque;

use failover::Timestamp;

/// Smaller changes of the difference between the two clocks are ignored: browsers round both, and the system's clock is
/// slewed all the time.
const TOLERANCE_MS: f64 = 100.0;

/// The number of remembered differences. A machine that slept more often since the oldest event of the journal has lost
/// only the times of its oldest events.
const MAX_OFFSETS: usize = 512;

/// Converts the time of an event to what the wall clock showed when it happened.
///
/// The difference between the two clocks is not constant. In most browsers `performance.now()` stops while the machine
/// sleeps, only those on Windows follow the standard
/// (<https://developer.mozilla.org/en-US/docs/Web/API/Performance/now#ticking_during_sleep>). With the present
/// difference, a failure of yesterday evening would be dated this morning. The wall clock may also be set.
#[derive(Debug, Default)]
pub(super) struct WallClock {
    /// How far the wall clock was ahead in milliseconds, and since when, oldest first.
    offsets: VecDeque<(Timestamp, f64)>,
}

impl WallClock {
    /// Records what both clocks show now.
    pub fn record(&mut self, now: Timestamp, wall_clock_ms: f64) {
        let offset = wall_clock_ms - in_millis(now);
        let is_unchanged = self.offsets.back().is_some_and(|(_, last)| (last - offset).abs() < TOLERANCE_MS);
        if is_unchanged {
            return;
        }

        if self.offsets.len() == MAX_OFFSETS {
            self.offsets.pop_front();
        }
        self.offsets.push_back((now, offset));
    }

    /// Returns what the wall clock showed at `at`, in milliseconds since 1970.
    pub fn at(&self, at: Timestamp) -> f64 {
        let valid_then = self.offsets.iter().rev().find(|(since, _)| *since <= at);
        match valid_then.or(self.offsets.front()) {
            Some((_, offset)) => in_millis(at) + offset,
            None => in_millis(at),
        }
    }
}

fn in_millis(at: Timestamp) -> f64 {
    at.as_millis() as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_MS: u64 = 3_600_000;

    /// Regression test: a failure of the evening was displayed with the time at which the machine woke up.
    #[test]
    fn an_event_keeps_its_time_while_the_machine_sleeps_and_the_clock_is_set() {
        let mut clock = WallClock::default();
        let evening = Timestamp::from_millis(HOUR_MS);
        let morning = Timestamp::from_millis(HOUR_MS + 2_000);
        clock.record(Timestamp::ZERO, 0.0);
        clock.record(evening, HOUR_MS as f64);
        // Eight hours of sleep, during which the page's own clock stood still.
        clock.record(morning, (9 * HOUR_MS + 2_000) as f64);
        assert_eq!((clock.at(evening), clock.at(morning)), (HOUR_MS as f64, (9 * HOUR_MS + 2_000) as f64));
        // The clock is put back by one hour.
        clock.record(morning + std::time::Duration::from_secs(1), (8 * HOUR_MS + 3_000) as f64);
        assert_eq!(clock.at(morning), (9 * HOUR_MS + 2_000) as f64);
    }

    #[test]
    fn a_clock_that_is_slewed_needs_no_more_memory() {
        let mut clock = WallClock::default();
        for hour in 0..10_000 {
            let at = Timestamp::from_millis(hour * HOUR_MS);
            clock.record(at, (hour * HOUR_MS) as f64 * 1.000_05);
        }
        assert!(clock.offsets.len() <= MAX_OFFSETS);
    }
}
