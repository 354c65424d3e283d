//! The passenger list of the selected departure, by seat, or the reservations for all departures, newest first.

use leptos::prelude::*;
use leptos_router::components::A;

use super::bookings::SeatBooking;
use super::fleet::{Fleet, link};
use crate::components::dialog::Dialog;
use crate::components::print::print_around;
use crate::components::reservations::status_badge;
use crate::components::seats::{label_order, vehicle_name};
use crate::components::section::data_section;
use crate::components::table::{Column, Table};
use crate::components::trips::trip::reference;
use crate::i18n::booking::booking;
use crate::i18n::fleet::fleet;
use crate::i18n::format;
use crate::i18n::trips::trips;

/// Sorts the reservations of a departure by seat. Those that hold no seat come last.
fn by_seat(mut bookings: Vec<SeatBooking>) -> Vec<SeatBooking> {
    bookings.sort_by_cached_key(|booked| {
        (!booked.reservation.holds(), label_order(&booked.seat), booked.reservation.id.clone())
    });
    bookings
}

pub fn passengers(state: Fleet) -> impl IntoView {
    let remote = state.bookings;
    let asked = RwSignal::new(None::<SeatBooking>);
    let is_chosen = Memo::new(move |_| state.vehicle_id.with(Option::is_some));
    let entries = Memo::new(move |_| {
        remote.value().with(|all| {
            let all = all.iter().flatten();
            // The list of one departure is complete, because the driver takes it along.
            match state.vehicle_id.get() {
                Some(vehicle) => {
                    by_seat(all.filter(|booked| booked.reservation.vehicle_id == vehicle).cloned().collect())
                }
                None => state.excerpt.of(all),
            }
        })
    });
    let count = move || if is_chosen.get() { 0 } else { remote.value().with(|all| all.as_ref().map_or(0, Vec::len)) };
    let title = move || match state.vehicle_id.get() {
        Some(vehicle) => fleet().passengers_of.fill([&state.name_of(&vehicle)]),
        None => fleet().reservations.to_owned(),
    };
    let departure = move || {
        let id = state.vehicle_id.get()?;
        let parts = [state.vehicle(&id).as_ref().map(vehicle_name), state.departure_of(&id)];
        Some(parts.into_iter().flatten().collect::<Vec<_>>().join(" · "))
    };
    let empty = Memo::new(move |_| entries.with(Vec::is_empty));
    let row = |booked: Signal<SeatBooking>, cells| {
        let status = move || booked.with(|booked| booked.reservation.status.as_str().to_owned());
        view! { <tr data-testid="reservation" data-status=status>{cells}</tr> }.into_any()
    };
    let content = view! {
        <p class="passengers-tools" hidden=move || !is_chosen.get()>
            <span class="muted">{departure}</span>
            <button
                type="button"
                class="btn btn-small"
                data-testid="print-passengers"
                hidden=empty
                on:click=|event| print_around(&event, ".section")
            >
                {move || trips().print}
            </button>
            <A href=move || link(None, state.edited.get().as_deref()) scroll=false attr:data-testid="show-all">
                {move || fleet().show_all}
            </A>
        </p>
        <Table
            columns=columns(state, asked)
            rows=entries
            key=|booked| (booked.reservation.id.clone(), booked.seat.clone())
            row=row
            class="table-cards"
        >
            <p>{|| fleet().no_reservations}</p>
        </Table>
        {state.excerpt.button_then("show-more", count, move || remote.refresh())}
        {cancel_dialog(state, asked)}
    };
    data_section("reservations", title, remote, content)
}

