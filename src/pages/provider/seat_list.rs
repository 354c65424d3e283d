//! The seats of the open departure where they are in the bus. A taken seat says who sits there.

use leptos::prelude::*;

use super::bookings::SeatBooking;
use super::fleet::Fleet;
use crate::api_service::endpoints::fleet::Seat;
use crate::booking::seats::{Place, SeatPlan, places};
use crate::booking::trips::trip::reference;
use crate::components::section::data_section;
use crate::i18n::booking::booking;
use crate::i18n::fleet::fleet;

pub fn seat_list(state: Fleet, name: Signal<String>) -> impl IntoView {
    // The seat whose passenger is displayed.
    let selected = RwSignal::new(None::<String>);
    let seats = Memo::new(move |_| {
        let chosen = state.opened.get().unwrap_or_default();
        let of_chosen = |plan: &SeatPlan| if plan.vehicle_id == chosen { plan.seats.clone() } else { Vec::new() };
        state.bookings.plan.value().with(|plan| plan.as_ref().map(of_chosen).unwrap_or_default())
    });
    let summary = move || {
        let (free, total) = seats.with(|seats| (seats.iter().filter(|seat| seat.available).count(), seats.len()));
        if total == 0 { booking().no_seats.to_owned() } else { (booking().free_of)(free, total) }
    };
    let placed = move || {
        let seat = |(seat, place): (&Seat, Place)| (seat.id.clone(), seat.label.clone(), place);
        seats.with(|seats| seats.iter().zip(places(seats)).map(seat).collect::<Vec<_>>())
    };
    let content = view! {
        <p class="muted" data-testid="seats-summary">
            {summary}
        </p>
        <ul class="seats seats-list">
            <For each=placed key=Clone::clone let:seat>
                {seat_view(selected, seats, seat)}
            </For>
        </ul>
        <p class="seat-passenger" role="status" data-testid="seat-passenger">
            {move || selected.get().map(|seat| about_seat(state, &seat))}
        </p>
    };
    data_section("seats", move || fleet().seats.fill([&name.get()]), state.bookings.plan, content)
}

/// Returns a text such as "2A: Louis Bouchard · +1 418 555 0100 · K7QF2M".
fn about_seat(state: Fleet, seat_id: &str) -> String {
    let vehicle_id = state.opened.get().unwrap_or_default();
    let is_it =
        |SeatBooking { reservation, .. }: &&SeatBooking| reservation.is_of(&vehicle_id, seat_id) && reservation.holds();
    let booked = state.bookings.shown.value().with(|all| all.iter().flatten().find(is_it).cloned());
    let Some(booked) = booked else { return fleet().nobody.to_owned() };
    let parts = [
        Some(booked.reservation.passenger().to_owned()),
        booked.reservation.passenger_phone.clone(),
        Some(reference(&booked.reservation)),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().filter(|part| !part.trim().is_empty()).collect();
    fleet().about.fill([&booked.seat, &parts.join(" · ")])
}

fn seat_view(
    selected: RwSignal<Option<String>>,
    seats: Memo<Vec<Seat>>,
    (id, label, place): (String, String, Place),
) -> impl IntoView {
    let (own, this, pressed) = (id.clone(), id.clone(), id.clone());
    let available = Memo::new(move |_| seats.with(|seats| seats.iter().any(|seat| seat.id == own && seat.available)));
    let words = move || if available.get() { booking().free } else { booking().taken };
    view! {
        <li
            class="seat"
            data-testid="seat"
            data-seat-id=id
            data-available=move || available.get().to_string()
            style:grid-row=place.row.to_string()
            style:grid-column=place.column.to_string()
        >
            <button
                type="button"
                class="seat-input"
                disabled=available
                aria-pressed=move || selected.with(|seat| seat.as_ref() == Some(&pressed)).to_string()
                on:click=move |_| selected.set(Some(this.clone()))
            >
                <span class="visually-hidden">{label.clone()} " " {words}</span>
            </button>
            <span class="seat-label" aria-hidden="true">
                {label.clone()}
            </span>
            <span class="seat-state" aria-hidden="true">
                {words}
            </span>
        </li>
    }
}
