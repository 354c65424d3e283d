//! One history from all records. A gap of one gateway is filled by another. The browser is one more witness: it adds what only it
//! knows, and refutes nothing.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use monitor::UnservedVisitors;

use crate::clock::middle;
use crate::incident::{TOLERANCE_MS, Topic};
use crate::merge::merge;
use crate::witness::{Witness, is_first_part_of, widened};
use crate::{End, Impact, Incident, Kind, Machines, OPEN, Period, Replica, Source, Spans, disproof, outdated};

/// Its times are those of the middle one of the gateways' clocks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    pub incidents: Vec<Incident>,
    /// The open cuts of links that keep failing. The merge has joined their occurrences.
    pub recurring_links: Vec<Incident>,
    /// The problems of the cluster that some gateway has recorded again and again.
    pub recurring_in_one_record: BTreeSet<Kind>,
    /// The nodes that all gateways which answer miss now, although they hear that another one reaches them. That is no incident.
    pub reached_elsewhere: BTreeSet<String>,
    /// The nodes that any gateway reaches now, with their reports if they should give any.
    pub in_sight: BTreeSet<String>,
    /// The nodes that travellers can count on at every gateway which has any such; `None` if no gateway has.
    pub usable_everywhere: Option<BTreeSet<String>>,
    /// The nodes that any gateway takes for the leader now.
    pub leaders: BTreeSet<String>,
    pub relied_on: Vec<Reliance>,
    /// One for each node that travellers need if it is out of service.
    pub stand_ins: Vec<Reliance>,
    /// The nodes that a gateway suspects of failing bookings. One that does not answer could not say when that is over.
    pub suspected: BTreeSet<String>,
    /// By the word of any gateway that answers.
    pub unserved: UnservedVisitors,
    /// When any gateway has doubted that travellers were served.
    pub doubts: Spans,
    /// The id in the cluster that each node has told a gateway. A page cannot ask one that has been silent since it opened.
    pub node_ids: BTreeMap<String, String>,
    /// Whether any gateway has a record.
    pub is_shared: bool,
    /// When a gateway last answered, if none does now.
    pub unheard_since: Option<u64>,
    /// When any gateway was watching.
    pub watched: Spans,
    /// When each node was watched, which may have been listed later than the others.
    pub watched_nodes: BTreeMap<String, Spans>,
    /// What has ended before this time has not been loaded, apart from some stops of bookings.
    pub complete_from: u64,
    /// How far these times are ahead of the browser's clock.
    pub ahead_ms: i64,
}

/// The travellers of a gateway need at least one of some nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reliance {
    pub gateway: String,
    pub nodes: Vec<String>,
    /// When the gateway last answered, if it no longer does.
    pub unheard_since: Option<u64>,
}

