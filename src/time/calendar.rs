//! Days and times of day of the Gregorian calendar, without a time zone.

use std::fmt::{Display, Formatter, Result as FmtResult};

pub(super) const DAY_MS: i64 = 86_400_000;
const MINUTE_MS: i64 = 60_000;
/// The last year of which a browser's `Date` has every day.
const LAST_YEAR: i64 = 275_759;

/// A day of the calendar. It is written like the value of `<input type=date>`: `2026-05-04`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Day {
    /// Counted from 1970-01-01.
    number: i64,
}

impl Day {
    /// Returns `None` for a day that the calendar does not have, such as 30 February or one after the year 275759.
    pub fn new(year: u32, month: u32, day: u32) -> Option<Self> {
        let [year, month, day] = [year, month, day].map(i64::from);
        let number = days_since_1970(year, month, day);
        let exists = year <= LAST_YEAR && (1..=12).contains(&month) && date_of(number) == (year, month, day);
        exists.then_some(Self { number })
    }

    /// Parses `2026-05-04`.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.trim().split('-');
        let mut number = || parts.next().filter(|part| is_digits(part))?.parse().ok();
        let day = Self::new(number()?, number()?, number()?)?;
        parts.next().is_none().then_some(day)
    }

    /// Returns the day `days` later, or earlier if negative.
    pub const fn plus(self, days: i64) -> Self {
        Self { number: self.number.saturating_add(days) }
    }

    /// Returns the number of days from `earlier` to this one.
    pub const fn since(self, earlier: Self) -> i64 {
        self.number.saturating_sub(earlier.number)
    }

    /// Returns the first moment of the day on the clocks.
    pub const fn midnight(self) -> LocalTime {
        LocalTime { millis: self.number.saturating_mul(DAY_MS) }
    }

    /// Returns the first day from this one on that is a Sunday.
    #[cfg(not(target_arch = "wasm32"))]
    pub(super) const fn next_sunday(self) -> Self {
        // 1970-01-04 was a Sunday.
        self.plus((3 - self.number).rem_euclid(7))
    }

    /// Returns year, month and day.
    pub(super) const fn parts(self) -> (i64, i64, i64) {
        date_of(self.number)
    }
}

impl Display for Day {
    fn fmt(&self, f: &mut Formatter<'_>) -> FmtResult {
        let (year, month, day) = self.parts();
        write!(f, "{year:04}-{month:02}-{day:02}")
    }
}

/// What the clocks of a place show: a day and a time of day. It is written like the value of
/// `<input type=datetime-local>`: `2026-05-04T10:20`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LocalTime {
    /// Counted on these clocks from 1970-01-01, 00:00.
    millis: i64,
}

impl LocalTime {
    pub(super) const fn of_millis(millis: i64) -> Self {
        Self { millis }
    }

    pub(super) const fn millis(self) -> i64 {
        self.millis
    }

    /// Parses a date and time without a time zone, such as the value of `<input type=datetime-local>`.
    pub fn parse(text: &str) -> Option<Self> {
        let time = super::IsoTime::parse(text)?;
        time.has_no_zone().then(|| time.local())
    }

    pub const fn day(self) -> Day {
        Day { number: self.millis.div_euclid(DAY_MS) }
    }

    /// Returns the same time of day on another day.
    pub const fn on(self, day: Day) -> Self {
        Self { millis: day.midnight().millis.saturating_add(self.of_day()) }
    }

    /// Returns year, month, day, hour and minute, and also the second and the nanosecond unless they are zero.
    pub fn components(self) -> Vec<u32> {
        let (year, month, day) = self.day().parts();
        let (minutes, millis) = (self.of_day() / MINUTE_MS, self.of_day() % MINUTE_MS);
        let mut all = vec![year, month, day, minutes / 60, minutes % 60];
        if millis > 0 {
            all.extend([millis / 1_000, millis % 1_000 * 1_000_000]);
        }
        all.into_iter().map(|part| u32::try_from(part).unwrap_or_default()).collect()
    }

    /// Returns the time of day alone: `10:20`.
    pub fn time_of_day(self) -> String {
        let minutes = self.of_day() / MINUTE_MS;
        format!("{:02}:{:02}", minutes / 60, minutes % 60)
    }

    /// Returns the milliseconds since midnight on these clocks.
    pub(super) const fn of_day(self) -> i64 {
        self.millis.rem_euclid(DAY_MS)
    }
}

impl Display for LocalTime {
    fn fmt(&self, f: &mut Formatter<'_>) -> FmtResult {
        write!(f, "{}T{}", self.day(), self.time_of_day())
    }
}

pub(super) fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns year, month and day of the date `days` after 1970-01-01 in the Gregorian calendar.
const fn date_of(days: i64) -> (i64, i64, i64) {
    // Here the year begins in March, so that the leap day is its last day.
    let days = days.saturating_add(719_468);
    let era = days.div_euclid(146_097);
    let day_of_era = days.rem_euclid(146_097);
    let year_of_era = (day_of_era - day_of_era / 1_460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let month = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * month + 2) / 5 + 1;
    let (month, next_year) = if month < 10 { (month + 3, 0) } else { (month - 9, 1) };
    (era * 400 + year_of_era + next_year, month, day)
}

/// Returns the number of days from 1970-01-01 in the Gregorian calendar.
const fn days_since_1970(year: i64, month: i64, day: i64) -> i64 {
    // Here the year begins in March, so that the leap day is its last day.
    let year = if month <= 2 { year - 1 } else { year };
    let era = year.div_euclid(400);
    let year_of_era = year.rem_euclid(400);
    let day_of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    era * 146_097 + year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year - 719_468
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_is_written_as_it_is_read_and_the_calendar_decides_which_exist() {
        for text in ["1970-01-01", "2024-02-29", "2000-03-01", "1969-12-31", "2026-12-31"] {
            assert_eq!(Day::parse(text).map(|day| day.to_string()).as_deref(), Some(text));
        }
        for text in ["2026-02-29", "2100-02-29", "2026-13-01", "2026-00-01", "2026-05", "2026-05-04-01", "+26-5-4", ""]
        {
            assert_eq!(Day::parse(text), None, "{text}");
        }
    }

    #[test]
    fn a_departure_is_repeated_on_other_days_at_the_same_time() {
        let time = LocalTime::parse("2026-02-27T10:20").unwrap();
        let next = time.on(time.day().plus(7));
        assert_eq!((next.to_string().as_str(), next.day().since(time.day())), ("2026-03-06T10:20", 7));
    }

    #[test]
    fn a_local_time_has_no_zone_and_its_seconds_are_components_only_if_it_has_any() {
        let components = |text| LocalTime::parse(text).map(LocalTime::components);

        assert_eq!(components("2026-05-04T10:20"), Some(vec![2026, 5, 4, 10, 20]));
        assert_eq!(components("2026-05-04T10:20:30.250"), Some(vec![2026, 5, 4, 10, 20, 30, 250_000_000]));
        assert_eq!(components("2026-05-04T10:20Z"), None);
    }

    #[test]
    fn a_day_begins_at_midnight_in_utc_whatever_the_zone_of_the_site() {
        crate::time::zone::set_site(Some("America/Toronto".into()));
        assert_eq!(Day::parse("2026-05-04").unwrap().midnight_in_utc().to_iso(), "2026-05-04T00:00:00.000Z");
    }
}
