//! Flap detection: a node that has to be left again soon after clients could return to it is avoided for longer each
//! time.

use std::time::Duration;

use super::policy::Policy;
use super::time::{Timestamp, exponential_backoff};

/// How often clients had to leave one node recently, and until when they stay away.
#[derive(Debug, Default, Hash)]
pub(crate) struct Flapping {
    /// The number of departures that each came soon after the node could be used again. Each doubles the cooldown.
    flaps: u32,
    /// Clients do not return to the node before this time.
    pub avoided_until: Option<Timestamp>,
}

impl Flapping {
    /// Records that clients leave the node because it is not healthy.
    pub fn record_departure(&mut self, now: Timestamp, policy: &Policy) {
        let soon = policy.flap_memory.max(self.cooldown(policy));
        let is_flap = self.avoided_until.is_some_and(|at| now.since(at) < soon);

        self.flaps = if is_flap { self.flaps.saturating_add(1) } else { 0 };
        self.avoided_until = Some(now + self.cooldown(policy));
    }

    /// Ends the cooldown after the operator chose the node: it applies only to clients that were moved automatically.
    pub fn reset(&mut self) {
        *self = Self::default();
    }

    /// Returns whether clients still have to stay away from the node.
    pub fn is_avoided(&self, now: Timestamp) -> bool {
        self.avoided_until.is_some_and(|at| at > now)
    }

    fn cooldown(&self, policy: &Policy) -> Duration {
        if self.flaps == 0 {
            return Duration::ZERO;
        }
        exponential_backoff(policy.flap_hold_first, self.flaps - 1, policy.flap_hold_max)
    }
}
