//! The operator's controls, and the failover core's assessment of the nodes.

use std::sync::Arc;

use crate::Client;
use crate::drill::{Drill, DrillError, DrillImpact, DrillKind};
use crate::sse::HEARTBEAT;
use failover::{
    Candidate, Changes, Check, Duration, Failover, Features, ListEntry, Maintenance, NodeId, NodeSnapshot, NodeState,
    NodeUrl, Policy, SwitchError, Target, Timestamp, TooSoon,
};

impl Client {
    /// Makes the node the preferred one, starting with the next request.
    pub fn switch_to_node(&self, index: usize) -> Result<(), SwitchError> {
        self.0.driver.command(|core, now| core.switch_to_node(index, now))
    }

    /// Returns to the automatic choice of the node.
    pub fn clear_preference(&self) {
        self.0.driver.command(Failover::clear_preference);
    }

    /// Sends every request to this node and to no other, for diagnosis. Ends after ten minutes, with
    /// [`Client::unpin`], when the operator chooses a node, or with a reload.
    pub fn pin_node(&self, index: usize) -> Result<(), SwitchError> {
        self.0.driver.command(|core, now| core.require_node(index, now))
    }

    /// Ends the pinning: requests may go to every node again.
    pub fn unpin(&self) {
        self.0.driver.command(Failover::clear_requirement);
    }

    /// Replaces the list of nodes. Nodes that remain keep their state, new ones are checked, and requests in flight
    /// to removed ones are allowed to finish. A node that is added beside known ones receives no call before its check.
    pub fn set_nodes(&self, nodes: &[NodeUrl]) {
        self.set_list(&nodes.iter().map(ListEntry::from).collect::<Vec<_>>());
    }

    /// Replaces the policy, which takes effect with the next request and the next health check.
    pub fn set_policy(&self, policy: Policy) {
        self.0.driver.command(|core, now| core.set_policy(policy, now));
    }

    /// Returns where the next request would go, and why not to the other nodes.
    pub fn explain(&self, target: Target) -> Vec<Candidate> {
        self.0.driver.read(|core, now| core.explain(target, now))
    }

    /// Clears failures: failed nodes become suspect and are checked. Returns the number of affected nodes.
    ///
    /// # Errors
    /// Returns [`TooSoon`] when the last reset was less than five seconds ago.
    pub fn reset_failed_nodes(&self) -> Result<usize, TooSoon> {
        self.0.driver.command(Failover::reset_failed_nodes)
    }

    /// Clears the failure of one node, which becomes suspect and is checked.
    pub fn reset_node(&self, index: usize) -> Result<(), SwitchError> {
        self.0.driver.command(|core, now| core.reset_node(index, now))
    }

    /// Marks the node as failed on behalf of a caller with better information, until its health checks succeed.
    pub fn mark_node_as_failed(&self, index: usize) -> Result<(), SwitchError> {
        self.0.driver.command(|core, now| core.mark_node_as_failed(index, now))
    }

    /// Returns the node that requests would move to; `None` when no other node is usable.
    pub fn next_healthy_node(&self) -> Option<usize> {
        self.0.driver.read(Failover::next_healthy_node)
    }

    /// Checks every node once, and resolves when all checks have ended. A check in flight counts as such.
    pub async fn perform_health_check(&self) {
        self.0.driver.command(Failover::ask_for_round);
        let nodes: Vec<_> = self.0.driver.read(|core, _| (0..).map_while(|index| core.node_at(index)).collect());
        self.0.driver.checks_of(nodes).await;
    }

    /// Checks one node and returns the result; `None` when the list was edited meanwhile.
    pub async fn probe_node(&self, index: usize) -> Result<Option<Check>, SwitchError> {
        let Some(node) = self.0.driver.read(|core, _| core.node_at(index)) else {
            return Err(SwitchError::OutOfRange { index, nodes: self.snapshot().nodes.len() });
        };

        self.0.driver.command(|core, now| core.ask_for_probe_of(index, now));
        Ok(self.0.driver.checks_of([node]).await)
    }

    /// Returns the index of the node at `url`, its state, and when it entered that state.
    pub fn find(&self, url: &str) -> Option<(usize, NodeState, Timestamp)> {
        self.0.driver.read(|core, _| core.find(url))
    }

    /// Returns whether the events of the node at `url` have ids; `None` if it has not reported its features.
    pub(crate) fn has_event_ids(&self, url: &str) -> Option<bool> {
        if let Some(configured) = self.0.event_ids {
            return Some(configured);
        }

        let node = self.0.driver.node_with_url(url)?;
        let features = self.0.driver.read(|core, _| core.reported_features_of(node))?;
        Some(features.event_id)
    }

    /// Returns the interval between heartbeats that the node at `url` promises; `None` for one that has not reported that
    /// it implements the streams of the contract.
    pub(crate) fn promised_heartbeat_interval(&self, url: &str) -> Option<Duration> {
        if self.has_event_ids(url)? { Some(HEARTBEAT) } else { None }
    }

