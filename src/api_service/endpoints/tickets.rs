//! The optional parts of the contract that make a reservation a record: the terms that a booking expects, the departure as
//! it was booked, and who cancelled a seat.

use serde::{Deserialize, Serialize};

use super::auth::UserRole;
use super::fleet::{Provider, Vehicle};
use super::listed::Listed;
use super::reservations::{RESERVATIONS, Reservation, ReservationStatus, path_of_user};
use super::wire::{WireTime, path_part};
use crate::api_service::calls::{expect_json, send};
use crate::api_service::{ApiError, ApiService, Call, decode, lenient};
use crate::time::Moment;

/// A reservation with its optional fields. One that cannot be parsed counts as missing.
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(from = "TicketBody")]
pub(crate) struct Ticket {
    pub reservation: Reservation,
    pub seat_label: Option<String>,
    pub cancelled_by: Option<UserRole>,
    pub called_off: Option<CallOff>,
    /// The departure as it was when the seat was booked.
    pub booked: Option<Vehicle>,
    /// The departure as it is now.
    pub vehicle: Option<Vehicle>,
    pub provider: Option<Provider>,
}

/// Says that a departure does not take place.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub(crate) struct CallOff {
    /// The provider's words for the passengers.
    pub reason: Option<String>,
}

/// Repeats the fields of [`Reservation`], because serde reads a flattened struct strictly, and without the path of an
/// error.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct TicketBody {
    id: String,
    user_id: String,
    provider_id: String,
    vehicle_id: String,
    seat_id: String,
    status: ReservationStatus,
    #[serde(default, deserialize_with = "lenient::or_none")]
    created_at: Option<Moment>,
    passenger_name: Option<String>,
    passenger_phone: Option<String>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    seat_label: Option<String>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    cancelled_by: Option<UserRole>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    called_off: Option<CallOff>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    booked: Option<Vehicle>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    vehicle: Option<Vehicle>,
    #[serde(default, deserialize_with = "lenient::or_none")]
    provider: Option<Provider>,
}

impl From<TicketBody> for Ticket {
    fn from(body: TicketBody) -> Self {
        Self {
            reservation: Reservation {
                id: body.id,
                user_id: body.user_id,
                provider_id: body.provider_id,
                vehicle_id: body.vehicle_id,
                seat_id: body.seat_id,
                status: body.status,
                created_at: body.created_at,
                passenger_name: body.passenger_name,
                passenger_phone: body.passenger_phone,
            },
            seat_label: body.seat_label,
            cancelled_by: body.cancelled_by,
            called_off: body.called_off,
            booked: body.booked,
            vehicle: body.vehicle,
            provider: body.provider,
        }
    }
}

/// What a traveller agrees to by booking a seat.
#[derive(Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Terms<'a> {
    price: Option<f64>,
    departure_time: Option<&'a WireTime>,
    departure: Option<&'a str>,
    destination: Option<&'a str>,
    boarding_point: Option<&'a str>,
}

impl Vehicle {
    pub(crate) fn terms(&self) -> Terms<'_> {
        Terms {
            price: self.price,
            departure_time: self.departure_time.as_ref(),
            departure: self.departure.as_deref(),
            destination: self.destination.as_deref(),
            boarding_point: self.boarding_point.as_deref(),
        }
    }
}

impl Provider {
    /// Returns the name of the company, or else that of its contact.
    pub(crate) fn display_name(&self) -> Option<&str> {
        let name = self.company_name.as_deref().or(self.name.as_deref())?;
        if name.trim().is_empty() { None } else { Some(name) }
    }
}

impl ApiService {
    /// Returns the reservations of a user with their optional fields, and the log index of that list if the node
    /// reports it.
    pub(crate) async fn tickets_of(self, user_id: &str) -> Result<(Listed<Ticket>, Option<u64>), ApiError> {
        let request = self.client().get(&path_of_user(user_id));
        let response = send(expect_json(request)).await?;

        let tickets = self.decode_list(&response, decode::from_value).await?;
        Ok((tickets, response.log_index))
    }

    /// Returns those of the [`ApiService::reservations`] that are for one vehicle, also if the backend ignores the query.
    pub(crate) fn reservations_of_vehicle(self, vehicle_id: &str) -> Call<Listed<Ticket>> {
        let path = format!("{RESERVATIONS}?vehicleId={}", path_part(vehicle_id));
        let id = vehicle_id.to_owned();
        Box::pin(async move {
            let mut listed: Listed<Ticket> = self.fetch_json_list(self.client().get(&path)).await?;
            listed.entries.retain(|ticket| ticket.reservation.vehicle_id == id);
            Ok(listed)
        })
    }

