//! The loop. At every tick of its timer, and whenever the failover learns something, it makes one [`step`](Driver::step): tell
//! the monitor, publish its status, and do what the schedule asks for. Each answer is followed by another step.

use futures_util::future::join_all;
use leptos::prelude::*;
use leptos::task::spawn_local;
use monitor::{Demand, Focus, Key, Monitor, NodeFacts, Notifier, Observation, Schedule, Sight, Status, TICK, Task};
use status_record::{History, Incident, Kind};

use super::alerts::Alerts;
use super::gateways::{self, GatewayTrouble, Losses};
use super::logbook::{self, Recording};
use super::matrix::OpinionMatrix;
use super::records::{Records, Sources};
use super::storage::Storage;
use super::{Operator, Round, browser_ms, drills, reports};
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::endpoints::maintenance::Absences;
use crate::config::topology;
use crate::hooks::{use_timer, use_visibility};
use crate::session::Session;

/// A handle, which is `Copy`.
#[derive(Clone, Copy)]
pub(super) struct Driver {
    operator: Operator,
    session: Session,
    role: Option<UserRole>,
    visible: Signal<bool>,
    /// Only an administrator has them.
    alerts: Option<(Alerts, Signal<bool>)>,
    state: StoredValue<State>,
}

struct State {
    /// It counts the lists of nodes and gateways. An answer for an earlier one is dropped.
    list: u32,
    /// The machines of that list.
    ids: Vec<String>,
    monitor: Monitor,
    schedule: Schedule,
    notifier: Option<Notifier>,
    records: Records,
    /// What follows from them.
    shared: History,
    losses: Losses,
    recording: Recording,
    /// Without it, incidents last as long as the page.
    storage: Option<Storage>,
}

impl Driver {
    /// Runs until the current owner is cleaned up.
    pub fn start(operator: Operator) -> Self {
        let session = expect_context::<Session>();
        let role = session.role().get_untracked();
        let is_admin = role == Some(UserRole::Admin);
        let alerts =
            is_admin.then(Alerts::from_browser).map(|alerts| (alerts, alerts.watch_while_hidden(operator.api)));
        let state = StoredValue::new(State {
            list: 0,
            ids: Vec::new(),
            monitor: Monitor::new(0, operator.api.now()),
            schedule: Schedule::default(),
            notifier: None,
            records: Records::default(),
            shared: History::default(),
            losses: Losses::default(),
            recording: Recording::default(),
            storage: None,
        });
        let driver = Self { operator, session, role, visible: use_visibility(), alerts, state };

        operator.interval.follow_other_tabs();
        if let Some((alerts, watches)) = alerts {
            alerts.mark_icon_during_problems(operator);
            alerts.tell_when_watch_ends(watches);
            driver.keep_incidents(driver.visible);
        }

        driver.follow_changes();
        use_timer(TICK, move || driver.tick());
        on_cleanup(move || driver.clear());
        driver
    }

    pub fn is_for_another_role(self) -> bool {
        self.session.role().get_untracked() != self.role
    }

    fn reads_records(self) -> bool {
        matches!(self.role, Some(UserRole::Admin | UserRole::Researcher))
    }

    fn follow_changes(self) {
        let operator = self.operator;
        let gateways = Memo::new(|_| (topology::behind_gateway(), topology::gateway_keys(), topology::gateways()));
        let lists = Memo::new(move |count: Option<&u32>| {
            operator.cluster.nodes().track();
            gateways.with(|_| ());
            count.map_or(1, |count| count + 1)
        });
        let dissenting = Memo::new(move |_| operator.gateways.read().dissenting.clone());
        Effect::new(move |_| gateways::go_around(&dissenting.read(), operator.api));
        Effect::new(move |_| {
            let list = lists.get();
            operator.cluster.track();
            let demand = self.demand();
            let own = [
                Observation::Sight(self.sight()),
                Observation::Visible(self.visible.get()),
                Observation::Read(operator.has_read.get()),
                Observation::NamesDisputed(!dissenting.read().is_empty()),
            ];
            untrack(|| {
                if list != self.state.read_value().list {
                    self.begin_list(list);
                }
                self.tell(facts(operator).chain(own).collect());
                self.begin_tasks(demand);
            });
        });

        // A row says that a node is out of service at once, and the list must not lag behind it.
        let maintenance = move || (operator.cluster.out_of_service(), operator.absences.track());
        Effect::watch(maintenance, move |_, _, _| self.record(), false);

        let unlisted = operator.select(|status| status.unlisted_ids.clone().unwrap_or_default());
        Effect::new(move |_| {
            let ids = unlisted.read().iter().map(|id| id.as_str().into()).collect();
            untrack(|| operator.api.client().members_unlisted(ids));
        });

        // The address of a member that seems unlisted may have led to another node before it failed.
        let beside_missed_member = operator.select(|status| {
            status.problem(Key::UnlistedDown).map(|_| Vec::from_iter(status.problems.iter().map(|problem| problem.key)))
        });
        Effect::new(move |_| {
            if beside_missed_member.read().is_some() {
                untrack(|| operator.api.client().forget_failed_duplicates());
            }
        });

        Effect::new(move |_| {
            operator.logbook.track();
            untrack(|| self.merge());
        });
    }

