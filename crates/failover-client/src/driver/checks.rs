//! Callers that wait for the next health check of certain nodes.

use futures_channel::oneshot;

use failover::{Check, NodeId};

/// A caller that waits until each of these nodes has been checked.
struct CheckWaiter {
    nodes: Vec<NodeId>,
    last: Option<Check>,
    sender: oneshot::Sender<Option<Check>>,
}

/// All callers that wait for checks.
#[derive(Default)]
pub(super) struct CheckWaiters(Vec<CheckWaiter>);

impl CheckWaiters {
    /// Resolves when each of `nodes` has been checked once more, with the check that ended last.
    pub fn wait_for(&mut self, nodes: Vec<NodeId>) -> oneshot::Receiver<Option<Check>> {
        let (sender, receiver) = oneshot::channel();
        self.0.push(CheckWaiter { nodes, last: None, sender });
        receiver
    }

    /// Records the end of a check of `node`. `None` means that the node was removed and will not be checked.
    pub fn ended(&mut self, node: NodeId, check: Option<Check>) {
        for waiter in &mut self.0 {
            let waited = waiter.nodes.len();
            waiter.nodes.retain(|awaited| *awaited != node);
            if waiter.nodes.len() < waited {
                waiter.last = check.or(waiter.last);
            }
        }
        for waiter in self.0.extract_if(.., |waiter| waiter.nodes.is_empty()) {
            // An error means that the caller has gone. The receivers run only in the executor's next turn.
            let _ = waiter.sender.send(waiter.last);
        }
    }
}
