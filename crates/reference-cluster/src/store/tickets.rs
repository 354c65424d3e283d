//! What makes a reservation a record: the departure as it was booked, and who cancelled the seat and why.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::entry::Caller;
use super::state::{Effect, Reply, ReservationRecord, State};
use crate::clock;
use crate::wire::{self, CallOff, ExpectedTerms, ReservationStatus, Role};

/// What is recorded about a reservation besides its [`ReservationRecord`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct TicketRecord {
    /// The departure at the time of the booking. Earlier versions did not record it.
    booked: Option<Box<wire::Vehicle>>,
    cancelled_by: Option<Role>,
    called_off: Option<CallOff>,
}

impl State {
    /// Returns the reservation with the label of its seat and, if it is cancelled, who did so.
    pub(crate) fn listed_view(&self, record: &ReservationRecord) -> wire::Ticket {
        let recorded = self.tickets.get(&record.id);
        wire::Ticket {
            reservation: self.reservation_view(record),
            // The seat itself may no longer exist, but its id ends with its label.
            seat_label: record.seat_id.rsplit('-').next().map(str::to_owned),
            cancelled_by: recorded.and_then(|recorded| recorded.cancelled_by),
            called_off: recorded.and_then(|recorded| recorded.called_off.clone()),
            booked: None,
            vehicle: None,
            provider: None,
        }
    }

    /// Returns the reservation with everything that its ticket says.
    pub(crate) fn ticket_view(&self, record: &ReservationRecord) -> wire::Ticket {
        wire::Ticket {
            booked: self.tickets.get(&record.id).and_then(|recorded| recorded.booked.as_deref().cloned()),
            vehicle: self.vehicles.get(&record.vehicle_id).map(|present| present.vehicle.clone()),
            provider: self.accounts.get(&record.provider_id).map(|account| account.provider_view(true)),
            ..self.listed_view(record)
        }
    }

    /// Returns the refusal of a booking whose departure is on sale, but on other terms than the traveller has seen.
    pub(super) fn changed_terms(&self, vehicle_id: &str, expected: &ExpectedTerms) -> Option<Reply> {
        let vehicle = &self.vehicles.get(vehicle_id)?.vehicle;
        (vehicle.published && !hold(expected, vehicle)).then(|| Reply {
            status: 409,
            body: json!({
                "error": "terms_changed",
                "message": "This departure has changed since you chose it; check it and book again.",
                "vehicle": vehicle,
            }),
            effect: Effect::Nothing,
        })
    }

    /// Records the present terms as those of the new reservation `id`. Returns its ticket.
    pub(super) fn record_terms(&mut self, id: &str) -> Option<wire::Ticket> {
        let record = self.reservations.get(id)?;
        let booked = self.vehicles.get(&record.vehicle_id).map(|present| Box::new(present.vehicle.clone()));
        self.tickets.insert(id.to_owned(), TicketRecord { booked, ..TicketRecord::default() });
        Some(self.ticket_view(record))
    }

    /// Records who cancels the reservation `id`, unless it is cancelled already.
    pub(super) fn record_cancellation(&mut self, id: &str, by: &Caller) {
        let Some(record) = self.reservations.get(id) else { return };
        if record.status != ReservationStatus::Cancelled {
            // Administrators who cancel a seat of their own do so as travellers.
            let role = if by.id == record.user_id { Role::User } else { by.role };
            self.tickets.entry(id.to_owned()).or_default().cancelled_by = Some(role);
        }
    }

    /// Cancels every reserved seat of a vehicle, because its provider has called the departure off.
    pub(super) fn call_off(&mut self, vehicle_id: &str, call_off: &CallOff) {
        self.called_off.insert(vehicle_id.to_owned(), call_off.clone());
        let seats = self.vehicles.get_mut(vehicle_id).into_iter().flat_map(|record| &mut record.seats);
        for id in seats.filter_map(|seat| seat.reservation.take()) {
            if let Some(record) = self.reservations.get_mut(&id) {
                record.status = ReservationStatus::Cancelled;
            }
            let ticket = self.tickets.entry(id).or_default();
            (ticket.cancelled_by, ticket.called_off) = (Some(Role::Provider), Some(call_off.clone()));
        }
    }
}

/// Returns whether each term that the traveller has stated is that of `vehicle`.
fn hold(expected: &ExpectedTerms, vehicle: &wire::Vehicle) -> bool {
    let is_same_time = |seen: &Option<String>| match (seen, &vehicle.departure_time) {
        (Some(seen), Some(now)) => {
            seen == now || clock::epoch_ms(seen).is_some_and(|at| clock::epoch_ms(now) == Some(at))
        }
        (seen, now) => seen == now,
    };
    // A price may lose its last binary digit on its way through JSON.
    let is_same_price = |seen: &Option<f64>| match (seen, vehicle.price) {
        (Some(seen), Some(now)) => (seen - now).abs() <= now.abs() * 1e-12,
        (seen, now) => *seen == now,
    };
    let places = [
        (&expected.departure, &vehicle.departure),
        (&expected.destination, &vehicle.destination),
        (&expected.boarding_point, &vehicle.boarding_point),
    ];
    expected.price.as_ref().is_none_or(is_same_price)
        && expected.departure_time.as_ref().is_none_or(is_same_time)
        && places.iter().all(|(seen, now)| seen.as_ref().is_none_or(|seen| legible(seen) == legible(now)))
}

/// Returns a place as travellers read it. Spaces around it and marks of the writing direction are no change of terms.
fn legible(place: &Option<String>) -> String {
    let is_mark =
        |sign: char| matches!(sign, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    place.as_deref().unwrap_or_default().replace(is_mark, "").trim().to_owned()
}
