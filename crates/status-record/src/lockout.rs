//! The times in which travellers were turned away at one gateway, and nobody booked at any.
//!
//! Checks cannot tell that: another gateway may reach the nodes while no traveller uses it. So the times in which any gateway has
//! seen bookings succeed are cut out of a stop, and what remains counts if it is long, and many attempts have failed in it.

use std::ops::Range;

use monitor::FAILING_ATTEMPTS;

use crate::timeline::share_of;
use crate::witness::{FINDS_ALL_WITHIN_MS, Witness, narrowed, widened};
use crate::{Impact, Incident, Kind, Spans};

/// Returns those times of a stop, or of failing bookings, that the gateway `own` has recorded.
pub(crate) fn times(account: &Incident, own: &Witness, all: &[Witness]) -> Vec<Range<u64>> {
    let booked = booked_during(account, own, all);
    if account.kind == Kind::FailingBookings && !booked.overlaps(narrowed(account.span())) {
        return vec![account.span()];
    }

    // A gateway may have seen a booking since its record was loaded.
    let now = all.iter().filter(|witness| !witness.is_lost).map(|witness| witness.heard_at).min();
    let now = now.unwrap_or(own.heard_at);
    let is_long = |time: &Range<u64>| time.end.min(now).saturating_sub(time.start) >= FINDS_ALL_WITHIN_MS;
    let failed_in = |time: &Range<u64>| match &account.timeline {
        Some(timeline) => timeline.failed_about(account.began, time),
        None => share_of(account.failed_attempts, &(account.began..account.ended.unwrap_or(own.heard_at)), time),
    };
    booked.gaps(account.span()).iter().filter(|time| is_long(time) && failed_in(time) >= FAILING_ATTEMPTS).collect()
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
        let outages = || outages.iter().filter(|outage| overlap(&outage.span(), &account.span()));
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

/// Earlier versions have no timelines. Some began another entry when they ceased to hear of bookings, and only they can tell when.
fn is_continuation_of_earlier_version(account: &Incident, own: &Witness) -> bool {
    let precedes = |one: &Incident| one.impact == Impact::Continued && one.ended == Some(account.began);
    account.timeline.is_none()
        && own.incidents_of(&account.topic()).iter().any(precedes)
        && !own.misses_other_gateway().overlaps(account.span())
}

/// The oldest ones note bookings only in the problems of nodes. Those count for a stop that they do not outlast.
fn booked_by_earlier_version(stop: &Incident, witness: &Witness) -> Option<Range<u64>> {
    let (inner, around) = (narrowed(stop.span()), widened(stop.span()));
    let shows_booking = |one: &Incident| {
        let is_no_longer = around.start <= one.began && one.span().end <= around.end;
        one.kind.is_of_node() && is_no_longer && one.booked_times().overlaps(inner.clone())
    };
    witness.incidents.values().flatten().any(shows_booking).then(|| stop.span())
}

fn overlap(one: &Range<u64>, other: &Range<u64>) -> bool {
    one.start < other.end && other.start < one.end
}
