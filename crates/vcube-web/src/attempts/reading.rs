//! Counts how the sign-ins and the reads end that precede a booking.

use std::hash::BuildHasher as _;
use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::task::Poll;
use std::time::{Duration, Instant};

use axum::body::Bytes;
use axum::http::header::{CONTENT_ENCODING, CONTENT_LENGTH};
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, StatusCode};
use monitor::{ANSWERS_WITHIN, Read, ReadAttempt, ReadOutcome, Step};
use serde::Deserialize;

use super::{GIVEN_UP_AFTER, HASHER, MOST_KEPT, PROMPT_WITHIN, Tally, caller, is_blocked, patience, time_limit};
use crate::{clock, headers, locked};

const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();
const CHANGES_FIELD: &[u8] = br#""changed""#;
/// For how long in all the gateway may wait for the parts of a body. A page goes on for minutes while any arrive, but people do not.
const BODY_MAY_TAKE: Duration = ANSWERS_WITHIN.saturating_mul(2);

/// A read in progress. Like an [`Attempt`](super::Attempt), it is counted when it is dropped, which is with the body of its response.
pub struct Reading {
    tally: Arc<Mutex<Tally>>,
    kind: Step,
    shape: Shape,
    /// Who asks, and for what. See [`ReadAttempt::order`].
    caller: u64,
    order: u64,
    began: Instant,
    /// A client that leaves sooner may have been served by another node.
    patience: Duration,
    /// When the gateway would cease to wait if its client had left.
    due: Instant,
    /// Its client has left, and the gateway waits in its place.
    is_abandoned: bool,
    phase: Phase,
}

/// What a page can use as the body of a success.
#[derive(Clone, Copy)]
enum Shape {
    Object,
    /// Pages read JSON under any media type, and `null` as an empty list.
    List,
    /// A backend that does not know `changedSince` sends the whole list.
    ListOrChanges,
}

enum Phase {
    /// The gateway waits for the head of the response.
    Asked,
    Arriving(Arrival),
    /// The body has taken too long, and the read has been counted as unanswered.
    Counted,
}

/// A response whose body is being passed on.
struct Arrival {
    /// `None` for a response that says nothing about the node.
    outcome: Option<ReadOutcome>,
    /// That of the body of a success, if it can be read here and has yet to show it.
    expected: Option<Shape>,
    /// Since when the gateway waits for the node, as opposed to its client.
    waits_since: Option<Instant>,
    /// For how long it has waited for the earlier parts.
    has_waited: Duration,
}

impl Reading {
    /// Returns `None` for a call that a traveller can book without, and if the sample is full.
    pub fn begin(
        head: &Parts,
        call: &str,
        body: &[u8],
        client: IpAddr,
        tally: &Arc<Mutex<Tally>>,
        page_timeout: Duration,
    ) -> Option<Self> {
        let (path, query) = call.split_once('?').unwrap_or((call, ""));
        let kind = step(&head.method, path)?;
        if locked(tally).reads.len() >= MOST_KEPT {
            return None;
        }

        let caller = caller(head, client);
        let order = match kind {
            Step::SignIn => HASHER.hash_one((client, account(body))),
            Step::Load(_) => HASHER.hash_one((caller, path)),
        };
        let shape = Shape::of(kind, query);
        let began = Instant::now();
        let (patience, due) = (patience(page_timeout), began + time_limit(page_timeout));
        let (is_abandoned, phase) = (false, Phase::Asked);
        Some(Self { tally: tally.clone(), kind, shape, caller, order, began, patience, due, is_abandoned, phase })
    }

    pub const fn step(&self) -> Step {
        self.kind
    }

    /// Records that its client has left, and that the gateway waits in its place.
    pub fn note_leaving(&mut self) {
        self.is_abandoned = true;
    }

    /// Returns whether the gateway waits for the node in the middle of the body.
    pub const fn awaits_part(&self) -> bool {
        matches!(self.phase, Phase::Arriving(Arrival { waits_since: Some(_), .. }))
    }

