//! Counts how the sign-ins and the reads end that precede a booking.

#[cfg(test)]
mod tests;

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
/// For how long in all the gateway may wait for the parts of a body until the read counts as unanswered.
const BODY_MAY_TAKE: Duration = ANSWERS_WITHIN.saturating_mul(2);
/// If it ends within this time, it then counts as served late too. A page goes on for minutes while any part arrives, but people do not.
const PEOPLE_WAIT_FOR: Duration = Duration::from_secs(30);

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
#[derive(Clone, Copy, PartialEq, Eq)]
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
        let was_overdue = arrival.is_overdue();
        arrival.follow(part);
        if arrival.is_overdue() && !was_overdue {
            self.count(ReadOutcome::Unanswered);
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
            let is_refresh = self.shape == Shape::ListOrChanges;
            tally.reads.push(ReadAttempt { kind: self.kind, order, began, outcome, is_refresh });
        }
    }
}

impl Arrival {
    /// Returns whether the body has taken so long that the read has been counted as unanswered.
    fn is_overdue(&self) -> bool {
        self.has_waited > BODY_MAY_TAKE
    }

    fn has_served_in_the_end(&self) -> bool {
        let is_served = self.outcome.is_some_and(|outcome| !outcome.is_failure());
        is_served && self.waits_since.is_none() && self.has_waited <= PEOPLE_WAIT_FOR
    }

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
        let has_changes = || is_object && data.windows(CHANGES_FIELD.len()).any(|part| part == CHANGES_FIELD);
        match expected {
            Shape::Object if is_object => {}
            Shape::List | Shape::ListOrChanges if is_list => {}
            Shape::ListOrChanges if has_changes() => {}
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
            Phase::Arriving(arrival) if arrival.is_overdue() => {
                arrival.has_served_in_the_end().then_some(ReadOutcome::ServedLate)
            }
            Phase::Arriving(Arrival { waits_since: Some(since), .. }) => self.outcome_of_leaving(*since),
            Phase::Arriving(Arrival { outcome: Some(ReadOutcome::Served), .. })
                if self.is_abandoned && self.began.elapsed() >= PROMPT_WITHIN =>
            {
                Some(ReadOutcome::Abandoned { was_served: true })
            }
            Phase::Arriving(arrival) => arrival.outcome,
        };
        if let Some(outcome) = outcome {
            self.count(outcome);
        }
    }
}
