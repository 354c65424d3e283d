//! The bar that books: day, time, seats and total beside the button. It stays in view while the seats scroll, and
//! becomes the confirmation of the booking.

use leptos::prelude::*;

use super::booking::Booking;
use crate::api_service::endpoints::reservations::ReservationStatus;
use crate::booking::orders::problem::{Confirmation, order_notes};
use crate::booking::trips::cancel::labels;
use crate::booking::trips::ticket_link;
use crate::booking::trips::trip::reference;
use crate::components::section::continue_at;
use crate::config::SiteTexts;
use crate::hooks::{focus_in_place, focused};
use crate::i18n::booking::booking;
use crate::i18n::config::site_text;
use crate::i18n::format::Currency;
use crate::i18n::ticket::ticket;
use crate::i18n::times;
use crate::i18n::trips::trips;

pub fn order_bar(state: Booking, has_seats: Memo<bool>) -> impl IntoView {
    let orders = state.orders;
    let chosen = Memo::new(move |_| state.chosen_seats());
    let none = Memo::new(move |_| chosen.with(Vec::is_empty) || state.has_left());
    let busy = Memo::new(move |_| orders.is_busy());
    let last = orders.confirmation_for(state.vehicle_id);
    let confirmation = Memo::new(move |_| {
        last.get().filter(|last| !last.seats.iter().any(|seat| state.trips.is_cancelled(&seat.reservation.id)))
    });
    let words = move || {
        let text = booking();
        chosen.with(|chosen| match (busy.get(), chosen.len()) {
            (true, _) => text.reserving.to_owned(),
            (false, 0) => text.reserve.to_owned(),
            (false, count) => {
                let labels: Vec<&str> = chosen.iter().map(|seat| seat.label.as_str()).collect();
                text.reserve_seats.of(count).fill([&labels.join(", ")])
            }
        })
    };
    let when = move || {
        let vehicle = state.chosen_vehicle()?;
        let at = vehicle.leaves_at()?;
        let count = chosen.with(Vec::len);
        let when = booking().day_and_time.fill([&times::short_day(at.day()), &times::time(at)]);
        Some(if count > 1 { format!("{when} · {}", (booking().seats_in_all)(count)) } else { when })
    };
    let currency = use_context::<Currency>().unwrap_or_default();
    let total = move || {
        let price = state.chosen_vehicle()?.price?;
        let count = chosen.with(Vec::len).max(1);
        Some(currency.price(price * count as f64))
    };
    let per_seat = move || state.chosen_vehicle()?.price.filter(|_| none.get()).map(|_| booking().per_seat);
    let site = use_context::<SiteTexts>().unwrap_or_default();
    view! {
        <div class="reserve-dock">
            {order_notes(orders, Memo::new(move |_| state.displays_seats()))}
            {move || confirmation.get().map(|last| confirmation_bar(state, last))}
            <div
                class="reserve-bar"
                hidden=move || !has_seats.get() || state.has_left() || confirmation.with(Option::is_some)
            >
                <p class="reserve-about">
                    <span class="muted">{when}</span>
                    " "
                    <span>
                        <strong data-testid="total">{total}</strong>
                        " "
                        <span class="muted">{per_seat}</span>
                    </span>
                </p>
                <button
                    type="button"
                    class="btn btn-primary"
                    data-testid="reserve"
                    aria-busy=move || busy.get().then_some("true")
                    aria-disabled=move || (none.get() && !busy.get()).then_some("true")
                    title=move || none.get().then(|| booking().choose_seat_first)
                    on:click=move |_| state.reserve()
                >
                    {words}
                </button>
                <small class="reserve-terms muted" data-testid="booking-terms">
                    {move || site_text(site.terms.as_ref())}
                </small>
            </div>
        </div>
    }
}

fn confirmation_bar(state: Booking, Confirmation { seats, price }: Confirmation) -> impl IntoView {
    let is_pending = seats.iter().any(|seat| seat.reservation.status == ReservationStatus::Pending);
    let (count, labels) = (seats.len(), labels(&seats));
    let words =
        move || if is_pending { ticket().to_be_confirmed } else { ticket().confirmed }.of(count).fill([&labels]);
    let currency = use_context::<Currency>().unwrap_or_default();
    let total = move || price.map(|price| format!("{} · ", currency.price(price * count as f64)));
    let to_ticket = seats.first().map(|seat| ticket_link(&seat.reservation.vehicle_id));
    let way_back = Memo::new(move |_| state.way_back());
    let link = NodeRef::<leptos::html::A>::new();
    // The link takes the place of the button, which had the focus.
    link.on_load(|link| {
        request_animation_frame(move || {
            if focused().is_none_or(|element| element.get_attribute("data-testid").as_deref() == Some("reserve")) {
                focus_in_place(&link);
            }
        });
    });
    view! {
        <div class="reserve-bar reserve-done" data-testid="booking-confirmation">
            <p class="reserve-about">
                <b>{words}</b>
                " "
                <span class="muted">
                    {total}
                    {move || trips().reference_name}
                    " "
                    {seats.first().map(|seat| reference(&seat.reservation))}
                </span>
            </p>
            <a class="btn btn-primary" href=to_ticket data-testid="to-trips" node_ref=link>
                {move || ticket().see_ticket}
            </a>
            <a
                class="btn"
                href=way_back
                hidden=move || way_back.get().is_none()
                data-testid="book-return"
                on:click=|_| continue_at("vehicles-title")
            >
                {move || ticket().book_return}
            </a>
        </div>
    }
}
