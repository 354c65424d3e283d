//! One history from the records of several gateways: an outage is one event, and a gap of one gateway is filled by another.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::replica::CLOCKS_AGREE_WITHIN_MS;
use crate::{Entry, Kind, OPEN, Replica, Spans};

/// A gateway that has just started may have yet to find a problem, which it then dates from its start.
pub const FINDS_ALL_WITHIN_MS: u64 = 12_000;

/// Its times are those of the middle one of the gateways' clocks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    pub events: Vec<Event>,
    /// When any gateway was watching.
    pub watched: Spans,
    /// When each node was watched, which may have been listed later than the others.
    pub watched_nodes: BTreeMap<usize, Spans>,
    /// What has ended before this time has not been loaded, apart from some stops of bookings.
    pub complete_from: u64,
    /// How far these times are ahead of the browser's clock.
    pub ahead_ms: i64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    pub entry: Entry,
    /// Since when it was seen without a gap, if it was there already when a gateway began to watch.
    pub found_at: Option<u64>,
    /// It ended while nobody watched, so that its end is an upper bound.
    pub is_end_unseen: bool,
}

/// What an entry is about: its kind, nodes and gateway.
type Subject<'a> = (Kind, &'a [usize], Option<&'a str>);

/// The record of one gateway.
struct Witness<'a> {
    entries: BTreeMap<Subject<'a>, Vec<&'a Entry>>,
    /// When it would have recorded a problem.
    attentive: Spans,
}

impl History {
    pub fn of(replicas: &[&Replica]) -> Self {
        let ahead_ms = middle_clock(replicas);
        let shift = |replica: &Replica| {
            let difference = ahead_ms.saturating_sub(replica.ahead_ms);
            if difference.saturating_abs() > CLOCKS_AGREE_WITHIN_MS { difference } else { 0 }
        };
        let own_time = |replica: &Replica, at: u64| at.saturating_add_signed(shift(replica));
        let horizon = |replica: &Replica| Some(own_time(replica, replica.complete_from()?));

        let mut records = Vec::new();
        for replica in replicas {
            let mut entries = replica.entries(shift(replica));
            // A lost gateway will not send the rest, and must not seem to have seen nothing then.
            if let Some(from) = horizon(replica).filter(|_| replica.is_lost()) {
                for run in entries.iter_mut().filter(|entry| entry.kind == Kind::Watched) {
                    run.began = run.began.max(from);
                }
                entries.retain(|entry| entry.span().end >= from);
            }
            records.push((entries, own_time(replica, replica.heard_ms)));
        }

        let runs = || records.iter().flat_map(|(entries, _)| entries).filter(|entry| entry.kind == Kind::Watched);
        let mut watched_nodes = BTreeMap::new();
        for node in runs().flat_map(|run| &run.nodes) {
            watched_nodes
                .entry(*node)
                .or_insert_with(|| runs().filter(|run| run.nodes.contains(node)).map(Entry::span).collect());
        }
        let watched: Spans = runs().map(Entry::span).collect();

        let answering = replicas.iter().filter(|replica| !replica.is_lost());
        let complete_from = answering.filter_map(|replica| horizon(replica)).max().unwrap_or(0);
        let witnesses: Vec<_> = records.iter().map(|(entries, now)| Witness::new(entries, *now)).collect();
        let mut events = Vec::new();
        for (subject, entries) in by_subject(records.iter().flat_map(|(entries, _)| entries)) {
            let refuted = witnesses.iter().flat_map(|witness| witness.refutes(subject)).collect();
            events.extend(events_of(&entries, &refuted, &watched));
        }
        events.retain(|event| event.entry.span().end >= complete_from || event.entry.kind.is_of_bookings());
        Self { events, watched, watched_nodes, complete_from, ahead_ms }
    }

    /// Returns the times in which no gateway ran, between the first and the last that did.
    pub fn gaps(&self) -> impl Iterator<Item = Range<u64>> {
        let gaps = self.watched.iter().zip(self.watched.iter().skip(1)).map(|(one, next)| one.end..next.start);
        gaps.filter(|gap| gap.start >= self.complete_from)
    }

    /// Returns when a booking last succeeded, by the browser's clock.
    pub fn last_booking(replicas: &[&Replica]) -> Option<u64> {
        let at = |replica: &&Replica| {
            Some(replica.page().last_booking?.saturating_add_signed(replica.ahead_ms.saturating_neg()))
        };
        replicas.iter().filter_map(at).max()
    }
}

