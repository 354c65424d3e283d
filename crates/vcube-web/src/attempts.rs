//! Counts how the attempts to book end.

use std::ops::AddAssign;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use axum::http::{Method, StatusCode};
use serde::{Deserialize, Serialize};

use crate::locked;

/// A client that leaves after this time has given up waiting. One that leaves earlier says nothing about the node.
const GIVEN_UP_AFTER: Duration = Duration::from_secs(1);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Attempts {
    pub succeeded: u32,
    /// Answered with 3xx or 4xx, as for a taken seat.
    pub refused: u32,
    pub failed: u32,
}

impl AddAssign for Attempts {
    fn add_assign(&mut self, other: Self) {
        self.succeeded = self.succeeded.saturating_add(other.succeeded);
        self.refused = self.refused.saturating_add(other.refused);
        self.failed = self.failed.saturating_add(other.failed);
    }
}

/// What a gateway tells the others, because a page repeats a failed attempt at any of them.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Latest {
    pub succeeded_ms_ago: Option<u64>,
    pub failed_in_a_row: u32,
}

/// An attempt in progress. It is counted when it is dropped, which also happens when its client leaves.
pub struct Attempt<'a> {
    counts: &'a Mutex<Attempts>,
    began: Instant,
    status: Option<StatusCode>,
}

impl<'a> Attempt<'a> {
    /// Returns `None` for a call that is no booking.
    pub fn begin(method: &Method, call: &str, counts: &'a Mutex<Attempts>) -> Option<Self> {
        let is_booking = method == Method::POST && call.split('?').next() == Some("/reservations/");
        is_booking.then(|| Self { counts, began: Instant::now(), status: None })
    }

    pub fn end(mut self, status: StatusCode) {
        self.status = Some(status);
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        let none = Attempts::default();
        *locked(self.counts) += match self.status {
            Some(status) if status.is_success() => Attempts { succeeded: 1, ..none },
            Some(status) if !status.is_server_error() => Attempts { refused: 1, ..none },
            None if self.began.elapsed() < GIVEN_UP_AFTER => none,
            _ => Attempts { failed: 1, ..none },
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Counts one call for each of these statuses.
    fn counted(method: &Method, call: &str, statuses: &[u16]) -> Attempts {
        let counts = Mutex::default();
        for status in statuses {
            if let Some(attempt) = Attempt::begin(method, call, &counts) {
                attempt.end(StatusCode::from_u16(*status).unwrap());
            }
        }
        counts.into_inner().unwrap()
    }

    #[test]
    fn a_taken_seat_or_a_redirect_is_refused_and_only_an_error_of_the_server_has_failed() {
        let attempts = counted(&Method::POST, "/reservations/?x=1", &[201, 307, 401, 409, 429, 500, 503]);
        assert_eq!(attempts, Attempts { succeeded: 1, refused: 4, failed: 2 });
    }

    #[test]
    fn other_calls_are_no_attempts_to_book() {
        assert_eq!(counted(&Method::GET, "/reservations/", &[500]), Attempts::default());
        assert_eq!(counted(&Method::POST, "/api/auth/login", &[500]), Attempts::default());
    }

    #[test]
    fn an_attempt_without_an_answer_has_failed_only_if_its_client_has_waited() {
        for (waited, failed) in [(Duration::ZERO, 0), (GIVEN_UP_AFTER, 1)] {
            let counts = Mutex::default();
            drop(Attempt { counts: &counts, began: Instant::now() - waited, status: None });
            assert_eq!(counts.into_inner().unwrap(), Attempts { failed, ..Attempts::default() });
        }
    }
}
