//! What a traveller last saw of a trip, so that a change that the provider makes is pointed out until it is read. For a
//! backend that does not record the terms of a booking, it also keeps those.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::record::Record;
use super::trip::{BookedSeat, Trip, fingerprint, reference};
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::wire::WireTime;
use crate::booking::seats::vehicle_name;
use crate::browser::storage::{Json, Key, keys};
use crate::session::Session;
use crate::time::Moment;

const TRIPS_SEEN: Key<SeenTrips> = keys::TRIPS_SEEN.typed();

impl Json for SeenTrips {}

/// Maximum number of trips to remember.
pub const KEPT: usize = 100;

/// The state in which a trip was last seen.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Serialize)]
#[serde(default)]
pub struct Seen {
    reference: String,
    /// The time of departure in milliseconds since 1970.
    leaves_at: Option<f64>,
    /// Whether its seats were on sale.
    on_sale: bool,
    /// The labels of the booked seats.
    seats: Vec<String>,
    /// A fingerprint of the route, the boarding point and the duration.
    details: Option<u32>,
    /// Whether the traveller has seen that others have cancelled all its seats.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    knows_its_end: bool,
    /// Whether other terms were displayed since. They may have changed again, back to these.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_unread_terms: bool,
    /// The departure as it was booked or first seen, if the backend does not record it.
    #[serde(skip_serializing_if = "Option::is_none")]
    booked: Option<Vehicle>,
    /// The prices of the seats that were booked in this browser, by the id of the reservation.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    prices: BTreeMap<String, f64>,
}

/// What has changed since a trip was last seen.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// The time, the route, the boarding point or the arrival is another.
    Terms,
    /// The provider has withdrawn the departure.
    Withdrawn,
    /// These seats are no longer booked.
    SeatsGone(Vec<String>),
}

fn details(vehicle: &Vehicle) -> u32 {
    // Together with the time of departure, which is stored beside it, the duration stands for the arrival.
    let times = vehicle.leaves_at().zip(vehicle.arrives_at());
    let duration = times.map(|(leaves, arrives)| ((arrives.0 - leaves.0) as i64).to_string());
    let text = [Some(vehicle_name(vehicle)), vehicle.boarding_point.clone(), duration].map(Option::unwrap_or_default);
    fingerprint(text.join("\n").bytes()) as u32
}

impl Seen {
    /// Returns what a traveller knows of a departure by booking a seat on it.
    fn at_booking(reference: String, vehicle: &Vehicle) -> Self {
        let (leaves_at, details) = (vehicle.leaves_at().map(|at| at.0), Some(details(vehicle)));
        Self { reference, leaves_at, on_sale: vehicle.published, details, ..Self::default() }
    }

    fn has_other_terms(&self, vehicle: &Vehicle) -> bool {
        let leaves_at = vehicle.leaves_at().map(|at| at.0);
        // The first version remembered only the time.
        let is_known = self.details.is_some() || (self.leaves_at.is_some() && leaves_at.is_some());
        (is_known && self.leaves_at != leaves_at) || self.details.is_some_and(|before| before != details(vehicle))
    }

    /// Returns what has changed since.
    fn changes(&self, trip: &Trip, record: &Record) -> Vec<Change> {
        // The vehicle may not have been loaded yet.
        let Some(vehicle) = &trip.vehicle else { return Vec::new() };
        let terms = (self.has_unread_terms || self.has_other_terms(vehicle)).then_some(Change::Terms);
        let withdrawn = (self.on_sale && !vehicle.published).then_some(Change::Withdrawn);
        let is_explained = |label: &String| {
            trip.seats.iter().any(|seat| {
                let is_known = seat.reservation.holds() || record.canceller(seat) == Some(UserRole::User);
                // An earlier version stored the id of a seat whose label was not known yet.
                if seat.label == *label { is_known } else { seat.reservation.seat_id == *label }
            })
        };
        let gone: Vec<String> =
            self.seats.iter().filter(|label| trip.has_labels && !is_explained(label)).cloned().collect();
        let gone = (!gone.is_empty()).then_some(Change::SeatsGone(gone));
        let travels = trip.held().next().is_some();
        [terms, withdrawn].into_iter().flatten().filter(|_| travels).chain(gone).collect()
    }
}

