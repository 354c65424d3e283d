//! An observer that checks three nodes every second. A test says how each of them answers.

use failover::{Duration, FailureReason, HealthReport, Role, Timestamp};
use monitor::{Experience, Monitor, NodeFacts, Observation, PeerReport, PeerTest, Remedy, Reply, Status};

use crate::page::SECOND;

/// How a node answers.
#[derive(Clone)]
pub struct Node {
    pub health: HealthReport,
    pub failure: Option<FailureReason>,
    pub took_ms: u64,
    pub reply: Reply,
    pub is_in_maintenance: bool,
    pub is_foreign: bool,
    pub is_reached_elsewhere: bool,
}

pub struct Observer {
    pub nodes: [Node; 3],
    pub monitor: Monitor,
    pub now: Timestamp,
    pub facts: [NodeFacts; 3],
}

impl Observer {
    /// Starts to watch a healthy cluster that node 0 leads.
    pub fn start() -> Self {
        let node = |role| Node {
            health: HealthReport {
                role: Some(role),
                term: Some(1),
                quorum: Some(true),
                commit_index: Some(1_000),
                ..HealthReport::default()
            },
            failure: None,
            took_ms: 0,
            reply: Reply::Unsupported,
            is_in_maintenance: false,
            is_foreign: false,
            is_reached_elsewhere: false,
        };
        let nodes = [Role::Leader, Role::Follower, Role::Follower].map(node);
        Self { nodes, monitor: Monitor::new(3, Timestamp::ZERO), now: Timestamp::ZERO, facts: Default::default() }
    }

    pub fn settled() -> Self {
        let mut observer = Self::start();
        observer.pass(20);
        observer
    }

    pub fn pass(&mut self, seconds: u64) {
        for _ in 0..seconds {
            self.now = self.now + SECOND;
            let mut observations = Vec::new();
            for (position, (node, facts)) in self.nodes.iter().zip(&mut self.facts).enumerate() {
                facts.record_check(node.failure.map_or(Ok(&node.health), Err), self.now, self.now);
                let reply = if node.failure.is_some() { Reply::Silent } else { node.reply.clone() };
                observations.push(Observation::Asked {
                    node: position,
                    took: Duration::from_millis(node.took_ms),
                    reply,
                });
                let facts = facts.in_maintenance(node.is_in_maintenance).foreign(node.is_foreign);
                observations.push(Observation::Node(position, facts.reached_elsewhere(node.is_reached_elsewhere)));
            }
            self.monitor.handle(observations, self.now);
        }
    }

    /// Tells the monitor that a booking has just succeeded.
    pub fn hear_of_booking(&mut self) {
        let experience = Experience { succeeded_at: Some(self.now), sent_at: Some(self.now), ..Experience::default() };
        self.monitor.handle([Observation::Bookings(experience)], self.now);
    }

    /// Has both followers report that they hear node 0 lead, and have just failed to reach it.
    pub fn let_followers_miss_leader(&mut self) {
        let tests = vec![PeerTest { peer: 0, passed: Some(false), is_own: true, at: self.now }];
        let report =
            PeerReport { term: Some(1), leader: Some(0), quorum: Some(true), size: 3, tests, ..PeerReport::default() };
        self.nodes[1..].iter_mut().for_each(|node| node.reply = Reply::Report(report.clone()));
    }

    /// Returns the number of checks after which something holds; `None` if it does not within 100.
    pub fn checks_until(&mut self, mut holds: impl FnMut(&Status, Timestamp) -> bool) -> Option<u64> {
        (1..=100).find(|_| {
            self.pass(1);
            holds(self.monitor.status(), self.now)
        })
    }

    pub fn status(&self) -> &Status {
        self.monitor.status()
    }

    pub fn remedies(&self) -> Vec<(Remedy, Vec<usize>)> {
        self.status().advice.iter().map(|advice| (advice.remedy, advice.nodes.clone())).collect()
    }
}

pub const REFUSED: Option<FailureReason> = Some(FailureReason::Network);
