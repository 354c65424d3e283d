//! What is known about maintenance beyond the client: how far each node is, and who took it out of service.

use std::collections::BTreeMap;

use leptos::prelude::*;
use monitor::Status;
use status_record::{Incident, Kind};

use super::Operator;
use crate::api_service::endpoints::maintenance::{Absence, Progress};
use crate::api_service::failover::{Maintenance, NodeState};
use crate::store::cluster::ClusterStore;

/// Returns the nodes in maintenance. The client hears of it first, but of a node that has never answered this page only the
/// monitor may know.
pub(super) fn of_nodes(cluster: ClusterStore, status: &Status) -> BTreeMap<usize, Maintenance> {
    let by_monitor = status.nodes.iter().enumerate().filter_map(|(index, node)| Some((index, node.maintenance?)));
    let by_client =
        cluster.in_maintenance().into_iter().filter_map(|index| Some((index, cluster.maintenance_of(index)?)));
    by_monitor.chain(by_client).collect()
}

impl Operator {
    /// Returns whether the node at `index` is in maintenance.
    pub fn service_of(self, index: usize) -> Option<Maintenance> {
        self.in_maintenance.read().get(&index).copied()
    }

    pub fn has_maintenance(self) -> bool {
        !self.in_maintenance.read().is_empty()
    }

    pub fn is_out_of_service(self, index: usize) -> bool {
        self.service_of(index) == Some(Maintenance::OutOfService)
    }

    /// Returns what the cluster has just said about the node at `index`; `None` while it cannot be asked.
    pub fn progress_of(self, index: usize) -> Option<Progress> {
        self.absence_of(index).map(|absence| absence.progress())
    }

    /// Returns the present maintenance of the node at `index` as this browser has recorded it, with the administrator's reason.
    pub fn maintenance_of(self, index: usize) -> Option<Incident> {
        let node = [self.cluster.node(index)?.url.to_string()];
        self.own_incidents().iter().find(|one| one.is_open() && one.is_about(Kind::Maintenance, &node)).cloned()
    }

    /// Returns whether the node with this id was out of service at a time on the browser's clock.
    pub fn was_out_of_service(self, id: &str, at_ms: u64) -> bool {
        let node = [id.to_owned()];
        self.own_incidents().iter().any(|one| one.is_about(Kind::Maintenance, &node) && one.span().contains(&at_ms))
    }

    /// Returns the id by which the cluster knows the node at `index`.
    pub fn id_in_cluster(self, index: usize) -> Option<String> {
        let by_its_peers = || {
            let reports = self.reports.read();
            let peers = reports.values().filter_map(|report| report.view()).flat_map(|view| &view.peers);
            let is_only_one = self.reported_ids().len() + 1 == self.cluster.urls().len();
            self.left_over(peers.filter_map(|peer| peer.node_id.as_ref())).filter(|_| is_only_one).cloned()
        };
        self.reported_id(index).or_else(|| Some(self.absence_of(index)?.node_id)).or_else(by_its_peers)
    }

    /// Returns a maintenance for each node that is out of service.
    pub(super) fn maintenances(self, ids: &[String], now_ms: u64) -> Vec<Incident> {
        let maintenance = |index: usize| {
            let absence = self.absence_of(index).unwrap_or_default();
            let announced = absence.since.map(|since| since.0 as u64);
            let began = now_ms.min(announced.unwrap_or(now_ms));
            let incident = Incident::new(Kind::Maintenance, vec![ids.get(index)?.clone()], began);
            Some(Incident { announced, reason: absence.reason(), by: absence.by, ..incident })
        };

        // Until the reports have named the members that the list lacks, a node without an id may be taken for one of them.
        let unlisted = self.status().unlisted_ids.clone();
        let is_guess = |index: usize| {
            let is_nameless = self.reported_id(index).is_none() && self.api.client().announces_maintenance(index);
            let may_be_unlisted = unlisted
                .as_ref()
                .is_none_or(|ids| self.absence_of(index).is_some_and(|one| ids.contains(&one.node_id)));
            may_be_unlisted && is_nameless && self.maintenance_of(index).is_none()
        };
        self.cluster.out_of_service().into_iter().filter(|index| !is_guess(*index)).filter_map(maintenance).collect()
    }

    /// Returns whether a node that does not seem to be out of service may be so nevertheless.
    pub(super) fn may_be_out_of_service(self, id: &str) -> bool {
        let is_unchecked = self.cluster.states().read().contains(&NodeState::Unknown);
        if is_unchecked || self.cluster.overview().read().usable == 0 {
            return true;
        }

        // The cluster lists ids. Of several nodes that have never told theirs, it is unknown which one is meant.
        let is_nameless = self.cluster.index_of(id).is_some_and(|index| self.reported_id(index).is_none());
        is_nameless && self.api.offers_maintenance() && self.reported_ids().len() + 1 < self.cluster.urls().len()
    }

    fn reported_ids(self) -> Vec<String> {
        (0..self.cluster.urls().len()).filter_map(|index| self.reported_id(index)).collect()
    }

    /// Returns the id that no node has reported as its own, if there is just one among `ids`.
    fn left_over<'a>(self, ids: impl Iterator<Item = &'a String>) -> Option<&'a String> {
        let known = self.reported_ids();
        let mut others = ids.filter(|id| !known.contains(id));
        others.next().filter(|first| others.all(|id| id == *first))
    }

    fn reported_id(self, index: usize) -> Option<String> {
        self.cluster
            .node(index)?
            .with_untracked(|node| Some(node.health.as_ref().filter(|_| !node.foreign)?.node_id.as_deref()?.to_owned()))
    }

    /// A node that has not answered since the page was opened has the id that no other one has, if there is just one.
    fn absence_of(self, index: usize) -> Option<Absence> {
        let said = self.absences.read();
        if said.nodes.is_empty() {
            return None;
        }
        if let Some(id) = self.reported_id(index) {
            return said.nodes.iter().find(|absence| absence.node_id == id).cloned();
        }

        self.service_of(index)?;
        let id = self.left_over(said.nodes.iter().map(|absence| &absence.node_id))?;
        said.nodes.iter().find(|absence| absence.node_id == *id).cloned()
    }
}
