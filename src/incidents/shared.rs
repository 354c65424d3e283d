//! Loads the records of the gateways, and holds the history that follows from them.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use leptos::prelude::*;
use leptos::task::spawn_local;
use monitor::{Failures, Observation, Recorded};
use status_record::{Event, History, Kind, Replica, Storage};

use super::positions_by_url;
use crate::api_service::browser::{StatusAnswer, gateway_status};
use crate::api_service::{ApiService, Timestamp};
use crate::config::topology;
use crate::hooks::use_timer;
use crate::situation::store::SituationStore;

/// How often the gateways are asked at most, which is while something is wrong.
const SHORTEST_INTERVAL: Duration = Duration::from_secs(2);
/// The answers are displayed together, so a frozen gateway delays the others by this time.
const ANSWER_WITHIN: Duration = Duration::from_secs(4);
const EARLIER_PAGE_WITHIN: Duration = Duration::from_secs(15);

/// A handle, which is `Copy`.
#[derive(Clone, Copy, Default)]
pub(crate) struct SharedRecord {
    /// `None` without a gateway that keeps a record.
    pub history: RwSignal<Option<History>>,
    pub sources: RwSignal<Sources>,
    /// Whether the earlier pages are wanted too.
    wants_all: RwSignal<bool>,
}

#[derive(Clone, Default, PartialEq)]
pub(crate) struct Sources {
    /// The first answers have arrived, or there is nobody to ask.
    pub are_asked: bool,
    /// Each gateway's origin, and where it keeps its record; `None` if it does not answer.
    pub gateways: Vec<(String, Option<Storage>)>,
    pub last_booking_ms: Option<u64>,
}

impl SharedRecord {
    /// Asks the gateways at the monitor's `interval`, until the current owner is cleaned up.
    pub fn follow(self, api: ApiService, situation: SituationStore, interval: Signal<Option<Duration>>) {
        let gateways = origins().into_iter().map(|origin| Gateway { origin, replica: None, has_record: true });
        let loader =
            Loader { record: self, api, situation, idle: StoredValue::new(Some((gateways.collect(), api.now()))) };
        Effect::new(move |_| {
            situation.refreshed.track();
            self.wants_all.track();
            loader.ask_after(Duration::ZERO);
        });

        use_timer(SHORTEST_INTERVAL, move || {
            let Some(interval) = interval.get() else { return };
            let is_open = |event: &Event| event.entry.ended.is_none() && event.entry.kind != Kind::Maintenance;
            let is_troubled = self.history.read().iter().flat_map(|history| &history.events).any(is_open);
            // Timers are not exact, and a round must not slip to the next tick.
            loader.ask_after(if is_troubled { Duration::ZERO } else { interval.saturating_sub(SHORTEST_INTERVAL / 2) });
        });
        on_cleanup(move || {
            self.history.try_set(None);
            self.sources.try_set(Sources::default());
        });
    }

    /// Has the whole record loaded while the current owner exists.
    pub fn load_all(self) {
        self.wants_all.set(true);
        on_cleanup(move || {
            self.wants_all.try_set(false);
        });
    }

    /// Returns whether a part of the history has yet to arrive.
    pub fn is_loading(self) -> bool {
        !self.sources.read().are_asked || self.history.read().as_ref().is_some_and(|history| history.complete_from > 0)
    }

    /// Returns the present on the clock of the history.
    pub fn now_ms(self, api: ApiService) -> u64 {
        let ahead_ms = self.history.read_untracked().as_ref().map_or(0, |history| history.ahead_ms);
        (api.wall_clock_ms(api.now()) as u64).saturating_add_signed(ahead_ms)
    }

    /// Returns what the gateways see of bookings, for the monitor.
    pub fn observation(self, api: ApiService) -> Observation {
        // The monitor's clock begins with the page, and that of a gateway may be a second ahead.
        let opened_ms = api.wall_clock_ms(Timestamp::ZERO) as u64 + 1_000;
        let booked_ms = self.sources.read().last_booking_ms.and_then(|at_ms| at_ms.checked_sub(opened_ms));
        Observation::Bookings { failures: self.failures(api), succeeded_at: booked_ms.map(Timestamp::from_millis) }
    }

    /// Returns what the gateways have on record as lasting, by the positions in `urls`.
    pub fn lasting(self, urls: &[Arc<str>]) -> Option<Recorded> {
        let history = self.history.read();
        let entries = history.as_ref()?.events.iter().map(|event| &event.entry);
        let of_gateways = topology::behind_gateway();
        let positions = positions_by_url(urls);
        let position = |node: &usize| positions.get(of_gateways.get(*node)?.as_str()).copied();

        let mut recorded = Recorded::default();
        for entry in entries.filter(|entry| entry.ended.is_none()) {
            let nodes: Vec<usize> = entry.nodes.iter().filter_map(position).collect();
            match (entry.kind, &nodes[..]) {
                (Kind::Down, _) => recorded.down.extend(nodes),
                (Kind::Unreachable, _) => recorded.unreachable.extend(nodes),
                (Kind::LinkCut, &[one, other]) => recorded.cut_links.extend([(one.min(other), one.max(other))]),
                _ => {}
            }
        }
        Some(recorded)
    }

