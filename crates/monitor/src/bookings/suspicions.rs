//! Which nodes may be failing bookings, although that cannot be shown.
//!
//! A node is blamed when another one serves what it has failed. Gateways that do not hear each other may never learn that. A node
//! that keeps failing then gets no incident, but travellers cannot count on it either.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::ReliedOn;
use super::outcomes::{Errand, Outcomes};
use crate::streak::Streak;
use crate::usability::Usability;
use crate::{Attempt, NodeStatus, Status};

/// The attempts that each node has failed here while gateways were parted, since it was last seen to take a booking.
#[derive(Debug, Default)]
pub struct Suspicions(BTreeMap<usize, Streak>);

impl Suspicions {
    pub fn fail(&mut self, node: usize, attempt: Attempt, now: Timestamp) {
        self.0.entry(node).or_default().fail(attempt, now);
    }

    pub fn forget(&mut self, is_cleared: impl Fn(usize) -> bool) {
        self.0.retain(|node, _| !is_cleared(*node));
    }

    /// Returns the nodes whose failures are more than one traveller's mistakes. Pages may have gone to another gateway for a node, so
    /// the `outcomes` at all of them count in its favour.
    pub fn review(&mut self, outcomes: &Outcomes, now: Timestamp) -> BTreeSet<usize> {
        for (node, service) in outcomes.of(Errand::Booking) {
            self.0.retain(|suspected, streak| *suspected != node || service.served_at < streak.last());
        }
        self.0.values_mut().for_each(|streak| streak.review(0, now));
        self.0.iter().filter(|(_, streak)| streak.leaves_doubt()).map(|(node, _)| *node).collect()
    }
}

impl Status {
    /// Returns what travellers need because of the suspected nodes: one of the others. If none is left, any may be the one that works.
    pub(crate) fn needed_beside_suspected(&self) -> ReliedOn {
        if self.suspected.is_empty() {
            return ReliedOn::new();
        }

        let is_trusted = |node: &usize| {
            let is_in_service = !self.nodes[*node].is_out_of_service();
            is_in_service && self.usability(*node) >= Usability::Usable && !self.suspected.contains(node)
        };
        let trusted: BTreeSet<usize> = (0..self.nodes.len()).filter(is_trusted).collect();
        if trusted.is_empty() {
            return self.nodes_where(NodeStatus::answers).into_iter().map(|node| BTreeSet::from([node])).collect();
        }
        ReliedOn::from([trusted])
    }
}
