//! The wording of all that operators are told. Pure functions. Here is how sentences name nodes and gateways.

pub mod advice;
pub mod gateways;
pub mod incident;
pub mod margin;
pub mod matrix;
pub mod node;
pub mod summary;

use crate::api_service::failover::NodeState;
use crate::config::topology;
use crate::i18n::problems::problems;
use crate::i18n::situation::situation as texts;
use crate::i18n::status::status;
use crate::i18n::{Lang, lang};
use crate::store::cluster::Overview;
use crate::words::{count, node_label, node_name};

/// Of more nodes than this, a sentence names only the first few.
const MOST_NAMED: usize = 16;

/// Returns "node 0", "nodes 0 and 3", "nodes 0, 1 and 2" or "nodes 0, 1, 2 and 997 others".
pub fn names(nodes: &[usize]) -> String {
    if let [one] = nodes {
        return node_name(*one);
    }
    enumerate(nodes, |node| node_label(*node)).map(|all| texts().nodes.fill([&all])).unwrap_or_default()
}

/// Returns "a", "a, b and c" or "a, b, c and 997 others"; `None` if there is nothing to name.
pub(crate) fn enumerate<T>(all: &[T], name: impl Fn(&T) -> String) -> Option<String> {
    let (before, last) = match all.split_last()? {
        (only, []) => return Some(name(only)),
        _ if all.len() > MOST_NAMED => (&all[..3], problems().others.fill([&count(all.len() - 3)])),
        (last, before) => (before, name(last)),
    };
    Some(format!("{}{}{last}", before.iter().map(name).collect::<Vec<_>>().join(", "), texts().and))
}

/// Returns the nodes with the article that French requires: "le nœud 0", "les nœuds 0 et 1".
pub fn with_article(nodes: &[usize]) -> String {
    let names = names(nodes);
    match (lang(), nodes.len()) {
        (_, 1) => with_article_of_one(&names),
        (Lang::En, _) | (_, 0) => names,
        (Lang::Fr, _) => format!("les {names}"),
    }
}

pub fn with_article_of_one(node: &str) -> String {
    match lang() {
        Lang::En => node.to_owned(),
        Lang::Fr => format!("le {node}"),
    }
}

/// Returns the name of a machine that may not be in the list, with its article, or else its address.
pub(crate) fn machine_name(id: &str) -> String {
    match topology::name_of(id) {
        Some(name) => with_article_of_one(&status().node.fill([&name])),
        None => topology::describe(id),
    }
}

/// Returns "Gateway b.example cannot be reached."; `None` if `origins` is empty.
pub(crate) fn gateways_lost(origins: &[String]) -> Option<String> {
    Some(texts().gateways_lost.of(origins.len()).fill([&hosts(origins)?]))
}

/// Returns "a.example and b.example"; `None` if `origins` is empty.
pub(crate) fn hosts(origins: &[String]) -> Option<String> {
    enumerate(origins, |origin| host(origin).to_owned())
}

pub(crate) fn host(origin: &str) -> &str {
    origin.rsplit('/').next().unwrap_or(origin)
}

/// Returns "node 1 is preferred but unavailable; served by node 2"; `None` while the preferred node is in use or none
/// is chosen.
pub fn preferred_sentence(overview: &Overview) -> Option<String> {
    let preferred = node_name(overview.preferred_but_unavailable()?);
    let back = overview.preferred_state.is_some_and(NodeState::answers);
    let current = overview.current.map(node_name);
    let text = status();
    Some(match (current, back) {
        (Some(current), false) => text.unavailable_beside.sentence([&preferred, &current]),
        (Some(current), true) => text.returning_beside.sentence([&preferred, &current]),
        (None, _) => text.unavailable.sentence([&preferred]),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::speaking;
    use crate::operator::examples::english;

    #[test]
    fn a_sentence_counts_the_nodes_that_are_too_many_to_name() {
        let named = |nodes| speaking(Lang::En, || names(&Vec::from_iter(0..nodes)));
        assert!(named(16).ends_with("13, 14 and 15"), "{}", named(16));
        assert!(named(1_000).ends_with("0, 1, 2 and 997 others"), "{}", named(1_000));
    }

    #[test]
    fn a_preferred_node_that_does_not_serve_is_named_with_the_one_that_does() {
        let overview = Overview {
            healthy: 2,
            total: 3,
            usable: 2,
            quorum: Some(true),
            current: Some(2),
            preferred: Some(1),
            preferred_state: Some(NodeState::Failed),
            highest_commit: None,
            mode: crate::api_service::failover::ClusterMode::Degraded,
            local_fault: None,
            required: None,
        };
        let words = |lang| speaking(lang, || preferred_sentence(&overview)).map(|text| text.replace('\u{a0}', " "));
        assert_eq!(words(Lang::En).as_deref(), Some("Node 1 is preferred but unavailable: requests go to node 2."));
        assert_eq!(
            words(Lang::Fr).as_deref(),
            Some("Le nœud 1 est préféré mais indisponible : les requêtes vont au nœud 2.")
        );

        let returning = Overview { preferred_state: Some(NodeState::Recovering), ..overview.clone() };
        let alone = Overview { current: None, ..overview.clone() };
        assert_eq!(
            [returning, alone].map(|overview| english(|| preferred_sentence(&overview).unwrap_or_default())),
            [
                "Node 1 is preferred and recovering: requests still go to node 2.",
                "Node 1 is preferred but unavailable."
            ]
        );

        let served = Overview { current: Some(1), ..overview };
        assert_eq!(preferred_sentence(&served), None);
    }

    #[test]
    fn french_has_an_article_before_one_node_and_before_several() {
        let named = |nodes: &[usize]| speaking(Lang::Fr, || with_article(nodes)).replace('\u{a0}', " ");
        assert_eq!([named(&[]), named(&[1]), named(&[0, 1, 3])], ["", "le nœud 1", "les nœuds 0, 1 et 3"]);
    }
}
