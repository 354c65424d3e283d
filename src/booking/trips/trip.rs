//! Groups the reservations of a traveller by departure. Pure.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::reservations::Reservation;
use crate::booking::seats::{label_order, vehicle_name};
use crate::components::unique::unique_by;
use crate::time::Moment;

/// How long after its departure a trip is still a ticket, in milliseconds: buses are late, and tickets are checked on board.
const UNDER_WAY_MS: f64 = 6.0 * 3_600_000.0;

/// A reservation with the label of its seat.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub struct BookedSeat {
    pub reservation: Reservation,
    /// The id of the seat until its label is known.
    pub label: String,
}

/// The seats of one traveller on one departure.
#[derive(Clone, Debug, Deserialize, PartialEq, Serialize)]
pub struct Trip {
    pub vehicle_id: String,
    /// The departure as it is now, or as it was booked if it no longer exists; `None` if neither is known.
    pub vehicle: Option<Vehicle>,
    /// In the order of their labels, once these are known. Never empty.
    pub seats: Vec<BookedSeat>,
    /// Whether the labels of all seats are known.
    pub has_labels: bool,
}

impl Trip {
    /// Names and sorts the seats, if `label` knows all of them.
    pub fn set_labels(&mut self, label: impl Fn(&Reservation) -> Option<String>) {
        let labels: Option<Vec<String>> = self.seats.iter().map(|seat| label(&seat.reservation)).collect();
        let Some(labels) = labels else { return };
        self.seats.iter_mut().zip(labels).for_each(|(seat, label)| seat.label = label);
        // A seat that was cancelled and booked again is listed twice, and the present reservation comes first.
        failover::sort::by_key(&mut self.seats, |seat| {
            let is_gone = !seat.reservation.holds();
            (is_gone, label_order(&seat.label), seat.reservation.id.clone())
        });
        self.has_labels = true;
    }

    /// Returns the route, or the id of a vehicle that is not known.
    pub fn name(&self) -> String {
        self.vehicle.as_ref().map_or_else(|| self.vehicle_id.clone(), vehicle_name)
    }

    /// Returns the short reference that the provider has too.
    pub fn reference(&self) -> String {
        self.seats.first().map(|seat| reference(&seat.reservation)).unwrap_or_default()
    }

    /// Returns the moment of departure; `None` if it is unknown or free text.
    pub fn leaves_at(&self) -> Option<Moment> {
        self.vehicle.as_ref()?.leaves_at()
    }

    /// Returns the seats that are booked or may come to be.
    pub fn held(&self) -> impl Iterator<Item = &BookedSeat> {
        self.seats.iter().filter(|seat| seat.reservation.holds())
    }

    /// Returns the price of the held seats at the present fare; `None` if it is unknown.
    pub fn price(&self) -> Option<f64> {
        let price = self.vehicle.as_ref()?.price?;
        Some(price * self.held().count() as f64).filter(|price| *price > 0.0)
    }

    /// Returns whether the vehicle has arrived, and has left at least six hours ago.
    pub fn is_over(&self, now: Moment) -> bool {
        let is_under_way = self.vehicle.as_ref().and_then(Vehicle::arrives_at).is_some_and(|at| at >= now);
        !is_under_way && self.leaves_at().is_some_and(|at| at.0 + UNDER_WAY_MS < now.0)
    }

    /// Returns when the last seat was booked.
    fn booked_at(&self) -> f64 {
        self.seats.iter().filter_map(|seat| seat.reservation.created_at).map(|at| at.0).fold(0.0, f64::max)
    }
}

/// Groups reservations, of which a node may send duplicates, by departure. Vehicles and labels are not known yet.
pub fn grouped(reservations: Vec<Reservation>) -> Vec<Trip> {
    let mut by_vehicle = BTreeMap::<String, Vec<BookedSeat>>::new();
    for reservation in reservations {
        let label = reservation.seat_id.clone();
        by_vehicle.entry(reservation.vehicle_id.clone()).or_default().push(BookedSeat { reservation, label });
    }
    let trip = |(vehicle_id, seats)| {
        let seats = unique_by(seats, |seat: &BookedSeat| seat.reservation.id.clone());
        Trip { vehicle_id, vehicle: None, seats, has_labels: false }
    };
    by_vehicle.into_iter().map(trip).collect()
}

