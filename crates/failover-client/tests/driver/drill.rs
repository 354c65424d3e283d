//! Tests drills with scripted nodes.

use std::cell::Cell;
use std::rc::Rc;

use failover_client::failover::{Duration, NodeState};
use failover_client::{Client, Drill, DrillError, DrillImpact, DrillKind};

use crate::scripted::base;
use crate::{Stage, ask};

const LENGTH: Duration = Drill::SHORTEST;

async fn read(api: &Client) -> bool {
    ask(api.get("/x").public()).await.is_ok()
}

#[test]
fn reads_go_on_under_every_kind_of_drill_and_the_node_comes_back_when_it_ends() {
    for kind in DrillKind::ALL {
        let mut stage = Stage::new(3);
        let api = stage.api;
        let home = api.snapshot().current.expect("a home");
        api.begin_drill(home, kind, LENGTH).expect("two other nodes are healthy");
        let mut moved = false;
        for _ in 0..80 {
            assert!(stage.run(read(api)), "{}", kind.as_str());
            stage.advance(100);
            moved |= api.snapshot().current != Some(home);
        }
        // A single 503 only excludes the node for a while and does not affect its health.
        if kind != DrillKind::Status503 {
            assert!(moved, "{}", kind.as_str());
        }
        stage.advance(120_000);
        assert!(api.drills().is_empty());
        assert!(stage.run(read(api)));
        assert_eq!(api.snapshot().nodes[home].state, NodeState::Healthy, "{}", kind.as_str());
    }
}

#[test]
fn nothing_is_sent_to_a_node_that_looks_dead_hung_or_ill() {
    for kind in [DrillKind::Dead, DrillKind::Hung, DrillKind::Status500, DrillKind::Status503] {
        let mut stage = Stage::new(2);
        let api = stage.api;
        let home = api.snapshot().current.expect("a home");
        api.begin_drill(home, kind, LENGTH).expect("the other node is healthy");
        let before = stage.log.requests.borrow().len();
        assert!(stage.run(read(api)), "{}", kind.as_str());
        stage.run(api.perform_health_check());
        let sent =
            stage.log.requests.borrow().iter().skip(before).any(|request| request.url().starts_with(&base(home)));
        assert!(!sent, "{}", kind.as_str());
    }
}

#[test]
fn a_drill_that_would_be_an_outage_is_refused() {
    let mut stage = Stage::new(3);
    let api = stage.api;
    assert!(api.begin_drill(0, DrillKind::Dead, LENGTH).is_ok());
    assert!(api.begin_drill(1, DrillKind::Dead, LENGTH).is_ok());
    assert_eq!(api.begin_drill(2, DrillKind::Slow, LENGTH), Err(DrillError::NoOther));
    assert_eq!(api.drills().len(), 2);
    assert!(stage.run(read(api)), "the third node answers");
    let alone = Stage::new(1);
    assert_eq!(alone.api.begin_drill(0, DrillKind::Slow, LENGTH), Err(DrillError::NoOther));
}

#[test]
fn a_drill_has_a_node_of_the_list_and_a_length_between_ten_seconds_and_two_minutes() {
    let stage = Stage::new(2);
    let begin = |index, seconds| stage.api.begin_drill(index, DrillKind::Dead, Duration::from_secs(seconds)).err();
    assert_eq!(begin(2, 10), Some(DrillError::OutOfRange { index: 2, nodes: 2 }));
    for seconds in [0, 9, 121] {
        assert_eq!(begin(0, seconds), Some(DrillError::Length { asked: Duration::from_secs(seconds) }));
    }
    assert_eq!((begin(0, 10), begin(0, 120)), (None, None));
}

#[test]
fn a_drill_that_is_ended_by_hand_lets_the_next_request_through() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    let home = api.snapshot().current.expect("a home");
    let drill = api.begin_drill(home, DrillKind::Dead, Drill::LONGEST).expect("the other node is healthy");
    assert!(stage.run(read(api)));
    api.end_drill(&drill.url);
    stage.run(api.perform_health_check());
    let asked = Rc::clone(&stage.log);
    assert!(asked.requests.borrow().iter().rev().take(2).any(|request| request.url().starts_with(&*drill.url)));
}

#[test]
fn a_drill_counts_the_calls_that_met_its_node_and_those_that_failed() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    let impact = || api.last_drill(&base(0)).expect("a drill").1;
    api.begin_drill(0, DrillKind::Slow, LENGTH).expect("the other node is healthy");

    api.pin_node(1).expect("the node is listed");
    assert!(stage.run(read(api)));
    assert_eq!(impact(), DrillImpact::default());

    api.pin_node(0).expect("the node is listed");
    assert!(stage.run(read(api)));
    assert!(stage.run(api.get("/x").timeout(Duration::from_millis(100)).send()).is_err());
    assert_eq!(impact(), DrillImpact { calls: 2, failed: 1, longest: Some(Duration::from_millis(1_005)) });
}

#[test]
fn a_drill_of_errors_answers_with_its_status() {
    for (kind, status) in [(DrillKind::Status500, 500), (DrillKind::Status503, 503)] {
        let mut stage = Stage::new(2);
        stage.api.begin_drill(1, kind, LENGTH).expect("the other node is healthy");

        let error = stage.run(stage.api.get("/x").node(1).send()).expect_err("the node fails");
        assert_eq!(error.response().map(|response| response.status()), Some(status));
    }
}

#[test]
fn a_node_that_has_failed_by_itself_is_neither_drilled_nor_an_alternative() {
    let stage = Stage::new(2);
    stage.api.mark_node_as_failed(0).expect("the node is listed");

    let refusals = [0, 1].map(|node| stage.api.begin_drill(node, DrillKind::Dead, LENGTH).err());
    assert_eq!(refusals, [Some(DrillError::Failed), Some(DrillError::NoOther)]);
}

#[test]
fn listeners_hear_when_a_drill_begins_and_when_it_is_ended() {
    let stage = Stage::new(2);
    let (api, running) = (stage.api, Rc::new(Cell::new(0)));
    let heard = Rc::clone(&running);
    let _subscription = api.on_change(move || heard.set(api.drills().len()));

    api.begin_drill(1, DrillKind::Dead, LENGTH).expect("the other node is healthy");
    assert_eq!(running.get(), 1);

    api.end_drill(&base(1));
    assert_eq!(running.get(), 0);
}
