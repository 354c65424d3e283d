//! Tests backends and proxies that answer differently from the reference nodes.

use failover::{Answer, Author, CallFailure, CallSpec, Duration, Event, NodeState, NodeUrl, Policy, Replay, Timestamp};

use crate::world::{Behaviour, World, answered, failure, status, writes_get};

fn replies(status: u16, author: Author) -> Behaviour {
    Behaviour::Replies { after_ms: 5, answer: Answer { status, author, ..Answer::default() } }
}

/// Makes the nodes fail without the page noticing it, long after anything was heard of them.
fn after_a_quiet_while(nodes: &[(usize, Behaviour)]) -> World {
    let mut world = World::healthy(3);
    world.advance(10_000);
    nodes.iter().for_each(|(node, behaviour)| world.nodes[*node] = behaviour.clone());
    world
}

#[test]
fn a_redirect_is_not_followed_and_what_may_be_repeated_goes_to_the_next_node() {
    for code in [300, 302, 304, 307] {
        for spec in [CallSpec::READ, CallSpec::write(Replay::Keyed)] {
            let mut world = World::healthy(3);
            world.nodes[0] = writes_get(code);
            if spec.read {
                world.nodes[0] = status(code);
            }
            assert!(answered(&world.run(spec)), "{code}");
            assert_eq!(world.last_path(), [0, 1], "{code}");
        }
        let mut world = World::healthy(3);
        world.nodes[0] = writes_get(code);
        let write = world.run(CallSpec::write(Replay::Once));
        assert!(matches!(failure(&write), Some(CallFailure::OutcomeUnknown { .. })), "{code}: {write:?}");
        assert_eq!((world.last_path(), world.state(0)), (vec![0], NodeState::Healthy), "{code}");
    }
}

/// Regression test: both had left a write unconfirmed, and all further ones went to the former leader, which was cut off.
#[test]
fn nodes_that_have_all_left_a_write_unconfirmed_get_the_next_ones_in_turn() {
    for repaired in 0..3 {
        let mut world = World::healthy(3);
        world.nodes.fill(Behaviour::OnlyReadsAnswered);
        let write = |world: &mut World| {
            world.advance(20_000);
            answered(&world.run(CallSpec::write(Replay::Once)))
        };
        assert!((0..5).all(|_| !write(&mut world)));

        world.revive(repaired);
        assert!((0..3).any(|_| write(&mut world)), "node {repaired}");
    }
}

/// Regression test: a second booking hung at a former leader that was cut off, while the others had long elected a new one.
#[test]
fn the_node_that_took_the_last_write_gets_the_next_after_an_error_but_not_after_a_timeout() {
    for (fault, next) in [(writes_get(500), 0), (Behaviour::OnlyReadsAnswered, 1)] {
        let mut world = World::healthy(3);
        assert!(answered(&world.run(CallSpec::write(Replay::Once))));
        world.nodes[0] = fault.clone();
        world.run(CallSpec::write(Replay::Once));
        assert_eq!(world.last_path(), [0], "{fault:?}");

        world.advance(20_000);
        assert!(answered(&world.run(CallSpec::READ)));
        world.run(CallSpec::write(Replay::Once));
        assert_eq!(world.last_path(), [next], "{fault:?}");
    }
}

/// Regression test: every attempt at a booking went to the same follower, so that booking was never possible.
#[test]
fn after_a_write_that_a_node_did_not_confirm_the_next_one_goes_to_another_node() {
    for refusal in [Behaviour::Withheld, writes_get(500), writes_get(307)] {
        let mut world = World::healthy(3);
        world.nodes[0] = refusal.clone();
        let mut book = || {
            let done = answered(&world.run(CallSpec::write(Replay::Once)));
            world.advance(900);
            (world.last_path(), done)
        };
        assert_eq!(book().0, [0], "{refusal:?}");
        assert_eq!(book(), (vec![1], true), "{refusal:?}");
        assert_eq!(book(), (vec![1], true), "{refusal:?}: where the last one was applied");
    }
}

/// Regression test: a booking whose first attempt was still running ended with an error, although it succeeded.
#[test]
fn a_409_without_a_code_to_a_repeated_write_means_that_the_first_attempt_still_runs() {
    for author in [Author::Framework, Author::Unknown] {
        let mut world = World::healthy(3);
        world.nodes[0] = Behaviour::OnlyHealthAnswers;
        world.nodes[1] = replies(409, author);
        let write = world.submit(CallSpec::write(Replay::Keyed));
        world.advance(300);
        assert!(!world.done.contains_key(&write));
        world.revive(1);
        world.advance(2_000);
        assert!(answered(&world.done[&write]));
        assert!(world.path(write).len() > 2 && world.path(write)[1..].iter().all(|node| *node == 1));
    }
}