impl History {
    /// Merges the records of the gateways.
    pub fn of(replicas: &[&Replica], machines: &Machines<'_>) -> Self {
        let ahead_ms = middle(&replicas.iter().map(|replica| replica.ahead_ms).collect::<Vec<_>>());
        let mut witnesses: Vec<_> = replicas.iter().map(|replica| Witness::new(replica, machines, ahead_ms)).collect();
        outdated::mark(&mut witnesses);
        disproof::mark(&mut witnesses);
        let complete_from = witnesses.iter().filter_map(|witness| witness.complete_from).max().unwrap_or(0);

        let runs = || witnesses.iter().flat_map(|witness| &witness.runs);
        let watched: Spans = runs().map(|run| run.span.clone()).collect();
        let mut watched_nodes = BTreeMap::new();
        for node in runs().flat_map(|run| &run.nodes) {
            if !watched_nodes.contains_key(node) {
                let times = witnesses.iter().flat_map(|witness| witness.times_of_watching(node));
                watched_nodes.insert(node.clone(), times.collect());
            }
        }

        let mut incidents = Vec::new();
        for (place, witness) in witnesses.iter().enumerate() {
            let is_new =
                |topic: &&Topic| !witnesses[..place].iter().any(|earlier| earlier.incidents.contains_key(*topic));
            for topic in witness.incidents.keys().filter(is_new) {
                incidents.extend(merge(topic, &witnesses, &watched));
            }
        }
        // The run that would refute an older stop may not have been loaded.
        let notable_from = witnesses.iter().filter_map(|witness| witness.notable_from).max().unwrap_or(0);
        incidents.retain(|one| one.span().end >= if one.kind.is_of_bookings() { notable_from } else { complete_from });
        // A node is slow only after seconds. Less remains if one gateway alone found it so, and was the last to see it die.
        incidents.retain(|one| one.kind != Kind::Slow || one.lasted_ms(OPEN) >= TOLERANCE_MS);
        forget_first_signs_of_stops(&mut incidents);

        let (mut relied_on, mut stand_ins, mut suspected) = (Vec::new(), Vec::new(), BTreeSet::new());
        for (replica, witness) in replicas.iter().zip(&witnesses) {
            let unheard_since = replica.is_lost().then_some(witness.heard_at);
            let reliance = |nodes| Reliance { gateway: replica.origin.clone(), nodes, unheard_since };
            let page = replica.page();
            let nodes = replica.nodes(machines);
            let machines_at = |positions: &BTreeSet<usize>| -> Vec<String> {
                positions.iter().filter_map(|position| nodes.get(*position)?.clone()).collect()
            };

            relied_on.extend(page.relied_on.iter().map(|group| reliance(machines_at(group))));
            stand_ins.extend(machines_at(&page.stand_ins).into_iter().map(|node| reliance(vec![node])));
            if !replica.is_lost() {
                suspected.extend(machines_at(&page.suspected));
            }
        }

        let current_pages = replicas.iter().filter_map(|replica| replica.current_page());
        let are_all_lost = witnesses.iter().all(|witness| witness.is_lost);
        let recurring_links = witnesses.iter().flat_map(Witness::recurring_links).cloned().collect();
        let missed = witnesses.iter().filter(|witness| !witness.is_lost).map(Witness::missed_only_here);
        let usable = witnesses.iter().map(Witness::usable_nodes).filter(|nodes| !nodes.is_empty());
        Self {
            incidents,
            recurring_links,
            recurring_in_one_record: failover::sort::collect(witnesses.iter().flat_map(Witness::recurring_kinds)),
            reached_elsewhere: missed.reduce(|all, own| &all & &own).unwrap_or_default(),
            in_sight: failover::sort::collect(witnesses.iter().flat_map(Witness::nodes_in_sight).cloned()),
            usable_everywhere: usable.reduce(|all, own| &all & &own),
            leaders: failover::sort::collect(witnesses.iter().filter_map(|witness| witness.leader.clone())),
            relied_on,
            stand_ins,
            suspected,
            unserved: current_pages.map(|page| page.unserved).fold(UnservedVisitors::default(), UnservedVisitors::or),
            doubts: witnesses.iter().flat_map(|witness| witness.doubts.iter()).collect(),
            node_ids: failover::sort::collect(replicas.iter().flat_map(|replica| replica.ids(machines))),
            is_shared: !replicas.is_empty(),
            unheard_since: witnesses.iter().map(|witness| witness.heard_at).max().filter(|_| are_all_lost),
            watched,
            watched_nodes,
            complete_from,
            ahead_ms,
        }
    }

    /// Returns this history with the incidents of the browser and the gaps of the gateways, newest first.
    pub fn with_browser(&self, own: &[Incident]) -> Self {
        let mut history = self.clone();
        let blind = own.iter().filter(|one| matches!(one.kind, Kind::Unwatched | Kind::Network));
        let sighted = blind.filter_map(|gap| gap.ended).max();
        let partitions = times_of(&self.incidents, &[Kind::Gateway, Kind::Stopped]);

        for mut incident in own.iter().cloned() {
            incident.found_at = sighted.filter(|at| incident.is_open() && *at > incident.began);
            incident.seen_for_ms = seen_before_maintenance(&incident, own);
            incident.shift(self.ahead_ms);
            history.add(incident, self.incidents.len(), &partitions);
        }

        for gap in self.gaps() {
            let unwatched = Incident::new(Kind::Unwatched, Vec::new(), gap.start);
            history.incidents.push(Incident { ended: Some(gap.end), source: Source::Gateways, ..unwatched });
        }

        forget_returned_nodes(&mut history.incidents);
        end_unreachability_with_death(&mut history.incidents);
        let unserved = self.times_without_sound_node().into_iter().chain(self.doubts.iter()).collect();
        judge_impact(&mut history.incidents, self.began(), &unserved);
        failover::sort::by_key(&mut history.incidents, |one| Reverse(one.began));
        history
    }

