//! When bookings have succeeded and failed during an incident. It is coarse, so that it stays small however long the incident lasts.
//!
//! Each kind of read that precedes a booking has a timeline too, in which a read that is served stands for a booking.

use std::ops::{Not, Range};

use monitor::FAILING_ATTEMPTS;
use serde::{Deserialize, Serialize};

use crate::Spans;
use crate::incident::TOLERANCE_MS;
use crate::witness::{FINDS_ALL_WITHIN_MS, narrowed};

/// A phase ends with a pause of this many seconds.
const PAUSE: u32 = (FINDS_ALL_WITHIN_MS / 1_000) as u32;
/// A gateway hears of a booking at another one within this many seconds.
const HEARD_WITHIN: u32 = (TOLERANCE_MS / 1_000) as u32;
const MOST_PHASES: usize = 16;

/// The phases are in the order in which the gateway has learned of them. All methods take the time at which the incident `began`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timeline(Vec<Phase>);

/// A time in which bookings have succeeded through any gateway that could be heard, or in which attempts have only failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Phase {
    /// Its first and its last second, counted from the beginning of the incident. A correction of the clock does not change them.
    from: u32,
    to: u32,
    booked: bool,
    failed: u32,
    /// Enough attempts have failed in a row for a problem. Not all count towards that.
    #[serde(default, skip_serializing_if = "Not::not")]
    many: bool,
}

impl Timeline {
    pub fn note_failures(&mut self, began: u64, at: u64, failed: u32) {
        let Some(second) = second_of(began, at).filter(|_| failed > 0) else { return };
        let phase = Phase { from: second, to: second, booked: false, failed, many: false };

        match self.0.last_mut() {
            Some(last) if !last.booked && second.saturating_sub(last.to) < PAUSE => *last = last.joined(phase),
            _ => self.push(phase),
        }
    }

    /// Takes how many attempts have failed in a row by now.
    pub fn note_streak(&mut self, failed_in_a_row: u32) {
        if let Some(last) = self.0.last_mut().filter(|last| !last.booked) {
            last.many |= failed_in_a_row >= FAILING_ATTEMPTS;
        }
    }

    /// Records that a booking has succeeded `at` this time. Recording it a second time changes nothing.
    pub fn note_success(&mut self, began: u64, at: u64) {
        let Some(second) = second_of(began, at) else { return };
        let booking = Phase { from: second, to: second, booked: true, failed: 0, many: false };
        let latest = self.0.iter().rposition(|phase| phase.booked);
        let Some(place) = latest.filter(|place| second.saturating_sub(self.0[*place].to) < PAUSE) else {
            return self.push(booking);
        };
        if second <= self.0[place].to {
            return;
        }

        let in_between = self.0.extract_if(place + 1.., |phase| phase.to <= second.saturating_add(HEARD_WITHIN));
        let failed = in_between.fold(0, |sum, phase| phase.failed.saturating_add(sum));
        self.0[place] = self.0[place].joined(Phase { failed, ..booking });
    }

    /// Makes room by joining the two neighbours that lose the least by it. The newest ones are spared, because they may still grow.
    fn push(&mut self, phase: Phase) {
        if self.0.len() >= MOST_PHASES {
            let loss = |place: &usize| {
                let [one, next] = [self.0[*place], self.0[place + 1]];
                let joined = one.joined(next);
                let hides_stop = joined.booked && (one.has_turned_many_away() || next.has_turned_many_away());
                let hidden_pause =
                    joined.booked_for().saturating_sub(one.booked_for()).saturating_sub(next.booked_for());
                (hides_stop, hidden_pause, joined.to.saturating_sub(joined.from))
            };
            let place = (0..self.0.len() - 2).min_by_key(loss).unwrap_or(0);
            let next = self.0.remove(place + 1);
            self.0[place] = self.0[place].joined(next);
        }
        self.0.push(phase);
    }

    pub(crate) fn successes(&self, began: u64) -> Spans {
        self.0.iter().filter(|phase| phase.booked).map(|phase| phase.span(began)).collect()
    }

    /// Returns whether enough have failed for a problem at any time.
    pub(crate) fn has_turned_many_away(&self) -> bool {
        self.0.iter().any(Phase::has_turned_many_away)
    }

    /// Returns how many attempts have failed in a time; `None` if that begins or ends in the middle of a phase.
    pub(crate) fn failed_in(&self, began: u64, time: &Range<u64>) -> Option<u32> {
        let inner = narrowed(time.clone());
        let mut sum: u32 = 0;
        for phase in self.0.iter().filter(|phase| phase.failed > 0) {
            let span = phase.span(began);
            if time.start <= span.start.saturating_add(TOLERANCE_MS)
                && span.end.saturating_sub(TOLERANCE_MS) <= time.end
            {
                sum = sum.saturating_add(phase.failed);
            } else if span.start < inner.end && inner.start < span.end {
                return None;
            }
        }
        Some(sum)
    }

    /// Returns whether enough attempts have failed in a time for a problem.
    pub(crate) fn have_many_failed(&self, began: u64, time: &Range<u64>) -> bool {
        let is_in_time = |phase: &Phase| share_of(phase.failed, &phase.span(began), time) > 0;
        self.estimate_failed(began, time) >= FAILING_ATTEMPTS
            && self.0.iter().any(|phase| phase.has_turned_many_away() && is_in_time(phase))
    }

