//! A program as a user of the first released interface would have written it against `api_service` and `failover`. It is
//! never edited: if it no longer compiles or passes, the promise to such programs is broken.

#![allow(deprecated, reason = "what is deprecated has to keep working")]
#![allow(clippy::type_complexity, reason = "signatures are written out")]

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use futures_executor::{LocalPool, LocalSpawner};
use futures_util::future::LocalBoxFuture;
use futures_util::task::LocalSpawnExt;
use vcube_raft_frontend::api_service::browser::stream::{
    self, Presence, SharedResume, Stream, StreamEvent, StreamKind,
};
use vcube_raft_frontend::api_service::browser::{self, Fetch, Page};
use vcube_raft_frontend::api_service::driver::{Driver, HeaderRules};
use vcube_raft_frontend::api_service::endpoints::listed::Listed;
use vcube_raft_frontend::api_service::failover::{
    Action, CallId, CallSpec, Duration, Event, Failover, NodeState, NodeUrl, Order, Policy, Replay, Timestamp,
};
use vcube_raft_frontend::api_service::pending::PendingWrites;
use vcube_raft_frontend::api_service::transport::{
    Body, Cache, Method, Request, Response, Runtime, Transport, TransportError,
};
use vcube_raft_frontend::api_service::{
    Access, ActionKey, ApiError, ApiRequest, ApiService, Call, Delivered, DrillKind, Expected, ExtraHeaders, Identity,
    Options, Repeat, SwitchError, Target, TooSoon, WriteStore, address, decode, lenient, listening, retry_after, sse,
    stream_route,
};
use vcube_raft_frontend::config::{self, Changes, Config, ConfigProblem, SiteTexts};

type Sent = LocalBoxFuture<'static, Result<Response, TransportError>>;

/// A network in which the node `http://dead` refuses connections.
struct Network(Rc<RefCell<Vec<String>>>);

