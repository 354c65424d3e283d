//! Writes for a node that is avoided for its calls, although it passes its probes.
//!
//! Reads show whether such a node serves, and it may fail only some of them. It can still be the leader, or the only node that
//! takes writes. So a write goes there when all usable nodes have been asked.
//!
//! The node may just as well fail everything. It would then leave the outcome of a write without a key unknown, or keep one with
//! a key waiting, while an election is about to end. Such a write first waits, unless the node is taken for the leader.

use super::Call;
use crate::Failover;
use crate::call::Target;
use crate::node::Node;
use crate::outcome::FailureReason;
use crate::policy::AVOIDED_NODE_GETS_WRITE_AFTER;
use crate::time::Timestamp;

impl Failover {
    /// Returns whether the node at `index` is not usable, and may get this call nevertheless.
    pub(super) fn may_ask_avoided_node(&self, index: usize, call: &Call, now: Timestamp) -> bool {
        let node = &self.nodes[index];
        if call.spec.target != Target::Leader || !self.is_avoided_for_calls(index) || node.reported.lacks_quorum() {
            return false;
        }

        let was_asked = |node: &Node| call.trace.iter().any(|step| step.node == node.url);
        let has_failed_it = call.trace.iter().any(|step| step.node == node.url && step.reason.is_some());
        if has_failed_it || !self.nodes.iter().filter(|other| other.is_usable()).all(was_asked) {
            return false;
        }

        let may_hang = matches!(node.health.reason, Some(FailureReason::TimedOut | FailureReason::Silent));
        self.presumed_leader() == Some(index)
            || (call.may_run_twice() && !may_hang)
            || now.since(call.submitted) >= AVOIDED_NODE_GETS_WRITE_AFTER
    }

    /// While no node is usable, all are asked in any case.
    pub(super) fn is_avoided_for_calls(&self, index: usize) -> bool {
        let node = &self.nodes[index];
        self.summary.usable > 0 && node.health.passes_only_probes() && !node.identity.is_foreign()
    }
}
