//! What the gateway knows about a node. Readiness, the log and the metrics come from its own health checks, because a
//! visitor's call can fail for reasons of its own, and at night there is none. Calls are passed on whatever they show.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::http::header::ACCEPT;
use axum::http::{HeaderMap, HeaderValue, Request, StatusCode};
use http_body_util::{BodyExt as _, Full, Limited};
use serde_json::Value;
use tokio::time::{Instant, timeout};

use crate::configuration::NodeAddress;
use crate::failure::Failure;
use crate::upstream::{Connector, Upstream};
use crate::{headers, locked};

/// The interval between two health checks of a node.
pub const CHECK_EVERY: Duration = Duration::from_secs(1);
const CHECK_TIMEOUT: Duration = Duration::from_secs(2);
const HEALTH_PATH: &str = "/api/health";
const HEALTH_LIMIT_BYTES: usize = 64 << 10;
/// The roles that a node may report.
pub const ROLES: [&str; 4] = ["leader", "follower", "candidate", "learner"];

#[derive(Clone)]
pub struct Node {
    /// The name of the node, or else its index.
    pub label: String,
    pub upstream: Arc<Upstream>,
    pub calls: Arc<Calls>,
    health: Arc<Mutex<Health>>,
    /// Locked during a check.
    checking: Arc<tokio::sync::Mutex<()>>,
}

/// The number of calls by the class of their status, from 2xx to 5xx.
#[derive(Default)]
pub struct Calls([AtomicU64; 4]);

/// What the checks of a node have shown.
#[derive(Clone, Default)]
pub struct Health {
    /// What the node has reported, or why it is down. `None` before the first check.
    pub report: Option<Result<Report, String>>,
    /// The duration of the last check.
    pub duration: Duration,
    checked_at: Option<Instant>,
    /// Whether the last check has failed. A single failure of a node that was up is not believed.
    has_failed: bool,
}

/// What a node says about itself. A backend may leave out either.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct Report {
    pub role: Option<&'static str>,
    pub quorum: Option<bool>,
}

impl Node {
    /// Creates a node. If one of `known` has this address, its state is continued.
    pub fn new(label: String, address: &NodeAddress, connector: &Connector, known: &[Self]) -> Self {
        let upstream = Upstream::new(address, connector);
        match known.iter().find(|node| node.upstream.address == *address) {
            Some(node) => Self { label, upstream, ..node.clone() },
            None => Self { label, upstream, calls: Arc::default(), health: Arc::default(), checking: Arc::default() },
        }
    }

    pub fn health(&self) -> Health {
        locked(&self.health).clone()
    }

    pub fn is_being_checked(&self) -> bool {
        self.checking.try_lock().is_err()
    }

    /// Checks the node, unless the last check is younger than `max_age`, and logs what has changed. The request carries `headers`.
    pub async fn check(self, headers: HeaderMap, max_age: Duration) {
        let is_recent = || locked(&self.health).checked_at.is_some_and(|checked_at| checked_at.elapsed() < max_age);
        if is_recent() {
            return;
        }
        let _checking = self.checking.lock().await;
        if is_recent() {
            return;
        }
        let began = Instant::now();
        let result = match timeout(CHECK_TIMEOUT, self.ask(headers)).await.unwrap_or(Err(Failure::Silent)) {
            Ok(report) => Ok(report),
            Err(Failure::Unreachable(reason)) => Err(reason),
            Err(Failure::Silent) => Err(format!("no answer within {} s", CHECK_TIMEOUT.as_secs())),
            // The gateway could not ask, which says nothing about the node.
            Err(_) => return,
        };
        let change = locked(&self.health).record(result, began.elapsed());
        let (label, address) = (&self.label, &self.upstream.address);
        match change {
            Some(Ok(())) => tracing::info!("Node {label} ({address}) is up."),
            Some(Err(problem)) => {
                tracing::warn!("Node {label} ({address}) {problem}. It is checked at {address}{HEALTH_PATH}")
            }
            None => {}
        }
    }

    async fn ask(&self, headers: HeaderMap) -> Result<Report, Failure> {
        let mut request = Request::new(Full::default());
        *request.headers_mut() = headers;
        request.headers_mut().insert(ACCEPT, HeaderValue::from_static("application/json"));
        let (head, body) = self.upstream.send(HEALTH_PATH, request).await?.into_parts();
        let refused = |what: String| Failure::Unreachable(format!("{HEALTH_PATH} answers {what}"));
        // A node that limits its callers is working.
        if !head.status.is_success() && head.status != StatusCode::TOO_MANY_REQUESTS {
            return Err(refused(head.status.to_string()));
        }
        if head.status.is_success() && headers::media_type(&head.headers).eq_ignore_ascii_case("text/html") {
            return Err(refused("with a web page".into()));
        }
        let body = Limited::new(body, HEALTH_LIMIT_BYTES).collect().await;
        let body = body.map_err(|error| refused(format!("incompletely: {error}")))?.to_bytes();
        let body: Value = serde_json::from_slice(&body).unwrap_or_default();
        let role =
            body["role"].as_str().and_then(|role| ROLES.into_iter().find(|name| name.eq_ignore_ascii_case(role)));
        Ok(Report { role, quorum: body["quorum"].as_bool() })
    }
}

impl Health {
    /// Returns whether the node can serve, or else why not, as the end of a sentence about it.
    pub fn can_serve(&self) -> Result<(), String> {
        match &self.report {
            None => Err("has not been checked".into()),
            Some(Err(reason)) => Err(format!("is down: {reason}")),
            Some(Ok(Report { quorum: Some(false), .. })) => Err("has no quorum".into()),
            Some(Ok(_)) => Ok(()),
        }
    }

    /// Records a check. If the node's state has changed, returns [`Health::can_serve`].
    fn record(&mut self, result: Result<Report, String>, duration: Duration) -> Option<Result<(), String>> {
        let state = |health: &Self| (health.report.as_ref().map(Result::is_ok), health.can_serve().is_ok());
        let before = state(self);
        let is_first_failure = result.is_err() && !self.has_failed && self.report.is_some();
        (self.has_failed, self.duration, self.checked_at) = (result.is_err(), duration, Some(Instant::now()));
        if !is_first_failure {
            self.report = Some(result);
        }
        (state(self) != before).then(|| self.can_serve())
    }
}

impl Calls {
    pub fn count(&self, status: StatusCode) {
        let class = usize::from(status.as_u16() / 100).clamp(2, 5);
        self.0[class - 2].fetch_add(1, Ordering::Relaxed);
    }

    /// Returns each class, such as `2xx`, with its number.
    pub fn by_class(&self) -> impl Iterator<Item = (String, u64)> {
        (2..).zip(&self.0).map(|(class, count)| (format!("{class}xx"), count.load(Ordering::Relaxed)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_change_is_reported_once_and_a_single_failure_is_none() {
        let up = |quorum| Ok(Report { role: None, quorum });
        let down = |reason: &str| Err(reason.to_owned());
        let checks = [
            (up(None), Some(Ok(()))),
            (down("once"), None),
            (up(Some(true)), None),
            (up(Some(false)), Some(Err("has no quorum".to_owned()))),
            (down("first"), None),
            (down("second"), Some(Err("is down: second".to_owned()))),
            (down("third"), None),
            (up(Some(true)), Some(Ok(()))),
        ];
        let mut health = Health::default();
        for (index, (result, change)) in checks.into_iter().enumerate() {
            assert_eq!(health.record(result, Duration::ZERO), change, "{index}");
        }
    }
}
