//! Requests outrank checks. While people book, there is no stop, and not every node is down, whatever a gateway's checks have found
//! and whether or not those of another contradict them.

use std::ops::Range;

use crate::incident::{TOLERANCE_MS, Topic};
use crate::lockout::outages_seen_by_others;
use crate::recorder::STOP_CLEARS_WITHIN_MS;
use crate::witness::{FINDS_ALL_WITHIN_MS, Run, Witness};
use crate::{Incident, Kind, Spans};

/// Notes in each witness when bookings have disproved its entries.
pub(crate) fn mark(witnesses: &mut [Witness]) {
    for place in 0..witnesses.len() {
        for (topic, time) in disproved(&witnesses[place], witnesses) {
            let known = witnesses[place].outdated.entry(topic).or_default();
            *known = known.iter().chain([time]).collect();
        }
    }
}

fn disproved(own: &Witness, all: &[Witness]) -> Vec<(Topic, Range<u64>)> {
    let mut found = Vec::new();
    for stop in own.incidents_of(&(Kind::Stopped, Vec::new())).iter().filter(|stop| stop.timeline.is_some()) {
        for time in times_of_bookings(stop, own, all).iter() {
            found.push((stop.topic(), time.clone()));

            let misses_all = |run: &Run| run.nodes.iter().all(|node| stop.subject.contains(node));
            let is_blind = own.runs.iter().filter(|run| run.span.contains(&stop.began)).any(misses_all);
            if is_blind {
                found.extend(
                    stop.subject.iter().map(|node| ((Kind::Down, vec![node.clone()]), with_edges(&time, stop))),
                );
            }
        }
    }
    found
}

/// Returns the parts of a stop in which bookings have not paused for long; none if they have succeeded only around its ends.
fn times_of_bookings(stop: &Incident, own: &Witness, all: &[Witness]) -> Spans {
    let outages = outages_seen_by_others(own, all).filter(|outage| outage.timeline.is_some() && stop.overlaps(outage));
    let booked: Spans = outages.chain([stop]).flat_map(|entry| Vec::from_iter(entry.booked_times().iter())).collect();

    let until = stop.span().end.min(own.heard_at);
    let inner = stop.began.saturating_add(TOLERANCE_MS)..until.saturating_sub(STOP_CLEARS_WITHIN_MS + TOLERANCE_MS);
    if inner.is_empty() || !booked.overlaps(inner) {
        return Spans::default();
    }

    let is_long = |pause: &Range<u64>| pause.end.min(until).saturating_sub(pause.start) >= FINDS_ALL_WITHIN_MS;
    booked.gaps(stop.span()).iter().filter(is_long).collect::<Spans>().gaps(stop.span())
}

/// A gateway may lose the nodes some seconds before it finds its stop, and get them back after that has ended.
fn with_edges(time: &Range<u64>, stop: &Incident) -> Range<u64> {
    let edge = |is_of_stop: bool| if is_of_stop { FINDS_ALL_WITHIN_MS } else { 0 };
    time.start.saturating_sub(edge(time.start == stop.began))
        ..time.end.saturating_add(edge(time.end == stop.span().end))
}
