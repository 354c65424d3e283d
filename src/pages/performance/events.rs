//! What happened to the cluster during a test: what its node reports, and the outages that this browser has recorded. Pure.
//! Times are in seconds since the load began.

use serde::{Deserialize, Serialize};
use status_record::{Incident, Kind};

use super::figures::Unit;
use crate::api_service::ApiService;
use crate::api_service::endpoints::performance::{Period, TestEvent, TestResults};
use crate::i18n::results::result;
use crate::operator::words::with_article;

/// A leader that is noticed this long after the end of a pause has still ended it.
const LEADER_NOTICED_WITHIN: f64 = 0.5;

/// An absence of this many seconds is a cause of a pause, however long the cluster then takes to recover.
const ALWAYS_A_CAUSE: f64 = 2.0;

/// A node was down, as this browser saw it.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub struct Outage {
    /// Its position in the list.
    pub node: usize,
    pub from: f64,
    pub to: f64,
}

/// Returns the outages within the `lasted` seconds from `began_ms`. `position` finds a node by its URL.
pub fn outages(
    incidents: &[Incident],
    began_ms: f64,
    lasted: f64,
    position: &dyn Fn(&str) -> Option<usize>,
) -> Vec<Outage> {
    let second = |ms: u64| (((ms as f64 - began_ms) / 100.0).round() / 10.0).clamp(0.0, lasted.max(0.0));
    let outage = |period: status_record::Period| {
        let (from, to) = (second(period.began), second(period.ended.unwrap_or(u64::MAX)));
        (from < to).then_some(Outage { node: position(&period.node)?, from, to })
    };
    let failures = incidents.iter().filter(|one| one.kind == Kind::Down);
    failures.flat_map(Incident::node_periods).filter_map(outage).collect()
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum What {
    Leader {
        node: usize,
        previous: usize,
    },
    Down(usize),
    /// The node that ran the test.
    Stall(usize),
}

/// A moment is an event that ends when it begins.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Event {
    pub what: What,
    pub from: f64,
    pub to: f64,
    /// Only this browser has noticed it.
    pub is_seen_here: bool,
}

impl What {
    pub fn words(self) -> String {
        let (text, name) = (result(), |node| with_article(&[node]));
        match self {
            Self::Leader { node, previous } => text.took_lead.fill([&name(node), &name(previous)]),
            Self::Down(node) => text.down.of(1).fill([&name(node)]),
            Self::Stall(node) => text.stood_still.fill([&name(node)]),
        }
    }
}

impl Event {
    /// Returns "node 2 was down (7.9 s)".
    pub fn with_length(&self) -> String {
        let words = self.what.words();
        if self.to > self.from { format!("{words} ({})", Unit::Seconds.written(self.to - self.from)) } else { words }
    }
}

/// Returns all events, the earliest first, with the nodes by their position in the list of `api`.
pub(crate) fn events_at(api: ApiService, results: &TestResults, outages: &[Outage]) -> Vec<Event> {
    events(results, outages, &|id| api.position_of_id(id).parse().ok().or_else(|| id.parse().ok()))
}

/// `position` finds a node by its id. An outage that the cluster has reported too is left out.
fn events(results: &TestResults, outages: &[Outage], position: &dyn Fn(&str) -> Option<usize>) -> Vec<Event> {
    let reported = |event: &TestEvent| {
        let node = position(event.node.as_deref()?)?;
        let what = match event.kind.as_str() {
            "leader" => What::Leader { node, previous: position(event.previous.as_deref()?)? },
            "stall" => What::Stall(node),
            "down" => What::Down(node),
            _ => return None,
        };
        Some(Event { what, from: event.at, to: event.until.unwrap_or(event.at), is_seen_here: false })
    };
    let mut all: Vec<Event> = results.bookings().iter().flat_map(|all| &all.events).filter_map(reported).collect();
    for &Outage { node, from, to } in outages {
        let is_it = |event: &Event| {
            [What::Down(node), What::Stall(node)].contains(&event.what) && event.from <= to && from <= event.to
        };
        if !all.iter().any(is_it) {
            all.push(Event { what: What::Down(node), from, to, is_seen_here: true });
        }
    }
    failover::sort::by(&mut all, |a, b| a.from.total_cmp(&b.from));
    all
}

