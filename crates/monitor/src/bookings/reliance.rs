//! Whether travellers depend on nodes that the majority could spare.
//!
//! They do if their gateway can count on only a few nodes, or if they fall back on one that is out of service.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::outcomes::{Errand, Outcomes};
use super::stand_ins::{Need, StandIns};
use crate::policy::FAILING_IS_FORGOTTEN_AFTER;
use crate::status::majority;
use crate::{Contact, Key, NodeStatus, Status};

/// Groups of nodes. Travellers need at least one node of each group.
pub type ReliedOn = BTreeSet<BTreeSet<usize>>;

#[derive(Debug, Default)]
pub struct Reliance {
    choice: Choice,
    /// When a traveller was last served through this gateway.
    used_at: Option<Timestamp>,
    /// While no node is fit: the last few that were, and those that have served since. Each has the time of its last use.
    remaining: BTreeMap<usize, Timestamp>,
    stand_ins: StandIns,
    inherited: Inherited,
}

/// What travellers needed when an earlier run ended. The record does not say for which errand.
#[derive(Debug, Default)]
struct Inherited {
    groups: ReliedOn,
    ended: Timestamp,
}

/// Where travellers can turn, by the last status.
#[derive(Debug, Default)]
struct Choice {
    /// The observer has had the time to find the problems of the nodes.
    is_known: bool,
    /// The nodes in service that are not known to fail travellers here.
    fit: BTreeSet<usize>,
    /// So few are fit that the cluster could survive the loss of them all, and it has a majority.
    is_narrow: bool,
    /// Pages ask these last.
    out_of_service: BTreeSet<usize>,
    /// The others that run, whatever their problems.
    in_service: BTreeSet<usize>,
}

impl Reliance {
    /// Takes what travellers needed when an earlier run ended `at` this time.
    pub fn resume(&mut self, groups: ReliedOn, at: Timestamp) {
        if !groups.is_empty() {
            self.note_use(at);
        }
        self.inherited = Inherited { groups, ended: at };
    }

    /// Takes the status by which the following requests are judged.
    pub fn follow(&mut self, status: &Status) {
        let before = std::mem::replace(&mut self.choice, Choice::of(status));
        if !self.choice.is_exhausted() {
            return self.remaining.clear();
        }

        if let Some(used_at) = self.used_at.filter(|_| before.is_narrow) {
            self.remaining.extend(before.fit.into_iter().map(|node| (node, used_at)));
        }
        self.remaining.retain(|node, _| status.nodes.get(*node).is_some_and(|node| node.contact != Contact::Lost));
    }

    pub fn note_use(&mut self, at: Timestamp) {
        self.used_at = self.used_at.max(Some(at));
    }

    /// Takes a request of a traveller that any node has served.
    pub fn note_served(&mut self, errand: Errand, node: usize, began: Timestamp, now: Timestamp) {
        self.stand_ins.note_answer(errand, node, began);
        self.note_use(now);
        if self.choice.is_exhausted() {
            self.remaining.insert(node, now);
        }
    }

    /// Takes a booking whose seat a node has found taken.
    pub fn note_taken_seat(&mut self, node: usize, began: Timestamp) {
        self.stand_ins.note_answer(Errand::Booking, node, began);
    }

    /// Returns what travellers need. A pause in their requests does not show that they have ceased to.
    pub fn review(&mut self, outcomes: &Outcomes, now: Timestamp) -> ReliedOn {
        let is_recent = |at: Timestamp| now.since(at) < FAILING_IS_FORGOTTEN_AFTER;
        self.remaining.retain(|_, at| is_recent(*at));

        let Choice { is_known, fit, is_narrow, out_of_service, in_service } = &self.choice;
        let Inherited { groups: inherited, ended } = &mut self.inherited;
        let is_met = |errand| Need { errand, failed_at: *ended, answered_at: *ended }.is_met(in_service, outcomes, now);
        inherited.retain(|group| {
            let stands_in = group.is_subset(out_of_service) && !Errand::ALL.into_iter().all(is_met);
            is_recent(*ended) && (!is_known || fit.is_empty() || stands_in)
        });
        let mut groups = inherited.clone();

        // One that is not fit cannot take the place of another.
        let stand_ins = self.stand_ins.review(outcomes, out_of_service, in_service, now).into_iter();
        groups.extend(stand_ins.chain(self.remaining.keys().copied()).map(|node| BTreeSet::from([node])));
        if *is_narrow && !fit.is_empty() && self.used_at.is_some_and(is_recent) {
            groups.insert(fit.clone());
        }
        groups
    }
}

impl Choice {
    fn of(status: &Status) -> Self {
        let fit: BTreeSet<usize> = (0..status.nodes.len()).filter(|node| is_fit(*node, status)).collect();
        let are_few = status.total > 1 && fit.len() < majority(status.size).min(status.total);
        Self {
            is_known: status.is_complete,
            is_narrow: are_few && !(status.is_stopped() && status.reports_quorum),
            fit,
            out_of_service: BTreeSet::from_iter(status.nodes_where(NodeStatus::is_out_of_service)),
            in_service: BTreeSet::from_iter(status.nodes_where(|node| node.runs && !node.is_out_of_service())),
        }
    }

    /// Returns whether travellers have only nodes with a problem, although the cluster has a majority.
    fn is_exhausted(&self) -> bool {
        self.is_narrow && self.fit.is_empty()
    }
}

fn is_fit(index: usize, status: &Status) -> bool {
    let node = &status.nodes[index];
    let serves = node.is_member
        && node.contact.answers_well()
        && node.problems.iter().all(|problem| problem.key == Key::Slow(index))
        && status.link_to_leader(index).is_none_or(|(one, other)| status.problem(Key::Link(one, other)).is_none());
    !node.is_out_of_service() && (serves || node.contact == Contact::Unchecked)
}
