//! Long-term series: causal latency and consensus, throughput, overhead, compaction, recovery.

use std::time::Duration;

use leptos::prelude::*;

use crate::api_service::endpoints::performance::Rate;
use crate::api_service::endpoints::series::Series;
use crate::components::chart::geometry::Summary;
use crate::components::chart::series::{Readings, by_number, part, use_series};
use crate::components::chart::{Axis, Chart, Line, TimeRange, words};
use crate::components::recovery::{recovery_content, use_recovery};
use crate::components::section::{data_section, section};
use crate::components::table::{Column, Table};
use crate::data::{Query, Remote};
use crate::i18n::chart::chart;
use crate::i18n::format;
use crate::i18n::live::{LiveText, live};
use crate::shell::page::Page;

const ALL: [Series; 5] = [Series::Latency, Series::RaftChart, Series::Throughput, Series::Overhead, Series::Compaction];

/// The target value of a research objective.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Target {
    Below(f64),
    Above(f64),
    /// Like [`Target::Above`], for a value that also depends on the load: a smaller one does not mean that the target cannot
    /// be met.
    AboveUnderLoad(f64),
}

impl Target {
    /// The latency of causal delivery as a fraction of that of consensus.
    const RATIO: Self = Self::Below(0.5);
    /// The time in seconds until requests succeed again after a failure.
    const RECOVERY: Self = Self::Below(1.0);
    /// The fraction of the hot producers' work that is completed.
    const EFFICIENCY: Self = Self::Above(0.85);
    /// Verifications of tokens and roles per second.
    const ACCESS: Self = Self::AboveUnderLoad(1_000.0);

    /// Returns whether the target is met; `None` while that is unknown.
    fn is_met(self, measured: Option<f64>) -> Option<bool> {
        let value = measured?;
        match self {
            Self::Below(most) => Some(value < most),
            Self::Above(least) => Some(value > least),
            Self::AboveUnderLoad(least) => (value > least).then_some(true),
        }
    }
}

/// A research objective with its present measurement.
#[derive(Clone, Copy)]
struct Objective {
    name: fn(&LiveText) -> &'static str,
    wanted: fn(&LiveText) -> &'static str,
    target: Target,
    measured: Signal<Option<f64>>,
    written: fn(f64) -> String,
}

impl Objective {
    fn is_met(self) -> Option<bool> {
        self.target.is_met(self.measured.get())
    }
}

/// Renders the four objectives with target, measurement and result.
fn targets(remote: Remote<Vec<Readings>>) -> impl IntoView {
    const PAUSE: Duration = Duration::from_secs(30);
    let results = Query::new(|api| async move { Ok(api.test_results().await.ok().flatten()) }).every(PAUSE).start();
    let mean = move |index| {
        let (points, _) = part(remote, index, || "");
        move || points.with(|points| Summary::of(points.iter().filter_map(|point| point.value))).map(|found| found.mean)
    };
    let (latency, consensus) = (mean(0), mean(1));
    let ratio = Signal::derive(move || latency().zip(consensus().filter(|mean| *mean > 0.0)).map(|(a, b)| a / b));
    let recovery = use_recovery();
    let longest =
        Signal::derive(move || recovery.with(|found| found.longest_interruption().map(|wait| wait.as_secs_f64())));
    let efficiency = Signal::derive(move || {
        let rate = results.value().with(|results| results.as_ref()?.as_ref()?.rate(Rate::HotProducerEfficiency));
        rate.map(|percent| percent / 100.0)
    });
    let checks = Signal::derive(move || {
        results.value().with(|results| {
            let results = results.as_ref()?.as_ref()?;
            let duration = results.duration.filter(|duration| *duration > 0.0)?;
            results.rate(Rate::SecurityValidations).map(|count| count / duration)
        })
    });
    let seconds = |value| format!("{}\u{a0}s", format::measured(value));
    let objectives = [
        Objective {
            name: |text| text.ratio,
            wanted: |text| text.ratio_target,
            target: Target::RATIO,
            measured: ratio,
            written: format::measured,
        },
        Objective {
            name: |text| text.longest_interruption,
            wanted: |text| text.recovery_target,
            target: Target::RECOVERY,
            measured: longest,
            written: seconds,
        },
        Objective {
            name: |text| text.efficiency,
            wanted: |text| text.efficiency_target,
            target: Target::EFFICIENCY,
            measured: efficiency,
            written: format::percent,
        },
        Objective {
            name: |text| text.access_rate,
            wanted: |text| text.access_target,
            target: Target::ACCESS,
            measured: checks,
            written: format::measured,
        },
    ];
    let columns = vec![
        Column::name(|| live().objective, move |row: &usize| (objectives[*row].name)(live())),
        Column::text(|| live().target, move |row: &usize| (objectives[*row].wanted)(live())),
        Column::number(
            || live().measured_value,
            move |row: &usize| {
                let Objective { measured, written, .. } = objectives[*row];
                measured.get().map_or_else(|| format::ABSENT.to_owned(), written)
            },
        ),
        Column::text(
            || live().verdict,
            move |row: &usize| match objectives[*row].is_met() {
                Some(true) => live().target_met,
                Some(false) => live().target_missed,
                None => format::ABSENT,
            },
        ),
    ];
    let row = move |row: Signal<usize>, cells| {
        let met = move || objectives[row.get()].is_met().map(|met| met.to_string());
        view! { <tr data-testid="objective" data-met=met>{cells}</tr> }.into_any()
    };
    let rows = Signal::stored((0..objectives.len()).collect::<Vec<_>>());
    view! { <Table columns=columns rows=rows key=|row| *row row=row /> }
}

