//! The research objectives, judged by the last performance test, and the long series of a node.

use std::time::Duration;

use leptos::prelude::*;
use leptos_router::components::A;

use crate::api_service::ApiService;
use crate::api_service::endpoints::performance::{Measure, Rate, TestResults};
use crate::api_service::endpoints::series::Series;
use crate::components::chart::geometry::Summary;
use crate::components::chart::series::{part, use_series};
use crate::components::chart::{Axis, Chart, Line, words};
use crate::components::section::data_section;
use crate::components::table::{Column, Table};
use crate::data::Query;
use crate::i18n::format;
use crate::i18n::live::{LiveText, live};
use crate::i18n::results::result;
use crate::pages::performance::{Unit, asked_rate, events_at, sentence};
use crate::routes::AppRoute;
use crate::shell::page::Page;

const PAUSE: Duration = Duration::from_secs(10);

/// At this many bookings a second or fewer, their own distance would be half of the pause that is allowed.
const TOO_FEW_FOR_PAUSES: f64 = 2.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Met,
    /// The objective is about failures, and there was none.
    MetUndisturbed,
    Missed,
    /// The figure would have been better with more load.
    LoadTooLow,
    /// The objective is about a cluster that is whole.
    Distorted,
    NotMeasured,
}

/// The kind of test by which an objective is judged.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Needs {
    Calm,
    Failure,
    Any,
}

/// A research objective.
struct Objective {
    name: fn(&LiveText) -> &'static str,
    target: fn(&LiveText) -> &'static str,
    measure: fn(&TestResults) -> Option<f64>,
    needs: Needs,
    is_met: fn(f64) -> bool,
    /// Returns whether the load of the test was high enough to call the target missed.
    can_miss: fn(&TestResults) -> bool,
    written: fn(f64) -> String,
}

static OBJECTIVES: [Objective; 4] = [
    Objective {
        name: |text| text.ratio,
        target: |text| text.ratio_target,
        measure: ratio,
        needs: Needs::Calm,
        is_met: |ratio| ratio < 0.5,
        can_miss: |_| true,
        written: format::measured,
    },
    Objective {
        name: |text| text.longest_interruption,
        target: |text| text.recovery_target,
        measure: TestResults::interruption,
        needs: Needs::Failure,
        is_met: |seconds| seconds < 1.0,
        can_miss: |results| asked_rate(results).is_none_or(|rate| rate > TOO_FEW_FOR_PAUSES),
        written: |seconds| Unit::Milliseconds.written(seconds * 1_000.0),
    },
    Objective {
        name: |text| text.efficiency,
        target: |text| text.efficiency_target,
        measure: |results| results.rate(Rate::HotProducerEfficiency),
        needs: Needs::Any,
        is_met: |percent| percent > 85.0,
        can_miss: |_| true,
        written: |percent| Unit::Percent.written(percent),
    },
    Objective {
        name: |text| text.access_rate,
        target: |text| text.access_target,
        measure: |results| {
            Some(results.rate(Rate::SecurityValidations)? / results.duration.filter(|time| *time > 0.0)?)
        },
        needs: Needs::Any,
        is_met: |rate| rate > 1_000.0,
        can_miss: |_| false,
        written: format::measured,
    },
];

/// Returns the mean latency of causal delivery as a fraction of that of consensus.
fn ratio(results: &TestResults) -> Option<f64> {
    let of_readings = |measure| Some(Summary::of(results.reported(measure).iter().copied())?.mean);
    let (causal, consensus) = match results.bookings() {
        Some(all) => (all.causal_ms?.mean, all.consensus_ms?.mean),
        // A single number may be the last reading as well as a mean.
        None if results.has_single_numbers() => return None,
        None => (of_readings(Measure::VcubeLatency)?, of_readings(Measure::RaftConsensus)?),
    };
    (consensus > 0.0).then(|| causal / consensus)
}

