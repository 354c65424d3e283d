//! Tests that a list is transferred again only as far as it has changed.

use std::rc::Rc;

use failover_client::http::{Request, TransportError};
use vcube_raft_frontend::api_service::Identity;

use crate::BOOKED;
use crate::Stage;
use crate::scripted::{HEALTH, Reaction, json, json_with};

fn node(answer: impl Fn(&Request) -> Reaction + 'static) -> Stage {
    let script =
        move |request: &Request| if request.url().ends_with("/health") { json(200, HEALTH) } else { answer(request) };
    let stage = Stage::with_scripts(1, [(0, Rc::new(script) as _)], |_| {});
    sign_in(&stage);
    stage
}

fn sign_in(stage: &Stage) {
    stage.api.identify(Some(Identity { user_id: "u".into(), role: "PROVIDER".into(), token: Some("t".into()) }));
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
    sign_in(&stage);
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
    sign_in(&stage);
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
