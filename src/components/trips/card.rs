//! A trip as a card: when and where it leaves, its seats, and what has changed.

use leptos::prelude::*;

use super::seen::Change;
use super::{BookedSeat, MyTrips, Trip, ticket};
use crate::components::print::print_around;
use crate::components::reservations::status_badge;
use crate::components::seats::description;
use crate::hooks::{keep_focus, use_batches};
use crate::i18n::booking::booking;
use crate::i18n::format::{self, Currency};
use crate::i18n::times;
use crate::i18n::trips::trips;

/// The number of seats that a card displays at first. Whoever books a whole bus has more.
const SEATS_AT_FIRST: usize = 10;

/// The number of cards that are rendered in one task.
const CARDS_AT_ONCE: usize = 4;

/// Renders a card for each trip.
pub fn trip_cards(state: MyTrips, shown: Memo<Vec<Trip>>) -> impl IntoView {
    let ids = move || shown.with(|shown| shown.iter().map(|trip| trip.vehicle_id.clone()).collect::<Vec<_>>());
    view! {
        <ul class="trips">
            <For each=keep_focus(use_batches(CARDS_AT_ONCE, ids)) key=|id| id.clone() let:id>
                {card(state, shown, &id)}
            </For>
        </ul>
    }
}

fn card(state: MyTrips, shown: Memo<Vec<Trip>>, id: &str) -> Option<AnyView> {
    let first = shown.with_untracked(|shown| shown.iter().find(|trip| trip.vehicle_id == id).cloned())?;
    let id = first.vehicle_id.clone();
    // The last known state remains while the card is removed.
    let trip = Memo::new(move |before: Option<&Trip>| {
        let present = shown.with(|shown| shown.iter().find(|trip| trip.vehicle_id == id).cloned());
        present.or_else(|| before.cloned()).unwrap_or_else(|| first.clone())
    });
    let is_cancelled = Memo::new(move |_| trip.with(|trip| trip.held().next().is_none()));
    let card = view! {
        <li class="trip" data-testid="trip" data-cancelled=move || is_cancelled.get().to_string()>
            {heading(trip)} {about(state, trip)} {news(state, trip)} {seats(state, trip)}
            {foot(trip)} {actions(state, trip, is_cancelled)}
        </li>
    };
    Some(card.into_any())
}

fn heading(trip: Memo<Trip>) -> impl IntoView {
    let day = move || {
        trip.with(|trip| trip.leaves_at().map(|at| format!("{} · {}", times::day(at.day()), times::zone_name())))
    };
    let time = move || {
        trip.with(|trip| match trip.leaves_at() {
            Some(at) => times::time(at),
            // Free text of the provider, such as "every morning".
            None => trip
                .vehicle
                .as_ref()
                .and_then(|vehicle| vehicle.departure_time.as_ref())
                .map(times::written)
                .unwrap_or_default(),
        })
    };
    let iso = move || trip.with(|trip| trip.leaves_at().map(|at| at.to_iso()));
    let arrival = move || {
        let at = trip.with(|trip| trip.vehicle.as_ref().and_then(|vehicle| vehicle.arrives_at()));
        at.map(|at| trips().arrival.fill([&times::time(at)]))
    };
    view! {
        <p class="trip-day muted">{day}</p>
        <p class="trip-when">
            <time class="trip-time" data-testid="trip-time" datetime=iso>
                {time}
            </time>
            " "
            <span class="muted">{arrival}</span>
        </p>
        <h3 class="trip-route">{move || trip.with(Trip::name)}</h3>
    }
}

/// Renders who drives, with which vehicle, and where exactly it leaves.
fn about(state: MyTrips, trip: Memo<Trip>) -> impl IntoView {
    let vehicle = move || {
        let parts = trip.with(|trip| {
            let vehicle = trip.vehicle.as_ref()?;
            Some([state.company_of(&vehicle.provider_id), Some(description(vehicle)).filter(|text| !text.is_empty())])
        });
        parts.into_iter().flatten().flatten().collect::<Vec<_>>().join(" · ")
    };
    let boarding = Memo::new(move |_| trip.with(|trip| trip.vehicle.as_ref()?.boarding_point.clone()));
    view! {
        <p class="muted trip-about">{vehicle}</p>
        <p class="trip-about" hidden=move || boarding.with(Option::is_none)>
            {move || boarding.get().map(|point| trips().boarding.fill([&point]))}
        </p>
    }
}

fn change_words(trip: &Trip, change: &Change) -> String {
    let text = trips();
    match change {
        Change::Time(before) => {
            let now = trip.leaves_at().map_or_else(String::new, times::departure);
            text.new_time.fill([&now, &times::departure(*before)])
        }
        Change::Withdrawn => text.withdrawn.to_owned(),
        Change::SeatsGone(labels) => text.seats_gone.of(labels.len()).fill([&labels.join(", ")]),
    }
}

/// Renders what the provider has changed, until the traveller confirms it.
fn news(state: MyTrips, trip: Memo<Trip>) -> impl IntoView {
    let changes = Memo::new(move |_| trip.with(|trip| state.changes(trip)));
    move || {
        changes.with(|changes| {
            (!changes.is_empty()).then(|| {
                let words = trip.with_untracked(|trip| {
                    changes.iter().map(|change| change_words(trip, change)).collect::<Vec<_>>().join(" ")
                });
                view! {
                    <div class="section-note trip-news" data-testid="trip-news">
                        <p>{words}</p>
                        <button
                            type="button"
                            class="btn btn-small"
                            data-testid="trip-seen"
                            on:click=move |_| trip.with_untracked(|trip| state.confirm(trip))
                        >
                            {trips().seen}
                        </button>
                    </div>
                }
            })
        })
    }
}

