//! Writes: which node gets them, when they are sent again, and what their callers learn.

use failover::{Answer, CallFailure, CallSpec, Policy, Replay, Reply, Role, Target};

use crate::success_rate::{ask, erring};
use crate::world::{Behaviour, World, answered, denies, failure, report};

/// Creates nodes of which the first one leads.
fn led_by_the_first() -> World {
    let reports = [Role::Leader, Role::Follower, Role::Follower];
    let reports = (0..).zip(reports).map(|(id, role)| Some(report(id, role, 1, 0))).collect();
    let mut world = World::reporting(reports, 7);
    world.advance(100);
    world
}

#[test]
fn the_next_write_does_not_ask_a_leader_that_has_just_denied_it() {
    let reports = [Role::Follower, Role::Leader, Role::Follower];
    let reports = (0..).zip(reports).map(|(id, role)| Some(report(id, role, 1, 1))).collect();
    let mut world = World::reporting(reports, 7);
    world.advance(100);
    assert_eq!(world.snapshot().leader, Some(1));
    world.nodes[1] = denies();
    world.later(CallSpec::write(Replay::Once));
    world.advance(6);
    let next = world.submit(CallSpec::write(Replay::Once));
    assert_ne!(world.path(next), [1]);
}

#[test]
fn the_next_write_does_not_ask_the_last_writer_once_it_has_denied() {
    let mut world = World::healthy(3);
    (world.nodes[0], world.nodes[1]) = (denies(), denies());
    assert!(answered(&world.run(CallSpec::write(Replay::Once))));
    world.nodes[2] = denies();
    world.later(CallSpec::write(Replay::Once));
    assert_eq!(world.last_path(), [2]);
    world.advance(6);
    let next = world.submit(CallSpec::write(Replay::Once));
    assert_eq!(world.path(next), [0]);
}

#[test]
fn the_index_of_a_write_is_not_credited_to_the_node_that_may_have_passed_it_on() {
    let mut world = World::healthy(3);
    let node = world.core.node_at(0).expect("a node of the list");
    for (spec, applied) in [(CallSpec::write(Replay::Once), 0), (CallSpec::READ, 100)] {
        world.later(spec);
        let attempt = world.open_attempts()[0];
        world.end(attempt, Reply::Answer(Answer { status: 200, raft_index: Some(100), ..Answer::default() }));
        assert_eq!(world.core.applied_by(node), applied);
    }
}

#[test]
fn a_key_in_progress_is_not_asked_about_at_a_node_that_failed_meanwhile() {
    let mut world = World::healthy(3);
    let answer = Answer { status: 409, key_in_progress: true, ..Answer::default() };
    world.nodes[0] = Behaviour::Replies { after_ms: 5, answer };
    let write = world.submit(CallSpec::write(Replay::Keyed));
    world.advance(6);
    world.command(|core, now| core.mark_node_as_failed(0, now)).expect("a node of the list");
    world.advance(500);
    assert!(!world.path(write)[1..].contains(&0) && world.done.contains_key(&write), "{:?}", world.path(write));
}

#[test]
fn an_error_of_a_later_node_is_shown_and_not_that_an_earlier_one_does_not_lead() {
    let mut world = World::healthy(3);
    world.nodes = vec![denies(), Behaviour::OnlyHealthIsWell, Behaviour::OnlyHealthIsWell];
    let write = world.run(CallSpec::write(Replay::Repeatable));
    assert!(answered(&write), "{:?}", write.result);
}

#[test]
fn a_silent_write_without_a_quorum_makes_no_suspect() {
    let reports =
        (0..3).map(|id| Some(failover::HealthReport { quorum: Some(false), ..report(id, Role::Follower, 1, 9) }));
    let mut world = World::reporting(reports.collect(), 7);
    world.advance(100);
    (0..3).for_each(|node| world.nodes[node] = Behaviour::OnlyReadsAnswered);
    let before = world.events("node-changed").len();
    world.later(CallSpec::write(Replay::Keyed));
    world.advance(2_000);
    assert_eq!(world.events("node-changed").len(), before);
}

#[test]
fn a_key_in_progress_is_asked_about_ever_more_rarely() {
    let mut world = World::healthy(1);
    let answer = Answer { status: 409, key_in_progress: true, ..Answer::default() };
    world.nodes[0] = Behaviour::Replies { after_ms: 5, answer };
    world.run(CallSpec::write(Replay::Keyed));
    assert!(world.last_path().len() < 20, "{} requests", world.last_path().len());
}

