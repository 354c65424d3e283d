//! The recent speed of one node, and whether clients have left it for a faster one.

use std::collections::VecDeque;
use std::time::Duration;

use super::ids::NodeId;
use super::policy::{ANSWERS_REMEMBERED as REMEMBERED, Policy};
use super::time::Timestamp;

/// The last answers of one kind, each with its arrival time and latency, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Recent(VecDeque<(Timestamp, Duration)>);

impl Recent {
    pub fn record(&mut self, took: Duration, now: Timestamp) {
        if self.0.len() == REMEMBERED {
            self.0.pop_front();
        }
        self.0.push_back((now, took));
    }

    pub fn forget(&mut self) {
        self.0.clear();
    }

    /// Returns the remembered answers, newest first.
    pub fn newest(&self) -> impl Iterator<Item = (Timestamp, Duration)> + '_ {
        self.0.iter().rev().copied()
    }

    /// Returns the median of the remembered latencies; `None` until there are [`REMEMBERED`] of them.
    pub fn median(&self) -> Option<Duration> {
        median(self.newest().map(|(_, took)| took)).filter(|_| self.0.len() == REMEMBERED)
    }
}

/// Returns the median of at most [`REMEMBERED`] durations; of two middle values, the longer one.
pub(crate) fn median(durations: impl Iterator<Item = Duration>) -> Option<Duration> {
    let mut sorted: Vec<Duration> = durations.take(REMEMBERED).collect();
    sorted.sort();
    sorted.get(sorted.len() / 2).copied()
}

/// Returns the median of the answers that arrived within `within`, if there are at least `least`.
pub(crate) fn fresh_median(
    newest_first: impl Iterator<Item = (Timestamp, Duration)>,
    least: usize,
    within: Duration,
    now: Timestamp,
) -> Option<Duration> {
    let mut count = 0;
    let fresh = newest_first.take_while(|(at, _)| now.since(*at) <= within);
    let found = median(fresh.inspect(|_| count += 1).map(|(_, took)| took));
    found.filter(|_| count >= least)
}

/// A node that is much slower than another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Slower {
    pub latency: Duration,
    pub than: NodeId,
    pub other: Duration,
}

/// Whether clients have left one node because another is faster.
#[derive(Debug, Default, Hash)]
pub(crate) struct RelativeSpeed {
    slower: Option<Slower>,
    /// Since when its speed has been comparable to that of the other nodes again.
    better_since: Option<Timestamp>,
    returned_at: Option<Timestamp>,
    /// Departures that each came soon after a return: the exponent of the hold.
    repeats: u32,
}

impl RelativeSpeed {
    /// Returns the comparison that made the node count as slow, while it does.
    pub fn slower(&self) -> Option<Slower> {
        self.slower
    }

    /// Records that clients leave the node for a faster one.
    pub fn left(&mut self, slower: Slower, now: Timestamp, policy: &Policy) {
        let memory = policy.flap_memory.max(self.hold(policy));
        let again = self.returned_at.is_some_and(|at| now.since(at) < memory);
        self.repeats = if again { self.repeats.saturating_add(1) } else { 0 };
        self.slower = Some(slower);
        self.better_since = None;
    }

    /// Records the result of a comparison with the other nodes. Returns whether clients may return to the node.
    pub fn compared(&mut self, is_better: bool, now: Timestamp, policy: &Policy) -> bool {
        if !is_better {
            self.better_since = None;
            return false;
        }
        let since = *self.better_since.get_or_insert(now);
        now.since(since) >= self.hold(policy)
    }

    pub fn returned(&mut self, now: Timestamp) {
        self.slower = None;
        self.returned_at = Some(now);
    }

    /// Clears the assessment after the operator chose or reset the node.
    pub fn forget(&mut self) {
        *self = Self::default();
    }

    /// Returns how long the node has to keep up with the others before clients return to it.
    fn hold(&self, policy: &Policy) -> Duration {
        policy.flap_hold_first.saturating_mul(1 << self.repeats.min(16)).min(policy.flap_hold_max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_median_needs_all_sixteen_and_one_late_answer_does_not_move_it() {
        let mut recent = Recent::default();
        let at = Timestamp::from_millis;
        (0..15).for_each(|n| recent.record(Duration::from_millis(20), at(n)));
        assert_eq!(recent.median(), None);
        recent.record(Duration::from_secs(9), at(15));
        assert_eq!(recent.median(), Some(Duration::from_millis(20)));
        recent.forget();
        assert_eq!((recent.median(), recent.newest().count()), (None, 0));
    }

    #[test]
    fn only_fresh_answers_count_and_only_when_there_are_enough() {
        let mut recent = Recent::default();
        let at = Timestamp::from_millis;
        [(0, 900), (5_000, 7), (6_000, 5), (7_000, 6)]
            .into_iter()
            .for_each(|(when, took)| recent.record(Duration::from_millis(took), at(when)));
        let fresh = |least, within| {
            fresh_median(recent.newest(), least, Duration::from_millis(within), at(8_000)).map(|took| took.as_millis())
        };
        assert_eq!(fresh(3, 3_000), Some(6));
        assert_eq!(fresh(4, 3_000), None);
        assert_eq!(fresh(4, 8_000), Some(7), "an even count yields the longer of the two middle times");
    }
}
