//! How long a tab was closed before it was opened again.
//!
//! A browser brings back what a closed tab had stored: with "Reopen closed tab", after a restart, and with the back button.
//! On a shared computer the next person would be signed in as the previous one. Pages that the browser itself removed from
//! memory, as phones do with tabs in the background, were not left by anybody and stay signed in: they end without the
//! event `pagehide`.

use std::time::Duration;

use leptos::prelude::*;

use crate::browser::storage::keys;
use crate::time::Moment;

/// After this time, a session asks for the password again: long enough for a tab that was closed by mistake, and for a
/// look at another site.
const LONG: Duration = Duration::from_mins(15);

/// Returns whether this tab was closed, or displayed another site, for a long time before this page was opened.
pub fn was_long() -> bool {
    is_long(keys::LEFT.read().as_deref(), Moment::now())
}

fn is_long(left: Option<&str>, now: Moment) -> bool {
    let left: Option<i64> = left.and_then(|left| left.parse().ok());
    // A clock that was set back says nothing.
    left.is_some_and(|left| now.0 - left as f64 > LONG.as_millis() as f64)
}

/// Records when the user leaves the page, until the current owner is cleaned up. Calls `returned` if the browser had kept
/// the page as it was, and displays it again after a long time.
pub fn follow(returned: impl Fn() + 'static) {
    keys::LEFT.remove();
    let left = window_event_listener_untyped("pagehide", |_| {
        keys::LEFT.write(&(Moment::now().0 as i64).to_string());
    });
    let shown = window_event_listener_untyped("pageshow", move |_| {
        if was_long() {
            returned();
        }
        keys::LEFT.remove();
    });
    on_cleanup(move || {
        left.remove();
        shown.remove();
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tab_that_was_closed_for_a_quarter_of_an_hour_asks_again() {
        let now = Moment(10_000_000.0);
        let minutes_ago = |minutes: f64| format!("{:.0}", now.0 - minutes * 60_000.0);
        assert!(is_long(Some(&minutes_ago(16.0)), now));
        for left in [Some(minutes_ago(14.0)), Some(minutes_ago(-60.0)), Some("soon".to_owned()), None] {
            assert!(!is_long(left.as_deref(), now), "{left:?}");
        }
    }
}
