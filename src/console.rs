//! Mirrors the journal to the browser's console, one line per event. Operators often look there first; the export
//! contains everything.

use std::cell::Cell;

use crate::api_service::ApiService;
use crate::api_service::endpoints::listed::Unreadable;

/// Writes events to the console for the lifetime of the page. A release build omits events about single requests,
/// because a burst of them would hide the others.
pub fn follow(api: ApiService) {
    let written = Cell::new(0);
    let subscription = api.client().on_change(move || {
        // Simultaneous events are written in a single call. A round of checks of a thousand hanging nodes would
        // otherwise cause a thousand calls.
        let mut lines = String::new();
        for entry in api.client().journal_since(written.get()) {
            written.set(entry.sequence + 1);
            if entry.event.is_of_one_request() && !cfg!(debug_assertions) {
                continue;
            }
            let (kind, node) = (entry.event.kind(), entry.event.node().map_or("", |url| url));
            let state = entry.event.new_state().map_or("", |state| state.as_str());
            for word in ["\nfailover: ", kind, " ", node, " ", state] {
                lines.push_str(word);
            }
        }
        if let Some(lines) = lines.get(1..) {
            web_sys::console::info_1(&lines.into());
        }
    });
    // The subscription lasts as long as the page.
    std::mem::forget(subscription);
    api.on_unreadable(|path, unreadable| {
        let Unreadable { count, total, first } = unreadable;
        web_sys::console::warn_1(&format!("{path}: {count} of {total} could not be read: {first}").into());
    });
}
