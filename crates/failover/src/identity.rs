//! Identity: which cluster the page belongs to, and which addresses lead to the same node.
//!
//! The page *joins* the cluster that most nodes report. A node that reports another cluster is *foreign*: it may be
//! healthy, and its reports are displayed, but it receives neither calls nor streams. Only the operator can switch to
//! another cluster, with [`Failover::follow_cluster`]; this is also the only operation that drops the read index.
//! Several addresses that report the same node id are one node: they are counted once, share one load figure, and do
//! not serve as a second opinion of each other. An address that reports changing node ids belongs to a load balancer
//! and is never merged with another address. A backend that reports no identity is used as it is.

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
    settled: bool,
    /// When a node of the present list first named a cluster.
    named: Option<Timestamp>,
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
    foreign: bool,
    /// The first node of the list with the same name.
    same_as: Option<NodeId>,
    /// The name used for comparison with other nodes; `None` for a load balancer.
    name: Option<Name>,
    last_id: Option<Arc<str>>,
    /// How many consecutive times the node has reported `last_id`.
    repeats: u32,
    /// The address has reported several ids recently, so it stands for several nodes.
    balancer: bool,
    /// The node was added beside others, whose cluster it has to share.
    added_later: bool,
}

impl Identity {
    pub fn is_foreign(&self) -> bool {
        self.foreign
    }

    pub fn same_as(&self) -> Option<NodeId> {
        self.same_as
    }

    pub fn is_balancer(&self) -> bool {
        self.balancer
    }

    /// Records that the node was added to a list that was in use.
    pub fn mark_added_later(&mut self) {
        self.added_later = true;
    }

    /// Records the node id reported by a health check.
    pub fn names(&mut self, id: Option<&Arc<str>>, policy: &IdentityPolicy) {
        let Some(id) = id else { return };
        if self.last_id.as_ref().is_some_and(|last| last != id) {
            self.balancer = true;
            self.repeats = 1;
        } else {
            self.repeats = self.repeats.saturating_add(1);
            self.balancer &= self.repeats < policy.steady_names;
        }
        self.last_id = Some(Arc::clone(id));
    }
}

impl Node {
    /// Returns whether the node was added to a list in use, and has not been checked yet.
    pub(crate) fn is_unconfirmed(&self) -> bool {
        self.identity.added_later && self.state() == NodeState::Unknown
    }

    /// Returns the cluster that the node reports.
    fn cluster(&self) -> Option<&Arc<str>> {
        self.reported.health.as_ref()?.cluster_id.as_ref()
    }

    fn own_name(&self) -> Option<Name> {
        let node = self.reported.health.as_ref()?.node_id.clone().filter(|_| !self.identity.balancer)?;
        Some(Name { node, cluster: self.cluster().cloned() })
    }

    /// Returns the first entry of the list that leads to the same physical node.
    fn physical(&self) -> NodeId {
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
        self.nodes.index_of(node).is_some_and(|index| self.nodes[index].identity.foreign)
    }

    /// Returns whether this node was added to a list in use, and its first health check has yet to show its cluster. Calls
    /// go there only if no other node is left. A driver then waits for that check before it sends a token.
    #[doc(hidden)]
    pub fn is_unconfirmed(&self, node: NodeId) -> bool {
        self.nodes.index_of(node).is_some_and(|index| self.nodes[index].is_unconfirmed())
    }

    /// Restores the cluster that the page belonged to before a reload, so that nodes are compared with it from the
    /// first check on.
    pub fn resume_cluster(&mut self, cluster: &str, now: Timestamp) {
        self.join(Arc::from(cluster), now);
        self.finish(now);
    }

    /// Switches to the cluster that the node at `index` reports, at the operator's request. The log indexes seen in
    /// the previous cluster are discarded. Has no effect on a node that does not report another cluster.
    ///
    /// # Errors
    /// Returns an error when the list has no node at `index`.
    pub fn follow_cluster(&mut self, index: usize, now: Timestamp) -> Result<(), SwitchError> {
        self.checked(index)?;
        let node = &self.nodes[index];
        let Some(cluster) = node.cluster().filter(|_| node.identity.foreign).cloned() else { return Ok(()) };
        let event = JournalEvent::ClusterFollowed { node: Arc::clone(&node.url), cluster: Arc::clone(&cluster) };
        self.home.operator_acts();
        self.record(now, event);
        self.join(cluster, now);
        self.finish(now);
        Ok(())
    }

    /// Joins a cluster. No other function changes it.
    fn join(&mut self, cluster: Arc<str>, now: Timestamp) {
        self.membership.settled = true;
        let before = self.membership.joined.replace(Arc::clone(&cluster));
        if before.is_some_and(|before| before != cluster) {
            self.nodes.iter_mut().for_each(|node| node.reported.is_current());
            self.actions.push_back(Action::ForgetReadIndex);
        }
        self.revision.advance();
        // All nodes are judged first: a call that waits for a foreign node must not move to the next foreign one.
        let left: Vec<usize> = (0..self.nodes.len()).filter(|index| self.judge_cluster(*index, now)).collect();
        left.into_iter().for_each(|index| self.leave_foreign_node(index, now));
    }

