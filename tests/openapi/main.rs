//! Holds the application's calls, the fixtures and the examples to `docs/openapi.yaml`.

#![allow(clippy::expect_used, reason = "tests fail by panicking")]

mod calls;
mod document;
mod schemas;
#[allow(dead_code)]
#[path = "../service/scripted.rs"]
mod scripted;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use schemas::Contract;
use serde_json::Value;

/// Each file of `tests/fixtures` with the operation whose responses it contains.
const FIXTURES: [(&str, &str, &str); 14] = [
    ("admin_stats", "GET", "/api/admin/stats"),
    ("cluster_view", "GET", "/api/cluster/view"),
    ("dashboard_metrics", "GET", "/api/metrics/dashboard"),
    ("login", "POST", "/api/auth/login"),
    ("providers", "GET", "/api/integrated/providers"),
    ("raft_metrics", "GET", "/api/metrics/raft/current"),
    ("registration", "POST", "/api/auth/register/user"),
    ("reservation", "POST", "/reservations/"),
    ("reservation_metrics", "GET", "/api/metrics/reservations/current"),
    ("reservations", "GET", "/reservations/"),
    ("seats", "GET", "/api/integrated/vehicles/{id}/seats"),
    ("top_providers", "GET", "/api/admin/charts/top-providers"),
    ("vehicle", "GET", "/api/integrated/vehicles/{id}"),
    ("vehicles", "GET", "/api/integrated/vehicles"),
];

/// The fixtures whose `older` body the application reads although the contract does not allow it: a role in lower case,
/// and a number in quotes.
const TOLERATED: [&str; 2] = ["cluster_view", "login"];

fn fixture(name: &str) -> Value {
    let text = fs::read_to_string(format!("tests/fixtures/{name}.json")).expect(name);
    serde_json::from_str(&text).expect(name)
}

#[test]
fn the_contract_allows_the_bodies_that_the_application_accepts_and_none_that_it_rejects() {
    let contract = Contract::read();
    for (name, method, path) in FIXTURES {
        let (bodies, validate) = (fixture(name), |body| contract.validate_response(method, path, body));
        assert_eq!(validate(&bodies["newer"]), Ok(()), "{name}");
        let older = validate(&bodies["older"]);
        assert_eq!(older.is_err(), TOLERATED.contains(&name), "{name}: {older:?}");
        for wrong in bodies["wrong"].as_array().expect("invalid bodies") {
            assert!(validate(&wrong["body"]).is_err(), "{name}: {wrong}");
        }
    }
    for (name, path) in [
        ("metrics/chart-data", "/api/metrics/raft/chart-data"),
        ("performance/current-results", "/api/performance-test/current-results"),
        ("performance/current-results-bookings", "/api/performance-test/current-results"),
        ("performance/status", "/api/performance-test/status"),
    ] {
        assert_eq!(contract.validate_response("GET", path, &fixture(name)), Ok(()), "{name}");
    }
}

#[test]
fn every_fixture_belongs_to_an_operation() {
    let files = fs::read_dir(Path::new("tests/fixtures")).expect("the fixtures").flatten();
    let names = files.filter_map(|file| Some(file.file_name().to_str()?.strip_suffix(".json")?.to_owned()));
    assert_eq!(names.collect::<BTreeSet<_>>(), FIXTURES.map(|(name, ..)| name.to_owned()).into());
}

#[test]
fn every_example_satisfies_its_schema() {
    let contract = Contract::read();
    let mut examples = 0;
    for (name, schema) in contract.document["components"]["schemas"].as_object().expect("schemas") {
        for example in schema["examples"].as_array().into_iter().flatten() {
            assert_eq!(contract.validate(&format!("/components/schemas/{name}"), example), Ok(()), "{name}");
            examples += 1;
        }
    }
    assert!(examples > 30, "only {examples} examples");
}
