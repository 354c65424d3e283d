//! The arithmetic of what can be spared.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Bookings, Contact, Fault, Key, Problem, Remedy, Status, majority};

/// What remains of the majority after a node is stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remainder {
    /// The majority remains, and this many further nodes may fail.
    Majority(usize),
    NoMajority,
    /// The majority remains, but travellers fall back on this node.
    TravellersUnserved,
    /// The majority remains, but bookings may not get to its leader.
    NoWayToLeader,
    /// The node does not count towards the majority now, so stopping it has no effect.
    Unchanged,
}

impl Status {
    /// Returns how many nodes may fail, whichever they are, without stopping bookings; `None` until all are checked, and while
    /// bookings are in doubt.
    pub fn may_fail(&self) -> Option<usize> {
        if !self.is_checked() || self.are_bookings_in_doubt() {
            return None;
        }
        Some(self.spares(&[]).unwrap_or(0))
    }

    /// Returns how many more nodes may fail once `node` is stopped; `None` if bookings may need it.
    pub fn without(&self, node: usize) -> Option<usize> {
        self.spares(&self.addresses_of(node))
    }

    /// Returns whether the nodes that remain without the `stopped` one may be parted unseen. Only one end of a link may test
    /// it, so a single node that gives no report can hide a cut.
    pub fn is_majority_untold(&self, stopped: Option<usize>) -> bool {
        let silent =
            self.nodes_where(|node| node.answers() && (!node.reports_quorum || node.unreported_since.is_some()));
        !self.reports_quorum || silent.into_iter().any(|node| Some(node) != stopped)
    }

    /// Returns the entries of the list that lead to the same machine.
    fn addresses_of(&self, node: usize) -> Vec<usize> {
        let machine = |address: usize| match self.problem(Key::Misconfigured(address)) {
            Some(Problem { fault: Fault::SameAs(first), .. }) => *first,
            _ => address,
        };
        (0..self.nodes.len()).filter(|other| machine(*other) == machine(node)).collect()
    }

    /// Returns what remains after `node` is stopped; `None` while this is unknown, or bookings have stopped anyway.
    pub fn remainder(&self, node: usize) -> Option<Remainder> {
        if !self.is_checked() || self.bookings == Bookings::No {
            return None;
        }

        Some(match self.without(node) {
            Some(_) if self.nodes[node].is_member && !self.nodes[node].votes => Remainder::Unchanged,
            Some(left) => Remainder::Majority(left),
            None if self.tolerance(&self.addresses_of(node)).is_some() => {
                if self.last_ways_to_leader().contains(&node) {
                    Remainder::NoWayToLeader
                } else {
                    Remainder::TravellersUnserved
                }
            }
            // A node that is merely silent may still vote.
            None if self.problem(Key::CutOff(node)).is_some() => Remainder::Unchanged,
            None => Remainder::NoMajority,
        })
    }

    /// Returns the nodes that cannot be taken out of service, which are those that [`Self::without`] has no answer for.
    pub fn not_spare(&self) -> Vec<usize> {
        let pair = |problem: &Problem| match (problem.key, problem.fault) {
            (Key::Misconfigured(one), Fault::SameAs(other)) => Some((one, other)),
            _ => None,
        };
        let pairs = self.problems.iter().filter_map(pair).chain(self.unsound_links());
        let mut special: BTreeSet<usize> = pairs.flat_map(|(one, other)| [one, other]).collect();
        special.extend(self.relied_on.iter().flatten());
        special.extend(self.last_ways_to_leader());

        // The others differ only in being dependable, so one count serves for a thousand of them.
        let mut known = [None; 2];
        let is_needed = |node: &usize| {
            let count = || self.without(*node).is_none();
            if special.contains(node) {
                return count();
            }
            *known[usize::from(self.nodes[*node].is_dependable)].get_or_insert_with(count)
        };
        (0..self.nodes.len()).filter(is_needed).collect()
    }

