//! The refresh interval of the monitor: the choices offered, and how the choice is stored.

use leptos::prelude::*;

use crate::browser::storage::keys;
use crate::config::DEFAULT_MONITOR_REFRESH_MS;
use crate::store::settings::SettingsStore;

/// The intervals offered, in seconds.
pub const CHOICES: [u32; 4] = [5, 10, 30, 60];

/// The chosen interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Interval {
    pub on: bool,
    /// Seconds between the end of a refresh and the next one. Retained while automatic refresh is off.
    pub seconds: u32,
}

/// Returns the interval chosen earlier in this browser, or that of the configuration. New choices are stored.
pub fn use_interval(monitor_refresh_ms: u32) -> RwSignal<Interval> {
    let (kept, keep, _) = keys::MONITOR_INTERVAL.watch();
    let kept = kept.with_untracked(|kept| Interval::from_stored(kept));
    let interval = RwSignal::new(kept.unwrap_or_else(|| Interval::from_config(monitor_refresh_ms)));
    Effect::watch(move || interval.get(), move |picked, _, _| keep.set(picked.to_stored()), false);
    interval
}

/// Returns the chosen pause in milliseconds, which follows new choices; 0 while automatic refresh is off.
pub(crate) fn use_pause_ms() -> Memo<u32> {
    let (kept, ..) = keys::MONITOR_INTERVAL.watch();
    let settings = use_context::<SettingsStore>();
    Memo::new(move |_| {
        let configured =
            settings.map_or(DEFAULT_MONITOR_REFRESH_MS, |settings| settings.config().read().monitor_refresh_ms);
        Interval::from_stored(&kept.read()).unwrap_or(Interval::from_config(configured)).pause_ms()
    })
}

/// Deletes the stored choice, so that the interval of the configuration applies again.
pub fn forget_interval() {
    keys::MONITOR_INTERVAL.remove();
}

impl Interval {
    /// Returns the pause between two refreshes in milliseconds; 0 while automatic refresh is off.
    pub const fn pause_ms(self) -> u32 {
        if self.on { self.seconds * 1_000 } else { 0 }
    }

    /// Converts the interval of the configuration, rounded up to whole seconds.
    pub fn from_config(monitor_refresh_ms: u32) -> Self {
        Self { on: true, seconds: monitor_refresh_ms.div_ceil(1_000).max(1) }
    }

    /// Parses the output of [`Interval::to_stored`]; anything else counts as not stored.
    pub fn from_stored(text: &str) -> Option<Self> {
        let (on, seconds) = match text.strip_prefix("off ") {
            Some(seconds) => (false, seconds),
            None => (true, text),
        };
        let seconds = seconds.parse().ok().filter(|seconds| (1..=3_600).contains(seconds))?;
        Some(Self { on, seconds })
    }

    pub fn to_stored(self) -> String {
        if self.on { self.seconds.to_string() } else { format!("off {}", self.seconds) }
    }

    /// Returns the offered intervals, including the present one if it is not a standard choice.
    pub fn offered(self) -> Vec<u32> {
        let mut offered = CHOICES.to_vec();
        if !offered.contains(&self.seconds) {
            let place = offered.iter().position(|known| *known > self.seconds).unwrap_or(offered.len());
            offered.insert(place, self.seconds);
        }
        offered
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_picked_is_read_back_as_it_was_kept() {
        for picked in [Interval { on: true, seconds: 30 }, Interval { on: false, seconds: 5 }] {
            assert_eq!(Interval::from_stored(&picked.to_stored()), Some(picked));
        }
    }

    #[test]
    fn a_kept_value_that_makes_no_sense_counts_as_none() {
        for text in ["", "0", "-5", "soon", "off", "off x", "99999999999"] {
            assert_eq!(Interval::from_stored(text), None, "{text:?}");
        }
    }

    #[test]
    fn an_unusual_interval_of_the_configuration_can_be_picked_too() {
        assert_eq!(Interval::from_config(15_000).offered(), [5, 10, 15, 30, 60]);
        assert_eq!(Interval::from_config(10_000).offered(), CHOICES);
    }
}
