//! Validates the vehicle form and converts its content for the cluster. Pure.

use serde::{Deserialize, Serialize};

use super::price;
use crate::api_service::endpoints::fleet::{Vehicle, VehicleFields};
use crate::api_service::endpoints::wire::WireTime;
use crate::booking::departure::{default_name, own_name};
use crate::components::form::Refusals;
use crate::components::time_field::EditedTime;
use crate::i18n::fleet::fleet;
use crate::i18n::form::FieldProblem;
use crate::time::{LocalTime, Moment, Occurs};

/// The number of seats that the contract allows.
pub const CAPACITY_LEAST: u32 = 1;
pub const CAPACITY_MOST: u32 = 80;

pub const NAME: &str = "vehicle-name";
pub const MAKE: &str = "vehicle-make";
pub const MODEL: &str = "vehicle-model";
pub const PLATE: &str = "vehicle-plate";
pub const CAPACITY: &str = "vehicle-capacity";
pub const DEPARTURE: &str = "vehicle-departure";
pub const DESTINATION: &str = "vehicle-destination";
pub const TIME: &str = "vehicle-time";
pub const ARRIVAL: &str = "vehicle-arrival";
pub const BOARDING: &str = "vehicle-boarding";
pub const PRICE: &str = "vehicle-price";

/// The number of text fields.
pub const FIELDS: usize = 11;

/// The content of the form as typed.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq, Serialize)]
#[serde(default)]
pub struct FormInput {
    pub name: String,
    pub make: String,
    pub model: String,
    pub plate: String,
    pub capacity: String,
    pub departure: String,
    pub destination: String,
    /// In the format of `<input type=datetime-local>`, on the clocks of the site.
    pub time: String,
    /// Like [`FormInput::time`].
    pub arrival: String,
    /// Where exactly passengers get on.
    pub boarding: String,
    pub price: String,
}

/// The times of the edited vehicle before they were edited.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct EditedTimes {
    pub leaves: EditedTime,
    pub arrives: EditedTime,
    /// Whether the vehicle had a place where passengers get on, which may have been deleted.
    pub had_boarding: bool,
    /// How long its trip, or that of the vehicle that it copies, has taken in milliseconds.
    pub length_ms: Option<f64>,
}

/// Parses the form for an unpublished vehicle of this provider. `like` is any time that the node wrote, whose form a new
/// one takes. If the vehicle is to be sold, `for_sale_at` is the present time: seats can only be sold with a route, a time
/// to come and a price.
///
/// # Errors
/// Returns every invalid field, in the order of the form.
pub fn read(
    typed: &FormInput,
    provider_id: &str,
    times: &EditedTimes,
    like: Option<&WireTime>,
    for_sale_at: Option<Moment>,
) -> Result<VehicleFields, Refusals> {
    let mut refusals = Refusals::new();
    let for_sale = for_sale_at.is_some();
    let mut text = |id, typed: &String, required: bool| {
        if required && typed.trim().is_empty() {
            refusals.push((id, FieldProblem::Missing));
        }
        typed.trim().to_owned()
    };
    let has_route = [&typed.departure, &typed.destination].iter().all(|end| !end.trim().is_empty());
    let name = text(NAME, &typed.name, !has_route);
    let departure = text(DEPARTURE, &typed.departure, for_sale);
    let destination = text(DESTINATION, &typed.destination, for_sale);
    let name = if name.is_empty() { default_name(&departure, &destination) } else { name };
    let [make, model, license_plate] = [&typed.make, &typed.model, &typed.plate].map(|text| text.trim().to_owned());
    let departure_time = refused(&mut refusals, TIME, read_departure(&typed.time, &times.leaves, like, for_sale_at));
    let arrival_time =
        refused(&mut refusals, ARRIVAL, read_arrival(&typed.arrival, times, departure_time.as_ref(), like));
    let moment = |time: &Option<WireTime>| time.as_ref().and_then(WireTime::moment);
    if let (Some(leaves), Some(arrives)) = (moment(&departure_time), moment(&arrival_time))
        && arrives <= leaves
    {
        refusals.push((ARRIVAL, FieldProblem::BeforeDeparture));
    }
    let price = match price::parse(&typed.price) {
        Ok(None) if for_sale => Err(FieldProblem::Missing),
        read => read,
    };
    let price = refused(&mut refusals, PRICE, price);
    let capacity = refused(&mut refusals, CAPACITY, read_capacity(&typed.capacity));
    if !refusals.is_empty() {
        return Err(refusals);
    }
    let optional = |text: String| Some(text).filter(|text| !text.is_empty());
    let boarding = optional(typed.boarding.trim().to_owned());
    Ok(VehicleFields {
        provider_id: provider_id.to_owned(),
        name,
        make,
        model,
        license_plate,
        capacity,
        departure: optional(departure),
        destination: optional(destination),
        departure_time,
        boarding_point: (boarding.is_some() || times.had_boarding).then_some(boarding),
        arrival_time: (arrival_time.is_some() || times.arrives.original.is_some()).then_some(arrival_time),
        price,
        published: false,
    })
}

