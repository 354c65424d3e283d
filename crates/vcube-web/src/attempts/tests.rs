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
fn a_refusal_that_is_not_about_the_seat_is_kept_as_a_rejection() {
    for (statuses, rejections) in [([401, 403, 404, 415], 4), ([400, 409, 410, 422], 0)] {
        let tally = Arc::default();
        for status in statuses {
            let attempt = begin(&head(Method::POST, None), "/reservations/", b"", &tally);
            attempt.unwrap().end(&answer(status, "application/json"), b"");
        }

        let tally = taken(&tally);
        assert_eq!((tally.counts.refused, tally.attempts.len(), tally.rejections.len()), (4, 0, rejections));
    }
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
fn a_follower_of_the_older_backend_has_sent_a_booking_on_and_not_failed_it() {
    let outcomes = [r#"{"message":"x.Error: This node is not the leader"}"#, "{}"].map(|body| {
        let tally = Arc::default();
        let attempt = begin(&head(Method::POST, Some("a")), "/reservations/", b"", &tally);
        attempt.unwrap().end(&answer(500, "application/json"), body.as_bytes());
        taken(&tally).attempts[0].outcome
    });
    assert_eq!(outcomes, [Outcome::Unavailable, Outcome::Failed]);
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
