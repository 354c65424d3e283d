//! The refresh interval as a signal of its own.

use leptos::prelude::*;

use crate::browser::storage::keys;
use crate::operator::Operator;
use crate::operator::interval::Interval;

/// Returns the interval chosen earlier in this browser, or that of the configuration. New choices are stored.
pub fn use_interval(monitor_refresh_ms: u32) -> RwSignal<Interval> {
    let (kept, keep, _) = keys::MONITOR_INTERVAL.watch();
    let kept = kept.with_untracked(|kept| Interval::from_stored(kept));
    let interval = RwSignal::new(kept.unwrap_or_else(|| Interval::from_config(monitor_refresh_ms)));
    Effect::watch(move || interval.get(), move |picked, _, _| keep.set(picked.to_stored()), false);
    interval
}

/// Deletes the stored choice, so that the interval of the configuration applies again.
pub fn forget_interval() {
    match use_context::<Operator>() {
        Some(operator) => operator.interval.forget(),
        None => keys::MONITOR_INTERVAL.remove(),
    }
}

#[doc(hidden)]
impl Interval {
    /// Returns the pause between two refreshes in milliseconds; 0 while automatic refresh is off.
    pub const fn pause_ms(self) -> u32 {
        if self.on { self.seconds * 1_000 } else { 0 }
    }
}
