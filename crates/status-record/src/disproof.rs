//! Requests outrank checks. While people book, there is no stop, and not every node is down, whatever a gateway's checks have found
//! and whether or not those of another contradict them.

use std::collections::BTreeMap;
use std::ops::Range;

use failover::FailureReason;

use crate::incident::{STOPS, TOLERANCE_MS, Topic};
use crate::recorder::STOP_CLEARS_WITHIN_MS;
use crate::successes::Successes;
use crate::witness::{FINDS_ALL_WITHIN_MS, FOLLOWS_WITHIN_MS, Run, Witness, falls_into, is_first_part_of, narrowed};
use crate::{Impact, Incident, Kind, Spans};

/// Bookings may succeed for this long before the checks show that an outage is over.
const OUTAGE_CLEARS_WITHIN_MS: u64 = STOP_CLEARS_WITHIN_MS + TOLERANCE_MS;

/// A booking that was made before a stop may be confirmed this long after its beginning. Timelines have whole seconds.
const CONFIRMED_WITHIN_MS: u64 = monitor::ANSWERS_WITHIN.as_millis() as u64 + 1_000;

/// Notes in each witness when bookings have disproved its entries.
pub(crate) fn mark(witnesses: &mut [Witness]) {
    for place in 0..witnesses.len() {
        let own = &witnesses[place];
        let of_stops: Spans = own.incidents_of(&STOPS).iter().flat_map(|stop| of_stop(stop, own, witnesses)).collect();

        for (topic, times) in of_nodes(own, &of_stops) {
            witnesses[place].discount(topic, times);
        }
        witnesses[place].discount(STOPS, of_stops);
    }
}

/// Returns the parts of a stop in which bookings have not paused for long; none if they have succeeded only around its ends.
fn of_stop(stop: &Incident, own: &Witness, all: &[Witness]) -> Spans {
    let Some(timeline) = &stop.timeline else { return Spans::default() };
    let booked = Successes::during(stop, own, all).proven_bookings();

    let until = stop.span().end.min(own.heard_at);
    let inner = stop.began.saturating_add(CONFIRMED_WITHIN_MS)..until.saturating_sub(OUTAGE_CLEARS_WITHIN_MS);
    if inner.is_empty() || !booked.overlaps(inner.clone()) || has_seen_node_return(stop, inner.end, own) {
        return Spans::default();
    }

    let is_outage = |pause: &Range<u64>| {
        let length = pause.end.min(until).saturating_sub(pause.start);
        length >= FINDS_ALL_WITHIN_MS || (length > TOLERANCE_MS && timeline.have_many_failed(stop.began, pause))
    };
    booked.gaps(stop.span()).iter().filter(is_outage).collect::<Spans>().gaps(stop.span())
}

/// Returns whether a gateway has gone on hearing some nodes in a stop, and has seen another return for a moment `before` a time.
/// That explains the bookings, so they do not show that its checks were wrong.
fn has_seen_node_return(stop: &Incident, before: u64, own: &Witness) -> bool {
    let inner = stop.began.saturating_add(TOLERANCE_MS)..before;
    let mut runs = own.runs.iter().filter(|run| run.span.contains(&stop.began));
    let has_heard_node = runs.any(|run| run.nodes.iter().any(|node| !stop.subject.contains(node)));
    let has_returned =
        |node: &String| own.times_of(&(Kind::Down, vec![node.clone()])).any(|loss| inner.contains(&loss.end));
    has_heard_node && stop.subject.iter().any(has_returned)
}

