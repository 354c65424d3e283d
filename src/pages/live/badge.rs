//! The state of a stream in the live demonstration, and polling as its replacement.

use leptos::prelude::*;

use crate::hooks::{StreamState, use_polling};
use crate::i18n::live::{LiveText, live};
use crate::store::cluster::ClusterStore;
use crate::words::{NBSP, node_name};

/// Live charts are redrawn once a second, regardless of the rate of events.
pub(super) const DRAW_MS: u32 = 1_000;

/// The polling interval without a stream, in milliseconds.
const WITHOUT_STREAM_MS: u32 = 5_000;

/// What stands in for a stream.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Polled {
    /// The stream delivers the changes, or nobody sees them.
    No,
    /// A stream usually opens before the first interval has passed.
    Later,
    Now,
}

/// Calls `ask` periodically while there is no stream that would deliver the changes.
pub(super) fn ask_without_stream(state: Signal<StreamState>, ask: impl Fn() + 'static) {
    let polled = Memo::new(move |_| match state.get() {
        StreamState::Live { .. } | StreamState::Parked => Polled::No,
        StreamState::Connecting | StreamState::Lost => Polled::Later,
        StreamState::Unsupported => Polled::Now,
    });
    let pause_ms = Signal::derive(move || if polled.get() == Polled::No { 0 } else { WITHOUT_STREAM_MS });
    let before = StoredValue::new(Polled::No);
    use_polling(pause_ms, move || {
        let polled = polled.get_untracked();
        let is_first = before.get_value() != polled;
        before.set_value(polled);
        if polled == Polled::Now || (polled == Polled::Later && !is_first) {
            ask();
        }
        std::future::ready(())
    });
}

/// Renders the state of a stream, with the node that it comes from.
pub(super) fn stream_badge(name: fn(&LiveText) -> &'static str, state: Signal<StreamState>) -> impl IntoView + use<> {
    let store = expect_context::<ClusterStore>();
    let words = Signal::derive(move || {
        let text = live();
        let state = match state.get() {
            StreamState::Connecting => text.stream_connecting.to_owned(),
            // With a regular space, because scripts search for the text. The badge never wraps.
            StreamState::Live { node } => {
                let name = store.index_of(&node).map_or_else(|| node.to_string(), node_name);
                text.stream_live.fill([&name.replace(NBSP, " ")])
            }
            StreamState::Lost => text.stream_lost.to_owned(),
            StreamState::Parked => text.stream_parked.to_owned(),
            StreamState::Unsupported => text.stream_unsupported.to_owned(),
        };
        format!("{} – {state}", name(text))
    });
    let class = Signal::derive(move || match state.get() {
        StreamState::Live { .. } => "badge badge-ok",
        StreamState::Lost => "badge badge-warn",
        _ => "badge",
    });
    view! {
        <p class="stream" translate="no">
            <span class=class data-testid="stream" data-stream=move || state.get().as_str()>
                {words}
            </span>
        </p>
    }
}
