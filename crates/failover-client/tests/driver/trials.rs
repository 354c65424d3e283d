//! Tests the reads that the driver repeats to find out whether a node serves.

use failover_client::Identity;

use crate::scripted::{base, healthy_with, json, json_with};
use crate::{Stage, ask};

fn sign_in(stage: &Stage, user: &str) {
    stage.api.set_identity(Some(Identity { user_id: user.into(), role: "USER".into(), token: Some(user.into()) }));
}

/// Returns a stage on which node 0 answers health checks only, and has failed a read of Ana's.
fn after_a_failed_read(status: u16) -> Stage {
    let mut stage = Stage::new(3);
    (1..3).for_each(|node| stage.script(node, healthy_with(json(200, "[]"))));
    stage.script(0, healthy_with(json(status, "{}")));
    sign_in(&stage, "ana");
    let api = stage.api;
    let read = stage.run(ask(api.get("/ana")));
    assert!(read.is_ok());
    stage
}

/// Regression test: after 30 s, its health checks had made the node healthy again.
#[test]
fn a_node_that_fails_calls_returns_only_by_serving_one_although_nobody_asks() {
    for status in [500, 502, 503] {
        let mut stage = after_a_failed_read(status);
        stage.advance(10_000);
        for _ in 0..120 {
            stage.advance(1_000);
            assert!(!stage.api.snapshot().nodes[0].state.answers(), "{status}");
        }
        stage.script(0, healthy_with(json(200, "[]")));
        stage.advance(60_000);
        assert_eq!(stage.api.snapshot().healthy(), 3, "{status}");
    }
}

#[test]
fn a_read_of_one_person_is_never_repeated_for_the_next() {
    let mut stage = after_a_failed_read(500);
    let repeated =
        |stage: &Stage| stage.requests().iter().filter(|sent| sent.url() == format!("{}/ana", base(0))).count();
    stage.advance(10_000);
    let before = repeated(&stage);
    assert!(before > 1);
    sign_in(&stage, "bob");
    stage.advance(120_000);
    assert_eq!(repeated(&stage), before);
}

/// Regression test: a node that was cut off from its peers went on showing sold seats as free.
#[test]
fn reads_leave_a_node_without_a_quorum_and_are_marked_when_no_other_is_left() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    let mut cut_off_and_read = |node| {
        stage.script(node, std::rc::Rc::new(|_| json(200, r#"{"status":"UP","quorum":false}"#)));
        stage.advance(31_000);
        let read = stage.run(ask(api.get("/x").public()));
        read.map(|read| (read.node().to_owned(), read.is_stale()))
    };
    assert_eq!(cut_off_and_read(0), Ok((base(1), false)));
    assert!(matches!(cut_off_and_read(1), Ok((_, true))));
}

/// Regression test: one such read made all nodes count as failed, and was repeated at them for good.
#[test]
fn a_read_that_no_node_serves_blames_none_and_is_not_repeated() {
    for (status, body) in [(302, ""), (304, ""), (501, "{}"), (200, "a,b\n1,2")] {
        let mut stage = Stage::new(3);
        (0..3).for_each(|node| stage.script(node, healthy_with(json(status, body))));
        for _ in 0..3 {
            assert!(stage.run(ask(stage.api.get("/odd").public())).is_err());
            assert_eq!(stage.api.snapshot().healthy(), 3, "{status}");
        }
        stage.script(0, healthy_with(json(502, "")));
        (1..3).for_each(|node| stage.script(node, healthy_with(json(200, "[]"))));
        stage.log.requests.take();
        stage.api.mark_node_as_failed(0).expect("a node");
        stage.advance(60_000);
        assert!(stage.requests().is_empty(), "{status}");
    }
}

/// Regression test: the body of each refusal counted as progress, and the read took 30 s.
#[test]
fn a_read_that_is_refused_again_and_again_ends_by_its_deadline() {
    for status in [429, 503] {
        let refusal = json_with(status, r#"{"error":"busy"}"#, "Retry-After", 2);
        let mut stage = Stage::new(3);
        (0..3).for_each(|node| stage.script(node, healthy_with(refusal.clone())));
        let result = stage.start(ask(stage.api.get("/busy").public()));
        stage.advance(10_100);
        assert!(result.borrow().is_some(), "{status}");
    }
}
