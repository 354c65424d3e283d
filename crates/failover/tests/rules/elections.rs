//! Reads that no node serves for a while, calls with a timeout of their own, and errors that leave a write open.

use failover::{Answer, CallFailure, CallId, CallSpec, Duration, Event, NodeState, Replay, Reply};

use crate::world::{Behaviour, World, answered, denies, failure, status};

/// Returns three nodes that answer their health checks, and every request with 500.
fn erring() -> World {
    let mut world = World::healthy(3);
    world.nodes.fill(Behaviour::OnlyHealthIsWell);
    world
}

fn is_served(world: &World, call: CallId) -> bool {
    world.done.get(&call).is_some_and(|done| done.trace.last().is_some_and(|last| last.reason.is_none()))
}

fn submit_within(world: &mut World, spec: CallSpec, timeout_ms: u64) -> CallId {
    let call = CallId(1_000);
    world.command(|core, now| core.submit_with_timeout(call, spec, Duration::from_millis(timeout_ms), now));
    call
}

/// Opens this many long polls for which there is no news.
fn long_polls(world: &mut World, count: u64) -> Vec<CallId> {
    let polls: Vec<CallId> = (2_000..2_000 + count).map(CallId).collect();
    world.held.extend(&polls);
    for call in &polls {
        let spec = CallSpec { slow: true, ..CallSpec::READ };
        world.command(|core, now| core.submit_with_timeout(*call, spec, Duration::from_secs(60), now));
    }
    polls
}

#[test]
fn a_read_that_gets_errors_after_a_node_was_lost_is_served_when_the_election_ends() {
    for lost in 0..3 {
        let mut world = erring();
        world.kill(lost);
        let call = world.submit(CallSpec::READ);
        world.advance(3_000);
        assert!(!world.done.contains_key(&call) && world.path(call).len() <= 16, "{:?}", world.path(call));
        (0..3).filter(|node| *node != lost).for_each(|node| world.revive(node));
        world.advance(650);
        assert!(is_served(&world, call), "{lost}");
        assert_eq!(world.snapshot().healthy(), 2, "the errors are not held against the others");
    }
}

/// Regression test: by then the pause between polls was longer than the time that the read had left.
#[test]
fn a_read_is_served_if_the_election_ends_shortly_before_its_deadline() {
    for election_ms in (8_000..=9_700).step_by(100) {
        let mut world = erring();
        world.kill(0);
        let call = world.submit(CallSpec::READ);
        world.advance(election_ms);
        (1..3).for_each(|node| world.revive(node));
        world.advance(2_000);
        assert!(is_served(&world, call), "{election_ms}");
    }
}

#[test]
fn an_error_of_a_cluster_that_is_whole_is_returned_once_every_node_has_given_it() {
    let mut world = erring();
    let checks = world.probes.len();
    let completion = world.run(CallSpec::READ);
    assert!(answered(&completion) && completion.waited < Duration::from_millis(30), "{completion:?}");
    assert_eq!((world.last_path().len(), world.probes.len() - checks), (3, 0));
}

#[test]
fn an_error_is_returned_at_once_when_the_loss_of_a_node_is_long_past() {
    let mut world = World::healthy(3);
    world.kill(2);
    world.round();
    world.advance(25_000);
    world.nodes[..2].fill(Behaviour::OnlyHealthIsWell);
    assert!(world.run(CallSpec::READ).waited < Duration::from_millis(300));
}

#[test]
fn a_timeout_of_its_own_ends_a_call_sooner_or_lets_it_take_longer() {
    let mut world = World::healthy(3);
    world.nodes.fill(Behaviour::ReadsTake { after_ms: 12_000 });
    let call = submit_within(&mut world, CallSpec::READ, 30);
    world.advance(30);
    assert_eq!(world.done.remove(&call).as_ref().and_then(failure), Some(CallFailure::TimedOut));
    assert_eq!(world.snapshot().healthy(), 3);
    submit_within(&mut world, CallSpec::READ, 20_000);
    world.advance(12_000);
    assert!(world.done.get(&call).is_some_and(answered), "{:?}", world.done);
}

