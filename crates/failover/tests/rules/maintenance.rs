//! Nodes in maintenance: who says so, where calls go meanwhile, and when the absence of a node is no longer expected.

use failover::Maintenance::{OutOfService, Returning};
use failover::{Answer, CallSpec, HealthReport, Maintenance, NodeState, Replay, Role};

use crate::world::{Behaviour, World, answered, report};

fn mark(world: &mut World, node: usize, is_marked: bool) {
    world.command(|core, now| core.maintenance_marked(core.node_at(node).expect("a node"), is_marked, now));
}

fn list(world: &mut World, from: usize, ids: &[&str], index: u64) {
    let ids = ids.iter().map(|id| (*id).into()).collect();
    world.command(|core, now| core.maintenance_listed(core.node_at(from).expect("a node"), ids, Some(index), now));
}

fn all(world: &World) -> [Option<Maintenance>; 3] {
    [0, 1, 2].map(|node| world.core.maintenance_of(node))
}

fn led_by(leader: u64, term: u64) -> Vec<Option<HealthReport>> {
    (0..3).map(|id| Some(report(id, if id == leader { Role::Leader } else { Role::Follower }, term, leader))).collect()
}

fn cluster() -> World {
    let mut world = World::reporting(led_by(0, 1), 1);
    world.advance(100);
    world
}

fn path(world: &mut World, spec: CallSpec) -> Vec<usize> {
    assert!(answered(&world.run(spec)));
    world.last_path()
}

#[test]
fn a_marked_node_is_left_even_if_the_operator_chose_it_and_is_used_again_at_once_afterwards() {
    let mut world = World::healthy(3);
    world.command(|core, now| core.switch_to_node(1, now)).unwrap();
    for _ in 0..5 {
        mark(&mut world, 1, true);
        assert!(!path(&mut world, CallSpec::READ).contains(&1) && world.state(1) == NodeState::Healthy);
        mark(&mut world, 1, false);
        assert_eq!(path(&mut world, CallSpec::READ), [1]);
    }
}

#[test]
fn it_serves_when_the_others_are_dead_and_takes_the_copy_of_a_read_that_hangs() {
    for fail in [World::kill, World::hang] {
        let mut world = World::healthy(2);
        mark(&mut world, 0, true);
        fail(&mut world, 1);
        let read = world.run(CallSpec::READ);
        assert!(answered(&read) && read.waited.as_millis() < 500, "{read:?}");
        assert_eq!(world.last_path(), [1, 0]);
    }
}

#[test]
fn writes_stay_with_a_leader_in_maintenance_and_follow_the_lead_when_it_has_moved() {
    let (mut world, write) = (cluster(), CallSpec::write(Replay::Once));
    mark(&mut world, 0, true);
    world.advance(1_500);
    assert_eq!(path(&mut world, write), [0]);
    world.reports = led_by(2, 2);
    world.advance(1_500);
    mark(&mut world, 0, true);
    world.advance(50);
    assert_eq!(path(&mut world, write), [2]);
}

#[test]
fn without_reports_a_write_looks_for_another_node_once() {
    let (mut world, write) = (World::healthy(2), CallSpec::write(Replay::Once));
    assert_eq!(path(&mut world, write), [0]);
    let answer = Answer { status: 500, not_leader: true, ..Answer::default() };
    world.nodes[1] = Behaviour::Replies { after_ms: 5, answer };
    world.command(|core, now| core.maintenance_configured(&["http://node-0"], now));
    assert_eq!([path(&mut world, write), path(&mut world, write)], [vec![1, 0], vec![0]]);
}

#[test]
fn the_newest_list_counts_and_that_of_a_leader_after_a_restore() {
    let mut world = cluster();
    list(&mut world, 2, &["1"], 10);
    list(&mut world, 1, &[], 9);
    assert_eq!(all(&world), [None, Some(OutOfService), None]);
    list(&mut world, 0, &[], 3);
    assert_eq!(all(&world), [None; 3]);
}