impl<'a> Witness<'a> {
    fn new(entries: &'a [Entry], now: u64) -> Self {
        let runs = entries.iter().filter(|entry| entry.kind == Kind::Watched).map(Entry::span);
        let attentive = runs.filter(|run| run.end.min(now).saturating_sub(run.start) >= FINDS_ALL_WITHIN_MS).collect();
        Self { entries: by_subject(entries), attentive }
    }

    /// Returns when this gateway knows better than one that has recorded `subject`, whose own network may be at fault.
    fn refutes(&self, subject @ (kind, nodes, _): Subject<'a>) -> Vec<Range<u64>> {
        let hidden_by: &[Kind] = match kind {
            Kind::Down | Kind::Stopped => &[],
            Kind::Gateway => &[Kind::Stopped],
            Kind::Unreachable | Kind::Slow | Kind::Unstable | Kind::FailingCalls => &[Kind::Down, Kind::Unreachable],
            // The nodes themselves say so, or only the gateway that people use can see it.
            _ => return Vec::new(),
        };

        let subjects = hidden_by.iter().map(|kind| (*kind, nodes, None)).chain([subject]);
        let entries = subjects.filter_map(|subject| self.entries.get(&subject)).flatten();
        self.attentive.without(&entries.map(|entry| entry.span()).collect()).iter().collect()
    }
}

fn by_subject<'a>(entries: impl IntoIterator<Item = &'a Entry>) -> BTreeMap<Subject<'a>, Vec<&'a Entry>> {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for entry in entries {
        let nodes = match entry.kind {
            Kind::Watched | Kind::Leader | Kind::Unknown => continue,
            Kind::Stopped => &[][..],
            _ => &entry.nodes,
        };
        groups.entry((entry.kind, nodes, entry.gateway.as_deref())).or_default().push(entry);
    }
    groups
}

/// Returns the events of one subject. What holds before and after a time that nobody watched is one event.
fn events_of(entries: &[&Entry], refuted: &Spans, watched: &Spans) -> Vec<Event> {
    let seen = entries.iter().map(|entry| entry.span()).collect::<Spans>().without(refuted);
    let next_watched = |from: u64| watched.within(from..OPEN).next().map_or(OPEN, |span| span.start);
    let spans: Spans = seen.iter().map(|span| span.start..next_watched(span.end)).collect();
    let spans: Vec<_> = spans.iter().collect();

    let mut parts = vec![Vec::new(); spans.len()];
    for entry in entries {
        let first = spans.partition_point(|span| span.end <= entry.began);
        for place in (first..spans.len()).take_while(|place| spans[*place].start < entry.span().end) {
            parts[place].push(*entry);
        }
    }

    let event = |(span, parts): (Range<u64>, Vec<&Entry>)| {
        // The gateway with the best view misses the fewest nodes, for the shortest time.
        let best = parts.iter().min_by_key(|part| (part.nodes.len(), part.span().end.saturating_sub(part.began)))?;
        // One that was blind for much longer has counted the attempts of that time too.
        let counted = || parts.iter().filter(|part| part.began.saturating_add(FINDS_ALL_WITHIN_MS) >= span.start);
        let entry = Entry {
            began: span.start,
            ended: Some(span.end).filter(|end| *end != OPEN),
            failed: counted().fold(0, |sum, part| part.failed.saturating_add(sum)),
            booked: counted().any(|part| part.booked),
            ..(*best).clone()
        };

        let last_gap = watched.gaps(span.start.saturating_sub(1)..span.end).iter().last();
        let is_end_unseen = last_gap.as_ref().is_some_and(|gap| Some(gap.end) == entry.ended);
        Some(Event { entry, found_at: last_gap.map(|gap| gap.end).filter(|at| *at < span.end), is_end_unseen })
    };
    spans.into_iter().zip(parts).filter_map(event).collect()
}

/// Returns the median of the gateways' clocks. Between two, the browser's decides.
fn middle_clock(replicas: &[&Replica]) -> i64 {
    let distance = |clock: i64| replicas.iter().map(|other| u128::from(other.ahead_ms.abs_diff(clock))).sum::<u128>();
    let clocks = replicas.iter().map(|replica| replica.ahead_ms);
    clocks.min_by_key(|clock| (distance(*clock), clock.unsigned_abs())).unwrap_or(0)
}
