//! The passengers whom the search finds. Their reservations are requested once when a search begins, and not otherwise.

use leptos::prelude::*;

use super::bookings::{SeatBooking, by_seat};
use super::fleet::{Fleet, find};
use super::listing::{begin_words, rank};
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::reservations::Reservation;
use crate::booking::departure::called;
use crate::booking::trips::trip::reference;
use crate::components::plain::plain;
use crate::components::unique::unique_by;
use crate::data::{Query, Remote};
use crate::i18n::departures::departures;
use crate::i18n::errors::error_text;
use crate::time::Moment;

/// Fewer characters would find nearly everybody.
const LEAST_CHARS: usize = 2;
/// Fewer digits are rather a part of a plate or of a reference.
const LEAST_DIGITS: usize = 4;
/// The digits of the shortest phone numbers, without any prefix.
const WHOLE_NUMBER: usize = 7;
/// The number of latest reservations that are searched.
const SEARCHED: usize = 5_000;
const DISPLAYED: usize = 10;

/// Returns whether `typed` is the beginning of the passenger's names or reference, or a part of the phone number.
fn describes(typed: &str, reservation: &Reservation) -> bool {
    // A number is dialled with a 0 or with the code of its country, and may be stored in the other way.
    let digits =
        |text: &str| text.matches(|one: char| one.is_ascii_digit()).skip_while(|one| *one == "0").collect::<String>();
    let number = digits(typed);
    let is_number = number.len() >= LEAST_DIGITS && !typed.contains(char::is_alphabetic);
    let is_it = |stored: String| stored.contains(&number) || stored.len() >= WHOLE_NUMBER && number.ends_with(&stored);
    let has_it = || reservation.passenger_phone.as_deref().map(digits).is_some_and(is_it);
    let texts = [reservation.passenger().to_owned(), reference(reservation)];
    (is_number && has_it()) || begin_words(&plain(typed), texts.iter())
}

/// Returns the first version of each reservation.
fn newest<'a>(versions: impl Iterator<Item = &'a SeatBooking>) -> Vec<SeatBooking> {
    unique_by(versions.cloned().collect(), |one: &SeatBooking| one.reservation.id.clone())
}

/// Returns the seats that the passenger holds on the departure, if the backend has sent their labels.
fn seats_of(passenger: &Reservation, known: &[SeatBooking]) -> String {
    let is_held = |SeatBooking { reservation: one, seat }: &&SeatBooking| {
        one.user_id == passenger.user_id
            && one.vehicle_id == passenger.vehicle_id
            && one.holds()
            && !seat.is_empty()
            && *seat != one.seat_id
    };
    let held = by_seat(known.iter().filter(is_held).cloned().collect());
    held.into_iter().map(|one| one.seat).collect::<Vec<_>>().join(", ")
}

/// A handle to what was found. It is `Copy`.
#[derive(Clone, Copy)]
pub struct FoundPassengers {
    all: Remote<Vec<SeatBooking>>,
    /// The backend does not say what its passengers are called.
    has_no_names: Memo<bool>,
    /// One entry for each passenger and departure, in the order of the departures.
    found: Memo<Vec<SeatBooking>>,
}

impl FoundPassengers {
    pub fn new(state: Fleet) -> Self {
        let typed = Memo::new(move |_| {
            let typed = state.address.with(|address| address.filter.words.clone());
            (plain(&typed).trim().chars().count() >= LEAST_CHARS && !typed.contains(['→', '>'])).then_some(typed)
        });
        let all = Query::keyed(Memo::new(move |_| typed.with(Option::is_some)), |api, is_searched| async move {
            let booked =
                |reservation, seat: Option<String>| SeatBooking { reservation, seat: seat.unwrap_or_default() };
            match (is_searched, api.has_seat_counts()) {
                (false, _) => Ok(Partial::whole(Vec::new())),
                (true, false) => {
                    Ok(api.reservations().await?.map(|all| all.into_iter().map(|one| booked(one, None)).collect()))
                }
                (true, true) => {
                    let tickets = api.latest_reservations(SEARCHED).await?;
                    Ok(tickets.map(|all| all.into_iter().map(|one| booked(one.reservation, one.seat_label)).collect()))
                }
            }
        });
        let all = all.start();
        // What the page has displayed during a search is newer than the request with which that began.
        let displayed = Memo::new(move |before: Option<&Vec<SeatBooking>>| {
            if typed.read().is_none() {
                return Vec::new();
            }
            newest(state.bookings.shown.value().read().iter().chain(before).flatten())
        });
        let known = Memo::new(move |_| newest(displayed.read().iter().chain(all.value().read().iter().flatten())));
        let found = Memo::new(move |_| {
            let Some(typed) = typed.get() else { return Vec::new() };
            let mut found: Vec<SeatBooking> =
                known.read().iter().filter(|one| describes(&typed, &one.reservation)).cloned().collect();
            failover::sort::by(&mut found, |SeatBooking { reservation: a, .. }, SeatBooking { reservation: b, .. }| {
                b.holds().cmp(&a.holds()).then_with(|| a.newer_first(b))
            });
            let (day, now) = (state.address.with(|address| address.filter.day), state.now.get());
            let dated = |one: SeatBooking| {
                let leaves = state.with_offers(|all| find(all, &one.reservation.vehicle_id)?.vehicle.leaves_at());
                let is_on_day = day.is_none() || leaves.map(Moment::day) == day;
                is_on_day.then(|| ((!one.reservation.holds(), rank(leaves, now)), one))
            };
            let mut found: Vec<_> =
                unique_by(found, |one| reference(&one.reservation)).into_iter().filter_map(dated).collect();
            failover::sort::by_key(&mut found, |(place, _)| *place);
            for (_, one) in found.iter_mut().take(DISPLAYED) {
                one.seat = seats_of(&one.reservation, &known.read());
            }
            found.into_iter().map(|(_, one)| one).collect()
        });
        let is_nameless = |one: &SeatBooking| one.reservation.passenger_name.is_none();
        let has_no_names = Memo::new(move |_| known.with(|all| !all.is_empty() && all.iter().all(is_nameless)));
        Self { all, has_no_names, found }
    }

