//! Tests the client with scripted nodes in virtual time. Only `released` uses the interface of earlier releases.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

mod clusters;
mod conditional;
mod credentials;
mod drill;
mod errors;
mod gateways;
mod lines;
mod moving;
mod operator;
mod released;
mod requests;
mod scripted;
mod sessions;
mod sharing;
mod trials;

use std::cell::Cell;
use std::rc::Rc;

use failover_client::failover::Unsendable;
use failover_client::http::{Response, TransportError};
use failover_client::{ApiError, Builder, Call, Client, ErrorKind, Protocol, RequestBuilder, vcube};
use futures_util::FutureExt as _;
use scripted::{HEALTH, Reaction, Script, healthy_with, json, json_with};

/// The client is leaked, so that tasks can copy their reference to it.
type Stage = scripted::Stage<&'static Client>;

impl Stage {
    fn new(nodes: usize) -> Self {
        Self::with_scripts(nodes, [])
    }

    /// Starts a client of VCube-Raft while some nodes already follow a script.
    fn with_scripts(nodes: usize, scripted: impl IntoIterator<Item = (usize, Script)>) -> Self {
        Self::create(nodes, scripted, |nodes, transport, time| {
            let builder = Builder::new(nodes).protocol(Protocol::vcube_raft()).origin_check_path("/config.json");
            let builder = builder.session_check(|user| format!("/reservations/byUser/{}", user.user_id));
            let client: &Client = Box::leak(Box::new(builder.build_idle(Rc::new(transport), Rc::new(time), 3)));
            client.start_checks();
            client
        })
    }
}

/// Sends a request whose answer has to be JSON, as the application does. A 4xx is an answer too.
fn ask(request: RequestBuilder) -> Call<Response> {
    Box::pin(request.validate(vcube::is_json).send().map(vcube::delivered))
}

/// Sends a request, and turns a refusal into an error.
fn submit(request: RequestBuilder) -> Call<()> {
    Box::pin(ask(request).map(|answer| vcube::refusal(&answer?).map_or(Ok(()), Err)))
}

#[test]
fn a_read_moves_to_the_next_node_when_one_refuses() {
    let mut stage = Stage::new(3);
    stage.script(0, Rc::new(|_| Reaction::Fail { after_ms: 1, error: TransportError::Network }));
    let api = stage.api;
    let delivered = stage.run(ask(api.get("/x").public()));
    let delivered = delivered.expect("two nodes are healthy");
    assert_eq!(delivered.attempts().len(), 2);
    assert_ne!(delivered.node(), scripted::base(0));
}

#[test]
fn a_body_that_breaks_off_is_a_failure_of_its_node() {
    let mut stage = Stage::new(2);
    stage.script(0, healthy_with(Reaction::Fail { after_ms: 5, error: TransportError::Truncated }));
    let api = stage.api;
    let delivered = stage.run(ask(api.get("/x").public()));
    assert_eq!(delivered.map(|delivered| delivered.attempts().len()), Ok(2));
}

/// Regression test: after the page had closed a stream, Tomcat cut one response off, and its node became suspect.
#[test]
fn one_short_response_that_breaks_off_is_asked_for_again_unless_it_answers_a_write() {
    let mut stage = Stage::new(2);
    for node in 0..2 {
        let was_cut = Cell::new(false);
        let every_other = move |_: &_| match was_cut.replace(!was_cut.get()) {
            false => Reaction::Fail { after_ms: 5, error: TransportError::Truncated },
            true => json(200, HEALTH),
        };
        stage.script(node, Rc::new(every_other));
    }
    let api = stage.api;
    stage.run(async move { api.perform_health_check().await });
    assert_eq!(api.snapshot().healthy(), 2);
    let read = stage.run(async move { api.get("/x").send().await });
    assert!(read.is_ok());
    assert_eq!((stage.requests().len(), api.snapshot().healthy()), (2, 2));
    let write = stage.run(async move { api.post("/x").once().send().await });
    assert!(write.is_err());
    assert_eq!(stage.requests().len(), 3);
}

/// Regression test: every node was blamed, one after another.
#[test]
fn what_the_browser_refuses_to_send_is_an_error_of_its_own_and_blames_no_node() {
    let mut stage = Stage::new(2);
    let error = TransportError::Unsendable(Unsendable::Header);
    (0..2).for_each(|node| stage.script(node, healthy_with(Reaction::Fail { after_ms: 0, error })));
    let api = stage.api;
    let result = stage.run(ask(api.get("/x").public()));
    assert_eq!(result.err(), Some(ApiError::Unsendable { what: Unsendable::Header }));
    assert_eq!((stage.requests().len(), api.snapshot().healthy()), (1, 2));
}

#[test]
fn a_page_instead_of_json_is_tried_elsewhere_and_then_said_to_be_no_json() {
    let mut stage = Stage::new(2);
    stage.script(0, healthy_with(json(200, "<!doctype html>")));
    let api = stage.api;
    let read = || ask(api.get("/x").public());
    assert!(stage.run(read()).is_ok());
    stage.script(1, healthy_with(json(200, "<!doctype html>")));
    let error = stage.run(read()).err();
    assert!(matches!(error, Some(ApiError::Decode { path, .. }) if path == "/x"));
}

#[test]
fn a_dropped_call_takes_its_request_back_and_leaves_nothing_behind() {
    let mut stage = Stage::new(3);
    stage.script(0, healthy_with(Reaction::Hang));
    let api = stage.api;
    let call = Box::pin(ask(api.get("/x").public()));
    let (task, handle) = futures_util::future::abortable(call);
    let ended = stage.start(task);
    stage.advance(90);
    assert_eq!(api.in_flight(), (1, 1));
    handle.abort();
    stage.advance(1);
    assert!(ended.borrow().as_ref().is_some_and(Result::is_err));
    assert_eq!(stage.log.dropped.get(), 1, "the request was cancelled");
    assert_eq!(api.in_flight(), (0, 0));
    assert_eq!(stage.requests().len(), 1);
}

