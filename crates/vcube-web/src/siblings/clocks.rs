//! The clocks that gateways tell each other, so that one wrong clock does not date a record.

use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, RandomState};
use std::sync::LazyLock;
use std::time::Duration;

use failover::Timestamp;
use serde::{Deserialize, Serialize};
use status_record::Reading;

use super::Sibling;
use crate::clock;

/// An answer that took longer says too little about the time.
const ANSWERED_WITHIN: Duration = Duration::from_secs(1);
/// A reading is used for this time.
const VALID_FOR: Duration = Duration::from_secs(5);

/// Tells this process from the others. A gateway is among its own siblings, and one may have several addresses.
static PROCESS: LazyLock<u32> = LazyLock::new(|| RandomState::new().hash_one(()) as u32);

/// The part of `/gateways.json`.
#[derive(Clone, Copy, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Clocks {
    process: u32,
    calendar_ms: u64,
    record_ms: u64,
}

/// What another gateway's clocks have shown, and when.
#[derive(Clone, Copy)]
pub struct Heard {
    clocks: Clocks,
    at: Timestamp,
}

impl Clocks {
    pub fn own(record_ms: u64) -> Self {
        Self { process: *PROCESS, calendar_ms: clock::now_ms(), record_ms }
    }

    /// Takes them as the answer to a request that was sent at the time `asked`, and has just ended.
    pub fn heard(self, asked: Timestamp) -> Option<Heard> {
        let took = clock::now().since(asked);
        (took <= ANSWERED_WITHIN).then_some(Heard { clocks: self, at: asked + took / 2 })
    }

    /// Returns what the clocks of the other gateways show now; `None` if the site has no others.
    pub fn of_others(siblings: &[Sibling], now: Timestamp) -> Option<Vec<Reading>> {
        if siblings.is_empty() {
            return None;
        }

        let mut by_process = BTreeMap::new();
        for Heard { clocks, at } in siblings.iter().filter_map(Sibling::clocks) {
            let age = now.since(at);
            if clocks.process != *PROCESS && age <= VALID_FOR {
                let later = |ms: u64| ms.saturating_add(age.as_millis() as u64);
                let reading = Reading { calendar_ms: later(clocks.calendar_ms), record_ms: later(clocks.record_ms) };
                by_process.insert(clocks.process, reading);
            }
        }
        Some(by_process.into_values().collect())
    }
}
