//! Calls that a node answers with an error, such as 500. Either the node or the request is at fault, and only another node
//! can show which.
//!
//! A call that may be repeated goes on until a node serves it or [`MAX_NODES_PER_ERROR`] have refused it. That holds for
//! writes too, although they all end at one leader: a node that fails requests may still vote, so any number of nodes can be
//! broken beside one that works.
//!
//! The first retry is free, and the others are paid from the upper half of the retry budget, so that a request that fails
//! everywhere leaves tokens for a real failover. The call does not wait for these tokens. Instead, it leaves a *cursor* at
//! the next node, so that the free retries of successive calls visit the nodes in turn, and stay with the first that serves.
//! Writes that are open at the same time share their search (`shared_search`).

use super::{Call, WaitingFor};
use crate::Failover;
use crate::ids::NodeId;
use crate::outcome::Outcome;
use crate::policy::{MAX_NODES_PER_ERROR, MAX_SPARING_RETRIES};
use crate::time::Timestamp;

impl Failover {
    /// Continues a call that `node` has just answered with an error.
    pub(super) fn handle_error_response(&mut self, call: Call, node: NodeId, now: Timestamp) {
        // The error of a node that fails other calls too is no reason to stop looking for the leader.
        if call.leader_search.is_needed
            && self.nodes.index_of(node).is_some_and(|index| self.is_avoided_for_calls(index))
        {
            self.leader_not_reached(call, node, now);
            return;
        }

        if !call.spec.read
            && let Some(index) = self.nodes.index_of(node)
        {
            self.budgets.write_failed_at(index);
        }

        self.retry_or_end(call, node, now);
    }

    /// Sends a call to another node after `node` has answered it with an error, makes it wait for the search of another
    /// write, or ends it.
    pub(super) fn retry_or_end(&mut self, mut call: Call, node: NodeId, now: Timestamp) {
        if !self.should_retry_after_error(&call, now) {
            self.stop_retrying(call, now);
            return;
        }

        let needs_search = self.needs_shared_search(&call);
        if needs_search && self.may_use_search_result(&call, now) {
            call.retries.next_is_free = true;
            call.retries.after_errors += 1;
            self.advance(call, now);
            return;
        }

        if needs_search && self.is_shared_search_running() {
            self.wait(call, WaitingFor::SharedSearch { failed_at: node });
            return;
        }

        if call.retries.after_errors == 0 || self.budgets.retries.is_over_half_full() {
            call.retries.runs_shared_search |= needs_search;
            call.retries.after_errors += 1;
            self.advance(call, now);
            return;
        }

        // While another attempt may serve the call, it is too early to tell where the next call should go.
        if !self.has_promising_attempt(&call)
            && let Some(index) = self.nodes.index_of(node)
        {
            self.budgets.move_cursor(index + 1, call.spec.class());
        }
        self.stop_retrying(call, now);
    }

    /// Ends a call after an error, unless an attempt in flight or the end of an election may still serve it.
    fn stop_retrying(&mut self, call: Call, now: Timestamp) {
        if !call.in_flight.is_empty() {
            self.put_back_call(call);
        } else if call.election.saw_unexplained_error && call.spec.read {
            self.give_up_or_await_election(call, now);
        } else {
            // An earlier attempt may have been applied, which counts for more than this answer.
            self.complete_with_fallback(call, now);
        }
    }

    /// Counts the errors of a call against their nodes, because another one has served it.
    pub(super) fn count_errors_against_nodes(&mut self, call: &Call, served_by: NodeId, now: Timestamp) {
        for (attempt, reason) in call.unattributed_errors.values() {
            self.apply_outcome_to_node(attempt, &Outcome::Error { reason: *reason }, now);
        }

        let class = call.spec.class();
        let has_searched = match call.unattributed_errors.len() {
            0 => false,
            1 => call.retries.runs_shared_search || self.budgets.cursor(class).is_some(),
            _ => true,
        };
        if has_searched && let Some(index) = self.nodes.index_of(served_by) {
            self.budgets.search_succeeded_at(index, class);
        }
    }

    fn should_retry_after_error(&self, call: &Call, now: Timestamp) -> bool {
        let retries = call.retries.after_errors;
        if retries == 0 {
            return true;
        }

        // The other nodes have sent the write back to one that had refused it, so only that one can take it.
        let is_repeated = call.unattributed_errors.len() <= retries;
        if !call.spec.read && is_repeated && call.leader_search.has_begun() {
            return false;
        }

        retries < self.max_error_retries(call) && self.next_from_cursor(call, now).is_some()
    }

    /// Returns how often a call may be retried after errors.
    fn max_error_retries(&self, call: &Call) -> usize {
        if call.spec.sparing && !call.spec.read {
            let minority = self.nodes.len().saturating_sub(1) / 2;
            return minority.min(MAX_SPARING_RETRIES);
        }

        MAX_NODES_PER_ERROR - 1
    }

    /// Returns the node for a call that has met an error, if earlier calls have left a cursor.
    pub(super) fn resume_error_search(&self, call: &Call, now: Timestamp) -> Option<usize> {
        if call.retries.after_errors == 0 || self.budgets.cursor(call.spec.class()).is_none() {
            return None;
        }

        self.next_from_cursor(call, now)
    }

    /// Returns the first node from the cursor on that may be asked and has not been.
    pub(super) fn next_from_cursor(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let count = self.nodes.len();
        let cursor = self.budgets.cursor(call.spec.class()).unwrap_or(0);

        (0..count).map(|step| (cursor + step) % count).find(|index| {
            !self.was_tried(*index, call)
                && !self.was_tried_at_another_address(*index, call)
                && self.suitability(*index, call, now) <= self.worst_allowed(call)
        })
    }
}
