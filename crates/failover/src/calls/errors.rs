//! Calls that a node answers with an error, such as 500. Either the node or the request is at fault, and only another node
//! can show which.
//!
//! A call that may be repeated goes on until a node serves it or [`MOST_NODES_PER_ERROR`] have refused it. That holds for
//! writes too, although they all end at one leader: a node that fails requests may still vote, so any number of nodes can be
//! broken beside one that works.
//!
//! The first move is free, and the others are paid from the upper half of the retry budget, so that a request that fails
//! everywhere leaves tokens for a real failover. The call does not wait for these tokens. Instead, the free moves of
//! successive calls then visit the nodes in turn, and stay with the first that serves. Writes that are open at the
//! same time share their search (`calls::scout`).

use super::{Call, WaitingFor};
use crate::Failover;
use crate::ids::NodeId;
use crate::outcome::Outcome;
use crate::policy::{MOST_NODES_PER_ERROR, MOST_SPARING_RETRIES};
use crate::time::Timestamp;

impl Failover {
    /// Continues a call that `node` has just answered with an error.
    pub(super) fn follow_error(&mut self, call: Call, node: NodeId, now: Timestamp) {
        if !call.spec.read
            && let Some(index) = self.nodes.index_of(node)
        {
            self.budgets.write_failed_at(index);
        }

        self.retry_or_end(call, node, now);
    }

    /// Sends a call to another node after `node` has answered it with an error, makes it wait for a scout, or ends it.
    pub(super) fn retry_or_end(&mut self, mut call: Call, node: NodeId, now: Timestamp) {
        if self.wants_another_opinion(&call, now) {
            let needs_scout = self.needs_scout(&call);
            let is_free = needs_scout && self.may_follow_scout(&call, now);
            if needs_scout && !is_free && self.has_scout() {
                self.wait(call, WaitingFor::Scout { erred: node });
                return;
            }

            if is_free || call.retries.after_errors == 0 || self.budgets.retries.is_over_half_full() {
                if is_free {
                    call.retries.next_is_free = true;
                } else if needs_scout {
                    call.retries.is_scout = true;
                }
                call.retries.after_errors += 1;
                self.go_on(call, now);
                return;
            }

            // While another attempt may serve the call, it is too early to tell where the next one should go.
            if !self.may_be_answered(&call)
                && let Some(index) = self.nodes.index_of(node)
            {
                self.budgets.pass_turn_to(index + 1, call.spec.class());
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

        let class = call.spec.class();
        let has_searched = match call.open_errors.len() {
            0 => false,
            1 => call.retries.is_scout || self.budgets.turn(class).is_some(),
            _ => true,
        };
        if has_searched && let Some(index) = self.nodes.index_of(served_by) {
            self.budgets.stay_with(index, class);
        }
    }

    fn wants_another_opinion(&self, call: &Call, now: Timestamp) -> bool {
        let retries = call.retries.after_errors;
        if retries == 0 {
            return true;
        }

        // The other nodes have sent the write back to one that had refused it, so only that one can take it.
        let is_repeated = call.open_errors.len() <= retries;
        if !call.spec.read && is_repeated && call.leader_search.has_begun() {
            return false;
        }

        retries < self.most_error_retries(call) && self.next_in_turn(call, now).is_some()
    }

    /// Returns how often a call may be retried after errors.
    fn most_error_retries(&self, call: &Call) -> usize {
        if call.spec.sparing && !call.spec.read {
            let minority = self.nodes.len().saturating_sub(1) / 2;
            return minority.min(MOST_SPARING_RETRIES);
        }

        MOST_NODES_PER_ERROR - 1
    }

    /// Returns the node for a call that has met an error, if earlier calls have shown where to go on.
    pub(super) fn remembered_opinion(&self, call: &Call, now: Timestamp) -> Option<usize> {
        if call.retries.after_errors == 0 || self.budgets.turn(call.spec.class()).is_none() {
            return None;
        }
        self.next_in_turn(call, now)
    }

    /// Returns the next node that may be asked and has not been.
    pub(super) fn next_in_turn(&self, call: &Call, now: Timestamp) -> Option<usize> {
        let count = self.nodes.len();
        let turn = self.budgets.turn(call.spec.class()).unwrap_or(0);

        (0..count).map(|step| (turn + step) % count).find(|index| {
            !call.tried.contains(&self.nodes[*index].id)
                && !self.was_asked_by_another_address(*index, call)
                && self.fitness(*index, call, now) <= self.worst_allowed(call)
        })
    }
}
