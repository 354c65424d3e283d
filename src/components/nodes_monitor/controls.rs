//! The operator's controls in the monitor: testing and resetting nodes, and switching to a node. A switch to a
//! healthy node can be undone; for an unhealthy one the evidence is shown and a confirmation is required first.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::api_service::ApiService;
use crate::api_service::failover::{Check, ClusterSnapshot, FailureReason, NodeState, TooSoon};
use crate::i18n::connection::connection;
use crate::i18n::maintenance::maintenance;
use crate::i18n::monitor::monitor;
use crate::store::cluster::ClusterStore;
use crate::store::notice::{NoticeStore, Subject};
use crate::words::{check_result, node_name, seconds_to_wait};

/// The information about an unhealthy node that is shown to an operator who wants to switch to it.
#[derive(Clone, Debug, PartialEq)]
pub struct Evidence {
    pub index: usize,
    pub state: NodeState,
    pub reason: Option<FailureReason>,
    /// When the node entered this state, in milliseconds since 1970.
    pub since_ms: f64,
    /// The result of the check made for this confirmation.
    pub check: Option<Check>,
    /// The node in use meanwhile.
    pub current: Option<usize>,
}

/// A handle to the controls. It is `Copy`.
#[derive(Clone, Copy)]
pub struct NodeControls {
    api: ApiService,
    cluster: ClusterStore,
    notices: NoticeStore,
    asked: RwSignal<Option<Evidence>>,
    /// A node that reports another cluster, and that cluster.
    asked_to_follow: RwSignal<Option<(usize, Arc<str>)>>,
    busy: RwSignal<Option<usize>>,
}

impl NodeControls {
    /// # Panics
    /// Panics if there is no [`ClusterStore`] in context.
    pub fn new(api: ApiService, notices: NoticeStore) -> Self {
        let (asked, asked_to_follow) = (RwSignal::new(None), RwSignal::new(None));
        let cluster = expect_context::<ClusterStore>();
        cluster.on_list_change(move || {
            asked.set(None);
            asked_to_follow.set(None);
        });
        Self { api, cluster, notices, asked, asked_to_follow, busy: RwSignal::new(None) }
    }

    /// Returns the node that is being checked at the operator's request.
    pub fn busy(self) -> Signal<Option<usize>> {
        self.busy.into()
    }

    /// Switches to the node at `index`: immediately if it is usable, otherwise after a check and a confirmation.
    pub fn switch(self, index: usize) {
        let snapshot = self.api.client().snapshot();
        let Some(node) = snapshot.nodes.get(index) else {
            return self.notices.error(monitor().no_such_node);
        };
        if snapshot.preferred == Some(index) {
            return self.notices.info(monitor().already_preferred);
        }
        if node.state.usable() {
            return self.commit(index);
        }
        self.probe(index, move |index, check| self.asked.set(self.evidence(index, check)));
    }

    /// Checks the node at `index`, unless another check is in progress. While the page is open, `report` gets the result and the
    /// position that the node has by then.
    fn probe(self, index: usize, report: impl FnOnce(usize, Option<Check>) + 'static) {
        if self.busy.get_untracked().is_some() {
            return;
        }
        let Some(node) = self.cluster.node(index) else { return self.notices.error(monitor().no_such_node) };

        self.busy.set(Some(index));
        spawn_local(async move {
            let check = self.api.client().probe_node(index).await;
            if self.busy.try_set(None).is_some() {
                return;
            }

            match (self.api.client().find(&node.url), check) {
                (Some((index, ..)), Ok(check)) => report(index, check),
                _ => self.notices.error(monitor().no_such_node),
            }
        });
    }

    fn evidence(self, index: usize, check: Option<Check>) -> Option<Evidence> {
        let snapshot = self.api.client().snapshot();
        let node = snapshot.nodes.get(index)?;
        Some(Evidence {
            index,
            state: node.state,
            reason: node.reason,
            since_ms: self.api.wall_clock_ms(node.since),
            check,
            // If the preferred node is replaced, any other node may serve the requests.
            current: snapshot.current.filter(|&current| current != index && snapshot.preferred != Some(current)),
        })
    }

    /// Returns the switch that waits for the operator's confirmation.
    pub fn asked(self) -> Signal<Option<Evidence>> {
        self.asked.into()
    }

