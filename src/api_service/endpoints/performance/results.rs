//! The results of a performance test, in either format of the contract.

use serde::Deserialize;
use serde::de::{Deserializer, Error as _};
use serde_json::Value;

use super::super::listed::{Listed, Unreadable};
use super::bookings::{Bookings, EarlyEnd};
use crate::api_service::decode::{self, DecodeError};
use crate::api_service::lenient;

/// A series that a test measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    /// The latency of causal delivery in milliseconds.
    VcubeLatency,
    /// The duration of a Raft consensus round in milliseconds.
    RaftConsensus,
    /// Committed operations per second.
    Throughput,
}

impl Measure {
    pub const ALL: [Self; 3] = [Self::VcubeLatency, Self::RaftConsensus, Self::Throughput];

    /// Returns the name in the contract.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::VcubeLatency => "vcubeLatency",
            Self::RaftConsensus => "raftConsensusTime",
            Self::Throughput => "throughput",
        }
    }
}

/// The individual figures of a test. All are percentages except the last, which is a count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rate {
    Success,
    Conflict,
    HotProducerEfficiency,
    /// The number of tokens and roles that were verified.
    SecurityValidations,
}

impl Rate {
    pub const ALL: [Self; 4] = [Self::Success, Self::Conflict, Self::HotProducerEfficiency, Self::SecurityValidations];

    /// Returns the name in the contract.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Success => "successRate",
            Self::Conflict => "conflictRate",
            Self::HotProducerEfficiency => "hotProducerEfficiency",
            Self::SecurityValidations => "securityValidations",
        }
    }

    /// Returns whether this is a percentage; otherwise it is a count.
    pub const fn is_percentage(self) -> bool {
        !matches!(self, Self::SecurityValidations)
    }
}

/// Which units of the results are guesses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GuessedUnits {
    pub rates: bool,
    pub duration: bool,
}

/// The results of a test so far. The contract has two formats: series under `metrics`, or single numbers at the top
/// level.
#[derive(Clone, Debug, PartialEq)]
pub struct TestResults {
    pub test_id: Option<String>,
    pub completed: Option<bool>,
    /// In seconds.
    pub duration: Option<f64>,
    /// Whether the units are guesses, because the answer does not reveal whether its rates are fractions or whether
    /// its duration is in milliseconds.
    pub unsure: GuessedUnits,
    series: [Vec<f64>; 3],
    /// Which series were received as a single number.
    is_single: [bool; 3],
    /// The parts of the series that could not be parsed.
    unreadable: Vec<Unreadable>,
    /// Percentages, except the last, which is a count.
    rates: [Option<f64>; 4],
    bookings: Option<Bookings>,
    early_end: Option<EarlyEnd>,
    /// The id of the node that runs the test.
    node: Option<String>,
    /// The answer as received, for storage, with the readings accumulated from single numbers under [`OBSERVED`].
    raw: Value,
}

impl TestResults {
    /// Parses an answer, or a stored one.
    ///
    /// # Errors
    /// Returns the name of the field that violates the contract.
    pub fn read(raw: Value) -> Result<Self, DecodeError> {
        let common: CommonFields = decode::from_value(&raw)?;
        let older: Measurements = decode::from_value(&raw)?;
        let newer = common.metrics.unwrap_or_default();

        let measured = [
            newer.vcube_latency.or(older.vcube_latency),
            newer.raft_consensus_time.or(older.raft_consensus_time),
            newer.throughput.or(older.throughput),
        ];

        let mut series: [Vec<f64>; 3] = Default::default();
        let mut is_single = [false; 3];
        let mut unreadable = Vec::new();
        for (measure, numbers) in Measure::ALL.into_iter().zip(measured) {
            let Some(numbers) = numbers else { continue };
            let observed = if numbers.is_single { observed_series(&raw, measure) } else { None };

            series[measure as usize] = observed.unwrap_or(numbers.values);
            is_single[measure as usize] = numbers.is_single;
            unreadable.extend(numbers.unreadable.map(|part| part.of(measure.as_str())));
        }

        let success = last_value(newer.success_rate.or(older.success_rate));
        let conflict = last_value(newer.conflict_rate.or(older.conflict_rate));
        let efficiency = last_value(newer.hot_producer_efficiency.or(older.hot_producer_efficiency));
        let validations = last_value(newer.security_validations.or(older.security_validations));
        let ([success, conflict, efficiency], is_rate_unit_guessed) = in_percent([success, conflict, efficiency]);

        let configured_minutes = common.configuration.and_then(|configuration| configuration.test_duration_minutes);
        let configured_seconds = configured_minutes.map(|minutes| minutes * 60.0);
        let (duration, is_duration_unit_guessed) =
            common.duration.map(|duration| in_seconds(duration, configured_seconds)).unzip();

        Ok(Self {
            test_id: common.test_id,
            completed: common.completed,
            duration,
            unsure: GuessedUnits { rates: is_rate_unit_guessed, duration: is_duration_unit_guessed.unwrap_or(false) },
            series,
            is_single,
            unreadable,
            rates: [success, conflict, efficiency, validations],
            bookings: common.bookings,
            early_end: common.phase.as_deref().and_then(EarlyEnd::of),
            node: common.node,
            raw,
        })
    }

