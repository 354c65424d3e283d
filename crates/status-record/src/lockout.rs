//! The times in which travellers were turned away at one gateway, and nobody booked at any.
//!
//! Checks cannot tell that: another gateway may reach the nodes while no traveller uses it. So the times in which any gateway has
//! seen bookings succeed are cut out of a stop, and what remains counts if it is long, and many attempts have failed in it. Those who
//! cannot load the seats make no attempt, so the same holds for each kind of read, from which the times are cut too in which it was
//! served.

use std::ops::Range;

use monitor::{FAILING_ATTEMPTS, Read};

use crate::incident::TOLERANCE_MS;
use crate::timeline::share_of;
use crate::witness::{FINDS_ALL_WITHIN_MS, QUICK_RESTART_MS, Witness, narrowed, widened};
use crate::{Impact, Incident, Kind, RESUMED_WITHIN_MS, Spans};

/// Returns those times of a stop, or of failing bookings, that the gateway `own` has recorded. In the times of stops that are
/// `common` to all gateways, attempts fail wherever travellers go.
pub(crate) fn times(account: &Incident, own: &Witness, all: &[Witness], common: &Spans) -> Vec<Range<u64>> {
    let are_few = account.failed_attempts < FAILING_ATTEMPTS && account.much_failed_reads().next().is_none();
    // The entry of another gateway that would refute a stop may not have been loaded.
    let may_be_refuted = |other: &Witness| other.origin != own.origin && other.complete_from > Some(account.span().end);
    if account.kind == Kind::Stopped && (are_few || all.iter().any(may_be_refuted)) {
        return Vec::new();
    }

    let booked = booked_during(account, own, all);
    let passed = |read: Read| -> Spans { booked.iter().chain(served_during(account, read, own, all)).collect() };
    let refuted = account.failing_read().map_or_else(|| booked.clone(), passed);
    if account.kind == Kind::FailingBookings && !refuted.overlaps(narrowed(account.span())) {
        return vec![account.span()];
    }

    // A gateway may have seen a booking since its record was loaded.
    let now = all.iter().filter(|witness| !witness.is_lost).map(|witness| witness.heard_at).min();
    let whole = Whole { span: account.span(), common, now: now.unwrap_or(own.heard_at) };

    if let Some((read, timelines)) = account.failing_read().zip(account.reads.as_ref()) {
        // Its gateway has found that they came from enough travellers.
        return whole
            .parts_without(&refuted, |time| timelines[read].estimate_failed(account.began, time) >= FAILING_ATTEMPTS);
    }

    let mut times = whole.parts_without(&booked, |time| have_many_failed(account, time, own.heard_at));
    for (read, timeline) in account.much_failed_reads() {
        times.extend(whole.parts_without(&passed(read), |time| timeline.have_many_failed(account.began, time)));
    }
    times
}

/// Returns the pauses of a gateway between two of its `times`, in which no other has served anybody either.
pub(crate) fn restarts(times: &Spans, own: &Witness, all: &[Witness]) -> Vec<Range<u64>> {
    let is_pause = |gap: &Range<u64>| {
        let is_same =
            |pause: Range<u64>| pause.start.abs_diff(gap.start).max(pause.end.abs_diff(gap.end)) <= TOLERANCE_MS;
        gap.end - gap.start < RESUMED_WITHIN_MS && own.pauses().any(is_same)
    };
    let has_served = |outage: &Incident, gap: &Range<u64>| {
        outage.booked_times().overlaps(gap.clone()) || served_times(outage, Read::Seats).overlaps(gap.clone())
    };
    let was_nobody_served = |gap: &Range<u64>| {
        let mut outages = outages_seen_by_others(own, all).filter(|outage| covers(outage, gap)).peekable();
        // A quick restart is no outage for the others, which then tell only of their last booking.
        let is_witnessed = outages.peek().is_some() || gap.end - gap.start <= QUICK_RESTART_MS;
        let has_booked = all.iter().any(|witness| witness.booked_at.is_some_and(|at| gap.contains(&at)));
        is_witnessed && !has_booked && outages.all(|outage| !has_served(outage, gap))
    };

    let gaps = times.iter().zip(times.iter().skip(1)).map(|(one, next)| one.end..next.start);
    gaps.filter(|gap| is_pause(gap) && was_nobody_served(gap)).collect()
}

/// The time of an account, as far as it is known `now`.
struct Whole<'a> {
    span: Range<u64>,
    common: &'a Spans,
    now: u64,
}

impl Whole<'_> {
    /// Returns the long parts without `successes` in which many have failed.
    fn parts_without(&self, successes: &Spans, have_many_failed: impl Fn(&Range<u64>) -> bool) -> Vec<Range<u64>> {
        let is_long = |time: &Range<u64>| time.end.min(self.now).saturating_sub(time.start) >= FINDS_ALL_WITHIN_MS;

        let beside_common = self.common.gaps(self.span.clone());
        let unused = beside_common.iter().filter(|time| is_long(time) && !have_many_failed(time));
        let excluded: Spans = successes.iter().chain(unused).collect();
        excluded.gaps(self.span.clone()).iter().filter(|time| is_long(time) && have_many_failed(time)).collect()
    }
}

