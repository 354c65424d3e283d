//! The list of nodes, which can be edited while requests are in flight.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use super::Failover;
use super::event::Action;
use super::ids::NodeId;
use super::journal::JournalEvent;
use super::node::{Node, NodeState};
use super::node_url::NodeUrl;
use super::time::Timestamp;

/// The nodes, in the order of the configuration.
#[derive(Debug, Default)]
pub(crate) struct NodeList {
    nodes: Vec<Node>,
    /// Indexes of the nodes in this client's own random order.
    pub own_order: Vec<usize>,
    next_id: u32,
    /// The revision at which nodes were last added, removed or reordered.
    pub changed_at: u64,
}

impl Deref for NodeList {
    type Target = [Node];

    fn deref(&self) -> &[Node] {
        &self.nodes
    }
}

impl DerefMut for NodeList {
    fn deref_mut(&mut self) -> &mut [Node] {
        &mut self.nodes
    }
}

impl Hash for NodeList {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { nodes, own_order, next_id, changed_at: _ } = self;
        (nodes, own_order, next_id).hash(state);
    }
}

impl NodeList {
    /// Returns the position of `node`; `None` when it was removed.
    pub fn index_of(&self, node: NodeId) -> Option<usize> {
        // Ids are assigned in order, so until the list is edited the id equals the index.
        match self.nodes.get(node.0 as usize) {
            Some(found) if found.id == node => Some(node.0 as usize),
            _ => self.nodes.iter().position(|found| found.id == node),
        }
    }

    /// Replaces the list by `entries`, in that order. The nodes for which `stays` holds keep their state; the others are
    /// created by `new_node`. A duplicate URL counts once, at its first position. Returns the indexes of the new nodes.
    fn replace(
        &mut self,
        entries: &[ListEntry],
        stays: impl Fn(&Node) -> bool,
        mut new_node: impl FnMut(NodeId, &ListEntry) -> Node,
    ) -> Vec<usize> {
        let staying = std::mem::take(&mut self.nodes).into_iter().filter(stays);
        let mut before: BTreeMap<_, _> = staying.map(|node| (Arc::clone(&node.url), node)).collect();

        let mut named = BTreeSet::new();
        let mut added = Vec::new();
        for entry in entries.iter().filter(|entry| named.insert(entry.url.as_str())) {
            let mut node = before.remove(entry.url.as_str()).unwrap_or_else(|| {
                added.push(self.nodes.len());
                let id = NodeId(self.next_id);
                self.next_id += 1;
                new_node(id, entry)
            });
            node.address = entry.address.clone();
            self.nodes.push(node);
        }

        self.own_order = (0..self.nodes.len()).collect();
        crate::sort::by_key(&mut self.own_order, |index| self.nodes[*index].rank);
        added
    }
}

/// A node of a list in which machines keep their URL when they move.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListEntry {
    /// What snapshots, actions and the journal call the node.
    pub url: NodeUrl,
    /// Where the driver sends its requests at present.
    pub address: NodeUrl,
}

impl From<&NodeUrl> for ListEntry {
    fn from(url: &NodeUrl) -> Self {
        Self { url: url.clone(), address: url.clone() }
    }
}

impl Failover {
    /// Replaces the list of nodes. Nodes that remain keep their state, new ones are checked, and attempts on removed
    /// ones are allowed to finish. A duplicate URL counts once, at its first position.
    ///
    /// A node that is added beside known ones may belong to another cluster, so calls avoid it until it has been checked.
    pub fn set_nodes(&mut self, urls: &[NodeUrl], now: Timestamp) {
        self.set_list(&urls.iter().map(ListEntry::from).collect::<Vec<_>>(), now);
    }

    /// Replaces the list like [`Failover::set_nodes`]. A node that has moved to another origin is checked like a new one, and
    /// stays the operator's choice if it was.
    #[doc(hidden)]
    pub fn set_list(&mut self, entries: &[ListEntry], now: Timestamp) {
        self.replace_nodes(entries, now);
        self.finish(now);
    }

    /// Returns the position of `node` in the list; `None` when it was removed.
    pub fn index_of(&self, node: NodeId) -> Option<usize> {
        self.nodes.index_of(node)
    }

    /// Returns whether the list was replaced after this revision.
    #[doc(hidden)]
    pub fn has_list_changed_since(&self, revision: u64) -> bool {
        self.nodes.changed_at > revision
    }

    /// Returns the id of the node at `index`.
    pub fn node_at(&self, index: usize) -> Option<NodeId> {
        self.nodes.get(index).map(|node| node.id)
    }

    /// Returns the number of nodes in the list.
    #[allow(clippy::len_without_is_empty, reason = "calls report an empty list as an error")]
    pub fn len(&self) -> usize {
        self.nodes.len()
    }

    /// Returns the position of the node at `url`, its state, and when it entered that state.
    pub fn find(&self, url: &str) -> Option<(usize, NodeState, Timestamp)> {
        let index = self.nodes.iter().position(|node| &*node.url == url)?;
        let node = &self.nodes[index];
        Some((index, node.shown_state(), node.health.since))
    }

    pub(crate) fn replace_nodes(&mut self, entries: &[ListEntry], now: Timestamp) {
        let origins: BTreeMap<&str, &str> =
            entries.iter().map(|entry| (entry.url.as_str(), entry.address.origin())).collect();
        let stays = |node: &Node| origins.get(&*node.url) == Some(&node.address.origin());

        let mut left = Vec::new();
        for index in (0..self.nodes.len()).rev() {
            if !stays(&self.nodes[index]) {
                self.drop_checks_of(index);
                left.push((self.nodes[index].id, Arc::clone(&self.nodes[index].url)));
            }
        }

        let all_new = left.len() == self.nodes.len();
        let added = self.nodes.replace(entries, stays, |id, entry| {
            let origin = self.origins.id_of(&entry.address);
            Node::new(id, Arc::from(entry.url.as_str()), origin, self.random.next_u64(), now)
        });
        for index in added {
            if !all_new {
                self.nodes[index].identity.mark_added_later();
            }
            self.plan_first_probe(index, now);
        }

        for (former, url) in left {
            if let Some(moved) = self.nodes.iter().find(|node| node.url == url) {
                self.choices.transfer(former, moved.id);
            }
        }

        self.origins.listed(self.nodes.iter().map(|node| node.origin));
        self.identities_are_listed_anew(all_new);
        self.forget_choices_that_left(now);
        self.refresh_view(now);
        self.start_waiting_probes(now);
        self.nodes.changed_at = self.revision.advance();
    }

    /// Ends the expected checks of a node that leaves the list. Requests in flight to it are allowed to finish.
    fn drop_checks_of(&mut self, index: usize) {
        if self.nodes[index].probes.is_expected() {
            self.actions.push_back(Action::CheckDropped { node: self.nodes[index].id });
        }
        self.abort_probe(index);
    }

    fn forget_choices_that_left(&mut self, now: Timestamp) {
        let gone = |id: Option<NodeId>| id.is_some_and(|id| self.nodes.index_of(id).is_none());
        let (preferred_gone, required_gone) = (gone(self.choices.preferred), gone(self.choices.required_node()));
        if preferred_gone {
            self.choices.clear_preference();
            self.record(now, JournalEvent::PreferenceChanged { node: None });
        }
        if required_gone {
            self.requirement_ended(now);
        }
    }
}
