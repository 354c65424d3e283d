//! The values of a departure in words, to say which of them have changed.

use crate::api_service::endpoints::fleet::Vehicle;
use crate::booking::seats::vehicle_name;
use crate::i18n::format::Currency;
use crate::i18n::ticket::ticket;
use crate::i18n::times;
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

/// Returns the sentence that says which of route, boarding point and arrival are not as `booked`; `None` if all are.
pub fn since_booking(booked: &Vehicle, now: &Vehicle) -> Option<String> {
    let text = ticket();
    let values: [(Value, &str); 3] =
        [(route, text.the_route), (boarding_point, text.the_boarding_point), (arrival, text.the_arrival)];
    let changed = values.into_iter().filter(|(value, _)| value(booked) != value(now));
    let names: Vec<&str> = changed.map(|(_, name)| name).collect();
    (!names.is_empty()).then(|| text.changed_since_booking.fill([&names.join(", ")]))
}

/// Returns the sentence that offers the terms of `now` to a traveller who chose those of `seen`; `None` if they read the same.
pub fn new_terms(seen: &Vehicle, now: &Vehicle, currency: &Currency) -> Option<String> {
    let text = ticket();
    let is_same_day = day(seen) == day(now);
    let when = |vehicle: &Vehicle| {
        if is_same_day { time(vehicle) } else { vehicle.departure_time.as_ref().map(times::written) }
    };
    let price = |vehicle: &Vehicle| vehicle.price.map(|price| currency.price(price));
    let values = |vehicle: &Vehicle| {
        [when(vehicle), price(vehicle), route(vehicle), boarding_point(vehicle)]
            .map(|value| value.unwrap_or_else(|| text.not_stated.to_owned()))
    };
    let changed = values(now).into_iter().zip(values(seen)).filter(|(now, seen)| now != seen);
    let changes: Vec<String> = changed.map(|(now, seen)| text.instead_of.fill([&now, &seen])).collect();
    (!changes.is_empty()).then(|| text.new_terms.fill([&changes.join(text.and_also)]))
}
