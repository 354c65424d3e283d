//! Keeps a [`Situation`] up to date for programs that read it from the store.

use leptos::prelude::*;
use monitor::NodeFacts;

use super::steady::Steady;
use super::{Exceptions, Kind, Situation};
use crate::api_service::ApiService;
use crate::situation::opinion::OpinionMatrix;
use crate::situation::store::SituationStore;
use crate::situation::verdict::Verdict;
use crate::store::cluster::ClusterStore;

#[doc(hidden)]
impl SituationStore {
    /// Creates a store that follows `cluster` until the current owner is cleaned up.
    pub fn follow(api: ApiService, cluster: ClusterStore) -> Self {
        let store = Self::new(api, cluster);
        let heard = store.heard;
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
        let store = Self { released: shown, ..store };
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
