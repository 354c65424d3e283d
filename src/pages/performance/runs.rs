//! The history of runs, with export and selection for comparison.

use leptos::prelude::*;

use super::history::{History, NAME_CHARS, Run};
use super::sentence::{label, sentence};
use super::state::Performance;
use crate::api_service::endpoints::performance::Rate;
use crate::components::dialog::Dialog;
use crate::components::download::{self, FileKind};
use crate::components::section::section;
use crate::components::table::{Column, Table};
use crate::i18n::common::common;
use crate::i18n::format;
use crate::i18n::performance::performance;
use crate::i18n::results::result;
use crate::i18n::template::capitalised;
use crate::spreadsheet;

/// Renders the button that selects a run as A (0) or B (1) of the comparison.
fn choice(state: Performance, run: Signal<Run>, place: usize) -> impl IntoView {
    let (chosen, key) = (state.chosen[place], move || run.with_untracked(Run::key));
    let (letter, group) = if place == 0 { ("A", "compare-a") } else { ("B", "compare-b") };
    view! {
        <label class="run-choice">
            <input
                type="radio"
                name=group
                data-testid=group
                aria-label=move || performance().as_run.fill([&run.with(Run::title), letter])
                prop:checked=Signal::derive(move || chosen.get() == Some(key()))
                on:change=move |_| chosen.set(Some(key()))
            />
            <span aria-hidden="true">{letter}</span>
        </label>
    }
}

fn name(state: Performance, run: Signal<Run>) -> impl IntoView {
    let name = Memo::new(move |_| run.with(|run| run.name.clone()));
    view! {
        <input
            class="input run-name"
            data-testid="run-name"
            maxlength=NAME_CHARS
            autocomplete="off"
            aria-label=move || result().name_of.fill([&format::date_time(run.with(|run| run.at))])
            placeholder=|| result().name
            prop:value=name
            on:change=move |event| state.rename(&run.with_untracked(Run::key), &event_target_value(&event))
        />
    }
}

fn outcome(state: Performance, run: &Run) -> impl IntoView + use<> {
    let results = &run.results;
    let unsure_rate = results.rate(Rate::Success).filter(|_| results.unsure.rates).map(|_| unsure_note());
    let happened = state
        .happened(run)
        .map(|words| view! { <span class="row-note run-events" data-testid="disturbed">{capitalised(&words)}</span> });
    view! {
        {sentence(results, false, &[])} {unsure_rate} {happened}
        <span class="row-note">
            {format!("{} · {}", format::date_time(run.at), label(results)).trim_end_matches(" · ").to_owned()}
        </span>
    }
}

/// Renders the mark next to a figure whose unit is a guess.
pub(super) fn unsure_note() -> impl IntoView {
    view! {
        <span class="row-note" data-testid="unsure-figure">
            {|| performance().unsure}
        </span>
    }
}

/// A file that the history can be saved as.
struct Export {
    test_id: &'static str,
    words: fn() -> &'static str,
    kind: FileKind,
    file: &'static str,
    content: fn(&History) -> String,
    is_possible: fn(&Run) -> bool,
}

const RUNS: Export = Export {
    test_id: "export-csv",
    words: || performance().export_csv,
    kind: FileKind::Csv,
    file: "vcube-performance",
    content: |history| history.to_csv(spreadsheet::time),
    is_possible: |_| true,
};

const EXPORTS: [Export; 3] = [
    RUNS,
    Export {
        test_id: "export-seconds",
        words: || result().export_seconds,
        file: "vcube-performance-seconds",
        content: History::seconds_to_csv,
        is_possible: |run| run.results.bookings().is_some(),
        ..RUNS
    },
    Export {
        test_id: "export-json",
        words: || performance().export_json,
        kind: FileKind::Json,
        content: |history| history.to_json(format::iso),
        ..RUNS
    },
];

fn export(state: Performance, Export { test_id, words, kind, file, content, is_possible }: Export) -> impl IntoView {
    let save = move |_| {
        if download::save(&state.history.with_untracked(content), kind, file, js_sys::Date::now()).is_err() {
            state.notices.error(common().export_failed);
        }
    };
    let is_hidden = move || !state.history.with(|history| history.runs().iter().any(is_possible));
    view! {
        <button type="button" class="btn btn-small" data-testid=test_id hidden=is_hidden on:click=save>
            {move || words()}
        </button>
    }
}

fn clear_dialog(state: Performance, asked: RwSignal<bool>) -> impl IntoView {
    let accept = move |()| {
        asked.set(false);
        state.clear_history();
    };
    view! {
        <Dialog
            open=asked
            title=state.words(|text| text.clear_title)
            on_cancel=Callback::new(move |()| asked.set(false))
            on_accept=Callback::new(accept)
            no=state.words(|text| text.clear_no)
            yes=state.words(|text| text.clear_yes)
        >
            <p>{state.words(|text| text.clear_effect)}</p>
        </Dialog>
    }
}

/// Renders the history of runs.
pub fn runs(state: Performance) -> impl IntoView {
    let asked = RwSignal::new(false);
    let empty = Memo::new(move |_| state.history.with(|history| history.runs().is_empty()));
    let columns = vec![
        Column::controls(|| performance().compare_a, move |run| choice(state, run, 0)),
        Column::controls(|| performance().compare_b, move |run| choice(state, run, 1)),
        Column::controls(|| result().name, move |run| name(state, run)),
        Column::name(|| result().outcome, move |run: &Run| outcome(state, run)),
    ];
    let row = |run: Signal<Run>, cells| {
        view! { <tr data-testid="run" data-test=run.with_untracked(Run::key)>{cells}</tr> }.into_any()
    };
    let content = view! {
        <p class="muted" hidden=empty>{state.words(|text| text.history_text)}</p>
        <Table
            columns=columns
            rows=Signal::derive(move || state.history.with(|history| history.runs().to_vec()))
            key=Run::key
            row=row
            class="table-cards table-runs"
        >
            <p>{|| performance().history_empty}</p>
        </Table>
        <div class="run-tools" hidden=move || empty.get()>
            {EXPORTS.into_iter().map(|file| export(state, file)).collect_view()}
            <button type="button" class="btn btn-small" data-testid="clear-history" on:click=move |_| asked.set(true)>
                {state.words(|text| text.clear)}
            </button>
        </div>
        {clear_dialog(state, asked)}
    };
    section("runs", state.words(|text| text.history), content.into_any())
}