    /// A monitor knows nodes by their positions, so each list has one of its own.
    fn begin_list(self, list: u32) {
        let now = self.operator.api.now();
        let records = if self.reads_records() { self.state.read_value().records.of_site() } else { Records::default() };
        publish(self.operator.sources, Sources { are_asked: records.is_empty(), ..Sources::default() });
        publish(self.operator.gateways, GatewayTrouble::default());
        publish(self.operator.round, Round { is_in_progress: false, ..self.operator.round.get() });

        self.state.update_value(|state| {
            state.list = list;
            let before = std::mem::replace(&mut state.ids, self.operator.ids());
            state.monitor = Monitor::new(self.operator.cluster.nodes().with(Vec::len), now);
            state.schedule = Schedule::default();
            if let Some(notifier) = &mut state.notifier {
                notifier.begin_list(|node| state.ids.iter().position(|id| Some(id) == before.get(node)), now);
            }
            state.records = records;
            state.shared = History::default();
            // The first look is made also while the refresh is off.
            state.schedule.refresh();
        });
        self.merge();
    }

    fn tick(self) {
        if self.state.read_value().list == 0 {
            return;
        }

        self.step(Vec::new());
        self.record();
        // Opinions grow old even while no answer arrives.
        if self.operator.interval.get().on {
            self.draw_matrix();
        }
    }

    fn step(self, observations: Vec<Observation>) {
        self.tell(observations);
        self.begin_tasks(self.demand());
    }

    /// Tells the monitor what was observed, and passes on what it concludes.
    fn tell(self, mut observations: Vec<Observation>) {
        let Operator { api, .. } = self.operator;
        let mut state = self.state.write_value();
        let State { monitor, notifier, .. } = &mut *state;

        if api.has_effects_of_drills() {
            observations.extend(drills::observations(api, monitor.status(), &self.operator.ids()));
        }
        monitor.handle([Observation::Calendar(browser_ms(api))].into_iter().chain(observations), api.now());
        if *self.operator.status.read() != *monitor.status() {
            self.operator.status.set(monitor.status().clone());
        }

        if let Some((alerts, watches)) = self.alerts {
            alerts.send(self.operator, notifier, monitor.status(), watches.get());
        }

        let (lost, blocked) = (api.client().unreachable_gateways(), topology::blocked_gateways());
        if self.operator.gateways.with(|known| known.lost != lost || known.blocked != blocked) {
            self.operator.gateways.update(|known| (known.lost, known.blocked) = (lost, blocked));
        }
    }

    fn sight(self) -> Sight {
        let watches_while_hidden = self.alerts.is_some_and(|(_, watches)| watches.get());
        if !self.visible.get() && !watches_while_hidden {
            return Sight::Paused;
        }
        if self.operator.cluster.overview().read().local_fault.is_some()
            || gateways::reaches_only_intermediary(self.operator)
        {
            return Sight::Offline { has_network: !self.operator.cluster.is_device_offline() };
        }
        Sight::Clear
    }

    fn demand(self) -> Demand {
        let Operator { api, cluster, .. } = self.operator;
        let is_admin = self.role == Some(UserRole::Admin);
        let follows_maintenance = is_admin && api.offers_maintenance();

        // A maintenance is no trouble, unless it is over and the record has yet to say so.
        let is_out = |id: &String| cluster.index_of(id).is_none_or(|node| cluster.is_out_of_service(node));
        let is_trouble =
            |incident: &Incident| incident.kind != Kind::Maintenance || !incident.subject.iter().all(is_out);

        let state = self.state.read_value();
        let has_absences = !self.operator.absences.read().nodes.is_empty() || self.operator.has_maintenance();
        Demand {
            every: self.operator.interval.get().every(),
            is_visible: self.visible.get(),
            focus: self.operator.focus.get(),
            has_records: !state.records.is_empty(),
            has_missing_records: state.records.is_any_missing(),
            may_have_further_records: self.reads_records() && state.records.may_be_incomplete(),
            has_recorded_trouble: state.shared.open().any(is_trouble)
                || state.notifier.as_ref().is_some_and(Notifier::follows_gateway),
            has_gateways: self.reads_records() && !topology::gateways().is_empty(),
            lost_gateways: self.operator.gateways.read_untracked().lost.len(),
            has_absences: follows_maintenance && has_absences,
            knows_maintenance: cluster.overview().read().current.filter(|_| follows_maintenance),
        }
    }

