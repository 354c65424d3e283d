//! Parses `Retry-After`: whole seconds, or an HTTP date in one of its three formats.
//!
//! Nothing else is standard. A decimal fraction is accepted nevertheless, and a value that cannot be parsed is
//! treated as missing. A malformed value therefore never means "retry immediately".

use std::time::{Duration, UNIX_EPOCH};

/// The average length of a year in the Gregorian calendar, in seconds.
const YEAR_S: u64 = 31_556_952;

const WEEKDAYS: [&str; 7] = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];

/// Parses the value of the header. `now_ms` is the wall clock in milliseconds since 1970. A date in the past means no
/// wait.
pub fn parse(value: &str, now_ms: f64) -> Option<Duration> {
    // HTTP defines only these characters as white space.
    let value = value.trim_matches([' ', '\t']);
    if is_digits(value) {
        return Some(Duration::from_secs(parse_seconds(value)));
    }

    if let Some((whole, fraction)) = value.split_once('.')
        && is_digits(whole)
        && is_digits(fraction)
    {
        // A fraction is rounded up, so that the wait is never shorter than the server has asked for.
        let has_fraction = fraction.bytes().any(|digit| digit != b'0');
        return Some(Duration::from_secs(parse_seconds(whole).saturating_add(u64::from(has_fraction))));
    }

    let now = Duration::try_from_secs_f64(now_ms / 1_000.0).ok()?;
    Some(parse_date(value, now)?.saturating_sub(now))
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Parses digits. A number with too many of them means an unlimited wait.
fn parse_seconds(digits: &str) -> u64 {
    digits.parse().unwrap_or(u64::MAX)
}

/// Parses an HTTP date as the time since 1970. This adds to the `httpdate` package what is missing there: two-digit
/// years, which depend on the clock, and leap seconds.
fn parse_date(date: &str, now: Duration) -> Option<Duration> {
    let mut date = expand_two_digit_year(date, now).unwrap_or_else(|| date.to_owned());

    let mut leap_second = Duration::ZERO;
    if let Some((day, rest)) = date.split_once("23:59:60") {
        date = format!("{day}23:59:59{rest}");
        leap_second = Duration::from_secs(1);
    }

    let since_1970 = httpdate::parse_http_date(&date).ok()?.duration_since(UNIX_EPOCH).ok()?;
    Some(since_1970 + leap_second)
}

/// Rewrites a date of the obsolete format with a two-digit year; `None` for any other format. A date more than fifty
/// years in the future is taken to be in the past.
fn expand_two_digit_year(date: &str, now: Duration) -> Option<String> {
    let (weekday, rest) = date.split_once(", ")?;
    let (day, rest) = rest.split_once('-')?;
    let (month, rest) = rest.split_once('-')?;
    let (year, time) = rest.split_once(' ')?;
    if !WEEKDAYS.contains(&weekday) || year.len() != 2 || !is_digits(year) {
        return None;
    }

    let current_year = 1_970 + now.as_secs() / YEAR_S;
    let earliest_year = current_year.saturating_sub(49);
    let two_digits: u64 = year.parse().ok()?;
    let year = earliest_year + (two_digits + 100 - earliest_year % 100) % 100;
    Some(format!("{}, {day} {month} {year} {time}", &weekday[..3]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sunday, 6 November 1994, 08:49:07 GMT: half a minute before the date in the examples of the standard.
    const NOW_MS: f64 = 784_111_747_000.0;

    fn seconds(seconds: u64) -> Option<Duration> {
        Some(Duration::from_secs(seconds))
    }

    #[test]
    fn whole_seconds_are_a_wait() {
        for (value, wait) in [("0", 0), ("120", 120), (" 5 ", 5), ("007", 7)] {
            assert_eq!(parse(value, NOW_MS), seconds(wait), "{value:?}");
        }
        assert_eq!(parse("99999999999999999999999", NOW_MS), seconds(u64::MAX));
        assert_eq!(parse("\u{a0}5", NOW_MS), None, "HTTP does not count this as white space");
    }

    #[test]
    fn a_date_in_each_of_its_three_forms_is_a_wait() {
        for value in ["Sun, 06 Nov 1994 08:49:37 GMT", "Sunday, 06-Nov-94 08:49:37 GMT", "Sun Nov  6 08:49:37 1994"] {
            assert_eq!(parse(value, NOW_MS), seconds(30), "{value:?}");
        }
        assert_eq!(parse("Sun, 06 Nov 1994 08:49:00 GMT", NOW_MS), seconds(0), "a past date means no wait");
        let new_year = 1_483_228_790_000.0;
        assert_eq!(parse("Sat, 31 Dec 2016 23:59:60 GMT", new_year), seconds(10), "a leap second");
    }

    /// Regression test: the year was taken for 1976, so that the weekday did not match and the header was ignored.
    #[test]
    fn the_century_of_a_two_digit_year_depends_on_the_clock() {
        let in_2026 = 1_774_000_000_000.0;
        let wait = |date| parse(date, in_2026).map(|asked| asked.as_secs() / YEAR_S);
        assert_eq!(wait("Thursday, 06-Aug-76 08:49:37 GMT"), Some(50));
        assert_eq!(wait("Saturday, 06-Aug-77 08:49:37 GMT"), Some(0), "over 50 years ahead: the past century");
    }

    #[test]
    fn a_decimal_fraction_is_rounded_up() {
        for (value, wait) in [("2.5", 3), ("0.1", 1), ("2.0", 2), ("2.000", 2)] {
            assert_eq!(parse(value, NOW_MS), seconds(wait), "{value:?}");
        }
        assert_eq!(parse("99999999999999999999999.5", NOW_MS), seconds(u64::MAX));
    }

    #[test]
    fn a_malformed_value_counts_as_missing() {
        let malformed = [
            "",
            " ",
            "-1",
            "+1",
            "1e3",
            "0x10",
            "2.",
            ".5",
            "2,5",
            "120, 5",
            "1.2.3",
            "soon",
            "NaN",
            "\u{661}\u{662}",
            "Sun, 06 Nov 1994 08:49:37",
            "Sun, 06 Nov 1994 08:49:37 CET",
            "Sun, 06 Nov 1994 08:49:37 +0100",
            "Sun, 31 Feb 1994 08:49:37 GMT",
            "Sun, 06 Nov 1994 25:49:37 GMT",
            "Mon, 01 Jan 0001 00:00:00 GMT",
            "1994-11-06T08:49:37Z",
            "06 Nov 1994 08:49:37 GMT",
        ];
        for value in malformed {
            assert_eq!(parse(value, NOW_MS), None, "{value:?}");
        }
    }
}