    /// Handles the operator's answer to that confirmation.
    pub fn answer(self, accepted: bool) {
        let Some(evidence) = self.asked.get_untracked() else { return };
        self.asked.set(None);
        if accepted {
            self.commit(evidence.index);
        }
    }

    /// Makes the node the preferred one, and offers to undo this.
    fn commit(self, index: usize) {
        let previous = preferred_url(&self.api.client().snapshot());
        match self.api.switch_to_node(index) {
            Ok(()) => {
                let mut words = monitor().switched.sentence([&node_name(index)]);
                if untrack(|| self.cluster.is_out_of_service(index)) {
                    words = format!("{words} {}", maintenance().used_last);
                }
                self.notices.with_undo_of(Subject::PreferredNode, words, move || self.restore(previous.as_deref()));
            }
            Err(_) => self.notices.error(monitor().no_such_node),
        }
    }

    /// Restores the preference for the node at `previous`, or the automatic choice if there was none or it has left
    /// the list.
    fn restore(self, previous: Option<&str>) {
        let index = previous.and_then(|url| Some(self.api.client().find(url)?.0));
        let restored = index.is_some_and(|index| self.api.switch_to_node(index).is_ok());
        if !restored {
            self.api.client().clear_preference();
        }
    }

    /// Returns to the automatic choice, and offers to undo this.
    pub fn back_to_automatic(self) {
        let previous = preferred_url(&self.api.client().snapshot());
        self.api.client().clear_preference();
        self.notices.with_undo_of(Subject::PreferredNode, monitor().automatic_again.to_owned(), move || {
            self.restore(previous.as_deref())
        });
    }

    /// Asks for confirmation to switch to the cluster that the node at `index` reports. Does nothing for a node of
    /// this cluster.
    pub fn ask_to_follow(self, index: usize) {
        let node = self.api.client().snapshot().nodes.into_iter().nth(index).filter(|node| node.foreign);
        let cluster = node.and_then(|node| node.health?.cluster_id);
        self.asked_to_follow.set(cluster.map(|cluster| (index, cluster)));
    }

    /// Returns the node and the cluster that wait for the operator's confirmation.
    pub fn asked_to_follow(self) -> Signal<Option<(usize, Arc<str>)>> {
        self.asked_to_follow.into()
    }

    /// Handles the operator's answer to that confirmation.
    pub fn answer_to_follow(self, accepted: bool) {
        let Some((index, cluster)) = self.asked_to_follow.get_untracked() else { return };
        self.asked_to_follow.set(None);
        if !accepted {
            return;
        }
        match self.api.client().follow_cluster(index) {
            Ok(()) => self.notices.info(monitor().followed.fill([&cluster])),
            Err(_) => self.notices.error(monitor().no_such_node),
        }
    }

    /// Checks one node and reports the result.
    pub fn test(self, index: usize) {
        self.probe(index, move |index, check| match check {
            Some(check) => self.notices.info(monitor().tested.sentence([&node_name(index), &check_result(&check)])),
            None => self.notices.error(monitor().no_such_node),
        });
    }

    /// Sends every request of this page to the node at `index` and to no other, for a limited time. A banner offers
    /// to end this.
    pub fn require(self, index: usize) {
        match self.api.client().pin_node(index) {
            Ok(()) => self.notices.announce(connection().required_title.sentence([&node_name(index)])),
            Err(_) => self.notices.error(monitor().no_such_node),
        }
    }

    /// Clears the failures of one node.
    pub fn reset(self, index: usize) {
        match self.api.client().reset_node(index) {
            Ok(()) => self.notices.info(monitor().reset_one_done.fill([&node_name(index)])),
            Err(_) => self.notices.error(monitor().no_such_node),
        }
    }

    /// Clears the failures of all nodes.
    pub fn reset_all(self) {
        match self.api.reset_failed_nodes() {
            Ok(0) => self.notices.info(monitor().reset_none.to_owned()),
            Ok(count) => {
                let words = monitor().reset_done.of(count);
                self.notices.info(words.number(count as u64));
            }
            Err(TooSoon { wait }) => self.notices.error(monitor().reset_too_soon.number(seconds_to_wait(wait))),
        }
    }
}

fn preferred_url(snapshot: &ClusterSnapshot) -> Option<String> {
    let node = snapshot.nodes.get(snapshot.preferred?)?;
    Some(node.url.to_string())
}
