//! Wall-clock time in the formats of the contract.

use std::time::{SystemTime, UNIX_EPOCH};

use chrono::{DateTime, NaiveDateTime};

/// Returns the milliseconds since 1970, or 0 on a clock that is set to an earlier time.
pub fn now_ms() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis() as u64)
}

/// Formats `ms` since 1970 as ISO 8601 in UTC, with milliseconds.
pub fn iso(ms: u64) -> String {
    let (seconds, millis) = (ms / 1_000, ms % 1_000);
    let (days, second_of_day) = (seconds / 86_400, seconds % 86_400);
    let (year, month, day) = civil(days);
    let (hour, minute, second) = (second_of_day / 3_600, second_of_day / 60 % 60, second_of_day % 60);
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{millis:03}Z")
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
    ms / 3_600_000 % 24
}

/// Converts days since 1970 to year, month and day. Internally the year begins in March, so that the leap day is its
/// last day.
fn civil(days: u64) -> (u64, u64, u64) {
    let days = days + 719_468;
    let (era, day_of_era) = (days / 146_097, days % 146_097);
    let year_of_era = (day_of_era - day_of_era / 1_460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let shifted = (5 * day_of_year + 2) / 153;
    let month = if shifted < 10 { shifted + 3 } else { shifted - 9 };
    let year = era * 400 + year_of_era + u64::from(month <= 2);
    (year, month, day_of_year - (153 * shifted + 2) / 5 + 1)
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