    fn failures(self, api: ApiService) -> Option<Failures> {
        let history = self.history.read();
        let mut entries = history.as_ref()?.events.iter().map(|event| &event.entry);
        let open = entries.find(|entry| entry.kind == Kind::FailingBookings && entry.ended.is_none())?;
        let lasted = Duration::from_millis(self.now_ms(api).saturating_sub(open.began));
        Some(Failures { since: api.now().saturating_sub(lasted), attempts: open.failed })
    }
}

/// Returns the servers that may keep a record of the site's nodes.
fn origins() -> Vec<String> {
    if topology::behind_gateway().is_empty() {
        return Vec::new();
    }

    let listed = topology::gateways();
    if listed.is_empty() { location().origin().into_iter().collect() } else { listed }
}

struct Gateway {
    origin: String,
    replica: Option<Replica>,
    /// It has not said that it keeps none.
    has_record: bool,
}

impl Gateway {
    async fn load_latest(&mut self, api: ApiService) {
        let now_ms = || api.wall_clock_ms(api.now()) as u64;
        let asked_ms = now_ms();
        match (gateway_status(&self.origin, None, ANSWER_WITHIN).await, &mut self.replica) {
            (StatusAnswer::Page(page, clock_ms), replica) => {
                replica.get_or_insert_default().take_latest(page, clock_ms.unwrap_or(asked_ms), asked_ms..=now_ms());
            }
            (_, Some(replica)) => replica.lose(),
            (StatusAnswer::Unsupported, None) => self.has_record = false,
            (StatusAnswer::Silent, None) => {}
        }
    }

    async fn load_earlier(&mut self) {
        let Some(replica) = self.replica.as_mut().filter(|replica| !replica.is_lost()) else { return };
        while replica.page().has_earlier {
            let answer = gateway_status(&self.origin, Some(replica.page().first), EARLIER_PAGE_WITHIN).await;
            let StatusAnswer::Page(page, _) = answer else { return };
            if !replica.take_earlier(page) {
                return;
            }
        }
    }

    fn storage(&self) -> Option<Storage> {
        self.replica.as_ref().filter(|replica| !replica.is_lost()).map(|replica| replica.page().storage)
    }
}

#[derive(Clone, Copy)]
struct Loader {
    record: SharedRecord,
    api: ApiService,
    situation: SituationStore,
    /// The gateways, and when they were last asked. A round in progress has taken them.
    idle: StoredValue<Option<(Vec<Gateway>, Timestamp)>>,
}

impl Loader {
    /// Begins a round if the last one began at least this long ago, and has ended.
    fn ask_after(self, pause: Duration) {
        let now = self.api.now();
        let due = self.idle.write_value().take_if(|(_, asked)| now.since(*asked) >= pause);
        let Some((mut gateways, _)) = due else { return };
        spawn_local(async move {
            join_all(gateways.iter_mut().map(|gateway| gateway.load_latest(self.api))).await;
            gateways.retain(|gateway| gateway.has_record);
            self.publish(&gateways);

            if !self.idle.is_disposed() && untrack(|| self.record.wants_all.get() && self.record.is_loading()) {
                for gateway in &mut gateways {
                    gateway.load_earlier().await;
                }
                self.publish(&gateways);
            }
            self.idle.try_set_value(Some((gateways, now)));
        });
    }

    fn publish(self, gateways: &[Gateway]) {
        if self.idle.is_disposed() {
            return;
        }

        // What they have watched is not this cluster, or the positions in their records mean other nodes.
        let dissenting = self.situation.gateways.get_untracked().with_other_nodes;
        let agreeing = gateways.iter().filter(|gateway| !dissenting.contains(&gateway.origin));
        let keys = topology::gateway_keys();
        let reordered: Vec<_> =
            agreeing.filter_map(|gateway| Some(gateway.replica.as_ref()?.in_order_of(&keys))).collect();
        let replicas: Vec<&Replica> = reordered.iter().map(AsRef::as_ref).collect();
        let history = (!replicas.is_empty()).then(|| History::of(&replicas));
        if *self.record.history.read_untracked() != history {
            self.record.history.set(history);
        }

        let sources = Sources {
            are_asked: true,
            gateways: gateways.iter().map(|gateway| (gateway.origin.clone(), gateway.storage())).collect(),
            last_booking_ms: History::last_booking(&replicas),
        };
        if *self.record.sources.read_untracked() != sources {
            self.record.sources.set(sources);
        }
    }
}
