//! The names of the fields. Browsers read all of them, so all are public, and a server publishes nothing else.

use std::fmt;

use serde_json::{Map, Value};

/// Every field of `config.json`.
pub const FIELDS: &[&str] = &[
    "nodes",
    "nodeNames",
    "gateways",
    "maintenance",
    "requestTimeoutMs",
    "healthCheckIntervalMs",
    "monitorRefreshMs",
    "order",
    "legacyIdentityHeaders",
    "idempotencyKeys",
    "serviceWorker",
    "headers",
    "currency",
    "timeZone",
    "bookingTerms",
    "contact",
    "demoAccounts",
];

/// A field that no page reads. Its value is not kept, because it may be a secret.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnknownField {
    pub name: String,
    /// The field that differs from it only in case, in `_` and `-`, or in a final `s`.
    pub meant: Option<&'static str>,
}

/// Returns the fields of `file` that are not among the [`FIELDS`].
pub fn unknown_fields(file: &Map<String, Value>) -> Vec<UnknownField> {
    let stem = |name: &str| name.to_lowercase().replace(['_', '-', ' '], "").trim_end_matches('s').to_owned();
    let unknown = file.keys().filter(|name| !FIELDS.contains(&name.as_str()));
    let described = |name: &String| UnknownField {
        name: name.clone(),
        meant: FIELDS.iter().copied().find(|field| stem(field) == stem(name)),
    };
    unknown.map(described).collect()
}

impl fmt::Display for UnknownField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "“{}” is not a field of the configuration", self.name)?;
        match self.meant {
            Some(meant) => write!(f, ": write “{meant}”."),
            None => f.write_str("."),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{Environment, Site, read};

    #[test]
    fn a_misspelt_field_is_named_with_the_right_one_and_without_its_value() {
        let file =
            json!({ "Headers": { "X-Api-Key": "secret" }, "gateway": [], "nodes": [], "time_zone": "UTC", "x": 1 });
        let found = unknown_fields(file.as_object().unwrap());
        let meant: Vec<_> = found.iter().map(|field| field.meant).collect();
        assert_eq!(meant, [Some("headers"), Some("gateways"), Some("timeZone"), None]);
        assert_eq!(found[0].to_string(), "“Headers” is not a field of the configuration: write “headers”.");
    }

    #[test]
    fn every_field_of_the_list_is_read() {
        let value = json!([{ "role": "USER", "email": "u@vcube.test", "password": "p" }]);
        for field in FIELDS {
            let text = json!({ *field: value }).to_string();
            assert_ne!(read(&text, Environment::native(true)), Ok(Site::default()), "{field}");
        }
    }
}
