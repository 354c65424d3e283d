//! The seats of the selected vehicle where they are in the bus. Several seats can be selected. The map is a single tab stop,
//! and the arrow keys move between free seats.

use leptos::ev::KeyboardEvent;
use leptos::prelude::*;
use wasm_bindgen::JsCast;

use super::booking::Booking;
use super::order::order_bar;
use crate::api_service::endpoints::fleet::Seat;
use crate::booking::seats::{Place, places, vehicle_name};
use crate::booking::trips::changes;
use crate::components::section::data_section;
use crate::hooks::is_shortcut;
use crate::i18n::booking::booking;
use crate::i18n::times;
use crate::i18n::trips::trips;

/// Renders the seats while a departure is selected.
pub fn seat_map(state: Booking) -> impl IntoView {
    let is_chosen = Memo::new(move |_| state.vehicle_id.with(Option::is_some));
    view! {
        <div class="seats-side" hidden=move || !is_chosen.get()>
            <p class="back-to-departures">
                <a href=move || state.link(None) data-testid="to-departures">
                    {move || booking().to_departures}
                </a>
            </p>
            {seats_section(state)}
        </div>
    }
}

fn seats_section(state: Booking) -> impl IntoView {
    let title =
        move || state.chosen_vehicle().map_or_else(|| booking().seats.to_owned(), |vehicle| vehicle_name(&vehicle));
    let seats = state.seats;
    let at = Memo::new(move |_| seats.with(|seats| places(seats)));
    // The seat that receives the focus on Tab: the last focused one, otherwise a selected one, otherwise the first
    // free one.
    let visited = RwSignal::new(None::<String>);
    let tab_stop = Memo::new(move |_| {
        let chosen = state.chosen_seats();
        seats.with(|seats| {
            let is_free = |id: &String| seats.iter().any(|seat| seat.id == *id && seat.available);
            let first_free = || seats.iter().find(|seat| seat.available).map(|seat| seat.id.clone());
            visited.get().filter(is_free).or_else(|| Some(chosen.first()?.id.clone())).or_else(first_free)
        })
    });
    let on_key = move |event: KeyboardEvent| {
        if is_shortcut(&event) {
            return;
        }
        let free: Vec<(Place, bool)> = seats.with_untracked(|seats| {
            at.with_untracked(|at| at.iter().copied().zip(seats.iter().map(|seat| seat.available)).collect())
        });
        if let Some(input) = next_input(&event, &free) {
            event.prevent_default();
            // This cannot fail, because the seat is in the page.
            let _ = input.focus();
        }
    };
    let placed = move || {
        let seat = |(seat, place): (&Seat, &Place)| (seat.id.clone(), seat.label.clone(), *place);
        seats.with(|seats| at.with(|at| seats.iter().zip(at).map(seat).collect::<Vec<_>>()))
    };
    let has_seats = Memo::new(move |_| seats.with(|seats| !seats.is_empty()));
    let content = view! {
        <p class="seats-about" data-testid="seats-about">{move || about(state)}</p>
        <p class="muted" data-testid="seats-summary">
            {move || summary(state)}
        </p>
        <p class="section-note" data-testid="has-left" hidden=move || !state.has_left()>
            {move || {
                let at = state.chosen_vehicle().and_then(|vehicle| vehicle.leaves_at());
                at.map(|at| booking().has_left.fill([&times::departure(at)]))
            }}
        </p>
        <div class="bus" hidden=move || !has_seats.get()>
            <p class="bus-front">{move || booking().front}</p>
            <div class="seats" role="group" aria-labelledby="seats-title" on:keydown=on_key>
                <For each=placed key=Clone::clone let:seat>
                    {seat_view(state, (visited, tab_stop), seat)}
                </For>
            </div>
            <ul class="seats-legend" aria-hidden="true">
                <li class="legend-free">{move || booking().free}</li>
                <li class="legend-chosen">{move || booking().chosen}</li>
                <li class="legend-taken">{move || booking().taken}</li>
            </ul>
        </div>
        {order_bar(state, has_seats)}
    };
    data_section("seats", title, state.plan, content)
}

/// Returns the boarding point, the arrival and the company of the selected vehicle.
fn about(state: Booking) -> Option<String> {
    let vehicle = state.chosen_vehicle()?;
    let parts = [
        changes::boarding_point(&vehicle).map(|point| trips().boarding.fill([&point])),
        changes::arrival(&vehicle).map(|at| trips().arrival.fill([&at])),
        state.trips.company_of(&vehicle.provider_id),
    ];
    Some(parts.into_iter().flatten().collect::<Vec<_>>().join(" · "))
}