impl Objective {
    /// Returns the measurement and what follows from it.
    fn judged(&self, results: Option<&TestResults>) -> (Option<f64>, Verdict) {
        let measured =
            results.filter(|results| results.has_observed_its_end() && !results.is_empty()).and_then(self.measure);
        let was_disturbed = results.is_some_and(TestResults::was_disturbed);
        let verdict = match measured {
            None => Verdict::NotMeasured,
            Some(_) if self.needs == Needs::Calm && was_disturbed => Verdict::Distorted,
            Some(value) if (self.is_met)(value) && self.needs == Needs::Failure && !was_disturbed => {
                Verdict::MetUndisturbed
            }
            Some(value) if (self.is_met)(value) => Verdict::Met,
            Some(_) if results.is_some_and(self.can_miss) => Verdict::Missed,
            Some(_) => Verdict::LoadTooLow,
        };
        (measured, verdict)
    }
}

/// Renders the four objectives with target, measurement and result.
fn targets() -> impl IntoView {
    let last = Query::new(|api| async move {
        let (status, results) = (api.test_status().await, api.test_results().await?);
        Ok((results, status.is_ok_and(|status| status.running == Some(true))))
    });
    let last = last.every(PAUSE).start();
    let judged = move |row: usize| {
        last.value().with(|last| OBJECTIVES[row].judged(last.as_ref().and_then(|last| last.0.as_ref())))
    };
    let api = expect_context::<ApiService>();
    let said = move || {
        let of = |(results, is_running): &(Option<TestResults>, bool)| {
            let results = results.as_ref().filter(|all| all.has_outcome())?;
            Some(sentence(results, *is_running, &events_at(api, results, &[])))
        };
        last.value().with(|last| last.as_ref().and_then(of))
    };
    let verdict = move |row: &usize| match judged(*row).1 {
        Verdict::Met => live().target_met,
        Verdict::MetUndisturbed => result().met_undisturbed,
        Verdict::Distorted => result().distorted,
        Verdict::Missed => live().target_missed,
        Verdict::LoadTooLow => live().load_too_low,
        Verdict::NotMeasured => live().not_measured,
    };
    let measured =
        move |row: &usize| judged(*row).0.map_or_else(|| format::ABSENT.to_owned(), OBJECTIVES[*row].written);
    let columns = vec![
        Column::name(|| live().objective, |row: &usize| (OBJECTIVES[*row].name)(live())),
        Column::text(|| live().target, |row: &usize| (OBJECTIVES[*row].target)(live())),
        Column::number(|| live().measured_value, measured),
        Column::text(|| live().verdict, verdict),
    ];
    let row = move |row: Signal<usize>, cells| {
        let met = move || match judged(row.get()).1 {
            Verdict::Met | Verdict::MetUndisturbed => Some("true"),
            Verdict::Missed => Some("false"),
            Verdict::LoadTooLow | Verdict::Distorted | Verdict::NotMeasured => None,
        };
        view! { <tr data-testid="objective" data-met=met>{cells}</tr> }.into_any()
    };
    let rows = Signal::stored((0..OBJECTIVES.len()).collect::<Vec<_>>());
    let content = view! {
        <p class="muted">
            {|| live().targets_text} " " {said} " " <A href=AppRoute::Performance.path()>{|| live().quick_test_more}</A>
        </p>
        <Table columns=columns rows=rows key=|row| *row row=row class="table-narrow" />
    };
    data_section("targets", || live().targets.to_owned(), last, content.into_any())
}

fn measurements() -> impl IntoView {
    let remote = use_series(&[Series::Throughput, Series::Overhead, Series::Compaction]);
    let single = move |index, id, title: fn() -> &'static str, unit: fn() -> &'static str, empty| {
        let (points, empty) = part(remote, index, empty);
        let name = words(title);
        Chart::lines(id, Axis::Sample, name, words(unit), empty).view(vec![Line { name, points, steady: false }])
    };
    let history_empty = || live().history_empty;
    let content = view! {
        <p class="muted">{|| live().research_intro}</p>
        <div class="charts charts-3">
            {single(0, "chart-throughput", || live().throughput, || live().throughput_unit, history_empty)}
            {single(1, "chart-overhead", || live().overhead, || "%", history_empty)}
            {single(2, "chart-compaction", || live().compaction, || live().entries, || live().compaction_empty)}
        </div>
    };
    data_section("measurements", move || live().measured.to_owned(), remote, content.into_any())
}

