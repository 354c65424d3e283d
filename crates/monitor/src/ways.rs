//! How bookings get to the leader. Raft may elect any node that votes, also one that travellers cannot use. They then need a follower
//! that forwards their bookings.

use std::collections::BTreeSet;

use crate::policy::MOST_ASKED;
use crate::{Key, Problem, ReliedOn, Status};

impl Status {
    /// Returns the groups of nodes of which one has to remain, so that bookings get to this leader or the next.
    pub(crate) fn ways_to_leader(&self) -> ReliedOn {
        let Some(leader) = self.leading().filter(|_| self.nodes.len() <= MOST_ASKED) else { return ReliedOn::new() };
        let followers = || (0..self.nodes.len()).filter(|node| *node != leader);
        let may_elect_unusable =
            self.unlisted_in_doubt() > 0 || followers().any(|node| self.nodes[node].votes && !self.is_usable(node));
        if self.is_usable(leader) && !may_elect_unusable {
            return ReliedOn::new();
        }

        let linked = || followers().filter(|node| self.is_usable(*node) && self.is_linked_to_leader(*node));
        let forwarders = linked().filter(|node| self.nodes[*node].forwards_writes == Some(true));
        let sure: BTreeSet<usize> = forwarders.chain(self.is_usable(leader).then_some(leader)).collect();
        if !sure.is_empty() {
            return ReliedOn::from([sure]);
        }

        // Any that does not say may be the only one. A leader that fails travellers is best replaced, unless the next may be worse.
        let undeclared = linked().filter(|node| self.nodes[*node].forwards_writes.is_none());
        let kept_leader = (may_elect_unusable && self.nodes[leader].answers()).then_some(leader);
        undeclared.chain(kept_leader).map(|node| BTreeSet::from([node])).collect()
    }

    /// Returns the nodes without each of which bookings may not get to the leader.
    pub fn last_ways_to_leader(&self) -> Vec<usize> {
        self.ways_to_leader().into_iter().filter(|group| group.len() == 1).flatten().collect()
    }

    /// Returns whether some gateway misses a leader that answers here, and no node is known to forward bookings.
    pub(crate) fn lacks_way_from_gateway(&self) -> bool {
        self.leading().is_some_and(|leader| self.nodes[leader].is_missed_somewhere && self.nodes[leader].answers())
            && self.nodes.iter().all(|node| node.forwards_writes != Some(true))
    }

    /// Returns whether travellers can be expected to get their answers from a node, at every gateway that they use.
    fn is_usable(&self, index: usize) -> bool {
        let node = &self.nodes[index];
        let fails_travellers =
            |problem: &Problem| matches!(problem.key, Key::Absent(_) | Key::FailingCalls(_) | Key::Unstable(_));
        // That gateway may not be in use, and otherwise any node that it reaches will do.
        let may_lack_forwarder = || self.nodes.iter().any(|node| node.answers() && node.forwards_writes != Some(true));
        node.answers_all()
            && !(node.is_missed_somewhere && may_lack_forwarder())
            && !node.problems.iter().chain(&node.excused).any(fails_travellers)
            && self.needs.groups.iter().all(|usable| usable.contains(&index))
    }

    fn is_linked_to_leader(&self, node: usize) -> bool {
        self.nodes[node].votes && self.unsound_links().all(|link| Some(link) != self.link_to_leader(node))
    }
}
