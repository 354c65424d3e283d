//! Detects when a part of the page is about to scroll into view, so that its content can be loaded.

use std::time::Duration;

use leptos::html::Span;
use leptos::prelude::*;
use leptos_use_intersection_observer::{UseIntersectionObserverOptions, use_intersection_observer_with_options};
use leptos_use_timeout_fn::use_timeout_fn;
use web_sys::IntersectionObserverEntry;

/// Half a screen ahead, so that the content is ready when the user scrolls to it.
const REACH: &str = "50% 0px";

/// Returns whether `place` has come near the visible part of the page. The value never returns to false, and becomes
/// true after `latest` in any case, because a page may be printed or searched without being scrolled.
pub fn use_near(place: NodeRef<Span>, latest: Duration) -> Memo<bool> {
    let near = RwSignal::new(false);
    let timeout = use_timeout_fn(move |()| near.set(true), latest.as_millis() as f64);
    (timeout.start)(());
    use_intersection_observer_with_options(
        place,
        move |entries, observer| {
            if entries.iter().any(IntersectionObserverEntry::is_intersecting) {
                near.set(true);
                observer.disconnect();
            }
        },
        UseIntersectionObserverOptions::default().root_margin(REACH),
    );
    Memo::new(move |_| near.get())
}