#[component]
pub fn ResearchPage() -> impl IntoView {
    view! {
        <Page name="research" title=Signal::derive(move || live().research_title)>
            {targets()} {measurements()}
        </Page>
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::Verdict::{Distorted, LoadTooLow, Met, MetUndisturbed, Missed, NotMeasured};
    use super::*;

    fn verdicts(raw: Value) -> [Verdict; 4] {
        let results = TestResults::read(raw).ok();
        OBJECTIVES.each_ref().map(|objective| objective.judged(results.as_ref()).1)
    }

    #[test]
    fn a_backend_with_averages_alone_has_not_measured_an_interruption() {
        let averages = json!({ "vcubeLatency": [1, 1], "raftConsensusTime": [3, 5], "hotProducerEfficiency": 85,
                               "securityValidations": 600, "duration": 30 });
        assert_eq!(verdicts(averages), [Met, NotMeasured, Missed, LoadTooLow]);
        assert_eq!(verdicts(json!({ "vcubeLatency": 1, "raftConsensusTime": 4, "duration": 30 }))[0], NotMeasured);
    }

    #[test]
    fn an_interruption_is_a_pause_between_bookings_that_is_not_due_to_their_rate() {
        let interruption = |seconds: f64, rate: f64, phase: &str| {
            let bookings = json!({ "requested": 9, "booked": 9, "refused": 0, "failed": 0, "unknown": 0,
                                   "longestPause": { "from": 10, "to": 10.0 + seconds } });
            verdicts(json!({ "phase": phase, "configuration": { "reservationRate": rate }, "bookings": bookings }))[1]
        };
        assert_eq!(
            [interruption(0.9, 20.0, "completed"), interruption(8.0, 20.0, "completed")],
            [MetUndisturbed, Missed]
        );
        assert_eq!(
            [interruption(2.0, 0.5, "completed"), interruption(0.1, 20.0, "aborted")],
            [LoadTooLow, NotMeasured]
        );
    }

    #[test]
    fn an_interruption_is_judged_by_a_failure_and_the_ratio_of_latencies_without_one() {
        let spread = |mean: f64| json!({ "mean": mean, "p50": 1, "p99": 1, "max": 1 });
        let with = |events: Value| {
            verdicts(
                json!({ "bookings": { "requested": 9, "booked": 9, "refused": 0, "failed": 0, "unknown": 0, "events": events,
                "causalMs": spread(1.0), "consensusMs": spread(4.0), "longestPause": { "from": 1, "to": 1.5 } } }),
            )
        };
        assert_eq!(with(json!([]))[..2], [Met, MetUndisturbed]);
        assert_eq!(with(json!([{ "kind": "down", "node": "1", "at": 1, "until": 9 }]))[..2], [Distorted, Met]);
    }

    #[test]
    fn a_figure_that_only_reaches_its_target_has_not_met_it() {
        let with = |causal: f64, pause: f64, efficiency: f64, validations: u32| {
            let spread = |mean: f64| json!({ "mean": mean, "p50": 1, "p99": 1, "max": 1 });
            let bookings = json!({ "requested": 9, "booked": 9, "refused": 0, "failed": 0, "unknown": 0,
            "causalMs": spread(causal), "consensusMs": spread(4.0), "longestPause": { "from": 0, "to": pause } });
            verdicts(json!({ "duration": 2, "hotProducerEfficiency": efficiency, "securityValidations": validations,
                         "bookings": bookings }))
        };

        assert_eq!(with(2.0, 1.0, 85.0, 2_000), [Missed, Missed, Missed, LoadTooLow]);
        assert_eq!(with(1.9, 0.9, 85.1, 2_002), [Met, MetUndisturbed, Met, Met]);
    }
}
