//! Formats that several endpoints share.

use std::fmt::{self, Display, Formatter};
use std::ops::Range;

use serde::de::{Deserializer, Error, Unexpected};
use serde::{Deserialize, Serialize, Serializer};
use serde_json::Number;

#[doc(hidden)]
pub use crate::compat::wire::*;
use crate::time::{IsoTime, Moment};

/// A time as a node writes it. It keeps its form, so that a time that nobody edited is sent back as it came, and an
/// edited one in the form that the node understands.
///
/// The contract has ISO 8601 and numbers of milliseconds. Jackson writes Java's times in more forms: as a number of
/// seconds, as a list of the components of a date, and without a time zone (`LocalDateTime`). What has no zone is a
/// time on the clocks of the site ([`crate::time::zone`]).
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
#[serde(untagged, expecting = "an ISO 8601 time or a number of milliseconds")]
pub enum WireTime {
    /// In milliseconds since 1970, or in seconds if that is more likely.
    Number(Number),
    /// ISO 8601, a number as text, or what a provider typed in an older frontend: "every morning".
    Text(String),
    /// Year, month, day, hour, minute, second and nanosecond. Everything after the day may be missing.
    Parts(Vec<u32>),
}

impl WireTime {
    /// Writes a moment in the form of the contract, for a node whose own form is unknown.
    pub fn of(at: Moment) -> Self {
        Self::Text(at.to_iso())
    }

    /// Returns the moment that is meant; `None` for free text.
    pub fn moment(&self) -> Option<Moment> {
        match self {
            Self::Number(number) => moment_from_number(number.as_f64()?),
            Self::Text(text) => moment_from_text(text),
            Self::Parts(components) => moment_from_components(components),
        }
    }

    /// Writes another moment in the form of this time. The form of free text is that of the contract.
    #[must_use]
    pub fn with(&self, at: Moment) -> Self {
        match self {
            Self::Number(number) => Self::Number(number_in_unit_of(number, at)),
            Self::Text(text) => match (IsoTime::parse(text), number_in(text)) {
                (Some(form), _) => Self::Text(form.write(at)),
                (None, Some(number)) => Self::Text(number_in_unit_of(&number, at).to_string()),
                (None, None) => Self::of(at),
            },
            Self::Parts(_) => Self::Parts(at.local().components()),
        }
    }

    /// Returns whether a node stored `sent` as this time, but without its zone. Java's `LocalDateTime` silently drops
    /// the `Z` of a moment in UTC, so that clocks ahead of UTC show too early a time.
    pub fn lost_the_zone_of(&self, sent: &Self) -> bool {
        let Some(stored_reading) = self.local_reading() else { return false };
        let Some(sent_reading) = sent.local_reading() else { return false };

        let is_zone_dropped = sent_reading.has_zone && !stored_reading.has_zone;
        is_zone_dropped && stored_reading.text == sent_reading.text && self.moment() != sent.moment()
    }

    /// Returns `None` for a number and for free text.
    fn local_reading(&self) -> Option<LocalReading> {
        match self {
            Self::Text(text) => {
                let time = IsoTime::parse(text)?;
                Some(LocalReading { text: time.local().to_string(), has_zone: !time.has_no_zone() })
            }
            Self::Parts(_) => Some(LocalReading { text: self.moment()?.local().to_string(), has_zone: false }),
            Self::Number(_) => None,
        }
    }
}

/// The date and the time of day as they are written, and whether a zone follows them.
struct LocalReading {
    text: String,
    has_zone: bool,
}

impl Display for WireTime {
    /// Writes the text as it came.
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => number.fmt(f),
            Self::Text(text) => f.write_str(text.trim()),
            Self::Parts(_) => match self.moment() {
                Some(at) => at.local().fmt(f),
                None => Ok(()),
            },
        }
    }
}

/// Numbers that are interpreted as seconds: times from 2001 to 2128. As milliseconds they would be in January and
/// February 1970.
const SECONDS: Range<f64> = 1e9..5e9;