    /// Returns the incidents that have not ended.
    pub fn open(&self) -> impl Iterator<Item = &Incident> {
        self.incidents.iter().filter(|one| one.is_open())
    }

    /// Returns an open stop at the gateway that travellers use, while another one reaches the nodes. A page may do so too, and find
    /// no stop.
    pub fn stop_at_one_gateway(&self) -> Option<&Incident> {
        self.open().find(|one| one.gateway.is_some())
    }

    /// Returns the open incidents that a page calls failing bookings.
    pub fn open_failures(&self) -> impl Iterator<Item = &Incident> {
        self.open().filter(|one| one.kind == Kind::FailingBookings || one.gateway.is_some())
    }

    /// Returns when the first gateway began to watch.
    pub fn began(&self) -> Option<u64> {
        self.watched.iter().next().map(|first| first.start)
    }

    /// Returns the times in which no gateway ran, between the first and the last that did.
    fn gaps(&self) -> impl Iterator<Item = Range<u64>> {
        let gaps = self.watched.iter().zip(self.watched.iter().skip(1)).map(|(one, next)| one.end..next.start);
        gaps.filter(|gap| gap.start >= self.complete_from)
    }

    /// Returns when nodes failed requests, and all others were away. Travellers who cannot load the seats make no attempt to
    /// book, so no stop shows that none of them was served.
    fn times_without_sound_node(&self) -> Spans {
        let failing = times_of(&self.incidents, &[Kind::FailingCalls]);
        if failing == Spans::default() {
            return failing;
        }

        let mut unsound: BTreeMap<&String, Vec<Range<u64>>> = BTreeMap::new();
        for incident in
            self.incidents.iter().filter(|one| one.kind.keeps_node_from_serving() || one.kind == Kind::Maintenance)
        {
            for node in &incident.subject {
                unsound.entry(node).or_default().push(incident.span());
            }
        }

        let mut served = Vec::new();
        for (node, watched) in &self.watched_nodes {
            let unsound: Spans = unsound.remove(node).into_iter().flatten().collect();
            served.extend(watched.without(&unsound));
        }
        failing.without(&served.into_iter().collect())
    }

    /// Adds an incident of the browser. This many `shared` ones, which come first, are those of the gateways.
    fn add(&mut self, own: Incident, shared: usize, partitions: &Spans) {
        let same = self.incidents[..shared].iter_mut().filter(|one| is_same(one, &own, &self.watched_nodes));
        if let Some(same) = same.min_by_key(|one| one.began.abs_diff(own.began)) {
            // The browser may have seen it begin while no gateway was watching, or could see it.
            let before = own.began..same.began;
            let was_unchecked =
                |node| self.watched_nodes.get(node).is_some_and(|times| !times.overlaps(before.clone()));
            let was_unwatched = !self.watched.overlaps(before.clone()) || same.subject.iter().any(was_unchecked);
            if !before.is_empty() && (was_unwatched || may_be_hidden(own.kind, before, partitions)) {
                same.began = own.began;
                same.is_beginning_unseen = own.is_beginning_unseen;
            }
            return absorb(same, own);
        }

        if !self.refutes(&own, partitions) {
            self.incidents.push(own);
        }
    }

