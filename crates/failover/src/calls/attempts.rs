//! An attempt is one request to one node on behalf of a call. This module starts attempts, and aborts those that nobody
//! needs any more. `timeouts` handles their timers, and `outcomes` their results.

use std::sync::Arc;
use std::time::Duration;

use super::Call;
use super::transfer::Transfer;
use crate::Failover;
use crate::call::AttemptReason;
use crate::event::Action;
use crate::ids::{AttemptId, CallId, NodeId, OriginId};
use crate::snapshot::Counter;
use crate::stats::Class;
use crate::time::Timestamp;
use crate::timers::Timer;

/// An attempt in flight.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Attempt {
    pub(super) call: CallId,
    pub(super) node: NodeId,
    /// The node's epoch when the attempt began. Once that has changed, the result no longer affects the node's state.
    epoch: u32,
    pub(super) class: Class,
    /// The endpoint is declared slow, so a long silence says nothing about the node.
    pub(super) is_slow_endpoint: bool,
    pub(super) is_long_poll: bool,
    /// Nobody waits for it, so its latency is no reason to leave the node.
    pub(super) is_background: bool,
    pub(super) started: Timestamp,
    /// It is the attempt of a trial read.
    pub(super) is_trial: bool,
    /// When it is aborted.
    pub(super) timeout_at: Timestamp,
    /// How often it was given more time because the page was busy.
    extensions: u32,
    /// When the node becomes suspect if it has had no success since `started`. Cleared once it has fired.
    pub(super) suspect_at: Option<Timestamp>,
    /// When the call is also sent to a second node. Cleared once it has fired.
    pub(super) hedge_at: Option<Timestamp>,
    /// When probes may be sent to find out why it has not ended yet: of the other nodes while it is silent, of a second node
    /// while its body is slow, and of its own node during a long poll. Cleared once it has fired.
    pub(super) diagnose_at: Option<Timestamp>,
    /// The origin towards whose connection limit it counts; `None` if it counts towards none.
    pub(super) limited_origin: Option<OriginId>,
    /// The progress of the body, once the response headers have arrived.
    pub(super) transfer: Option<Transfer>,
    pub(super) got_valid_2xx: bool,
    /// When the origin counts as unresponsive if no headers have arrived.
    pub(super) headers_due: Timestamp,
    /// Another attempt has answered the call. This one is only kept for what it reveals about its node.
    pub(super) is_superseded: bool,
}

impl Attempt {
    /// Returns when the next of its timers is due.
    pub fn due(&self) -> Timestamp {
        let optional = [self.suspect_at, self.hedge_at, self.diagnose_at];
        optional.into_iter().flatten().fold(self.timeout_at, Timestamp::min)
    }

    /// Postpones all of its timers by the time that the page slept.
    pub fn extend_after_sleep(&mut self, slept: Duration) {
        self.timeout_at = self.timeout_at + slept;
        for at in self.optional_timers() {
            *at = *at + slept;
        }
    }

    /// Lets none of its timers fire before `until`, because a busy page may not have read the response yet.
    pub fn extend_for_busy_page(&mut self, until: Timestamp, max_extensions: u32) {
        let is_due_earlier = self.due() < until || self.headers_due < until;
        if !is_due_earlier || self.extensions >= max_extensions {
            return;
        }

        self.extensions += 1;
        self.timeout_at = self.timeout_at.max(until);
        self.headers_due = self.headers_due.max(until);
        for at in self.optional_timers() {
            *at = (*at).max(until);
        }
    }

    /// Records that its response has begun, which ends the silence.
    pub(super) fn transfer_began(&mut self, transfer: Transfer, diagnose_at: Option<Timestamp>) {
        self.transfer = Some(transfer);
        self.suspect_at = None;
        self.hedge_at = None;
        self.diagnose_at = diagnose_at;
    }

    /// Returns whether it began in this epoch of its node.
    pub(super) fn is_of_epoch(&self, epoch: u32) -> bool {
        self.epoch == epoch
    }

    /// Keeps its result from affecting the state of its node, by moving it to a past epoch.
    pub(super) fn detach_from_node_state(&mut self) {
        self.epoch = self.epoch.wrapping_sub(1);
    }

