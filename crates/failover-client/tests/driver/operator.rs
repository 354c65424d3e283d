//! Tests what an operator learns about the nodes, and the controls.

use std::rc::Rc;

use failover_client::NodeState;
use failover_client::failover::{Features, HealthReport, Maintenance, Role, SwitchError};

use crate::Stage;
use crate::scripted::{HEALTH, Script, base, json, json_with};

fn reporting(health: &'static str) -> Script {
    Rc::new(move |_| json(200, health))
}

fn serving_node(stage: &mut Stage) -> String {
    stage.run(stage.api.get("/x").send()).expect("a response").node().to_owned()
}

#[test]
fn every_field_of_a_health_answer_reaches_the_snapshot() {
    let health = r#"{"role":"FOLLOWER","term":3,"leaderId":"b","nodeId":"a","commitIndex":9,"lastApplied":7,
        "quorum":true,"clusterId":"c1","version":"1.2"}"#;
    let stage = Stage::with_scripts(1, [(0, reporting(health))]);

    let expected = HealthReport {
        role: Some(Role::Follower),
        term: Some(3),
        leader_id: Some("b".into()),
        node_id: Some("a".into()),
        commit_index: Some(9),
        last_applied: Some(7),
        quorum: Some(true),
        cluster_id: Some("c1".into()),
        version: Some("1.2".into()),
        features: Features::default(),
    };
    assert_eq!(stage.api.snapshot().nodes[0].health, Some(expected));
}

#[test]
fn a_node_has_only_the_features_that_it_names() {
    let none = Features::default();
    for (health, expected) in [
        (r#"{"features":["idempotency-key"]}"#, Features { idempotency_key: true, ..none }),
        (r#"{"features":["min-index"]}"#, Features { min_index: true, ..none }),
        (r#"{"features":["event-id"]}"#, Features { event_id: true, ..none }),
        (r#"{"features":["account"]}"#, Features { account: true, ..none }),
    ] {
        assert_eq!(Stage::with_scripts(1, [(0, reporting(health))]).api.features(), Some(expected));
    }
}

#[test]
fn a_preferred_node_serves_reads_until_the_preference_is_cleared() {
    let mut stage = Stage::new(3);
    let api = stage.api;

    api.switch_to_node(2).expect("the node is listed");
    assert_eq!((serving_node(&mut stage), api.preferred_url()), (base(2), Some(base(2).into())));
    assert_eq!(api.snapshot().required, None);

    api.clear_preference();
    assert_eq!(api.preferred_url(), None);

    api.restore_preference(1).expect("the node is listed");
    assert_eq!(serving_node(&mut stage), base(1));
}

#[test]
fn the_reset_of_one_node_leaves_the_others_failed() {
    let stage = Stage::new(3);
    let api = stage.api;
    let are_failed = || [0, 1, 2].map(|node| api.snapshot().nodes[node].state == NodeState::Failed);

    (0..2).for_each(|node| api.mark_node_as_failed(node).expect("the node is listed"));
    assert_eq!(are_failed(), [true, true, false]);

    api.reset_node(1).expect("the node is listed");
    assert_eq!(are_failed(), [true, false, false]);
}

#[test]
fn the_check_of_one_node_goes_to_that_node_and_returns_its_result() {
    let mut stage = Stage::new(3);
    stage.advance(2_000);
    stage.script(1, Rc::new(|_| json(500, "{}")));

    let passed = [1, 2].map(|node| stage.run(stage.api.probe_node(node)).map(|check| Some(check?.result.is_ok())));
    assert_eq!(passed, [Ok(Some(false)), Ok(Some(true))]);
    assert_eq!(stage.run(stage.api.probe_node(3)), Err(SwitchError::OutOfRange { index: 3, nodes: 3 }));
}

#[test]
fn a_node_that_marks_an_answer_is_out_of_service_until_its_answers_lose_the_mark() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    stage.script(0, Rc::new(|_| json_with(200, HEALTH, "X-Node-Maintenance", "true")));

    assert_eq!([serving_node(&mut stage), serving_node(&mut stage)], [base(0), base(1)]);
    assert_eq!(api.in_maintenance(), [(0, base(0).into(), Maintenance::OutOfService)]);

    stage.script(0, reporting(HEALTH));
    stage.advance(120_000);
    assert_eq!(api.in_maintenance(), []);
}

#[test]
fn a_node_that_the_health_answers_list_is_out_of_service() {
    let nodes = [r#"{"nodeId":"a","maintenance":["b"]}"#, r#"{"nodeId":"b","maintenance":["b"]}"#];
    let mut stage = Stage::with_scripts(2, nodes.map(reporting).into_iter().enumerate());

    stage.run(stage.api.perform_health_check());
    assert_eq!(stage.api.in_maintenance(), [(1, base(1).into(), Maintenance::OutOfService)]);
}

#[test]
fn a_foreign_node_serves_once_its_cluster_is_followed() {
    let mut stage = Stage::with_scripts(3, [(2, reporting(r#"{"clusterId":"c2"}"#))]);
    let api = stage.api;
    assert_eq!(api.cluster().as_deref(), Some("c1"));

    api.follow_cluster(2).expect("the node names its cluster");
    assert_eq!((api.cluster().as_deref(), serving_node(&mut stage)), (Some("c2"), base(2)));
}

#[test]
fn the_snapshot_says_whether_the_device_is_online() {
    let stage = Stage::new(1);
    for online in [false, true] {
        stage.api.set_online(online);
        assert_eq!(stage.api.snapshot().online, online);
    }
}

#[test]
fn a_hidden_page_checks_less_often_unless_it_is_told_to_watch() {
    let checks_in_ten_minutes = |visible, watches| {
        let mut stage = Stage::new(3);
        stage.api.watch_while_hidden(watches);
        stage.api.set_visible(visible);
        stage.advance(600_000);
        stage.log.requests.take().len()
    };

    let hidden = checks_in_ten_minutes(false, false);
    assert!(hidden < checks_in_ten_minutes(true, false) && hidden < checks_in_ten_minutes(false, true));
}
