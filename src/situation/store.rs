//! The situation of the cluster for every part of the page: the header, the tab's title, banners, alerts, incidents and the
//! pages of operators all read it here.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use monitor::{NodeStatus, Status};

use crate::api_service::ApiService;
use crate::situation::opinion::{NodeReport, OpinionMatrix, ReportStatus};
use crate::situation::verdict::Verdict;
use crate::situation::{Kind, Situation};
use crate::store::cluster::ClusterStore;

/// A handle to the situation. It is `Copy` and available through `expect_context`.
#[derive(Clone, Copy)]
pub struct SituationStore {
    /// Written by the monitor's driver alone. Empty on pages that do not run it.
    pub(crate) status: RwSignal<Status>,
    pub(crate) cluster: ClusterStore,
    pub(crate) is_device_offline: Memo<bool>,
    /// How many pages want the reports of the nodes every second.
    pub(crate) close_watchers: RwSignal<usize>,
    /// Notified when the operator asks for a refresh.
    pub(crate) refreshed: Trigger,
    /// Only `compat` fills and reads this.
    pub(crate) released: Memo<Situation>,
    /// The last report of each node, by its address.
    pub(crate) reports: RwSignal<BTreeMap<Arc<str>, NodeReport>>,
    /// What the nodes report about each other; `None` while nobody asks for it.
    pub(crate) heard: RwSignal<Option<(OpinionMatrix, Verdict)>>,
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

#[derive(Clone, PartialEq)]
pub(crate) struct OperatorWords {
    pub kind: Kind,
    pub summary: String,
    pub headline: String,
    pub health: String,
}

impl SituationStore {
    pub(crate) fn new(api: ApiService, cluster: ClusterStore) -> Self {
        // No signal of the cluster changes when the browser goes offline during a local fault.
        let changed = Trigger::new();
        StoredValue::new_local(api.client().on_change(move || changed.notify()));
        let is_device_offline = Memo::new(move |_| {
            if cluster.overview().read().local_fault.is_none() {
                return false;
            }
            changed.track();
            !api.client().snapshot().online
        });

        Self {
            status: RwSignal::default(),
            cluster,
            is_device_offline,
            close_watchers: RwSignal::new(0),
            refreshed: Trigger::new(),
            released: Memo::new(|_| Situation::unknown()),
            reports: RwSignal::default(),
            heard: RwSignal::new(None),
            gateways: RwSignal::default(),
            for_operator: RwSignal::new(None),
        }
    }

    /// Returns a memo of a part of the status, which notifies only when that part changes.
    pub(crate) fn select<T>(self, read: impl Fn(&Status) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| read(&self.status.read()))
    }

    pub(crate) fn node(self, index: Memo<usize>) -> Memo<NodeStatus> {
        self.select(move |status| status.nodes.get(index.get()).cloned().unwrap_or_default())
    }

    /// Returns why this browser can send no request, which is all that a traveller's page knows; `None` if it can.
    pub(crate) fn outage(self) -> Option<Kind> {
        let overview = self.cluster.overview().read();
        if overview.local_fault.is_some() {
            return Some(Kind::Offline);
        }
        (overview.total > 0 && overview.usable == 0).then_some(Kind::Unreachable)
    }

    /// Returns whether the browser confirms that the network of this device is the cause.
    pub fn is_device_offline(self) -> bool {
        self.is_device_offline.get()
    }

    /// Returns the values for `data-kind` and `data-tone` of a situation of this kind.
    pub(crate) fn hooks_of(self, kind: Kind) -> (&'static str, &'static str) {
        let is_planned = kind == Kind::Ok && !self.cluster.in_maintenance().is_empty();
        if is_planned { ("maintenance", Kind::Recovering.tone()) } else { (kind.as_str(), kind.tone()) }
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
