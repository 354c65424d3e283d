//! Callers that wait for the next probe (health check) of certain nodes.

use futures_channel::oneshot;

use failover::{Check, NodeId};

/// A caller that waits until each of some nodes has been probed.
struct ProbeWaiter {
    remaining_nodes: Vec<NodeId>,
    last_check: Option<Check>,
    sender: oneshot::Sender<Option<Check>>,
}

/// All callers that wait for probes.
#[derive(Default)]
pub(super) struct ProbeWaiters(Vec<ProbeWaiter>);

impl ProbeWaiters {
    /// Resolves when each of `nodes` has been probed once more, with the result of the probe that ended last.
    pub fn wait_for(&mut self, nodes: Vec<NodeId>) -> oneshot::Receiver<Option<Check>> {
        let (sender, receiver) = oneshot::channel();
        self.0.push(ProbeWaiter { remaining_nodes: nodes, last_check: None, sender });
        receiver
    }

    /// Records the end of a probe of `node`. `None` means that the node was removed and will not be probed.
    pub fn probe_ended(&mut self, node: NodeId, check: Option<Check>) {
        for waiter in &mut self.0 {
            if waiter.remaining_nodes.contains(&node) {
                waiter.remaining_nodes.retain(|remaining| *remaining != node);
                waiter.last_check = check.or(waiter.last_check);
            }
        }

        for waiter in self.0.extract_if(.., |waiter| waiter.remaining_nodes.is_empty()) {
            // An error means that the caller has gone. The receivers run only in the executor's next turn.
            let _ = waiter.sender.send(waiter.last_check);
        }
    }
}
