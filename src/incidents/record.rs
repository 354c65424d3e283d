//! An incident is the interval of a problem. This module is pure: it brings a list of incidents up to date with a status.
//!
//! The stored format has few kinds. The others are stored as [`IncidentKind::NodeFailed`], with their name as the cause.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use monitor::{Contact, Fault, Key, Problem, Sight, Status};

use super::log::{AffectedPeriod, Incident, IncidentEnd, IncidentKind};
use crate::api_service::export::reason_word;
use crate::api_service::failover::{Entry, JournalEvent, Timestamp};

/// With this many open incidents, further nodes that go down join the latest one. A thousand may fail at once.
const MOST_OPEN: usize = 16;

/// What an incident is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Topic {
    Network,
    Stopped,
    Down,
    Slow,
    CutOff,
    Unreachable,
    FailingCalls,
    Lagging,
    Unstable,
    LinkCut,
    Misconfigured,
    /// No page was watching while an incident was open.
    Unwatched,
}

/// The topics that are stored as a cause, with their names in `data-kind` and in exports.
const CAUSES: [(Topic, &str); 7] = [
    (Topic::Unreachable, "unreachable"),
    (Topic::FailingCalls, "failing-calls"),
    (Topic::Lagging, "lagging"),
    (Topic::Unstable, "unstable"),
    (Topic::LinkCut, "link-cut"),
    (Topic::Misconfigured, "misconfigured"),
    (Topic::Unwatched, "unwatched"),
];

impl Topic {
    pub fn of(fault: Fault) -> Self {
        match fault {
            Fault::Offline { .. } => Self::Network,
            Fault::Stopped => Self::Stopped,
            Fault::Down(_) => Self::Down,
            Fault::Unreachable { .. } => Self::Unreachable,
            Fault::CutOff => Self::CutOff,
            Fault::FailingCalls => Self::FailingCalls,
            Fault::Lagging { .. } => Self::Lagging,
            Fault::Unstable { .. } => Self::Unstable,
            Fault::Slow(_) => Self::Slow,
            Fault::LinkCut => Self::LinkCut,
            Fault::OtherCluster | Fault::SameAs(_) => Self::Misconfigured,
        }
    }

    pub fn as_cause(self) -> Option<&'static str> {
        CAUSES.iter().find(|(topic, _)| *topic == self).map(|(_, name)| *name)
    }

    /// Returns the problem of this topic about `nodes`.
    fn key(self, nodes: &[usize]) -> Option<Key> {
        Some(match (self, nodes) {
            (Self::Network, _) => Key::Offline,
            (Self::Stopped, _) => Key::Stopped,
            (Self::Down | Self::Unreachable, &[node]) => Key::Absent(node),
            (Self::Slow, &[node]) => Key::Slow(node),
            (Self::FailingCalls, &[node]) => Key::FailingCalls(node),
            (Self::Lagging, &[node]) => Key::Lagging(node),
            (Self::Unstable, &[node]) => Key::Unstable(node),
            (Self::Misconfigured, &[node]) => Key::Misconfigured(node),
            (Self::LinkCut, &[one, other]) => Key::Link(one.min(other), one.max(other)),
            _ => return None,
        })
    }

    /// Creates an incident with a beginning that none of `all` has, because that identifies it.
    pub fn begin(self, all: &[Incident], at_ms: u64) -> Incident {
        let kind = match self {
            Self::Network | Self::Unwatched => IncidentKind::Network,
            Self::Stopped => IncidentKind::Stopped,
            Self::Slow => IncidentKind::Slow,
            _ => IncidentKind::NodeFailed,
        };
        let began_ms = (at_ms..u64::MAX).find(|ms| all.iter().all(|one| one.began_ms != *ms)).unwrap_or(at_ms);
        Incident { cause: self.as_cause().map(str::to_owned), ..Incident::new(kind, began_ms) }
    }
}

