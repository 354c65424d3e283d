//! What a traveller last saw of a trip, so that a change that the provider makes is said until it is seen.

use serde::{Deserialize, Serialize};

use super::trip::Trip;
use crate::api_service::decode;
use crate::storage::{self, Area};
use crate::time::Moment;

/// The storage key of [`SeenTrips`]. The stored texts name neither the traveller nor a place.
const STORAGE_KEY: &str = "vcube.trips-seen";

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
}

/// What has changed since a trip was last seen.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    /// The vehicle leaves at another time. Contains the time before.
    Time(Moment),
    /// The provider has withdrawn the departure.
    Withdrawn,
    /// These seats are no longer booked.
    SeatsGone(Vec<String>),
}

impl Seen {
    fn of(trip: &Trip) -> Self {
        Self {
            reference: trip.reference(),
            leaves_at: trip.leaves_at().map(|at| at.0),
            on_sale: trip.vehicle.as_ref().is_some_and(|vehicle| vehicle.published),
            seats: trip.held().filter(|_| trip.has_labels).map(|seat| seat.label.clone()).collect(),
        }
    }

    /// Returns what has changed since.
    fn changes(&self, trip: &Trip) -> Vec<Change> {
        // The vehicle may not have been loaded yet.
        let Some(vehicle) = &trip.vehicle else { return Vec::new() };
        let time = self.leaves_at.filter(|before| trip.leaves_at().is_some_and(|now| now.0 != *before));
        let is_held = |label: &String| trip.held().any(|seat| seat.label == *label);
        // An earlier version stored the id of a seat whose label was not known yet.
        let is_id =
            |label: &String| trip.seats.iter().any(|seat| seat.reservation.seat_id == *label && seat.label != *label);
        let is_gone = |label: &&String| trip.has_labels && !is_held(label) && !is_id(label);
        let gone: Vec<String> = self.seats.iter().filter(is_gone).cloned().collect();
        let withdrawn = (self.on_sale && !vehicle.published).then_some(Change::Withdrawn);
        let time = time.map(|before| Change::Time(Moment(before)));
        let gone = (!gone.is_empty()).then_some(Change::SeatsGone(gone));
        time.into_iter().chain(withdrawn).chain(gone).collect()
    }
}

/// The trips that were seen in this browser, the one that was seen last at the end.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SeenTrips(Vec<Seen>);

impl SeenTrips {
    pub fn stored() -> Self {
        Self(storage::read(Area::Local, STORAGE_KEY).and_then(|text| decode::from_text(&text).ok()).unwrap_or_default())
    }

    pub fn store(&self) {
        // This cannot fail, because every key is a string.
        storage::write(Area::Local, STORAGE_KEY, &serde_json::to_string(&self.0).unwrap_or_default());
    }

    /// Returns what has changed since the trip was last seen; nothing for a new one.
    pub fn changes(&self, trip: &Trip) -> Vec<Change> {
        let reference = trip.reference();
        self.0.iter().find(|seen| seen.reference == reference).map(|seen| seen.changes(trip)).unwrap_or_default()
    }

    /// Records the state of a trip that is displayed. Only seats that the traveller has added since are recorded while
    /// there are changes that the traveller has not confirmed. Returns whether anything was new.
    pub fn note(&mut self, trip: &Trip) -> bool {
        if trip.vehicle.is_none() {
            return false;
        }
        let now = Seen::of(trip);
        let Some(seen) = self.0.iter_mut().find(|seen| seen.reference == now.reference) else {
            self.0.push(now);
            self.0.drain(..self.0.len().saturating_sub(KEPT));
            return true;
        };
        let new: Vec<String> = now.seats.into_iter().filter(|label| !seen.seats.contains(label)).collect();
        let is_on_sale_again = now.on_sale && !seen.on_sale;
        seen.on_sale |= now.on_sale;
        seen.leaves_at = seen.leaves_at.or(now.leaves_at);
        seen.seats.extend(new.iter().cloned());
        is_on_sale_again || !new.is_empty()
    }

    /// Records that the traveller has seen the present state of the trip.
    pub fn confirm(&mut self, trip: &Trip) {
        let now = Seen::of(trip);
        self.0.retain(|seen| seen.reference != now.reference);
        self.0.push(now);
    }

    /// Records that the traveller has given up these seats, which is no news.
    pub fn give_up(&mut self, reference: &str, labels: &[String]) {
        for seen in self.0.iter_mut().filter(|seen| seen.reference == reference) {
            seen.seats.retain(|label| !labels.contains(label));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::trip::grouped;
    use super::*;
    use crate::api_service::endpoints::fleet::Vehicle;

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
        assert!(seen.changes(&booked).is_empty() && seen.note(&booked) && !seen.note(&booked));
        let changed = trip("2026-12-24T20:00:00Z", false, &["2B"]);
        let before = Moment::parse(AT).unwrap();
        let changes = [Change::Time(before), Change::Withdrawn, Change::SeatsGone(vec!["2A".to_owned()])];
        assert_eq!(seen.changes(&changed), changes);
        seen.note(&changed);
        assert_eq!(seen.changes(&changed), changes, "displaying a change is not yet confirming it");
        seen.confirm(&changed);
        assert!(seen.changes(&changed).is_empty());
    }

    #[test]
    fn what_the_traveller_does_is_no_news() {
        let mut seen = SeenTrips::default();
        let booked = trip(AT, true, &["2A"]);
        seen.note(&booked);
        assert!(seen.note(&trip(AT, true, &["2A", "2B"])), "another seat was booked");
        seen.give_up(&booked.reference(), &["2A".to_owned()]);
        assert!(seen.changes(&trip(AT, true, &["2B"])).is_empty());
        assert_eq!(seen.changes(&trip(AT, true, &["3A"])), [Change::SeatsGone(vec!["2B".to_owned()])]);
    }

    /// Regression test: the fourth trip, whose labels the search page does not load, read "seat cancelled" on `/trips`.
    #[test]
    fn a_label_that_becomes_known_or_cannot_be_loaded_is_no_cancellation() {
        let (before, after) = (without_labels(AT, true, &["2A"]), trip(AT, true, &["2A"]));
        for (first, then) in [(&before, &after), (&after, &before)] {
            let mut seen = SeenTrips::default();
            seen.note(first);
            assert_eq!(seen.changes(then), []);
        }
        let stored_earlier = Seen { seats: vec!["s-2A".to_owned()], ..Seen::of(&after) };
        assert_eq!(stored_earlier.changes(&after), []);
    }

    #[test]
    fn a_hundred_trips_are_remembered() {
        let mut seen =
            SeenTrips((0..KEPT).map(|number| Seen { reference: number.to_string(), ..Seen::default() }).collect());
        seen.note(&trip(AT, true, &["2A"]));
        assert_eq!((seen.0.len(), seen.0[0].reference.as_str()), (KEPT, "1"));
    }
}