pub(crate) fn outages_seen_by_others<'a>(own: &'a Witness, all: &'a [Witness]) -> impl Iterator<Item = &'a Incident> {
    let others = all.iter().filter(|other| other.origin != own.origin);
    others.flat_map(|other| other.incidents_of(&(Kind::Gateway, vec![own.origin.clone()])))
}

fn covers(outage: &Incident, time: &Range<u64>) -> bool {
    let around = widened(outage.span());
    around.start <= time.start && time.end <= around.end
}

/// Returns when a kind of read was served, as far as the gateway of the account has heard, and the others have recorded.
fn served_during(account: &Incident, read: Read, own: &Witness, all: &[Witness]) -> Vec<Range<u64>> {
    let outages = outages_seen_by_others(own, all).filter(|outage| account.overlaps(outage));
    outages.chain([account]).flat_map(|entry| Vec::from_iter(served_times(entry, read).iter())).collect()
}

/// An earlier version does not say when it has served reads, so it may have at any time.
fn served_times(entry: &Incident, read: Read) -> Spans {
    match &entry.reads {
        Some(timelines) => timelines[read].successes(entry.began),
        None => [entry.span()].into_iter().collect(),
    }
}

fn have_many_failed(account: &Incident, time: &Range<u64>, now: u64) -> bool {
    match &account.timeline {
        Some(timeline) => timeline.have_many_failed(account.began, time),
        None => {
            share_of(account.failed_attempts, &(account.began..account.ended.unwrap_or(now)), time) >= FAILING_ATTEMPTS
        }
    }
}

/// Returns when bookings have succeeded. The gateway of the account knows that, as far as it has heard the others. One that it
/// has not heard has usually recorded its outage, and the bookings in that time.
fn booked_during(account: &Incident, own: &Witness, all: &[Witness]) -> Spans {
    let heard = account.booked_times();
    let mut booked: Vec<Range<u64>> = heard.iter().collect();
    if is_continuation_of_earlier_version(account, own) {
        return heard;
    }

    for witness in all {
        let outages = witness.incidents_of(&(Kind::Gateway, vec![own.origin.clone()]));
        let outages = || outages.iter().filter(|outage| adds_to(account, outage, witness.origin == own.origin));
        booked.extend(outages().flat_map(|outage| Vec::from_iter(outage.booked_times().iter())));

        if let Some(last) = witness.booked_at.filter(|at| narrowed(account.span()).contains(at)) {
            booked.push(last..last + 1);
            // Neither has noticed that this gateway is not heard, so it may have taken bookings all along.
            if account.is_open() && heard == Spans::default() {
                let noted: Spans = outages().map(|outage| widened(outage.span())).collect();
                booked.extend(noted.gaps(account.began..last).iter());
            }
        }
        if account.timeline.is_none() && account.kind == Kind::Stopped {
            booked.extend(booked_by_earlier_version(account, witness));
        }
    }
    booked.into_iter().collect()
}

/// Returns whether the bookings in an outage of its gateway tell more than an account itself. If it `is_own`, that gateway has
/// recorded the outage too, with the same bookings, but for longer and so more coarsely.
fn adds_to(account: &Incident, outage: &Incident, is_own: bool) -> bool {
    // Without a timeline, it shows only that travellers have gone around a gateway that reached no node.
    let is_telling = outage.timeline.is_some() || account.kind == Kind::Stopped;
    account.overlaps(outage) && is_telling && !(is_own && account.timeline.is_some())
}

/// Earlier versions have no timelines. Some began another entry when they ceased to hear of bookings, and only they can tell when.
fn is_continuation_of_earlier_version(account: &Incident, own: &Witness) -> bool {
    let precedes = |one: &Incident| one.impact == Impact::Continued && one.ended == Some(account.began);
    account.timeline.is_none()
        && own.incidents_of(&account.topic()).iter().any(precedes)
        && !own.misses_other_gateway().overlaps(account.span())
}

/// The oldest ones note bookings only in the problems of nodes. Those count for a stop that they do not outlast.
fn booked_by_earlier_version(stop: &Incident, witness: &Witness) -> Option<Range<u64>> {
    let around = widened(stop.span());
    let shows_booking = |one: &Incident| {
        let is_no_longer = around.start <= one.began && one.span().end <= around.end;
        let may_be_of_oldest = one.kind.is_of_node() && one.booked_after_ms.is_none();
        may_be_of_oldest && is_no_longer && one.booked_times().overlaps(narrowed(stop.span()))
    };
    witness.incidents.values().flatten().any(shows_booking).then(|| stop.span())
}
