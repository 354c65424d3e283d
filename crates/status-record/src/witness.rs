//! One gateway's record on the common clock, with the times in which it has watched.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::clock::CLOCKS_AGREE_WITHIN_MS;
use crate::incident::{TOLERANCE_MS, Topic};
use crate::recurrence::recurs;
use crate::{Agreement, Incident, Kind, Machines, OPEN, Replica, Spans, disproof};

/// A gateway that has just started may have yet to find a problem, which it then dates from its start.
pub(crate) const FINDS_ALL_WITHIN_MS: u64 = monitor::GATEWAY_FINDS_WITHIN.as_millis() as u64;
/// A stop that is inferred from the loss of nodes begins and ends within this time of it.
pub(crate) const FOLLOWS_WITHIN_MS: u64 = 5_000;
/// The other gateways may not record a pause of this length.
pub(crate) const QUICK_RESTART_MS: u64 = 6_000;

pub(crate) struct Witness {
    pub origin: String,
    /// It has not answered the last request.
    pub is_lost: bool,
    pub incidents: BTreeMap<Topic, Vec<Incident>>,
    pub runs: Vec<Run>,
    /// When its entries of a topic do not count. See [`crate::outdated`] and [`crate::disproof`].
    pub discounted: BTreeMap<Topic, Spans>,
    /// From when on none of its entries is missing; `None` if all have been loaded, or the rest will not come.
    pub complete_from: Option<u64>,
    /// From when on none of its runs and stops is missing; `None` if all have been loaded, or the rest will not come.
    pub notable_from: Option<u64>,
    /// When it last answered.
    pub heard_at: u64,
    /// When a booking last succeeded there.
    pub booked_at: Option<u64>,
    /// When it would have recorded a problem, at a time that is known on the other clocks.
    pub attentive: Spans,
    /// When it has seen no leader, as far as its record is loaded. It may then have heard only a limiter, or no reports.
    pub leaderless: Spans,
    /// The node that leads now, as far as it knows.
    pub leader: Option<String>,
    /// Its entries of [`Kind::Unreported`].
    pub unreported: Vec<Incident>,
    /// Its entries of [`Kind::Minority`].
    pub minorities: Vec<Incident>,
    /// When it has stood still within a run.
    pub stalls: Spans,
    /// When it has run without being able to check the nodes.
    pub unchecked: Spans,
    /// When it has doubted that travellers were served.
    pub doubts: Spans,
    /// When it would have recorded a problem that lasts until now. The present is the same on all clocks.
    pub attentive_now: Spans,
    /// Its runs that were too short to find every problem, or still are.
    pub short_runs: Spans,
}

/// A time in which a gateway watched the same nodes.
pub(crate) struct Run {
    pub span: Range<u64>,
    pub nodes: BTreeSet<String>,
}

impl Run {
    pub fn watches(&self, nodes: &[String]) -> bool {
        nodes.iter().all(|node| self.nodes.contains(node))
    }
}

/// Returns whether a gateway has only remembered a maintenance at its start, and its first checks have found it to be over.
fn is_mere_memory(entry: &Incident, runs: &[Incident]) -> bool {
    let is_within_start = |run: &Incident| entry.began >= run.began && entry.span().end <= run.began + TOLERANCE_MS;
    entry.kind == Kind::Maintenance && runs.iter().any(is_within_start)
}

