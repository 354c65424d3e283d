//! Data for charts: time series of the cluster, each with the reason if it is missing.

use std::time::Duration;

use leptos::prelude::*;

use super::Point;
use crate::api_service::ApiError;
use crate::api_service::endpoints::listed::{Partial, Unreadable};
use crate::api_service::endpoints::series::{Sample, Series};
use crate::data::{Query, Remote};
use crate::i18n::chart::chart;
use crate::i18n::errors::error_text;

/// The pause between requests: long enough to spare the nodes, short enough for a user who is watching.
const PAUSE: Duration = Duration::from_secs(10);

/// The readings of one series, or the reason why there are none.
pub type Readings = Result<Vec<Point>, ApiError>;

/// The smallest value that is a time in milliseconds since 1970, and not an hour of the day or the number of a reading.
const FIRST_TIME: f64 = 1e11;

/// Requests the series in `all` periodically while the page is visible. If one of them fails, its previous readings remain
/// until it has failed twice in a row. Each node knows what it has measured itself since its start, so the readings of one
/// node continue those of another.
pub fn use_series(all: &'static [Series]) -> Remote<Vec<Readings>> {
    let previous = StoredValue::new(vec![None; all.len()]);
    Query::of_lists(move |api| async move {
        let mut unreadable: Vec<Unreadable> = Vec::new();
        let mut readings = Vec::with_capacity(all.len());
        for (series, samples) in all.iter().zip(api.several_series(all).await) {
            readings.push(samples.map(|samples| {
                unreadable.extend(samples.unreadable.map(|left_out| left_out.of(series.path())));
                points(samples.entries)
            }));
        }
        let mut readings = unless_all_fail(readings)?;
        // The page may have been closed meanwhile.
        previous.try_update_value(|previous| {
            readings.iter_mut().zip(previous).for_each(|(readings, previous)| keep_once(readings, previous));
        });
        Ok(Partial { unreadable, ..Partial::whole(readings) })
    })
    .every(PAUSE)
    .start()
}

/// Adds the `previous` readings that are older than those in `points`, up to the longest period displayed so far.
fn continued(previous: &[Point], points: Vec<Point>) -> Vec<Point> {
    let span = |points: &[Point]| points.last().zip(points.first()).map_or(0.0, |(last, first)| last.at - first.at);
    let (Some(first), Some(last)) = (points.first(), points.last()) else { return previous.to_vec() };
    let oldest = last.at - span(previous).max(span(&points));
    let is_older = |point: &&Point| point.at >= FIRST_TIME && point.at >= oldest && point.at < first.at;
    previous.iter().filter(is_older).copied().chain(points.iter().copied()).collect()
}

/// Continues the `previous` readings, and replaces a failure by them, but only once.
fn keep_once(readings: &mut Readings, previous: &mut Option<Vec<Point>>) {
    match readings {
        Ok(points) => {
            *points = continued(previous.as_deref().unwrap_or_default(), std::mem::take(points));
            *previous = Some(points.clone());
        }
        Err(error) if is_lacking(error) => *previous = None,
        Err(_) => {
            if let Some(points) = previous.take() {
                *readings = Ok(points);
            }
        }
    }
}

fn points(samples: Vec<Sample>) -> Vec<Point> {
    samples.into_iter().map(|Sample { at, value }| Point { at, value }).collect()
}

/// Returns whether the backend does not provide this measurement.
const fn is_lacking(error: &ApiError) -> bool {
    matches!(error, ApiError::Refused { status: 404 | 405, .. })
}

/// Fails as a whole only if every series fails. A single series that fails or is missing is reported by its own
/// chart. An expired session always fails as a whole, whichever series detects it.
fn unless_all_fail(all: Vec<Readings>) -> Result<Vec<Readings>, ApiError> {
    let failed = |readings: &Readings| readings.as_ref().is_err_and(|error| !is_lacking(error));
    let over = |readings: &Readings| matches!(readings, Err(ApiError::Unauthorized { .. }));
    let all_failed = !all.is_empty() && all.iter().all(failed);
    match all.iter().position(|readings| all_failed || over(readings)) {
        Some(index) => Err(all[index].as_ref().err().cloned().unwrap_or(ApiError::Cancelled)),
        None => Ok(all),
    }
}

