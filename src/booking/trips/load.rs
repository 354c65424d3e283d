//! Loads the trips of a traveller. A backend that sends tickets is asked once. For another, they are put together from the
//! lists of vehicles, seats and providers, and from what this browser remembers.

use std::collections::BTreeMap;

use futures_util::future::join;
use leptos::prelude::*;

use super::Chosen;
use super::record::{Record, Records};
use super::seen::SeenTrips;
use super::stored::StoredTickets;
use super::trip::{Trip, divided, grouped};
use crate::api_service::endpoints::auth::UserRole;
use crate::api_service::endpoints::fleet::{Provider, Vehicle};
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::reservations::Reservation;
use crate::api_service::endpoints::tickets::Ticket;
use crate::api_service::{ApiError, ApiService};
use crate::booking::older_backend::seat_labels::SeatLabels;
use crate::booking::older_backend::vehicles::ReservedVehicles;
use crate::components::show_more::Excerpt;
use crate::session::Session;
use crate::time::Moment;

/// What is kept from one refresh to the next. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Loader {
    api: ApiService,
    session: Session,
    chosen: Chosen,
    excerpt: Excerpt,
    vehicles: ReservedVehicles,
    labels: SeatLabels,
    pub records: RwSignal<Records>,
    /// `None` before the nodes have been asked.
    pub providers: RwSignal<Option<Vec<Provider>>>,
    /// Whether the page names companies of which the traveller has no ticket.
    pub wants_providers: StoredValue<bool>,
}

impl Loader {
    pub fn new(chosen: Chosen, excerpt: Excerpt) -> Self {
        Self {
            api: expect_context(),
            session: expect_context(),
            chosen,
            excerpt,
            vehicles: ReservedVehicles::default(),
            labels: SeatLabels::default(),
            records: RwSignal::default(),
            providers: RwSignal::new(None),
            wants_providers: StoredValue::new(false),
        }
    }

    /// Returns the trips and sets their records. `offers` are the vehicles on offer if the page has loaded them.
    pub async fn load(self, offers: impl Fn() -> Option<Vec<Vehicle>>) -> Result<Partial<Vec<Trip>>, ApiError> {
        let wants_providers = self.wants_providers.try_get_value() == Some(true);
        let Some(user) = self.session.user_id().filter(|_| self.session.has_role(UserRole::User)) else {
            self.load_providers(wants_providers).await;
            return Ok(Partial::whole(Vec::new()));
        };
        let (tickets, ()) = join(self.api.tickets_of(&user), self.load_providers(wants_providers)).await;
        let (tickets, index) = tickets?;
        let (tickets, list) = tickets.split();
        let is_newer = |stored: &StoredTickets| stored.is_newer_than(self.api, index, list.outdated);
        if let Some(stored) = StoredTickets::read(self.session).filter(is_newer) {
            self.records.try_update(|records| records.extend(stored.records));
            return Ok(Partial { outdated: true, ..Partial::whole(stored.trips) });
        }
        let (mut trips, mut records) = assembled(&tickets);
        self.api.yield_now().await;
        let seen = SeenTrips::stored(self.session);
        trips.iter().for_each(|trip| seen.complete(trip, records.entry(trip.vehicle_id.clone()).or_default()));
        let is_bare =
            |ticket: &Ticket| ticket.vehicle.is_none() && ticket.booked.is_none() && ticket.provider.is_none();
        if tickets.iter().any(is_bare) {
            join(self.look_up_vehicles(&mut trips, &records, offers), self.load_providers(!wants_providers)).await;
            let providers = self.providers.try_get_untracked().flatten().unwrap_or_default();
            for trip in &trips {
                let of_trip =
                    |provider: &&Provider| trip.seats.iter().any(|seat| seat.reservation.provider_id == provider.id);
                let record = records.entry(trip.vehicle_id.clone()).or_default();
                record.provider = record.provider.take().or_else(|| providers.iter().find(of_trip).cloned());
            }
        }
        self.look_up_labels(&mut trips).await;
        StoredTickets::write(self.session, user, &divided(&trips, Moment::now()).0, &records, index);
        if self.records.try_with_untracked(|known| *known != records) == Some(true) {
            self.records.set(records);
        }
        Ok(list.map(|()| trips))
    }

