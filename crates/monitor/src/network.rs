//! Who reaches whom at this moment, according to the reports of the nodes.
//!
//! Two nodes are *connected* if one has tested the other successfully, or if a chain of such pairs leads from one to the other.
//! A failed test between connected nodes is a cut. Groups that are not connected, and call each other faulty, are a partition.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use failover::sort;

use crate::diagnosis::Diagnosis;
use crate::evidence::Evidence;
use crate::policy::TEST_TAKES;
use crate::{Contact, majority};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Network {
    pub cuts: Vec<Cut>,
    /// `None` also if no side has a majority.
    pub partition: Option<Partition>,
    /// How many members run and are on the largest side.
    pub together: usize,
    pub consensus: Consensus,
}

/// One node does not reach another, although the two are connected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cut {
    pub from: usize,
    pub to: usize,
    /// The opposite direction has not failed.
    pub is_one_way: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Partition {
    pub majority: Vec<usize>,
    pub others: Vec<Vec<usize>>,
}

/// Whether the observer and all nodes that report say the same about every node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Consensus {
    /// Some node has not been asked yet.
    #[default]
    Pending,
    /// The nodes answer, but give no reports.
    Untold,
    /// They disagree `about` these nodes, if about any, and agree that those others are `down`.
    Reported { about: Vec<usize>, down: Vec<usize> },
}

impl Network {
    pub(crate) fn of(diagnosis: &Diagnosis<'_>) -> Self {
        let nodes = diagnosis.evidence();
        let reporting: Vec<usize> =
            (0..nodes.len()).filter(|node| diagnosis.is_member(*node) && nodes[*node].report().is_some()).collect();

        let groups = Groups::connected(nodes, &reporting);
        let cut =
            |&(from, to): &(usize, usize)| Cut { from, to, is_one_way: !diagnosis.failing_tests.contains(&(to, from)) };
        let cuts =
            diagnosis.failing_tests.iter().filter(|(from, to)| groups.of[*from] == groups.of[*to]).map(cut).collect();

        let mut others = groups.sides(diagnosis, &reporting);
        let largest = if others.is_empty() { Vec::new() } else { others.remove(0) };
        let together = diagnosis.running().saturating_sub(others.iter().map(Vec::len).sum());
        let is_parted = !others.is_empty() && together >= majority(diagnosis.size);

        Self {
            cuts,
            partition: is_parted.then_some(Partition { majority: largest, others }),
            together,
            consensus: consensus(diagnosis, &reporting),
        }
    }

    /// Returns whether a node is on a side without the majority.
    pub fn is_apart(&self, node: usize) -> bool {
        self.partition.iter().flat_map(|partition| &partition.others).any(|side| side.contains(&node))
    }
}

struct Groups {
    /// The group of each node, which is the position of one of its nodes.
    of: Vec<usize>,
}

impl Groups {
    fn connected(nodes: &[Evidence], reporting: &[usize]) -> Self {
        let mut groups = Self { of: (0..nodes.len()).collect() };
        for from in reporting {
            for test in nodes[*from].tests().iter().filter(|test| test.is_own && test.passed == Some(true)) {
                if reporting.binary_search(&test.peer).is_ok() {
                    groups.join(*from, test.peer);
                }
            }
        }
        groups
    }

    fn join(&mut self, one: usize, other: usize) {
        let (kept, lost) = (self.of[one], self.of[other]);
        if kept != lost {
            self.of.iter_mut().filter(|group| **group == lost).for_each(|group| *group = kept);
        }
    }

