//! The times in which travellers were turned away at one gateway, and nobody booked at any.
//!
//! Checks cannot tell that: another gateway may reach the nodes while no traveller uses it. So the times in which any gateway has
//! seen bookings succeed are cut out of a stop, and what remains counts if it is long, and many attempts have failed in it.

use std::ops::Range;

use monitor::FAILING_ATTEMPTS;

use crate::timeline::share_of;
use crate::witness::{FINDS_ALL_WITHIN_MS, Witness, narrowed, widened};
use crate::{Impact, Incident, Kind, Spans};

/// Returns those times of a stop, or of failing bookings, that the gateway `own` has recorded. In the times of stops that are
/// `common` to all gateways, attempts fail wherever travellers go.
pub(crate) fn times(account: &Incident, own: &Witness, all: &[Witness], common: &Spans) -> Vec<Range<u64>> {
    // The entry of another gateway that would refute a stop may not have been loaded.
    let may_be_refuted = |other: &Witness| other.origin != own.origin && other.complete_from > Some(account.span().end);
    if account.kind == Kind::Stopped && (account.failed_attempts < FAILING_ATTEMPTS || all.iter().any(may_be_refuted)) {
        return Vec::new();
    }

    let booked = booked_during(account, own, all);
    if account.kind == Kind::FailingBookings && !booked.overlaps(narrowed(account.span())) {
        return vec![account.span()];
    }

    // A gateway may have seen a booking since its record was loaded.
    let now = all.iter().filter(|witness| !witness.is_lost).map(|witness| witness.heard_at).min();
    let now = now.unwrap_or(own.heard_at);
    let is_long = |time: &Range<u64>| time.end.min(now).saturating_sub(time.start) >= FINDS_ALL_WITHIN_MS;
    let have_many_failed = |time: &Range<u64>| have_many_failed(account, time, own.heard_at);

    let beside_common = common.gaps(account.span());
    let unused = beside_common.iter().filter(|time| is_long(time) && !have_many_failed(time));
    let excluded: Spans = booked.iter().chain(unused).collect();
    excluded.gaps(account.span()).iter().filter(|time| is_long(time) && have_many_failed(time)).collect()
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
    let overlaps = outage.began < account.span().end && account.began < outage.span().end;
    // Without a timeline, it shows only that travellers have gone around a gateway that reached no node.
    let is_telling = outage.timeline.is_some() || account.kind == Kind::Stopped;
    overlaps && is_telling && !(is_own && account.timeline.is_some())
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