#[test]
fn a_node_that_has_never_told_its_id_is_meant_only_if_no_other_can_be() {
    let mut world = World::reporting(vec![led_by(0, 1).remove(0), None, None], 1);
    world.advance(100);
    list(&mut world, 0, &["2"], 5);
    assert_eq!(all(&world), [None; 3]);
    world.reports[1] = led_by(0, 1).remove(1);
    world.round();
    list(&mut world, 1, &["2"], 4);
    assert_eq!(all(&world), [None, None, Some(OutOfService)], "also if the last to tell its id is an entry behind");
}

/// Regression test: a crashed node was "out of service", because a member that the list lacked was.
#[test]
fn a_node_that_has_never_told_its_id_is_not_taken_for_an_unlisted_member() {
    let mut reports = led_by(0, 1);
    reports[2] = None;
    let mut world = World::reporting(reports, 1);
    world.advance(100);
    world.command(|core, now| core.members_unlisted(vec!["4".into()], now));

    for (ids, maintenance) in [(&["4"][..], None), (&["2", "4"], Some(OutOfService))] {
        list(&mut world, 0, ids, 5);
        assert_eq!(all(&world), [None, None, maintenance]);
    }
}

#[test]
fn an_address_that_a_node_of_another_cluster_has_left_may_be_that_of_the_member_in_maintenance() {
    let named = |(id, cluster): (u64, &str)| {
        Some(HealthReport { cluster_id: Some(cluster.into()), ..report(id, Role::Follower, 1, 0) })
    };
    let mut world = World::reporting([(0, "ours"), (1, "ours"), (9, "theirs")].map(named).to_vec(), 1);
    world.advance(100);
    list(&mut world, 0, &["2"], 5);
    assert_eq!(all(&world), [None; 3]);

    world.kill(2);
    world.advance(90_000);
    list(&mut world, 0, &["2"], 6);
    assert_eq!(all(&world), [None, None, Some(OutOfService)]);
}

#[test]
fn a_stopped_node_is_returning_until_it_is_usable_or_fails_a_new_check() {
    for was_restarted in [true, false] {
        let mut world = cluster();
        mark(&mut world, 1, true);
        list(&mut world, 0, &["1"], 5);
        world.kill(1);
        world.advance(120_000);
        if was_restarted {
            world.revive(1);
        }
        list(&mut world, 0, &[], 6);
        assert_eq!(all(&world)[1], Some(Returning));
        world.advance(2_000);
        assert_eq!((all(&world)[1], world.state(1).usable()), (None, was_restarted));
    }
}

/// Regression test: a faultless upgrade ended with "0 of 3 nodes are healthy", and each restart doubled the observation.
#[test]
fn a_node_is_healthy_at_once_after_a_planned_stop_and_is_observed_after_any_other() {
    let mut world = cluster();
    let mut restart = |before: &[&str], after: &[&str]| {
        list(&mut world, 0, before, 5);
        world.kill(1);
        world.round();
        world.advance(2_000);
        assert!(world.state(1).is_down());
        world.revive(1);
        list(&mut world, 0, after, 5);
        world.advance(8_000);
        world.state(1)
    };
    let states = [restart(&["1"], &["1"]), restart(&["1"], &[]), restart(&[], &[])];
    assert_eq!(states, [NodeState::Healthy, NodeState::Healthy, NodeState::Recovering]);
}

#[test]
fn the_older_list_of_a_leader_that_has_lost_its_majority_is_not_believed() {
    let mut reports = led_by(0, 1);
    reports[0] = Some(HealthReport { quorum: Some(false), ..report(0, Role::Leader, 1, 0) });
    let mut world = World::reporting(reports, 1);
    world.advance(100);

    list(&mut world, 1, &["2"], 9);
    list(&mut world, 0, &[], 5);
    assert_eq!(all(&world), [None, None, Some(OutOfService)]);
}

/// Regression test: a node that was cut off stayed out of service for the page, which therefore gave no advice.
#[test]
fn a_node_that_has_missed_its_return_is_not_believed_until_it_has_caught_up() {
    let mut world = cluster();
    list(&mut world, 0, &["2"], 5);
    list(&mut world, 0, &[], 6);
    mark(&mut world, 2, true);
    list(&mut world, 2, &["2"], 5);
    mark(&mut world, 2, true);
    assert_eq!(all(&world), [None; 3]);

    list(&mut world, 2, &[], 6);
    mark(&mut world, 2, true);
    assert_eq!(all(&world), [None, None, Some(OutOfService)]);
}
