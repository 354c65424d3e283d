//! Measurements that the page itself makes for the twelve checks: whether each node permits access, the cost of CORS
//! preflights, the time of day, and the number of open streams.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use futures_util::future::join_all;
use gloo_timers::future::sleep;

use crate::api_service::browser::{self, Reach};
use crate::api_service::endpoints::cluster::{ClockReading, NodeAnswer, RaftPart};
use crate::api_service::failover::Duration;
use crate::api_service::{ApiError, ApiService};
use crate::config::topology;
use crate::hooks::open_streams;

/// The minimum and maximum number of different addresses requested from a node. Other load only makes answers slower,
/// so the fastest one counts. Requests that seem to need a preflight are repeated up to the maximum, because on a busy
/// machine a few slow answers prove nothing.
const QUESTIONS: RangeInclusive<usize> = 3..=12;
/// Browsers remember a permission for 5 s if the server does not specify a duration (Fetch standard).
const FORGOTTEN_AFTER: Duration = Duration::from_millis(5_500);
/// A request that needs another preflight takes two round trips instead of one. Measurement noise stays below this
/// factor.
const PREFLIGHT_FACTOR: f64 = 1.6;
/// How long to wait for a node that does not answer at all.
const REACH_LIMIT: Duration = Duration::from_secs(2);

/// Whether a node permits access by this page.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Access {
    /// The node does not answer, so nothing is known about its permissions.
    #[default]
    NoAnswer,
    /// The page may read the answers and send the token.
    Open,
    /// The node answers, but the browser withholds the answer from the page (CORS).
    Closed,
}

/// The duration of a request that needs no permission, and of one that needs it and is sent some time after it was
/// granted.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Preflight {
    pub plain_ms: f64,
    pub signed_ms: f64,
}

impl Preflight {
    /// Returns whether requests that need permission take so much longer that the browser must be asking for it again.
    pub fn is_repeated(self) -> bool {
        self.factor() >= PREFLIGHT_FACTOR
    }

    /// Returns about 1 if the browser remembers the permission, and about 2 if it asks again.
    pub fn factor(self) -> f64 {
        // Shorter durations are below the precision of a browser's clock.
        self.signed_ms / self.plain_ms.max(0.2)
    }
}

/// The measurements at one node.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NodeMeasurement {
    pub access: Access,
    /// `None` if no request that needs permission is sent.
    pub preflight: Option<Preflight>,
    /// How far the clock of the node is ahead of this device's.
    pub ahead_ms: Option<f64>,
    /// Whether that rests on a guess of the zone in which the node tells the time.
    pub is_zone_guessed: bool,
    pub raft: Option<RaftPart>,
    /// The number of streams that the tabs of this browser keep open to the node.
    pub streams: Option<usize>,
}

/// Measures all `nodes`, which are given with their indexes in the list. `signed` states whether requests carry a
/// token.
pub async fn measure(api: ApiService, nodes: Vec<(usize, Arc<str>)>, signed: bool) -> BTreeMap<usize, NodeMeasurement> {
    let one = |(index, url): (usize, Arc<str>)| async move { (index, measure_node(api, index, &url, signed).await) };
    join_all(nodes.into_iter().map(one)).await.into_iter().collect()
}

