//! What the browser knows about each node, and how the reports of the others name it.

use std::sync::Arc;

use monitor::{Listed, Mention, Names};

use super::{NodeReport, PeerState, ReportStatus};
use crate::api_service::endpoints::cluster::{ClusterView, PeerView};
use crate::api_service::failover::snapshot::NodeSnapshot;
use crate::api_service::failover::{NodeState, Timestamp};
use crate::config::topology;

/// A node as known to the browser.
#[derive(Clone, Debug, PartialEq)]
pub struct ObservedNode {
    /// The index in the list.
    pub index: usize,
    pub url: Arc<str>,
    pub state: NodeState,
    /// When the node entered this state.
    pub since: Timestamp,
    pub last_seen: Option<Timestamp>,
    pub last_checked: Option<Timestamp>,
    /// The id that the node reports for itself.
    pub id: Option<String>,
    pub foreign: bool,
    /// The index of the first address that leads to the same node.
    pub same_as: Option<usize>,
}

impl ObservedNode {
    /// Returns by what its peers may know it.
    pub(crate) fn listed<'a>(&'a self, report: Option<&'a NodeReport>) -> Listed<'a> {
        let reported = report.and_then(|report| report.view.as_ref()?.node_id.as_deref());
        // The last report may be that of another node, which has answered in its place.
        let is_outdated = self.state.is_down() || report.map(|report| report.answered) < self.last_checked;
        let id = if is_outdated { self.id.as_deref().or(reported) } else { reported.or(self.id.as_deref()) };
        // One of another cluster gets no call, and so may stay down although it passes its checks.
        let is_left_by_foreign_node = self.foreign && self.last_seen < self.last_checked;
        Listed {
            id: id.filter(|_| !self.foreign && self.same_as.is_none()),
            address: self.same_as.is_none().then(|| topology::address_of(&self.url)),
            is_nameless: (self.id.is_none() || is_left_by_foreign_node) && self.state.is_down(),
            is_anonymous: self.id.is_none() && self.state.answers(),
        }
    }

    /// Returns whether the node answers. Health checks may have failed since its last report.
    pub(super) fn is_alive(&self, report: &NodeReport, now: Timestamp) -> bool {
        let has_failed = self.state.is_down() && report.answered <= self.since;
        report.is_alive(now) && !has_failed
    }

    /// Returns the status of the node's report. While the first request for it is still open, failed health checks
    /// already show that the node is silent.
    pub(super) const fn report_status(&self, report: &NodeReport) -> ReportStatus {
        match report.status {
            ReportStatus::NotAsked if self.state.is_down() => ReportStatus::Silent,
            status => status,
        }
    }
}

impl From<&NodeSnapshot> for ObservedNode {
    fn from(node: &NodeSnapshot) -> Self {
        Self {
            index: node.index,
            url: Arc::clone(&node.url),
            state: node.state,
            since: node.since,
            last_seen: node.last_seen,
            last_checked: node.last_checked,
            id: node.health.as_ref().and_then(|report| report.node_id.as_deref()).map(str::to_owned),
            foreign: node.foreign,
            same_as: node.same_as,
        }
    }
}

/// Returns how the reports name the nodes.
pub(crate) fn names<'a>(observed: &'a [ObservedNode], reports: &[&'a NodeReport]) -> Names<'a> {
    let listed: Vec<Listed<'a>> =
        observed.iter().zip(reports).map(|(node, report)| node.listed(Some(report))).collect();
    let ours = observed.iter().zip(reports).filter(|(node, _)| !node.foreign);
    let views = ours.filter_map(|(_, report)| report.view.as_ref());
    let peers = views.flat_map(|view| view.peers.iter().map(move |peer| (view, peer)));
    let mention = |(view, peer): (&ClusterView, &'a PeerView)| Mention {
        id: peer.node_id.as_deref(),
        address: peer.url.as_deref(),
        is_missed: PeerState::of(peer.state.as_deref()) == PeerState::Faulty,
        is_followed: view.quorum == Some(true) && view.leader_id.is_some() && view.leader_id == peer.node_id,
    };
    Names::new(&listed, &peers.map(mention).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::super::scene::Scene;
    use super::*;

    /// Regression test: a frozen node was a member that the list lacks, because its last report had come through another gateway.
    #[test]
    fn a_node_has_the_id_of_its_health_check_if_that_is_newer_than_its_report() {
        let scene = Scene::new(1);
        let (node, report) = (&scene.observed[0], &scene.reports[&scene.observed[0].url]);
        for (later_ms, id) in [(0, "0"), (1, "other")] {
            let last_checked = Some(report.answered + failover::Duration::from_millis(later_ms));
            let node = ObservedNode { id: Some("other".into()), last_checked, ..node.clone() };
            assert_eq!(node.listed(Some(report)).id, Some(id));
        }
    }

    #[test]
    fn an_address_of_another_cluster_is_nameless_once_its_check_has_failed() {
        let node = ObservedNode { foreign: true, state: NodeState::Probing, ..Scene::new(1).observed.remove(0) };
        let left = ObservedNode { last_seen: Some(Timestamp::ZERO), ..node.clone() };
        assert_eq!([node, left].map(|node| node.listed(None).is_nameless), [false, true]);
    }
}
