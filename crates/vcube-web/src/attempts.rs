//! Counts how the attempts to book end.

mod reading;
mod replays;
#[cfg(test)]
mod tests;

use std::hash::{BuildHasher as _, RandomState};
use std::net::IpAddr;
use std::ops::AddAssign;
use std::sync::{Arc, LazyLock, Mutex};
use std::time::{Duration, Instant};

use axum::http::header::AUTHORIZATION;
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, Response, StatusCode};
use failover::outcome::LEGACY_NOT_LEADER_MESSAGE;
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
    /// The first of those that were [rejected](End::Rejected).
    pub rejections: Vec<monitor::Attempt>,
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
    /// The backend has refused what was asked for, which says nothing about the cluster.
    Refused,
    /// It has refused the traveller or the request, whatever the seat. That may be their mistake, or happen to everybody.
    Rejected,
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

    /// Ends an attempt that the gateway has no room for, which says nothing about the node.
    pub fn block(mut self) {
        self.end = End::With(Outcome::Blocked);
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

    /// Returns the attempt that ends now, after it has `waited`.
    fn ending(self, outcome: Outcome, waited: Duration) -> monitor::Attempt {
        let Self { booking, caller, order } = self;
        // What one caller brings about by itself counts as one order, whichever seats it wants.
        let order = if matches!(outcome, Outcome::Blocked | Outcome::Abandoned) { caller } else { order };
        monitor::Attempt { booking, caller: Some(caller), order, began: clock::now().saturating_sub(waited), outcome }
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
            400 | 409 | 410 | 422 => return Self::Refused,
            400..500 => return Self::Rejected,
            504 => Outcome::Unanswered,
            500.. if String::from_utf8_lossy(body).contains(LEGACY_NOT_LEADER_MESSAGE) => Outcome::Unavailable,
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
            End::Refused | End::Rejected => {
                if matches!(self.end, End::Rejected) && tally.rejections.len() < MOST_KEPT {
                    tally.rejections.extend(self.identity.map(|identity| identity.ending(Outcome::Blocked, waited)));
                }
                return tally.counts += Attempts { refused: 1, ..Attempts::default() };
            }
            End::Open if waited < GIVEN_UP_AFTER.min(patience) => return,
            End::Open if waited < patience => Outcome::Abandoned,
            End::Open => Outcome::Unanswered,
        };

        tally.counts += Attempts {
            succeeded: (outcome == Outcome::Succeeded).into(),
            refused: (outcome == Outcome::Taken).into(),
            failed: outcome.is_failure().into(),
        };
        if let Some(mut identity) = self.identity.filter(|_| tally.attempts.len() < MOST_KEPT) {
            identity.booking.take_if(|_| !outcome.is_failure() && waited >= barely_in_time(self.page_timeout));
            tally.attempts.push(identity.ending(outcome, waited));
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