/// Divides trips into those to come, the next one first, and earlier ones, the last one first. An earlier trip without a
/// seat did not take place.
pub fn divided(trips: &[Trip], now: Moment) -> (Vec<&Trip>, Vec<&Trip>) {
    let (mut earlier, mut next): (Vec<&Trip>, Vec<&Trip>) = trips.iter().partition(|trip| trip.is_over(now));
    earlier.retain(|trip| trip.held().next().is_some());
    let at = |trip: &Trip| trip.leaves_at().map_or(i64::MAX, |at| at.0 as i64);
    // Cancelled trips come last, after those without a time.
    failover::sort::by_key(&mut next, |trip| (trip.held().next().is_none(), at(trip)));
    failover::sort::by_key(&mut earlier, |trip| Reverse(at(trip)));
    (next, earlier)
}

/// The number of trips beside the departures.
const IN_SIGHT: usize = 3;

/// Returns which of the trips to come are displayed beside the departures: the next ones, and the one that was booked
/// last.
pub fn in_sight<'a>(next: &[&'a Trip]) -> Vec<&'a Trip> {
    let last = next.iter().max_by(|a, b| a.booked_at().total_cmp(&b.booked_at())).map(|trip| &trip.vehicle_id);
    let shown = next.iter().enumerate().filter(|(place, trip)| *place < IN_SIGHT || Some(&trip.vehicle_id) == last);
    shown.map(|(_, trip)| *trip).collect()
}

/// Returns the reference of a traveller's seats on a departure, such as `K7QF2M`. Travellers and providers derive the
/// same one from the ids that both receive.
pub fn reference(reservation: &Reservation) -> String {
    /// Letters and digits that cannot be confused on paper or on the phone.
    const SIGNS: [char; 32] = [
        '2', '3', '4', '5', '6', '7', '8', '9', 'A', 'B', 'C', 'D', 'E', 'F', 'G', 'H', 'J', 'K', 'L', 'M', 'N', 'P',
        'Q', 'R', 'S', 'T', 'U', 'V', 'W', 'X', 'Y', 'Z',
    ];
    let hash = fingerprint(reservation.user_id.bytes().chain([0]).chain(reservation.vehicle_id.bytes()));
    (0..6).map(|place| SIGNS[(hash >> (34 + 5 * place)) as usize % SIGNS.len()]).collect()
}

