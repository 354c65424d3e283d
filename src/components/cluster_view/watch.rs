//! Asks a node for its opinions of the others. The driver decides when.

use std::sync::Arc;

use leptos::prelude::*;
use monitor::{PeerReport, Reply};

use crate::api_service::endpoints::cluster::{ClusterView, NodeAnswer};
use crate::api_service::failover::{NodeState, Timestamp};
use crate::api_service::{ApiError, ApiService};
use crate::situation::opinion::{self, NodeReport, ObservedNode, OpinionMatrix, ReportStatus};
use crate::situation::store::SituationStore;
use crate::situation::verdict::Verdict;
use crate::store::cluster::ClusterStore;

/// Maximum number of nodes to ask. A larger matrix is unreadable, and each node is asked once a second.
pub const WATCHED: usize = 16;

/// A handle to the opinions of the nodes. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Watch {
    pub(super) api: ApiService,
    pub(super) store: ClusterStore,
    pub(crate) situation: SituationStore,
    matrix: Memo<OpinionMatrix>,
    verdict: Memo<Verdict>,
    /// The number of nodes in the list.
    listed: Memo<usize>,
}

/// Returns the opinions of the nodes as far as they are known.
///
/// # Panics
/// Panics if there is no [`ApiService`], [`ClusterStore`] or [`SituationStore`] in context.
pub fn use_watch() -> Watch {
    Watch::new(expect_context(), expect_context(), expect_context())
}

/// Returns the indexes of the nodes to ask: all of them, or those in the worst state if there are many.
fn chosen(states: &[NodeState], nodes: usize) -> Vec<usize> {
    let mut places: Vec<usize> = (0..nodes).collect();
    if nodes > WATCHED {
        failover::sort::by_key(&mut places, |place| {
            states.get(*place).copied().unwrap_or(NodeState::Unknown).urgency()
        });
        places.truncate(WATCHED);
        places.sort();
    }
    places
}

impl Watch {
    pub(crate) fn new(api: ApiService, store: ClusterStore, situation: SituationStore) -> Self {
        let listed = Memo::new(move |_| store.nodes().with(Vec::len));
        Self { api, store, situation, matrix: situation.matrix(), verdict: situation.verdict(), listed }
    }

    /// Returns all opinions.
    pub const fn matrix(self) -> Memo<OpinionMatrix> {
        self.matrix
    }

    /// Returns the findings about the cluster.
    pub const fn verdict(self) -> Memo<Verdict> {
        self.verdict
    }

    /// Returns the findings with the monitor's count of the nodes that may fail, which knows more than the matrix.
    pub(crate) fn findings(self) -> Verdict {
        let verdict = self.verdict.get();
        Verdict { may_fail: self.situation.status.read().may_fail().filter(|_| verdict.may_fail.is_some()), ..verdict }
    }

    /// Returns the number of nodes in the list, including those that are not asked.
    pub const fn listed(self) -> Memo<usize> {
        self.listed
    }

    /// Returns whether there are few enough nodes to ask all of them.
    pub fn are_few(self) -> Memo<bool> {
        let listed = self.listed;
        Memo::new(move |_| (1..=WATCHED).contains(&listed.get()))
    }

    /// Has the nodes asked every second until the owner is cleaned up; in a large cluster those in the worst state.
    pub(crate) fn ask_closely(self) {
        let watchers = self.situation.close_watchers;
        watchers.update(|count| *count += 1);
        on_cleanup(move || {
            watchers.try_update(|count| *count -= 1);
        });
    }

    /// Returns the positions of the nodes to ask.
    pub(super) fn watched(self) -> Vec<usize> {
        self.store.states().with_untracked(|states| chosen(states, states.len()))
    }

    /// Combines the latest reports.
    pub(super) fn combine(self) -> OpinionMatrix {
        OpinionMatrix::of(&self.observed(), &self.situation.reports().read_untracked(), self.api.now())
    }

    fn observed(self) -> Vec<ObservedNode> {
        let nodes = self.watched().into_iter().filter_map(|index| self.store.node(index));
        nodes.map(|node| node.with_untracked(|node| ObservedNode::from(node))).collect()
    }