/// Returns the value, or the default after noting why the field is invalid.
fn refused<T: Default>(refusals: &mut Refusals, id: &'static str, read: Result<T, FieldProblem>) -> T {
    read.unwrap_or_else(|problem| {
        refusals.push((id, problem));
        T::default()
    })
}

fn read_departure(
    typed: &str,
    time: &EditedTime,
    like: Option<&WireTime>,
    for_sale_at: Option<Moment>,
) -> Result<Option<WireTime>, FieldProblem> {
    let read = time.read(typed, like)?;
    let Some(now) = for_sale_at else { return Ok(read) };
    match &read {
        None => Err(FieldProblem::Missing),
        Some(time) if time.moment().is_some_and(|at| at < now) => Err(FieldProblem::Past),
        Some(_) => Ok(read),
    }
}

/// Reads the arrival. In the hour that the clocks repeat, it is the second one if that keeps the length of the trip, or if the
/// first is not after the departure.
fn read_arrival(
    typed: &str,
    times: &EditedTimes,
    leaves: Option<&WireTime>,
    like: Option<&WireTime>,
) -> Result<Option<WireTime>, FieldProblem> {
    let arrives = times.arrives.read(typed, like)?;
    match (LocalTime::parse(typed).map(LocalTime::occurs), leaves.and_then(WireTime::moment)) {
        (Some(Occurs::Twice { first, second }), Some(leaves))
            if first <= leaves || times.length_ms == Some(second.0 - leaves.0) =>
        {
            Ok(arrives.map(|time| if time.moment() == Some(second) { time } else { time.with(second) }))
        }
        _ => Ok(arrives),
    }
}

/// Returns how long the trip of a vehicle takes in milliseconds.
pub fn length_ms(vehicle: &Vehicle) -> Option<f64> {
    Some(vehicle.arrives_at()?.0 - vehicle.leaves_at()?.0).filter(|length| *length > 0.0)
}

/// Returns how long the trip in the form takes in milliseconds.
pub fn typed_length_ms(typed: &FormInput, times: &EditedTimes) -> Option<f64> {
    let leaves = times.leaves.read(&typed.time, None).ok()??;
    let arrives = read_arrival(&typed.arrival, times, Some(&leaves), None).ok()??;
    Some(arrives.moment()?.0 - leaves.moment()?.0).filter(|length| *length > 0.0)
}

/// Returns the length that the trip keeps when its departure is moved. While that is no time, it is the one it had.
pub fn length_to_keep(typed: &FormInput, times: &EditedTimes) -> Option<f64> {
    let has_departure = times.leaves.read(&typed.time, None).is_ok_and(|time| time.is_some());
    if has_departure || typed.arrival.is_empty() { typed_length_ms(typed, times) } else { times.length_ms }
}

/// Returns the content of the arrival for a trip of this length; `None` while the departure is no time.
pub fn arrival_after(typed: &FormInput, times: &EditedTimes, length_ms: f64) -> Option<String> {
    let leaves = times.leaves.read(&typed.time, None).ok()??.moment()?;
    Some(Moment(leaves.0 + length_ms).local().to_string())
}

fn read_capacity(text: &str) -> Result<u32, FieldProblem> {
    let text = text.trim();
    if text.is_empty() {
        return Err(FieldProblem::Missing);
    }
    let seats: u32 = text.parse().map_err(|_| FieldProblem::NotAWholeNumber)?;
    if (CAPACITY_LEAST..=CAPACITY_MOST).contains(&seats) {
        Ok(seats)
    } else {
        Err(FieldProblem::OutOfBounds { least: CAPACITY_LEAST, most: CAPACITY_MOST })
    }
}

