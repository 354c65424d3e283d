//! Writes that nodes answer with a server error although they pass their checks.

use failover::{CallId, CallResult, CallSpec, Duration, Event, NodeState, Policy, Replay, Role};
use proptest::prelude::*;

use crate::world::{Behaviour, World, denies, report, writes_get};

const BOOKING: CallSpec = CallSpec::write(Replay::Keyed);
const SERVES: Behaviour = Behaviour::Answers { after_ms: 20 };

/// Returns nodes that have passed their checks and answer every write with 500. They name `leader`, if there is one.
fn erring(count: usize, leader: Option<usize>, seed: u64) -> World {
    let report_of = |node: usize| {
        let leader = leader?;
        let role = if node == leader { Role::Leader } else { Role::Follower };
        Some(report(node as u64, role, 1, leader as u64))
    };

    let mut world = World::reporting((0..count).map(report_of).collect(), seed);
    world.advance(3_000);
    world.nodes.fill(writes_get(500));
    world
}

/// Submits a call, and lets time pass until it has ended.
fn run(world: &mut World, spec: CallSpec) -> CallId {
    let call = world.submit(spec);
    while !world.done.contains_key(&call) {
        world.advance(5);
    }
    call
}

/// Returns whether exactly one working node has received the call, and the caller has that node's response.
fn is_booked_once(world: &World, call: CallId) -> bool {
    let received = world.seen.iter().filter(|seen| seen.call == call);
    let applied: Vec<_> = received.filter(|seen| matches!(world.nodes[seen.node], Behaviour::Answers { .. })).collect();
    applied.len() == 1 && world.done[&call].result == CallResult::Answered { attempt: applied[0].attempt }
}

/// Draws the size of a cluster, the leader that its nodes name, and one of its nodes.
fn cluster(sizes: std::ops::RangeInclusive<usize>) -> impl Strategy<Value = (usize, Option<usize>, usize)> {
    sizes.prop_flat_map(|count| (Just(count), prop::option::of(0..count), 0..count))
}

