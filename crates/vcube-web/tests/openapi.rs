//! Holds the calls that reach a node to `docs/openapi.yaml`.
#![allow(clippy::expect_used, reason = "tests fail by panicking")]

#[path = "../../../tests/openapi/document.rs"]
mod document;

use std::collections::BTreeSet;

#[test]
fn exactly_the_operations_of_the_contract_are_passed_on() {
    let listed = vcube_web::contract::ROUTES.iter().map(|(method, path)| ((*method).to_owned(), (*path).to_owned()));
    let with_ids =
        |(method, path): (String, String)| (method, path.replace("{userId}", "{id}").replace("{nodeId}", "{id}"));
    assert_eq!(listed.collect::<BTreeSet<_>>(), document::operations().into_iter().map(with_ids).collect());
}