impl Witness {
    /// `common_ms` is how far the common clock is ahead of the browser's.
    pub fn new(replica: &Replica, machines: &Machines<'_>, common_ms: i64) -> Self {
        let difference = common_ms.saturating_sub(replica.ahead_ms);
        let shift_ms = if difference.unsigned_abs() > CLOCKS_AGREE_WITHIN_MS { difference } else { 0 };
        let now = replica.heard_ms.saturating_add_signed(shift_ms);
        let horizon = replica.complete_from().map(|at| at.saturating_add_signed(shift_ms));

        let mut all = replica.incidents(machines);
        align(&mut all, shift_ms);
        disproof::refute_stops(&mut all);
        if replica.is_lost() {
            cut_to(&mut all, horizon.unwrap_or(0)..now);
        }

        let (runs, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|one| one.kind == Kind::Watched);
        let times = |holds: &dyn Fn(&Incident) -> bool| -> Spans {
            runs.iter().filter(|run| holds(run)).map(Incident::span).collect()
        };
        let has_looked = |run: &Incident| run.lasted_ms(now) >= FINDS_ALL_WITHIN_MS;
        let disputed = times(&|run| run.clock == Some(Agreement::Disputed));
        let of_kind = |kind: Kind| others.iter().filter(move |one| one.kind == kind);
        let unchecked: Spans = of_kind(Kind::Unchecked).map(Incident::span).map(widened).collect();
        let attentive = times(&|run| has_looked(run) && run.clock == Some(Agreement::Agreed))
            .without(&disputed)
            .without(&unchecked);
        let attentive_now = times(&|run| has_looked(run) && run.is_open()).without(&unchecked);
        let short_runs = times(&|run| !has_looked(run));
        let [doubts, stalls, led] =
            [Kind::Doubt, Kind::Stalled, Kind::Leader].map(|kind| Spans::from_iter(of_kind(kind).map(Incident::span)));
        let reign = of_kind(Kind::Leader).find(|one| one.is_open());
        let leader = reign.and_then(|reign| reign.subject.first()).cloned();
        let [unreported, minorities] = [Kind::Unreported, Kind::Minority].map(|kind| of_kind(kind).cloned().collect());

        let mut incidents: BTreeMap<Topic, Vec<Incident>> = BTreeMap::new();
        for mut incident in others.into_iter().filter(|one| one.kind.is_listed() && !is_mere_memory(one, &runs)) {
            let is_in_future = incident.began > now.saturating_add(CLOCKS_AGREE_WITHIN_MS);
            incident.is_time_uncertain = !incident.is_open() && (is_in_future || disputed.overlaps(incident.span()));
            incidents.entry(incident.topic()).or_default().push(incident);
        }

        let run = |run: Incident| Run { span: run.span(), nodes: failover::sort::collect(run.subject) };
        let mut witness = Self {
            origin: replica.origin.clone(),
            is_lost: replica.is_lost(),
            incidents,
            runs: runs.into_iter().map(run).collect(),
            discounted: BTreeMap::new(),
            complete_from: horizon.filter(|_| !replica.is_lost()),
            notable_from: replica
                .notable_from()
                .filter(|_| !replica.is_lost())
                .map(|at| at.saturating_add_signed(shift_ms)),
            heard_at: now,
            booked_at: replica.last_booking().map(|at| at.saturating_add_signed(common_ms)),
            attentive,
            leaderless: led.gaps(horizon.unwrap_or(0)..OPEN),
            leader,
            unreported,
            minorities,
            stalls,
            unchecked,
            doubts,
            attentive_now,
            short_runs,
        };
        witness.continue_over_restarts();
        witness
    }

    /// Lets each entry last over a quick restart if the next run has it from its start. Whether people have booked in that time
    /// is for [`crate::lockout`] to say.
    fn continue_over_restarts(&mut self) {
        let restarts: Spans = self.quick_pauses().collect();
        for (_, entries) in self.incidents.iter_mut().filter(|(topic, _)| !topic.0.is_of_bookings()) {
            for place in 1..entries.len() {
                let gap = entries[place - 1].span().end..entries[place].began;
                if !gap.is_empty() && restarts.covers(gap.clone()) {
                    entries[place - 1].ended = Some(gap.end);
                }
            }
        }
    }

    /// Notes that its entries of a topic do not count at these times.
    pub fn discount(&mut self, topic: Topic, times: impl IntoIterator<Item = Range<u64>>) {
        let known = self.discounted.entry(topic).or_default();
        *known = known.iter().chain(times).collect();
    }

