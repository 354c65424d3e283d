//! Whether travellers depend on nodes that the majority could spare.
//!
//! They do if their gateway can count on only a few nodes, if only a few get their bookings to the leader, or if they fall back on one
//! that is out of service.

use std::collections::{BTreeMap, BTreeSet};

use failover::Timestamp;

use super::outcomes::{Errand, Outcomes};
use super::stand_ins::{Need, StandIns};
use crate::policy::FAILING_IS_FORGOTTEN_AFTER;
use crate::status::majority;
use crate::usability::Usability;
use crate::{Contact, NodeStatus, Status};

/// Groups of nodes. Travellers need at least one node of each group.
pub type ReliedOn = BTreeSet<BTreeSet<usize>>;

/// What the travellers of a gateway need, whatever the majority.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Needs {
    pub groups: ReliedOn,
    /// The nodes that have served in place of others, and have not been relieved. They count once they are out of service, which a
    /// page knows sooner than a gateway does.
    pub stand_ins: BTreeSet<usize>,
}

impl Needs {
    /// Returns them without the groups' `nodes` that have ceased to run.
    pub(crate) fn among(&self, nodes: &[NodeStatus]) -> Self {
        let running =
            |group: &BTreeSet<usize>| BTreeSet::from_iter(group.iter().copied().filter(|node| may_run(*node, nodes)));
        let groups = self.groups.iter().map(running).filter(|group| !group.is_empty()).collect();
        Self { groups, stand_ins: self.stand_ins.clone() }
    }

    /// Returns the groups, with one for each stand-in that counts.
    pub(crate) fn relied_on(&self, nodes: &[NodeStatus]) -> ReliedOn {
        let counts = |node: &usize| may_run(*node, nodes) && nodes[*node].is_out_of_service();
        let stand_ins = self.stand_ins.iter().copied().filter(counts).map(|node| BTreeSet::from([node]));
        self.groups.iter().flat_map(|group| each_if_out_of_service(group.clone(), nodes)).chain(stand_ins).collect()
    }
}

/// Returns a `group`, or one for each of its nodes if all are out of service. They would otherwise all be safe to stop at once.
pub fn each_if_out_of_service(group: BTreeSet<usize>, nodes: &[NodeStatus]) -> ReliedOn {
    if group.iter().all(|node| nodes[*node].is_out_of_service()) {
        return group.into_iter().map(|node| BTreeSet::from([node])).collect();
    }
    ReliedOn::from([group])
}

fn may_run(node: usize, nodes: &[NodeStatus]) -> bool {
    nodes.get(node).is_some_and(|node| node.runs || node.contact == Contact::Unchecked)
}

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
    needs: Needs,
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
    /// Those of them that answer.
    in_reserve: BTreeSet<usize>,
    /// The nodes in service that answer this gateway's own requests. What another serves elsewhere is of no use to travellers here.
    within_reach: BTreeSet<usize>,
    /// The ways to the leader, if they may be lost before the majority is.
    ways_to_leader: ReliedOn,
}

impl Reliance {
    /// Takes what travellers needed when an earlier run ended `at` this time.
    pub fn resume(&mut self, needs: Needs, at: Timestamp) {
        if !needs.groups.is_empty() {
            self.note_use(at);
        }
        self.inherited = Inherited { needs, ended: at };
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
    pub fn review(&mut self, outcomes: &Outcomes, now: Timestamp) -> Needs {
        let is_recent = |at: Timestamp| now.since(at) < FAILING_IS_FORGOTTEN_AFTER;
        self.remaining.retain(|_, at| is_recent(*at));

        let Choice { is_known, fit, is_narrow, out_of_service, in_reserve, within_reach, ways_to_leader } =
            &self.choice;
        let Inherited { needs: inherited, ended } = &mut self.inherited;
        inherited.groups.retain(|_| is_recent(*ended) && (!is_known || fit.is_empty()));
        inherited.stand_ins.retain(|&node| {
            let need = |errand| Need { errand, node, failed_at: *ended, answered_at: *ended };
            is_recent(*ended) && !Errand::ALL.into_iter().all(|errand| need(errand).is_met(within_reach, outcomes, now))
        });

        let mut needs = inherited.clone();
        needs.stand_ins.extend(self.stand_ins.review(outcomes, out_of_service, within_reach, now));
        // One that is not fit cannot take the place of another.
        needs.groups.extend(self.remaining.keys().map(|node| BTreeSet::from([*node])));
        if self.used_at.is_some_and(is_recent) {
            let best = if fit.is_empty() { in_reserve } else { fit };
            needs.groups.extend((*is_narrow && !best.is_empty()).then(|| best.clone()));
            needs.groups.extend(ways_to_leader.iter().cloned());
        }
        needs
    }
}

impl Choice {
    fn of(status: &Status) -> Self {
        let (out_of_service, in_service): (BTreeSet<usize>, BTreeSet<usize>) =
            (0..status.nodes.len()).partition(|node| status.nodes[*node].is_out_of_service());
        let is_fit = |node: &usize| {
            status.usability(*node) == Usability::Fit || status.nodes[*node].contact == Contact::Unchecked
        };
        let is_within_reach = |node: &usize| status.usability(*node) >= Usability::WithinReach;
        // The members that the list lacks are of no use here, although a page may count on them.
        let are_few = |nodes: &BTreeSet<usize>| nodes.len() < majority(status.size);

        let fit: BTreeSet<usize> = in_service.iter().copied().filter(is_fit).collect();
        Self {
            is_known: status.is_complete,
            is_narrow: status.size > 1 && are_few(&fit) && !(status.is_stopped() && status.reports_quorum),
            fit,
            in_reserve: out_of_service.iter().copied().filter(|node| status.nodes[*node].answers()).collect(),
            out_of_service,
            within_reach: in_service.into_iter().filter(is_within_reach).collect(),
            ways_to_leader: status.ways_to_leader.iter().filter(|ways| are_few(ways)).cloned().collect(),
        }
    }

    /// Returns whether travellers have only nodes with a problem, although the cluster has a majority.
    fn is_exhausted(&self) -> bool {
        self.is_narrow && self.fit.is_empty()
    }
}
