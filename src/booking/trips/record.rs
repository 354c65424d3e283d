//! What was booked and what has become of it, as opposed to what the departure is now. Pure.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::changes::since_booking;
use super::trip::{BookedSeat, Trip};
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::endpoints::fleet::{Provider, Vehicle};
use crate::api_service::endpoints::tickets::{CallOff, Ticket};
use crate::time::Moment;

/// The records of trips by the id of their vehicle.
pub type Records = BTreeMap<String, Record>;

/// The record of one [`Trip`].
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Serialize)]
#[serde(default)]
pub struct Record {
    /// The departure as it was when the first of the present seats was booked, among those whose terms have changed if there
    /// are any.
    pub booked: Option<Vehicle>,
    pub provider: Option<Provider>,
    /// The prices at which the seats were booked, by the id of the reservation. Zero stands for a departure without a price.
    pub prices: BTreeMap<String, f64>,
    /// By the id of the reservation.
    pub cancelled_by: BTreeMap<String, UserRole>,
    /// Set if the seat that was booked last was cancelled with its departure.
    pub called_off: Option<CallOff>,
    /// Who cancelled the seat that was booked last.
    pub last_cancelled_by: Option<UserRole>,
}

/// The total of a trip.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Fare {
    AsBooked(f64),
    /// Nobody has recorded the price at the time of the booking.
    Present(f64),
}

/// What a traveller has to know before anything else about a trip.
#[derive(Clone, Debug, PartialEq)]
pub enum Disruption {
    /// The company no longer sells seats, but has not cancelled the traveller's.
    Withdrawn,
    CalledOff(CallOff),
    /// Somebody else has cancelled the seats.
    CancelledBy(UserRole),
}

impl Record {
    /// Creates the record from the `tickets` of one trip.
    pub fn of(mut tickets: Vec<&Ticket>) -> Self {
        let booked_at = |ticket: &Ticket| ticket.reservation.created_at.map_or(0.0, |at| at.0);
        failover::sort::by(&mut tickets, |a, b| booked_at(a).total_cmp(&booked_at(b)));
        let held = || tickets.iter().filter(|ticket| ticket.reservation.holds());
        let has_changed = |ticket: &&&Ticket| {
            ticket
                .booked
                .as_ref()
                .zip(ticket.vehicle.as_ref())
                .is_some_and(|(booked, now)| !since_booking(booked, now).is_empty())
        };
        let first_held = held().find(has_changed).or_else(|| held().next());
        // A seat that the traveller gave up says nothing about why the others are gone.
        let last = tickets.iter().rfind(|ticket| ticket.cancelled_by != Some(UserRole::User));
        let last = last.filter(|last| {
            let is_later = |ticket: &&Ticket| booked_at(ticket) > booked_at(last);
            last.called_off.is_some() || !tickets.iter().any(is_later)
        });
        let id = |ticket: &Ticket| ticket.reservation.id.clone();
        let price = |ticket: &&Ticket| Some((id(ticket), ticket.booked.as_ref()?.price.unwrap_or_default()));
        Self {
            booked: first_held.or(tickets.last()).and_then(|ticket| ticket.booked.clone()),
            provider: tickets.iter().find_map(|ticket| ticket.provider.clone()),
            prices: tickets.iter().filter_map(price).collect(),
            cancelled_by: tickets.iter().filter_map(|ticket| Some((id(ticket), ticket.cancelled_by?))).collect(),
            called_off: last.and_then(|ticket| ticket.called_off.clone()),
            last_cancelled_by: last.and_then(|ticket| ticket.cancelled_by),
        }
    }

    /// Returns the total for the held seats or, without any, for those that others have cancelled; `None` if there is none.
    pub fn fare(&self, trip: &Trip) -> Option<Fare> {
        let is_lost = trip.held().next().is_none() && (self.called_off.is_some() || self.last_cancelled_by.is_some());
        let counts =
            |seat: &&BookedSeat| seat.reservation.holds() || (is_lost && self.canceller(seat) != Some(UserRole::User));
        let total: Option<f64> =
            trip.seats.iter().filter(counts).map(|seat| self.prices.get(&seat.reservation.id)).sum();
        match total {
            Some(total) => (total > 0.0).then_some(Fare::AsBooked(total)),
            None => trip.price().map(Fare::Present),
        }
    }

    pub fn disruption(&self, trip: &Trip, now: Moment) -> Option<Disruption> {
        if trip.held().next().is_none() {
            let cancelled = self.last_cancelled_by.map(Disruption::CancelledBy);
            return self.called_off.clone().map(Disruption::CalledOff).or(cancelled);
        }
        // Sales end with the departure anyway.
        let has_left = trip.leaves_at().is_some_and(|at| at < now);
        trip.vehicle.as_ref().is_some_and(|vehicle| !vehicle.published && !has_left).then_some(Disruption::Withdrawn)
    }

    /// Returns who has cancelled a seat, if the backend says so.
    pub fn canceller(&self, seat: &BookedSeat) -> Option<UserRole> {
        self.cancelled_by.get(&seat.reservation.id).copied()
    }

