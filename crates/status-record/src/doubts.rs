//! When it was last doubtful that travellers could book. An incident may be dated back by minutes, and then includes such a time.

use monitor::Status;

use crate::witness::FINDS_ALL_WITHIN_MS;

#[derive(Debug, Default)]
pub(crate) struct Doubts {
    /// Since when bookings cannot be confirmed. If that outlasts an election, it counts as if travellers had gone unserved.
    unconfirmed_since: Option<u64>,
    last_ms: Option<u64>,
}

impl Doubts {
    pub fn note(&mut self, status: &Status, now_ms: u64) {
        self.unconfirmed_since = status.are_bookings_in_doubt().then(|| self.unconfirmed_since.unwrap_or(now_ms));
        let outlasts_election = self.unconfirmed_since.is_some_and(|since| since + FINDS_ALL_WITHIN_MS <= now_ms);
        if status.unserved.is_any() || outlasts_election {
            self.last_ms = Some(now_ms);
        }
    }

    pub fn has_any_since(&self, began: u64) -> bool {
        self.last_ms.is_some_and(|at| at >= began)
    }

    /// Moves all times by the correction of a clock.
    pub fn correct(&mut self, by_ms: i64) {
        for at in self.unconfirmed_since.iter_mut().chain(&mut self.last_ms) {
            *at = at.saturating_add_signed(by_ms);
        }
    }
}
