//! Tests that a list is transferred again only as far as it has changed.

use failover_client::http::{Request, TransportError};

use crate::BOOKED;
use crate::Stage;
use crate::scripted::{Reaction, healthy, in_turn, json, json_with};

fn node(answer: impl Fn(&Request) -> Reaction + 'static) -> Stage {
    Stage::serving(healthy(answer))
}

fn is_conditional(request: &Request) -> bool {
    request.header("If-None-Match") == Some("\"1\"")
}

fn tagged_list(entries: usize) -> Reaction {
    json_with(200, &format!("[{}]", vec![BOOKED; entries].join(",")), "ETag", "\"1\"")
}

/// Reads the reservations. Returns their number, and which of the requests for it were conditional.
fn read(stage: &mut Stage) -> (usize, Vec<bool>) {
    stage.log.requests.take();
    let entries = stage.run(stage.api.reservations()).expect("a list").entries.len();
    (entries, stage.requests().iter().map(is_conditional).collect())
}

#[test]
fn an_unchanged_list_comes_from_memory_until_the_session_ends() {
    let mut stage = node(|request| if is_conditional(request) { json(304, "") } else { tagged_list(2_000) });
    assert_eq!(read(&mut stage), (2_000, vec![false]));
    assert_eq!([read(&mut stage), read(&mut stage)], [(2_000, vec![true]), (2_000, vec![true])]);
    stage.api.identify(None);
    stage.sign_in("USER");
    assert_eq!(read(&mut stage), (2_000, vec![false]));
}

#[test]
fn a_short_list_of_another_origin_is_not_worth_a_preflight() {
    let mut stage = node(|_| tagged_list(3));
    assert_eq!([read(&mut stage), read(&mut stage)], [(3, vec![false]), (3, vec![false])]);
}

#[test]
fn a_node_whose_preflight_refuses_the_condition_is_asked_without_and_is_not_blamed() {
    let refused = Reaction::Fail { after_ms: 1, error: TransportError::Network };
    let mut stage = node(move |request| if is_conditional(request) { refused.clone() } else { tagged_list(2_000) });
    read(&mut stage);
    let events = stage.api.journal_length();
    assert_eq!([read(&mut stage), read(&mut stage)], [(2_000, vec![true, false]), (2_000, vec![false])]);
    assert_eq!(stage.api.journal_length(), events);
}

fn vehicle(id: &str, name: &str) -> String {
    format!(r#"{{"id":"{id}","name":"{name}","providerId":"p","freeSeats":4}}"#)
}

fn at_index(index: u64, body: String) -> Reaction {
    json_with(200, &body, "X-Raft-Index", index)
}

/// Reads the vehicles. Returns their names, and the queries of the requests for them.
fn names(stage: &mut Stage) -> (String, String) {
    stage.log.requests.take();
    let listed = stage.run(stage.api.vehicles_of("p")).expect("a list");
    let query = |request: &Request| request.url().split_once('?').map_or("whole", |(_, query)| query).to_owned();
    let names: Vec<String> = listed.entries.into_iter().map(|vehicle| vehicle.name).collect();
    (names.join(" "), stage.requests().iter().map(query).collect::<Vec<_>>().join(" "))
}

#[test]
fn a_list_of_vehicles_takes_over_changes_and_is_loaded_again_when_one_has_left_it() {
    let mut stage = node(|request| match request.url().split_once("?changedSince=") {
        None => at_index(5, format!("[{},{}]", vehicle("1", "a"), vehicle("2", "b"))),
        Some((_, "5")) => {
            at_index(7, format!(r#"{{"changed":[{},{}],"count":3}}"#, vehicle("3", "c"), vehicle("1", "A")))
        }
        Some(_) => at_index(8, r#"{"changed":[],"count":2}"#.to_owned()),
    });
    assert_eq!(names(&mut stage), ("a b".into(), "whole".into()));
    assert_eq!(names(&mut stage), ("A b c".into(), "changedSince=5".into()));
    assert_eq!(names(&mut stage), ("a b".into(), "changedSince=7 whole".into()));
    stage.sign_in("USER");
    assert_eq!(names(&mut stage).1, "whole", "another session knows nothing of the list");
}

#[test]
fn a_list_without_free_seats_or_with_an_unreadable_entry_is_always_loaded_whole() {
    for other in [r#"{"id":"2","name":"b","providerId":"p"}"#, r#"{"id":true}"#] {
        let mut stage = node(move |_| at_index(5, format!("[{},{other}]", vehicle("1", "a"))));
        names(&mut stage);
        assert_eq!(names(&mut stage).1, "whole", "{other}");
    }
}

fn unchanged_list() -> Stage {
    node(|request| match request.url().contains("changedSince") {
        true => at_index(5, r#"{"changed":[],"count":1}"#.to_owned()),
        false => at_index(5, format!("[{}]", vehicle("1", "a"))),
    })
}

fn query_after(stage: &mut Stage, seconds: u64) -> String {
    stage.advance(seconds * 1_000);
    names(stage).1
}

#[test]
fn a_list_is_loaded_whole_after_a_minute_without_a_confirmation() {
    let mut stage = unchanged_list();

    let queries = [0, 59, 59, 60].map(|seconds| query_after(&mut stage, seconds));
    assert_eq!(queries, ["whole", "changedSince=5", "changedSince=5", "whole"]);
}

#[test]
fn a_list_that_keeps_changing_is_loaded_whole_every_ten_minutes() {
    let mut stage = node(|request| match request.url().contains("changedSince") {
        true => at_index(5, format!(r#"{{"changed":[{}],"count":1}}"#, vehicle("1", "A"))),
        false => at_index(5, format!("[{}]", vehicle("1", "a"))),
    });
    names(&mut stage);

    let first_whole = (1..=20).find(|_| query_after(&mut stage, 50) == "whole");
    assert_eq!(first_whole, Some(12));
}

#[test]
fn the_changes_of_a_log_that_has_gone_back_are_not_applied() {
    let whole = |index, name| at_index(index, format!("[{}]", vehicle("1", name)));
    let no_change = at_index(3, r#"{"changed":[],"count":1}"#.to_owned());
    let mut stage = Stage::serving(in_turn([whole(5, "new"), no_change, whole(3, "old")]));

    names(&mut stage);
    assert_eq!(names(&mut stage), ("old".into(), "changedSince=5 whole".into()));
}

#[test]
fn each_list_of_vehicles_is_remembered_by_itself() {
    let mut stage = unchanged_list();
    let api = stage.api;

    for call in [api.vehicles_of("p"), api.vehicles(), api.vehicles_of("p")] {
        stage.run(call).expect("a list");
    }
    let expected = [
        "GET /api/integrated/providers/p/vehicles",
        "GET /api/integrated/vehicles",
        "GET /api/integrated/providers/p/vehicles?changedSince=5",
    ];
    assert_eq!(stage.take_calls(), expected);
}
