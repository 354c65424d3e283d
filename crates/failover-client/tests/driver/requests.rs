//! Requests as a user of the crate makes them, to nodes that know nothing of VCube-Raft.

use std::cell::RefCell;
use std::rc::Rc;
use std::time::Duration;

use failover_client::http::{Incoming, Request, Response, Runtime as _, TransportError};
use failover_client::{
    Builder, Classification, Client, Error, ErrorKind, Health, Identity, RequestBuilder, VirtualTime,
};

const NODES: [&str; 3] = ["http://a", "http://b", "http://c"];

/// The response of a node; `None` if it hangs.
pub type Reply = Option<Result<Incoming, TransportError>>;

pub fn reply(status: u16, body: impl Into<Vec<u8>>) -> Reply {
    Some(Ok(Incoming::new(status, body)))
}

pub struct Cluster {
    pub client: Client,
    pub time: VirtualTime,
    /// The requests other than health checks.
    pub seen: Rc<RefCell<Vec<Request>>>,
}

impl Cluster {
    /// Starts three nodes that answer their health checks, and calls as `serve` says.
    pub fn serving(serve: impl Fn(&Request) -> Reply + 'static) -> Self {
        Self::with(|builder| builder, move |request| if is_check(request) { reply(200, "") } else { serve(request) })
    }

    /// Starts three nodes whose health checks, too, are answered by `serve`.
    pub fn with(options: impl FnOnce(Builder) -> Builder, serve: impl Fn(&Request) -> Reply + 'static) -> Self {
        let (time, seen) = (VirtualTime::default(), Rc::<RefCell<Vec<Request>>>::default());
        let (clock, log) = (time.clone(), Rc::clone(&seen));
        let transport = move |request: Request| {
            let (reply, latency) = (serve(&request), clock.sleep(Duration::from_millis(5)));
            log.borrow_mut().extend(Some(request).filter(|request| !is_check(request)));
            async move {
                latency.await;
                match reply {
                    Some(result) => result,
                    None => std::future::pending().await,
                }
            }
        };
        let builder = Client::builder(NODES).expect("three addresses").health_check("/health", |_| Health::ByStatus);
        let client = options(builder).build_with(transport, time.clone());
        time.advance(Duration::from_millis(100));
        Self { client, time, seen }
    }

    pub fn send(&self, request: impl FnOnce(&Client) -> RequestBuilder) -> Result<Response, Error> {
        self.time.run(request(&self.client).send()).expect("every call ends")
    }

    fn error(&self, request: impl FnOnce(&Client) -> RequestBuilder) -> Error {
        self.send(request).expect_err("the call fails")
    }

    /// Returns the nodes that were called since the last time, by their letters.
    pub fn called(&self) -> String {
        self.seen.take().iter().map(|request| &request.url()[7..8]).collect()
    }
}

pub fn is_check(request: &Request) -> bool {
    request.url().ends_with("/health") || request.url() == "/"
}

pub fn is_at(request: &Request, node: usize) -> bool {
    request.url().starts_with(NODES[node])
}

#[test]
fn the_address_the_headers_and_the_body_arrive_as_they_were_given() {
    let cluster = Cluster::serving(|_| reply(200, ""));
    let form = "application/x-www-form-urlencoded";
    let request = |client: &Client| {
        let request = client.patch("/keys/a?value=a+b&flag").query("q", "1 & é").json(&1);
        request.header("content-type", form).header("Authorization", "etcd-token").body([0, 255, 10])
    };
    cluster.client.set_identity(Some(Identity { user_id: "u".into(), role: String::new(), token: Some("t".into()) }));
    assert!(cluster.send(request).is_ok());
    let sent = cluster.seen.take().remove(0);
    assert_eq!((sent.method(), sent.url()), ("PATCH", "http://a/keys/a?value=a+b&flag&q=1%20%26%20%C3%A9"));
    assert_eq!(sent.headers().collect::<Vec<_>>(), [("content-type", form), ("Authorization", "etcd-token")]);
    assert_eq!(sent.body(), Some(&[0, 255, 10][..]));
}

#[test]
fn the_response_arrives_as_it_was_sent() {
    let document = r#"{"success":false,"z":18446744073709551616,"a":1}"#;
    for body in [document.as_bytes(), &[0xff, 0, 0xfe], b"<html>", b""] {
        let cluster = Cluster::serving(move |_| Some(Ok(Incoming::new(200, body).header("X-Consul-Index", "7"))));
        let response = cluster.send(|client| client.get("/x")).expect("a response");
        assert_eq!((response.bytes(), response.header("x-consul-index")), (body, Some("7")));
        assert_eq!((response.node(), response.attempts().len()), ("http://a", 1));
    }
}