    /// Re-evaluates the identity of the node at `index` after a health check.
    pub(crate) fn settle_identity(&mut self, index: usize, now: Timestamp) {
        self.compare_names(index, now);
        if self.nodes[index].cluster().is_some() {
            self.membership.named.get_or_insert(now);
        }
        if !self.membership.settled && self.membership.named.is_some() {
            self.join_majority(now);
        }
        if self.judge_cluster(index, now) {
            self.leave_foreign_node(index, now);
        }
    }

    /// Re-evaluates identities after the list was edited. If no previous node remains, the cluster is determined
    /// anew.
    pub(crate) fn identities_are_listed_anew(&mut self, all_new: bool) {
        if all_new {
            self.membership.settled = false;
            self.membership.named = None;
        }
        for index in 0..self.nodes.len() {
            let first = self.first_named(index);
            self.nodes[index].identity.same_as = first;
        }
    }

    /// Joins the cluster that most nodes report; the first in the list wins a tie.
    fn join_majority(&mut self, now: Timestamp) {
        let waited = self.membership.named.is_some_and(|since| now.since(since) >= self.policy.identity.join_within);
        if !waited && self.nodes.iter().any(|node| node.probes.last_ended.is_none()) {
            return;
        }
        let named = || self.nodes.iter().filter(|node| node.identity.same_as.is_none()).filter_map(Node::cluster);
        let mut most: Option<(usize, &Arc<str>)> = None;
        for cluster in named() {
            let count = named().filter(|other| *other == cluster).count();
            if most.is_none_or(|(known, _)| count > known) {
                most = Some((count, cluster));
            }
        }
        if let Some(cluster) = most.map(|(_, cluster)| Arc::clone(cluster)) {
            self.join(cluster, now);
        }
    }

    /// Returns whether the node at `index` has just turned out to be foreign.
    fn judge_cluster(&mut self, index: usize, now: Timestamp) -> bool {
        let node = &self.nodes[index];
        let joined = self.membership.joined.as_ref().filter(|_| self.membership.settled);
        let foreign = matches!((joined, node.cluster()), (Some(joined), Some(named)) if joined != named);
        if foreign == node.identity.foreign {
            return false;
        }
        let url = Arc::clone(&node.url);
        let named = node.cluster().cloned();
        self.change_node(index, now, |node, _| node.identity.foreign = foreign);
        match named.filter(|_| foreign) {
            Some(cluster) => self.record(now, JournalEvent::ForeignNode { node: url, cluster }),
            None => self.record(now, JournalEvent::NoLongerForeign { node: url }),
        }
        foreign
    }

    /// Moves every call that waits for the node at `index`, or for a connection to it, to another node.
    fn leave_foreign_node(&mut self, index: usize, now: Timestamp) {
        let (id, origin) = (self.nodes[index].id, self.nodes[index].origin);
        self.origins.distrust(origin);
        self.withdraw_unsent_attempts(id, now);
        self.rescue_calls_on(id, now);
    }

    /// Finds the addresses that lead to the node at `index`, after its reported name has changed.
    fn compare_names(&mut self, index: usize, now: Timestamp) {
        let name = self.nodes[index].own_name();
        if self.nodes[index].identity.name == name {
            return;
        }
        let before = std::mem::replace(&mut self.nodes[index].identity.name, name.clone());
        for other in 0..self.nodes.len() {
            let its = &self.nodes[other].identity.name;
            if other != index && (its.is_none() || (*its != before && *its != name)) {
                continue;
            }
            let first = self.first_named(other);
            if self.nodes[other].identity.same_as == first {
                continue;
            }
            self.change_node(other, now, |node, _| node.identity.same_as = first);
            if let Some(first) = first.and_then(|id| self.nodes.index_of(id)) {
                let (node, first) = (Arc::clone(&self.nodes[other].url), Arc::clone(&self.nodes[first].url));
                self.record(now, JournalEvent::SameNode { node, first });
            }
        }
    }

    /// Returns the first node before `index` that has the same name.
    fn first_named(&self, index: usize) -> Option<NodeId> {
        let name = self.nodes[index].identity.name.as_ref()?;
        self.nodes[..index].iter().find(|node| node.identity.name.as_ref() == Some(name)).map(|node| node.id)
    }

    /// Returns whether everything derived from names is consistent with them. For audits.
    pub(crate) fn identities_agree(&self) -> bool {
        let joined = self.membership.joined.as_ref().filter(|_| self.membership.settled);
        let stranger = |node: &Node| node.cluster().is_some_and(|named| joined.is_some_and(|joined| named != joined));
        let mut nodes = self.nodes.iter().enumerate();
        nodes.all(|(index, node)| {
            node.identity.foreign == stranger(node) && node.identity.same_as == self.first_named(index)
        })
    }

    /// Returns whether two entries of the list are the same node.
    pub(crate) fn is_one_node(&self, one: NodeId, other: NodeId) -> bool {
        let physical = |id| self.nodes.index_of(id).map_or(id, |index| self.nodes[index].physical());
        one == other || physical(one) == physical(other)
    }

    /// Returns the number of requests in flight to the node at `index`, through any of its addresses.
    pub(crate) fn pending_at(&self, index: usize) -> u32 {
        let node = &self.nodes[index];
        if self.view.shared == 0 {
            return node.traffic.pending;
        }
        self.nodes.iter().filter(|other| other.physical() == node.physical()).map(|other| other.traffic.pending).sum()
    }
}
