//! The presentation of vehicles to travellers and providers: their names and their seats.

use std::borrow::Cow;

use crate::api_service::endpoints::fleet::{Seat, Vehicle};
use crate::components::unique::unique_by;
use crate::i18n::template::isolated;

/// The seats of one vehicle.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SeatPlan {
    /// Empty while no vehicle is selected.
    pub vehicle_id: String,
    /// The seats without duplicates, in the order of their labels. They hold still, however a node orders them.
    pub seats: Vec<Seat>,
}

impl SeatPlan {
    /// Creates the seat plan from a node's answer.
    pub fn new(vehicle_id: String, seats: Vec<Seat>) -> Self {
        let mut seats = unique_by(seats, |seat| seat.id.clone());
        failover::sort::by_key(&mut seats, |seat| (label_order(&seat.label), seat.id.clone()));
        Self { vehicle_id, seats }
    }
}

/// Returns a key that sorts labels as people do: 2A before 10A.
pub fn label_order(label: &str) -> Vec<(String, u64)> {
    let mut parts = Vec::new();
    let mut rest = label.trim();
    while !rest.is_empty() {
        let digits = rest.find(|c: char| c.is_ascii_digit()).unwrap_or(rest.len());
        let (text, number) = rest.split_at(digits);
        let end = number.find(|c: char| !c.is_ascii_digit()).unwrap_or(number.len());
        parts.push((text.to_uppercase(), number[..end].parse().unwrap_or_default()));
        rest = &number[end..];
    }
    parts
}

/// The place of a seat in the vehicle, counted from 1. The third column is the aisle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Place {
    pub row: usize,
    pub column: usize,
}

/// The columns of the seats A to D, two on each side of the aisle.
const COLUMNS: [usize; 4] = [1, 2, 4, 5];

/// Returns the places of the seats of a plan: those of their labels, such as 12C, or else one after the other.
pub fn places(seats: &[Seat]) -> Vec<Place> {
    let labelled = || {
        let labels: Option<Vec<(usize, usize)>> = seats.iter().map(|seat| row_and_column(&seat.label)).collect();
        let labels = labels?;
        let mut rows: Vec<usize> = labels.iter().map(|(row, _)| *row).collect();
        rows.dedup();
        let place = |(label, column)| Some(Place { row: rows.iter().position(|row| *row == label)? + 1, column });
        let places: Vec<Place> = labels.into_iter().filter_map(place).collect();
        // Two seats with one label would cover each other.
        let is_distinct = places.iter().enumerate().all(|(index, place)| !places[..index].contains(place));
        is_distinct.then_some(places)
    };
    let in_order = |index: usize| Place { row: index / COLUMNS.len() + 1, column: COLUMNS[index % COLUMNS.len()] };
    labelled().unwrap_or_else(|| (0..seats.len()).map(in_order).collect())
}

/// Parses a label such as 12C.
fn row_and_column(label: &str) -> Option<(usize, usize)> {
    let (row, letter) = label.trim().split_at_checked(label.trim().len().checked_sub(1)?)?;
    let column = ["A", "B", "C", "D"].iter().position(|known| known.eq_ignore_ascii_case(letter))?;
    Some((row.parse().ok().filter(|_| row.bytes().all(|byte| byte.is_ascii_digit()))?, COLUMNS[column]))
}

/// Returns a description such as "Setra S 515 · AB-123-CD"; empty when nothing is known.
pub fn description(vehicle: &Vehicle) -> String {
    let plate = vehicle.license_plate.as_deref().map(str::trim).filter(|plate| !plate.is_empty());
    let parts = make_and_model(vehicle).into_iter().chain(plate.map(str::to_owned));
    parts.map(|part| isolated(&part).into_owned()).collect::<Vec<_>>().join(" · ")
}

/// Returns a text such as "Setra S 515"; `None` when neither make nor model is known.
fn make_and_model(vehicle: &Vehicle) -> Option<String> {
    let parts = [&vehicle.make, &vehicle.model];
    let present: Vec<&str> =
        parts.into_iter().flatten().map(|part| part.trim()).filter(|part| !part.is_empty()).collect();
    (!present.is_empty()).then(|| present.join(" "))
}

/// Returns a text such as "Lyon → Paris". The arrow points to the right in every script.
pub fn route(from: &str, to: &str) -> String {
    let (from, to) = (isolated(from), isolated(to));
    let route = format!("{from} → {to}");
    match (from, to) {
        (Cow::Borrowed(_), Cow::Borrowed(_)) => route,
        // Otherwise the browser would arrange the route like the text of its first place.
        _ => format!("\u{2066}{route}\u{2069}"),
    }
}

