//! Planned absence. A node in maintenance still serves, but asks clients to use other nodes.
//!
//! It is used when no better node is left, and for writes as long as it leads, so maintenance never causes an outage. Whether a
//! node answers is judged as usual; maintenance only says that its absence is expected, so that it is healthy as soon as it
//! is usable again, without probation.
//!
//! Three sources can name a node, and any one is enough: its own responses or those of its gateway, the list of ids in the health
//! report of any node, and the configuration of the client. A node that has missed a newer list is not believed about itself.

use std::sync::Arc;

use super::Failover;
use super::ids::NodeId;
use super::node::{Node, Role};
use super::time::Timestamp;

/// Where a node is in its maintenance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Maintenance {
    /// The node asks clients to use other nodes, and may be stopped.
    OutOfService,
    /// The maintenance has ended, and the node has not been found usable since. A failed check ends this too.
    Returning,
}

/// Which sources say that one node is in maintenance.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(crate) struct MaintenanceFlags {
    /// The node's own responses say so, or those of its gateway.
    is_marked: bool,
    /// Its own list names it, and is older than the cluster's. It may not have heard of its return.
    is_mark_outdated: bool,
    /// The cluster's [`MaintenanceList`] contains its id.
    is_listed: bool,
    /// The configuration of the client says so.
    is_configured: bool,
    /// Whether the node's last health report had no list, because its version knows no maintenance.
    is_unsupported: bool,
    /// When the maintenance ended, while the node was not usable.
    returning_since: Option<Timestamp>,
}

impl MaintenanceFlags {
    pub fn is_out_of_service(&self) -> bool {
        self.is_marked || self.is_listed || self.is_configured
    }

    pub fn state(&self) -> Option<Maintenance> {
        if self.is_out_of_service() {
            Some(Maintenance::OutOfService)
        } else if self.returning_since.is_some() {
            Some(Maintenance::Returning)
        } else {
            None
        }
    }

    /// Records that the node is no longer [`Maintenance::Returning`].
    pub fn end_return(&mut self) {
        self.returning_since = None;
    }

    /// Ends the return of a node that has failed a probe, unless that probe began during its maintenance.
    pub fn probe_failed(&mut self, began: Timestamp) {
        if self.returning_since.is_some_and(|since| began >= since) {
            self.end_return();
        }
    }
}

/// The newest list of the ids that are in maintenance.
#[derive(Debug, Default, Hash)]
pub(crate) struct MaintenanceList {
    ids: Vec<Arc<str>>,
    /// The log index at which a node reported it; `None` before the first list.
    log_index: Option<u64>,
    /// The ids of members that may be none of the client's nodes.
    unlisted: Vec<Arc<str>>,
}

impl Failover {
    /// Returns where the node at `index` is in its maintenance; `None` if it is in service.
    pub fn maintenance_of(&self, index: usize) -> Option<Maintenance> {
        self.nodes.get(index)?.maintenance.state()
    }

    /// Returns the nodes that are in maintenance, with their indexes and URLs.
    pub fn in_maintenance(&self) -> Vec<(usize, Arc<str>, Maintenance)> {
        let mut nodes = Vec::new();
        for (index, node) in self.nodes.iter().enumerate() {
            if let Some(maintenance) = node.maintenance.state() {
                nodes.push((index, Arc::clone(&node.url), maintenance));
            }
        }

        nodes
    }

    /// Returns whether every client learns from a response that the node at `index` is out of service, and not only from its
    /// configuration.
    pub fn announces_maintenance(&self, index: usize) -> bool {
        self.nodes.get(index).is_some_and(|node| node.maintenance.is_marked || node.maintenance.is_listed)
    }

    /// Returns whether the cluster's list names the node at `index`.
    #[doc(hidden)]
    pub fn is_listed_for_maintenance(&self, index: usize) -> bool {
        self.nodes.get(index).is_some_and(|node| node.maintenance.is_listed)
    }

    /// Returns whether the cluster keeps a list of the nodes in maintenance. As with [`Failover::features`], every node that
    /// has reported has to support it.
    pub fn lists_maintenance(&self) -> bool {
        let has_older_node =
            self.nodes.iter().any(|node| node.maintenance.is_unsupported && !node.identity.is_foreign());
        self.maintenance_list.log_index.is_some() && !has_older_node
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
        let is_marked = is_marked && !node.maintenance.is_mark_outdated;

        // Only a probe brings the list, which outlasts the node, and shows that another node has become the leader.
        let is_news = !node.maintenance.is_out_of_service() || self.leader() == Some(index);
        let needs_probe = is_marked && is_news && !node.probes.ended_within(self.policy.probe_timeout, now);
        if !needs_probe && node.maintenance.is_marked == is_marked {
            return;
        }

        if needs_probe {
            self.probe_now(index, now);
        }
        self.change_maintenance(index, now, |flags| flags.is_marked = is_marked);
        self.finish_event(now);
    }