#[test]
fn json_is_read_exactly_and_an_error_names_the_field() {
    #[derive(Debug, serde::Deserialize)]
    struct Count {
        n: u128,
    }
    let json = |body: &'static str| {
        Cluster::serving(move |_| reply(200, body)).send(|client| client.get("/x")).and_then(|it| it.json::<Count>())
    };
    assert_eq!(json("\u{feff}{\"n\":18446744073709551617}").ok().map(|count| count.n), Some((1 << 64) + 1));
    let error = json(r#"{"n":"1"}"#).expect_err("a text is no number");
    assert!(error.kind() == ErrorKind::InvalidBody && error.to_string().contains(": n: "), "{error}");
}

#[test]
fn what_a_browser_would_change_or_drop_is_refused_and_nothing_is_sent() {
    let cluster = Cluster::serving(|_| reply(200, ""));
    let refused: [fn(&Client) -> RequestBuilder; 9] = [
        |client| client.get("/a#b"),
        |client| client.get("/a/%2E./b"),
        |client| client.get("//elsewhere/a"),
        |client| client.get("/a\nb"),
        |client| client.get("/a").body("x"),
        |client| client.request("TRACE", "/a"),
        |client| client.post("/a").header("Cookie", "secret"),
        |client| client.post("/a").header("X-Name", "secret ☃"),
        |client| client.post("/a").node(3),
    ];
    for request in refused {
        let error = cluster.error(request);
        assert!(error.kind() == ErrorKind::Unsendable && !error.may_have_applied(), "{error}");
        assert!(!format!("{error} {error:?}").contains("secret"));
    }
    assert_eq!(cluster.called(), "");
}

#[test]
fn a_4xx_and_a_304_are_responses_and_a_5xx_is_an_error_with_its_body() {
    let status = |status| Cluster::serving(move |_| reply(status, "why")).send(|client| client.get("/x"));
    assert_eq!([404, 304].map(|code| status(code).ok().map(|response| response.status())), [Some(404), Some(304)]);
    for code in [404, 429, 500, 502, 503] {
        let error = status(code).and_then(Response::error_for_status).expect_err("no success");
        assert_eq!(error.response().map(|response| (response.status(), response.bytes())), Some((code, &b"why"[..])));
        assert!(error.kind() == ErrorKind::Status && !error.may_have_applied(), "{code}: {error}");
    }
}

#[test]
fn a_write_is_sent_once_and_may_have_applied_unless_its_response_proves_otherwise() {
    let outcomes: [(fn() -> Reply, bool); 8] = [
        (|| reply(500, "leadership lost while committing log"), true),
        (|| reply(503, ""), true),
        (|| reply(504, ""), true),
        (|| reply(302, ""), true),
        (|| Some(Err(TransportError::Network)), true),
        (|| None, true),
        (|| reply(429, ""), false),
        (|| reply(409, ""), false),
    ];
    for (outcome, may_have_applied) in outcomes {
        let cluster = Cluster::serving(move |_| outcome());
        let error =
            cluster.send(|client| client.put("/x")).and_then(Response::error_for_status).expect_err("no success");
        assert_eq!((error.may_have_applied(), cluster.called().len()), (may_have_applied, 1), "{error}");
    }
}

#[test]
fn a_write_moves_only_if_its_caller_says_so_and_a_later_refusal_does_not_clear_an_earlier_attempt() {
    type Mark = fn(RequestBuilder) -> RequestBuilder;
    let marks: [(Mark, bool); 3] =
        [(RequestBuilder::idempotent, true), (|it| it.idempotency_key("k"), true), (RequestBuilder::read_only, false)];
    for (mark, may_have_applied) in marks {
        let cluster = Cluster::serving(|request| reply(if is_at(request, 0) { 502 } else { 412 }, ""));
        let error =
            cluster.send(|client| mark(client.post("/x"))).and_then(Response::error_for_status).expect_err("412");
        assert_eq!((error.may_have_applied(), cluster.called().len()), (may_have_applied, 2));
    }
}

#[test]
fn a_read_by_post_is_hedged() {
    let cluster = Cluster::serving(|request| if is_at(request, 0) { None } else { reply(200, "") });
    let response = cluster.send(|client| client.post("/range").json(&1).read_only()).expect("another node answers");
    assert!(response.elapsed() < Duration::from_millis(150), "{:?}", response.elapsed());
}

#[test]
fn a_timeout_belongs_to_its_request_alone() {
    let cluster = Cluster::serving(|_| None);
    cluster.client.set_identity(Some(Identity { user_id: "u".into(), role: String::new(), token: None }));
    for (method, ms) in [("GET", 20), ("POST", 700), ("POST", 40_000)] {
        let began = cluster.time.now();
        let error = cluster.error(|client| client.request(method, "/x").timeout(Duration::from_millis(ms)));
        assert_eq!((error.kind(), cluster.time.now().since(began)), (ErrorKind::TimedOut, Duration::from_millis(ms)));
        assert_eq!(error.may_have_applied(), method == "POST");
    }
}

