//! The reservations and seats that the page displays: those of the open departure, or else the latest reservations.
//!
//! Where the backend counts free seats, they are requested when a count changes. Otherwise the page has to count by itself:
//! it requests all reservations, the less often the more there are, and takes everything from that one list.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use leptos::prelude::*;

use super::fleet::{CHANGES_PAUSE_MS, find};
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::offers::{Offer, are_counted};
use crate::api_service::endpoints::reservations::Reservation;
use crate::api_service::endpoints::tickets::Ticket;
use crate::api_service::{ApiError, ApiService};
use crate::components::reservations::newest_first;
use crate::components::seat_labels::SeatLabels;
use crate::components::seats::{SeatPlan, label_order};
use crate::components::show_more::Excerpt;
use crate::hooks::{Freshness, Remote, use_paced};
use crate::store::session::Session;

/// The number of latest reservations that are displayed at first. Each may cost a request for the label of its seat.
const LATEST_AT_FIRST: usize = 20;
/// The number of latest reservations that can be displayed. Older ones are found at their departures.
const LATEST_MOST: usize = 2 * LATEST_AT_FIRST;

/// The refresh interval in milliseconds for what no count reveals, such as a seat that has changed hands.
const COUNTED_PAUSE_MS: u32 = 60_000;
/// The shortest refresh interval in milliseconds of the list of all reservations.
const UNCOUNTED_PAUSE_MS: u32 = 10_000;
/// The list of all reservations is used for this many milliseconds per entry, up to [`KEPT_MOST_MS`].
const KEPT_PER_ENTRY_MS: f64 = 40.0;
const KEPT_MOST_MS: f64 = 600_000.0;

/// A reservation with the label of its seat.
#[derive(Clone, Debug, PartialEq)]
pub struct SeatBooking {
    pub reservation: Reservation,
    pub seat: String,
}

/// A handle to the reservations and seats. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Bookings {
    /// The reservations of the open departure by seat, or the latest of all departures, newest first.
    pub shown: Remote<Vec<SeatBooking>>,
    /// How many of the latest are displayed.
    pub excerpt: Excerpt,
    /// The seats of the open departure.
    pub plan: Remote<SeatPlan>,
    whole: WholeList,
}

impl Bookings {
    pub fn new(offers: Remote<Vec<Offer>>, opened: Memo<Option<String>>) -> Self {
        // `None` until the departures have arrived or failed to.
        let counted = Memo::new(move |_| match offers.request().freshness().get() {
            Freshness::Loading => None,
            _ => Some(offers.value().with(|all| all.as_deref().is_none_or(are_counted))),
        });
        let pause = move |otherwise| {
            if counted.try_get_untracked() == Some(Some(false)) { otherwise } else { COUNTED_PAUSE_MS }
        };
        let (labels, excerpt, whole) = (SeatLabels::default(), Excerpt::new(LATEST_AT_FIRST), WholeList::new());
        let shown = use_paced(
            move |_| pause(UNCOUNTED_PAUSE_MS),
            move |api| {
                let (counted, opened) = (counted.get_untracked(), opened.get_untracked());
                async move {
                    // The request is restarted when it is known.
                    let Some(counted) = counted else { return std::future::pending().await };
                    let tickets = match (counted, &opened) {
                        (true, Some(id)) => api.reservations_of_vehicle(id).await?.map(of_tickets),
                        (true, None) => api.latest_reservations(LATEST_MOST).await?.map(of_tickets),
                        (false, _) => whole.part(api, opened.as_deref()).await?.map(|part| (part, Vec::new())),
                    };
                    let Partial { value: (reservations, known), unreadable, outdated } = tickets;
                    let limit = if opened.is_some() { usize::MAX } else { excerpt.limit_untracked() };
                    let bookings = labelled(api, labels, reservations, &known, limit).await;
                    let value = if opened.is_some() { by_seat(bookings) } else { bookings };
                    Ok(Partial { value, unreadable, outdated })
                }
            },
        );
        let plan = use_paced(
            move |_| pause(CHANGES_PAUSE_MS),
            move |api| {
                let opened = opened.get_untracked();
                async move {
                    let Some(id) = opened else { return Ok(Partial::whole(SeatPlan::default())) };
                    Ok(api.own_seats(&id).await?.map(|seats| SeatPlan::new(id, seats)))
                }
            },
        );
        let bookings = Self { shown, excerpt, plan, whole };
        Effect::watch(move || (opened.get(), counted.get()), move |_, _, _| shown.restart(), false);
        Effect::watch(move || opened.get(), move |_, _, _| plan.restart(), false);
        bookings.follow_counts(offers, opened);
        bookings.follow_seats(counted);
        bookings
    }

