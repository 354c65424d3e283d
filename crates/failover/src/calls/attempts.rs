//! The life of one attempt, from sending it until nobody waits for it any more.

use std::sync::Arc;
use std::time::Duration;

use super::Call;
use super::transfer::Transfer;
use crate::Failover;
use crate::call::AttemptReason;
use crate::event::Action;
use crate::ids::{AttemptId, CallId, NodeId, OriginId};
use crate::outcome::{FailureReason, Outcome};
use crate::snapshot::Counter;
use crate::stats::Class;
use crate::time::Timestamp;
use crate::timers::Timer;

/// An attempt in flight. It records its node and that node's epoch, so that a late failure cannot be blamed on
/// anything else.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Attempt {
    pub(super) call: CallId,
    pub(super) node: NodeId,
    epoch: u32,
    pub(super) class: Class,
    /// The endpoint of its call is declared slow.
    pub(super) slow: bool,
    pub(super) is_long_poll: bool,
    pub(super) started: Timestamp,
    /// It is the attempt of a trial read.
    pub(super) is_trial: bool,
    timeout_at: Timestamp,
    /// How often it was given more time because the page was busy.
    extensions: u32,
    /// When the node becomes suspect if it has answered nothing since `started`. Cleared once it has taken effect.
    silent_at: Option<Timestamp>,
    /// When the call is also sent to a second node. Cleared once it has taken effect.
    pub(super) hedge_at: Option<Timestamp>,
    /// When the line is looked at: for a witness of the silence, and later for room beside the transfer.
    review_at: Option<Timestamp>,
    /// The origin towards whose limit it counts.
    pub(super) origin: Option<OriginId>,
    /// The body, once the response headers have arrived.
    pub(super) transfer: Option<Transfer>,
    /// It has ended with a response that is neither an error nor a refusal.
    pub(super) is_served: bool,
    /// When the origin counts as unresponsive if no headers have arrived.
    pub(super) headers_due: Timestamp,
    /// Another attempt has answered the call. This one is kept for what it reveals about its node.
    pub(super) lost: bool,
}

impl Attempt {
    /// Returns when the next of its timers is due.
    pub fn due(&self) -> Timestamp {
        let first = self.timeout_at;
        [self.silent_at, self.hedge_at, self.review_at].into_iter().flatten().fold(first, Timestamp::min)
    }

    /// Postpones all of its timers by this duration.
    pub fn postpone(&mut self, by: Duration) {
        self.timeout_at = self.timeout_at + by;
        for at in [&mut self.silent_at, &mut self.hedge_at, &mut self.review_at].into_iter().flatten() {
            *at = *at + by;
        }
    }

    /// Lets none of its timers fire before `until`, because the page was busy. Does so at most `most` times.
    pub fn wait_until(&mut self, until: Timestamp, most: u32) {
        if self.extensions >= most || (self.due() >= until && self.headers_due >= until) {
            return;
        }
        self.extensions += 1;
        self.timeout_at = self.timeout_at.max(until);
        self.headers_due = self.headers_due.max(until);
        for at in [&mut self.silent_at, &mut self.hedge_at, &mut self.review_at].into_iter().flatten() {
            *at = (*at).max(until);
        }
    }

    /// Records that its response has begun, which ends the silence.
    pub(super) fn transfer_began(&mut self, transfer: Transfer, review_at: Option<Timestamp>) {
        self.transfer = Some(transfer);
        (self.silent_at, self.hedge_at, self.review_at) = (None, None, review_at);
    }

    pub(super) fn review_at(&mut self, at: Timestamp) {
        self.review_at = Some(at);
    }

    /// Returns whether it keeps its caller waiting: its response has not begun, or is slow on a line that has room.
    fn is_waited_for(&self) -> bool {
        self.transfer.is_none_or(|transfer| transfer.is_raced)
    }

    /// Returns whether it began in this epoch of its node.
    pub(super) fn is_of_epoch(&self, epoch: u32) -> bool {
        self.epoch == epoch
    }
}

