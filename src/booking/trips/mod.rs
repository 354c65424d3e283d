//! The trips of a traveller: what is booked, when it leaves, and what a provider has changed. The search page displays the
//! next ones, and `/trips` all of them.
//!
//! [`MyTrips`] is the container: it calls the cluster. A [`Trip`] has the departure as it is now, its record has what was
//! booked, and [`card`] displays both.

pub mod cancel;
pub mod card;
pub(crate) mod changes;
mod load;
pub(crate) mod news;
mod record;
pub(crate) mod seen;
pub(crate) mod stored;
mod ticket;
pub mod trip;

use std::time::Duration;

use leptos::prelude::*;

pub use trip::{BookedSeat, Trip};

use crate::api_service::ApiService;
use crate::api_service::endpoints::fleet::Vehicle;
#[doc(hidden)]
pub use crate::compat::trips::*;
use crate::components::show_more::Excerpt;
use crate::config::SiteTexts;
use crate::data::{Mutation, Query, Remote};
use crate::hooks::{InProgress, use_clock};
use crate::i18n::format::Currency;
use crate::routes::AppRoute;
use crate::session::Session;
use crate::store::notice::NoticeStore;
use crate::time::Moment;
use cancel::Asked;
use load::Loader;
use record::Record;
use seen::{Change, SeenTrips};
use stored::{StoredTickets, traveller};
use trip::divided;

const PAUSE: Duration = Duration::from_secs(15);
/// How long a page waits for the cluster before it displays the stored tickets.
const STORED_AFTER: Duration = Duration::from_millis(1_500);