    /// Returns the departure as it was booked, for one that no longer exists.
    pub fn last_known(&self) -> Option<Vehicle> {
        self.booked.clone().map(|booked| Vehicle { published: false, ..booked })
    }
}

#[cfg(test)]
pub(super) mod tests {
    use serde_json::{Value, json};

    use super::super::trip::grouped;
    use super::*;
    use crate::api_service::decode;

    pub fn vehicle(fields: Value) -> Value {
        with(
            json!({ "id": "v", "providerId": "p", "published": true, "departureTime": "2026-12-24T19:00:00Z" }),
            fields,
        )
    }

    fn with(mut body: Value, fields: Value) -> Value {
        body.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        body
    }

    /// Returns the trip and the record of reservations with these `fields`, which were made in this order.
    fn trip(now: Value, fields: &[Value]) -> (Trip, Record) {
        let ticket = |(number, fields): (usize, &Value)| {
            let body = json!({
                "id": number, "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": number, "status": "COMMITTED",
                "createdAt": number
            });
            decode::from_value(&with(body, fields.clone())).unwrap()
        };
        let tickets: Vec<Ticket> = fields.iter().enumerate().map(ticket).collect();
        let trip = grouped(tickets.iter().map(|ticket| ticket.reservation.clone()).collect()).remove(0);
        (Trip { vehicle: decode::from_value(&vehicle(now)).ok(), ..trip }, Record::of(tickets.iter().rev().collect()))
    }

    #[test]
    fn the_total_is_that_of_the_bookings_or_else_is_called_the_present_fare() {
        let at = |price: Value| json!({ "booked": vehicle(json!({ "price": price })) });
        let fare = |fields: &[Value]| {
            let (trip, record) = trip(json!({ "price": 178 }), fields);
            record.fare(&trip)
        };
        let cancelled = with(at(json!(5)), json!({ "status": "CANCELLED" }));
        assert_eq!(fare(&[cancelled, at(json!(91)), at(json!(100))]), Some(Fare::AsBooked(191.0)));
        assert_eq!(fare(&[at(json!(91)), json!({})]), Some(Fare::Present(356.0)));
        assert_eq!(fare(&[at(Value::Null)]), None, "a seat without a price gets none later");
        let by = |role: &str| with(at(json!(91)), json!({ "status": "CANCELLED", "cancelledBy": role }));
        assert_eq!([fare(&[by("USER"), by("PROVIDER")]), fare(&[by("USER")])], [Some(Fare::AsBooked(91.0)), None]);
    }

    #[test]
    fn a_trip_is_disrupted_by_what_others_do_and_not_by_its_traveller() {
        let by = |role: &str| json!({ "status": "CANCELLED", "cancelledBy": role });
        let off = with(by("PROVIDER"), json!({ "calledOff": { "reason": "Snow" } }));
        let disruption = |published: bool, fields: &[Value], now: f64| {
            let (trip, record) = trip(json!({ "published": published }), fields);
            record.disruption(&trip, Moment(now))
        };
        let called_off = Some(Disruption::CalledOff(CallOff { reason: Some("Snow".into()) }));
        assert_eq!(disruption(false, &[off.clone(), by("USER")], 0.0), called_off);
        assert_eq!(
            disruption(true, &[by("USER"), by("PROVIDER")], 0.0),
            Some(Disruption::CancelledBy(UserRole::Provider))
        );
        assert_eq!(disruption(true, &[by("PROVIDER"), by("USER")], 0.0), None);
        assert_eq!(disruption(true, &[off, json!({})], 0.0), None, "it is on sale again, and was booked again");
        assert_eq!(disruption(false, &[json!({})], 0.0), Some(Disruption::Withdrawn));
        assert_eq!(disruption(false, &[json!({})], 2e12), None, "the sale has ended with the departure");
    }

    #[test]
    fn a_departure_that_is_moved_back_has_changed_for_a_seat_that_was_booked_meanwhile() {
        let (first, moved) = (vehicle(json!({})), vehicle(json!({ "departureTime": "2026-12-26T19:00:00Z" })));
        let (_, record) =
            trip(json!({}), &[&first, &moved].map(|booked| json!({ "booked": booked, "vehicle": first })));
        assert_eq!(record.booked.unwrap().leaves_at(), Moment::parse("2026-12-26T19:00:00Z"));
    }

    #[test]
    fn a_trip_is_as_booked_with_its_first_seat_that_is_still_held() {
        let at = |price: u32| json!({ "booked": vehicle(json!({ "price": price })) });
        let cancelled = |price| with(at(price), json!({ "status": "CANCELLED" }));
        let last_known = |fields: &[Value]| trip(json!({}), fields).1.last_known().map(|it| (it.price, it.published));

        assert_eq!(last_known(&[cancelled(1), at(2), at(3)]), Some((Some(2.0), false)));
        assert_eq!(last_known(&[cancelled(1), cancelled(2)]), Some((Some(2.0), false)));
    }
}