#[test]
fn a_long_poll_is_not_hedged_and_its_timeout_blames_no_node() {
    let mut world = World::healthy(3);
    world.nodes[0] = Behaviour::ReadsTake { after_ms: 90_000 };
    let call = submit_within(&mut world, CallSpec { slow: true, ..CallSpec::READ }, 60_000);
    world.advance(60_000);
    assert_eq!((failure(&world.done[&call]), world.path(call)), (Some(CallFailure::TimedOut), vec![0]));
    assert!(world.events("node-changed").len() == 3 && world.state(0) == NodeState::Healthy);
}

#[test]
fn a_long_poll_leaves_a_node_that_hangs() {
    let mut world = World::healthy(3);
    world.nodes[0] = Behaviour::ReadsTake { after_ms: 90_000 };
    let call = submit_within(&mut world, CallSpec { slow: true, ..CallSpec::READ }, 60_000);
    world.advance(20_000);
    world.hang(0);
    world.advance(6_500);
    assert!(is_served(&world, call), "{:?}", world.path(call));
}

/// Regression test: long polls took the turns of the read, and their success never shows.
#[test]
fn long_polls_do_not_delay_a_read_after_an_election() {
    let wait_after = |election_ms, polls| {
        let mut world = World::healthy(3);
        world.nodes.fill(Behaviour::OnlyHealthIsWell);
        world.kill(0);
        let polls = long_polls(&mut world, polls);
        world.advance(100);
        let read = world.submit(CallSpec::READ);
        world.advance(election_ms);
        (1..3).for_each(|node| world.revive(node));
        world.advance(3_000);
        assert!(is_served(&world, read) && polls.iter().all(|poll| !world.done.contains_key(poll)));
        let on = |node| polls.iter().filter(|poll| world.path(**poll).last() == Some(&node)).count();
        assert!(world.open_attempts().len() == polls.len() && on(1) <= 3 && on(2) <= 3, "{} {}", on(1), on(2));
        world.done[&read].waited.as_millis() as u64
    };
    for (election_ms, polls) in [1_000, 3_000, 6_000].into_iter().flat_map(|ms| [1, 3, 6].map(|polls| (ms, polls))) {
        let waited = wait_after(election_ms, polls);
        assert!(waited <= (election_ms * 5 / 4).max(election_ms + 250), "{polls} polls, {election_ms} ms: {waited}");
    }
}

/// Regression test: a follower had passed them on to the frozen leader, where they hung until their timeout.
#[test]
fn long_polls_from_before_the_end_of_an_election_are_sent_again_once() {
    let mut world = World::healthy(3);
    let polls = long_polls(&mut world, 5);
    world.advance(500);
    world.nodes.fill(Behaviour::OnlyHealthAnswers);
    world.hang(0);
    let read = world.submit(CallSpec::READ);
    world.advance(6_000);
    (1..3).for_each(|node| world.revive(node));
    let elected = world.now + Duration::from_millis(1);
    let attempt = world.seen.iter().rfind(|seen| seen.call == read).unwrap().attempt;
    world.tell(Event::HeadersCame { attempt });
    world.advance(1);
    world.end(attempt, Reply::Answer(Answer { status: 200, ..Answer::default() }));
    world.advance(1_500);
    assert!(is_served(&world, read));
    world.run(CallSpec::READ);
    for poll in polls {
        let since: Vec<_> = world.seen.iter().filter(|seen| seen.call == poll && seen.at >= elected).collect();
        assert!(since.len() == 1 && since[0].node != 0, "{since:?}");
    }
    assert_eq!(world.open_attempts().len(), 5);
}

/// Regression test: the caller was told that nothing was applied.
#[test]
fn a_write_that_got_an_error_stays_open_although_the_other_nodes_deny_being_the_leader() {
    let mut world = World::healthy(3);
    world.nodes = vec![status(500), denies(), denies()];
    let call = world.submit(CallSpec::write(Replay::Keyed));
    world.advance(6);
    world.nodes[0] = denies();
    world.advance(15_000);
    assert!(matches!(failure(&world.done[&call]), Some(CallFailure::OutcomeUnknown { .. })), "{:?}", world.done[&call]);
}
