//! What one node's responses show about the link: how long the latest took to begin, and how long the next is overdue.

use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::policy::link::{ASSUMED_ROUND_TRIP, SLOW_ROUND_TRIP};
use super::time::Timestamp;

#[derive(Clone, Copy, Debug)]
struct Sample {
    /// When the newest of the answered requests was sent.
    sent: Timestamp,
    /// How long the latest response took to begin.
    took: Duration,
}

/// The time to first byte of one node. Attempts and probes count alike as requests.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TimeToFirstByte {
    latest: Option<Sample>,
    /// Since when a response is expected, with none having begun.
    waiting_since: Option<Timestamp>,
}

impl Hash for TimeToFirstByte {
    /// The limits of a wait depend on a round trip only if it is long.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { latest, waiting_since } = self;
        (latest.map(|sample| sample.took > SLOW_ROUND_TRIP), waiting_since).hash(state);
    }
}

impl TimeToFirstByte {
    pub fn request_sent(&mut self, now: Timestamp) {
        self.waiting_since.get_or_insert(now);
    }

    /// Records that the response to a request from `sent` began after `took`.
    pub fn response_began(&mut self, sent: Timestamp, took: Duration) {
        let newest = match self.latest {
            Some(sample) => sample.sent.max(sent),
            None => sent,
        };

        self.latest = Some(Sample { sent: newest, took });
        self.stop_waiting();
    }

    /// Records that the last request was aborted. Its response would have taken at least as long as it had waited.
    pub fn request_aborted(&mut self, now: Timestamp) {
        let waited = self.current_wait(now).unwrap_or_default().min(ASSUMED_ROUND_TRIP);
        if let Some(sample) = &mut self.latest {
            sample.took = sample.took.max(waited);
        }

        self.stop_waiting();
    }

    /// Records that no response is expected any more.
    pub fn stop_waiting(&mut self) {
        self.waiting_since = None;
    }

    /// Forgets everything, because a request ended without a response. How soon it did says nothing about the link: a
    /// browser refuses some at once.
    pub fn reset(&mut self) {
        *self = Self::default();
    }

    /// Returns the time that was last measured.
    pub fn measured(&self) -> Option<Duration> {
        self.latest.map(|sample| sample.took)
    }

    /// Returns the least that the time can be now, if it was ever measured. An unanswered request counts up to
    /// `max_assumed`.
    pub fn lower_bound(&self, now: Timestamp, max_assumed: Duration) -> Option<Duration> {
        let measured = self.measured()?;
        let waited = self.current_wait(now).unwrap_or_default().min(max_assumed);
        Some(measured.max(waited))
    }

    /// Returns for how long a response has been expected.
    pub fn current_wait(&self, now: Timestamp) -> Option<Duration> {
        self.waiting_since.map(|since| now.since(since))
    }

    pub fn is_waiting(&self) -> bool {
        self.waiting_since.is_some()
    }

    /// Returns whether a request that was sent at `time` or later has been answered.
    pub fn has_answered_request_since(&self, time: Timestamp) -> bool {
        self.latest.is_some_and(|sample| sample.sent >= time)
    }
}
