//! Tests where the figures about the cluster and its nodes come from.

use std::rc::Rc;

use failover_client::http::Request;
use vcube_raft_frontend::api_service::DrillKind;
use vcube_raft_frontend::api_service::browser::stream::StreamKind;
use vcube_raft_frontend::api_service::endpoints::admin::AdminStats;
use vcube_raft_frontend::api_service::endpoints::cluster::{ClockReading, NodeAnswer, RaftPart};
use vcube_raft_frontend::api_service::endpoints::series::Series;
use vcube_raft_frontend::api_service::failover::Duration;

use crate::BOOKED;
use crate::scripted::{Reaction, Script, Stage, base, healthy, healthy_with, json};
use crate::sign_in::follower_and_leader;

fn with_lists_and_statistics_refused(status: u16) -> Stage {
    Stage::serving(healthy(move |request| match request.url().trim_start_matches(&base(0)) {
        "/api/admin/users" => json(200, r#"[{"role":"USER"},{"role":"PROVIDER"},{"role":"ADMIN"}]"#),
        "/api/integrated/providers" => json(200, r#"[{"id":"p"},{"id":"q"}]"#),
        "/api/integrated/providers/p/vehicles" => json(200, r#"[{"id":1,"providerId":"p","capacity":10}]"#),
        "/api/integrated/providers/q/vehicles" => json(200, r#"[{"id":2,"providerId":"q","capacity":20}]"#),
        "/reservations/" => json(200, &format!("[{BOOKED},{BOOKED},{}]", BOOKED.replace("COMMITTED", "CANCELLED"))),
        "/api/metrics/reservations/current" => json(200, r#"{"averageProcessingTimeMs":4.5,"successRate":90}"#),
        _ => json(status, "{}"),
    }))
}

#[test]
fn statistics_are_counted_from_the_lists_only_if_the_node_has_none() {
    let counted = AdminStats {
        total_users: Some(1),
        total_providers: Some(2),
        total_reservations: Some(3),
        total_seats: Some(30),
        available_seats: Some(28),
        average_processing_time: Some(4.5),
        counted: true,
    };
    for (status, expected) in [(404, Some(&counted)), (405, Some(&counted)), (400, None)] {
        let mut stage = with_lists_and_statistics_refused(status);
        assert_eq!(stage.run(stage.api.admin_stats()).ok().as_ref(), expected, "{status}");
    }
}

/// Returns the latest request, and whether it carried the token.
fn latest(stage: &Stage) -> (String, bool) {
    let request: Request = stage.requests().pop().expect("a request");
    (request.url().to_owned(), request.header("Authorization").is_some())
}

#[test]
fn each_series_is_read_from_its_path_and_those_that_the_leader_keeps_from_the_leader() {
    let mut stage = follower_and_leader();
    stage.sign_in("ADMIN");

    let (follower, leader) = (0, 1);
    for (series, node, path) in [
        (Series::AdminReservations, follower, "admin/charts/reservations-per-second"),
        (Series::AdminProcessing, follower, "admin/charts/processing-time"),
        (Series::AdminHours, follower, "admin/charts/reservations-by-hour"),
        (Series::Latency, follower, "metrics/latency/history"),
        (Series::Throughput, follower, "metrics/throughput/history"),
        (Series::Overhead, follower, "metrics/vcube/overhead/history"),
        (Series::Compaction, follower, "metrics/vcube/compaction/history"),
        (Series::AdminConsensus, leader, "admin/charts/raft-consensus"),
        (Series::RaftChart, leader, "metrics/raft/chart-data"),
        (Series::ReservationsChart, leader, "metrics/reservations/chart-data"),
    ] {
        stage.run(stage.api.series(series)).expect("a series");
        assert_eq!(latest(&stage), (format!("{}/api/{path}", base(node)), path.starts_with("admin")));
    }

    stage.run(stage.api.reservation_metrics()).expect("figures");
    assert_eq!(latest(&stage), (format!("{}/api/metrics/reservations/current", base(leader)), false));
}

#[test]
fn each_stream_comes_from_the_metrics_of_its_subject() {
    for kind in [StreamKind::Raft, StreamKind::Reservations, StreamKind::Vcube] {
        assert_eq!(kind.path(), format!("/api/metrics/{kind:?}/events/stream").to_lowercase());
    }
}

#[test]
fn the_clock_of_a_node_is_compared_with_the_middle_of_the_round_trip() {
    for (state, leads) in [("LEADER", true), ("FOLLOWER", false)] {
        let mut stage = Stage::new(2);
        let api = stage.api;
        let its_clock = api.wall_clock_ms(api.now()) + 1_100.0;
        let body = format!(r#"{{"timestamp":{its_clock},"nodeState":"{state}","currentTerm":4}}"#);
        stage.script(1, healthy_with(Reaction::Answer { after_ms: 200, status: 200, header: None, body }));
        stage.sign_in("ADMIN");

        let raft = Some(RaftPart { term: 4, leads });
        let expected = ClockReading { took: Duration::from_millis(200), ahead_ms: Some(1_000.0), raft };
        assert_eq!(stage.run(api.node_clock(1, 7, leads)), Ok(NodeAnswer::Yes(expected)));
        assert_eq!(latest(&stage), (format!("{}/api/metrics/raft/current?question=7", base(1)), leads));
    }
}

#[test]
fn an_id_is_the_position_of_the_node_that_reports_it() {
    let named = |id: u8| -> Script { Rc::new(move |_| json(200, &format!(r#"{{"nodeId":{id}}}"#))) };
    let api = Stage::with_scripts(2, [(0, named(7)), (1, named(0))], |_| {}).api;

    assert_eq!(["7", "0", "1"].map(|id| api.position_of_id(id)), ["0", "1", "id 1"]);
    assert_eq!(Stage::new(2).api.position_of_id("1"), "1", "no node reports an id");
}

#[test]
fn a_drill_has_effects_until_45_seconds_after_its_end() {
    let mut stage = Stage::new(2);
    let api = stage.api;
    assert!(!api.has_effects_of_drills());

    api.begin_drill(1, DrillKind::Dead, Duration::from_secs(10)).expect("the other node is healthy");
    stage.advance(54_999);
    assert!(api.has_effects_of_drills());

    stage.advance(1);
    assert!(!api.has_effects_of_drills());
}
