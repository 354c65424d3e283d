//! Compares two runs: every figure with its difference, and corresponding series in one chart.

use leptos::prelude::*;

use super::fields::{CHOICES, FIELDS};
use super::history::{Run, difference, failure_rate, setting};
use super::progress::{measured, seconds};
use super::runs::unsure_note;
use super::state::{Performance, measure_unit, measure_words, rate_value, rate_words, summary};
use crate::api_service::endpoints::performance::{Measure, NUMBERS, Rate, SWITCHES, TestResults};
use crate::components::chart::geometry::{numbered, percentile};
use crate::components::chart::{Axis, Chart, Line};
use crate::components::section::section;
use crate::components::table::{Column, Table};
use crate::i18n::format;
use crate::i18n::performance::{PerformanceText, performance};

/// What can be compared: figures and settings.
#[derive(Clone, Copy, PartialEq)]
enum Compared {
    Duration,
    Rate(Rate),
    Failures,
    Mean(Measure),
    /// The value that a fraction of the readings does not exceed.
    Percentile(Measure, f64),
    /// The setting at this index of [`settings`].
    Setting(usize),
}

/// Returns the settings of a test, with their labels.
fn settings() -> impl Iterator<Item = (&'static str, fn(&PerformanceText) -> &'static str)> {
    let numbers = NUMBERS.into_iter().zip(FIELDS.iter().map(|field| field.label));
    numbers.chain(SWITCHES.into_iter().zip(CHOICES.iter().map(|(_, label)| *label)))
}

impl Compared {
    fn figures() -> impl Iterator<Item = Self> {
        let rates = Rate::ALL.into_iter().map(Self::Rate);
        let measures = Measure::ALL.into_iter();
        let measures = measures.flat_map(|of| [Self::Mean(of), Self::Percentile(of, 0.95), Self::Percentile(of, 0.99)]);
        [Self::Duration, Self::Failures].into_iter().chain(rates).chain(measures)
    }

    fn name(self, text: &PerformanceText) -> String {
        match self {
            Self::Duration => text.duration.to_owned(),
            Self::Rate(rate) => rate_words(rate)(text).to_owned(),
            Self::Failures => text.failure_rate.to_owned(),
            Self::Mean(measure) => text.mean_of.fill([measure_words(measure)(text)]),
            Self::Percentile(measure, share) => format!("{}, p{:.0}", measure_words(measure)(text), share * 100.0),
            Self::Setting(index) => settings().nth(index).map_or_else(String::new, |(_, label)| label(text).to_owned()),
        }
    }

    /// Returns the value of a figure.
    fn read(self, results: &TestResults) -> Option<f64> {
        match self {
            Self::Duration => results.duration,
            Self::Rate(rate) => results.rate(rate),
            Self::Failures => failure_rate(results),
            Self::Mean(measure) => summary(results, measure).map(|summary| summary.mean),
            Self::Percentile(measure, share) => percentile(results.reported(measure), share),
            Self::Setting(_) => None,
        }
    }

    /// Returns the value of a setting; `None` for a figure.
    fn setting(self, results: &TestResults) -> Option<String> {
        let Self::Setting(index) = self else { return None };
        setting(results, settings().nth(index)?.0)
    }

    /// Returns whether the unit of the figure is a guess.
    const fn is_unsure(self, results: &TestResults) -> bool {
        match self {
            Self::Duration => results.unsure.duration,
            Self::Rate(Rate::SecurityValidations) | Self::Mean(_) | Self::Percentile(..) | Self::Setting(_) => false,
            Self::Rate(_) | Self::Failures => results.unsure.rates,
        }
    }

    /// Returns whether the difference of two values is one of percentages, which is given in points.
    const fn is_percentage(self) -> bool {
        match self {
            Self::Failures => true,
            Self::Rate(rate) => rate.is_percentage(),
            Self::Duration | Self::Mean(_) | Self::Percentile(..) | Self::Setting(_) => false,
        }
    }

    fn written(self, results: Option<&TestResults>) -> String {
        if let Self::Setting(_) = self {
            return setting_words(results.and_then(|results| self.setting(results)).as_deref());
        }
        let Some(value) = results.and_then(|results| self.read(results)) else { return format::ABSENT.to_owned() };
        match self {
            Self::Duration => seconds(value),
            Self::Rate(rate) => rate_value(rate, value),
            Self::Failures => format::percent(value / 100.0),
            Self::Mean(measure) | Self::Percentile(measure, _) => measured(measure, value),
            Self::Setting(_) => String::new(),
        }
    }

    /// Formats the difference of two figures.
    fn change(self, a: Option<f64>, b: Option<f64>) -> String {
        let signed = |change: f64, words: String| if change > 0.0 { format!("+{words}") } else { words };
        match (difference(a, b), a.zip(b)) {
            _ if matches!(self, Self::Setting(_)) => String::new(),
            (_, Some((a, b))) if self.is_percentage() => {
                signed(b - a, performance().points.fill([&format::decimal(b - a)]))
            }
            (Some(share), _) => signed(share, format::percent(share)),
            _ => format::ABSENT.to_owned(),
        }
    }
}

