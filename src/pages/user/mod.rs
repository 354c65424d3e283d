//! The search page: find a departure, choose seats and book them. The next trips are beside it.

mod booking;
mod departures;
mod order;
mod place;
mod search;
mod search_form;
mod seat_map;

use leptos::prelude::*;
use leptos_router::components::A;

use crate::booking::orders::problem::order_notes;
use crate::booking::trips::Trip;
use crate::booking::trips::card::trip_cards;
use crate::components::section::data_section;
use crate::i18n::booking::booking;
use crate::i18n::trips::trips;
use crate::routes::AppRoute;
use crate::shell::page::Page;
use booking::Booking;
use departures::departures;
use search_form::search_form;
use seat_map::seat_map;

#[component]
pub fn UserPage() -> impl IntoView {
    let state = Booking::new();
    let is_chosen = Memo::new(move |_| state.vehicle_id.with(Option::is_some));
    view! {
        <Page name="user" title=Signal::derive(|| booking().title.to_owned())>
            // Otherwise they are in the bar below the seats.
            {order_notes(state.orders, Memo::new(move |_| !state.displays_seats()))}
            <div class="booking" data-chosen=move || is_chosen.get().to_string()>
                {search_form(state)}
                <div class="booking-departures">{departures(state)}</div>
                <div class="booking-seats">{seat_map(state)} {next_trips(state)}</div>
            </div>
        </Page>
    }
}

/// Renders the next trips, so that nobody has to look for what is already booked.
fn next_trips(state: Booking) -> impl IntoView {
    let next = Memo::new(move |_| state.next_trips());
    let has_none = Memo::new(move |_| next.with(Vec::<Trip>::is_empty));
    let content = view! {
        <p class="muted" hidden=move || !has_none.get()>
            {move || trips().none}
        </p>
        {trip_cards(state.trips, next)}
        {state.trips.cancel_dialog()}
        <p>
            <A href=AppRoute::Trips.path() attr:data-testid="to-reservations">
                {move || trips().all}
            </A>
        </p>
    };
    data_section("reservations", || trips().next.to_owned(), state.trips.all, content)
}
