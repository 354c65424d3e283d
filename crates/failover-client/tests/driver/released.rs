//! The interface of earlier releases. Its transport is also the only one that is told how to use the browser's cache.

use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::Duration;

use failover_client::failover::NodeUrl;
use failover_client::internal::transport::{Body, Cache, Request, Response, Runtime as _, Transport, TransportError};
use failover_client::{
    Access, ApiError, ApiRequest, Client, ExtraHeaders, Identity, Method, PendingWrite, Protocol, Repeat, VirtualTime,
};
use futures_util::future::{FutureExt as _, LocalBoxFuture};
use serde_json::Value;

use crate::requests::{Cluster, reply};
use crate::scripted::HEALTH;

const CHECK_TAKES: Duration = Duration::from_millis(2);

/// A node that passes its health checks, and gives one response to everything else.
#[derive(Clone, Default)]
struct Node {
    response: Response,
    time: VirtualTime,
    is_dead: Rc<Cell<bool>>,
    seen: Rc<RefCell<Vec<Request>>>,
}

impl Transport for Node {
    fn send(&self, request: Request) -> LocalBoxFuture<'static, Result<Response, TransportError>> {
        let health = Response { status: 200, body: HEALTH.into(), took: Some(CHECK_TAKES), ..Response::default() };
        let response = if request.url.ends_with("/api/health") { health } else { self.response.clone() };
        self.seen.borrow_mut().push(request);
        let result = if self.is_dead.get() { Err(TransportError::Network) } else { Ok(response) };
        Box::pin(self.time.sleep(Duration::from_millis(5)).map(|()| result))
    }
}

impl Node {
    /// Returns a node whose responses a cache may keep, and a client that is signed in.
    fn start(body: Body, headers: ExtraHeaders) -> (Self, Client) {
        let node =
            Self { response: Response { status: 200, body, kept: true, ..Response::default() }, ..Self::default() };
        let builder =
            Client::builder(["http://a"]).expect("an address").protocol(Protocol::vcube_raft()).headers(headers);
        let client = builder.build_on(Box::new(node.clone()), Box::new(node.time.clone()), 3);
        client.set_identity(Some(Identity { user_id: "ana".into(), role: "USER".into(), token: Some("t".into()) }));
        client.start_checks();
        node.time.advance(Duration::from_millis(50));
        (node, client)
    }

    fn cache_of_read(&self, client: &Client, access: Access) -> Cache {
        let read = self.time.run(client.fetch::<Value>(ApiRequest::read("/x", access)));
        assert_eq!(read, Some(Ok(Value::Array(Vec::new()))));
        self.seen.borrow().last().expect("a request").cache
    }
}

#[test]
fn a_check_takes_as_long_as_the_transport_measured() {
    let (_, client) = Node::start("[]".into(), ExtraHeaders::default());
    assert_eq!(client.snapshot().nodes[0].latency, Some(CHECK_TAKES));
}

/// Regression test: a list of vehicles that could be cached for a minute was displayed as it was before a
/// reservation, and was even used to verify a reservation with an unknown outcome.
#[test]
fn what_a_cache_may_keep_is_confirmed_by_the_node_each_time_it_is_read() {
    let (node, client) = Node::start("[]".into(), ExtraHeaders::default());
    let two_reads = || [Access::Authenticated; 2].map(|access| node.cache_of_read(&client, access));
    assert_eq!(two_reads(), [Cache::Confirmed; 2]);

    let write = ApiRequest::write(Method::Post, "/reservations/", Some("{}".into()), Repeat::NeedsKey);
    assert!(node.time.run(client.fetch_with_failover(write)).is_some_and(|written| written.is_ok()));
    assert_eq!(two_reads(), [Cache::Confirmed; 2]);

    client.set_identity(Some(Identity { user_id: "bob".into(), role: "USER".into(), token: Some("t".into()) }));
    assert_eq!(two_reads(), [Cache::Confirmed; 2]);
}

