//! Compares the contract's list of routes with the application's calls and with the documentation. None of them may
//! contain a route that another lacks.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use reference_cluster::ROUTES;
use reference_cluster::performance::config::{WantedSubscriptions, WantedTest};
use reference_cluster::wire::{AccountChange, VehicleDraft};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

/// The expressions with which a call begins in the application's source, and their methods. The path follows.
const CALLS: [(&str, &str); 10] = [
    ("ApiRequest::read(", "GET"),
    ("ApiRequest::write(Method::Post", "POST"),
    ("ApiRequest::write(Method::Put", "PUT"),
    ("ApiRequest::write(Method::Delete", "DELETE"),
    // Helper functions between a call and its request.
    ("self.register(", "POST"),
    ("self.post(", "POST"),
    ("self.ask(", "GET"),
    ("ask_node(self, index, ", "GET"),
    // Health checks use the address of the node.
    ("address::at(base, ", "GET"),
    // Paths of streams and series, which are always requested with GET.
    ("=> \"/api", "GET"),
];

/// Functions of the application that construct a path, and the part that they add.
const VEHICLE_PATH: (&str, &str) = ("vehicle_path(", "/api/integrated/vehicles/{}");
const TESTS: &str = "/api/performance-test/";

/// The route that the application does not call. The stream is for programs that follow a node's assessment, which the
/// application itself requests periodically.
const WITHOUT_A_CALL: (&str, &str) = ("GET", "/api/cluster/view/stream");

const SERVICE: &str = "../../src/api_service";

/// Collects the files of the service, without comments and tests.
fn sources(folder: &Path, found: &mut Vec<(String, String)>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            sources(&path, found);
        } else {
            let text = fs::read_to_string(&path).unwrap();
            let code = text.split("#[cfg(test)]").next().unwrap_or_default();
            let code: Vec<&str> = code.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
            found.push((path.display().to_string(), code.join("\n")));
        }
    }
}

/// Returns the string literals in `code`.
fn literals(code: &str) -> Vec<String> {
    code.split('"').skip(1).step_by(2).map(str::to_owned).collect()
}

/// Returns `code` up to the parenthesis that closes the one open at its beginning.
fn to_closing(code: &str) -> &str {
    let mut depth = 1;
    for (at, letter) in code.char_indices() {
        depth += match letter {
            '(' => 1,
            ')' => -1,
            _ => 0,
        };
        if depth == 0 {
            return &code[..at];
        }
    }
    code
}

/// Removes all ids, query values and parameter names.
fn normal(path: &str) -> String {
    let path = path.split('?').next().unwrap_or_default();
    path.split('/').map(|part| if part.starts_with('{') { "{}" } else { part }).collect::<Vec<_>>().join("/")
}

/// Returns the paths in `code`, which begins after the opening parenthesis of a call.
fn paths(code: &str) -> Vec<String> {
    if let Some((_, rest)) = code.split_once(VEHICLE_PATH.0) {
        return literals(to_closing(rest)).into_iter().map(|end| format!("{}{end}", VEHICLE_PATH.1)).collect();
    }
    let found = literals(code).into_iter();
    found.filter(|text| text.starts_with("/api/") || text.starts_with("/reservations")).collect()
}

/// Returns method and path of every call of the application, with its file.
fn calls() -> BTreeMap<(String, String), String> {
    let mut files = Vec::new();
    sources(Path::new(SERVICE), &mut files);
    let mut calls = BTreeMap::new();
    for (file, code) in files {
        let mut code = code;
        let consts: Vec<(String, String)> = code
            .split("\nconst ")
            .skip(1)
            .filter_map(|rest| {
                let (name, rest) = rest.split_once(": &str = \"")?;
                Some((name.to_owned(), rest.split('"').next()?.to_owned()))
            })
            .collect();
        for (name, value) in consts {
            code = code.replace(&format!("({name})"), &format!("(\"{value}\")"));
            code = code.replace(&format!("({name},"), &format!("(\"{value}\","));
            code = code.replace(&format!(", {name},"), &format!(", \"{value}\","));
        }
        let mut add = |method: &str, path: &str| {
            calls.insert((method.to_owned(), normal(path)), file.clone());
        };
        // Functions are examined separately, because a variable is looked up only within its function.
        for function in code.split("fn ").skip(1) {
            for (head, method) in CALLS {
                for (at, _) in function.match_indices(head) {
                    if head.starts_with("=>") {
                        add(method, &literals(&function[at..])[0]);
                        continue;
                    }
                    let arguments = to_closing(&function[at + head.len()..]);
                    let in_tests = file.ends_with("performance.rs");
                    if in_tests && head.starts_with("self.") {
                        literals(arguments).first().into_iter().for_each(|end| add(method, &format!("{TESTS}{end}")));
                        continue;
                    }
                    let mut found = paths(arguments);
                    let first_is_variable = arguments.trim_start_matches(", ").starts_with("path");
                    if first_is_variable && let Some((_, made)) = function[..at].rsplit_once("let path = ") {
                        found = paths(made.split(";\n").next().unwrap_or_default());
                    }
                    found.iter().for_each(|path| add(method, path));
                }
            }
        }
    }
    calls
}