    /// Takes over the `ids` that `node` lists as being in maintenance at log index `index`, unless a newer list is known.
    pub fn maintenance_listed(&mut self, node: NodeId, ids: Vec<Arc<str>>, index: Option<u64>, now: Timestamp) {
        let Some(position) = self.nodes.index_of(node) else { return };
        let reporter = &self.nodes[position];
        if reporter.identity.is_foreign() {
            return;
        }

        // A leader is believed even if the log has gone back, as it does with a restore from a backup.
        let claims_to_lead = reporter.reported.health.as_ref().is_some_and(|health| health.role == Some(Role::Leader));
        let is_leader = claims_to_lead && !reporter.reported.lacks_quorum();
        let is_older = index.is_some() && index < self.maintenance_list.log_index;
        let is_outdated = is_older && !is_leader;
        let names_itself = reporter.reported.node_id().is_some_and(|id| ids.contains(id));

        self.change_maintenance(position, now, |flags| {
            flags.is_mark_outdated = is_outdated && names_itself;
            flags.is_marked &= !flags.is_mark_outdated;
        });
        if !is_outdated {
            self.maintenance_list.ids = ids;
            self.maintenance_list.log_index = Some(index.unwrap_or(0));
        }
        // A node whose list is outdated may still be the last to tell its id.
        self.apply_maintenance_list(now);
        self.finish_event(now);
    }

    /// Forgets the cluster's list if no node is left that could withdraw it, as after a return to a version without maintenance.
    #[doc(hidden)]
    pub fn forget_unsupported_maintenance(&mut self, now: Timestamp) {
        let may_keep_list = |node: &Node| {
            let is_stopped_for_it = node.maintenance.is_listed && !node.last_probe_succeeded();
            !node.maintenance.is_unsupported && !node.identity.is_foreign() && !is_stopped_for_it
        };
        if self.maintenance_list.ids.is_empty() || self.nodes.iter().any(may_keep_list) {
            return;
        }

        self.maintenance_list.ids.clear();
        self.apply_maintenance_list(now);
        self.finish_event(now);
    }

    /// Takes the `ids` of the members that the client may not list, so that none of its nodes is taken for one of them.
    #[doc(hidden)]
    pub fn members_unlisted(&mut self, ids: Vec<Arc<str>>, now: Timestamp) {
        if ids == self.maintenance_list.unlisted {
            return;
        }

        self.maintenance_list.unlisted = ids;
        self.apply_maintenance_list(now);
        self.finish_event(now);
    }

    /// Sets the nodes that the configuration takes out of service, by their URLs.
    pub fn maintenance_configured(&mut self, urls: &[&str], now: Timestamp) {
        for index in 0..self.nodes.len() {
            let is_configured = urls.contains(&&*self.nodes[index].url);
            self.change_maintenance(index, now, |flags| flags.is_configured = is_configured);
        }

        self.finish_event(now);
    }

    /// Finds the nodes of the listed ids. Nodes that have been stopped since before the page was opened have never reported
    /// their ids. They count as listed if just as many ids match no node.
    pub(crate) fn apply_maintenance_list(&mut self, now: Timestamp) {
        let listed_ids = self.maintenance_list.ids.iter().filter(|id| !self.maintenance_list.unlisted.contains(id));
        let unmatched_ids = listed_ids.filter(|id| self.nodes.iter().all(|node| node.member_id() != Some(id)));
        let nodes_without_id = self.count_nodes(|node| node.member_id().is_none() && !node.answers_as_foreign());
        let are_nodes_without_id_listed = unmatched_ids.count() == nodes_without_id;

        for index in 0..self.nodes.len() {
            let node = &self.nodes[index];
            let is_listed = match node.member_id() {
                _ if node.answers_as_foreign() => false,
                Some(id) => self.maintenance_list.ids.contains(id),
                None => are_nodes_without_id_listed,
            };

            self.change_maintenance(index, now, |flags| {
                // A stopped node cannot withdraw its own mark, so its removal from the list does that.
                if flags.is_listed && !is_listed {
                    flags.is_marked = false;
                }
                flags.is_listed = is_listed;
            });
        }
    }

    fn change_maintenance(&mut self, index: usize, now: Timestamp, change: impl FnOnce(&mut MaintenanceFlags)) {
        let mut flags = self.nodes[index].maintenance;
        let was_out_of_service = flags.is_out_of_service();

        change(&mut flags);
        if flags.is_out_of_service() == was_out_of_service {
            self.nodes[index].maintenance = flags;
            return;
        }

        // The node may only have forwarded the last write.
        self.leadership.forget_writer(self.nodes[index].id);

        let is_returning = was_out_of_service && !self.nodes[index].state().usable();
        flags.returning_since = is_returning.then_some(now);
        self.change_node(index, now, |node, _| node.maintenance = flags);

        if is_returning {
            // The pause between the probes of a stopped node has grown long.
            self.abort_probe(index);
            self.probe_now(index, now);
        }
    }
}