/// The trips that were seen in this browser, the newest at the end.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Serialize)]
#[serde(transparent)]
pub struct SeenTrips(Vec<Seen>);

/// Remembers the price at which `seats` were booked on `vehicle`, and all its terms if the backend `may_forget` them.
pub fn remember_booking(session: Session, seats: &[BookedSeat], vehicle: &Vehicle, may_forget: bool) {
    if let Some(first) = seats.first() {
        let mut seen = SeenTrips::stored(session);
        seen.book(&reference(&first.reservation), seats, vehicle, may_forget);
        seen.store(session);
    }
}

impl SeenTrips {
    pub fn stored(session: Session) -> Self {
        Self::read(session).unwrap_or_default()
    }

    /// Returns `None` if nothing is stored, as in a browser that refuses to store anything.
    pub fn read(session: Session) -> Option<Self> {
        session.read_own(TRIPS_SEEN)
    }

    pub fn store(&self, session: Session) {
        session.write_own(TRIPS_SEEN, self);
    }

    /// Returns what has changed since the trip was last seen, or since it was booked on another device.
    pub fn changes(&self, trip: &Trip, record: &Record) -> Vec<Change> {
        let at_booking = || {
            let seen =
                Seen { seats: lost_labels(trip, record), ..Seen::at_booking(String::new(), record.booked.as_ref()?) };
            Some(seen.changes(trip, record))
        };
        self.find(trip).map(|seen| seen.changes(trip, record)).or_else(at_booking).unwrap_or_default()
    }

    /// Adds to `record` what the backend does not say and this browser remembers.
    pub fn complete(&self, trip: &Trip, record: &mut Record) {
        let Some(seen) = self.find(trip) else { return };
        record.booked = record.booked.take().or_else(|| seen.booked.clone());
        for (id, price) in &seen.prices {
            record.prices.entry(id.clone()).or_insert(*price);
        }
    }

    /// Records the state of a trip that is displayed, as far as that hides no change that the traveller has yet to read.
    pub fn note(&mut self, trip: &Trip, record: &Record) {
        let Some(vehicle) = &trip.vehicle else { return };
        let is_new = self.find(trip).is_none();
        let seen = self.entry(&trip.reference(), record.booked.as_ref().unwrap_or(vehicle));
        if is_new {
            // It was on sale when it was booked.
            (seen.on_sale, seen.seats) = (true, lost_labels(trip, record));
        }
        seen.on_sale |= vehicle.published;
        seen.knows_its_end &= trip.held().next().is_none();
        if seen.details.is_none() {
            seen.leaves_at = seen.leaves_at.or(trip.leaves_at().map(|at| at.0));
            seen.details = Some(details(vehicle));
        }
        seen.has_unread_terms |= seen.has_other_terms(vehicle);
        let new = held_labels(trip).filter(|label| !seen.seats.contains(label)).collect::<Vec<_>>();
        seen.seats.extend(new);
        if record.booked.is_none() && seen.booked.is_none() {
            // An earlier version remembered only the time.
            let before = seen.leaves_at.map(Moment).filter(|before| trip.leaves_at() != Some(*before));
            let departure_time = before.map(WireTime::of).or_else(|| vehicle.departure_time.clone());
            seen.booked = Some(Vehicle { departure_time, ..vehicle.clone() });
        }
    }

    /// Records that the traveller has seen the present state of the trip.
    pub fn confirm(&mut self, trip: &Trip) {
        let Some(vehicle) = &trip.vehicle else { return };
        let seen = self.entry(&trip.reference(), vehicle);
        let Seen { reference, booked, prices, .. } = std::mem::take(seen);
        let (seats, knows_its_end) = (held_labels(trip).collect(), trip.held().next().is_none());
        *seen = Seen { seats, knows_its_end, booked, prices, ..Seen::at_booking(reference, vehicle) };
    }

