//! The provider's departures: their data, passengers, and the forms that create, edit and repeat them.
//!
//! [`Fleet`] is the container: it calls the cluster. The other components display its state.

use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos_router::NavigateOptions;
use leptos_router::hooks::use_navigate;

use crate::api_service::endpoints::fleet::Vehicle;
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::removal::Removal;
use crate::api_service::endpoints::wire::path_part;
use crate::api_service::{ApiError, ApiService};
use crate::components::seat_labels::SeatLabels;
use crate::components::seats::{SeatPlan, vehicle_name};
use crate::components::show_more::Excerpt;
use crate::components::unique::unique_by;
use crate::hooks::{InProgress, Remote, use_clock, use_partial, use_query_value};
use crate::i18n::errors::error_text;
use crate::i18n::fleet::fleet;
use crate::i18n::times;
use crate::store::notice::NoticeStore;
use crate::store::session::Session;
use crate::time::Moment;

use super::bookings::{SeatBooking, labelled, taken_seats};

/// The refresh interval in milliseconds. Vehicles change mainly through the provider's own actions.
const VEHICLES_PAUSE_MS: u32 = 30_000;
/// The refresh interval in milliseconds, within which a reserved seat is displayed as taken.
const SEATS_PAUSE_MS: u32 = 5_000;
const BOOKINGS_PAUSE_MS: u32 = 10_000;
/// The number of reservations displayed at first and added by each "show more". Each may cost a request for its seat.
const BOOKINGS_STEP: usize = 20;

/// The value of `?edit=` for a new vehicle.
pub(super) const NEW: &str = "new";

/// A handle to the state of the page. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Fleet {
    pub(super) api: ApiService,
    pub(super) session: Session,
    pub(super) notices: NoticeStore,
    pub vehicles: Remote<Vec<Vehicle>>,
    /// The seats of the selected vehicle.
    pub plan: Remote<SeatPlan>,
    /// The reservations, newest first.
    pub bookings: Remote<Vec<SeatBooking>>,
    /// How many of them are displayed while no vehicle is selected.
    pub excerpt: Excerpt,
    /// The selected vehicle. It is stored in the URL, so that links, reloads and the back button work.
    pub vehicle_id: Memo<Option<String>>,
    /// The vehicle in the form, also stored in the URL: [`NEW`] or an id.
    pub edited: Memo<Option<String>>,
    /// The vehicle that a new one resembles, also stored in the URL.
    pub like: Memo<Option<String>>,
    /// The vehicle to repeat on other days, also stored in the URL.
    pub repeated: Memo<Option<String>>,
    /// The vehicle that was to be published, but lacks what a traveller has to know. The form asks for it.
    pub(super) to_publish: RwSignal<Option<String>>,
    /// Whether the backend has dropped a route, time or price that was sent.
    pub(super) loses_offers: RwSignal<bool>,
    /// The seat whose passenger is displayed.
    pub seat_id: RwSignal<Option<String>>,
    /// The present time.
    pub now: Signal<Moment>,
    /// The number of taken seats per vehicle; `None` while the reservations are unknown.
    pub(super) taken: Memo<Option<Vec<(String, u32)>>>,
    /// The vehicles that are being published, unpublished or deleted.
    pub busy: InProgress,
    /// The reservations that are being cancelled.
    pub cancelling: InProgress,
    pub(super) navigate: Callback<(String, NavigateOptions)>,
}