/// Fills in the form with a vehicle.
pub fn filled_in(vehicle: &Vehicle) -> (FormInput, EditedTimes) {
    let text = |value: &Option<String>| value.clone().unwrap_or_default();
    let [leaves, arrives] = [&vehicle.departure_time, &vehicle.arrival_time].map(|time| EditedTime::of(time.clone()));
    let typed = FormInput {
        name: match (&vehicle.departure, &vehicle.destination) {
            // A name that was made of the route follows it.
            (Some(_), Some(_)) => own_name(vehicle).unwrap_or_default().to_owned(),
            _ => vehicle.name.clone(),
        },
        make: text(&vehicle.make),
        model: text(&vehicle.model),
        plate: text(&vehicle.license_plate),
        capacity: vehicle.capacity.to_string(),
        departure: text(&vehicle.departure),
        destination: text(&vehicle.destination),
        time: leaves.shown.clone(),
        arrival: arrives.shown.clone(),
        boarding: text(&vehicle.boarding_point),
        price: vehicle.price.map(price::written).unwrap_or_default(),
    };
    (
        typed,
        EditedTimes { leaves, arrives, had_boarding: vehicle.boarding_point.is_some(), length_ms: length_ms(vehicle) },
    )
}

/// Returns whether `vehicle` has the values in `fields`.
pub fn is_written(vehicle: &Vehicle, fields: &VehicleFields) -> bool {
    let same = |there: &Option<String>, here: &str| there.as_deref().unwrap_or_default().trim() == here;
    let same_option = |there: &Option<String>, here: &Option<String>| same(there, here.as_deref().unwrap_or_default());
    vehicle.name.trim() == fields.name
        && same(&vehicle.make, &fields.make)
        && same(&vehicle.model, &fields.model)
        && same(&vehicle.license_plate, &fields.license_plate)
        && vehicle.capacity == fields.capacity
        && same_option(&vehicle.departure, &fields.departure)
        && same_option(&vehicle.destination, &fields.destination)
        && vehicle.price == fields.price
        && is_same_time(vehicle.departure_time.as_ref(), fields.departure_time.as_ref())
}

/// Returns the names of the fields that were sent with a value, but not stored: some backends have no such field.
pub fn not_kept(vehicle: &Vehicle, fields: &VehicleFields) -> Vec<&'static str> {
    let text = fleet();
    let lost = [
        (text.route, fields.departure.is_some() && vehicle.departure.is_none()),
        (text.time, fields.departure_time.is_some() && vehicle.departure_time.is_none()),
        (text.arrival, fields.arrival_time.iter().flatten().count() > 0 && vehicle.arrival_time.is_none()),
        (text.boarding, fields.boarding_point.iter().flatten().count() > 0 && vehicle.boarding_point.is_none()),
        (text.price, fields.price.is_some() && vehicle.price.is_none()),
    ];
    // A label may end with "(optional)".
    lost.into_iter().filter(|(_, is_lost)| *is_lost).filter_map(|(label, _)| label.split(" (").next()).collect()
}

/// Compares two times regardless of their format. Free text is compared as it is.
pub fn is_same_time(there: Option<&WireTime>, here: Option<&WireTime>) -> bool {
    let text = |time: Option<&WireTime>| time.map(WireTime::to_string).unwrap_or_default();
    match (there.and_then(WireTime::moment), here.and_then(WireTime::moment)) {
        (Some(there), Some(here)) => there == here,
        _ => text(there) == text(here),
    }
}

impl FormInput {
    /// Returns the texts in the order of the form.
    pub fn texts(self) -> [String; FIELDS] {
        let Self { name, departure, destination, time, arrival, boarding, price, capacity, plate, make, model } = self;
        [name, departure, destination, time, arrival, boarding, price, capacity, plate, make, model]
    }

    pub fn of(
        [name, departure, destination, time, arrival, boarding, price, capacity, plate, make, model]: [String; FIELDS],
    ) -> Self {
        Self { name, departure, destination, time, arrival, boarding, price, capacity, plate, make, model }
    }

