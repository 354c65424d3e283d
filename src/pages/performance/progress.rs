//! The running test or the last one: a sentence, the time axis, the counts, and how long things took.

use leptos::html::Button;
use leptos::prelude::*;

use super::charts::{self, Results};
use super::events::events_at;
use super::figures::{Figure, Timed, Unit, counts, statistics, timed};
use super::sentence::{claims_rates, label, sentence};
use super::state::{Busy, Performance, Progress};
use crate::api_service::endpoints::performance::{GuessedUnits, TestResults};
use crate::components::section::{continue_at, data_section};
use crate::components::table::{Column, Table, plain_row};
use crate::hooks::{focused, use_now};
use crate::i18n::format;
use crate::i18n::performance::performance;
use crate::i18n::results::result;
use crate::operator::use_operator;
use crate::operator::words::with_article;
use crate::words::{named_node, whole_seconds};

fn count_list(results: Results, running: Memo<bool>) -> impl IntoView {
    let item = |figure: Figure| {
        view! { <div class="figure"><dt>{figure.name.clone()}</dt> <dd>{figure.written()}</dd></div> }
    };
    let list = move || {
        let all = results.with(|results| results.as_ref().map(|results| counts(results, results.bookings())));
        let has_rates = results.with(|all| all.as_ref().is_some_and(|all| claims_rates(all, running.get())));
        let is_shown = |figure: &Figure| figure.value.is_some() && (has_rates || figure.unit != Unit::Percent);
        all.into_iter().flatten().filter(is_shown).map(item).collect_view()
    };
    view! { <dl class="counts" data-testid="test-counts">{list}</dl> }
}

fn times(results: Results, has_bookings: Memo<bool>) -> impl IntoView {
    let rows = Signal::derive(move || {
        let all = results.with(|results| results.as_ref().map(|results| timed(results, results.bookings())));
        all.into_iter().flatten().filter(|row| row.figures[0].value.is_some()).collect::<Vec<_>>()
    });
    let has_percentiles = Memo::new(move |_| rows.with(|rows| rows.iter().any(|row| row.figures[1].value.is_some())));
    let columns = move || {
        let mut columns = vec![Column::name(|| performance().figure, |row: &Timed| row.name)];
        columns.extend((0..if has_percentiles.get() { 3 } else { 1 }).map(|at| {
            let heading = move || results.with(|all| Some(statistics(all.as_ref()?, has_bookings.get())[at]));
            Column::number(heading, move |row: &Timed| row.figures[at].written())
        }));
        columns
    };
    let note = move || match results.with(|all| all.as_ref().is_some_and(TestResults::has_single_numbers)) {
        _ if has_bookings.get() => result().over_bookings,
        true => result().over_last_reading,
        false => result().over_readings,
    };
    view! {
        <div>
            {move || view! {
                <Table
                    columns=columns()
                    rows=rows
                    key=|row| row.name
                    row=plain_row
                    class="table-narrow"
                    name="test-measures"
                />
            }}
            <p class="field-note">{note}</p>
        </div>
    }
}

/// Renders a note when the units of the results are a guess.
fn guessed_units(results: Results) -> impl IntoView {
    let unsure = Memo::new(move |_| results.with(|results| Some(results.as_ref()?.unsure)).unwrap_or_default());
    let words = move || {
        let (text, unsure) = (performance(), unsure.get());
        let parts = [unsure.rates.then_some(text.unsure_rates), unsure.duration.then_some(text.unsure_duration)];
        parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
    };
    view! {
        <p class="muted" data-testid="unsure" hidden=move || unsure.get() == GuessedUnits::default()>
            {words}
        </p>
    }
}

