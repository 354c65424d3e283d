//! Which nodes are connected, derived from the tests that they report about each other. Pure.
//!
//! Two nodes are *connected* if one of them has recently tested the other successfully, or if there is a chain of such
//! pairs between them.

use super::opinion::{OpinionMatrix, PeerState};
use crate::api_service::failover::Duration;

/// The duration of a failed test before it is reported. A test that failed within this time after a node began to answer
/// was made before.
pub const TEST_LIMIT: Duration = Duration::from_millis(600);

/// How long a successful test connects two nodes, in tenths of a test interval. A node is considered faulty after
/// three failed tests at distances of half an interval, that is, 25 tenths after the cause at the earliest. A node
/// that is considered faulty but was reached later than that is reachable by another path.
const CONNECTED_FOR_TENTHS: u32 = 25;

/// The connections between the nodes that the browser reaches. Nodes are identified by their places in the matrix.
pub struct Connections {
    /// The nodes of this cluster that the browser reaches, each once.
    pub reached: Vec<usize>,
    /// The parts into which these nodes are split, the largest first.
    pub parts: Vec<Vec<usize>>,
    /// The group of connected nodes that each node belongs to.
    group: Vec<usize>,
}

impl Connections {
    /// Evaluates the tests that the nodes report.
    pub fn of(matrix: &OpinionMatrix) -> Self {
        let reached: Vec<usize> = (0..matrix.members.len())
            .filter(|place| matrix.members[*place].is_ours() && matrix.members[*place].reached)
            .collect();
        let group = groups(matrix, &reached);
        let parts = parts(matrix, &reached, group.clone());
        Self { reached, parts, group }
    }

    /// Returns whether the nodes belong to the same group.
    pub fn are_connected(&self, one: usize, other: usize) -> bool {
        self.group[one] == self.group[other]
    }
}

/// Joins two nodes into one group if one of them has recently tested the other successfully.
fn groups(matrix: &OpinionMatrix, reached: &[usize]) -> Vec<usize> {
    let lasts = matrix.interval * CONNECTED_FOR_TENTHS / 10;
    let mut group: Vec<usize> = (0..matrix.members.len()).collect();
    for &from in reached {
        for &to in reached {
            let opinion = &matrix.opinions[from][to];
            let lately = opinion.age.is_some_and(|age| age <= lasts);
            if opinion.says(PeerState::Correct) && opinion.is_tested() && lately {
                join(&mut group, from, to);
            }
        }
    }
    group
}

/// Groups that do not consider each other faulty may still turn out to be connected, so they count as one part.
fn parts(matrix: &OpinionMatrix, reached: &[usize], mut group: Vec<usize>) -> Vec<Vec<usize>> {
    // Repeated until nothing changes, because a joined group may be considered faulty as a whole.
    loop {
        let accuses = |from, to| accuses_group(matrix, reached, &group, from, to);
        let mut pairs = reached.iter().flat_map(|from| reached.iter().map(move |to| (*from, *to)));
        let unaccused = pairs.find(|&(from, to)| group[from] != group[to] && !accuses(from, to) && !accuses(to, from));
        let Some((from, to)) = unaccused else { break };
        join(&mut group, from, to);
    }
    let mut parts: Vec<Vec<usize>> = Vec::new();
    for &place in reached {
        match parts.iter_mut().find(|part| group[part[0]] == group[place]) {
            Some(part) => part.push(place),
            None => parts.push(vec![place]),
        }
    }
    // Of two equal parts, the one that has lost fewer nodes comes first.
    let lost = |part: &Vec<usize>| {
        let places = 0..matrix.members.len();
        places.filter(|to| part.iter().any(|from| matrix.opinions[*from][*to].says(PeerState::Faulty))).count()
    };
    failover::sort::by_key(&mut parts, |part| (std::cmp::Reverse(part.len()), lost(part)));
    parts
}

/// Returns whether a node in the group of `from` considers a node in the group of `to` faulty.
fn accuses_group(matrix: &OpinionMatrix, reached: &[usize], group: &[usize], from: usize, to: usize) -> bool {
    let of = |member: usize| reached.iter().filter(move |place| group[**place] == group[member]);
    of(from).any(|from| of(to).any(|to| accuses(matrix, *from, *to)))
}

/// Returns whether `from` considers `to` faulty since both have been up. A restarted node is called faulty until the
/// others have tested it again, which looks like a split otherwise.
fn accuses(matrix: &OpinionMatrix, from: usize, to: usize) -> bool {
    let opinion = &matrix.opinions[from][to];
    let up = matrix.members[from].since.max(matrix.members[to].since) + TEST_LIMIT;
    opinion.says(PeerState::Faulty) && opinion.found_at(matrix.now).is_some_and(|at| at >= up)
}

fn join(group: &mut [usize], one: usize, other: usize) {
    let (keep, lose) = (group[one], group[other]);
    for place in group.iter_mut().filter(|place| **place == lose) {
        *place = keep;
    }
}
