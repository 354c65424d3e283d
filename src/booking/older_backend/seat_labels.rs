//! The labels of reserved seats. A reservation contains only the id of its seat, and the labels cost a request for each
//! vehicle, so a page looks up only those that it displays.

use std::collections::BTreeMap;

use futures_util::future::join_all;
use leptos::prelude::*;

use crate::api_service::endpoints::reservations::Reservation;
use crate::api_service::{ApiError, ApiService};
use crate::components::unique::unique_by;

/// Maximum number of vehicles about which a page asks at once. This leaves some of the browser's six connections free for a
/// reservation.
pub const AT_A_TIME: usize = 3;

/// A handle to the known labels, by the ids of vehicle and seat. It is `Copy`.
#[derive(Clone, Copy, Default)]
pub struct SeatLabels(StoredValue<BTreeMap<String, BTreeMap<String, String>>>);

impl SeatLabels {
    /// Returns the label of the reserved seat; `None` until it has been looked up.
    pub fn of(self, reservation: &Reservation) -> Option<String> {
        self.0.try_with_value(|known| known.get(&reservation.vehicle_id)?.get(&reservation.seat_id).cloned()).flatten()
    }

    /// Returns the label of the reserved seat, or its id until the label is known.
    pub fn or_id(self, reservation: &Reservation) -> String {
        self.of(reservation).unwrap_or_else(|| reservation.seat_id.clone())
    }

    /// Requests the labels that are not known yet. A seat that no longer exists has its id as its label.
    pub async fn look_up(self, api: ApiService, reservations: Vec<&Reservation>) {
        let missing: Vec<&Reservation> = reservations.into_iter().filter(|one| self.of(one).is_none()).collect();
        let vehicles = unique_by(missing.iter().map(|one| one.vehicle_id.as_str()).collect(), |id| *id);
        for some in vehicles.chunks(AT_A_TIME) {
            let answers = join_all(some.iter().map(|vehicle| api.own_seats(vehicle))).await;
            for (vehicle, answer) in some.iter().zip(answers) {
                let seats = match answer {
                    Ok(seats) => seats.entries,
                    // The vehicle no longer exists, which will not change.
                    Err(ApiError::Refused { .. }) => Vec::new(),
                    // Requested again with the next refresh.
                    Err(_) => continue,
                };
                let ids = missing.iter().filter(|one| one.vehicle_id == *vehicle).map(|one| &one.seat_id);
                self.0.try_update_value(|known| {
                    let labels = known.entry((*vehicle).to_owned()).or_default();
                    labels.extend(ids.map(|id| (id.clone(), id.clone())));
                    labels.extend(seats.into_iter().map(|seat| (seat.id, seat.label)));
                });
            }
        }
    }
}
