//! Trust is earned back. A problem that returns soon is the same problem, whatever its kind.

use failover::Timestamp;

use crate::policy::{RECURS_FROM, STABLE_AFTER};

/// How often a problem has begun since it was last stable, which it is after a long time without a change.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Relapses {
    occurrences: u32,
    changed: Timestamp,
}

impl Relapses {
    pub const NONE: Self = Self { occurrences: 0, changed: Timestamp::ZERO };

    pub fn begin(&mut self, now: Timestamp) {
        self.occurrences += 1;
        self.changed = now;
    }

    pub fn end(&mut self, now: Timestamp) {
        self.occurrences = self.occurrences.max(1);
        self.changed = now;
    }

    pub fn review(&mut self, now: Timestamp) {
        if now.since(self.changed) >= STABLE_AFTER {
            self.occurrences = 0;
        }
    }

    pub const fn occurrences(self) -> u32 {
        self.occurrences
    }

    /// Returns whether the problem has to be expected again.
    pub const fn recurs(self) -> bool {
        self.occurrences >= RECURS_FROM
    }
}
