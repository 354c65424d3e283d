//! The running test or the last one: its progress and its results so far.

use leptos::prelude::*;

use super::history::{failure_rate, size};
use super::state::{Busy, Performance, Progress, measure_unit, measure_words, rate_value, rate_words};
use crate::api_service::endpoints::performance::{GuessedUnits, Measure, Rate, TestResults};
use crate::components::chart::geometry::{Summary, numbered, percentile};
use crate::components::chart::{Axis, Chart, Line};
use crate::components::figures::{Figure, known_figures};
use crate::components::section::data_section;
use crate::components::table::{Column, Table, plain_row};
use crate::i18n::format;
use crate::i18n::performance::{PerformanceText, performance};

/// A figure of the results.
fn figure(
    state: Performance,
    name: Signal<String>,
    read: impl Fn(&TestResults) -> Option<String> + Send + Sync + 'static,
) -> Figure {
    (name, Signal::derive(move || state.with_results(&read).unwrap_or_else(|| format::ABSENT.to_owned())))
}

/// Formats the duration of a test, which backends report in seconds.
pub(super) fn seconds(seconds: f64) -> String {
    format!("{}\u{a0}s", format::decimal(seconds))
}

pub(super) fn measured(measure: Measure, value: f64) -> String {
    format!("{}\u{a0}{}", format::measured(value), measure_unit(measure)(performance()))
}

fn result_figures(state: Performance) -> impl IntoView {
    let mut list = vec![
        figure(state, state.words(|text| text.duration), |results| results.duration.map(seconds)),
        figure(state, state.words(|text| text.failure_rate), |results| {
            failure_rate(results).map(|rate| format::percent(rate / 100.0))
        }),
    ];
    list.extend(Rate::ALL.map(|rate| {
        figure(state, state.words(rate_words(rate)), move |results| {
            results.rate(rate).map(|value| rate_value(rate, value))
        })
    }));
    view! {
        {known_figures(list)}
        {measures(state)}
    }
}

/// Renders the mean and the percentiles of each series.
fn measures(state: Performance) -> impl IntoView {
    let figure = move |read: fn(&[f64]) -> Option<f64>| {
        move |measure: &Measure| {
            let known = state.with_results(|results| read(results.reported(*measure)));
            known.map_or_else(|| format::ABSENT.to_owned(), |value| measured(*measure, value))
        }
    };
    let mean = |values: &[f64]| Summary::of(values.iter().copied()).map(|summary| summary.mean);
    let columns = vec![
        Column::name(|| performance().figure, |measure: &Measure| measure_words(*measure)(performance())),
        Column::number(|| performance().mean, figure(mean)),
        Column::number("p95", figure(|values| percentile(values, 0.95))),
        Column::number("p99", figure(|values| percentile(values, 0.99))),
    ];
    view! {
        <Table
            columns=columns
            rows=Signal::stored(Measure::ALL.to_vec())
            key=|measure| *measure as usize
            row=plain_row
            class="table-narrow"
            name="test-measures"
        />
    }
}

/// Renders a note when the units of the results are a guess.
fn guessed_units(state: Performance) -> impl IntoView {
    let unsure = Memo::new(move |_| state.with_results(|results| Some(results.unsure)).unwrap_or_default());
    let words = move || unsure_words(performance(), unsure.get()).unwrap_or_default();
    view! {
        <p class="muted" data-testid="unsure" hidden=move || unsure.get() == GuessedUnits::default()>
            {words}
        </p>
    }
}

/// Returns the text about units that are a guess; `None` if there are none.
pub(super) fn unsure_words(text: &PerformanceText, unsure: GuessedUnits) -> Option<String> {
    let parts = [unsure.rates.then_some(text.unsure_rates), unsure.duration.then_some(text.unsure_duration)];
    let present: Vec<&str> = parts.into_iter().flatten().collect();
    (!present.is_empty()).then(|| present.join(" "))
}

/// Renders causal latency and consensus in one chart, because their comparison is the purpose of a test.
fn result_charts(state: Performance) -> impl IntoView {
    let line = |measure| {
        let points =
            Memo::new(move |_| state.with_results(|it| Some(numbered(it.series(measure)))).unwrap_or_default());
        Line { name: state.words(measure_words(measure)), points: points.into(), steady: false }
    };
    let empty = state.words(|text| text.no_results);
    let chart = |id, title, measure| Chart::lines(id, Axis::Sample, title, state.words(measure_unit(measure)), empty);
    let times = chart("chart-test-latency", state.words(|text| text.times), Measure::VcubeLatency);
    let throughput = chart("chart-test-throughput", state.words(|text| text.throughput), Measure::Throughput);
    view! {
        <div class="charts">
            {times.view(vec![line(Measure::VcubeLatency), line(Measure::RaftConsensus)])}
            {throughput.view(vec![line(Measure::Throughput)])}
        </div>
    }
}

/// Returns the sentence about the last test if it ended early.
fn interrupted(state: Performance) -> Option<String> {
    let lasted = state.with_results(|results| results.duration.filter(|_| results.completed == Some(false)))?;
    Some(performance().interrupted.fill([&seconds(lasted)]))
}

/// Renders the progress and the results of the test.
pub fn progress(state: Performance) -> impl IntoView {
    let status =
        Memo::new(move |_| state.progress.value().with(|known| known.as_ref().map(|known| known.status.clone())));
    let running =
        Memo::new(move |_| state.progress.value().with(|known| known.as_ref().is_some_and(Progress::is_running)));
    let percent =
        Memo::new(move |_| status.with(|status| status.as_ref()?.progress).map(|part| part.clamp(0.0, 100.0)));
    let has_results = Memo::new(move |_| state.with_results(|results| Some(!results.is_empty())) == Some(true));
    let sentence = Signal::derive(move || {
        let text = performance();
        if running.get() {
            return text.running.to_owned();
        }
        interrupted(state).unwrap_or_else(|| text.idle.to_owned())
    });
    let share = move || percent.get().map(|part| format::percent(part / 100.0));
    let stopping = move || state.is_busy(Busy::Stopping);
    let content = view! {
        <div class="test-status" data-testid="test-status" data-running=move || running.get().to_string()>
            <p>{sentence}</p>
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
                data-testid="test-stop"
                hidden=move || !running.get()
                aria-busy=move || stopping().then_some("true")
                on:click=move |_| state.stop()
            >
                {move || if stopping() { performance().stopping } else { performance().stop }}
            </button>
        </div>
        <p class="muted" hidden=move || has_results.get() || running.get()>
            {move || performance().no_results}
        </p>
        <div class="stack" hidden=move || !has_results.get()>
            {result_figures(state)} {guessed_units(state)} {result_charts(state)}
        </div>
    };
    let title = move || {
        let size = state.with_results(|results| Some(size(results)));
        match size.filter(|size| !size.is_empty()) {
            Some(size) => format!("{}\u{a0}: {size}", performance().current),
            None => performance().current.to_owned(),
        }
    };
    data_section("test", title, state.progress, content.into_any())
}