impl Failover {
    /// Sends `call` to the node at `index`.
    pub(super) fn start_attempt(&mut self, mut call: Call, index: usize, why: AttemptReason, now: Timestamp) {
        let id = self.attempt_ids.issue();
        let class = call.spec.class();
        let left = call.deadline.since(now);
        let timeout = call.attempt_timeout(&self.policy).min(left);
        call.sent(id, &self.nodes[index], why, now);
        let (hedge_at, needs_room) = (self.hedge_at(&call, index, now), self.needs_room(&call, index));
        let node = &mut self.nodes[index];
        let silence = node.stats.silence(class, &self.policy);
        node.traffic.sent(class, call.spec.slow, now);
        node.echo.asked(now);
        node.changed(self.revision.upcoming());
        let attempt = Attempt {
            call: call.id,
            node: node.id,
            epoch: node.health.epoch,
            class,
            slow: call.spec.slow,
            is_long_poll: call.is_long_poll(),
            started: now,
            is_trial: call.is_trial,
            timeout_at: now + timeout,
            extensions: 0,
            silent_at: (!call.spec.slow).then_some(now + silence),
            hedge_at,
            review_at: match call.spec.slow {
                true => call.is_long_poll().then_some(now + silence),
                false => node.usable().then_some(now + silence / 2),
            },
            origin: needs_room.then_some(node.origin),
            transfer: None,
            is_served: false,
            headers_due: now + self.policy.origin_stall,
            lost: false,
        };
        self.actions.push_back(Action::StartAttempt {
            call: call.id,
            attempt: id,
            node: node.id,
            url: Arc::clone(&node.url),
            ignore_read_index: call.findings.ignore_read_index,
        });
        self.counters.add(Counter::Attempt);
        if let Some(origin) = attempt.origin {
            self.origins.request_sent(origin, id);
        }
        self.timers.set(attempt.due(), Timer::Attempt(id));
        self.attempts.insert(id, attempt);
        self.calls.insert(call.id, call);
    }

    /// Handles the timers of an attempt: review, hedge, silence and timeout.
    pub(crate) fn attempt_is_due(&mut self, id: AttemptId, now: Timestamp) {
        if let Some(attempt) = self.attempts.get(&id) {
            self.watch_read(attempt.call, now);
        }
        self.excuse_by_line(id, now);
        let Some(attempt) = self.attempts.get_mut(&id) else { return };
        let due = |at: &mut Option<Timestamp>| at.take_if(|at| *at <= now).is_some();
        let (review, hedge, silent) =
            (due(&mut attempt.review_at), due(&mut attempt.hedge_at), due(&mut attempt.silent_at));
        let attempt = *attempt;
        if attempt.timeout_at <= now {
            // The attempt has timed out, so the call is sent elsewhere anyway and a hedge would be pointless.
            self.attempt_timed_out(id, silent, now);
            return;
        }
        match attempt.transfer {
            Some(_) if review => self.review_transfer(id, now),
            None if review && attempt.is_long_poll => self.check_while_waiting(id, &attempt, now),
            None if review => self.seek_witness(attempt.node, attempt.started, now),
            _ => {}
        }
        if hedge {
            self.hedge(id, now);
        }
        if silent {
            self.attempt_fell_silent(id, now);
        }
        if let Some(attempt) = self.attempts.get(&id) {
            self.timers.set(attempt.due(), Timer::Attempt(id));
        }
    }

    /// Checks the node of a read that waits on purpose, now and then: only that tells a long wait from a node that hangs.
    fn check_while_waiting(&mut self, id: AttemptId, attempt: &Attempt, now: Timestamp) {
        let pause = self.policy.attempt_timeout;
        let quiet_since = attempt.started.max(now.saturating_sub(pause / 2));
        let index = self.nodes.index_of(attempt.node);
        if let Some(index) = index.filter(|index| !self.nodes[*index].traffic.answered_since(quiet_since)) {
            self.ask_for_probe(index, now);
        }
        self.change_attempt(id, |attempt| attempt.review_at(now + pause));
    }

