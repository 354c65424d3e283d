//! A gateway that loses sight of a node, or of the majority, keeps some entries open, because it cannot see their end. Such an
//! entry is outdated as soon as another gateway sees that it is not so.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::incident::{STOPS, TOLERANCE_MS, Topic};
use crate::vouching::RELAPSE_COUNTS_FOR_MS;
use crate::witness::{Run, Witness, widened};
use crate::{Incident, Kind, OPEN, Spans};

/// The kinds that a gateway has from the word of the nodes, and not from its own requests.
const REPORTED: [Kind; 6] =
    [Kind::Maintenance, Kind::LinkCut, Kind::CutOff, Kind::Misconfigured, Kind::UnlistedDown, Kind::Unreachable];
/// While a node has one of these problems, a gateway does not hear its word, or hears an old one.
const HIDING: [Kind; 4] = [Kind::Down, Kind::Unreachable, Kind::FailingCalls, Kind::CutOff];

/// Notes in each witness when its entries were outdated.
pub(crate) fn mark(witnesses: &mut [Witness]) {
    if witnesses.len() < 2 {
        return;
    }

    let now = witnesses.iter().map(|witness| witness.heard_at).max().unwrap_or(0);
    let recorded = witnesses.iter().flat_map(|witness| witness.incidents.keys());
    let topics: BTreeSet<Topic> =
        failover::sort::collect(recorded.filter(|topic| REPORTED.contains(&topic.0)).cloned());
    for topic in topics {
        let blind: Vec<Spans> = witnesses.iter().map(|witness| blind_times(witness, &topic, witnesses)).collect();
        let denials = witnesses.iter().zip(&blind).flat_map(|(witness, blind)| denials_of(witness, &topic, blind));
        let denied: Spans = denials.collect();

        for (witness, blind) in witnesses.iter_mut().zip(&blind) {
            let outdated = outdated_times(witness, &topic, blind, &denied, now);
            witness.discount(topic.clone(), outdated);
        }
    }
}

/// Returns when a gateway would have recorded a topic, and has not.
fn denials_of(witness: &Witness, topic: &Topic, blind: &Spans) -> Spans {
    let recorded = witness.times_of(topic).chain(held_against_end(witness, topic));
    let denials = witness.attentive.without(blind).without(&recorded.collect());
    // One that begins in the future would end an open incident now.
    denials.into_iter().filter(|denial| denial.start <= witness.heard_at).collect()
}

/// Returns when a gateway has expected an end of a link to be cut off again. Another one may have the same relapses as those of the
/// link, which counts as cut in between.
fn held_against_end(witness: &Witness, (kind, ends): &Topic) -> Vec<Range<u64>> {
    let mut times = Vec::new();
    for end in ends.iter().filter(|_| *kind == Kind::LinkCut) {
        let unstable: Spans = witness.times_of(&(Kind::Unstable, vec![end.clone()])).collect();
        for cut in witness.times_of(&(Kind::CutOff, vec![end.clone()])) {
            times.extend(unstable.within(cut.start..cut.end.saturating_add(RELAPSE_COUNTS_FOR_MS)));
        }
    }
    times
}

/// Returns the times from the first denial of an entry until its gateway has its sight again.
fn outdated_times(witness: &Witness, topic: &Topic, blind: &Spans, denied: &Spans, now: u64) -> Spans {
    let blind: Spans = blind.iter().map(widened).collect();

    let mut outdated = Vec::new();
    let entries = witness.incidents_of(topic);
    for incident in entries {
        let entry = incident.span();
        // A link that keeps failing counts as cut until it has worked for a minute.
        let keeps_failing = entries.iter().any(|cut| cut.is_occurrence_of(incident));
        let has_lasted = |denial: &Range<u64>| {
            if keeps_failing {
                denial.end.min(now).saturating_sub(denial.start) >= RELAPSE_COUNTS_FOR_MS
            } else {
                denial.end - denial.start >= TOLERANCE_MS
            }
        };

        // One that the last run had too may only have been continued.
        let spans_pause = |pause: &Range<u64>| {
            pause.end == entry.start && witness.times_of(topic).any(|last| last.end == pause.start)
        };
        let from = witness.pauses().find(spans_pause).map_or(entry.start, |pause| pause.start);
        for unseen in blind.within(from..entry.end) {
            let denial = denied.within(unseen.clone()).find(has_lasted);
            let blind_until = blind.within(unseen.start..OPEN).next().map_or(unseen.end, |span| span.end);
            outdated.extend(denial.map(|denial| denial.start..blind_until));
        }
    }
    outdated.into_iter().collect()
}

fn blind_times(witness: &Witness, (kind, nodes): &Topic, all: &[Witness]) -> Spans {
    // That a node is unreachable is the word of the others.
    let speakers = if *kind == Kind::Unreachable { &[] } else { &nodes[..] };
    let hiding = HIDING
        .into_iter()
        .filter(|hiding| hiding != kind)
        .flat_map(|kind| speakers.iter().map(move |node| (kind, vec![node.clone()])));
    let topics = hiding.chain([STOPS]);
    let mut blind: Vec<_> = topics.flat_map(|topic| witness.times_of(&topic)).collect();

    if *kind == Kind::Unreachable {
        // Without reports, it calls a node down that still leads.
        let down: Spans = witness.times_of(&(Kind::Down, nodes.clone())).collect();
        blind.extend(down.iter().flat_map(|time| witness.leaderless.within(time)));
    }

    if *kind == Kind::UnlistedDown {
        // It takes a listed member for an unlisted one while its address for that leads to another cluster.
        let astray = witness.incidents.values().flatten().filter(|one| one.kind == Kind::Misconfigured);
        blind.extend(astray.map(Incident::span));
        blind.extend(runs_with_shorter_list(witness, all));
    }

    let watching = witness.runs.iter().filter(|run| run.watches(nodes));
    blind.extend(watching.map(|run| run.span.clone()).collect::<Spans>().gaps(0..OPEN));
    blind.into_iter().collect()
}

/// Returns the runs in which a gateway has missed an unlisted member, and another one has listed a node that it has not.
fn runs_with_shorter_list(witness: &Witness, all: &[Witness]) -> Vec<Range<u64>> {
    let missed: Spans = witness.times_of(&(Kind::UnlistedDown, Vec::new())).collect();
    let is_shorter = |run: &&Run| {
        let mut others = all.iter().flat_map(|other| &other.runs).filter(|other| !other.nodes.is_subset(&run.nodes));
        others.any(|other| other.span.start < run.span.end && run.span.start < other.span.end)
    };
    let runs = witness.runs.iter().filter(|run| missed.overlaps(run.span.clone()));
    runs.filter(is_shorter).map(|run| run.span.clone()).collect()
}
