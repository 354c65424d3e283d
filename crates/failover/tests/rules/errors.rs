//! Reads that nodes answer with 500 although they pass their checks.

use failover::{CallSpec, Completion, Duration, NodeState};
use proptest::prelude::*;

use crate::world::{Behaviour, World, answered};

const SERVES: Behaviour = Behaviour::Answers { after_ms: 20 };

fn erring(count: usize) -> World {
    let mut world = World::new(count);
    world.advance(3_000);
    world.nodes.fill(Behaviour::OnlyHealthIsWell);
    world
}

fn is_served(completion: &Completion) -> bool {
    answered(completion) && completion.trace.iter().any(|step| step.ended_after.is_some() && step.reason.is_none())
}

fn take_out_of_service(world: &mut World, node: usize) {
    world.command(|core, now| core.maintenance_marked(core.node_at(node).expect("a node"), true, now));
}

proptest! {
    #[test]
    fn a_read_is_served_whenever_a_plain_loop_over_up_to_five_nodes_finds_one_that_serves(
        nodes in prop::collection::vec((0..4_usize, prop::bool::weighted(0.2)), 2..=5),
    ) {
        let behaviours = [SERVES, Behaviour::OnlyHealthIsWell, Behaviour::OnlyHealthIsWell, Behaviour::Refuses];
        let mut world = erring(nodes.len());
        for (node, (behaviour, is_out)) in nodes.iter().enumerate() {
            world.nodes[node] = behaviours[*behaviour].clone();
            if *is_out {
                take_out_of_service(&mut world, node);
            }
        }

        let by_loop = world.nodes.iter().any(|node| matches!(node, Behaviour::Answers { .. }));
        prop_assert_eq!(is_served(&world.run(CallSpec::READ)), by_loop);
    }

    #[test]
    fn with_the_budget_spent_reads_find_the_one_repaired_node_in_turn_and_stay_with_it(
        (count, repaired) in (3..=12_usize).prop_flat_map(|count| (Just(count), 0..count)),
        is_out: bool,
    ) {
        let mut world = erring(count);
        if is_out {
            take_out_of_service(&mut world, repaired);
        }
        for _ in 0..20 {
            world.run(CallSpec::READ);
        }

        world.nodes[repaired] = SERVES;
        let served: Vec<bool> = (0..30).map(|_| is_served(&world.run(CallSpec::READ))).collect();
        prop_assert!(served[count - 2..].iter().all(|is_served| *is_served), "{served:?}");
    }
}

#[test]
fn every_node_that_fails_reads_which_another_one_serves_is_blamed() {
    let mut world = erring(3);
    world.nodes[2] = SERVES;
    take_out_of_service(&mut world, 2);
    for _ in 0..3 {
        assert!(is_served(&world.run(CallSpec::READ)));
    }
    assert!(world.snapshot().nodes[..2].iter().all(|node| node.failures > 0));
}

#[test]
fn an_error_that_all_nodes_give_ends_quickly_blames_nobody_and_leaves_tokens_for_a_failover() {
    for count in [3, 5, 16] {
        let mut world = erring(count);
        for _ in 0..100 {
            let completion = world.run(CallSpec::READ);
            assert!(completion.trace.len() <= 5 && completion.waited < Duration::from_millis(300), "{completion:?}");
        }
        assert!(world.seen.len() <= 203, "{}", world.seen.len());
        assert!((0..count).all(|node| world.state(node) == NodeState::Healthy));

        world.nodes.fill(SERVES);
        world.nodes[..2].fill(Behaviour::Refuses);
        assert!(is_served(&world.run(CallSpec::READ)) && world.events("budget-refused").is_empty());
    }
}