/// Returns what was the matter during `pause`, for use within a sentence.
pub fn during(pause: Period, events: &[Event]) -> Option<String> {
    let (mut down, mut stall, mut lost_lead) = (Vec::new(), None, None);
    for event in events.iter().filter(|event| event.to >= pause.from) {
        match event.what {
            What::Leader { previous, .. } if event.from <= pause.to + LEADER_NOTICED_WITHIN => {
                lost_lead = lost_lead.or(Some(previous));
            }
            // A short absence does not explain a long pause.
            What::Down(node) | What::Stall(node)
                if event.to.min(pause.to) - event.from.max(pause.from) >= ALWAYS_A_CAUSE.min(pause.seconds() / 2.0) =>
            {
                down.push(node);
                stall = stall.or(Some(event.what).filter(|what| *what == What::Stall(node)));
            }
            _ => {}
        }
    }
    down.sort();
    down.dedup();
    let text = result();
    let were_down = (!down.is_empty()).then(|| text.down.of(down.len()).fill([&with_article(&down)]));
    if down.len() > 1 {
        // An election is the least of it.
        return were_down;
    }
    stall.map(What::words).or(lost_lead.map(|node| text.lost_lead.fill([&with_article(&[node])]))).or(were_down)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn an_outage_is_cut_to_the_time_of_the_test() {
        let period = |node: &str, began, ended| status_record::Period { node: node.to_owned(), began, ended };
        let periods = vec![period("0", 0, Some(9_000)), period("1", 0, Some(12_000)), period("2", 25_500, None)];
        let incident = |kind| Incident { periods: periods.clone(), ..Incident::new(kind, Vec::new(), 0) };
        let incidents = [incident(Kind::Down), incident(Kind::Slow)];
        let found = outages(&incidents, 10_000.0, 30.0, &|url| url.parse().ok());
        assert_eq!(found, [Outage { node: 1, from: 0.0, to: 2.0 }, Outage { node: 2, from: 15.5, to: 30.0 }]);
    }

    #[test]
    fn an_outage_that_both_the_cluster_and_this_browser_have_seen_is_one_event() {
        let bookings = serde_json::json!({ "requested": 0, "booked": 0, "refused": 0, "failed": 0, "unknown": 0,
                                           "events": [{ "kind": "down", "node": "2", "at": 3, "until": 9 }] });
        let results = TestResults::read(serde_json::json!({ "bookings": bookings })).unwrap();
        let outages = [1, 2].map(|node| Outage { node, from: 4.0, to: 10.0 });
        let found = events(&results, &outages, &|id| id.parse().ok());
        let found: Vec<_> = found.iter().map(|event| (event.what, event.is_seen_here)).collect();
        assert_eq!(found, [(What::Down(2), false), (What::Down(1), true)]);
    }

    /// Regression test: a majority that was frozen for 8 s of a pause of 18 s was not named.
    #[test]
    fn an_outage_is_named_however_long_the_recovery_from_it_has_taken() {
        let down = [1, 2].map(|node| Event { what: What::Down(node), from: 3.0, to: 11.0, is_seen_here: false });
        let said = speaking(Lang::En, || during(Period { from: 3.0, to: 21.0 }, &down));
        assert_eq!(said.map(|words| words.replace('\u{a0}', " ")).as_deref(), Some("nodes 1 and 2 were down"));
    }

    #[test]
    fn a_pause_is_named_after_the_gravest_event_within_it() {
        let event = |what, from, to| Event { what, from, to, is_seen_here: false };
        let said = |events: &[Event]| {
            speaking(Lang::En, || during(Period { from: 10.0, to: 11.0 }, events))
                .map(|words| words.replace('\u{a0}', " "))
        };
        let (election, down) =
            (event(What::Leader { node: 0, previous: 2 }, 11.1, 11.1), event(What::Down(2), 10.2, 30.0));
        let stall = event(What::Stall(1), 10.0, 11.0);
        assert_eq!(said(&[down, election]).as_deref(), Some("node 2 lost the lead"));
        assert_eq!(said(&[stall, down, election]).as_deref(), Some("nodes 1 and 2 were down"));
        assert_eq!(said(&[stall, election]).as_deref(), Some("node 1, which ran the test, stood still"));
        assert_eq!(said(&[Event { to: 10.2, ..stall }, down, election]).as_deref(), Some("node 2 lost the lead"));
        assert_eq!(said(&[event(What::Down(2), 2.0, 9.0), Event { from: 20.0, to: 20.0, ..election }]), None);
    }

    #[test]
    fn events_are_in_the_order_of_time_and_another_outage_of_the_same_node_is_one_of_its_own() {
        let reported = serde_json::json!([
            { "kind": "leader", "node": "1", "previous": "2", "at": 8 },
            { "kind": "stall", "node": "0", "at": 4, "until": 6 },
            { "kind": "newer", "node": "0", "at": 1 },
        ]);
        let bookings = serde_json::json!({ "requested": 0, "booked": 0, "refused": 0, "failed": 0, "unknown": 0,
                                       "events": reported });
        let results = TestResults::read(serde_json::json!({ "bookings": bookings })).unwrap();
        let outages = [(1.0, 2.0), (5.0, 7.0), (9.0, 10.0)].map(|(from, to)| Outage { node: 0, from, to });

        let found = events(&results, &outages, &|id| id.parse().ok());
        let expected = [
            (What::Down(0), 1.0, 2.0),
            (What::Stall(0), 4.0, 6.0),
            (What::Leader { node: 1, previous: 2 }, 8.0, 8.0),
            (What::Down(0), 9.0, 10.0),
        ];
        assert_eq!(found.iter().map(|event| (event.what, event.from, event.to)).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn an_election_before_a_pause_does_not_explain_it_and_a_node_that_was_down_twice_is_one_node() {
        let event = |what, from, to| Event { what, from, to, is_seen_here: false };
        let election = event(What::Leader { node: 0, previous: 1 }, 2.0, 2.0);
        let events = [election, event(What::Down(2), 3.0, 6.0), event(What::Down(2), 7.0, 10.0)];

        let said = speaking(Lang::En, || during(Period { from: 3.0, to: 10.0 }, &events));
        assert_eq!(said.as_deref(), Some("node\u{a0}2 was down"));
    }
}
