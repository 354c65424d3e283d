//! Finds the keys that occur more than once in a JSON object. Parsers keep the last value without a word.

use std::collections::BTreeSet;
use std::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, IgnoredAny, MapAccess, Visitor};

/// A JSON value, reduced to its keys.
#[derive(Deserialize)]
#[serde(untagged)]
enum Shape {
    Object(#[serde(deserialize_with = "all_entries")] Vec<(String, Shape)>),
    List(Vec<Shape>),
    Scalar(IgnoredAny),
}

/// Returns the path of each such key at any depth, such as `demoAccounts[0].email`.
pub(super) fn duplicate_keys(json: &str) -> serde_json::Result<BTreeSet<String>> {
    let mut found = BTreeSet::new();
    collect(&serde_json::from_str(json)?, "", &mut found);
    Ok(found)
}

fn collect(shape: &Shape, path: &str, found: &mut BTreeSet<String>) {
    match shape {
        Shape::Object(entries) => {
            let mut seen = BTreeSet::new();
            for (key, value) in entries {
                let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
                collect(value, &path, found);

                let is_first = seen.insert(key);
                if !is_first {
                    found.insert(path);
                }
            }
        }
        Shape::List(values) => {
            for (index, value) in values.iter().enumerate() {
                collect(value, &format!("{path}[{index}]"), found);
            }
        }
        Shape::Scalar(_) => {}
    }
}

fn all_entries<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<(String, Shape)>, D::Error> {
    deserializer.deserialize_map(AllEntries)
}

struct AllEntries;

impl<'de> Visitor<'de> for AllEntries {
    type Value = Vec<(String, Shape)>;

    fn expecting(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Self::Value, A::Error> {
        let mut entries = Vec::new();
        while let Some(entry) = object.next_entry()? {
            entries.push(entry);
        }
        Ok(entries)
    }
}