impl Incident {
    pub(crate) fn topic(&self) -> Topic {
        let by_cause = CAUSES.iter().find(|(_, name)| self.cause.as_deref() == Some(name));
        match (by_cause, self.kind) {
            (Some((topic, _)), _) => *topic,
            (None, IncidentKind::Network) => Topic::Network,
            (None, IncidentKind::Stopped) => Topic::Stopped,
            (None, IncidentKind::Slow) => Topic::Slow,
            (None, IncidentKind::NodeFailed | IncidentKind::Outage) => Topic::Down,
        }
    }

    /// Returns the value for `data-kind`, which is also the kind in exports.
    pub(crate) fn kind_name(&self) -> &'static str {
        self.topic().as_cause().unwrap_or(self.kind.as_str())
    }
}

/// One moment of a page.
pub(crate) struct Present<'a> {
    pub status: &'a Status,
    pub urls: &'a [Arc<str>],
    /// The entries of the journal since the last moment.
    pub entries: &'a [Entry],
    pub now: Timestamp,
    /// The time in milliseconds since 1970.
    pub now_ms: u64,
    /// Returns whether a drill only makes it seem so.
    pub is_simulated: &'a dyn Fn(&Problem) -> bool,
}

impl Present<'_> {
    fn ms(&self, at: Timestamp) -> u64 {
        self.now_ms.saturating_sub(self.now.since(at).as_millis() as u64)
    }

    fn position(&self, url: &str) -> Option<usize> {
        self.urls.iter().position(|known| **known == *url)
    }

    fn addresses(&self, nodes: Vec<usize>) -> Vec<String> {
        nodes.into_iter().filter_map(|node| Some(self.urls.get(node)?.to_string())).collect()
    }
}

/// What one page remembers between two moments.
#[derive(Debug, Default)]
pub(crate) struct Record {
    /// The problems that this page has seen last. It also sees their end.
    seen: BTreeMap<Key, Problem>,
    /// Requests move before the failure of their node is confirmed.
    uncounted: Vec<Entry>,
}

/// For how many seconds a request waits to be counted for an incident.
const COUNTED_WITHIN_S: u64 = 10;

impl Record {
    /// Updates `all`, which is sorted newest first. Returns the beginnings of the incidents that have changed.
    pub fn update(&mut self, all: &mut Vec<Incident>, present: &Present<'_>) -> Vec<u64> {
        let before: Vec<Incident> = all.iter().filter(|one| one.is_open()).cloned().collect();
        let mut recorded = BTreeSet::new();
        for incident in all.iter_mut().filter(|one| one.is_open()) {
            recorded.extend(self.review(incident, present));
        }

        let status = present.status;
        self.seen.retain(|key, _| status.sight == Sight::Clear && !status.rules_out(*key));
        for problem in
            status.problems.iter().filter(|problem| status.sight == Sight::Clear || problem.key == Key::Offline)
        {
            let is_unchecked = |node: &usize| status.nodes[*node].contact == Contact::Unchecked;
            if problem.key.nodes().iter().any(is_unchecked) {
                continue;
            }
            self.seen.insert(problem.key, *problem);
            if problem.is_confirmed && !recorded.contains(&problem.key) && !(present.is_simulated)(problem) {
                open(all, problem, present);
            }
        }

        self.uncounted.extend_from_slice(present.entries);
        self.uncounted
            .retain(|entry| !count(all, &entry.event) && present.now.since(entry.at).as_secs() < COUNTED_WITHIN_S);

        let has_changed = |one: &&Incident| {
            before.iter().find(|old| old.began_ms == one.began_ms).map_or(one.is_open(), |old| old != *one)
        };
        all.iter().filter(has_changed).map(|one| one.began_ms).collect()
    }

    /// Ends what is over of an open incident. Returns the problems for which it stays open.
    fn review(&self, incident: &mut Incident, present: &Present<'_>) -> Vec<Key> {
        let topic = incident.topic();
        let mut lasting = Vec::new();
        let mut last_end = (present.now_ms, None);
        let mut end_of = |urls: &[String]| {
            let key = topic.key(&urls.iter().filter_map(|url| present.position(url)).collect::<Vec<_>>());
            let Some(end) = self.end_of(key, topic, present) else {
                lasting.extend(key);
                return None;
            };
            last_end = end;
            Some(end.0)
        };

        if incident.periods.is_empty() {
            end_of(&incident.nodes);
        }
        for period in incident.periods.iter_mut().filter(|period| period.to_ms.is_none()) {
            period.to_ms = end_of(std::slice::from_ref(&period.node));
        }

        if lasting.is_empty() {
            incident.ended_ms = Some(last_end.0.max(incident.began_ms));
            incident.end = last_end.1;
        }
        lasting
    }

