//! How suitable each node is for requests, which one is the client's home, and how much of the cluster is available.

use super::Failover;
use super::call::Target;
use super::ids::NodeId;
use super::node::{Node, NodeState, Role};
use super::policy::Order;
use super::snapshot::ClusterMode;
use super::time::Timestamp;

/// How suitable a node is for a request; smaller values are better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fitness {
    Good,
    /// A request has been waiting for it for longer than usual, or its origin does not respond.
    Slow,
    /// It works, but another node is much faster.
    LeftAsSlow,
    /// Recovering or flapping: it works, but clients that left it do not return yet.
    Watched,
    /// It was behind the read index a moment ago, and most likely still is.
    Stale,
    /// It works, but has not confirmed the last write, and the request is another one.
    LeftWriteOpen,
    /// It works, but asks to be left.
    OutOfService,
    /// It was added to the list, and its first health check has yet to show its cluster.
    Unconfirmed,
    /// It works, but too many of its requests fail, or its health checks do.
    Flawed,
    /// It works, but reported that it has no quorum: it cannot write, and what it reads may be old.
    NoQuorum,
    /// It asked for no requests for a while (429 or 503).
    Held,
    /// It had failed or was suspected, and has answered a health check since.
    AnsweredOnce,
    Suspect,
    /// It has failed: chosen only when no other node is left.
    Failed,
    /// It belongs to another cluster: never chosen.
    Foreign,
}

/// Values derived from all nodes whenever one of them changes, so that other events need not inspect every node.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct View {
    home: Option<usize>,
    leader: Option<usize>,
    pub usable: usize,
    pub suspects: usize,
    /// Failed nodes that have answered one health check since.
    pub answered_once: usize,
    /// Usable nodes with a low success rate.
    pub low: usize,
    /// Nodes that wait for a trial read.
    pub trials: usize,
    /// Working nodes that belong to another cluster.
    pub foreign: usize,
    /// Addresses of a node that an earlier entry of the list already leads to.
    pub shared: usize,
}

impl View {
    /// Returns whether every node has failed and none has answered since.
    pub fn nobody_answers(&self) -> bool {
        self.usable + self.suspects + self.answered_once == 0
    }
}

impl Failover {
    /// Returns the index of the node that the next read goes to; `None` only when the list is empty.
    pub fn current(&self) -> Option<usize> {
        self.home()
    }

    /// Returns whether what `node` reads may be old, because it has reported that it has no quorum. Such a node is read only
    /// when no other one is left.
    pub fn may_be_outdated(&self, node: NodeId) -> bool {
        self.nodes.index_of(node).is_some_and(|index| self.nodes[index].reported.lacks_quorum())
    }

    /// Returns the client's home: the node that the next read goes to.
    pub(crate) fn home(&self) -> Option<usize> {
        self.view.home
    }

    /// Returns the leader according to the node with the highest term, which reports itself or another node.
    pub(crate) fn leader(&self) -> Option<usize> {
        self.view.leader
    }

    pub(crate) fn mode(&self) -> ClusterMode {
        if self.view.usable == self.nodes.len() {
            ClusterMode::Normal
        } else if self.view.usable > 0 {
            ClusterMode::Degraded
        } else if self.view.suspects > 0 {
            ClusterMode::Panic
        } else if self.view.foreign > 0 {
            ClusterMode::Foreign
        } else {
            let since = self.outage.since().unwrap_or(Timestamp::ZERO);
            ClusterMode::Outage { since, next_try: self.outage.next_try() }
        }
    }

    /// Derives the view from every node.
    pub(crate) fn view_of_all(&self, now: Timestamp) -> View {
        let count = |of: fn(&Node) -> bool| self.nodes.iter().filter(|node| of(node)).count();
        let home = match self.requirement(now) {
            Some(required) => Some(required),
            None => self.sequence().min_by_key(|index| {
                let node = &self.nodes[*index];
                let fitness = self.own_fitness(node, Target::AnyNode, now);
                // A recovering or flapping node stays the home if it is, but does not become it.
                (fitness, fitness == Fitness::Watched && self.home.current != Some(node.id))
            }),
        };
        View {
            home,
            leader: self.find_leader_in_reports(),
            usable: count(Node::usable),
            suspects: count(Node::suspect),
            answered_once: count(Node::answered_once),
            low: count(|node| node.tally.is_low()),
            trials: count(|node| node.service.trial_is_due()),
            foreign: count(|node| node.identity.is_foreign() && node.state().usable()),
            shared: count(|node| node.identity.same_as().is_some()),
        }
    }

