//! The search page: find a departure, choose seats and book them. The next trips are beside it.

mod alerts;
mod booking;
mod departures;
mod order;
mod place;
mod search;
mod search_form;
mod seat_map;

use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::components::{A, Redirect};
use leptos_router::hooks::use_location;

use crate::api_service::endpoints::auth::UserRole;
use crate::booking::orders::problem::order_notes;
use crate::booking::trips::Trip;
use crate::booking::trips::card::trip_cards;
use crate::components::section::data_section;
use crate::i18n::booking::booking;
use crate::i18n::trips::trips;
use crate::routes::AppRoute;
use crate::session::Session;
use crate::shell::page::Page;
use booking::Booking;
use departures::departures;
use search_form::search_form;
use seat_map::seat_map;

#[component]
pub fn UserPage() -> impl IntoView {
    search_page(Booking::new(AppRoute::User), "user")
}

/// Renders the search for a visitor without an account. A traveller who is signed in is led to `/user`, with what they chose.
pub(crate) fn departures_page() -> impl IntoView {
    let (role, here) = (expect_context::<Session>().role(), use_location());
    let is_traveller = Memo::new(move |_| role.get() == Some(UserRole::User));
    move || {
        if is_traveller.get() {
            let query = here.search.get_untracked();
            let path = format!("{}{}{query}", AppRoute::User.path(), if query.is_empty() { "" } else { "?" });
            return view! { <Redirect path=path options=NavigateOptions { replace: true, ..Default::default() } /> }
                .into_any();
        }
        untrack(|| search_page(Booking::new(AppRoute::Departures), "departures"))
    }
}

fn search_page(state: Booking, name: &'static str) -> AnyView {
    let is_own = state.route == AppRoute::User;
    let is_chosen = Memo::new(move |_| state.vehicle_id.with(Option::is_some));
    view! {
        <Page name=name title=Signal::derive(|| booking().title.to_owned())>
            {is_own.then(|| alerts::alerts(state.trips))}
            // Otherwise they are in the bar below the seats.
            {order_notes(state.orders, Memo::new(move |_| !state.displays_seats()))}
            <div class="booking" data-chosen=move || is_chosen.get().to_string()>
                {search_form(state)}
                <div class="booking-departures">{departures(state)}</div>
                <div class="booking-seats">{seat_map(state)} {is_own.then(|| next_trips(state))}</div>
            </div>
        </Page>
    }
    .into_any()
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
