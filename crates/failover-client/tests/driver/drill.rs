//! Tests drills with scripted nodes.

use std::rc::Rc;

use failover_client::failover::{Duration, NodeState};
use failover_client::{Client, Drill, DrillError, DrillKind};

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