    fn begin_tasks(self, demand: Demand) {
        let mut state = self.state.write_value();
        let State { list, monitor, schedule, .. } = &mut *state;
        let list = *list;
        for task in schedule.due(monitor, demand, self.operator.api.now()) {
            spawn_local(async move {
                // The page may have been closed, or have another list, since the task was due.
                if self.has_list(list) {
                    untracked(self.perform(task, list)).await;
                }
            });
        }
        publish(self.operator.are_reports_overdue, schedule.are_reports_overdue(self.operator.api.now()));
    }

    async fn perform(self, task: Task, list: u32) -> Option<()> {
        let Operator { api, .. } = self.operator;
        let still_current = || self.has_list(list).then_some(());
        let mut is_unsupported = false;

        match task {
            Task::CheckAll => {
                self.operator.round.write().is_in_progress = true;
                api.perform_health_check().await;
                still_current()?;
                self.operator.round.set(Round { is_in_progress: false, ended: Some(api.now()) });
            }
            Task::Check(node) => {
                // An error only means that the list was edited meanwhile.
                let _ = api.client().probe_node(node).await;
            }
            Task::Report(node) => {
                let tell = |observation| {
                    if self.has_list(list) {
                        self.step(vec![observation]);
                    }
                };
                is_unsupported = reports::ask(self.operator, node, &tell).await.is_unsupported();
            }
            Task::Records => {
                let records = self.state.read_value().records.prompt();
                self.load_records(records, list).await;
            }
            Task::MissingRecords => {
                let missing = self.state.read_value().records.missing();
                join_all(missing.into_iter().map(|record| self.load_records(record, list))).await;
            }
            Task::FurtherRecords => {
                let further = self.state.read_value().records.further();
                if !further.is_empty() {
                    self.load_records(further, list).await;
                }
            }
            Task::Gateways => {
                let agreeing = self.state.read_value().records.listing(&topology::gateway_keys());
                let report = gateways::ask_about_others(&self.operator.gateways.get(), &agreeing).await;
                still_current()?;
                let trouble = self.operator.gateways.get().after_report(&report, &self.state.read_value().records);
                publish(self.operator.gateways, trouble);
            }
            Task::LostGateways => api.client().probe_unreachable_gateways(),
            Task::Absences => {
                let answer = api.absences().await;
                still_current()?;
                match self.session.checked(answer) {
                    Ok(absences) => self.take_absences(absences),
                    // "Safe to stop" must not outlast its evidence.
                    Err(_) => publish(self.operator.absences, Absences::default()),
                }
            }
        }

        still_current()?;
        self.state.write_value().schedule.end(task, is_unsupported, api.now());
        self.step(Vec::new());
        // In the middle of a slow round, the other reports would count as overdue.
        if matches!(task, Task::Report(_))
            && (self.operator.interval.get().on || !self.state.read_value().schedule.awaits_reports())
        {
            self.draw_matrix();
        }
        Some(())
    }

    fn has_list(self, list: u32) -> bool {
        self.state.try_with_value(|state| state.list) == Some(list)
    }

    /// Loads the latest page of some records, and the earlier ones if the whole history is displayed.
    async fn load_records(self, mut records: Records, list: u32) {
        records.load_latest(self.operator.api).await;
        if !self.has_list(list) {
            return;
        }
        if !self.operator.focus.read().contains(&Focus::History) {
            return self.take_records(records);
        }

        self.take_records(records.clone());
        if records.load_earlier().await && self.has_list(list) {
            self.take_records(records);
        }
    }

    fn take_records(self, loaded: Records) {
        let mut records = std::mem::take(&mut self.state.write_value().records);
        records.take(loaded);

        let (shared, sources) = records.merge(&self.operator.gateways.read());
        let api = self.operator.api;
        let (ids, site) = (self.operator.ids(), topology::behind_gateway());
        let observations = shared.observations(&ids, sources.last_booking_ms, browser_ms(api), api.now());
        let trouble = GatewayTrouble {
            unread: sources.unread(),
            has_unrecorded: topology::gateways().len() > sources.gateways.len().max(1),
            are_records_unreadable: sources.are_unreadable(),
            full: records.saying(|page| page.is_full),
            refusing: records.saying(|page| page.refuses_pages),
            with_few_nodes: shared.gateways_with_few_nodes(browser_ms(api)),
            troubled_elsewhere: shared.troubled_beside(&self.operator.status(), &ids, &site, browser_ms(api)),
            stopped: shared.stop_at_one_gateway().and_then(|stop| stop.gateway.clone()),
            ..self.operator.gateways.get().with_reach(&records.reach())
        };
        publish(self.operator.gateways, trouble);
        publish(self.operator.sources, sources);

        let mut state = self.state.write_value();
        state.records = records;
        let has_changed = state.shared != shared;
        state.shared = shared;
        drop(state);

        if has_changed {
            self.merge();
        }
        self.step(observations);
        if let (Some((alerts, watches)), Some(notifier)) = (self.alerts, &mut self.state.write_value().notifier) {
            alerts.send_about_gateways(self.operator, notifier, watches.get());
        }
    }

