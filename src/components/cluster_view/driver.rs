//! Runs the monitor in a page: passes on what the failover knows, asks the nodes for their reports, and publishes the status.

use std::sync::Arc;

use leptos::prelude::*;
use leptos::task::spawn_local;
use monitor::{Attention, Monitor, NodeFacts, Observation, Pace, Sight, Status};

use super::watch::{WATCHED, Watch, use_watch};
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::failover::{Duration, Timestamp};
use crate::components::nodes_monitor::use_pause_ms;
use crate::config::topology;
use crate::hooks::{use_timer, use_visibility};
use crate::incidents::shared::SharedRecord;
use crate::incidents::store::IncidentStore;
use crate::session::Session;
use crate::situation::opinion::{ASK_EVERY, ReportStatus};
use crate::situation::store::SituationStore;
use crate::store::cluster::ClusterStore;

/// How often a node that gives no report is asked for one while all is calm.
const ASK_AGAIN_AFTER: Duration = Duration::from_secs(30);
/// The least time between the health checks that the monitor asks for.
const CHECK_AFTER: Duration = Duration::from_millis(1_500);

/// Returns the situation for a page that others than administrators open too. For those, the monitor runs on every page.
pub(crate) fn use_monitor() -> SituationStore {
    let watch = use_watch();
    if expect_context::<Session>().role().get_untracked() != Some(UserRole::Admin) {
        watch.run(Signal::stored(false));
    }
    watch.situation
}

impl Watch {
    /// Runs the monitor until the current owner is cleaned up. A hidden page sees nothing, unless it `watches_while_hidden`.
    pub(crate) fn run(self, watches_while_hidden: Signal<bool>) {
        let visible = use_visibility();
        let pause_ms = use_pause_ms();
        let attention = Memo::new(move |_| match pause_ms.get() {
            _ if !visible.get() => Attention::Hidden,
            _ if self.situation.close_watchers.get() > 0 => Attention::Close,
            0 => Attention::Off,
            pause_ms => Attention::Every(Duration::from_millis(pause_ms.into())),
        });

        let record = expect_context::<IncidentStore>().shared;
        let role = expect_context::<Session>().role().get_untracked();
        if matches!(role, Some(UserRole::Admin | UserRole::Researcher)) {
            let interval = Signal::derive(move || self.situation.status.read().interval(attention.get()));
            // A record names nodes by their positions in the list of the site, so each list has a history of its own.
            let sources = Memo::new(|_| (topology::behind_gateway(), topology::gateway_keys(), topology::gateways()));
            Effect::new(move |_| {
                // A memo that is tracked without being read never runs.
                sources.with(|_| ());
                untrack(|| record.follow(self.api, self.situation, interval));
            });
        }

        // What is created in an effect ends when it runs again, so each list of nodes has a monitor of its own.
        Effect::new(move |before: Option<()>| {
            let nodes = self.store.nodes().with(Vec::len);
            let state = State {
                monitor: Monitor::new(nodes, self.api.now()),
                last_round: None,
                requests: vec![Request::Idle; nodes],
            };
            let driver =
                Driver { watch: self, state: StoredValue::new(state), attention, watches_while_hidden, record };
            driver.start();

            // The new monitor has to learn what the last one knew, also while the refresh is off.
            if before.is_some() && attention.get_untracked() == Attention::Off {
                untrack(|| driver.ask_all());
            }
        });
        on_cleanup(move || {
            self.situation.status.try_set(Status::default());
            self.situation.set_reports(None);
        });
    }
}

#[derive(Clone, Copy)]
struct Driver {
    watch: Watch,
    state: StoredValue<State>,
    attention: Memo<Attention>,
    watches_while_hidden: Signal<bool>,
    record: SharedRecord,
}

struct State {
    monitor: Monitor,
    last_round: Option<Timestamp>,
    requests: Vec<Request>,
}

/// The request for one node's report.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Request {
    Idle,
    InFlight,
    /// The node gave no report at this time. While all is calm, it is asked rarely.
    Unsupported(Timestamp),
}

impl Driver {
    fn start(self) {
        let Watch { store, situation, .. } = self.watch;
        Effect::new(move |_| {
            store.track();
            self.attention.track();
            let sight = self.sight();
            untrack(|| {
                self.handle(facts(store).chain([Observation::Sight(sight)]).collect());
                self.ask_if_due(Duration::ZERO);
            });
        });
        Effect::new(move |_| {
            let lasting = self.record.lasting(&untrack(|| store.urls()));
            self.handle(vec![self.record.observation(self.watch.api), Observation::Recorded(lasting)]);
        });
        Effect::watch(move || situation.refreshed.track(), move |(), _, _| self.ask_all(), false);

        let tick = move || {
            self.handle(Vec::new());
            if self.attention.get() == Attention::Close {
                // Opinions grow old even while no answer arrives.
                situation.set_reports(Some(self.watch.combine()));
            }
            // Timers are not exact, and a round must not slip to the next tick.
            self.ask_if_due(ASK_EVERY / 2);
        };
        use_timer(ASK_EVERY, tick);
    }