/// Renders whether a test is running, how far it is, and the button that stops it.
fn status(state: Performance, running: Memo<bool>) -> impl IntoView {
    let percent = Memo::new(move |_| {
        state.progress.value().with(|known| known.as_ref()?.status.progress).map(|part| part.clamp(0.0, 100.0))
    });
    let operator = use_operator();
    let can_spare = operator.select(|now| now.may_fail() != Some(0));
    let words = move || {
        let text = performance();
        if !running.get() {
            return text.idle.to_owned();
        }
        let node = state.with_results(|results| Some(named_node(&state.api.position_of_id(results.node()?))));
        let runs_on = if can_spare.get() { result().runs_on } else { result().runs_on_needed };
        node.map_or_else(|| text.running.to_owned(), |node| format!("{} {}", text.running, runs_on.fill([&node])))
    };
    let leader = operator.select(|now| now.leader.filter(|leader| leader.leads));
    let leads = move || leader.get().map(|leader| result().leads.sentence([&with_article(&[leader.node])]));
    let share = move || percent.get().map(|part| format::percent(part / 100.0));
    let stop = NodeRef::<Button>::new();
    // The button disappears with the test.
    let keep_focus = move |running: &bool, was_running: Option<&bool>, _| {
        let is_lost = focused().is_none_or(|focused| stop.get_untracked().is_some_and(|stop| *stop == focused));
        if !running && was_running == Some(&true) && is_lost {
            continue_at("test-title");
        }
    };
    Effect::watch(move || running.get(), keep_focus, false);
    let stopping = move || state.is_busy(Busy::Stopping);
    view! {
        <div class="test-status" data-testid="test-status" data-running=move || running.get().to_string()>
            <p>{words} " " <span class="muted">{leads}</span></p>
            <progress
                max="100"
                aria-label=move || performance().progress
                hidden=move || !running.get()
                prop:value=move || percent.get().unwrap_or_default().round() as u32
            ></progress>
            <span class="number" data-testid="test-progress" hidden=move || !running.get()>
                {move || share().unwrap_or_else(|| format::ABSENT.to_owned())}
            </span>
            <button
                type="button"
                class="btn"
                node_ref=stop
                data-testid="test-stop"
                hidden=move || !running.get()
                aria-busy=move || stopping().then_some("true")
                on:click=move |_| state.stop()
            >
                {move || if stopping() { performance().stopping } else { performance().stop }}
            </button>
        </div>
    }
}

/// Renders a warning while the figures of the running test are old. They reach the page through the cluster that is tested.
fn silence(state: Performance) -> AnyView {
    let now = use_now(1_000);
    let silent = Memo::new(move |_| {
        state.progress.value().with(|known| known.as_ref()?.silent_for(state.api.wall_clock_ms(now.get())))
    });
    let words = move || silent.get().map(|seconds| result().silent.fill([&whole_seconds(seconds)]));
    view! { <p class="test-silent" data-testid="test-silent" hidden=move || silent.get().is_none()>{words}</p> }
        .into_any()
}

/// Renders the progress and the results of the test.
pub fn progress(state: Performance) -> impl IntoView {
    let running =
        Memo::new(move |_| state.progress.value().with(|known| known.as_ref().is_some_and(Progress::is_running)));
    let results: Results = Memo::new(move |_| state.with_results(|all| all.has_outcome().then(|| all.clone())));
    let has_results = Memo::new(move |_| results.with(Option::is_some));
    let has_bookings = Memo::new(move |_| results.with(|all| all.as_ref().and_then(TestResults::bookings).is_some()));
    let events = Memo::new(move |_| {
        results.with(|all| all.as_ref().map(|all| events_at(state.api, all, &state.outages()))).unwrap_or_default()
    });
    let kept = Memo::new(move |_| {
        results.with(|all| state.history.read().run_of(all.as_ref()?).cloned()).filter(|_| !running.get())
    });
    // Single numbers were collected into a series only by the page that watched the test.
    let readings = Memo::new(move |_| kept.get().map(|run| run.results).or_else(|| results.get()));
    let has_untimed_outage =
        move || events.with(Vec::is_empty) && kept.with(|run| run.as_ref().is_some_and(|run| run.disturbed));
    let said = move || results.with(|all| Some(sentence(all.as_ref()?, running.get(), &events.get())));
    let content = view! {
        {status(state, running)} {move || running.get().then(|| silence(state))}
        <p class="muted" hidden=move || has_results.get() || running.get()>
            {move || performance().no_results}
        </p>
        <div class="stack" hidden=move || !has_results.get()>
            <div>
                <p class="test-sentence" data-testid="test-sentence">{said}</p>
                <p class="test-silent" data-testid="test-disturbed" hidden=move || !has_untimed_outage()>
                    {|| result().saw_an_outage}
                </p>
                <p class="field-note">{move || results.with(|all| all.as_ref().map(label))}</p>
            </div>
            {move || if has_bookings.get() { charts::timeline(results, events) } else { charts::of_readings(readings) }}
            {charts::event_list(results, events, Signal::default())}
            {count_list(results, running)}
            {guessed_units(results)}
            {times(results, has_bookings)}
        </div>
    };
    data_section("test", || performance().current.to_owned(), state.progress, content.into_any())
}