    /// Returns the parts of a time in which its entries of a topic count.
    pub fn counted(&self, topic: &Topic, time: Range<u64>) -> Spans {
        self.discounted.get(topic).unwrap_or(&Spans::default()).gaps(time)
    }

    /// Returns the links that count as cut because they keep failing.
    pub fn recurring_links(&self) -> impl Iterator<Item = &Incident> {
        let is_outdated = |topic: &Topic| self.discounted.get(topic).is_some_and(Spans::is_open);
        let of_links = self.incidents.iter().filter(move |(topic, _)| topic.0 == Kind::LinkCut && !is_outdated(topic));
        of_links.filter_map(|(_, cuts)| {
            let open = cuts.iter().find(|cut| cut.is_open())?;
            cuts.iter().any(|cut| cut.ended > Some(open.began + TOLERANCE_MS)).then_some(open)
        })
    }

    /// Returns the problems of the cluster that it has found again and again.
    pub fn recurring_kinds(&self) -> impl Iterator<Item = Kind> {
        let of_cluster = self.incidents.iter().filter(|(topic, _)| topic.0.is_of_cluster());
        of_cluster.filter(|(_, entries)| recurs(entries.iter(), self.heard_at)).map(|(topic, _)| topic.0)
    }

    /// Returns the nodes that it misses now, although it hears that another gateway reaches them.
    pub fn missed_only_here(&self) -> BTreeSet<String> {
        let refuted = self.incidents.values().flatten().filter(|one| one.kind.is_of_node() && one.is_refuted);
        failover::sort::collect(refuted.filter(|one| one.is_open()).flat_map(|one| &one.subject).cloned())
    }

    /// Returns the nodes that it has watched for long enough, except those that it misses, gets no report from or does not judge.
    pub fn nodes_in_sight(&self) -> impl Iterator<Item = &String> {
        let is_missed = |node: &String| {
            let absences = Kind::ABSENCES.map(|kind| self.incidents_of(&(kind, vec![node.clone()])));
            absences
                .into_iter()
                .flatten()
                .chain(&self.unreported)
                .any(|one| one.is_open() && one.subject.contains(node))
        };
        let present = self.runs.last().filter(|_| self.attentive_now.is_open());
        present.into_iter().flat_map(|run| &run.nodes).filter(move |node| !is_missed(node))
    }

    /// Returns those of the [nodes in sight](Self::nodes_in_sight) that its travellers can count on.
    pub fn usable_nodes(&self) -> BTreeSet<String> {
        let is_usable = |node: &&String| {
            let problems = [Kind::FailingCalls, Kind::Unstable].map(|kind| (kind, vec![(*node).clone()]));
            !problems.iter().flat_map(|topic| self.incidents_of(topic)).any(Incident::is_open)
        };
        failover::sort::collect(self.nodes_in_sight().filter(is_usable).cloned())
    }

    /// Returns when it has checked a node.
    pub fn times_of_watching(&self, node: &String) -> Spans {
        let runs: Spans = self.runs.iter().filter(|run| run.nodes.contains(node)).map(|run| run.span.clone()).collect();
        runs.without(&self.unchecked)
    }

    /// Returns the times between its runs.
    pub fn pauses(&self) -> impl Iterator<Item = Range<u64>> {
        let pauses = self.runs.array_windows().map(|[earlier, later]| earlier.span.end..later.span.start);
        pauses.filter(|pause| !pause.is_empty())
    }

    pub fn quick_pauses(&self) -> impl Iterator<Item = Range<u64>> {
        self.pauses().filter(|pause| pause.end - pause.start <= QUICK_RESTART_MS)
    }

    pub fn incidents_of(&self, topic: &Topic) -> &[Incident] {
        self.incidents.get(topic).map_or(&[], Vec::as_slice)
    }

