//! Test fixtures: nodes and their reports.

#![cfg(test)]

use std::collections::BTreeMap;
use std::sync::Arc;

use monitor::{Monitor, NodeFacts, Observation, Reply, Status, View};
use serde_json::{Value, json};

use super::{NodeReport, ObservedNode, OpinionMatrix, ReportStatus};
use crate::api_service::endpoints::cluster::{Broadcast, ClusterView, PeerView};
use crate::api_service::failover::{Duration, FailureReason, HealthReport, NodeState, Timestamp};

/// A cluster in which every node has answered since the page was loaded a minute ago, most recently a moment ago.
pub struct Scene {
    pub observed: Vec<ObservedNode>,
    pub reports: BTreeMap<Arc<str>, NodeReport>,
    now: Timestamp,
}

const NOW: Timestamp = Timestamp::from_millis(60_000);

fn url(node: usize) -> Arc<str> {
    format!("http://node-{node}").into()
}

fn peer(node: usize) -> PeerView {
    PeerView {
        node_id: Some(node.to_string()),
        url: Some(format!("{}/", url(node))),
        state: Some("correct".into()),
        age_ms: Some(300),
        round_trip_ms: Some(1.5),
        clock_offset_ms: Some(0.4),
        ..PeerView::default()
    }
}

fn as_json(view: &ClusterView) -> Value {
    let peer = |peer: &PeerView| json!({ "nodeId": peer.node_id, "state": peer.state, "ageMs": peer.age_ms });
    let peers: Value = view.peers.iter().map(peer).collect();
    json!({ "nodeId": view.node_id, "term": view.term, "leaderId": view.leader_id, "quorum": view.quorum, "peers": peers })
}

impl Scene {
    /// Creates a cluster in which every node successfully tests every other. Node 0 is the leader.
    pub fn new(nodes: usize) -> Self {
        let mut scene = Self { observed: (0..nodes).map(Self::observed).collect(), reports: BTreeMap::new(), now: NOW };
        for node in 0..nodes {
            let others = || (0..nodes).filter(move |other| *other != node);
            let view = ClusterView {
                node_id: Some(node.to_string()),
                term: Some(1),
                leader_id: Some("0".into()),
                quorum: Some(true),
                peers: others().map(peer).collect(),
                tests: others().map(|other| other.to_string()).collect(),
                interval: Some(1_000),
                broadcast: Broadcast::default(),
            };
            scene.tells_at(node, view.clone(), Timestamp::from_millis(1_000));
            scene.tells(node, view);
        }
        scene
    }

    fn observed(index: usize) -> ObservedNode {
        ObservedNode {
            index,
            url: url(index),
            state: NodeState::Healthy,
            since: Timestamp::ZERO,
            last_seen: Some(Timestamp::from_millis(50_000)),
            last_checked: Some(Timestamp::from_millis(50_000)),
            id: Some(index.to_string()),
            foreign: false,
            same_as: None,
        }
    }

    pub fn matrix(&self) -> OpinionMatrix {
        OpinionMatrix::of(&self.observed, &self.reports, self.now)
    }

    /// Returns what the monitor concludes when the scene has lasted for a while. Each node has this many `entries` in its log.
    pub fn status(&self, entries: impl Fn(usize) -> u64) -> Status {
        let mut monitor = Monitor::new(self.observed.len(), Timestamp::ZERO);
        let listed: Vec<_> = self.observed.iter().map(|node| node.listed(self.reports.get(&node.url))).collect();
        for now in (1..20).map(|second| Timestamp::from_millis(second * 1_000)) {
            for node in &self.observed {
                let view = self.reports.get(&node.url).and_then(NodeReport::view).filter(|_| !node.state.is_down());
                let health = HealthReport { commit_index: Some(entries(node.index)), ..HealthReport::default() };
                let mut facts = NodeFacts::default();
                facts.record_check(view.map(|_| &health).ok_or(FailureReason::Network), now, now);

                let report = view.and_then(|view| View::parse(&as_json(view))).map(|view| view.report(&listed, now));
                let reply = report.map_or(Reply::Silent, Reply::Report);
                let asked = Observation::Asked { node: node.index, took: Duration::ZERO, reply };
                monitor.handle([Observation::Node(node.index, facts), asked], now);
            }
        }
        monitor.status().clone()
    }

    fn tells_at(&mut self, node: usize, view: ClusterView, at: Timestamp) {
        self.reports.entry(url(node)).or_default().record(view, at.saturating_sub(Duration::from_millis(4)), at);
    }

    pub fn tells(&mut self, node: usize, view: ClusterView) {
        self.tells_at(node, view, self.now);
    }

    /// Makes every node report a cluster without `node`.
    pub fn is_unknown_to_all(&mut self, node: usize) {
        for from in 0..self.observed.len() {
            self.change(from, |view| view.peers.retain(|peer| peer.node_id != Some(node.to_string())));
        }
    }

    fn change(&mut self, node: usize, change: impl FnOnce(&mut ClusterView)) {
        let mut view = self.reports.get(&url(node)).and_then(NodeReport::view).cloned().unwrap_or_default();
        change(&mut view);
        self.tells(node, view);
    }

    pub fn says(&mut self, from: usize, to: usize, state: &str, heard_from: Option<usize>) {
        self.says_of_old(from, to, state, heard_from, 300);
    }

    pub fn says_of_old(&mut self, from: usize, to: usize, state: &str, heard_from: Option<usize>, age_ms: u64) {
        self.change_opinion(from, to, |peer| {
            peer.state = Some(state.into());
            peer.heard_from = heard_from.map(|from| from.to_string());
            peer.age_ms = Some(age_ms);
        });
    }

