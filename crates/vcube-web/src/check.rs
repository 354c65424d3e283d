//! What the regular checks of nodes and of other gateways have in common: the request, and when a failure is believed.

use std::sync::Arc;
use std::time::Duration;

use axum::http::header::ACCEPT;
use axum::http::{HeaderMap, HeaderValue, Request, Response};
use http_body_util::{BodyExt as _, Full, Limited};
use serde_json::Value;
use tokio::time::timeout;

use crate::failure::Failure;
use crate::upstream::Upstream;

/// The interval between two checks of a server.
pub const CHECK_EVERY: Duration = Duration::from_secs(1);
pub const CHECK_TIMEOUT: Duration = Duration::from_secs(2);
const BODY_LIMIT_BYTES: usize = 64 << 10;

/// Why a check has failed, as the end of a sentence.
#[derive(Clone, Debug, PartialEq)]
pub struct Fault {
    /// What anybody may read.
    pub public: String,
    /// What the log says. It may name private addresses.
    pub detail: String,
}

/// What the checks of a server have shown. A single failure of a server that was up is not believed.
#[derive(Clone)]
pub struct Verdict<T> {
    /// `None` before the first check.
    pub believed: Option<Result<T, Fault>>,
    /// Whether the last check has failed.
    has_failed: bool,
}

/// Requests `path`. A body that is no JSON is `null`. Returns `None` if this gateway could not ask, which says nothing about
/// the server.
pub async fn ask(server: &Arc<Upstream>, path: &str, headers: HeaderMap) -> Option<Result<Response<Value>, Fault>> {
    let mut request = Request::new(Full::default());
    *request.headers_mut() = headers;
    request.headers_mut().insert(ACCEPT, HeaderValue::from_static("application/json"));
    let exchange = async {
        let (head, body) = server.send(path, request).await?.into_parts();
        Ok(match Limited::new(body, BODY_LIMIT_BYTES).collect().await {
            Ok(body) => Ok(Response::from_parts(head, serde_json::from_slice(&body.to_bytes()).unwrap_or_default())),
            // What follows a status that fails the check does not matter.
            Err(_) if !head.status.is_success() => Ok(Response::from_parts(head, Value::Null)),
            Err(error) => Err(Fault::new(format!("{path} answers incompletely: {error}"))),
        })
    };
    match timeout(CHECK_TIMEOUT, exchange).await.unwrap_or(Err(Failure::Silent)) {
        Ok(result) => Some(result),
        Err(Failure::Unreachable { cause, detail }) => Some(Err(Fault { public: cause.words().into(), detail })),
        Err(Failure::Silent) => Some(Err(Fault::new(format!("no answer within {} s", CHECK_TIMEOUT.as_secs())))),
        Err(_) => None,
    }
}

impl Fault {
    /// Creates a fault whose description is no secret.
    pub fn new(text: String) -> Self {
        Self { public: text.clone(), detail: text }
    }
}

impl<T> Verdict<T> {
    pub fn record(&mut self, result: Result<T, Fault>) {
        let is_first_failure = result.is_err() && !self.has_failed && self.believed.is_some();
        self.has_failed = result.is_err();
        if !is_first_failure {
            self.believed = Some(result);
        }
    }

    /// Returns whether there was a check, and the last one has passed.
    pub fn has_passed(&self) -> bool {
        self.believed.is_some() && !self.has_failed
    }

    /// Returns what the server has reported, while it is up.
    pub fn report(&self) -> Option<&T> {
        self.believed.as_ref()?.as_ref().ok()
    }
}

impl<T> Default for Verdict<T> {
    fn default() -> Self {
        Self { believed: None, has_failed: false }
    }
}
