//! What the failover has learned about each node, as the monitor takes it.

use leptos::prelude::*;
use monitor::{NodeFacts, Observation};

use super::Operator;
use crate::store::cluster::NodeHandle;

pub(super) fn observations(operator: Operator) -> impl Iterator<Item = Observation> {
    let addresses = addresses(operator);
    let machines = monitor::machines(&addresses);
    addresses.into_iter().zip(machines).enumerate().map(move |(index, ((facts, _), machine))| {
        let facts = match machine {
            Some(first) => facts.repeating(Some(first).filter(|first| *first != index)),
            None => facts.without_identity(),
        };
        Observation::Node(index, facts.throttled_at(operator.api.client().check_throttled_at(index)))
    })
}

/// Returns which machine each address leads to. See [`monitor::machines`].
pub(super) fn machines(operator: Operator) -> Vec<Option<usize>> {
    monitor::machines(&addresses(operator))
}

fn addresses(operator: Operator) -> Vec<(NodeFacts, Option<usize>)> {
    let cluster = operator.cluster;
    let address = |(index, node): (usize, NodeHandle)| {
        node.with_untracked(|node| (NodeFacts::new(node, cluster.maintenance_of(index)), node.same_as.or(Some(index))))
    };
    untrack(|| cluster.nodes().get().into_iter().enumerate().map(address).collect())
}