    fn sight(self) -> Sight {
        if self.attention.get() == Attention::Hidden && !self.watches_while_hidden.get() {
            return Sight::Paused;
        }
        if self.watch.store.overview().read().local_fault.is_some() {
            return Sight::Offline { has_network: !self.watch.situation.is_device_offline() };
        }
        Sight::Clear
    }

    fn handle(self, observations: Vec<Observation>) {
        let Watch { api, situation, .. } = self.watch;
        self.state.try_update_value(|state| {
            state.monitor.handle(observations, api.now());
            let status = state.monitor.status();
            if status.sight != Sight::Clear {
                state.last_round = None;
            }
            if *situation.status.read_untracked() != *status {
                situation.status.set(status.clone());
            }
        });
    }

    /// Returns the time between two rounds; `None` if there are to be none.
    fn interval(self) -> Option<Duration> {
        let status = self.watch.situation.status.read();
        let attention = self.attention.get();
        status.interval(attention).filter(|_| status.nodes.len() <= WATCHED || attention == Attention::Close)
    }

    fn ask_if_due(self, tolerance: Duration) {
        let Some(interval) = self.interval() else { return };
        let last_round = self.state.with_value(|state| state.last_round);
        if last_round.is_none_or(|at| self.watch.api.now().since(at) + tolerance >= interval) {
            self.ask_all();
        }
    }

    fn ask_all(self) {
        let now = self.watch.api.now();
        self.state.update_value(|state| state.last_round = Some(now));
        for node in self.watch.watched() {
            self.check_if_needed(node);
            if let Some(handle) = self.watch.store.node(node) {
                spawn_local(self.ask(node, handle.url));
            }
        }
    }

    fn check_if_needed(self, node: usize) {
        let Watch { api, store, situation, .. } = self.watch;
        let is_needed = situation.status.read_untracked().nodes.get(node).is_some_and(|node| node.needs_check);
        let checked = store.node(node).and_then(|node| node.with_untracked(|node| node.last_checked));
        if is_needed && checked.is_some_and(|at| api.now().since(at) >= CHECK_AFTER) {
            spawn_local(async move {
                // An error only means that the list was edited meanwhile.
                let _ = api.client().probe_node(node).await;
            });
        }
    }

    async fn ask(self, node: usize, url: Arc<str>) {
        let api = self.watch.api;
        let asked = api.now();
        let has_begun = self.state.try_update_value(|state| state.begin_request(node, asked));
        if has_begun != Some(true) {
            return;
        }

        // Of a large cluster, only some nodes are asked. These say nothing about the majority.
        let are_all_asked = self.watch.listed().get_untracked() <= WATCHED;
        let tell = |reply| {
            if are_all_asked {
                self.handle(vec![Observation::Asked { node, took: api.now().since(asked), reply }]);
            }
        };
        let answer = self.watch.ask_and_tell(&url, &tell).await;

        let Some(is_round_over) = self.state.try_update_value(|state| state.end_request(node, answer, asked)) else {
            return;
        };
        // In the middle of a slow round, the other reports would count as overdue.
        if is_round_over || untrack(|| self.interval()) == Some(ASK_EVERY) {
            self.watch.situation.set_reports(Some(self.watch.combine()));
        }
    }
}

impl State {
    /// Returns whether the node is to be asked now.
    fn begin_request(&mut self, node: usize, now: Timestamp) -> bool {
        let is_due = match self.requests.get(node) {
            None | Some(Request::InFlight) => false,
            Some(Request::Unsupported(at)) => {
                self.monitor.status().pace != Pace::Calm || now.since(*at) >= ASK_AGAIN_AFTER
            }
            Some(Request::Idle) => true,
        };
        if is_due {
            self.requests[node] = Request::InFlight;
        }
        is_due
    }

    /// Returns whether this was the last request in flight.
    fn end_request(&mut self, node: usize, answer: ReportStatus, asked: Timestamp) -> bool {
        self.requests[node] =
            if answer == ReportStatus::Unsupported { Request::Unsupported(asked) } else { Request::Idle };
        !self.requests.contains(&Request::InFlight)
    }
}

fn facts(store: ClusterStore) -> impl Iterator<Item = Observation> {
    store.nodes().get_untracked().into_iter().enumerate().map(move |(index, node)| {
        Observation::Node(index, node.with_untracked(|node| NodeFacts::new(node, store.maintenance_of(index))))
    })
}
