//! Flap detection: a node that clients have to leave again and again is avoided for a cooldown that grows each time.
//!
//! A departure is a *flap* if it comes soon after the previous departure or, if that was a flap too, soon after the end
//! of its cooldown.

use std::time::Duration;

use super::policy::Policy;
use super::time::{Timestamp, exponential_backoff};

/// How often clients had to leave one node recently, and until when they stay away.
#[derive(Debug, Default, Hash)]
pub(crate) struct Flapping {
    /// The number of flaps in a row. Each doubles the cooldown.
    flaps: u32,
    /// The last departure plus its cooldown, which may be zero. Clients do not return before this time.
    pub cooldown_ends_at: Option<Timestamp>,
}

impl Flapping {
    /// Records that clients leave the node because it is not healthy.
    pub fn record_departure(&mut self, now: Timestamp, policy: &Policy) {
        let soon = policy.flap_memory.max(self.cooldown(policy));
        let is_flap = self.cooldown_ends_at.is_some_and(|at| now.since(at) < soon);

        self.flaps = if is_flap { self.flaps.saturating_add(1) } else { 0 };
        self.cooldown_ends_at = Some(now + self.cooldown(policy));
    }

    /// Ends the cooldown after the operator chose the node: it applies only to clients that were moved automatically.
    pub fn reset(&mut self) {
        *self = Self::default();
    }

    /// Returns whether clients still have to stay away from the node.
    pub fn is_avoided(&self, now: Timestamp) -> bool {
        self.cooldown_ends_at.is_some_and(|at| at > now)
    }

    fn cooldown(&self, policy: &Policy) -> Duration {
        if self.flaps == 0 {
            return Duration::ZERO;
        }
        exponential_backoff(policy.flap_hold_first, self.flaps - 1, policy.flap_hold_max)
    }
}
