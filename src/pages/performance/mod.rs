//! Performance tests: start, progress, history and comparison.

mod charts;
mod compare;
mod events;
mod export;
mod fields;
mod figures;
mod form;
pub(crate) mod history;
mod progress;
mod runs;
mod sentence;
mod state;

use leptos::prelude::*;

use crate::shell::page::Page;
use compare::compare;
use form::form;
use progress::progress;
use runs::runs;
use state::Performance;

pub(crate) use events::events_at;
pub(crate) use figures::Unit;
pub(crate) use sentence::{asked_rate, sentence};
pub(crate) use state::failure_text;
pub use state::remember_running;

#[component]
pub fn PerformancePage() -> impl IntoView {
    let state = Performance::new();
    view! {
        <Page name="performance" title=state.words(|text| text.title)>
            <div class="columns columns-aside">{form(state)} {progress(state)}</div>
            {runs(state)}
            {compare(state)}
        </Page>
    }
}