/// Minimum length of a text of digits that counts as a time: seconds since 1970 after 2001. A shorter one is more likely
/// to be a year or a time of day.
const DIGITS_OF_SECONDS: usize = 10;

fn number_in(text: &str) -> Option<Number> {
    let text = text.trim();
    if text.len() < DIGITS_OF_SECONDS { None } else { text.parse().ok() }
}

fn moment_from_text(text: &str) -> Option<Moment> {
    if let Some(moment) = Moment::parse(text) {
        return Some(moment);
    }

    moment_from_number(number_in(text)?.as_f64()?)
}

fn moment_from_components(components: &[u32]) -> Option<Moment> {
    let [year, month, day, time @ ..] = components else { return None };
    let [hour, minute, second, nanosecond] = std::array::from_fn(|index| time.get(index).copied().unwrap_or(0));

    let date = format!("{year:04}-{month:02}-{day:02}");
    Moment::parse(&format!("{date}T{hour:02}:{minute:02}:{second:02}.{nanosecond:09}"))
}

fn moment_from_number(number: f64) -> Option<Moment> {
    Moment::of_millis(if SECONDS.contains(&number) { number * 1_000.0 } else { number })
}

/// Writes a moment in the unit of `form`.
fn number_in_unit_of(form: &Number, at: Moment) -> Number {
    let is_seconds = form.as_f64().is_some_and(|number| SECONDS.contains(&number));
    let value = if is_seconds { at.0 / 1_000.0 } else { at.0 };

    match Number::from_f64(value) {
        Some(fraction) if form.is_f64() => fraction,
        _ => Number::from(value.floor() as i64),
    }
}

impl<'de> Deserialize<'de> for Moment {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let written = WireTime::deserialize(deserializer)?;
        written.moment().ok_or_else(|| {
            let expected = &"an ISO 8601 time or a number of milliseconds";
            D::Error::invalid_value(Unexpected::Str(&written.to_string()), expected)
        })
    }
}

impl Serialize for Moment {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.to_iso())
    }
}

