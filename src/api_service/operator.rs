//! The operator's controls, and the failover core's assessment of the nodes.

use std::sync::Arc;

use super::ApiService;
use super::drill::{Drill, DrillError, DrillImpact, DrillKind};
use super::failover::{Candidate, Check, Duration, NodeId, NodeState, NodeUrl, Policy, SwitchError, Target, Timestamp};

impl ApiService {
    /// Restores the preferred node of an earlier visit, which does not count as a failover.
    pub fn restore_preference(self, index: usize) -> Result<(), SwitchError> {
        self.client().restore_preference(index)
    }

    /// Returns to the automatic choice of the node.
    pub fn clear_preference(self) {
        self.client().clear_preference();
    }

    /// Sends every request to this node and to no other, for diagnosis. Ends after ten minutes, with
    /// [`ApiService::clear_requirement`], when the operator chooses a node, or with a reload.
    pub fn require_node(self, index: usize) -> Result<(), SwitchError> {
        self.client().pin_node(index)
    }

    /// Ends the requirement: requests may go to every node again.
    pub fn clear_requirement(self) {
        self.client().unpin();
    }

    /// Switches the page to the cluster that this node reports.
    pub fn follow_cluster(self, index: usize) -> Result<(), SwitchError> {
        self.client().follow_cluster(index)
    }

    /// Restores the cluster that the page belonged to before a reload.
    pub fn resume_cluster(self, cluster: &str) {
        self.client().resume_cluster(cluster);
    }

    /// Returns the cluster that the page belongs to; `None` while no node has reported one.
    pub fn cluster(self) -> Option<Arc<str>> {
        self.client().cluster()
    }

    /// Replaces the list of nodes. Nodes that remain keep their state, new ones are checked, and requests in flight
    /// to removed ones are allowed to finish.
    pub fn set_nodes(self, nodes: &[NodeUrl]) {
        let service = self.service();
        service.prefetched.set(None);
        service.client.set_nodes(nodes);
    }

    /// Reaches the nodes that are paths through these origins, see [`failover_client::Builder::gateways`]. `nodes` are in the
    /// order of the site. It is called once, before the first request.
    pub fn use_gateways(self, origins: &[String], nodes: &[NodeUrl]) {
        self.client().use_gateways(origins, nodes);
    }

    /// Returns the origins of the gateways that do not respond.
    pub fn unreachable_gateways(self) -> Vec<String> {
        self.client().unreachable_gateways()
    }

    /// Replaces the policy, which takes effect with the next request and the next health check.
    pub fn set_policy(self, policy: Policy) {
        self.client().set_policy(policy);
    }

    /// Returns where the next request would go, and why not to the other nodes.
    pub fn explain(self, target: Target) -> Vec<Candidate> {
        self.client().explain(target)
    }

    /// Clears the failure of one node, which becomes suspect and is checked.
    pub fn reset_node(self, index: usize) -> Result<(), SwitchError> {
        self.client().reset_node(index)
    }

    /// Checks one node and returns the result; `None` when the list was edited meanwhile.
    pub async fn probe_node(self, index: usize) -> Result<Option<Check>, SwitchError> {
        self.client().probe_node(index).await
    }

    /// Returns the URL of the node that the operator chose; `None` while the choice is automatic.
    pub fn preferred_url(self) -> Option<Arc<str>> {
        self.client().preferred_url()
    }

    /// Returns the index of the node at `url`, its state, and when it entered that state.
    pub fn find(self, url: &str) -> Option<(usize, NodeState, Timestamp)> {
        self.client().find(url)
    }

    /// Returns the index of `node` in the list; `None` when it was removed.
    pub fn index_of(self, node: NodeId) -> Option<usize> {
        self.client().index_of(node)
    }

    /// Sets whether this page checks the nodes once a minute while it is hidden, for alerts. At most one tab should
    /// do so.
    pub fn watch_while_hidden(self, watch: bool) {
        self.client().watch_while_hidden(watch);
    }

    /// Simulates a failure of the node for this page only, for a time from [`Drill::SHORTEST`] to [`Drill::LONGEST`].
    ///
    /// # Errors
    /// Returns a [`DrillError`] if the drill was not started. Nothing has changed then.
    pub fn begin_drill(self, index: usize, kind: DrillKind, length: Duration) -> Result<Drill, DrillError> {
        self.client().begin_drill(index, kind, length)
    }

    /// Ends the drill of the node at `url`, so that requests reach it again.
    pub fn end_drill(self, url: &str) {
        self.client().end_drill(url);
    }

    /// Returns the last drill of the node at `url`, with its effect on calls so far.
    pub fn last_drill(self, url: &str) -> Option<(Drill, DrillImpact)> {
        self.client().last_drill(url)
    }

    /// Returns the position in the list of the node that calls itself `id`, as text. Nodes use their own ids for each
    /// other, which differ from the positions when the list was reordered. Without any health report that names an id,
    /// the ids are taken for positions.
    pub fn position_of_id(self, id: &str) -> String {
        let ids = self.client().reported_ids();
        match ids.iter().position(|own| own.as_deref() == Some(id)) {
            Some(index) => index.to_string(),
            None if ids.iter().any(Option::is_some) => format!("id {id}"),
            None => id.to_owned(),
        }
    }

    /// Returns whether a drill may still affect the state of a node. After its end, the node is checked again at growing
    /// intervals.
    pub fn has_effects_of_drills(self) -> bool {
        const RECOVERY: Duration = Duration::from_secs(45);
        self.client().has_recent_drill(RECOVERY)
    }

    /// Returns the active drills, in the order in which they began.
    pub fn drills(self) -> Vec<Drill> {
        self.client().drills()
    }
}
