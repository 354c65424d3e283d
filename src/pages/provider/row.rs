//! One departure in the list, with its passengers and seats while it is open.

use leptos::html::Li;
use leptos::prelude::*;

use super::call_off;
use super::fleet::Fleet;
use super::listing::{Entry, Group};
use super::passengers::on_board;
use super::row_actions::actions;
use super::seat_list::seat_list;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::offers::Offer;
use crate::booking::departure::{called, own_name, route};
use crate::booking::seats::description;
use crate::components::form::focus;
use crate::components::icon::Icon;
use crate::i18n::departures::departures;
use crate::i18n::fleet::fleet;
use crate::i18n::format::{self, Currency};
use crate::i18n::template::isolated;
use crate::i18n::times;
use crate::time::{Day, Moment};

const CHEVRON: &str = "m6 3.5 4.5 4.5L6 12.5";

/// Returns the id of the link that opens and closes the passengers of a departure.
pub fn opener_id(vehicle_id: &str) -> String {
    format!("open-{vehicle_id}")
}

pub fn row(state: Fleet, first: Entry) -> impl IntoView {
    let id = StoredValue::new(first.offer.vehicle.id.clone());
    let entry = Memo::new(move |before: Option<&Entry>| {
        let is_it = |entry: &&Entry| entry.offer.vehicle.id == first.offer.vehicle.id;
        let found = state.listing.with(|listing| listing.entries.iter().find(is_it).cloned());
        // A row that is about to disappear stays as it was.
        found.or_else(|| before.cloned()).unwrap_or_else(|| first.clone())
    });
    let offer = Memo::new(move |_| entry.with(|entry| entry.offer.clone()));
    let is_open = Memo::new(move |_| state.opened.with(|opened| opened.as_ref() == Some(&id.read_value())));
    let has_left = Memo::new(move |_| entry.with(|entry| matches!(entry.group, Group::Past(_))));
    let above = Memo::new(move |_| entry.with(|entry| entry.is_first.then(|| heading(entry.group, state.now.get()))));
    let currency = use_context::<Currency>().unwrap_or_default();
    let price = move || offer.with(|offer| offer.vehicle.price.map(|price| currency.price(price)));
    let node = NodeRef::<Li>::new();
    Effect::new(move |_| {
        // An open form has the focus.
        let has_form = state.address.with_untracked(|address| address.edit.is_some() || address.repeat.is_some());
        if let Some(row) = node.get().filter(|_| is_open.get() && !has_form) {
            let opener = opener_id(&id.read_value());
            request_animation_frame(move || {
                row.scroll_into_view();
                focus(&opener);
            });
        }
    });
    view! {
        <li
            node_ref=node
            data-testid="vehicle"
            data-vehicle-id=id.get_value()
            data-published=move || offer.with(|offer| offer.vehicle.published.to_string())
            data-called-off=move || offer.with(Offer::is_called_off).to_string()
            data-chosen=move || is_open.get().to_string()
            data-left=move || has_left.get().to_string()
        >
            {move || above.get().map(|words| view! { <h3 class="fleet-day">{words}</h3> })}
            <div class="fleet-row">
                {opener(state, offer, is_open)} <span class="fleet-state">{move || offer.with(sale)}</span>
                {occupancy(state, offer)} <span class="fleet-price">{price}</span> {actions(state, offer, has_left)}
            </div>
            {call_off::at_row(state, id)}
            {move || is_open.get().then(|| panel(state, offer))}
        </li>
    }
}

/// Returns a text such as "Demain · mardi 5 mai". A day of another year has its year.
fn heading(group: Group, now: Moment) -> String {
    let (today, text) = (now.day(), departures());
    let (day, mark) = match group {
        Group::Undated => return text.undated.to_owned(),
        Group::Upcoming(day) => (day, [text.today, text.tomorrow].get(day.since(today) as usize).copied()),
        Group::Past(day) => (day, Some(text.gone_by)),
    };
    let year = |day: Day| day.to_string().split('-').next().map(str::to_owned);
    let date = [Some(times::day(day)), year(day).filter(|own| year(today).as_ref() != Some(own))];
    let date = date.into_iter().flatten().collect::<Vec<_>>().join(" ");
    mark.map_or_else(|| date.clone(), |mark| format!("{mark} · {date}"))
}

