use axum::body::Body;
use axum::response::Html;
use axum::{Json, Router};
use futures_util::StreamExt as _;

use super::*;
use crate::gateway::Target;
use crate::testing::{VISITOR, configuration, gateway, get, serve};

impl Tally {
    pub fn read_outcomes(&self) -> Vec<(Step, ReadOutcome)> {
        self.reads.iter().map(|read| (read.kind, read.outcome)).collect()
    }
}

#[test]
fn a_read_of_departures_or_seats_counts_if_it_is_served_fails_is_refused_or_is_waited_for_in_vain() {
    let tally = Arc::default();
    let read = |rest: &str| {
        Reading::begin(
            &get("/", &[]),
            &format!("/api/integrated/vehicles{rest}"),
            b"",
            VISITOR.address,
            &tally,
            ANSWERS_WITHIN,
        )
    };
    assert!(read("/7").is_none());

    let answers = [("?since=3", 304), ("/7/seats", 500), ("/7/seats", 401), ("", 404), ("", 503), ("", 501), ("", 520)];
    for (rest, status) in answers {
        read(rest).unwrap().hear(StatusCode::from_u16(status).unwrap(), &HeaderMap::new());
    }
    drop(read(""));
    read("").unwrap().patience = Duration::ZERO;
    let mut late = read("").unwrap();
    late.due -= 2 * ANSWERS_WITHIN;
    late.hear(StatusCode::OK, &HeaderMap::new());
    drop(late);

    let expected = [
        (Step::Load(Read::Departures), ReadOutcome::Served),
        (Step::Load(Read::Seats), ReadOutcome::Failed),
        (Step::Load(Read::Seats), ReadOutcome::Refused),
        (Step::Load(Read::Departures), ReadOutcome::Refused),
        (Step::Load(Read::Departures), ReadOutcome::Refused),
        (Step::Load(Read::Departures), ReadOutcome::Refused),
        (Step::Load(Read::Departures), ReadOutcome::Failed),
        (Step::Load(Read::Departures), ReadOutcome::Unanswered),
        (Step::Load(Read::Departures), ReadOutcome::ServedLate),
    ];
    assert_eq!(locked(&tally).read_outcomes(), expected);
}

/// Returns a read of these seats that has begun so many seconds ago.
fn waiting_for(seats: u8, seconds: u64, tally: &Arc<Mutex<Tally>>) -> Reading {
    let call = format!("/api/integrated/vehicles/{seats}/seats");
    let mut reading = Reading::begin(&get("/", &[]), &call, b"", VISITOR.address, tally, ANSWERS_WITHIN).unwrap();
    reading.began -= Duration::from_secs(seconds);
    reading
}

/// Regression test: bookings were said to work while a load balancer gave up on all seats after 3 s.
#[test]
fn reads_that_one_client_waits_for_and_leaves_are_one_abandoned_order_even_if_the_node_serves_them() {
    let tally = Arc::default();
    drop(waiting_for(1, 3, &tally));
    let mut followed = waiting_for(2, 3, &tally);
    followed.note_leaving();
    followed.hear(StatusCode::OK, &HeaderMap::new());
    drop(followed);

    let reads = &locked(&tally).reads;
    let expected = [false, true].map(|was_served| ReadOutcome::Abandoned { was_served });
    assert_eq!(Vec::from_iter(reads.iter().map(|read| read.outcome)), expected);
    assert_eq!(reads[0].order, reads[1].order);
}

/// Regression test: "Bookings are failing", because probes gave up on departures that took 1.5 s.
#[test]
fn a_read_that_its_client_has_left_is_served_if_the_node_answers_within_two_seconds() {
    let tally = Arc::default();
    let mut followed = waiting_for(1, 1, &tally);
    followed.note_leaving();
    followed.hear(StatusCode::OK, &HeaderMap::new());
    drop(followed);
    assert_eq!(locked(&tally).read_outcomes(), [(Step::Load(Read::Seats), ReadOutcome::Served)]);
}

