//! An incident is the interval of a problem. This module is pure: it brings a list of incidents up to date with a status.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use monitor::{Contact, Fault, Key, Problem, Sight, Status};

use super::log::{AffectedPeriod, Incident, IncidentEnd};
use super::positions_by_url;
use super::topic::Topic;
use crate::api_service::export::reason_word;
use crate::api_service::failover::{Entry, JournalEvent, Timestamp};

/// With this many open incidents, further nodes that go down join the latest one. A thousand may fail at once.
const MOST_OPEN: usize = 16;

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
        if !before.is_empty() {
            let positions = positions_by_url(present.urls);
            for incident in all.iter_mut().filter(|one| one.is_open()) {
                recorded.extend(self.review(incident, &positions, present));
            }
        }

        let status = present.status;
        let is_out_of_sight = |key| matches!(key, Key::Link(..)) && status.problem(key).is_none();
        self.seen.retain(|key, _| status.sight == Sight::Clear && !status.rules_out(*key) && !is_out_of_sight(*key));
        for problem in
            status.problems.iter().filter(|problem| status.sight == Sight::Clear || problem.key == Key::Offline)
        {
            let is_unchecked = |node: &usize| status.nodes[*node].contact == Contact::Unchecked;
            if problem.key.nodes().iter().any(is_unchecked) || (problem.key == Key::Stopped && !status.is_checked()) {
                continue;
            }
            // One that is carried over a gap, and is clearing at once, has ended unseen.
            if problem.clearing_since.is_none() || self.seen.contains_key(&problem.key) {
                self.seen.insert(problem.key, *problem);
            }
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

    /// Forgets the problems that were seen, because the nodes have other positions now.
    pub fn forget_positions(&mut self) {
        self.seen.clear();
    }

    /// Ends what is over of an open incident. Returns the problems for which it stays open.
    fn review(&self, incident: &mut Incident, positions: &BTreeMap<&str, usize>, present: &Present<'_>) -> Vec<Key> {
        let topic = incident.topic();
        let mut lasting = Vec::new();
        let mut last_end = (present.now_ms, None);
        let mut end_of = |urls: &[String]| {
            let key =
                topic.key(&urls.iter().filter_map(|url| positions.get(url.as_str()).copied()).collect::<Vec<_>>());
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
            let has_changed = problem.is_confirmed && Topic::of(problem.recorded_as) != topic;
            return has_changed.then_some((present.ms(problem.since), None));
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
    let topic = Topic::of(problem.recorded_as);
    let nodes = match topic {
        // That is among the episodes.
        Topic::CutOff => return,
        Topic::Stopped => present.addresses(present.status.nodes_where(|node| node.contact == Contact::Lost)),
        _ => present.addresses(problem.key.nodes()),
    };
    let from_ms = present.ms(problem.since);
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
    if let Fault::Down(reason) = problem.recorded_as {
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

#[cfg(test)]
mod tests {
    use failover::{Duration, FailureReason, HealthReport};
    use monitor::{Monitor, NodeFacts, Observation};

    use super::*;

    /// Returns the incidents of a single node. Each letter is a second: `u`p, `d`own, or `h`idden page.
    fn recorded(story: &str) -> Vec<(Topic, u64, Option<IncidentEnd>)> {
        let mut now = Timestamp::ZERO;
        let mut monitor = Monitor::new(1, now);
        let (mut facts, mut record, mut all) = (NodeFacts::default(), Record::default(), Vec::new());
        for letter in story.chars() {
            now = now + Duration::from_secs(1);
            let sight = Observation::Sight(if letter == 'h' { Sight::Paused } else { Sight::Clear });
            let health = HealthReport::default();
            facts.record_check(if letter == 'u' { Ok(&health) } else { Err(FailureReason::Network) }, now, now);
            for observation in [sight, Observation::Node(0, facts)] {
                monitor.handle([observation], now);
                let (status, urls, now_ms) = (monitor.status(), &["a".into()], now.as_millis());
                record.update(&mut all, &Present { status, urls, entries: &[], now, now_ms, is_simulated: &|_| false });
            }
        }
        all.iter().map(|one| (one.topic(), one.began_ms / 1_000, one.end)).collect()
    }

    #[test]
    fn an_incident_begins_with_the_first_failed_check_and_has_recovered_only_if_that_was_seen() {
        for (story, end) in [("uuuddddddduuuu", IncidentEnd::Recovered), ("uuudddddddhhuuuu", IncidentEnd::FoundWell)] {
            assert_eq!(recorded(story), [(Topic::Down, 4, Some(end)), (Topic::Stopped, 4, Some(end))], "{story}");
        }
        assert_eq!(recorded("uuuduuu"), []);
    }
}