    /// Returns whether the traveller has confirmed that the trip does not take place.
    pub fn knows_the_end_of(&self, trip: &Trip) -> bool {
        self.find(trip).is_some_and(|seen| seen.knows_its_end)
    }

    fn book(&mut self, reference: &str, seats: &[BookedSeat], vehicle: &Vehicle, may_forget: bool) {
        let seen = self.entry(reference, vehicle);
        // Whoever had given up every seat begins a new trip.
        if seen.seats.is_empty() {
            *seen =
                Seen { prices: std::mem::take(&mut seen.prices), ..Seen::at_booking(reference.to_owned(), vehicle) };
        }
        if may_forget {
            seen.booked.get_or_insert_with(|| vehicle.clone());
        }
        for seat in seats {
            seen.prices.entry(seat.reservation.id.clone()).or_insert(vehicle.price.unwrap_or_default());
        }
    }

    fn find(&self, trip: &Trip) -> Option<&Seen> {
        let reference = trip.reference();
        self.0.iter().find(|seen| seen.reference == reference)
    }

    /// Returns the entry of a trip. A new one knows it as `booked`.
    fn entry(&mut self, reference: &str, booked: &Vehicle) -> &mut Seen {
        let place = self.0.iter().position(|seen| seen.reference == reference).unwrap_or_else(|| {
            self.0.drain(..(self.0.len() + 1).saturating_sub(KEPT));
            self.0.push(Seen::at_booking(reference.to_owned(), booked));
            self.0.len() - 1
        });
        &mut self.0[place]
    }

    /// Records that the traveller has given up these seats, which is no news.
    pub fn give_up(&mut self, reference: &str, labels: &[String]) {
        for seen in self.0.iter_mut().filter(|seen| seen.reference == reference) {
            seen.seats.retain(|label| !labels.contains(label));
        }
    }
}

/// Returns the seats that others have cancelled of a trip that still takes place. They are news on a device that never saw them.
fn lost_labels(trip: &Trip, record: &Record) -> Vec<String> {
    let travels = held_labels(trip).next().is_some();
    let is_lost = |seat: &&BookedSeat| travels && record.canceller(seat).is_some_and(|role| role != UserRole::User);
    let mut labels: Vec<String> = trip.seats.iter().filter(is_lost).map(|seat| seat.label.clone()).collect();
    labels.dedup();
    labels
}