/// Returns a hash that is the same in every version: FNV-1a, followed by the last step of MurmurHash3, which spreads the
/// differences over all bits.
pub(super) fn fingerprint(bytes: impl Iterator<Item = u8>) -> u64 {
    let hash = bytes
        .fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3));
    (hash ^ (hash >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api_service::endpoints::reservations::ReservationStatus;
    use crate::api_service::endpoints::wire::WireTime;

    fn reservation(id: &str, vehicle: &str, seat: &str, status: &str) -> Reservation {
        let body = serde_json::json!({
            "id": id, "userId": "u", "providerId": "p", "vehicleId": vehicle, "seatId": seat, "status": status
        });
        serde_json::from_value(body).unwrap()
    }

    fn vehicle(id: &str, leaves: Option<&str>) -> Vehicle {
        let body = serde_json::json!({ "id": id, "providerId": "p", "price": 22.0 });
        let vehicle: Vehicle = serde_json::from_value(body).unwrap();
        Vehicle { departure_time: leaves.map(|at| WireTime::Text(at.to_owned())), ..vehicle }
    }

    fn trips(reservations: Vec<Reservation>) -> Vec<Trip> {
        let leaves = |id: &str| match id {
            "old" => Some("2026-01-01T08:00Z"),
            "older" => Some("2025-01-01T08:00Z"),
            "soon" => Some("2026-12-24T19:00Z"),
            "later" => Some("2026-12-30T19:00Z"),
            _ => None,
        };
        let vehicle = |id: &str| (id != "unknown").then(|| vehicle(id, leaves(id)));
        let mut trips = grouped(reservations);
        for trip in &mut trips {
            trip.vehicle = vehicle(&trip.vehicle_id);
            trip.set_labels(|reservation| reservation.seat_id.strip_prefix("s-").map(str::to_owned));
        }
        trips
    }

    fn names<'a>(trips: &[&'a Trip]) -> Vec<&'a str> {
        trips.iter().map(|trip| trip.vehicle_id.as_str()).collect()
    }

    const NOW: Moment = Moment(1_797_000_000_000.0);

    #[test]
    fn the_seats_of_a_departure_are_one_trip_with_one_price_and_one_reference() {
        let all = trips(vec![
            reservation("1", "soon", "s-10A", "COMMITTED"),
            reservation("2", "soon", "s-2A", "PENDING"),
            reservation("3", "soon", "s-1A", "CANCELLED"),
            reservation("2", "soon", "s-2A", "PENDING"),
        ]);
        let [trip] = &all[..] else { panic!("{all:?}") };
        assert_eq!(trip.seats.iter().map(|seat| seat.label.as_str()).collect::<Vec<_>>(), ["2A", "10A", "1A"]);
        assert_eq!((trip.held().count(), trip.price()), (2, Some(44.0)));
        assert!(trip.seats.iter().all(|seat| reference(&seat.reservation) == trip.reference()));
    }

    #[test]
    fn the_next_trip_is_first_and_what_has_left_is_apart() {
        let vehicles = ["later", "old", "unknown", "soon", "older", "someday"];
        let mut all: Vec<Reservation> = vehicles.map(|id| reservation(id, id, "s-1A", "COMMITTED")).to_vec();
        let listed = trips(all.clone());
        let (next, earlier) = divided(&listed, NOW);
        assert_eq!(
            (names(&next), names(&earlier)),
            (vec!["soon", "later", "someday", "unknown"], vec!["old", "older"])
        );
        all[3].status = ReservationStatus::Cancelled;
        let listed = trips(all);
        assert_eq!(
            names(&divided(&listed, NOW).0),
            ["later", "someday", "unknown", "soon"],
            "a cancelled trip is last"
        );
    }

    /// Regression test: the ticket vanished at the minute of departure, while the bus was late.
    #[test]
    fn a_trip_is_a_ticket_until_the_arrival_and_for_at_least_six_hours() {
        let mut trip = trips(vec![reservation("1", "soon", "s-1A", "COMMITTED")]).remove(0);
        let hours_later = |hours: f64| Moment(Moment::parse("2026-12-24T19:00Z").unwrap().0 + hours * 3_600_000.0);
        for (arrival, over) in
            [(None, [false, true, true]), (Some(2.0), [false, true, true]), (Some(11.0), [false, false, true])]
        {
            trip.vehicle.as_mut().unwrap().arrival_time = arrival.map(|hours| WireTime::of(hours_later(hours)));
            assert_eq!([5.9, 6.1, 11.1].map(|hours| trip.is_over(hours_later(hours))), over, "{arrival:?}");
        }
    }

    #[test]
    fn the_trip_that_was_just_booked_is_in_sight_however_late_it_leaves() {
        let vehicles = ["soon", "a", "b", "c", "d"];
        let mut all: Vec<Reservation> = vehicles.map(|id| reservation(id, id, "s-1A", "COMMITTED")).to_vec();
        all[4].created_at = Some(NOW);
        let listed = trips(all);
        assert_eq!(names(&in_sight(&divided(&listed, NOW).0)), ["soon", "a", "b", "d"]);
        assert!(in_sight(&[]).is_empty());
    }

    #[test]
    fn references_are_short_stable_and_differ() {
        let of = |user: u32, vehicle: u32| {
            let reservation = reservation("r", &format!("v-{vehicle}"), "s", "COMMITTED");
            reference(&Reservation { user_id: format!("u-{user}"), ..reservation })
        };
        let all: std::collections::BTreeSet<String> =
            (0..100).flat_map(|user| (0..100).map(move |v| of(user, v))).collect();
        assert_eq!((all.len(), of(1, 1).len()), (10_000, 6));
        assert_eq!(of(7, 7), of(7, 7));
        assert!(all.iter().all(|one| !one.contains(['0', 'O', '1', 'I'])));
    }

    #[test]
    fn a_past_trip_that_was_cancelled_is_not_listed_and_has_no_price() {
        let listed = trips(vec![reservation("1", "old", "s-1A", "CANCELLED")]);
        assert_eq!(divided(&listed, NOW), (vec![], vec![]));
        assert_eq!(listed[0].price(), None);
    }

    #[test]
    fn seats_keep_their_ids_until_all_their_labels_are_known() {
        let seats = vec![reservation("1", "soon", "s-1A", "COMMITTED"), reservation("2", "soon", "x", "COMMITTED")];
        let trip = trips(seats).remove(0);
        assert_eq!((trip.has_labels, trip.seats[0].label.as_str()), (false, "s-1A"));
    }
}
