//! Requests outrank checks. While people book, there is no stop, and not every node is down, whatever a gateway's checks have found
//! and whether or not those of another contradict them.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::incident::{TOLERANCE_MS, Topic};
use crate::recorder::STOP_CLEARS_WITHIN_MS;
use crate::successes::Successes;
use crate::witness::{FINDS_ALL_WITHIN_MS, FOLLOWS_WITHIN_MS, Run, Witness, widened};
use crate::{Impact, Incident, Kind, Spans};

/// Notes in each witness when bookings have disproved its entries.
pub(crate) fn mark(witnesses: &mut [Witness]) {
    for place in 0..witnesses.len() {
        for (topic, times) in disproved(&witnesses[place], witnesses) {
            witnesses[place].discount(topic, times);
        }
    }
}

fn disproved(own: &Witness, all: &[Witness]) -> BTreeMap<Topic, Vec<Range<u64>>> {
    let mut found: BTreeMap<Topic, Vec<Range<u64>>> = BTreeMap::new();
    for stop in own.incidents_of(&(Kind::Stopped, Vec::new())).iter().filter(|stop| stop.timeline.is_some()) {
        let times = times_of_bookings(stop, own, all);
        if times == Spans::default() {
            continue;
        }

        let misses_all = |run: &Run| run.nodes.iter().all(|node| stop.subject.contains(node));
        if own.runs.iter().filter(|run| run.span.contains(&stop.began)).any(misses_all) {
            for node in &stop.subject {
                let of_node = found.entry((Kind::Down, vec![node.clone()])).or_default();
                of_node.extend(times.iter().map(|time| with_edges(&time, stop)));
            }
        }
        found.entry(stop.topic()).or_default().extend(times);
    }
    found
}

/// Returns the parts of a stop in which bookings have not paused for long; none if they have succeeded only around its ends.
fn times_of_bookings(stop: &Incident, own: &Witness, all: &[Witness]) -> Spans {
    let booked = Successes::during(stop, own, all).proven_bookings();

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

/// A stop was the gateway's own if it began and ended with the loss of a node that another one reached, while people booked. One
/// with bookings of its own need only fall into that time. This needs neither a timeline nor the record of the other.
pub(crate) fn refute_stops(incidents: &mut [Incident]) {
    let losses = incidents.iter().filter(|one| one.is_refuted && one.impact == Impact::Continued);
    let losses: Vec<_> = losses.map(Incident::span).collect();

    for stop in incidents.iter_mut().filter(|one| one.kind == Kind::Stopped) {
        let Range { start, end } = stop.span();
        let has_caused_it = |loss: &Range<u64>| {
            let around = widened(loss.clone());
            let is_within = around.start <= start && end <= around.end;
            let is_as_long = loss.start.abs_diff(start).max(loss.end.abs_diff(end)) <= FOLLOWS_WITHIN_MS;
            is_as_long || (is_within && stop.impact == Impact::Continued)
        };
        stop.is_refuted = losses.iter().any(has_caused_it);
    }
}
