//! Identity: which cluster the page belongs to, and which addresses lead to the same node.
//!
//! The page *joins* the cluster that most nodes report. A node that reports another cluster is *foreign*: it may be
//! healthy, and its reports are displayed, but it receives neither calls nor streams. Only the operator can switch to
//! another cluster, with [`Failover::follow_cluster`]; this is also the only operation that drops the read index.
//!
//! Several addresses that report the same node id are one node: they are counted once, share one load figure, and a call
//! that has failed at one of them tries other nodes first. An address that reports changing node ids belongs to a load
//! balancer and is never merged with another address. A backend that reports no identity is used as it is.

use std::sync::Arc;

use super::Failover;
use super::controls::SwitchError;
use super::event::Action;
use super::ids::NodeId;
use super::journal::JournalEvent;
use super::node::{Node, NodeState};
use super::policy::IdentityPolicy;
use super::time::Timestamp;

/// The cluster that the page belongs to.
#[derive(Debug, Default, Hash)]
pub(crate) struct Membership {
    joined: Option<Arc<str>>,
    /// Whether `joined` was determined for the present list, so that nodes are compared with it.
    is_decided: bool,
    /// When a node of the present list first reported a cluster.
    first_report_at: Option<Timestamp>,
}

/// A node's own account of its identity. Equal cluster and node ids mean the same node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Name {
    node: Arc<str>,
    cluster: Option<Arc<str>>,
}

/// What follows from one node's own account of its identity.
#[derive(Debug, Default, Hash)]
pub(crate) struct Identity {
    /// The node reports another cluster than the page's.
    is_foreign: bool,
    /// The first node of the list with the same name.
    same_as: Option<NodeId>,
    /// The name used for comparison with other nodes; `None` for a load balancer.
    name: Option<Name>,
    last_name: Option<Name>,
    /// How many consecutive times the node has reported `last_name`.
    repeats: u32,
    /// The address has reported several ids recently, so it stands for several nodes.
    is_balancer: bool,
    /// The node was added beside others, whose cluster it has to share.
    was_added_later: bool,
}

impl Identity {
    pub fn is_foreign(&self) -> bool {
        self.is_foreign
    }

    pub fn same_as(&self) -> Option<NodeId> {
        self.same_as
    }

    pub fn is_balancer(&self) -> bool {
        self.is_balancer
    }

    /// Records that the node was added to a list that was in use.
    pub fn mark_added_later(&mut self) {
        self.was_added_later = true;
    }

    /// Records that the address has failed. If another node answers there next, the address was changed, and is no balancer.
    pub fn forget_last_name(&mut self) {
        self.last_name = None;
    }

    /// Records the ids that a probe has returned. An address that turns to another cluster has been changed, and is no balancer.
    pub fn record_ids(&mut self, id: Option<&Arc<str>>, cluster: Option<&Arc<str>>, policy: &IdentityPolicy) {
        let Some(id) = id else { return };

        let is_of_other_cluster =
            |last: &Name| last.cluster.as_ref().zip(cluster).is_some_and(|(last, now)| last != now);
        if self.last_name.as_ref().is_some_and(|last| last.node != *id && !is_of_other_cluster(last)) {
            self.is_balancer = true;
            self.repeats = 1;
        } else {
            self.repeats = self.repeats.saturating_add(1);
            if self.repeats >= policy.steady_names {
                self.is_balancer = false;
            }
        }

        self.last_name = Some(Name { node: Arc::clone(id), cluster: cluster.cloned() });
    }
}

impl Node {
    /// Returns whether the node was added to a list in use, and has not been probed yet.
    pub(crate) fn is_newly_added(&self) -> bool {
        self.identity.was_added_later && self.state() == NodeState::Unknown
    }

    /// Returns the id that it has reported in the page's cluster.
    pub(crate) fn member_id(&self) -> Option<&Arc<str>> {
        self.reported.node_id().filter(|_| !self.identity.is_foreign)
    }

    /// Returns whether a node of another cluster answers at its address. One that such a node has left may be that of any member.
    pub(crate) fn answers_as_foreign(&self) -> bool {
        self.identity.is_foreign && !self.is_gone()
    }

    fn reported_cluster(&self) -> Option<&Arc<str>> {
        self.reported.health.as_ref()?.cluster_id.as_ref()
    }

    fn reported_name(&self) -> Option<Name> {
        if self.identity.is_balancer {
            return None;
        }

        let node = Arc::clone(self.reported.node_id()?);
        Some(Name { node, cluster: self.reported_cluster().cloned() })
    }

    /// Returns the id of the first entry of the list that leads to the same physical node.
    fn physical_id(&self) -> NodeId {
        self.identity.same_as.unwrap_or(self.id)
    }
}

