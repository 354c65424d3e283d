//! One gateway's record on the common clock, and what it can say against the record of another.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::clock::CLOCKS_AGREE_WITHIN_MS;
use crate::incident::{TOLERANCE_MS, Topic};
use crate::{Agreement, Incident, Kind, Machines, OPEN, RESUMED_WITHIN_MS, Replica, Spans, disproof};

/// A gateway that has just started may have yet to find a problem, which it then dates from its start.
pub(crate) const FINDS_ALL_WITHIN_MS: u64 = monitor::GATEWAY_FINDS_WITHIN.as_millis() as u64;
/// A stop that is inferred from the loss of nodes begins and ends within this time of it.
pub(crate) const FOLLOWS_WITHIN_MS: u64 = 5_000;
/// The other gateways may not record a pause of this length.
pub(crate) const QUICK_RESTART_MS: u64 = 6_000;
/// After this time, a gateway has seen enough relapses of a node to call it unstable.
const RELAPSES_SHOW_WITHIN_MS: u64 = 180_000;

pub(crate) struct Witness {
    pub origin: String,
    /// It has not answered the last request.
    pub is_lost: bool,
    pub incidents: BTreeMap<Topic, Vec<Incident>>,
    pub runs: Vec<Run>,
    /// When its entries of a topic do not count. See [`crate::outdated`] and [`crate::disproof`].
    discounted: BTreeMap<Topic, Spans>,
    /// From when on none of its entries is missing; `None` if all have been loaded, or the rest will not come.
    pub complete_from: Option<u64>,
    /// When it last answered.
    pub heard_at: u64,
    /// When a booking last succeeded there.
    pub booked_at: Option<u64>,
    /// When it would have recorded a problem, at a time that is known on the other clocks.
    pub attentive: Spans,
    /// When it has seen no leader, as far as its record is loaded. It may then have heard only a limiter, or no reports.
    pub leaderless: Spans,
    /// When it would have recorded a problem that lasts until now. The present is the same on all clocks.
    attentive_now: Spans,
    /// Its runs that were too short for that, or still are.
    short_runs: Spans,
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

/// What it depends on, besides its topic, when an account of an incident is refuted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Claim<'a> {
    /// Of a stop: the nodes that its gateway has missed.
    missed: &'a [String],
    is_lasting: bool,
    is_probed: bool,
    /// A gateway that has begun to watch later has not counted the first relapses.
    counted_from: u64,
}

impl<'a> Claim<'a> {
    pub fn of(account: &'a Incident) -> Self {
        let counted_from = if account.kind == Kind::Unstable { account.began } else { OPEN };
        Self { missed: &account.subject, is_lasting: account.is_open(), is_probed: account.is_probed, counted_from }
    }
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
        let attentive = times(&|run| has_looked(run) && run.clock == Some(Agreement::Agreed)).without(&disputed);
        let attentive_now = times(&|run| has_looked(run) && run.is_open());
        let short_runs = times(&|run| !has_looked(run));
        let led: Spans = others.iter().filter(|one| one.kind == Kind::Leader).map(Incident::span).collect();

        let mut incidents: BTreeMap<Topic, Vec<Incident>> = BTreeMap::new();
        for mut incident in others.into_iter().filter(|one| one.kind.is_listed()) {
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
            heard_at: now,
            booked_at: replica.last_booking().map(|at| at.saturating_add_signed(common_ms)),
            attentive,
            leaderless: led.gaps(horizon.unwrap_or(0)..OPEN),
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
        let is_outdated =
            |topic: &Topic| self.discounted.get(topic).is_some_and(|times| times.overlaps(OPEN - 1..OPEN));
        let of_links = self.incidents.iter().filter(move |(topic, _)| topic.0 == Kind::LinkCut && !is_outdated(topic));
        of_links.filter_map(|(_, cuts)| {
            let open = cuts.iter().find(|cut| cut.is_open())?;
            cuts.iter().any(|cut| cut.ended > Some(open.began + TOLERANCE_MS)).then_some(open)
        })
    }

    /// Returns the nodes that it misses now, although it hears that another gateway reaches them.
    pub fn missed_only_here(&self) -> BTreeSet<String> {
        let refuted = self.incidents.values().flatten().filter(|one| one.kind.is_of_node() && one.is_refuted);
        failover::sort::collect(refuted.filter(|one| one.is_open()).flat_map(|one| &one.subject).cloned())
    }

    /// Returns whether the node of an incident has failed travellers' calls here in its time.
    pub fn has_seen_calls_fail_during(&self, incident: &Incident) -> bool {
        let failures = self.incidents_of(&(Kind::FailingCalls, incident.subject.clone()));
        let of_travellers: Spans = failures.iter().filter(|one| !one.is_probed).map(Incident::span).collect();
        of_travellers.overlaps(incident.span())
    }

