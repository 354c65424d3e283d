//! What the checks of one gateway say against the record of another, whose own network may be at fault.
//!
//! A gateway refutes an entry by not having it, but only for the times in which it would have found the problem.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::incident::Topic;
use crate::vouching::{Count, RELAPSE_COUNTS_FOR_MS, Vouching};
use crate::witness::{FINDS_ALL_WITHIN_MS, QUICK_RESTART_MS, Witness, widened};
use crate::{Incident, Kind, OPEN, RESUMED_WITHIN_MS, Spans};

pub(crate) const SHORTEST_REFUTATION_MS: u64 = 2_000;
/// The steady clocks of two machines drift apart by less than this share of the time.
const DRIFTS_BY_ONE_IN: u64 = 1_000;
/// After this time, a gateway has seen enough relapses of a node to call it unstable.
pub(crate) const RELAPSES_SHOW_WITHIN_MS: u64 = 180_000;

/// Returns when a gateway has recorded a topic, and no other knows better.
pub(crate) fn unrefuted_times(topic: &Topic, witnesses: &[Witness]) -> Spans {
    // Most accounts have the same refutations.
    let mut groups: BTreeMap<Claim<'_>, Vec<Range<u64>>> = BTreeMap::new();
    // Where records cannot be aligned, an incident stays.
    let mut seen = Vec::new();
    let mut of_present_runs = BTreeMap::new();
    let vouching = Vouching::new(topic, witnesses);
    let refuted_in = |claim: Claim<'_>| refutations(topic, claim, witnesses, &vouching);
    for witness in witnesses {
        for account in witness.incidents_of(topic).iter().filter(|one| !one.is_refuted) {
            let claim = || Claim::of(account, vouching.count_behind(account, witness));
            if has_met_travellers(account, witnesses) {
                seen.push(account.span());
            } else if account.is_time_uncertain {
                let claim = Claim { is_lasting: true, ..claim() };
                let is_refuted = witness
                    .possible_time_of(account)
                    .is_some_and(|time| of_present_runs.entry(claim).or_insert_with(|| refuted_in(claim)).covers(time));
                seen.extend((!is_refuted).then(|| account.span()));
            } else if account.kind != Kind::FailingBookings {
                // No check shows failing bookings, so they have only the times of their lockouts.
                groups.entry(claim()).or_default().extend(witness.counted(topic, account.span()));
            }
        }
    }

    let rest_of = |(claim, spans)| Spans::from_iter(spans).without(&refuted_in(claim));
    let rest: Vec<Range<u64>> = groups.into_iter().flat_map(rest_of).collect();

    let recorded: Spans = witnesses.iter().flat_map(|witness| witness.times_of(topic)).collect();
    let refuted = recorded.without(&seen.iter().chain(&rest).cloned().collect());
    rest.into_iter().filter(|time| !stays_refuted(topic, time, &refuted, witnesses)).chain(seen).collect()
}

/// Returns whether a time, which follows one in which the entries of a topic were `refuted`, is no evidence for them either.
fn stays_refuted(topic: &Topic, time: &Range<u64>, refuted: &Spans, witnesses: &[Witness]) -> bool {
    let before = |ms: u64| refuted.within(time.start.saturating_sub(ms)..time.start).collect::<Spans>().total_ms();
    if before(1) == 0 {
        return false;
    }

    // A refutation may reach some seconds into the future.
    let now = witnesses.iter().map(|witness| witness.heard_at).max().unwrap_or(0);
    if time.start > now {
        return true;
    }

    // A shorter refutation may only mean that its gateway had yet to find the problem. The other one may have restarted too.
    let was_sure = before(FINDS_ALL_WITHIN_MS + QUICK_RESTART_MS) >= FINDS_ALL_WITHIN_MS;
    let is_brief_gap =
        time.end - time.start <= QUICK_RESTART_MS && refuted.overlaps(time.end..time.end.saturating_add(1));
    (was_sure || is_brief_gap) && witnesses.iter().any(|witness| witness.is_restarting(topic, time, now))
}

/// Returns whether an incident rests on what travellers have met with. A gateway that has reached the nodes meanwhile does not
/// refute it, because they may not have used that gateway.
fn has_met_travellers(account: &Incident, witnesses: &[Witness]) -> bool {
    match account.kind {
        Kind::FailingCalls => !account.is_probed,
        Kind::Unstable => witnesses.iter().any(|witness| witness.has_seen_calls_fail_during(account)),
        _ => false,
    }
}

