//! Calls that a node answers with an error, such as 500. Either the node or the request is at fault, and only another node
//! can show which.
//!
//! A read goes on until a node serves it or [`MOST_NODES_PER_ERROR`] have refused it. Its first move is free, and the others
//! are paid from the upper half of the retry budget, so that a request that fails everywhere leaves tokens for a real
//! failover. It never waits for a token. Instead, the free moves of successive reads then visit the nodes in turn, and stay
//! with the first that serves.

use super::Call;
use crate::Failover;
use crate::ids::NodeId;
use crate::outcome::Outcome;
use crate::policy::{MOST_ERROR_RETRIES, MOST_NODES_PER_ERROR};
use crate::time::Timestamp;

impl Failover {
    /// Sends a call to another node after `node` has answered it with an error, or ends it.
    pub(super) fn follow_error(&mut self, mut call: Call, node: NodeId, now: Timestamp) {
        if self.wants_another_opinion(&call, now) {
            if !call.spec.read || call.retries.after_errors == 0 || self.budgets.retries.is_over_half_full() {
                call.retries.after_errors += 1;
                self.go_on(call, now);
                return;
            }
            if let Some(index) = self.nodes.index_of(node) {
                self.budgets.pass_turn_to(index + 1);
            }
        }

        if !call.live.is_empty() {
            self.requeue(call);
        } else if call.election.met_failure && call.spec.read {
            self.give_up_or_await_election(call, now);
        } else {
            // An earlier attempt may have been applied, which counts for more than this answer.
            let result = call.failure(now);
            self.complete(call, result, now);
        }
    }

    /// Counts the errors of a call against their nodes, because another one has served it.
    pub(super) fn blame_errors(&mut self, call: &Call, served_by: NodeId, now: Timestamp) {
        for (attempt, reason) in call.open_errors.values() {
            self.judge_node(attempt, &Outcome::Error { reason: *reason }, now);
        }
        if call.open_errors.len() > 1
            && let Some(index) = self.nodes.index_of(served_by)
        {
            self.budgets.pass_turn_to(index);
        }
    }

    fn wants_another_opinion(&self, call: &Call, now: Timestamp) -> bool {
        let retries = call.retries.after_errors;
        if call.spec.read {
            return retries == 0 || (retries + 1 < MOST_NODES_PER_ERROR && self.next_in_turn(call, now).is_some());
        }

        // Every write ends at the same leader. The error is its own once more nodes have given it than may be broken beside
        // a majority that serves.
        retries < (self.nodes.len().saturating_sub(1) / 2).clamp(1, MOST_ERROR_RETRIES)
    }

    /// Returns the node for a read that has met an error, if earlier reads have shown where to go on.
    pub(super) fn remembered_opinion(&self, call: &Call, now: Timestamp) -> Option<usize> {
        if !call.spec.read || call.retries.after_errors == 0 || self.budgets.turn().is_none() {
            return None;
        }
        self.next_in_turn(call, now)
    }

    /// Returns the next node that may be asked and has not been.
    fn next_in_turn(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let count = self.nodes.len();
        (0..count).map(|step| (self.budgets.turn().unwrap_or(0) + step) % count).find(|index| {
            !call.tried.contains(&self.nodes[*index].id)
                && !self.was_asked_by_another_address(*index, call)
                && self.fitness(*index, call, now) <= self.worst_allowed(call)
        })
    }
}