    /// Requests what is displayed again when the counts that it depends on change.
    fn follow_counts(self, offers: Remote<Vec<Offer>>, opened: Memo<Option<String>>) {
        let counts = move || {
            let opened = opened.get();
            let counts = offers.value().with(|all| {
                let all = all.as_deref()?;
                let concerned = opened.as_ref().map_or(all, |id| find(all, id).map_or(&[], std::slice::from_ref));
                Some(concerned.iter().map(|offer| (offer.vehicle.capacity, offer.free_seats)).collect::<Vec<_>>())
            });
            (opened, counts)
        };
        Effect::watch(
            counts,
            move |(opened, counts), before, _| {
                if before.is_some_and(|before| before.0 == *opened && before.1.is_some() && before.1 != *counts) {
                    self.shown.refresh();
                    self.plan.refresh();
                }
            },
            false,
        );
    }

    /// Without counts, requests all reservations again when the seats of the open departure contradict them.
    fn follow_seats(self, counted: Memo<Option<bool>>) {
        Effect::watch(
            move || self.plan.value().get(),
            move |plan, _, _| {
                if counted.get_untracked() == Some(false) && plan.as_ref().is_some_and(|plan| self.whole.misses(plan)) {
                    self.whole.expire();
                    self.shown.refresh();
                }
            },
            false,
        );
    }

    /// Returns the number of booked seats of a departure; `None` while it is unknown.
    pub fn taken(self, offer: &Offer) -> Option<u32> {
        match offer.free_seats {
            Some(free) => Some(offer.vehicle.capacity.saturating_sub(free)),
            None => self.whole.taken(&offer.vehicle.id),
        }
    }

    pub fn refresh(self) {
        self.whole.expire();
        self.shown.refresh();
        self.plan.refresh();
    }
}

/// The ids of the booked seats, by departure.
type TakenSeats = BTreeMap<String, BTreeSet<String>>;

/// All reservations of the provider, for a backend without counts.
#[derive(Clone, Copy)]
struct WholeList {
    session: Session,
    /// The reservations, newest first.
    list: StoredValue<Option<Partial<Arc<[Reservation]>>>>,
    /// Until when `list` is used, in milliseconds since 1970.
    until_ms: StoredValue<f64>,
    taken: RwSignal<Option<TakenSeats>>,
}

impl WholeList {
    fn new() -> Self {
        Self {
            session: expect_context(),
            list: StoredValue::new(None),
            until_ms: StoredValue::new(0.0),
            taken: RwSignal::new(None),
        }
    }

    /// Returns the reservations of a departure, or the latest of all.
    async fn part(self, api: ApiService, vehicle: Option<&str>) -> Result<Partial<Vec<Reservation>>, ApiError> {
        // A clock that was put back must not keep the list for longer.
        let is_recent = (0.0..=KEPT_MOST_MS).contains(&(self.until_ms.get_value() - js_sys::Date::now()));
        let list = match self.list.get_value().filter(|list| is_recent && !list.outdated) {
            Some(list) => list,
            None => self.load(api).await?,
        };
        Ok(list.map(|all| match vehicle {
            Some(id) => all.iter().filter(|reservation| reservation.vehicle_id == id).cloned().collect(),
            None => all.iter().take(LATEST_MOST).cloned().collect(),
        }))
    }

    async fn load(self, api: ApiService) -> Result<Partial<Arc<[Reservation]>>, ApiError> {
        // Tells whether the list expires while it is on its way.
        self.until_ms.set_value(f64::INFINITY);
        let (mut reservations, list) = api.reservations().await?.split();
        let kept_ms = (reservations.len() as f64 * KEPT_PER_ENTRY_MS).min(KEPT_MOST_MS);
        // The older backend may include the reservations of other providers.
        let own = self.session.user_id().unwrap_or_default();
        reservations.retain(|reservation| reservation.provider_id == own);
        let reservations = newest_first(reservations);
        api.yield_now().await;
        self.taken.set(Some(taken_seats(&reservations)));
        let list = list.map(|()| Arc::from(reservations));
        self.list.set_value(Some(list.clone()));
        self.until_ms.update_value(|until| *until = until.min(js_sys::Date::now() + kept_ms));
        api.yield_now().await;
        Ok(list)
    }