    /// Returns whether somebody was found, or may yet be.
    pub fn has_some(self) -> bool {
        self.found.with(|found| !found.is_empty()) || self.all.request().running().get()
    }

    /// Returns how many passengers were found, in words; `None` if nobody was.
    pub fn in_words(self) -> Option<String> {
        let count = self.found.with(Vec::len);
        (count > 0).then(|| departures().found_passengers.of(count).number(count as u64))
    }

    pub fn view(self, state: Fleet) -> impl IntoView {
        let line = move |SeatBooking { reservation, seat }| {
            let (id, known) = (reservation.vehicle_id.clone(), reservation.vehicle_id.clone());
            let cancelled = (!reservation.holds()).then(|| departures().reservation_cancelled.to_owned());
            let details = [
                Some(reference(&reservation)),
                (!seat.is_empty()).then_some(seat),
                reservation.passenger_phone.clone(),
                cancelled,
            ];
            view! {
                <li>
                    <a href=move || state.here().opening(Some(&id)).link() data-noscroll data-testid="found-passenger">
                        <strong><bdi>{reservation.passenger().to_owned()}</bdi></strong>
                        " · "
                        {move || state.vehicle(&known).as_ref().map_or_else(|| departures().deleted.to_owned(), called)}
                    </a>
                    <div class="muted">{details.into_iter().flatten().collect::<Vec<_>>().join(" · ")}</div>
                </li>
            }
        };
        let note = move || {
            let text = departures();
            let failed =
                self.all.request().error().with(|error| Some(text.not_searched.fill([&error_text(error.as_ref()?)])));
            let is_cut = self.all.value().with(|all| all.as_ref().is_some_and(|all| all.len() == SEARCHED));
            let more = self.found.with(Vec::len).checked_sub(DISPLAYED).filter(|more| *more > 0);
            failed
                .or_else(|| Some(text.more_passengers.number(more? as u64)))
                .or_else(|| is_cut.then(|| text.latest_searched.number(SEARCHED as u64)))
                .or_else(|| (self.has_no_names.get() && !self.has_some()).then(|| text.references_only.to_owned()))
        };
        let first = move || self.found.with(|found| found.iter().take(DISPLAYED).cloned().collect::<Vec<_>>());
        view! {
            <ul
                class="found-passengers"
                aria-label=|| departures().passengers
                hidden=move || self.found.with(Vec::is_empty)
            >
                <For
                    each=first
                    key=|one| (format!("{} {}", one.reservation.id, one.seat), one.reservation.holds())
                    let:found
                >
                    {line(found)}
                </For>
            </ul>
            <p class="field-note found-note">{note}</p>
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::samples::booked;
    use super::*;

    #[test]
    fn a_passenger_is_found_by_name_reference_or_phone_as_people_type_them() {
        let booked = serde_json::json!({ "id": "r", "userId": "u", "providerId": "p", "vehicleId": "v", "seatId": "s",
            "status": "COMMITTED", "passengerName": "Éloïse Saint-Pierre", "passengerPhone": "+33 6 12 34 56 78" });
        let booked: Reservation = serde_json::from_value(booked).unwrap();
        for typed in ["eloise", "pierre él", "SAINT-P", &reference(&booked).to_lowercase(), "06 12 34 56 78", "5678"] {
            assert!(describes(typed, &booked), "{typed}");
        }
        for typed in ["loise", "eloise martin", "78", "06 12 34 56 79"] {
            assert!(!describes(typed, &booked), "{typed}");
        }
        for (stored, typed) in [("(514) 555-0142", "+1 514 555 0142"), ("06 12 34 56 78", "0033 6 12 34 56 78")] {
            let booked = Reservation { passenger_phone: Some(stored.to_owned()), ..booked.clone() };
            assert!(describes(typed, &booked), "{typed}");
        }
    }

    #[test]
    fn a_plate_or_a_short_number_finds_nobody_by_the_phone() {
        let is_found = |(stored, typed): (&str, &str)| {
            let passenger_phone = Some(stored.to_owned());
            describes(typed, &Reservation { passenger_phone, ..booked("v", "1A", "COMMITTED").reservation })
        };
        let strangers = [("555 0142", "FLV 5550"), ("555 0142", "142"), ("5142", "418 555 5142"), ("", "5550")];
        assert_eq!(strangers.map(is_found), [false; 4]);
        assert!(is_found(("555 0142", "418 555 0142")));
    }

    #[test]
    fn a_passenger_has_the_labelled_seats_that_are_held_on_this_departure() {
        let labelled = |vehicle, label: &str, status| SeatBooking {
            seat: label.to_owned(),
            ..booked(vehicle, &format!("seat-{label}"), status)
        };
        let mut of_another = labelled("v", "3A", "COMMITTED");
        of_another.reservation.user_id = "another".into();
        let known = [
            labelled("v", "10A", "COMMITTED"),
            labelled("v", "2B", "PENDING"),
            labelled("v", "1A", "CANCELLED"),
            labelled("w", "1B", "COMMITTED"),
            labelled("v", "", "COMMITTED"),
            booked("v", "only-an-id", "COMMITTED"),
            of_another,
        ];

        assert_eq!(seats_of(&known[0].reservation, &known), "2B, 10A");
    }
}