#[test]
fn a_long_poll_waits_at_one_node_and_blames_none() {
    let cluster = Cluster::serving(|_| None);
    let error = cluster.error(|client| client.get("/x?wait=5m").long_poll(Duration::from_secs(60)));
    assert_eq!(
        (error.kind(), cluster.called(), cluster.client.snapshot().healthy()),
        (ErrorKind::TimedOut, "a".into(), 3)
    );
}

#[test]
fn the_protocol_says_what_a_response_means() {
    let classify = |response: &Response| match &*response.text() {
        "full" => Classification::Unavailable { retry_after: None },
        "follower" => Classification::NotLeader { leader: Some("http://C/".into()) },
        "mine" => Classification::Final,
        "broken" => Classification::Failed,
        _ => Classification::ByStatus,
    };
    let first_says = |status, body: &'static str| {
        let serve = move |request: &Request| {
            if is_at(request, 0) && !is_check(request) { reply(status, body) } else { reply(200, "") }
        };
        Cluster::with(|builder| builder.classify(classify), serve)
    };
    let write = |cluster: Cluster| {
        let result = cluster.send(|client| client.post("/x")).map(|response| response.status());
        (result.map_err(|error| error.may_have_applied()), cluster.called())
    };
    assert_eq!(write(first_says(500, "follower")), (Ok(200), "ac".into()));
    assert_eq!(write(first_says(500, "full")).0, Ok(200));
    assert_eq!(write(first_says(500, "mine")), (Ok(500), "a".into()));
    assert_eq!(write(first_says(200, "broken")), (Err(true), "a".into()));
}

#[test]
fn the_protocol_says_what_a_health_check_means() {
    let judge = |response: &Response| match response.node() {
        "http://a" => Health::ReadsOnly,
        "http://b" => Health::Well,
        _ => Health::Leader { term: 2 },
    };
    let cluster = Cluster::with(|builder| builder.health_check("/health", judge), |_| reply(200, ""));
    assert!(cluster.send(|client| client.put("/x")).is_ok_and(|response| response.node() == "http://c"));
    assert!(cluster.send(|client| client.get("/x")).is_ok_and(|response| response.node() != "http://a"));
    assert!(cluster.client.pin_node(0).is_ok());
    assert!(cluster.send(|client| client.get("/x")).is_ok_and(|response| response.is_stale()));
}

#[test]
fn equal_reads_are_requests_of_their_own_because_another_client_may_have_written_between_them() {
    let cluster = Cluster::serving(|_| reply(200, ""));
    let both = futures_util::future::join(cluster.client.get("/x").send(), cluster.client.get("/x").send());
    assert!(cluster.time.run(both).is_some());
    assert_eq!(cluster.called(), "aa");
}

#[test]
fn a_body_beyond_the_limit_is_an_error_that_blames_no_node() {
    let cluster = Cluster::serving(|_| reply(200, "12345"));
    assert!(cluster.send(|client| client.get("/x").max_body_bytes(5)).is_ok());
    assert_eq!(cluster.error(|client| client.get("/x").max_body_bytes(4)).kind(), ErrorKind::TooLarge);
    assert_eq!(cluster.called(), "aa");
}

#[test]
fn a_refusal_beyond_the_limit_is_not_passed_off_as_one_without_a_body() {
    let cluster = Cluster::serving(|_| reply(409, "12345"));
    let error = cluster.error(|client| client.put("/x").max_body_bytes(4));
    assert_eq!((error.kind(), error.response().map(|response| response.status())), (ErrorKind::TooLarge, Some(409)));
    assert!(!error.may_have_applied());
}

#[test]
fn one_node_can_be_asked_without_affecting_its_state() {
    let cluster = Cluster::serving(|_| Some(Err(TransportError::Network)));
    assert_eq!(cluster.error(|client| client.get("/status").node(2)).kind(), ErrorKind::Unreachable);
    assert_eq!((cluster.called(), cluster.client.snapshot().healthy()), ("c".into(), 3));
}

/// Regression test: it panicked.
#[cfg(feature = "browser")]
#[test]
fn without_a_browser_a_client_says_how_to_give_it_a_transport() {
    let client = Client::builder(NODES).expect("three addresses").build();
    let error = VirtualTime::default().run(client.get("/x").send()).and_then(Result::err);
    assert!(error.is_some_and(|error| error.to_string().contains("build_with")));
}
