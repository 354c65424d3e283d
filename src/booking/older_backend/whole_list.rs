//! The list of all reservations, which takes the place of counts and filters in front of a backend that has none.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use leptos::prelude::*;

use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::reservations::Reservation;
use crate::api_service::{ApiError, ApiService};
use crate::booking::reservations::newest_first;
use crate::booking::seats::SeatPlan;
use crate::session::Session;

/// The list of all reservations is used for this many milliseconds per entry, up to [`KEPT_MOST_MS`].
const KEPT_PER_ENTRY_MS: f64 = 40.0;
const KEPT_MOST_MS: f64 = 600_000.0;

/// The ids of the booked seats, by departure.
type TakenSeats = BTreeMap<String, BTreeSet<String>>;

/// All reservations of the provider, for a backend without counts.
#[derive(Clone, Copy)]
pub struct WholeList {
    session: Session,
    /// The reservations, newest first.
    list: StoredValue<Option<Partial<Arc<[Reservation]>>>>,
    /// Until when `list` is used, in milliseconds since 1970.
    until_ms: StoredValue<f64>,
    taken: RwSignal<Option<TakenSeats>>,
}

impl WholeList {
    pub fn new() -> Self {
        let (list, until_ms, taken) = Default::default();
        Self { session: expect_context(), list, until_ms, taken }
    }

    /// Returns the reservations of a departure, or else the `latest` of all.
    pub async fn part(
        self,
        api: ApiService,
        vehicle: Option<&str>,
        latest: usize,
    ) -> Result<Partial<Vec<Reservation>>, ApiError> {
        // A clock that was put back must not keep the list for longer.
        let is_recent = (0.0..=KEPT_MOST_MS).contains(&(self.until_ms.get_value() - js_sys::Date::now()));
        let list = match self.list.get_value().filter(|list| is_recent && !list.outdated) {
            Some(list) => list,
            None => self.load(api).await?,
        };
        Ok(list.map(|all| match vehicle {
            Some(id) => all.iter().filter(|reservation| reservation.vehicle_id == id).cloned().collect(),
            None => all.iter().take(latest).cloned().collect(),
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

    pub fn expire(self) {
        self.until_ms.try_set_value(0.0);
    }

    pub fn taken(self, vehicle: &str) -> Option<u32> {
        self.taken.with(|taken| Some(taken.as_ref()?.get(vehicle).map_or(0, |seats| seats.len() as u32)))
    }

    /// Returns whether a seat of `plan` was booked or freed since the list was received.
    pub fn misses(self, plan: &SeatPlan) -> bool {
        self.taken.with_untracked(|taken| {
            let Some(taken) = taken else { return false };
            let is_taken = |seat: &String| taken.get(&plan.vehicle_id).is_some_and(|seats| seats.contains(seat));
            plan.seats.iter().any(|seat| seat.available == is_taken(&seat.id))
        })
    }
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

    fn booked(vehicle: &str, seat: &str, status: &str) -> Reservation {
        let body = serde_json::json!({
            "id": seat, "userId": "u", "providerId": "p", "vehicleId": vehicle, "seatId": seat, "status": status
        });
        serde_json::from_value(body).unwrap()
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
        let taken = taken_seats(&bookings);
        let counts: Vec<_> = taken.iter().map(|(vehicle, seats)| (vehicle.as_str(), seats.len())).collect();
        assert_eq!(counts, [("a", 2), ("b", 1)]);
    }
}
