//! Evidence from event streams, which often reveal a failure before any attempt or probe does.
//!
//! A stream that breaks or loses its heartbeats makes its node suspect. One that ends properly, as a proxy may end it,
//! only triggers a probe.

use super::Failover;
use super::ids::NodeId;
use super::time::Timestamp;

impl Failover {
    /// Handles the loss of a stream from `node`, or of its heartbeats: the node becomes suspect and is probed
    /// immediately. If the node has been proved healthy since the stream's last data, it is only probed.
    pub(crate) fn stream_lost(&mut self, node: NodeId, last_data_at: Timestamp, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };

        if !self.nodes[index].health.is_of_older_generation(last_data_at) {
            self.watch_for_local_fault(node, now);
            if !self.local_fault.is_confirmed() {
                self.change_node(index, now, |node, cx| node.stream_lost(cx));
            }
        }

        self.probe_now(index, now);
    }
}
