//! A timer that also runs while the page is hidden.

use std::time::Duration;

use leptos::prelude::*;

/// Calls `tick` at this interval until the current owner is cleaned up.
pub(crate) fn use_timer(interval: Duration, tick: impl Fn() + 'static) {
    if let Ok(timer) = set_interval_with_handle(move || untrack(&tick), interval) {
        on_cleanup(move || timer.clear());
    }
}
