//! The list of the provider's departures.

use leptos::prelude::*;

use super::address::Filter;
use super::fleet::Fleet;
use super::found_passengers::FoundPassengers;
use super::row::row;
use super::{call_off, drafts, toolbar};
use crate::components::section::{continue_at, data_section};
use crate::hooks::{keep_focus, use_batches};
use crate::i18n::booking::booking;
use crate::i18n::departures::departures as text;
use crate::i18n::fleet::fleet;
use crate::i18n::{format, times};

/// The number of rows that are rendered in one task.
const ROWS_AT_ONCE: usize = 10;

pub fn departures(state: Fleet) -> impl IntoView {
    let has_none = Memo::new(move |_| state.with_offers(<[_]>::is_empty));
    let total = Memo::new(move |_| state.listing.with(|listing| listing.total));
    let is_filtered = move || state.address.with(|address| address.filter != Filter::default());
    let is_gone = move || state.address.with(|address| address.vehicle.is_some()) && state.opened.with(Option::is_none);
    let found =
        move || is_filtered().then(|| text().found.of(total.get()).fill([&format::integer(total.get() as u64)]));
    let entries = move || state.listing.with(|listing| listing.entries.clone());
    let passengers = FoundPassengers::new(state);
    let content = view! {
        {call_off::elsewhere(state)}
        {move || is_gone().then(|| view! { <p class="section-note">{move || fleet().gone}</p> })}
        <p class="fleet-empty" hidden=move || !has_none.get()>
            {move || fleet().no_vehicles}
        </p>
        <div hidden=has_none>
            {toolbar::search(state)}
            {passengers.view(state)}
            {drafts::offer(state)}
            <p class="visually-hidden" role="status">
                {found} {move || passengers.in_words().map(|words| format!(", {words}"))}
            </p> <p class="fleet-empty" data-testid="no-match" hidden=move || total.get() != 0 || passengers.has_some()>
                {move || text().no_match}
                " "
                <a
                    href=move || state.here().filtered(|filter| *filter = Filter::default()).link()
                    data-noscroll
                    on:click=|_| continue_at("vehicles-title")
                >
                    {move || text().show_all}
                </a>
            </p> <ul class="fleet" hidden=move || total.get() == 0>
                <For
                    each=keep_focus(use_batches(ROWS_AT_ONCE, entries))
                    key=|entry| entry.offer.vehicle.id.clone()
                    let:entry
                >
                    {row(state, entry)}
                </For>
            </ul> <div class="fleet-foot">
                <p class="muted" data-testid="zone">
                    {move || booking().times_in.fill([&times::zone_name()])}
                </p>
                {toolbar::pages(state)}
            </div>
        </div>
    };
    data_section("vehicles", move || fleet().vehicles.to_owned(), state.offers, content)
}
