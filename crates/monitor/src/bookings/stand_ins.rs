//! Whether travellers would miss a node that is taken out of service and stopped.
//!
//! "Safe to stop" is an all-clear, and so needs evidence. A node that has served in place of another is needed until one in service
//! is seen to serve that errand. A pause in the requests shows nothing.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::outcomes::{Errand, Outcomes};
use crate::policy::{BOOKING_COUNTS_FOR, FAILING_IS_FORGOTTEN_AFTER};

/// The nodes that have lately answered an errand here. Any may be taken out of service next.
#[derive(Debug, Default)]
pub struct StandIns(BTreeMap<(Errand, usize), Candidate>);

#[derive(Debug, Default)]
struct Candidate {
    answered_at: Timestamp,
    /// When another node has last failed before that. It is remembered while the node is out of service, because the gateway that has
    /// seen the failure may be restarted.
    preceding_failure: Option<Timestamp>,
}

/// A node has answered an errand after another one had failed it.
#[derive(Clone, Copy)]
pub struct Need {
    pub errand: Errand,
    pub node: usize,
    pub failed_at: Timestamp,
    pub answered_at: Timestamp,
}

impl StandIns {
    /// Takes an answer that is of use to a traveller, even if it only says that a seat is taken.
    pub fn note_answer(&mut self, errand: Errand, node: usize, began: Timestamp) {
        let candidate = self.0.entry((errand, node)).or_default();
        candidate.answered_at = candidate.answered_at.max(began);
    }

    /// Returns the nodes that have stood in for another, and that none of the `successors` has relieved.
    pub fn review(
        &mut self,
        outcomes: &Outcomes,
        out_of_service: &BTreeSet<usize>,
        successors: &BTreeSet<usize>,
        now: Timestamp,
    ) -> BTreeSet<usize> {
        self.0.retain(|_, candidate| now.since(candidate.answered_at) < FAILING_IS_FORGOTTEN_AFTER);

        let mut needed = BTreeSet::new();
        for (&(errand, node), candidate) in &mut self.0 {
            let answered_at = candidate.answered_at;
            let failures =
                outcomes.failures(errand).filter(|(other, all)| *other != node && *all.start() <= answered_at);
            let failed_at = failures.map(|(_, all)| answered_at.min(*all.end())).max().max(candidate.preceding_failure);
            let unmet = failed_at
                .filter(|&failed_at| !Need { errand, node, failed_at, answered_at }.is_met(successors, outcomes, now));
            if unmet.is_some() {
                needed.insert(node);
            }
            candidate.preceding_failure = unmet.filter(|_| out_of_service.contains(&node));
        }
        needed
    }
}

impl Need {
    /// Returns whether another of these `nodes` has served the errand since the failure.
    ///
    /// If that node has failed too, it has to serve at the same gateway, because the way from there may be at fault. And travellers
    /// have to do without their stand-in for a while, because it may serve only a few of them.
    pub fn is_met(self, nodes: &BTreeSet<usize>, outcomes: &Outcomes, now: Timestamp) -> bool {
        let is_idle = now.since(self.answered_at) >= BOOKING_COUNTS_FOR;
        let mut serving = BTreeSet::new();
        let mut in_doubt = BTreeSet::new();
        for (node, service) in outcomes.of(self.errand).filter(|(node, _)| *node != self.node && nodes.contains(node)) {
            let has_taken_over = is_idle && service.served_at > Some(self.answered_at);
            if service.failures.is_some() && !has_taken_over {
                in_doubt.insert(node);
            } else if service.served_at >= Some(self.failed_at) {
                serving.insert(node);
            }
        }
        !serving.is_subset(&in_doubt)
    }
}