    /// Returns the outages of a gateway that it has recorded.
    pub fn outages_of(&self, gateway: &Self) -> &[Incident] {
        self.incidents_of(&(Kind::Gateway, vec![gateway.origin.clone()]))
    }

    /// Returns when it has had an incident of this topic.
    pub fn times_of(&self, topic: &Topic) -> impl DoubleEndedIterator<Item = Range<u64>> + use<'_> {
        self.incidents_of(topic).iter().map(Incident::span)
    }

    /// Returns about when it has recorded the outage of another gateway.
    pub fn misses_other_gateway(&self) -> Spans {
        let outages = self.incidents.values().flatten().filter(|one| one.kind == Kind::Gateway);
        outages.filter(|one| !one.subject.contains(&self.origin)).map(Incident::span).map(widened).collect()
    }
}

/// Returns a time with the moments around it in which what follows from it may begin and end.
pub(crate) fn widened(span: Range<u64>) -> Range<u64> {
    span.start.saturating_sub(FOLLOWS_WITHIN_MS)..span.end.saturating_add(FOLLOWS_WITHIN_MS)
}

/// Returns whether a time falls into another, which is [`widened`] for that.
pub(crate) fn falls_into(time: &Range<u64>, other: Range<u64>) -> bool {
    let around = widened(other);
    around.start <= time.start && time.end <= around.end
}

/// Returns whether a time [`falls_into`] another, and begins about when that does.
pub(crate) fn is_first_part_of(time: &Range<u64>, other: &Range<u64>) -> bool {
    time.start.abs_diff(other.start) <= FOLLOWS_WITHIN_MS && falls_into(time, other.clone())
}

/// Returns a time without its ends, which are not exact.
pub(crate) fn narrowed(span: Range<u64>) -> Range<u64> {
    span.start.saturating_add(TOLERANCE_MS)..span.end.saturating_sub(TOLERANCE_MS)
}

/// Moves a record to the common clock, from which its gateway's clock differs by `shift_ms` now, and says of each run whether
/// its time is known there. The present difference says nothing about the time before the clocks last agreed.
fn align(incidents: &mut [Incident], shift_ms: i64) {
    let has_agreed = |one: &Incident| {
        one.kind == Kind::Watched && !one.is_open() && matches!(one.clock, Some(Agreement::Agreed) | None)
    };
    // What was open when a run ended follows it in the record.
    let last_agreed = incidents.iter().rposition(has_agreed);
    let since_then = last_agreed
        .map_or(0, |run| run + incidents[run..].iter().take_while(|one| one.ended == incidents[run].ended).count());
    for incident in &mut incidents[since_then..] {
        incident.shift(shift_ms);
    }

    for run in incidents.iter_mut().filter(|one| one.kind == Kind::Watched) {
        run.clock = match run.clock {
            // An earlier version does not say when its clock was right.
            None if shift_ms != 0 => Some(Agreement::Disputed),
            None => Some(Agreement::Agreed),
            Some(_) if run.is_open() && shift_ms != 0 => Some(Agreement::Disputed),
            // The browser has compared the clock of the present run with the others.
            Some(Agreement::Unconfirmed) if run.is_open() => Some(Agreement::Agreed),
            known => known,
        };
    }
}

/// Cuts the record of a lost gateway to the time that is `known`. It will not send the rest, and must not seem to have seen
/// nothing then.
fn cut_to(incidents: &mut Vec<Incident>, known: Range<u64>) {
    incidents.retain(|one| one.span().end >= known.start);
    for incident in incidents {
        incident.may_go_on = incident.is_open();
        if incident.kind == Kind::Watched {
            incident.began = incident.began.max(known.start);
        }

        // The browser only estimates the gateway's clock, so the newest entry may seem to begin after it was heard.
        incident.ended.get_or_insert(known.end.max(incident.began));
    }
}