    /// Returns whether its body arrives too slowly although the link has bandwidth to spare.
    pub(super) fn is_stalled(&self) -> bool {
        self.transfer.is_some_and(|transfer| transfer.is_stalled)
    }

    /// Returns whether its node keeps it waiting: the response has not begun, or has stalled.
    fn is_waiting_for_node(&self) -> bool {
        self.transfer.is_none() || self.is_stalled()
    }

    /// Records that another attempt has answered the call. This one is aborted at `abort_at` at the latest.
    fn supersede(&mut self, abort_at: Timestamp, suspect_for_stall_at: Option<Timestamp>) {
        self.is_superseded = true;
        self.timeout_at = self.timeout_at.min(abort_at);
        self.suspect_at = suspect_for_stall_at.or(self.suspect_at);
        self.hedge_at = None;
        if self.transfer.is_some() {
            self.diagnose_at = None;
        }
    }

    fn optional_timers(&mut self) -> impl Iterator<Item = &mut Timestamp> {
        [&mut self.suspect_at, &mut self.hedge_at, &mut self.diagnose_at].into_iter().flatten()
    }
}

impl Failover {
    /// Sends `call` to the node at `index`, and sets the timers of that attempt.
    pub(super) fn start_attempt(&mut self, mut call: Call, index: usize, why: AttemptReason, now: Timestamp) {
        let id = self.attempt_ids.issue();
        call.attempt_started(id, &self.nodes[index], why, now);
        let attempt = self.new_attempt(&call, index, now);

        let node = &mut self.nodes[index];
        node.traffic.attempt_started(attempt.class, attempt.is_slow_endpoint, now);
        node.time_to_first_byte.request_sent(now);
        node.mark_changed(self.revision.upcoming());

        self.actions.push_back(Action::StartAttempt {
            call: call.id,
            attempt: id,
            node: node.id,
            url: Arc::clone(&node.url),
            ignore_read_index: call.findings.ignore_read_index,
        });
        self.counters.add(Counter::Attempt);
        if let Some(origin) = attempt.limited_origin {
            self.connections.attempt_started(origin, id);
        }

        self.timers.set(attempt.due(), Timer::Attempt(id));
        self.attempts.insert(id, attempt);
        self.calls.insert(call.id, call);
    }

    fn new_attempt(&self, call: &Call, index: usize, now: Timestamp) -> Attempt {
        let node = &self.nodes[index];
        let class = call.spec.class();
        let timeout = call.attempt_timeout(&self.policy).min(call.deadline.since(now));

        let silence_limit = node.stats.silence_limit(class, &self.policy);
        let suspect_at = if call.spec.slow { None } else { Some(now + silence_limit) };
        let diagnose_at = if call.is_long_poll() {
            Some(now + silence_limit)
        } else if !call.spec.slow && node.is_usable() {
            // This leaves the probes of the other nodes time to return before this node is suspected.
            Some(now + silence_limit / 2)
        } else {
            None
        };

        Attempt {
            call: call.id,
            node: node.id,
            epoch: node.health.epoch,
            class,
            is_slow_endpoint: call.spec.slow,
            is_long_poll: call.is_long_poll(),
            is_background: call.spec.background,
            started: now,
            is_trial: call.is_trial,
            timeout_at: now + timeout,
            extensions: 0,
            suspect_at,
            hedge_at: self.earliest_hedge(call, index, now),
            diagnose_at,
            limited_origin: self.counts_towards_connection_limit(call, index).then_some(node.origin),
            transfer: None,
            got_valid_2xx: false,
            headers_due: now + self.policy.origin_stall,
            is_superseded: false,
        }
    }

    /// Changes an attempt, and sets its timer if that has moved.
    pub(super) fn change_attempt(&mut self, id: AttemptId, change: impl FnOnce(&mut Attempt)) {
        let Some(attempt) = self.attempts.get_mut(&id) else { return };
        let due_before = attempt.due();

        change(attempt);
        if attempt.due() != due_before {
            self.timers.set(attempt.due(), Timer::Attempt(id));
        }
    }

    /// Handles an attempt whose call another one has answered. It stays in flight for a while, so that its silence can still
    /// make its node suspect.
    ///
    /// At a shared origin it is aborted instead, because the other nodes need its connection. A node that has sent no
    /// headers is then not suspected. That is left to a probe, or to a later read that gets no hedge and waits for the
    /// silence limit.
    pub(super) fn supersede_attempt(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };

