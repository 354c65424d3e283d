//! What the nodes say about each other: whom they follow, and whether they reach a node that does not speak for itself.

use std::collections::{BTreeMap, BTreeSet};

use failover::{Timestamp, sort};

use crate::Contact;
use crate::evidence::{Claim, Evidence};
use crate::policy::{ELECTS_WITHIN, HEARSAY_TAKES, TEST_TAKES};
use crate::status::majority;

pub struct Peers<'a> {
    nodes: &'a [Evidence],
    pub claims: Vec<Claim>,
    /// Whether its peers reach each node; `None` until they have tested it.
    pub reached: Vec<Option<bool>>,
    /// For each leader: when a node that follows it has last heard it.
    followed_at: BTreeMap<usize, Timestamp>,
}

impl<'a> Peers<'a> {
    pub fn new(nodes: &'a [Evidence]) -> Self {
        let mut peers = Self { nodes, claims: claims(nodes), reached: by_tests(nodes), followed_at: BTreeMap::new() };
        for (node, evidence) in nodes.iter().enumerate() {
            if let Some(leader) = peers.leader_of(node) {
                let at = peers.followed_at.entry(leader).or_default();
                *at = evidence.heard_leader_at().unwrap_or(peers.claims[node].at).max(*at);
            }
        }

        // Its heartbeats show that a leader runs, and its followers may well reach it.
        for node in 0..nodes.len() {
            if peers.leads_unreachably(node) && peers.is_missed_over_cut_links(node) {
                peers.reached[node] = Some(true);
            }
        }
        peers
    }

    /// Returns the leader that a node says it hears.
    fn leader_of(&self, node: usize) -> Option<usize> {
        let claim = self.claims[node];
        claim.leader.filter(|_| self.nodes[node].is_witness() && claim.quorum == Some(true))
    }

    /// Returns whether a node that answers says that it hears this one lead.
    pub fn is_followed(&self, node: usize) -> bool {
        self.followed_at.contains_key(&node)
    }

    /// Returns whether nobody reaches a node, while its followers have gone on hearing it for longer than an election takes.
    pub fn leads_unreachably(&self, node: usize) -> bool {
        let evidence = &self.nodes[node];
        if evidence.contact() != Contact::Lost || self.reached[node] != Some(false) {
            return false;
        }

        self.followed_at.get(&node).copied() >= Some(evidence.contact_since() + ELECTS_WITHIN)
    }

    /// Returns whether the peers that have failed to reach a leader do not hear it either. They have merely lost their own links.
    fn is_missed_over_cut_links(&self, leader: usize) -> bool {
        self.missed_in_own_test(leader).next().is_some()
            && self.missed_in_own_test(leader).all(|peer| self.leader_of(peer) != Some(leader))
    }

    /// Returns the peers that report the node as faulty.
    pub fn missed_by(&self, node: usize) -> impl Iterator<Item = usize> {
        (0..self.nodes.len()).filter(move |peer| {
            self.nodes[*peer].tests().iter().any(|test| test.peer == node && test.passed == Some(false))
        })
    }

    /// Returns those of them that do not merely repeat the word of another.
    fn missed_in_own_test(&self, node: usize) -> impl Iterator<Item = usize> {
        self.missed_by(node)
            .filter(move |peer| self.nodes[*peer].tests().iter().any(|test| test.is_own && test.peer == node))
    }

    /// Returns whether several peers have failed to reach the node themselves. One alone may be cut off from it.
    pub fn is_surely_missed(&self, node: usize) -> bool {
        self.reached[node] == Some(false) && self.missed_in_own_test(node).count() > 1
    }

    /// Returns the only peer that tests the node, if others merely repeat its word. In VCube, not everybody tests everybody.
    pub fn sole_tester(&self, node: usize) -> Option<usize> {
        if self.reached[node] != Some(false) || self.is_surely_missed(node) {
            return None;
        }
        self.missed_in_own_test(node).next().filter(|_| self.missed_by(node).count() > 1)
    }

    /// Returns whether a peer has heard from another that the node runs, however old that news is.
    pub fn is_reached_by_hearsay(&self, node: usize) -> bool {
        let mut tests = self.nodes.iter().flat_map(Evidence::tests);
        tests.any(|test| test.peer == node && !test.is_own && test.passed == Some(true))
    }
}

