//! A node answers the repetition of an old booking as it did the first time, and books nothing. A probe with a fixed idempotency key
//! would thus hide that all new bookings fail.

use std::collections::HashMap;

use failover::Timestamp;
use monitor::{ANSWERS_WITHIN, Outcome};

use super::Tally;

/// At least so many bookings are remembered, and at most twice as many.
const REMEMBERED: usize = 4_096;

/// When the latest bookings with an idempotency key first succeeded.
#[derive(Default)]
pub struct Replays {
    recent: HashMap<u64, Timestamp>,
    earlier: HashMap<u64, Timestamp>,
}

impl Replays {
    /// Counts the replays among these attempts as refused, which says nothing about the cluster. The copies that a page sends to
    /// several nodes at once remain.
    pub fn discount(&mut self, tally: &mut Tally, now: Timestamp) {
        let count = tally.attempts.len();
        tally.attempts.retain(|attempt| {
            let booking = attempt.booking.filter(|_| attempt.outcome == Outcome::Succeeded);
            booking.is_none_or(|booking| attempt.began.since(self.first_success(booking, now)) < ANSWERS_WITHIN)
        });

        let replays = (count - tally.attempts.len()) as u32;
        tally.counts.succeeded = tally.counts.succeeded.saturating_sub(replays);
        tally.counts.refused = tally.counts.refused.saturating_add(replays);
    }

    fn first_success(&mut self, booking: u64, now: Timestamp) -> Timestamp {
        if self.recent.len() >= REMEMBERED {
            self.earlier = std::mem::take(&mut self.recent);
        }
        *self.recent.entry(booking).or_insert_with(|| self.earlier.get(&booking).copied().unwrap_or(now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::attempts::Attempts;
    use crate::testing::second;

    /// Returns whether a booking that is confirmed in this second counts as a success.
    fn counts(replays: &mut Replays, booking: Option<u64>, at: u64) -> bool {
        let attempt =
            monitor::Attempt { booking, caller: None, order: 0, began: second(at), outcome: Outcome::Succeeded };
        let counts = Attempts { succeeded: 1, ..Attempts::default() };
        let mut tally = Tally { counts, attempts: vec![attempt], ..Tally::default() };
        replays.discount(&mut tally, second(at));

        assert_eq!(tally.counts.succeeded + tally.counts.refused, 1);
        assert_eq!(tally.attempts.len(), tally.counts.succeeded as usize);
        tally.counts.succeeded == 1
    }

    /// Regression test: "Everything is working" while nothing succeeded but the repetitions of one old booking.
    #[test]
    fn a_key_counts_as_a_success_only_in_the_seconds_after_its_first() {
        let mut replays = Replays::default();
        assert_eq!([10, 11, 15, 99].map(|at| counts(&mut replays, Some(1), at)), [true, true, false, false]);
        assert_eq!([Some(2), None, None].map(|booking| counts(&mut replays, booking, 99)), [true; 3]);
    }

    #[test]
    fn a_key_that_keeps_being_repeated_is_remembered_and_another_is_forgotten() {
        let mut replays = Replays::default();
        counts(&mut replays, Some(0), 1);
        for booking in 1..3 * REMEMBERED as u64 {
            counts(&mut replays, Some(booking), 1);
            assert!(booking % 1_000 != 0 || !counts(&mut replays, Some(0), 60));
        }
        assert!(counts(&mut replays, Some(1), 60));
    }
}
