//! Repeats a departure on other days, at the same time on the clocks of the site. Pure.

use super::fields::length_ms;
use crate::api_service::endpoints::fleet::{Vehicle, VehicleFields};
use crate::api_service::endpoints::offers::Offer;
use crate::api_service::endpoints::wire::WireTime;
use crate::components::plain::plain;
use crate::time::{Day, LocalTime, Moment, Occurs};

/// Maximum number of departures to create at once, each with a request: every day of four weeks.
pub const MOST: usize = 28;

/// The days of a week, Monday first.
pub type Weekdays = [bool; 7];

/// Returns the place of a day in its week; 0 is Monday.
pub fn weekday(day: Day) -> usize {
    // 5 January 1970 was a Monday.
    let monday = Day::new(1970, 1, 5).map_or(0, |monday| day.since(monday));
    usize::try_from(monday.rem_euclid(7)).unwrap_or_default()
}

/// What repeating a departure comes to.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// The departures to create. If there are more than [`MOST`], the plan ends with the first one too many.
    pub new: Vec<Repeated>,
    /// The days that have this departure already.
    pub existing: Vec<Day>,
    /// The days on which the clocks skip its time.
    pub skipped: Vec<Day>,
}

impl Plan {
    /// Plans `vehicle` on the `weekdays` after its own day, up to and including `last`, but not in the past. `all` are the
    /// provider's departures.
    pub fn of(vehicle: &Vehicle, all: &[Offer], weekdays: Weekdays, last: Day, now: Moment) -> Self {
        let mut plan = Self::default();
        let Some(leaves) = vehicle.leaves_at().map(Moment::local).filter(|_| weekdays.contains(&true)) else {
            return plan;
        };
        let length_ms = length_ms(vehicle);
        let alike = all.iter().map(|offer| &offer.vehicle).filter(|other| is_alike(vehicle, other));
        // Compared on the clocks and to the minute, as travellers read them.
        let times = alike.filter_map(Vehicle::leaves_at).map(Moment::local);
        let taken: Vec<Day> = times.filter(|at| at.time_of_day() == leaves.time_of_day()).map(LocalTime::day).collect();
        let first = leaves.day().max(now.day().plus(-1));
        let days = (1..=last.since(first)).map(|days| first.plus(days));
        for day in days.filter(|day| weekdays[weekday(*day)]) {
            match on_day(leaves, length_ms, day) {
                Some(times) if times.leaves <= now => {}
                Some(_) if taken.contains(&day) => plan.existing.push(day),
                Some(times) => plan.new.push(times),
                None => plan.skipped.push(day),
            }
            if plan.new.len() > MOST {
                break;
            }
        }
        plan
    }
}

/// Returns the times for a copy of `vehicle`: the first day after its own and after today that does not have it yet.
pub fn next_free(vehicle: &Vehicle, all: &[Offer], now: Moment) -> Option<Repeated> {
    let last = vehicle.leaves_at()?.day().max(now.day()).plus(all.len() as i64 + 2);
    Plan::of(vehicle, all, [true; 7], last, now).new.into_iter().find(|times| times.leaves.day() > now.day())
}

/// Returns whether two departures at the same time would be the same one twice. A second bus on the route is not.
pub fn is_alike(one: &Vehicle, other: &Vehicle) -> bool {
    let letters = |text: Option<&str>| plain(text.unwrap_or_default()).replace(' ', "");
    let route = |vehicle: &Vehicle| match [&vehicle.departure, &vehicle.destination].map(|end| letters(end.as_deref()))
    {
        [from, to] if from.is_empty() && to.is_empty() => [letters(Some(&vehicle.name)), to],
        route => route,
    };
    let plate = |vehicle: &Vehicle| Some(letters(vehicle.license_plate.as_deref())).filter(|plate| !plate.is_empty());
    route(one) == route(other) && plate(one).zip(plate(other)).is_none_or(|(one, other)| one == other)
}

/// The moment of a departure on another day, and that of its arrival.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Repeated {
    pub leaves: Moment,
    pub arrives: Option<Moment>,
}

/// Returns the times of a departure on `day`; `None` if the clocks skip its time of day then. The trip keeps its length, also
/// when the clocks change during it.
fn on_day(leaves: LocalTime, length_ms: Option<f64>, day: Day) -> Option<Repeated> {
    let at = match leaves.on(day).occurs() {
        Occurs::Once(at) | Occurs::Twice { first: at, .. } => at,
        Occurs::Never { .. } => return None,
    };
    Some(Repeated { leaves: at, arrives: length_ms.map(|length| Moment(at.0 + length)) })
}

