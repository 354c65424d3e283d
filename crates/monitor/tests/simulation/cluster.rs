//! A simulated Raft cluster. It knows nothing of the monitor: the truth is whether a booking succeeds.

use failover::{HealthReport, Role, Timestamp};
use monitor::{Member, PeerReport, PeerTest};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Defect {
    Killed,
    Frozen,
    /// It reaches none of its peers.
    Isolated,
    /// It receives heartbeats, but no entries.
    Stuck,
    /// It answers clients 1.2 s late.
    Late,
    /// It passes its checks, and answers everything else with 500.
    Erring,
    /// Only its peers reach it.
    Hidden,
    /// Its link to this node is cut.
    CutFrom(usize),
}

#[derive(Clone, Debug)]
pub struct Cluster {
    pub defects: Vec<(usize, Defect)>,
    /// Its nodes report only that they are up.
    pub is_terse: bool,
    /// What the reports say about further members, which the page does not list.
    pub unlisted: Vec<Member>,
    leader: usize,
    /// For each node: the term and the leader that it has last heard of, and the length of its log.
    heard: Vec<(u64, usize)>,
    logs: Vec<u64>,
}

impl Cluster {
    pub fn new(size: usize) -> Self {
        Self {
            defects: Vec::new(),
            is_terse: false,
            unlisted: Vec::new(),
            leader: 0,
            heard: vec![(1, 0); size],
            logs: vec![0; size],
        }
    }

    pub fn nodes(&self) -> std::ops::Range<usize> {
        0..self.logs.len()
    }

    pub fn has(&self, node: usize, defect: Defect) -> bool {
        self.defects.contains(&(node, defect))
    }

    pub fn elect(&mut self, next: usize) {
        self.heard[next] = (self.heard[self.leader].0 + 1, next);
        self.logs[next] = self.logs[self.leader];
        self.leader = next;
    }

    /// Elects a leader if necessary, and replicates one entry. Returns whether a client could have booked with it.
    pub fn book(&mut self) -> bool {
        if !self.can_lead(self.leader) {
            let Some(next) = self.nodes().find(|node| self.can_lead(*node)) else { return false };
            self.elect(next);
        }

        self.logs[self.leader] += 1;
        for node in self.nodes() {
            if self.links(self.leader, node) {
                self.heard[node] = self.heard[self.leader];
            }
            if self.acknowledges(self.leader, node) {
                self.logs[node] = self.logs[self.leader];
            }
        }
        let takes_it = |node| !self.has(node, Defect::Hidden) && !self.has(node, Defect::Erring);
        self.nodes().any(|node| takes_it(node) && self.links(node, self.leader))
    }

    pub fn books_without(&self, stopped: impl IntoIterator<Item = usize>) -> bool {
        let mut rest = self.clone();
        rest.defects.extend(stopped.into_iter().map(|node| (node, Defect::Killed)));
        rest.book()
    }

    pub fn health(&self, node: usize) -> HealthReport {
        if self.is_terse {
            return HealthReport::default();
        }
        let (term, leader) = self.heard[node];
        HealthReport {
            role: Some(if leader == node { Role::Leader } else { Role::Follower }),
            term: Some(term),
            commit_index: Some(self.logs[node]),
            quorum: Some(self.claims_quorum(node)),
            ..HealthReport::default()
        }
    }

    pub fn report(&self, node: usize, at: Timestamp) -> PeerReport {
        let (term, leader) = self.heard[node];
        let test = |peer| PeerTest { peer, passed: Some(self.links(node, peer)), is_own: true, at };
        PeerReport {
            term: Some(term),
            leader: Some(leader),
            quorum: Some(self.claims_quorum(node)),
            size: self.logs.len() + self.unlisted.len(),
            strangers: self.unlisted.clone(),
            tests: self.nodes().filter(|peer| *peer != node).map(test).collect(),
        }
    }

    /// As with the reference nodes, a follower knows only whether it hears its leader.
    fn claims_quorum(&self, node: usize) -> bool {
        if node == self.leader { self.can_lead(node) } else { self.links(self.leader, node) }
    }

    fn links(&self, one: usize, other: usize) -> bool {
        !self.defects.iter().filter(|(node, _)| [one, other].contains(node)).any(|(_, defect)| match defect {
            Defect::Killed | Defect::Frozen => true,
            Defect::Isolated => one != other,
            Defect::CutFrom(peer) => one != other && [one, other].contains(peer),
            _ => false,
        })
    }

    fn acknowledges(&self, leader: usize, node: usize) -> bool {
        self.links(leader, node) && !self.has(node, Defect::Stuck)
    }

    fn can_lead(&self, node: usize) -> bool {
        let acknowledgements = self.nodes().filter(|peer| self.acknowledges(node, *peer)).count();
        !self.has(node, Defect::Stuck) && 2 * acknowledgements > self.logs.len()
    }
}