/// Returns when any gateway knows better than one that has recorded `topic`.
fn refutations(topic: &Topic, claim: Claim<'_>, witnesses: &[Witness], vouching: &Vouching<'_>) -> Spans {
    // Only a gateway that reaches a node records that another one does not.
    let with_sight: Spans =
        witnesses.iter().filter(|_| topic.0 == Kind::Gateway).flat_map(Witness::reaches_node).collect();
    let in_doubt = |place: usize| claim.count.map(|count| vouching.in_doubt(place, count)).unwrap_or_default();
    let mut all = Vec::new();
    for (place, witness) in witnesses.iter().enumerate() {
        let refuted = witness.refutes(topic, claim, &with_sight).without(&in_doubt(place));
        // A refutation that begins in the future would end an open incident now.
        all.extend(refuted.into_iter().filter(|span| span.start <= witness.heard_at));
    }

    // Clocks and checks are not exact, so a moment's contradiction must not split an incident.
    Spans::from_iter(all).iter().filter(|span| span.end - span.start >= SHORTEST_REFUTATION_MS).collect()
}

/// What it depends on, besides its topic, when an account of an incident is refuted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Claim<'a> {
    /// Of a stop: the nodes that its gateway has missed.
    missed: &'a [String],
    is_lasting: bool,
    is_probed: bool,
    /// Of an instability: the relapses behind it.
    count: Option<Count>,
}

impl<'a> Claim<'a> {
    fn of(account: &'a Incident, count: Option<Count>) -> Self {
        Self { missed: &account.subject, is_lasting: account.is_open(), is_probed: account.is_probed, count }
    }
}

impl Witness {
    /// Returns the time within which an entry of a disputed clock lies. That is known if it is of the present run, whose clock the
    /// browser has compared with the others. Without an exact time, nobody can say whether its travellers were served elsewhere.
    fn possible_time_of(&self, entry: &Incident) -> Option<Range<u64>> {
        // An earlier run whose clock was ahead seems to overlap the present one.
        let mut runs = self.runs.iter().filter(|run| run.span.contains(&entry.began));
        let is_of_present_run = runs.next().is_some_and(|run| run.span.end == OPEN);
        let drift_ms = self.heard_at.checked_sub(entry.began)? / DRIFTS_BY_ONE_IN;
        let Range { start, end } = entry.span();
        (is_of_present_run && !entry.may_be_lockout())
            .then(|| start.saturating_sub(drift_ms)..end.saturating_add(drift_ms))
    }

    /// Returns whether the node of an incident has failed travellers' calls here in its time, or so shortly before that the incident
    /// continues one of an earlier run.
    fn has_seen_calls_fail_during(&self, incident: &Incident) -> bool {
        let failures = self.incidents_of(&(Kind::FailingCalls, incident.subject.clone()));
        let of_travellers: Spans = failures.iter().filter(|one| !one.is_probed).map(Incident::span).collect();
        of_travellers.overlaps(incident.began.saturating_sub(RELAPSE_COUNTS_FOR_MS)..incident.span().end)
    }

    /// Returns when this gateway knows better than one that has recorded `topic`, whose own network may be at fault. The times
    /// `with_sight` are those in which any gateway has reached a node.
    fn refutes(&self, topic: &Topic, claim: Claim<'_>, with_sight: &Spans) -> Spans {
        let Claim { missed, is_lasting, is_probed, count } = claim;
        let counted_from = count.map_or(OPEN, |count| count.from);
        let (kind, subject) = topic;
        let hidden_by: &[Kind] = match kind {
            Kind::Down | Kind::Stopped => &[],
            // Of two gateways that miss each other, the one with a stop is on the wrong side.
            Kind::Gateway if subject.contains(&self.origin) => &[Kind::Stopped],
            Kind::Gateway => &[],
            // Its gateway's checks are forbidden and no peer speaks of the node, so that one cannot tell whether the node runs.
            Kind::Unreachable if is_probed => &[],
            Kind::Unreachable | Kind::Slow | Kind::FailingCalls => &[Kind::Down, Kind::Unreachable],
            // Its gateway has not heard the node itself say so.
            Kind::CutOff if is_probed => &[Kind::Down, Kind::Unreachable, Kind::Stopped],
            // One that has seen the node go down has counted that too, apart from the times in `vouching`.
            Kind::Unstable => &[Kind::Unreachable],
            // The nodes themselves say so, or only the gateway that people use sees it.
            _ => return Spans::default(),
        };

        let nodes = if kind.is_of_node() { &subject[..] } else { &[] };
        let topic_of = |kind: &Kind| (*kind, if kind.is_of_cluster() { Vec::new() } else { nodes.to_vec() });
        let topics = hidden_by.iter().map(topic_of).chain([topic.clone()]);
        let seen = topics.flat_map(|topic| self.times_of(&topic));
        let mut silent: Vec<_> = seen.chain(self.unaware_of(nodes, counted_from)).collect();
        if kind.is_of_node() {
            silent.extend(self.knows_nothing_of(nodes));
        }
        if *kind == Kind::FailingCalls {
            silent.extend(self.unreported.iter().filter(|one| one.subject == nodes).map(Incident::span));
        }
        if *kind == Kind::Stopped {
            silent.extend(self.misses_others_than(missed));
            silent.extend(self.sees_no_more_than(missed));
        }
        if *kind == Kind::Gateway {
            silent.extend(self.reaches_no_node().flat_map(|time| with_sight.within(time)));
        }
        if *kind == Kind::Gateway && subject.contains(&self.origin) {
            // It cannot tell whether others reach it. But one that it does not reach either may be the one that is cut off.
            silent.extend(self.misses_other_gateway().gaps(0..OPEN));
        }

        let attentive = self.attentive.iter().chain(self.attentive_now.iter().filter(|_| is_lasting));
        attentive.collect::<Spans>().without(&silent.into_iter().collect())
    }

