//! What operators are told about the cluster.
//!
//! ```text
//! checks, calls, reports ─▶ Monitor ─▶ Status ─▶ Recorder ─▶ this browser's incidents ─┐
//!                                        │                   the gateways' records ────┴▶ History ─▶ words ─▶ lists
//!                                        └─▶ words ─▶ rows, the summary, the title, alerts
//! ```
//!
//! The checks and calls are those of `failover`, whose snapshots arrive through `store::cluster`. The crates `monitor` and
//! `status-record` decide everything, also what to ask and when. The [`driver`] does it: it has the only timer, and with its
//! [`storage`] it alone writes what is known. A page calls [`use_operator`], says what it displays, and reads.
//!
//! | module | contents |
//! |---|---|
//! | [`driver`] | the loop |
//! | [`reports`], [`records`], [`gateways`], [`maintenance`] | its requests: for the nodes' reports, the gateways' records, what they say about each other, and the progress of maintenance |
//! | [`logbook`], [`storage`] | this browser's incidents, and how tabs store and share them |
//! | [`interval`] | "every 10 s" and "off" |
//! | [`alerts`], [`alert_rules`] | notifications |
//! | [`drills`] | which problems this tab only simulates |
//! | [`matrix`], [`finding`] | what `/cluster` draws and says |
//! | [`severity`], [`clock`], [`words`] | how grave it is, since when, and in which words |

pub mod alert_rules;
pub mod alerts;
pub mod clock;
mod drills;
mod driver;
pub mod examples;
pub mod finding;
pub mod gateways;
pub mod interval;
mod logbook;
mod maintenance;
pub mod matrix;
mod records;
pub mod reports;
pub mod severity;
pub mod storage;
pub mod words;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;

use leptos::prelude::*;
use monitor::{Focus, NodeStatus, Status};
use status_record::{History, Incident};

use crate::api_service::endpoints::maintenance::Absences;
use crate::api_service::failover::Maintenance;
use crate::api_service::{ApiService, Timestamp};
use crate::store::cluster::ClusterStore;
use driver::Driver;
use gateways::GatewayTrouble;
use interval::IntervalChoice;
use matrix::{NodeReport, OpinionMatrix};
use records::Sources;

/// A handle to all that is known. It is `Copy` and available through `expect_context`. Reading tracks.
#[derive(Clone, Copy)]
pub(crate) struct Operator {
    pub api: ApiService,
    pub cluster: ClusterStore,
    pub interval: IntervalChoice,
    /// The last report of each node, by its id.
    pub reports: RwSignal<BTreeMap<Arc<str>, NodeReport>>,
    status: RwSignal<Status>,
    /// The nodes in maintenance, by their positions.
    in_maintenance: Memo<BTreeMap<usize, Maintenance>>,
    history: RwSignal<History>,
    /// The incidents that this browser has recorded, on its own clock and newest first.
    logbook: RwSignal<Vec<Incident>>,
    sources: RwSignal<Sources>,
    gateways: RwSignal<GatewayTrouble>,
    absences: RwSignal<Absences>,
    matrix: RwSignal<OpinionMatrix>,
    round: RwSignal<Round>,
    are_reports_overdue: RwSignal<bool>,
    /// Whether the last of the open page's regular reads has succeeded.
    has_read: RwSignal<bool>,
    /// What the open page displays.
    focus: RwSignal<Vec<Focus>>,
    running: StoredValue<Running>,
}

/// The health checks of all nodes.
#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) struct Round {
    pub is_in_progress: bool,
    pub ended: Option<Timestamp>,
}

struct Running {
    /// The owner of the driver's owner. The driver outlasts the page that has started it while another one needs it.
    parent: Option<Owner>,
    driver: Option<(Driver, Owner)>,
    users: usize,
    /// Lays out the matrix. The page that displays it brings this code, so that the others do not load it.
    lay_out: Option<fn(Operator, &[usize]) -> OpinionMatrix>,
}

/// Returns the operator, and has the cluster watched until the current owner is cleaned up.
pub(crate) fn use_operator() -> Operator {
    let operator = expect_context::<Operator>();
    operator.watch();
    operator
}

impl Operator {
    pub fn new(api: ApiService, cluster: ClusterStore) -> Self {
        let status = RwSignal::default();
        Self {
            api,
            cluster,
            interval: IntervalChoice::restore(),
            reports: RwSignal::default(),
            status,
            in_maintenance: Memo::new(move |_| maintenance::of_nodes(cluster, &status.read())),
            history: RwSignal::default(),
            logbook: RwSignal::default(),
            sources: RwSignal::default(),
            gateways: RwSignal::default(),
            absences: RwSignal::default(),
            matrix: RwSignal::default(),
            round: RwSignal::default(),
            are_reports_overdue: RwSignal::default(),
            has_read: RwSignal::default(),
            focus: RwSignal::default(),
            running: StoredValue::new(Running { parent: Owner::current(), driver: None, users: 0, lay_out: None }),
        }
    }

    /// Runs the driver until the current owner, and every other one that has asked for it, is cleaned up.
    pub fn watch(self) {
        if self.driver().is_some_and(Driver::is_for_another_role) {
            self.stop();
        }
        if self.driver().is_none() {
            let owner =
                self.running.with_value(|running| running.parent.as_ref().map_or_else(Owner::new, Owner::child));
            let driver = untrack(|| owner.with(|| Driver::start(self)));
            self.running.write_value().driver = Some((driver, owner));
        }

        self.running.write_value().users += 1;
        on_cleanup(move || {
            let users = self.running.try_update_value(|running| {
                running.users -= 1;
                running.users
            });
            if users == Some(0) {
                self.stop();
            }
        });
    }

