//! The times in which travellers were turned away at one gateway, and nobody booked at any.
//!
//! Checks cannot tell that: another gateway may reach the nodes while no traveller uses it. So the times in which any gateway has
//! seen bookings succeed are cut out of a stop, and what remains counts if it is long, and many attempts have failed in it. Those who
//! cannot load the seats make no attempt, so the same holds for each kind of read, from which the times are cut too in which it was
//! served.

use std::ops::Range;

use monitor::{FAILING_ATTEMPTS, FAILING_FOR, Read};

use crate::incident::TOLERANCE_MS;
use crate::successes::{Successes, outages_seen_by_others};
use crate::timeline::share_of;
use crate::witness::{FINDS_ALL_WITHIN_MS, QUICK_RESTART_MS, Witness, falls_into, narrowed};
use crate::{Incident, Kind, RESUMED_WITHIN_MS, Spans};

/// For this time at most, an entry of failing reads lasts although they are served. Timelines have whole seconds.
const HELD_FOR_MS: u64 = FAILING_FOR.as_millis() as u64 + 2_000;

/// Returns those times of a stop, or of failing bookings, that the gateway `own` has recorded. In the times of stops that are
/// `common` to all gateways, attempts fail wherever travellers go.
pub(crate) fn times(account: &Incident, own: &Witness, all: &[Witness], common: &Spans) -> Vec<Range<u64>> {
    // A gateway may have seen a booking since its record was loaded.
    let now = all.iter().filter(|witness| !witness.is_lost).map(|witness| witness.heard_at).min();
    let lockout = Lockout { account, own, all, common, now: now.unwrap_or(own.heard_at) };

    if account.kind == Kind::Stopped { lockout.of_stop() } else { lockout.of_failures() }
}

/// Returns the pauses of a gateway between two of its `times`, in which no other has served anybody either.
pub(crate) fn restarts(times: &Spans, own: &Witness, all: &[Witness]) -> Vec<Range<u64>> {
    let is_pause = |gap: &Range<u64>| {
        let is_same =
            |pause: Range<u64>| pause.start.abs_diff(gap.start).max(pause.end.abs_diff(gap.end)) <= TOLERANCE_MS;
        gap.end - gap.start < RESUMED_WITHIN_MS && own.pauses().any(is_same)
    };
    let has_served = |outage: &Incident, gap: &Range<u64>| {
        outage.booked_times().overlaps(gap.clone()) || outage.served_times(Read::Seats).overlaps(gap.clone())
    };
    let was_nobody_served = |gap: &Range<u64>| {
        let mut outages = outages_seen_by_others(own, all).filter(|outage| falls_into(gap, outage.span())).peekable();
        // A quick restart is no outage for the others, which then tell only of their last booking.
        let is_witnessed = outages.peek().is_some() || gap.end - gap.start <= QUICK_RESTART_MS;
        let has_booked = all.iter().any(|witness| witness.booked_at.is_some_and(|at| gap.contains(&at)));
        is_witnessed && !has_booked && outages.all(|outage| !has_served(outage, gap))
    };

    let gaps = times.iter().zip(times.iter().skip(1)).map(|(one, next)| one.end..next.start);
    gaps.filter(|gap| is_pause(gap) && was_nobody_served(gap)).collect()
}

/// An account of the gateway `own`, and what is known about its time `now`.
struct Lockout<'a> {
    account: &'a Incident,
    own: &'a Witness,
    all: &'a [Witness],
    common: &'a Spans,
    now: u64,
}

impl Lockout<'_> {
    fn of_stop(&self) -> Vec<Range<u64>> {
        let Self { account, own, all, .. } = *self;
        // The entry of another gateway that would refute a stop may not have been loaded.
        let may_be_refuted =
            |other: &Witness| other.origin != own.origin && other.complete_from > Some(account.span().end);
        if !account.may_be_lockout() || all.iter().any(may_be_refuted) {
            return Vec::new();
        }

        let successes = Successes::during(account, own, all);
        let booked = successes.possible_bookings();
        let mut times = self.parts_without(&booked, |time| self.have_many_attempts_failed(time));
        for (read, timeline) in account.much_failed_reads() {
            let have_many_failed = |time: &Range<u64>| timeline.have_many_failed(account.began, time);
            let passed: Spans = booked.iter().chain(successes.possible_reads(read)).collect();
            times.extend(self.parts_without(&passed, have_many_failed));
        }
        times
    }

    /// Their gateway has found them to be a problem, so they count as a whole unless somebody was served meanwhile.
    fn of_failures(&self) -> Vec<Range<u64>> {
        let Self { account, own, all, .. } = *self;
        let successes = Successes::during(account, own, all);
        let read = account.failing_read();
        let reads = read.into_iter().flat_map(|read| successes.possible_reads(read));
        let (reads, booked): (Spans, Spans) = (reads.collect(), successes.possible_bookings());

        // An entry outlasts the first read that is served, until it has shown whether travellers fail at the next step.
        let inner = narrowed(account.span());
        let held_from = account.ended.unwrap_or(own.heard_at).saturating_sub(HELD_FOR_MS);
        let was_read_served = inner.start < held_from && reads.overlaps(inner.start..held_from);
        if !was_read_served && !booked.overlaps(inner) {
            return vec![account.span()];
        }

        let served: Spans = reads.into_iter().chain(booked).collect();
        self.parts_without(&served, |time| match read.zip(account.reads.as_ref()) {
            Some((read, timelines)) => timelines[read].estimate_failed(account.began, time) >= FAILING_ATTEMPTS,
            None => self.have_many_attempts_failed(time),
        })
    }

    /// Returns the long parts without `successes` in which many have failed.
    fn parts_without(&self, successes: &Spans, have_many_failed: impl Fn(&Range<u64>) -> bool) -> Vec<Range<u64>> {
        let is_long = |time: &Range<u64>| time.end.min(self.now).saturating_sub(time.start) >= FINDS_ALL_WITHIN_MS;

        let beside_common = self.common.gaps(self.account.span());
        let unused = beside_common.iter().filter(|time| is_long(time) && !have_many_failed(time));
        let excluded: Spans = successes.iter().chain(unused).collect();
        excluded.gaps(self.account.span()).iter().filter(|time| is_long(time) && have_many_failed(time)).collect()
    }

    fn have_many_attempts_failed(&self, time: &Range<u64>) -> bool {
        let Incident { began, ended, failed_attempts, timeline, .. } = self.account;
        match timeline {
            Some(timeline) => timeline.have_many_failed(*began, time),
            None => share_of(*failed_attempts, &(*began..ended.unwrap_or(self.own.heard_at)), time) >= FAILING_ATTEMPTS,
        }
    }
}
