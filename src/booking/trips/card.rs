//! A trip as a card: when and where it leaves, and its seats. A value that has changed since the booking stands beside the
//! former one, which is struck through.

use leptos::prelude::*;

use super::changes::{self, Value};
use super::news::{contact_link, news};
use super::record::Record;
use super::{BookedSeat, MyTrips, Trip, ticket};
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::endpoints::fleet::Provider;
use crate::booking::reservations::status_badge;
use crate::booking::seats::description;
use crate::components::print::print_around;
use crate::data::Freshness;
use crate::hooks::{keep_focus, use_batches};
use crate::i18n::booking::booking;
use crate::i18n::config::site_text;
use crate::i18n::ticket::ticket as words;
use crate::i18n::trips::trips;
use crate::i18n::{format, times};

/// The number of seats that a card displays at first. Whoever books a whole bus has more.
const SEATS_AT_FIRST: usize = 10;

/// The number of cards that are rendered in one task.
const CARDS_AT_ONCE: usize = 4;

/// Renders a card for each trip.
pub fn trip_cards(state: MyTrips, shown: Memo<Vec<Trip>>) -> impl IntoView {
    let ids = move || shown.with(|shown| shown.iter().map(|trip| trip.vehicle_id.clone()).collect::<Vec<_>>());
    view! {
        <ul class="trips">
            <For each=keep_focus(use_batches(CARDS_AT_ONCE, ids)) key=|id| id.clone() let:id>
                {card(state, shown, &id)}
            </For>
        </ul>
    }
}

fn card(state: MyTrips, shown: Memo<Vec<Trip>>, id: &str) -> Option<AnyView> {
    let first = shown.with_untracked(|shown| shown.iter().find(|trip| trip.vehicle_id == id).cloned())?;
    let id = first.vehicle_id.clone();
    // The last known state remains while the card is removed.
    let trip = Memo::new(move |before: Option<&Trip>| {
        let present = shown.with(|shown| shown.iter().find(|trip| trip.vehicle_id == id).cloned());
        present.or_else(|| before.cloned()).unwrap_or_else(|| first.clone())
    });
    let record = Memo::new(move |_| trip.with(|trip| state.record(&trip.vehicle_id)));
    let is_cancelled = Memo::new(move |_| trip.with(|trip| trip.held().next().is_none()));
    let is_over = Memo::new(move |_| trip.with(|trip| trip.is_over(state.now.get())));
    let card = Card { state, trip, record, is_over };
    let card = view! {
        <li class="trip" data-testid="trip" data-cancelled=move || is_cancelled.get().to_string()>
            {news(card)} {heading(card)} {about(card)} {seats(card)} {foot(card)} {actions(card, is_cancelled)}
        </li>
    };
    Some(card.into_any())
}

/// What the parts of a card read. It is `Copy`.
#[derive(Clone, Copy)]
pub(super) struct Card {
    pub state: MyTrips,
    pub trip: Memo<Trip>,
    pub record: Memo<Record>,
    is_over: Memo<bool>,
}

impl Card {
    fn present(self, value: Value) -> Option<String> {
        self.trip.with(|trip| value(trip.vehicle.as_ref()?))
    }

    /// Returns the value as it was booked, if it is another now.
    fn former(self, value: Value) -> Option<String> {
        let booked = self.record.with(|record| value(record.booked.as_ref()?));
        booked.filter(|booked| self.present(value).as_ref() != Some(booked))
    }

    fn has(self, value: Value) -> bool {
        self.present(value).or_else(|| self.former(value)).is_some()
    }

    /// Renders the former value struck through, if there is one.
    fn struck(self, value: Value) -> impl IntoView {
        move || {
            self.former(value).map(|former| {
                view! {
                    " "
                    <span class="visually-hidden">{words().formerly} " "</span>
                    <del data-testid="trip-former"><bdi>{former}</bdi></del>
                }
            })
        }
    }

    /// Renders the present value and the former one.
    fn value(self, value: Value) -> impl IntoView {
        view! { <bdi>{move || self.present(value)}</bdi> {self.struck(value)} }
    }
}