    pub fn take_absences(self, absences: Absences) {
        // Otherwise the client would learn of a return only with its next check, and the node would seem to be leaving.
        let is_still_absent = |id: &String| absences.nodes.iter().any(|absence| absence.node_id == *id);
        if !self.operator.absences.read_untracked().nodes.iter().all(|known| is_still_absent(&known.node_id)) {
            spawn_local(self.operator.api.perform_health_check());
        }
        publish(self.operator.absences, absences);
    }

    /// Brings this browser's incidents up to date, unless another tab does.
    fn record(self) {
        let mut state = self.state.write_value();
        let State { monitor, losses, recording, storage, .. } = &mut *state;
        losses.follow(&self.operator.gateways.read(), monitor.status(), self.operator.api.now());
        let is_recording = storage.map_or(self.visible.get(), Storage::is_recording);
        if !is_recording {
            return recording.pause(self.operator.api, storage.is_some_and(Storage::is_waiting));
        }

        let changed = recording.update(self.operator, monitor.status(), losses, storage.is_some());
        if !changed.is_empty() {
            self.operator.logbook.notify();
        }
        if let Some(storage) = storage {
            storage.save(&changed);
        }
    }

    pub fn keep_incidents(self, visible: Signal<bool>) {
        if self.state.read_value().storage.is_none() {
            self.state.write_value().storage = Some(Storage::open(self.operator.logbook, visible));
        }
    }

    pub fn annotate(self, mut incident: Incident, note: &str) {
        incident.shift(self.operator.history.read_untracked().ahead_ms.saturating_neg());
        let stored_as =
            logbook::annotate(&mut self.operator.logbook.write(), incident, note, browser_ms(self.operator.api));
        if let Some(storage) = self.state.read_value().storage {
            storage.save_note(stored_as);
        }
    }

    pub fn refresh(self) {
        self.state.write_value().schedule.refresh();
        untrack(|| self.step(Vec::new()));
    }

    fn merge(self) {
        let history = self.state.read_value().shared.with_browser(&self.operator.logbook.read());
        publish(self.operator.history, history);
    }

    fn draw_matrix(self) {
        let is_displayed = self.operator.focus.read().contains(&Focus::Reports);
        let lay_out = self.operator.running.read_value().lay_out.filter(|_| is_displayed);
        let matrix = match lay_out {
            Some(lay_out) => lay_out(self.operator, &Schedule::asked_nodes(&self.state.read_value().monitor)),
            None => OpinionMatrix::default(),
        };
        publish(self.operator.matrix, matrix);
    }

    /// Leaves nothing that would be taken for the present. The logbook is the past, and belongs to the device.
    fn clear(self) {
        let operator = self.operator;
        publish(operator.status, Status::default());
        publish(operator.history, History::default());
        publish(operator.sources, Sources::default());
        publish(operator.gateways, GatewayTrouble::default());
        gateways::go_around(&[], operator.api);
        publish(operator.absences, Absences::default());
        publish(operator.matrix, OpinionMatrix::default());
        publish(operator.round, Round::default());
        publish(operator.are_reports_overdue, false);
        operator.reports.try_update(|reports| reports.clear());
    }
}

/// Sets a signal unless it has this value already, or has been disposed with the application.
fn publish<T: PartialEq + Send + Sync + 'static>(signal: RwSignal<T>, value: T) {
    if signal.try_with_untracked(|known| *known != value) == Some(true) {
        signal.set(value);
    }
}

/// Runs a task without Leptos's warning about signals that are read outside an effect.
fn untracked<F: Future>(task: F) -> impl Future<Output = F::Output> {
    let mut task = Box::pin(task);
    std::future::poll_fn(move |context| untrack(|| task.as_mut().poll(context)))
}

fn facts(operator: Operator) -> impl Iterator<Item = Observation> {
    let cluster = operator.cluster;
    cluster.nodes().get().into_iter().enumerate().map(move |(index, node)| {
        let facts = node.with_untracked(|node| NodeFacts::new(node, cluster.maintenance_of(index)));
        Observation::Node(index, facts.throttled_at(operator.api.client().check_throttled_at(index)))
    })
}
