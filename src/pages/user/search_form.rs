//! The fields above the departures. Their values are copied to the URL after the user has stopped typing.

use leptos::prelude::*;

use super::booking::Booking;
use super::search::{Offer, Search, Sort, places};
use crate::components::icon::Icon;
use crate::components::section::lead_to_on_phone;
use crate::i18n::booking::{BookingText, booking};
use crate::i18n::ticket::ticket;

const SWAP: &str = "M2.5 5.5h11M11 3l2.5 2.5L11 8M13.5 10.5h-11M5 8l-2.5 2.5L5 13";

const fn words(text: &BookingText, sort: Sort) -> &'static str {
    match sort {
        Sort::Time => text.sort_time,
        Sort::Price => text.sort_price,
        Sort::FreeSeats => text.sort_free,
    }
}

/// Renders a field for a place, with the places on offer as suggestions.
fn place_field(
    state: Booking,
    (id, label): (&'static str, fn(&BookingText) -> &'static str),
    read: fn(&Search) -> &String,
    write: fn(&mut Search, String),
    offered: fn(&Offer) -> &str,
) -> impl IntoView {
    let search = state.search;
    let suggested =
        Memo::new(move |_| state.offers.with(|offers| places(offers.iter().map(|(offer, _)| offered(offer)))));
    let list = format!("{id}-places");
    view! {
        <label class="search-field">
            <span class="field-label">{move || label(booking())}</span>
            <input
                type="text"
                class="input"
                data-testid=id
                list=list.clone()
                autocomplete="off"
                enterkeyhint="search"
                placeholder=move || booking().anywhere
                prop:value=move || search.with(|search| read(search).clone())
                on:input=move |event| search.update(|search| write(search, event_target_value(&event)))
                on:change=move |_| state.note_in_url()
            />
            <datalist id=list>
                {move || {
                    suggested.get().into_iter().map(|place| view! { <option value=place></option> }).collect_view()
                }}
            </datalist>
        </label>
    }
}

pub fn search_form(state: Booking) -> impl IntoView {
    let search = state.search;
    let today = move || state.now.get().day().to_string();
    let options = move || {
        let chosen = search.with_untracked(|search| search.sort);
        let option = |sort: Sort| {
            view! {
                <option value=sort.as_str() selected=sort == chosen>
                    {words(booking(), sort)}
                </option>
            }
        };
        Sort::ALL.map(option).into_iter().collect_view()
    };
    view! {
        <form
            class="departure-search"
            role="search"
            data-testid="departure-search"
            aria-label=move || booking().search
            on:submit=move |event| {
                event.prevent_default();
                state.note_in_url();
                lead_to_on_phone("vehicles-title");
            }
        >
            {place_field(
                state,
                ("search-from", |text| text.search_from),
                |search| &search.from,
                |search, typed| search.from = typed,
                |offer| &offer.from,
            )}
            <button
                type="button"
                class="btn btn-quiet search-swap"
                data-testid="search-swap"
                aria-label=|| ticket().swap
                title=|| ticket().swap
                on:click=move |_| {
                    search.update(|search| std::mem::swap(&mut search.from, &mut search.to));
                    state.note_in_url();
                }
            >
                <Icon lines=SWAP />
            </button>
            {place_field(
                state,
                ("search-to", |text| text.search_to),
                |search| &search.to,
                |search, typed| search.to = typed,
                |offer| &offer.to,
            )}
            <label class="search-field">
                <span class="field-label">{move || booking().search_day}</span>
                <input
                    type="date"
                    class="input"
                    data-testid="search-day"
                    min=today
                    prop:value=move || search.with(|search| search.day.clone())
                    on:change=move |event| {
                        search.update(|search| search.day = event_target_value(&event));
                        state.note_in_url();
                    }
                />
            </label>
            <label class="search-field">
                <span class="field-label">{move || booking().sort}</span>
                <select
                    class="input"
                    data-testid="search-sort"
                    prop:value=move || search.with(|search| search.sort.as_str())
                    on:change=move |event| {
                        search.update(|search| search.sort = Sort::parse(&event_target_value(&event)));
                        state.note_in_url();
                    }
                >
                    {options}
                </select>
            </label>
            <button type="submit" class="btn search-submit" data-testid="search-submit">
                {move || booking().search_button}
            </button>
        </form>
    }
}