    /// Takes the head of the response.
    pub fn hear(&mut self, status: StatusCode, headers: &HeaderMap) {
        let needs_body = status.is_success() && status != StatusCode::NO_CONTENT;
        let expected = (needs_body && !headers.contains_key(CONTENT_ENCODING)).then_some(self.shape);
        // Nobody waits for a body that is known to be empty.
        let is_empty = needs_body && headers.get(CONTENT_LENGTH).is_some_and(|length| length == "0");
        let media_type = headers::media_type(headers);
        let outcome = match status.as_u16() {
            200..300 if is_empty || headers::is_web_page(media_type) => Some(ReadOutcome::Failed),
            200..300 | 304 if Instant::now() > self.due => Some(ReadOutcome::ServedLate),
            200..300 | 304 => Some(ReadOutcome::Served),
            300..400 | 501 | 503 => Some(ReadOutcome::Refused),
            400..500 if is_blocked(status, media_type) => Some(ReadOutcome::Refused),
            // A password may be wrong. But a page asks for a list in only one way, and again when its session has ended.
            400..500 if self.kind != Step::SignIn => Some(ReadOutcome::Refused),
            404 | 405 => Some(ReadOutcome::Refused),
            500.. => Some(ReadOutcome::Failed),
            _ => None,
        };
        self.phase = Phase::Arriving(Arrival { outcome, expected, waits_since: None, has_waited: Duration::ZERO });
    }

    /// Takes what has come of waiting for the next part of the body.
    pub fn follow<Error>(&mut self, part: &Poll<Option<Result<Bytes, Error>>>) {
        let Phase::Arriving(arrival) = &mut self.phase else { return };
        arrival.follow(part);
        if arrival.has_waited > BODY_MAY_TAKE {
            self.count(ReadOutcome::Unanswered);
            self.phase = Phase::Counted;
        }
    }

    /// Returns what it comes to if it is left while the gateway waits for the node, which it has done `since` this time.
    fn outcome_of_leaving(&self, since: Instant) -> Option<ReadOutcome> {
        if since.elapsed() >= self.patience {
            return Some(ReadOutcome::Unanswered);
        }
        (self.began.elapsed() >= GIVEN_UP_AFTER).then_some(ReadOutcome::Abandoned { was_served: false })
    }

    fn count(&self, outcome: ReadOutcome) {
        // What one caller brings about by itself counts as one order, whichever lists it wants.
        let order = match (self.kind, outcome) {
            (Step::Load(_), ReadOutcome::Abandoned { .. } | ReadOutcome::Refused) => self.caller,
            _ => self.order,
        };
        let mut tally = locked(&self.tally);
        if tally.reads.len() < MOST_KEPT {
            let began = clock::now().saturating_sub(self.began.elapsed());
            tally.reads.push(ReadAttempt { kind: self.kind, order, began, outcome });
        }
    }
}

impl Arrival {
    fn follow<Error>(&mut self, part: &Poll<Option<Result<Bytes, Error>>>) {
        if part.is_pending() {
            self.waits_since.get_or_insert_with(Instant::now);
        } else if let Some(since) = self.waits_since.take() {
            self.has_waited += since.elapsed();
        }

        match part {
            Poll::Ready(Some(Err(_))) => self.outcome = Some(ReadOutcome::Failed),
            Poll::Ready(None) if self.expected.is_some() => self.outcome = Some(ReadOutcome::Failed),
            Poll::Ready(Some(Ok(data))) if self.expected.is_some() => self.look_at_beginning(data),
            _ => {}
        }
    }

