//! The newest state of the replicated log that this page has seen. It prevents a failover from showing older data.

use std::sync::Arc;

use super::event::Action;
use super::journal::JournalEvent;
use super::policy::READ_INDEX_SLACK;
use super::{Failover, NodeId, Timestamp};

/// The highest Raft log index seen, and the node that reported it.
#[derive(Debug, Default)]
pub struct ReadIndex {
    highest: u64,
    /// The index that nodes are required to have applied: the highest, unless every node that answered was behind it.
    required: u64,
    source: Option<NodeId>,
}

impl ReadIndex {
    /// Returns the newest index that the page has seen; 0 before the first.
    pub fn newest(&self) -> u64 {
        self.highest
    }

    /// Records the index of an answer from `node`. `applied_there` says whether the node itself has applied it: a
    /// node that forwarded a write returns the leader's index, which it may reach only later.
    pub fn seen(&mut self, node: NodeId, index: Option<u64>, applied_there: bool) {
        let Some(index) = index else { return };

        if index > self.highest {
            self.highest = index;
            self.source = None;
        }

        self.required = self.required.max(index);
        if index == self.highest && applied_there {
            self.source = Some(node);
        }
    }

    /// Returns whether an answer at `index` is older than `shown`, the newest index when the request was sent.
    pub fn is_older(&self, index: Option<u64>, shown: u64) -> bool {
        // An index that was seen in another cluster no longer counts.
        index.is_some_and(|index| index < shown.min(self.highest))
    }

    /// Returns the index that `node` must have applied; `None` for the node that reported it.
    pub fn wanted_from(&self, node: NodeId) -> Option<u64> {
        if self.required == 0 || self.source == Some(node) {
            return None;
        }
        Some(self.required)
    }

    /// Lowers the required index to `freshest`, because every node that answers is behind, until a node has applied
    /// more.
    pub fn give_up(&mut self, freshest: u64) {
        self.required = self.required.min(freshest);
        self.source = None;
    }

    /// Handles a node's report that it has applied `index`: the highest index may be available again.
    pub fn reached(&mut self, index: Option<u64>) {
        if index.is_some_and(|index| index >= self.highest) {
            self.required = self.highest;
        }
    }

    /// Forgets every index, because the operator switched to another cluster.
    pub fn forget(&mut self) {
        *self = Self::default();
    }
}

impl Failover {
    /// Returns whether a log index reported by a node is plausible when the page has seen `newest`. A jump far beyond
    /// what a majority of the nodes reports is not. While fewer than two nodes have reported an index, there is no
    /// majority.
    pub fn believes_index(&self, index: u64, newest: u64) -> bool {
        if index <= newest.saturating_add(READ_INDEX_SLACK) {
            return true;
        }

        let distinct =
            self.nodes.iter().filter(|node| !node.identity.is_foreign() && node.identity.same_as().is_none());
        let mut applied: Vec<u64> = distinct.map(|node| node.reported.applied).filter(|at| *at > 0).collect();
        crate::sort::by(&mut applied, |a, b| b.cmp(a));

        // No log is that long, and JavaScript cannot represent larger integers exactly.
        let max_index = 1 << 53;
        let bound = match applied.len() {
            0 | 1 => max_index,
            count => applied[count / 2].saturating_add(READ_INDEX_SLACK).min(max_index),
        };
        index <= bound
    }

    /// Stops requiring the newest index that the page has seen, because every node that answers is behind it: the
    /// node that had more is gone, or the cluster was restored from a backup.
    pub(crate) fn give_up_read_index(&mut self, now: Timestamp) {
        let behind = self.nodes.iter().filter(|node| node.is_usable() && node.reported.is_stale(now));
        let Some(node) = behind.max_by_key(|node| node.reported.applied) else { return };
        let freshest = node.reported.applied;
        let url = Arc::clone(&node.url);

        for node in self.nodes.iter_mut() {
            node.reported.clear_stale();
        }

        self.actions.push_back(Action::GiveUpReadIndex { freshest });
        self.record(now, JournalEvent::ReadIndexGivenUp { node: url, freshest });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: NodeId = NodeId(0);
    const B: NodeId = NodeId(1);

    #[test]
    fn only_another_node_is_asked_to_have_caught_up() {
        let mut index = ReadIndex::default();
        index.seen(A, Some(7), true);
        assert_eq!(index.wanted_from(A), None);
        assert_eq!(index.wanted_from(B), Some(7));

        index.seen(B, Some(5), true);
        assert_eq!(index.newest(), 7);
        assert!(index.is_older(Some(5), 7) && !index.is_older(Some(5), 4));
    }

    #[test]
    fn a_node_that_forwarded_a_write_has_yet_to_apply_it() {
        let mut index = ReadIndex::default();
        index.seen(A, Some(7), false);
        assert_eq!((index.wanted_from(A), index.wanted_from(B)), (Some(7), Some(7)));

        index.seen(B, Some(7), true);
        assert_eq!((index.wanted_from(A), index.wanted_from(B)), (Some(7), None));
    }

    #[test]
    fn an_index_that_was_given_up_is_required_again_once_a_node_has_reached_it() {
        let mut index = ReadIndex::default();
        index.seen(A, Some(100), true);
        index.give_up(50);
        assert_eq!(index.wanted_from(B), Some(50));
        assert!(index.is_older(Some(50), 100), "data older than the displayed data is still reported");

        index.reached(Some(60));
        assert_eq!(index.wanted_from(B), Some(50));

        index.reached(Some(100));
        assert_eq!(index.wanted_from(B), Some(100));
    }

    #[test]
    fn no_index_is_required_after_forget() {
        let mut index = ReadIndex::default();
        index.seen(A, Some(7), true);
        index.forget();
        assert_eq!(index.wanted_from(B), None);
        assert!(!index.is_older(Some(3), 7), "the index of another cluster no longer counts");
    }
}
