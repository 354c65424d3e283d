//! Compares two runs: what differs between them, then the figures that are not equal, then their charts.

use leptos::prelude::*;

use super::charts;
use super::events::events_at;
use super::fields::{CHOICES, FIELDS};
use super::figures::{Figure, Unit, counts, pause, timed};
use super::history::{Run, difference, setting};
use super::runs::unsure_note;
use super::sentence::claims_rates;
use super::state::Performance;
use crate::api_service::endpoints::performance::{NUMBERS, SWITCHES, TestResults};
use crate::components::section::section;
use crate::components::table::{Column, Table};
use crate::i18n::format;
use crate::i18n::performance::performance;
use crate::i18n::results::result;

/// One thing in both runs.
#[derive(Clone, Debug, PartialEq)]
struct Row {
    name: String,
    values: [String; 2],
    change: String,
    is_unsure: bool,
}

impl Row {
    /// Returns `None` if both are the same.
    fn of(name: &str, values: [String; 2]) -> Option<Self> {
        (values[0] != values[1]).then(|| Self {
            name: name.to_owned(),
            values,
            change: String::new(),
            is_unsure: false,
        })
    }
}

/// Formats a setting for users.
fn setting_words(value: Option<String>) -> String {
    let text = performance();
    match value.as_deref() {
        None => format::ABSENT.to_owned(),
        Some("true") => text.switched_on.to_owned(),
        Some("false") => text.switched_off.to_owned(),
        Some(value) => value.parse().map_or_else(|_| value.to_owned(), format::measured),
    }
}

fn settings(runs: [&TestResults; 2]) -> Vec<Row> {
    let numbers = NUMBERS.into_iter().zip(FIELDS.iter().map(|field| field.label));
    let all = numbers.chain(SWITCHES.into_iter().zip(CHOICES.iter().map(|choice| choice.label)));
    all.filter_map(|(name, label)| Row::of(label(performance()), runs.map(|run| setting_words(setting(run, name)))))
        .collect()
}

/// Formats how far `b` is from `a`: in points for percentages, and as a factor from twice as much.
fn change(a: &Figure, b: &Figure) -> String {
    let signed = |change: f64, words: String| if change > 0.0 { format!("+{words}") } else { words };
    match (difference(a.value, b.value), a.value.zip(b.value)) {
        (_, Some((one, other))) if a.unit == Unit::Percent => {
            signed(other - one, performance().points.fill([&format::decimal(other - one)]))
        }
        (_, Some((one, other))) if a.unit == Unit::Count => signed(other - one, format::decimal(other - one)),
        (Some(share), _) if share >= 1.0 => format!("×\u{a0}{}", format::decimal(share + 1.0)),
        (Some(share), _) => signed(share, format::percent(share)),
        _ => format::ABSENT.to_owned(),
    }
}

fn end(run: &TestResults) -> &'static str {
    match (run.has_observed_its_end(), run.early_end().is_some() || run.completed == Some(false)) {
        (false, _) => result().end_unseen,
        (true, true) => result().end_early,
        (true, false) => result().end_completed,
    }
}

fn reports(run: &TestResults) -> &'static str {
    match run.bookings() {
        Some(_) => result().every_booking,
        None if run.has_single_numbers() => result().single_numbers,
        None => result().readings,
    }
}

fn have_timelines(runs: [&TestResults; 2]) -> bool {
    runs.iter().all(|run| run.bookings().is_some())
}

/// Returns the figures that are not equal. A run with a timeline has the readings of the others too.
fn figures(runs: [&TestResults; 2]) -> Vec<Row> {
    let [a, b] = runs.map(|run| {
        let bookings = run.bookings().filter(|_| have_timelines(runs));
        let [first, others @ ..] = timed(run, bookings).map(|timed| timed.figures);
        let all = [pause(run)].into_iter().chain(first).chain(counts(run, bookings));
        all.chain(others.into_iter().flatten()).collect::<Vec<_>>()
    });
    let row = |(a, b): (&Figure, &Figure)| {
        let is_unsure = [a, b].iter().any(|figure| figure.is_unsure && figure.value.is_some());
        // The figures of a run that was cut short are too good.
        let is_comparable = runs.iter().all(|run| run.has_observed_its_end());
        let change = if is_comparable { change(a, b) } else { format::ABSENT.to_owned() };
        Some(Row { change, is_unsure, ..Row::of(&a.name, [a.written(), b.written()])? })
    };
    // A last reading is no mean.
    let has_rates = runs.iter().all(|run| claims_rates(run, false));
    let is_shown = |(a, b): &(&Figure, &Figure)| a.name == b.name && (has_rates || a.unit != Unit::Percent);
    a.iter().zip(&b).filter(is_shown).filter_map(row).collect()
}