impl Fleet {
    pub fn new() -> Self {
        let vehicle_id = use_query_value("vehicle");
        let navigate = use_navigate();
        let session = expect_context::<Session>();
        let plan = use_partial(SEATS_PAUSE_MS, move |api| {
            let chosen = vehicle_id.get_untracked();
            async move {
                let Some(vehicle_id) = chosen else { return Ok(Partial::whole(SeatPlan::default())) };
                let seats = api.own_seats(&vehicle_id).await?;
                Ok(seats.map(|seats| SeatPlan::new(vehicle_id, seats)))
            }
        });
        let seat_id = RwSignal::new(None);
        let (labels, excerpt) = (SeatLabels::default(), Excerpt::new(BOOKINGS_STEP));
        let bookings = use_partial(BOOKINGS_PAUSE_MS, move |api| async move {
            let shown = vehicle_id.try_get_untracked().flatten();
            let (mut reservations, list) = api.reservations().await?.split();
            // The older backend may include the reservations of other providers.
            let own = session.user_id().unwrap_or_default();
            reservations.retain(|reservation| reservation.provider_id == own);
            let bookings = labelled(api, labels, reservations, shown, excerpt.limit_untracked()).await;
            Ok(list.map(|()| bookings))
        });
        Effect::watch(
            move || vehicle_id.get(),
            move |_, _, _| {
                seat_id.set(None);
                plan.restart();
                // The labels of its seats may not be known yet.
                bookings.refresh();
            },
            false,
        );
        Self {
            api: expect_context(),
            session,
            notices: expect_context(),
            vehicles: use_partial(VEHICLES_PAUSE_MS, move |api| async move {
                let Some(provider) = session.user_id() else { return Ok(Partial::whole(Vec::new())) };
                Ok(api.vehicles_of(&provider).await?.map(each_once))
            }),
            plan,
            bookings,
            excerpt,
            vehicle_id,
            edited: use_query_value("edit"),
            like: use_query_value("like"),
            repeated: use_query_value("repeat"),
            to_publish: RwSignal::new(None),
            loses_offers: RwSignal::new(false),
            seat_id,
            now: use_clock(),
            taken: Memo::new(move |_| bookings.value().with(|bookings| bookings.as_deref().map(taken_seats))),
            busy: InProgress::default(),
            cancelling: InProgress::default(),
            navigate: Callback::new(move |(to, options): (String, NavigateOptions)| navigate(&to, options)),
        }
    }

    /// Returns the vehicle with this id if it belongs to the provider.
    pub(super) fn vehicle(self, id: &str) -> Option<Vehicle> {
        self.vehicles.value().with(|vehicles| vehicles.iter().flatten().find(|vehicle| vehicle.id == id).cloned())
    }

    /// Returns the name of the vehicle with this id.
    pub(super) fn name_of(self, id: &str) -> String {
        self.vehicle(id).as_ref().map_or_else(|| id.to_owned(), title)
    }

    /// Returns when the vehicle with this id leaves, as displayed.
    pub(super) fn departure_of(self, id: &str) -> Option<String> {
        self.vehicle(id)?.departure_time.as_ref().map(times::written)
    }

    /// Returns the number of taken seats of the vehicle; `None` while it is unknown.
    pub(super) fn taken_of(self, id: &str) -> Option<u32> {
        let of =
            |taken: &Vec<(String, u32)>| taken.iter().find(|(vehicle, _)| vehicle == id).map_or(0, |(_, count)| *count);
        self.taken.with(|taken| taken.as_ref().map(of))
    }

    pub(super) fn go(self, vehicle: Option<&str>, edit: Option<&str>) {
        let options = NavigateOptions { scroll: false, ..NavigateOptions::default() };
        // The page may have been closed.
        self.navigate.try_run((link(vehicle, edit), options));
    }

    /// Closes the form. The displayed seats remain.
    pub(super) fn close_form(self) {
        if let Some(vehicle) = self.vehicle_id.try_get_untracked() {
            self.go(vehicle.as_deref(), None);
        }
    }

    pub(super) fn refresh(self) {
        self.vehicles.refresh();
        self.bookings.refresh();
        self.plan.refresh();
    }

    /// Returns whether the backend is expected to store a route, a time and a price: it has done so before, or nothing is
    /// published without them.
    pub(super) fn keeps_offers(self) -> bool {
        if self.loses_offers.get() {
            return false;
        }
        let has_offer = |vehicle: &Vehicle| {
            vehicle.departure.is_some() || vehicle.departure_time.is_some() || vehicle.price.is_some()
        };
        self.vehicles.value().with(|vehicles| {
            let mut all = vehicles.iter().flatten();
            all.clone().any(has_offer) || !all.any(|vehicle| vehicle.published)
        })
    }

    /// Publishes the vehicle, or opens the form if a traveller could not book it.
    pub fn publish(self, vehicle: &Vehicle) {
        let is_ready = is_ready(vehicle, self.now.get_untracked()) || !untrack(|| self.keeps_offers());
        if is_ready {
            return self.set_published(vehicle.id.clone(), title(vehicle), true);
        }
        self.to_publish.set(Some(vehicle.id.clone()));
        self.go(self.vehicle_id.get_untracked().as_deref(), Some(&vehicle.id));
    }