    async fn load_providers(self, are_needed: bool) {
        let are_known = self.providers.try_with_untracked(|all| all.as_ref().is_some_and(|all| !all.is_empty()));
        if are_needed && are_known == Some(false) {
            let all = self.api.providers().await.map(|listed| listed.entries).unwrap_or_default();
            self.providers.try_set(Some(all));
        }
    }

    async fn look_up_vehicles(self, trips: &mut [Trip], records: &Records, offers: impl Fn() -> Option<Vec<Vehicle>>) {
        self.api.wait_for_vehicles().await;
        self.vehicles.look_up(self.api, trips.iter().map(|trip| trip.vehicle_id.as_str()).collect(), offers()).await;
        for trip in trips.iter_mut() {
            trip.vehicle = self.vehicles.get(&trip.vehicle_id).or(trip.vehicle.take());
        }
        let is_missing = trips.iter().any(|trip| trip.vehicle.is_none());
        let stored = is_missing.then(|| StoredTickets::read(self.session)).flatten();
        for trip in trips.iter_mut().filter(|trip| trip.vehicle.is_none()) {
            let id = &trip.vehicle_id;
            trip.vehicle = match self.vehicles.is_gone(id) {
                true => records.get(id).and_then(Record::last_known),
                false => stored.as_ref().and_then(|stored| stored.trip(id)?.vehicle.clone()),
            };
        }
    }

    /// Requests the missing labels of the displayed trips. Other trips keep those that are stored.
    async fn look_up_labels(self, trips: &mut [Trip]) {
        if trips.iter().all(|trip| trip.has_labels) {
            return;
        }
        let (next, earlier) = divided(trips, Moment::now());
        let displayed = (self.chosen)(&next, &earlier, self.excerpt.limit_untracked());
        let seats = displayed.iter().filter(|trip| !trip.has_labels).flat_map(|trip| &trip.seats);
        self.labels.look_up(self.api, seats.map(|seat| &seat.reservation).collect()).await;
        let stored = StoredTickets::read(self.session);
        let stored_label = |wanted: &Reservation| {
            let trip = stored.as_ref()?.trip(&wanted.vehicle_id).filter(|trip| trip.has_labels)?;
            Some(trip.seats.iter().find(|seat| seat.reservation.id == wanted.id)?.label.clone())
        };
        // A seat that no longer exists has its id as its label.
        let label = |wanted: &Reservation| match self.labels.of(wanted) {
            Some(label) if label != wanted.seat_id => Some(label),
            id => stored_label(wanted).or(id),
        };
        trips.iter_mut().filter(|trip| !trip.has_labels).for_each(|trip| trip.set_labels(label));
    }
}

/// Returns the trips and their records as far as the tickets themselves describe them.
fn assembled(tickets: &[Ticket]) -> (Vec<Trip>, Records) {
    let mut by_vehicle = BTreeMap::<&str, Vec<&Ticket>>::new();
    tickets.iter().for_each(|ticket| by_vehicle.entry(&ticket.reservation.vehicle_id).or_default().push(ticket));
    let mut trips = grouped(tickets.iter().map(|ticket| ticket.reservation.clone()).collect());
    let mut records = Records::new();
    for trip in &mut trips {
        let tickets = by_vehicle.remove(trip.vehicle_id.as_str()).unwrap_or_default();
        trip.set_labels(|wanted| tickets.iter().find(|ticket| ticket.reservation.id == wanted.id)?.seat_label.clone());
        let present = tickets.iter().find_map(|ticket| ticket.vehicle.clone());
        let record = Record::of(tickets);
        trip.vehicle = present.or_else(|| record.last_known());
        records.insert(trip.vehicle_id.clone(), record);
    }
    (trips, records)
}
