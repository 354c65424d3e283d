//! The passenger list of the open departure, by seat, and the latest reservations of all departures.

use leptos::prelude::*;

use super::bookings::SeatBooking;
use super::fleet::Fleet;
use super::questions::Question;
use crate::booking::departure::route;
use crate::booking::reservations::status_badge;
use crate::booking::trips::trip::reference;
use crate::components::print::print_around;
use crate::components::section::{data_section, lead_to};
use crate::components::table::{Column, Table};
use crate::i18n::booking::booking;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;
use crate::i18n::trips::trips;
use crate::i18n::{format, times};

/// Renders the whole list of the open departure, because the driver takes it along. `subject` is its route and day.
pub fn on_board(state: Fleet, name: Signal<String>) -> impl IntoView {
    let shown = state.bookings.shown;
    let entries = Memo::new(move |_| {
        let opened = state.opened.get();
        let is_own = |booked: &&SeatBooking| opened.as_ref() == Some(&booked.reservation.vehicle_id);
        shown.value().with(|all| all.iter().flatten().filter(is_own).cloned().collect::<Vec<_>>())
    });
    let count = move || {
        let count = entries.with(|all| all.iter().filter(|booked| booked.reservation.holds()).count());
        departures().on_board.of(count).number(count as u64)
    };
    let content = view! {
        <p class="passengers-tools">
            <span class="passengers-count" data-testid="passenger-count">{count}</span>
            <button
                type="button"
                class="btn btn-small"
                data-testid="print-passengers"
                hidden=move || entries.with(Vec::is_empty)
                on:click=|event| print_around(&event, ".section")
            >
                {move || trips().print}
            </button>
        </p>
        {table(state, entries, None)}
        <p class="printed-at" data-testid="printed-at">
            {move || departures().printed.fill([&times::short(state.now.get())])}
        </p>
    };
    data_section("reservations", move || fleet().passengers_of.fill([&name.get()]), shown, content)
}

/// Renders the latest reservations, or the link to them while a departure is open.
pub fn latest(state: Fleet) -> impl IntoView {
    let (shown, excerpt) = (state.bookings.shown, state.bookings.excerpt);
    let is_open = Memo::new(move |_| state.opened.with(Option::is_some));
    move || {
        if is_open.get() {
            return view! {
                <a
                    href=move || state.here().opening(None).link()
                    data-noscroll
                    data-testid="show-all"
                    on:click=|_| lead_to("reservations-title")
                >
                    {move || fleet().show_all}
                </a>
            }
            .into_any();
        }
        let entries = Memo::new(move |_| shown.value().with(|all| excerpt.of(all.iter().flatten())));
        let count = move || shown.value().with(|all| all.as_ref().map_or(0, Vec::len));
        let departure = Column::text(|| departures().departure, move |booked: &SeatBooking| departure(state, booked));
        let content = view! {
            {table(state, entries, Some(departure))}
            {excerpt.button_then("show-more", count, move || shown.refresh())}
        };
        data_section("reservations", || fleet().reservations.to_owned(), shown, content).into_any()
    }
}

fn table(state: Fleet, entries: Memo<Vec<SeatBooking>>, departure: Option<Column<SeatBooking>>) -> impl IntoView {
    let booked_on = |booked: &SeatBooking| {
        let at = booked.reservation.created_at;
        view! {
            <span class="booked-on">{at.map_or_else(|| format::ABSENT.to_owned(), |at| format::date_time(at.0))}</span>
        }
    };
    let columns = [
        Some(Column::name(|| fleet().seat, seat)),
        Some(Column::text(|| fleet().client, passenger)),
        Some(Column::text(|| fleet().phone, phone)),
        departure,
        Some(Column::text(|| fleet().reserved_on, booked_on)),
        Some(Column::text(
            view! { <span class="visually-hidden">{move || fleet().actions}</span> },
            move |booked: &SeatBooking| cancel_button(state, booked),
        )),
    ];
    let row = |booked: Signal<SeatBooking>, cells| {
        let status = move || booked.with(|booked| booked.reservation.status.as_str().to_owned());
        view! { <tr data-testid="reservation" data-status=status>{cells}</tr> }.into_any()
    };
    let columns: Vec<_> = columns.into_iter().flatten().collect();
    view! {
        <Table
            columns=columns
            rows=entries
            key=|booked| (booked.reservation.id.clone(), booked.seat.clone())
            row=row
            class="passengers"
            label=Signal::derive(|| fleet().show_seats.to_owned())
        >
            <p class="muted">{|| fleet().no_reservations}</p>
        </Table>
    }
}

