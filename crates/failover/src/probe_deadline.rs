//! How long a probe or a control fetch may remain unanswered.

use std::time::Duration;

use super::time::Timestamp;

/// The time at which a probe or a control fetch times out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct ProbeDeadline {
    pub at: Timestamp,
    /// How often it was extended because the page was busy.
    extensions: u32,
    /// How much of the time in which the page was busy has been added to it.
    added: Duration,
}

impl ProbeDeadline {
    pub const fn new(at: Timestamp) -> Self {
        Self { at, extensions: 0, added: Duration::ZERO }
    }

    /// Extends the deadline to a time up to which a slow link explains the wait.
    pub fn extend_for_link(&mut self, until: Timestamp) {
        self.at = until;
    }

    /// Extends the deadline by a time for which the page was busy, but by no more than `most` in all.
    pub fn leave_out(&mut self, busy_for: Duration, most: Duration) {
        let more = busy_for.min(most.saturating_sub(self.added));
        self.added += more;
        self.at = self.at + more;
    }

    /// Extends the deadline to `until`, because a busy page may not have read the response yet. Returns whether it changed.
    pub fn extend_for_busy_page(&mut self, until: Timestamp, max_extensions: u32) -> bool {
        if self.at >= until || self.extensions >= max_extensions {
            return false;
        }

        self.extensions += 1;
        self.at = until;
        true
    }
}
