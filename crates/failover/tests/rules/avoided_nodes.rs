//! Writes that only a node can take which is avoided because it fails reads.

use failover::{Answer, CallId, CallResult, CallSpec, Completion, Duration, NodeState, Policy, Replay, Role};

use crate::world::{Behaviour, World, report, status, urls, writes_get};

fn denies(leader: Option<usize>) -> Behaviour {
    let leader_url = leader.map(|node| format!("http://node-{node}").into());
    Behaviour::WritesAreAnswered(Answer { status: 503, not_leader: true, leader_url, ..Answer::default() })
}

fn fails_reads(how: Behaviour) -> Behaviour {
    Behaviour::OnlyWritesAnswered(Box::new(how))
}

/// Returns nodes that behave like this, after the page has read from each. If they `name_leader`, their reports say that node 0 leads.
fn after_reads(nodes: Vec<Behaviour>, name_leader: bool, seed: u64) -> World {
    let mut world = World::before_the_first_check(&urls(nodes.len()), seed, Policy::default());
    for (node, said) in world.reports.iter_mut().enumerate().filter(|_| name_leader) {
        *said = Some(report(node as u64, if node == 0 { Role::Leader } else { Role::Follower }, 1, 0));
    }
    world.round();
    world.core.offer_trials(true);
    world.nodes = nodes;

    for node in 0..world.nodes.len() {
        world.command(|core, now| core.switch_to_node(node, now)).expect("a node");
        for _ in 0..3 {
            world.later(CallSpec::READ);
        }
        world.advance_with_trials(100);
    }
    world.advance_with_trials(12_000 + seed * 700);
    world
}

/// Sends a node that fails reads enough of them to become unusable, as calls from this number on.
fn fail_trials(world: &mut World, node: usize, first: u64) {
    let node = world.core.node_at(node).expect("a node");
    for trial in (first..first + 3).map(CallId) {
        world.command(|core, now| core.submit_trial(trial, CallSpec::READ, node, now));
        world.advance(20);
    }
}

fn finish(world: &mut World, call: CallId) -> Completion {
    while !world.done.contains_key(&call) {
        world.advance_with_trials(50);
    }
    world.done[&call].clone()
}

fn write(world: &mut World, replay: Replay) -> Completion {
    let call = world.submit(CallSpec::write(replay));
    finish(world, call)
}

fn is_taken_by(node: usize, write: &Completion) -> bool {
    let CallResult::Answered { attempt } = write.result else { return false };
    let step = write.trace.iter().find(|step| step.attempt == attempt);
    step.is_some_and(|step| *step.node == format!("http://node-{node}") && step.reason.is_none())
}

/// Regression test: the leader failed only seats, and all 22 attempts of each booking went to a follower.
#[test]
fn a_leader_that_fails_reads_gets_the_writes_that_no_other_node_takes() {
    let ways = [Behaviour::OnlyHealthIsWell, Behaviour::OnlyHealthAnswers, Behaviour::ReadsTake { after_ms: 60_000 }];
    for (how, seed) in ways.iter().flat_map(|how| (0..5).map(move |seed| (how, seed))) {
        for (replay, is_named) in [Replay::Keyed, Replay::Once].into_iter().flat_map(|one| [(one, true), (one, false)])
        {
            let follower = denies(is_named.then_some(0));
            let mut world = after_reads(vec![fails_reads(how.clone()), follower.clone(), follower], is_named, seed);
            assert!(!world.state(0).usable(), "{how:?}");

            for number in 0..3 {
                let write = write(&mut world, replay);
                let context = format!("{how:?}, {replay:?}, {is_named}, seed {seed}, write {number}: {write:?}");
                assert!(is_taken_by(0, &write), "{context}");
                assert!(write.waited < Duration::from_secs(5) || (!is_named && number == 0), "{context}");
                world.advance_with_trials(2_000);
            }
        }
    }
}

#[test]
fn a_keyed_write_that_the_usable_nodes_fail_goes_to_one_that_fails_only_reads() {
    for (status, seed) in [500, 502, 503].into_iter().flat_map(|status| (0..5).map(move |seed| (status, seed))) {
        let nodes = vec![writes_get(status), writes_get(status), fails_reads(Behaviour::OnlyHealthIsWell)];
        let mut world = after_reads(nodes, true, seed);
        assert!(!world.state(2).usable());

        let write = write(&mut world, Replay::Keyed);
        assert!(is_taken_by(2, &write), "{status}, seed {seed}: {write:?}");
    }
}

/// Regression test: each booking spent a token on its way there, and when they were gone, each waited 14 s for its deadline.
#[test]
fn the_way_of_a_write_to_an_avoided_node_costs_no_token() {
    let avoided = fails_reads(Behaviour::OnlyHealthIsWell);
    for status in [500, 502, 503] {
        for third in [writes_get(status), Behaviour::Refuses] {
            let mut world = after_reads(vec![avoided.clone(), writes_get(status), third], true, 1);
            let (tokens, _) = world.core.tokens();

            let write = write(&mut world, Replay::Keyed);
            assert!(is_taken_by(0, &write) && write.trace.len() > 1, "{status}: {write:?}");
            assert_eq!(world.core.tokens().0, tokens, "{status}: {write:?}");
        }
    }
}

