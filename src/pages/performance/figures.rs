//! The figures of a result, each with a name that says what it is taken over. Pure.

use super::history::failure_rate;
use crate::api_service::endpoints::performance::{Bookings, Distribution, Measure, Rate, TestResults};
use crate::api_service::failover::Duration;
use crate::components::chart::geometry::{Summary, percentile};
use crate::i18n::format;
use crate::i18n::performance::performance;
use crate::i18n::results::result;
use crate::words::duration;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    Count,
    Percent,
    Seconds,
    Milliseconds,
    /// The name of the figure says what is counted.
    PerSecond,
}

impl Unit {
    pub fn written(self, value: f64) -> String {
        match self {
            Self::Count => format::integer(value.max(0.0) as u64),
            Self::Percent => format::percent(value / 100.0),
            Self::Seconds => format!("{}\u{a0}s", format::decimal(value)),
            Self::Milliseconds => {
                Duration::try_from_secs_f64(value / 1_000.0).map_or_else(|_| format::ABSENT.to_owned(), duration)
            }
            Self::PerSecond => format::measured(value),
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Figure {
    pub name: String,
    /// `None` if it was not measured.
    pub value: Option<f64>,
    pub unit: Unit,
    /// Whether the unit is a guess.
    pub is_unsure: bool,
}

impl Figure {
    fn new(name: impl Into<String>, value: Option<f64>, unit: Unit) -> Self {
        Self { name: name.into(), value, unit, is_unsure: false }
    }

    pub fn written(&self) -> String {
        self.value.map_or_else(|| format::ABSENT.to_owned(), |value| self.unit.written(value))
    }
}

/// One thing that was timed, with three figures about it.
#[derive(Clone, Debug, PartialEq)]
pub struct Timed {
    pub name: &'static str,
    pub figures: [Figure; 3],
}

pub fn measure_name(measure: Measure) -> &'static str {
    let text = performance();
    match measure {
        Measure::VcubeLatency => text.vcube_latency,
        Measure::RaftConsensus => text.raft_time,
        Measure::Throughput => text.throughput,
    }
}

/// Returns summary statistics of the readings of a series.
pub fn summary(results: &TestResults, measure: Measure) -> Option<Summary> {
    Summary::of(results.reported(measure).iter().copied())
}

/// Returns a percentile of the readings of a series. A single number has none.
pub fn percentile_of(results: &TestResults, measure: Measure, share: f64) -> Option<f64> {
    let readings = results.reported(measure);
    percentile(readings, share).filter(|_| readings.len() > 1)
}

/// Returns the counts: those of `bookings`, or else the percentages that every backend has. The list depends only on whether
/// there are `bookings`, here and in [`timed`].
pub fn counts(results: &TestResults, bookings: Option<&Bookings>) -> Vec<Figure> {
    let (text, older) = (result(), performance());
    let percent = |name, value| Figure { is_unsure: results.unsure.rates, ..Figure::new(name, value, Unit::Percent) };
    let hot = percent(older.hot_efficiency, results.rate(Rate::HotProducerEfficiency));
    let Some(all) = bookings else {
        return vec![
            Figure {
                is_unsure: results.unsure.duration,
                ..Figure::new(older.duration, results.duration, Unit::Seconds)
            },
            percent(older.success_rate, results.rate(Rate::Success)),
            percent(older.conflict_rate, results.rate(Rate::Conflict)),
            percent(older.failure_rate, failure_rate(results)),
            hot,
            Figure::new(older.validations, results.rate(Rate::SecurityValidations), Unit::Count),
        ];
    };
    let count = |name, count: u64| Figure::new(name, Some(count as f64), Unit::Count);
    vec![
        count(text.requested, all.requested),
        count(text.booked, all.booked),
        count(text.refused, all.refused),
        count(text.failed, all.failed),
        count(text.unknown, all.unknown),
        Figure::new(text.pending, (all.pending > 0).then_some(all.pending as f64), Unit::Count),
        Figure::new(text.per_second, booked_per_second(results), Unit::PerSecond),
        hot,
    ]
}

/// Returns the seconds until the last booking had ended, if that was well after the end of the load.
pub fn overran(results: &TestResults) -> Option<f64> {
    Some(results.bookings()?.seconds.len() as f64).filter(|all| results.duration.is_some_and(|load| *all >= load + 2.0))
}

pub fn booked_per_second(results: &TestResults) -> Option<f64> {
    let seconds =
        overran(results).or(results.duration).filter(|seconds| *seconds > 0.0 && results.has_observed_its_end())?;
    Some(results.bookings()?.booked as f64 / seconds)
}

/// Returns the longest pause between two bookings, which is what an interruption means.
pub fn pause(results: &TestResults) -> Figure {
    Figure::new(result().longest_pause, results.interruption().map(|seconds| seconds * 1_000.0), Unit::Milliseconds)
}

/// Returns the headings of the figures of [`timed`].
pub fn statistics(results: &TestResults, has_bookings: bool) -> [&'static str; 3] {
    let text = result();
    let first = if results.has_single_numbers() { text.last_reading } else { performance().mean };
    if has_bookings { [text.median, text.p99, text.slowest] } else { [first, "p95", "p99"] }
}

/// Returns how long things took: over every one of them with `bookings`, and otherwise over the backend's readings.
pub fn timed(results: &TestResults, bookings: Option<&Bookings>) -> [Timed; 3] {
    let headings = statistics(results, bookings.is_some());
    let Some(all) = bookings else {
        return Measure::ALL.map(|measure| {
            let name = measure_name(measure);
            let unit = if measure == Measure::Throughput { Unit::PerSecond } else { Unit::Milliseconds };
            let of = |share| percentile_of(results, measure, share);
            let values = [summary(results, measure).map(|summary| summary.mean), of(0.95), of(0.99)];
            let figure = |at: usize| Figure::new(result().of_readings.fill([name, headings[at]]), values[at], unit);
            Timed { name, figures: [0, 1, 2].map(figure) }
        });
    };
    let of = |name: &'static str, spread: Option<Distribution>| {
        let value = |at: usize| spread.map(|spread| [spread.p50, spread.p99, spread.max][at]);
        let figure = |at: usize| Figure::new(format!("{name}, {}", headings[at]), value(at), Unit::Milliseconds);
        Timed { name, figures: [0, 1, 2].map(figure) }
    };
    [
        of(result().booking_time, all.time_ms),
        of(measure_name(Measure::RaftConsensus), all.consensus_ms),
        of(measure_name(Measure::VcubeLatency), all.causal_ms),
    ]
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::i18n::{Lang, speaking};

    fn lasting(seconds: usize, phase: &str) -> TestResults {
        let bookings = json!({ "requested": 70, "booked": 60, "refused": 0, "failed": 10, "unknown": 0,
                           "seconds": vec![json!({ "booked": 1 }); seconds] });
        TestResults::read(json!({ "duration": 4, "phase": phase, "bookings": bookings })).unwrap()
    }

    #[test]
    fn the_rate_is_over_the_load_unless_the_last_booking_ended_two_seconds_after_it() {
        let rate = |results: TestResults| (overran(&results), booked_per_second(&results));
        assert_eq!(rate(lasting(5, "completed")), (None, Some(15.0)));
        assert_eq!(rate(lasting(6, "completed")), (Some(6.0), Some(10.0)));
        assert_eq!(rate(lasting(4, "aborted")), (None, None));
    }

    #[test]
    fn a_backend_without_bookings_has_its_rates_as_figures() {
        let raw = json!({ "duration": 12, "successRate": 90, "conflictRate": 7, "hotProducerEfficiency": 80,
                      "securityValidations": 600 });
        let figures = speaking(Lang::En, || counts(&TestResults::read(raw.clone()).unwrap(), None));

        let found: Vec<_> = figures.iter().map(|figure| (figure.name.as_str(), figure.value, figure.unit)).collect();
        let expected = [
            ("Duration", Some(12.0), Unit::Seconds),
            ("Successful reservations", Some(90.0), Unit::Percent),
            ("Conflicts", Some(7.0), Unit::Percent),
            ("Failures", Some(3.0), Unit::Percent),
            ("Hot producer efficiency", Some(80.0), Unit::Percent),
            ("Security checks", Some(600.0), Unit::Count),
        ];
        assert_eq!(found, expected);
    }

    #[test]
    fn only_the_figures_whose_unit_is_a_guess_are_unsure() {
        let unsure =
            |raw| counts(&TestResults::read(raw).unwrap(), None).iter().map(|one| one.is_unsure).collect::<Vec<_>>();
        assert_eq!(unsure(json!({ "duration": 12, "successRate": 1 })), [false, true, true, true, true, false]);
        assert_eq!(unsure(json!({ "duration": 5_000, "successRate": 90 })), [true, false, false, false, false, false]);
    }

    #[test]
    fn readings_have_a_mean_and_percentiles_and_a_single_number_is_only_the_last() {
        let timed_of = |raw| {
            let results = TestResults::read(raw).unwrap();
            speaking(Lang::En, || timed(&results, None).map(|timed| timed.figures))
        };
        let values = |figures: &[Figure; 3]| figures.each_ref().map(|figure| figure.value);

        let [latency, consensus, throughput] =
            timed_of(json!({ "vcubeLatency": (1..=100).collect::<Vec<_>>(), "throughput": [2, 4] }));
        assert_eq!(values(&latency), [50.5, 95.0, 99.0].map(Some));
        assert_eq!(values(&consensus), [None; 3]);
        assert_eq!(latency[0].name, "Causal latency (VCube), average of the readings");
        assert_eq!((latency[0].unit, throughput[0].unit), (Unit::Milliseconds, Unit::PerSecond));

        let [_, consensus, _] = timed_of(json!({ "raftConsensusTime": 7 }));
        assert_eq!(values(&consensus), [Some(7.0), None, None]);
        assert_eq!(consensus[0].name, "Raft consensus, last of the readings");
    }
}
