//! The probe that precedes a write which must not be sent twice.
//!
//! If its node has died unnoticed, nobody could say what became of such a write. It is therefore sent only to a node that
//! has answered something a moment ago. If nothing has been heard of the node for longer, it is probed first.

use super::{Call, WaitingFor};
use crate::Failover;
use crate::outcome::Replay;
use crate::time::Timestamp;

impl Failover {
    /// Returns whether the node at `index` has to be probed before it receives this call.
    pub(super) fn needs_probe_first(&self, call: &Call, index: usize, now: Timestamp) -> bool {
        if call.spec.replay != Replay::Once || self.local_fault.is_confirmed() {
            return false;
        }

        let node = &self.nodes[index];
        let has_just_succeeded = node.traffic.has_succeeded_since(now.saturating_sub(self.policy.fresh_answer));
        node.is_usable() && !has_just_succeeded && !call.probed.contains(&node.id)
    }

    /// Probes the node at `index`, and makes the call wait for the result.
    pub(super) fn probe_first(&mut self, mut call: Call, index: usize, now: Timestamp) {
        let node = self.nodes[index].id;
        call.probed.push(node);

        self.probe_now(index, now);
        self.wait(call, WaitingFor::Probe(node));
    }

    /// Continues the calls whose node has been probed, or will not be because it has left the list.
    pub(crate) fn resume_after_probes(&mut self, now: Timestamp) {
        let ready = self.calls_where(|call| match call.waiting_for {
            Some(WaitingFor::Probe(node)) => !self.probe_expected(node),
            _ => false,
        });

        for id in ready {
            let Some(call) = self.end_wait(id) else { continue };
            self.advance(call, now);
        }
    }
}
