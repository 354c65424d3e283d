//! What a provider calls a departure, and when it can go on sale.

use super::seats::vehicle_name;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::i18n::template::isolated;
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

/// Returns what messages call a departure: "Lyon → Paris, lun. 4 mai, 10:20 (Express)". The name tells two buses apart.
pub fn called(vehicle: &Vehicle) -> String {
    let when = vehicle.leaves_at().map(|at| format!("{}, {}", times::short_day(at.day()), times::time(at)));
    let when =
        when.or_else(|| vehicle.departure_time.as_ref().map(ToString::to_string)).map(|when| format!(", {when}"));
    let name = own_name(vehicle).map(|name| format!(" ({})", isolated(name)));
    [Some(route(vehicle)), when, name].into_iter().flatten().collect()
}

/// Returns the name that is stored for a departure which its provider has not named.
pub fn default_name(from: &str, to: &str) -> String {
    format!("{from} → {to}")
}

/// Returns the provider's name for a departure, if it says more than [`route`].
pub fn own_name(vehicle: &Vehicle) -> Option<&str> {
    let (from, to) = (vehicle.departure.as_deref(), vehicle.destination.as_deref());
    from.or(to)?;
    let is_default = from.zip(to).is_some_and(|(from, to)| vehicle.name.trim() == default_name(from, to));
    Some(vehicle.name.trim()).filter(|name| !name.is_empty() && !is_default)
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

    #[test]
    fn a_message_adds_the_name_of_a_departure_only_if_it_says_more_than_the_route() {
        let named = |name: &str| Vehicle { name: name.to_owned(), ..vehicle("v", Some("le matin")) };
        assert_eq!(title(&named(" Express ")), "Express");
        assert_eq!(called(&named(" Express ")), "Lyon → Paris, le matin (Express)");
        for name in ["", &default_name("Lyon", "Paris")] {
            assert_eq!(called(&named(name)), "Lyon → Paris, le matin");
        }

        assert_eq!(own_name(&named("Lyon → Paris")), None);
        assert_eq!(own_name(&Vehicle { departure: None, ..named("Nuit") }), Some("Nuit"));
        assert_eq!(own_name(&Vehicle { departure: None, destination: None, ..named("Nuit") }), None);
    }

    #[test]
    fn a_departure_is_not_ready_at_the_moment_it_leaves_nor_without_its_origin() {
        let bus = vehicle("v", Some("2026-05-04T12:00Z"));
        assert!(!is_ready(&bus, Moment::parse("2026-05-04T12:00Z").unwrap()));
        assert!(!is_ready(&Vehicle { departure: None, ..bus }, Moment(0.0)));
    }
}
