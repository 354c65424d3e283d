//! The situation of the cluster for every part of the page: the header, the tab's title, banners, alerts, incidents and the
//! pages of operators all read it here.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::api_service::Timestamp;
use crate::situation::circumstances::{Circumstances, fails_calls};
use crate::situation::opinion::{NodeReport, OpinionMatrix, ReportStatus};
use crate::situation::steady::Steady;
use crate::situation::verdict::Verdict;
use crate::situation::{Exceptions, Kind, Situation};
use crate::store::cluster::ClusterStore;

/// A handle to the situation. It is `Copy` and available through `expect_context`.
#[derive(Clone, Copy)]
pub struct SituationStore {
    shown: Memo<Situation>,
    known: Memo<Circumstances>,
    /// The last report of each node, by its address.
    reports: RwSignal<BTreeMap<Arc<str>, NodeReport>>,
    /// What the nodes report about each other; `None` while nobody asks for it.
    heard: RwSignal<Option<(OpinionMatrix, Verdict)>>,
    /// How much earlier than this page has seen it the situation began, according to the record of incidents.
    pub(crate) earlier_ms: RwSignal<f64>,
    /// What the gateway that has served the page says about all gateways.
    pub(crate) gateways: RwSignal<GatewayReport>,
    /// Set while an operator is signed in, by code that others do not have to load.
    pub(crate) for_operator: RwSignal<Option<OperatorWords>>,
}

/// The origins of the gateways that are amiss.
#[derive(Clone, Default)]
pub(crate) struct GatewayReport {
    pub without_nodes: Vec<String>,
    /// They list other nodes than the gateway that reports, or the same in another order.
    pub with_other_nodes: Vec<String>,
}

#[derive(Clone)]
pub(crate) struct OperatorWords {
    pub summary: String,
    pub headline: String,
    pub health: String,
}

impl SituationStore {
    /// Creates a store that follows `cluster` until the current owner is cleaned up.
    pub fn follow(api: ApiService, cluster: ClusterStore) -> Self {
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
        // No signal of the cluster changes when the browser goes offline during a local fault.
        let changed = Trigger::new();
        StoredValue::new_local(api.client().on_change(move || changed.notify()));
        let known = Memo::new(move |_| {
            shown.with(|shown| Circumstances {
                offline: shown.kind() == Kind::Offline && {
                    changed.track();
                    !api.client().snapshot().online
                },
                resumed: steady.try_with_value(Steady::has_resumed).unwrap_or(false),
                watched_until: shown.returning.iter().filter_map(|node| api.watched_until(*node)).max(),
                failing_calls: failing_calls.get(),
                planned: cluster.in_maintenance(),
                stop_ended: steady.try_with_value(Steady::stop_ended).flatten(),
            })
        });
        let store = Self {
            shown,
            known,
            reports: RwSignal::default(),
            heard,
            earlier_ms: RwSignal::new(0.0),
            gateways: RwSignal::default(),
            for_operator: RwSignal::new(None),
        };
        let waits = StoredValue::new(false);
        Effect::new(move |_| {
            found.track();
            store.look_again(api, steady, again, waits);
        });
        store
    }

    /// Evaluates the situation again when news that may pass will have held.
    fn look_again(self, api: ApiService, steady: StoredValue<Steady>, again: RwSignal<()>, waits: StoredValue<bool>) {
        self.shown.with_untracked(|_| ());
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
        self.shown
    }

    /// Returns a memo of a part of the situation, which notifies only when that part changes.
    pub fn part<T>(self, read: impl Fn(&Situation) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| self.shown.with(|situation| read(situation)))
    }

    pub fn kind(self) -> Memo<Kind> {
        self.part(Situation::kind)
    }

    /// Returns whether the browser confirms that the network of this device is the cause.
    pub fn is_device_offline(self) -> bool {
        self.known.with(|known| known.offline)
    }

    /// Returns when the last stop of bookings ended, if that was before the situation said so.
    pub(crate) fn stop_ended(self) -> Option<Timestamp> {
        self.known.try_with_untracked(|known| known.stop_ended).flatten()
    }

    /// Returns the values for `data-kind` and `data-tone` of a situation of this kind.
    pub(crate) fn hooks_of(self, kind: Kind) -> (&'static str, &'static str) {
        let is_planned = kind == Kind::Ok && self.known.with(|known| !known.planned.is_empty());
        if is_planned { ("maintenance", Kind::Recovering.tone()) } else { (kind.as_str(), kind.tone()) }
    }

    /// Returns what is known beside the situation.
    pub(crate) fn circumstances(self) -> Circumstances {
        self.known.get()
    }

    /// Returns the last report of each node.
    pub const fn reports(self) -> RwSignal<BTreeMap<Arc<str>, NodeReport>> {
        self.reports
    }

    /// Changes the report of the node at `url`. Returns its new status; `None` if the page was closed meanwhile.
    pub fn report(self, url: &Arc<str>, change: impl FnOnce(&mut NodeReport)) -> Option<ReportStatus> {
        self.reports.try_update(|reports| {
            let report = reports.entry(Arc::clone(url)).or_default();
            change(report);
            report.status()
        })
    }

    /// Takes over what the nodes report about each other, or `None` when nobody asks for them any more.
    pub fn set_reports(self, matrix: Option<OpinionMatrix>) {
        // The page may have been closed meanwhile.
        let _ = self.heard.try_set(matrix.map(|matrix| {
            let verdict = Verdict::of(&matrix);
            (matrix, verdict)
        }));
    }

    /// Returns the opinions of all nodes about each other; empty while nobody asks for them.
    pub fn matrix(self) -> Memo<OpinionMatrix> {
        Memo::new(move |_| {
            self.heard.with(|heard| heard.as_ref().map(|(matrix, _)| matrix.clone()).unwrap_or_default())
        })
    }

    /// Returns the findings about who reaches whom.
    pub fn verdict(self) -> Memo<Verdict> {
        Memo::new(move |_| {
            self.heard.with(|heard| match heard {
                Some((_, verdict)) => verdict.clone(),
                None => Verdict::of(&OpinionMatrix::default()),
            })
        })
    }
}

/// Returns the nodes that answer their health checks, but fail calls.
fn failing_calls(cluster: ClusterStore) -> Memo<Vec<usize>> {
    Memo::new(move |_| {
        cluster.standings().with(|nodes| {
            let unused = nodes.iter().filter(|node| !node.state.usable() && !node.foreign).map(|node| node.index);
            unused.filter(|index| cluster.node(*index).is_some_and(|node| node.with(fails_calls))).collect()
        })
    })
}
