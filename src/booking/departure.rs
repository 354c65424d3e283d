//! What a provider calls a departure, and when it can go on sale.

use super::seats::vehicle_name;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::i18n::{format, times};
use crate::time::Moment;

/// Returns the provider's name for a departure, or the name that passengers see if there is none.
pub fn title(vehicle: &Vehicle) -> String {
    let name = vehicle.name.trim();
    if name.is_empty() { vehicle_name(vehicle) } else { name.to_owned() }
}

/// Returns the route as far as it is known, or else the name.
pub fn route(vehicle: &Vehicle) -> String {
    let end = |end: &Option<String>| end.clone().unwrap_or_else(|| format::ABSENT.to_owned());
    match (&vehicle.departure, &vehicle.destination) {
        (None, None) => title(vehicle),
        (from, to) => super::seats::route(&end(from), &end(to)),
    }
}

/// Returns what tells a departure from its repetitions: "Lyon → Paris · lundi 4 mai 2026 à 10:20".
pub fn route_and_day(vehicle: &Vehicle) -> String {
    let route = route(vehicle);
    match &vehicle.departure_time {
        Some(time) => format!("{route} · {}", times::written(time)),
        None => route,
    }
}

/// Returns whether travellers know where the bus goes, when it leaves and what a seat costs, and can still catch it.
pub fn is_ready(vehicle: &Vehicle, now: Moment) -> bool {
    let is_to_come = vehicle.leaves_at().is_none_or(|at| at > now);
    let has_route = vehicle.departure.is_some() && vehicle.destination.is_some();
    has_route && vehicle.departure_time.is_some() && is_to_come && vehicle.price.is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a departure from Lyon to Paris that `leaves` at a time as a node writes it.
    fn vehicle(id: &str, leaves: Option<&str>) -> Vehicle {
        let body = serde_json::json!({
            "id": id, "providerId": "p", "departure": "Lyon", "destination": "Paris", "departureTime": leaves, "price": 0
        });
        serde_json::from_value(body).unwrap()
    }

    #[test]
    fn what_is_not_known_of_a_departure_leaves_no_gap() {
        let bus = vehicle("v", None);
        assert_eq!(title(&bus), "Lyon → Paris", "a departure without a name is titled by its route");
        assert_eq!(route(&Vehicle { destination: None, ..bus.clone() }), "Lyon → –");
        assert_eq!(route_and_day(&Vehicle { departure: None, destination: None, name: "Nuit".into(), ..bus }), "Nuit");
    }

    #[test]
    fn a_departure_is_ready_for_sale_when_travellers_know_where_when_and_for_how_much() {
        let now = Moment::parse("2026-05-04T12:00Z").unwrap();
        let ready = vehicle("a", Some("2026-05-04T12:01Z"));
        assert!(is_ready(&ready, now) && is_ready(&vehicle("a", Some("tous les matins")), now));
        assert!(!is_ready(&vehicle("a", Some("2026-05-04T11:59Z")), now) && !is_ready(&vehicle("a", None), now));
        assert!(!is_ready(&Vehicle { price: None, ..ready.clone() }, now));
        assert!(!is_ready(&Vehicle { destination: None, ..ready }, now));
    }
}