    /// Pages can do nothing with a notice such as "Back soon", or with an error in place of a list.
    fn look_at_beginning(&mut self, data: &[u8]) {
        let is_blank = |byte: &u8| byte.is_ascii_whitespace() || BYTE_ORDER_MARK.contains(byte);
        let Some(start) = data.iter().position(|byte| !is_blank(byte)) else { return };
        let Some(expected) = self.expected.take() else { return };
        let data = &data[start..];

        let begins_with = |beginning: &str| beginning.bytes().zip(data).all(|(expected, byte)| expected == *byte);
        let (is_list, is_object) = (begins_with("[") || begins_with("null"), begins_with("{"));
        let has_changes = || data.windows(CHANGES_FIELD.len()).any(|part| part == CHANGES_FIELD);
        match expected {
            Shape::Object if is_object => {}
            Shape::List | Shape::ListOrChanges if is_list => {}
            Shape::ListOrChanges if is_object && has_changes() => {}
            // It may be an error of a proxy. A page then asks for the whole list, which decides.
            Shape::ListOrChanges if is_object => self.outcome = None,
            _ => self.outcome = Some(ReadOutcome::Failed),
        }
    }
}

impl Shape {
    fn of(kind: Step, query: &str) -> Self {
        let asks_for_changes = query.split('&').any(|parameter| parameter.starts_with("changedSince="));
        match kind {
            Step::SignIn => Self::Object,
            Step::Load(Read::Departures) if asks_for_changes => Self::ListOrChanges,
            Step::Load(_) => Self::List,
        }
    }
}

fn step(method: &Method, path: &str) -> Option<Step> {
    if method == Method::POST && path == "/api/auth/login" {
        return Some(Step::SignIn);
    }

    match path.strip_prefix("/api/integrated/vehicles").filter(|_| method == Method::GET)? {
        "" => Some(Step::Load(Read::Departures)),
        rest => rest.ends_with("/seats").then_some(Step::Load(Read::Seats)),
    }
}

/// Returns the e-mail address in the body of a sign-in.
fn account(body: &[u8]) -> Option<String> {
    #[derive(Deserialize)]
    struct SignIn {
        email: String,
    }

    serde_json::from_slice(body).ok().map(|sign_in: SignIn| sign_in.email)
}

impl Drop for Reading {
    fn drop(&mut self) {
        let outcome = match &self.phase {
            Phase::Asked => self.outcome_of_leaving(self.began),
            Phase::Arriving(Arrival { waits_since: Some(since), .. }) => self.outcome_of_leaving(*since),
            Phase::Arriving(Arrival { outcome: Some(ReadOutcome::Served), .. })
                if self.is_abandoned && self.began.elapsed() >= PROMPT_WITHIN =>
            {
                Some(ReadOutcome::Abandoned { was_served: true })
            }
            Phase::Arriving(arrival) => arrival.outcome,
            Phase::Counted => None,
        };
        if let Some(outcome) = outcome {
            self.count(outcome);
        }
    }
}

#[cfg(test)]
mod tests {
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

        let answers =
            [("?since=3", 304), ("/7/seats", 500), ("/7/seats", 401), ("", 404), ("", 503), ("", 501), ("", 520)];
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

    /// Regression test: bookings were said to work while the departures arrived at 60 bytes a second.
    #[test]
    fn a_body_that_keeps_the_gateway_waiting_for_ten_seconds_in_all_is_unanswered_once_and_at_that_time() {
        let tally = Arc::default();
        let mut reading = waiting_for(1, 0, &tally);
        reading.hear(StatusCode::OK, &HeaderMap::new());
        let counted = [3, 3, 3, 3, 3].map(|seconds| {
            if let Phase::Arriving(arrival) = &mut reading.phase {
                arrival.waits_since = Instant::now().checked_sub(Duration::from_secs(seconds));
            }
            reading.follow::<()>(&Poll::Ready(Some(Ok("[".into()))));
            locked(&tally).reads.len()
        });
        assert_eq!(counted, [0, 0, 0, 1, 1]);

        reading.follow::<()>(&Poll::Ready(None));
        drop(reading);
        assert_eq!(locked(&tally).read_outcomes(), [(Step::Load(Read::Seats), ReadOutcome::Unanswered)]);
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
            assert_eq!(locked(&tally).reads.first().map(|read| read.outcome), outcome, "{query} {body}");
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
}
