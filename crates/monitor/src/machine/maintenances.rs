//! Since when the observer has known each node to be out of service, by its own clock.

use std::collections::BTreeMap;

use failover::{Maintenance, Timestamp};

use crate::evidence::Evidence;

#[derive(Debug, Default)]
pub struct Maintenances(BTreeMap<usize, Timestamp>);

impl Maintenances {
    pub fn review(&mut self, nodes: &[Evidence], now: Timestamp) {
        for (node, evidence) in nodes.iter().enumerate() {
            if evidence.maintenance() == Some(Maintenance::OutOfService) {
                self.0.entry(node).or_insert(now);
            } else {
                self.0.remove(&node);
            }
        }
    }

    /// See [`crate::NodeStatus::seen_out_since`].
    pub fn seen_since(&self, node: usize) -> Option<Timestamp> {
        self.0.get(&node).copied()
    }
}