impl Transport for Network {
    fn send(&self, request: Request) -> Sent {
        let Request { method: _, url, headers: _, body: _, cache, body_at_most } = request;
        assert!(body_at_most <= Request::MAX_BODY_BYTES);
        match cache {
            Cache::Allowed | Cache::Confirmed | Cache::Bypassed => self.0.borrow_mut().push(url.clone()),
        }
        let body = Body::from(if url.ends_with("/api/health") { r#"{"status":"UP"}"# } else { r#"[1,"2",{}]"# });
        let response = Response { status: 200, body, retry_after: None, raft_index: None, kept: false, took: None };
        Box::pin(
            async move { if url.starts_with("http://dead") { Err(TransportError::Network) } else { Ok(response) } },
        )
    }

    fn send_and_tell(&self, request: Request, headers_came: Box<dyn FnOnce()>) -> Sent {
        self.0.borrow_mut().push("told".into());
        drop(headers_came);
        self.send(request)
    }
}

/// A clock that stands still.
struct Still(LocalSpawner);

impl Runtime for Still {
    fn now(&self) -> Timestamp {
        Timestamp::ZERO
    }

    fn wall_clock_ms(&self) -> f64 {
        0.0
    }

    fn sleep(&self, _: Duration) -> LocalBoxFuture<'static, ()> {
        Box::pin(std::future::pending())
    }

    fn spawn(&self, task: LocalBoxFuture<'static, ()>) {
        assert!(self.0.spawn_local(task).is_ok());
    }

    fn random(&self) -> u128 {
        7
    }
}

struct Stored(&'static str);

impl WriteStore for Stored {
    fn load(&self) -> Option<String> {
        Some(self.0.to_owned())
    }

    fn save(&self, _: &str) {}
}

const STORED: &str =
    r#"[{"key":"k","method":"POST","path":"/reservations/","body":"{\"userId\":\"ana\"}","since_ms":0}]"#;

fn nodes(urls: &[&str]) -> Vec<NodeUrl> {
    urls.iter().filter_map(|url| address::node_url(url).ok()).collect()
}

fn service(urls: &[&str]) -> (ApiService, LocalPool, Rc<RefCell<Vec<String>>>) {
    let (pool, sent) = (LocalPool::new(), Rc::default());
    let options = Options {
        nodes: nodes(urls),
        policy: Policy::default(),
        legacy_identity_headers: None,
        headers: ExtraHeaders::default(),
        idempotency_keys: Some(true),
        seed: 1,
    };
    (ApiService::new(options, Box::new(Network(Rc::clone(&sent))), Box::new(Still(pool.spawner()))), pool, sent)
}

#[test]
fn a_call_moves_past_a_dead_node() {
    let (api, mut pool, sent) = service(&["http://dead", "http://b"]);
    let request = ApiRequest {
        method: Method::Get,
        path: "/list".into(),
        body: None,
        access: Access::Public,
        repeat: Repeat::Harmless,
        target: Target::AnyNode,
        sparing: false,
        slow: false,
        expected: Expected::Json,
        background: false,
        idempotency_key: None,
        headers: Vec::new(),
        avoid: None,
    };
    let call: Call<Delivered> = ApiService::fetch_with_failover(api, request.clone());
    let Delivered { response, node, trace: _, waited: _, stale } = pool.run_until(call).unwrap();
    assert_eq!((response.status, api.index_of(node), stale), (200, Some(1), false));
    assert!(["http://b/list", "told"].iter().all(|entry| sent.borrow().iter().any(|sent| sent == entry)));
    let Listed { entries, unreadable, outdated: _ } = pool.run_until(api.fetch_list::<u8>(request)).unwrap();
    assert_eq!((entries, unreadable.map(|unreadable| unreadable.count)), (vec![1, 2], Some(1)));
}

#[test]
fn the_operator_controls_the_nodes() {
    let (api, mut pool, _) = service(&["http://a", "http://b"]);
    let _subscription = api.on_change(|| {});
    pool.run_until(api.perform_health_check());
    assert!(api.nodes_health_status().iter().all(|node| node.state == NodeState::Healthy));
    assert_eq!((api.next_healthy_node(), api.switch_to_node(1)), (Some(1), Ok(())));
    assert_eq!(api.require_node(2), Err(SwitchError::OutOfRange { index: 2, nodes: 2 }));
    assert!(api.begin_drill(0, DrillKind::Dead, Duration::from_secs(10)).is_ok());
    assert_eq!(api.mark_node_as_failed(0), Ok(()));
    assert_eq!(api.reset_failed_nodes(), Ok::<_, TooSoon>(1));
    assert!(api.export_journal().contains("http://a"));
}

#[test]
fn a_stored_write_is_finished() {
    let (api, mut pool, _) = service(&["http://a"]);
    api.identify(Some(Identity { user_id: "ana".into(), role: "USER".into(), token: None }));
    api.keep_writes_in(Box::new(Stored(STORED)));
    assert_eq!(pool.run_until(api.resume_write(&api.unfinished_writes()[0])), Ok(()));
    assert!(api.repeats_writes() && api.pending_writes().is_empty());
    assert_eq!(ActionKey::default().key_for(&1, api), api.new_idempotency_key());

    let mut writes = PendingWrites::default();
    writes.keep_in(Box::new(Stored(STORED)), 0.0);
    assert_eq!(PendingWrites::of(&writes, "ana", 0.0).len(), 1);
}

#[test]
fn the_core_and_the_driver_are_used_alone() {
    let core = || Failover::new(&nodes(&["http://a"]), Policy::default(), 1, Timestamp::ZERO);
    let spec = CallSpec {
        replay: Replay::Repeatable,
        target: Target::AnyNode,
        read: true,
        sparing: false,
        slow: false,
        background: false,
        with_headers: false,
        avoid: None,
        deadline: None,
    };
    let mut alone = core();
    alone.handle(Timestamp::ZERO, Event::Submit { call: CallId(0), spec });
    assert!(std::iter::from_fn(|| alone.poll_action()).any(|action| matches!(action, Action::StartAttempt { .. })));

    let mut pool = LocalPool::new();
    let rules = HeaderRules { legacy_identity: None, extra: ExtraHeaders::default() };
    let driver = Driver::new(core(), Box::new(Network(Rc::default())), Box::new(Still(pool.spawner())), rules);
    assert!(pool.run_until(driver.call(ApiRequest::read("/list", Access::Public), None)).is_ok());
}

#[test]
fn the_helpers_are_where_they_were() {
    assert_eq!(decode::from_text::<u8>(r#""7""#), Ok(7));
    assert!(lenient::parse("[]").is_ok());
    assert_eq!(retry_after::parse("2", 0.0), Some(Duration::from_secs(2)));
    assert_eq!(Request::health("http://a").url, "http://a/api/health");
    assert_eq!(stream_route::Head::of(404, None), stream_route::Head::NotOffered);
    let mut listening = listening::Listening::new(Timestamp::ZERO, Some(sse::HEARTBEAT));
    assert_eq!(listening.feed(b"data: 1\n\n", Timestamp::ZERO).len(), 1);
    assert_eq!(StreamKind::Raft.path(), "/api/metrics/raft/events/stream");

    // These need a browser, so only their signatures are checked.
    let _: fn(fn(u64) -> Options) -> ApiService = browser::connect;
    let _: fn(ApiService, &str, SharedResume, fn(StreamEvent)) -> Stream = stream::open;
    let _: fn(ApiService, Arc<str>, fn()) -> Presence = stream::watch;
    let _ = |options| ApiService::new(options, Box::new(Fetch), Box::new(Page::default()));
    let _ = || browser::reach("http://a", Duration::ZERO);
}

#[test]
fn errors_are_matched_without_a_wildcard() {
    let is_final = |error: &ApiError| match error {
        ApiError::Unreachable { tried: _ }
        | ApiError::Withheld
        | ApiError::TimedOut { waited: _ }
        | ApiError::NoLeader
        | ApiError::OutcomeUnknown { node: _ }
        | ApiError::Server { status: _ }
        | ApiError::Throttled { wait: _ }
        | ApiError::RequiredNode { node: _ } => false,
        ApiError::Unsendable { what: _ }
        | ApiError::Unauthorized { message: _ }
        | ApiError::Refused { status: _, code: _, message: _ }
        | ApiError::Decode { path: _, detail: _ }
        | ApiError::NoNodes
        | ApiError::Cancelled => true,
    };
    let (api, mut pool, _) = service(&[]);
    assert!(pool.run_until(api.vehicles()).is_err_and(|error| is_final(&error) && error.class() == "NoNodes"));
}

#[test]
fn a_configuration_is_built_and_read() {
    let built = Config {
        nodes: nodes(&["http://a"]),
        request_timeout_ms: 5_000,
        health_check_interval_ms: 30_000,
        monitor_refresh_ms: config::DEFAULT_MONITOR_REFRESH_MS,
        legacy_identity_headers: None,
        idempotency_keys: None,
        order: Order::Listed,
        headers: ExtraHeaders::default(),
        service_worker: true,
        currency: None,
        time_zone: None,
        texts: SiteTexts { terms: None, contact: None },
        demo_accounts: Vec::new(),
    };
    assert_eq!(config::parse(&config::text::decode(br#"{"nodes":["http://a"]}"#), false), Ok(built.clone()));
    assert_eq!(config::parse("{}", false), Err(vec![ConfigProblem::NodesMissing]));
    let Options { seed, .. } = built.with(Changes::default()).options(3);
    assert_eq!(seed, 3);
}
