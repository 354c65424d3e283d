//! The times in which the process itself has not run, as on a machine that is starved of processor time.

use std::collections::VecDeque;
use std::ops::Range;
use std::time::Duration;

use failover::Timestamp;

use super::REVIEW_EVERY;

/// After this time between two reviews, the process has paused. A shorter pause does not make a node slow.
const SHORTEST: Duration = REVIEW_EVERY.saturating_mul(2);
/// This many cover the longest request for a report.
const MOST_KEPT: usize = 32;

#[derive(Default)]
pub struct Pauses(VecDeque<Range<Timestamp>>);

impl Pauses {
    /// Takes the time from one review to the next.
    pub fn note(&mut self, step: Range<Timestamp>) {
        if step.end.since(step.start) >= SHORTEST {
            self.0.truncate(MOST_KEPT - 1);
            self.0.push_front(step);
        }
    }

    /// Returns for how much of a time the process has run.
    pub fn running_time(&self, time: Range<Timestamp>) -> Duration {
        let paused = self.0.iter().map(|pause| time.end.min(pause.end).since(time.start.max(pause.start)));
        time.end.since(time.start).saturating_sub(paused.sum())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: all nodes were "slow" or "unstable", because the gateway's machine kept pausing.
    #[test]
    fn the_pauses_of_the_gateway_are_no_part_of_the_time_of_a_node() {
        let cases: [(&[u64], u128); 5] = [
            (&[6_000, 9_000], 1_000),
            (&[4_000, 10_000], 0),
            (&[1_000, 4_000], 4_000),
            (&[5_000, 5_250, 5_700, 6_000], 4_000),
            (&[5_000, 5_800, 5_850, 6_650, 6_700], 2_400),
        ];
        for (reviews, expected) in cases {
            let mut pauses = Pauses::default();
            for pair in reviews.windows(2) {
                pauses.note(Timestamp::from_millis(pair[0])..Timestamp::from_millis(pair[1]));
            }
            let request = Timestamp::from_millis(5_000)..Timestamp::from_millis(9_000);
            assert_eq!(pauses.running_time(request).as_millis(), expected, "{reviews:?}");
        }
    }
}
