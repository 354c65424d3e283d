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
    /// It is long enough to be a problem.
    is_long: bool,
}

impl Streak {
    /// Continues a problem over a restart of the gateway, until a booking succeeds.
    pub fn resumed(now: Timestamp) -> Self {
        Self { attempts: 0, first: now, last: now, is_long: true }
    }

    /// Returns how many attempts in a row have failed here.
    pub fn attempts(&self) -> u32 {
        self.attempts
    }

    /// Counts attempts that have failed at a node, unless a known problem explains them.
    pub fn fail(&mut self, node: usize, attempts: u32, status: &Status, now: Timestamp) {
        if status.is_stopped() && !self.is_long {
            self.attempts = 0;
        }

        let is_explained = status.is_stopped()
            || status.nodes.get(node).is_none_or(|node| !node.contact.answers())
            || [Key::CutOff(node), Key::FailingCalls(node)].into_iter().any(|key| status.problem(key).is_some());
        if attempts == 0 || is_explained {
            return;
        }

        if self.attempts == 0 && !self.is_long {
            self.first = now;
        }
        self.attempts = self.attempts.saturating_add(attempts);
        self.last = now;
    }

    /// Records that a booking has succeeded at this time, through any gateway.
    pub fn succeed(&mut self, at: Timestamp) {
        if at >= self.first {
            *self = Self::default();
        }
    }

    /// Returns whether bookings are failing. Travellers are spread over the gateways, whose streaks add up to `everywhere`.
    pub fn review(&mut self, everywhere: u32, now: Timestamp) -> Option<Failures> {
        if now.since(self.last) >= FAILING_IS_FORGOTTEN_AFTER {
            *self = Self::default();
        }

        let are_many = self.attempts > 0 && self.attempts.max(everywhere) >= FAILING_ATTEMPTS;
        self.is_long |= are_many && self.last.since(self.first) >= FAILING_FOR;
        self.is_long.then_some(Failures { since: self.first, attempts: self.attempts })
    }
}
