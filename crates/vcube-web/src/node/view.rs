//! A node's view of the others, translated for the monitor.

use std::time::Duration;

use axum::http::Response;
use failover::Timestamp;
use monitor::{Member, Observation, PeerReport, PeerTest, Reply};
use serde_json::Value;

use super::id;
use crate::clock;

pub const PATH: &str = "/api/cluster/view";

pub struct View {
    answer: Option<Response<Value>>,
    asked: Timestamp,
    answered: Timestamp,
}

/// What a node says about one of its peers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PeerState {
    Correct,
    Suspect,
    Faulty,
}

impl View {
    pub fn new(answer: Option<Response<Value>>, asked: Timestamp) -> Self {
        Self { answer, asked, answered: clock::now() }
    }

    /// Stands in for the view of a node that has none. Its health check still shows how fast it is.
    pub fn of_check(has_passed: bool, asked: Timestamp) -> Self {
        Self::new(has_passed.then(Response::default), asked)
    }

    /// `ids` are those of the listed nodes, as far as they have told them.
    pub fn observation(&self, node: usize, ids: &[Option<&String>]) -> Observation {
        let reply = match &self.answer {
            None => Reply::Silent,
            Some(answer) if answer.status().is_server_error() => Reply::Failed,
            Some(answer) => self.report(answer.body(), ids).map_or(Reply::Unsupported, Reply::Report),
        };
        Observation::Asked { node, took: self.answered.since(self.asked), reply }
    }

    fn report(&self, body: &Value, ids: &[Option<&String>]) -> Option<PeerReport> {
        let peers = body["peers"].as_array()?;
        let by_id = |name: &Value| id(name).and_then(|name| ids.iter().position(|known| *known == Some(&name)));

        let strangers = peers.iter().filter(|peer| by_id(&peer["nodeId"]).is_none());
        let strangers: Vec<_> =
            strangers.map(|peer| (&peer["nodeId"], PeerState::of(peer) == Some(PeerState::Faulty))).collect();
        let nameless: Vec<usize> = (0..ids.len()).filter(|node| ids[*node].is_none()).collect();
        let identified = monitor::identify(&strangers, &nameless);
        let position = |name: &Value| by_id(name).or_else(|| Some(identified.iter().find(|(id, _)| *id == name)?.1));

        let test = |peer: &Value| {
            Some(PeerTest {
                peer: position(&peer["nodeId"])?,
                passed: PeerState::of(peer)?.is_up(),
                is_own: peer["heardFrom"].is_null() || peer["testedBy"] == body["nodeId"],
                at: self.answered.saturating_sub(Duration::from_millis(peer["ageMs"].as_u64()?)),
            })
        };
        let stranger = |peer: &Value| {
            Some(Member { id: id(&peer["nodeId"])?, is_up: PeerState::of(peer).and_then(PeerState::is_up) })
        };
        let strangers: Vec<Member> =
            peers.iter().filter(|peer| position(&peer["nodeId"]).is_none()).filter_map(stranger).collect();

        Some(PeerReport {
            term: body["term"].as_u64(),
            leader: position(&body["leaderId"]),
            quorum: body["quorum"].as_bool(),
            size: peers.len() + 1,
            unlisted: strangers.iter().filter(|member| member.is_up == Some(true)).count(),
            strangers,
            tests: peers.iter().filter_map(test).collect(),
        })
    }
}

impl PeerState {
    /// Returns `None` for a peer that has not been tested, or whose state has an unknown name.
    fn of(peer: &Value) -> Option<Self> {
        match peer["state"].as_str()? {
            "correct" => Some(Self::Correct),
            "suspect" => Some(Self::Suspect),
            "faulty" => Some(Self::Faulty),
            _ => None,
        }
    }

    /// Returns `None` while it is undecided.
    fn is_up(self) -> Option<bool> {
        match self {
            Self::Correct => Some(true),
            Self::Suspect => None,
            Self::Faulty => Some(false),
        }
    }
}
