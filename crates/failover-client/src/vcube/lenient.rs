//! Tolerant deserialisation in one place: different notations for the same value are treated alike.
//!
//! | received | interpreted as |
//! |---|---|
//! | `"12.50"` where a number is expected | the number |
//! | `42.0`, `1.2E2` where a whole number is expected | the whole number |
//! | `7` where a string is expected (an id, a label, a phone number) | the string `"7"` |
//! | `null` where a list is expected | an empty list |
//! | `null` where a boolean is expected | `false` |
//! | `"true"` where a boolean is expected | `true` |
//! | `"NaN"` for an optional value | a missing value |
//!
//! Everything else is an error of serde, which states what was found and what was expected.
//!
//! [`parse`] reads the JSON itself, also if a text in it ends in half an emoji.

use std::iter;

use serde::Deserialize;
use serde::de::value::{MapDeserializer, SeqDeserializer};
use serde::de::{DeserializeOwned, Deserializer, Error as _, IntoDeserializer, Visitor};
use serde_json::{Error, Number, Value};

/// Parses JSON. Half a character in a text becomes U+FFFD: a backend that cuts a name after a number of UTF-16 units
/// may cut an emoji in two, and writes `\ud83d`. `serde_json` would reject the whole list for it.
///
/// # Errors
/// Returns an error for a text that is not JSON.
pub fn parse(text: &str) -> Result<Value, Error> {
    let error = match serde_json::from_str(text) {
        Ok(value) => return Ok(value),
        Err(error) => error,
    };

    match replace_lone_surrogates(text) {
        Some(repaired) => serde_json::from_str(&repaired),
        None => Err(error),
    }
}

/// Replaces every escaped surrogate that belongs to no pair; `None` if there is none.
fn replace_lone_surrogates(text: &str) -> Option<String> {
    let mut repaired = String::new();
    let mut copied_to = 0;
    let mut at = 0;

    while let Some(next_backslash) = text[at..].find('\\') {
        at += next_backslash;
        match (surrogate_at(text, at), surrogate_at(text, at + ESCAPE_LEN)) {
            // Any other escaped character is skipped, because it may be a backslash.
            (None, _) => at += 1 + text[at + 1..].chars().next().map_or(0, char::len_utf8),
            (Some(0xd800..0xdc00), Some(0xdc00..)) => at += 2 * ESCAPE_LEN,
            (Some(_), _) => {
                repaired.push_str(&text[copied_to..at]);
                repaired.push_str("\\ufffd");
                at += ESCAPE_LEN;
                copied_to = at;
            }
        }
    }

    if copied_to == 0 { None } else { Some(repaired + &text[copied_to..]) }
}

/// The length of an escape such as `\ud83d`.
const ESCAPE_LEN: usize = 6;

/// Returns the UTF-16 surrogate whose escape begins at byte `at`, if there is one.
fn surrogate_at(text: &str, at: usize) -> Option<u16> {
    let digits = text.get(at..at + ESCAPE_LEN)?.strip_prefix("\\u")?;
    let unit = u16::from_str_radix(digits, 16).ok()?;
    if (0xd800..0xe000).contains(&unit) { Some(unit) } else { None }
}

/// The limit up to which a float represents every integer exactly.
const MAX_EXACT_INTEGER: f64 = 9_007_199_254_740_992.0;

/// A deserializer for parsed JSON that applies the table in this module's documentation.
#[derive(Clone, Copy, Debug)]
pub struct Lenient<'a>(pub &'a Value);

/// Returns `value` as a number, also if it is a text that contains one.
fn number(value: &Value) -> Option<Number> {
    match value {
        Value::Number(number) => Some(number.clone()),
        Value::String(text) => serde_json::from_str(text.trim()).ok(),
        _ => None,
    }
}

/// Converts a float without a fractional part to an integer.
fn to_integer(number: Number) -> Number {
    let Some(float) = number.as_f64() else { return number };
    let is_whole_float = number.is_f64() && float.fract() == 0.0 && float.abs() <= MAX_EXACT_INTEGER;
    if !is_whole_float {
        return number;
    }

    if float < 0.0 { Number::from(float as i64) } else { Number::from(float as u64) }
}

impl<'de> Lenient<'de> {
    fn visit_number<V: Visitor<'de>>(self, visitor: V, read: fn(Number) -> Number) -> Result<V::Value, Error> {
        match number(self.0).map(read) {
            Some(number) => number.deserialize_any(visitor),
            None => self.deserialize_any(visitor),
        }
    }

    fn visit_text<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Number(number) => visitor.visit_string(to_integer(number.clone()).to_string()),
            _ => self.deserialize_any(visitor),
        }
    }
}

