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

    /// Replaces the list by `urls`, in that order. Nodes that remain keep their state; the others are created by
    /// `new_node`. A duplicate URL counts once, at its first position. Returns the indexes of the new nodes.
    fn replace(&mut self, urls: &[NodeUrl], mut new_node: impl FnMut(NodeId, &NodeUrl) -> Node) -> Vec<usize> {
        let mut before: BTreeMap<_, _> =
            std::mem::take(&mut self.nodes).into_iter().map(|node| (Arc::clone(&node.url), node)).collect();
        let mut named = BTreeSet::new();
        let mut added = Vec::new();
        for url in urls.iter().filter(|url| named.insert(url.as_str())) {
            let node = before.remove(url.as_str()).unwrap_or_else(|| {
                added.push(self.nodes.len());
                let id = NodeId(self.next_id);
                self.next_id += 1;
                new_node(id, url)
            });
            self.nodes.push(node);
        }
        self.own_order = (0..self.nodes.len()).collect();
        crate::sort::by_key(&mut self.own_order, |index| self.nodes[*index].rank);
        added
    }
}

impl Failover {
    /// Replaces the list of nodes. Nodes that remain keep their state, new ones are checked, and attempts on removed
    /// ones are allowed to finish. A duplicate URL counts once, at its first position.
    pub fn set_nodes(&mut self, urls: &[NodeUrl], now: Timestamp) {
        self.replace_nodes(urls, now);
        self.finish(now);
    }

    /// Returns the position of `node` in the list; `None` when it was removed.
    pub fn index_of(&self, node: NodeId) -> Option<usize> {
        self.nodes.index_of(node)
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

    pub(crate) fn replace_nodes(&mut self, urls: &[NodeUrl], now: Timestamp) {
        let kept: BTreeSet<&str> = urls.iter().map(NodeUrl::as_str).collect();
        for index in (0..self.nodes.len()).rev() {
            if !kept.contains(&*self.nodes[index].url) {
                self.drop_checks_of(index);
            }
        }
        let all_new = !self.nodes.iter().any(|node| kept.contains(&*node.url));
        let (origins, random) = (&mut self.origins, &mut self.random);
        let added = self.nodes.replace(urls, |id, url| {
            Node::new(id, Arc::from(url.as_str()), origins.id_of(url), random.next_u64(), now)
        });
        for index in added {
            self.plan_first_probe(index, now);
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
