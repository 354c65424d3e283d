//! What the regular checks of nodes and of other gateways have in common.

use std::sync::Arc;
use std::time::Duration;

use axum::http::header::{ACCEPT, AGE};
use axum::http::{HeaderMap, HeaderValue, Request, Response, StatusCode};
use failover::FailureReason;
use http_body_util::{BodyExt as _, Full, Limited};
use serde_json::Value;
use tokio::time::timeout;

use crate::failure::Failure;
use crate::upstream::Upstream;

/// The interval between two checks of a server.
pub const CHECK_EVERY: Duration = Duration::from_secs(1);
/// After this time of silence, a check counts as failed.
pub const CHECK_TIMEOUT: Duration = monitor::SILENT_FOR;
const BODY_LIMIT_BYTES: usize = 64 << 10;

/// Why a check has failed, as the end of a sentence.
#[derive(Clone, Debug, PartialEq)]
pub struct Fault {
    /// What anybody may read.
    pub public: String,
    /// What the log says. It may name private addresses.
    pub detail: String,
    pub reason: FailureReason,
}

/// Requests `path`, and waits for up to `limit`. A body that is no JSON is `null`. Returns `None` if this gateway could not ask, which says nothing about
/// the server.
pub async fn ask(
    server: &Arc<Upstream>,
    path: &str,
    headers: HeaderMap,
    limit: Duration,
) -> Option<Result<Response<Value>, Fault>> {
    let mut request = Request::new(Full::default());
    *request.headers_mut() = headers;
    request.headers_mut().insert(ACCEPT, HeaderValue::from_static("application/json"));
    let exchange = async {
        let (head, body) = server.send_repeatable(path, request).await?.into_parts();
        Ok(match Limited::new(body, BODY_LIMIT_BYTES).collect().await {
            Ok(body) => Ok(Response::from_parts(head, serde_json::from_slice(&body.to_bytes()).unwrap_or_default())),
            // What follows a status that fails the check does not matter.
            Err(_) if !head.status.is_success() => Ok(Response::from_parts(head, Value::Null)),
            Err(error) => Err(Fault::new(FailureReason::Malformed, format!("{path} answers incompletely: {error}"))),
        })
    };
    match timeout(limit, exchange).await.unwrap_or(Err(Failure::Silent)) {
        Ok(result) => Some(result),
        Err(Failure::Unreachable { cause, detail }) => {
            Some(Err(Fault { public: cause.words().into(), detail, reason: FailureReason::Network }))
        }
        Err(Failure::Silent) => Some(Err(Fault::of_silence(limit))),
        Err(_) => None,
    }
}

/// Returns whether a cache has kept an answer for so long that it says nothing about the present. Some proxies give a fresh one
/// an age of a second.
pub fn is_old_copy(answer: &Response<Value>) -> bool {
    let age = answer.headers().get(AGE).and_then(|age| age.to_str().ok()?.parse().ok());
    answer.status().is_success() && age > Some(CHECK_TIMEOUT.as_secs())
}

impl Fault {
    /// Creates a fault whose description is no secret.
    pub fn new(reason: FailureReason, text: String) -> Self {
        Self { public: text.clone(), detail: text, reason }
    }

    pub fn of_silence(waited: Duration) -> Self {
        Self::new(FailureReason::TimedOut, format!("no answer within {} s", waited.as_secs()))
    }

    pub fn of_status(path: &str, status: StatusCode) -> Self {
        // Content networks have statuses without a name.
        let words = format!("{path} answers {} {}", status.as_u16(), status.canonical_reason().unwrap_or_default());
        Self::new(FailureReason::Status(status.as_u16()), words.trim_end().to_owned())
    }
}

#[cfg(test)]
mod tests {
    use axum::Router;

    use super::*;
    use crate::testing::{nodes, serve};

    #[test]
    fn a_status_is_told_with_its_name_if_it_has_one() {
        let told = |status| Fault::of_status("/a", StatusCode::from_u16(status).unwrap()).detail;
        assert_eq!([502, 521].map(told), ["/a answers 502 Bad Gateway", "/a answers 521"]);
    }

    #[tokio::test]
    async fn an_endless_body_fails_a_check_unless_its_status_does_so_already() {
        for (status, expected) in [(StatusCode::OK, Err(FailureReason::Malformed)), (StatusCode::BAD_GATEWAY, Ok(502))]
        {
            let server = serve(Router::new().fallback((status, "a".repeat(BODY_LIMIT_BYTES + 1)))).await;
            let answer = ask(&nodes(&server)[0].upstream, "/", HeaderMap::new(), Duration::MAX).await.unwrap();

            assert_eq!(answer.map(|answer| answer.status().as_u16()).map_err(|fault| fault.reason), expected);
        }
    }

    #[tokio::test]
    async fn a_server_that_does_not_answer_has_timed_out() {
        let server = serve(Router::new().fallback(std::future::pending::<()>)).await;
        let answer = ask(&nodes(&server)[0].upstream, "/", HeaderMap::new(), Duration::from_millis(1)).await;

        assert_eq!(answer.unwrap().unwrap_err().reason, FailureReason::TimedOut);
    }
}