impl Failover {
    /// Returns the cluster that the page belongs to; `None` while no node has reported one.
    pub fn cluster(&self) -> Option<&Arc<str>> {
        self.membership.joined.as_ref()
    }

    /// Returns whether this node reports another cluster than the page's.
    pub fn is_foreign(&self, node: NodeId) -> bool {
        self.nodes.get_by_id(node).is_some_and(|node| node.identity.is_foreign)
    }

    /// Returns whether this node was added to a list in use, and its first health check has yet to show its cluster. Calls
    /// go there only if no other node is left. A driver then waits for that check before it sends a token.
    #[doc(hidden)]
    pub fn is_unconfirmed(&self, node: NodeId) -> bool {
        self.nodes.get_by_id(node).is_some_and(Node::is_newly_added)
    }

    /// Restores the cluster that the page belonged to before a reload, so that nodes are compared with it from the
    /// first check on.
    pub fn resume_cluster(&mut self, cluster: &str, now: Timestamp) {
        self.join(Arc::from(cluster), now);
        self.finish_event(now);
    }

    /// Switches to the cluster that the node at `index` reports, at the operator's request. The log indexes seen in
    /// the previous cluster are discarded. Has no effect on a node that does not report another cluster.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn follow_cluster(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        self.id_at(index)?;

        let node = &self.nodes[index];
        if !node.identity.is_foreign {
            return Ok(());
        }
        let Some(cluster) = node.reported_cluster().cloned() else { return Ok(()) };

        let event = JournalEvent::ClusterFollowed { node: Arc::clone(&node.url), cluster: Arc::clone(&cluster) };
        self.current_node.attribute_to_operator();
        self.record(now, event);