    fn stop(self) {
        let stopped = self.running.write_value().driver.take();
        if let Some((_, owner)) = stopped {
            owner.cleanup();
        }
    }

    fn driver(self) -> Option<Driver> {
        self.running.try_with_value(|running| Some(running.driver.as_ref()?.0))?
    }

    /// Says what the page displays, and so has to be kept up to date, until the current owner is cleaned up.
    pub fn focus_on(self, focus: Focus) {
        self.focus.write().push(focus);
        on_cleanup(move || {
            self.focus.try_update(|all| all.iter().position(|one| *one == focus).map(|place| all.remove(place)));
        });
    }

    /// Keeps the [`matrix`](Self::matrix) up to date until the current owner is cleaned up.
    pub fn focus_on_reports(self) {
        self.focus_on(Focus::Reports);
        self.running.write_value().lay_out = Some(reports::matrix);
    }

    /// Takes a regular read as evidence that nodes serve while it `succeeds`, until the current owner is cleaned up.
    pub fn follow_read(self, succeeds: impl Fn() -> bool + 'static) {
        Effect::new(move |_| self.has_read.set(succeeds()));
        on_cleanup(move || {
            self.has_read.try_set(false);
        });
    }

    /// Has the nodes and the gateways asked at once.
    pub fn refresh(self) {
        if let Some(driver) = self.driver() {
            driver.refresh();
        }
    }

    /// Sets the note of an incident of the history.
    pub fn annotate(self, incident: Incident, note: &str) {
        if let Some(driver) = self.driver() {
            driver.annotate(incident, note);
        }
    }

    /// Takes what the cluster has answered to the beginning or the end of a maintenance.
    pub fn hear_of_absences(self, absences: Absences) {
        if let Some(driver) = self.driver() {
            driver.take_absences(absences);
        }
    }

    /// Stores the incidents that are recorded while the page is `visible`, until the current owner is cleaned up.
    pub fn keep_incidents(self, visible: Signal<bool>) {
        if let Some(driver) = self.driver() {
            driver.keep_incidents(visible);
        }
    }

    /// Returns the condition of the cluster. It is empty while nobody watches.
    pub fn status(self) -> impl Deref<Target = Status> {
        self.status.read()
    }

    /// Returns a memo of a part of the status, which notifies only when that part changes.
    pub fn select<T>(self, read: impl Fn(&Status) -> T + Send + Sync + 'static) -> Memo<T>
    where
        T: PartialEq + Send + Sync + 'static,
    {
        Memo::new(move |_| read(&self.status.read()))
    }

    pub fn node(self, index: Memo<usize>) -> Memo<NodeStatus> {
        self.select(move |status| status.nodes.get(index.get()).cloned().unwrap_or_default())
    }

    /// Returns the incidents of the gateways and of this browser.
    pub fn history(self) -> impl Deref<Target = History> {
        self.history.read()
    }

    /// Returns them for a list, newest first. There are none before the gateways have answered, because what this browser
    /// remembers may be about to be corrected.
    pub fn incidents(self) -> Memo<Vec<Incident>> {
        let are_asked = Memo::new(move |_| self.sources.read().are_asked);
        Memo::new(move |_| if are_asked.get() { self.history.read().incidents.clone() } else { Vec::new() })
    }

    /// Returns only those of this browser, on its own clock.
    pub fn own_incidents(self) -> impl Deref<Target = Vec<Incident>> {
        self.logbook.read()
    }

    /// Returns the present on the clock of the history.
    pub fn now_ms(self) -> u64 {
        browser_ms(self.api).saturating_add_signed(self.history.read_untracked().ahead_ms)
    }

    pub fn sources(self) -> impl Deref<Target = Sources> {
        self.sources.read()
    }

    /// Returns whether a part of the history has yet to arrive.
    pub fn is_history_loading(self) -> bool {
        !self.sources.read().are_asked || self.history.read().complete_from > 0
    }

    pub fn gateways(self) -> impl Deref<Target = GatewayTrouble> {
        self.gateways.read()
    }

    /// Returns whether this page has yet to hear, or cannot hear, which nodes the travellers of some gateway need.
    pub fn are_needs_hidden(self) -> bool {
        !self.sources.read().are_asked || self.gateways.read().hides_needs()
    }

    /// Returns whether that is so, or a gateway keeps no record of them.
    pub fn may_have_unknown_needs(self) -> bool {
        self.are_needs_hidden() || self.gateways.read().has_unrecorded
    }

    /// Returns what the nodes say about each other. It is empty unless the focus is on the reports.
    pub fn matrix(self) -> impl Deref<Target = OpinionMatrix> {
        self.matrix.read()
    }

    pub fn round(self) -> Round {
        self.round.get()
    }

    /// Returns whether nodes keep requests for their reports waiting, each of which occupies a connection.
    pub fn are_reports_overdue(self) -> Signal<bool> {
        self.are_reports_overdue.into()
    }

    /// Returns the id of each node, which is the subject of its incidents.
    fn ids(self) -> Vec<String> {
        self.cluster.urls().iter().map(ToString::to_string).collect()
    }
}

/// Returns the present on the browser's calendar clock, in milliseconds since 1970.
fn browser_ms(api: ApiService) -> u64 {
    api.wall_clock_ms(api.now()) as u64
}
