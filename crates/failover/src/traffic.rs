//! The requests in flight to one node, and the result of the latest one.

use std::time::Duration;

use super::policy::Policy;
use super::stats::{Class, Stats};
use super::time::Timestamp;

#[derive(Debug, Default, Hash)]
pub(crate) struct Traffic {
    /// The number of attempts in flight to the node.
    pub pending: u32,
    /// Whether the latest request succeeded, whatever the health checks say; `None` before the first.
    pub latest_succeeded: Option<bool>,
    /// When the node last answered a request or a health check of its current epoch.
    pub last_success: Option<Timestamp>,
    /// Start and class of the oldest unanswered attempt, provided that the node has answered nothing since it began.
    waiting_since: Option<(Timestamp, Class)>,
}

impl Traffic {
    /// Records that an attempt was sent. Silence on a request to an endpoint that is declared slow means nothing.
    pub fn sent(&mut self, class: Class, slow: bool, now: Timestamp) {
        self.pending += 1;
        if !slow && self.waiting_since.is_none() {
            self.waiting_since = Some((now, class));
        }
    }

    /// Records that an attempt is no longer in flight.
    pub fn returned(&mut self) {
        self.pending = self.pending.saturating_sub(1);
    }

    /// Records that the node answered something.
    pub fn answered(&mut self, now: Timestamp) {
        self.last_success = Some(now);
        self.waiting_since = None;
    }

    /// Records the result of the latest request.
    pub fn latest_ended(&mut self, success: bool) {
        self.latest_succeeded = Some(success);
    }

    /// Forgets the result of the latest request.
    pub fn forget_latest(&mut self) {
        self.latest_succeeded = None;
    }

    /// Returns whether the oldest unanswered attempt is the one that began at `started`.
    pub fn waits_since(&self, started: Timestamp) -> bool {
        self.waiting_since.is_some_and(|(since, _)| since == started)
    }

    /// Sets the oldest unanswered attempt, found by searching the attempts in flight.
    pub fn set_waiting(&mut self, oldest: Option<(Timestamp, Class)>) {
        self.waiting_since = oldest;
    }

    /// Stops waiting, because silence on attempts of an earlier epoch means nothing.
    pub fn stop_waiting(&mut self) {
        self.waiting_since = None;
    }

    /// Returns whether the node has answered anything since `started`.
    pub fn answered_since(&self, started: Timestamp) -> bool {
        self.last_success.is_some_and(|at| at > started)
    }

    /// Returns how long the oldest attempt has been waiting, if that is longer than the hedging delay.
    pub fn wait_beyond_usual(&self, now: Timestamp, stats: &Stats, policy: &Policy) -> Option<Duration> {
        let (since, class) = self.waiting_since?;
        Some(now.since(since)).filter(|wait| *wait > stats.hedge_delay(class, policy))
    }
}
