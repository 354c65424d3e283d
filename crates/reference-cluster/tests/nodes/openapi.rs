//! Holds the nodes to `docs/openapi.yaml`.

#[path = "../../../../tests/openapi/document.rs"]
mod document;

use std::collections::BTreeSet;
use std::process::Command;

use reference_cluster::performance::config::{WantedSubscriptions, WantedTest};
use reference_cluster::wire::{AccountChange, VehicleDraft};
use reference_cluster::{Cluster, EventStream, ROUTES};
use reqwest::Method;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::support::{cluster, login, steady_cluster};
use document::{document, operations};

#[test]
fn the_list_of_routes_is_that_of_the_contract() {
    let routes: BTreeSet<_> = ROUTES.iter().map(|(method, path)| ((*method).to_owned(), (*path).to_owned())).collect();
    assert_eq!(routes, operations());
}

#[tokio::test]
async fn every_operation_is_served_and_no_other_method_of_its_path() {
    let cluster = cluster().await;
    let nobody = cluster.client(0).unwrap();
    let operations = operations();
    for path in operations.iter().map(|(_, path)| path).collect::<BTreeSet<_>>() {
        let id = if path.contains("/providers/") { "provider" } else { "v-mtl-qc" };
        let asked = path.replace("{id}", id).replace("{userId}", "user").replace("{nodeId}", "0");
        for method in [Method::GET, Method::POST, Method::PUT, Method::DELETE] {
            let is_operation = operations.contains(&(method.to_string(), path.clone()));
            if is_operation && path.ends_with("/stream") {
                EventStream::open(&nobody, path, None).await.unwrap();
                continue;
            }
            let answer = nobody.send(nobody.request(method.clone(), &asked)).await.unwrap();
            let expected: &[u16] = if is_operation { &[200, 400, 401] } else { &[405] };
            assert!(expected.contains(&answer.status), "{method} {path}: {} {}", answer.status, answer.text);
        }
    }
}

/// Parses the example of a schema without its optional fields, and with all of them `null`.
fn assert_optional<T: DeserializeOwned>(schema: &Value) {
    let is_required = |name: &str| schema["required"].as_array().is_some_and(|names| names.contains(&name.into()));
    let (required, optional): (Vec<_>, Vec<_>) =
        schema["properties"].as_object().unwrap().keys().cloned().partition(|name| is_required(name));
    assert!(!optional.is_empty(), "{schema}");
    let required: Map<_, _> =
        required.into_iter().map(|name| (name.clone(), schema["examples"][0][name].clone())).collect();
    let with_nulls = required.clone().into_iter().chain(optional.into_iter().map(|name| (name, Value::Null))).collect();
    for body in [required, with_nulls] {
        let parsed = serde_json::from_value::<T>(Value::Object(body.clone()));
        assert!(parsed.is_ok(), "{:?}: {body:?}", parsed.err());
    }
}

#[test]
fn what_the_contract_does_not_require_may_be_missing_or_null_in_requests() {
    let schemas = &document()["components"]["schemas"];
    assert_optional::<VehicleDraft>(&schemas["VehicleFields"]);
    assert_optional::<AccountChange>(&schemas["AccountChange"]);
    assert_optional::<WantedSubscriptions>(&schemas["Subscriptions"]);
    assert_optional::<WantedTest>(&schemas["TestConfiguration"]);
}

/// Runs Schemathesis as `account` on the operations that have one of the `tags`.
async fn assert_conforms(cluster: &Cluster, account: &str, tags: &[&str], phases: &str) {
    let root = std::path::Path::new("../..").canonicalize().unwrap();
    // Schemathesis reads its configuration from the working folder, and writes there.
    let folder = tempfile::tempdir().unwrap();
    for name in ["schemathesis.toml", "hooks.py"] {
        std::fs::copy(root.join("tests/openapi").join(name), folder.path().join(name)).unwrap();
    }

    let token = login(cluster, 0, account).await.token.unwrap();
    let mut command = Command::new("schemathesis");
    command.arg("run").arg(root.join("docs/openapi.yaml")).args(["--url", &cluster.url(0)]);
    command.args(tags.iter().flat_map(|tag| ["--include-tag", tag])).args(["--phases", phases]);
    let status = command.env("VCUBE_TOKEN", token).current_dir(&folder).status().expect("schemathesis is on PATH");
    assert!(status.success(), "as {account}: see the report above");
}

#[tokio::test]
#[ignore = "takes minutes and needs Schemathesis: `cargo xtask test --long` runs it"]
async fn requests_generated_from_the_contract_are_answered_as_it_says() {
    let cluster = steady_cluster(1).await;
    for (account, tags) in [
        ("user", &["accounts", "reservations"][..]),
        ("provider", &["vehicles", "reservations"]),
        ("admin", &["reservations", "cluster", "measurements", "administration"]),
    ] {
        assert_conforms(&cluster, account, tags, "examples,coverage,fuzzing,stateful").await;
    }
}

/// This one runs alone: it starts the highest load, under which a node on a busy machine answers writes with 504.
#[tokio::test]
#[ignore = "takes a minute and needs Schemathesis: `cargo xtask test --long` runs it"]
async fn performance_tests_generated_from_the_contract_are_answered_as_it_says() {
    let cluster = steady_cluster(1).await;
    // Sequences of requests ("stateful") need operations with links, and these have none.
    assert_conforms(&cluster, "admin", &["performance tests"], "examples,coverage,fuzzing").await;
}