    /// Returns whether it was attentive until a time, and has then only been restarting, without finding the topic. One that is
    /// lost `now` may be about to return.
    fn is_restarting(&self, topic: &Topic, time: &Range<u64>, now: u64) -> bool {
        let was_attentive = self.attentive.covers(time.start.saturating_sub(1)..time.start);
        if !was_attentive || self.times_of(topic).any(|found| found.start < time.end && time.start < found.end) {
            return false;
        }

        let may_return = self.is_lost && now.saturating_sub(self.heard_at) <= QUICK_RESTART_MS;
        let restarts: Spans = self
            .quick_pauses()
            .chain(self.short_runs.iter())
            .chain(may_return.then_some(self.heard_at..OPEN))
            .collect();
        restarts.covers(time.clone())
    }

    /// Returns when it would not have recorded the death of a node, because it was not let through to it, had a wrong address
    /// for it, or went by an outdated entry or by a configuration that the others may not share.
    pub fn knows_nothing_of(&self, nodes: &[String]) -> Vec<Range<u64>> {
        let topics = [Kind::Maintenance, Kind::Unreachable].map(|kind| (kind, nodes.to_vec()));
        let outdated = topics.iter().filter_map(|topic| self.discounted.get(topic)).flat_map(Spans::iter);
        let only_here = topics.iter().flat_map(|topic| self.incidents_of(topic)).filter(|one| one.is_probed);
        let astray = self.times_of(&(Kind::Misconfigured, nodes.to_vec()));
        outdated.chain(only_here.map(Incident::span)).chain(astray).collect()
    }

    /// Returns when it has not watched these nodes, or not for long enough to find the relapses that another gateway has
    /// `counted_from` an earlier time. It continues its count over a short pause.
    fn unaware_of(&self, nodes: &[String], counted_from: u64) -> impl Iterator<Item = Range<u64>> {
        let (with, without): (Vec<_>, Vec<_>) = self.runs.iter().partition(|run| run.watches(nodes));
        let counts: Spans =
            with.iter().map(|run| run.span.start..run.span.end.saturating_add(RESUMED_WITHIN_MS)).collect();

        let later: Vec<u64> = counts.iter().map(|count| count.start).filter(|start| *start > counted_from).collect();
        let counting = later.into_iter().map(|start| start..start.saturating_add(RELAPSES_SHOW_WITHIN_MS));
        without.into_iter().map(|run| run.span.clone()).chain(counting)
    }

    /// Returns when it has seen no leader, nor reached any of the nodes that another gateway has `missed`. That it has no stop then
    /// only means that it knows less.
    fn sees_no_more_than(&self, missed: &[String]) -> Spans {
        let reached = |node: &String| {
            let absences = Kind::ABSENCES.map(|kind| (kind, vec![node.clone()]));
            absences.iter().flat_map(|topic| self.times_of(topic)).collect::<Spans>().gaps(0..OPEN)
        };
        self.leaderless.without(&missed.iter().flat_map(reached).collect())
    }

    /// Returns the stops in which it has missed all its nodes. It then does not record that another gateway does so too.
    fn reaches_no_node(&self) -> impl Iterator<Item = Range<u64>> {
        let misses_all = |stop: &&Incident| {
            let mut runs = self.runs.iter().filter(|run| run.span.contains(&stop.began));
            runs.all(|run| run.nodes.iter().all(|node| stop.subject.contains(node)))
        };
        self.incidents_of(&(Kind::Stopped, Vec::new())).iter().filter(misses_all).map(Incident::span)
    }

    /// Returns when it has watched without such a stop, whose ends are not exact.
    fn reaches_node(&self) -> Spans {
        let runs: Spans = self.runs.iter().map(|run| run.span.clone()).collect();
        runs.without(&self.reaches_no_node().map(widened).collect())
    }

    /// Returns when it has not reached a running node other than these. It may then have overlooked a stop that only that node reported.
    fn misses_others_than(&self, nodes: &[String]) -> impl Iterator<Item = Range<u64>> {
        let is_absence_of_other =
            |(kind, subject): &Topic| *kind == Kind::Unreachable && subject.iter().any(|node| !nodes.contains(node));
        let absences = self.incidents.iter().filter(move |(topic, _)| is_absence_of_other(topic));
        absences.flat_map(|(_, incidents)| incidents).map(Incident::span)
    }
}
