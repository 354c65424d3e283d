//! The seconds after a condition has ended, in which what it has left behind is no news.

use leptos::prelude::*;
use leptos_use_timeout_fn::use_timeout_fn;
use monitor::RECONNECTS_WITHIN;

/// Returns whether `holds` has ceased to be true within the last seconds.
pub(crate) fn use_aftermath(holds: Signal<bool>) -> Signal<bool> {
    let has_held = RwSignal::new(false);
    let timeout = use_timeout_fn(move |()| has_held.set(false), RECONNECTS_WITHIN.as_millis() as f64);
    let (start, stop) = (timeout.start, timeout.stop);
    let follow = move |holds: &bool, held: Option<&bool>, _| match (holds, held) {
        (true, None | Some(false)) => {
            stop();
            has_held.set(true);
        }
        (false, Some(true)) => start(()),
        _ => {}
    };
    Effect::watch(move || holds.get(), follow, true);
    Signal::derive(move || has_held.get() && !holds.get())
}
