//! The nodes of a gateway, in a form that it can publish and that another can compare with its own.
//!
//! All gateways have to list the same nodes, and those without names in the same order, because their position is what people
//! call them. The ids that the nodes report decide, because two gateways may reach a node at different addresses. Where ids are missing, the addresses do.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::listing::{ADDRESS_DIGEST_BYTES, digest};
use crate::node::{Health, Node, reaches_any};

const ID_DIGEST_BYTES: usize = 8;

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Lineup {
    /// `None` until the checks have shown it.
    pub reaches_node: Option<bool>,
    /// A digest of the aliases of all addresses together, whatever their order.
    addresses: String,
    /// For each node, the position of its alias among the sorted ones.
    ranks: Vec<usize>,
    /// For each node, a digest of the ids of its cluster and of itself, as it has last reported them.
    ids: Vec<Option<String>>,
    /// The key of each node. Earlier versions have none.
    #[serde(default)]
    pub keys: Vec<String>,
    /// The keys of the nodes that have just answered, unless another has with the same id. Earlier versions have none.
    #[serde(default)]
    answering: Vec<String>,
    /// The keys of those whose checks fail. Of the others, only a limiter is heard, possibly another node, or nothing yet.
    #[serde(default)]
    down: Vec<String>,
    /// Whether every node has a name.
    #[serde(default)]
    are_named: bool,
}

/// How the nodes of two gateways compare.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Agreement {
    Same,
    OtherOrder,
    OtherNodes,
    #[default]
    Unknown,
}

impl Lineup {
    /// `aliases` stand for the addresses of the nodes: see [`crate::listing::aliases`].
    pub fn of(nodes: &[Node], aliases: &[String]) -> Self {
        let lineup = Self::new(aliases, &nodes.iter().map(Node::health).collect::<Vec<_>>());
        let answered = || nodes.iter().zip(&lineup.ids).filter(|(node, _)| node.has_just_answered());
        // If two addresses report the same id, either may lead to the wrong machine.
        let is_unique = |id: &Option<String>| id.is_none() || answered().filter(|(_, other)| *other == id).count() == 1;
        let answering = answered().filter(|(_, id)| is_unique(id));
        Self {
            keys: nodes.iter().map(|node| node.key.clone()).collect(),
            answering: answering.map(|(node, _)| node.key.clone()).collect(),
            down: nodes.iter().filter(|node| node.is_down()).map(|node| node.key.clone()).collect(),
            are_named: nodes.iter().all(Node::is_named),
            ..lineup
        }
    }

    fn new(addresses: &[String], healths: &[Health]) -> Self {
        let sorted: BTreeSet<&String> = addresses.iter().collect();
        let id = |Health { last_report, .. }: &Health| {
            Some(digest(last_report.cluster_id.iter().chain([last_report.id.as_ref()?]), ID_DIGEST_BYTES))
        };
        Self {
            reaches_node: reaches_any(healths),
            addresses: digest(sorted.iter().copied(), ADDRESS_DIGEST_BYTES),
            ranks: addresses.iter().map(|address| sorted.iter().filter(|other| **other < address).count()).collect(),
            ids: healths.iter().map(id).collect(),
            keys: Vec::new(),
            answering: Vec::new(),
            down: Vec::new(),
            are_named: false,
        }
    }

    /// Returns for each key whether its node is reached, as far as the gateway can tell.
    pub fn reached(&self) -> BTreeMap<String, bool> {
        let down = self.down.iter().map(|key| (key.clone(), false));
        down.chain(self.answering.iter().map(|key| (key.clone(), true))).collect()
    }

    /// Compares the nodes as pages of this version find them: by their names if both have the same, otherwise by position.
    pub fn compare_machines(&self, other: &Self) -> Agreement {
        self.compare(other.in_order_of(self).as_ref().unwrap_or(other))
    }

