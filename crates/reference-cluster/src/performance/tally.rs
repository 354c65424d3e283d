//! The results of one test's load so far. Every time is passed in, as the time since the load began.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use hdrhistogram::Histogram;

use crate::store::bookings::{BookedSecond, Bookings, EVENTS_KEPT, Event, Period, Spread};
use crate::store::trial::{Counts, Second};

/// How a booking has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Booked,
    /// The seat was taken.
    Refused,
    /// It was certainly not made.
    Failed,
    Unknown,
}

/// Durations in microseconds, to three digits.
struct Times(Histogram<u64>);

impl Default for Times {
    #[allow(clippy::expect_used, reason = "only more than five digits are refused")]
    fn default() -> Self {
        Self(Histogram::new(3).expect("three digits"))
    }
}

impl Times {
    fn add(&mut self, ms: f64) {
        // The histogram grows as needed.
        let _ = self.0.record((ms * 1_000.0).round() as u64);
    }

    fn spread(&self) -> Option<Spread> {
        let at = |quantile| self.0.value_at_quantile(quantile) as f64 / 1_000.0;
        let mean = self.0.mean().round() / 1_000.0;
        (!self.0.is_empty()).then(|| Spread { mean, p50: at(0.5), p95: at(0.95), p99: at(0.99), max: at(1.0) })
    }
}

/// The milliseconds of all that has ended in a second that is not reported yet.
#[derive(Default)]
struct Open {
    booked: Vec<f64>,
    consensus: Vec<f64>,
    causal: Vec<f64>,
}

impl Open {
    fn closed(mut self) -> (Second, BookedSecond) {
        let mean = |all: &[f64]| (!all.is_empty()).then(|| all.iter().sum::<f64>() / all.len() as f64);
        self.booked.sort_by(f64::total_cmp);
        let (count, committed) = (self.booked.len(), self.consensus.len() as f64);
        let (p50_ms, max_ms) = (self.booked.get(count.saturating_sub(1) / 2).copied(), self.booked.last().copied());
        let writes = Second { consensus_ms: mean(&self.consensus), vcube_ms: mean(&self.causal), committed };
        (writes, BookedSecond { booked: count as u64, p50_ms, max_ms })
    }
}

#[derive(Default)]
struct Inner {
    counts: Counts,
    requested: u64,
    unknown: u64,
    booking: Times,
    consensus: Times,
    causal: Times,
    last_booked: Duration,
    longest_pause: Period,
    events: Vec<Event>,
    open: BTreeMap<u64, Open>,
    /// The number of seconds that have been taken.
    closed: u64,
}

impl Inner {
    fn second(&mut self, at: Duration) -> &mut Open {
        self.open.entry(at.as_secs().max(self.closed)).or_default()
    }

    /// Returns the longest pause if the present one ends at `now`.
    fn longest_pause(&self, now: Duration) -> Period {
        let present = Period { from: seconds(self.last_booked), to: seconds(now) };
        let longest = self.longest_pause;
        if present.to - present.from > longest.to - longest.from { present } else { longest }
    }
}

/// Returns seconds to three decimals.
pub fn seconds(time: Duration) -> f64 {
    time.as_millis() as f64 / 1_000.0
}

#[derive(Default)]
pub struct Tally(Mutex<Inner>);