        self.join(cluster, now);
        self.finish_event(now);
        Ok(())
    }

    /// Re-evaluates the identity of the node at `index` after a probe.
    pub(crate) fn update_identity(&mut self, index: usize, now: Timestamp) {
        self.update_duplicates(index, now);

        if self.nodes[index].reported_cluster().is_some() {
            self.membership.first_report_at.get_or_insert(now);
        }
        if !self.membership.is_decided {
            self.join_majority(now);
        }

        let has_become_foreign = self.update_foreign(index, now);
        if has_become_foreign {
            self.leave_foreign_node(index, now);
        }
    }

    /// Forgets the id of each address that has failed while its node answers at another. This is for a caller who knows that a member
    /// is down which the list seems to lack: the address may be that member's, whose proxy had fallen back to another node.
    #[doc(hidden)]
    pub fn forget_failed_duplicates(&mut self, now: Timestamp) {
        let answering = self.nodes.iter().filter(|node| node.last_probe_succeeded() && !node.is_gone());
        let answering: Vec<&Arc<str>> = answering.filter_map(Node::member_id).collect();
        let is_failed_duplicate =
            |node: &Node| node.is_gone() && node.member_id().is_some_and(|id| answering.contains(&id));
        let failed: Vec<usize> =
            (0..self.nodes.len()).filter(|index| is_failed_duplicate(&self.nodes[*index])).collect();
        if failed.is_empty() {
            return;
        }

        for index in failed {
            self.change_node(index, now, |node, _| node.reported.forget_id());
            self.update_duplicates(index, now);
        }
        self.apply_maintenance_list(now);
        self.finish_event(now);
    }

    /// Re-evaluates identities after the list was edited. If no previous node remains, the cluster is determined
    /// anew.
    pub(crate) fn update_identities_after_edit(&mut self, are_all_new: bool) {
        if are_all_new {
            self.membership.is_decided = false;
            self.membership.first_report_at = None;
        }

        for index in 0..self.nodes.len() {
            self.nodes[index].identity.same_as = self.first_with_same_name(index);
        }
    }

    /// Returns whether everything derived from names is consistent with them. For audits.
    pub(crate) fn are_identities_consistent(&self) -> bool {
        self.nodes.iter().enumerate().all(|(index, node)| {
            node.identity.is_foreign == self.reports_other_cluster(node)
                && node.identity.same_as == self.first_with_same_name(index)
        })
    }

    /// Returns whether two entries of the list lead to the same node.
    pub(crate) fn is_same_node(&self, one: NodeId, other: NodeId) -> bool {
        one == other || self.physical_id_of(one) == self.physical_id_of(other)
    }

    /// Returns the number of attempts in flight to the node at `index`, through any of its addresses.
    pub(crate) fn pending_at(&self, index: usize) -> u32 {
        let node = &self.nodes[index];
        if self.summary.duplicates == 0 {
            return node.traffic.pending;
        }

        let addresses = self.nodes.iter().filter(|other| other.physical_id() == node.physical_id());
        addresses.map(|address| address.traffic.pending).sum()
    }

    /// Joins a cluster. No other function changes it.
    fn join(&mut self, cluster: Arc<str>, now: Timestamp) {
        let is_switch = self.membership.joined.as_ref().is_some_and(|joined| *joined != cluster);
        self.membership.joined = Some(cluster);
        self.membership.is_decided = true;
        self.revision.advance();

        if is_switch {
            for node in self.nodes.iter_mut() {
                node.reported.clear_stale();
            }
            self.actions.push_back(Action::ForgetReadIndex);
        }

        // All nodes are classified first: a call that waits for a foreign node must not move to the next foreign one.
        let mut newly_foreign = Vec::new();
        for index in 0..self.nodes.len() {
            let has_become_foreign = self.update_foreign(index, now);
            if has_become_foreign {
                newly_foreign.push(index);
            }
        }

        for index in newly_foreign {
            self.leave_foreign_node(index, now);
        }
    }

    /// Joins the cluster that most nodes report, once all were probed or the time for that is over. The first in the list
    /// wins a tie.
    fn join_majority(&mut self, now: Timestamp) {
        let Some(first_report_at) = self.membership.first_report_at else { return };
        let is_time_over = now.since(first_report_at) >= self.policy.identity.join_within;
        if !is_time_over && self.nodes.iter().any(|node| node.probes.last_ended.is_none()) {
            return;
        }

        let distinct = self.nodes.iter().filter(|node| node.identity.same_as.is_none());
        let votes: Vec<&Arc<str>> = distinct.filter_map(Node::reported_cluster).collect();

        let mut winner = None;
        let mut most_votes = 0;
        for cluster in &votes {
            let count = votes.iter().filter(|vote| *vote == cluster).count();
            if count > most_votes {
                winner = Some(Arc::clone(cluster));
                most_votes = count;
            }
        }

        if let Some(cluster) = winner {
            self.join(cluster, now);
        }
    }

    fn reports_other_cluster(&self, node: &Node) -> bool {
        let Some(joined) = &self.membership.joined else { return false };
        self.membership.is_decided && node.reported_cluster().is_some_and(|reported| reported != joined)
    }

    /// Updates whether the node at `index` is foreign, and returns whether it has just become so.
    fn update_foreign(&mut self, index: usize, now: Timestamp) -> bool {
        let node = &self.nodes[index];
        let is_foreign = self.reports_other_cluster(node);
        if is_foreign == node.identity.is_foreign {
            return false;
        }

        let url = Arc::clone(&node.url);
        let event = match node.reported_cluster() {
            Some(cluster) if is_foreign => JournalEvent::ForeignNode { node: url, cluster: Arc::clone(cluster) },
            _ => JournalEvent::NoLongerForeign { node: url },
        };

        self.change_node(index, now, |node, _| node.identity.is_foreign = is_foreign);
        self.record(now, event);
        is_foreign
    }

    /// Moves every call that waits for the node at `index`, or for a connection to it, to another node.
    fn leave_foreign_node(&mut self, index: usize, now: Timestamp) {
        let Node { id, origin, .. } = self.nodes[index];

        self.connections.mark_unusable(origin);
        self.withdraw_unsent_attempts(id, now);
        self.rescue_calls_on(id, now);
    }

    /// Finds the addresses that lead to the same node as the one at `index`, if its reported name has changed.
    fn update_duplicates(&mut self, index: usize, now: Timestamp) {
        let new_name = self.nodes[index].reported_name();
        if self.nodes[index].identity.name == new_name {
            return;
        }
        let old_name = std::mem::replace(&mut self.nodes[index].identity.name, new_name.clone());

        for other in 0..self.nodes.len() {
            let name = &self.nodes[other].identity.name;
            let shares_a_name = name.is_some() && (*name == old_name || *name == new_name);
            if other == index || shares_a_name {
                self.update_same_as(other, now);
            }
        }
    }

    fn update_same_as(&mut self, index: usize, now: Timestamp) {
        let same_as = self.first_with_same_name(index);
        if self.nodes[index].identity.same_as == same_as {
            return;
        }

        self.change_node(index, now, |node, _| node.identity.same_as = same_as);
        if let Some(id) = same_as
            && let Some(first) = self.nodes.url_of(id)
        {
            self.record(now, JournalEvent::SameNode { node: Arc::clone(&self.nodes[index].url), first });
        }
    }

    /// Returns the first node before `index` that has the same name.
    fn first_with_same_name(&self, index: usize) -> Option<NodeId> {
        let name = self.nodes[index].identity.name.as_ref()?;
        self.nodes[..index].iter().find(|node| node.identity.name.as_ref() == Some(name)).map(|node| node.id)
    }

    fn physical_id_of(&self, id: NodeId) -> NodeId {
        self.nodes.get_by_id(id).map_or(id, Node::physical_id)
    }
}