    /// Returns what the bookings experienced, if the backend measures that.
    pub(crate) const fn bookings(&self) -> Option<&Bookings> {
        self.bookings.as_ref()
    }

    /// Returns why the test has ended before its time, if the backend says so.
    pub(crate) const fn early_end(&self) -> Option<EarlyEnd> {
        self.early_end
    }

    pub(crate) fn node(&self) -> Option<&str> {
        self.node.as_deref()
    }

    /// Returns `false` for a test that has missed the failure which ended it. Its rates would be too good.
    pub(crate) const fn has_observed_its_end(&self) -> bool {
        !matches!(self.early_end, Some(EarlyEnd::Aborted | EarlyEnd::Failed))
    }

    /// Returns whether the cluster reports that a node failed or the leader changed during the test.
    pub(crate) fn was_disturbed(&self) -> bool {
        !self.has_observed_its_end() || self.bookings().is_some_and(|all| !all.events.is_empty())
    }

    /// Returns the longest pause between two bookings in seconds, if that was measured.
    pub(crate) fn interruption(&self) -> Option<f64> {
        let bookings = self.bookings()?;
        let pause = bookings.longest_pause?;
        if !self.has_observed_its_end() || bookings.has_paused_alone(pause) {
            return None;
        }

        Some(pause.seconds())
    }

    /// Returns whether there is a measurement, or a reason why there is none.
    pub(crate) fn has_outcome(&self) -> bool {
        !self.is_empty() || !self.has_observed_its_end()
    }

    /// Combines these results with `before`, the previous results of the same test: single numbers are appended to
    /// the series of earlier readings if the test `runs_on`, that is, had not ended by the time of `before`.
    pub fn after(mut self, before: Self, runs_on: bool) -> Self {
        let Self { series, raw: mut earlier, .. } = before;
        for ((measure, known), is_single) in Measure::ALL.into_iter().zip(series).zip(self.is_single) {
            // A single reading that was requested again may have changed, and a series must not shrink to its last
            // reading.
            if !is_single || (!runs_on && known.len() < 2) {
                continue;
            }

            let own = &mut self.series[measure as usize];
            let newest = if runs_on { own.pop() } else { None };
            *own = known.into_iter().chain(newest).collect();
            own.drain(..own.len().saturating_sub(MAX_READINGS));

            // The server's own number remains, because it is the result of the test.
            self.raw[OBSERVED][measure.as_str()] = Value::from(own.clone());
            if !runs_on {
                *measurement_mut(&mut self.raw, measure) = measurement_mut(&mut earlier, measure).take();
            }
        }
        self
    }

    /// Returns the omitted parts of the series, which could not be parsed.
    pub fn unreadable(&self) -> &[Unreadable] {
        &self.unreadable
    }

    /// Returns the readings for a chart. Those of a single number were collected while the page was open.
    pub fn series(&self, measure: Measure) -> &[f64] {
        &self.series[measure as usize]
    }

    /// Returns the values that the server reports, for figures: the series, or the latest single number.
    pub fn reported(&self, measure: Measure) -> &[f64] {
        let series = self.series(measure);
        if self.is_single[measure as usize] { &series[series.len().saturating_sub(1)..] } else { series }
    }

    /// Returns whether the server reports single numbers instead of series.
    pub(crate) fn has_single_numbers(&self) -> bool {
        self.is_single.contains(&true)
    }

    /// Returns one of the figures. A test that was cut short has no percentages.
    pub fn rate(&self, rate: Rate) -> Option<f64> {
        if rate.is_percentage() && !self.has_observed_its_end() {
            return None;
        }

        self.rates[rate as usize]
    }

    /// Returns whether nothing was measured. A node that has never run a test may still report zeros.
    pub fn is_empty(&self) -> bool {
        if self.bookings.as_ref().is_some_and(|bookings| bookings.requested > 0) {
            return false;
        }

        let has_run = self.duration.is_some_and(|duration| duration > 0.0);
        let mut values = self.series.iter().flatten().copied().chain(self.rate(Rate::Success));
        values.all(|value| value == 0.0 && !has_run)
    }

