//! When each vehicle last changed, so that a client can ask for the changes of a list instead of the list.

use std::collections::BTreeMap;

/// What this node has seen of the log. It is not stored: after a start or a snapshot, clients load their lists once more.
#[derive(Clone, Debug, Default)]
pub(crate) struct Changes {
    /// The log index after which every change is recorded.
    known_after: u64,
    /// The log index of the last entry that concerned a vehicle or one of its seats, by the id of the vehicle.
    latest: BTreeMap<String, u64>,
}

impl Changes {
    pub fn after(index: u64) -> Self {
        Self { known_after: index, latest: BTreeMap::new() }
    }

    /// Records that the entry at `index` concerned a vehicle. One that no longer `exists` is in no list, and is forgotten.
    pub fn record(&mut self, index: u64, vehicle_id: String, exists: bool) {
        if exists {
            self.latest.insert(vehicle_id, index);
        } else {
            self.latest.remove(&vehicle_id);
        }
    }

    /// Returns whether it is known what has changed after `index`.
    pub fn reach_back_to(&self, index: u64) -> bool {
        index >= self.known_after
    }

    pub fn has_changed(&self, vehicle_id: &str, since: u64) -> bool {
        self.latest.get(vehicle_id).is_some_and(|index| *index > since)
    }
}