/// Returns when the nodes that a gateway has lost together were not all down: in the `disproved` parts of its stops, and while it
/// has had no stop, because bookings have succeeded without a pause. A node that it had lost before may be dead nevertheless.
fn of_nodes(own: &Witness, disproved: &Spans) -> BTreeMap<Topic, Spans> {
    let blind = blind_times(own);
    let stopped = own.times_of(&STOPS).collect::<Spans>().without(disproved);
    let is_long = |time: &Range<u64>| time.end.min(own.heard_at).saturating_sub(time.start) >= OUTAGE_CLEARS_WITHIN_MS;

    let of_loss = |loss: &Incident| -> Vec<Range<u64>> {
        let Some(blindness) = blind.within(loss.span()).next() else { return Vec::new() };
        // If checks are answered with an error, a single booking keeps a stop away until attempts fail.
        let is_answered = matches!(loss.failure(), Some(FailureReason::Status(_)));
        let has_booked = (loss.impact == Impact::Continued && !is_answered) || disproved.overlaps(blindness.clone());
        if !has_booked || !loss.begins_about_with(&blindness) {
            return Vec::new();
        }
        stopped.gaps(blindness.clone()).iter().filter(is_long).map(|time| with_edges(&time, &blindness, loss)).collect()
    };
    let losses = own.incidents.iter().filter(|(topic, _)| topic.0 == Kind::Down);
    losses.map(|(topic, losses)| (topic.clone(), losses.iter().flat_map(of_loss).collect())).collect()
}

/// Returns when a gateway has missed all nodes. Only its stops say that of one in maintenance.
fn blind_times(own: &Witness) -> Spans {
    let mut missed: BTreeMap<&String, Vec<Range<u64>>> = BTreeMap::new();
    for entry in own.incidents.values().flatten().filter(|entry| matches!(entry.kind, Kind::Down | Kind::Stopped)) {
        for node in &entry.subject {
            missed.entry(node).or_default().push(entry.span());
        }
    }
    let lost: BTreeMap<&String, Spans> =
        missed.into_iter().map(|(node, times)| (node, Spans::from_iter(times))).collect();

    let never = Spans::default();
    let in_run = |run: &Run| {
        let reached = run.nodes.iter().flat_map(|node| lost.get(node).unwrap_or(&never).gaps(run.span.clone()));
        reached.collect::<Spans>().gaps(run.span.clone())
    };
    own.runs.iter().filter(|run| !run.nodes.is_empty()).flat_map(in_run).collect()
}

/// Extends a `time` at either end of a `blindness` within the `loss` of one node. Nodes are lost and found again one by one.
fn with_edges(time: &Range<u64>, blindness: &Range<u64>, loss: &Incident) -> Range<u64> {
    let start = if time.start == blindness.start { loss.began } else { time.start };
    let edge = if time.end == blindness.end { FINDS_ALL_WITHIN_MS } else { 0 };
    start..time.end.saturating_add(edge).min(loss.span().end)
}

/// A stop was the gateway's own if it began and ended with the loss of a node that another one reached, while people booked. One
/// with bookings of its own need only fall into that time. This needs neither a timeline nor the record of the other, but a timeline
/// shows whether they have booked only after the stop.
///
/// It needs no bookings if it lacks only a node that the peers reach too, which is then a leader that no follower forwards to.
pub(crate) fn refute_stops(incidents: &mut [Incident]) {
    let losses = incidents.iter().filter(|one| one.is_refuted && one.impact == Impact::Continued);
    let losses: Vec<_> = losses.map(Incident::span).collect();
    let unreached = incidents.iter().filter(|one| one.is_refuted && one.kind == Kind::Unreachable);
    let unreached: Vec<_> = unreached.map(|one| (one.subject.clone(), one.span())).collect();

    for stop in incidents.iter_mut().filter(|one| one.kind == Kind::Stopped) {
        let Range { start, end } = stop.span();
        let may_have_booked = stop.timeline.is_none() || stop.booked_times().overlaps(narrowed(stop.span()));
        let has_caused_it = |loss: &Range<u64>| {
            let is_within = falls_into(&stop.span(), loss.clone());
            let is_as_long = loss.start.abs_diff(start).max(loss.end.abs_diff(end)) <= FOLLOWS_WITHIN_MS;
            (is_as_long && may_have_booked) || (is_within && stop.impact == Impact::Continued)
        };
        let lacks_only_leader =
            unreached.iter().any(|(node, loss)| *node == stop.subject && is_first_part_of(&stop.span(), loss));
        stop.is_refuted = lacks_only_leader || losses.iter().any(has_caused_it);
    }
}