    /// Returns the answer as received.
    pub const fn raw(&self) -> &Value {
        &self.raw
    }
}

/// The name under which stored results contain the readings that were collected while a page was open.
const OBSERVED: &str = "observedSeries";

/// Returns the readings of a measurement that stored results have under [`OBSERVED`].
fn observed_series(raw: &Value, measure: Measure) -> Option<Vec<f64>> {
    let readings = raw.get(OBSERVED)?.get(measure.as_str())?;
    decode::from_value(readings).ok()
}

fn last_value(numbers: Option<Numbers>) -> Option<f64> {
    numbers?.values.last().copied()
}

/// Returns the place of a measurement in an answer of either format.
fn measurement_mut(raw: &mut Value, measure: Measure) -> &mut Value {
    let name = measure.as_str();
    let newer = raw.get("metrics").and_then(|metrics| metrics.get(name)).is_some_and(|own| !own.is_null());
    if newer { &mut raw["metrics"][name] } else { &mut raw[name] }
}

/// Maximum number of readings in a series accumulated from single numbers: two hours at one every three seconds.
const MAX_READINGS: usize = 2_400;

/// The top-level fields that both formats have in common.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct CommonFields {
    #[serde(deserialize_with = "lenient::or_none")]
    test_id: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    completed: Option<bool>,
    #[serde(deserialize_with = "lenient::or_none")]
    duration: Option<f64>,
    #[serde(deserialize_with = "lenient::or_none")]
    configuration: Option<Configuration>,
    metrics: Option<Measurements>,
    #[serde(deserialize_with = "lenient::or_none")]
    phase: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    node: Option<String>,
    #[serde(deserialize_with = "lenient::or_none")]
    bookings: Option<Bookings>,
}

/// The configuration that the test was started with.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Configuration {
    #[serde(deserialize_with = "lenient::or_none")]
    test_duration_minutes: Option<f64>,
}

/// The measurements: under `metrics` in the newer format, at the top level in the older one.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Measurements {
    vcube_latency: Option<Numbers>,
    raft_consensus_time: Option<Numbers>,
    throughput: Option<Numbers>,
    success_rate: Option<Numbers>,
    conflict_rate: Option<Numbers>,
    hot_producer_efficiency: Option<Numbers>,
    security_validations: Option<Numbers>,
}

/// Returns the success, conflict and hot-producer rates in percent, and whether the unit is a guess. The contract
/// specifies percentages, but some backends send fractions.
fn in_percent(rates: [Option<f64>; 3]) -> ([Option<f64>; 3], bool) {
    let [success, conflict, _] = rates;

    // A value above 1 cannot be a fraction, and zero is the same in either unit.
    let has_percentage = rates.iter().flatten().any(|rate| *rate > 1.0);
    let are_all_zero = rates.iter().flatten().all(|rate| *rate == 0.0);
    if has_percentage || are_all_zero {
        // A success rate of 1 % at most next to larger rates suggests that the units are mixed.
        let may_be_mixed = success.is_some_and(|success| success > 0.0 && success <= 1.0);
        return (rates, may_be_mixed);
    }

    let Some(success) = success.filter(|success| *success > 0.0) else { return (rates, true) };
    // A success rate of less than 1 % is very unlikely. If success and conflicts add up to about 1, they are
    // fractions.
    let adds_up = conflict.is_some_and(|conflict| (success + conflict - 1.0).abs() < 0.1);
    let unsure = success == 1.0 || !(success >= 0.5 || adds_up);
    (rates.map(|rate| rate.map(|rate| rate * 100.0)), unsure)
}

/// The maximum duration of a test in seconds: two hours, the longest that can be configured.
const MAX_DURATION_SECONDS: f64 = 7_200.0;

/// Returns the duration in seconds, and whether the unit is a guess. The contract specifies seconds, but some
/// backends send milliseconds. `configured` is the configured duration in seconds.
fn in_seconds(duration: f64, configured: Option<f64>) -> (f64, bool) {
    match configured.filter(|configured| *configured > 0.0) {
        // A test may be stopped early or end slightly late, but it never takes three times as long.
        Some(configured) if duration > configured * 3.0 => (duration / 1_000.0, false),
        Some(configured) => (duration, duration > configured * 1.2),
        None if duration > MAX_DURATION_SECONDS => (duration / 1_000.0, true),
        None => (duration, duration >= 1_000.0),
    }
}