    /// Returns whether requests go to the nodes in turn: none answers, so the one that is reachable again first has yet
    /// to be found.
    pub(crate) fn asks_in_turn(&self) -> bool {
        self.local_fault.since().is_some() || matches!(self.mode(), ClusterMode::Outage { .. })
    }

    /// Returns the nodes in this client's order of preference: the operator's choice, the primary, then the client's
    /// own random order. A node may occur twice; its first position counts.
    pub(crate) fn sequence(&self) -> impl Iterator<Item = usize> + '_ {
        let primary = match self.policy.order {
            Order::Listed => self.nodes.first().map(|_| 0),
            Order::Spread => None,
        };
        self.preferred().into_iter().chain(primary).chain(self.nodes.own_order.iter().copied())
    }

    /// Returns whether clients leave the node because it cannot serve them (held, suspect, failed or foreign). Only
    /// such departures count as flapping.
    pub(crate) fn is_unwell(&self, node: NodeId, now: Timestamp) -> bool {
        let index = self.nodes.index_of(node);
        index.is_some_and(|index| self.own_fitness(&self.nodes[index], Target::AnyNode, now) >= Fitness::Held)
    }

    /// Returns the part of a node's fitness that does not depend on the call.
    pub(crate) fn own_fitness(&self, node: &Node, target: Target, now: Timestamp) -> Fitness {
        // A flapping node does not become the home again, but the current home is not left for having flapped.
        let flapping = || node.flapping.is_held(now) && self.home.current != Some(node.id);
        // A write is not moved for speed, since other nodes would forward it to the same leader. Neither is a node
        // that the operator chose.
        let left_as_slow =
            || target == Target::AnyNode && node.speed.slower().is_some() && self.choices.preferred != Some(node.id);
        match node.state() {
            _ if node.identity.is_foreign() => Fitness::Foreign,
            _ if node.health.answered_once() => Fitness::AnsweredOnce,
            state if state.is_down() => Fitness::Failed,
            NodeState::Suspect => Fitness::Suspect,
            _ if node.held(now) => Fitness::Held,
            _ if node.reported.lacks_quorum() => Fitness::NoQuorum,
            _ if node.flaw().is_some() => Fitness::Flawed,
            _ if node.is_unconfirmed() => Fitness::Unconfirmed,
            _ if node.maintenance.is_out_of_service() => Fitness::OutOfService,
            NodeState::Recovering => Fitness::Watched,
            _ if flapping() => Fitness::Watched,
            _ if left_as_slow() => Fitness::LeftAsSlow,
            _ => Fitness::Good,
        }
    }

    fn find_leader_in_reports(&self) -> Option<usize> {
        let reports = || {
            let nodes = self.nodes.iter().enumerate();
            let known = nodes.filter(|(_, node)| !node.identity.is_foreign());
            known.filter_map(|(index, node)| Some((index, node.reported.health.as_ref()?)))
        };
        let claimed = reports()
            .filter(|(_, health)| health.role == Some(Role::Leader))
            .max_by_key(|(_, health)| health.term)
            .map(|(index, health)| (health.term, index));
        let newest = reports().map(|(_, health)| health).max_by_key(|health| health.term);
        let named = newest.and_then(|health| {
            let leader_id = health.leader_id.as_ref()?;
            let (index, own) = reports().find(|(_, own)| own.node_id.as_ref() == Some(leader_id))?;
            // A node is not the leader if it was named in an older term or has denied being the leader since.
            let denied = own.role != Some(Role::Leader) && own.term >= health.term;
            (!denied).then_some((health.term, index))
        });
        claimed.max(named).map(|(_, index)| index)
    }
}
