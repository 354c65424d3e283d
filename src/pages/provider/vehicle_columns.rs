//! The columns of the table of vehicles.

use leptos::ev::MouseEvent;
use leptos::prelude::*;
use leptos_router::components::A;

use super::fleet::{Fleet, link, link_to_copy, link_to_repeat, title};
use crate::api_service::endpoints::fleet::Vehicle;
use crate::components::seats::{self, description};
use crate::components::section::lead_to;
use crate::components::table::Column;
use crate::hooks::is_repeated_click;
use crate::i18n::fleet::{FleetText, fleet};
use crate::i18n::format;
use crate::i18n::format::Currency;
use crate::i18n::times;

/// Returns the columns. `asked` is the vehicle to delete, before the confirmation.
pub fn columns(state: Fleet, asked: RwSignal<Option<Vehicle>>) -> Vec<Column<Vehicle>> {
    let currency = use_context::<Currency>().unwrap_or_default();
    vec![
        Column::name(
            || fleet().route,
            |vehicle: &Vehicle| {
                view! {
                    {route(vehicle)}
                    <span class="row-note departure-note">{departure(vehicle)}</span>
                }
            },
        ),
        Column::text(
            || fleet().vehicle,
            |vehicle: &Vehicle| view! { {title(vehicle)} <span class="row-note">{description(vehicle)}</span> },
        ),
        Column::text(|| fleet().occupancy, move |vehicle: &Vehicle| occupancy(state, vehicle)),
        Column::number(|| fleet().price, move |vehicle: &Vehicle| price(&currency, vehicle)),
        Column::text(
            || fleet().offer,
            |vehicle: &Vehicle| {
                let words = if vehicle.published { fleet().published } else { fleet().not_published };
                view! {
                    <span class="badge" class:badge-ok=vehicle.published>
                        {words}
                    </span>
                }
            },
        ),
        Column::controls(|| fleet().actions, move |vehicle| actions(state, asked, vehicle)),
    ]
}

fn route(vehicle: &Vehicle) -> String {
    match (&vehicle.departure, &vehicle.destination) {
        (None, None) => format::ABSENT.to_owned(),
        (from, to) => {
            let end = |end: &Option<String>| end.clone().unwrap_or_else(|| format::ABSENT.to_owned());
            seats::route(&end(from), &end(to))
        }
    }
}

/// Formats the departure. Free text is returned unchanged.
fn departure(vehicle: &Vehicle) -> String {
    vehicle.departure_time.as_ref().map_or_else(String::new, times::written)
}

fn price(currency: &Currency, vehicle: &Vehicle) -> String {
    vehicle.price.map_or_else(|| format::ABSENT.to_owned(), |price| currency.price(price))
}

/// Renders "12 taken of 56" with a bar that represents the same ratio.
fn occupancy(state: Fleet, vehicle: &Vehicle) -> impl IntoView + use<> {
    let (taken, capacity) = (state.taken_of(&vehicle.id), vehicle.capacity);
    let words = match taken {
        Some(taken) => (fleet().taken_of)(taken, capacity),
        None => format!("{} / {capacity}", format::ABSENT),
    };
    let share = f64::from(taken.unwrap_or_default()) / f64::from(capacity.max(1));
    let width = format!("M0 0H{}V8H0Z", (share.min(1.0) * 1_000.0).round() / 10.0);
    view! {
        <span class="occupancy" data-testid="occupancy">
            <svg class="share-bar" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true" focusable="false">
                <path d=width />
            </svg>
            {words}
        </span>
    }
}

/// Returns the id of the link that opens the vehicle in the form.
pub(super) fn edit_id(vehicle_id: &str) -> String {
    format!("edit-{vehicle_id}")
}