    /// Returns how many attempts have failed in a time if those of each phase were evenly spread.
    pub(crate) fn estimate_failed(&self, began: u64, time: &Range<u64>) -> u32 {
        self.0.iter().map(|phase| share_of(phase.failed, &phase.span(began), time)).fold(0, u32::saturating_add)
    }
}

impl Phase {
    fn span(&self, began: u64) -> Range<u64> {
        let at = |second: u64| began.saturating_add(second * 1_000);
        at(self.from.into())..at(u64::from(self.to) + 1)
    }

    fn booked_for(&self) -> u32 {
        if self.booked { self.to.saturating_sub(self.from) } else { 0 }
    }

    fn has_turned_many_away(&self) -> bool {
        !self.booked && self.many
    }

    fn joined(self, other: Self) -> Self {
        Self {
            from: self.from.min(other.from),
            to: self.to.max(other.to),
            booked: self.booked || other.booked,
            failed: self.failed.saturating_add(other.failed),
            many: self.many || other.many,
        }
    }
}

/// Returns how many of a `count` that is evenly spread over the `whole` time fall into a `part`.
pub(crate) fn share_of(count: u32, whole: &Range<u64>, part: &Range<u64>) -> u32 {
    let common_ms = whole.end.min(part.end).saturating_sub(whole.start.max(part.start));
    let share = (u128::from(count) * u128::from(common_ms)).checked_div(whole.end.saturating_sub(whole.start).into());
    share.unwrap_or(0) as u32
}

fn second_of(began: u64, at: u64) -> Option<u32> {
    u32::try_from(at.checked_sub(began)? / 1_000).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the timeline in which two attempts fail in each of the first `seconds`, and a booking succeeds in some.
    fn timeline(seconds: u64, books: impl Fn(u64) -> bool) -> Timeline {
        let (mut timeline, mut in_a_row) = (Timeline::default(), 0);
        for second in 0..seconds {
            in_a_row += 2;
            timeline.note_failures(0, second * 1_000, 2);
            timeline.note_streak(in_a_row);
            if books(second) {
                timeline.note_success(0, second * 1_000);
                in_a_row = 0;
            }
        }
        timeline
    }

    fn booked(timeline: &Timeline) -> Vec<(u64, u64)> {
        timeline.successes(0).iter().map(|span| (span.start / 1_000, span.end / 1_000)).collect()
    }

    #[test]
    fn bookings_are_one_phase_until_they_pause_for_twelve_seconds() {
        assert_eq!(booked(&timeline(60, |second| [5, 16, 28].contains(&second))), [(5, 17), (28, 29)]);
    }

    #[test]
    fn the_attempts_between_two_phases_of_bookings_are_counted_and_those_in_a_part_of_that_time_are_estimated() {
        let timeline = timeline(100, |second| !(20..70).contains(&second));
        assert_eq!(timeline.failed_in(0, &(20_000..70_000)), Some(102));
        assert_eq!(timeline.failed_in(0, &(20_000..40_000)), None);
        assert_eq!([29_000, 30_000].map(|end| timeline.have_many_failed(0, &(20_000..end))), [false, true]);
    }

    /// Regression test: pages went around a gateway, and were told elsewhere that their seats were taken.
    #[test]
    fn attempts_that_do_not_count_as_failed_in_a_row_are_no_problem_however_many() {
        let mut timeline = Timeline::default();
        timeline.note_failures(0, 0, 500);
        timeline.note_streak(19);
        assert!(!timeline.have_many_failed(0, &(0..60_000)));
    }

    #[test]
    fn a_booking_that_is_heard_of_again_with_a_slightly_later_time_hides_no_failures() {
        let mut timeline = timeline(60, |second| second == 5);
        timeline.note_success(0, 6_100);
        assert_eq!((booked(&timeline), timeline.failed_in(0, &(7_000..60_000))), (vec![(5, 7)], Some(108)));
    }

    #[test]
    fn a_long_timeline_stays_small_and_keeps_both_an_old_stop_and_the_present_one() {
        let timeline = timeline(10_000, |second| second % 13 == 0 && !(300..400).contains(&second) && second < 9_980);
        assert_eq!(timeline.0.len(), MOST_PHASES);
        assert!(
            !timeline.successes(0).overlaps(301_000..400_000) && !timeline.successes(0).overlaps(9_980_000..10_000_000)
        );
        assert_eq!(timeline.failed_in(0, &(0..10_000_000)), Some(20_000));
    }

    #[test]
    fn the_shortest_pauses_are_given_up_first_however_long_the_phases_around_them() {
        let mut timeline = Timeline::default();
        let busy_hours = (1_000..80_000).filter(|second| second % 3_600 > 12);
        [0, 600].into_iter().chain(busy_hours).for_each(|second| timeline.note_success(0, second * 1_000));
        assert_eq!(booked(&timeline)[..2], [(0, 1), (600, 601)]);
    }

    #[test]
    fn a_phase_that_ends_before_it_begins_counts_for_nothing() {
        let timeline = Timeline(vec![Phase { from: u32::MAX, to: 0, booked: true, failed: u32::MAX, many: true }]);
        assert_eq!((booked(&timeline), timeline.have_many_failed(u64::MAX, &(0..u64::MAX))), (vec![], false));
    }
}