    fn change_opinion(&mut self, from: usize, to: usize, change: impl Fn(&mut PeerView)) {
        self.change(from, |view| {
            view.peers.iter_mut().filter(|peer| peer.node_id == Some(to.to_string())).for_each(change);
        });
    }

    /// Makes `from` report that `tester` tests `to`.
    pub fn is_tested_by(&mut self, from: usize, to: usize, tester: usize) {
        self.change_opinion(from, to, |peer| peer.tested_by = Some(tester.to_string()));
    }

    /// Sets the duration of the last test.
    pub fn tests_take(&mut self, from: usize, to: usize, ms: f64) {
        self.change_opinion(from, to, |peer| peer.round_trip_ms = Some(ms));
    }

    /// Sets how far the clock of `to` is ahead of that of `from`.
    pub fn clock_is_ahead(&mut self, from: usize, to: usize, ms: f64) {
        self.change_opinion(from, to, |peer| peer.clock_offset_ms = Some(ms));
    }

    pub fn is_in_term(&mut self, node: usize, term: u64) {
        self.change(node, |view| view.term = Some(term));
    }

    /// Lets time pass without requests or answers.
    pub fn later(&mut self, ms: u64) {
        self.now = self.now + Duration::from_millis(ms);
    }

    /// Makes the node unreachable for the page for the last `ms` milliseconds.
    pub fn falls_silent(&mut self, node: usize, ms: u64) {
        let at = self.now.saturating_sub(Duration::from_millis(ms));
        self.reports.entry(url(node)).or_default().record_silence(at);
    }

    /// Makes the node reachable for the page for the last `ms` milliseconds.
    pub fn answers_since(&mut self, node: usize, ms: u64) {
        let view = self.reports.get(&url(node)).and_then(NodeReport::view).cloned().unwrap_or_default();
        self.falls_silent(node, 10_000);
        self.tells_at(node, view.clone(), self.now.saturating_sub(Duration::from_millis(ms)));
        self.tells(node, view);
    }

    /// Kills the node and lets every other node know.
    pub fn kill(&mut self, node: usize) {
        self.falls_silent(node, 8_000);
        self.observed[node].state = NodeState::Failed;
        for other in (0..self.observed.len()).filter(|other| *other != node) {
            if self.reports.get(&url(other)).is_some_and(|report| report.status() == ReportStatus::Received) {
                self.says(other, node, "faulty", None);
            }
        }
    }

    /// Cuts these nodes off from the others in both directions.
    pub fn split(&mut self, part: &[usize]) {
        let nodes = self.observed.len();
        for from in 0..nodes {
            for to in (0..nodes).filter(|to| *to != from && part.contains(&from) != part.contains(to)) {
                self.says(from, to, "faulty", None);
            }
        }
    }

    /// Makes the node unreachable for the browser only, for the last `ms` milliseconds.
    pub fn lost_to_the_browser(&mut self, node: usize, ms: u64) {
        self.answers_since(node, 20_000);
        self.falls_silent(node, ms);
        self.observed[node].state = NodeState::Failed;
    }

    pub fn does_not_tell(&mut self, node: usize) {
        let mut report = NodeReport::default();
        report.record_answer(ReportStatus::Unsupported, self.now, self.now);
        self.reports.insert(url(node), report);
    }

    /// Makes every node name `leader`.
    pub fn all_follow(&mut self, leader: usize) {
        for node in 0..self.observed.len() {
            self.change(node, |view| view.leader_id = Some(leader.to_string()));
        }
    }

    /// Makes the node claim to have been the leader in this term for the last `ms` milliseconds.
    pub fn leads(&mut self, node: usize, term: u64, ms: u64) {
        let mut view = self.reports.get(&url(node)).and_then(NodeReport::view).cloned().unwrap_or_default();
        view.term = Some(term);
        view.leader_id = view.node_id.clone();
        let mut report = NodeReport::default();
        report.record(ClusterView::default(), Timestamp::ZERO, Timestamp::from_millis(1_000));
        let since = self.now.saturating_sub(Duration::from_millis(ms));
        report.record(view.clone(), since, since);
        report.record(view, self.now.saturating_sub(Duration::from_millis(4)), self.now);
        self.reports.insert(url(node), report);
    }

    /// Takes the majority away from every node for the last `ms` milliseconds.
    pub fn hears_no_majority_for(&mut self, ms: u64) {
        let since = self.now.saturating_sub(Duration::from_millis(ms));
        for node in 0..self.observed.len() {
            let mut view = self.reports.get(&url(node)).and_then(NodeReport::view).cloned().unwrap_or_default();
            view.quorum = Some(true);
            self.tells_at(node, view.clone(), since);
            view.quorum = Some(false);
            self.tells_at(node, view.clone(), since);
            self.tells(node, view);
        }
    }

    /// Adds a second address of a listed node.
    pub fn second_address_of(&mut self, first: usize) {
        let index = self.observed.len();
        let view = self.reports.get(&url(first)).and_then(NodeReport::view).cloned().unwrap_or_default();
        self.observed.push(ObservedNode { same_as: Some(first), id: Some(first.to_string()), ..Self::observed(index) });
        self.tells_at(index, view.clone(), Timestamp::from_millis(1_000));
        self.tells(index, view);
    }

    pub fn names_peers_by_address_alone(&mut self, node: usize) {
        self.change(node, |view| view.peers.iter_mut().for_each(|peer| peer.node_id = None));
    }
}
