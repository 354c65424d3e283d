//! Tests what the caller learns about a call that has failed.

use std::rc::Rc;

use failover_client::failover::Duration;
use failover_client::http::TransportError;
use failover_client::{ApiError, BuildError, Client, ErrorKind, RequestBuilder};

use crate::scripted::{Reaction, base, healthy_with, json, json_with};
use crate::{Stage, submit};

const REFUSED: Reaction = Reaction::Fail { after_ms: 1, error: TransportError::Network };

fn error_of(stage: &mut Stage, request: RequestBuilder) -> ApiError {
    let result = stage.start(submit(request));
    stage.advance(120_000);
    result.take().expect("the call has ended").expect_err("the call fails")
}

fn with_nodes_that(reaction: &Reaction) -> Stage {
    Stage::with_scripts(2, [0, 1].map(|node| (node, healthy_with(reaction.clone()))))
}

#[test]
fn a_read_that_every_node_fails_says_how_it_failed() {
    let an_hour = Some(Duration::from_secs(3_600));
    for (reaction, expected) in [
        (json(500, "{}"), ApiError::Server { status: 500 }),
        (json(429, "{}"), ApiError::Throttled { wait: None }),
        (json_with(429, "{}", "Retry-After", 3_600), ApiError::Throttled { wait: an_hour }),
        (json_with(503, r#"{"error":"busy"}"#, "Retry-After", 3_600), ApiError::Throttled { wait: an_hour }),
        (Reaction::Hang, ApiError::TimedOut { waited: Duration::from_secs(5) }),
    ] {
        let mut stage = with_nodes_that(&reaction);
        let read = stage.api.get("/x").timeout(Duration::from_secs(5));
        assert_eq!(error_of(&mut stage, read), expected, "{reaction:?}");
    }
}

#[test]
fn a_read_is_withheld_if_the_nodes_answer_their_checks() {
    let mut stage = with_nodes_that(&REFUSED);
    assert_eq!(stage.run(submit(stage.api.get("/x").public())), Err(ApiError::Withheld));
}

#[test]
fn a_read_that_reaches_no_node_counts_its_attempts() {
    let mut stage = Stage::new(2);
    (0..2).for_each(|node| stage.script(node, Rc::new(|_| REFUSED)));

    let error = stage.run(submit(stage.api.get("/x").public())).expect_err("no node serves it");
    assert_eq!(error, ApiError::Unreachable { tried: stage.requests().len() as u32 });
}

#[test]
fn a_write_that_only_followers_answer_was_applied_nowhere() {
    let mut stage = with_nodes_that(&json(503, r#"{"error":"not_leader"}"#));

    let write = stage.api.post("/x");
    assert_eq!(error_of(&mut stage, write), ApiError::NoLeader);
}

#[test]
fn a_pinned_node_that_fails_is_named_and_no_other_is_asked_until_it_is_unpinned() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    stage.script(1, healthy_with(REFUSED));
    api.pin_node(1).expect("the node is listed");

    assert_eq!(stage.run(submit(api.get("/x"))), Err(ApiError::RequiredNode { node: base(1).into() }));
    assert!(stage.requests().iter().all(|request| request.url().starts_with(&base(1))));

    api.unpin();
    assert_eq!(stage.run(submit(api.get("/x"))), Ok(()));
}

#[test]
fn a_client_without_nodes_says_so() {
    let mut stage = Stage::new(0);
    assert_eq!(stage.run(submit(stage.api.get("/x"))), Err(ApiError::NoNodes));
}

#[test]
fn a_write_to_one_node_waits_as_long_as_it_was_told_to_and_may_have_applied() {
    let mut stage = with_nodes_that(&Reaction::Hang);
    let write = stage.api.post("/x").node(1).timeout(Duration::from_millis(700));

    let result = stage.start(write.send());
    stage.advance(699);
    assert!(result.borrow().is_none());

    stage.advance(1);
    let error = result.take().expect("the call has ended").expect_err("there is no answer");
    assert_eq!((error.kind(), error.may_have_applied()), (ErrorKind::TimedOut, true));
    assert_eq!(stage.take_calls(), ["POST http://node-1.test/x"]);
}

#[test]
fn a_gateway_with_a_path_is_rejected_with_its_position() {
    let builder = Client::builder(["/node/0"]).expect("an address");
    let rejected = builder.gateways(["http://a.test", "http://b.test/booking"]);
    assert_eq!(rejected.err(), Some(BuildError::Gateway { index: 1 }));
}
