//! The search for the leader: through hints, the node that applied the last write, elections, and circular hints.

use failover::{Answer, CallFailure, CallSpec, NodeState, NodeUrl, Replay, Role, Target};

use crate::world::{Behaviour, World, answered, failure, report, status, writes_get};

fn denies(leader: Option<usize>) -> Behaviour {
    let leader_url = leader.map(|node| format!("http://node-{node}").into());
    Behaviour::Replies {
        after_ms: 5,
        answer: Answer { status: 503, not_leader: true, leader_url, ..Answer::default() },
    }
}

/// Regression test: a write caused 183 requests within its 15 s and ended with "answer 503".
#[test]
fn hints_in_a_circle_cost_few_requests_and_end_with_no_leader() {
    for nodes in [2, 3, 5] {
        for seed in 0..20 {
            let mut world = World::with(nodes, seed, failover::Policy::default());
            world.advance(100);
            (0..nodes).for_each(|node| world.nodes[node] = denies(Some((node + 1) % nodes)));
            let write = world.run(CallSpec::write(Replay::Keyed));
            assert_eq!(failure(&write), Some(CallFailure::NoLeader));
            assert!(world.last_path().len() <= 20, "seed {seed}: {} requests", world.last_path().len());
        }
    }
}

#[test]
fn nodes_that_all_deny_without_a_hint_cost_few_requests_and_end_with_no_leader() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.nodes[node] = denies(None));
    let write = world.run(CallSpec::write(Replay::Once));
    assert_eq!(failure(&write), Some(CallFailure::NoLeader));
    assert!(world.last_path().len() <= 20, "{} requests", world.last_path().len());
    for node in 0..3 {
        assert!(world.last_path().iter().filter(|asked| **asked == node).count() >= 4, "every node is tried");
    }
}

#[test]
fn a_single_node_that_denies_is_asked_again_after_ever_longer_pauses() {
    let mut world = World::healthy(1);
    world.nodes[0] = denies(None);
    let call = world.submit(CallSpec::write(Replay::Keyed));
    world.advance(3_000);
    assert!((4..=12).contains(&world.path(call).len()), "{} requests", world.path(call).len());
    world.revive(0);
    world.advance(2_100);
    assert!(answered(&world.done[&call]));
}

/// At first no node knows a leader. Then one is elected, and a follower that is asked names it.
#[test]
fn what_a_node_says_after_an_election_is_followed_at_once() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.nodes[node] = denies(None));
    let call = world.submit(CallSpec::write(Replay::Once));
    world.advance(1_000);
    world.revive(1);
    (world.nodes[0], world.nodes[2]) = (denies(Some(1)), denies(Some(1)));
    world.advance(600);
    assert!(answered(&world.done[&call]), "{:?}", world.path(call));
}

#[test]
fn a_leader_that_a_health_check_finds_is_asked_at_once() {
    let mut world = World::healthy(3);
    (0..3).for_each(|node| world.nodes[node] = denies(None));
    let call = world.submit(CallSpec::write(Replay::Once));
    world.advance(6_000);
    assert!(!world.done.contains_key(&call));
    world.revive(2);
    world.reports[2] = Some(report(2, Role::Leader, 5, 2));
    world.command(|core, now| core.ask_for_round(now));
    world.advance(60);
    assert!(answered(&world.done[&call]), "{:?}", world.path(call));
    assert_eq!(world.path(call).last(), Some(&2));
}

/// With a backend whose health response reports only that it is up, each write was first rejected by the first node.
#[test]
fn whoever_applied_the_last_write_is_asked_first_until_it_denies() {
    let mut world = World::healthy(3);
    (world.nodes[0], world.nodes[1]) = (denies(None), denies(None));
    assert!(answered(&world.run(CallSpec::write(Replay::Once))));
    assert_eq!(world.last_path().last(), Some(&2));
    for _ in 0..3 {
        assert!(answered(&world.run(CallSpec::write(Replay::Once))));
        assert_eq!(world.last_path(), [2]);
    }
    world.revive(0);
    assert!(answered(&world.run(CallSpec::READ)));
    assert_eq!(world.last_path(), [0], "reads stay on the current node");
    world.nodes[0] = denies(None);
    // Another leader is elected.
    world.nodes[2] = denies(None);
    world.revive(1);
    assert!(answered(&world.run(CallSpec::write(Replay::Once))));
    assert!(answered(&world.run(CallSpec::write(Replay::Once))));
    assert_eq!(world.last_path(), [1]);
}

const READ_FOR_LEADER: CallSpec = CallSpec { target: Target::Leader, ..CallSpec::READ };