fn summary(state: Booking) -> String {
    let text = booking();
    let is_withdrawn = || state.chosen_vehicle().is_none() && state.vehicles.value().with(Option::is_some);
    state.seats.with(|seats| match seats.len() {
        0 if is_withdrawn() => text.withdrawn.to_owned(),
        0 => text.no_seats.to_owned(),
        total => (text.free_of)(seats.iter().filter(|seat| seat.available).count(), total),
    })
}

fn seat_view(
    state: Booking,
    (visited, tab_stop): (RwSignal<Option<String>>, Memo<Option<String>>),
    (id, label, place): (String, String, Place),
) -> impl IntoView {
    let of = move |id: String| move |seats: &Vec<Seat>| seats.iter().any(|seat| seat.id == id && seat.available);
    let is_available = of(id.clone());
    let available = Memo::new(move |_| state.seats.with(&is_available));
    let own = id.clone();
    let mine = Memo::new(move |_| state.held.read().contains(&own));
    let this = id.clone();
    let chosen = Memo::new(move |_| state.chosen_seats().iter().any(|seat| seat.id == this));
    let (picked, reached, stop) = (id.clone(), id.clone(), id.clone());
    let words = move || {
        let text = booking();
        match (available.get(), mine.get(), chosen.get()) {
            (_, true, _) => text.mine,
            (true, false, true) => text.chosen,
            (true, false, false) => text.free,
            (false, false, _) => text.taken,
        }
    };
    let locked = move || !available.get() || state.has_left();
    view! {
        <label
            class="seat"
            data-testid="seat"
            data-seat-id=id
            data-available=move || available.get().to_string()
            data-mine=move || mine.get().to_string()
            style:grid-row=place.row.to_string()
            style:grid-column=place.column.to_string()
        >
            <input
                type="checkbox"
                name="seat"
                class="seat-input"
                disabled=locked
                tabindex=move || if tab_stop.with(|at| at.as_ref() == Some(&stop)) { "0" } else { "-1" }
                prop:checked=chosen
                on:focus=move |_| visited.set(Some(reached.clone()))
                on:change=move |event| state.choose_seat(&picked, event_target_checked(&event))
            />
            <span class="seat-label">{label}</span>
            <span class="seat-state">{words}</span>
        </label>
    }
}

/// Returns the input of the seat that the key moves to.
fn next_input(event: &KeyboardEvent, seats: &[(Place, bool)]) -> Option<web_sys::HtmlElement> {
    let plan = event.current_target()?.dyn_into::<web_sys::Element>().ok()?;
    let inputs = plan.query_selector_all("input").ok()?;
    let from = (0..inputs.length())
        .find(|at| inputs.get(*at).as_deref() == event.target().as_ref().and_then(|target| target.dyn_ref()))?;
    let to = moved(from as usize, &event.key(), seats)?;
    inputs.get(u32::try_from(to).ok()?)?.dyn_into().ok()
}

/// Returns the index of the next free seat in the direction of the key; `None` when there is none, or for any other
/// key. Each seat has its place, and whether it is free.
fn moved(from: usize, key: &str, seats: &[(Place, bool)]) -> Option<usize> {
    let is_free = |at: &usize| seats.get(*at).is_some_and(|(_, free)| *free);
    let column = seats.get(from)?.0.column;
    let is_in_column = |at: &usize| is_free(at) && seats[*at].0.column == column;
    match key {
        "ArrowRight" => (from + 1..seats.len()).find(is_free),
        "ArrowLeft" => (0..from).rev().find(is_free),
        "ArrowDown" => (from + 1..seats.len()).find(is_in_column),
        "ArrowUp" => (0..from).rev().find(is_in_column),
        "Home" => (0..seats.len()).find(is_free),
        "End" => (0..seats.len()).rev().find(is_free),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arrow_keys_lead_to_the_next_free_seat_of_the_row_or_the_column_and_nowhere_beyond_the_last() {
        let free = [true, false, true, true, false, true, true, true, true, true];
        let seats: Vec<(Place, bool)> = free
            .into_iter()
            .enumerate()
            .map(|(index, free)| (Place { row: index / 4 + 1, column: index % 4 + 1 }, free))
            .collect();
        let from = |from, key| moved(from, key, &seats);
        assert_eq!((from(0, "ArrowRight"), from(2, "ArrowLeft"), from(9, "ArrowRight")), (Some(2), Some(0), None));
        assert_eq!((from(0, "ArrowDown"), from(8, "ArrowUp"), from(2, "ArrowUp")), (Some(8), Some(0), None));
        assert_eq!((from(7, "Home"), from(0, "End"), from(0, "Enter")), (Some(0), Some(9), None));
    }
}
