//! The provider's main figures: departures, those on sale, seats, booked seats and occupancy.

use leptos::prelude::*;

use super::fleet::Fleet;
use crate::api_service::endpoints::offers::Offer;
use crate::components::figures::figures;
use crate::i18n::fleet::fleet;
use crate::i18n::format;

pub fn summary(state: Fleet) -> impl IntoView {
    // A sum is unknown as long as one of its terms is.
    let sum = move |term: fn(Fleet, &Offer) -> Option<u32>| {
        Memo::new(move |_| {
            let term = |offer| term(state, offer).map(u64::from);
            state.offers.value().read().as_ref()?.iter().map(term).sum::<Option<u64>>()
        })
    };
    // Neither a draft nor a departure that was called off has seats to sell.
    let seats = sum(|state, offer| {
        let is_draft = !offer.vehicle.published && state.bookings.taken(offer) == Some(0);
        Some(if is_draft || offer.is_called_off() { 0 } else { offer.vehicle.capacity })
    });
    let taken = sum(|state, offer| if offer.is_called_off() { Some(0) } else { state.bookings.taken(offer) });
    let figure = |name: fn() -> &'static str, value: Memo<Option<u64>>| {
        let value = move || value.get().map_or_else(|| format::ABSENT.to_owned(), format::integer);
        (Signal::derive(move || name().to_owned()), Signal::derive(value))
    };
    let occupancy = move || {
        let share = taken.get().zip(seats.get().filter(|seats| *seats > 0));
        share.map_or_else(|| format::ABSENT.to_owned(), |(taken, seats)| format::percent(taken as f64 / seats as f64))
    };
    let list = vec![
        figure(|| fleet().vehicles, sum(|_, _| Some(1))),
        figure(|| fleet().on_offer, sum(|_, offer| Some(offer.vehicle.published.into()))),
        figure(|| fleet().all_seats, seats),
        figure(|| fleet().taken_seats, taken),
        (Signal::derive(move || fleet().occupancy.to_owned()), Signal::derive(occupancy)),
    ];
    view! {
        <div class="fleet-figures" data-testid="provider-figures">
            {figures(list)}
        </div>
    }
}