fn passenger(SeatBooking { reservation, .. }: &SeatBooking) -> impl IntoView + use<> {
    view! {
        <span class="client">
            <bdi data-testid="passenger-name">{reservation.passenger().to_owned()}</bdi>
            " "
            <span class="muted" data-testid="trip-reference">
                {reference(reservation)}
            </span>
        </span>
    }
}

/// Renders the link to the departure of a reservation, unless it has been deleted.
fn departure(state: Fleet, booked: &SeatBooking) -> impl IntoView + use<> {
    let id = booked.reservation.vehicle_id.clone();
    let known = id.clone();
    // The link keeps the focus when other departures change.
    let words = Memo::new(move |_| state.vehicle(&known).map(|bus| (route(&bus), bus.leaves_at().map(times::short))));
    move || {
        let id = id.clone();
        match words.get() {
            Some((name, leaves)) => view! {
                <a href=move || state.here().opening(Some(&id)).link() data-noscroll class="booked-departure">
                    <bdi>{name}</bdi>
                    <span class="muted">{leaves.map(|leaves| format!(" · {leaves}"))}</span>
                </a>
            }
            .into_any(),
            None => view! { <span class="booked-departure muted">{format::ABSENT}</span> }.into_any(),
        }
    }
}

/// Renders the seat, and the status of the reservation unless it is confirmed.
fn seat(booked: &SeatBooking) -> impl IntoView + use<> {
    let status = &booked.reservation.status;
    let badge = (!status.is_confirmed()).then(|| status_badge(status));
    view! {
        <span class="passenger-seat" class:to-tick=booked.reservation.holds()>
            {booked.seat.clone()}
            " "
            {badge}
        </span>
    }
}

fn phone(booked: &SeatBooking) -> impl IntoView + use<> {
    let number = booked.reservation.passenger_phone.clone().filter(|number| !number.trim().is_empty());
    let number = match number {
        Some(number) => {
            let address = format!("tel:{}", number.replace(' ', ""));
            view! { <a href=address>{number}</a> }.into_any()
        }
        None => format::ABSENT.into_any(),
    };
    view! { <span data-testid="passenger-phone">{number}</span> }
}

fn cancel_button(state: Fleet, booked: &SeatBooking) -> impl IntoView + use<> {
    booked.reservation.holds().then(|| {
        let (id, booked) = (booked.reservation.id.clone(), booked.clone());
        let busy = Memo::new(move |_| state.cancelling.is_pending(&id));
        let (seat, vehicle) = (booked.seat.clone(), booked.reservation.vehicle_id.clone());
        let about =
            move || format!("{} – {}, {}", booking().cancel, booking().seat.fill([&seat]), state.name_of(&vehicle));
        view! {
            <button
                type="button"
                class="btn btn-small btn-quiet btn-destroys"
                data-testid="cancel"
                hidden=move || state.call_offs.leave_seats_booked()
                aria-label=about
                aria-busy=move || busy.get().then_some("true")
                on:click=move |_| state.question.set(Some(Question::Cancel(Box::new(booked.clone()))))
            >
                {move || if busy.get() { booking().cancelling } else { booking().cancel }}
            </button>
        }
    })
}