    /// Returns when this gateway knows better than one that has recorded `topic`, whose own network may be at fault.
    pub fn refutes(&self, topic: &Topic, claim: Claim<'_>) -> Spans {
        let Claim { missed, is_lasting, is_probed, counted_from } = claim;
        let (kind, subject) = topic;
        let hidden_by: &[Kind] = match kind {
            Kind::Down | Kind::Stopped => &[],
            Kind::Gateway => &[Kind::Stopped],
            // Its gateway's checks are forbidden and no peer speaks of the node, so that one cannot tell whether the node runs.
            Kind::Unreachable if is_probed => &[],
            Kind::Unreachable | Kind::Slow | Kind::FailingCalls => &[Kind::Down, Kind::Unreachable],
            // Its gateway has not heard the node itself say so.
            Kind::CutOff if is_probed => &[Kind::Down, Kind::Unreachable, Kind::Stopped],
            // One that has seen the node go down has counted that too.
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
        if *kind == Kind::Stopped {
            silent.extend(self.misses_others_than(missed));
            silent.extend(self.sees_no_more_than(missed));
        }
        if *kind == Kind::Gateway && subject.contains(&self.origin) {
            // It cannot tell whether others reach it. But one that it does not reach either may be the one that is cut off.
            silent.extend(self.misses_other_gateway().gaps(0..OPEN));
        }

        let attentive = self.attentive.iter().chain(self.attentive_now.iter().filter(|_| is_lasting));
        attentive.collect::<Spans>().without(&silent.into_iter().collect())
    }

    /// Returns the times between its runs.
    pub fn pauses(&self) -> impl Iterator<Item = Range<u64>> {
        let pauses = self.runs.windows(2).map(|pair| pair[0].span.end..pair[1].span.start);
        pauses.filter(|pause| !pause.is_empty())
    }

    fn quick_pauses(&self) -> impl Iterator<Item = Range<u64>> {
        self.pauses().filter(|pause| pause.end - pause.start <= QUICK_RESTART_MS)
    }

    /// Returns whether it was attentive until a time, and has then only been restarting, without finding the topic. One that is
    /// lost `now` may be about to return.
    pub fn is_restarting(&self, topic: &Topic, time: &Range<u64>, now: u64) -> bool {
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

    /// Returns when it would not have recorded the death of a node, because it was not let through to it, or went by an
    /// outdated entry.
    fn knows_nothing_of(&self, nodes: &[String]) -> Vec<Range<u64>> {
        let topics = [Kind::Maintenance, Kind::Unreachable].map(|kind| (kind, nodes.to_vec()));
        let outdated = topics.iter().filter_map(|topic| self.discounted.get(topic)).flat_map(Spans::iter);
        let forbidden = self.incidents_of(&topics[1]).iter().filter(|one| one.is_probed);
        outdated.chain(forbidden.map(Incident::span)).collect()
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

    pub fn incidents_of(&self, topic: &Topic) -> &[Incident] {
        self.incidents.get(topic).map_or(&[], Vec::as_slice)
    }

    /// Returns the outages of a gateway that it has recorded.
    pub fn outages_of(&self, gateway: &Self) -> &[Incident] {
        self.incidents_of(&(Kind::Gateway, vec![gateway.origin.clone()]))
    }

    /// Returns when it has had an incident of this topic.
    pub fn times_of(&self, topic: &Topic) -> impl Iterator<Item = Range<u64>> + use<'_> {
        self.incidents_of(topic).iter().map(Incident::span)
    }

    /// Returns about when it has recorded the outage of another gateway.
    pub fn misses_other_gateway(&self) -> Spans {
        let outages = self.incidents.values().flatten().filter(|one| one.kind == Kind::Gateway);
        outages.filter(|one| !one.subject.contains(&self.origin)).map(Incident::span).map(widened).collect()
    }

    /// Returns when it has seen no leader, nor reached any of the nodes that another gateway has `missed`. That it has no stop then
    /// only means that it knows less.
    fn sees_no_more_than(&self, missed: &[String]) -> Spans {
        let reached = |node: &String| {
            let absences = [Kind::Down, Kind::Unreachable, Kind::Maintenance].map(|kind| (kind, vec![node.clone()]));
            absences.iter().flat_map(|topic| self.times_of(topic)).collect::<Spans>().gaps(0..OPEN)
        };
        self.leaderless.without(&missed.iter().flat_map(reached).collect())
    }

    /// Returns when it has not reached a running node other than these. It may then have overlooked a stop that only that node reported.
    fn misses_others_than(&self, nodes: &[String]) -> impl Iterator<Item = Range<u64>> {
        let is_absence_of_other =
            |(kind, subject): &Topic| *kind == Kind::Unreachable && subject.iter().any(|node| !nodes.contains(node));
        let absences = self.incidents.iter().filter(move |(topic, _)| is_absence_of_other(topic));
        absences.flat_map(|(_, incidents)| incidents).map(Incident::span)
    }
}

/// Returns a time with the moments around it in which what follows from it may begin and end.
pub(crate) fn widened(span: Range<u64>) -> Range<u64> {
    span.start.saturating_sub(FOLLOWS_WITHIN_MS)..span.end.saturating_add(FOLLOWS_WITHIN_MS)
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
        incident.ended.get_or_insert(known.end);
        if incident.kind == Kind::Watched {
            incident.began = incident.began.max(known.start);
        }
    }
}
