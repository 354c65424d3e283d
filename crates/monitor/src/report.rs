//! Reads a node's answer to `/api/cluster/view`, for a page and for a gateway.
//!
//! Backends differ in their notation, so an id may be a number, and a number or a flag may be a text. A value that cannot be read
//! counts as missing.

use failover::{Duration, Timestamp};
use serde_json::Value;

use crate::policy::{USUAL_TEST_INTERVAL, outdated_after};
use crate::{Listed, Member, Mention, Names, PeerReport, PeerTest};

/// A report, with the nodes named as its author names them.
#[derive(Clone, Debug)]
pub struct View {
    pub id: Option<String>,
    pub term: Option<u64>,
    pub leader: Option<String>,
    pub quorum: Option<bool>,
    /// For how long its author has not heard from the leader.
    pub leader_age_ms: Option<u64>,
    /// For how long the process of its author has run.
    pub uptime_ms: Option<u64>,
    /// Whether its author passes writes on while it follows.
    pub forwards_writes: Option<bool>,
    /// The time between two tests.
    pub interval_ms: Option<u64>,
    pub peers: Vec<Peer>,
    /// The peers that the author tests itself.
    pub tests: Vec<String>,
    /// The sender and the receiver of each transmission of the author's last message.
    pub broadcast: Vec<(String, String)>,
}

/// What a report says about one peer.
#[derive(Clone, Debug)]
pub struct Peer {
    pub id: Option<String>,
    pub address: Option<String>,
    pub state: Option<String>,
    /// A time in the backend's notation. Only a page knows the zone in which to read it.
    pub since: Value,
    pub tested_by: Option<String>,
    pub heard_from: Option<String>,
    pub age_ms: Option<u64>,
    pub round_trip_ms: Option<f64>,
    pub clock_offset_ms: Option<f64>,
}

/// Returns whether the `author` of a report has tested a peer itself. It may have heard of it more recently from another node.
pub fn is_own_test(author: Option<&str>, tested_by: Option<&str>, heard_from: Option<&str>) -> bool {
    heard_from.is_none() || (author.is_some() && tested_by == author)
}

impl View {
    /// Returns `None` for a body that is no report, such as a page with which a server answers every path.
    pub fn parse(body: &Value) -> Option<Self> {
        let id = text(&body["nodeId"]);
        let peers = match &body["peers"] {
            Value::Array(peers) => peers.iter().map(Peer::parse).collect(),
            Value::Null if id.is_some() => Vec::new(),
            _ => return None,
        };

        Some(Self {
            id,
            term: number(&body["term"]),
            leader: text(&body["leaderId"]),
            quorum: flag(&body["quorum"]),
            leader_age_ms: number(&body["leaderAgeMs"]),
            uptime_ms: number(&body["uptimeMs"]),
            forwards_writes: flag(&body["forwardsWrites"]),
            interval_ms: number(&body["interval"]),
            peers,
            tests: items(&body["tests"]).filter_map(text).collect(),
            broadcast: items(&body["broadcast"]["tree"]).filter_map(|hop| text(&hop[0]).zip(text(&hop[1]))).collect(),
        })
    }