/// Returns the readings of the series at `index`, and the text to display when there are none.
pub fn part(
    remote: Remote<Vec<Readings>>,
    index: usize,
    empty: fn() -> &'static str,
) -> (Signal<Vec<Point>>, Signal<String>) {
    let points = Memo::new(move |_| {
        remote.value().with(|all| match all.as_ref().and_then(|all| all.get(index)) {
            Some(Ok(points)) => points.clone(),
            _ => Vec::new(),
        })
    });
    let empty = Signal::derive(move || {
        remote.value().with(|all| match all.as_ref().and_then(|all| all.get(index)) {
            Some(Err(error)) if is_lacking(error) => chart().lacking.to_owned(),
            Some(Err(error)) => error_text(error),
            _ => empty().to_owned(),
        })
    });
    (points.into(), empty)
}

/// Numbers the readings from 1, for groups of series of which some have no times.
pub fn by_number(points: Signal<Vec<Point>>) -> Signal<Vec<Point>> {
    Signal::derive(move || {
        let number = |(index, point): (usize, &Point)| Point { at: index as f64 + 1.0, ..*point };
        points.with(|points| points.iter().enumerate().map(number).collect())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: a single failed refresh replaced a chart by an error message.
    #[test]
    fn the_readings_of_a_series_outlast_one_failure_and_not_two() {
        let mut previous = None;
        let mut then = |mut readings: Readings| {
            keep_once(&mut readings, &mut previous);
            readings.map(|points| points.len())
        };
        let failed = || Err(ApiError::Server { status: 500 });
        let known = || Ok(vec![Point::new(1.0, 2.0)]);
        let shown = [failed(), known(), failed(), failed(), known(), failed()].map(&mut then);
        assert_eq!(shown.map(|shown| shown.ok()), [None, Some(1), Some(1), None, Some(1), Some(1)]);
    }

    /// Regression test: the charts were empty whenever another node became the leader.
    #[test]
    fn the_readings_of_another_node_continue_the_series_without_making_it_longer() {
        let second = |number: u32| Point::new(FIRST_TIME + f64::from(number) * 1_000.0, 1.0);
        let seconds = |numbers: std::ops::Range<u32>| numbers.map(second).collect::<Vec<_>>();
        let shown = continued(&seconds(0..60), seconds(55..70));
        assert_eq!(shown, seconds(10..70));
        assert_eq!(continued(&shown, seconds(71..72)), [seconds(12..70), seconds(71..72)].concat());
        assert_eq!(continued(&shown, Vec::new()), shown);
        let hours = |value: f64| (0..24).map(|hour| Point::new(f64::from(hour), value)).collect::<Vec<_>>();
        assert_eq!(continued(&hours(1.0), hours(2.0)), hours(2.0));
    }

    #[test]
    fn a_series_that_fails_alone_leaves_the_others_and_one_that_lacks_is_no_failure() {
        let lacking = || Err(ApiError::Refused { status: 404, code: None, message: None });
        let failed = || Err(ApiError::Server { status: 500 });
        assert!(unless_all_fail(vec![failed(), Ok(Vec::new())]).is_ok());
        assert!(unless_all_fail(vec![lacking(), lacking()]).is_ok());
        assert_eq!(unless_all_fail(vec![failed(), failed()]), Err(ApiError::Server { status: 500 }));
        let over = ApiError::Unauthorized { message: None };
        assert_eq!(unless_all_fail(vec![Ok(Vec::new()), Err(over.clone())]), Err(over));
    }

    #[test]
    fn a_series_that_the_next_node_lacks_is_not_continued() {
        let lacking = || Err(ApiError::Refused { status: 405, code: None, message: None });
        let (mut readings, mut previous) = (lacking(), Some(vec![Point::new(1.0, 2.0)]));
        keep_once(&mut readings, &mut previous);
        assert_eq!((readings, previous), (lacking(), None));
    }

    #[test]
    fn readings_by_number_count_from_one_and_keep_their_values() {
        Owner::new().with(|| {
            let numbered = by_number(Signal::stored(vec![Point::new(500.0, 7.0), Point::new(900.0, 8.0)]));
            assert_eq!(numbered.get_untracked(), [Point::new(1.0, 7.0), Point::new(2.0, 8.0)]);
        });
    }
}