async fn measure_node(api: ApiService, index: usize, url: &str, signed: bool) -> NodeMeasurement {
    let nothing = NodeMeasurement { streams: open_streams(url).await, ..NodeMeasurement::default() };
    let (first, is_zone_guessed) = match insist(api, index, 0, false).await {
        Ok(first) => first,
        Err(NoReading::Silence) if browser::reach(&topology::address_of(url), REACH_LIMIT).await == Reach::Answers => {
            return NodeMeasurement { access: Access::Closed, ..nothing };
        }
        Err(_) => return nothing,
    };
    let plain = NodeMeasurement {
        access: Access::Open,
        ahead_ms: first.ahead_ms,
        is_zone_guessed,
        raft: first.raft,
        ..nothing
    };
    if !signed {
        return plain;
    }
    for question in 0..*QUESTIONS.end() {
        if matches!(insist(api, index, question, true).await, Err(NoReading::Silence)) {
            return NodeMeasurement { access: Access::Closed, ..plain };
        }
    }
    sleep(FORGOTTEN_AFTER).await;
    let (mut best, mut best_signed) = (None, None);
    let mut preflight: Option<Preflight> = None;
    for question in 0..*QUESTIONS.end() {
        if question >= *QUESTIONS.start() && preflight.is_some_and(|times| !times.is_repeated()) {
            break;
        }
        // The node may have become unreachable meanwhile. The answers received so far are used.
        best = quicker(best, ask(api, index, question, false).await.ok());
        best_signed = quicker(best_signed, ask(api, index, question, true).await.ok());
        preflight = best
            .zip(best_signed)
            .map(|(plain, signed)| Preflight { plain_ms: in_ms(plain.took), signed_ms: in_ms(signed.took) });
    }
    // The fastest answer also provides the most accurate time.
    NodeMeasurement { preflight, ahead_ms: best.and_then(|best| best.ahead_ms).or(plain.ahead_ms), ..plain }
}

/// Why a request has measured nothing.
enum NoReading {
    /// The node is down, or does not let the page read its answer.
    Silence,
    /// A proxy has answered in place of the node.
    Proxy,
}

/// Reads the clock of a node. The node's own error response counts as an answer.
async fn ask(api: ApiService, index: usize, question: usize, signed: bool) -> Result<ClockReading, NoReading> {
    Ok(ask_with_zone(api, index, question, signed).await?.0)
}

/// Like [`ask_with_zone`], but tries twice. One request may be lost to a busy moment, as while the page opens.
async fn insist(
    api: ApiService,
    index: usize,
    question: usize,
    signed: bool,
) -> Result<(ClockReading, bool), NoReading> {
    match ask_with_zone(api, index, question, signed).await {
        Ok(reading) => Ok(reading),
        Err(_) => ask_with_zone(api, index, question, signed).await,
    }
}

/// Like [`ask`], and returns whether the zone of the node's time had to be guessed.
async fn ask_with_zone(
    api: ApiService,
    index: usize,
    question: usize,
    signed: bool,
) -> Result<(ClockReading, bool), NoReading> {
    let asked = api.now();
    match api.node_clock_and_zone(index, question, signed).await {
        Ok((NodeAnswer::Yes(reading), is_guessed)) => Ok((reading, is_guessed)),
        Ok((NodeAnswer::Silent, _)) => Err(NoReading::Silence),
        Err(ApiError::Unreachable { .. }) => Err(NoReading::Proxy),
        Ok((NodeAnswer::Unsupported, _)) | Err(_) => {
            Ok((ClockReading { took: api.now().since(asked), ahead_ms: None, raft: None }, false))
        }
    }
}

fn quicker(best: Option<ClockReading>, next: Option<ClockReading>) -> Option<ClockReading> {
    best.into_iter().chain(next).min_by_key(|reading| reading.took)
}

fn in_ms(span: Duration) -> f64 {
    span.as_secs_f64() * 1_000.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_preflight_is_repeated_when_a_request_with_a_token_takes_much_longer() {
        let is_repeated = |(plain_ms, signed_ms)| Preflight { plain_ms, signed_ms }.is_repeated();
        assert_eq!([(10.0, 15.0), (10.0, 16.0), (16.0, 10.0)].map(is_repeated), [false, true, false]);
        assert!(!is_repeated((0.0, 0.3)), "the clock of a browser is not that precise");
    }

    #[test]
    fn the_fastest_answer_counts_and_a_missing_one_changes_nothing() {
        let reading = |ms| ClockReading { took: Duration::from_millis(ms), ahead_ms: None, raft: None };
        let best = [None, Some(9), Some(4), None, Some(7)].map(|ms| ms.map(reading)).into_iter().fold(None, quicker);
        assert_eq!(best.map(|best| in_ms(best.took)), Some(4.0));
    }
}
