//! The attempts in flight to one node, and the result of the latest one.

use super::stats::Class;
use super::time::Timestamp;

#[derive(Debug, Default, Hash)]
pub(crate) struct Traffic {
    /// The number of attempts in flight to the node.
    pub pending: u32,
    /// Whether the latest attempt succeeded, whatever the probes say; `None` before the first.
    pub latest_succeeded: Option<bool>,
    /// When [`Traffic::record_success`] was last called.
    last_success_at: Option<Timestamp>,
    oldest_unanswered: Option<(Timestamp, Class)>,
}

impl Traffic {
    /// Records that an attempt was sent. The silence of an endpoint that is declared slow means nothing.
    pub fn attempt_started(&mut self, class: Class, is_slow_endpoint: bool, now: Timestamp) {
        self.pending += 1;
        if !is_slow_endpoint && self.oldest_unanswered.is_none() {
            self.oldest_unanswered = Some((now, class));
        }
    }

    /// Records that an attempt is no longer in flight.
    pub fn attempt_ended(&mut self) {
        self.pending = self.pending.saturating_sub(1);
    }

    /// Records a successful probe, or an attempt that ended with a valid 2xx or with a 4xx that concerns only the
    /// caller. An attempt's 5xx, 425 or 429 is no success, nor is a body that is still arriving.
    pub fn record_success(&mut self, now: Timestamp) {
        self.last_success_at = Some(now);
        self.oldest_unanswered = None;
    }

    /// Returns whether an attempt or a probe has succeeded after `time`.
    pub fn has_succeeded_since(&self, time: Timestamp) -> bool {
        self.last_success_at.is_some_and(|at| at > time)
    }

    pub fn set_latest_result(&mut self, succeeded: bool) {
        self.latest_succeeded = Some(succeeded);
    }

    pub fn forget_latest_result(&mut self) {
        self.latest_succeeded = None;
    }

    /// Returns the start and the class of the oldest unanswered attempt. Those sent before the node's last success do
    /// not count.
    pub fn oldest_unanswered(&self) -> Option<(Timestamp, Class)> {
        self.oldest_unanswered
    }

    /// Returns whether the oldest unanswered attempt is the one that began at `started`.
    pub fn is_oldest_unanswered(&self, started: Timestamp) -> bool {
        self.oldest_unanswered.is_some_and(|(since, _)| since == started)
    }

    pub fn set_oldest_unanswered(&mut self, oldest: Option<(Timestamp, Class)>) {
        self.oldest_unanswered = oldest;
    }

    /// Is called when an epoch begins, because the silence of earlier attempts means nothing.
    pub fn forget_oldest_unanswered(&mut self) {
        self.oldest_unanswered = None;
    }
}
