//! The reservations of the cluster by status, requested only when the user opens the section.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join;
use leptos::prelude::*;

use crate::api_service::ApiError;
use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::reservations::{Reservation, ReservationStatus};
use crate::booking::older_backend::seat_labels::SeatLabels;
use crate::booking::reservations::{by_status, newest_first, status_badge};
use crate::booking::seats::{description, vehicle_name};
use crate::components::disclosure::toggling;
use crate::components::figures::figures;
use crate::components::section::data_section;
use crate::components::show_more::Excerpt;
use crate::components::table::{Column, Table};
use crate::data::{Lookup, Query, Remote};
use crate::hooks::{use_query_value, use_set_query_value};
use crate::i18n::admin::admin;
use crate::i18n::booking::booking;
use crate::i18n::fleet::fleet;
use crate::i18n::format;

/// The number of rows displayed at first and added by each "show more". Each may cost a request for its seat.
const STEP: usize = 20;

/// The refresh interval. Other users' reservations are not urgent.
const PAUSE: Duration = Duration::from_secs(30);

/// A reservation with the known data of its vehicle.
#[derive(Clone, Debug, PartialEq)]
struct Listed {
    reservation: Reservation,
    seat: String,
    vehicle: String,
    details: String,
}

/// The data of the section.
#[derive(Clone, Debug, Default, PartialEq)]
struct All {
    /// Newest first.
    reservations: Vec<Reservation>,
    /// `None` if they could not be loaded.
    vehicles: Option<Vec<Vehicle>>,
    /// Those of the displayed reservations that are no longer on offer.
    withdrawn: Vec<Vehicle>,
    /// The labels of the displayed seats, by the id of the reservation.
    seats: BTreeMap<String, String>,
}

impl All {
    /// Returns the reservations with this status of the contract, or all without a status.
    fn of_status(&self, status: Option<String>) -> impl Iterator<Item = &Reservation> {
        let is = move |one: &&Reservation| status.as_ref().is_none_or(|status| one.status.as_str() == status);
        self.reservations.iter().filter(is)
    }

    fn vehicle(&self, id: &str) -> Option<&Vehicle> {
        self.vehicles.iter().flatten().chain(&self.withdrawn).find(|vehicle| vehicle.id == id)
    }

    /// Adds the names of its vehicle and its seat to a reservation.
    fn listed(&self, reservation: Reservation) -> Listed {
        let vehicle = self.vehicle(&reservation.vehicle_id);
        Listed {
            seat: self.seats.get(&reservation.id).unwrap_or(&reservation.seat_id).clone(),
            vehicle: vehicle.map_or_else(|| reservation.vehicle_id.clone(), vehicle_name),
            details: vehicle.map(description).unwrap_or_default(),
            reservation,
        }
    }

    /// Returns the number of published vehicles. Some backends list the others too.
    fn published(&self) -> Option<u64> {
        Some(self.vehicles.as_ref()?.iter().filter(|vehicle| vehicle.published).count() as u64)
    }
}

/// Renders a disclosure. Nothing is requested until it is opened or a link specifies a status.
pub fn reservations() -> impl IntoView {
    let status = use_query_value("status");
    let open = RwSignal::new(status.with_untracked(Option::is_some));
    view! {
        <details class="why" data-testid="reservations-toggle" open=open.get_untracked() on:toggle=toggling(open)>
            <summary>{move || admin().show_reservations}</summary>
            {move || open.get().then(|| section(status))}
        </details>
    }
}

fn section(status: Memo<Option<String>>) -> impl IntoView {
    let (labels, withdrawn, excerpt) = (SeatLabels::default(), Lookup::default(), Excerpt::new(STEP));
    let remote = Query::of_lists(move |api| async move {
        let (reservations, vehicles) = join(api.reservations(), api.vehicles()).await;
        // The list is useful even without the vehicles.
        let (vehicles, unreadable) = vehicles.ok().map(|listed| (listed.entries, listed.unreadable)).unzip();
        let mut all = reservations?.map(|reservations| All {
            reservations: newest_first(reservations),
            vehicles,
            ..All::default()
        });
        all.unreadable.extend(unreadable.flatten().map(|some| some.of("vehicles")));
        api.yield_now().await;
        let of_status = all.value.of_status(status.try_get_untracked().flatten());
        let displayed: Vec<&Reservation> = of_status.take(excerpt.limit_untracked()).collect();
        labels.look_up(api, displayed.clone()).await;
        let missing = displayed.iter().map(|one| &*one.vehicle_id).filter(|id| all.value.vehicle(id).is_none());
        withdrawn.load(missing.clone().filter(|id| !withdrawn.knows(id)).collect(), |id| api.own_vehicle(id)).await;
        let found = missing.filter_map(|id| withdrawn.with(id, |vehicle| Some(vehicle.clone()))).collect();
        let seats = displayed.into_iter().map(|one| (one.id.clone(), labels.or_id(one))).collect();
        (all.value.seats, all.value.withdrawn) = (seats, found);
        Ok::<_, ApiError>(all)
    });
    let remote = remote.every(PAUSE).start();
    Effect::watch(move || status.get(), move |_, _, _| remote.refresh(), false);
    let value = remote.value();
    let counts = Memo::new(move |_| value.with(|all| by_status(all.iter().flat_map(|all| &all.reservations))));
    let statistics = move || {
        let number = |count: u64| Signal::derive(move || format::integer(count));
        let vehicles = value.with(|all| all.as_ref().and_then(All::published));
        let vehicles = move || vehicles.map_or_else(|| format::ABSENT.to_owned(), format::integer);
        let offered = Signal::derive(move || admin().vehicles_on_offer.to_owned());
        let mut list = vec![(offered, Signal::derive(vehicles))];
        list.extend(counts.get().into_iter().map(|(status, count)| {
            let name = Signal::derive(move || (booking().status)(&status).to_owned());
            (name, number(count as u64))
        }));
        figures(list)
    };
    let content = view! {
        <div class="stack">
            {statistics} {filter(status, counts.into())}
            {table(remote, status, excerpt)}
        </div>
    };
    data_section("all-reservations", move || admin().all_reservations.to_owned(), remote, content)
}