fn seats(state: MyTrips, trip: Memo<Trip>) -> impl IntoView {
    let limit = RwSignal::new(SEATS_AT_FIRST);
    let shown = move || trip.with(|trip| trip.seats.iter().take(limit.get()).cloned().collect::<Vec<_>>());
    let left = Memo::new(move |_| trip.with(|trip| trip.seats.len()).saturating_sub(limit.get()));
    // A row is rendered anew when one of these changes.
    let key = |seat: &BookedSeat| {
        (seat.reservation.id.clone(), seat.reservation.status.as_str().to_owned(), seat.label.clone())
    };
    view! {
        <ul class="trip-seats">
            <For each=keep_focus(shown) key=key let:seat>
                {seat_row(state, trip, seat)}
            </For>
        </ul>
        // On paper nobody can ask for the other seats.
        <p class="trip-printed-seats">
            {move || trip.with(|trip| trips().seats.of(trip.held().count()).sentence([&ticket::seats(trip)]))}
            <bdi class="row-note">{move || trip.with(|trip| trip.held().next()?.reservation.passenger_name.clone())}</bdi>
        </p>
        <button
            type="button"
            class="btn btn-small btn-quiet"
            data-testid="more-seats"
            hidden=move || left.get() == 0
            on:click=move |_| limit.update(|limit| *limit += SEATS_AT_FIRST * 5)
        >
            {move || trips().more_seats.fill([&format::integer(left.get() as u64)])}
        </button>
    }
}

fn seat_row(state: MyTrips, trip: Memo<Trip>, seat: BookedSeat) -> impl IntoView {
    let (id, status) = (seat.reservation.id.clone(), seat.reservation.status.clone());
    let holds = seat.reservation.holds();
    let busy = Memo::new(move |_| state.cancelling.contains(&id));
    let words = move || match (holds, busy.get()) {
        (true, true) => booking().cancelling,
        (true, false) => booking().cancel,
        (false, _) => booking().remove,
    };
    let seat_words = {
        let label = seat.label.clone();
        move || booking().seat.sentence([&label])
    };
    let about = {
        let seat_words = seat_words.clone();
        move || format!("{} – {}, {}", words(), seat_words(), trip.with(Trip::name))
    };
    let booked_on = {
        let (number, at) = (seat.reservation.id.clone(), seat.reservation.created_at);
        move || {
            let number = booking().number.fill([&number]);
            let at = at.map(|at| trips().booked_on.fill([&format::date_time(at.0)]));
            at.into_iter().chain([number]).collect::<Vec<_>>().join(" · ")
        }
    };
    let data_status = status.as_str().to_owned();
    // That a seat is booked needs no word on a ticket.
    let badge = (!status.is_confirmed()).then(|| status_badge(&status));
    let act = move |_| {
        if holds {
            trip.with_untracked(|trip| state.ask_to_cancel(trip, vec![seat.clone()]));
        } else {
            state.remove(&seat, &trip.with_untracked(Trip::name));
        }
    };
    view! {
        <li data-testid="reservation" data-status=data_status title=booked_on>
            <strong class="trip-seat">{seat_words}</strong>
            {badge}
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid=if holds { "cancel" } else { "remove" }
                aria-label=about
                aria-busy=move || busy.get().then_some("true")
                on:click=act
            >
                {words}
            </button>
        </li>
    }
}

fn foot(trip: Memo<Trip>) -> impl IntoView {
    let currency = use_context::<Currency>().unwrap_or_default();
    let price = move || trip.with(|trip| trip.price().map(|price| currency.price(price)));
    view! {
        <p class="trip-foot">
            <span data-testid="trip-price">{price}</span>
            <span class="muted">
                {move || trips().reference_name} " "
                <strong data-testid="trip-reference">{move || trip.with(Trip::reference)}</strong>
            </span>
        </p>
    }
}

fn actions(state: MyTrips, trip: Memo<Trip>, is_cancelled: Memo<bool>) -> impl IntoView {
    let has_time = Memo::new(move |_| trip.with(|trip| trip.leaves_at().is_some()));
    let several = Memo::new(move |_| trip.with(|trip| trip.held().count() > 1));
    let cancel_all = move |_| {
        trip.with_untracked(|trip| state.ask_to_cancel(trip, trip.held().cloned().collect()));
    };
    view! {
        <p class="trip-actions" hidden=is_cancelled>
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid="trip-calendar"
                hidden=move || !has_time.get()
                on:click=move |_| trip.with_untracked(|trip| state.save_to_calendar(trip))
            >
                {move || trips().to_calendar}
            </button>
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid="trip-print"
                on:click=|event| print_around(&event, ".trip")
            >
                {move || trips().print}
            </button>
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid="cancel-all"
                hidden=move || !several.get()
                on:click=cancel_all
            >
                {move || trips().cancel_all}
            </button>
        </p>
    }
}

/// Renders an earlier trip as one line: "19 déc. · Québec → Montréal · 5C".
pub fn earlier_line(trip: &Trip) -> String {
    let day = trip.leaves_at().map(|at| times::short_day(at.day()));
    let seats = Some(ticket::seats(trip)).filter(|seats| !seats.is_empty());
    let parts = day.into_iter().chain([trip.name()]).chain(seats);
    parts.collect::<Vec<_>>().join(" · ")
}