/// Returns the run that was selected as A (0) or B (1).
fn chosen(state: Performance, place: usize) -> Memo<Option<Run>> {
    Memo::new(move |_| {
        let name = state.chosen[place].get()?;
        state.history.with(|history| history.runs().iter().find(|run| run.name() == name).cloned())
    })
}

/// Formats a setting for users.
fn setting_words(value: Option<&str>) -> String {
    let text = performance();
    match value {
        None => format::ABSENT.to_owned(),
        Some("true") => text.switched_on.to_owned(),
        Some("false") => text.switched_off.to_owned(),
        Some(value) => value.parse().map_or_else(|_| value.to_owned(), format::measured),
    }
}

/// Renders every figure of the two runs, and the settings in which they differ.
fn table(state: Performance, runs: [Memo<Option<TestResults>>; 2]) -> impl IntoView {
    let rows = Signal::derive(move || {
        let differs = |compared: &Compared| {
            let [a, b] = runs.map(|run| run.with(|results| compared.setting(results.as_ref()?)));
            a != b
        };
        let settings = (0..settings().count()).map(Compared::Setting).filter(differs);
        Compared::figures().chain(settings).collect::<Vec<_>>()
    });
    let name = move |compared: &Compared| {
        let is_unsure = |results: &TestResults| compared.read(results).is_some() && compared.is_unsure(results);
        let unsure = runs.iter().any(|run| run.with(|results| results.as_ref().is_some_and(is_unsure)));
        view! { {compared.name(performance())} {unsure.then(|| unsure_note(state))} }
    };
    let value =
        move |place: usize| move |compared: &Compared| runs[place].with(|results| compared.written(results.as_ref()));
    let change = move |compared: &Compared| {
        let [a, b] = runs.map(|run| run.with(|results| compared.read(results.as_ref()?)));
        compared.change(a, b)
    };
    let columns = vec![
        Column::name(|| performance().figure, name),
        Column::number(|| performance().run_a, value(0)),
        Column::number(|| performance().run_b, value(1)),
        Column::number(|| performance().difference, change),
    ];
    let row = |compared: Signal<Compared>, cells| {
        let is_setting = matches!(compared.get_untracked(), Compared::Setting(_));
        view! { <tr data-testid=if is_setting { "compared-setting" } else { "compared" }>{cells}</tr> }.into_any()
    };
    view! {
        <Table columns=columns rows=rows key=|compared| compared.name(performance()) row=row class="table-narrow" />
    }
}

fn charts(state: Performance, runs: [Memo<Option<TestResults>>; 2]) -> impl IntoView {
    let ids = ["compare-latency", "compare-consensus", "compare-throughput"];
    let charts = Measure::ALL.into_iter().zip(ids).map(|(measure, id)| {
        let line = |place: usize, name: fn(&PerformanceText) -> &'static str| {
            let points = Signal::derive(move || {
                runs[place].with(|results| {
                    results.as_ref().map(|results| numbered(results.series(measure))).unwrap_or_default()
                })
            });
            Line { name: state.words(name), points, steady: false }
        };
        let title = state.words(measure_words(measure));
        let unit = state.words(measure_unit(measure));
        Chart::lines(id, Axis::Sample, title, unit, state.words(|text| text.compare_empty))
            .view(vec![line(0, |text| text.run_a), line(1, |text| text.run_b)])
    });
    view! { <div class="charts charts-3">{charts.collect_view()}</div> }
}

/// Renders the comparison of the two selected runs.
pub fn compare(state: Performance) -> impl IntoView {
    let chosen = [chosen(state, 0), chosen(state, 1)];
    let runs = chosen.map(|run| Memo::new(move |_| run.with(|run| Some(run.as_ref()?.results.clone()))));
    let both = Memo::new(move |_| runs.iter().all(|run| run.with(Option::is_some)));
    let content = move || {
        if !both.get() {
            return view! { <p class="muted">{state.words(|text| text.compare_empty)}</p> }.into_any();
        }
        let named = [0, 1].map(|place| {
            let letter = state.words(if place == 0 { |text| text.run_a } else { |text| text.run_b });
            let time = move || chosen[place].with(|run| run.as_ref().map(|run| format::date_time(run.at)));
            let size = move || chosen[place].with(|run| run.as_ref().map(Run::size));
            view! {
                <li data-testid="compared-run">
                    <b>{letter}</b>
                    " "
                    {time}
                    " · "
                    <span class="muted">{size}</span>
                </li>
            }
        });
        view! {
            <div class="stack">
                <ul class="compared-runs">{named.into_iter().collect_view()}</ul>
                {table(state, runs)}
                {charts(state, runs)}
            </div>
        }
        .into_any()
    };
    section("compare", state.words(|text| text.compare), content)
}