    fn expire(self) {
        self.until_ms.try_set_value(0.0);
    }

    fn taken(self, vehicle: &str) -> Option<u32> {
        self.taken.with(|taken| Some(taken.as_ref()?.get(vehicle).map_or(0, |seats| seats.len() as u32)))
    }

    /// Returns whether a seat of `plan` was booked or freed since the list was received.
    fn misses(self, plan: &SeatPlan) -> bool {
        self.taken.with_untracked(|taken| {
            let Some(taken) = taken else { return false };
            let is_taken = |seat: &String| taken.get(&plan.vehicle_id).is_some_and(|seats| seats.contains(seat));
            plan.seats.iter().any(|seat| seat.available == is_taken(&seat.id))
        })
    }
}

/// Separates the reservations, newest first, from the labels that came with them, by the id of the reservation.
fn of_tickets(tickets: Vec<Ticket>) -> (Vec<Reservation>, Vec<(String, String)>) {
    let label = |ticket: &Ticket| Some((ticket.reservation.id.clone(), ticket.seat_label.clone()?));
    let labels = tickets.iter().filter_map(label).collect();
    (newest_first(tickets.into_iter().map(|ticket| ticket.reservation).collect()), labels)
}

/// Adds the labels of the seats. Those that are not `known` are looked up for the first `limit` reservations.
async fn labelled(
    api: ApiService,
    labels: SeatLabels,
    reservations: Vec<Reservation>,
    known: &[(String, String)],
    limit: usize,
) -> Vec<SeatBooking> {
    let known = |reservation: &Reservation| known.iter().find(|(id, _)| *id == reservation.id).map(|(_, label)| label);
    labels.look_up(api, reservations.iter().take(limit).filter(|one| known(one).is_none()).collect()).await;
    let booked = |reservation| {
        let seat = known(&reservation).cloned().unwrap_or_else(|| labels.or_id(&reservation));
        SeatBooking { reservation, seat }
    };
    reservations.into_iter().map(booked).collect()
}

/// Sorts the reservations of a departure by seat. Those that hold no seat come last.
fn by_seat(mut bookings: Vec<SeatBooking>) -> Vec<SeatBooking> {
    bookings.sort_by_cached_key(|booked| {
        (!booked.reservation.holds(), label_order(&booked.seat), booked.reservation.id.clone())
    });
    bookings
}

fn taken_seats(reservations: &[Reservation]) -> TakenSeats {
    let mut seats = TakenSeats::new();
    for held in reservations.iter().filter(|reservation| reservation.holds()) {
        seats.entry(held.vehicle_id.clone()).or_default().insert(held.seat_id.clone());
    }
    seats
}

#[cfg(test)]
mod tests {
    use super::*;

    fn booked(vehicle: &str, seat: &str, status: &str) -> SeatBooking {
        let body = serde_json::json!({
            "id": seat, "userId": "u", "providerId": "p", "vehicleId": vehicle, "seatId": seat, "status": status
        });
        SeatBooking { reservation: serde_json::from_value(body).unwrap(), seat: seat.to_owned() }
    }

    #[test]
    fn a_seat_counts_once_and_only_while_it_is_held() {
        let bookings = [
            booked("b", "1", "COMMITTED"),
            booked("a", "1", "COMMITTED"),
            booked("a", "1", "PENDING"),
            booked("a", "2", "PENDING"),
            booked("a", "3", "CANCELLED"),
            booked("c", "1", "REJECTED"),
        ];
        let taken = taken_seats(&bookings.map(|booked| booked.reservation));
        let counts: Vec<_> = taken.iter().map(|(vehicle, seats)| (vehicle.as_str(), seats.len())).collect();
        assert_eq!(counts, [("a", 2), ("b", 1)]);
    }

    #[test]
    fn the_passenger_list_is_in_the_order_of_the_seats() {
        let all = [booked("v", "10A", "COMMITTED"), booked("v", "1A", "CANCELLED"), booked("v", "2B", "PENDING")];
        let list = by_seat(all.to_vec());
        assert_eq!(list.iter().map(|booked| booked.seat.as_str()).collect::<Vec<_>>(), ["2B", "10A", "1A"]);
    }
}
