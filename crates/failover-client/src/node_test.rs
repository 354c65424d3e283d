//! Tests a node before it is added to the list, with a single health check that carries no identity.

use std::sync::Arc;

use futures_util::future::{Either, LocalBoxFuture, select};

use crate::address;
use crate::http::{Request, Response, Runtime, Transport, TransportError};
use crate::vcube::{HEALTH_PATH, answer};
use failover::{Duration, NodeUrl, Role};

/// The result of a test.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the comment of a variant explains its fields")]
pub enum NodeTest {
    /// The node is healthy. The older backend reports neither cluster nor role.
    Healthy { took: Duration, cluster_id: Option<Arc<str>>, role: Option<Role> },
    /// The server responded with another status.
    Answered { status: u16 },
    /// There was no response: the connection was refused, or forbidden by CORS, TLS or mixed-content rules. A browser
    /// does not distinguish these.
    NoAnswer,
    /// There was no response within this time.
    TimedOut { waited: Duration },
}

/// Tests the node at `url`. The list of nodes does not change.
pub(crate) async fn test_node(
    transport: &dyn Transport,
    runtime: &dyn Runtime,
    url: &NodeUrl,
    timeout: Duration,
) -> NodeTest {
    let request = Request::health_check(address::at(url.as_str(), HEALTH_PATH), Vec::new());
    evaluate(request.send_and_read(transport), runtime, timeout).await
}

/// Waits for the response to a test, and evaluates it.
pub(crate) async fn evaluate(
    response_future: LocalBoxFuture<'static, Result<Response, TransportError>>,
    runtime: &dyn Runtime,
    timeout: Duration,
) -> NodeTest {
    let started_at = runtime.now();
    let result = match select(response_future, runtime.sleep(timeout)).await {
        Either::Left((result, _)) => result,
        Either::Right(_) => return NodeTest::TimedOut { waited: timeout },
    };

    let Ok(response) = result else { return NodeTest::NoAnswer };
    if !response.is_success() {
        return NodeTest::Answered { status: response.status };
    }

    let report = answer::health_report(&response).unwrap_or_default();
    let cluster_id = report.cluster_id.map(|id| Arc::from(&*id));
    NodeTest::Healthy { took: runtime.now().since(started_at), cluster_id, role: report.role }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use futures_util::FutureExt;

    use super::*;
    use crate::http::Incoming;
    use failover::Timestamp;

    /// A transport that answers immediately or never, and a runtime whose timers fire immediately.
    struct Stub(Option<Result<Response, TransportError>>);

    impl Transport for Stub {
        fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Incoming, TransportError>> {
            assert_eq!((request.url.as_str(), request.headers.len()), ("http://a/api/health", 0));
            match self.0.clone() {
                Some(result) => Box::pin(ready(result.map(Incoming::from))),
                None => Box::pin(pending()),
            }
        }
    }

    impl Runtime for Stub {
        fn now(&self) -> Timestamp {
            Timestamp::from_micros(0)
        }

        fn wall_clock_ms(&self) -> f64 {
            0.0
        }

        fn sleep(&self, _: Duration) -> LocalBoxFuture<'static, ()> {
            Box::pin(ready(()))
        }

        fn spawn(&self, _: LocalBoxFuture<'static, ()>) {}

        fn random(&self) -> u128 {
            0
        }
    }

    fn tested(answer: Option<Result<Response, TransportError>>) -> Option<NodeTest> {
        let stub = Stub(answer);
        let url = NodeUrl::from_normalized("http://a");
        test_node(&stub, &stub, &url, Duration::from_secs(1)).now_or_never()
    }

    fn response(status: u16, body: &str) -> Option<Result<Response, TransportError>> {
        Some(Ok(Incoming::new(status, body).into_streaming_response()))
    }

    #[test]
    fn test_node_tells_a_node_from_another_server_and_from_no_response() {
        let healthy = |cluster_id: Option<&str>, role| {
            Some(NodeTest::Healthy { took: Duration::ZERO, cluster_id: cluster_id.map(Arc::from), role })
        };
        let newer = r#"{"status":"UP","clusterId":"c1","role":"leader"}"#;
        assert_eq!(tested(response(200, newer)), healthy(Some("c1"), Some(Role::Leader)));
        assert_eq!(tested(response(200, r#"{"status":"UP"}"#)), healthy(None, None));
        assert_eq!(tested(response(404, "<html>")), Some(NodeTest::Answered { status: 404 }));
        assert_eq!(tested(Some(Err(TransportError::Network))), Some(NodeTest::NoAnswer));
        assert_eq!(tested(None), Some(NodeTest::TimedOut { waited: Duration::from_secs(1) }));
    }
}
