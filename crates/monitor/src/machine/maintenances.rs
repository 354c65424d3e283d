//! When the observer has seen each maintenance begin, by its own clock.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use crate::Contact;
use crate::evidence::Evidence;

#[derive(Debug, Default)]
pub struct Maintenances {
    /// The nodes that were known to be in service at the last review.
    in_service: BTreeSet<usize>,
    began: BTreeMap<usize, Timestamp>,
}

impl Maintenances {
    pub fn review(&mut self, nodes: &[Evidence], now: Timestamp) {
        for (node, evidence) in nodes.iter().enumerate() {
            if evidence.is_planned() {
                if self.in_service.remove(&node) {
                    self.began.insert(node, now);
                }
            } else if evidence.contact() != Contact::Unchecked {
                self.in_service.insert(node);
                self.began.remove(&node);
            }
        }
    }

    /// See [`crate::NodeStatus::left_service_at`].
    pub fn began(&self, node: usize) -> Option<Timestamp> {
        self.began.get(&node).copied()
    }
}
