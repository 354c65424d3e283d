//! The controls around the list: the button for a new departure, the search, and the links to other pages.

use leptos::ev::SubmitEvent;
use leptos::prelude::*;

use super::address::NEW;
use super::fleet::Fleet;
use super::listing::PAGE_SIZE;
use crate::components::section::lead_to;
use crate::hooks::focused;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;
use crate::i18n::format;
use crate::time::Day;

/// The id of the button that creates a departure.
pub const NEW_VEHICLE: &str = "vehicle-new";

pub fn new_departure(state: Fleet) -> impl IntoView {
    // An open form has the primary button.
    let has_form = move || state.address.with(|address| address.edit.is_some() || address.repeat.is_some());
    view! {
        <a
            href=move || state.here().editing(NEW).link()
            data-noscroll
            class=move || if has_form() { "btn new-departure" } else { "btn btn-primary new-departure" }
            id=NEW_VEHICLE
            data-testid="vehicle-new"
        >
            {move || fleet().new_vehicle}
        </a>
    }
}

/// Renders the search, which takes effect while it is typed.
pub fn search(state: Fleet) -> impl IntoView {
    let filter = Memo::new(move |_| state.address.with(|address| address.filter.clone()));
    let words = unless_typing("departure-search", move || filter.get().words);
    let day = unless_typing("departure-day", move || filter.get().day.map(|day| day.to_string()).unwrap_or_default());
    let period = move |only_past: bool, hook: &'static str, label: fn() -> &'static str| {
        view! {
            <button
                type="button"
                data-testid=hook
                aria-pressed=move || (filter.get().only_past == only_past).to_string()
                on:click=move |_| state.go(|here| here.filtered(|filter| filter.only_past = only_past))
            >
                {label}
            </button>
        }
    };
    view! {
        <form class="fleet-search" role="search" on:submit=|event: SubmitEvent| event.prevent_default()>
            <input
                id="departure-search"
                type="search"
                class="input"
                data-testid="departure-search"
                autocomplete="off"
                aria-label=move || departures().search
                placeholder=move || {
                    let text = departures();
                    if state.bookings.has_seat_counts() { text.search_example } else { text.search_example_unnamed }
                }
                prop:value=words
                on:input=move |event| {
                    state.replace(|here| here.filtered(|filter| filter.words = event_target_value(&event)));
                }
            />
            <input
                id="departure-day"
                type="date"
                class="input"
                data-testid="departure-day"
                aria-label=move || departures().day
                prop:value=day
                on:input=move |event| {
                    state.replace(|here| here.filtered(|filter| filter.day = Day::parse(&event_target_value(&event))));
                }
            />
            <div class="fleet-period">
                {period(false, "departures-all", || departures().all)}
                {period(true, "departures-past", || departures().past)}
            </div>
        </form>
    }
}

/// Returns the value for the field with this `id`. It follows the URL only while the user is elsewhere, because the URL lags
/// behind the keys.
fn unless_typing(id: &'static str, in_url: impl Fn() -> String + 'static) -> RwSignal<String> {
    let value = RwSignal::new(untrack(&in_url));
    Effect::new(move |_| {
        let text = in_url();
        if focused().is_none_or(|field| field.id() != id) {
            value.set(text);
        }
    });
    value
}

/// Renders "21–40 of 500" with the links to the neighbouring pages, if there are several.
pub fn pages(state: Fleet) -> impl IntoView {
    let listing = state.listing;
    let range = move || {
        listing.with(|listing| {
            let before = listing.page * PAGE_SIZE;
            let [first, last, total] = [before + 1, before + listing.entries.len(), listing.total]
                .map(|number| format::integer(number as u64));
            departures().range.fill([&first, &last, &total])
        })
    };
    let link = move |hook: &'static str, label: fn() -> &'static str, page: Memo<Option<usize>>| {
        view! {
            <a
                href=move || state.here().on_page(page.get().unwrap_or_default()).link()
                data-noscroll
                class="btn btn-small"
                data-testid=hook
                hidden=move || page.with(Option::is_none)
                on:click=|_| lead_to("vehicles-title")
            >
                {label}
            </a>
        }
    };
    let previous = Memo::new(move |_| listing.with(|listing| listing.page.checked_sub(1)));
    let next = Memo::new(move |_| listing.with(|listing| listing.has_next().then_some(listing.page + 1)));
    view! {
        <nav
            class="fleet-pages"
            aria-label=move || departures().pages
            hidden=move || previous.get().or(next.get()).is_none()
        >
            <span class="muted" data-testid="page-range">
                {range}
            </span>
            {link("page-previous", || departures().previous, previous)}
            {link("page-next", || departures().next, next)}
        </nav>
    }
}