    /// Returns the view of the node at `index` as the monitor takes it.
    fn report_of(self, index: usize, view: &ClusterView) -> PeerReport {
        let strangers = opinion::strangers(view, &self.observed(), &self.situation.reports().read_untracked());
        PeerReport { strangers, ..self.combine().report_of(index, view.quorum) }
    }

    /// Asks the node at `url` once and returns the kind of its answer.
    pub async fn ask(self, url: &Arc<str>) -> ReportStatus {
        self.ask_and_tell(url, &|_| ()).await
    }

    /// Passes the reply to `tell` as soon as it has arrived.
    pub(super) async fn ask_and_tell(self, url: &Arc<str>, tell: &dyn Fn(Reply)) -> ReportStatus {
        let Some((index, ..)) = self.api.client().find(url) else { return ReportStatus::NotAsked };
        let asked = self.api.now();
        let answer = self.api.cluster_view(index).await;
        let mut has_quorum_changed = false;
        let report_status = self.situation.report(url, |report| {
            let is_alone = |report: &NodeReport| report.view().is_some_and(|view| view.quorum == Some(false));
            let was_alone = is_alone(report);
            record(report, answer.clone(), asked, self.api.now());
            has_quorum_changed = was_alone != is_alone(report);
        });
        if report_status.is_none() || self.listed.try_get_untracked().is_none() {
            return ReportStatus::NotAsked;
        }

        match answer {
            Ok(NodeAnswer::Yes(view)) => tell(Reply::Report(self.report_of(index, &view))),
            Ok(NodeAnswer::Silent) => tell(Reply::Silent),
            Err(ApiError::Server { .. } | ApiError::Decode { .. }) => tell(Reply::Failed),
            Err(ApiError::Cancelled) => {}
            Ok(NodeAnswer::Unsupported) | Err(_) => tell(Reply::Unsupported),
        }

        let is_silent = report_status == Some(ReportStatus::Silent);
        let is_down = self.api.client().find(url).is_some_and(|(_, state, _)| state.is_down());
        // The failover core has to know too, so that the page does not display two opinions of the node.
        if is_silent != is_down || has_quorum_changed {
            // An error only means that the list was edited meanwhile.
            let check = self.api.client().probe_node(index).await;
            if is_silent && matches!(check, Ok(Some(check)) if check.result.is_ok()) {
                return self.is_well(url, asked);
            }
        }
        report_status.unwrap_or_default()
    }

    /// Handles a successful health check of a node that has not delivered its view. If it never has, the browser probably
    /// withholds an error response without CORS headers: the backend does not support the request.
    fn is_well(self, url: &Arc<str>, asked: Timestamp) -> ReportStatus {
        let status = self.situation.report(url, |report| {
            if report.view().is_none() {
                report.record_answer(ReportStatus::Unsupported, asked, self.api.now());
            }
        });
        status.unwrap_or_default()
    }
}

fn record(
    report: &mut NodeReport,
    answer: Result<NodeAnswer<ClusterView>, ApiError>,
    asked: Timestamp,
    now: Timestamp,
) {
    match answer {
        Ok(NodeAnswer::Yes(view)) => report.record(view, asked, now),
        Ok(NodeAnswer::Unsupported) => report.record_answer(ReportStatus::Unsupported, asked, now),
        Ok(NodeAnswer::Silent) => report.record_silence(now),
        // A cancelled request has no result to record.
        Err(ApiError::Cancelled) => {}
        Err(_) => report.record_answer(ReportStatus::Unreadable, asked, now),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_more_nodes_than_can_be_shown_the_worst_are_asked_in_the_order_of_the_list() {
        let mut states = vec![NodeState::Healthy; 40];
        assert_eq!(chosen(&states[..16], 16), (0..16).collect::<Vec<_>>());
        states[39] = NodeState::Failed;
        states[20] = NodeState::Suspect;
        let mut expected: Vec<usize> = (0..14).collect();
        expected.extend([20, 39]);
        assert_eq!(chosen(&states, 40), expected);
    }
}
