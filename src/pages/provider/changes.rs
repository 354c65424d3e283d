//! What an edit means for the passengers of a departure. Pure.

use super::fields::is_same_time;
use crate::api_service::endpoints::fleet::{Seat, Vehicle, VehicleFields};
use crate::api_service::endpoints::wire::WireTime;

/// A value that stands on the passengers' tickets, before and after the edit. Their price never changes.
#[derive(Clone, Debug, PartialEq)]
pub enum Change {
    From([Option<String>; 2]),
    To([Option<String>; 2]),
    Leaves([Option<WireTime>; 2]),
    Arrives([Option<WireTime>; 2]),
    Boarding([Option<String>; 2]),
}

/// Returns what changes on the tickets when `vehicle` is saved with `fields`.
pub fn on_tickets(vehicle: &Vehicle, fields: &VehicleFields) -> Vec<Change> {
    let place = |before: &Option<String>, after: &Option<String>| {
        let [old, new] = [before, after].map(|place| place.as_deref().unwrap_or_default().trim());
        (old != new).then(|| [before.clone(), after.clone()])
    };
    let time = |before: &Option<WireTime>, after: &Option<WireTime>| {
        (!is_same_time(before.as_ref(), after.as_ref())).then(|| [before.clone(), after.clone()])
    };
    let changes = [
        place(&vehicle.departure, &fields.departure).map(Change::From),
        place(&vehicle.destination, &fields.destination).map(Change::To),
        time(&vehicle.departure_time, &fields.departure_time).map(Change::Leaves),
        // A field that is not sent stays as it is.
        fields.arrival_time.as_ref().and_then(|after| time(&vehicle.arrival_time, after)).map(Change::Arrives),
        fields.boarding_point.as_ref().and_then(|after| place(&vehicle.boarding_point, after)).map(Change::Boarding),
    ];
    changes.into_iter().flatten().collect()
}

/// Returns the last booked one of `seats`, which are in the order of their labels, if `capacity` would remove it, with the
/// least capacity that keeps it.
pub fn lost_seat(seats: &[Seat], capacity: u32) -> Option<(&Seat, usize)> {
    let index = seats.iter().rposition(|seat| !seat.available)?;
    (index >= capacity as usize).then(|| (&seats[index], index + 1))
}

#[cfg(test)]
mod tests {
    use super::super::fields::{self, FormInput};
    use super::super::samples::vehicle;
    use super::*;

    fn changes(edit: fn(&mut FormInput)) -> Vec<Change> {
        let bus = vehicle("v", Some("2026-05-04T12:20:31+02:00"));
        let bus = Vehicle { name: "Nuit".into(), capacity: 9, boarding_point: Some("Quai 2 ".into()), ..bus };
        let (mut typed, times) = fields::filled_in(&bus);
        edit(&mut typed);
        on_tickets(&bus, &fields::read(&typed, "p", &times, None, None).unwrap())
    }

    #[test]
    fn passengers_are_concerned_by_places_and_times_and_not_by_the_price_or_the_bus() {
        assert_eq!(changes(|typed| (typed.price, typed.plate, typed.name) = ("9".into(), "X".into(), "Y".into())), []);
        assert!(matches!(changes(|typed| typed.time = "2026-05-05T10:20".into())[..], [Change::Leaves(_)]));
        assert!(matches!(changes(|typed| typed.arrival = "2026-05-06T10:20".into())[..], [Change::Arrives(_)]));
        assert_eq!(changes(|typed| typed.boarding.clear()), [Change::Boarding([Some("Quai 2 ".into()), None])]);
        let to = Change::To([Some("Paris".into()), Some("Nice".into())]);
        assert_eq!(changes(|typed| typed.destination = "Nice".into()), [to]);
    }

    #[test]
    fn a_bus_keeps_its_last_booked_seat_however_few_are_booked() {
        let seat = |(label, available): (&str, bool)| Seat { id: label.into(), label: label.into(), available };
        let seats = [("1A", true), ("1B", true), ("1C", false), ("1D", true)].map(seat);
        assert_eq!((lost_seat(&seats, 2), lost_seat(&seats, 3)), (Some((&seats[2], 3)), None));
        assert_eq!(lost_seat(&seats[..2], 1), None);
    }

    #[test]
    fn another_town_of_departure_concerns_passengers() {
        let from = Change::From([Some("Lyon".into()), Some("Nice".into())]);
        assert_eq!(changes(|typed| typed.departure = "Nice".into()), [from]);
    }

    #[test]
    fn of_several_booked_seats_the_last_one_decides() {
        let seats = ["1A", "1B", "1C"].map(|label| Seat { id: label.into(), label: label.into(), available: false });
        assert_eq!(lost_seat(&seats, 1), Some((&seats[2], 3)));
    }
}