    /// Returns the content with every field that the user did not change taken from `present`. `initial` is the content
    /// with which the form was filled in.
    pub fn rebased(self, initial: &Self, present: Self) -> Self {
        let (mut texts, initial) = (self.texts(), initial.clone().texts());
        for ((typed, initial), present) in texts.iter_mut().zip(initial).zip(present.texts()) {
            if *typed == initial {
                *typed = present;
            }
        }
        Self::of(texts)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn typed() -> FormInput {
        FormInput {
            name: " Express 20 ".into(),
            make: "Prevost".into(),
            model: "H3".into(),
            plate: "FLV 020".into(),
            capacity: "56".into(),
            departure: "Montréal".into(),
            destination: " ".into(),
            time: "2026-05-04T10:20".into(),
            price: "1 234,50".into(),
            ..FormInput::default()
        }
    }

    /// Regression test: a form that was restored with half a departure published a trip of fifteen minutes.
    #[test]
    fn a_trip_keeps_its_length_while_its_departure_is_no_time() {
        let times = EditedTimes { length_ms: Some(9e6), ..EditedTimes::default() };
        let kept = |time: &str, arrival: &str| {
            length_to_keep(&FormInput { time: time.into(), arrival: arrival.into(), ..FormInput::default() }, &times)
        };
        assert_eq!([kept("", "2090-05-01T11:00"), kept("", "")], [Some(9e6), None]);
        assert_eq!(kept("2090-05-01T10:00", "2090-05-01T11:00"), Some(3.6e6));
    }

    #[test]
    fn what_was_not_typed_follows_a_change_that_was_made_elsewhere() {
        let initial = typed();
        let mine = FormInput { plate: "FLV 021".into(), ..typed() };
        let present = FormInput { price: "30".into(), plate: "OLD".into(), ..typed() };
        let saved = mine.rebased(&initial, present);
        assert_eq!((saved.plate.as_str(), saved.price.as_str()), ("FLV 021", "30"));
    }

    #[test]
    fn another_time_of_departure_is_another_vehicle_and_another_format_is_not() {
        let time = |time: &str| WireTime::Text(time.to_owned());
        let same = |there: &str, here: &str| is_same_time(Some(&time(there)), Some(&time(here)));
        assert!(same("2026-05-04T10:20:00Z", "2026-05-04T12:20:00.000+02:00"));
        assert!(!same("2026-05-04T10:20:00Z", "2026-05-04T10:21:00Z"));
        assert!(!is_same_time(None, Some(&time("2026-05-04T10:21:00Z"))) && same(" mardi ", "mardi"));
    }

    #[test]
    fn a_form_that_is_filled_in_well_is_read_without_the_space_around_the_texts() {
        let fields = read(&typed(), "p-1", &EditedTimes::default(), None, None).unwrap_or_default();
        assert_eq!(fields.name, "Express 20");
        assert_eq!((fields.capacity, fields.price), (56, Some(1234.5)));
        assert_eq!(fields.destination, None);
        assert_eq!(fields.departure_time, Some(WireTime::Text("2026-05-04T10:20:00.000Z".into())));
    }

    #[test]
    fn every_field_that_cannot_be_used_is_named_with_its_reason_at_once() {
        let typed = FormInput {
            capacity: "81".into(),
            price: "-1".into(),
            time: "soon".into(),
            name: " ".into(),
            plate: String::new(),
            ..typed()
        };
        let bounds = FieldProblem::OutOfBounds { least: 1, most: 80 };
        assert_eq!(
            read(&typed, "p", &EditedTimes::default(), None, None),
            Err(vec![
                (NAME, FieldProblem::Missing),
                (TIME, FieldProblem::NotATime),
                (PRICE, FieldProblem::Negative),
                (CAPACITY, bounds),
            ])
        );
    }

    #[test]
    fn a_number_of_seats_is_whole_and_within_the_contract() {
        assert_eq!((read_capacity("1"), read_capacity("80 ")), (Ok(1), Ok(80)));
        assert_eq!(read_capacity(""), Err(FieldProblem::Missing));
        for text in ["12.5", "twelve", "-20", "1e1"] {
            assert_eq!(read_capacity(text), Err(FieldProblem::NotAWholeNumber), "{text}");
        }
        assert!(matches!(read_capacity("81"), Err(FieldProblem::OutOfBounds { .. })));
    }

    fn vehicle(time: Option<&str>) -> Vehicle {
        let text = |text: &str| Some(text.to_owned());
        Vehicle {
            id: "v".into(),
            name: "Express 20".into(),
            make: text("Prevost"),
            model: text("H3"),
            license_plate: text("FLV 020"),
            capacity: 56,
            published: true,
            provider_id: "p".into(),
            departure: text("Montréal"),
            destination: None,
            departure_time: time.map(|time| WireTime::Text(time.to_owned())),
            price: Some(34.5),
            boarding_point: None,
            arrival_time: None,
        }
    }

    #[test]
    fn what_cannot_be_sold_cannot_be_published() {
        let now = Moment::parse("2026-05-04T12:00:00Z");
        let problems = |typed: &FormInput| {
            let read = read(typed, "p", &EditedTimes::default(), None, now);
            read.err().unwrap_or_default().into_iter().map(|(id, _)| id).collect::<Vec<_>>()
        };
        let empty = FormInput { name: "Express 20".into(), capacity: "1".into(), ..FormInput::default() };
        assert_eq!(problems(&empty), [DEPARTURE, DESTINATION, TIME, PRICE]);
        let past = FormInput { destination: "Québec".into(), ..typed() };
        assert_eq!(problems(&past), [TIME], "it left at 10:20");
        assert!(problems(&FormInput { time: "2026-05-04T14:00".into(), ..past }).is_empty());
    }

    #[test]
    fn a_bus_arrives_after_it_has_left_and_a_deleted_place_is_deleted_at_the_node() {
        let with = |arrival: &str| FormInput { arrival: arrival.into(), ..typed() };
        let read = |typed: &FormInput, times: &EditedTimes| read(typed, "p", times, None, None);
        let new = EditedTimes::default();
        assert_eq!(read(&with("2026-05-04T10:20"), &new), Err(vec![(ARRIVAL, FieldProblem::BeforeDeparture)]));
        assert!(read(&with("2026-05-04T12:20"), &new).is_ok_and(|fields| fields.arrival_time.is_some()));
        let had = EditedTimes { had_boarding: true, ..EditedTimes::default() };
        let sent = |times| read(&typed(), times).unwrap_or_default().boarding_point;
        assert_eq!((sent(&new), sent(&had)), (None, Some(None)));
    }

    #[test]
    fn what_a_backend_does_not_keep_is_named() {
        let (typed, times) = filled_in(&vehicle(Some("2026-05-04T10:20:00Z")));
        let fields = read(&typed, "p", &times, None, None).unwrap_or_default();
        assert!(not_kept(&vehicle(Some("2026-05-04T10:20:00Z")), &fields).is_empty());
        let bare = Vehicle { departure: None, price: None, ..vehicle(None) };
        assert_eq!(not_kept(&bare, &fields).len(), 3);
    }

    #[test]
    fn a_departure_time_that_is_not_touched_goes_back_as_it_came() {
        for original in ["2026-05-04T10:20:31Z", "tous les matins"] {
            let (typed, time) = filled_in(&vehicle(Some(original)));
            let fields = read(&typed, "p", &time, None, None).unwrap_or_default();
            assert_eq!(fields.departure_time, Some(WireTime::Text(original.into())));
        }
        let (typed, time) = filled_in(&vehicle(Some("2026-05-04T10:20:31Z")));
        let cleared = read(&FormInput { time: String::new(), ..typed }, "p", &time, None, None).unwrap_or_default();
        assert_eq!(cleared.departure_time, None, "a deleted time is not sent");
    }

    #[test]
    fn a_vehicle_is_written_when_everything_that_was_sent_is_there() {
        let (typed, time) = filled_in(&vehicle(None));
        let fields = read(&typed, "p", &time, None, None).unwrap_or_default();
        assert!(is_written(&vehicle(None), &fields));
        assert!(!is_written(&Vehicle { capacity: 55, ..vehicle(None) }, &fields));
        assert!(!is_written(&Vehicle { destination: Some("Québec".into()), ..vehicle(None) }, &fields));
    }

    #[test]
    fn a_trip_that_is_moved_keeps_its_length_across_midnight_and_a_change_of_the_clocks() {
        crate::time::zone::set_site(Some("Europe/Paris".into()));
        let vehicle = serde_json::json!({ "id": "v", "providerId": "p", "capacity": 4, "departure": "Lyon", "destination": "Nice",
            "departureTime": "2026-05-04T06:30:00Z", "arrivalTime": "2026-05-04T09:00:00Z" });
        let (typed, times) = filled_in(&serde_json::from_value(vehicle).unwrap());
        let length = typed_length_ms(&typed, &times).unwrap();
        for (leaves, arrives) in [
            ("2026-05-04T10:45", "2026-05-04T13:15"),
            ("2026-05-08T23:00", "2026-05-09T01:30"),
            ("2026-03-29T01:00", "2026-03-29T04:30"),
            ("2026-10-25T00:00", "2026-10-25T02:30"),
            ("2026-10-25T01:00", "2026-10-25T02:30"),
        ] {
            let moved = FormInput { time: leaves.to_owned(), ..typed.clone() };
            let moved = FormInput { arrival: arrival_after(&moved, &times, length).unwrap(), ..moved };
            let sent = read(&moved, "p", &times, None, None).unwrap();
            let [from, to] =
                [sent.departure_time, sent.arrival_time.flatten()].map(|time| time.unwrap().moment().unwrap());
            assert_eq!(
                (moved.arrival.as_str(), to.0 - from.0, sent.name.as_str()),
                (arrives, 9_000_000.0, "Lyon → Nice")
            );
        }
    }

    #[test]
    fn a_vehicle_that_differs_in_any_field_is_not_the_one_that_was_sent() {
        let (typed, times) = filled_in(&vehicle(None));
        let fields = read(&typed, "p", &times, None, None).unwrap();
        let other = || Some("other".to_owned());

        for stored in [
            Vehicle { name: "other".into(), ..vehicle(None) },
            Vehicle { make: other(), ..vehicle(None) },
            Vehicle { model: other(), ..vehicle(None) },
            Vehicle { license_plate: other(), ..vehicle(None) },
            Vehicle { departure: other(), ..vehicle(None) },
            Vehicle { price: Some(35.0), ..vehicle(None) },
            vehicle(Some("2026-05-04T10:20:00Z")),
        ] {
            assert!(!is_written(&stored, &fields), "{stored:?}");
        }
    }

    #[test]
    fn each_value_that_a_backend_drops_is_named_by_its_own_label() {
        let arrival_time = Some(WireTime::Text("2026-05-04T12:20:00Z".into()));
        let whole =
            Vehicle { arrival_time, boarding_point: Some("Quai 2".into()), ..vehicle(Some("2026-05-04T10:20:00Z")) };
        let (typed, times) = filled_in(&whole);
        let fields = read(&typed, "p", &times, None, None).unwrap();

        for (stored, label) in [
            (Vehicle { departure: None, ..whole.clone() }, "Route"),
            (Vehicle { departure_time: None, ..whole.clone() }, "Departure time"),
            (Vehicle { arrival_time: None, ..whole.clone() }, "Arrival time"),
            (Vehicle { boarding_point: None, ..whole.clone() }, "Boarding point"),
            (Vehicle { price: None, ..whole }, "Price"),
        ] {
            assert_eq!(crate::i18n::speaking(crate::i18n::Lang::En, || not_kept(&stored, &fields)), [label]);
        }
    }

    #[test]
    fn a_deleted_arrival_is_deleted_at_the_node_and_one_that_never_was_is_not_sent() {
        let sent = |arrival: Option<&str>| {
            let arrival_time = arrival.map(|time| WireTime::Text(time.into()));
            let (typed, times) = filled_in(&Vehicle { arrival_time, ..vehicle(Some("2026-05-04T10:20:00Z")) });
            read(&FormInput { arrival: String::new(), ..typed }, "p", &times, None, None).unwrap().arrival_time
        };
        assert_eq!((sent(Some("2026-05-04T12:20:00Z")), sent(None)), (Some(None), None));
    }

    #[test]
    fn a_name_that_was_made_of_the_route_follows_it() {
        let unnamed =
            Vehicle { name: "Montréal → Québec".into(), destination: Some("Québec".into()), ..vehicle(None) };
        let (typed, times) = filled_in(&unnamed);
        let sent = read(&FormInput { destination: "Lévis".into(), ..typed }, "p", &times, None, None).unwrap();
        assert_eq!(sent.name, "Montréal → Lévis");
    }
}