        let suspect_for_stall_at = self.suspect_for_stall_at(&attempt);
        let abort_at = now + self.policy.loser_grace;
        self.change_attempt(id, |attempt| attempt.supersede(abort_at, suspect_for_stall_at));

        let is_origin_shared = attempt.limited_origin.is_some_and(|origin| self.connections.is_shared(origin));
        if !is_origin_shared {
            return;
        }

        // An aborted attempt cannot reach its silence limit. A stalled body therefore makes its node suspect now, if
        // what is left of that limit is no longer than the wait so far.
        let waited = now.since(attempt.started);
        let is_stalled_past_half_of_limit = suspect_for_stall_at.is_some_and(|at| at.since(now) <= waited);
        if is_stalled_past_half_of_limit {
            self.suspect_silent_node(id, now);
        }
        self.abort_attempts(&[id], now);
    }

    /// Returns when the stalled body of a superseded attempt makes its node suspect; `None` if it has no stalled body.
    /// Whatever still trickles in, the attempt counts as silent since its start.
    fn suspect_for_stall_at(&self, attempt: &Attempt) -> Option<Timestamp> {
        if !attempt.is_stalled() {
            return None;
        }

        let node = self.nodes.get_by_id(attempt.node)?;
        Some(attempt.started + node.stats.silence_limit(attempt.class, &self.policy))
    }

    /// Aborts attempts that nobody waits for, without counting a failure or recording a latency.
    pub(super) fn abort_attempts(&mut self, ids: &[AttemptId], now: Timestamp) {
        for &id in ids {
            let Some(attempt) = self.attempts.remove(&id) else { continue };
            self.release_attempt(id, &attempt, now);
            self.actions.push_back(Action::AbortAttempt { attempt: id });
        }
    }

    /// Withdraws the attempts to a foreign node that the driver has not seen yet, and sends their calls elsewhere. The
    /// user's token must not reach that node.
    pub(crate) fn withdraw_unsent_attempts(&mut self, foreign: NodeId, now: Timestamp) {
        let mut unsent = Vec::new();
        for action in &self.actions {
            if let Action::StartAttempt { call, attempt, node, .. } = action
                && *node == foreign
            {
                unsent.push((*call, *attempt));
            }
        }

        self.actions.retain(|action| match action {
            Action::StartAttempt { node, .. } => *node != foreign,
            Action::AbortAttempt { attempt } => !unsent.iter().any(|(_, id)| id == attempt),
            _ => true,
        });

        for (call_id, attempt_id) in unsent {
            if let Some(attempt) = self.attempts.remove(&attempt_id) {
                self.release_attempt(attempt_id, &attempt, now);
            }

            let Some(mut call) = self.calls.remove(&call_id) else { continue };
            call.attempt_withdrawn(attempt_id);
            self.advance(call, now);
        }
    }

    /// Releases what an aborted attempt held: its connection, and its place among the attempts that wait for the node.
    pub(super) fn release_attempt(&mut self, id: AttemptId, attempt: &Attempt, now: Timestamp) {
        self.connections.attempt_ended(attempt.limited_origin, id);

        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.nodes[index].attempt_aborted(attempt.is_trial, now);
            self.replace_oldest_unanswered(index, attempt.started);
        }
    }

    /// Finds the node's oldest unanswered attempt anew if that was the one which began at `started`.
    pub(super) fn replace_oldest_unanswered(&mut self, index: usize, started: Timestamp) {
        if self.nodes[index].traffic.is_oldest_unanswered(started) {
            self.update_oldest_unanswered(index);
        }
    }

    /// Finds the attempt that has waited longest for the node at `index`.
    pub(super) fn update_oldest_unanswered(&mut self, index: usize) {
        let node = &self.nodes[index];
        let unanswered = self.attempts.values().filter(|attempt| {
            attempt.node == node.id
                && attempt.is_waiting_for_node()
                && !attempt.is_slow_endpoint
                && attempt.is_of_epoch(node.health.epoch)
                && !node.traffic.has_succeeded_since(attempt.started)
        });

        let oldest = unanswered.min_by_key(|attempt| attempt.started).map(|attempt| (attempt.started, attempt.class));
        self.nodes[index].traffic.set_oldest_unanswered(oldest);
    }
}