fn measurements(remote: Remote<Vec<Readings>>) -> impl IntoView {
    let single = move |index, id, title: fn() -> &'static str, unit: fn() -> &'static str, empty| {
        let (points, empty) = part(remote, index, empty);
        let name = words(title);
        let line = Line { name, points, steady: false };
        Chart::lines(id, Axis::Sample, name, words(unit), empty).view(vec![line])
    };
    let history_empty = || live().history_empty;
    let (latency, empty) = part(remote, 0, history_empty);
    let (consensus, no_consensus) = part(remote, 1, history_empty);
    // The chart itself gives a reason only if both series are missing.
    let without_consensus = Memo::new(move |_| consensus.with(Vec::is_empty) && !latency.with(Vec::is_empty));
    let title = words(|| live().latency_readings);
    let both = Chart::lines("chart-latency", Axis::Sample, title, words(|| "ms"), empty).view(vec![
        Line { name: words(|| live().vcube), points: by_number(latency), steady: false },
        Line { name: words(|| live().raft), points: by_number(consensus), steady: false },
    ]);
    let content = view! {
        <p class="muted" hidden=move || !without_consensus.get()>
            {move || chart().lead.fill([live().raft])} {no_consensus}
        </p>
        <div class="charts">
            {both}
            {single(
                2,
                "chart-throughput",
                || live().throughput,
                || live().throughput_unit,
                history_empty,
            )}
            {single(3, "chart-overhead", || live().overhead, || "%", history_empty)}
            {single(
                4,
                "chart-compaction",
                || live().compaction,
                || live().entries,
                || live().compaction_empty,
            )}
        </div>
    };
    data_section("measurements", move || live().measured.to_owned(), remote, content.into_any())
}

#[component]
pub fn ResearchPage() -> impl IntoView {
    provide_context(TimeRange::default());
    let remote = use_series(&ALL);
    view! {
        <Page name="research" title=Signal::derive(move || live().research_title)>
            <p class="muted">{move || live().research_intro}</p>
            {section("targets", words(|| live().targets), targets(remote))}
            {measurements(remote)}
            {section("recovery", words(|| live().recovery), recovery_content())}
        </Page>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_objective_is_met_beyond_its_target_and_undecided_while_nothing_is_measured() {
        let met = [Target::RATIO.is_met(Some(0.3)), Target::RATIO.is_met(Some(0.5)), Target::RATIO.is_met(None)];
        assert_eq!(met, [Some(true), Some(false), None]);
        let met = [Target::EFFICIENCY.is_met(Some(0.9)), Target::EFFICIENCY.is_met(Some(0.85))];
        assert_eq!(met, [Some(true), Some(false)]);
        assert_eq!((Target::RECOVERY.is_met(Some(1.2)), Target::ACCESS.is_met(None)), (Some(false), None));
        assert_eq!([34.0, 1_200.0].map(|rate| Target::ACCESS.is_met(Some(rate))), [None, Some(true)]);
    }
}
