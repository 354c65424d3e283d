//! The labels of reserved seats. A reservation contains only the id of its seat, and the labels cost a request for each
//! vehicle, so a page looks up only those that it displays.

use std::collections::BTreeMap;

use futures_util::TryFutureExt;

use crate::api_service::endpoints::reservations::Reservation;
use crate::api_service::{ApiService, Call};
use crate::data::Lookup;

/// A handle to the known labels, by the ids of vehicle and seat. It is `Copy`.
#[derive(Clone, Copy, Default)]
pub struct SeatLabels(Lookup<BTreeMap<String, String>>);

impl SeatLabels {
    /// Returns the label of the reserved seat; `None` until it has been looked up.
    pub fn of(self, Reservation { vehicle_id, seat_id, .. }: &Reservation) -> Option<String> {
        let label = self.0.with(vehicle_id, |labels| labels.get(seat_id).cloned());
        label.or_else(|| self.0.is_gone(vehicle_id).then(|| seat_id.clone()))
    }

    /// Returns the label of the reserved seat, or its id until the label is known.
    pub fn or_id(self, reservation: &Reservation) -> String {
        self.of(reservation).unwrap_or_else(|| reservation.seat_id.clone())
    }

    /// Requests the labels that are not known yet. A seat that no longer exists has its id as its label.
    pub async fn look_up(self, api: ApiService, reservations: Vec<&Reservation>) {
        let missing: Vec<&Reservation> = reservations.into_iter().filter(|one| self.of(one).is_none()).collect();
        let labels_of = |vehicle: &str| -> Call<_> {
            let mut labels = self.0.with(vehicle, |known| Some(known.clone())).unwrap_or_default();
            let wanted = missing.iter().filter(|one| one.vehicle_id == vehicle);
            labels.extend(wanted.map(|one| (one.seat_id.clone(), one.seat_id.clone())));
            Box::pin(api.own_seats(vehicle).map_ok(|seats| {
                labels.extend(seats.entries.into_iter().map(|seat| (seat.id, seat.label)));
                labels
            }))
        };
        self.0.load(missing.iter().map(|one| one.vehicle_id.as_str()).collect(), labels_of).await;
    }
}
