//! The numbers of free seats in the list of departures. Where the list does not contain them, each costs a request, which is
//! made only for a departure that is in view.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use leptos::html::Li;
use leptos::prelude::*;
use leptos_use_intersection_observer::use_intersection_observer;
use web_sys::IntersectionObserverEntry;

use super::use_seat_counts;
use crate::api_service::endpoints::offers::Offer;
use crate::api_service::{ApiService, Call, Timestamp};
use crate::booking::seats::SeatPlan;
use crate::data::{Lookup, Remote};
use crate::hooks::{Polling, use_polling};

/// The refresh interval in milliseconds.
const PAUSE_MS: u32 = 30_000;
/// For how long a requested number is not requested again, when another row comes into view.
const FRESH_FOR: Duration = Duration::from_secs(15);
/// How long a departure has to stay in view before its seats are requested. Nothing is requested for the departures that a
/// user scrolls past.
const LOOKED_AT: Duration = Duration::from_millis(150);
/// Maximum number of departures whose seats are requested in order to sort by them.
pub const SORTED_AT_MOST: usize = 20;

/// The departures whose seats are wanted, by the ids of their vehicles.
#[derive(Default)]
struct Wanted {
    in_view: BTreeSet<String>,
    /// Those whose numbers determine the order of the list. They are requested once.
    for_order: Vec<String>,
    asked_at: BTreeMap<String, Timestamp>,
}

impl Wanted {
    /// Returns the departures to ask about at `now`.
    fn due(&self, now: Timestamp) -> Vec<String> {
        let is_old = |id: &&String| self.asked_at.get(*id).is_none_or(|at| now.since(*at) >= FRESH_FOR);
        let is_new = |id: &&String| !self.asked_at.contains_key(*id) && !self.in_view.contains(*id);
        self.in_view.iter().filter(is_old).chain(self.for_order.iter().filter(is_new)).cloned().collect()
    }
}

/// A handle to the numbers of free seats. It is `Copy`.
#[derive(Clone, Copy)]
pub struct FreeSeats {
    /// The numbers in the list of departures.
    listed: Memo<BTreeMap<String, usize>>,
    requested: Lookup<usize>,
    /// Whether a list has arrived that has no numbers.
    needs_requests: Memo<bool>,
    wanted: StoredValue<Wanted>,
    polling: Polling,
    plan: Remote<SeatPlan>,
}

impl FreeSeats {
    /// Creates the handle. `plan` is the seat plan of the selected departure.
    pub fn new(offers: Remote<Vec<Offer>>, plan: Remote<SeatPlan>) -> Self {
        let api = expect_context::<ApiService>();
        let listed = Memo::new(move |_| {
            let count = |offer: &Offer| Some((offer.vehicle.id.clone(), offer.free_seats? as usize));
            offers.value().with(|all| all.iter().flatten().filter_map(count).collect())
        });
        let has_counts = use_seat_counts(offers.request());
        let needs_requests = Memo::new(move |_| has_counts.get() == Some(false));
        let (requested, wanted) = (Lookup::default(), StoredValue::new(Wanted::default()));
        let count = move |id: &str| -> Call<usize> {
            let id = id.to_owned();
            Box::pin(async move {
                let count = api.free_seats(&id).await?;
                wanted.try_update_value(|wanted| wanted.asked_at.insert(id, api.now()));
                Ok(count)
            })
        };
        let pause_ms = Memo::new(move |_| if needs_requests.get() { PAUSE_MS } else { 0 });
        let polling = use_polling(pause_ms, move || async move {
            let is_needed = needs_requests.try_get_untracked() == Some(true);
            let due = wanted.try_with_value(|wanted| wanted.due(api.now())).filter(|_| is_needed);
            requested.load(due.iter().flatten().map(String::as_str).collect(), count).await;
        });
        Self { listed, requested, needs_requests, wanted, polling, plan }
    }

    /// Returns the number of free seats of a vehicle. For the selected one it is taken from the seat plan, which is more
    /// recent.
    pub fn of(self, vehicle_id: &str) -> Option<usize> {
        let is_complete = self.plan.request().unreadable().with(Vec::is_empty);
        let planned = self.plan.value().with(|plan| {
            let plan = plan.as_ref().filter(|plan| is_complete && plan.vehicle_id == vehicle_id)?;
            Some(plan.seats.iter().filter(|seat| seat.available).count())
        });
        self.requested.track();
        planned
            .or_else(|| self.listed.with(|listed| listed.get(vehicle_id).copied()))
            .or_else(|| self.requested.with(vehicle_id, |count| Some(*count)))
    }

    /// Returns whether only some of `count` departures can be sorted by their free seats.
    pub fn sorts_only_some_of(self, count: usize) -> bool {
        self.needs_requests.get() && count > SORTED_AT_MOST
    }

    /// Requests the numbers in view again, however recent they are.
    pub fn refresh(self) {
        self.wanted.update_value(|Wanted { in_view, asked_at, .. }| asked_at.retain(|id, _| !in_view.contains(id)));
        self.polling.poll_now();
    }

    /// Requests the free seats of the first of these departures too, because the list is sorted by them.
    pub fn order_by(self, mut ids: Vec<String>) {
        ids.truncate(SORTED_AT_MOST);
        if self.wanted.with_value(|wanted| wanted.for_order != ids) {
            self.wanted.update_value(|wanted| wanted.for_order = ids);
            self.polling.poll_now();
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
            self.wanted.try_update_value(|wanted| wanted.in_view.remove(&vehicle_id));
        };
        on_cleanup(leave.clone());
        Effect::new(move |_| {
            if !is_seen.get() {
                return leave();
            }
            let id = id.clone();
            let look = move || {
                let is_new = || self.wanted.try_update_value(|wanted| wanted.in_view.insert(id)) == Some(true);
                if is_seen.try_get_untracked() == Some(true) && is_new() {
                    self.polling.poll_now();
                }
            };
            // Without timers, the number is missing.
            let _ = set_timeout_with_handle(look, LOOKED_AT);
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_row_in_view_is_asked_about_when_its_number_is_old_and_another_one_only_once() {
        let ids = |ids: &[&str]| ids.iter().map(|id| (*id).to_owned()).collect::<Vec<_>>();
        let wanted = Wanted {
            in_view: ids(&["seen", "new"]).into_iter().collect(),
            for_order: ids(&["new", "sorted", "unsorted"]),
            asked_at: ids(&["seen", "sorted"]).into_iter().map(|id| (id, Timestamp::ZERO)).collect(),
        };
        assert_eq!(wanted.due(Timestamp::from_millis(1_000)), ["new", "unsorted"]);
        assert_eq!(wanted.due(Timestamp::from_millis(30_000)), ["new", "seen", "unsorted"]);
    }
}
