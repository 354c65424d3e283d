//! When travellers were served during an entry of a gateway. That gateway knows it as far as it has heard the others. One that it has
//! not heard has usually recorded its outage, with the successes in that time.
//!
//! What is proven may take time out of an outage that all checks confirm. What is merely possible suffices to doubt one that
//! only this gateway has seen.

use std::ops::Range;

use monitor::Read;

use crate::incident::STOPS;
use crate::witness::{Witness, falls_into, narrowed, widened};
use crate::{Impact, Incident, Kind, Spans};

/// What the gateways know about the time of an `entry` in the record of their `own` one.
pub(crate) struct Successes<'a> {
    entry: &'a Incident,
    own: &'a Witness,
    all: &'a [Witness],
}

impl<'a> Successes<'a> {
    pub const fn during(entry: &'a Incident, own: &'a Witness, all: &'a [Witness]) -> Self {
        Self { entry, own, all }
    }

    /// Returns when a timeline shows bookings. That of a long entry is coarse, so that of an outage proves nothing while its gateway
    /// has a stop, and that of a stop nothing about one that has begun much later.
    pub fn proven_bookings(&self) -> Spans {
        let Self { entry, own, all } = *self;
        let proof =
            |one: &Incident| one.timeline.as_ref().map(|timeline| timeline.successes(one.began)).unwrap_or_default();

        let mut booked = Vec::from_iter(proof(entry));
        for other in all.iter().filter(|other| other.origin != own.origin) {
            let stops = || other.incidents_of(&STOPS).iter().filter(|stop| entry.overlaps(stop));
            let in_outages: Spans =
                other.outages_of(own).iter().filter(|outage| entry.overlaps(outage)).flat_map(proof).collect();
            booked.extend(in_outages.without(&stops().map(Incident::span).collect()));
            booked.extend(stops().filter(|stop| stop.begins_about_with(&entry.span())).flat_map(proof));
        }
        booked.into_iter().collect()
    }

    /// Returns when bookings may have succeeded.
    pub fn possible_bookings(&self) -> Spans {
        let Self { entry, own, all } = *self;
        let heard = entry.booked_times();
        if is_continuation_of_earlier_version(entry, own) {
            return heard;
        }

        let mut booked: Vec<Range<u64>> = heard.iter().collect();
        for witness in all {
            let is_own = witness.origin == own.origin;
            let outages = || witness.outages_of(own).iter().filter(|outage| adds_to(entry, outage, is_own));
            booked.extend(outages().flat_map(Incident::booked_times));

            if let Some(last) = witness.booked_at.filter(|at| narrowed(entry.span()).contains(at)) {
                booked.push(last..last + 1);
                // Neither has noticed that this gateway is not heard, so it may have taken bookings all along.
                if entry.is_open() && heard == Spans::default() {
                    let noted: Spans = outages().map(|outage| widened(outage.span())).collect();
                    booked.extend(noted.gaps(entry.began..last));
                }
            }
            if entry.timeline.is_none() && entry.kind == Kind::Stopped {
                booked.extend(booked_by_earlier_version(entry, witness));
            }
        }
        booked.into_iter().collect()
    }

    /// Returns when a kind of read may have been served.
    pub fn possible_reads(&self, read: Read) -> Spans {
        let outages = outages_seen_by_others(self.own, self.all).filter(|outage| self.entry.overlaps(outage));
        outages.chain([self.entry]).flat_map(|entry| entry.served_times(read)).collect()
    }
}

pub(crate) fn outages_seen_by_others<'a>(own: &'a Witness, all: &'a [Witness]) -> impl Iterator<Item = &'a Incident> {
    all.iter().filter(|other| other.origin != own.origin).flat_map(|other| other.outages_of(own))
}

/// Returns whether the bookings in an outage of its gateway tell more than an entry itself. If it `is_own`, that gateway has
/// recorded the outage too, with the same bookings, but for longer and so more coarsely.
fn adds_to(entry: &Incident, outage: &Incident, is_own: bool) -> bool {
    // Without a timeline, it shows only that travellers have gone around a gateway that reached no node.
    let is_telling = outage.timeline.is_some() || entry.kind == Kind::Stopped;
    entry.overlaps(outage) && is_telling && !(is_own && entry.timeline.is_some())
}

/// Earlier versions have no timelines. Some began another entry when they ceased to hear of bookings, and only they can tell when.
fn is_continuation_of_earlier_version(entry: &Incident, own: &Witness) -> bool {
    let precedes = |one: &Incident| one.impact == Impact::Continued && one.ended == Some(entry.began);
    entry.timeline.is_none()
        && own.incidents_of(&entry.topic()).iter().any(precedes)
        && !own.misses_other_gateway().overlaps(entry.span())
}

/// The oldest ones note bookings only in the problems of nodes. Those count for a stop that they do not outlast.
fn booked_by_earlier_version(stop: &Incident, witness: &Witness) -> Option<Range<u64>> {
    let shows_booking = |one: &Incident| {
        let is_no_longer = falls_into(&one.span(), stop.span());
        let may_be_of_oldest = one.kind.is_of_node() && one.booked_after_ms.is_none();
        may_be_of_oldest && is_no_longer && one.booked_times().overlaps(narrowed(stop.span()))
    };
    witness.incidents.values().flatten().any(shows_booking).then(|| stop.span())
}