/// Regression test: bookings were said to work while the departures arrived at 60 bytes a second, and to fail while everybody got them
/// after 12 s.
#[test]
fn a_body_that_keeps_the_gateway_waiting_for_ten_seconds_in_all_is_unanswered_then_and_served_late_if_it_ends_within_thirty()
 {
    let (unanswered, late) = (ReadOutcome::Unanswered, ReadOutcome::ServedLate);
    for (last_wait, ends, expected) in
        [(3, true, &[unanswered, late][..]), (3, false, &[unanswered]), (19, true, &[unanswered])]
    {
        let tally = Arc::default();
        let mut reading = waiting_for(1, 0, &tally);
        reading.hear(StatusCode::OK, &HeaderMap::new());
        let counted = [3, 3, 3, 3, last_wait].map(|seconds| {
            if let Phase::Arriving(arrival) = &mut reading.phase {
                arrival.waits_since = Instant::now().checked_sub(Duration::from_secs(seconds));
            }
            reading.follow::<()>(&Poll::Ready(Some(Ok("[".into()))));
            locked(&tally).reads.len()
        });
        assert_eq!(counted, [0, 0, 0, 1, 1]);

        reading.follow::<()>(&if ends { Poll::Ready(None) } else { Poll::Pending });
        drop(reading);
        assert_eq!(Vec::from_iter(locked(&tally).reads.iter().map(|read| read.outcome)), expected);
    }
}

/// Regression test: everything was said to work while nobody could sign in.
#[test]
fn a_sign_in_counts_unless_the_backend_finds_a_mistake_in_it() {
    let (tally, mut head) = (Arc::default(), get("/", &[]));
    head.method = Method::POST;
    for status in [200, 400, 401, 429, 500] {
        let mut sign_in =
            Reading::begin(&head, "/api/auth/login", b"", VISITOR.address, &tally, ANSWERS_WITHIN).unwrap();
        sign_in.hear(StatusCode::from_u16(status).unwrap(), &HeaderMap::new());
    }

    let expected =
        [ReadOutcome::Served, ReadOutcome::Refused, ReadOutcome::Failed].map(|outcome| (Step::SignIn, outcome));
    assert_eq!(locked(&tally).read_outcomes(), expected);
}

#[test]
fn a_sign_in_has_failed_if_its_body_is_no_object() {
    let mut head = get("/", &[]);
    head.method = Method::POST;
    for (body, is_served) in [(" {\"token\"", true), ("[]", false), ("null", false), ("Back soon", false)] {
        let tally = Arc::default();
        let mut sign_in =
            Reading::begin(&head, "/api/auth/login", b"", VISITOR.address, &tally, ANSWERS_WITHIN).unwrap();
        sign_in.hear(StatusCode::OK, &HeaderMap::new());
        sign_in.follow::<()>(&Poll::Ready(Some(Ok(body.into()))));
        drop(sign_in);
        assert_eq!(locked(&tally).reads[0].outcome == ReadOutcome::Served, is_served, "{body}");
    }
}

