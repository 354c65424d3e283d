//! The provider's departures, as a table or, on a narrow screen, as cards.

use leptos::prelude::*;
use leptos_router::components::A;

use super::fleet::{Fleet, NEW, in_order, link, title};
use super::vehicle_columns::columns;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::components::dialog::Dialog;
use crate::components::section::data_section;
use crate::components::table::Table;
use crate::i18n::booking::booking;
use crate::i18n::fleet::fleet;
use crate::i18n::times;

/// The id of the button that creates a vehicle.
pub(super) const NEW_VEHICLE: &str = "vehicle-new";

/// Renders the button that creates a vehicle.
pub fn new_vehicle(state: Fleet) -> impl IntoView {
    view! {
        <p class="section-tools">
            <A
                href=move || link(state.vehicle_id.get().as_deref(), Some(NEW))
                scroll=false
                attr:class="btn btn-primary"
                attr:id=NEW_VEHICLE
                attr:data-testid="vehicle-new"
            >
                {move || fleet().new_vehicle}
            </A>
        </p>
    }
}

pub fn vehicles(state: Fleet) -> impl IntoView {
    let remote = state.vehicles;
    let asked = RwSignal::new(None::<Vehicle>);
    let rows = Signal::derive(move || in_order(remote.value().get().unwrap_or_default(), state.now.get()));
    let row = move |vehicle: Signal<Vehicle>, cells| {
        let is_chosen = move || vehicle.with(|vehicle| state.vehicle_id.get().as_ref() == Some(&vehicle.id));
        let has_left = move || vehicle.with(Vehicle::leaves_at).is_some_and(|at| at < state.now.get());
        view! {
            <tr
                data-testid="vehicle"
                data-vehicle-id=move || vehicle.with(|vehicle| vehicle.id.clone())
                data-published=move || vehicle.with(|vehicle| vehicle.published.to_string())
                data-chosen=move || is_chosen().to_string()
                data-left=move || has_left().to_string()
            >
                {cells}
            </tr>
        }
        .into_any()
    };
    let content = view! {
        <p class="muted departures-zone" data-testid="zone">
            {move || booking().times_in.fill([&times::zone_name()])}
        </p>
        <Table columns=columns(state, asked) rows=rows key=|vehicle| vehicle.id.clone() row=row class="table-cards">
            <p>{|| fleet().no_vehicles}</p>
        </Table>
        {delete_dialog(state, asked)}
    };
    data_section("vehicles", move || fleet().vehicles.to_owned(), remote, content)
}

/// Renders the confirmation before a deletion, with the name of the vehicle and the consequences.
fn delete_dialog(state: Fleet, asked: RwSignal<Option<Vehicle>>) -> impl IntoView {
    let open = Memo::new(move |_| asked.with(Option::is_some));
    let question = Memo::new(move |_| {
        let words = |vehicle: &Vehicle| fleet().delete_title.fill([&title(vehicle)]);
        asked.with(|asked| asked.as_ref().map_or_else(String::new, words))
    });
    let reserved = Memo::new(move |_| {
        let taken = asked.with(|asked| asked.as_ref().map(|vehicle| vehicle.id.clone()));
        let count = taken.and_then(|id| state.taken_of(&id)).unwrap_or_default();
        if count == 0 { String::new() } else { (fleet().delete_reserved)(count) }
    });
    let accept = move |()| {
        if let Some(vehicle) = asked.get_untracked() {
            asked.set(None);
            state.delete(&vehicle);
        }
    };
    view! {
        <Dialog
            open=open
            title=question
            on_cancel=Callback::new(move |()| asked.set(None))
            on_accept=Callback::new(accept)
            no=Signal::derive(move || fleet().delete_no)
            yes=Signal::derive(move || fleet().delete_yes)
            dangerous=true
        >
            <p>{move || fleet().delete_effect}</p>
            <p class="section-note" hidden=move || reserved.with(String::is_empty)>
                {reserved}
            </p>
        </Dialog>
    }
}