fn columns(state: Fleet, asked: RwSignal<Option<SeatBooking>>) -> Vec<Column<SeatBooking>> {
    vec![
        Column::name(|| fleet().seat, seat),
        Column::text(
            || fleet().client,
            |booked: &SeatBooking| {
                view! {
                    <span class="client">
                        <bdi data-testid="passenger-name">{booked.reservation.passenger().to_owned()}</bdi>
                        <span class="row-note" data-testid="trip-reference">
                            {reference(&booked.reservation)}
                        </span>
                    </span>
                }
            },
        ),
        Column::text(|| fleet().phone, phone),
        Column::text(
            || fleet().vehicle,
            move |booked: &SeatBooking| {
                let vehicle = &booked.reservation.vehicle_id;
                view! {
                    {state.name_of(vehicle)}
                    <span class="row-note">{state.departure_of(vehicle)}</span>
                }
            },
        ),
        Column::text(
            || fleet().reserved_on,
            |booked: &SeatBooking| {
                booked.reservation.created_at.map_or_else(|| format::ABSENT.to_owned(), |at| format::date_time(at.0))
            },
        ),
        Column::text(|| fleet().actions, move |booked: &SeatBooking| cancel_button(state, asked, booked)),
    ]
}

/// Renders the seat, and the status of the reservation unless it is confirmed.
fn seat(booked: &SeatBooking) -> impl IntoView + use<> {
    let status = &booked.reservation.status;
    let badge = (!status.is_confirmed()).then(|| status_badge(status));
    view! { <span class="passenger-seat">{booked.seat.clone()} " " {badge}</span> }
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

fn cancel_button(state: Fleet, asked: RwSignal<Option<SeatBooking>>, booked: &SeatBooking) -> impl IntoView + use<> {
    booked.reservation.holds().then(|| {
        let (id, booked) = (booked.reservation.id.clone(), booked.clone());
        let busy = Memo::new(move |_| state.cancelling.contains(&id));
        let (seat, vehicle) = (booked.seat.clone(), booked.reservation.vehicle_id.clone());
        let about =
            move || format!("{} – {}, {}", booking().cancel, booking().seat.fill([&seat]), state.name_of(&vehicle));
        view! {
            <button
                type="button"
                class="btn btn-small btn-quiet btn-destroys"
                data-testid="cancel"
                aria-label=about
                aria-busy=move || busy.get().then_some("true")
                on:click=move |_| asked.set(Some(booked.clone()))
            >
                {move || if busy.get() { booking().cancelling } else { booking().cancel }}
            </button>
        }
    })
}

/// Renders the confirmation before a seat of another person is cancelled.
fn cancel_dialog(state: Fleet, asked: RwSignal<Option<SeatBooking>>) -> impl IntoView {
    let vehicle = move |booked: &SeatBooking| state.name_of(&booked.reservation.vehicle_id);
    let open = Memo::new(move |_| asked.with(Option::is_some));
    let title = Memo::new(move |_| {
        let words = |booked: &SeatBooking| booking().cancel_title.of(1).fill([&booked.seat, &vehicle(booked)]);
        asked.with(|asked| asked.as_ref().map_or_else(String::new, words))
    });
    let accept = move |()| {
        if let Some(booked) = asked.get_untracked() {
            asked.set(None);
            state.cancel(&booked, untrack(|| vehicle(&booked)));
        }
    };
    view! {
        <Dialog
            open=open
            title=title
            on_cancel=Callback::new(move |()| asked.set(None))
            on_accept=Callback::new(accept)
            no=Signal::derive(|| booking().cancel_no.to_owned())
            yes=Signal::derive(|| booking().cancel_yes.to_owned())
            dangerous=true
        >
            <p>{move || fleet().cancel_effect}</p>
        </Dialog>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_passenger_list_is_in_the_order_of_the_seats_and_names_those_who_sit_there() {
        let booked = |seat: &str, status: &str, name: Option<&str>| {
            let body = serde_json::json!({
                "id": seat, "userId": "u-676b", "providerId": "p", "vehicleId": "v", "seatId": seat, "status": status,
                "passengerName": name
            });
            SeatBooking { reservation: serde_json::from_value(body).unwrap(), seat: seat.to_owned() }
        };
        let all =
            [booked("10A", "COMMITTED", Some("Ana")), booked("1A", "CANCELLED", None), booked("2B", "PENDING", None)];
        let list = by_seat(all.to_vec());
        assert_eq!(list.iter().map(|booked| booked.seat.as_str()).collect::<Vec<_>>(), ["2B", "10A", "1A"]);
        assert_eq!((list[0].reservation.passenger(), list[1].reservation.passenger()), ("u-676b", "Ana"));
    }
}