    /// Returns these nodes in the order of the `other` ones, if all have the same names.
    fn in_order_of(&self, other: &Self) -> Option<Self> {
        if !self.are_named || !other.are_named || self.ranks.len() != other.keys.len() {
            return None;
        }

        let position = |key: &String| self.keys.iter().position(|own| own == key);
        let positions: Vec<usize> = other.keys.iter().map(position).collect::<Option<_>>()?;
        Some(Self {
            ranks: positions.iter().map(|position| self.ranks.get(*position).copied()).collect::<Option<_>>()?,
            ids: positions.iter().map(|position| self.ids.get(*position).cloned()).collect::<Option<_>>()?,
            keys: other.keys.clone(),
            ..self.clone()
        })
    }

    /// Compares the nodes position by position.
    pub fn compare(&self, other: &Self) -> Agreement {
        let count = self.ranks.len();
        let has_same_addresses = self.addresses == other.addresses;
        // A gateway that reaches no node may remember what was at these addresses before the cluster was recreated.
        let is_either_blind = self.reaches_node == Some(false) || other.reaches_node == Some(false);
        if is_either_blind && has_same_addresses && self.ranks == other.ranks {
            return Agreement::Same;
        }

        let (own_ids, other_ids) = (self.known_ids(), other.known_ids());
        let all: BTreeSet<_> = own_ids.iter().chain(&other_ids).map(|(_, id)| id).collect();
        // For each id here and each id there: whether they are equal, and whether their positions are.
        let pairs =
            || own_ids.iter().flat_map(|own| other_ids.iter().map(move |other| (own.1 == other.1, own.0 == other.0)));
        let have_no_ids = self.ids.iter().chain(&other.ids).all(Option::is_none);
        if other.ranks.len() != count || all.len() > count {
            Agreement::OtherNodes
        } else if pairs().filter(|pair| *pair == (true, true)).count() == count {
            Agreement::Same
        } else if pairs().any(|pair| pair == (true, false)) || (has_same_addresses && self.ranks != other.ranks) {
            Agreement::OtherOrder
        } else if pairs().any(|pair| pair == (false, true)) {
            Agreement::OtherNodes
        } else if has_same_addresses {
            Agreement::Same
        } else if have_no_ids && self.reaches_node.is_some() && other.reaches_node.is_some() {
            Agreement::OtherNodes
        } else {
            Agreement::Unknown
        }
    }

    /// Returns the machines that both lists have, each with its position here and there. A gateway that has restarted beside a dead
    /// node does not know its id, so that counts as the same unless the lists are known to differ.
    pub fn common_machines(&self, other: &Self) -> Vec<(usize, usize)> {
        let other_ids = other.known_ids();
        let pair = |(here, id)| other_ids.iter().find(|(_, known)| *known == id).map(|(there, _)| (here, *there));
        let mut common: Vec<_> = self.known_ids().into_iter().filter_map(pair).collect();

        if !common.is_empty() && self.compare(other) == Agreement::Unknown {
            let has_other_name = |at: usize| self.are_named && self.keys.get(at) != other.keys.get(at);
            let dead = (0..self.ranks.len()).filter(|at| self.misses(*at) && other.misses(*at) && !has_other_name(*at));
            common.extend(dead.map(|at| (at, at)));
        }
        common
    }

    /// Returns whether both lists share machines, and have the same key for each of them and for no others. One may have more nodes.
    pub fn has_same_keys(&self, other: &Self) -> bool {
        let other_ids = other.known_ids();
        let mut shares_machine = false;
        for (here, own_id) in self.known_ids() {
            for (there, other_id) in &other_ids {
                let is_same_key = self.keys.get(here).is_some_and(|key| other.keys.get(*there) == Some(key));
                if is_same_key != (own_id == *other_id) {
                    return false;
                }
                shares_machine |= is_same_key;
            }
        }
        shares_machine
    }

    fn misses(&self, position: usize) -> bool {
        self.keys.get(position).is_some_and(|key| !self.answering.contains(key))
    }

