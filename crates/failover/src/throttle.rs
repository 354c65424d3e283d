//! The time for which a node has asked for no requests, with a 429 or a 503.

use std::time::Duration;

use super::health::Context;
use super::time::Timestamp;

#[derive(Debug, Default, Hash)]
pub(crate) struct Throttle {
    until: Option<Timestamp>,
    /// When the node last asked for no requests.
    since: Option<Timestamp>,
    /// That was a 503 which named neither a reason of the node nor a time.
    is_unexplained: bool,
}

impl Throttle {
    /// Returns when the throttling ends, even if that time has passed.
    pub fn until(&self) -> Option<Timestamp> {
        self.until
    }

    pub fn is_active(&self, now: Timestamp) -> bool {
        self.until.is_some_and(|until| until > now)
    }

    /// Returns whether the node is throttled because of a 503 that an election may have caused.
    pub fn is_unexplained(&self, now: Timestamp) -> bool {
        self.is_active(now) && self.is_unexplained
    }

    /// Throttles the node for as long as it asked, or for a default time when it did not say how long. Returns the end of
    /// that time. An earlier request for a longer one remains in force.
    pub fn begin(&mut self, retry_after: Option<Duration>, cx: &mut Context<'_>) -> Timestamp {
        let policy = cx.policy;
        let wait = match retry_after {
            Some(asked) => {
                let wait = asked.min(policy.retry_after_node);
                let jitter = wait.saturating_mul(policy.retry_after_jitter_percent) / 100;
                cx.random.between(wait, wait.saturating_add(jitter))
            }
            None => {
                let wait = policy.hold_unsaid;
                let jitter = wait.saturating_mul(policy.hold_unsaid_jitter_percent) / 100;
                cx.random.between(wait.saturating_sub(jitter), wait.saturating_add(jitter))
            }
        };

        let until = cx.now + wait;
        self.until = self.until.max(Some(until));
        self.since = Some(cx.now);
        self.is_unexplained = false;
        until
    }

    pub fn mark_unexplained(&mut self) {
        self.is_unexplained = true;
    }

    pub fn end(&mut self) {
        self.until = None;
    }

    /// Ends the throttling early if the node asked for it before `sent`, when a request was sent that it has served.
    pub fn end_if_older_than(&mut self, sent: Timestamp) {
        if self.since.is_some_and(|since| since < sent) {
            self.end();
        }
    }
}