    /// Returns the running nodes that bookings may need. A leader that keeps the others from electing one is not among them.
    ///
    /// Any address of a node that is listed twice may be the real one, since the one that is counted may lead to a clone.
    pub fn indispensable(&self) -> Vec<usize> {
        let may_any_run = self.has_unidentified_voter();
        let may_vote = |index: usize| {
            let node = &self.nodes[index];
            let is_second_address = !node.is_member && node.contact.answers() && self.addresses_of(index).len() > 1;
            node.votes || is_second_address || (may_any_run && node.contact == Contact::Lost)
        };
        let stops = self.advice.iter().filter(|advice| advice.remedy == Remedy::Stop);
        let to_be_stopped: Vec<usize> =
            stops.flat_map(|advice| advice.nodes.iter()).flat_map(|node| self.addresses_of(*node)).collect();
        self.not_spare().into_iter().filter(|node| may_vote(*node) && !to_be_stopped.contains(node)).collect()
    }

    /// Returns whether travellers have no other node than this one.
    pub fn is_last_resort(&self, node: usize) -> bool {
        self.relied_on.iter().any(|group| group.len() == 1 && group.contains(&node))
    }

    /// Returns the fewest nodes in service that some travellers depend on, if that leaves less of a margin than the majority does, and the
    /// observer does not see the reason itself.
    pub fn bottleneck(&self) -> Vec<usize> {
        if self.relied_on.is_empty() {
            return Vec::new();
        }

        let tolerance = self.tolerance(&[]);
        let narrow = self.relied_on.difference(&self.ways_to_leader).filter(|group| Some(group.len()) <= tolerance);
        let in_service = |group: &BTreeSet<usize>| {
            Vec::from_iter(group.iter().copied().filter(|node| self.nodes[*node].maintenance.is_none()))
        };
        narrow.map(in_service).filter(|nodes| !nodes.is_empty()).min_by_key(Vec::len).unwrap_or_default()
    }

    /// Whatever the majority, one node of each group that travellers rely on has to remain.
    fn spares(&self, stopped: &[usize]) -> Option<usize> {
        let mut spares = self.tolerance(stopped)?;
        for group in self.relied_on.iter().chain(&self.ways_to_leader) {
            let remaining = group.iter().filter(|node| !stopped.contains(node)).count();
            spares = spares.min(remaining.checked_sub(1)?);
        }
        Some(spares)
    }

    /// Returns whether the majority could spare a node, and it is needed only because bookings fail or keep stopping.
    pub fn is_needed_until_bookings_work(&self, node: usize) -> bool {
        let stopped = self.addresses_of(node);
        self.tolerance(&stopped).is_none() && self.tolerance_of_majority(&stopped).is_some()
    }

    /// Nothing can be spared while bookings fail or keep stopping, because it is not known what they need.
    pub(crate) fn tolerance(&self, stopped: &[usize]) -> Option<usize> {
        if self.bookings == Bookings::No || self.stops_recur {
            return None;
        }
        self.tolerance_of_majority(stopped)
    }

    /// Whatever fails, each dependable node that remains has to reach a majority of such nodes. Any of them may have the newest
    /// log, and then votes for no other.
    pub(crate) fn tolerance_of_majority(&self, stopped: &[usize]) -> Option<usize> {
        let remains = |node: usize| self.nodes[node].is_dependable && !stopped.contains(&node);
        let voters = (0..self.nodes.len()).filter(|node| remains(*node)).count();
        let most_cuts = self.cuts_among(remains).into_values().max().unwrap_or(0);
        voters.checked_sub(majority(self.size) + self.counted_twice() + most_cuts)
    }

    /// Returns how many cut links each of these nodes has to the others, if it has any.
    pub(crate) fn cuts_among(&self, is_among: impl Fn(usize) -> bool) -> BTreeMap<usize, usize> {
        let mut cuts = BTreeMap::new();
        for (one, other) in self.unsound_links().filter(|(one, other)| is_among(*one) && is_among(*other)) {
            *cuts.entry(one).or_default() += 1;
            *cuts.entry(other).or_default() += 1;
        }
        cuts
    }

    /// Returns whether a link between two nodes that are counted on may be cut.
    pub fn may_have_cut(&self) -> bool {
        !self.cuts_among(|node| self.nodes[node].is_dependable).is_empty()
    }

