//! Keeps a [`Situation`] up to date for programs that read it from the store.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use monitor::NodeFacts;

use super::opinion::{NodeReport, OpinionMatrix, ReportStatus};
use super::steady::Steady;
use super::verdict::Verdict;
use super::{Exceptions, Kind, Situation};
use crate::api_service::ApiService;
use crate::operator::{Operator, reports};
use crate::store::cluster::ClusterStore;

/// A handle to the situation. It is `Copy`.
#[derive(Clone, Copy)]
pub struct SituationStore {
    pub(in crate::compat) operator: Operator,
    released: Memo<Situation>,
    /// What the nodes report about each other; `None` while nobody asks for it.
    heard: RwSignal<Option<(OpinionMatrix, Verdict)>>,
}

impl SituationStore {
    /// Creates a store that follows `cluster` until the current owner is cleaned up.
    pub fn follow(api: ApiService, cluster: ClusterStore) -> Self {
        // The components that a program mounts below look for it.
        let operator = use_context().unwrap_or_else(|| Operator::new(api, cluster));
        provide_context(operator);

        let heard = RwSignal::new(None);
        let failing_calls = failing_calls(cluster);
        let found = Memo::new(move |_| {
            let (nodes, failing, planned) = (cluster.standings().get(), failing_calls.get(), cluster.in_maintenance());
            let exceptions = Exceptions { failing_calls: &failing, planned: &planned };
            heard.with(|heard: &Option<(OpinionMatrix, Verdict)>| {
                // Of a large cluster, only some nodes are asked. These say nothing about the majority.
                let all = heard.as_ref().filter(|(matrix, _)| matrix.members.len() == nodes.len());
                let verdict = all.map(|(_, verdict)| verdict);
                cluster.overview().with(|overview| Situation::of_evidence(overview, &nodes, verdict, exceptions))
            })
        });
        let steady = StoredValue::new(Steady::default());
        let again = RwSignal::new(());
        let shown = Memo::new(move |_| {
            again.track();
            let found = found.get();
            let see = |steady: &mut Steady| {
                steady.excuse(&cluster.out_of_service());
                steady.see(found, api.now())
            };
            steady.try_update_value(see).unwrap_or_else(Situation::unknown)
        });
        let store = Self { operator, released: shown, heard };
        let waits = StoredValue::new(false);
        Effect::new(move |_| {
            found.track();
            store.look_again(api, steady, again, waits);
        });
        store
    }

    /// Evaluates the situation again when news that may pass will have held.
    fn look_again(self, api: ApiService, steady: StoredValue<Steady>, again: RwSignal<()>, waits: StoredValue<bool>) {
        self.released.with_untracked(|_| ());
        let next = steady.try_with_value(|steady| steady.next_look(api.now())).flatten();
        let Some(next) = next.filter(|_| waits.try_get_value() == Some(false)) else { return };
        waits.set_value(true);
        let look = move || {
            // The page may have been closed meanwhile.
            if waits.try_set_value(false).is_none() {
                again.set(());
                self.look_again(api, steady, again, waits);
            }
        };
        set_timeout(look, next);
    }

    pub const fn now(self) -> Memo<Situation> {
        self.released
    }

    /// Returns a memo of a part of the situation, which notifies only when that part changes.
    pub fn part<T>(self, read: impl Fn(&Situation) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| self.released.with(|situation| read(situation)))
    }

    pub fn kind(self) -> Memo<Kind> {
        self.part(Situation::kind)
    }

    /// Returns whether the browser confirms that the network of this device is the cause.
    pub fn is_device_offline(self) -> bool {
        self.operator.cluster.is_device_offline()
    }

    /// Returns the last report of each node.
    pub const fn reports(self) -> RwSignal<BTreeMap<Arc<str>, NodeReport>> {
        self.operator.reports
    }

    /// Changes the report of the node at `url`. Returns its new status; `None` if the page was closed meanwhile.
    pub fn report(self, url: &Arc<str>, change: impl FnOnce(&mut NodeReport)) -> Option<ReportStatus> {
        reports::change(self.operator, url, change)
    }

    /// Takes over what the nodes report about each other, or `None` when nobody asks for them any more.
    pub fn set_reports(self, matrix: Option<OpinionMatrix>) {
        let verdict = matrix.as_ref().map(Verdict::of);
        self.heard.try_set(matrix.zip(verdict));
    }

    pub fn hear(self, matrix: Option<OpinionMatrix>) {
        self.set_reports(matrix);
    }

    /// Returns the opinions of all nodes about each other; empty while nobody asks for them.
    pub fn matrix(self) -> Memo<OpinionMatrix> {
        Memo::new(move |_| self.heard.read().as_ref().map(|(matrix, _)| matrix.clone()).unwrap_or_default())
    }

    /// Returns the findings about who reaches whom.
    pub fn verdict(self) -> Memo<Verdict> {
        Memo::new(move |_| match &*self.heard.read() {
            Some((_, verdict)) => verdict.clone(),
            None => Verdict::of(&OpinionMatrix::default()),
        })
    }
}

/// Returns the nodes that answer their health checks, but fail calls.
pub(in crate::compat) fn failing_calls(cluster: ClusterStore) -> Memo<Vec<usize>> {
    Memo::new(move |_| {
        cluster.standings().with(|nodes| {
            let unused = nodes.iter().filter(|node| !node.state.usable() && !node.foreign).map(|node| node.index);
            unused
                .filter(|index| {
                    cluster
                        .node(*index)
                        .is_some_and(|node| node.with(|node| NodeFacts::new(node, None).is_avoided_for_calls()))
                })
                .collect()
        })
    })
}