#[test]
fn ten_thousand_calls_leave_no_timer_and_no_request_behind() {
    let mut stage = Stage::new(3);
    let api = stage.api;
    let idle = stage.clock.pending_timers();
    for round in 0..100 {
        let done = Rc::new(Cell::new(0));
        for _ in 0..100 {
            let done = Rc::clone(&done);
            stage.start(async move {
                let answer = ask(api.get("/x").public()).await;
                done.set(done.get() + u32::from(answer.is_ok()));
            });
        }
        if round % 10 == 3 {
            stage.script(round % 3, Rc::new(|_| Reaction::Fail { after_ms: 2, error: TransportError::Network }));
        }
        stage.advance(3_000);
        assert_eq!(done.get(), 100, "round {round}");
        (0..3).for_each(|node| stage.script(node, healthy_with(json(200, "{}"))));
    }
    assert_eq!(api.in_flight(), (0, 0));
    assert!(stage.clock.pending_timers() <= idle, "{} timers, {idle} at the start", stage.clock.pending_timers());
}

/// Regression test: a list of more than 8 MiB counted as a broken connection. Every node in turn was blamed for it.
#[test]
fn an_answer_that_is_too_long_is_an_error_of_its_own_and_blames_no_node() {
    let mut stage = Stage::new(3);
    let api = stage.api;
    let long = json(200, &" ".repeat((8 << 20) + 1));
    (0..3).for_each(|node| stage.script(node, healthy_with(long.clone())));
    for _ in 0..10 {
        let error = stage.run(api.get("/reservations/").send()).expect_err("there is no complete answer");
        assert_eq!(error.kind(), ErrorKind::TooLarge);
    }
    assert_eq!(stage.requests().len(), 10, "another node would give the same answer");
    assert_eq!(api.snapshot().healthy(), 3);
}

/// Regression test: when a reverse proxy served the application's page in place of a dead node, the node was considered
/// healthy.
#[test]
fn a_web_page_in_place_of_a_health_report_is_a_failed_check() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    stage.script(0, Rc::new(|_| json(200, "<!doctype html><title>VCube-Raft</title>")));
    for _ in 0..3 {
        stage.run(async move { api.perform_health_check().await });
    }
    assert_eq!(api.snapshot().healthy(), 1);
}

#[test]
fn after_a_failover_no_older_data_is_asked_for() {
    let mut stage = Stage::new(2);
    stage.script(0, healthy_with(json_with(200, "{}", "X-Raft-Index", 41)));
    let read = stage.api.get("/x?a=1");
    assert!(stage.run(ask(read.clone().public())).is_ok());
    assert!(stage.api.switch_to_node(1).is_ok());
    assert!(stage.run(ask(read.clone().public())).is_ok());
    assert!(stage.run(ask(read)).is_ok());
    let requests = stage.requests();
    assert!(requests[0].url().ends_with("/x?a=1"));
    assert!(requests[1].url().ends_with("/x?a=1&minIndex=41"), "{}", requests[1].url());
    assert_eq!(requests[2].header("X-Raft-Min-Index"), Some("41"));
}

#[test]
fn an_index_of_the_log_that_no_log_has_is_not_asked_for_elsewhere() {
    let mut stage = Stage::new(2);
    stage.script(0, healthy_with(json_with(200, "{}", "X-Raft-Index", u64::MAX)));
    let api = stage.api;
    let read = || ask(api.get("/x").public());
    assert!(stage.run(read()).is_ok());
    assert!(api.switch_to_node(1).is_ok());
    assert!(stage.run(read()).is_ok());
    assert!(stage.requests()[1].url().ends_with("/x"), "{}", stage.requests()[1].url());
}

#[test]
fn a_health_check_by_hand_ends_when_every_node_was_checked() {
    let mut stage = Stage::new(3);
    stage.script(2, Rc::new(|_| Reaction::Hang));
    let api = stage.api;
    let before = api.now();
    stage.run(async move { api.perform_health_check().await });
    let snapshot = api.snapshot();
    assert!(snapshot.nodes.iter().all(|node| node.last_checked.is_some_and(|at| at >= before)));
    assert!(snapshot.nodes[2].checks.last().is_some_and(|check| check.result.is_err()));
}

#[test]
fn listeners_hear_of_changes_until_they_leave() {
    let mut stage = Stage::new(2);
    let heard = Rc::new(Cell::new(0));
    let count = Rc::clone(&heard);
    let subscription = stage.api.on_change(move || count.set(count.get() + 1));
    assert!(stage.api.switch_to_node(1).is_ok());
    assert!(heard.get() > 0);
    drop(subscription);
    let before = heard.get();
    assert!(stage.api.switch_to_node(0).is_ok());
    stage.advance(10);
    assert_eq!(heard.get(), before);
}

#[test]
fn another_write_can_be_forbidden_to_repeat_even_where_keys_are_honoured() {
    let mut stage = Stage::new(2);
    stage.script(0, healthy_with(Reaction::Fail { after_ms: 1, error: TransportError::Network }));
    let api = stage.api;
    let result = stage.run(ask(api.post("/x").once()));
    assert!(matches!(result, Err(ApiError::OutcomeUnknown { .. })));
    assert_eq!(stage.requests().len(), 1);
    assert!(HEALTH.contains("idempotency-key"));
}