/// Returns whether the tests of its peers reach each node. One that misses it may be cut off itself, so those that last reached it have to
/// test it again first.
pub fn by_tests(nodes: &[Evidence]) -> Vec<Option<bool>> {
    let mut tests = vec![Vec::new(); nodes.len()];
    for test in nodes.iter().flat_map(Evidence::tests) {
        if let Some(of_peer) = tests.get_mut(test.peer) {
            of_peer.push(test);
        }
    }

    let verdict = |(index, node): (usize, &Evidence)| {
        let of_node = || tests[index].iter();
        let passed = || of_node().filter(|test| test.passed == Some(true));
        let own_from = node.tests_count_from() + TEST_TAKES;
        let hearsay_from = node.contact_since() + HEARSAY_TAKES;
        if passed().any(|test| test.at >= if test.is_own { own_from } else { hearsay_from }) {
            return Some(true);
        }
        if passed().any(|test| test.is_own) || passed().count() == of_node().count() {
            return None;
        }
        Some(false)
    };
    nodes.iter().enumerate().map(verdict).collect()
}

/// Returns whether its peers are to be believed that each anonymous node is down; `None` while they do not say. `reached` is
/// [`by_tests`], because the rest of [`Peers`] depends on which nodes count as lost, and that is decided by this.
pub fn miss_anonymous_nodes(nodes: &[Evidence], reached: &[Option<bool>]) -> Vec<Option<bool>> {
    if !nodes.iter().any(Evidence::is_anonymous) {
        return vec![None; nodes.len()];
    }

    let quorum = |node: usize| nodes[node].claim(node).quorum;
    // After a rollback to a backend without reports, no peer would ever take back its word.
    let are_all_older = (0..nodes.len()).all(|node| quorum(node).is_none());

    let failed = nodes.iter().flat_map(Evidence::tests).filter(|test| test.passed == Some(false));
    let faulty: BTreeSet<usize> = sort::collect(failed.map(|test| test.peer));

    // The nodes that say nothing about themselves may have gone on without the one that misses them, or with it.
    let has_majority = (0..nodes.len()).any(|node| nodes[node].is_witness() && quorum(node) == Some(true));
    let unheard = (0..nodes.len()).filter(|node| nodes[*node].may_run_unheard());
    let unheard = unheard.filter(|node| faulty.contains(node) || !has_majority).count();
    // So may one that is silent and still votes.
    let may_vote = |node: &usize| !has_majority && faulty.contains(node) && nodes[*node].may_vote_in_silence();
    let may_be_majority = unheard + (0..nodes.len()).filter(may_vote).count() >= majority(nodes.len());

    // A node that also misses one which speaks for itself says more about its own links than about the others.
    let speaks = |node: &Evidence| node.is_witness() && node.report().is_some();
    let is_parted = |node: &Evidence| {
        node.tests().iter().any(|test| test.passed == Some(false) && nodes.get(test.peer).is_some_and(speaks))
    };
    let mut witnesses = nodes.iter().filter(|node| speaks(node)).peekable();
    let are_all_parted = !has_majority && witnesses.peek().is_some() && witnesses.all(is_parted);

    if are_all_older || may_be_majority || are_all_parted {
        return vec![Some(false); nodes.len()];
    }

    // Of several anonymous nodes, none is recognised in a report. They are among its strangers.
    let mut strangers = nodes.iter().filter_map(Evidence::report).flat_map(|report| &report.strangers).peekable();
    let are_strangers_up = strangers.peek().is_some() && strangers.all(|member| member.is_up == Some(true));
    let is_named = |node: usize| nodes.iter().flat_map(Evidence::tests).any(|test| test.peer == node);

    let verdict = |(node, is_reached): (usize, &Option<bool>)| match is_reached {
        None if are_strangers_up && !is_named(node) => Some(false),
        Some(true) => Some(false),
        Some(false) if faulty.contains(&node) => Some(true),
        _ => None,
    };
    reached.iter().enumerate().map(verdict).collect()
}

/// A follower's health check does not name its leader, but a term has only one.
fn claims(nodes: &[Evidence]) -> Vec<Claim> {
    let mut claims: Vec<Claim> = nodes.iter().enumerate().map(|(index, node)| node.claim(index)).collect();
    let of_witnesses = claims.iter().zip(nodes).filter(|(_, node)| node.is_witness());
    if let Some((term, leader)) = of_witnesses.filter_map(|(claim, _)| claim.term.zip(claim.leader)).max() {
        for claim in claims.iter_mut().filter(|claim| claim.term == Some(term)) {
            claim.leader.get_or_insert(leader);
        }
    }
    claims
}