fn heading(card: Card) -> impl IntoView {
    let iso = move || card.trip.with(|trip| trip.leaves_at().map(|at| at.to_iso()));
    let route = move || card.present(changes::route).unwrap_or_else(|| words().unknown_departure.to_owned());
    view! {
        <h3 class="trip-route">{route} {card.struck(changes::route)}</h3>
        <p class="trip-day" hidden=move || !card.has(changes::day)>{card.value(changes::day)}</p>
        <p class="trip-when">
            <time class="trip-time" data-testid="trip-time" datetime=iso>
                {move || card.present(changes::time)}
            </time>
            {card.struck(changes::time)}
            " "
            <span class="trip-arrival muted" hidden=move || !card.has(changes::arrival)>
                {move || words().arrival} " " {card.value(changes::arrival)}
            </span>
        </p>
    }
}

/// Renders where exactly the vehicle leaves, who drives, with which vehicle, and the zone of the times.
fn about(card: Card) -> impl IntoView {
    let vehicle = move || {
        let company =
            card.record.with(|record| record.provider.as_ref().and_then(Provider::display_name).map(str::to_owned));
        let vehicle = card.present(|vehicle| Some(description(vehicle)).filter(|text| !text.is_empty()));
        company.into_iter().chain(vehicle).collect::<Vec<_>>().join(" · ")
    };
    let zone = move || card.has(changes::day).then(|| booking().times_in.fill([&times::zone_name()]));
    // The top of a disrupted trip has the contact already.
    let is_disrupted = move || {
        card.trip.with(|trip| card.record.with(|record| record.disruption(trip, card.state.now.get()).is_some()))
    };
    view! {
        <p class="trip-boarding" hidden=move || !card.has(changes::boarding_point)>
            {move || words().boarding} " " {card.value(changes::boarding_point)}
        </p>
        <p class="muted trip-about">{vehicle}</p>
        <p class="muted trip-about" hidden=is_disrupted>{contact_link(card.record)}</p>
        <p class="muted trip-about">{zone}</p>
    }
}

fn seats(card: Card) -> impl IntoView {
    let trip = card.trip;
    let limit = RwSignal::new(SEATS_AT_FIRST);
    let shown = move || trip.with(|trip| trip.seats.iter().take(limit.get()).cloned().collect::<Vec<_>>());
    let left = Memo::new(move |_| trip.with(|trip| trip.seats.len()).saturating_sub(limit.get()));
    // A row is rendered anew when one of these changes.
    let key = |seat: &BookedSeat| {
        (seat.reservation.id.clone(), seat.reservation.status.as_str().to_owned(), seat.label.clone())
    };
    view! {
        <ul class="trip-seats">
            <For each=keep_focus(shown) key=key let:seat>
                {seat_row(card, seat)}
            </For>
        </ul>
        // On paper nobody can ask for the other seats.
        <p class="trip-printed-seats">
            {move || trip.with(|trip| trips().seats.of(trip.held().count()).sentence([&ticket::seats(trip)]))}
            <bdi class="row-note">
                {move || trip.with(|trip| trip.held().next()?.reservation.passenger_name.clone())}
            </bdi>
        </p>
        <button
            type="button"
            class="btn btn-small btn-quiet"
            data-testid="more-seats"
            hidden=move || left.get() == 0
            on:click=move |_| limit.update(|limit| *limit += SEATS_AT_FIRST * 5)
        >
            {move || trips().more_seats.fill([&format::integer(left.get() as u64)])}
        </button>
    }
}

