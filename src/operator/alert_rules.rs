//! The rules for alerts: how long a problem has to last, and the hours in which none are sent. Pure functions.

use crate::api_service::failover::Duration;

/// The offered delays before an alert is sent, in seconds.
pub const GRACES: [u32; 4] = [0, 10, 30, 60];

/// The chosen rules. By default, alerts are sent immediately.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AlertRules {
    /// The delay in seconds; one of [`GRACES`].
    pub grace_s: u32,
    pub quiet: Option<QuietHours>,
}

/// A period of the day, in minutes since midnight. It may extend past midnight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QuietHours {
    from: u16,
    to: u16,
}

impl QuietHours {
    /// Parses two times of day such as `22:00`; `None` if one is missing or both are the same.
    pub fn parse(from: &str, to: &str) -> Option<Self> {
        let (from, to) = (minute(from)?, minute(to)?);
        (from != to).then_some(Self { from, to })
    }

    /// Returns both times in the format of a time field.
    pub fn written(self) -> (String, String) {
        let write = |minute: u16| format!("{:02}:{:02}", minute / 60, minute % 60);
        (write(self.from), write(self.to))
    }

    const fn holds(self, minute: u16) -> bool {
        if self.from < self.to {
            self.from <= minute && minute < self.to
        } else {
            self.from <= minute || minute < self.to
        }
    }
}

/// Parses a time of day as minutes since midnight.
fn minute(text: &str) -> Option<u16> {
    let (hour, minute) = text.trim().split_once(':')?;
    let (hour, minute) = (hour.parse::<u16>().ok()?, minute.parse::<u16>().ok()?);
    (hour < 24 && minute < 60).then_some(hour * 60 + minute)
}

impl AlertRules {
    pub const fn grace(self) -> Duration {
        Duration::from_secs(self.grace_s as u64)
    }

    /// Returns whether no alerts are sent at this minute of the day.
    pub fn is_quiet(self, minute: u16) -> bool {
        self.quiet.is_some_and(|hours| hours.holds(minute))
    }

    /// Parses the output of [`AlertRules::to_stored`]. An invalid value is replaced by its default.
    pub fn from_stored(text: &str) -> Self {
        let mut words = text.split(' ');
        let grace_s = words.next().and_then(|word| word.parse().ok()).filter(|grace| GRACES.contains(grace));
        let quiet = words.next().and_then(|word| word.split_once('-'));
        Self { grace_s: grace_s.unwrap_or_default(), quiet: quiet.and_then(|(from, to)| QuietHours::parse(from, to)) }
    }

    /// Serialises the rules as `30` or `30 22:00-07:00`.
    pub fn to_stored(self) -> String {
        match self.quiet.map(QuietHours::written) {
            Some((from, to)) => format!("{} {from}-{to}", self.grace_s),
            None => self.grace_s.to_string(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quiet_hours_may_go_on_past_midnight() {
        let quiet = |from, to, at| {
            let rules = AlertRules { quiet: QuietHours::parse(from, to), ..AlertRules::default() };
            minute(at).is_some_and(|at| rules.is_quiet(at))
        };
        assert!(quiet("22:00", "07:00", "23:59") && quiet("22:00", "07:00", "06:59"));
        assert!(!quiet("22:00", "07:00", "07:00") && !quiet("22:00", "07:00", "21:59"));
        assert!(quiet("12:00", "14:00", "12:00") && !quiet("12:00", "14:00", "14:00"));
        assert!(!quiet("", "07:00", "03:00"), "a single time is not a period");
    }

    #[test]
    fn rules_are_read_back_as_they_were_kept_and_nonsense_is_none() {
        for rules in [
            AlertRules::default(),
            AlertRules { grace_s: 30, quiet: None },
            AlertRules { grace_s: 60, quiet: QuietHours::parse("22:30", "06:15") },
        ] {
            assert_eq!(AlertRules::from_stored(&rules.to_stored()), rules);
        }
        for text in ["", "soon", "7", "30 25:00-07:00", "30 22:00", "-1 -"] {
            assert_eq!(AlertRules::from_stored(text).quiet, None, "{text}");
        }
        assert_eq!(AlertRules::from_stored("7").grace_s, 0);
    }

    #[test]
    fn the_delay_is_in_seconds_and_quiet_hours_need_two_different_times_of_a_day() {
        assert_eq!(AlertRules::from_stored("30").grace(), Duration::from_secs(30));
        assert_eq!(["07:00", "24:00", "22:60"].map(|from| QuietHours::parse(from, "07:00")), [None; 3]);
        assert_eq!(QuietHours::parse("9:05", "23:59").map(QuietHours::written), Some(("09:05".into(), "23:59".into())));
    }
}
