//! Booking attempts that fail in a row. Only a gateway sees them.

use failover::Timestamp;

use crate::policy::{FAILING_ATTEMPTS, FAILING_FOR, FAILING_IS_FORGOTTEN_AFTER};
use crate::{Key, Status};

/// So many attempts have failed, and none has succeeded, that bookings count as failing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failures {
    pub since: Timestamp,
    pub attempts: u32,
}

#[derive(Debug, Default)]
pub struct Streak {
    attempts: u32,
    first: Timestamp,
    last: Timestamp,
}

impl Streak {
    /// Counts attempts that have failed at a node, unless a known problem explains them.
    pub fn fail(&mut self, node: usize, attempts: u32, status: &Status, now: Timestamp) {
        if status.is_stopped() && self.failures(now).is_none() {
            self.attempts = 0;
        }

        let is_explained = status.is_stopped()
            || status.nodes.get(node).is_none_or(|node| !node.contact.answers())
            || [Key::CutOff(node), Key::FailingCalls(node)].into_iter().any(|key| status.problem(key).is_some());
        if attempts == 0 || is_explained {
            return;
        }

        if self.attempts == 0 || self.is_forgotten(now) {
            *self = Self { first: now, ..Self::default() };
        }
        self.attempts = self.attempts.saturating_add(attempts);
        self.last = now;
    }

    /// Records that a booking has succeeded at this time, through any gateway.
    pub fn succeed(&mut self, at: Timestamp) {
        if at >= self.first {
            self.attempts = 0;
        }
    }

    pub fn failures(&self, now: Timestamp) -> Option<Failures> {
        let is_long = self.attempts >= FAILING_ATTEMPTS && self.last.since(self.first) >= FAILING_FOR;
        (is_long && !self.is_forgotten(now)).then_some(Failures { since: self.first, attempts: self.attempts })
    }

    fn is_forgotten(&self, now: Timestamp) -> bool {
        now.since(self.last) >= FAILING_IS_FORGOTTEN_AFTER
    }
}