/// Regression test: for up to 15 s after an election, `/live` showed the count of a follower as that of the leader.
#[test]
fn reads_for_a_leader_that_was_lost_soon_find_the_next_one() {
    let reports = |leader: u64, term| {
        let role = |node| if node == leader { Role::Leader } else { Role::Follower };
        Vec::from_iter((0..3).map(|node| Some(report(node, role(node), term, leader))))
    };
    for (leader, how) in
        [1, 2].into_iter().flat_map(|leader| [(leader, Behaviour::Hangs), (leader, Behaviour::Refuses)])
    {
        let mut world = World::reporting(reports(0, 1), 1);
        world.nodes[0] = how.clone();
        world.run(READ_FOR_LEADER);
        world.advance(1_000);

        world.reports = reports(leader, 2);
        for _ in 0..2 {
            world.advance(1_000);
            world.run(READ_FOR_LEADER);
        }
        assert_eq!(world.last_path(), [leader as usize], "{how:?}");
    }
}

#[test]
fn reads_for_the_leader_cause_no_probes_while_it_serves_them_or_no_node_reports_its_role() {
    let with_roles =
        [Role::Leader, Role::Follower].into_iter().zip(0..).map(|(role, node)| Some(report(node, role, 1, 0)));
    for mut world in [World::reporting(with_roles.collect(), 1), World::healthy(2)] {
        let probes = world.probes.len();
        for _ in 0..3 {
            world.advance(1_500);
            world.run(READ_FOR_LEADER);
        }
        assert_eq!(world.probes.len(), probes);
    }
}

/// Regression test: a follower that had served the figures of `/live` was taken for the leader, and got the next booking.
#[test]
fn a_read_for_the_leader_does_not_change_where_writes_go() {
    let mut world = World::healthy(3);
    (world.nodes[0], world.nodes[1]) = (denies(None), denies(None));
    assert!(answered(&world.run(CallSpec::write(Replay::Once))));

    world.revive(0);
    world.revive(1);
    world.nodes[2] = status(500);
    assert!(answered(&world.run(READ_FOR_LEADER)));

    world.revive(2);
    world.run(CallSpec::write(Replay::Once));
    assert_eq!(world.last_path(), [2]);
}

/// The error contains the required node's own message, or says that it could not serve the call. Other nodes are
/// never asked.
#[test]
fn a_required_node_that_is_not_the_leader_is_named_in_the_error() {
    let mut world = World::healthy(3);
    world.command(|core, now| core.require_node(1, now)).expect("node 1 exists");
    world.nodes[1] = denies(Some(2));
    let write = world.run(CallSpec::write(Replay::Keyed));
    assert!(matches!(failure(&write), Some(CallFailure::RequiredNode { .. })), "{write:?}");
    assert_eq!(world.last_path(), [1]);
}

/// Regression test: the leader's health endpoint answers, its responses to requests are truncated, and other nodes
/// still name it. A write that had already been rescued once was given up at the next failure, twelve seconds before
/// its deadline.
#[test]
fn a_write_goes_on_looking_when_the_leader_that_others_name_breaks_off_for_seconds() {
    for seed in 0..20 {
        let mut world = World::with(3, seed, failover::Policy::default());
        world.advance(100);
        (world.nodes[0], world.nodes[1], world.nodes[2]) = (Behaviour::Hangs, denies(Some(2)), denies(Some(0)));
        world.command(|core, now| core.switch_to_node(1, now)).expect("node 1 exists");
        let write = world.submit(CallSpec::write(Replay::Keyed));
        world.advance(50);
        assert_eq!(world.path(write), [1, 2, 0], "the write waits for the node named as the leader");
        world.command(|core, now| core.mark_node_as_failed(0, now)).expect("node 0 exists");
        world.nodes[0] = Behaviour::OnlyHealthAnswers;
        world.advance(8_000);
        assert!(!world.done.contains_key(&write), "seed {seed}: {:?}", world.done[&write]);
        world.revive(0);
        world.advance(6_900);
        assert!(answered(&world.done[&write]), "seed {seed}: {:?}", world.done[&write].result);
        assert!(world.path(write).len() <= 20, "seed {seed}: {:?}", world.path(write));
    }
}

/// Regression test: the leader was killed, and both followers answered 504 within milliseconds because they could not
/// pass a cancellation on. It failed after 117 ms, two seconds before the cluster had a new leader.
#[test]
fn a_write_that_no_node_can_pass_on_waits_for_the_next_leader() {
    for (seed, replay) in (0..20).flat_map(|seed| [(seed, Replay::Repeatable), (seed, Replay::Keyed)]) {
        for status in [502, 504] {
            let mut world = World::with(3, seed, failover::Policy::default());
            world.advance(100);
            world.kill(0);
            (world.nodes[1], world.nodes[2]) = (writes_get(status), writes_get(status));
            let write = world.submit(CallSpec::write(replay));
            world.advance(3_000);
            assert!(!world.done.contains_key(&write), "seed {seed}: {:?}", world.done[&write]);
            assert_eq!((world.state(1), world.state(2)), (NodeState::Healthy, NodeState::Healthy));
            (1..3).for_each(|node| world.revive(node));
            world.advance(1_000);
            assert!(answered(&world.done[&write]), "seed {seed}: {:?}", world.done[&write].result);
            assert!(world.path(write).len() <= 12, "seed {seed}: {:?}", world.path(write));
        }
    }
}

