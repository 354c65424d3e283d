//! Which run of its program a node is in. What one run has failed is not held against the next.
//!
//! Checks cannot tell a restart from a proxy or a firewall that refuses them for a while, and miss a quick one. So a node is believed
//! if it reports its uptime, and only one that does not is taken for restarted when it returns from refusing them.

use failover::{Duration, Timestamp};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Process {
    /// The earliest time at which it may have started.
    started: Timestamp,
    /// The last one that the node has reported.
    uptime: Option<Duration>,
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

    pub fn has_told_uptime(self) -> bool {
        self.uptime.is_some()
    }

    /// Records that nothing accepts its checks.
    pub fn miss(&mut self) {
        self.may_have_ended = true;
    }

    /// Records the answer to a request for its report, which was `asked` at this time.
    pub fn hear(&mut self, uptime: Option<Duration>, asked: Timestamp) {
        match uptime {
            // The clock of a machine stands still while that is suspended, so only an uptime that falls shows a restart.
            Some(uptime) if self.uptime.is_none_or(|before| uptime < before) => {
                self.started = asked.saturating_sub(uptime);
            }
            None if self.may_have_ended => self.started = asked,
            _ => {}
        }
        self.uptime = uptime.or(self.uptime);
        self.may_have_ended = false;
    }
}
