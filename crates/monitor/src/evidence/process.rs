//! Which run of its program a node is in. What one run has failed is not held against the next.
//!
//! Checks cannot tell a restart from a proxy or a firewall that refuses them for a while, and miss a quick one. So a node is believed
//! if it reports its uptime, and only one that does not is taken for restarted when nothing accepts its checks.

use failover::{Duration, Timestamp};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Process {
    /// The earliest time at which it may have started.
    started: Timestamp,
    has_told_uptime: bool,
    may_have_ended: bool,
}

impl Process {
    /// Returns whether what the node has done `at` this time was the work of an earlier process.
    pub fn is_newer_than(self, at: Timestamp) -> bool {
        self.started > at
    }

    /// Returns whether it has been missed, and has yet to say whether it is still the same.
    pub fn may_have_ended(self) -> bool {
        self.may_have_ended
    }

    /// Records that nothing accepts its checks.
    pub fn miss(&mut self, now: Timestamp) {
        if self.has_told_uptime {
            self.may_have_ended = true;
        } else {
            self.started = now;
        }
    }

    /// Records that it has served a request for its report, which was `asked` at this time.
    pub fn hear(&mut self, uptime: Option<Duration>, asked: Timestamp) {
        if let Some(uptime) = uptime {
            self.started = asked.saturating_sub(uptime);
            self.has_told_uptime = true;
        } else if self.may_have_ended {
            self.started = asked;
        }
        self.may_have_ended = false;
    }
}
