//! The traveller's trips: tickets to come, and earlier ones.

use leptos::prelude::*;
use leptos_router::components::A;

use crate::booking::orders::Orders;
use crate::booking::orders::problem::{order_problem, order_progress};
use crate::booking::trips::card::{earlier_line, trip_cards};
use crate::booking::trips::{MyTrips, Trip};
use crate::components::section::data_section;
use crate::hooks::use_query_value;
use crate::i18n::trips::trips;
use crate::routes::AppRoute;
use crate::shell::connection_banner::connection_line;
use crate::shell::page::Page;

#[component]
pub fn TripsPage() -> impl IntoView {
    let orders = expect_context::<Orders>();
    let state = MyTrips::new(
        || None,
        |next, earlier, limit| next.iter().take(limit).chain(earlier.iter().take(limit)).copied().collect(),
    );
    Effect::watch(move || orders.settled(), move |_, _, _| state.all.refresh(), false);
    let count = Memo::new(move |_| state.with(|next, _| next.len()));
    let asked = use_query_value("vehicle");
    let is_asked = move |trip: &Trip| asked.with(|id| id.as_ref() == Some(&trip.vehicle_id));
    Effect::new(move |_| {
        let place = state.with(|next, _| next.iter().position(|trip| is_asked(trip)));
        if let Some(place) = place.filter(|place| *place >= state.excerpt.limit_untracked()) {
            state.excerpt.extend_to(place + 1);
            state.all.refresh();
        }
    });
    let shown = Memo::new(move |_| {
        let mut shown = state.with(|next, _| state.excerpt.of(next.iter().copied()));
        failover::sort::by_key(&mut shown, |trip| !is_asked(trip));
        shown
    });
    let content = view! {
        <p hidden=move || count.get() != 0>
            {move || trips().none} " " <A href=AppRoute::User.path()>{move || trips().search}</A>
        </p>
        {trip_cards(state, shown)}
        {more(state, count)}
        {state.cancel_dialog()}
        {earlier(state)}
    };
    view! {
        <Page name="trips" title=Signal::derive(|| trips().title.to_owned())>
            {connection_line(state.all.request().since())}
            {order_problem(orders)}
            {order_progress(orders)}
            {data_section("trips", || trips().next.to_owned(), state.all, content)}
        </Page>
    }
}

/// Renders the trips of the past as lines that can be opened, the last one first.
fn earlier(state: MyTrips) -> impl IntoView {
    let count = Memo::new(move |_| state.with(|_, earlier| earlier.len()));
    let shown = move || state.with(|_, earlier| state.excerpt.of(earlier.iter().copied()));
    view! {
        <div hidden=move || count.get() == 0>
            <h3>{move || trips().earlier}</h3>
            <ul class="earlier-trips">
                <For each=shown key=|trip: &Trip| (trip.vehicle_id.clone(), earlier_line(trip)) let:trip>
                    {earlier_trip(state, trip)}
                </For>
            </ul>
            {more(state, count)}
        </div>
    }
}

fn earlier_trip(state: MyTrips, trip: Trip) -> impl IntoView {
    let is_open = RwSignal::new(false);
    let id = trip.vehicle_id.clone();
    let opened = Memo::new(move |_| {
        let is_it = |trip: &&&Trip| trip.vehicle_id == id;
        let find = || state.with(|_, earlier| earlier.iter().find(is_it).map(|trip| (*trip).clone()));
        is_open.get().then(find).flatten().into_iter().collect()
    });
    view! {
        <li data-testid="earlier-trip">
            <details on:toggle=move |_| is_open.set(true)>
                <summary>{move || earlier_line(&trip)}</summary>
                {move || is_open.get().then(|| trip_cards(state, opened))}
            </details>
        </li>
    }
}

/// Renders the button that displays more of `count` trips, if there are more.
fn more(state: MyTrips, count: Memo<usize>) -> impl IntoView {
    // The labels of the added trips' seats are requested only after the click.
    state.excerpt.button_then("show-more", move || count.get(), move || state.all.refresh())
}
