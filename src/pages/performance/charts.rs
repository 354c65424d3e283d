//! The charts of one result, or of two.

use leptos::prelude::*;

use super::events::Event;
use super::figures::{Unit, measure_name};
use crate::api_service::endpoints::performance::{BookedSecond, Measure, TestResults};
use crate::components::chart::geometry::numbered;
use crate::components::chart::{Axis, Chart, Line, Mark, Point, words};
use crate::i18n::chart::chart as chart_words;
use crate::i18n::performance::performance;
use crate::i18n::results::result;

/// The results of a test, if there are any.
pub type Results = Memo<Option<TestResults>>;

/// Returns a value of each second, in the middle of that second. Two gaps make the axis begin and end with the test.
fn by_second(name: Signal<String>, results: Results, value: fn(&BookedSecond) -> Option<f64>) -> Line {
    let points = move |results: &Option<TestResults>| {
        let seconds = &results.as_ref()?.bookings()?.seconds;
        let point = |(index, second): (usize, &BookedSecond)| Point { at: index as f64 + 0.5, value: value(second) };
        let [first, last] = [0, seconds.len()].map(|at| Point { at: at as f64, value: None });
        Some([first].into_iter().chain(seconds.iter().enumerate().map(point)).chain([last]).collect())
    };
    Line { name, points: Signal::derive(move || results.with(points).unwrap_or_default()), steady: false }
}

fn readings(name: Signal<String>, results: Results, measure: Measure) -> Line {
    let points = move || results.with(|results| Some(numbered(results.as_ref()?.series(measure)))).unwrap_or_default();
    Line { name, points: Signal::derive(points), steady: false }
}

fn chart(id: &'static str, title: Signal<String>, unit: &'static str) -> Chart {
    Chart::lines(id, Axis::Sample, title, Signal::stored(unit.to_owned()), words(|| performance().no_readings))
}

fn name_of(measure: Measure) -> Signal<String> {
    Signal::derive(move || measure_name(measure).to_owned())
}

fn booked(second: &BookedSecond) -> Option<f64> {
    Some(second.booked as f64)
}

fn marks(events: Memo<Vec<Event>>) -> Signal<Vec<Mark>> {
    let mark = |event: &Event| Mark { from: event.from, to: event.to };
    Signal::derive(move || events.with(|events| events.iter().map(mark).collect()))
}

/// Renders the bookings of each second and how long they took, on one time axis with the events on it.
pub fn timeline(results: Results, events: Memo<Vec<Event>>) -> AnyView {
    let marks = marks(events);
    let per_second = words(|| result().per_second);
    let times = vec![
        by_second(words(|| result().median), results, |second| second.p50_ms),
        by_second(words(|| result().slowest), results, |second| second.max_ms),
    ];
    view! {
        <div class="timeline-charts">
            {chart("chart-test-throughput", per_second, "")
                .over_seconds(vec![by_second(per_second, results, booked)], marks)}
            {chart("chart-test-latency", words(|| result().booking_time), "ms").over_seconds(times, marks)}
        </div>
    }
    .into_any()
}

/// Renders what the marks on the time axis are, and where the load ended if the axis goes beyond that. `lead` begins each
/// line.
pub fn event_list(results: Results, events: Memo<Vec<Event>>, lead: Signal<String>) -> impl IntoView {
    let line = move |event: &Event| {
        let [from, to] = [event.from, event.to].map(|at| Unit::Seconds.written(at));
        // Nodes are asked only a few times a second.
        let is_to_the_end =
            results.with(|all| all.as_ref()?.duration).is_some_and(|lasted| (event.to - lasted).abs() < 0.5);
        let when = match event.to > event.from {
            true if is_to_the_end => result().to_the_end.fill([&from]),
            true => result().from_to.fill([&from, &to]),
            false => from,
        };
        let seen = event.is_seen_here.then(|| format!(" ({})", result().seen_here));
        view! {
            <li data-testid="test-event">
                <span class="chart-mark" class:chart-moment=event.to == event.from aria-hidden="true"></span>
                <b>{lead}</b>
                {format!("{}{}{}", chart_words().lead.fill([&when]), event.what.words(), seen.unwrap_or_default())}
            </li>
        }
    };
    let load_ended = Memo::new(move |_| results.with(|all| load_ended_before_the_last(all.as_ref()?)));
    let end = move |at| {
        let when = chart_words().lead.fill([&Unit::Seconds.written(at)]);
        view! { <li class="muted" data-testid="load-ended"><b>{lead}</b> {when} {result().load_ended}</li> }
    };
    view! {
        <ul
            class="test-events"
            aria-label=|| result().events
            hidden=move || events.with(Vec::is_empty) && load_ended.get().is_none()
        >
            {move || events.with(|events| events.iter().map(line).collect_view())}
            {move || load_ended.get().map(end)}
        </ul>
    }
}

