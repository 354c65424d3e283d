//! Decodes JSON into the types of the contract, with errors that name the field.

use std::fmt;

use serde::de::DeserializeOwned;
use serde_json::Value;

use super::lenient::{self, Lenient};

/// Maximum length of a reason in characters. It may quote what a node sent.
const MAX_REASON_CHARS: usize = 200;

/// Why JSON does not have the expected form, and where.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DecodeError {
    /// For example `[2].departureTime`; empty when the whole value is meant.
    pub path: String,
    /// What was found, and what was expected.
    pub why: String,
}

impl DecodeError {
    /// Prefixes the path with `outer`, which is an index such as `[2]` or the name of a field.
    pub fn within(self, outer: &str) -> Self {
        let separator = if self.path.is_empty() || self.path.starts_with('[') { "" } else { "." };
        Self { path: format!("{outer}{separator}{}", self.path), ..self }
    }
}

impl fmt::Display for DecodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.path.is_empty() { f.write_str(&self.why) } else { write!(f, "field `{}`: {}", self.path, self.why) }
    }
}

impl std::error::Error for DecodeError {}

/// Decodes a `T` with the tolerance of [`Lenient`].
///
/// # Errors
/// Returns the field that does not match `T`, and why.
pub fn from_value<T: DeserializeOwned>(value: &Value) -> Result<T, DecodeError> {
    serde_path_to_error::deserialize(Lenient(value)).map_err(|error| {
        let path = error.path().to_string();
        let why = error.into_inner().to_string().chars().take(MAX_REASON_CHARS).collect();
        DecodeError { path: if path == "." { String::new() } else { path }, why }
    })
}

/// Decodes a `T` from text, such as the data of an event or a value from the browser's storage.
///
/// # Errors
/// Returns an error when `text` is not JSON or does not match `T`.
pub fn from_text<T: DeserializeOwned>(text: &str) -> Result<T, DecodeError> {
    match lenient::parse(text) {
        Ok(value) => from_value(&value),
        Err(error) => Err(DecodeError { path: String::new(), why: format!("not JSON: {error}") }),
    }
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;
    use serde_json::json;

    use super::*;

    #[derive(Debug, Deserialize, PartialEq)]
    #[serde(rename_all = "camelCase")]
    struct Thing {
        thing_id: u64,
        price: Option<f64>,
        part: Option<Box<Self>>,
    }

    #[test]
    fn from_value_ignores_unknown_fields() {
        let value = json!([{ "thingId": 7, "price": 12.5, "unknown": { "x": [null] }, "part": { "thingId": 8, "price": null } }]);
        let part = Some(Box::new(Thing { thing_id: 8, price: None, part: None }));
        assert_eq!(from_value(&value), Ok(vec![Thing { thing_id: 7, price: Some(12.5), part }]));
    }

    #[test]
    fn a_decode_error_names_the_field_and_the_reason() {
        let why =
            |value: Value| from_value::<Vec<Thing>>(&value).err().map(|error| error.to_string()).unwrap_or_default();
        assert_eq!(why(json!({})), "{…}, where a list was expected");
        assert_eq!(why(json!([7])), "field `[0]`: 7, where an object was expected");
        assert_eq!(why(json!([{ "thingId": 1 }, []])), "field `[1]`: […], where an object was expected");
        let wrong = why(json!([{ "thingId": "seven" }]));
        assert!(wrong.starts_with("field `[0].thingId`: ") && wrong.contains("seven"), "{wrong}");
        let inner = why(json!([{ "thingId": 1 }, { "thingId": 1, "part": { "thingId": 1.5 } }]));
        assert!(inner.starts_with("field `[1].part.thingId`: ") && inner.contains("1.5"), "{inner}");
        assert_eq!(why(json!([{ "thingId": 1, "part": {} }])), "field `[0].part`: missing field `thingId`");
    }

    #[test]
    fn a_syntax_error_names_its_position() {
        let error = from_text::<Thing>("{\"thingId\":").err().map(|error| error.to_string()).unwrap_or_default();
        assert!(error.contains("line 1 column 11"), "{error}");
    }

    #[test]
    fn the_reason_of_a_decode_error_is_truncated() {
        let error = from_value::<Thing>(&json!({ "thingId": "x".repeat(1_000_000) })).err().unwrap_or_default();
        assert_eq!((error.path.as_str(), error.why.chars().count()), ("thingId", MAX_REASON_CHARS));
    }

    #[test]
    fn of_two_fields_with_one_name_the_last_counts() {
        let thing = from_text::<Thing>(r#"{"thingId":1,"thingId":2}"#).map(|thing| thing.thing_id);
        assert_eq!(thing, Ok(2));
    }
}
