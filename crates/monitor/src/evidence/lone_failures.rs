//! The health checks that a node has failed between two reports that it has served.

use failover::Timestamp;

use crate::policy::{AGAIN_WITHIN, FAILED_CHECKS};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckFailure {
    /// It found no process, right after one that had passed. The node may have been restarted in no time.
    Interruption,
    Other,
}

#[derive(Clone, Debug, Default)]
pub struct LoneFailures {
    /// How the first check has failed since the last request for a report.
    pending: Option<CheckFailure>,
    /// When one last turned out to have failed alone.
    last: Option<Timestamp>,
    /// How many have that were no interruptions.
    count: u32,
}

impl LoneFailures {
    /// Takes a failed check. The next request for a report shows whether it has failed alone.
    pub fn suspect(&mut self, failure: CheckFailure) {
        self.pending.get_or_insert(failure);
    }

    /// Takes a report, and returns the check that has failed alone. That needs a report before it, and one without delay after it.
    pub fn hear_report(&mut self, is_between_reports: bool, now: Timestamp) -> Option<CheckFailure> {
        let failure = self.pending.take().filter(|_| is_between_reports)?;
        self.last = Some(now);
        self.count += u32::from(failure == CheckFailure::Other);
        Some(failure)
    }

    /// Forgets the failures when none has followed for a while.
    pub fn review(&mut self, now: Timestamp) {
        if self.last.take_if(|at| now.since(*at) >= AGAIN_WITHIN).is_some() {
            self.count = 0;
        }
    }

    /// Holds those so far against the observer, and not against the node.
    pub const fn excuse(&mut self) {
        self.count = 0;
    }

    pub fn is_any_recent(&self) -> bool {
        self.last.is_some()
    }

    /// Returns whether they are enough for a problem.
    pub fn are_many(&self) -> bool {
        self.count >= FAILED_CHECKS
    }
}