    /// Publishes or unpublishes the vehicle.
    pub fn set_published(self, id: String, name: String, published: bool) {
        if !self.busy.begin(&id) {
            return;
        }
        spawn_local(async move {
            let result = self.session.checked(self.api.set_vehicle_published(&id, published).await);
            self.busy.end(&id);
            let text = fleet();
            match result {
                Ok(()) => {
                    let words = if published { text.now_published } else { text.now_unpublished };
                    let message = words.fill([&name]);
                    self.notices.with_undo(message, move || self.set_published(id.clone(), name.clone(), !published));
                }
                Err(error) => self.failed(&error, &name),
            }
            self.refresh();
        });
    }

    /// Deletes the vehicle, after the user has confirmed it.
    pub fn delete(self, vehicle: &Vehicle) {
        let (id, name) = (vehicle.id.clone(), title(vehicle));
        if !self.busy.begin(&id) {
            return;
        }
        spawn_local(async move {
            let provider = self.session.user_id().unwrap_or_default();
            let result = self.session.checked(self.api.delete_vehicle(&id, &provider).await);
            let text = fleet();
            match &result {
                Ok(Removal::Done) => self.notices.success(text.deleted.fill([&name])),
                Ok(Removal::GoneBefore) => self.notices.info(text.already_gone.fill([&name])),
                Ok(Removal::StillListed) => self.notices.error(text.still_listed.fill([&name])),
                Err(ApiError::Refused { status: 404 | 405, code: None, message: None }) => {
                    self.notices.error(text.cannot_delete)
                }
                Err(ApiError::Refused { status: 409, .. }) => self.notices.error(text.seats_reserved.fill([&name])),
                Err(error) => self.failed(error, &name),
            }
            let gone = matches!(result, Ok(Removal::Done | Removal::GoneBefore));
            let shown = |place: Memo<Option<String>>| place.try_get_untracked().flatten();
            let (seats, form) = (shown(self.vehicle_id), shown(self.edited));
            let is_it = |place: &Option<String>| place.as_ref() == Some(&id);
            if gone && (is_it(&seats) || is_it(&form)) {
                let keep = |place: Option<String>| place.filter(|place| *place != id);
                self.go(keep(seats).as_deref(), keep(form).as_deref());
            }
            self.refresh();
            self.busy.end(&id);
        });
    }

    /// Cancels a reservation for one of the provider's vehicles, after the user has confirmed it.
    pub fn cancel(self, booked: &SeatBooking, vehicle: String) {
        let (id, seat) = (booked.reservation.id.clone(), booked.seat.clone());
        if !self.cancelling.begin(&id) {
            return;
        }
        spawn_local(async move {
            let result = self.session.checked(self.api.cancel_reservation(&id, None).await);
            let text = crate::i18n::booking::booking();
            match result {
                Ok(Removal::GoneBefore) => self.notices.info(text.cancelled_before.of(1).fill([&seat, &vehicle])),
                Ok(_) => self.notices.success(text.cancelled.of(1).fill([&seat, &vehicle])),
                Err(ApiError::Refused { status: 404 | 405, code: None, message: None }) => {
                    self.notices.error(text.cannot_cancel)
                }
                Err(error) => self.failed(&error, &vehicle),
            }
            self.refresh();
            self.cancelling.end(&id);
        });
    }

    /// Reports why an action failed, or that its outcome is unknown.
    pub(super) fn failed(self, error: &ApiError, name: &str) {
        let text = fleet();
        match error {
            ApiError::OutcomeUnknown { .. } | ApiError::TimedOut { .. } => {
                self.notices.error_with_action(text.unknown.fill([name]), text.check, move || self.refresh());
            }
            // The session has ended, which the login page reports, or the call was cancelled.
            ApiError::Unauthorized { .. } | ApiError::Cancelled => {}
            error => self.notices.error(error_text(error)),
        }
    }
}

impl Default for Fleet {
    fn default() -> Self {
        Self::new()
    }
}

/// Returns whether travellers know where the vehicle goes, when it leaves and what a seat costs, and can still catch it.
pub(super) fn is_ready(vehicle: &Vehicle, now: Moment) -> bool {
    let is_to_come = vehicle.leaves_at().is_none_or(|at| at > now);
    let has_route = vehicle.departure.is_some() && vehicle.destination.is_some();
    has_route && vehicle.departure_time.is_some() && is_to_come && vehicle.price.is_some()
}

