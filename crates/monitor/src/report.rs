//! Reads a node's answer to `/api/cluster/view`, for a page and for a gateway.
//!
//! Backends differ in their notation, so an id may be a number, and a number or a flag may be a text. A value that cannot be read
//! counts as missing.

use failover::{Duration, Timestamp};
use serde_json::Value;

use crate::policy::outdated_after;
use crate::{Listed, Member, Mention, Names, PeerReport, PeerTest};

/// The assumed time between two tests of a node that does not report it.
const USUAL_INTERVAL: Duration = Duration::from_secs(1);

/// A report, with the nodes named as its author names them.
#[derive(Clone, Debug)]
pub struct View {
    id: Option<String>,
    term: Option<u64>,
    leader: Option<String>,
    quorum: Option<bool>,
    interval: Duration,
    peers: Vec<Peer>,
}

#[derive(Clone, Debug)]
struct Peer {
    id: Option<String>,
    address: Option<String>,
    state: State,
    /// The author has made the test itself.
    is_own: bool,
    age: Option<Duration>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Correct,
    Suspect,
    Faulty,
    Unknown,
}

impl View {
    /// Returns `None` for a body that is no report, such as a page with which a server answers every path.
    pub fn parse(body: &Value) -> Option<Self> {
        let id = text(&body["nodeId"]);
        let peers = match &body["peers"] {
            Value::Array(peers) => peers.iter().map(|peer| Peer::parse(peer, id.as_deref())).collect(),
            Value::Null if id.is_some() => Vec::new(),
            _ => return None,
        };

        Some(Self {
            id,
            term: number(&body["term"]),
            leader: text(&body["leaderId"]),
            quorum: body["quorum"].as_bool().or_else(|| body["quorum"].as_str()?.parse().ok()),
            interval: number(&body["interval"]).map_or(USUAL_INTERVAL, Duration::from_millis),
            peers,
        })
    }

    /// Returns the report with positions among the `listed` nodes. It has arrived at the time `answered`.
    pub fn report(&self, listed: &[Listed<'_>], answered: Timestamp) -> PeerReport {
        let mentions: Vec<Mention<'_>> = self.peers.iter().map(Peer::mention).collect();
        let names = Names::new(listed, &mentions);
        let size = self.peers.len() + 1;
        let outdated_after = outdated_after(size, self.interval);

        let mut tests = Vec::new();
        let mut strangers = Vec::new();
        for peer in &self.peers {
            match names.position(peer.id.as_deref(), peer.address.as_deref()) {
                Some(position) => tests.extend(peer.test(position, answered, outdated_after)),
                None => strangers.extend(peer.id.clone().map(|id| Member { id, is_up: peer.state.is_up() })),
            }
        }

        let leader = names.position(self.leader.as_deref(), None);
        PeerReport { term: self.term, leader, quorum: self.quorum, size, strangers, tests }
    }

    /// Returns the id of its author.
    pub fn id(&self) -> Option<&str> {
        self.id.as_deref()
    }
}

impl Peer {
    fn parse(peer: &Value, author: Option<&str>) -> Self {
        let state = match peer["state"].as_str() {
            Some("correct") => State::Correct,
            Some("suspect") => State::Suspect,
            Some("faulty") => State::Faulty,
            _ => State::Unknown,
        };
        // A node that tests a peer itself may have heard of it more recently from another.
        let is_tested_by_author = author.is_some() && text(&peer["testedBy"]).as_deref() == author;

        Self {
            id: text(&peer["nodeId"]),
            address: text(&peer["url"]),
            state,
            is_own: text(&peer["heardFrom"]).is_none() || is_tested_by_author,
            age: number(&peer["ageMs"]).map(Duration::from_millis),
        }
    }

    fn mention(&self) -> Mention<'_> {
        Mention { id: self.id.as_deref(), address: self.address.as_deref(), is_missed: self.state == State::Faulty }
    }

    fn test(&self, peer: usize, answered: Timestamp, outdated_after: Duration) -> Option<PeerTest> {
        let age = self.age.filter(|_| self.state != State::Unknown)?;
        let is_outdated = self.state == State::Correct && age > outdated_after;
        let passed = self.state.is_up().filter(|_| !is_outdated);
        Some(PeerTest { peer, passed, is_own: self.is_own, at: answered.saturating_sub(age) })
    }
}

impl State {
    const fn is_up(self) -> Option<bool> {
        match self {
            Self::Correct => Some(true),
            Self::Faulty => Some(false),
            Self::Suspect | Self::Unknown => None,
        }
    }
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned).or_else(|| value.as_number().map(ToString::to_string))
}

fn number(value: &Value) -> Option<u64> {
    let rounded = || value.as_f64().filter(|number| *number >= 0.0).map(|number| number.round() as u64);
    value.as_u64().or_else(rounded).or_else(|| value.as_str()?.parse().ok())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Reads the report of node `a` in a list of `a`, `b`, and a third node that has never answered.
    fn read(body: &Value) -> Option<PeerReport> {
        let silent = Listed { address: Some("http://c".into()), is_nameless: true, ..Listed::default() };
        let listed =
            [Listed { id: Some("a"), ..Listed::default() }, Listed { id: Some("7"), ..Listed::default() }, silent];
        Some(View::parse(body)?.report(&listed, Timestamp::from_millis(60_000)))
    }

    fn tests(peers: Value) -> Vec<(usize, Option<bool>, bool)> {
        let report = read(&json!({ "nodeId": "a", "peers": peers })).unwrap();
        report.tests.iter().map(|test| (test.peer, test.passed, test.is_own)).collect()
    }

    #[test]
    fn numbers_and_ids_are_read_in_any_notation() {
        let peers = json!([{ "nodeId": 7, "state": "correct", "ageMs": 250.4 }]);
        let report = read(&json!({ "term": "4", "leaderId": 7, "quorum": "true", "peers": peers })).unwrap();
        assert_eq!((report.term, report.leader, report.quorum), (Some(4), Some(1), Some(true)));
        assert_eq!(report.tests[0].at, Timestamp::from_millis(59_750));
    }

    #[test]
    fn a_body_without_peers_or_an_id_is_no_report() {
        for body in [json!(null), json!("<html>"), json!({ "status": "UP" }), json!({ "peers": 3 })] {
            assert!(read(&body).is_none(), "{body}");
        }
    }

    #[test]
    fn a_peer_is_found_by_its_address_or_as_the_one_that_is_left_over() {
        assert_eq!(tests(json!([{ "url": "http://c/", "state": "faulty", "ageMs": 0 }])), [(2, Some(false), true)]);
        assert_eq!(tests(json!([{ "nodeId": "c", "state": "faulty", "ageMs": 0 }])), [(2, Some(false), true)]);
    }

    #[test]
    fn an_old_success_no_longer_counts_and_hearsay_is_marked() {
        let peer = |age_ms: u64, tested_by: &str| {
            tests(
                json!([{ "nodeId": 7, "state": "correct", "ageMs": age_ms, "heardFrom": "c", "testedBy": tested_by }]),
            )
        };
        assert_eq!(peer(6_000, "a"), [(1, None, true)]);
        assert_eq!(peer(300, "c"), [(1, Some(true), false)]);
    }
}
