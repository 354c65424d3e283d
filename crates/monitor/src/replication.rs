//! Whether a node keeps up with the log of the cluster.

use failover::{Duration, Timestamp};

use crate::policy::{APPLIES_WITHIN, CAUGHT_UP_WITHIN, CHECKED_TOGETHER, TRAILING_ENTRIES};
use crate::track::Finding;
use crate::{Fault, NodeFacts};

#[derive(Clone, Copy, Debug, Default)]
pub struct Replication {
    /// A log index that the node has yet to apply, and since when it is known to be committed.
    owed: Option<(u64, Timestamp)>,
    surplus: Option<Surplus>,
    is_lagging: Option<bool>,
    /// How many committed entries it had not applied when it was last checked.
    lag: Option<u64>,
    /// The node has been lost, or a gateway has found it lagging, since the observer began to watch. Until then it is taken to keep up.
    pub may_lag: bool,
}

/// A node has applied more than its leader has committed. That is so for a moment if it was checked last. It stays so if the others
/// were restored from a backup, and the node then takes no new entries, because it has discarded ones in their place.
#[derive(Clone, Copy, Debug)]
struct Surplus {
    applied: u64,
    /// When that was first seen, and what the leader had committed then.
    since: Timestamp,
    committed_then: u64,
    /// For how long the leader has gone on saying less, and how many entries it has committed meanwhile.
    lasted: Duration,
    missed: u64,
}

impl Replication {
    /// Compares the node's log with that of a `leader` that has a majority.
    pub fn compare(&mut self, facts: &NodeFacts, leader: Option<&NodeFacts>) {
        self.surplus.take_if(|known| Some(known.applied) != facts.applied);
        let (Some(applied), Some(since)) = (facts.applied, facts.reported_at) else { return };
        let Some(&NodeFacts { committed: Some(committed), reported_at: Some(led_at), .. }) = leader else { return };
        if applied <= committed {
            self.surplus = None;
            return;
        }

        let new = Surplus { applied, since, committed_then: committed, lasted: Duration::ZERO, missed: 0 };
        let surplus = self.surplus.get_or_insert(new);
        surplus.lasted = led_at.since(surplus.since);
        surplus.missed = committed.saturating_sub(surplus.committed_then);
    }

    /// Returns whether the node has entries that the cluster has discarded, so that its log is no measure for the others.
    pub fn has_discarded_entries(&self) -> bool {
        self.surplus.is_some_and(|surplus| surplus.lasted > CHECKED_TOGETHER)
    }

    /// Compares the node's log with the highest index that any node has `committed`.
    pub fn review(&mut self, facts: &NodeFacts, committed: u64, now: Timestamp) -> Finding {
        if facts.is_throttled {
            return Finding::Unknown;
        }
        let NodeFacts { applied: Some(applied), reported_at: Some(at), .. } = *facts else { return Finding::Absent };

        // It may have been restored too since its last check.
        let has_stood_still = |surplus: &Surplus| surplus.lasted.min(at.since(surplus.since)) >= APPLIES_WITHIN;
        if let Some(surplus) = self.surplus.filter(|surplus| surplus.missed > 0 && has_stood_still(surplus)) {
            self.is_lagging = Some(true);
            return Finding::Present(Fault::Lagging { entries: surplus.missed });
        }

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

#[cfg(test)]
mod tests {
    use super::*;

    fn checked(second: u64, index: u64) -> NodeFacts {
        let reported_at = Some(Timestamp::from_millis(second * 1_000));
        NodeFacts { reported_at, committed: Some(index), applied: Some(index), ..NodeFacts::default() }
    }

    #[test]
    fn a_node_that_is_ahead_of_a_restored_leader_lags_only_if_a_later_check_finds_it_there_still() {
        for (last_check, expected) in [(1, Finding::Absent), (9, Finding::Present(Fault::Lagging { entries: 8 }))] {
            let mut replication = Replication::default();
            replication.compare(&checked(1, 900), Some(&checked(2, 500)));
            replication.compare(&checked(last_check, 900), Some(&checked(9, 508)));
            assert_eq!(replication.review(&checked(last_check, 900), 508, Timestamp::from_millis(9_000)), expected);
        }
    }
}