/// Returns the order of departures: the next one first, then those without a time, and finally those that have left, the
/// last one first.
pub(super) fn in_order(mut vehicles: Vec<Vehicle>, now: Moment) -> Vec<Vehicle> {
    vehicles.sort_by_cached_key(|vehicle| {
        let place = match vehicle.leaves_at() {
            Some(at) if at >= now => (0, at.0 as i64),
            None => (1, 0),
            Some(at) => (2, -at.0 as i64),
        };
        (place, vehicle.id.clone())
    });
    vehicles
}

/// Removes duplicate vehicles, which a node may send.
pub(super) fn each_once(vehicles: Vec<Vehicle>) -> Vec<Vehicle> {
    unique_by(vehicles, |vehicle| vehicle.id.clone())
}

/// Returns the provider's name for a vehicle, or the name that passengers see if there is none.
pub(super) fn title(vehicle: &Vehicle) -> String {
    let name = vehicle.name.trim();
    if name.is_empty() { vehicle_name(vehicle) } else { name.to_owned() }
}

/// Returns the URL of the page with the form for a new vehicle like `vehicle`.
pub(super) fn link_to_copy(vehicle: &str) -> String {
    format!("{}&like={}", link(None, Some(NEW)), path_part(vehicle))
}

/// Returns the URL of the page with the form that repeats `vehicle` on other days.
pub(super) fn link_to_repeat(vehicle: &str) -> String {
    format!("/provider?repeat={}", path_part(vehicle))
}

/// Returns the URL of the page with the seats of `vehicle` and with `edit` in the form.
pub(super) fn link(vehicle: Option<&str>, edit: Option<&str>) -> String {
    let part = |name: &str, value: Option<&str>| value.map(|value| format!("{name}={}", path_part(value)));
    let query: Vec<String> = part("vehicle", vehicle).into_iter().chain(part("edit", edit)).collect();
    let mark = if query.is_empty() { "" } else { "?" };
    format!("/provider{mark}{}", query.join("&"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn vehicle(id: &str, leaves: Option<&str>) -> Vehicle {
        let body = serde_json::json!({
            "id": id, "providerId": "p", "departure": "Lyon", "destination": "Paris", "departureTime": leaves, "price": 0
        });
        serde_json::from_value(body).unwrap()
    }

    fn ids(vehicles: &[Vehicle]) -> Vec<&str> {
        vehicles.iter().map(|vehicle| vehicle.id.as_str()).collect()
    }

    #[test]
    fn a_vehicle_that_a_node_sends_twice_is_one_row_of_its_provider() {
        assert_eq!(ids(&each_once(["1", "2", "1"].map(|id| vehicle(id, None)).to_vec())), ["1", "2"]);
    }

    #[test]
    fn the_next_departure_is_first_and_those_that_have_left_are_last() {
        let now = Moment::parse("2026-05-04T12:00Z").unwrap();
        let times = [("a", "2026-05-04T10:00Z"), ("b", "2026-05-06T10:00Z"), ("c", "soon"), ("d", "2026-05-05T10:00Z")];
        let all = times.map(|(id, at)| vehicle(id, Some(at))).to_vec();
        assert_eq!(ids(&in_order(all, now)), ["d", "b", "c", "a"]);
    }

    #[test]
    fn a_departure_is_ready_for_sale_when_travellers_know_where_when_and_for_how_much() {
        let now = Moment::parse("2026-05-04T12:00Z").unwrap();
        let ready = vehicle("a", Some("2026-05-04T12:01Z"));
        assert!(is_ready(&ready, now) && is_ready(&vehicle("a", Some("tous les matins")), now));
        assert!(!is_ready(&vehicle("a", Some("2026-05-04T11:59Z")), now) && !is_ready(&vehicle("a", None), now));
        assert!(!is_ready(&Vehicle { price: None, ..ready.clone() }, now));
        assert!(!is_ready(&Vehicle { destination: None, ..ready }, now));
    }

    #[test]
    fn what_is_shown_is_in_the_url_and_an_id_cannot_break_out_of_it() {
        assert_eq!(link(None, None), "/provider");
        assert_eq!(link(Some("v 1&edit=2"), None), "/provider?vehicle=v%201%26edit%3D2");
        assert_eq!(link(Some("7"), Some(NEW)), "/provider?vehicle=7&edit=new");
        assert_eq!(link_to_copy("a&b"), "/provider?edit=new&like=a%26b");
        assert_eq!(link_to_repeat("a&b"), "/provider?repeat=a%26b");
    }
}
