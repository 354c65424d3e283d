//! The one list behind pages and exports: the history of the gateways, and what only this browser has seen. This module is pure.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::ops::Range;

use serde_json::{Value, json};
use status_record::{Event, History, OPEN, Spans};

use super::episodes::{Episode, Episodes, Subject};
use super::log::{AffectedPeriod, Incident, IncidentEnd};
use super::topic::Topic;

/// A browser and a gateway may date the same thing this far apart.
const TOLERANCE_MS: u64 = 3_000;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Listed {
    pub incident: Incident,
    pub topic: Topic,
    pub impact: Impact,
    /// The booking attempts that failed meanwhile; `None` unless gateways have recorded it.
    pub failed_attempts: Option<u32>,
    /// The administrator who began a maintenance, and why.
    pub by: Option<String>,
    pub reason: Option<String>,
    /// The beginning under which this browser has stored it.
    pub stored_as: Option<u64>,
}

/// What is known about bookings meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Impact {
    /// It is too early to say, or a stop has an entry of its own.
    Unsaid,
    PartlyWatched,
    NoStopSeen,
    /// A gateway has seen a booking succeed, and no stop.
    Continued,
}

/// Identifies an entry while it changes.
pub(crate) type Key = (u64, Topic, Vec<String>);

impl Listed {
    pub fn new(incident: Incident) -> Self {
        let topic = incident.topic();
        Self { incident, topic, impact: Impact::Unsaid, failed_attempts: None, by: None, reason: None, stored_as: None }
    }

    fn of_episode(episode: &Episode) -> Self {
        let topic = match episode.subject {
            Subject::Maintenance(_) => Topic::Maintenance,
            Subject::Gateway(_) => Topic::Gateway,
            Subject::CutOff(_) => Topic::CutOff,
        };
        let nodes = vec![episode.subject.address().to_owned()];
        let incident = interval(topic, nodes, episode.began_ms, episode.ended_ms, episode.is_found_ended);
        Self { by: episode.by.clone(), reason: episode.reason.clone(), ..Self::new(incident) }
    }

    fn of_event(Event { entry, is_end_unseen, .. }: &Event, urls: &[String]) -> Option<Self> {
        let nodes = entry.nodes.iter().filter_map(|node| urls.get(*node)).chain(&entry.gateway).cloned().collect();
        let mut incident = interval(Topic::of_kind(entry.kind)?, nodes, entry.began, entry.ended, *is_end_unseen);
        incident.cause = incident.cause.or(entry.cause.clone());
        let impact = if entry.booked { Impact::Continued } else { Impact::Unsaid };
        Some(Self { impact, failed_attempts: Some(entry.failed), ..Self::new(incident) })
    }

    pub fn key(&self) -> Key {
        // Further nodes may join.
        let telling = match self.topic {
            Topic::Stopped => 0,
            Topic::LinkCut => 2,
            _ => 1,
        };
        (self.key_ms(), self.topic, self.incident.nodes.iter().take(telling).cloned().collect())
    }

    pub fn has_key(&self, key: &Key) -> bool {
        self.key_ms() == key.0 && self.key() == *key
    }

    fn key_ms(&self) -> u64 {
        self.stored_as.unwrap_or(self.incident.began_ms)
    }

    pub fn span(&self) -> Range<u64> {
        self.incident.began_ms..self.incident.ended_ms.unwrap_or(OPEN)
    }

    /// Returns the failed attempts of a stop of bookings. Those of its nodes are the same ones, and others were repeated.
    pub fn lost_attempts(&self) -> Option<u32> {
        self.failed_attempts.filter(|_| self.topic.is_of_bookings())
    }

    pub fn is_shared(&self) -> bool {
        self.failed_attempts.is_some()
    }

    /// `urls` are the nodes of the gateways. Their entries do not name one that has left the list.
    fn is_same_as(&self, own: &Self, urls: &[String]) -> bool {
        let (one, other) = (self.span(), own.span());
        let is_former = |node: &String| self.incident.nodes.is_empty() && !urls.contains(node);
        let has_its_nodes =
            || own.incident.nodes.iter().all(|node| self.incident.nodes.contains(node) || is_former(node));
        self.topic == own.topic
            && one.start.saturating_sub(TOLERANCE_MS) <= other.end
            && other.start.saturating_sub(TOLERANCE_MS) <= one.end
            && (self.topic == Topic::Stopped || has_its_nodes())
            && (self.incident.note.is_empty() || own.incident.note.is_empty())
    }

    /// Adds what only this browser knows.
    fn absorb(&mut self, own: Self) {
        if self.incident.nodes.is_empty() && self.topic != Topic::Stopped {
            self.incident.nodes = own.incident.nodes;
        }
        if self.incident.note.is_empty() {
            self.incident.note = own.incident.note;
            self.stored_as = own.stored_as;
        }
        self.incident.moved += own.incident.moved;
        self.incident.failed += own.incident.failed;
        self.incident.longest_ms = self.incident.longest_ms.max(own.incident.longest_ms);
        self.by = own.by.or(self.by.take());
        self.reason = own.reason.or(self.reason.take());
    }

