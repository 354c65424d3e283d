//! What one node's responses show about the line: how long the latest took to begin, and how long the next is overdue.

use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::policy::line::{ASSUMED_ROUND_TRIP, SLOW_ROUND_TRIP};
use super::time::Timestamp;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Echo {
    /// When the latest answered request was sent, and how long its response took to begin.
    latest: Option<(Timestamp, Duration)>,
    /// Since when a response is expected, with none having begun.
    asked_since: Option<Timestamp>,
}

impl Hash for Echo {
    /// The limits of a wait depend on a round trip only if it is long.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { latest, asked_since } = self;
        (latest.map(|(_, took)| took > SLOW_ROUND_TRIP), asked_since).hash(state);
    }
}

impl Echo {
    /// Records that a request or a health check is sent.
    pub fn asked(&mut self, now: Timestamp) {
        self.asked_since.get_or_insert(now);
    }

    /// Records that the response to a request from `sent` began after `took`.
    pub fn answered(&mut self, sent: Timestamp, took: Duration) {
        self.latest = Some((self.latest.map_or(sent, |(known, _)| known.max(sent)), took));
        self.asked_since = None;
    }

    /// Records that no response is expected any more.
    pub fn stop_waiting(&mut self) {
        self.asked_since = None;
    }

    /// Records that the last request was cancelled. Its response would have taken at least as long as it had waited.
    pub fn cancelled(&mut self, now: Timestamp) {
        let least = self.round_trip(now, ASSUMED_ROUND_TRIP);
        self.latest = self.latest.zip(least).map(|((sent, _), took)| (sent, took));
        self.stop_waiting();
    }

    /// Forgets everything, because a request ended without a response. How soon it did says nothing about the line: a
    /// browser refuses some at once.
    pub fn forget(&mut self) {
        *self = Self::default();
    }

    /// Returns the round trip that was last measured.
    pub fn measured(&self) -> Option<Duration> {
        self.latest.map(|(_, took)| took)
    }

    /// Returns the least that the round trip to the node can be now, if it was ever measured. An unanswered request counts up
    /// to `assumed`.
    pub fn round_trip(&self, now: Timestamp, assumed: Duration) -> Option<Duration> {
        Some(self.measured()?.max(self.wait(now).unwrap_or_default().min(assumed)))
    }

    /// Returns for how long a response has been expected.
    pub fn wait(&self, now: Timestamp) -> Option<Duration> {
        self.asked_since.map(|since| now.since(since))
    }

    pub fn is_asked(&self) -> bool {
        self.asked_since.is_some()
    }

    /// Returns whether a request that was sent at `time` or later has been answered.
    pub fn has_answered_since(&self, time: Timestamp) -> bool {
        self.latest.is_some_and(|(sent, _)| sent >= time)
    }
}