/// A proxy answers writes and health checks in place of a node that is unavailable.
#[test]
fn a_node_whose_health_checks_fail_too_is_left() {
    let mut world = World::healthy(3);
    world.nodes[0] = status(502);
    assert!(answered(&world.run(CallSpec::write(Replay::Keyed))));
    assert_eq!(world.last_path(), [0, 1]);
    world.advance(2_000);
    assert_eq!(world.state(0), NodeState::Failed);
}

/// Returns three nodes at these addresses, of which the followers have named node 0 for so long, while it behaves like this.
fn with_leader_that(behaviour: Behaviour, address: fn(usize) -> String, for_ms: u64, seed: u64) -> World {
    let urls: Vec<_> = (0..3).map(|node| NodeUrl::from_normalized(address(node))).collect();
    let mut world = World::of(&urls, seed, failover::Policy::default());
    world.advance(100);

    let answer = Answer { status: 503, not_leader: true, leader_url: Some(address(0).into()), ..Answer::default() };
    world.nodes.fill(Behaviour::WritesAreAnswered(answer));
    world.nodes[0] = behaviour;
    world.round();
    world.advance(for_ms);
    world
}

const ADDRESSES: [fn(usize) -> String; 2] =
    [|node| format!("http://node-{node}"), |node| format!("http://gateway/node/{node}")];

/// Regression test: the leader answered in 2.5 s, and all 51 attempts of a booking went to its followers.
#[test]
fn keyed_writes_get_to_a_leader_that_is_too_slow_for_its_health_checks() {
    for (seed, address) in (0..5).flat_map(|seed| ADDRESSES.map(|address| (seed, address))) {
        for (after_ms, for_ms) in [1_200, 2_500, 4_500].into_iter().flat_map(|ms| [(ms, 0), (ms, 2_000), (ms, 40_000)])
        {
            let mut world = with_leader_that(Behaviour::Answers { after_ms }, address, for_ms, seed);
            for number in 0..4 {
                let write = world.run(CallSpec::write(Replay::Keyed));
                assert!(answered(&write), "seed {seed}, write {number}, {after_ms} ms for {for_ms} ms: {write:?}");
                world.advance(seed * 1_500);
            }
        }
    }
}

/// Regression test: behind a gateway, only the id says which node is meant, and a page that had just opened did not know it.
#[test]
fn a_slow_leader_that_has_never_told_its_id_is_found_among_the_silent_nodes() {
    for (count, seed) in [3, 5].into_iter().flat_map(|count| (0..5).map(move |seed| (count, seed))) {
        let urls: Vec<_> = (0..count).map(|node| NodeUrl::from_normalized(ADDRESSES[1](node))).collect();
        let mut world = World::before_the_first_check(&urls, seed, failover::Policy::default());
        world.reports = (0..count).map(|node| Some(report(node as u64, Role::Follower, 1, 2))).collect();

        let answer = Answer { status: 503, not_leader: true, leader_id: Some("2".into()), ..Answer::default() };
        world.nodes.fill(Behaviour::WritesAreAnswered(answer));
        world.nodes[2] = Behaviour::Answers { after_ms: 2_500 };
        if count == 5 {
            world.nodes[1] = Behaviour::Hangs;
        }
        world.advance(seed * 1_000);

        let write = world.run(CallSpec::write(Replay::Keyed));
        assert!(answered(&write), "{count} nodes, seed {seed}: {write:?}");
    }
}

#[test]
fn a_leader_that_hangs_gets_one_write_at_a_time_and_keeps_none_from_its_successor() {
    for address in ADDRESSES {
        let mut world = with_leader_that(Behaviour::Hangs, address, 5_000, 7);
        let writes = [(); 6].map(|()| world.submit(CallSpec::write(Replay::Keyed)));
        world.advance(1_000);
        assert_eq!(writes.iter().filter(|write| world.path(**write).contains(&0)).count(), 1);

        (1..3).for_each(|node| world.revive(node));
        world.advance(1_000);
        assert!(writes.iter().all(|write| world.done.get(write).is_some_and(answered)));
    }
}

#[test]
fn a_leader_that_refuses_connections_gets_no_write_and_a_silent_one_none_without_a_key() {
    for (behaviour, replay) in [(Behaviour::Refuses, Replay::Keyed), (Behaviour::Hangs, Replay::Once)] {
        let mut world = with_leader_that(behaviour, ADDRESSES[0], 5_000, 7);
        assert_eq!(failure(&world.run(CallSpec::write(replay))), Some(CallFailure::NoLeader));
        assert!(!world.last_path().contains(&0));
    }
}
