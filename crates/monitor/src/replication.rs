//! Whether a node keeps up with the log of the cluster.

use failover::{Duration, Timestamp};

use crate::policy::{APPLIES_WITHIN, CAUGHT_UP_WITHIN, CHECKED_TOGETHER, TRAILING_ENTRIES};
use crate::problem::Finding;
use crate::{Fault, NodeFacts};

#[derive(Clone, Copy, Debug, Default)]
pub struct Replication {
    /// A log index that the node has yet to apply, and since when it is known to be committed.
    owed: Option<(u64, Timestamp)>,
    is_lagging: Option<bool>,
    /// How many committed entries it had not applied when it was last checked.
    lag: Option<u64>,
}

impl Replication {
    /// Compares the node's log with the highest index that any node has `committed`.
    pub fn review(&mut self, facts: &NodeFacts, committed: u64, now: Timestamp) -> Finding {
        if facts.is_throttled {
            return Finding::Unknown;
        }
        let NodeFacts { applied: Some(applied), reported_at: Some(at), .. } = *facts else { return Finding::Absent };

        let entries = committed.saturating_sub(applied);
        match self.owed {
            Some((index, since)) if applied < index.min(committed) => {
                if at.since(since) >= APPLIES_WITHIN {
                    self.is_lagging = Some(true);
                }
            }
            owed => {
                if entries == 0 {
                    self.is_lagging = Some(false);
                } else if let Some((index, since)) = owed {
                    let written = committed.saturating_sub(index);
                    let is_behind = !has_caught_up(entries, written, now.since(since));
                    self.is_lagging = Some(self.is_lagging == Some(true) && is_behind);
                }
                self.owed = (entries > 0).then_some((committed, now));
            }
        }
        self.is_lagging
            .map_or(Finding::Unknown, |is_lagging| Finding::present_if(is_lagging, Fault::Lagging { entries }))
    }

    /// Notes how many of the `committed` entries the node lacks, if it has just been checked. Entries that were written since
    /// its check say nothing about it.
    pub fn measure_lag(&mut self, facts: &NodeFacts, committed: Option<u64>, now: Timestamp) {
        let Some(at) = facts.reported_at else { return };
        if self.lag.is_none() || now.since(at) <= CHECKED_TOGETHER {
            self.lag = committed.zip(facts.applied).map(|(committed, applied)| committed.saturating_sub(applied));
        }
    }

    /// Gives the node new time to catch up, because it cannot receive entries at present.
    pub fn excuse(&mut self) {
        self.owed = None;
        self.is_lagging = None;
    }

    /// Returns whether the node reports its log, and it is not known yet whether that keeps up.
    pub fn is_unproven(&self, facts: &NodeFacts) -> bool {
        self.is_lagging.is_none() && facts.applied.is_some()
    }

    pub fn lag(&self) -> Option<u64> {
        self.lag
    }
}

/// Returns whether a node that lacks these `entries` is only a moment behind a cluster that has `written` so many in this `time`.
fn has_caught_up(entries: u64, written: u64, time: Duration) -> bool {
    let is_recent = u128::from(entries) * time.as_millis() <= u128::from(written) * CAUGHT_UP_WITHIN.as_millis();
    is_recent && written > 0 && entries <= TRAILING_ENTRIES
}
