//! What the tests of its peers say about a node that does not speak for itself.

use std::collections::BTreeSet;

use failover::sort;

use crate::evidence::Evidence;
use crate::policy::{HEARSAY_TAKES, TEST_TAKES};
use crate::status::majority;

/// Returns whether its peers reach each node. One that misses it may be cut off itself, so those that last reached it have to
/// test it again first.
pub fn by_peers(nodes: &[Evidence]) -> Vec<Option<bool>> {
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

/// Returns whether its peers are to be believed that each anonymous node is down; `None` while they do not say. `reached` is [`by_peers`].
pub fn missed_by_peers(nodes: &[Evidence], reached: &[Option<bool>]) -> Vec<Option<bool>> {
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
    let may_be_majority =
        unheard.filter(|node| faulty.contains(node) || !has_majority).count() >= majority(nodes.len());
    if are_all_older || may_be_majority {
        return vec![Some(false); nodes.len()];
    }

    let verdict = |(node, is_reached): (usize, &Option<bool>)| match is_reached {
        Some(true) => Some(false),
        Some(false) if faulty.contains(&node) => Some(true),
        _ => None,
    };
    reached.iter().enumerate().map(verdict).collect()
}