    /// Simulates a failure of the node for this page only, for a time from [`Drill::SHORTEST`] to [`Drill::LONGEST`].
    ///
    /// # Errors
    /// Returns a [`DrillError`] if the drill was not started. Nothing has changed then.
    pub fn begin_drill(&self, index: usize, kind: DrillKind, length: Duration) -> Result<Drill, DrillError> {
        if !(Drill::SHORTEST..=Drill::LONGEST).contains(&length) {
            return Err(DrillError::Length { asked: length });
        }

        let began = self.now();
        let nodes = self.snapshot().nodes;
        let node = nodes.get(index).ok_or(DrillError::OutOfRange { index, nodes: nodes.len() })?;

        let active_drills = self.0.driver.drills().active(began);
        if !node.state.usable() && !is_drilled(node, &active_drills) {
            return Err(DrillError::Failed);
        }

        let has_alternative = nodes.iter().any(|other| other.url != node.url && can_serve(other, &active_drills));
        if !has_alternative {
            return Err(DrillError::NoOther);
        }

        let drill = Drill { url: Arc::clone(&node.url), kind, began, until: began + length };
        let listed = nodes.iter().map(|node| Arc::clone(&node.url));
        self.0.driver.change_drills(|drills| drills.begin(drill.clone(), listed));
        Ok(drill)
    }

    /// Ends the drill of the node at `url`, so that requests reach it again.
    pub fn end_drill(&self, url: &str) {
        self.0.driver.change_drills(|drills| drills.end(url, self.now()));
    }

    /// Returns the last drill of the node at `url`, with its effect on calls so far.
    pub fn last_drill(&self, url: &str) -> Option<(Drill, DrillImpact)> {
        self.0.driver.drills().last(url)
    }

    /// Returns the active drills, in the order in which they began.
    pub fn drills(&self) -> Vec<Drill> {
        self.0.driver.drills().active(self.now())
    }
}

fn is_drilled(node: &NodeSnapshot, active_drills: &[Drill]) -> bool {
    active_drills.iter().any(|drill| drill.url == node.url)
}

fn can_serve(node: &NodeSnapshot, active_drills: &[Drill]) -> bool {
    node.state.usable() && !node.foreign && !is_drilled(node, active_drills)
}

/// Further methods for the operator's pages of the VCube-Raft frontend. Each method is that of [`Failover`] with the
/// same name.
#[doc(hidden)]
impl Client {
    pub fn set_list(&self, entries: &[ListEntry]) {
        self.0.requires_identity.set(false);
        self.0.public_read.take();
        self.0.driver.command(|core, now| core.set_list(entries, now));
    }

    pub fn changes_since(&self, revision: u64) -> Changes {
        self.0.driver.read(|core, now| core.changes_since(revision, now))
    }

    pub fn has_list_changed_since(&self, revision: u64) -> bool {
        self.0.driver.read(|core, _| core.has_list_changed_since(revision))
    }

    pub fn recorded(&self) -> u64 {
        self.0.driver.read(|core, _| core.recorded())
    }

    pub fn features(&self) -> Option<Features> {
        self.0.driver.read(|core, _| core.features())
    }

    pub fn reported_ids(&self) -> Vec<Option<String>> {
        self.0.driver.read(|core, _| core.reported_ids().map(|id| id.map(str::to_owned)).collect())
    }

    pub fn index_of(&self, node: NodeId) -> Option<usize> {
        self.0.driver.read(|core, _| core.index_of(node))
    }

    pub fn watched_until(&self, index: usize) -> Option<Timestamp> {
        self.0.driver.read(|core, _| core.watched_until(index))
    }

    pub fn check_throttled_at(&self, index: usize) -> Option<Timestamp> {
        self.0.driver.read(|core, _| core.check_throttled_at(index))
    }

    pub fn in_maintenance(&self) -> Vec<(usize, Arc<str>, Maintenance)> {
        self.0.driver.read(|core, _| core.in_maintenance())
    }

    pub fn announces_maintenance(&self, index: usize) -> bool {
        self.0.driver.read(|core, _| core.announces_maintenance(index))
    }

    #[doc(hidden)]
    pub fn is_listed_for_maintenance(&self, index: usize) -> bool {
        self.0.driver.read(|core, _| core.is_listed_for_maintenance(index))
    }

    pub fn lists_maintenance(&self) -> bool {
        self.0.driver.read(|core, _| core.lists_maintenance())
    }

    pub fn maintenance_configured(&self, urls: &[&str]) {
        self.0.driver.command(|core, now| core.maintenance_configured(urls, now));
    }

    pub fn members_unlisted(&self, ids: Vec<Arc<str>>) {
        self.0.driver.command(|core, now| core.members_unlisted(ids, now));
    }

    #[doc(hidden)]
    pub fn forget_failed_duplicates(&self) {
        self.0.driver.command(|core, now| core.forget_failed_duplicates(now));
    }

    pub fn preferred_url(&self) -> Option<Arc<str>> {
        self.0.driver.read(|core, _| core.preferred_url().cloned())
    }

    pub fn restore_preference(&self, index: usize) -> Result<(), SwitchError> {
        self.0.driver.command(|core, now| core.restore_preference(index, now))
    }

    pub fn cluster(&self) -> Option<Arc<str>> {
        self.0.driver.read(|core, _| core.cluster().cloned())
    }

    pub fn follow_cluster(&self, index: usize) -> Result<(), SwitchError> {
        self.0.driver.command(|core, now| core.follow_cluster(index, now))
    }

    pub fn resume_cluster(&self, cluster: &str) {
        self.0.driver.command(|core, now| core.resume_cluster(cluster, now));
    }

    pub fn watch_while_hidden(&self, watch: bool) {
        self.0.driver.command(|core, now| core.watch_while_hidden(watch, now));
    }

    /// Returns the number of requests, including health checks, and of calls in flight, for tests that look for leaks.
    pub fn in_flight(&self) -> (usize, usize) {
        self.0.driver.in_flight()
    }

    /// Returns whether a drill is active or ended less than `within` ago.
    pub fn has_recent_drill(&self, within: Duration) -> bool {
        self.0.driver.drills().is_recent(self.now(), within)
    }
}