/// Returns the fields of a new vehicle like `vehicle`, which leaves at another time. It is published if the other one is.
pub fn fields(vehicle: &Vehicle, times: Repeated) -> VehicleFields {
    let text = |text: &Option<String>| text.clone().unwrap_or_default();
    let like =
        |time: &Option<WireTime>, at: Moment| time.as_ref().map_or_else(|| WireTime::of(at), |time| time.with(at));
    VehicleFields {
        provider_id: vehicle.provider_id.clone(),
        name: vehicle.name.clone(),
        make: text(&vehicle.make),
        model: text(&vehicle.model),
        license_plate: text(&vehicle.license_plate),
        capacity: vehicle.capacity,
        departure: vehicle.departure.clone(),
        destination: vehicle.destination.clone(),
        departure_time: Some(like(&vehicle.departure_time, times.leaves)),
        boarding_point: vehicle.boarding_point.clone().map(Some),
        arrival_time: times.arrives.map(|at| Some(like(&vehicle.arrival_time, at))),
        price: vehicle.price,
        published: vehicle.published,
    }
}

#[cfg(test)]
mod tests {
    use super::super::samples::vehicle;
    use super::*;
    use crate::time::zone;

    fn day(text: &str) -> Day {
        Day::parse(text).unwrap()
    }

    const MONDAYS: Weekdays = [true, false, false, false, false, false, false];

    fn leaving(at: &str) -> Vehicle {
        Vehicle { license_plate: Some("FLV 020".into()), ..vehicle(at, Some(at)) }
    }

    fn offers(all: &[Vehicle]) -> Vec<Offer> {
        all.iter().map(|vehicle| Offer { vehicle: vehicle.clone(), free_seats: None, called_off: None }).collect()
    }

    fn now() -> Moment {
        Moment::parse("2026-03-01T00:00Z").unwrap()
    }

    /// Repeats the first of `all`, and returns the new and the existing days of the month.
    fn planned(all: &[Vehicle], weekdays: Weekdays, last: &str) -> (Vec<u32>, Vec<u32>) {
        zone::set_site(Some("Europe/Paris".into()));
        let plan = Plan::of(&all[0], &offers(all), weekdays, day(last), now());
        let of_month = |day: Day| day.midnight().components()[2];
        let new = plan.new.iter().map(|times| of_month(times.leaves.day())).collect();
        (new, plan.existing.into_iter().map(of_month).collect())
    }

    #[test]
    fn a_departure_is_repeated_on_the_chosen_days_of_the_week() {
        // 4 May 2026 is a Monday.
        let all = [leaving("2026-05-04T08:20Z")];
        assert!(planned(&all, [false; 7], "2026-06-04").0.is_empty());
        assert_eq!(planned(&all, [true, false, false, false, true, false, false], "2026-05-18").0, [8, 11, 15, 18]);
        assert!(planned(&all, [true; 7], "2026-05-01").0.is_empty());
        assert_eq!(planned(&all, [true; 7], "2126-05-01").0.len(), MOST + 1);
    }

    /// Regression test: a departure that was repeated twice over the same weeks was on sale twice.
    #[test]
    fn days_that_have_the_departure_are_left_out_whichever_of_them_is_repeated() {
        let mondays = ["2026-05-04T08:20Z", "2026-05-11T08:20Z", "2026-05-25T10:20:30+02:00"].map(leaving);
        assert_eq!(planned(&mondays, MONDAYS, "2026-06-01"), (vec![18, 1], vec![11, 25]));
        let copy = Vehicle { name: "Copie".into(), departure: Some("LYON ".into()), ..mondays[1].clone() };
        let unnumbered = Vehicle { license_plate: None, ..mondays[2].clone() };
        assert_eq!(planned(&[copy, unnumbered], MONDAYS, "2026-06-01"), (vec![18, 1], vec![25]));
    }

