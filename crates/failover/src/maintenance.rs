//! Planned absence. A node in maintenance still serves, and asks to be left.
//!
//! It is used when no better node is left, and for writes as long as it leads, so maintenance never causes an outage. Whether a
//! node answers is judged as ever; maintenance only says that its absence is expected, so that it is healthy as soon as it
//! is usable again, without a period of observation.
//!
//! Three sources can name a node, and any one is enough: its own responses or those of its gateway, the list of ids in the health
//! report of any node, and the configuration of the client.

use std::sync::Arc;

use super::Failover;
use super::ids::NodeId;
use super::node::{Node, Role};
use super::time::Timestamp;

/// Where a node is in its maintenance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Maintenance {
    /// The node asks to be left, and may be stopped.
    OutOfService,
    /// The maintenance has ended, and the node has not been found usable since. A failed check ends this too.
    Returning,
}

/// What says that one node is in maintenance.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct Requests {
    is_marked: bool,
    is_listed: bool,
    is_configured: bool,
    /// Whether the node's last health report had no list, because its version knows no maintenance.
    is_unsupported: bool,
    /// When the maintenance ended, while the node was not usable.
    returning_since: Option<Timestamp>,
}

impl Requests {
    pub fn is_out_of_service(&self) -> bool {
        self.is_marked || self.is_listed || self.is_configured
    }

    /// Ends the return of a node that is usable, or that has failed a check which began at `check_began`.
    pub fn end_return(&mut self, check_began: Option<Timestamp>) {
        self.returning_since.take_if(|since| check_began.is_none_or(|began| began >= *since));
    }

    pub fn state(&self) -> Option<Maintenance> {
        let returning = self.returning_since.map(|_| Maintenance::Returning);
        if self.is_out_of_service() { Some(Maintenance::OutOfService) } else { returning }
    }
}

/// The newest list of the ids that are in maintenance.
#[derive(Debug, Default, Hash)]
pub(crate) struct Listed {
    ids: Vec<Arc<str>>,
    /// The log index at which a node reported it; `None` before the first list.
    index: Option<u64>,
}

impl Failover {
    /// Returns where the node at `index` is in its maintenance; `None` if it is in service.
    pub fn maintenance_of(&self, index: usize) -> Option<Maintenance> {
        self.nodes.get(index)?.maintenance.state()
    }

    /// Returns the nodes that are in maintenance, with their indexes and URLs.
    pub fn in_maintenance(&self) -> Vec<(usize, Arc<str>, Maintenance)> {
        let of = |(index, node): (usize, &Node)| node.maintenance.state().map(|it| (index, Arc::clone(&node.url), it));
        self.nodes.iter().enumerate().filter_map(of).collect()
    }

    /// Returns whether every client learns from a response that the node at `index` is out of service, and not only from its
    /// configuration.
    pub fn announces_maintenance(&self, index: usize) -> bool {
        self.nodes.get(index).is_some_and(|node| node.maintenance.is_marked || node.maintenance.is_listed)
    }

    /// Returns whether the cluster keeps a list of the nodes in maintenance. As with [`Failover::features`], every node that
    /// has reported has to support it.
    pub fn lists_maintenance(&self) -> bool {
        let is_obstacle = |node: &Node| node.maintenance.is_unsupported && !node.identity.is_foreign();
        self.listed.index.is_some() && !self.nodes.iter().any(is_obstacle)
    }

    /// Takes note of whether a health report of `node` has a list of the nodes in maintenance. This causes no actions.
    #[doc(hidden)]
    pub fn maintenance_supported(&mut self, node: NodeId, is_supported: bool) {
        if let Some(index) = self.nodes.index_of(node) {
            self.nodes[index].maintenance.is_unsupported = !is_supported;
        }
    }

    /// Takes note of whether a response of `node`, or of its gateway, is marked as that of a node in maintenance.
    pub fn maintenance_marked(&mut self, node: NodeId, is_marked: bool, now: Timestamp) {
        let Some(index) = self.nodes.index_of(node) else { return };
        let node = &self.nodes[index];
        // Only a check brings the list, which outlasts the node, and shows that the lead has moved.
        let is_news = !node.maintenance.is_out_of_service() || self.leader() == Some(index);
        if is_marked && is_news && !node.probes.checked_within(self.policy.probe_timeout, now) {
            self.ask_for_probe(index, now);
        } else if node.maintenance.is_marked == is_marked {
            return;
        }
        self.change_requests(index, now, |requests| requests.is_marked = is_marked);
        self.finish(now);
    }

    /// Takes over the `ids` that `node` lists as being in maintenance at log index `index`, unless a newer list is known.
    pub fn maintenance_listed(&mut self, node: NodeId, ids: Vec<Arc<str>>, index: Option<u64>, now: Timestamp) {
        let Some(from) = self.nodes.index_of(node).map(|at| &self.nodes[at]) else { return };
        // A leader is believed even if the log has gone back, as it does with a restore from a backup.
        let leads = from.reported.health.as_ref().is_some_and(|health| health.role == Some(Role::Leader));
        let is_old = index.is_some() && index < self.listed.index && (!leads || from.reported.lacks_quorum());
        if from.identity.is_foreign() || is_old {
            return;
        }
        self.listed = Listed { ids, index: index.or(Some(0)) };
        self.apply_listed(now);
        self.finish(now);
    }

    /// Sets the nodes that the configuration takes out of service, by their URLs.
    pub fn maintenance_configured(&mut self, urls: &[&str], now: Timestamp) {
        for index in 0..self.nodes.len() {
            let is_configured = urls.contains(&&*self.nodes[index].url);
            self.change_requests(index, now, |requests| requests.is_configured = is_configured);
        }
        self.finish(now);
    }

    /// Finds the nodes of the listed ids. Those that have been stopped since before the page was opened have never told theirs:
    /// they are meant if just as many ids are left over.
    fn apply_listed(&mut self, now: Timestamp) {
        let id_of = |node: &Node| node.reported.health.as_ref()?.node_id.clone();
        let is_known = |id: &&Arc<str>| self.nodes.iter().any(|node| id_of(node).as_ref() == Some(*id));
        let left_over = self.listed.ids.len() - self.listed.ids.iter().filter(is_known).count();
        let are_meant = self.nodes.iter().filter(|node| id_of(node).is_none()).count() == left_over;
        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            let is_listed =
                !node.identity.is_foreign() && id_of(node).map_or(are_meant, |id| self.listed.ids.contains(&id));
            self.change_requests(index, now, |requests| {
                // A stopped node cannot take its mark back.
                requests.is_marked &= is_listed || !requests.is_listed;
                requests.is_listed = is_listed;
            });
        }
    }

    fn change_requests(&mut self, index: usize, now: Timestamp, change: impl FnOnce(&mut Requests)) {
        let before = self.nodes[index].maintenance;
        let mut requests = before;
        change(&mut requests);
        if requests.is_out_of_service() == before.is_out_of_service() {
            self.nodes[index].maintenance = requests;
            return;
        }
        // It may only have forwarded the last write.
        self.home.does_not_lead(self.nodes[index].id);
        let is_returning = !requests.is_out_of_service() && !self.nodes[index].state().usable();
        requests.returning_since = is_returning.then_some(now);
        self.change_node(index, now, |node, _| node.maintenance = requests);
        if is_returning {
            // The pause between the checks of a stopped node has grown long.
            self.abort_probe(index);
            self.ask_for_probe(index, now);
        }
    }
}