macro_rules! numbers {
    ($read:expr => $($method:ident)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            self.visit_number(visitor, $read)
        })*
    };
}

macro_rules! texts {
    ($($method:ident)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            self.visit_text(visitor)
        })*
    };
}

impl<'de> Deserializer<'de> for Lenient<'de> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Array(entries) => visitor.visit_seq(SeqDeserializer::new(entries.iter().map(Lenient))),
            Value::Object(fields) => {
                let fields = fields.iter().map(|(name, value)| (name.as_str(), Lenient(value)));
                visitor.visit_map(MapDeserializer::new(fields))
            }
            scalar => scalar.deserialize_any(visitor),
        }
    }

    numbers! { to_integer => deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128 }
    numbers! { to_integer => deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128 }
    numbers! { |number| number => deserialize_f32 deserialize_f64 }
    texts! { deserialize_char deserialize_str deserialize_string deserialize_identifier }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Null => visitor.visit_bool(false),
            Value::String(text) if text.trim().eq_ignore_ascii_case("true") => visitor.visit_bool(true),
            Value::String(text) if text.trim().eq_ignore_ascii_case("false") => visitor.visit_bool(false),
            _ => self.deserialize_any(visitor),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        // Java formats a rate without any events in this way.
        let is_missing = self.0.is_null() || self.0 == "NaN";
        if is_missing { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Null => visitor.visit_seq(SeqDeserializer::new(iter::empty::<Self>())),
            Value::Array(_) => self.deserialize_any(visitor),
            other => Err(unexpected(other, "a list")),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Object(fields) = self.0 else { return self.deserialize_any(visitor) };
        visitor.visit_map(MapDeserializer::new(fields.iter().map(|(name, value)| (Key(name), Lenient(value)))))
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        match self.0 {
            Value::Object(_) => self.deserialize_any(visitor),
            // The implementation that serde derives for a struct would also accept a list of its fields.
            other => Err(unexpected(other, "an object")),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.0.deserialize_enum(name, variants, visitor)
    }

    serde::forward_to_deserialize_any! { bytes byte_buf unit unit_struct tuple tuple_struct ignored_any }
}

/// The key of a map. JSON writes even a number as a text there.
struct Key<'a>(&'a str);

impl<'de> Key<'de> {
    fn visit_number<V: Visitor<'de>>(self, visitor: V, read: fn(Number) -> Number) -> Result<V::Value, Error> {
        match serde_json::from_str(self.0).map(read) {
            Ok(number) => number.deserialize_any(visitor),
            Err(_) => self.deserialize_any(visitor),
        }
    }
}

impl<'de> Deserializer<'de> for Key<'de> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_borrowed_str(self.0)
    }

    numbers! { to_integer => deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128 }
    numbers! { to_integer => deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128 }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_enum(self.0.into_deserializer())
    }

    serde::forward_to_deserialize_any! {
        bool f32 f64 char str string bytes byte_buf option unit unit_struct seq tuple tuple_struct map struct identifier ignored_any
    }
}

impl<'de> IntoDeserializer<'de, Error> for Key<'de> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

/// Creates an error that states what `value` is and what was expected.
fn unexpected(value: &Value, expected: &str) -> Error {
    Error::custom(format!("{}, where {expected} was expected", described(value)))
}

/// Describes a value to the user who has to correct it. The contents of lists and objects are omitted.
pub fn described(value: &Value) -> String {
    match value {
        Value::Array(_) => "[…]".to_owned(),
        Value::Object(_) => "{…}".to_owned(),
        scalar => scalar.to_string(),
    }
}

/// Deserialises a field that nothing depends on: a value that cannot be parsed counts as missing.
///
/// # Errors
/// Returns an error only for invalid JSON.
pub fn or_none<'de, D: Deserializer<'de>, T: DeserializeOwned>(deserializer: D) -> Result<Option<T>, D::Error> {
    let value = Value::deserialize(deserializer)?;
    Ok(Option::deserialize(Lenient(&value)).unwrap_or_default())
}

/// Deserialises a field for which `null` means the default.
///
/// # Errors
/// Returns the errors of `T`.
pub fn or_default<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(deserializer: D) -> Result<T, D::Error> {
    Option::deserialize(deserializer).map(Option::unwrap_or_default)
}

