//! Which nodes may be failing bookings, although that cannot be shown.
//!
//! A node is blamed when another one serves what it has failed. Gateways that do not hear each other may never learn that. A node
//! that keeps failing then gets no incident, but travellers cannot count on it either.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::outcomes::{Errand, Outcomes};
use super::{ReliedOn, is_lost, is_restarted_since};
use crate::policy::{FAILING_FOR, FAILURE_COUNTS_FOR};
use crate::streak::Streak;
use crate::usability::Usability;
use crate::{Attempt, NodeStatus, Status};

#[derive(Debug, Default)]
pub struct Suspicions {
    /// The attempts that each node has failed here while gateways were parted, since it was last trusted.
    failures: BTreeMap<usize, Streak>,
    /// When any node had last taken one, as of the last review.
    served_at: Option<Timestamp>,
}

impl Suspicions {
    pub fn fail(&mut self, node: usize, attempt: Attempt, now: Timestamp) {
        self.failures.entry(node).or_default().fail(attempt, now);
    }

    /// Continues a suspicion of an earlier run. Until that has `ended`, other nodes may have taken bookings.
    pub fn resume(&mut self, node: usize, failed_at: Timestamp, ended: Timestamp) {
        self.failures.insert(node, Streak::doubtful(failed_at));
        self.served_at = Some(ended);
    }

    /// Returns the suspected nodes, each with its last failure.
    pub fn all(&self) -> impl Iterator<Item = (usize, Timestamp)> {
        let suspected = self.failures.iter().filter(|(_, streak)| streak.leaves_doubt());
        suspected.filter_map(|(node, streak)| Some((*node, streak.last()?)))
    }

    /// Forgets the failures that a stop or the loss of their node may explain. A suspicion from before ends only with a restart.
    pub fn excuse(&mut self, status: &Status) {
        self.failures.retain(|&node, streak| {
            if streak.leaves_doubt() {
                streak.since().is_some_and(|first| !is_restarted_since(node, first, status))
            } else {
                !is_lost(node, status) && !status.is_stopped()
            }
        });
    }

    /// Returns the nodes whose failures are more than one traveller's mistakes. Pages may have gone to another gateway for a node, so
    /// the `outcomes` at all of them count in its favour.
    pub fn review(&mut self, outcomes: &Outcomes, now: Timestamp) -> BTreeSet<usize> {
        let served_at = |node: usize| {
            let services = outcomes.of(Errand::Booking).filter(|(other, _)| *other == node);
            services.filter_map(|(_, service)| service.served_at).max()
        };

        // Nodes that have failed only while no other took a booking may have recovered together, without each being asked.
        let has_just_recovered = |(node, streak): (&usize, &Streak)| {
            streak.leaves_doubt() && served_at(*node) >= streak.last() && served_at(*node) > self.served_at
        };
        if self.failures.iter().any(has_just_recovered) {
            self.failures.retain(|_, streak| streak.since() < self.served_at);
        }
        self.served_at = self.served_at.max(outcomes.served_at(Errand::Booking));

        // One booking that it takes does not clear a node.
        self.failures.retain(|node, streak| {
            let calm_for = if streak.leaves_doubt() { FAILURE_COUNTS_FOR } else { FAILING_FOR };
            streak.last().is_some_and(|last| served_at(*node) < Some(last) || now.since(last) < calm_for)
        });

        self.failures.values_mut().for_each(|streak| streak.review(0, now));
        self.all().map(|(node, _)| node).collect()
    }
}

impl Status {
    /// Returns the nodes that may be failing bookings, whatever else is wrong with them.
    pub fn suspected(&self) -> BTreeSet<usize> {
        self.nodes_where(|node| node.is_suspected).into_iter().collect()
    }

    /// Returns what travellers need because of the suspected nodes: one of the others. If none is left, any may be the one that works.
    pub(crate) fn needed_beside_suspected(&self) -> ReliedOn {
        if !self.nodes.iter().any(|node| node.is_suspected) {
            return ReliedOn::new();
        }

        let is_trusted = |node: &usize| {
            let is_in_service = !self.nodes[*node].is_out_of_service();
            is_in_service && self.usability(*node) >= Usability::Usable
        };
        let trusted: BTreeSet<usize> = (0..self.nodes.len()).filter(is_trusted).collect();
        if trusted.is_empty() {
            return self.nodes_where(NodeStatus::answers).into_iter().map(|node| BTreeSet::from([node])).collect();
        }
        ReliedOn::from([trusted])
    }
}
