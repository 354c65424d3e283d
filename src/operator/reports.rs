//! Asks a node for its report on the others.

use std::sync::Arc;

use leptos::prelude::*;
use monitor::{Listed, MOST_ASKED, Observation, Reply, View};

use super::Operator;
use super::matrix::{self, NodeReport, ObservedNode, OpinionMatrix, ReportStatus};
use crate::api_service::endpoints::cluster::{ClusterView, NodeAnswer};
use crate::api_service::{ApiError, Timestamp};

type Answer = Result<NodeAnswer<View>, ApiError>;

/// Asks the node at `index`, passes the reply to `tell` as soon as it has arrived, and keeps it for the matrix. Returns the kind
/// of the answer.
pub(crate) async fn ask(operator: Operator, index: usize, tell: &dyn Fn(Observation)) -> ReportStatus {
    let Operator { api, cluster, .. } = operator;
    let Some(id) = cluster.node(index).map(|node| node.url) else { return ReportStatus::NotAsked };
    let asked = api.now();
    let (answer, took) = api.cluster_report(index).await;
    let took = took.unwrap_or_else(|| api.now().since(asked));

    let mut has_quorum_changed = false;
    let status = change(operator, &id, |report| {
        let is_alone = |report: &NodeReport| report.view().is_some_and(|view| view.quorum == Some(false));
        let was_alone = is_alone(report);
        keep(report, &answer, asked, api.now());
        has_quorum_changed = was_alone != is_alone(report);
    });
    let Some(status) = status else { return ReportStatus::NotAsked };

    // Of a large cluster, only some nodes are asked. These say nothing about the majority.
    if cluster.nodes().with_untracked(Vec::len) <= MOST_ASKED
        && let Some(reply) = reply(operator, answer, api.now().saturating_sub(took))
    {
        tell(Observation::Asked { node: index, took, reply });
    }

    // The failover has to know too, so that the page does not display two opinions of the node.
    let is_silent = status == ReportStatus::Silent;
    let Some((index, state, _)) = api.client().find(&id) else { return status };
    if is_silent == state.is_down() && !has_quorum_changed {
        return status;
    }

    let check = api.client().probe_node(index).await;
    if !is_silent || !matches!(check, Ok(Some(check)) if check.result.is_ok()) {
        return status;
    }

    // A healthy node that has never reported probably refuses without CORS headers, so that the browser withholds its answer.
    let status = change(operator, &id, |report| {
        if report.view().is_none() {
            report.record_answer(ReportStatus::Unsupported, asked, api.now());
        }
    });
    status.unwrap_or_default()
}

/// Returns the opinions of the nodes at these positions about each other. While the refresh is off, they are those of the moment
/// at which the nodes answered, however long the round has waited for one that did not.
pub(crate) fn matrix(operator: Operator, nodes: &[usize]) -> OpinionMatrix {
    let observed = observed(operator, nodes);
    let reports = operator.reports.read_untracked();
    let is_off = !untrack(|| operator.interval.get().on);
    let answered = observed.iter().filter_map(|node| reports.get(&node.url)?.received_at()).min();
    OpinionMatrix::of(&observed, &reports, answered.filter(|_| is_off).unwrap_or_else(|| operator.api.now()))
}

/// Returns the position in the list of each peer in a report. Behind a gateway only its id identifies a peer, because the nodes
/// know each other by other addresses.
pub(crate) fn positions_of_peers(operator: Operator, view: &ClusterView) -> Vec<Option<usize>> {
    let nodes = all_observed(operator);
    let reports = operator.reports.read();
    let nothing = NodeReport::default();
    let reports: Vec<&NodeReport> = nodes.iter().map(|node| reports.get(&node.url).unwrap_or(&nothing)).collect();

    let names = matrix::names(&nodes, &reports);
    view.peers.iter().map(|peer| names.position(peer.node_id.as_deref(), peer.url.as_deref())).collect()
}

/// Changes the report of a node. Returns its new status; `None` if the page was closed meanwhile.
pub(crate) fn change(operator: Operator, id: &Arc<str>, change: impl FnOnce(&mut NodeReport)) -> Option<ReportStatus> {
    operator.reports.try_update(|reports| {
        let report = reports.entry(Arc::clone(id)).or_default();
        change(report);
        report.status()
    })
}

fn keep(report: &mut NodeReport, answer: &Answer, asked: Timestamp, now: Timestamp) {
    match answer {
        Ok(NodeAnswer::Yes(view)) => report.record(ClusterView::of(view), asked, now),
        Ok(NodeAnswer::Unsupported) => report.record_answer(ReportStatus::Unsupported, asked, now),
        Ok(NodeAnswer::Silent) => report.record_silence(now),
        // A cancelled request has no result to record.
        Err(ApiError::Cancelled) => {}
        Err(_) => report.record_answer(ReportStatus::Unreadable, asked, now),
    }
}

fn reply(operator: Operator, answer: Answer, asked: Timestamp) -> Option<Reply> {
    Some(match answer {
        Ok(NodeAnswer::Yes(view)) => {
            let nodes = all_observed(operator);
            let reports = operator.reports.read_untracked();
            let listed: Vec<Listed<'_>> = nodes.iter().map(|node| node.listed(reports.get(&node.url))).collect();
            Reply::Report(view.report(&listed, asked))
        }
        Ok(NodeAnswer::Silent) => Reply::Silent,
        Err(ApiError::Server { .. } | ApiError::Decode { .. }) => Reply::Failed,
        Err(ApiError::Cancelled) => return None,
        Ok(NodeAnswer::Unsupported) | Err(_) => Reply::Unsupported,
    })
}

fn all_observed(operator: Operator) -> Vec<ObservedNode> {
    observed(operator, &Vec::from_iter(0..operator.cluster.nodes().with_untracked(Vec::len)))
}

fn observed(operator: Operator, nodes: &[usize]) -> Vec<ObservedNode> {
    let handles = nodes.iter().filter_map(|index| operator.cluster.node(*index));
    let mut observed: Vec<_> = handles.map(|node| node.with_untracked(|node| ObservedNode::from(node))).collect();

    let lacks_id = |node: &ObservedNode| node.id.is_none() && !node.state.answers();
    if !observed.iter().any(lacks_id) {
        return observed;
    }

    // A gateway may know the id of a node that has been silent since the page opened. Otherwise that has to be guessed.
    let history = operator.history.read_untracked();
    let told: Vec<String> = observed.iter().filter_map(|node| node.id.clone()).collect();
    for node in observed.iter_mut().filter(|node| lacks_id(node)) {
        node.id = history.node_ids.get(&*node.url).filter(|id| !told.contains(id)).cloned();
    }
    observed
}