/// Which trips a page displays, of those to come and of the earlier ones, both in their order.
type Chosen = for<'a> fn(&[&'a Trip], &[&'a Trip], usize) -> Vec<&'a Trip>;

/// A handle to the trips of the traveller. It is `Copy`.
#[derive(Clone, Copy)]
pub struct MyTrips {
    pub(super) api: ApiService,
    pub(super) session: Session,
    pub(super) notices: NoticeStore,
    /// All reservations of the traveller, by departure.
    pub all: Remote<Vec<Trip>>,
    pub now: Signal<Moment>,
    /// The reservations that are being cancelled or removed.
    pub cancelling: InProgress,
    writes: Mutation,
    /// The seats that the traveller wants to cancel, before the confirmation.
    pub(super) asked: RwSignal<Option<Asked>>,
    seen: RwSignal<SeenTrips>,
    loader: Loader,
    site: StoredValue<(SiteTexts, Currency)>,
    /// Which of the trips to come, and of the earlier ones, a page displays.
    pub excerpt: Excerpt,
}

/// Returns the address at which the ticket for this vehicle stands first.
pub(crate) fn ticket_link(vehicle_id: &str) -> String {
    format!("{}?vehicle={}", AppRoute::Trips.path(), String::from(js_sys::encode_uri_component(vehicle_id)))
}

/// The number of trips that are displayed at first, and added by "show more".
const STEP: usize = 10;

impl MyTrips {
    /// Creates the handle. `offers` are the vehicles on offer if the page has already loaded them, and `chosen` returns the
    /// trips that it displays: only of these are the labels of the seats requested.
    pub fn new(offers: impl Fn() -> Option<Vec<Vehicle>> + Copy + 'static, chosen: Chosen) -> Self {
        let (session, now) = (expect_context::<Session>(), use_clock());
        let excerpt = Excerpt::new(STEP);
        let loader = Loader::new(chosen, excerpt);
        let all = Query::of_lists(move |_| loader.load(offers)).every(PAUSE).start();
        let writes = Mutation::new().refreshes(move || all.refresh());
        let trips = Self {
            api: expect_context(),
            session,
            notices: expect_context(),
            all,
            now,
            cancelling: writes.pending(),
            writes,
            asked: RwSignal::new(None),
            seen: RwSignal::new(SeenTrips::stored(session)),
            loader,
            site: StoredValue::new((use_context().unwrap_or_default(), use_context().unwrap_or_default())),
            excerpt,
        };
        Effect::new(move |_| trips.note_next());
        let error = all.request().error();
        Effect::new(move |_| {
            if error.with(Option::is_some) {
                trips.display_stored();
            }
        });
        // Without timers, the stored tickets are displayed when the request has failed.
        if let Ok(timer) = set_timeout_with_handle(move || trips.display_stored(), STORED_AFTER) {
            on_cleanup(move || timer.clear());
        }
        trips
    }

    /// Loads the names of all companies too, for a page that lists their departures.
    #[must_use]
    pub(crate) fn with_companies(self) -> Self {
        self.loader.wants_providers.set_value(true);
        self
    }

    /// Reads the trips to come and the earlier ones, both in their order. Those that were withdrawn stand first, and so do those
    /// that were called off until the traveller has seen that.
    pub fn with<T>(self, read: impl FnOnce(&[&Trip], &[&Trip]) -> T) -> T {
        let now = self.now.get();
        self.all.value().with(|all| {
            let (mut next, earlier) = divided(all.as_deref().unwrap_or_default(), now);
            self.loader.records.with(|records| {
                failover::sort::by_key(&mut next, |trip| {
                    records.get(&trip.vehicle_id).and_then(|record| record.disruption(trip, now)).is_none()
                        || self.seen.with(|seen| seen.knows_the_end_of(trip))
                });
            });
            read(&next, &earlier)
        })
    }

    /// Returns the name of the company that offers a vehicle, if it is known.
    pub fn company_of(self, provider_id: &str) -> Option<String> {
        self.loader.providers.with(|all| {
            Some(all.iter().flatten().find(|provider| provider.id == provider_id)?.display_name()?.to_owned())
        })
    }

    /// Returns whether the nodes have been asked for the companies.
    pub fn has_companies(self) -> bool {
        self.loader.providers.with(Option::is_some)
    }

    /// Returns whether the list says that this reservation is cancelled.
    pub(crate) fn is_cancelled(self, reservation_id: &str) -> bool {
        let is_it = |seat: &BookedSeat| seat.reservation.id == reservation_id && !seat.reservation.holds();
        self.all.value().with(|all| all.iter().flatten().flat_map(|trip| &trip.seats).any(is_it))
    }

    /// Returns the ids of the seats that the traveller holds in this vehicle.
    pub(crate) fn held_seats(self, vehicle_id: &str) -> Vec<String> {
        self.all.value().with(|all| {
            let held = all.iter().flatten().filter(|trip| trip.vehicle_id == vehicle_id).flat_map(Trip::held);
            held.map(|seat| seat.reservation.seat_id.clone()).collect()
        })
    }

    fn record(self, vehicle_id: &str) -> Record {
        self.loader.records.with(|records| records.get(vehicle_id).cloned().unwrap_or_default())
    }

    /// Displays the stored tickets, unless the cluster has responded.
    fn display_stored(self) {
        if self.all.value().with_untracked(Option::is_none)
            && let Some(stored) = StoredTickets::read(self.session).filter(|stored| !stored.trips.is_empty())
        {
            self.loader.records.set(stored.records);
            self.all.fall_back_on(stored.trips, stored.updated_ms, STORED_AFTER);
        }
    }

    /// Remembers the trips to come that are displayed for the first time.
    fn note_next(self) {
        let note = |seen: &mut SeenTrips, trip: &Trip| seen.note(trip, &self.record(&trip.vehicle_id));
        self.with(|next, _| self.update_seen(|seen| next.iter().take(seen::KEPT).for_each(|trip| note(seen, trip))));
    }

    /// Returns what the provider has changed since the traveller last confirmed the trip.
    fn changes(self, trip: &Trip) -> Vec<Change> {
        self.seen.with(|seen| seen.changes(trip, &self.record(&trip.vehicle_id)))
    }

    /// Changes what was seen. Orders and other tabs write it too, so the stored version is the one that counts.
    fn update_seen(self, change: impl FnOnce(&mut SeenTrips)) {
        let is_stored = traveller(self.session).is_some();
        let Some(shown) = self.seen.try_get_untracked().or_else(|| is_stored.then(SeenTrips::default)) else { return };
        let before = is_stored.then(|| SeenTrips::read(self.session)).flatten().unwrap_or_else(|| shown.clone());
        let mut seen = before.clone();
        change(&mut seen);
        if is_stored && seen != before {
            seen.store(self.session);
        }
        if seen != shown {
            self.seen.try_set(seen);
        }
    }
}