    pub(crate) fn unsound_links(&self) -> impl Iterator<Item = (usize, usize)> {
        let cut = self.problems.iter().filter_map(|problem| problem.key.link());
        cut.filter(|link| !self.doubtful_links.contains(link)).chain(self.doubtful_links.iter().copied())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeStatus;

    const fn listed_twice(first: usize, again: usize) -> Problem {
        Problem {
            key: Key::Misconfigured(again),
            fault: Fault::SameAs(first),
            recorded_as: Fault::SameAs(first),
            since: failover::Timestamp::ZERO,
            is_exact: true,
            is_confirmed: true,
            is_relapse: false,
            clearing_since: None,
        }
    }

    #[test]
    fn a_node_that_travellers_rely_on_is_needed_at_each_of_its_addresses() {
        let well = NodeStatus { is_member: true, is_dependable: true, ..NodeStatus::default() };
        let again = listed_twice(2, 3);
        let nodes = vec![well.clone(), well.clone(), well, NodeStatus::default()];
        let status =
            Status { nodes, problems: vec![again], size: 3, relied_on: [[2].into()].into(), ..Status::default() };
        assert_eq!(status.not_spare(), [2, 3]);
    }

    /// Regression test: the first address was that of a clone, and the real node was missing from "Do not stop".
    #[test]
    fn the_second_address_of_a_needed_node_is_indispensable_if_it_answers() {
        let well = NodeStatus { is_member: true, votes: true, is_dependable: true, ..NodeStatus::default() };
        let cut_off = NodeStatus { votes: false, is_dependable: false, ..well.clone() };
        let cases = [
            (&well, Contact::Steady, vec![0, 1, 2]),
            (&cut_off, Contact::Steady, vec![1, 2]),
            (&well, Contact::Lost, vec![0, 1]),
        ];
        for (first, contact, needed) in cases {
            let nodes = vec![first.clone(), well.clone(), NodeStatus { contact, ..NodeStatus::default() }];
            let status = Status { nodes, problems: vec![listed_twice(0, 2)], size: 3, ..Status::default() };
            assert_eq!(status.indispensable(), needed);
        }
    }

    /// Regression test: the two healthy followers of a leader that failed all bookings were called "no majority".
    #[test]
    fn failing_bookings_are_the_reason_to_keep_a_node_only_if_the_majority_could_spare_it() {
        let well = NodeStatus { is_member: true, is_dependable: true, ..NodeStatus::default() };
        let mut status = Status { nodes: vec![well; 3], size: 3, ..Status::default() };
        assert!(!status.is_needed_until_bookings_work(0));

        status.bookings = Bookings::No;
        status.nodes[2].is_dependable = false;
        assert_eq!([0, 2].map(|node| status.is_needed_until_bookings_work(node)), [false, true]);
    }

    /// Regression test: the only upgraded node was "safe to stop", while the link between the others was cut.
    #[test]
    fn the_majority_is_untold_if_one_of_the_remaining_nodes_does_not_report_it() {
        let node = |reports_quorum| NodeStatus {
            contact: Contact::Steady,
            is_member: true,
            reports_quorum,
            ..NodeStatus::default()
        };
        let status = Status { nodes: [true, false, true].map(node).into(), reports_quorum: true, ..Status::default() };
        assert_eq!([None, Some(0), Some(1)].map(|stopped| status.is_majority_untold(stopped)), [true, true, false]);
    }

    #[test]
    fn an_unlisted_node_is_no_spare_and_may_be_a_listed_one_that_is_lost() {
        let well =
            NodeStatus { contact: Contact::Steady, is_member: true, is_dependable: true, ..NodeStatus::default() };
        let lost = NodeStatus { contact: Contact::Lost, is_dependable: false, ..well.clone() };
        let mut status = Status { nodes: vec![well; 2], size: 3, unlisted: 1, ..Status::default() };
        assert_eq!((status.may_fail(), status.unlisted_in_doubt()), (Some(0), 1));
        assert!(!status.has_unidentified_voter());

        status.nodes.push(lost);
        assert_eq!((status.may_fail(), status.unlisted_in_doubt()), (Some(0), 0));
        assert!(status.has_unidentified_voter());

        // It then is the one behind a load balancer in the list.
        status.nodes[2].is_named_by_peers = true;
        assert!(!status.has_unidentified_voter());
    }
}