    /// Changes an attempt, and sets its timer if that has moved.
    pub(super) fn change_attempt(&mut self, id: AttemptId, change: impl FnOnce(&mut Attempt)) {
        let Some(attempt) = self.attempts.get_mut(&id) else { return };
        let before = attempt.due();
        change(attempt);
        if attempt.due() != before {
            self.timers.set(attempt.due(), Timer::Attempt(id));
        }
    }

    /// Postpones the silence and the timeout of an attempt as far as arriving bytes and the line explain its wait.
    fn excuse_by_line(&mut self, id: AttemptId, now: Timestamp) {
        let Some(mut attempt) = self.attempts.get(&id).copied() else { return };
        if attempt.silent_at.is_some_and(|at| at <= now) && attempt.transfer.is_none() {
            let usual = self
                .nodes
                .index_of(attempt.node)
                .map(|index| self.nodes[index].stats.silence(attempt.class, &self.policy));
            let limit =
                usual.unwrap_or_default().min(now.since(attempt.started)).max(self.allowance(self.round_trip(now)));
            attempt.silent_at = self.excused_until(attempt.node, attempt.started, limit, now).or(attempt.silent_at);
        }
        if let Some((deadline, timeout)) =
            self.calls.get(&attempt.call).map(|call| (call.deadline, call.attempt_timeout(&self.policy)))
            && attempt.timeout_at <= now
            && !attempt.lost
        {
            let quiet_since = attempt.transfer.map_or(attempt.started, |transfer| transfer.last);
            let until = self.excused_until(attempt.node, quiet_since, timeout, now);
            attempt.timeout_at = until.map_or(now, |until| until.min(deadline));
        }
        self.attempts.insert(id, attempt);
    }

    fn attempt_fell_silent(&mut self, id: AttemptId, now: Timestamp) {
        let Some(attempt) = self.attempts.get(&id).copied() else { return };
        let Some(index) = self.nodes.index_of(attempt.node) else { return };
        let node = &self.nodes[index];
        // Nothing that the node has answered meanwhile explains a body that has lost against its copy.
        let explained = attempt.transfer.is_none()
            && (node.traffic.answered_since(attempt.started) || node.reported.explains_silence(attempt.class));
        let outcome = Outcome::Failure { reason: FailureReason::Silent };
        if attempt.is_of_epoch(node.health.epoch) && !explained && self.may_blame(attempt.node, &outcome, now) {
            if let Some(call) = self.calls.get(&attempt.call) {
                self.home.caller_waited(now.since(call.submitted));
            }
            self.change_node(index, now, |node, cx| node.fell_silent(cx));
        }
    }