    /// Returns the sides, the largest first. Groups that do not call each other faulty may still turn out to be connected, so
    /// they are one side.
    fn sides(mut self, diagnosis: &Diagnosis<'_>, reporting: &[usize]) -> Vec<Vec<usize>> {
        let nodes = diagnosis.evidence();
        let accusations = accusations(nodes, reporting);
        while let Some((one, other)) = self.find_unaccused(reporting, &accusations) {
            self.join(one, other);
        }

        let mut sides: Vec<Vec<usize>> = Vec::new();
        for node in reporting {
            match sides.iter_mut().find(|side| self.of[side[0]] == self.of[*node]) {
                Some(side) => side.push(*node),
                None => sides.push(vec![*node]),
            }
        }

        // A node that runs, and gives the observer no report, is on the side that reaches it.
        let is_unheard =
            |node: &usize| diagnosis.is_member(*node) && diagnosis.is_running(*node) && nodes[*node].report().is_none();
        for node in (0..nodes.len()).filter(is_unheard) {
            let reaches =
                |peer: &usize| nodes[*peer].tests().iter().any(|test| test.peer == node && test.passed == Some(true));
            if let Some(side) = sides.iter_mut().find(|side| side.iter().any(reaches)) {
                side.insert(side.partition_point(|known| *known < node), node);
            }
        }

        // Of two equal sides, the one that misses fewer nodes comes first.
        let missed = |side: &[usize]| {
            let tests = side.iter().flat_map(|node| nodes[*node].tests());
            let missed: BTreeSet<_> =
                sort::collect(tests.filter(|test| test.passed == Some(false)).map(|test| test.peer));
            missed.len()
        };
        sort::by_key(&mut sides, |side| (Reverse(side.len()), missed(side)));
        sides
    }

    /// Returns two groups of which neither calls a node of the other faulty.
    fn find_unaccused(&self, reporting: &[usize], accusations: &[(usize, usize)]) -> Option<(usize, usize)> {
        let mut accused = BTreeSet::new();
        for (from, to) in accusations {
            accused.extend([(self.of[*from], self.of[*to]), (self.of[*to], self.of[*from])]);
        }

        let groups: Vec<usize> = reporting.iter().copied().filter(|node| self.of[*node] == *node).collect();
        let mut pairs = groups.iter().flat_map(|one| groups.iter().map(move |other| (*one, *other)));
        pairs.find(|(one, other)| one < other && !accused.contains(&(*one, *other)))
    }
}

/// Returns the pairs of which the first has called the second faulty since both have been up. A restarted node is called
/// faulty until the others have tested it again, which looks like a partition otherwise.
fn accusations(nodes: &[Evidence], reporting: &[usize]) -> Vec<(usize, usize)> {
    let mut found = Vec::new();
    for from in reporting {
        for test in nodes[*from].tests().iter().filter(|test| reporting.binary_search(&test.peer).is_ok()) {
            let up_since = nodes[*from].contact_since().max(nodes[test.peer].contact_since());
            if test.passed == Some(false) && test.at >= up_since + TEST_TAKES {
                found.push((*from, test.peer));
            }
        }
    }
    found
}

fn consensus(diagnosis: &Diagnosis<'_>, reporting: &[usize]) -> Consensus {
    let nodes = diagnosis.evidence();
    let members = || (0..nodes.len()).filter(|node| diagnosis.is_member(*node));
    if members().any(|node| !nodes[node].was_asked() && nodes[node].contact() != Contact::Lost) {
        return Consensus::Pending;
    }
    if reporting.is_empty() {
        // A browser may withhold a node's refusal, which then looks like silence.
        let any_answers = members().any(|node| nodes[node].is_witness() && !nodes[node].has_failed_request());
        return if any_answers { Consensus::Untold } else { Consensus::Pending };
    }

    let mut verdicts = vec![Vec::new(); nodes.len()];
    for test in reporting.iter().flat_map(|node| nodes[*node].tests()) {
        if let Some(about_peer) = verdicts.get_mut(test.peer) {
            about_peer.push(test.passed);
        }
    }

    let mut about = Vec::new();
    let mut down = Vec::new();
    for node in members() {
        // The nodes know nothing about an address that does not belong to their cluster.
        let peers = reporting.iter().filter(|peer| **peer != node).count();
        let is_complete =
            verdicts[node].len() >= peers || (verdicts[node].is_empty() && nodes[node].report().is_none());
        let all_say = |passed| is_complete && verdicts[node].iter().all(|verdict| *verdict == Some(passed));

        if nodes[node].contact() == Contact::Lost && all_say(false) {
            down.push(node);
        } else if !(nodes[node].is_witness() && nodes[node].latency().is_some() && all_say(true)) {
            about.push(node);
        }
    }
    Consensus::Reported { about, down }
}