/// Renders time, route and bus as the link that opens the passengers.
fn opener(state: Fleet, offer: Memo<Offer>, is_open: Memo<bool>) -> impl IntoView {
    let id = offer.with_untracked(|offer| offer.vehicle.id.clone());
    let of = move |read: fn(&Vehicle) -> String| move || offer.with(|offer| read(&offer.vehicle));
    let time = |vehicle: &Vehicle| vehicle.leaves_at().map_or_else(|| format::ABSENT.to_owned(), times::time);
    let opener_id = opener_id(&id);
    view! {
        <a
            href=move || state.here().opening((!is_open.get()).then_some(&id)).link()
            data-noscroll
            class="fleet-opener"
            id=opener_id
            data-testid="show-seats"
            aria-expanded=move || is_open.get().to_string()
        >
            <Icon lines=CHEVRON />
            <span class="fleet-time" data-testid="vehicle-leaves">
                {of(time)}
            </span>
            <strong>{of(route)}</strong>
            <span class="muted">{of(bus)}</span>
            <span class="visually-hidden">{move || fleet().show_seats}</span>
        </a>
    }
}

/// Returns what the route does not say: a time in free text, the name and the bus.
fn bus(vehicle: &Vehicle) -> String {
    let free_text = vehicle.departure_time.as_ref().filter(|time| time.moment().is_none()).map(ToString::to_string);
    let name = own_name(vehicle).map(str::to_owned);
    let parts = free_text.into_iter().chain(name).map(|part| isolated(&part).into_owned());
    parts.chain([description(vehicle)]).filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
}

/// Renders whether the departure is on sale.
fn sale(offer: &Offer) -> impl IntoView + use<> {
    let (class, words) = match offer {
        _ if offer.is_called_off() => ("badge badge-down", departures().called_off),
        _ if offer.vehicle.published => ("visually-hidden", fleet().published),
        _ => ("badge", fleet().not_published),
    };
    view! { <span class=class>{words}</span> }
}

/// Renders "12 of 56 taken" with a bar that represents the same ratio.
fn occupancy(state: Fleet, offer: Memo<Offer>) -> impl IntoView {
    let seats = Memo::new(move |_| offer.with(|offer| (state.bookings.taken(offer), offer.vehicle.capacity)));
    let words = move || match seats.get() {
        (Some(taken), capacity) => (fleet().taken_of)(taken, capacity),
        (None, capacity) => format!("{} / {capacity}", format::ABSENT),
    };
    let bar = move || {
        let (taken, capacity) = seats.get();
        let percent = u64::from(taken.unwrap_or_default()) * 100 / u64::from(capacity.max(1));
        format!("M0 0H{}V8H0Z", percent.min(100))
    };
    view! {
        <span
            class="occupancy"
            class:is-void=move || offer.with(Offer::is_called_off) && seats.get().0 == Some(0)
            data-testid="occupancy"
        >
            {words}
            <svg class="share-bar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true" focusable="false">
                <path d=bar />
            </svg>
        </span>
    }
}

fn panel(state: Fleet, offer: Memo<Offer>) -> impl IntoView {
    let reason = move || {
        let reason = offer.with(|offer| offer.called_off.as_ref().filter(|_| offer.is_called_off())?.reason.clone())?;
        Some(view! { <p class="fleet-reason">{fleet().about.fill([departures().reason, &reason])}</p> })
    };
    let name = Signal::derive(move || offer.with(|offer| called(&offer.vehicle)));
    let opener = offer.with_untracked(|offer| opener_id(&offer.vehicle.id));
    view! {
        <div class="on-board">
            {reason}
            {on_board(state, name)}
            <div hidden=move || offer.with(Offer::is_called_off)>{seat_list(state, name)}</div>
            <a
                href=move || state.here().opening(None).link()
                data-noscroll
                class="btn btn-small btn-quiet on-board-close"
                data-testid="close-seats"
                on:click=move |_| focus(&opener)
            >
                {move || fleet().close_seats}
            </a>
        </div>
    }
}