    #[test]
    fn a_departure_is_recognised_by_the_clocks_when_they_change() {
        let spring = ["2026-03-23T09:20Z", "2026-03-30T08:20Z", "2026-04-06T09:20Z"].map(leaving);
        assert_eq!(planned(&spring, MONDAYS, "2026-04-06"), (vec![6], vec![30]));
        let second_half_past_two = ["2026-10-24T00:30Z", "2026-10-25T01:30Z"].map(leaving);
        assert_eq!(planned(&second_half_past_two, [true; 7], "2026-10-26"), (vec![26], vec![25]));
    }

    #[test]
    fn another_time_another_direction_and_a_second_bus_are_other_departures() {
        let same = leaving("2026-05-11T08:20Z");
        let all = [
            leaving("2026-05-04T08:20Z"),
            leaving("2026-05-11T08:21Z"),
            Vehicle { departure: same.destination.clone(), destination: same.departure.clone(), ..same.clone() },
            Vehicle { license_plate: Some("FLV 021".into()), ..same },
        ];
        assert_eq!(planned(&all, MONDAYS, "2026-05-11"), (vec![11], vec![]));
    }

    #[test]
    fn existing_days_do_not_count_towards_the_limit_and_a_copy_begins_after_them() {
        let all: Vec<Vehicle> = (1..=31).map(|day| leaving(&format!("2026-05-{day:02}T08:20Z"))).collect();
        assert_eq!(planned(&all, [true; 7], "2026-06-02").0, [1, 2]);
        assert_eq!(next_free(&all[0], &offers(&all), now()).map(|times| times.leaves.day()), Some(day("2026-06-01")));
    }

    #[test]
    fn a_departure_keeps_its_time_of_day_when_the_clocks_change_and_leaves_out_a_time_that_they_skip() {
        zone::set_site(Some("Europe/Paris".into()));
        let at = |time: &str, on: &str| {
            let time = LocalTime::parse(time).unwrap();
            on_day(time, None, day(on)).map(|times| times.leaves.to_iso())
        };
        assert_eq!(at("2026-03-27T10:20", "2026-03-28").as_deref(), Some("2026-03-28T09:20:00.000Z"));
        assert_eq!(at("2026-03-27T10:20", "2026-03-29").as_deref(), Some("2026-03-29T08:20:00.000Z"));
        assert_eq!(at("2026-03-28T02:30", "2026-03-29"), None, "this time does not exist");
        assert_eq!(at("2026-10-24T02:30", "2026-10-25").as_deref(), Some("2026-10-25T00:30:00.000Z"));
    }

    #[test]
    fn a_bus_that_arrives_on_the_next_day_does_so_every_time() {
        zone::set_site(Some("Europe/Paris".into()));
        let time = |text: &str| LocalTime::parse(text).unwrap();
        let arrives = |on: &str| {
            let repeated = on_day(time("2026-03-04T22:00"), Some(8.0 * 3_600_000.0), day(on)).unwrap();
            repeated.arrives.unwrap().local().to_string()
        };
        let expected = ["2026-05-12T06:00", "2026-03-29T07:00", "2026-10-25T05:00"];
        assert_eq!(["2026-05-11", "2026-03-28", "2026-10-24"].map(arrives), expected, "after eight hours");
    }

    #[test]
    fn a_departure_of_the_past_is_repeated_from_today_if_its_time_is_to_come_and_copied_to_tomorrow() {
        let all = [leaving("2026-02-02T08:20Z")];
        assert_eq!(planned(&all, [true; 7], "2026-03-02").0, [1, 2]);
        assert_eq!(planned(&[leaving("2026-02-01T23:30Z")], [true; 7], "2026-03-02").0, [2], "it is 01:00 in Paris");
        assert_eq!(next_free(&all[0], &offers(&all), now()).map(|times| times.leaves.day()), Some(day("2026-03-02")));
    }

    #[test]
    fn the_day_on_which_the_clocks_skip_the_time_is_named() {
        zone::set_site(Some("Europe/Paris".into()));
        let plan = Plan::of(&leaving("2026-03-28T01:30Z"), &[], [true; 7], day("2026-03-30"), now());
        assert_eq!((plan.new.len(), plan.existing, plan.skipped), (1, vec![], vec![day("2026-03-29")]));
    }

    #[test]
    fn departures_without_a_route_are_told_apart_by_their_names() {
        let named =
            |name: &str| Vehicle { name: name.into(), departure: None, destination: None, ..vehicle("v", None) };
        assert!(is_alike(&named("Navette 1"), &named("navette1")));
        assert!(!is_alike(&named("Navette 1"), &named("Navette 2")));
    }
}