#[test]
fn a_write_goes_to_the_leader_although_a_read_waits_for_it() {
    let mut world = led_by_the_first();
    world.nodes[0] = Behaviour::ReadsTake { after_ms: 700 };
    world.later(CallSpec { background: true, ..CallSpec::READ });
    world.advance(400);
    assert!(world.snapshot().nodes[0].slow);
    let write = world.submit(CallSpec::write(Replay::Once));
    assert_eq!(world.path(write), [0]);
}

#[test]
fn a_write_that_waits_for_an_election_does_not_ask_the_same_node_twice_in_a_row() {
    for seed in 0..10 {
        let mut world = World::with(3, seed, Policy::default());
        world.advance(100);
        world.nodes = vec![denies(), denies(), denies()];
        world.run(CallSpec::write(Replay::Once));
        let path = world.last_path();
        assert!(path.windows(2).all(|pair| pair[0] != pair[1]), "{path:?}");
    }
}

#[test]
fn many_writes_that_a_node_denies_start_one_check_a_second() {
    let mut world = World::healthy(3);
    world.nodes = vec![denies(), denies(), denies()];
    let before = world.probes_of(0);
    for _ in 0..50 {
        world.later(CallSpec::write(Replay::Once));
        world.advance(20);
    }
    assert!(world.probes_of(0) - before <= 2, "{} checks", world.probes_of(0) - before);
}

#[test]
fn a_write_that_must_not_run_twice_is_not_sent_on_after_a_429_or_a_425() {
    for status in [429, 425] {
        let mut world = World::healthy(3);
        world.nodes[0] = Behaviour::Replies { after_ms: 5, answer: Answer { status, ..Answer::default() } };
        assert!(answered(&world.run(CallSpec::write(Replay::Once))));
        assert_eq!(world.last_path(), [0], "{status}");
    }
}

#[test]
fn a_write_whose_key_is_in_progress_until_its_deadline_is_of_unknown_outcome() {
    let mut world = World::healthy(1);
    let answer = Answer { status: 409, key_in_progress: true, ..Answer::default() };
    world.nodes[0] = Behaviour::Replies { after_ms: 5, answer };
    let write = world.run(CallSpec::write(Replay::Keyed));
    assert!(matches!(failure(&write), Some(CallFailure::OutcomeUnknown { .. })), "{:?}", write.result);
}

#[test]
fn a_leader_that_is_behind_the_read_index_still_gets_the_writes() {
    let mut world = led_by_the_first();
    world.nodes[0] = Behaviour::Replies { after_ms: 5, answer: Answer { status: 425, ..Answer::default() } };
    world.run(CallSpec::READ);
    assert!(world.snapshot().nodes[0].stale);
    let write = world.submit(CallSpec::write(Replay::Once));
    assert_eq!(world.path(write), [0]);
}

#[test]
fn a_node_that_others_name_but_that_follows_in_the_same_term_is_not_the_leader() {
    let reports = (0..3).map(|id| Some(report(id, Role::Follower, 1, 1))).collect();
    let mut world = World::reporting(reports, 7);
    world.advance(100);
    assert_eq!(world.snapshot().leader, None);
}

#[test]
fn of_two_nodes_that_claim_to_lead_the_one_with_the_higher_term_does_wherever_it_is_listed() {
    for (terms, leader) in [([2, 1], 0), ([1, 2], 1)] {
        let reports = (0..).zip(terms).map(|(id, term)| Some(report(id, Role::Leader, term, id))).collect();
        let mut world = World::reporting(reports, 7);
        world.advance(100);
        assert_eq!(world.snapshot().leader, Some(leader));
    }
}

#[test]
fn a_leader_that_is_slow_to_read_from_still_gets_the_writes() {
    let mut world = led_by_the_first();
    world.nodes[0] = Behaviour::Answers { after_ms: 300 };
    for _ in 0..60 {
        world.later(CallSpec::READ);
        world.advance(200);
    }
    assert!(world.current() != 0 && world.snapshot().leader == Some(0));
    let write = world.submit(CallSpec::write(Replay::Keyed));
    assert_eq!(world.path(write), [0]);
}

/// A login, for example, can be served by every node.
#[test]
fn a_node_that_erred_is_tried_with_a_read_and_never_with_a_write() {
    let mut world = erring(&[50, 0, 0]);
    ask(&mut world, CallSpec::READ, 20);
    assert_ne!(world.current(), 0);
    world.advance(60_000);
    let write = world.submit(CallSpec { target: Target::AnyNode, ..CallSpec::write(Replay::Once) });
    assert_ne!(world.path(write), [0]);
    let read = world.submit(CallSpec::READ);
    assert_eq!(world.path(read), [0]);
}
