//! The cluster's maintenance is used only while every node supports it.

use std::rc::Rc;

use failover_client::http::TransportError;
use vcube_raft_frontend::api_service::endpoints::maintenance::{Absence, Progress};

use crate::scripted::{HEALTH, Reaction, Script, Stage, healthy_with, json};

const WITH_MAINTENANCE: &str = r#"{"status":"UP","features":["maintenance"],"maintenance":[],"clusterId":"c1"}"#;
const DOWN: Reaction = Reaction::Fail { after_ms: 1, error: TransportError::Network };

/// Returns whether maintenance is used after the last of three nodes has reacted so to a health check.
fn is_used_after(stage: &mut Stage, reaction: Reaction) -> bool {
    for node in 0..2 {
        stage.script(node, Rc::new(|_| json(200, WITH_MAINTENANCE)));
    }
    stage.script(2, Rc::new(move |_| reaction.clone()));

    let api = stage.api;
    stage.run(api.perform_health_check());
    api.client().lists_maintenance()
}

#[test]
fn maintenance_is_used_only_while_every_node_lists_it() {
    for without in [HEALTH, r#"{"status":"UP"}"#, "OK"] {
        let earlier: Script = Rc::new(move |_| json(200, without));
        let mut stage = Stage::with_scripts(3, [(2, earlier)], |_| {});
        assert!(!is_used_after(&mut stage, json(200, without)), "{without}");
        assert!(!is_used_after(&mut stage, DOWN), "it may come back unchanged");

        assert!(is_used_after(&mut stage, json(200, WITH_MAINTENANCE)));
        assert!(is_used_after(&mut stage, DOWN), "a node is stopped during its maintenance");
    }
}

/// Regression test: all nodes had returned to a version without maintenance, and one stayed out of service until a reload.
#[test]
fn a_maintenance_ends_when_no_node_is_left_that_could_end_it() {
    let listing = |id: usize| json(200, &format!(r#"{{"status":"UP","nodeId":{id},"maintenance":[2]}}"#));
    let earlier = || json(200, r#"{"status":"UP"}"#);
    let cases = [
        ([listing(0), listing(1), earlier()], true),
        ([earlier(), DOWN, DOWN], true),
        ([earlier(), earlier(), DOWN], false),
        ([earlier(), earlier(), earlier()], false),
    ];
    for (case, (reactions, is_out)) in cases.into_iter().enumerate() {
        let script = |id| -> Script { Rc::new(move |_| listing(id)) };
        let mut stage = Stage::with_scripts(3, [0, 1, 2].map(|id| (id, script(id))), |_| {});
        let api = stage.api;
        stage.run(api.perform_health_check());
        assert!(api.client().is_listed_for_maintenance(2));

        for (node, reaction) in reactions.into_iter().enumerate() {
            stage.script(node, Rc::new(move |_| reaction.clone()));
        }
        for _ in 0..2 {
            stage.run(api.perform_health_check());
        }
        assert_eq!(api.client().is_listed_for_maintenance(2), is_out, "case {case}");
    }
}

#[test]
fn a_node_of_another_cluster_does_not_prevent_maintenance() {
    assert!(is_used_after(&mut Stage::new(3), json(200, r#"{"status":"UP","clusterId":"c2"}"#)));
}

#[test]
fn maintenance_is_begun_and_ended_for_the_named_node_and_an_unknown_state_is_not_safe() {
    let nodes = r#"{"nodes":[{"state":"ready"},{"state":"returning"},{"state":"leaving"},{"state":"other"}]}"#;
    let mut stage = Stage::serving(healthy_with(json(200, nodes)));

    let begun = stage.run(stage.api.begin_maintenance("a")).expect("it is accepted");
    let progress: Vec<_> = begun.nodes.iter().map(Absence::progress).collect();
    assert_eq!(progress, [Progress::Ready, Progress::Returning, Progress::Leaving, Progress::Leaving]);

    stage.run(stage.api.end_maintenance("b")).expect("it is accepted");
    assert_eq!(stage.take_calls(), ["PUT /api/cluster/maintenance/a", "DELETE /api/cluster/maintenance/b"]);
}
