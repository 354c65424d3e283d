//! The recheck: when no node is usable, every failed node is checked once more before a call fails.
//!
//! While other nodes serve, a recovered node is found late, because the pauses between its checks grow. When the last
//! usable node fails, the information about the others is therefore outdated. They are checked at once, and calls
//! wait for the results instead of failing; the first node that answers serves all of them. While none answers, new
//! calls repeat the recheck at most once per [`Policy::recheck_pause`](crate::Policy::recheck_pause): a call fails
//! only when no node has answered in that time. A call that the last usable node cannot serve also waits for a
//! recheck. This is the case when that node answered with an error and the call may still be retried, or when it
//! asked for no requests.

use super::{Call, WaitingFor};
use crate::Failover;
use crate::call::AttemptReason;
use crate::ids::CallId;
use crate::node::Node;
use crate::snapshot::Counter;
use crate::time::Timestamp;

/// A period without a usable node.
#[derive(Clone, Copy, Debug, Hash)]
struct NoUsableNode {
    since: Timestamp,
    /// Whether a node that may answer was found in this period.
    answered: bool,
}

#[derive(Debug, Default, Hash)]
pub(crate) struct Recheck {
    no_usable_node: Option<NoUsableNode>,
    last: Option<Timestamp>,
}

impl Recheck {
    /// Returns whether no node is usable.
    pub fn no_usable_node(&self) -> bool {
        self.no_usable_node.is_some()
    }
}

impl Failover {
    /// Detects the beginning of a period without a usable node.
    pub(crate) fn notice_no_usable_node(&mut self, now: Timestamp) {
        if self.recheck.no_usable_node() || self.view.usable > 0 || self.nodes.is_empty() {
            return;
        }
        self.recheck.no_usable_node = Some(NoUsableNode { since: now, answered: false });
        // A hidden page without calls can wait.
        if self.page.visible || !self.calls.is_empty() {
            self.recheck_all(now);
        }
    }

    /// Continues the waiting calls once a recheck has a result.
    pub(crate) fn settle_recheck(&mut self, now: Timestamp) {
        self.notice_no_usable_node(now);
        let may_answer = self.view.usable + self.view.answered_once > 0;
        if let Some(period) = &mut self.recheck.no_usable_node
            && std::mem::replace(&mut period.answered, may_answer) != may_answer
            && may_answer
        {
            self.rescue_waiting_calls(now);
        }
        if (self.view.usable > 0 || self.nodes.is_empty()) && self.recheck.no_usable_node.take().is_some() {
            self.nodes.iter_mut().for_each(|node| node.probes.set_recheck_pending(false));
        }
        self.wake_waiting_for_recheck(now);
    }

    /// Repeats the recheck for a call that finds no usable node, unless the last one was a moment ago.
    pub(crate) fn recheck_again(&mut self, now: Timestamp) {
        if self.recheck.last.is_none_or(|at| now.since(at) >= self.policy.recheck_pause) {
            self.recheck_all(now);
        }
    }

    /// Checks every node soon. In a large cluster only those whose last check is the oldest are included.
    fn recheck_all(&mut self, now: Timestamp) {
        self.recheck.last = Some(now);
        let mut indexes: Vec<usize> = (0..self.nodes.len()).collect();
        if indexes.len() > self.policy.eager_nodes {
            crate::sort::by_key(&mut indexes, |index| self.nodes[*index].probes.last_ended);
            indexes.truncate(self.policy.eager_nodes);
        }
        for index in indexes {
            self.nodes[index].probes.set_recheck_pending(true);
            self.confirm_soon(index, now);
        }
    }

    /// Returns whether the recheck of a node has not finished yet.
    pub(super) fn recheck_pending(&self) -> bool {
        self.nodes.iter().any(|node| node.probes.recheck_pending)
    }

    /// Makes the call wait for the result of the recheck.
    pub(super) fn wait_for_recheck(&mut self, call: Call) {
        self.wait(call, WaitingFor::Recheck);
    }

    /// Continues the waiting calls: the first answer serves every call that it helps, and the last failure ends the
    /// wait.
    fn wake_waiting_for_recheck(&mut self, now: Timestamp) {
        let waiting = self.calls.values().filter(|call| call.waiting_for == Some(WaitingFor::Recheck));
        let waiting: Vec<CallId> = waiting.map(|call| call.id).collect();
        for id in waiting {
            let Some(mut call) = self.calls.remove(&id) else { continue };
            // A retry after an error has to go to a node that was not tried yet.
            let retry = call.retries.after_errors > 0;
            let helps = |node: &Node| node.may_answer() && !node.held(now) && !(retry && call.tried.contains(&node.id));
            let found = self.nodes.iter().position(helps);
            if found.is_none() && self.recheck_pending() {
                self.wait_for_recheck(call);
                continue;
            }
            call.waiting_for = None;
            if found.is_some() {
                call.retries.next_is_free = true;
                if !retry {
                    call.tried.clear();
                }
            }
            match found {
                // The node has answered only one check, and the usable node was of no help.
                Some(index) if self.choose(&call, now).is_none() => {
                    self.send_on(call, index, AttemptReason::Moved, now)
                }
                _ => self.go_on(call, now),
            }
        }
    }

    /// Sends the calls that still wait for an untrusted node to the one that has just answered, once each. After a
    /// long outage this is not done, because all accumulated calls would hit a node that has only just recovered.
    fn rescue_waiting_calls(&mut self, now: Timestamp) {
        let first_recheck = self.policy.confirm_within.saturating_add(self.policy.probe_timeout);
        if self.recheck.no_usable_node.is_none_or(|period| now.since(period.since) > first_recheck) {
            return;
        }
        // A call that waits for a connection to a hanging node would wait for as long as that node hangs.
        for node in self.nodes.iter().filter(|node| !node.may_answer()) {
            self.origins.distrust(node.origin);
        }
        self.leave_distrusted_origins(now);
        let waiting = self
            .calls
            .values()
            .filter(|call| !call.live.is_empty() && call.may_be_rescued() && !self.may_be_answered(call));
        let waiting: Vec<CallId> = waiting.map(|call| call.id).collect();
        for id in waiting {
            let Some(mut call) = self.calls.remove(&id) else { continue };
            call.retries.rescued = true;
            call.retries.next_is_free = true;
            match self.choose(&call, now).filter(|index| self.nodes[*index].may_answer()) {
                Some(index) => {
                    self.counters.add(Counter::Rescue);
                    self.home.caller_waited(now.since(call.submitted));
                    self.free_connections(&mut call, index, now);
                    self.send_on(call, index, AttemptReason::Rescued, now);
                }
                None => self.requeue(call),
            }
        }
    }
}