fn table(remote: Remote<All>, status: Memo<Option<String>>, excerpt: Excerpt) -> impl IntoView {
    let all = remote.value();
    let displayed =
        move |all: &All| excerpt.of(all.of_status(status.get())).into_iter().map(|one| all.listed(one)).collect();
    let rows: Signal<Vec<Listed>> =
        Signal::derive(move || all.with(|all| all.as_ref().map(displayed).unwrap_or_default()));
    let count = move || all.with(|all| all.as_ref().map_or(0, |all| all.of_status(status.get()).count()));
    let columns = vec![
        Column::name(|| fleet().vehicle, vehicle),
        Column::text(|| booking().seat_column, |listed: &Listed| listed.seat.clone()),
        Column::text(
            || fleet().client,
            |listed: &Listed| {
                let name = listed.reservation.passenger().to_owned();
                view! { <bdi class="client">{name}</bdi> }
            },
        ),
        Column::text(|| booking().status_column, |listed: &Listed| status_badge(&listed.reservation.status)),
        Column::text(
            || booking().date_column,
            |listed: &Listed| {
                listed.reservation.created_at.map_or_else(|| format::ABSENT.to_owned(), |at| format::date_time(at.0))
            },
        ),
    ];
    let row = |listed: Signal<Listed>, cells| {
        let status = move || listed.with(|listed| listed.reservation.status.as_str().to_owned());
        view! { <tr data-testid="reservation" data-status=status>{cells}</tr> }.into_any()
    };
    view! {
        <Table
            columns=columns
            rows=rows
            key=|listed| listed.reservation.id.clone()
            row=row
            class="table-cards"
        >
            <p>{|| admin().none_of_status}</p>
        </Table>
        {excerpt.button_then("show-more", count, move || remote.refresh())}
    }
}

fn vehicle(listed: &Listed) -> impl IntoView + use<> {
    let details = Some(listed.details.clone()).filter(|details| !details.is_empty());
    let details = details.map(|details| view! { <span class="row-note">{details}</span> });
    view! {
        {listed.vehicle.clone()} {details}
        <span class="row-note" data-testid="reservation-number">
            {booking().number.fill([&listed.reservation.id])}
        </span>
    }
}

/// Renders the selection of a status, which is stored in the URL.
fn filter(chosen: Memo<Option<String>>, counts: Signal<Vec<(ReservationStatus, usize)>>) -> impl IntoView {
    let set_value = use_set_query_value("status");
    let choose = move |event| set_value.run(Some(event_target_value(&event)).filter(|status| !status.is_empty()));
    let options = move || {
        let chosen = chosen.get().unwrap_or_default();
        let mut statuses: Vec<_> = counts.get().into_iter().map(|(status, _)| status).collect();
        // A link may name a status that no reservation has.
        if !chosen.is_empty() && statuses.iter().all(|status| status.as_str() != chosen) {
            statuses.push(ReservationStatus::from(chosen.clone()));
        }
        let option = |status: ReservationStatus| {
            let word = status.as_str().to_owned();
            let selected = word == chosen;
            view! {
                <option value=word selected=selected>
                    {(booking().status)(&status).to_owned()}
                </option>
            }
        };
        statuses.into_iter().map(option).collect_view()
    };
    view! {
        <label>
            <span class="field-label">{move || booking().status_column}</span>
            <select
                class="select-small"
                data-testid="reservations-status"
                prop:value=move || chosen.get().unwrap_or_default()
                on:change=choose
            >
                <option value="">{move || admin().every_status}</option>
                {options}
            </select>
        </label>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_status_leaves_out_the_others_and_an_unknown_vehicle_keeps_its_id() {
        let reservation = |id: &str, status: &str| Reservation {
            id: id.to_owned(),
            user_id: "u".into(),
            provider_id: "p".into(),
            vehicle_id: "v".into(),
            seat_id: "s".into(),
            status: status.to_owned().into(),
            created_at: None,
            passenger_name: None,
            passenger_phone: None,
        };
        let reservations = newest_first(vec![reservation("1", "COMMITTED"), reservation("2", "CANCELLED")]);
        let all = All { reservations, ..All::default() };
        let ids =
            |status: Option<&str>| all.of_status(status.map(str::to_owned)).map(|one| &*one.id).collect::<String>();
        assert_eq!((ids(None), ids(Some("CANCELLED")), ids(Some("PENDING"))), ("21".into(), "2".into(), String::new()));
        assert_eq!(all.listed(reservation("1", "COMMITTED")).vehicle, "v");
    }

    #[test]
    fn only_published_vehicles_are_counted_and_none_if_their_list_is_missing() {
        let vehicle = |published: bool| {
            serde_json::from_value(serde_json::json!({ "id": "v", "providerId": "p", "published": published })).unwrap()
        };
        let all = All { vehicles: Some([true, false, true].map(vehicle).into()), ..All::default() };
        assert_eq!((all.published(), All::default().published()), (Some(2), None));
    }
}