/// Returns the route of a vehicle, otherwise its name, make and model, or id.
pub fn vehicle_name(vehicle: &Vehicle) -> String {
    let route = match (&vehicle.departure, &vehicle.destination) {
        (Some(from), Some(to)) => Some(route(from, to)),
        _ => None,
    };
    let named = Some(vehicle.name.trim()).filter(|name| !name.is_empty()).map(str::to_owned);
    route.or(named).or_else(|| make_and_model(vehicle)).unwrap_or_else(|| vehicle.id.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(labels: &[&str]) -> SeatPlan {
        let seat = |label: &&str| Seat { id: format!("id-{label}"), label: (*label).to_owned(), available: true };
        SeatPlan::new("v".to_owned(), labels.iter().map(seat).collect())
    }

    /// Regression test: a node lists the seat that was booked last at the end. The others moved up under the pointer, and
    /// the click chose the wrong seat.
    #[test]
    fn the_seats_hold_still_however_a_node_lists_them() {
        let labels = |plan: &SeatPlan| plan.seats.iter().map(|seat| seat.label.clone()).collect::<Vec<_>>();
        let seats = plan(&["10A", "2B", "1D", "2A", "1A", "10B"]);
        assert_eq!(labels(&seats), ["1A", "1D", "2A", "2B", "10A", "10B"]);
        assert_eq!(seats, plan(&["2A", "10B", "1A", "10A", "2B", "1D"]));
        assert_eq!(labels(&plan(&["12", "A10", "9", "A9", "b", ""])), ["", "9", "12", "A9", "A10", "b"]);
    }

    #[test]
    fn a_seat_is_where_its_label_says_and_a_missing_one_leaves_its_place_empty() {
        let at =
            |plan: &SeatPlan| places(&plan.seats).iter().map(|place| (place.row, place.column)).collect::<Vec<_>>();
        assert_eq!(at(&plan(&["1A", "1B", "1D", "3c"])), [(1, 1), (1, 2), (1, 5), (2, 4)]);
        assert_eq!(at(&plan(&["1", "2", "3", "4", "5"])), [(1, 1), (1, 2), (1, 4), (1, 5), (2, 1)]);
        assert_eq!(at(&plan(&["1A", "1a", "1B"])), [(1, 1), (1, 2), (1, 4)], "two seats have one label");
        assert_eq!(at(&plan(&["1A", "1F", "é"])).len(), 3);
    }

    #[test]
    fn a_route_leads_from_left_to_right_in_every_script() {
        assert_eq!(route("Lyon", "Paris"), "Lyon → Paris");
        let arabic = route("القاهرة", "Paris");
        assert!(arabic.starts_with('\u{2066}') && arabic.ends_with('\u{2069}'), "{arabic:?}");
    }

    #[test]
    fn a_seat_that_a_node_sends_twice_is_one_seat_of_the_plan() {
        let seat = |id: &str, label: &str| Seat { id: id.to_owned(), label: label.to_owned(), available: true };
        let plan = SeatPlan::new("v".to_owned(), vec![seat("1", "1A"), seat("2", "1B"), seat("1", "1C")]);
        assert_eq!(plan.seats.iter().map(|seat| seat.label.as_str()).collect::<Vec<_>>(), ["1A", "1B"]);
    }

    #[test]
    fn a_vehicle_is_called_by_its_route_or_its_name_or_its_model_or_its_id() {
        let body = serde_json::json!({ "id": "v", "providerId": "p", "departure": "Lyon", "destination": "Paris",
                                       "name": " Nuit ", "make": "Setra ", "model": "S 515", "licensePlate": " " });
        let mut bus: Vehicle = serde_json::from_value(body).unwrap();
        assert_eq!([vehicle_name(&bus), description(&bus)], ["Lyon → Paris", "Setra S 515"]);

        bus.destination = None;
        assert_eq!(vehicle_name(&bus), "Nuit");
        bus.name.clear();
        assert_eq!(vehicle_name(&bus), "Setra S 515");
        (bus.make, bus.model) = (None, Some(" ".into()));
        assert_eq!([vehicle_name(&bus), description(&bus)], ["v", ""]);
    }

    #[test]
    fn labels_are_sorted_whatever_their_case() {
        assert!(label_order("1a") < label_order("1B"));
    }
}
