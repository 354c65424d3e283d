//! The bar that books: day, time, seats and total beside the button. It stays in view while the seats scroll.

use leptos::prelude::*;
use leptos_router::components::A;

use super::booking::Booking;
use crate::components::orders::problem::order_problem;
use crate::config::SiteTexts;
use crate::i18n::booking::booking;
use crate::i18n::config::site_text;
use crate::i18n::format::Currency;
use crate::i18n::times;
use crate::i18n::trips::trips;
use crate::routes::AppRoute;

pub fn order_bar(state: Booking, has_seats: Memo<bool>) -> impl IntoView {
    let orders = state.orders;
    let chosen = Memo::new(move |_| state.chosen_seats());
    let none = Memo::new(move |_| chosen.with(Vec::is_empty) || state.has_left());
    let busy = Memo::new(move |_| orders.is_busy());
    let waiting = Memo::new(move |_| orders.is_waiting());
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
    // After a booking, the way to the ticket is here.
    let has_trip = Memo::new(move |_| {
        let id = state.vehicle_id.get();
        none.get()
            && state.next_trips().iter().any(|trip| Some(&trip.vehicle_id) == id.as_ref() && trip.held().count() > 0)
    });
    let site = use_context::<SiteTexts>().unwrap_or_default();
    view! {
        <div class="reserve-dock">
            {order_problem(orders)}
            <div class="section-note reserve-waits" data-testid="reserve-waits" hidden=move || !waiting.get()>
                <p>{move || if orders.is_offline() { booking().waits_offline } else { booking().waits }}</p>
                <button type="button" class="btn btn-small" data-testid="stop-waiting" on:click=move |_| orders.give_up()>
                    {move || booking().stop_waiting}
                </button>
            </div>
            <div class="reserve-bar" hidden=move || !has_seats.get() || state.has_left()>
                <p class="reserve-about">
                    <span class="muted">{when}</span>
                    " "
                    <span>
                        <strong data-testid="total">{total}</strong>
                        " "
                        <span class="muted">{per_seat}</span>
                    </span>
                </p>
                <span class="reserve-trip" hidden=move || !has_trip.get()>
                    <A href=AppRoute::Trips.path() attr:data-testid="to-trips">
                        {move || trips().title}
                    </A>
                </span>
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
