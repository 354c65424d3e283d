//! The values of a departure in words, to say which of them have changed.

use crate::api_service::endpoints::fleet::Vehicle;
use crate::booking::seats::vehicle_name;
use crate::i18n::format::Currency;
use crate::i18n::ticket::ticket;
use crate::i18n::times;
use crate::i18n::trips::trips;
use crate::time::{Day, Moment};

/// Words one value of a departure; `None` if it has none.
pub type Value = fn(&Vehicle) -> Option<String>;

/// Returns the day of departure with its year.
pub fn day(vehicle: &Vehicle) -> Option<String> {
    let day = vehicle.leaves_at()?.day();
    Some(with_year(&times::day(day), day))
}

/// Adds its year to the `words` for a day.
pub fn with_year(words: &str, day: Day) -> String {
    format!("{words} {}", day.to_string().split('-').next().unwrap_or_default())
}

/// Returns the time of departure, or the provider's free text, such as "every morning".
pub fn time(vehicle: &Vehicle) -> Option<String> {
    vehicle.leaves_at().map(times::time).or_else(|| vehicle.departure_time.as_ref().map(times::written))
}

/// Returns the time of arrival, with its day if that is not the day of departure.
pub fn arrival(vehicle: &Vehicle) -> Option<String> {
    let at = vehicle.arrives_at()?;
    if vehicle.leaves_at().map(Moment::day) == Some(at.day()) {
        return Some(times::time(at));
    }
    Some(ticket().time_on_day.fill([&times::time(at), &times::short_day(at.day())]))
}

pub fn route(vehicle: &Vehicle) -> Option<String> {
    Some(vehicle_name(vehicle))
}

pub fn boarding_point(vehicle: &Vehicle) -> Option<String> {
    vehicle.boarding_point.clone().filter(|point| !point.trim().is_empty())
}

/// What a ticket says about its departure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Term {
    Time,
    Route,
    BoardingPoint,
    Arrival,
}

/// Returns the terms that are not as `booked`. They depend on nothing that a device has seen.
pub fn since_booking(booked: &Vehicle, now: &Vehicle) -> Vec<Term> {
    let free_text = |vehicle: &Vehicle| {
        vehicle.departure_time.as_ref().filter(|time| time.moment().is_none()).map(ToString::to_string)
    };
    let terms = [
        (Term::Time, booked.leaves_at() != now.leaves_at() || free_text(booked) != free_text(now)),
        (Term::Route, route(booked) != route(now)),
        (Term::BoardingPoint, boarding_point(booked) != boarding_point(now)),
        (Term::Arrival, booked.arrives_at() != now.arrives_at()),
    ];
    terms.into_iter().filter(|(_, differs)| *differs).map(|(term, _)| term).collect()
}

/// Returns how to word the departures of both: by the time of day where that tells them apart.
fn when(one: &Vehicle, other: &Vehicle) -> Value {
    let in_full: Value = |vehicle| vehicle.departure_time.as_ref().map(times::written);
    if day(one) == day(other) && time(one) != time(other) { time } else { in_full }
}

/// Returns the sentences that name what is not as `booked`, or say that a change was taken back.
pub fn in_words(booked: &Vehicle, now: &Vehicle) -> String {
    let text = ticket();
    let sentence = |term| {
        let (words, value): (_, Value) = match term {
            Term::Time => (trips().new_time, when(booked, now)),
            Term::Route => (text.new_route, route),
            Term::BoardingPoint => (text.new_boarding_point, boarding_point),
            Term::Arrival => (text.new_arrival, arrival),
        };
        let [now, booked] = [now, booked].map(|one| value(one).unwrap_or_else(|| text.no_value.to_owned()));
        // A trip that has moved to another day as a whole arrives at the same time of day.
        (term != Term::Arrival || now != booked).then(|| words.fill([&now, &booked]))
    };
    let sentences: Vec<String> = since_booking(booked, now).into_iter().filter_map(sentence).collect();
    if sentences.is_empty() { text.as_booked_again.to_owned() } else { sentences.join(" ") }
}

/// Returns the sentence that offers the terms of `now` to a traveller who chose those of `seen`; `None` if they read the same.
pub fn new_terms(seen: &Vehicle, now: &Vehicle, currency: &Currency) -> Option<String> {
    let text = ticket();
    let when = when(seen, now);
    let price = |vehicle: &Vehicle| vehicle.price.map(|price| currency.price(price));
    let values = |vehicle: &Vehicle| {
        [when(vehicle), price(vehicle), route(vehicle), boarding_point(vehicle)]
            .map(|value| value.unwrap_or_else(|| text.not_stated.to_owned()))
    };
    let changed = values(now).into_iter().zip(values(seen)).filter(|(now, seen)| now != seen);
    let changes: Vec<String> = changed.map(|(now, seen)| text.instead_of.fill([&now, &seen])).collect();
    (!changes.is_empty()).then(|| text.new_terms.fill([&changes.join(text.and_also)]))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::record::tests::vehicle;
    use super::*;
    use crate::api_service::decode;

    fn daily(leaves: &str, to: &str, boarding_point: &str) -> Vehicle {
        let fields =
            json!({ "departureTime": leaves, "departure": "Alma", "destination": to, "boardingPoint": boarding_point });
        decode::from_value(&vehicle(fields)).unwrap()
    }

    #[test]
    fn a_change_names_the_new_value_before_the_booked_one_even_if_one_is_missing() {
        let booked = daily("le matin", "Amos", "Quai 3");
        for (now, words) in [
            (daily("le soir", "Amos", "Quai 3"), "Nouvel horaire : le soir, au lieu de le matin."),
            (daily("le matin", "Amos", " "), "Embarquement : « non précisé » au lieu de Quai 3."),
            (booked.clone(), "Le départ est de nouveau tel que vous l’avez réservé."),
        ] {
            assert_eq!(in_words(&booked, &now).replace('\u{a0}', " "), words);
        }
    }

    #[test]
    fn new_terms_name_only_what_differs() {
        let seen = daily("le matin", "Amos", "");
        let terms = |now: &Vehicle| new_terms(&seen, now, &Currency::default()).map(|it| it.replace('\u{a0}', " "));
        assert_eq!(terms(&seen), None);

        let expected = "Désormais : Alma → Baie au lieu de Alma → Amos ; Quai 9 au lieu de non précisé. \
                        Réservez à nouveau si cela vous convient.";
        assert_eq!(terms(&daily("le matin", "Baie", "Quai 9")).as_deref(), Some(expected));
    }
}