    /// Returns the ids with their positions. If two addresses report the same, as behind a load balancer, none says anything.
    fn known_ids(&self) -> Vec<(usize, &String)> {
        let ids = self.ids.iter().enumerate();
        let known: Vec<_> = ids.filter_map(|(position, id)| Some((position, id.as_ref()?))).collect();
        let distinct: BTreeSet<_> = known.iter().map(|(_, id)| id).collect();
        if distinct.len() == known.len() { known } else { Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::Agreement::*;
    use super::*;

    /// Reads nodes such as `a=1 b= c`: at the address `a` with the id 1, at `b` without an id, and at `c`, which is down.
    fn lineup(nodes: &str) -> Lineup {
        let node = |node: &str| match node.split_once('=') {
            Some((address, id)) => {
                let (cluster, id) = id.split_once('/').unwrap_or(("c", id));
                let health = json!({ "clusterId": cluster, "nodeId": Some(id).filter(|id| !id.is_empty()) });
                (address.to_owned(), Health::after(&[Some(health)]))
            }
            None => (node.to_owned(), Health::after(&[None])),
        };
        let (addresses, healths): (Vec<_>, Vec<_>) = nodes.split(' ').map(node).unzip();
        Lineup::new(&addresses, &healths)
    }

    #[test]
    fn the_ids_of_the_nodes_decide_and_their_addresses_where_there_are_none() {
        let cases = [
            ("a=1 b=2 c=3", "a=1 b=2 c=3", Same),
            ("a=1 b=2 c=3", "a b c", Same),
            ("own=1 b=2 c=3", "a=1 own=2 c=3", Same),
            ("a= b= c", "a= b= c", Same),
            ("a=0 b=0", "a=0 b=0", Same),
            ("a=3 b=1 c=3", "a=1 b=2 c=3", Same),
            ("a=1 b=2 c=3", "b=2 a=1 c=3", OtherOrder),
            ("own=1 b=2 c", "own=2 a=1 c", OtherOrder),
            ("a b c=3", "b a c=3", OtherOrder),
            ("a= b= c=", "c= a= b=", OtherOrder),
            ("a=1 b=2 c=3", "a=1 b=2", OtherNodes),
            ("a=1 b=2 c=3", "a=1 b=2 d=4", OtherNodes),
            ("a=1 b c", "a=2 b c", OtherNodes),
            ("a=1 b=2", "x=test/1 y=test/2", OtherNodes),
            ("a= b= c=", "a= b= d=", OtherNodes),
            ("own=1 b=2 c", "a=1 own=2 c", Unknown),
            ("own=1 b=2 balancer=1", "a=1 own=2 balancer=2", Unknown),
        ];
        for (one, other, expected) in cases {
            assert_eq!(lineup(one).compare(&lineup(other)), expected, "{one} and {other}");
            assert_eq!(lineup(other).compare(&lineup(one)), expected, "{other} and {one}");
        }
    }

    /// Regression test: "Give all gateways the same nodes", to two that had them, after the cluster had been recreated.
    #[test]
    fn a_gateway_that_reaches_no_node_does_not_differ_by_the_ids_that_it_remembers_at_the_same_addresses() {
        let cases = [
            ("a=old/1 b=old/2", Same),
            ("a=2 b=1", Same),
            ("x=test/1 y=test/2", OtherNodes),
            ("b=2 a=1", OtherOrder),
            ("b=1 a=2", Same),
            ("a=1 d=4", OtherNodes),
        ];
        for (remembered, expected) in cases {
            let (blind, other) = (Lineup { reaches_node: Some(false), ..lineup(remembered) }, lineup("a=1 b=2"));
            assert_eq!([blind.compare(&other), other.compare(&blind)], [expected; 2], "{remembered}");
        }
    }

    #[test]
    fn nodes_with_the_same_names_need_no_common_order_but_each_name_has_to_mean_one_machine() {
        let named = |names: &str, nodes: &str| Lineup {
            keys: names.split(' ').map(str::to_owned).collect(),
            are_named: true,
            ..lineup(nodes)
        };
        let own = named("Paris Lyon", "a=1 b=2");
        let cases = [
            (named("Lyon Paris", "b=2 a=1"), Same),
            (named("Lyon Paris", "b a"), Same),
            (named("Lyon Paris", "own=2 a=1"), Same),
            (named("Lyon Paris", "a=1 b=2"), OtherOrder),
            (named("Lyon Nice", "b=2 c=3"), OtherNodes),
            (lineup("b=2 a=1"), OtherOrder),
        ];
        for (index, (other, expected)) in cases.into_iter().enumerate() {
            assert_eq!(own.compare_machines(&other), expected, "case {index}");
        }
    }

    #[test]
    fn two_lists_share_the_machines_with_the_same_id_and_a_dead_one_if_nothing_else_differs() {
        let with_keys = |nodes: &str| {
            let keys = nodes.split(' ').map(str::to_owned);
            Lineup {
                keys: keys.clone().collect(),
                answering: keys.filter(|key| key.contains('=')).collect(),
                ..lineup(nodes)
            }
        };
        let restarted = with_keys("own=1 b=2 c");

        let common = |nodes| restarted.common_machines(&with_keys(nodes));
        assert_eq!(common("a=1 b=2 own"), [(0, 0), (1, 1), (2, 2)]);
        assert_eq!(common("a=1 b=2 new=4"), [(0, 0), (1, 1)]);
        assert_eq!(common("b=2 a=1 own"), [(0, 1), (1, 0)]);
        assert_eq!([common("own=2"), common("a b own")], [vec![(1, 0)], vec![]]);
    }

    #[test]
    fn a_shorter_or_longer_list_has_the_same_keys_unless_one_of_them_means_another_machine() {
        let named =
            |nodes: &str| Lineup { keys: nodes.split(' ').map(|node| node[..1].into()).collect(), ..lineup(nodes) };
        let own = named("a=1 b=2 c=3");

        for same in ["b=2 c=3", "c=3 b", "a=1 b=2 c=3 d=4"] {
            assert!(own.has_same_keys(&named(same)), "{same}");
        }
        for other in ["a=1 b=3", "a=1 d=2", "a=test/1 b=test/2", "d=4 e=5", "a= b="] {
            assert!(!own.has_same_keys(&named(other)), "{other}");
        }
    }

    #[test]
    fn other_addresses_are_no_fault_before_the_nodes_could_say_who_they_are() {
        let starting = |address: &str| Lineup::new(&[address.to_owned()], &[Health::default()]);
        assert_eq!(starting("a").compare(&starting("own")), Unknown);
    }

    #[test]
    fn a_gateway_says_that_it_reaches_no_node_only_when_it_has_checked_all() {
        let addresses = ["a", "b"].map(str::to_owned);
        let reaches = |first: Option<serde_json::Value>, second: &[_]| {
            Lineup::new(&addresses, &[Health::after(&[first]), Health::after(second)]).reaches_node
        };

        assert_eq!(
            [reaches(None, &[]), reaches(None, &[None]), reaches(Some(json!({})), &[])],
            [None, Some(false), Some(true)]
        );
    }

    #[test]
    fn the_order_still_counts_if_only_some_nodes_have_names() {
        let of = |nodes| crate::testing::gateway(&crate::testing::configuration(nodes, "")).lineup();

        assert_eq!(of("Paris=http://a http://b").compare_machines(&of("http://b Paris=http://a")), OtherOrder);
    }

    /// Regression test: a frozen node was "reached by another gateway", at which its name led to another node.
    #[test]
    fn a_gateway_vouches_for_neither_of_two_addresses_at_which_the_same_node_answers() {
        let nodes = crate::testing::nodes("Paris=http://a Lyon=http://b Nice=http://c");
        nodes.iter().zip([0, 1, 1]).for_each(|(node, id)| node.hear(&[Some(serde_json::json!({ "nodeId": id }))]));
        assert_eq!(Lineup::of(&nodes, &[]).reached(), [("Paris".into(), true)].into());
    }
}