    /// Returns the `limit` newest of the [`ApiService::reservations`], newest first, also if the backend ignores the query.
    pub(crate) fn latest_reservations(self, limit: usize) -> Call<Listed<Ticket>> {
        let path = format!("{RESERVATIONS}?limit={limit}");
        Box::pin(async move {
            let mut listed: Listed<Ticket> = self.fetch_json_list(self.client().get(&path)).await?;
            failover::sort::by(&mut listed.entries, |a, b| a.reservation.newer_first(&b.reservation));
            listed.entries.truncate(limit);
            Ok(listed)
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::api_service::scripted::{Stage, healthy_with, json_with};

    #[test]
    fn a_ticket_is_read_like_a_reservation_and_an_unreadable_extra_does_not_lose_it() {
        let body = json!({
            "id": 1, "userId": 9, "providerId": 3, "vehicleId": 12, "seatId": 501, "status": "CONFIRMED",
            "createdAt": [2026, 5, 1], "passengerName": "Ana", "passengerPhone": 5_550_100, "seatLabel": 7,
            "vehicle": "Bus 12", "cancelledBy": "ROBOT", "booked": { "id": 12, "providerId": 3, "price": "20.50" }
        });
        let ticket: Ticket = decode::from_value(&body).unwrap();
        assert_eq!(Ok(ticket.reservation), decode::from_value(&body));
        assert_eq!((ticket.seat_label.as_deref(), ticket.vehicle, ticket.cancelled_by), (Some("7"), None, None));
        assert_eq!(ticket.booked.and_then(|booked| booked.price), Some(20.5));
    }

    /// Starts a node that ignores the query, and lists reservations with this id, vehicle and day in May.
    fn listing(reservations: &[(&str, &str, u32)]) -> Stage {
        let reservation = |(id, vehicle, day): &(&str, &str, u32)| {
            json!({ "id": id, "userId": "u", "providerId": "p", "vehicleId": vehicle, "seatId": "s",
                "status": "COMMITTED", "createdAt": [2026, 5, day] })
        };
        let list: serde_json::Value = reservations.iter().map(reservation).collect();
        Stage::of([healthy_with(json_with(200, &list.to_string(), "X-Raft-Index", 41))])
    }

    fn ids(listed: Listed<Ticket>) -> Vec<String> {
        listed.entries.into_iter().map(|ticket| ticket.reservation.id).collect()
    }

    #[test]
    fn the_reservations_of_a_vehicle_are_picked_out_if_the_node_sends_all() {
        let mut stage = listing(&[("a", "v", 1), ("b", "w", 1), ("c", "v", 1)]);
        assert_eq!(ids(stage.run(stage.api.reservations_of_vehicle("v")).unwrap()), ["a", "c"]);
    }

    #[test]
    fn the_latest_reservations_are_sorted_and_cut_if_the_node_sends_all() {
        let mut stage = listing(&[("d", "v", 1), ("a", "v", 3), ("b", "v", 2), ("c", "v", 2)]);

        assert_eq!(ids(stage.run(stage.api.latest_reservations(3)).unwrap()), ["a", "c", "b"]);
        assert_eq!(stage.take_calls(), ["GET /reservations/?limit=3"]);
    }

    #[test]
    fn the_tickets_of_a_user_come_with_the_index_of_the_log() {
        let mut stage = listing(&[("a", "v", 1)]);

        let (tickets, index) = stage.run(stage.api.tickets_of("u")).unwrap();
        assert_eq!((ids(tickets), index), (vec!["a".to_owned()], Some(41)));
        assert_eq!(stage.take_calls(), ["GET /reservations/byUser/u"]);
    }

    #[test]
    fn the_terms_of_a_booking_are_what_the_traveller_was_shown() {
        let terms = json!({ "price": 20.5, "departureTime": "2026-05-04T08:00Z", "departure": "Lyon",
            "destination": "Nice", "boardingPoint": "Gate 4" });
        let mut vehicle = terms.clone();
        for (name, value) in [("id", "v"), ("providerId", "p"), ("arrivalTime", "2026-05-04T12:00Z")] {
            vehicle[name] = value.into();
        }

        let vehicle: Vehicle = decode::from_value(&vehicle).unwrap();
        assert_eq!(json!(vehicle.terms()), terms);
        assert_eq!(vehicle.arrives_at(), Moment::parse("2026-05-04T12:00Z"));
    }

    #[test]
    fn a_provider_is_named_by_its_company_before_its_contact() {
        for (company, name, expected) in
            [(Some("Cars"), Some("Ana"), Some("Cars")), (None, Some("Ana"), Some("Ana")), (None, Some(" "), None)]
        {
            let provider: Provider =
                decode::from_value(&json!({ "id": "p", "companyName": company, "name": name })).unwrap();
            assert_eq!(provider.display_name(), expected);
        }
    }
}