#[test]
fn a_request_without_headers_bypasses_the_cache_and_one_with_headers_does_not() {
    let (node, client) = Node::start("[]".into(), ExtraHeaders::default());
    assert_eq!(node.cache_of_read(&client, Access::Public), Cache::Bypassed);

    let headers = ExtraHeaders::new([("X-Api-Key".to_owned(), "secret".to_owned())]).expect("a name and a value");
    let (node, client) = Node::start("[]".into(), headers);
    assert_ne!(node.cache_of_read(&client, Access::Public), Cache::Bypassed);
    assert_ne!(node.seen.borrow()[0].cache, Cache::Bypassed, "the health check");
}

#[test]
fn the_check_of_the_pages_own_origin_bypasses_the_cache() {
    let (node, client) = Node::start("[]".into(), ExtraHeaders::default());
    client.set_nodes(&["http://a", "http://b", "http://c"].map(NodeUrl::from_normalized));
    node.time.advance(Duration::from_millis(50));
    node.is_dead.set(true);
    assert!(node.time.run(client.get("/x").send()).is_some_and(|read| read.is_err()));
    node.time.advance(Duration::from_secs(2));

    let check = node.seen.take().into_iter().find(|request| request.url.starts_with('/'));
    assert_eq!(check.map(|check| check.cache), Some(Cache::Bypassed));
}

#[test]
fn an_answer_that_is_too_long_is_an_error_that_names_the_path_and_the_limit() {
    let (node, client) = Node::start(Body::TooLong, ExtraHeaders::default());
    let read = node.time.run(client.fetch::<Value>(ApiRequest::read("/reservations/", Access::Public)));
    let error = read.and_then(Result::err).expect("there is no complete answer").to_string();
    assert!(error.contains("/reservations/") && error.contains("8 MiB"), "{error}");
}

#[test]
fn a_delivered_answer_names_its_node_and_its_attempts_and_a_refusal_counts_as_one() {
    let cluster =
        Cluster::serving(|request| reply(if request.url().starts_with("http://a") { 500 } else { 404 }, "{}"));
    let read = cluster.time.run(cluster.client.fetch_with_failover(ApiRequest::read("/x", Access::Public)));
    let delivered = read.and_then(Result::ok).expect("an answer");
    assert_eq!((delivered.response.status, delivered.trace.len()), (404, 2));
    assert_ne!(cluster.client.index_of(delivered.node), Some(0));
}

#[test]
fn a_pending_write_becomes_its_request_again() {
    let mut request = ApiRequest::write(Method::Post, "/orders", Some("{}".into()), Repeat::Never);
    request.idempotent(Some(true), || "k".into());
    let again = PendingWrite::of(&request, "ana", 0.0).and_then(|write| write.request()).expect("a write with a key");
    assert_eq!((again.path, again.body, again.idempotency_key), (request.path, request.body, Some("k".into())));
}

/// Regression test: etcd answered 201 and stored an empty value.
#[test]
fn a_request_of_the_earlier_kind_keeps_its_content_type_too() {
    let cluster = Cluster::serving(|_| reply(201, "{}"));
    let mut request = ApiRequest::write(Method::Put, "/keys/a", Some("value=1".into()), Repeat::Never);
    request.headers.push(("content-type".into(), "text/plain".into()));
    assert!(cluster.time.run(cluster.client.fetch_with_failover(request)).is_some_and(|result| result.is_ok()));
    assert_eq!(cluster.seen.take()[0].headers().collect::<Vec<_>>(), [("content-type", "text/plain")]);
}

/// Regression test: Consul committed the write later, and the caller had been given a plain failure.
#[test]
fn a_write_of_the_earlier_kind_has_an_unknown_outcome_after_a_500_that_is_not_of_the_contract() {
    let cluster = Cluster::serving(|_| reply(500, "leadership lost while committing log"));
    let send = |request| cluster.time.run(cluster.client.fetch_with_failover(request)).and_then(Result::err);
    let error = send(ApiRequest::write(Method::Put, "/x", None, Repeat::NeedsKey));
    assert!(matches!(error, Some(ApiError::OutcomeUnknown { .. })), "{error:?}");
    assert_eq!(send(ApiRequest::read("/x", Access::Public)), Some(ApiError::Server { status: 500 }));
}