#[test]
fn a_409_that_stays_leaves_the_outcome_of_a_repeated_write_open_and_a_code_of_the_contract_decides_at_once() {
    let mut world = World::healthy(3);
    world.nodes[0] = Behaviour::OnlyHealthAnswers;
    world.nodes[1] = replies(409, Author::Framework);
    let write = world.run(CallSpec::write(Replay::Keyed));
    assert!(matches!(failure(&write), Some(CallFailure::OutcomeUnknown { .. })), "{write:?}");
    assert!(write.waited < Duration::from_secs(4), "{:?}", write.waited);
    world.nodes[1] = replies(409, Author::Node);
    world.advance(1_000);
    assert!(answered(&world.run(CallSpec::write(Replay::Keyed))), "the seat is taken");
}

/// Regression test: the user was told that the booking may or may not have been recorded.
#[test]
fn a_write_that_must_not_run_twice_is_not_sent_to_a_node_that_died_unnoticed() {
    for death in [Behaviour::Refuses, Behaviour::Hangs] {
        let mut world = after_a_quiet_while(&[(0, death.clone())]);
        let write = world.run(CallSpec::write(Replay::Once));
        assert!(answered(&write), "{death:?}: {write:?}");
        assert_eq!(world.last_path(), [1], "{death:?}");
        assert!(write.waited < Duration::from_millis(1_500), "{death:?}: {:?}", write.waited);
    }
    let mut world = after_a_quiet_while(&[(0, Behaviour::Refuses), (1, Behaviour::Refuses)]);
    assert!(answered(&world.run(CallSpec::write(Replay::Once))));
    assert_eq!(world.last_path(), [2]);
}

#[test]
fn a_node_that_has_just_answered_is_not_checked_before_a_write_and_neither_is_one_for_what_may_be_repeated() {
    let mut world = World::healthy(3);
    let before = world.probes.len();
    world.run(CallSpec::write(Replay::Once));
    assert_eq!((world.probes.len(), world.last_path()), (before, vec![0]));
    let mut world = after_a_quiet_while(&[]);
    let before = world.probes.len();
    world.run(CallSpec::write(Replay::Keyed));
    assert_eq!(world.probes.len(), before);
}

#[test]
fn a_write_goes_on_when_the_node_that_is_being_checked_leaves_the_list() {
    let mut world = after_a_quiet_while(&[(0, Behaviour::Hangs)]);
    let write = world.submit(CallSpec::write(Replay::Once));
    world.command(|core, now| core.set_nodes(&crate::world::urls(3)[1..], now));
    world.advance(1_500);
    assert!(answered(&world.done[&write]));
}

/// Regression test: the reads that a hanging node did not answer filled the six connections to the proxy. The checks of all
/// nodes timed out in the browser, and the page reported that the device was offline.
#[test]
fn a_hanging_node_behind_a_proxy_leaves_connections_for_the_others() {
    for prefix in ["http://proxy", ""] {
        let urls: Vec<NodeUrl> =
            (0..3).map(|index| NodeUrl::from_normalized(format!("{prefix}/node/{index}"))).collect();
        let mut world = World::of(&urls, 7, Policy::default());
        world.advance(100);
        world.hang(0);
        let reads: Vec<_> = (0..12).map(|_| world.submit(CallSpec::READ)).collect();
        for _ in 0..1_500 {
            assert!(world.connections() <= 6, "{} connections", world.connections());
            world.advance(1);
        }
        assert!(reads.iter().all(|read| world.done.get(read).is_some_and(answered)));
        assert_eq!((world.snapshot().healthy(), world.snapshot().local_fault), (2, None));
    }
}

/// Regression test: the first read of a page took 312 ms, because nothing was known about the nodes yet.
#[test]
fn the_first_read_of_a_page_does_not_wait_long_for_a_hanging_node() {
    for waited_ms in [0, 10, 200] {
        let mut world = World::before_the_first_check(&crate::world::urls(3), 7, Policy::default());
        world.nodes[0] = Behaviour::Hangs;
        world.tell(Event::Tick);
        world.advance(waited_ms);
        let read = world.run(CallSpec::READ);
        assert!(answered(&read) && read.waited < Duration::from_millis(150), "{waited_ms}: {:?}", read.waited);
    }
}

#[test]
fn the_first_reads_of_distant_nodes_are_not_sent_twice() {
    let mut world = World::before_the_first_check(&crate::world::urls(3), 7, Policy::default());
    world.nodes.fill(Behaviour::Answers { after_ms: 120 });
    world.tell(Event::Tick);
    world.advance(200);
    assert!(world.now > Timestamp::ZERO && answered(&world.run(CallSpec::READ)));
    assert_eq!(world.last_path(), [0]);
}