fn fault() -> impl Strategy<Value = Behaviour> {
    prop_oneof![
        6 => Just(writes_get(500)),
        1 => prop::sample::select(vec![502, 503, 504]).prop_map(writes_get),
        1 => Just(Behaviour::Refuses),
        1 => Just(Behaviour::Hangs),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    /// The faults are given to the nodes in the order in which the write reaches them, which is the worst case.
    #[test]
    fn a_keyed_write_is_booked_once_if_one_node_works_and_at_most_four_do_not(
        (count, leader, _) in cluster(1..=40),
        faults in prop::collection::vec(fault(), 0..=4),
        seed: u64,
    ) {
        let mut broken: Vec<usize> = Vec::new();
        loop {
            let mut world = erring(count, leader, seed);
            world.nodes.fill(SERVES);
            for (node, fault) in broken.iter().zip(&faults) {
                world.nodes[*node] = fault.clone();
            }

            let call = run(&mut world, BOOKING);
            prop_assert!(is_booked_once(&world, call), "{broken:?}: {:?}", world.done[&call]);

            if broken.len() == faults.len().min(count - 1) {
                break;
            }
            broken.extend(world.path(call).into_iter().find(|node| !broken.contains(node)));
        }
    }

    #[test]
    fn keyed_writes_that_meet_the_same_errors_are_all_booked_once(
        (count, leader, working) in cluster(2..=5),
        pauses in prop::collection::vec(prop_oneof![3 => Just(0), 3 => 0..30_u64, 1 => 0..3_000_u64], 1..60),
        with_headers: bool,
        seed: u64,
    ) {
        let mut world = erring(count, leader, seed);
        world.nodes[working] = SERVES;

        let mut calls = Vec::new();
        for pause in pauses {
            calls.push(world.submit(CallSpec { with_headers, ..BOOKING }));
            world.advance(pause);
        }
        world.advance(16_000);

        for call in calls {
            let completion = &world.done[&call];
            prop_assert!(is_booked_once(&world, call), "{completion:?}");
            prop_assert!(completion.waited < Duration::from_secs(1), "{completion:?}");
        }
    }

    #[test]
    fn with_the_budget_spent_keyed_writes_find_the_one_repaired_node_in_turn_and_stay_with_it(
        (count, leader, repaired) in cluster(3..=12),
        seed: u64,
    ) {
        let mut world = erring(count, leader, seed);
        for _ in 0..20 {
            run(&mut world, BOOKING);
        }

        world.nodes[repaired] = SERVES;
        for number in 1..30 {
            let call = run(&mut world, BOOKING);
            prop_assert!(number < count - 1 || is_booked_once(&world, call), "{number}: {:?}", world.done[&call]);
        }
    }

    #[test]
    fn an_error_that_all_nodes_give_to_writes_ends_quickly_blames_nobody_and_leaves_tokens_for_a_failover(
        (count, leader, _) in cluster(2..=40),
        pause in 0..50_u64,
        seed: u64,
    ) {
        let mut world = erring(count, leader, seed);
        for _ in 0..100 {
            world.later(BOOKING);
            world.advance(pause);
        }
        world.advance(100);

        prop_assert_eq!(world.done.len(), 100);
        for completion in world.done.values() {
            prop_assert!(completion.trace.len() <= 5, "{completion:?}");
            prop_assert!(completion.waited < Duration::from_millis(100), "{completion:?}");
        }
        prop_assert!(world.seen.len() <= 203, "{}", world.seen.len());
        prop_assert!(world.snapshot().nodes.iter().all(|node| node.state == NodeState::Healthy && node.failures == 0));
        prop_assert!(world.core.tokens().0 >= 2);
    }
}

/// Regression test: the booking failed, and the third node was not asked.
#[test]
fn a_keyed_write_that_two_nodes_answer_with_500_is_booked_by_the_third() {
    let mut world = erring(3, Some(0), 7);
    run(&mut world, BOOKING);
    let last = (1..3).find(|node| *node != world.last_path()[1]).expect("a third node");

    let mut world = erring(3, Some(0), 7);
    world.nodes[last] = SERVES;
    let call = run(&mut world, BOOKING);
    assert!(is_booked_once(&world, call), "{:?}", world.done[&call]);
    assert_eq!(world.path(call).len(), 3);
}

#[test]
fn a_write_without_a_key_is_not_repeated_after_a_500() {
    let mut world = erring(5, Some(0), 7);
    let call = run(&mut world, CallSpec::write(Replay::Once));
    assert_eq!(world.path(call), [0]);
}

#[test]
fn a_login_that_is_answered_with_500_is_sent_twice_or_three_times_in_a_large_cluster() {
    for (count, attempts) in [(2, 2), (3, 2), (5, 3), (16, 3)] {
        let mut world = erring(count, None, 7);
        let call = run(&mut world, CallSpec { sparing: true, read: false, ..CallSpec::READ });
        assert_eq!(world.path(call).len(), attempts, "{count} nodes");
    }
}

#[test]
fn a_500_of_the_only_node_that_accepts_writes_ends_the_write_when_it_is_repeated() {
    for count in [3, 5] {
        let mut world = erring(count, None, 7);
        world.nodes[1..].fill(denies());

        let call = run(&mut world, BOOKING);
        assert_eq!(world.path(call).iter().filter(|node| **node == 0).count(), 2, "{count} nodes");
    }
}

#[test]
fn with_an_empty_budget_a_keyed_write_ends_at_once_and_its_repetition_reaches_the_third_node() {
    for working in 1..3 {
        let mut world = World::with(3, 7, Policy { retry_tokens: 0, ..Policy::default() });
        world.advance(100);
        world.nodes.fill(writes_get(500));
        world.nodes[working] = SERVES;

        let first = run(&mut world, BOOKING);
        let second = run(&mut world, BOOKING);
        assert!(world.done[&first].waited < Duration::from_millis(50) && world.path(first).len() == 2);
        assert!(is_booked_once(&world, second), "{:?}", world.done[&second]);
    }
}

#[test]
fn a_keyed_write_goes_on_when_the_one_that_it_waits_for_is_cancelled() {
    let mut world = erring(5, Some(0), 7);
    let first = world.submit(BOOKING);
    let second = world.submit(BOOKING);
    world.advance(12);
    assert_eq!((world.path(first).len(), world.path(second).len()), (3, 2));

    world.tell(Event::Cancel { call: first });
    assert_eq!(world.path(second).len(), 3);
}

/// Regression test: once the retry budget was spent, each booking waited for its deadline.
#[test]
fn bookings_stay_quick_while_all_nodes_but_one_turn_them_away() {
    for (count, status, pause_ms) in
        [(3, 429, 2_000), (3, 429, 5_000), (5, 429, 5_000), (3, 503, 5_000), (5, 503, 2_000)]
    {
        for taker in 1..count {
            let mut world = erring(count, Some(0), 1);
            world.nodes.fill(writes_get(status));
            world.nodes[taker] = SERVES;
            for booking in 0..40 {
                let began = world.now;
                let call = run(&mut world, BOOKING);
                let took = world.now.since(began);
                assert!(is_booked_once(&world, call), "{status} at all but {taker} of {count}, booking {booking}");
                assert!(took < Duration::from_secs(1), "{status} at all but {taker} of {count}: {took:?}");
                world.advance(pause_ms);
            }
        }
    }
}