#[test]
fn every_route_of_the_contract_has_a_call_in_the_application_and_every_call_a_route() {
    let routes: BTreeSet<(String, String)> =
        ROUTES.iter().map(|(method, path)| ((*method).to_owned(), normal(path))).collect();
    let calls = calls();
    let called: BTreeSet<_> = calls.keys().cloned().collect();
    let missing: Vec<_> = routes.difference(&called).map(|(method, path)| (method.as_str(), path.as_str())).collect();
    assert_eq!(missing, [WITHOUT_A_CALL], "routes that the application does not call");
    let unknown: Vec<_> = calls.iter().filter(|(call, _)| !routes.contains(*call)).collect();
    assert!(unknown.is_empty(), "calls that the contract does not know: {unknown:#?}");
}

#[test]
fn every_path_in_the_source_is_in_the_contract() {
    let known: Vec<String> = ROUTES.iter().map(|(_, path)| normal(path)).collect();
    let mut files = Vec::new();
    sources(Path::new(SERVICE), &mut files);
    for (file, code) in files {
        let all = literals(&code).into_iter();
        for path in all.filter(|text| text.starts_with("/api/") || text.starts_with("/reservations")) {
            let path = normal(&path);
            assert!(known.iter().any(|route| route.starts_with(&path)), "{file} names {path}");
        }
    }
}

fn documentation() -> String {
    let page = Path::new("../../docs/api.md");
    fs::read_to_string(page).expect("the page exists")
}

/// Parses a body without the fields marked by `?` in `fields`, and one in which they are `null`.
fn assert_optional<T: DeserializeOwned>(fields: &[&str]) {
    let value = |name: &str| match name {
        "id" | "name" | "providerId" => json!("x"),
        "published" => json!(true),
        _ => json!(1),
    };
    let required = fields.iter().filter(|name| !name.ends_with('?')).map(|name| ((*name).to_owned(), value(name)));
    let required: Map<String, Value> = required.collect();
    let optional = fields.iter().filter_map(|name| name.strip_suffix('?'));
    let nulls: Vec<_> = optional.map(|name| (name.to_owned(), Value::Null)).collect();
    assert!(!nulls.is_empty(), "{fields:?}");
    let with_nulls: Map<String, Value> = required.clone().into_iter().chain(nulls).collect();
    for body in [required, with_nulls] {
        let parsed = serde_json::from_value::<T>(Value::Object(body.clone()));
        assert!(parsed.is_ok(), "{:?}: {body:?}", parsed.err());
    }
}

#[test]
fn what_the_documentation_marks_as_optional_may_be_missing_or_null_in_requests() {
    let page = documentation();
    // Returns the fields between braces after `start`.
    let fields = |start: &str| -> Vec<&str> {
        let (_, rest) = page.split_once(start).unwrap_or_else(|| panic!("`{start}` is not documented"));
        rest.split('}').next().unwrap().split(", ").collect()
    };
    assert_optional::<VehicleDraft>(&fields("`Vehicle {"));
    assert_optional::<AccountChange>(&fields("`PUT /api/auth/account` | `{"));
    assert_optional::<WantedSubscriptions>(&fields("`POST /api/performance-test/subscriptions/start` | `{"));
    let (_, table) = page.split_once("| field | range | meaning |").unwrap();
    let rows = table.lines().skip(2).take_while(|line| line.starts_with('|'));
    let configuration: Vec<&str> =
        rows.flat_map(|row| row.split('|').nth(1).unwrap().split('`').skip(1).step_by(2)).collect();
    assert_optional::<WantedTest>(&configuration);
}

#[test]
fn the_documentation_lists_exactly_the_routes_of_the_contract() {
    let page = documentation();
    let route = |text: &str| {
        let (method, path) = text.split_once(' ')?;
        let is_route = ["GET", "POST", "PUT", "DELETE"].contains(&method) && path.starts_with('/');
        is_route.then(|| (method.to_owned(), path.to_owned()))
    };
    // Every second part stands between backquotes.
    let documented: BTreeSet<_> =
        page.lines().flat_map(|line| line.split('`').skip(1).step_by(2)).filter_map(route).collect();
    let routes: BTreeSet<_> = ROUTES.iter().map(|(method, path)| ((*method).to_owned(), (*path).to_owned())).collect();
    assert_eq!(documented, routes);
}