/// Percent-encodes a component of a path or query.
pub fn path_part(text: &str) -> String {
    failover_client::path_segment(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::decode::{self, DecodeError};

    use crate::time::zone;

    fn read(text: &str) -> Result<f64, DecodeError> {
        decode::from_text::<Moment>(text).map(|time| time.0)
    }

    fn written(text: &str) -> WireTime {
        decode::from_text(text).unwrap()
    }

    #[test]
    fn a_time_is_read_as_text_or_as_number() {
        assert_eq!(read("1700000000123").ok(), Some(1_700_000_000_123.0));
        assert_eq!(read("\"1970-01-01\"").ok(), Some(0.0));
        assert_eq!(read("\"2024-02-29T13:00:00+01:00\"").ok(), Some(1_709_208_000_000.0));
        assert_eq!(read("\"2024-02-29T12:00:00.250\"").ok(), Some(1_709_208_000_250.0));
    }

    #[test]
    fn a_number_of_milliseconds_may_be_a_text_and_ends_where_calendars_end() {
        assert_eq!(read("\"1777622400000\"").ok(), Some(1_777_622_400_000.0));
        for text in ["\"2026\"", "\"1015\"", "1e16", "-1e16", "\"99999999999999999\"", "\"2026-05-04T25:00\"", "true"] {
            assert!(read(text).is_err(), "{text}");
        }
    }

    /// Regression test: a reservation whose time was sent as a list was omitted, and one whose time was sent in seconds
    /// was dated January 1970.
    #[test]
    fn times_of_java_are_read_as_the_framework_writes_them() {
        assert_eq!(read("1777622400.123456789").map(f64::round).ok(), Some(1_777_622_400_123.0));
        assert_eq!(read("1777622400").ok(), Some(1_777_622_400_000.0));
        assert_eq!(read("[2026,5,1,8,0]").ok(), Some(1_777_622_400_000.0));
        assert_eq!(read("[2026,5,1,8,0,1,250000000]").ok(), Some(1_777_622_401_250.0));
        assert_eq!(read("[2026,5,1]").ok(), Some(1_777_593_600_000.0));
        for text in ["[]", "[2026,5]", "[2026,13,1]", "[2026,5,1,25,0]", "[\"2026\",null,1]"] {
            assert!(read(text).is_err(), "{text}");
        }
    }

    /// Regression test: a departure without a zone was sent back with one, which the node dropped, so that it moved by two
    /// hours at every save.
    #[test]
    fn a_time_goes_back_as_it_came_and_an_edited_one_in_the_same_form() {
        zone::set_site(Some("Europe/Paris".into()));
        let edited = Moment::parse("2026-05-04T08:20:00Z").unwrap();
        for (came, sent) in [
            (r#""2026-05-01T08:00""#, r#""2026-05-04T10:20""#),
            (r#""2026-05-01T08:00:00.000""#, r#""2026-05-04T10:20:00.000""#),
            (r#""2026-05-01T08:00:00Z""#, r#""2026-05-04T08:20:00Z""#),
            (r#""2026-05-01T08:00:00.000+0000""#, r#""2026-05-04T08:20:00.000+0000""#),
            ("[2026,5,1,8,0]", "[2026,5,4,10,20]"),
            ("1777622400000", "1777882800000"),
            ("1777622400.5", "1777882800.0"),
            (r#""1777622400000""#, r#""1777882800000""#),
            (r#""tous les matins""#, r#""2026-05-04T08:20:00.000Z""#),
        ] {
            assert_eq!(serde_json::to_string(&written(came)).unwrap(), came);
            let sent_back = written(came).with(edited);
            assert_eq!(serde_json::to_string(&sent_back).unwrap(), sent, "{came}");
            assert_eq!(sent_back.moment(), Some(edited), "{came}");
        }
    }

    #[test]
    fn a_node_that_drops_the_zone_is_recognised_by_what_it_stored() {
        zone::set_site(Some("Europe/Paris".into()));
        let sent = WireTime::of(Moment::parse("2026-05-04T08:20:00Z").unwrap());
        let lost = [r#""2026-05-04T08:20""#, r#""2026-05-04T08:20:00""#, "[2026,5,4,8,20]"];
        assert!(lost.iter().all(|stored| written(stored).lost_the_zone_of(&sent)));
        for kept in [r#""2026-05-04T08:20:00Z""#, r#""2026-05-04T10:20""#, "1777882800000", r#""soon""#] {
            assert!(!written(kept).lost_the_zone_of(&sent), "{kept}");
        }
        zone::set_site(None);
        assert!(!written(lost[0]).lost_the_zone_of(&sent), "at a site in UTC nothing is lost");
    }

    #[test]
    fn a_departure_may_be_a_number_free_text_or_nothing() {
        #[derive(Deserialize)]
        struct Departure {
            at: Option<WireTime>,
        }
        let at = |text| decode::from_text::<Departure>(text).map(|departure| departure.at.map(|at| at.to_string()));
        assert_eq!(at(r#"{"at":"tous les matins"}"#), Ok(Some("tous les matins".into())));
        assert_eq!((at(r#"{"at":null}"#), at("{}")), (Ok(None), Ok(None)));
        assert_eq!(at(r#"{"at":[2026,5,1,8,0]}"#), Ok(Some("2026-05-01T08:00".into())));
        assert!(at(r#"{"at":{}}"#).is_err_and(|error| error.path == "at"));
    }

    #[test]
    fn an_invalid_time_says_what_was_expected() {
        let error = read("\"soon\"").map_err(|error| error.to_string());
        assert!(error.is_err_and(|text| text.contains("an ISO 8601 time")));
    }

    #[test]
    fn path_part_encodes_what_would_change_the_path() {
        assert_eq!(path_part("../a b?c#d"), "..%2Fa%20b%3Fc%23d");
        assert_eq!(path_part(".."), "..%20");
    }
}