    /// Returns the report with positions among the `listed` nodes. Its tests are dated from the time at which it was `asked` for,
    /// because one that arrives late must not show that a node was reached after its death.
    pub fn report(&self, listed: &[Listed<'_>], asked: Timestamp) -> PeerReport {
        let followed = self.leader.as_deref().filter(|_| self.quorum == Some(true));
        let mentions: Vec<Mention<'_>> = self.peers.iter().map(|peer| peer.mention(followed)).collect();
        let names = Names::new(listed, &mentions);
        let size = self.peers.len() + 1;
        let outdated_after = outdated_after(size, self.interval_ms.map_or(USUAL_TEST_INTERVAL, Duration::from_millis));

        let mut tests = Vec::new();
        let mut strangers = Vec::new();
        for peer in &self.peers {
            match names.position(peer.id.as_deref(), peer.address.as_deref()) {
                Some(position) => tests.extend(peer.test(position, self.id(), asked, outdated_after)),
                None => strangers.extend(peer.id.clone().map(|id| Member { id, is_up: peer.is_up() })),
            }
        }

        let leader = names.position(self.leader.as_deref(), None);
        let is_missed_leader =
            |member: &Member| self.leader.as_ref() == Some(&member.id) && member.is_up == Some(false);
        let misses_unlisted_leader = strangers.iter().any(is_missed_leader);
        let author = names.position(self.id(), None);
        let measurements_ms = self.precise_measurements();
        PeerReport {
            author,
            term: self.term,
            leader,
            misses_unlisted_leader,
            quorum: self.quorum,
            leader_age: self.leader_age_ms.map(Duration::from_millis),
            uptime: self.uptime_ms.map(Duration::from_millis),
            forwards_writes: self.forwards_writes,
            size,
            strangers,
            tests,
            measurements_ms,
        }
    }

    /// Ages alone repeat if a node is asked as often as it tests, and round trips alone if it is asked more often.
    fn precise_measurements(&self) -> Vec<f64> {
        let of_peer = |peer: &Peer| Some([peer.age_ms.filter(|age| *age > 0)? as f64, peer.round_trip_ms?]);
        let all: Vec<f64> = self.peers.iter().filter_map(of_peer).flatten().collect();
        if all.iter().any(|ms| ms.fract() > 0.0) { all } else { Vec::new() }
    }

    /// Returns the id of its author.
    pub fn id(&self) -> Option<&str> {
        self.id.as_deref()
    }
}

impl Peer {
    fn parse(peer: &Value) -> Self {
        Self {
            id: text(&peer["nodeId"]),
            address: text(&peer["url"]),
            state: text(&peer["state"]),
            since: peer["since"].clone(),
            tested_by: text(&peer["testedBy"]),
            heard_from: text(&peer["heardFrom"]),
            age_ms: number(&peer["ageMs"]),
            round_trip_ms: decimal(&peer["roundTripMs"]),
            clock_offset_ms: decimal(&peer["clockOffsetMs"]),
        }
    }

    fn is_up(&self) -> Option<bool> {
        match self.state.as_deref()? {
            "correct" => Some(true),
            "faulty" => Some(false),
            _ => None,
        }
    }

    fn mention(&self, followed: Option<&str>) -> Mention<'_> {
        Mention {
            id: self.id.as_deref(),
            address: self.address.as_deref(),
            is_missed: self.is_up() == Some(false),
            is_followed: followed.is_some() && self.id.as_deref() == followed,
        }
    }

    fn test(&self, peer: usize, author: Option<&str>, asked: Timestamp, outdated_after: Duration) -> Option<PeerTest> {
        let is_tested = self.is_up().is_some() || self.state.as_deref() == Some("suspect");
        let age = Duration::from_millis(self.age_ms.filter(|_| is_tested)?);
        let passed = self.is_up().filter(|is_up| !is_up || age <= outdated_after);

        let is_own = is_own_test(author, self.tested_by.as_deref(), self.heard_from.as_deref());
        Some(PeerTest { peer, passed, is_own, at: asked.saturating_sub(age) })
    }
}

fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn flag(value: &Value) -> Option<bool> {
    value.as_bool().or_else(|| value.as_str()?.parse().ok())
}

fn decimal(value: &Value) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.parse().ok()).filter(|number| number.is_finite())
}

/// Reads a text, such as an id, which a backend may give as a number.
pub fn text(value: &Value) -> Option<String> {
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
    fn whether_a_node_forwards_writes_is_known_only_if_it_says_so() {
        let forwards = |said: Value| read(&json!({ "peers": [], "forwardsWrites": said })).unwrap().forwards_writes;
        assert_eq!(
            [json!(true), json!("true"), json!(false), json!(null)].map(forwards),
            [Some(true), Some(true), Some(false), None]
        );
    }

    #[test]
    fn only_an_age_together_with_a_precise_round_trip_can_show_a_copy() {
        assert_eq!(read(&json!({ "peers": [{ "roundTripMs": 1.5 }] })).unwrap().measurements_ms, [0.0; 0]);

        let measured = |round_trip: f64| {
            read(&json!({ "peers": [{ "ageMs": 250, "roundTripMs": round_trip }] })).unwrap().measurements_ms
        };
        assert_eq!((measured(1.5), measured(2.0)), (vec![250.0, 1.5], vec![]));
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
