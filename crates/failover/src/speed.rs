//! The recent latencies of one node, and whether clients have left it for a faster one (`slowness`).

use std::collections::VecDeque;
use std::time::Duration;

use super::ids::NodeId;
use super::policy::{ANSWERS_REMEMBERED, Policy, SlownessPolicy};
use super::time::{Timestamp, exponential_backoff};

/// The last answers of one kind, each with its arrival time and latency, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct RecentLatencies(VecDeque<(Timestamp, Duration)>);

impl RecentLatencies {
    pub fn record(&mut self, took: Duration, now: Timestamp) {
        if self.0.len() == ANSWERS_REMEMBERED {
            self.0.pop_front();
        }
        self.0.push_back((now, took));
    }

    pub fn clear(&mut self) {
        self.0.clear();
    }

    pub fn newest_first(&self) -> impl Iterator<Item = (Timestamp, Duration)> + '_ {
        self.0.iter().rev().copied()
    }

    /// Returns the median of the latencies; `None` until there are [`ANSWERS_REMEMBERED`] of them.
    pub fn median(&self) -> Option<Duration> {
        if self.0.len() < ANSWERS_REMEMBERED {
            return None;
        }
        median(self.newest_first().map(|(_, took)| took))
    }
}

/// Returns the median of at most [`ANSWERS_REMEMBERED`] durations; of two middle values, the longer one.
pub(crate) fn median(durations: impl Iterator<Item = Duration>) -> Option<Duration> {
    let mut sorted: Vec<Duration> = durations.take(ANSWERS_REMEMBERED).collect();
    sorted.sort();
    sorted.get(sorted.len() / 2).copied()
}

/// Returns the median latency of the answers that the policy counts as fresh, if there are enough of them.
pub(crate) fn fresh_median(
    newest_first: impl Iterator<Item = (Timestamp, Duration)>,
    policy: &SlownessPolicy,
    now: Timestamp,
) -> Option<Duration> {
    let fresh = newest_first.take_while(|(at, _)| now.since(*at) <= policy.fresh_within);
    let latencies: Vec<Duration> = fresh.take(ANSWERS_REMEMBERED).map(|(_, took)| took).collect();
    if latencies.len() < policy.fresh_answers {
        return None;
    }

    median(latencies.into_iter())
}

/// The latency of a node beside that of another one, which may be faster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Comparison {
    pub latency: Duration,
    pub faster_node: NodeId,
    pub faster_latency: Duration,
}

/// Whether clients have left one node because another is faster.
#[derive(Debug, Default, Hash)]
pub(crate) struct RelativeSpeed {
    slower: Option<Comparison>,
    /// Since when its speed has been comparable to that of the other nodes again.
    keeps_up_since: Option<Timestamp>,
    returned_at: Option<Timestamp>,
    /// The number of departures that each came soon after a return. Each doubles the probation.
    relapses: u32,
}

impl RelativeSpeed {
    /// Returns the comparison that made the node count as slow, while it does.
    pub fn slower(&self) -> Option<Comparison> {
        self.slower
    }

    /// Records that clients leave the node for a faster one.
    pub fn mark_slower(&mut self, comparison: Comparison, now: Timestamp, policy: &Policy) {
        let soon = policy.flap_memory.max(self.probation(policy));
        let is_relapse = self.returned_at.is_some_and(|at| now.since(at) < soon);
        self.relapses = if is_relapse { self.relapses.saturating_add(1) } else { 0 };

        self.slower = Some(comparison);
        self.keeps_up_since = None;
    }

    /// Records whether a slow node keeps up with the others. Once it has done so for long enough, it is no longer slow.
    pub fn record_comparison(&mut self, keeps_up: bool, now: Timestamp, policy: &Policy) {
        if !keeps_up {
            self.keeps_up_since = None;
            return;
        }

        let since = *self.keeps_up_since.get_or_insert(now);
        if now.since(since) >= self.probation(policy) {
            self.slower = None;
            self.returned_at = Some(now);
        }
    }

    /// Clears the assessment after the operator chose or reset the node.
    pub fn reset(&mut self) {
        *self = Self::default();
    }

    /// Returns how long the node has to keep up with the others before clients return to it.
    fn probation(&self, policy: &Policy) -> Duration {
        exponential_backoff(policy.flap_hold_first, self.relapses, policy.flap_hold_max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fresh_median_at_8_s(recent: &RecentLatencies, fresh_answers: usize, within_ms: u64) -> Option<Duration> {
        let fresh_within = Duration::from_millis(within_ms);
        let policy = SlownessPolicy { fresh_answers, fresh_within, ..SlownessPolicy::default() };
        fresh_median(recent.newest_first(), &policy, Timestamp::from_millis(8_000))
    }

    #[test]
    fn a_median_needs_all_sixteen_and_one_late_answer_does_not_move_it() {
        let mut recent = RecentLatencies::default();
        for at in 0..15 {
            recent.record(Duration::from_millis(20), Timestamp::from_millis(at));
        }
        assert_eq!(recent.median(), None);

        recent.record(Duration::from_secs(9), Timestamp::from_millis(15));
        assert_eq!(recent.median(), Some(Duration::from_millis(20)));

        recent.clear();
        assert_eq!(recent.median(), None);
        assert_eq!(recent.newest_first().count(), 0);
    }

    #[test]
    fn a_fresh_median_needs_enough_fresh_answers() {
        let mut recent = RecentLatencies::default();
        for (at, took) in [(0, 900), (5_000, 7), (6_000, 5), (7_000, 6)] {
            recent.record(Duration::from_millis(took), Timestamp::from_millis(at));
        }

        assert_eq!(fresh_median_at_8_s(&recent, 3, 3_000), Some(Duration::from_millis(6)));
        assert_eq!(fresh_median_at_8_s(&recent, 4, 3_000), None);

        let of_even_count = fresh_median_at_8_s(&recent, 4, 8_000);
        assert_eq!(of_even_count, Some(Duration::from_millis(7)), "the longer of the two middle times counts");
    }
}
