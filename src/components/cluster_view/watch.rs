//! Periodically asks each node for its opinions of the others while the page is visible.

use std::sync::Arc;

use gloo_timers::future::sleep;
use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::endpoints::cluster::{ClusterView, NodeAnswer};
use crate::api_service::failover::{NodeState, Timestamp};
use crate::api_service::{ApiError, ApiService};
use crate::hooks::{use_now, use_polling};
use crate::situation::opinion::{ASK_EVERY, CHECK_EVERY, NodeReport, ObservedNode, OpinionMatrix, ReportStatus};
use crate::situation::steady::HOLD;
use crate::situation::store::SituationStore;
use crate::situation::verdict::Verdict;
use crate::store::cluster::ClusterStore;

/// Maximum number of nodes to ask. A larger matrix is unreadable, and each node is asked once a second.
pub const WATCHED: usize = 16;
/// A node that does not report its opinions is asked again after this many intervals.
const ASKED_AGAIN_AFTER: u32 = 30;

/// A handle to the opinions of the nodes. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Watch {
    api: ApiService,
    store: ClusterStore,
    situation: SituationStore,
    matrix: Memo<OpinionMatrix>,
    verdict: Memo<Verdict>,
    /// The number of nodes in the list.
    listed: Memo<usize>,
}

/// Returns the opinions of the nodes as far as they are known. [`Watch::follow`] asks for them.
///
/// # Panics
/// Panics if there is no [`ApiService`], [`ClusterStore`] or [`SituationStore`] in context.
pub fn use_watch() -> Watch {
    let (store, situation) = (expect_context::<ClusterStore>(), expect_context::<SituationStore>());
    let nodes = store.nodes();
    Watch {
        api: expect_context(),
        store,
        situation,
        matrix: situation.matrix(),
        verdict: situation.verdict(),
        listed: Memo::new(move |_| nodes.with(Vec::len)),
    }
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
    /// Returns all opinions.
    pub const fn matrix(self) -> Memo<OpinionMatrix> {
        self.matrix
    }

    /// Returns the findings about the cluster.
    pub const fn verdict(self) -> Memo<Verdict> {
        self.verdict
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

    /// Asks the nodes as long as there are few of them, until the owner is cleaned up.
    pub fn follow_few(self) {
        let few = self.are_few();
        // What is created in an effect ends when it runs again.
        Effect::new(move |_| {
            if few.get() {
                self.follow();
            }
        });
    }

    /// Asks the nodes of the list until the owner is cleaned up; in a large cluster only those in the worst state. A
    /// hidden page sends no requests.
    pub fn follow(self) {
        let Self { api, store, situation, .. } = self;
        let (nodes, states) = (store.nodes(), store.states());
        let chosen = Memo::new(move |_| chosen(&states.get(), nodes.with(Vec::len)));
        let now = use_now(ASK_EVERY.as_millis() as u32);
        let observed = Memo::new(move |_| {
            let nodes = nodes.get();
            let handles = chosen.get().into_iter().filter_map(|index| nodes.get(index).cloned());
            handles.map(|handle| handle.with(|node| ObservedNode::from(node))).collect::<Vec<_>>()
        });
        // Evaluated when an answer arrives, and as time passes without one.
        Effect::new(move |_| {
            now.track();
            let matrix = observed
                .with(|observed| situation.reports().with(|reports| OpinionMatrix::of(observed, reports, api.now())));
            situation.set_reports(Some(matrix));
        });
        on_cleanup(move || situation.set_reports(None));
        let urls = Memo::new(move |_| {
            observed.with(|observed| observed.iter().map(|node| Arc::clone(&node.url)).collect::<Vec<_>>())
        });
        // Tasks created in an effect end when it runs again, so the requests change with the list.
        Effect::new(move |_| urls.get().into_iter().for_each(|url| self.poll_node(url)));
        self.confirm_quorums();
    }

    /// Without reports, the situation rests on health checks, which a hidden page makes up to a minute apart. When a node loses or
    /// regains its majority, all are checked at once, and again before a split counts as proven.
    fn confirm_quorums(self) {
        let alone = Memo::new(move |_| {
            let nodes = self.store.standings().read();
            nodes.iter().filter(|node| node.state.usable() && node.quorum == Some(false)).count()
        });
        let is_checking = StoredValue::new(false);
        let check = move |_: &usize, _: Option<&usize>, _| {
            let has_reports =
                self.situation.reports().with_untracked(|all| all.values().any(|one| one.is_recent(self.api.now())));
            if has_reports || is_checking.get_value() {
                return;
            }
            is_checking.set_value(true);
            spawn_local(async move {
                self.api.client().perform_health_check().await;
                sleep(HOLD - ASK_EVERY).await;
                self.api.client().perform_health_check().await;
                // The page may have been closed meanwhile.
                is_checking.try_set_value(false);
            });
        };
        Effect::watch(move || alone.get(), check, false);
    }

    fn poll_node(self, url: Arc<str>) {
        let rests = StoredValue::new(0_u32);
        use_polling(ASK_EVERY.as_millis() as u32, move || {
            let url = Arc::clone(&url);
            let resting = rests.get_value();
            rests.set_value(resting.saturating_sub(1));
            async move {
                if resting > 0 {
                    self.check(&url).await;
                } else if self.ask(&url).await == ReportStatus::Unsupported {
                    // The page may have been closed meanwhile.
                    rests.try_set_value(ASKED_AGAIN_AFTER);
                }
            }
        });
    }

    /// Checks the health of a node that does not report its opinions, unless it was checked recently.
    async fn check(self, url: &Arc<str>) {
        let Some((index, ..)) = self.api.client().find(url) else { return };
        let checked = self.store.node(index).and_then(|node| node.with_untracked(|node| node.last_checked));
        if checked.is_none_or(|at| self.api.now().since(at) >= CHECK_EVERY) {
            // An error only means that the list was edited meanwhile.
            let _ = self.api.client().probe_node(index).await;
        }
    }

    /// Asks the node at `url` once and returns the kind of its answer.
    pub async fn ask(self, url: &Arc<str>) -> ReportStatus {
        let Some((index, ..)) = self.api.client().find(url) else { return ReportStatus::NotAsked };
        let asked = self.api.now();
        let answer = self.api.cluster_view(index).await;
        let mut has_quorum_changed = false;
        let report_status = self.situation.report(url, |report| {
            let is_alone = |report: &NodeReport| report.view().is_some_and(|view| view.quorum == Some(false));
            let was_alone = is_alone(report);
            record(report, answer, asked, self.api.now());
            has_quorum_changed = was_alone != is_alone(report);
        });
        let is_silent = report_status == Some(ReportStatus::Silent);
        let is_down = self.api.client().find(url).is_some_and(|(_, state, _)| state.is_down());
        // The failover core has to know too, so that the page does not display two opinions of the node.
        if (is_silent != is_down || has_quorum_changed) && report_status.is_some() {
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
