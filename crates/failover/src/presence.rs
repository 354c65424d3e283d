//! Evidence from event streams, which often reveal a failure before any request or health check does.
//!
//! A stream that breaks or loses its heartbeats makes its node suspect. One that ends properly, as a proxy may end it,
//! only triggers a check.

use super::Failover;
use super::ids::NodeId;
use super::outcome::{FailureReason, Outcome};
use super::time::Timestamp;

impl Failover {
    /// Handles the loss of a stream from `node`, or of its heartbeats: the node becomes suspect and is checked
    /// immediately. If the stream's last data (at `heard`) is older than the success that cleared an earlier
    /// suspicion, the node is only checked.
    pub(crate) fn stream_lost(&mut self, node: NodeId, heard: Timestamp, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };
        let outcome = Outcome::Failure { reason: FailureReason::StreamLost };
        if !self.nodes[index].health.is_of_older_generation(heard) && self.may_blame(node, &outcome, now) {
            self.change_node(index, now, |node, cx| node.stream_lost(cx));
        }
        self.ask_for_probe(index, now);
    }
}
