//! Time series measured by the nodes, for administrators' charts and histories.

use futures_util::future::join_all;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::listed::Listed;
use crate::api_service::calls::{expect_json, send};
use crate::api_service::decode::{self, DecodeError};
use crate::api_service::{ApiError, ApiService, Target};
use crate::time::Moment;

/// A time series of the contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Series {
    /// Reservations per second.
    AdminReservations,
    /// Processing times in milliseconds.
    AdminProcessing,
    /// Consensus times in milliseconds.
    AdminConsensus,
    /// The number of reservations made in each hour of the day (UTC).
    AdminHours,
    /// Raft consensus times in milliseconds.
    RaftChart,
    /// Reservations per second.
    ReservationsChart,
    /// The latency of causal delivery in milliseconds.
    Latency,
    /// Committed operations per second.
    Throughput,
    /// The percentage of the bytes sent that is causal metadata.
    Overhead,
    /// The number of entries removed by each log compaction.
    Compaction,
}

impl Series {
    pub const fn path(self) -> &'static str {
        match self {
            Self::AdminReservations => "/api/admin/charts/reservations-per-second",
            Self::AdminProcessing => "/api/admin/charts/processing-time",
            Self::AdminConsensus => "/api/admin/charts/raft-consensus",
            Self::AdminHours => "/api/admin/charts/reservations-by-hour",
            Self::RaftChart => "/api/metrics/raft/chart-data",
            Self::ReservationsChart => "/api/metrics/reservations/chart-data",
            Self::Latency => "/api/metrics/latency/history",
            Self::Throughput => "/api/metrics/throughput/history",
            Self::Overhead => "/api/metrics/vcube/overhead/history",
            Self::Compaction => "/api/metrics/vcube/compaction/history",
        }
    }

    /// Only the leader measures consensus, and counts the reservations that other nodes forward.
    const fn target(self) -> Target {
        match self {
            Self::RaftChart | Self::ReservationsChart | Self::AdminConsensus => Target::Leader,
            _ => Target::AnyNode,
        }
    }

    const fn is_public(self) -> bool {
        !matches!(self, Self::AdminReservations | Self::AdminProcessing | Self::AdminConsensus | Self::AdminHours)
    }
}

/// One value of a series.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sample {
    /// The time in milliseconds since 1970, the hour for [`Series::AdminHours`], or the number of the reading,
    /// starting at 1, for a series without times.
    pub at: f64,
    /// `None` where nothing was measured.
    pub value: Option<f64>,
}

#[derive(Deserialize)]
struct Point {
    timestamp: Moment,
    value: Option<f64>,
}

/// Parses `[{timestamp, value}]`, `[number]` or `{"0": n, …, "23": n}`. A `null` stands for a value that was not
/// measured. The oldest sample comes first, in whichever order the node wrote them.
///
/// # Errors
/// Returns an error when `value` is neither a list nor an object with hours of the day.
pub fn read_series(value: &Value) -> Result<Listed<Sample>, DecodeError> {
    if let Some(hours) = value.as_object()
        && (hours.is_empty() || hours.keys().any(|name| hour_of(name).is_some()))
    {
        return Ok(read_hours(hours));
    }

    let entries: Vec<Value> = decode::from_value(value)?;
    let mut samples = Listed::read(&entries, read_sample);
    samples.entries.sort_by(|one, other| one.at.total_cmp(&other.at));
    Ok(samples)
}

/// Returns the hour of the day that is written as "7" or "07".
fn hour_of(name: &str) -> Option<u8> {
    name.trim().parse().ok().filter(|hour| *hour < 24)
}

/// Parses the 24 hours. An hour that cannot be parsed is kept without a value. Some backends omit the hours without any
/// reservation.
fn read_hours(hours: &Map<String, Value>) -> Listed<Sample> {
    let values: Vec<Value> = (0..24).map(|hour| value_of_hour(hours, hour)).collect();
    let unreadable = Listed::read(&values, |_, value| decode::from_value::<Option<f64>>(value)).unreadable;

    let mut entries = Vec::new();
    for (hour, value) in values.iter().enumerate() {
        entries.push(Sample { at: hour as f64, value: decode::from_value(value).unwrap_or_default() });
    }

    Listed { entries, unreadable, outdated: false }
}

fn value_of_hour(hours: &Map<String, Value>, hour: u8) -> Value {
    match hours.iter().find(|(name, _)| hour_of(name) == Some(hour)) {
        Some((_, value)) => value.clone(),
        None if hours.is_empty() => Value::Null,
        None => Value::from(0),
    }
}

fn read_sample(index: usize, entry: &Value) -> Result<Sample, DecodeError> {
    if entry.is_object() {
        let Point { timestamp, value } = decode::from_value(entry)?;
        return Ok(Sample { at: timestamp.0, value });
    }

    Ok(Sample { at: index as f64 + 1.0, value: decode::from_value(entry)? })
}

