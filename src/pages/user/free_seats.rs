//! The numbers of free seats in the list of departures. They are requested only for departures that are in view.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use leptos::html::Li;
use leptos::prelude::*;
use leptos_use_intersection_observer::use_intersection_observer;
use web_sys::IntersectionObserverEntry;

use crate::api_service::ApiService;
use crate::components::seat_labels::AT_A_TIME;
use crate::components::seats::SeatPlan;
use crate::hooks::{Polling, Remote, use_polling};

/// The refresh interval in milliseconds.
const PAUSE_MS: u32 = 30_000;
/// How long a departure has to stay in view before its seats are requested. Nothing is requested for the departures that a
/// user scrolls past.
const LOOKED_AT: Duration = Duration::from_millis(150);

/// A handle to the numbers of free seats. It is `Copy`.
#[derive(Clone, Copy)]
pub struct FreeSeats {
    known: RwSignal<BTreeMap<String, usize>>,
    in_view: StoredValue<BTreeSet<String>>,
    /// The departures whose numbers determine the order of the list.
    for_order: StoredValue<Vec<String>>,
    polling: Polling,
    plan: Remote<SeatPlan>,
}

impl FreeSeats {
    /// Creates the handle. `plan` is the seat plan of the selected departure.
    pub fn new(plan: Remote<SeatPlan>) -> Self {
        let api = expect_context::<ApiService>();
        let known = RwSignal::new(BTreeMap::new());
        let (in_view, for_order) = (StoredValue::new(BTreeSet::new()), StoredValue::new(Vec::<String>::new()));
        let polling = use_polling(PAUSE_MS, move || async move {
            let mut ids = in_view.try_get_value().unwrap_or_default();
            ids.extend(for_order.try_get_value().unwrap_or_default());
            let ids: Vec<String> = ids.into_iter().collect();
            for some in ids.chunks(AT_A_TIME) {
                let counts = some.iter().map(async |id| Some((id.clone(), api.free_seats(id).await.ok()?)));
                let counts: Vec<_> = join_all(counts).await.into_iter().flatten().collect();
                known.try_update(|known| known.extend(counts));
            }
        });
        Self { known, in_view, for_order, polling, plan }
    }

    /// Returns the number of free seats of a vehicle. For the selected one it is taken from the seat plan, which is more
    /// recent.
    pub fn of(self, vehicle_id: &str) -> Option<usize> {
        let is_complete = self.plan.request().unreadable().with(Vec::is_empty);
        let planned = self.plan.value().with(|plan| {
            let plan = plan.as_ref().filter(|plan| is_complete && plan.vehicle_id == vehicle_id)?;
            Some(plan.seats.iter().filter(|seat| seat.available).count())
        });
        planned.or_else(|| self.known.with(|known| known.get(vehicle_id).copied()))
    }

    pub fn refresh(self) {
        self.polling.poll_now();
    }

    /// Requests the free seats of these departures too, because the list is sorted by them.
    pub fn order_by(self, ids: Vec<String>) {
        if self.for_order.with_value(|known| *known != ids) {
            self.for_order.set_value(ids);
            self.refresh();
        }
    }

    /// Requests the free seats of a departure while its row is in view.
    pub fn follow(self, row: NodeRef<Li>, vehicle_id: String) {
        let is_seen = RwSignal::new(false);
        use_intersection_observer(row, move |entries, _| {
            if let Some(entry) = entries.last() {
                is_seen.set(IntersectionObserverEntry::is_intersecting(entry));
            }
        });
        let id = vehicle_id.clone();
        let leave = move || {
            self.in_view.try_update_value(|in_view| in_view.remove(&vehicle_id));
        };
        on_cleanup(leave.clone());
        Effect::new(move |_| {
            if !is_seen.get() {
                return leave();
            }
            let id = id.clone();
            let look = move || {
                let is_new = || self.in_view.try_update_value(|in_view| in_view.insert(id)) == Some(true);
                if is_seen.try_get_untracked() == Some(true) && is_new() {
                    self.refresh();
                }
            };
            // Without timers, the number is missing.
            let _ = set_timeout_with_handle(look, LOOKED_AT);
        });
    }
}
