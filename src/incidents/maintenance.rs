//! What an operator's pages know about maintenance beyond the client: how far each node is, and who took it out of
//! service.

use std::time::Duration;

use leptos::prelude::*;
use leptos::task::spawn_local;

use super::episode_store::EpisodeStore;
use super::episodes::Subject;
use crate::api_service::ApiService;
use crate::api_service::endpoints::maintenance::{Absence, Absences, Progress};
use crate::api_service::failover::NodeState;
use crate::situation::store::SituationStore;
use crate::store::cluster::ClusterStore;

/// The interval at which the cluster is asked while a node leaves, is away or returns.
pub(crate) const ASK_EVERY: Duration = Duration::from_secs(1);

/// A handle, which is `Copy` and available through `expect_context`.
#[derive(Clone, Copy)]
pub(crate) struct MaintenanceStore {
    cluster: ClusterStore,
    /// What the cluster has just said. Empty while it cannot be asked, because "safe to stop" must not outlast its evidence.
    said: RwSignal<Absences>,
}

impl MaintenanceStore {
    pub fn new(cluster: ClusterStore) -> Self {
        Self { cluster, said: RwSignal::default() }
    }

    pub fn progress_of(self, index: usize) -> Option<Progress> {
        self.absence_of(index).map(|absence| absence.progress())
    }

    /// Returns the reason that an administrator gave. It is also known while the cluster cannot be asked.
    pub fn reason_of(self, index: usize, episodes: EpisodeStore) -> Option<String> {
        let subject = Subject::Maintenance(self.cluster.node(index)?.url.to_string());
        episodes.with(|all| all.open(&subject)?.reason.clone())
    }

    /// Returns the id by which the cluster knows the node at `index`.
    pub fn id_of(self, index: usize, situation: SituationStore) -> Option<String> {
        let by_its_peers = || {
            let reports = situation.reports().read();
            let peers = reports.values().filter_map(|report| report.view()).flat_map(|view| &view.peers);
            let is_only_one = self.reported_ids().len() + 1 == self.cluster.urls().len();
            self.left_over(peers.filter_map(|peer| peer.node_id.as_ref())).filter(|_| is_only_one).cloned()
        };
        self.reported_id(index).or_else(|| Some(self.absence_of(index)?.node_id)).or_else(by_its_peers)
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
        self.cluster.node(index)?.with_untracked(|node| Some(node.health.as_ref()?.node_id.as_deref()?.to_owned()))
    }

    /// A node that has not answered since the page was opened has the id that no other one has, if there is just one.
    fn absence_of(self, index: usize) -> Option<Absence> {
        self.said.with(|said| {
            said.nodes.first()?;
            if let Some(id) = self.reported_id(index) {
                return said.nodes.iter().find(|absence| absence.node_id == id).cloned();
            }
            self.cluster.maintenance_of(index)?;
            let id = self.left_over(said.nodes.iter().map(|absence| &absence.node_id))?;
            said.nodes.iter().find(|absence| absence.node_id == *id).cloned()
        })
    }

    /// Takes over what the cluster has said.
    pub fn take(self, api: ApiService, said: Absences) {
        // Otherwise the client would learn of a return only with its next check, and the node would seem to be leaving.
        let is_gone = |known: &Absence| said.nodes.iter().all(|absence| absence.node_id != known.node_id);
        if self.said.try_with_untracked(|known| known.nodes.iter().any(is_gone)) == Some(true) {
            spawn_local(async move { api.client().perform_health_check().await });
        }
        self.set(said);
    }

    /// Forgets what the cluster has said, because it cannot be asked.
    pub fn forget(self) {
        self.set(Absences::default());
    }

    fn set(self, said: Absences) {
        if self.said.try_with_untracked(|known| *known != said) == Some(true) {
            self.said.set(said);
        }
    }

    /// Returns whether the cluster has something to say, and tracks that.
    pub fn is_worth_asking(self) -> bool {
        !self.cluster.in_maintenance().is_empty() || self.said.with(|said| !said.nodes.is_empty())
    }

    /// Keeps the record until the current owner is cleaned up.
    pub fn record(self, api: ApiService) {
        let Self { cluster, .. } = self;
        on_cleanup(move || self.forget());
        let episodes = expect_context::<EpisodeStore>();
        let subjects = move || cluster.urls().into_iter().map(|url| Subject::Maintenance(url.to_string())).enumerate();
        let observe = move || {
            // Before every node has been checked, a maintenance may not be known yet.
            let is_checked = cluster.states().with(|states| !states.contains(&NodeState::Unknown));
            let is_known = is_checked && cluster.overview().with_untracked(|overview| overview.usable > 0);
            // The cluster lists ids. Of several nodes that have never told theirs, it is unknown which one is meant.
            let is_nameless = |index: &usize| api.offers_maintenance() && self.reported_id(*index).is_none();
            let are_confusable = (0..cluster.urls().len()).filter(is_nameless).count() > 1;
            let seen = |(index, subject)| {
                let is_out = cluster.is_out_of_service(index);
                (is_out || is_known && !(are_confusable && is_nameless(&index))).then_some((subject, is_out))
            };
            subjects().filter_map(seen).collect()
        };
        episodes.follow(api, Box::new(observe));
        Effect::new(move |_| {
            for (index, subject) in subjects().filter(|(_, subject)| episodes.with(|all| all.open(subject).is_some())) {
                if let Some(Absence { since: Some(since), by, .. }) = self.absence_of(index) {
                    episodes.change(&|episodes| episodes.complete(&subject, since.0 as u64, by.as_deref()));
                }
                if let Some(reason) = self.absence_of(index).and_then(|absence| absence.reason()) {
                    episodes.change(&|episodes| episodes.explain(&subject, &reason));
                }
            }
        });
        ask_when_a_node_is_lost(api, cluster);
    }
}

/// A script may take a node out of service and stop it between two health checks. The others say so before that is an incident.
fn ask_when_a_node_is_lost(api: ApiService, cluster: ClusterStore) {
    let usable = cluster.part(|overview| overview.usable);
    let ask = move |now: &usize, before: Option<&usize>, _| {
        let current = cluster.overview().with_untracked(|overview| overview.current);
        if let Some(index) = current.filter(|_| before > Some(now) && *now > 0 && api.offers_maintenance()) {
            // An error only means that the list was edited meanwhile.
            spawn_local(async move {
                let _ = api.client().probe_node(index).await;
            });
        }
    };
    Effect::watch(move || usable.get(), ask, false);
}