    /// Returns when and how a problem has ended; `None` while it may last.
    fn end_of(&self, key: Option<Key>, topic: Topic, present: &Present<'_>) -> Option<(u64, Option<IncidentEnd>)> {
        let Some(key) = key else { return Some((present.now_ms, Some(IncidentEnd::Removed))) };
        let status = present.status;
        if let Some(problem) = status.problem(key) {
            // The peers of a node that is being restarted reach it first, so the opposite change is no new incident.
            let has_died =
                topic == Topic::Unreachable && problem.is_confirmed && matches!(problem.fault, Fault::Down(_));
            return has_died.then_some((present.now_ms, None));
        }
        if !status.rules_out(key) {
            return None;
        }

        let Some(seen) = self.seen.get(&key) else { return Some((present.now_ms, Some(IncidentEnd::FoundWell))) };
        let has_recovered = key.nodes().iter().all(|node| status.nodes[*node].contact.answers());
        Some((present.ms(seen.clearing_since.unwrap_or(present.now)), has_recovered.then_some(IncidentEnd::Recovered)))
    }
}

fn open(all: &mut Vec<Incident>, problem: &Problem, present: &Present<'_>) {
    let topic = Topic::of(problem.fault);
    let nodes = match topic {
        // That is among the episodes.
        Topic::CutOff => return,
        Topic::Stopped => present.addresses(present.status.nodes_where(|node| node.contact == Contact::Lost)),
        _ => present.addresses(problem.key.nodes()),
    };
    let is_predecessor =
        |one: &&Incident| topic == Topic::Down && one.topic() == Topic::Unreachable && one.nodes == nodes;
    let from_ms =
        all.iter().filter(is_predecessor).filter_map(|one| one.ended_ms).fold(present.ms(problem.since), u64::max);
    let periods = match &nodes[..] {
        [node] if topic != Topic::Stopped => vec![AffectedPeriod { node: node.clone(), from_ms, to_ms: None }],
        _ => Vec::new(),
    };

    if topic == Topic::Down
        && all.iter().filter(|one| one.is_open()).count() >= MOST_OPEN
        && let Some(latest) =
            all.iter_mut().find(|one| one.is_open() && one.topic() == topic && !one.nodes.contains(&nodes[0]))
    {
        latest.nodes.extend(nodes);
        latest.periods.extend(periods);
        return;
    }

    let mut incident = Incident { nodes, periods, ..topic.begin(all, from_ms) };
    if let Fault::Down(reason) = problem.fault {
        incident.cause = reason.map(reason_word);
    }
    insert(all, incident);
}

pub(crate) fn insert(all: &mut Vec<Incident>, incident: Incident) {
    all.insert(all.partition_point(|known| known.began_ms > incident.began_ms), incident);
}

/// Counts a request that has moved or failed for an open incident. Returns whether the event is dealt with.
fn count(all: &mut [Incident], event: &JournalEvent) -> bool {
    let (from, waited) = match event {
        JournalEvent::RequestMoved { from, waited, .. } => (Some(from), waited),
        JournalEvent::CallFailed { waited, .. } => (None, waited),
        _ => return true,
    };
    let is_cause = |one: &&mut Incident| {
        one.is_open() && from.is_none_or(|from| one.periods.iter().any(|period| *period.node == **from))
    };
    let Some(incident) = all.iter_mut().find(is_cause) else { return false };

    if from.is_some() {
        incident.moved += 1;
    } else {
        incident.failed += 1;
    }
    incident.longest_ms = incident.longest_ms.max(Some(waited.as_millis() as u64));
    true
}