fn value_columns(column: fn(usize) -> Column<Row>, first: fn() -> &'static str) -> Vec<Column<Row>> {
    let name = |row: &Row| view! { {row.name.clone()} {row.is_unsure.then(unsure_note)} };
    vec![Column::name(first, name), column(0), column(1)]
}

fn letter(place: usize) -> &'static str {
    [performance().run_a, performance().run_b][place]
}

fn tables(state: Performance, chosen: [Memo<Option<Run>>; 2], have_timelines: bool) -> impl IntoView {
    let rows = move |of: fn(Performance, [&Run; 2]) -> Vec<Row>| {
        Signal::derive(move || {
            chosen[0].get().zip(chosen[1].get()).map(|(a, b)| of(state, [&a, &b])).unwrap_or_default()
        })
    };
    let differences = rows(|state, runs| {
        let events = runs.map(|run| state.happened(run).unwrap_or_else(|| result().no_events.to_owned()));
        let ends = Row::of(result().end, runs.map(|run| end(&run.results).to_owned()));
        let servers = Row::of(result().server_reports, runs.map(|run| reports(&run.results).to_owned()));
        ends.into_iter()
            .chain(servers)
            .chain(Row::of(result().events, events))
            .chain(settings(runs.map(|run| &run.results)))
            .collect()
    });
    let texts = value_columns(
        |at| Column::text(move || letter(at), move |row: &Row| row.values[at].clone()),
        || result().differs,
    );
    let mut numbers = value_columns(
        |at| Column::number(move || letter(at), move |row: &Row| row.values[at].clone()),
        || performance().figure,
    );
    numbers.push(Column::number(|| performance().difference, |row: &Row| row.change.clone()));
    view! {
        <div><Table
            columns=texts
            rows=differences
            key=|row| row.name.clone()
            row=|_, cells| view! { <tr data-testid="compared-setting">{cells}</tr> }.into_any()
            class="table-narrow table-pair"
        >
            <p>{move || if have_timelines { result().nothing_differs } else { result().same_settings }}</p>
        </Table></div>
        <div><Table
            columns=numbers
            rows=rows(|_, runs| figures(runs.map(|run| &run.results)))
            key=|row| row.name.clone()
            row=|_, cells| view! { <tr data-testid="compared">{cells}</tr> }.into_any()
            class="table-narrow"
        >
            <p>{|| result().same_figures}</p>
        </Table></div>
    }
}

