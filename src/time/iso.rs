//! ISO 8601 in the forms that programs write.

use std::fmt::Write;

use super::calendar::{DAY_MS, is_digits};
use super::{Day, LocalTime, Moment};

/// Maximum number of digits after the decimal point of the seconds. Programs write up to nine.
const MAX_DECIMALS: usize = 30;

/// A time that was taken apart so that another one can be written in the same form. Accepted are a date alone, a date
/// and time with or without seconds and fraction, and any zone in figures: `Z`, `+02:00`, `+0200`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct IsoTime<'a> {
    local: LocalTime,
    /// What stands between date and time; `None` for a date alone.
    separator: Option<char>,
    has_seconds: bool,
    /// The number of digits after the decimal point of the seconds.
    decimals: usize,
    /// The zone as it was written; empty if there is none.
    zone: &'a str,
    /// The offset from UTC in milliseconds.
    offset_ms: Option<i64>,
}

impl<'a> IsoTime<'a> {
    /// Returns `None` for a text in any other form.
    pub fn parse(text: &'a str) -> Option<Self> {
        let text = text.trim();
        let at = text.find(['T', 't', ' ']);
        let (date, time) = at.map_or((text, ""), |at| (&text[..at], &text[at + 1..]));
        let day = Day::parse(date)?;
        let (clock, zone) = time.find(['Z', 'z', '+', '-']).map_or((time, ""), |at| time.split_at(at));
        // Java appends the name of the zone in brackets, which only repeats the figures.
        let zone = zone.split_once('[').map_or(zone, |(figures, _)| figures);
        let mut parts = clock.split(':');
        let hour = whole(parts.next().unwrap_or_default(), 24)?;
        let minute = whole(parts.next().unwrap_or_default(), 59)?;
        let seconds = parts.next();
        let (second, fraction) = seconds.map_or(("", ""), |seconds| seconds.split_once('.').unwrap_or((seconds, "")));
        // A leap second is number 60.
        let second = whole(second, 60)?;
        if parts.next().is_some() || fraction.len() > MAX_DECIMALS || !(fraction.is_empty() || is_digits(fraction)) {
            return None;
        }
        let millis = format!("{fraction:0<3}").get(..3).and_then(|digits| digits.parse::<i64>().ok())?;
        let of_day = ((hour * 60 + minute) * 60 + second) * 1_000 + millis;
        Some(Self {
            local: LocalTime::of_millis(day.midnight().millis() + of_day),
            separator: at.and_then(|at| text[at..].chars().next()),
            has_seconds: seconds.is_some(),
            decimals: fraction.len(),
            zone,
            offset_ms: offset_of(zone)?,
        })
    }

    pub const fn has_no_zone(&self) -> bool {
        self.zone.is_empty()
    }

    /// Returns the date and time as they are written, whatever the zone.
    pub const fn local(&self) -> LocalTime {
        self.local
    }

    /// Returns the moment that is meant. A time without a zone is one of the site's clocks.
    pub fn moment(&self) -> Option<Moment> {
        match self.offset_ms {
            Some(offset) => Moment::of_millis((self.local.millis() - offset) as f64),
            None => Some(self.local.occurs().moment()),
        }
    }

    /// Writes another moment in this form: in the same zone and with the same precision.
    pub fn write(&self, at: Moment) -> String {
        let local = self.offset_ms.map_or_else(|| at.local(), |offset| at.at_offset(offset));
        let of_day = local.millis().rem_euclid(DAY_MS);
        let (minutes, seconds, millis) = (of_day / 60_000, of_day / 1_000 % 60, of_day % 1_000);
        // A date alone cannot name the time that is to be written.
        let separator = self.separator.unwrap_or('T');
        let mut text = format!("{}{separator}{:02}:{:02}", local.day(), minutes / 60, minutes % 60);
        if self.has_seconds {
            // Writing to a string cannot fail.
            let _ = write!(text, ":{seconds:02}");
        }
        if self.decimals > 0 {
            let digits = format!("{millis:03}");
            let _ = write!(text, ".{:0<width$.width$}", digits, width = self.decimals);
        }
        text + self.zone
    }
}