    /// Returns whether an entry of this browser stays in the list although the gateways have no such event.
    fn stands_alone(&self, history: &History, urls: &[String]) -> bool {
        match self.topic {
            _ if self.incident.is_open() || !self.incident.note.is_empty() => true,
            Topic::Network | Topic::Gateway | Topic::Unreachable | Topic::Slow => true,
            Topic::Misconfigured | Topic::FailingCalls | Topic::Maintenance => true,
            Topic::Unwatched => history.watched.iter().next().is_none_or(|first| self.span().end < first.start),
            _ => !history.watched.covers(self.span()) || self.incident.nodes.iter().any(|node| !urls.contains(node)),
        }
    }

    pub fn shift(&mut self, by_ms: i64) {
        let Incident { began_ms, ended_ms, periods, .. } = &mut self.incident;
        let of_periods = periods.iter_mut().flat_map(|period| period.to_ms.iter_mut().chain([&mut period.from_ms]));
        for time in of_periods.chain(ended_ms).chain([began_ms]) {
            *time = time.saturating_add_signed(by_ms);
        }
    }

    fn to_json(&self) -> Value {
        let mut fields = json!(self.incident);
        fields["kind"] = self.incident.kind_name().into();
        if self.topic.is_episode() {
            fields["by"] = self.by.clone().into();
        }
        if let Some(reason) = &self.reason {
            fields["reason"] = reason.as_str().into();
        }
        if let Some(attempts) = self.lost_attempts() {
            fields["booking_attempts_failed"] = attempts.into();
        }
        fields
    }
}

fn interval(topic: Topic, nodes: Vec<String>, from_ms: u64, to_ms: Option<u64>, is_end_unseen: bool) -> Incident {
    let is_of_node = !matches!(topic, Topic::Stopped | Topic::Gateway | Topic::LinkCut);
    let periods = nodes.iter().filter(|_| is_of_node).map(|node| AffectedPeriod { node: node.clone(), from_ms, to_ms });
    let end = is_end_unseen.then_some(IncidentEnd::FoundWell);
    Incident { periods: periods.collect(), nodes, ended_ms: to_ms, end, ..topic.begin(&[], from_ms) }
}

/// Returns all entries, newest first. `urls` are the nodes in the order of the gateways.
pub(crate) fn combine(
    incidents: &[Incident],
    episodes: &Episodes,
    history: Option<&History>,
    urls: &[String],
) -> Vec<Listed> {
    let stored = incidents.iter().map(|one| Listed { stored_as: Some(one.began_ms), ..Listed::new(one.clone()) });
    let own = stored.chain(episodes.all().iter().map(Listed::of_episode)).collect();
    let mut all = match history {
        Some(history) => with_history(own, history, urls),
        None => own,
    };

    judge_impact(&mut all);
    failover::sort::by_key(&mut all, |listed| Reverse(listed.incident.began_ms));
    all
}

fn with_history(own: Vec<Listed>, history: &History, urls: &[String]) -> Vec<Listed> {
    let mut all: Vec<Listed> = history.events.iter().filter_map(|event| Listed::of_event(event, urls)).collect();
    let record_began = history.watched.iter().next().map(|first| first.start);
    for mut own in own {
        own.shift(history.ahead_ms);
        let began_ms = own.incident.began_ms;
        let same = all.iter_mut().filter(|one| one.is_shared() && one.is_same_as(&own, urls));
        if let Some(shared) = same.min_by_key(|one| one.incident.began_ms.abs_diff(began_ms)) {
            if Some(shared.incident.began_ms) == record_began {
                shared.incident.began_ms = shared.incident.began_ms.min(began_ms);
            }
            shared.absorb(own);
        } else if own.stands_alone(history, urls) {
            all.push(own);
        }
    }

    all.extend(
        history.gaps().map(|gap| Listed::new(interval(Topic::Unwatched, Vec::new(), gap.start, Some(gap.end), false))),
    );
    all
}

fn judge_impact(all: &mut [Listed]) {
    let times = |topics: &[Topic]| -> Spans {
        all.iter().filter(|one| topics.contains(&one.topic)).map(Listed::span).collect()
    };
    let stops = times(&[Topic::Stopped, Topic::FailingBookings]);
    let unwatched = times(&[Topic::Unwatched]);
    let offline = times(&[Topic::Network]);

    for one in all {
        // The end of a cut may be hidden behind a dead node while everything else is watched.
        let has_ended_in_gap = one.incident.end == Some(IncidentEnd::FoundWell) && one.topic != Topic::LinkCut;
        let has_gap =
            has_ended_in_gap || unwatched.overlaps(one.span()) || (!one.is_shared() && offline.overlaps(one.span()));
        one.impact = match one.topic {
            Topic::Network | Topic::Unwatched => Impact::Unsaid,
            _ if has_gap => Impact::PartlyWatched,
            _ if one.incident.is_open() || stops.overlaps(one.span()) => Impact::Unsaid,
            _ if one.impact == Impact::Continued => Impact::Continued,
            _ => Impact::NoStopSeen,
        };
    }
}

pub(crate) fn to_json(all: &[Listed]) -> String {
    serde_json::to_string_pretty(&all.iter().map(Listed::to_json).collect::<Value>()).unwrap_or_default()
}
