//! Tests lists that are long, or requested before a page needs them.

use std::rc::Rc;

use serde_json::Value;
use vcube_raft_frontend::api_service::failover::NodeUrl;
use vcube_raft_frontend::api_service::{Access, ApiError, ApiRequest, Identity};

use crate::BOOKED;
use crate::Stage;
use crate::scripted::{Reaction, Script, base, healthy_with, in_turn, json, json_with};

/// Starts a node that answers a signed-in user with 2,000 reservations, followed by `end`.
fn with_long_list(end: &str) -> Stage {
    let body = format!("[{}{end}", vec![BOOKED; 2_000].join(","));
    let stage = Stage::with_scripts(1, [(0, healthy_with(json(200, &body)))], |_| {});
    stage.api.identify(Some(Identity { user_id: "u".into(), role: "USER".into(), token: Some("t".into()) }));
    stage
}

#[test]
fn a_long_list_is_read_as_tolerantly_as_a_short_one() {
    let half_an_emoji = BOOKED.replace("r1", r"r\ud83d");
    let mut stage = with_long_list(&format!(r#", {{"id":true}}, 1e999, {half_an_emoji}]"#));
    let listed = stage.run(stage.api.reservations()).expect("a list");
    assert_eq!((listed.entries.len(), listed.entries[2_000].id.as_str()), (2_001, "r\u{fffd}"));
    let unreadable = listed.unreadable.expect("two entries are unreadable");
    assert_eq!((unreadable.count, unreadable.total, unreadable.first.path.as_str()), (2, 2_003, "[2000].id"));
    let whole: Vec<Value> = stage.run(stage.api.fetch(ApiRequest::read("/x", Access::Public))).expect("JSON");
    assert_eq!(whole.len(), 2_003);
}

#[test]
fn a_long_list_that_breaks_off_is_an_error() {
    let mut stage = with_long_list(",");
    assert!(stage.run(stage.api.reservations()).is_err());
}

#[test]
fn a_long_list_leaves_time_for_other_work_and_does_not_reach_the_next_user() {
    let mut stage = with_long_list("]");
    let result = stage.start(stage.api.reservations());
    stage.advance(5);
    assert_eq!(stage.api.in_flight(), (0, 0), "the node has answered");
    assert!(result.borrow().is_none());
    stage.api.identify(None);
    stage.advance(100);
    assert_eq!(result.take(), Some(Err(ApiError::Cancelled)));
}

#[test]
fn prefetched_departures_are_used_once_and_only_while_they_are_recent() {
    let mut stage = Stage::with_scripts(1, [(0, healthy_with(json(200, r#"[{"id":"v","providerId":"p"}]"#)))], |_| {});
    let api = stage.api;
    stage.run(api.prefetch_vehicles());
    assert_eq!(api.take_prefetched_vehicles().map(|vehicles| vehicles.len()), Some(1));
    assert_eq!(api.take_prefetched_vehicles(), None);
    stage.run(api.prefetch_vehicles());
    stage.advance(31_000);
    assert_eq!(api.take_prefetched_vehicles(), None);
}

/// Regression test: on a slow line the list was loaded twice at the same time.
#[test]
fn departures_that_are_still_being_prefetched_are_not_requested_again_after_the_login() {
    let body = r#"[{"id":"v","providerId":"p"}]"#.into();
    let slow = healthy_with(Reaction::Answer { after_ms: 900, status: 200, header: None, body });
    let mut stage = Stage::with_scripts(1, [(0, slow)], |_| {});
    let api = stage.api;
    stage.start(api.prefetch_vehicles());
    stage.advance(100);
    api.identify(Some(Identity { user_id: "u".into(), role: "USER".into(), token: Some("t".into()) }));
    assert_eq!(stage.run(api.vehicles()).map(|listed| listed.entries.len()), Ok(1));
    assert_eq!(stage.requests().len(), 1);
}

#[test]
fn a_backend_that_reports_no_features_is_asked_nothing_before_the_login() {
    let older: Script = Rc::new(|_| json(200, r#"{"status":"UP"}"#));
    let mut stage = Stage::with_scripts(1, [(0, older)], |_| {});
    stage.run(stage.api.prefetch_vehicles());
    assert_eq!(stage.requests().len(), 0);
}

#[test]
fn departures_are_prefetched_once_and_dropped_when_the_nodes_change() {
    let mut stage = Stage::serving(healthy_with(json(200, "[]")));
    let api = stage.api;

    stage.run(api.prefetch_vehicles());
    stage.run(api.prefetch_vehicles());
    stage.run(api.vehicles_of("p")).expect("a list");
    stage.run(api.vehicles()).expect("a list");
    assert_eq!(stage.take_calls(), ["GET /api/integrated/vehicles", "GET /api/integrated/providers/p/vehicles"]);

    stage.run(api.prefetch_vehicles());
    api.set_nodes(&[NodeUrl::from_normalized(base(0))]);
    stage.run(api.vehicles()).expect("a list");
    assert_eq!(stage.take_calls(), ["GET /api/integrated/vehicles"; 2]);
}

#[test]
fn departures_that_were_prefetched_more_than_thirty_seconds_ago_are_requested_again() {
    for (seconds, requests) in [(29, 1), (31, 2)] {
        let mut stage = Stage::serving(healthy_with(json(200, "[]")));
        stage.run(stage.api.prefetch_vehicles());

        stage.advance(seconds * 1_000);
        stage.run(stage.api.vehicles()).expect("a list");
        assert_eq!(stage.requests().len(), requests, "after {seconds} s");
    }
}

#[test]
fn what_visitors_may_read_is_requested_without_the_token() {
    let mut stage = Stage::serving(healthy_with(json(200, "[]")));
    let api = stage.api;

    stage.run(async move {
        let _ = (api.providers().await, api.vehicles().await, api.free_seats("v").await);
        let _ = (api.vehicles_of("p").await, api.own_vehicle("v").await);
    });
    let has_token: Vec<_> = stage.requests().iter().map(|request| request.header("Authorization").is_some()).collect();
    assert_eq!(has_token[..5], [false, false, false, true, true]);
}

#[test]
fn free_seats_are_counted_only_if_every_seat_can_be_read() {
    let seats = r#"{"id":1,"available":true},{"id":2,"reserved":false},{"id":3,"available":true,"isReserved":true}"#;
    let mut stage = Stage::serving(in_turn([json(200, &format!("[{seats}]")), json(200, &format!("[{seats},{{}}]"))]));

    assert_eq!(stage.run(stage.api.free_seats("v")), Ok(2));
    assert!(matches!(stage.run(stage.api.free_seats("v")), Err(ApiError::Decode { .. })));
}

#[test]
fn a_list_from_a_node_that_lags_is_marked_as_outdated() {
    let mut stage = Stage::serving(in_turn([9, 8].map(|index| json_with(200, "[]", "X-Raft-Index", index))));

    let outdated = [(); 2].map(|()| stage.run(stage.api.reservations()).expect("a list").outdated);
    assert_eq!(outdated, [false, true]);
}