/// Regression test: its reads kept failing, so each booking spent a token on it, and the sixth waited 14 s.
#[test]
fn the_retry_of_a_write_on_the_node_that_has_taken_the_last_one_costs_no_token() {
    let mut world =
        after_reads(vec![writes_get(500), Behaviour::Answers { after_ms: 20 }, Behaviour::Refuses], true, 1);
    world.core.offer_trials(false);
    assert!(is_taken_by(1, &write(&mut world, Replay::Keyed)));

    world.nodes[1] = fails_reads(Behaviour::OnlyHealthIsWell);
    world.command(|core, now| core.switch_to_node(1, now)).expect("a node");
    world.run(CallSpec::READ);
    assert_eq!(world.last_path(), [1, 0]);

    let (tokens, _) = world.core.tokens();
    write(&mut world, Replay::Keyed);
    assert_eq!((world.last_path(), world.core.tokens().0), (vec![0, 1], tokens));
}

/// Regression test: the booking was taken from the only node that would have made it, and failed at the others.
#[test]
fn a_write_stays_at_a_node_that_is_failed_for_answering_reads_with_errors_meanwhile() {
    let mut world = after_reads(vec![Behaviour::Answers { after_ms: 200 }, writes_get(500), writes_get(500)], true, 1);
    let call = world.submit(CallSpec::write(Replay::Keyed));
    world.advance(10);

    world.nodes[0] = fails_reads(Behaviour::OnlyHealthIsWell);
    fail_trials(&mut world, 0, 1_000);
    assert!(!world.state(0).usable());

    assert!(is_taken_by(0, &finish(&mut world, call)));
    assert_eq!(world.path(call), [0]);
}

/// Regression test: it was taken for a node that fails only reads, and the booking waited for its timeout.
#[test]
fn a_write_is_rescued_from_a_node_that_answers_its_probes_with_errors_too() {
    let mut world = World::healthy(3);
    world.nodes[0] = Behaviour::Hangs;
    let call = world.submit(CallSpec::write(Replay::Keyed));
    world.advance(10);

    world.nodes[0] = status(500);
    world.round();
    let write = finish(&mut world, call);
    assert!(!is_taken_by(0, &write) && write.waited < Duration::from_secs(1), "{write:?}");
}

/// Regression test: a read failed it again during its probation, and all bookings failed until its next probe, 17 s later.
#[test]
fn the_only_node_that_takes_writes_goes_on_getting_them_however_often_it_fails_reads() {
    for seed in 0..5 {
        let nodes = vec![writes_get(500), fails_reads(Behaviour::OnlyHealthIsWell), writes_get(500)];
        let mut world = after_reads(nodes, true, seed);
        for number in 0..10 {
            let write = write(&mut world, Replay::Keyed);
            assert!(is_taken_by(1, &write), "seed {seed}, write {number}: {write:?}");

            if world.state(1) == NodeState::Recovering {
                fail_trials(&mut world, 1, 1_000 + 3 * number);
                assert_eq!(world.state(1), NodeState::Failed);
            }
        }
    }
}

#[test]
fn followers_that_fail_all_requests_keep_no_write_from_the_winner_of_an_election() {
    let ways = [Behaviour::OnlyHealthIsWell, Behaviour::OnlyHealthAnswers, Behaviour::ReadsTake { after_ms: 60_000 }];
    for (how, seed) in ways.iter().flat_map(|how| (0..5).map(move |seed| (how, seed))) {
        for replay in [Replay::Keyed, Replay::Once] {
            let nodes = vec![denies(None), denies(None), denies(None), how.clone(), how.clone()];
            let mut world = after_reads(nodes, false, seed);

            let call = world.submit(CallSpec::write(replay));
            world.advance_with_trials(3_000);
            world.revive(1);
            let write = finish(&mut world, call);
            assert!(is_taken_by(1, &write), "{how:?}, {replay:?}, seed {seed}: {write:?}");
        }
    }
}

#[test]
fn an_avoided_node_gets_no_write_that_another_takes_nor_one_that_it_has_failed() {
    let nodes = vec![Behaviour::OnlyHealthIsWell, denies(Some(0)), denies(Some(0))];
    let mut world = after_reads(nodes, true, 1);
    write(&mut world, Replay::Keyed);
    assert_eq!(world.last_path().iter().filter(|node| **node == 0).count(), 1);

    (1..3).for_each(|node| world.revive(node));
    write(&mut world, Replay::Keyed);
    assert_ne!(world.last_path(), [0]);
}