    /// Returns whether a stop may have been a little too short for the gateways, which have seen a node fail at its beginning.
    fn may_have_overlooked(&self, stop: &Incident) -> bool {
        let is_cause = |one: &Incident| {
            let is_shared = one.source == Source::Gateways;
            is_shared && one.kind.keeps_node_from_serving() && one.began.abs_diff(stop.began) <= TOLERANCE_MS
        };
        stop.lasted_ms(OPEN) <= 2 * TOLERANCE_MS && self.incidents.iter().any(is_cause)
    }

    /// Returns whether the gateways, which have no such incident, know better than the browser.
    fn refutes(&self, own: &Incident, partitions: &Spans) -> bool {
        if !own.note.is_empty() {
            return false;
        }
        if own.is_open() {
            // The page calls a stop at one gateway failing bookings, until a moment after its end.
            let is_that_stop =
                |one: &Incident| one.gateway.is_some() && (one.is_open() || widened(one.span()).contains(&own.began));
            return match own.kind {
                Kind::FailingBookings => self.incidents.iter().any(is_that_stop),
                // Only the page misses these nodes, or its gateway too, which has heard of bookings at one that reaches them.
                Kind::Stopped => {
                    let is_reached = |node| self.in_sight.contains(node) || self.reached_elsewhere.contains(node);
                    own.is_refuted || (!own.subject.is_empty() && own.subject.iter().all(is_reached))
                }
                _ => false,
            };
        }

        let was_watched = |node: &String| self.watched_nodes.get(node).is_some_and(|times| times.covers(own.span()));
        match own.kind {
            // These may be so for this browser alone.
            Kind::Network | Kind::Gateway | Kind::Unreachable | Kind::Slow => false,
            Kind::Misconfigured | Kind::FailingCalls | Kind::Maintenance => false,
            kind if may_be_hidden(kind, own.span(), partitions) => false,
            Kind::Stopped if self.may_have_overlooked(own) => false,
            Kind::Unwatched => self.began().is_some_and(|began| began <= own.span().end),
            _ => self.watched.covers(own.span()) && own.subject.iter().all(was_watched),
        }
    }
}

/// Gateways that are parted along with the nodes each see only one side. The `partitions` are the times in which they may have been,
/// because they have lost each other or the majority.
fn may_be_hidden(kind: Kind, time: Range<u64>, partitions: &Spans) -> bool {
    matches!(kind, Kind::CutOff | Kind::LinkCut) && partitions.overlaps(time)
}

/// Returns for how long a browser has seen one of its `own` incidents, if the node was out of service at its next look. That ends the
/// incident, whatever the condition of the node.
fn seen_before_maintenance(incident: &Incident, own: &[Incident]) -> Option<u64> {
    let is_problem = incident.kind.is_of_node() && incident.kind != Kind::Maintenance;
    let end = incident.ended.filter(|_| is_problem && incident.end == Some(End::Unseen))?;
    own.iter().find(|one| one.is_about(Kind::Maintenance, &incident.subject) && widened(one.span()).contains(&end))?;

    let last_gap = times_of(own, &[Kind::Unwatched, Kind::Network]).within(incident.span()).last();
    Some(last_gap.map_or(end, |gap| gap.start).saturating_sub(incident.began))
}

/// Returns whether the gateways and the browser speak of the same incident. Two notes are never joined.
fn is_same(shared: &Incident, own: &Incident, watched_nodes: &BTreeMap<String, Spans>) -> bool {
    if shared.kind != own.kind {
        return false;
    }

    let overlaps = shared.began.saturating_sub(TOLERANCE_MS) <= own.span().end
        && own.began.saturating_sub(TOLERANCE_MS) <= shared.span().end;
    // A gateway does not say which node without a name has left its list.
    let is_named = |node: &String| watched_nodes.contains_key(node);
    let is_of_former = shared.unnamed_nodes() > 0
        && own.is_about(own.kind, &shared.subject)
        && own.subject.iter().all(|node| shared.subject.contains(node) || !is_named(node));
    // A browser joins many nodes that fail at once into one incident.
    let is_part_of_it = own.kind.is_of_node() && shared.subject.iter().any(|node| own.subject.contains(node));
    let has_subject = shared.is_about(own.kind, &own.subject) || is_part_of_it || is_of_former;
    overlaps && has_subject && (shared.note.is_empty() || own.note.is_empty())
}