/// A list of numbers or a single number. A list may contain `null` where nothing was measured.
#[derive(Default)]
struct Numbers {
    values: Vec<f64>,
    is_single: bool,
    unreadable: Option<Unreadable>,
}

impl<'de> Deserialize<'de> for Numbers {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Value::deserialize(deserializer)? {
            list @ Value::Array(_) => {
                let listed: Listed<Option<f64>> = decode::from_value(&list).map_err(D::Error::custom)?;
                let values = listed.entries.into_iter().flatten().collect();
                Ok(Self { values, is_single: false, unreadable: listed.unreadable })
            }
            is_single => {
                let number = decode::from_value(&is_single).map_err(D::Error::custom)?;
                Ok(Self { values: vec![number], is_single: true, unreadable: None })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(raw: Value) -> TestResults {
        TestResults::read(raw).unwrap_or_else(|error| panic!("{error}"))
    }

    #[test]
    fn zeros_of_a_backend_that_has_never_run_a_test_are_not_results() {
        let zeros =
            |duration: f64| json!({ "duration": duration, "successRate": 0, "throughput": 0, "vcubeLatency": 0 });
        assert!(read(zeros(0.0)).is_empty());
        assert!(!read(zeros(60.0)).is_empty(), "every reservation failed");
        assert!(read(json!({ "securityValidations": 0 })).is_empty());
        assert!(!read(json!({ "throughput": [0, 4] })).is_empty());
    }

    #[test]
    fn fractions_are_told_from_percent() {
        let rates = |raw: Value| {
            let results = read(raw);
            (results.rate(Rate::Success), results.rate(Rate::Conflict), results.unsure.rates)
        };
        assert_eq!(rates(json!({ "successRate": 0.95 })), (Some(95.0), None, false));
        assert_eq!(rates(json!({ "successRate": 95 })), (Some(95.0), None, false));
        assert_eq!(rates(json!({ "successRate": 0.25, "conflictRate": 0.75 })), (Some(25.0), Some(75.0), false));
        assert_eq!(rates(json!({ "successRate": 99.5, "conflictRate": 0.5 })), (Some(99.5), Some(0.5), false));
        assert_eq!(rates(json!({ "successRate": 1 })), (Some(100.0), None, true));
        assert_eq!(rates(json!({ "conflictRate": 0.5 })), (None, Some(0.5), true));
        assert_eq!(rates(json!({ "successRate": 0, "conflictRate": 0 })), (Some(0.0), Some(0.0), false));
    }

    #[test]
    fn milliseconds_are_told_from_seconds_by_the_duration_that_was_asked_for() {
        let duration = |duration: f64, minutes: Option<f64>| {
            let results = read(json!({ "duration": duration, "configuration": { "testDurationMinutes": minutes } }));
            (results.duration, results.unsure.duration)
        };
        assert_eq!(duration(120_000.0, Some(2.0)), (Some(120.0), false));
        assert_eq!(duration(120.0, Some(2.0)), (Some(120.0), false));
        assert_eq!(duration(5_000.0, Some(2.0)), (Some(5.0), false), "stopped early");
        assert_eq!(duration(3_600.0, Some(60.0)), (Some(3_600.0), false));
        assert_eq!(duration(120_000.0, None), (Some(120.0), true));
        assert_eq!((duration(60.0, None), duration(3_600.0, None)), ((Some(60.0), false), (Some(3_600.0), true)));
    }

    #[test]
    fn single_numbers_of_a_running_test_become_a_series() {
        let is_single = |latency: f64| json!({ "vcubeLatency": latency, "throughput": 8, "successRate": 0.9 });
        let mut results = read(is_single(1.5));
        for latency in [2.5, 2.5, 3.5] {
            results = read(is_single(latency)).after(results, true);
        }
        assert_eq!(results.series(Measure::VcubeLatency), [1.5, 2.5, 2.5, 3.5]);
        assert_eq!(results.series(Measure::Throughput), [8.0; 4]);
        assert!(results.series(Measure::RaftConsensus).is_empty());
        assert_eq!(results.rate(Rate::Success), Some(90.0));
        let ended = read(is_single(9.0)).after(results.clone(), false);
        assert_eq!(ended.series(Measure::VcubeLatency), [1.5, 2.5, 2.5, 3.5], "a repeated response adds nothing");
        assert_eq!(ended, results, "and changes nothing");
        let kept = read(results.raw().clone());
        assert_eq!(kept.series(Measure::VcubeLatency), results.series(Measure::VcubeLatency), "in the raw results");
    }

    #[test]
    fn single_numbers_of_the_newer_shape_become_a_series_and_series_stay_as_they_came() {
        let mixed = |latency: f64| json!({ "metrics": { "vcubeLatency": latency, "throughput": [1, 2] } });
        let results = read(mixed(2.0)).after(read(mixed(1.0)), true);
        assert_eq!(results.series(Measure::VcubeLatency), [1.0, 2.0]);
        assert_eq!(results.series(Measure::Throughput), [1.0, 2.0]);
        assert_eq!(results.reported(Measure::VcubeLatency), [2.0], "the server's number is the result");
        assert_eq!(results.reported(Measure::Throughput), [1.0, 2.0]);
        assert_eq!(results.raw()["metrics"]["vcubeLatency"], json!(2.0));
    }

    #[test]
    fn a_series_that_is_made_of_single_numbers_has_an_end() {
        let mut results = read(json!({ "throughput": -1 }));
        for reading in 0..MAX_READINGS {
            results = read(json!({ "throughput": reading })).after(results, true);
        }
        let series = results.series(Measure::Throughput);
        assert_eq!((series.len(), series[0]), (MAX_READINGS, 0.0));
    }

    #[test]
    fn a_reading_that_cannot_be_read_is_left_out_and_counted() {
        let results = read(json!({ "metrics": { "throughput": [1, "fast", null, "3"], "vcubeLatency": [2] } }));
        assert_eq!(results.series(Measure::Throughput), [1.0, 3.0]);
        let [unreadable] = results.unreadable() else { panic!("{:?}", results.unreadable()) };
        assert_eq!((unreadable.count, unreadable.total, unreadable.first.path.as_str()), (1, 4, "throughput[1]"));
    }

    fn ended(phase: &str, events: Value) -> TestResults {
        let bookings = json!({ "requested": 9, "booked": 9, "refused": 0, "failed": 0, "unknown": 0,
            "longestPause": { "from": 2, "to": 5 }, "events": events });
        read(json!({ "phase": phase, "successRate": 90, "securityValidations": 7, "bookings": bookings }))
    }

    #[test]
    fn a_test_that_did_not_see_its_end_has_neither_rates_nor_an_interruption() {
        for (phase, early_end, has_seen_it) in [
            ("completed", None, true),
            ("stopped", Some(EarlyEnd::Stopped), true),
            ("aborted", Some(EarlyEnd::Aborted), false),
            ("failed", Some(EarlyEnd::Failed), false),
        ] {
            let results = ended(phase, json!([]));

            assert_eq!((results.early_end(), results.was_disturbed()), (early_end, !has_seen_it), "{phase}");
            assert_eq!(results.rate(Rate::Success), has_seen_it.then_some(90.0), "{phase}");
            assert_eq!(results.interruption(), has_seen_it.then_some(3.0), "{phase}");
            assert_eq!(results.rate(Rate::SecurityValidations), Some(7.0), "{phase}");
            assert_eq!(read(json!({ "phase": phase })).has_outcome(), !has_seen_it, "{phase}");
        }
    }

    #[test]
    fn an_event_disturbs_a_test_and_a_stall_of_its_own_node_is_no_interruption() {
        let stall = json!({ "kind": "stall", "at": 2, "until": 5 });
        let down = |at: u8| json!({ "kind": "down", "at": at });

        for (events, interruption) in [(json!([stall, down(6)]), None), (json!([stall, down(4)]), Some(3.0))] {
            let results = ended("completed", events);
            assert_eq!((results.was_disturbed(), results.interruption()), (true, interruption));
        }
    }

    #[test]
    fn a_test_that_has_requested_a_booking_is_not_empty() {
        let with = |requested: u8| {
            read(
                json!({ "bookings": { "requested": requested, "booked": 0, "refused": 0, "failed": 0, "unknown": 0 } }),
            )
        };
        assert_eq!([0, 1].map(|requested| with(requested).is_empty()), [true, false]);
    }

    #[test]
    fn each_figure_is_read_under_its_own_name_and_the_newer_shape_comes_first() {
        let figures = json!({ "vcubeLatency": [1], "raftConsensusTime": [2], "throughput": [3], "successRate": [0, 40],
            "conflictRate": 50, "hotProducerEfficiency": 60, "securityValidations": 70 });
        let mut both: Value = figures.as_object().unwrap().keys().map(|name| (name.clone(), 99)).collect();
        both["metrics"] = figures.clone();

        for results in [figures, both].map(read) {
            assert_eq!(Measure::ALL.map(|measure| results.series(measure)[0]), [1.0, 2.0, 3.0]);
            assert_eq!(Rate::ALL.map(|rate| results.rate(rate)), [40.0, 50.0, 60.0, 70.0].map(Some));
        }
    }
}
