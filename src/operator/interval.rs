//! The interval of the automatic refresh: the choices offered, and how the choice is stored.

use std::time::Duration;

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

/// A handle to the interval that governs every page: the operator's choice, or else that of the configuration. It is `Copy`.
#[derive(Clone, Copy)]
pub(crate) struct IntervalChoice {
    chosen: RwSignal<Option<Interval>>,
    /// The interval in milliseconds that a page offers in place of that of the configuration.
    offered_ms: RwSignal<Option<u32>>,
    settings: Option<SettingsStore>,
}

impl IntervalChoice {
    pub(super) fn restore() -> Self {
        let chosen = keys::MONITOR_INTERVAL.read().and_then(|text| Interval::from_stored(&text));
        Self { chosen: RwSignal::new(chosen), offered_ms: RwSignal::new(None), settings: use_context() }
    }

    /// Takes over what other tabs have chosen, and will choose until the current owner is cleaned up.
    pub(super) fn follow_other_tabs(self) {
        let (stored, ..) = keys::MONITOR_INTERVAL.watch();
        self.chosen.set(Interval::from_stored(&stored.read_untracked()));
        Effect::watch(move || stored.get(), move |text, _, _| self.chosen.set(Interval::from_stored(text)), false);
    }

    pub fn get(self) -> Interval {
        let configured = || Some(self.settings?.config().read().monitor_refresh_ms);
        let default_ms = || self.offered_ms.get().or_else(configured).unwrap_or(DEFAULT_MONITOR_REFRESH_MS);
        self.chosen.get().unwrap_or_else(|| Interval::from_config(default_ms()))
    }

    /// Changes the choice in every tab.
    pub fn change(self, change: impl FnOnce(&mut Interval)) {
        let mut interval = untrack(|| self.get());
        change(&mut interval);
        keys::MONITOR_INTERVAL.write(&interval.to_stored());
        self.chosen.set(Some(interval));
    }

    /// Deletes the choice, so that the interval of the configuration applies again.
    pub fn forget(self) {
        keys::MONITOR_INTERVAL.remove();
        self.chosen.set(None);
    }

    /// Replaces the interval of the configuration until the current owner is cleaned up.
    pub fn offer(self, refresh_ms: u32) {
        self.offered_ms.set(Some(refresh_ms));
        on_cleanup(move || {
            self.offered_ms.try_set(None);
        });
    }
}

impl Interval {
    /// Returns the pause between two refreshes; `None` while automatic refresh is off.
    pub(crate) fn every(self) -> Option<Duration> {
        self.on.then(|| Duration::from_secs(self.seconds.into()))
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

    #[test]
    fn the_interval_of_the_configuration_is_rounded_up_and_none_applies_while_it_is_off() {
        let every = [0, 1_001, 90_000].map(|ms| Interval::from_config(ms).every());
        assert_eq!(every, [1, 2, 90].map(|seconds| Some(Duration::from_secs(seconds))));
        assert_eq!(Interval { on: false, seconds: 5 }.every(), None);
        assert_eq!(Interval::from_config(90_000).offered(), [5, 10, 30, 60, 90]);
    }

    #[test]
    fn the_choice_of_the_operator_outranks_what_a_page_offers_while_it_is_open() {
        Owner::new().with(|| {
            let choice =
                IntervalChoice { chosen: RwSignal::default(), offered_ms: RwSignal::default(), settings: None };
            let seconds = || untrack(|| choice.get().seconds);
            let page = Owner::new();
            page.with(|| choice.offer(7_000));
            assert_eq!(seconds(), 7);

            choice.chosen.set(Some(Interval { on: true, seconds: 30 }));
            assert_eq!(seconds(), 30);

            choice.chosen.set(None);
            page.cleanup();
            assert_eq!(seconds(), 10);
        });
    }
}
