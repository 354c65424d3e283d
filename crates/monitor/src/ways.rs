//! How bookings get to the leader. Raft may elect any node that runs, also one that travellers cannot use. They then need a follower
//! that forwards their bookings.
//!
//! Each observer goes by its own requests. A gateway that is in use tells pages the result, as what its travellers rely on.

use std::collections::BTreeSet;

use crate::bookings::each_if_out_of_service;
use crate::policy::MOST_ASKED;
use crate::usability::Usability;
use crate::{Bookings, Key, NodeStatus, ReliedOn, Status};

impl Status {
    pub(crate) fn find_ways_to_leader(&self) -> ReliedOn {
        // While bookings succeed, a leader that seems to be down may only be out of sight.
        let leader = self.leader.filter(|leader| leader.leads || self.bookings == Bookings::Yes);
        let Some(leader) = leader.map(|leader| leader.node).filter(|_| self.nodes.len() <= MOST_ASKED) else {
            return ReliedOn::new();
        };
        let is_usable = |node: usize| self.usability(node) >= Usability::Usable;
        let followers = || (0..self.nodes.len()).filter(|node| *node != leader && self.nodes[*node].votes);
        let unusable: BTreeSet<usize> = self.possible_successors(leader).filter(|node| !is_usable(*node)).collect();
        let may_elect_unusable = self.unlisted_in_doubt() > 0 || !unusable.is_empty();
        if is_usable(leader) && !may_elect_unusable {
            return ReliedOn::new();
        }

        let is_linked = |node: usize| self.parted_from(node).all(|peer| peer != leader && !unusable.contains(&peer));
        let forwarders = followers().filter(|node| self.nodes[*node].forwards_writes == Some(true));
        let mut sure: BTreeSet<usize> =
            forwarders.filter(|node| !unusable.contains(node) && is_linked(*node)).collect();
        sure.extend(is_usable(leader).then_some(leader));
        if !sure.is_empty() {
            return each_if_out_of_service(sure, &self.nodes);
        }

        // Any that does not deny it may be the only one. A leader that fails travellers is best replaced, unless the next may be worse.
        let possible = followers().filter(|node| self.nodes[*node].forwards_writes != Some(false));
        let needed = possible.chain(may_elect_unusable.then_some(leader)).filter(|node| self.nodes[*node].answers());
        needed.map(|node| BTreeSet::from([node])).collect()
    }

    /// Returns the nodes without each of which bookings may not get to the leader.
    pub fn last_ways_to_leader(&self) -> Vec<usize> {
        self.ways_to_leader.iter().filter(|group| group.len() == 1).flatten().copied().collect()
    }

    /// Returns the nodes that Raft may elect after `leader`, at once or when they have been promoted.
    pub(crate) fn possible_successors(&self, leader: usize) -> impl Iterator<Item = usize> + use<> {
        self.nodes_where(may_be_elected).into_iter().filter(move |node| *node != leader)
    }

    /// Returns the peers to which the link of a node cannot be counted on.
    fn parted_from(&self, node: usize) -> impl Iterator<Item = usize> {
        let own = self.unsound_links().filter(move |(one, other)| [*one, *other].contains(&node));
        own.map(move |(one, other)| if one == node { other } else { one })
    }
}

/// One that is cut off may be so from this leader alone, and one that keeps failing is expected back.
fn may_be_elected(node: &NodeStatus) -> bool {
    let is_unstable = node.problems.iter().chain(&node.excused).any(|problem| matches!(problem.key, Key::Unstable(_)));
    node.is_member && (!node.is_gone() || is_unstable)
}
