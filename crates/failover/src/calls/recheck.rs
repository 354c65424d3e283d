//! The recheck: when no node is usable, every failed node is probed once more before a call fails.
//!
//! While other nodes serve, a recovered node is found late, because the pauses between its probes grow. When the last
//! usable node fails, the information about the others is therefore outdated. They are probed at once, and calls
//! wait for the results instead of failing; the first node that answers serves all of them. While none answers, new
//! calls repeat the recheck at most once per [`Policy::recheck_pause`](crate::Policy::recheck_pause): a call fails
//! only when no node has answered in that time.
//!
//! A call that the last usable node cannot serve also waits for a recheck. This is the case when that node answered with
//! an error and the call may still be retried, or when it asked for no requests. A write begins a recheck, without
//! waiting for it, while no usable node has a quorum.

use super::{Call, WaitingFor};
use crate::Failover;
use crate::call::AttemptReason;
use crate::node::Node;
use crate::snapshot::Counter;
use crate::time::Timestamp;

/// A period without a usable node.
#[derive(Clone, Copy, Debug, Hash)]
struct NoUsableNode {
    since: Timestamp,
    /// Whether there was a node that may answer when this was last evaluated.
    has_responsive_node: bool,
}

#[derive(Debug, Default, Hash)]
pub(crate) struct Recheck {
    no_usable_node: Option<NoUsableNode>,
    last_began: Option<Timestamp>,
}

impl Recheck {
    /// Returns whether no node is usable.
    pub fn no_usable_node(&self) -> bool {
        self.no_usable_node.is_some()
    }
}

impl Failover {
    /// Begins a recheck if the last usable node has just been lost.
    pub(super) fn detect_no_usable_node(&mut self, now: Timestamp) {
        if self.recheck.no_usable_node() || self.summary.usable > 0 || self.nodes.is_empty() {
            return;
        }

        self.recheck.no_usable_node = Some(NoUsableNode { since: now, has_responsive_node: false });
        // A hidden page without calls can wait.
        if self.page.visible || !self.calls.is_empty() {
            self.recheck_all(now);
        }
    }

    /// Begins and ends the period without a usable node, and continues the waiting calls once a recheck has a result.
    pub(crate) fn update_recheck(&mut self, now: Timestamp) {
        self.detect_no_usable_node(now);

        if let Some(period) = &mut self.recheck.no_usable_node {
            let has_responsive_node = self.summary.usable + self.summary.half_open > 0;
            let has_just_found_one = has_responsive_node && !period.has_responsive_node;
            period.has_responsive_node = has_responsive_node;

            if has_just_found_one {
                self.rescue_after_recheck(now);
            }
        }

        if self.recheck.no_usable_node() && (self.summary.usable > 0 || self.nodes.is_empty()) {
            self.recheck.no_usable_node = None;
            for node in self.nodes.iter_mut() {
                node.probes.set_recheck_pending(false);
            }
        }

        for id in self.calls_where(|call| call.waiting_for == Some(WaitingFor::Recheck)) {
            let Some(call) = self.end_wait(id) else { continue };
            self.resume_after_recheck(call, now);
        }
    }

    /// Begins a recheck for a call that finds no node, unless the last one was a moment ago.
    pub(super) fn recheck_if_due(&mut self, now: Timestamp) {
        if self.recheck.last_began.is_none_or(|at| now.since(at) >= self.policy.recheck_pause) {
            self.recheck_all(now);
        }
    }

    /// Probes every node soon. In a large cluster only those whose last probe is the oldest are included.
    fn recheck_all(&mut self, now: Timestamp) {
        self.recheck.last_began = Some(now);

        let mut indexes: Vec<usize> = (0..self.nodes.len()).collect();
        if indexes.len() > self.policy.eager_nodes {
            crate::sort::by_key(&mut indexes, |index| self.nodes[*index].probes.last_ended);
            indexes.truncate(self.policy.eager_nodes);
        }

        for index in indexes {
            self.nodes[index].probes.set_recheck_pending(true);
            self.probe_soon(index, now);
        }
    }

    /// Returns whether the recheck of any node has not finished yet.
    pub(super) fn is_recheck_pending(&self) -> bool {
        self.nodes.iter().any(|node| node.probes.recheck_pending)
    }

    /// Continues a call that waits for the recheck, once a node can serve it or the last probe has failed.
    fn resume_after_recheck(&mut self, mut call: Call, now: Timestamp) {
        let Some(found) = self.nodes.iter().position(|node| may_serve(node, &call, now)) else {
            if self.is_recheck_pending() {
                self.wait(call, WaitingFor::Recheck);
            } else {
                self.advance(call, now);
            }
            return;
        };

        call.retries.next_is_free = true;
        if call.retries.after_errors == 0 {
            call.tried.clear();
        }

        if self.choose_node(&call, now).is_some() {
            self.advance(call, now);
        } else {
            // A half-open node is not chosen while another is usable, but the usable one was of no help to this call.
            self.retry_on(call, found, AttemptReason::Moved, now);
        }
    }

    /// Sends the calls that still wait for a suspect or failed node to the one that has just answered, once each. After a
    /// long outage this is not done, because all accumulated calls would hit a node that has only just recovered.
    fn rescue_after_recheck(&mut self, now: Timestamp) {
        let Some(period) = self.recheck.no_usable_node else { return };
        let first_recheck_takes = self.policy.confirm_within.saturating_add(self.policy.probe_timeout);
        if now.since(period.since) > first_recheck_takes {
            return;
        }

        // A call that waits for a connection to a hanging node would wait for as long as that node hangs.
        for node in self.nodes.iter().filter(|node| !node.is_usable_or_half_open()) {
            self.connections.mark_unusable(node.origin);
        }
        self.reroute_from_unusable_origins(now);

        let waiting = self.calls_where(|call| {
            !call.in_flight.is_empty() && call.may_be_rescued() && !self.has_promising_attempt(call)
        });
        for id in waiting {
            let Some(mut call) = self.calls.remove(&id) else { continue };
            call.retries.was_rescued = true;
            call.retries.next_is_free = true;

            let Some(index) = self.choose_responsive_node(&call, now) else {
                self.put_back_call(call);
                continue;
            };

            self.counters.add(Counter::Rescue);
            self.current_node.note_caller_wait(now.since(call.submitted));
            self.send_rescue(call, index, now);
        }
    }
}

/// Returns whether the node is worth trying for a call that waits for a recheck.
fn may_serve(node: &Node, call: &Call, now: Timestamp) -> bool {
    // A retry after an error has to go to a node that was not tried yet.
    if call.retries.after_errors > 0 && call.tried.contains(&node.id) {
        return false;
    }

    node.is_usable_or_half_open() && !node.throttle.is_active(now)
}
