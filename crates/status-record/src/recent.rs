//! What has lately become of the attempts to book, or of the reads. A problem is found some seconds after it began, and then
//! includes them.

use std::collections::VecDeque;

use monitor::remember;

use crate::Timeline;

/// How many moments with failed attempts are remembered, and how many seconds with successes.
const REMEMBERED: usize = 256;
/// A time that is computed back from the present may be off by this much.
const INEXACT_BY_MS: u64 = 100;

#[derive(Debug, Default)]
pub(crate) struct Recent {
    /// When attempts have failed, and how many.
    failures: VecDeque<(u64, u32)>,
    successes: VecDeque<u64>,
}

impl Recent {
    /// Takes how many attempts have `failed` since the last call, and when one last succeeded.
    pub fn note(&mut self, failed: u32, succeeded_ms: Option<u64>, now_ms: u64) {
        if failed > 0 {
            remember(&mut self.failures, (now_ms, failed), REMEMBERED);
        }
        if let Some(at) = succeeded_ms.filter(|at| self.successes.back().is_none_or(|last| *at >= last + 1_000)) {
            remember(&mut self.successes, at, REMEMBERED);
        }
    }

    /// Moves all times by the correction of a clock.
    pub fn correct(&mut self, by_ms: i64) {
        for at in self.failures.iter_mut().map(|(at, _)| at).chain(&mut self.successes) {
            *at = at.saturating_add_signed(by_ms);
        }
    }

    /// Returns when an attempt last failed.
    pub fn failed_at(&self) -> Option<u64> {
        self.failures.back().map(|(at, _)| *at)
    }

    pub fn failed_since(&self, began: u64) -> u32 {
        self.failures_since(began).fold(0, |sum, (_, count)| count.saturating_add(sum))
    }

    /// Returns the timeline of an incident that `began` at this time.
    pub fn timeline(&self, began: u64) -> Timeline {
        let mut timeline = Timeline::default();
        let mut successes = self.successes.iter().copied().peekable();
        for (at, failed) in self.failures_since(began) {
            while let Some(succeeded_at) = successes.next_if(|succeeded_at| *succeeded_at < at) {
                timeline.note_success(began, succeeded_at);
            }
            timeline.note_failures(began, at.max(began), failed);
        }
        successes.for_each(|at| timeline.note_success(began, at));
        timeline
    }

    fn failures_since(&self, began: u64) -> impl Iterator<Item = (u64, u32)> {
        self.failures.iter().copied().filter(move |(at, _)| at + INEXACT_BY_MS >= began)
    }
}