impl ApiService {
    /// Returns the series, oldest sample first.
    pub async fn series(self, series: Series) -> Result<Listed<Sample>, ApiError> {
        let mut request = self.client().get(series.path()).target(series.target());
        if series.is_public() {
            request = request.public();
        }

        let response = send(expect_json(request)).await?;

        let listed = read_series(response.json()?).map_err(|error| ApiError::unreadable(series.path(), &error))?;
        self.record_unreadable(series.path(), listed.unreadable.as_ref());
        Ok(listed)
    }

    /// Requests several series concurrently, each with its own result.
    pub async fn several_series(self, all: &'static [Series]) -> Vec<Result<Listed<Sample>, ApiError>> {
        join_all(all.iter().map(|series| self.series(*series))).await
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn hours_are_known_by_their_name_and_one_that_is_left_out_had_no_reservation() {
        let hours = read_series(&json!({ "0": 3, "23": 1, "24": 9, "noon": 2 }));
        let hours = hours.map(|hours| hours.entries).unwrap_or_default();
        assert_eq!(
            (hours.len(), hours[0].value, hours[1].value, hours[23].value),
            (24, Some(3.0), Some(0.0), Some(1.0))
        );
        let padded = read_series(&json!({ "00": 3, "07": 1 })).map(|hours| hours.entries).unwrap_or_default();
        assert_eq!((padded[0].value, padded[7].value), (Some(3.0), Some(1.0)));
    }

    #[test]
    fn an_object_without_an_hour_is_no_series() {
        for value in [json!({ "content": [] }), json!({ "labels": [], "data": [] })] {
            assert!(read_series(&value).is_err(), "{value}");
        }
    }

    #[test]
    fn an_hour_that_cannot_be_read_is_counted_and_leaves_the_others() {
        let Ok(Listed { entries, unreadable: Some(bad), .. }) =
            read_series(&json!({ "7": "many", "8": "2", "9": null }))
        else {
            panic!("one hour is bad")
        };
        assert_eq!((entries.len(), entries[7].value, entries[8].value), (24, None, Some(2.0)));
        assert_eq!((bad.count, bad.total, bad.first.path.as_str()), (1, 24, "[7]"));
    }

    #[test]
    fn numbers_without_times_are_counted_from_one() {
        let expected = vec![Sample { at: 1.0, value: Some(4.0) }, Sample { at: 2.0, value: None }];
        assert_eq!(read_series(&json!([4, null])), Ok(Listed { entries: expected, unreadable: None, outdated: false }));
    }

    #[test]
    fn a_wrong_entry_is_left_out_and_named_and_the_others_keep_their_numbers() {
        let bad = |value| read_series(&value).ok()?.unreadable.map(|bad| (bad.count, bad.total, bad.first.to_string()));
        let missing = bad(json!([{ "timestamp": 1, "value": 2 }, { "value": 2 }, {}]));
        assert_eq!(missing, Some((2, 3, "field `[1]`: missing field `timestamp`".to_owned())));
        let wrong = bad(json!([{ "timestamp": 1, "value": "x" }]));
        assert!(wrong.is_some_and(|(.., first)| first.starts_with("field `[0].value`: ")));
        let listed = read_series(&json!([4, true, "5"])).map(|listed| listed.entries);
        assert_eq!(listed, Ok(vec![Sample { at: 1.0, value: Some(4.0) }, Sample { at: 3.0, value: Some(5.0) }]));
    }

    #[test]
    fn a_value_that_is_no_series_is_an_error() {
        let error = read_series(&json!(7)).err().map(|error| error.to_string()).unwrap_or_default();
        assert!(error.contains("a list"), "{error}");
    }

    #[test]
    fn the_newest_sample_is_the_last_in_whichever_order_they_were_written() {
        let values = |times: [Value; 3], values: [u8; 3]| {
            let points = times.iter().zip(values).map(|(at, value)| json!({ "timestamp": at, "value": value }));
            let samples = read_series(&points.collect()).map(|listed| listed.entries).unwrap_or_default();
            samples.iter().filter_map(|sample| sample.value).collect::<Vec<_>>()
        };
        let at = |seconds: [u64; 3]| seconds.map(|second| json!(1_777_622_400_000 + second * 1_000));
        assert_eq!(values(at([3, 2, 1]), [3, 2, 1]), [1.0, 2.0, 3.0]);
        // A ring buffer that has wrapped around.
        assert_eq!(values(at([3, 1, 2]), [3, 1, 2]), [1.0, 2.0, 3.0]);
        assert_eq!(values(at([2, 2, 1]), [2, 3, 1]), [1.0, 2.0, 3.0]);
        let zones = ["2026-05-04T09:00:00Z", "2026-05-04T10:00:00+02:00", "2026-05-04T08:30:00Z"].map(Value::from);
        assert_eq!(values(zones, [3, 1, 2]), [1.0, 2.0, 3.0]);
    }
}
