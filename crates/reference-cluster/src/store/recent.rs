//! The latest committed reservations in the order of the log, from which an interrupted stream can continue on any
//! node.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::state::ReservationRecord;
use crate::clock;
use crate::wire::CommittedReservation;

/// The number of stored reservations. It is a count and not an age, so that every node removes the same ones.
const RECENT_KEPT: usize = 1_000;

/// Part of the replicated state, so it is identical on all nodes that have applied the same entries.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Recent {
    /// Oldest first.
    events: VecDeque<RecentReservation>,
    /// The log index of the last removed reservation; 0 if none was removed.
    forgotten: u64,
}

/// A committed reservation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RecentReservation {
    /// The index of the log entry that committed it.
    pub index: u64,
    pub reservation: CommittedReservation,
}

/// The reservations after a given index.
#[derive(Clone, Debug, PartialEq)]
pub enum Since {
    /// All of them, oldest first.
    Events(Vec<RecentReservation>),
    /// Some of them are no longer stored.
    Gap,
}

impl Recent {
    /// Adds the reservation committed by the entry at `index`.
    pub fn committed(&mut self, index: u64, record: &ReservationRecord) {
        let reservation = CommittedReservation {
            id: record.id.clone(),
            provider_id: record.provider_id.clone(),
            vehicle_id: record.vehicle_id.clone(),
            seat_id: record.seat_id.clone(),
            status: record.status,
            created_at: clock::iso(record.created_ms),
        };
        self.events.push_back(RecentReservation { index, reservation });
        if self.events.len() > RECENT_KEPT
            && let Some(oldest) = self.events.pop_front()
        {
            self.forgotten = oldest.index;
        }
    }

    /// Returns up to `limit` reservations committed after `index`.
    pub fn since(&self, index: u64, limit: usize) -> Since {
        if index < self.forgotten {
            return Since::Gap;
        }
        let first = self.events.partition_point(|event| event.index <= index);
        Since::Events(self.events.iter().skip(first).take(limit).cloned().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::ReservationStatus;

    fn recent(count: u64) -> Recent {
        let mut recent = Recent::default();
        for index in 1..=count {
            let text = || index.to_string();
            let record = ReservationRecord {
                id: text(),
                user_id: text(),
                provider_id: text(),
                vehicle_id: text(),
                seat_id: text(),
                status: ReservationStatus::Committed,
                created_ms: index,
            };
            recent.committed(index * 2, &record);
        }
        recent
    }

    fn indexes(since: Since) -> Option<Vec<u64>> {
        match since {
            Since::Events(events) => Some(events.into_iter().map(|event| event.index).collect()),
            Since::Gap => None,
        }
    }

    #[test]
    fn what_came_after_an_index_is_told_in_order_and_in_portions() {
        let recent = recent(5);
        assert_eq!(indexes(recent.since(0, 2)), Some(vec![2, 4]));
        assert_eq!(indexes(recent.since(4, 9)), Some(vec![6, 8, 10]));
        assert_eq!(indexes(recent.since(5, 1)), Some(vec![6]));
        assert_eq!(indexes(recent.since(99, 9)), Some(vec![]), "an index that this node has not reached yet");
    }

    #[test]
    fn what_was_forgotten_is_a_gap_and_what_came_just_after_it_is_not() {
        let recent = recent(RECENT_KEPT as u64 + 3);
        assert_eq!(indexes(recent.since(5, 9)), None);
        assert_eq!(indexes(recent.since(6, 1)), Some(vec![8]));
    }
}