impl Tally {
    fn inner(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    pub fn count(&self, change: impl FnOnce(&mut Counts)) {
        change(&mut self.inner().counts);
    }

    /// Records that a booking is due, and returns how many others have not ended yet.
    pub fn requested(&self) -> u64 {
        let mut inner = self.inner();
        inner.requested += 1;
        inner.requested - 1 - inner.counts.attempted
    }

    /// Records the end of a booking that was `due`. `is_hot` says whether its provider is a hot one.
    pub fn ended(&self, outcome: Outcome, is_hot: bool, due: Duration, at: Duration) {
        let mut inner = self.inner();
        inner.counts.attempted += 1;
        inner.counts.hot_attempted += u64::from(is_hot);
        inner.unknown += u64::from(outcome == Outcome::Unknown);
        match outcome {
            Outcome::Booked => {
                inner.counts.committed += 1;
                inner.counts.hot_committed += u64::from(is_hot);
                let ms = at.saturating_sub(due).as_micros() as f64 / 1_000.0;
                inner.booking.add(ms);
                inner.second(at).booked.push(ms);
                inner.longest_pause = inner.longest_pause(at);
                inner.last_booked = inner.last_booked.max(at);
            }
            Outcome::Refused => inner.counts.conflicts += 1,
            Outcome::Failed | Outcome::Unknown => inner.counts.failed += 1,
        }
    }

    /// Records a committed write of the test with its duration at the leader in milliseconds.
    pub fn committed(&self, consensus_ms: f64, at: Duration) {
        let mut inner = self.inner();
        inner.consensus.add(consensus_ms);
        inner.second(at).consensus.push(consensus_ms);
    }

    pub fn delivered(&self, latency_ms: f64, at: Duration) {
        let mut inner = self.inner();
        inner.causal.add(latency_ms);
        inner.second(at).causal.push(latency_ms);
    }

    /// Records an event. An outage that overlaps a known one of the same node is the same.
    pub fn happened(&self, event: Event) {
        let events = &mut self.inner().events;
        let prolongs = |known: &mut Event| match (known, event) {
            (Event::Down { at, until, node }, Event::Down { at: from, until: to, node: other }) => {
                let is_same = *node == other && *at <= to && from <= *until;
                if is_same {
                    *until = until.max(to);
                }
                is_same
            }
            _ => false,
        };
        let is_known = events.iter_mut().any(prolongs);
        if !is_known && events.len() < EVENTS_KEPT {
            events.push(event);
        }
    }

    /// Returns the counts and the figures until `now`, without the seconds.
    pub fn figures(&self, now: Duration) -> (Counts, Bookings) {
        let inner = self.inner();
        let counts = inner.counts;
        let bookings = Bookings {
            requested: inner.requested,
            booked: counts.committed,
            refused: counts.conflicts,
            failed: counts.failed - inner.unknown,
            unknown: inner.unknown,
            pending: inner.requested - counts.attempted,
            time_ms: inner.booking.spread(),
            consensus_ms: inner.consensus.spread(),
            causal_ms: inner.causal.spread(),
            longest_pause: Some(inner.longest_pause(now)),
            seconds: Vec::new(),
            events: inner.events.clone(),
        };
        (counts, bookings)
    }

    /// Returns every second before the one with the index `end` that has not been taken yet.
    pub fn take_seconds(&self, end: u64) -> Vec<(Second, BookedSecond)> {
        let mut inner = self.inner();
        let first = inner.closed;
        inner.closed = first.max(end);
        (first..end).map(|index| inner.open.remove(&index).unwrap_or_default().closed()).collect()
    }

    /// Like [`Tally::take_seconds`] at the end. The last second includes what has ended after it, which would otherwise look like
    /// a second with hardly any bookings.
    pub fn take_last_seconds(&self, end: u64) -> Vec<(Second, BookedSecond)> {
        let mut inner = self.inner();
        let end = end.max(inner.closed + 1);
        for late in inner.open.split_off(&end).into_values() {
            let last = inner.open.entry(end - 1).or_default();
            last.booked.extend(late.booked);
            last.consensus.extend(late.consensus);
            last.causal.extend(late.causal);
        }
        drop(inner);
        self.take_seconds(end)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    /// Twenty bookings a second for 30 s, of which each takes 10 ms, unless it is due in the stop from 10 to 18 s.
    fn with_a_stop() -> Tally {
        let tally = Tally::default();
        for due in (0..600).map(|slot| slot * 50) {
            tally.requested();
            let at = if (10_000..18_000).contains(&due) { 18_000 } else { due + 10 };
            tally.ended(Outcome::Booked, false, ms(due), ms(at));
        }
        tally
    }

    #[test]
    fn a_stop_of_eight_seconds_is_eight_seconds_without_a_booking() {
        let tally = with_a_stop();
        let seconds = [tally.take_seconds(12), tally.take_last_seconds(30)].concat();
        let booked: Vec<u64> = seconds.iter().map(|(_, second)| second.booked).collect();
        assert_eq!(booked, [&[20; 10][..], &[0; 8], &[180], &[20; 11]].concat());
        assert_eq!((seconds[18].1.max_ms, seconds[12].1.max_ms), (Some(8_000.0), None));
        assert_eq!(tally.figures(ms(30_000)).1.longest_pause, Some(Period { from: 9.96, to: 18.0 }));
    }

    #[test]
    fn percentiles_are_over_bookings_from_when_they_were_due() {
        let Some(time) = with_a_stop().figures(ms(30_000)).1.time_ms else { panic!("bookings were made") };
        for (found, expected) in [(time.p50, 10.0), (time.p99, 7_700.0), (time.max, 8_000.0)] {
            assert!((found / expected - 1.0).abs() < 0.002, "{time:?}");
        }
    }

    #[test]
    fn an_outage_that_is_noticed_several_times_is_one_event() {
        let (tally, down) = (Tally::default(), |node, at, until| Event::Down { at, until, node });
        for event in [down(1, 3.0, 4.0), down(2, 3.0, 4.0), down(1, 3.0, 9.0), down(1, 2.9, 8.9), down(1, 12.0, 14.0)] {
            tally.happened(event);
        }
        assert_eq!(tally.figures(ms(15_000)).1.events, [down(1, 3.0, 9.0), down(2, 3.0, 4.0), down(1, 12.0, 14.0)]);
    }

    #[test]
    fn every_requested_booking_is_counted_once_and_a_pause_that_lasts_is_one() {
        let tally = Tally::default();
        assert_eq!([(); 5].map(|()| tally.requested()), [0, 1, 2, 3, 4]);
        for outcome in [Outcome::Booked, Outcome::Refused, Outcome::Failed, Outcome::Unknown] {
            tally.ended(outcome, false, ms(0), ms(1_020));
        }
        let (counts, all) = tally.figures(ms(9_000));
        assert_eq!([all.requested, all.booked, all.refused, all.failed, all.unknown, all.pending], [5, 1, 1, 1, 1, 1]);
        assert_eq!((counts.attempted, counts.failed), (4, 2));
        assert_eq!(all.longest_pause, Some(Period { from: 1.02, to: 9.0 }));
        assert_eq!(tally.take_last_seconds(1).iter().map(|(_, second)| second.booked).collect::<Vec<_>>(), [1]);
    }
}