/// Parses a component of a time of day; a missing one is zero.
fn whole(text: &str, most: i64) -> Option<i64> {
    if text.is_empty() {
        return Some(0);
    }
    text.parse().ok().filter(|number| is_digits(text) && *number <= most)
}

/// Returns the offset of a written zone from UTC in milliseconds; `Some(None)` for an empty text, and `None` for one
/// that is no zone.
fn offset_of(zone: &str) -> Option<Option<i64>> {
    if matches!(zone, "Z" | "z") {
        return Some(Some(0));
    }
    let Some(sign) = zone.chars().next() else { return Some(None) };
    let digits: String = zone[1..].chars().filter(|c| *c != ':').collect();
    if !is_digits(&digits) || !matches!(digits.len(), 2 | 4) {
        return None;
    }
    let (hours, minutes) = digits.split_at(2);
    let minutes = whole(hours, 23)? * 60 + whole(minutes, 59)?;
    Some(Some(if sign == '-' { -minutes } else { minutes } * 60_000))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn moment(text: &str) -> Option<f64> {
        IsoTime::parse(text)?.moment().map(|at| at.0)
    }

    #[test]
    fn a_moment_is_read_from_every_form_that_programs_write() {
        for text in [
            "2024-02-29T12:00:00Z",
            "2024-02-29t12:00z",
            "2024-02-29 13:00:00.000+01:00",
            "2024-02-29T13:00:00+0100",
            "2024-02-29T07:30-04:30",
            "2024-02-29T13:00+01:00[Europe/Paris]",
            "2024-02-29T12:00:00.000000000Z",
        ] {
            assert_eq!(moment(text), Some(1_709_208_000_000.0), "{text}");
        }
        assert_eq!(moment("2024-02-29T24:00Z"), moment("2024-03-01T00:00Z"));
    }

    #[test]
    fn what_only_resembles_a_time_is_none() {
        for text in [
            "2026-05-04T25:00",
            "2026-05-04T10:60",
            "2026-05-04T10:20:30.x",
            "2026-05-04T10:20:30:40",
            "2026-05-04T10:20+2",
            "2026-05-04T10:20 Uhr",
            "2026-05-04 matin",
            "2026-02-30T10:20Z",
            "tous les matins",
            "2026",
            "é",
            "",
        ] {
            assert_eq!(moment(text), None, "{text}");
        }
    }

    #[test]
    fn another_moment_is_written_in_the_same_form() {
        let other = Moment::parse("2026-12-24T20:05:06.789Z").unwrap();
        for (form, written) in [
            ("2024-02-29T12:00:00Z", "2026-12-24T20:05:06Z"),
            ("2024-02-29T12:00:00.000Z", "2026-12-24T20:05:06.789Z"),
            ("2024-02-29T12:00:00.5Z", "2026-12-24T20:05:06.7Z"),
            ("2024-02-29T12:00:00.000000", "2026-12-24T20:05:06.789000"),
            ("2024-02-29T12:00:00.000+0200", "2026-12-24T22:05:06.789+0200"),
            ("2024-02-29 12:00", "2026-12-24 20:05"),
            ("2024-02-29", "2026-12-24T20:05"),
        ] {
            assert_eq!(IsoTime::parse(form).map(|form| form.write(other)).as_deref(), Some(written), "{form}");
        }
    }

    #[test]
    fn a_time_beyond_what_a_clock_can_show_is_none() {
        let endless = format!("2026-05-04T10:20:30.{}", "1".repeat(70_000));
        for text in
            ["4000000000-01-01T10:00", "4000000000-01-01T00:00-05:00", "4294967295-12-31", "300000-01-01", &endless]
        {
            assert!(IsoTime::parse(text).is_none(), "{text:.40}");
        }
        assert_eq!(moment("9999-12-31T23:59:59Z"), Some(253_402_300_799_000.0));
        assert!(moment("275759-12-31T24:00").and_then(Moment::of_millis).is_some());
    }
}
