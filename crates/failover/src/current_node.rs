//! The current node, to which reads go first: when it changes, what caused the change, and how long the first affected
//! caller had waited. `selection` decides which node that is.

use std::hash::{Hash, Hasher};
use std::time::Duration;

use super::Failover;
use super::ids::NodeId;
use super::journal::JournalEvent;
use super::list::NodeList;
use super::snapshot::{Actor, Move};
use super::time::Timestamp;

/// A change of the current node. Nodes are identified by ids, which remain valid when the list is edited.
#[derive(Clone, Copy, Debug)]
struct LastMove {
    at: Timestamp,
    from: NodeId,
    to: NodeId,
    by: Actor,
    waited: Option<Duration>,
}

/// The current node as of the last event, and the history of its last change.
#[derive(Debug, Default)]
pub(crate) struct CurrentNode {
    id: Option<NodeId>,
    last_move: Option<LastMove>,
    /// Who causes the changes made while the present event is handled.
    actor: Actor,
    /// How long the caller had waited whose request revealed the fault.
    caller_wait: Option<Duration>,
}

impl CurrentNode {
    pub fn is(&self, node: NodeId) -> bool {
        self.id == Some(node)
    }

    /// Attributes all changes until the end of the present event to the operator.
    pub fn attribute_to_operator(&mut self) {
        self.actor = Actor::Operator;
    }

    /// Records how long a caller has waited, for the journal, in case the present event changes the current node.
    pub fn note_caller_wait(&mut self, waited: Duration) {
        self.caller_wait = Some(waited);
    }

    pub fn event_handled(&mut self) {
        self.actor = Actor::Automatic;
        self.caller_wait = None;
    }

    /// Returns the last change of the current node; `None` before the first, and when one of the two nodes has left
    /// the list.
    pub fn last_move(&self, nodes: &NodeList) -> Option<Move> {
        let LastMove { at, from, to, by, waited } = self.last_move?;
        Some(Move { at, from: nodes.index_of(from)?, to: nodes.index_of(to)?, by, waited })
    }
}

impl Hash for CurrentNode {
    /// The cause and history of the last move are only displayed and do not influence behaviour.
    fn hash<H: Hasher>(&self, state: &mut H) {
        let Self { id, last_move: _, actor: _, caller_wait: _ } = self;
        id.hash(state);
    }
}

impl Failover {
    /// Takes the best node as the current one from the start, which does not count as a move.
    pub(crate) fn initialise_current_node(&mut self) {
        self.current_node.id = self.current().map(|index| self.nodes[index].id);
        self.revision.advance();
    }

    /// Records a change of the current node, if the present event has caused one.
    pub(crate) fn update_current_node(&mut self, now: Timestamp) {
        let from = self.current_node.id;
        let to = self.current().map(|index| self.nodes[index].id);
        if from == to {
            return;
        }

        let is_automatic = self.current_node.actor == Actor::Automatic;
        let is_usable = self.current().is_some_and(|index| self.nodes[index].is_usable());
        if is_automatic && from.is_some() && !is_usable {
            // Nothing serves the requests now. The move is recorded when there is a node to move to.
            return;
        }

        self.current_node.id = to;
        self.revision.advance();

        // Only leaving a node that cannot serve counts as flapping.
        let Some(from) = from else { return };
        if is_automatic
            && let Some(index) = self.nodes.index_of(from)
            && self.cannot_serve(index, now)
        {
            self.change_node(index, now, |node, cx| node.flapping.record_departure(now, cx.policy));
        }

        if let Some(to) = to {
            self.record_current_changed(from, to, now);
        }
    }

    fn record_current_changed(&mut self, from: NodeId, to: NodeId, now: Timestamp) {
        let Some(from_url) = self.nodes.url_of(from) else { return };
        let Some(to_url) = self.nodes.url_of(to) else { return };
        let by = self.current_node.actor;
        let waited = self.current_node.caller_wait;

        self.current_node.last_move = Some(LastMove { at: now, from, to, by, waited });
        self.record(now, JournalEvent::CurrentChanged { from: from_url, to: to_url, by, waited });
    }
}