/// Returns when the load ended, if bookings were made after that. Their second is no whole one, and would look like a dip.
fn load_ended_before_the_last(results: &TestResults) -> Option<f64> {
    let seconds = results.bookings()?.seconds.len() as f64;
    results.duration.filter(|load| results.completed == Some(true) && seconds > *load)
}

/// Renders the readings of a backend that has no timeline.
pub fn of_readings(results: Results) -> AnyView {
    let line = |measure| readings(name_of(measure), results, measure);
    let times = vec![line(Measure::VcubeLatency), line(Measure::RaftConsensus)];
    view! {
        <div class="charts">
            {chart("chart-test-latency", words(|| performance().times), "ms").view(times)}
            {chart("chart-test-throughput", name_of(Measure::Throughput), "").view(vec![line(Measure::Throughput)])}
        </div>
    }
    .into_any()
}

/// Renders two runs in the same charts: by the second if both have a timeline, with the `events` of both.
pub fn compared(runs: [Results; 2], events: Memo<Vec<Event>>, have_timelines: bool) -> AnyView {
    let names = [words(|| performance().run_a), words(|| performance().run_b)];
    if have_timelines {
        let view = |chart: Chart, value| {
            let lines = [0, 1].map(|run| by_second(names[run], runs[run], value));
            chart.over_seconds(lines.into(), marks(events))
        };
        let slowest = Signal::derive(|| format!("{}, {}", result().booking_time, result().slowest));
        return view! {
            <div class="charts">
                {view(chart("compare-throughput", words(|| result().per_second), ""), booked)}
                {view(chart("compare-latency", slowest, "ms"), |second| second.max_ms)}
            </div>
        }
        .into_any();
    }
    let view = |(measure, (id, unit))| {
        chart(id, name_of(measure), unit).view([0, 1].map(|run| readings(names[run], runs[run], measure)).into())
    };
    let charts = Measure::ALL.into_iter().zip([
        ("compare-latency", "ms"),
        ("compare-consensus", "ms"),
        ("compare-throughput", ""),
    ]);
    view! { <div class="charts charts-3">{charts.map(view).collect_view()}</div> }.into_any()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn two_seconds(duration: f64, completed: bool) -> TestResults {
        let bookings = json!({ "requested": 7, "booked": 7, "refused": 0, "failed": 0, "unknown": 0,
                           "seconds": [{ "booked": 5 }, { "booked": 2 }] });
        TestResults::read(json!({ "duration": duration, "completed": completed, "bookings": bookings })).unwrap()
    }

    #[test]
    fn a_value_stands_in_the_middle_of_its_second_on_an_axis_as_long_as_the_test() {
        Owner::new().with(|| {
            let line = by_second(Signal::default(), Memo::new(|_| Some(two_seconds(2.0, true))), booked);
            let gap = |at| Point { at, value: None };
            assert_eq!(line.points.get_untracked(), [gap(0.0), Point::new(0.5, 5.0), Point::new(1.5, 2.0), gap(2.0)]);
        });
    }

    #[test]
    fn the_end_of_the_load_is_marked_only_in_a_completed_test_that_went_beyond_it() {
        let marked = |(duration, completed)| load_ended_before_the_last(&two_seconds(duration, completed));
        assert_eq!([(1.0, true), (2.0, true), (1.0, false)].map(marked), [Some(1.0), None, None]);
    }
}
