//! The trips that were called off or changed, at the top of the page until the traveller has seen that.

use leptos::prelude::*;

use crate::booking::trips::news::Alert;
use crate::booking::trips::{MyTrips, ticket_link};
use crate::i18n::ticket::ticket;
use crate::i18n::trips::trips;

pub fn alerts(state: MyTrips) -> impl IntoView {
    let all = Memo::new(move |_| state.alerts());
    let view = move |Alert { vehicle_id, about, words, is_off }| {
        let link = ticket_link(&vehicle_id);
        let seen = move |_| {
            state.confirm(&vehicle_id);
            crate::components::form::focus("main");
        };
        view! {
            <div class="trip-news trip-alert" class:trip-off=is_off data-testid="trip-alert">
                <p><strong>{about}</strong></p>
                <p>{words}</p>
                <a href=link>{|| ticket().see_ticket}</a>
                <button type="button" class="btn btn-small" data-testid="trip-alert-seen" on:click=seen>
                    {|| trips().seen}
                </button>
            </div>
        }
    };
    view! { <div role="status"><For each=move || all.get() key=Clone::clone let:alert>{view(alert)}</For></div> }
}
