//! Wall-clock time in the formats of the contract.

use std::time::{SystemTime, UNIX_EPOCH};

use chrono::{DateTime, NaiveDateTime, SecondsFormat, Timelike as _, Utc};

/// Returns the milliseconds since 1970, or 0 on a clock that is set to an earlier time.
pub fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis() as u64)
}

/// Formats `ms` since 1970 as ISO 8601 in UTC, with milliseconds.
pub fn iso(ms: u64) -> String {
    utc(ms).to_rfc3339_opts(SecondsFormat::Millis, true)
}

/// The zone in which a day ends last, 12 hours behind UTC.
const LAST_ZONE_MS: i64 = 12 * 3_600_000;

/// Returns the milliseconds since 1970 of an ISO 8601 time; `None` for any other text. A time without a zone counts
/// as that of the last zone on Earth, because the nodes do not know where it was meant.
pub fn epoch_ms(time: &str) -> Option<i64> {
    if let Ok(time) = DateTime::parse_from_rfc3339(time) {
        return Some(time.timestamp_millis());
    }
    let formats = ["%Y-%m-%dT%H:%M:%S%.f", "%Y-%m-%dT%H:%M"];
    let local = formats.iter().find_map(|format| NaiveDateTime::parse_from_str(time, format).ok())?;
    Some(local.and_utc().timestamp_millis() + LAST_ZONE_MS)
}

/// Returns whether an ISO 8601 time has certainly passed at `now_ms`.
pub fn has_passed(time: &str, now_ms: u64) -> bool {
    epoch_ms(time).is_some_and(|time| time < now_ms as i64)
}

/// Returns the hour of the day in UTC, from 0 to 23.
pub fn hour_of_day(ms: u64) -> u64 {
    utc(ms).hour().into()
}

fn utc(ms: u64) -> DateTime<Utc> {
    i64::try_from(ms).ok().and_then(DateTime::from_timestamp_millis).unwrap_or(DateTime::<Utc>::MAX_UTC)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_written_as_iso_8601() {
        assert_eq!(iso(0), "1970-01-01T00:00:00.000Z");
        assert_eq!(iso(1_709_208_000_250), "2024-02-29T12:00:00.250Z");
        assert_eq!(iso(951_868_799_999), "2000-02-29T23:59:59.999Z");
        assert_eq!(hour_of_day(1_709_208_000_250), 12);
    }

    #[test]
    fn a_time_without_a_zone_has_passed_when_it_has_everywhere() {
        let noon_utc = 1_709_208_000_000;
        let passed = |time| has_passed(time, noon_utc);
        assert!(passed("2024-02-29T11:59:59Z") && passed("2024-02-29T13:59:59.5+02:00"));
        assert!(!passed("2024-02-29T12:00:01Z") && !passed("2024-02-29T07:00:01-05:00"));
        assert!(passed("2024-02-28T23:59") && !passed("2024-02-29T00:01"), "it may still be 0:00 somewhere");
        assert!(!passed("every morning"));
    }
}
