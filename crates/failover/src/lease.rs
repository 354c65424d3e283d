//! How long a check in flight may remain unanswered.

use super::time::Timestamp;

/// The time until which one check may remain unanswered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Lease {
    pub until: Timestamp,
    /// How often it was extended because the page was busy.
    extensions: u32,
}

impl Lease {
    pub const fn new(until: Timestamp) -> Self {
        Self { until, extensions: 0 }
    }

    /// Renews the lease until a time up to which the line explains the wait.
    pub fn renew(&mut self, until: Timestamp) {
        self.until = until;
    }

    /// Extends the lease to `until`, because the page was busy, at most `most` times. Returns the new end if it changed.
    pub fn extend(&mut self, until: Timestamp, most: u32) -> Option<Timestamp> {
        if self.until >= until || self.extensions >= most {
            return None;
        }
        self.extensions += 1;
        self.until = until;
        Some(until)
    }
}