fn actions(state: Fleet, asked: RwSignal<Option<Vehicle>>, vehicle: Signal<Vehicle>) -> impl IntoView {
    let id = vehicle.with_untracked(|vehicle| vehicle.id.clone());
    let name = Memo::new(move |_| vehicle.with(title));
    let published = Memo::new(move |_| vehicle.with(|vehicle| vehicle.published));
    let has_time = Memo::new(move |_| vehicle.with(|vehicle| vehicle.leaves_at().is_some()));
    let label = move |action: fn(&FleetText) -> &'static str| {
        move || {
            let text = fleet();
            name.with(|name| text.about.fill([action(text), name]))
        }
    };
    let own = id.clone();
    let busy = Memo::new(move |_| state.busy.contains(&own));
    let edit_id = edit_id(&id);
    let (seats_of, edited, copied) = (id.clone(), id.clone(), id.clone());
    let offer = move || {
        let text = fleet();
        if published.get() { text.unpublish } else { text.publish }
    };
    let toggle = move |event: MouseEvent| {
        if is_repeated_click(&event) {
            return;
        }
        let vehicle = vehicle.get_untracked();
        if vehicle.published {
            state.set_published(id.clone(), name.get_untracked(), false);
        } else {
            state.publish(&vehicle);
        }
    };
    view! {
        <span class="row-actions">
            <A
                href=move || link(Some(&seats_of), None)
                scroll=false
                attr:class="btn btn-small"
                attr:data-testid="show-seats"
                on:click=|_| lead_to("seats-title")
                attr:aria-label=label(|text| text.show_seats)
            >
                {move || fleet().show_seats}
            </A>
            <A
                href=move || link(state.vehicle_id.get().as_deref(), Some(&edited))
                scroll=false
                attr:class="btn btn-small btn-quiet"
                attr:id=edit_id
                attr:data-testid="edit"
                attr:aria-label=label(|text| text.edit)
            >
                {move || fleet().edit}
            </A>
            <button
                type="button"
                class="btn btn-small"
                class:btn-quiet=published
                data-testid=move || if published.get() { "unpublish" } else { "publish" }
                aria-label=move || name.with(|name| fleet().about.fill([offer(), name]))
                aria-busy=move || busy.get().then_some("true")
                on:click=toggle
            >
                {offer}
            </button>
            <A
                href=link_to_copy(&copied)
                scroll=false
                attr:class="btn btn-small btn-quiet"
                attr:data-testid="copy"
                attr:aria-label=label(|text| text.copy)
            >
                {move || fleet().copy}
            </A>
            <span hidden=move || !has_time.get()>
                <A
                    href=link_to_repeat(&copied)
                    scroll=false
                    attr:class="btn btn-small btn-quiet"
                    attr:data-testid="repeat"
                    attr:aria-label=label(|text| text.repeat)
                >
                    {move || fleet().repeat}
                </A>
            </span>
            <button
                type="button"
                class="btn btn-small btn-quiet btn-destroys"
                data-testid="delete"
                aria-label=label(|text| text.delete)
                aria-busy=move || busy.get().then_some("true")
                on:click=move |_| asked.set(Some(vehicle.get_untracked()))
            >
                {move || fleet().delete}
            </button>
        </span>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn vehicle() -> Vehicle {
        Vehicle {
            id: "v".into(),
            name: " ".into(),
            make: Some("Prevost".into()),
            model: None,
            license_plate: Some("FLV 020".into()),
            capacity: 56,
            published: false,
            provider_id: "p".into(),
            departure: Some("Montréal".into()),
            destination: Some("Québec".into()),
            departure_time: None,
            boarding_point: None,
            arrival_time: None,
            price: None,
        }
    }

    #[test]
    fn what_is_not_known_of_a_vehicle_leaves_no_gap() {
        assert_eq!(description(&vehicle()), "Prevost · FLV 020");
        assert_eq!(description(&Vehicle { make: None, license_plate: None, ..vehicle() }), "");
        assert_eq!(title(&vehicle()), "Montréal → Québec", "a vehicle without a name is titled by its route");
        assert_eq!(route(&Vehicle { destination: None, ..vehicle() }), "Montréal → –");
        assert_eq!(route(&Vehicle { departure: None, destination: None, ..vehicle() }), "–");
    }
}
