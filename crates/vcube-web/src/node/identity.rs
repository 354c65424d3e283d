//! Which cluster is the right one, and which of its members an address stands for. Its last answer may have been given
//! in place of a dead node.

use monitor::{Listed, majority};

use super::{Health, Node, Report};
use crate::locked;

/// Decides which cluster a gateway watches. In a page, the failover does, because it must not send the token to another.
#[derive(Default)]
pub struct Membership {
    /// The last cluster that has answered at a majority of the addresses, and no other at any.
    undisputed: Option<String>,
}

impl Membership {
    /// Returns the health of each node, with whether it has last named another cluster. The last answer of such a one is dropped
    /// once it is down, because its address may be that of a dead member.
    pub fn review(&mut self, nodes: &[Node]) -> Vec<Health> {
        let mut healths: Vec<Health> = nodes.iter().map(Node::health).collect();
        let are_foreign = self.find_foreign(&healths);
        for ((node, health), is_foreign) in nodes.iter().zip(&mut healths).zip(are_foreign) {
            health.facts = health.facts.foreign(is_foreign);
            if health.facts.is_left_by_foreign_node() {
                health.last_report = Report::default();
                forget_id(node);
            }
        }
        healths
    }

    /// In a tie, no node can be counted on.
    fn find_foreign(&mut self, healths: &[Health]) -> Vec<bool> {
        let answering: Vec<&str> = healths.iter().filter_map(|health| health.report()?.cluster_id.as_deref()).collect();
        let present = named_by(majority(healths.len()), &answering);
        if present.is_some() && answering.iter().all(|id| Some(*id) == present) {
            self.undisputed = present.map(str::to_owned);
        }

        let named = || healths.iter().map(|health| health.last_report.cluster_id.as_deref());
        let last: Vec<&str> = named().flatten().collect();
        let undisputed = self.undisputed.as_deref().filter(|id| last.contains(id));
        let ours = present.or(undisputed).or_else(|| named_by(majority(last.len()), &last));
        named().map(|id| id.is_some() && id != ours).collect()
    }
}

/// Returns a cluster that is among the `ids` so many `times` or more.
fn named_by<'a>(times: usize, ids: &[&'a str]) -> Option<&'a str> {
    ids.iter().copied().find(|id| ids.iter().filter(|other| *other == id).count() >= times)
}

/// Forgets the id of each node that is down, if another one answers with it. While a member is missed that the list seems to
/// lack, the two addresses may have been swapped.
pub fn forget_moved_ids(nodes: &[Node]) {
    for node in nodes.iter().filter(|node| node.is_down()) {
        let known = node.health().last_report;
        let tells_same = |other: &Node| {
            let health = locked(&other.health);
            let told = &health.last_report;
            health.facts.has_passed() && told.id == known.id && told.cluster_id == known.cluster_id
        };
        if known.id.is_some() && nodes.iter().any(tells_same) {
            forget_id(node);
        }
    }
}

/// Forgets the id of a node that was down, unless it has answered since. Other gateways compare their lists by it.
fn forget_id(node: &Node) {
    let mut health = locked(&node.health);
    if !health.facts.has_passed() {
        health.last_report.id = None;
    }
}

impl Health {
    /// Returns by what its peers may know the node.
    pub fn listed(&self) -> Listed<'_> {
        let (has_no_id, answers) = (self.last_report.id.is_none(), self.facts.has_passed());
        Listed {
            id: self.last_report.id.as_deref().filter(|_| !self.facts.answers_as_foreign()),
            address: None,
            is_nameless: has_no_id && !answers,
            is_anonymous: has_no_id && answers,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::testing::nodes;

    /// Returns which nodes are foreign after rounds of checks. Each letter is the cluster that a node names, `?` an
    /// answer that names none, and `-` no answer.
    fn foreign_after(rounds: &[&str]) -> Vec<bool> {
        let list: Vec<String> = (0..rounds[0].len()).map(|node| format!("http://node-{node}")).collect();
        let (nodes, mut membership) = (nodes(&list.join(" ")), Membership::default());
        let review = |round: &&str| {
            for (node, cluster) in nodes.iter().zip(round.chars()) {
                let answer = (cluster != '-').then(|| json!({ "clusterId": (cluster != '?').then_some(cluster) }));
                node.hear(&[answer.clone(), answer]);
            }
            membership.find_foreign(&Vec::from_iter(nodes.iter().map(Node::health)))
        };
        rounds.iter().map(review).collect::<Vec<_>>().remove(rounds.len() - 1)
    }

    #[test]
    fn a_node_is_foreign_unless_most_of_those_that_name_a_cluster_name_its_own() {
        assert_eq!(foreign_after(&["aba"]), [false, true, false]);
        assert_eq!(foreign_after(&["ab?a"]), [false, true, false, false]);
        assert_eq!(foreign_after(&["ab-"]), [true, true, false]);
        assert_eq!(foreign_after(&["a--"]), [false; 3]);
        assert_eq!(foreign_after(&["aaa", "abb"]), [true, false, false]);
    }

    /// Regression test: the only right node belonged to another cluster, by the word of two that had long gone.
    #[test]
    fn without_a_majority_that_answers_the_last_undisputed_cluster_is_the_right_one() {
        assert_eq!(foreign_after(&["aaa", "abb", "a--"]), [false, true, true]);
        assert_eq!(foreign_after(&["aaa", "b--"]), [true, false, false]);
        assert_eq!(foreign_after(&["aaa", "bb-", "b--"]), [false, false, true]);
    }
}
