//! The provider's page: departures, their seats and passengers, and figures about them.

mod bookings;
mod draft;
mod fields;
mod fleet;
mod passengers;
mod price;
mod repeat;
mod repeat_form;
mod saving;
mod seat_list;
mod summary;
mod vehicle_columns;
mod vehicle_form;
mod vehicles;

use leptos::prelude::*;

use crate::i18n::fleet::fleet;
use crate::shell::page::Page;
use fleet::Fleet;
use passengers::passengers;
use repeat_form::repeat_form;
use seat_list::seat_list;
use summary::summary;
use vehicle_form::vehicle_form;
use vehicles::{new_vehicle, vehicles};

#[component]
pub fn ProviderPage() -> impl IntoView {
    let state = Fleet::new();
    view! {
        <Page name="provider" title=Signal::derive(|| fleet().title.to_owned())>
            {new_vehicle(state)}
            {vehicle_form(state)}
            {repeat_form(state)}
            {vehicles(state)}
            <div class="on-board" data-chosen=move || state.vehicle_id.with(Option::is_some).to_string()>
                {seat_list(state)}
                {passengers(state)}
            </div>
            {summary(state)}
        </Page>
    }
}
