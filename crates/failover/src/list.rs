//! The list of nodes, which can be edited while requests are in flight.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use super::Failover;
use super::event::Action;
use super::ids::NodeId;
use super::node::{Node, NodeState};
use super::node_url::NodeUrl;
use super::time::Timestamp;

/// The nodes, in the order of the configuration.
#[derive(Debug, Default)]
pub(crate) struct NodeList {
    nodes: Vec<Node>,
    /// The indexes of the nodes in this client's own random order.
    pub shuffled: Vec<usize>,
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
        let Self { nodes, shuffled, next_id, changed_at: _ } = self;
        (nodes, shuffled, next_id).hash(state);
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

    /// Returns the node with this id; `None` when it was removed.
    pub fn get_by_id(&self, node: NodeId) -> Option<&Node> {
        self.index_of(node).map(|index| &self.nodes[index])
    }

    pub fn url_of(&self, node: NodeId) -> Option<Arc<str>> {
        self.get_by_id(node).map(|node| Arc::clone(&node.url))
    }

    /// Replaces the list by `entries`, in that order. The nodes that [`stays`] accepts keep their state; the others
    /// are created by `new_node`. A duplicate URL counts once, at its first position. Returns the indexes of the new nodes.
    fn replace(
        &mut self,
        entries: &[ListEntry],
        origins: &OriginsByUrl<'_>,
        mut new_node: impl FnMut(NodeId, &ListEntry) -> Node,
    ) -> Vec<usize> {
        let staying = std::mem::take(&mut self.nodes).into_iter().filter(|node| stays(node, origins));
        let mut staying: BTreeMap<_, _> = staying.map(|node| (Arc::clone(&node.url), node)).collect();

        let mut seen_urls = BTreeSet::new();
        let mut added = Vec::new();
        for entry in entries {
            let is_first_mention = seen_urls.insert(entry.url.as_str());
            if !is_first_mention {
                continue;
            }

            let mut node = match staying.remove(entry.url.as_str()) {
                Some(node) => node,
                None => {
                    let id = NodeId(self.next_id);
                    self.next_id += 1;
                    added.push(self.nodes.len());
                    new_node(id, entry)
                }
            };
            node.address = entry.address.clone();
            self.nodes.push(node);
        }

        self.shuffled = (0..self.nodes.len()).collect();
        crate::sort::by_key(&mut self.shuffled, |index| self.nodes[*index].shuffle_key);
        added
    }
}

/// The origin that each node of a new list has.
type OriginsByUrl<'a> = BTreeMap<&'a str, &'a str>;

/// Returns whether the node keeps its state in the new list: it is still listed, and has not moved to another origin.
fn stays(node: &Node, origins: &OriginsByUrl<'_>) -> bool {
    origins.get(&*node.url) == Some(&node.address.origin())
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
        let entries: Vec<ListEntry> = urls.iter().map(ListEntry::from).collect();
        self.set_list(&entries, now);
    }

    /// Replaces the list like [`Failover::set_nodes`]. A node that has moved to another origin is checked like a new one, and
    /// stays the operator's choice if it was.
    #[doc(hidden)]
    pub fn set_list(&mut self, entries: &[ListEntry], now: Timestamp) {
        self.replace_nodes(entries, now);
        self.finish_event(now);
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
        Some((index, node.displayed_state(), node.health.since))
    }

    pub(crate) fn replace_nodes(&mut self, entries: &[ListEntry], now: Timestamp) {
        let origins: OriginsByUrl<'_> =
            entries.iter().map(|entry| (entry.url.as_str(), entry.address.origin())).collect();

        let mut removed = Vec::new();
        for index in (0..self.nodes.len()).rev() {
            if !stays(&self.nodes[index], &origins) {
                self.drop_probes_of(index);
                removed.push((self.nodes[index].id, Arc::clone(&self.nodes[index].url)));
            }
        }

        let are_all_new = removed.len() == self.nodes.len();
        let added = self.nodes.replace(entries, &origins, |id, entry| {
            let origin = self.connections.id_of(&entry.address);
            Node::new(id, Arc::from(entry.url.as_str()), origin, self.random.next_u64(), now)
        });
        for index in added {
            if !are_all_new {
                self.nodes[index].identity.mark_added_later();
            }
            self.plan_first_probe(index, now);
        }

        for (former, url) in removed {
            if let Some(moved) = self.nodes.iter().find(|node| node.url == url) {
                self.operator.transfer(former, moved.id);
            }
        }

        self.connections.count_nodes(self.nodes.iter().map(|node| node.origin));
        self.update_identities_after_edit(are_all_new);
        self.forget_removed_choices(now);
        self.update_summary(now);
        self.start_queued_probes(now);
        self.nodes.changed_at = self.revision.advance();
    }

    /// Ends the pending probes of a node that leaves the list. Requests in flight to it are allowed to finish.
    fn drop_probes_of(&mut self, index: usize) {
        if self.nodes[index].probes.is_pending() {
            self.actions.push_back(Action::CheckDropped { node: self.nodes[index].id });
        }
        self.abort_probe(index);
    }
}
