//! Counts how the attempts to book end.

mod reading;
mod replays;

use std::hash::{BuildHasher as _, RandomState};
use std::net::IpAddr;
use std::ops::AddAssign;
use std::sync::{Arc, LazyLock, Mutex};
use std::time::{Duration, Instant};

use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, Response, StatusCode};
use monitor::{ANSWERS_WITHIN, Outcome, ReadAttempt};
use ring::digest::{Context, SHA256};
use serde_json::Value;

use crate::{clock, headers, locked};
pub use reading::Reading;
pub use replays::Replays;

/// A client that leaves after this time has given up waiting. One that leaves earlier says nothing about the node, unless
/// pages wait no longer either.
const GIVEN_UP_AFTER: Duration = Duration::from_secs(1);
/// A request that is served this soon would have done for a traveller, even if its client has left. Pages leave sooner if another node
/// answers, and so do probes, whereas a load balancer waits longer.
const PROMPT_WITHIN: Duration = Duration::from_secs(2);
/// So many attempts, and so many reads, at a node are a sufficient sample for one review. Further attempts are only counted, which
/// limits what the watching costs a gateway under load.
const MOST_KEPT: usize = 256;
/// A backend without tokens takes the user from this header.
const USER_HEADER: &str = "x-user-id";

static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Attempts {
    pub succeeded: u32,
    /// Answered with 4xx, as for a taken seat. One that a limiter or a firewall blocks has failed, because nothing was wrong with it.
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

/// The attempts at one node that the observer has not taken yet.
#[derive(Default)]
pub struct Tally {
    pub counts: Attempts,
    /// The first of those that say something about their node.
    pub attempts: Vec<monitor::Attempt>,
    pub reads: Vec<ReadAttempt>,
}

/// An attempt in progress. It is counted when it is dropped, which also happens when its client leaves.
pub struct Attempt {
    tally: Arc<Mutex<Tally>>,
    /// `None` if the sample was full.
    identity: Option<Identity>,
    began: Instant,
    /// How long pages wait for an answer.
    page_timeout: Duration,
    /// Its client has left, and the gateway waits in its place.
    is_abandoned: bool,
    end: End,
}

/// Who wants what in an attempt. See [`monitor::Attempt`].
#[derive(Clone, Copy)]
struct Identity {
    booking: Option<u64>,
    caller: u64,
    order: u64,
}

#[derive(Clone, Copy)]
enum End {
    Open,
    /// The backend has refused it in a way that says nothing about the cluster.
    Refused,
    With(Outcome),
}

impl Attempt {
    /// Returns `None` for a call that is no booking.
    pub fn begin(
        head: &Parts,
        call: &str,
        body: &[u8],
        client: IpAddr,
        tally: &Arc<Mutex<Tally>>,
        page_timeout: Duration,
    ) -> Option<Self> {
        let rest = call.strip_prefix("/reservations/")?;
        if head.method != Method::POST || !(rest.is_empty() || rest.starts_with('?')) {
            return None;
        }

        let has_room = locked(tally).attempts.len() < MOST_KEPT;
        let identity = has_room.then(|| Identity::of(head, call, body, client));
        Some(Self {
            tally: tally.clone(),
            identity,
            began: Instant::now(),
            page_timeout,
            is_abandoned: false,
            end: End::Open,
        })
    }

    /// Returns whether it is in the sample, and has an idempotency key.
    pub fn has_key(&self) -> bool {
        self.identity.is_some_and(|identity| identity.booking.is_some())
    }

    /// Records that its client has left, and that the gateway waits in its place.
    pub fn note_leaving(&mut self) {
        self.is_abandoned = true;
    }

    pub fn end<Body>(mut self, response: &Response<Body>, body: &[u8]) {
        // Outside the sample, a taken seat counts like any other refusal.
        let body = if self.identity.is_some() { body } else { &[] };
        self.end = End::of(response.status(), headers::media_type(response.headers()), body);
    }
}

impl Identity {
    fn of(head: &Parts, call: &str, body: &[u8], client: IpAddr) -> Self {
        let token = head.headers.get(AUTHORIZATION).map(HeaderValue::as_bytes);
        // A traveller signs in before booking, so all who have not count as one.
        let has_signed_in = token.is_some() || head.headers.contains_key(USER_HEADER);
        let caller = if has_signed_in { caller(head, client) } else { 0 };
        let order = HASHER.hash_one((caller, body));
        // With the rest in it, a client cannot have a node blamed by sending it a faulty request under the key of a sound one.
        let booking = head
            .headers
            .get("idempotency-key")
            .map(|key| digest([key.as_bytes(), call.as_bytes(), token.unwrap_or_default(), body]));
        Self { booking, caller, order }
    }
}

impl End {
    fn of(status: StatusCode, media_type: &str, body: &[u8]) -> Self {
        Self::With(match status.as_u16() {
            200..300 if !headers::is_web_page(media_type) => Outcome::Succeeded,
            // Pages follow no redirect. A follower says 421 or 503 if it does not forward a booking.
            300..400 | 421 | 503 => Outcome::Unavailable,
            400..500 if is_blocked(status, media_type) => Outcome::Blocked,
            // Another 409 may say that an earlier attempt is still running.
            409 if serde_json::from_slice(body).is_ok_and(|body: Value| body["error"] == "seat_taken") => {
                Outcome::Taken
            }
            400..500 => return Self::Refused,
            504 => Outcome::Unanswered,
            _ => Outcome::Failed,
        })
    }
}

impl Drop for Attempt {
    fn drop(&mut self) {
        let mut tally = locked(&self.tally);
        let waited = self.began.elapsed();
        let patience = patience(self.page_timeout);
        let outcome = match self.end {
            End::With(outcome) if outcome.is_failure() => outcome,
            // The seat may be booked, but its traveller is not told.
            End::With(_) if self.is_abandoned && waited >= PROMPT_WITHIN => Outcome::Abandoned,
            End::With(outcome) => outcome,
            End::Refused => return tally.counts += Attempts { refused: 1, ..Attempts::default() },
            End::Open if waited < GIVEN_UP_AFTER.min(patience) => return,
            End::Open if waited < patience => Outcome::Abandoned,
            End::Open => Outcome::Unanswered,
        };

        tally.counts += Attempts {
            succeeded: (outcome == Outcome::Succeeded).into(),
            refused: (outcome == Outcome::Taken).into(),
            failed: outcome.is_failure().into(),
        };
        if let Some(Identity { booking, caller, order }) = self.identity.filter(|_| tally.attempts.len() < MOST_KEPT) {
            let began = clock::now().saturating_sub(waited);
            // What one caller brings about by itself counts as one order, whichever seats it wants.
            let order = if matches!(outcome, Outcome::Blocked | Outcome::Abandoned) { caller } else { order };
            let booking = booking.filter(|_| outcome.is_failure() || waited < barely_in_time(self.page_timeout));
            tally.attempts.push(monitor::Attempt { booking, caller: Some(caller), order, began, outcome });
        }
    }
}

/// Returns whether a 4xx is that of a limiter, a proxy or a firewall. A backend answers in JSON, and some explain a mistake in plain text.
fn is_blocked(status: StatusCode, media_type: &str) -> bool {
    let is_plain_refusal = matches!(status.as_u16(), 403..=405) && media_type.eq_ignore_ascii_case("text/plain");
    status == StatusCode::TOO_MANY_REQUESTS || is_plain_refusal || headers::is_web_page(media_type)
}

/// Identifies a traveller.
fn caller(head: &Parts, client: IpAddr) -> u64 {
    HASHER.hash_one((client, head.headers.get(AUTHORIZATION), head.headers.get(USER_HEADER)))
}

/// Returns a number that is the same at every gateway. It is published, and hides its parts as long as the token or the
/// idempotency key cannot be guessed.
fn digest(parts: [&[u8]; 4]) -> u64 {
    let mut hash = Context::new(&SHA256);
    for part in parts {
        hash.update(&(part.len() as u64).to_be_bytes());
        hash.update(part);
    }

    // Any reader of JSON keeps 48 bits of a number.
    hash.finish().as_ref()[..6].iter().fold(0, |number, byte| number << 8 | u64::from(*byte))
}

/// Returns the time within which a node has to answer. People do not sit out a long timeout.
pub fn time_limit(page_timeout: Duration) -> Duration {
    page_timeout.min(ANSWERS_WITHIN)
}

/// Returns for how long a page is seen to wait for that. It starts its timer before its request arrives here.
pub fn patience(page_timeout: Duration) -> Duration {
    time_limit(page_timeout) * 4 / 5
}

/// Returns from which time on a node that serves a booking is no contrast to one that has not served it in time.
fn barely_in_time(page_timeout: Duration) -> Duration {
    time_limit(page_timeout) * 3 / 5
}

#[cfg(test)]
mod tests {
    use axum::http::Request;

    use super::*;
    use crate::testing::VISITOR;

    const PAGE_TIMEOUT: Duration = Duration::from_secs(5);

    fn begin(head: &Parts, call: &str, body: &[u8], tally: &Arc<Mutex<Tally>>) -> Option<Attempt> {
        Attempt::begin(head, call, body, VISITOR.address, tally, PAGE_TIMEOUT)
    }

    fn taken(tally: &Arc<Mutex<Tally>>) -> Tally {
        std::mem::take(&mut locked(tally))
    }

    /// Returns what is counted if one caller asks for two seats, and leaves each time after it has `waited`.
    fn left_after(waited: Duration) -> Tally {
        let tally = Arc::default();
        let mut head = head(Method::POST, None);
        head.headers.insert(AUTHORIZATION, "Bearer one".parse().unwrap());
        for seat in [b"1", b"2"] {
            begin(&head, "/reservations/", seat, &tally).unwrap().began -= waited;
        }
        taken(&tally)
    }

    fn head(method: Method, key: Option<&str>) -> Parts {
        let mut request = Request::builder().method(method);
        if let Some(key) = key {
            request = request.header("Idempotency-Key", key);
        }
        request.body(()).unwrap().into_parts().0
    }

    fn answer(status: u16, media_type: &str) -> Response<()> {
        Response::builder().status(status).header("content-type", media_type).body(()).unwrap()
    }

    /// Counts one call for each of these statuses.
    fn counted(method: Method, call: &str, statuses: &[u16]) -> Attempts {
        let head = head(method, None);
        let tally = Arc::default();
        for status in statuses {
            if let Some(attempt) = begin(&head, call, b"", &tally) {
                attempt.end(&answer(*status, "application/json"), b"");
            }
        }
        taken(&tally).counts
    }

    #[test]
    fn a_taken_seat_is_refused_and_a_redirect_throttling_or_an_error_of_the_server_has_failed() {
        let attempts = counted(Method::POST, "/reservations/?x=1", &[201, 307, 401, 409, 421, 429, 500, 503]);
        assert_eq!(attempts, Attempts { succeeded: 1, refused: 2, failed: 5 });
    }

    #[test]
    fn attempts_beyond_the_sample_are_counted_and_not_followed() {
        let tally = Arc::default();
        let attempt = || begin(&head(Method::POST, Some("a")), "/reservations/", b"", &tally).unwrap();
        for number in 0..=MOST_KEPT {
            let attempt = attempt();
            assert_eq!(attempt.has_key(), number < MOST_KEPT);
            attempt.end(&answer(201, "application/json"), b"");
        }

        let Tally { counts, attempts, .. } = taken(&tally);
        assert_eq!((counts.succeeded as usize, attempts.len()), (MOST_KEPT + 1, MOST_KEPT));
        assert!(attempt().has_key());
    }

    #[test]
    fn other_calls_are_no_attempts_to_book() {
        assert_eq!(counted(Method::GET, "/reservations/", &[500]), Attempts::default());
        assert_eq!(counted(Method::POST, "/api/auth/login", &[500]), Attempts::default());
    }

    /// Regression test: the page said that everything was working while a firewall answered every booking with 403.
    #[test]
    fn a_refusal_by_a_proxy_has_failed_and_one_by_the_backend_has_not() {
        let has_failed = |(status, media_type): (u16, &str)| {
            let tally = Arc::default();
            let attempt = begin(&head(Method::POST, None), "/reservations/", b"", &tally);
            attempt.unwrap().end(&answer(status, media_type), b"");
            taken(&tally).counts.failed == 1
        };

        let of_proxy = [(403, "text/plain"), (404, "Text/HTML; charset=utf-8"), (401, "text/html"), (200, "text/html")];
        let of_backend = [(403, "application/json"), (403, ""), (400, "text/plain"), (409, "text/plain")];
        assert_eq!((of_proxy.map(has_failed), of_backend.map(has_failed)), ([true; 4], [false; 4]));
    }

    #[test]
    fn an_attempt_without_an_answer_has_failed_only_if_its_client_has_waited() {
        assert_eq!(left_after(Duration::ZERO).counts, Attempts::default());

        let Tally { counts, attempts, .. } = left_after(PAGE_TIMEOUT);
        assert_eq!(counts, Attempts { failed: 2, ..Attempts::default() });
        assert_eq!([attempts[0].outcome, attempts[1].outcome], [Outcome::Unanswered; 2]);
        assert_ne!(attempts[0].order, attempts[1].order);
    }

    /// Regression test: everything was said to work while all bookings hung, because pages waited for only 0.8 s.
    #[test]
    fn an_attempt_has_timed_out_when_pages_give_up_however_soon_that_is() {
        let (tally, timeout) = (Arc::default(), Duration::from_millis(800));
        Attempt::begin(&head(Method::POST, None), "/reservations/", b"", VISITOR.address, &tally, timeout)
            .unwrap()
            .began -= timeout;
        assert_eq!(taken(&tally).attempts[0].outcome, Outcome::Unanswered);
    }

    /// Regression test: a script that gave up after 1.3 s made the page say that bookings were failing, which took 2 s.
    #[test]
    fn a_caller_with_less_patience_than_a_page_has_no_timeouts_and_makes_one_order() {
        let attempts = left_after(GIVEN_UP_AFTER).attempts;
        assert_eq!([attempts[0].outcome, attempts[1].outcome], [Outcome::Abandoned; 2]);
        assert_eq!(attempts[0].order, attempts[1].order);
    }

    /// Regression test: bookings "were working" while a load balancer gave up on every confirmation.
    #[test]
    fn a_booking_whose_client_has_left_succeeds_only_if_the_node_confirms_it_within_two_seconds() {
        for (seconds, status, outcome) in
            [(1, 201, Outcome::Succeeded), (3, 201, Outcome::Abandoned), (3, 500, Outcome::Failed)]
        {
            let tally = Arc::default();
            let mut attempt = begin(&head(Method::POST, Some("a")), "/reservations/", b"", &tally).unwrap();
            attempt.began -= Duration::from_secs(seconds);
            attempt.note_leaving();
            attempt.end(&answer(status, "application/json"), b"");
            assert_eq!(taken(&tally).attempts[0].outcome, outcome);
        }
    }

    #[test]
    fn a_booking_that_succeeds_at_the_last_moment_is_not_compared_with_its_other_attempts() {
        for (waited_ms, is_compared) in [(2_000, true), (3_900, false)] {
            let tally = Arc::default();
            let mut attempt = begin(&head(Method::POST, Some("a")), "/reservations/", b"", &tally).unwrap();
            attempt.began -= Duration::from_millis(waited_ms);
            attempt.end(&answer(201, "application/json"), b"");
            assert_eq!(taken(&tally).attempts[0].booking.is_some(), is_compared);
        }
    }

    #[test]
    fn a_traveller_who_tries_a_seat_again_makes_the_same_order() {
        let tally = Arc::default();
        let order = |key, body: &[u8]| {
            begin(&head(Method::POST, Some(key)), "/reservations/", body, &tally).unwrap().identity.unwrap().order
        };

        assert_eq!(order("a", b"seat"), order("b", b"seat"));
        assert_ne!(order("a", b"seat"), order("a", b"other seat"));
    }

    /// Regression test: a limiter that held back one script made the page say that bookings were failing.
    #[test]
    fn all_that_is_blocked_of_one_caller_is_one_order() {
        for (status, is_one) in [(429, true), (500, false)] {
            let tally = Arc::default();
            let mut head = head(Method::POST, None);
            head.headers.insert(AUTHORIZATION, "Bearer one".parse().unwrap());
            for seat in [b"1", b"2"] {
                begin(&head, "/reservations/", seat, &tally).unwrap().end(&answer(status, ""), b"");
            }

            let attempts = taken(&tally).attempts;
            assert_eq!(attempts[0].order == attempts[1].order, is_one, "{status}");
        }
    }

    /// Regression test: a script that had lost its token made the page say that bookings were failing.
    #[test]
    fn callers_without_a_token_are_told_apart_by_their_address_and_their_user() {
        let caller = |seat: &[u8], address: [u8; 4], user: &str| {
            let mut head = head(Method::POST, None);
            head.headers.insert("x-user-id", user.parse().unwrap());
            Identity::of(&head, "/reservations/", seat, address.into()).caller
        };

        let first = caller(b"1", [10, 0, 0, 1], "a");
        assert_eq!(caller(b"2", [10, 0, 0, 1], "a"), first);
        assert_ne!(caller(b"1", [10, 0, 0, 2], "a"), first);
        assert_ne!(caller(b"1", [10, 0, 0, 1], "b"), first);
    }

    /// Regression test: "Bookings are failing", because a firewall blocked the junk of a robot at five addresses.
    #[test]
    fn callers_who_name_no_user_are_one() {
        let caller =
            |address: [u8; 4]| Identity::of(&head(Method::POST, None), "/reservations/", b"", address.into()).caller;
        assert_eq!(caller([10, 0, 0, 1]), caller([10, 0, 0, 2]));
    }

    #[test]
    fn attempts_are_of_one_booking_only_with_the_same_key_and_the_same_body() {
        let tally = Arc::default();
        let booking = |key, body: &[u8]| {
            begin(&head(Method::POST, key), "/reservations/", body, &tally).unwrap().identity.unwrap().booking
        };
        assert_eq!(booking(Some("a"), b"seat"), booking(Some("a"), b"seat"));
        assert_ne!(booking(Some("a"), b"seat"), booking(Some("a"), b"junk"));
        assert_ne!(booking(Some("a"), b"seat"), booking(Some("b"), b"seat"));
        assert_eq!(booking(None, b"seat"), None);
    }

    #[test]
    fn the_monitor_hears_how_each_attempt_has_ended_unless_it_was_refused() {
        let tally = Arc::default();
        for status in [201, 409, 429, 500, 502, 503, 504] {
            let attempt = begin(&head(Method::POST, Some("a")), "/reservations/", b"", &tally);
            attempt.unwrap().end(&answer(status, "application/json"), b"");
        }

        let attempts = taken(&tally).attempts;
        let outcomes: Vec<_> = attempts.iter().map(|attempt| attempt.outcome).collect();
        assert_eq!(
            outcomes,
            [
                Outcome::Succeeded,
                Outcome::Blocked,
                Outcome::Failed,
                Outcome::Failed,
                Outcome::Unavailable,
                Outcome::Unanswered
            ]
        );
        assert!(attempts.iter().all(|attempt| attempt.booking.is_some()));
    }

    #[test]
    fn a_conflict_is_an_answer_only_if_it_says_that_the_seat_is_taken() {
        let tally = Arc::default();
        for body in [r#"{"error":"seat_taken"}"#, r#"{"error":"key_in_progress"}"#, "[]", "seat_taken"] {
            let attempt = begin(&head(Method::POST, Some("a")), "/reservations/", b"", &tally);
            attempt.unwrap().end(&answer(409, "application/json"), body.as_bytes());
        }

        let Tally { counts, attempts, .. } = taken(&tally);
        assert_eq!((counts.refused, attempts.len(), attempts[0].outcome), (4, 1, Outcome::Taken));
    }

    #[test]
    fn the_attempts_of_two_travellers_are_never_of_one_booking() {
        let tally = Arc::default();
        let booking = |token: &'static str| {
            let mut head = head(Method::POST, Some("a"));
            head.headers.insert(AUTHORIZATION, token.parse().unwrap());
            begin(&head, "/reservations/", b"seat", &tally).unwrap().identity.unwrap().booking
        };

        assert_ne!(booking("Bearer one"), booking("Bearer other"));
    }
}