fn held_labels(trip: &Trip) -> impl Iterator<Item = String> {
    trip.held().filter(|_| trip.has_labels).map(|seat| seat.label.clone())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::super::changes::{Term, since_booking};
    use super::super::record::Fare;
    use super::super::trip::grouped;
    use super::*;
    use crate::api_service::endpoints::reservations::ReservationStatus;

    fn trip(leaves: &str, published: bool, seats: &[&str]) -> Trip {
        let mut trip = without_labels(leaves, published, seats);
        trip.set_labels(|reservation| Some(reservation.id.clone()));
        trip
    }

    fn without_labels(leaves: &str, published: bool, seats: &[&str]) -> Trip {
        let vehicle =
            serde_json::json!({ "id": "v", "providerId": "p", "published": published, "departureTime": leaves });
        let reservation = |seat: &&str| {
            serde_json::from_value(serde_json::json!({
                "id": seat, "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": format!("s-{seat}"),
                "status": "COMMITTED"
            }))
        };
        let reservations = seats.iter().map(reservation).collect::<Result<_, _>>().unwrap();
        let vehicle: Vehicle = serde_json::from_value(vehicle).unwrap();
        Trip { vehicle: Some(vehicle), ..grouped(reservations).remove(0) }
    }

    const AT: &str = "2026-12-24T19:00:00Z";

    #[test]
    fn a_change_is_said_until_it_is_confirmed() {
        let mut seen = SeenTrips::default();
        let booked = trip(AT, true, &["2A", "2B"]);
        assert!(seen.changes(&booked, &Record::default()).is_empty());
        seen.note(&booked, &Record::default());
        let changed = trip("2026-12-24T20:00:00Z", false, &["2B"]);
        let changes = [Change::Terms, Change::Withdrawn, Change::SeatsGone(vec!["2A".to_owned()])];
        assert_eq!(seen.changes(&changed, &Record::default()), changes);
        seen.note(&changed, &Record::default());
        assert_eq!(seen.changes(&changed, &Record::default()), changes, "displaying a change is not yet confirming it");
        seen.confirm(&changed);
        assert!(seen.changes(&changed, &Record::default()).is_empty());
    }

    #[test]
    fn what_the_traveller_does_is_no_news() {
        let mut seen = SeenTrips::default();
        let booked = trip(AT, true, &["2A"]);
        seen.note(&booked, &Record::default());
        seen.note(&trip(AT, true, &["2A", "2B"]), &Record::default());
        seen.give_up(&booked.reference(), &["2A".to_owned()]);
        assert!(seen.changes(&trip(AT, true, &["2B"]), &Record::default()).is_empty());
        assert_eq!(
            seen.changes(&trip(AT, true, &["3A"]), &Record::default()),
            [Change::SeatsGone(vec!["2B".to_owned()])]
        );
    }

    /// Regression test: the fourth trip, whose labels the search page does not load, read "seat cancelled" on `/trips`.
    #[test]
    fn a_label_that_becomes_known_or_cannot_be_loaded_is_no_cancellation() {
        let (before, after) = (without_labels(AT, true, &["2A"]), trip(AT, true, &["2A"]));
        for (first, then) in [(&before, &after), (&after, &before)] {
            let mut seen = SeenTrips::default();
            seen.note(first, &Record::default());
            assert_eq!(seen.changes(then, &Record::default()), []);
        }
        let stored_earlier = Seen { seats: vec!["s-2A".to_owned()], ..Seen::default() };
        assert_eq!(stored_earlier.changes(&after, &Record::default()), []);
    }

    #[test]
    fn a_device_that_has_never_seen_a_trip_points_out_what_has_changed_since_the_booking() {
        let record = Record { booked: trip(AT, true, &["2A"]).vehicle, ..Record::default() };
        let mut moved = trip(AT, true, &["2A"]);
        moved.vehicle.as_mut().unwrap().boarding_point = Some("Quai 9".into());
        let mut seen = SeenTrips::default();
        assert_eq!(seen.changes(&moved, &record), [Change::Terms]);
        seen.note(&moved, &record);
        assert_eq!(seen.changes(&moved, &record), [Change::Terms]);
        assert_eq!(seen.0[0].booked, None, "what the backend records is not stored");
    }

    #[test]
    fn the_terms_of_a_booking_are_remembered_for_a_backend_that_does_not_record_them() {
        let with_price = |mut trip: Trip, price| {
            trip.vehicle.as_mut().unwrap().price = Some(price);
            trip
        };
        let (booked, now) =
            (with_price(trip(AT, true, &["2A"]), 91.0), with_price(trip("2027-01-01T08:00Z", true, &["2A"]), 178.0));
        let mut seen = SeenTrips::default();
        seen.book(&booked.reference(), &booked.seats, booked.vehicle.as_ref().unwrap(), true);
        seen.confirm(&now);
        let mut record = Record::default();
        seen.complete(&now, &mut record);
        assert_eq!((record.fare(&now), record.booked), (Some(Fare::AsBooked(91.0)), booked.vehicle));
    }

    #[test]
    fn the_time_that_an_earlier_version_remembered_is_the_one_as_booked() {
        let now = trip("2026-12-24T20:00:00Z", true, &["2A"]);
        let stored = format!(
            r#"[{{"reference":"{}","leaves_at":1798138800000.0,"on_sale":true,"seats":["2A"]}}]"#,
            now.reference()
        );
        let (mut seen, mut record) = (serde_json::from_str::<SeenTrips>(&stored).unwrap(), Record::default());
        seen.note(&now, &record);
        seen.complete(&now, &mut record);
        assert_eq!(seen.changes(&now, &record), [Change::Terms]);
        assert_eq!(record.booked.unwrap().leaves_at(), Moment::parse(AT));
    }

    /// Applies an edit: the departure or the arrival is moved, both are, or a place is replaced. There are three values of each.
    fn edited(vehicle: &Vehicle, kind: u8, value: u8) -> Vehicle {
        let at = |hours: u8| Some(WireTime::of(Moment(1.8e12 + f64::from(hours) * 3_600_000.0)));
        let mut edited = vehicle.clone();
        match kind {
            0 => edited.departure_time = at(value),
            1 => edited.arrival_time = at(5 + value).filter(|_| value < 2),
            2 => (edited.departure_time, edited.arrival_time) = (at(value), at(5 + value)),
            3 => edited.destination = Some(format!("Town {value}")),
            _ => edited.boarding_point = (value > 0).then(|| format!("Gate {value}")),
        }
        edited
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        /// After each edit, a device does nothing, displays the trip, or displays and confirms it.
        #[test]
        fn every_device_that_has_news_names_exactly_what_is_not_as_booked(
            edits in prop::collection::vec((0..5_u8, 0..3_u8, [0..3_u8, 0..3_u8]), 1..12),
        ) {
            let mut trip = trip(AT, true, &["2A"]);
            let first = Vehicle { departure: Some("Alma".to_owned()), ..trip.vehicle.clone().unwrap() };
            let booked = edited(&edited(&first, 2, 0), 3, 0);
            let record = Record { booked: Some(booked.clone()), ..Record::default() };
            let (mut now, mut devices) = (booked.clone(), [(); 2].map(|()| (SeenTrips::default(), Some(booked.clone()))));
            let fields = |one: &Vehicle| {
                let [leaves, arrives] = [one.leaves_at(), one.arrives_at()].map(|at| at.map(|at| at.0.to_string()));
                [leaves, one.destination.clone(), one.boarding_point.clone(), arrives]
            };
            for (kind, value, looks) in edits {
                now = edited(&now, kind, value);
                trip.vehicle = Some(now.clone());
                let terms = [Term::Time, Term::Route, Term::BoardingPoint, Term::Arrival].into_iter().enumerate();
                let differing = terms.filter(|(at, _)| fields(&booked)[*at] != fields(&now)[*at]).map(|(_, term)| term);
                prop_assert_eq!(since_booking(&booked, &now), differing.collect::<Vec<_>>());
                for ((seen, confirmed), look) in devices.iter_mut().zip(looks).filter(|(_, look)| *look > 0) {
                    seen.note(&trip, &record);
                    // Once the device has displayed other terms, it does not know which the traveller has in mind.
                    confirmed.take_if(|confirmed| fields(confirmed) != fields(&now));
                    prop_assert_eq!(seen.changes(&trip, &record) == [Change::Terms], confirmed.is_none());
                    if look == 2 {
                        seen.confirm(&trip);
                        *confirmed = Some(now.clone());
                    }
                }
            }
        }
    }

    #[test]
    fn a_hundred_trips_are_remembered() {
        let mut seen =
            SeenTrips((0..KEPT).map(|number| Seen { reference: number.to_string(), ..Seen::default() }).collect());
        seen.note(&trip(AT, true, &["2A"]), &Record::default());
        assert_eq!((seen.0.len(), seen.0[0].reference.as_str()), (KEPT, "1"));
    }

    #[test]
    fn a_seat_that_the_company_has_cancelled_is_news_on_a_device_that_never_saw_it_until_it_is_confirmed() {
        let (mut trip, mut seen) = (trip(AT, true, &["2A", "2B"]), SeenTrips::default());
        trip.seats[0].reservation.status = ReservationStatus::Cancelled;
        let by = |role| Record {
            booked: trip.vehicle.clone(),
            cancelled_by: [("2A".to_owned(), role)].into(),
            ..Record::default()
        };
        assert_eq!(seen.changes(&trip, &by(UserRole::User)), []);
        let record = by(UserRole::Provider);
        seen.note(&trip, &record);
        assert_eq!(seen.changes(&trip, &record), [Change::SeatsGone(vec!["2A".to_owned()])]);
        seen.confirm(&trip);
        seen.note(&trip, &record);
        assert_eq!(seen.changes(&trip, &record), []);
    }

    #[test]
    fn a_withdrawn_departure_is_news_on_a_device_that_never_saw_it_whatever_the_backend_records() {
        let (withdrawn, mut seen) = (trip(AT, false, &["2A"]), SeenTrips::default());
        seen.note(&withdrawn, &Record::default());
        assert_eq!(seen.changes(&withdrawn, &Record::default()), [Change::Withdrawn]);
    }

    #[test]
    fn the_end_of_a_trip_is_known_from_its_confirmation_until_a_seat_is_booked_again() {
        let (booked, mut seen) = (trip(AT, true, &["2A"]), SeenTrips::default());
        let mut ended = booked.clone();
        ended.seats[0].reservation.status = ReservationStatus::Cancelled;
        seen.confirm(&booked);
        seen.note(&ended, &Record::default());
        assert!(!seen.knows_the_end_of(&ended));

        seen.confirm(&ended);
        seen.note(&ended, &Record::default());
        assert!(seen.knows_the_end_of(&ended));

        seen.note(&booked, &Record::default());
        assert!(!seen.knows_the_end_of(&booked));
    }

    #[test]
    fn a_departure_that_is_on_sale_again_can_be_withdrawn_again() {
        let (withdrawn, mut seen) = (trip(AT, false, &["2A"]), SeenTrips::default());
        seen.confirm(&withdrawn);
        seen.note(&trip(AT, true, &["2A"]), &Record::default());
        assert_eq!(seen.changes(&withdrawn, &Record::default()), [Change::Withdrawn]);
    }

    #[test]
    fn a_further_seat_hides_no_change_but_a_booking_after_all_were_given_up_begins_anew() {
        let (first, moved) = (trip(AT, true, &["2A"]), trip("2026-12-24T20:00:00Z", true, &["2A"]));
        for (given_up, changes) in [(vec![], vec![Change::Terms]), (vec!["2A".to_owned()], vec![])] {
            let mut seen = SeenTrips::default();
            seen.note(&first, &Record::default());
            seen.give_up("another trip", &["2A".to_owned()]);
            seen.give_up(&first.reference(), &given_up);

            seen.book(&moved.reference(), &moved.seats, moved.vehicle.as_ref().unwrap(), false);
            assert_eq!(seen.changes(&moved, &Record::default()), changes);
        }
    }

    #[test]
    fn what_the_backend_records_counts_before_what_this_browser_remembers() {
        let (trip, mut seen) = (trip(AT, true, &["2A"]), SeenTrips::default());
        let at = |price| Vehicle { price: Some(price), ..trip.vehicle.clone().unwrap() };
        seen.book(&trip.reference(), &trip.seats, &at(10.0), true);

        let recorded = Record { booked: Some(at(20.0)), prices: [("2A".into(), 20.0)].into(), ..Record::default() };
        let mut completed = recorded.clone();
        seen.complete(&trip, &mut completed);
        assert_eq!(completed, recorded);
    }

    #[test]
    fn a_trip_without_a_seat_has_no_news_about_its_departure() {
        let mut seen = SeenTrips::default();
        seen.note(&trip(AT, true, &["2A"]), &Record::default());

        let mut moved = trip("2026-12-24T20:00:00Z", false, &["2A"]);
        moved.seats[0].reservation.status = ReservationStatus::Cancelled;
        let on_another_device = Record { cancelled_by: [("2A".into(), UserRole::User)].into(), ..Record::default() };
        assert_eq!(seen.changes(&moved, &on_another_device), []);
    }
}
