//! The trips of a traveller: what is booked, when it leaves, and what a provider has changed. The search page displays the
//! next ones, and `/trips` all of them.
//!
//! [`MyTrips`] is the container: it calls the cluster. [`card`] displays a trip.

pub mod cancel;
pub mod card;
mod known;
mod seen;
mod ticket;
pub mod trip;

use futures_util::future::join3;
use leptos::prelude::*;

pub use trip::{BookedSeat, Trip};

use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::{ApiError, ApiService};
use crate::components::seat_labels::SeatLabels;
use crate::components::show_more::Excerpt;
use crate::hooks::{InProgress, Remote, use_clock, use_partial};
use crate::store::notice::NoticeStore;
use crate::store::session::Session;
use crate::time::Moment;
use cancel::Asked;
use known::Known;
use seen::{Change, SeenTrips};
use trip::{divided, grouped};

/// The refresh interval in milliseconds.
const PAUSE_MS: u32 = 15_000;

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
    /// The seats that the traveller wants to cancel, before the confirmation.
    pub(super) asked: RwSignal<Option<Asked>>,
    seen: RwSignal<SeenTrips>,
    /// The ids and names of the companies; `None` before the nodes have been asked.
    companies: RwSignal<Option<Vec<(String, String)>>>,
    /// Which of the trips to come, and of the earlier ones, a page displays.
    pub excerpt: Excerpt,
}

/// The number of trips that are displayed at first, and added by "show more".
const STEP: usize = 10;

impl MyTrips {
    /// Creates the handle. `offers` are the vehicles on offer if the page has already loaded them, and `chosen` returns the
    /// trips that it displays: only of these are the labels of the seats requested.
    pub fn new(offers: impl Fn() -> Option<Vec<Vehicle>> + Copy + 'static, chosen: Chosen) -> Self {
        let (session, now) = (expect_context::<Session>(), use_clock());
        let excerpt = Excerpt::new(STEP);
        let known = StoredValue::new_local(Known::default());
        let labels = SeatLabels::default();
        let companies = RwSignal::new(None::<Vec<_>>);
        let all = use_partial(PAUSE_MS, move |api| async move {
            let Some(user) = session.user_id() else { return Ok(Partial::whole(Vec::new())) };
            let offered = async {
                match offers() {
                    Some(offers) => Some(offers),
                    None => api.vehicles().await.ok().map(|listed| listed.entries),
                }
            };
            let names = async {
                let is_known = companies.try_with_untracked(|all| all.as_ref().is_some_and(|all| !all.is_empty()));
                if is_known == Some(false) {
                    let all = companies_of(api).await.unwrap_or_default();
                    companies.try_set(Some(all));
                }
            };
            let (reservations, offered, ()) = join3(api.reservations_of(&user), offered, names).await;
            let (reservations, list) = reservations?.split();
            let mut present = known.try_get_value().unwrap_or_default();
            if let Some(offered) = offered {
                present.set_offers(offered);
            }
            let mut trips = grouped(reservations);
            api.yield_now().await;
            present.look_up(api, &mut trips).await;
            known.try_set_value(present);
            let (next, earlier) = divided(&trips, Moment::now());
            let displayed = chosen(&next, &earlier, excerpt.limit_untracked());
            let seats = displayed.iter().flat_map(|trip| &trip.seats);
            labels.look_up(api, seats.map(|seat| &seat.reservation).collect()).await;
            trips.iter_mut().for_each(|trip| trip.set_labels(|reservation| labels.of(reservation)));
            Ok(list.map(|()| trips))
        });
        let trips = Self {
            api: expect_context(),
            session,
            notices: expect_context(),
            all,
            now,
            cancelling: InProgress::default(),
            asked: RwSignal::new(None),
            seen: RwSignal::new(SeenTrips::stored()),
            companies,
            excerpt,
        };
        Effect::new(move |_| trips.note_next());
        trips
    }

    /// Reads the trips to come and the earlier ones, both in their order.
    pub fn with<T>(self, read: impl FnOnce(&[&Trip], &[&Trip]) -> T) -> T {
        let now = self.now.get();
        self.all.value().with(|all| {
            let (next, earlier) = divided(all.as_deref().unwrap_or_default(), now);
            read(&next, &earlier)
        })
    }

    /// Returns the name of the company that offers a vehicle, if it is known.
    pub fn company_of(self, provider_id: &str) -> Option<String> {
        self.companies.with(|all| all.iter().flatten().find(|(id, _)| id == provider_id).map(|(_, name)| name.clone()))
    }

    /// Returns whether the nodes have been asked for the companies.
    pub fn has_companies(self) -> bool {
        self.companies.with(Option::is_some)
    }

    /// Returns whether the traveller holds this seat of this vehicle.
    pub fn holds(self, vehicle_id: &str, seat_id: &str) -> bool {
        let is_it = |trip: &Trip| trip.held().any(|held| held.reservation.seat_id == seat_id);
        self.all.value().with(|all| all.iter().flatten().filter(|trip| trip.vehicle_id == vehicle_id).any(is_it))
    }

    /// Remembers the trips to come that are displayed for the first time.
    fn note_next(self) {
        let mut seen = self.seen.get_untracked();
        let new = self.with(|next, _| next.iter().take(seen::KEPT).filter(|trip| seen.note(trip)).count());
        if new > 0 {
            seen.store();
            self.seen.set(seen);
        }
    }

    /// Returns what the provider has changed since the traveller last confirmed the trip.
    fn changes(self, trip: &Trip) -> Vec<Change> {
        self.seen.with(|seen| seen.changes(trip))
    }

    /// Records that the traveller has read what has changed.
    fn confirm(self, trip: &Trip) {
        self.seen.update(|seen| seen.confirm(trip));
        self.seen.with_untracked(SeenTrips::store);
    }
}

/// Returns pairs of a provider and its name.
///
/// # Errors
/// Returns the error of the request.
pub async fn companies_of(api: ApiService) -> Result<Vec<(String, String)>, ApiError> {
    let providers = api.providers().await?.entries;
    let company = |provider: crate::api_service::endpoints::fleet::Provider| {
        let name = provider.company_name.or(provider.name).filter(|name| !name.trim().is_empty())?;
        Some((provider.id, name))
    };
    Ok(providers.into_iter().filter_map(company).collect())
}
