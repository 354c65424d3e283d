//! The provider's page: departures by day, their passengers, and the forms that create, edit and repeat them.

mod actions;
mod address;
mod bookings;
pub(crate) mod call_off;
mod changes;
mod departures;
pub(crate) mod draft;
mod drafts;
mod fields;
mod fleet;
mod found_passengers;
mod listing;
mod passengers;
mod price;
mod questions;
mod repeat;
mod repeat_form;
mod row;
mod row_actions;
mod saving;
mod seat_list;
mod summary;
mod toolbar;
mod vehicle_form;
mod warning;

use leptos::prelude::*;

use crate::i18n::fleet::fleet;
use crate::shell::page::Page;
use fleet::Fleet;

#[component]
pub fn ProviderPage() -> impl IntoView {
    let state = Fleet::new();
    view! {
        <Page name="provider" title=Signal::derive(|| fleet().title.to_owned())>
            <div class="fleet-head">{summary::summary(state)} {toolbar::new_departure(state)}</div>
            {vehicle_form::vehicle_form(state)}
            {repeat_form::repeat_form(state)}
            {departures::departures(state)}
            {passengers::latest(state)}
            {questions::dialog(state)}
        </Page>
    }
}

#[cfg(test)]
mod samples {
    use super::bookings::SeatBooking;
    use crate::api_service::endpoints::fleet::Vehicle;

    pub fn booked(vehicle: &str, seat: &str, status: &str) -> SeatBooking {
        let body = serde_json::json!({
            "id": seat, "userId": "u", "providerId": "p", "vehicleId": vehicle, "seatId": seat, "status": status
        });
        SeatBooking { reservation: serde_json::from_value(body).unwrap(), seat: seat.to_owned() }
    }

    /// Returns a departure from Lyon to Paris that `leaves` at a time as a node writes it.
    pub fn vehicle(id: &str, leaves: Option<&str>) -> Vehicle {
        let body = serde_json::json!({
            "id": id, "providerId": "p", "departure": "Lyon", "destination": "Paris", "departureTime": leaves, "price": 0
        });
        serde_json::from_value(body).unwrap()
    }
}