impl<'de> IntoDeserializer<'de, Error> for Lenient<'de> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_keys_of_a_map_may_be_numbers() {
        let map = std::collections::BTreeMap::<u32, String>::deserialize(Lenient(&json!({ "12": 7 })));
        assert_eq!(map.ok(), Some([(12, "7".to_owned())].into()));
    }

    #[derive(Debug, Default, Deserialize, PartialEq)]
    #[serde(rename_all = "camelCase", default)]
    struct Everything {
        id: String,
        count: u32,
        price: Option<f64>,
        published: bool,
        tags: Vec<String>,
        #[serde(deserialize_with = "or_default")]
        name: String,
        #[serde(deserialize_with = "or_none")]
        term: Option<u64>,
    }

    fn read(value: Value) -> Result<Everything, String> {
        Everything::deserialize(Lenient(&value)).map_err(|error| error.to_string())
    }

    #[test]
    fn numbers_may_be_texts_and_whole_ones_may_have_a_fraction_of_zero() {
        let read = |count: Value, price: Value| {
            read(json!({ "count": count, "price": price })).map(|read| (read.count, read.price))
        };
        assert_eq!(read(json!("42"), json!("12.50")), Ok((42, Some(12.5))));
        assert_eq!(read(json!(42.0), json!(12)), Ok((42, Some(12.0))));
        assert_eq!(read(json!("1.2E2"), json!(" 1e-1 ")), Ok((120, Some(0.1))));
        for (count, price) in [
            (json!(42.5), json!(1)),
            (json!(-1), json!(1)),
            (json!(4_294_967_296_u64), json!(1)),
            (json!("many"), json!(1)),
            (json!(true), json!(1)),
            (json!(1), json!("12,50")),
            (json!(1), json!("12 €")),
            (json!(1), json!("Infinity")),
            (json!(1), json!([1])),
        ] {
            assert!(read(count.clone(), price.clone()).is_err(), "{count} {price}");
        }
    }

    #[test]
    fn a_text_may_be_a_number_and_nothing_else() {
        let id = |value: Value| read(json!({ "id": value })).map(|read| read.id);
        assert_eq!(id(json!(7)), Ok("7".into()));
        assert_eq!(id(json!(-7)), Ok("-7".into()));
        assert_eq!(id(json!(7.0)), Ok("7".into()));
        assert_eq!(id(json!("p-7")), Ok("p-7".into()));
        assert!(id(json!(true)).is_err() && id(json!({})).is_err() && id(json!(null)).is_err());
    }

    #[test]
    fn null_is_an_empty_list_false_or_what_is_missing() {
        let all = json!({ "price": null, "published": null, "tags": null, "name": null, "term": null });
        assert_eq!(read(all), Ok(Everything::default()));
        assert!(read(json!({ "published": 1 })).is_err() && read(json!({ "published": "yes" })).is_err());
        assert!(read(json!({ "tags": {} })).is_err_and(|why| why.contains("a list")));
    }

    /// Regression test: a rejection whose `success` was the string "false" was treated as a success.
    #[test]
    fn true_and_false_may_be_texts_and_what_is_no_number_is_missing() {
        let published = |value: &str| read(json!({ "published": value })).map(|read| read.published);
        assert_eq!(["true", "False", " TRUE "].map(published), [Ok(true), Ok(false), Ok(true)]);
        assert!(["", "1", "no"].map(published).iter().all(Result::is_err));
        assert_eq!(read(json!({ "price": "NaN" })), Ok(Everything::default()));
    }

    /// Regression test: one name that ended in half an emoji made the whole list unreadable, which healthy nodes were
    /// held responsible for.
    #[test]
    fn a_lone_surrogate_becomes_a_replacement_character() {
        let name = |text: &str| parse(text).ok().and_then(|value| Some(value[0].as_str()?.to_owned()));
        assert_eq!(name(r#"["Bus \ud83d"]"#).as_deref(), Some("Bus \u{fffd}"));
        assert_eq!(name(r#"["\uDE8C\ud83d\ude8c\ud83dé"]"#).as_deref(), Some("\u{fffd}🚌\u{fffd}é"));
        assert_eq!(name(r#"["\\ud83d \ud83d"]"#).as_deref(), Some("\\ud83d \u{fffd}"));
        assert_eq!(name(r#"["\ud83d"#), None);
        assert!(parse("{").is_err() && parse("[\"\\").is_err() && parse("[\"\\é").is_err());
    }

    #[test]
    fn a_list_is_no_object() {
        assert!(read(json!([])).is_err_and(|why| why.contains("an object")));
    }

    #[test]
    fn or_none_turns_an_unreadable_value_into_none() {
        let term = |value: Value| read(json!({ "term": value })).map(|read| read.term);
        assert_eq!((term(json!("7")), term(json!("seven")), term(json!([7]))), (Ok(Some(7)), Ok(None), Ok(None)));
    }
}