/// Regression test: on a sound cluster, the node that open pages asked for changes "failed requests" after a minute.
#[test]
fn the_changes_of_the_departures_are_served_as_an_object_or_as_the_whole_list() {
    let cases = [
        ("?changedSince=7", r#"{"changed":[],"count":29}"#, Some(ReadOutcome::Served)),
        ("?node-key=a&changedSince=7", r#"{ "count": 29, "changed": ["#, Some(ReadOutcome::Served)),
        ("?changedSince=7", "[", Some(ReadOutcome::Served)),
        ("?changedSince=7", r#"{"error":"upstream unavailable"}"#, None),
        ("?changedSince=7", r#"Nothing "changed""#, Some(ReadOutcome::Failed)),
        ("", r#"{"changed":[],"count":29}"#, Some(ReadOutcome::Failed)),
    ];
    for (query, body, outcome) in cases {
        let (tally, call) = (Arc::default(), format!("/api/integrated/vehicles{query}"));
        let mut read = Reading::begin(&get("/", &[]), &call, b"", VISITOR.address, &tally, ANSWERS_WITHIN).unwrap();
        read.hear(StatusCode::OK, &HeaderMap::new());
        read.follow::<()>(&Poll::Ready(Some(Ok(body.into()))));
        drop(read);
        let counted = locked(&tally).reads.first().map(|read| (read.outcome, read.is_refresh));
        assert_eq!(counted, outcome.map(|outcome| (outcome, !query.is_empty())), "{query} {body}");
    }
}

#[test]
fn sign_ins_to_one_account_are_of_one_order_whatever_their_passwords() {
    let mut head = get("/", &[]);
    head.method = Method::POST;
    let order = |email: &str, password: &str| {
        let body = serde_json::json!({ "email": email, "password": password }).to_string();
        Reading::begin(&head, "/api/auth/login", body.as_bytes(), VISITOR.address, &Arc::default(), ANSWERS_WITHIN)
            .unwrap()
            .order
    };

    assert_eq!(order("a@example.test", "one"), order("a@example.test", "other"));
    assert_ne!(order("a@example.test", "one"), order("b@example.test", "one"));
}

#[test]
fn reads_are_of_one_order_if_one_client_asks_for_one_list_with_one_token() {
    let order = |rest: &str, client: [u8; 4], token| {
        let (head, call) = (get("/", &[("authorization", token)]), format!("/api/integrated/vehicles{rest}"));
        Reading::begin(&head, &call, b"", client.into(), &Arc::default(), ANSWERS_WITHIN).unwrap().order
    };

    let first = order("/7/seats", [10, 0, 0, 1], "a");
    assert_eq!(order("/7/seats?since=3", [10, 0, 0, 1], "a"), first);
    assert_ne!(order("/8/seats", [10, 0, 0, 1], "a"), first);
    assert_ne!(order("/7/seats", [10, 0, 0, 2], "a"), first);
    assert_ne!(order("/7/seats", [10, 0, 0, 1], "b"), first);
}

/// Regression test: everything was said to work while a proxy cut off the seats.
#[tokio::test]
async fn a_read_has_failed_if_its_body_breaks_off_or_is_no_list() {
    let breaking = async || {
        let parts = futures_util::stream::iter([Ok("["), Err("cut")]);
        Body::from_stream(parts.then(async |part| {
            tokio::task::yield_now().await;
            part
        }))
    };
    let cases = [
        (Router::new().fallback(Json([1])), ReadOutcome::Served),
        (Router::new().fallback(Html("Welcome")), ReadOutcome::Failed),
        (Router::new().fallback("no healthy upstream"), ReadOutcome::Failed),
        (Router::new().fallback(r#"{"error": "upstream unavailable"}"#), ReadOutcome::Failed),
        (Router::new().fallback(""), ReadOutcome::Failed),
        (Router::new().fallback("\n"), ReadOutcome::Failed),
        (Router::new().fallback(StatusCode::NO_CONTENT), ReadOutcome::Served),
        (Router::new().fallback("null\n"), ReadOutcome::Served),
        (Router::new().fallback(([("content-type", "application/json")], "<error/>")), ReadOutcome::Failed),
        (Router::new().fallback("\u{feff}\n [1]"), ReadOutcome::Served),
        (Router::new().fallback(([("content-encoding", "br")], "unreadable here")), ReadOutcome::Served),
        (Router::new().fallback(breaking), ReadOutcome::Failed),
    ];

    for (node, outcome) in cases {
        let gateway = gateway(&configuration(&serve(node).await, ""));
        let target = Target::Node { index: 0, call: "/api/integrated/vehicles" };
        let response = gateway.answer(target, get("/", &[]), Bytes::new(), VISITOR, None).await;
        let _ = axum::body::to_bytes(response.into_body(), usize::MAX).await;

        assert_eq!(locked(&gateway.nodes[0].attempts).read_outcomes(), [(Step::Load(Read::Departures), outcome)]);
    }
}