/// Adds to an incident of the gateways what only the browser knows.
fn absorb(shared: &mut Incident, own: Incident) {
    if shared.unnamed_nodes() > 0 {
        shared.subject = own.subject;
    }
    if shared.note.is_empty() {
        shared.note = own.note;
        shared.stored_as = own.stored_as;
    }

    shared.requests.moved += own.requests.moved;
    shared.requests.failed += own.requests.failed;
    shared.requests.longest_ms = shared.requests.longest_ms.max(own.requests.longest_ms);
    shared.by = own.by.or(shared.by.take());
    shared.reason = own.reason.or(shared.reason.take());
}

/// Bookings may count as failing before a gateway has found their stop. If they begin and end with that, they are the same outage.
fn forget_first_signs_of_stops(all: &mut Vec<Incident>) {
    let stops: Vec<_> = all.iter().filter(|one| one.kind == Kind::Stopped).map(Incident::span).collect();
    all.retain(|one| {
        one.kind != Kind::FailingBookings || !stops.iter().any(|stop| is_first_part_of(&one.span(), stop))
    });
}

/// A node is not down and unreachable at once. The browser and the gateways do not find its death at the same time.
fn end_unreachability_with_death(all: &mut [Incident]) {
    let down = all.iter().filter(|one| one.kind == Kind::Down && one.is_open()).flat_map(Incident::node_periods);
    let died: BTreeMap<String, u64> = down.filter(|one| one.ended.is_none()).map(|one| (one.node, one.began)).collect();

    for one in all.iter_mut().filter(|one| one.kind == Kind::Unreachable && one.is_open()) {
        if let [node] = &one.subject[..] {
            one.ended = died.get(node).copied().filter(|at| *at > one.began);
        }
    }
}

/// Takes the nodes that are back out of a stop that lasts, because an operator reads it as what is missing now.
fn forget_returned_nodes(all: &mut [Incident]) {
    let is_absence = |one: &&Incident| Kind::ABSENCES.contains(&one.kind);
    for place in 0..all.len() {
        let stop = &all[place];
        if stop.kind != Kind::Stopped || !stop.is_open() {
            continue;
        }

        let absences: Vec<Period> = all.iter().filter(is_absence).flat_map(Incident::node_periods).collect();
        let has_returned = |node: &String| {
            let ends = absences.iter().filter(|one| one.node == *node).map(|one| one.ended.unwrap_or(OPEN));
            ends.max().is_some_and(|end| (stop.began..OPEN).contains(&end))
        };
        all[place].subject = stop.subject.iter().filter(|node| !has_returned(node)).cloned().collect();
    }
}

fn judge_impact(all: &mut [Incident], record_began: Option<u64>, unserved: &Spans) {
    let stops = times_of(all, &[Kind::Stopped, Kind::FailingBookings]);
    let unwatched = times_of(all, &[Kind::Unwatched]);
    let offline = times_of(all, &[Kind::Network]);

    for one in all {
        // The end of a cut may be hidden behind a dead node while everything else is watched.
        let has_ended_in_gap = one.end == Some(End::Unseen) && one.kind != Kind::LinkCut;
        let was_blind = match one.source {
            Source::Browser => offline.overlaps(one.span()),
            // The browser has added a beginning of which the gateways know nothing.
            Source::Gateways => Some(one.began) < record_began,
        };
        one.impact = match one.kind {
            Kind::Network | Kind::Unwatched => Impact::Unsaid,
            _ if has_ended_in_gap || was_blind || unwatched.overlaps(one.span()) => Impact::PartlyWatched,
            _ if one.is_open() || stops.overlaps(one.span()) || unserved.overlaps(one.span()) => Impact::Unsaid,
            _ if one.impact == Impact::Continued => one.impact,
            _ => Impact::NoStopSeen,
        };
    }
}

fn times_of(all: &[Incident], kinds: &[Kind]) -> Spans {
    all.iter().filter(|one| kinds.contains(&one.kind)).map(Incident::span).collect()
}