    fn attempt_timed_out(&mut self, id: AttemptId, silent: bool, now: Timestamp) {
        if silent {
            self.attempt_fell_silent(id, now);
        }
        let Some(mut attempt) = self.attempts.remove(&id) else { return };
        self.actions.push_back(Action::AbortAttempt { attempt: id });
        if attempt.lost {
            // The attempt has been kept for long enough. Cancelling it does not count against the node.
            self.release(id, &attempt, now);
            return;
        }
        if now.since(attempt.started) < self.policy.probe_timeout || attempt.is_long_poll {
            // The call's deadline cut the attempt short, or it waited on purpose: nothing follows about the node.
            attempt.epoch = attempt.epoch.wrapping_sub(1);
        }
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.nodes[index].echo.forget();
        }
        self.judge(id, attempt, &Outcome::Failure { reason: FailureReason::TimedOut }, false, now);
    }

    /// Keeps the other attempts of an answered call for a while, for what they reveal about their nodes.
    pub(super) fn keep_losers(&mut self, attempts: &[AttemptId], now: Timestamp) {
        for id in attempts {
            let Some(attempt) = self.attempts.get(id).copied() else { continue };
            // A transfer that has lost against its copy counts as silent, whatever still trickles in.
            let index =
                self.nodes.index_of(attempt.node).filter(|_| attempt.transfer.is_some() && attempt.is_waited_for());
            let silent_at =
                index.map(|index| attempt.started + self.nodes[index].stats.silence(attempt.class, &self.policy));
            let grace_ends = now + self.policy.loser_grace;
            self.change_attempt(*id, |attempt| {
                attempt.lost = true;
                attempt.silent_at = silent_at.or(attempt.silent_at);
                attempt.hedge_at = None;
                attempt.review_at = attempt.review_at.filter(|_| attempt.transfer.is_none());
                attempt.timeout_at = attempt.timeout_at.min(grace_ends);
            });
            if attempt.origin.is_some_and(|origin| self.origins.is_shared(origin)) {
                // It cannot be kept until it counts as silent. Having needed a rescue is evidence enough.
                if silent_at.is_some_and(|at| at.since(now) <= now.since(attempt.started)) {
                    self.attempt_fell_silent(*id, now);
                }
                // The other nodes need the connection.
                self.abandon(&[*id], now);
            }
        }
    }

    /// Cancels attempts that nobody waits for, without blaming their nodes or recording a latency.
    pub(super) fn abandon(&mut self, attempts: &[AttemptId], now: Timestamp) {
        for id in attempts {
            if self.forget_attempt(*id, now) {
                self.actions.push_back(Action::AbortAttempt { attempt: *id });
            }
        }
    }

    /// Sends elsewhere what this event has only decided to send to a node: the token must not reach it.
    pub(crate) fn withdraw_unsent_attempts(&mut self, unwanted: NodeId, now: Timestamp) {
        let mut unsent = Vec::new();
        self.actions.retain(|action| match action {
            Action::StartAttempt { call, attempt, node, .. } if *node == unwanted => {
                unsent.push((*call, *attempt));
                false
            }
            Action::AbortAttempt { attempt } => !unsent.iter().any(|(_, id)| id == attempt),
            _ => true,
        });
        for (call, attempt) in unsent {
            self.forget_attempt(attempt, now);
            if let Some(mut call) = self.calls.remove(&call) {
                call.attempt_withdrawn(attempt);
                self.go_on(call, now);
            }
        }
    }

    /// Cancels the attempts of a call that moves to the node at `index` if that node is behind the same reverse proxy: it
    /// needs their connections.
    pub(super) fn free_connections(&mut self, call: &mut Call, index: usize, now: Timestamp) {
        let origin = self.nodes[index].origin;
        if self.origins.is_shared(origin) {
            call.cancel_live_attempts();
            let here = |id: &mut AttemptId| self.attempts.get(id).is_some_and(|attempt| attempt.origin == Some(origin));
            let cancelled: Vec<AttemptId> = call.live.extract_if(.., here).collect();
            self.abandon(&cancelled, now);
        }
    }

    /// Removes an attempt and releases what it held. Returns whether it existed.
    fn forget_attempt(&mut self, id: AttemptId, now: Timestamp) -> bool {
        let Some(attempt) = self.attempts.remove(&id) else { return false };
        self.release(id, &attempt, now);
        true
    }

    /// Releases what a cancelled attempt held: its connection, and its place among the attempts that wait for the
    /// node.
    fn release(&mut self, id: AttemptId, attempt: &Attempt, now: Timestamp) {
        self.origins.request_returned(attempt.origin, id);
        if let Some(index) = self.nodes.index_of(attempt.node) {
            self.nodes[index].request_cancelled(attempt.is_trial, now);
            self.refresh_waiting(index, attempt.started);
        }
    }

    /// Finds the attempt that now waits longest for this node, after one that began at `started` has ended.
    pub(super) fn refresh_waiting(&mut self, index: usize, started: Timestamp) {
        let node = &self.nodes[index];
        if node.traffic.waits_since(started) {
            self.find_waiting(index);
        }
    }

    /// Finds the attempt that waits longest for this node.
    pub(super) fn find_waiting(&mut self, index: usize) {
        let node = &self.nodes[index];
        let here = self.attempts.values().filter(|attempt| attempt.node == node.id && attempt.is_waited_for());
        let waiting = here.filter(|attempt| {
            !attempt.slow && attempt.is_of_epoch(node.health.epoch) && !node.traffic.answered_since(attempt.started)
        });
        let oldest = waiting.min_by_key(|attempt| attempt.started).map(|attempt| (attempt.started, attempt.class));
        self.nodes[index].traffic.set_waiting(oldest);
    }
}