/// Renders the comparison of the two selected runs.
pub fn compare(state: Performance) -> impl IntoView {
    let chosen = state.chosen.map(|chosen| {
        Memo::new(move |_| {
            let key = chosen.get()?;
            state.history.with(|history| history.runs().iter().find(|run| run.key() == key).cloned())
        })
    });
    let runs = chosen.map(|run| Memo::new(move |_| run.with(|run| Some(run.as_ref()?.results.clone()))));
    let of_each = chosen.map(|run| {
        Memo::new(move |_| {
            run.with(|run| {
                run.iter().flat_map(|run| events_at(state.api, &run.results, &run.outages)).collect::<Vec<_>>()
            })
        })
    });
    let events = Memo::new(move |_| of_each.iter().flat_map(Memo::get).collect());
    let key = move |place: usize| {
        charts::event_list(runs[place], of_each[place], Signal::derive(move || format!("{} ", letter(place))))
    };
    let timelines =
        Memo::new(move |_| runs[0].with(|a| runs[1].with(|b| Some(have_timelines([a.as_ref()?, b.as_ref()?])))));
    let content = move || {
        let Some(timelines) = timelines.get() else {
            return view! { <p class="muted">{|| performance().compare_empty}</p> }.into_any();
        };
        let named = [0, 1].map(|place| {
            let title = move || chosen[place].with(|run| run.as_ref().map(Run::title));
            // That no booking was lost is half of the answer, and equal rows are left out.
            let made = move || {
                runs[place].with(|run| {
                    let all = run.as_ref().filter(|run| run.has_observed_its_end())?.bookings()?;
                    Some(format!(
                        " · {}",
                        result().made.fill([&format::integer(all.booked), &format::integer(all.requested)])
                    ))
                })
            };
            view! {
                <li data-testid="compared-run">
                    <b>{move || letter(place)}</b>
                    " "
                    <bdi>{title}</bdi>
                    <span class="muted">{made}</span>
                </li>
            }
        });
        view! {
            <div class="stack comparison">
                <ul class="compared-runs">{named.into_iter().collect_view()}</ul>
                {tables(state, chosen, timelines)}
                <div class="stack">
                    {charts::compared(runs, events, timelines)}
                    <div hidden=!timelines>
                        {key(0)}
                        {key(1)}
                    </div>
                </div>
            </div>
        }
        .into_any()
    };
    section("compare", state.words(|text| text.compare), content)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::i18n::{Lang, speaking};

    fn results(raw: Value) -> TestResults {
        TestResults::read(raw).unwrap()
    }

    #[test]
    fn a_run_has_completed_has_ended_early_or_was_cut_short() {
        for (raw, expected) in [
            (json!({ "completed": true }), "completed"),
            (json!({ "completed": false }), "early"),
            (json!({ "completed": true, "phase": "stopped" }), "early"),
            (json!({ "completed": false, "phase": "aborted" }), "cut short: its figures say nothing of the failure"),
        ] {
            assert_eq!(speaking(Lang::En, || end(&results(raw.clone()))), expected);
        }
    }

    #[test]
    fn runs_are_compared_by_the_second_only_if_both_report_every_booking() {
        let timeline =
            results(json!({ "bookings": { "requested": 1, "booked": 1, "refused": 0, "failed": 0, "unknown": 0 } }));
        let (readings, single) = (results(json!({ "throughput": [1, 2] })), results(json!({ "throughput": 1 })));

        let said = speaking(Lang::En, || [&timeline, &readings, &single].map(reports));
        assert_eq!(said, ["every booking", "readings", "one number for each measure"]);
        assert_eq!([&timeline, &readings].map(|other| have_timelines([&timeline, other])), [true, false]);
    }

    #[test]
    fn only_the_options_that_differ_are_listed() {
        let a = results(json!({ "configuration": { "enableStress": true, "enableFailures": true } }));
        let b = results(json!({ "configuration": { "enableStress": true, "enableFailures": false,
                                               "enableConflictSimulation": true } }));

        let rows = speaking(Lang::En, || settings([&a, &b]));
        let rows: Vec<_> = rows.iter().map(|row| [&row.name, &row.values[0], &row.values[1]]).collect();
        assert_eq!(rows, [["Lose responses", "yes", "no"], ["Simulate conflicts", "–", "yes"]]);
    }

    #[test]
    fn a_last_reading_is_not_compared_with_a_mean() {
        let [single, readings] = [json!(3), json!([5, 7])].map(|latency| results(json!({ "vcubeLatency": latency })));
        let rows = speaking(Lang::En, || figures([&single, &readings]));
        let names: Vec<_> = rows.iter().map(|row| row.name.as_str()).collect();
        assert_eq!(
            names,
            ["Causal latency (VCube), p95 of the readings", "Causal latency (VCube), p99 of the readings"]
        );
    }

    #[test]
    fn no_change_is_worked_out_against_a_run_that_was_cut_short() {
        let whole = results(json!({ "vcubeLatency": 3 }));
        let cut = results(json!({ "vcubeLatency": 6, "phase": "aborted" }));

        let rows = figures([&whole, &cut]);
        assert_eq!(rows.iter().map(|row| row.change.as_str()).collect::<Vec<_>>(), [format::ABSENT]);
    }
}