fn seat_row(card: Card, seat: BookedSeat) -> impl IntoView {
    let Card { state, trip, record, is_over } = card;
    let (id, status) = (seat.reservation.id.clone(), seat.reservation.status.clone());
    let holds = seat.reservation.holds();
    let busy = Memo::new(move |_| state.cancelling.contains(&id));
    let action = move || match (holds, busy.get()) {
        (true, true) => booking().cancelling,
        (true, false) => booking().cancel,
        (false, _) => booking().remove,
    };
    let seat_words = {
        let label = seat.label.clone();
        move || booking().seat.sentence([&label])
    };
    let about = {
        let seat_words = seat_words.clone();
        move || format!("{} – {}, {}", action(), seat_words(), trip.with(Trip::name))
    };
    let booked_on = {
        let (number, at) = (seat.reservation.id.clone(), seat.reservation.created_at);
        move || {
            let number = booking().number.fill([&number]);
            let at = at.map(|at| trips().booked_on.fill([&format::date_time(at.0)]));
            at.into_iter().chain([number]).collect::<Vec<_>>().join(" · ")
        }
    };
    let data_status = status.as_str().to_owned();
    // That a seat is booked needs no word on a ticket.
    let badge = {
        let seat = seat.clone();
        move || match record.with(|record| record.canceller(&seat)) {
            _ if status.is_confirmed() => None,
            // The top of a card without any seat says so already.
            Some(UserRole::Provider) if trip.with(|trip| trip.held().next().is_some()) => {
                Some(view! { <span class="badge badge-down">{words().by_company}</span> }.into_any())
            }
            _ => Some(status_badge(&status).into_any()),
        }
    };
    let act = move |_| {
        if holds {
            trip.with_untracked(|trip| state.ask_to_cancel(trip, vec![seat.clone()]));
        } else {
            state.remove(&seat, &trip.with_untracked(Trip::name));
        }
    };
    view! {
        <li data-testid="reservation" data-status=data_status title=booked_on>
            <strong class="trip-seat">{seat_words}</strong>
            {badge}
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid=if holds { "cancel" } else { "remove" }
                aria-label=about
                aria-busy=move || busy.get().then_some("true")
                hidden=is_over
                on:click=act
            >
                {action}
            </button>
        </li>
    }
}

fn foot(card: Card) -> impl IntoView {
    let Card { state, trip, record, .. } = card;
    let (site, currency) = state.site.get_value();
    let price = Memo::new(move |_| trip.with(|trip| record.with(|record| ticket::price(trip, record, &currency))));
    let request = state.all.request();
    let updated = move || {
        let at = request.since().get().filter(|_| request.freshness().get() == Freshness::Stale)?;
        Some(view! {
            <p class="trip-about" data-testid="trip-updated">{words().updated.fill([&format::date_time(at)])}</p>
        })
    };
    view! {
        <p class="trip-foot">
            <span class="muted">
                {move || trips().reference_name} " "
                <strong data-testid="trip-reference">{move || trip.with(Trip::reference)}</strong>
            </span>
            <span data-testid="trip-price">
                {move || price.get().map(|(total, _)| total)} " "
                <span class="muted">{move || price.with(|price| price.as_ref()?.1)}</span>
            </span>
        </p>
        {updated}
        <div class="trip-on-paper">
            <p data-testid="trip-terms">{move || site_text(site.terms.as_ref())}</p>
        </div>
    }
}

fn actions(card: Card, is_cancelled: Memo<bool>) -> impl IntoView {
    let Card { state, trip, is_over, .. } = card;
    let has_time = Memo::new(move |_| trip.with(|trip| trip.leaves_at().is_some()));
    let several = Memo::new(move |_| trip.with(|trip| trip.held().count() > 1));
    let cancel_all = move |_| {
        trip.with_untracked(|trip| state.ask_to_cancel(trip, trip.held().cloned().collect()));
    };
    view! {
        <p class="trip-actions">
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid="trip-calendar"
                hidden=move || !has_time.get() || is_over.get()
                on:click=move |_| trip.with_untracked(|trip| state.save_to_calendar(trip))
            >
                {move || if is_cancelled.get() { words().update_calendar } else { trips().to_calendar }}
            </button>
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid="trip-print"
                hidden=is_cancelled
                on:click=|event| print_around(&event, ".trip")
            >
                {move || trips().print}
            </button>
            <button
                type="button"
                class="btn btn-small btn-quiet"
                data-testid="cancel-all"
                hidden=move || !several.get() || is_over.get()
                on:click=cancel_all
            >
                {move || trips().cancel_all}
            </button>
        </p>
    }
}

/// Renders an earlier trip as one line: "19 déc. 2026 · Québec → Montréal · 5C".
pub fn earlier_line(trip: &Trip) -> String {
    let day = trip.leaves_at().map(|at| changes::with_year(&times::short_day(at.day()), at.day()));
    let seats = Some(ticket::seats(trip)).filter(|seats| !seats.is_empty());
    let parts = day.into_iter().chain([trip.name()]).chain(seats);
    parts.collect::<Vec<_>>().join(" · ")
}
