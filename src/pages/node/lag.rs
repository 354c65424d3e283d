//! How far a node is behind: in log entries, in time, and with its trend.

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::failover::{Duration, Timestamp};
use crate::i18n::monitor::MonitorText;
use crate::store::cluster::ClusterStore;

/// The period over which the growth of the log is averaged.
const WINDOW: Duration = Duration::from_secs(60);

/// The trend of a lag.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Trend {
    #[default]
    Level,
    Growing,
    Shrinking,
}

impl Trend {
    pub const fn word(self, text: &MonitorText) -> &'static str {
        match self {
            Self::Level => text.lag_level,
            Self::Growing => text.lag_growing,
            Self::Shrinking => text.lag_shrinking,
        }
    }
}

/// The number of log entries that a node lacked at its last check, and the trend since the check before.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lag {
    pub entries: u64,
    pub trend: Trend,
}

impl Lag {
    /// Creates the lag after a check at which `entries` were missing. `before` is the lag after the previous check.
    pub fn after(before: Option<Self>, entries: u64) -> Self {
        let trend = match before.map(|before| before.entries.cmp(&entries)) {
            Some(std::cmp::Ordering::Less) => Trend::Growing,
            Some(std::cmp::Ordering::Greater) => Trend::Shrinking,
            _ => Trend::Level,
        };
        Self { entries, trend }
    }

    /// Returns the time in which the cluster writes the missing entries at this rate; `None` while it writes nothing.
    pub fn time(self, entries_a_second: Option<f64>) -> Option<Duration> {
        let pace = entries_a_second.filter(|pace| *pace > 0.0)?;
        Duration::try_from_secs_f64(self.entries as f64 / pace).ok()
    }
}

/// The commit indexes observed in the last minute.
#[derive(Clone, Debug, Default)]
struct Pace(Vec<(Timestamp, u64)>);

impl Pace {
    fn see(&mut self, now: Timestamp, index: u64) {
        self.0.retain(|(at, _)| now.since(*at) <= WINDOW);
        self.0.push((now, index));
    }

    /// Returns `None` until two observations are at least a second apart.
    fn entries_a_second(&self) -> Option<f64> {
        let ((began, first), (ended, last)) = (self.0.first()?, self.0.last()?);
        let span = ended.since(*began).as_secs_f64();
        (span >= 1.0).then(|| last.saturating_sub(*first) as f64 / span)
    }
}

/// Returns the number of log entries per second that the cluster writes, according to its health responses.
pub fn use_pace(api: ApiService, store: ClusterStore) -> Signal<Option<f64>> {
    let highest = store.part(|overview| overview.highest_commit);
    let pace = StoredValue::new(Pace::default());
    Memo::new(move |_| {
        let index = highest.get()?;
        pace.update_value(|pace| pace.see(api.now(), index));
        pace.with_value(Pace::entries_a_second)
    })
    .into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lag_knows_where_it_is_going_from_one_check_to_the_next() {
        let mut lag = Lag::after(None, 4);
        assert_eq!(lag.trend, Trend::Level);
        for (entries, trend) in [(9, Trend::Growing), (9, Trend::Level), (0, Trend::Shrinking)] {
            lag = Lag::after(Some(lag), entries);
            assert_eq!(lag, Lag { entries, trend });
        }
    }

    #[test]
    fn a_lag_is_as_long_as_the_cluster_took_to_write_it() {
        let mut pace = Pace::default();
        let at = |second: u64| Timestamp::from_millis(second * 1_000);
        pace.see(at(0), 9_000);
        assert_eq!(pace.entries_a_second(), None);
        pace.see(at(50), 10_000);
        pace.see(at(70), 10_040);
        assert_eq!(pace.entries_a_second(), Some(2.0), "values older than a minute are ignored");
        assert_eq!(Lag::after(None, 3).time(pace.entries_a_second()), Some(Duration::from_millis(1_500)));
        assert_eq!(Lag::after(None, 3).time(Some(0.0)), None);
    }
}
