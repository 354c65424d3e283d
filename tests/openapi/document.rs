//! Reads `docs/openapi.yaml`. The tests of the application, of the reference cluster and of `vcube-web` share this file.

use std::collections::BTreeSet;

use serde_json::Value;

const METHODS: [&str; 4] = ["GET", "POST", "PUT", "DELETE"];

pub fn document() -> Value {
    yaml_serde::from_str(include_str!("../../docs/openapi.yaml")).expect("the contract is YAML")
}

/// Returns method and path of every operation.
pub fn operations() -> BTreeSet<(String, String)> {
    let document = document();
    let paths = document["paths"].as_object().expect("the paths of the contract");
    let of_path = |(path, item): (&String, &Value)| -> Vec<(String, String)> {
        let methods = METHODS.into_iter().filter(|method| item[method.to_lowercase()].is_object());
        methods.map(|method| (method.to_owned(), path.clone())).collect()
    };
    paths.iter().flat_map(of_path).collect()
}
