//! Counts how the attempts to book end.

use std::hash::{BuildHasher as _, RandomState};
use std::ops::AddAssign;
use std::sync::{LazyLock, Mutex};
use std::time::{Duration, Instant};

use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use monitor::Outcome;
use serde::{Deserialize, Serialize};

use crate::locked;

/// A client that leaves after this time has given up waiting. One that leaves earlier says nothing about the node.
const GIVEN_UP_AFTER: Duration = Duration::from_secs(1);
/// So many attempts at a node are a sufficient sample for one review.
const MOST_KEPT: usize = 1_024;

static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Attempts {
    pub succeeded: u32,
    /// Answered with 3xx or 4xx, as for a taken seat. One that is throttled has failed, because nothing was wrong with it.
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

/// The attempts at one node that the observer has not taken yet.
#[derive(Default)]
pub struct Tally {
    pub counts: Attempts,
    /// The first of those that were not refused.
    pub attempts: Vec<monitor::Attempt>,
}

/// An attempt in progress. It is counted when it is dropped, which also happens when its client leaves.
pub struct Attempt<'a> {
    tally: &'a Mutex<Tally>,
    booking: Option<u64>,
    began: Instant,
    status: Option<StatusCode>,
}

impl<'a> Attempt<'a> {
    /// Returns `None` for a call that is no booking.
    pub fn begin(head: &Parts, call: &str, body: &[u8], tally: &'a Mutex<Tally>) -> Option<Self> {
        if head.method != Method::POST || call.split('?').next() != Some("/reservations/") {
            return None;
        }

        // With the rest in it, a client cannot have a node blamed by sending it a faulty request under the key of a sound one.
        let booking = head
            .headers
            .get("idempotency-key")
            .map(|key| HASHER.hash_one((key, head.headers.get(AUTHORIZATION), call, body)));
        Some(Self { tally, booking, began: Instant::now(), status: None })
    }

    pub fn end(mut self, status: StatusCode) {
        self.status = Some(status);
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        let mut tally = locked(self.tally);
        let outcome = match self.status {
            Some(status) if status.is_success() => Outcome::Succeeded,
            Some(StatusCode::GATEWAY_TIMEOUT) => Outcome::Unanswered,
            Some(StatusCode::SERVICE_UNAVAILABLE) => Outcome::Unavailable,
            // Pages follow no redirect.
            Some(status) if status.is_redirection() => Outcome::Unavailable,
            Some(StatusCode::TOO_MANY_REQUESTS) => Outcome::Throttled,
            Some(status) if status.is_server_error() => Outcome::Failed,
            Some(_) => return tally.counts += Attempts { refused: 1, ..Attempts::default() },
            None if self.began.elapsed() < GIVEN_UP_AFTER => return,
            None => Outcome::Unanswered,
        };

        let has_succeeded = outcome == Outcome::Succeeded;
        tally.counts += Attempts { succeeded: has_succeeded.into(), refused: 0, failed: (!has_succeeded).into() };
        if tally.attempts.len() < MOST_KEPT {
            tally.attempts.push(monitor::Attempt { booking: self.booking, outcome });
        }
    }
}

#[cfg(test)]
mod tests {
    use axum::http::Request;

    use super::*;

    fn head(method: Method, key: Option<&str>) -> Parts {
        let mut request = Request::builder().method(method);
        if let Some(key) = key {
            request = request.header("Idempotency-Key", key);
        }
        request.body(()).unwrap().into_parts().0
    }

    /// Counts one call for each of these statuses.
    fn counted(method: Method, call: &str, statuses: &[u16]) -> Attempts {
        let head = head(method, None);
        let tally = Mutex::default();
        for status in statuses {
            if let Some(attempt) = Attempt::begin(&head, call, b"", &tally) {
                attempt.end(StatusCode::from_u16(*status).unwrap());
            }
        }
        tally.into_inner().unwrap().counts
    }

    #[test]
    fn a_taken_seat_is_refused_and_a_redirect_throttling_or_an_error_of_the_server_has_failed() {
        let attempts = counted(Method::POST, "/reservations/?x=1", &[201, 307, 401, 409, 429, 500, 503]);
        assert_eq!(attempts, Attempts { succeeded: 1, refused: 2, failed: 4 });
    }

    #[test]
    fn other_calls_are_no_attempts_to_book() {
        assert_eq!(counted(Method::GET, "/reservations/", &[500]), Attempts::default());
        assert_eq!(counted(Method::POST, "/api/auth/login", &[500]), Attempts::default());
    }

    #[test]
    fn an_attempt_without_an_answer_has_failed_only_if_its_client_has_waited() {
        for (waited, failed) in [(Duration::ZERO, 0), (GIVEN_UP_AFTER, 1)] {
            let tally = Mutex::default();
            drop(Attempt { tally: &tally, booking: None, began: Instant::now() - waited, status: None });
            assert_eq!(tally.into_inner().unwrap().counts, Attempts { failed, ..Attempts::default() });
        }
    }

    #[test]
    fn attempts_are_of_one_booking_only_with_the_same_key_and_the_same_body() {
        let tally = Mutex::default();
        let booking = |key, body: &[u8]| {
            Attempt::begin(&head(Method::POST, key), "/reservations/", body, &tally).unwrap().booking
        };
        assert_eq!(booking(Some("a"), b"seat"), booking(Some("a"), b"seat"));
        assert_ne!(booking(Some("a"), b"seat"), booking(Some("a"), b"junk"));
        assert_ne!(booking(Some("a"), b"seat"), booking(Some("b"), b"seat"));
        assert_eq!(booking(None, b"seat"), None);
    }

    #[test]
    fn the_monitor_hears_how_each_attempt_has_ended_unless_it_was_refused() {
        let tally = Mutex::default();
        for status in [201, 409, 429, 500, 502, 503, 504] {
            let attempt = Attempt::begin(&head(Method::POST, Some("a")), "/reservations/", b"", &tally);
            attempt.unwrap().end(StatusCode::from_u16(status).unwrap());
        }
        drop(Attempt { tally: &tally, booking: Some(1), began: Instant::now() - GIVEN_UP_AFTER, status: None });

        let attempts = tally.into_inner().unwrap().attempts;
        let outcomes: Vec<_> = attempts.iter().map(|attempt| attempt.outcome).collect();
        assert_eq!(
            outcomes,
            [
                Outcome::Succeeded,
                Outcome::Throttled,
                Outcome::Failed,
                Outcome::Failed,
                Outcome::Unavailable,
                Outcome::Unanswered,
                Outcome::Unanswered
            ]
        );
        assert!(attempts.iter().all(|attempt| attempt.booking.is_some()));
    }

    #[test]
    fn the_attempts_of_two_travellers_are_never_of_one_booking() {
        let tally = Mutex::default();
        let booking = |token: &'static str| {
            let mut head = head(Method::POST, Some("a"));
            head.headers.insert(AUTHORIZATION, token.parse().unwrap());
            Attempt::begin(&head, "/reservations/", b"seat", &tally).unwrap().booking
        };

        assert_ne!(booking("Bearer one"), booking("Bearer other"));
    }
}
