//! The state of the search page: the departures on offer, the seats of the selected one, and the traveller's next trips.
//!
//! [`Booking`] is the container: it calls the cluster. The other components display its state.

use std::time::Duration;

use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::use_navigate;

use super::search::{Direction, Offer, Search, Sort};
use crate::api_service::endpoints::fleet::{Seat, Vehicle};
use crate::api_service::endpoints::listed::Partial;
use crate::api_service::endpoints::offers::{Offer as OnSale, vehicles_in};
use crate::api_service::endpoints::reservations::NewReservation;
use crate::api_service::{ApiError, ApiService};
use crate::booking::older_backend::free_seats::FreeSeats;
use crate::booking::older_backend::list_pause;
use crate::booking::orders::{Orders, WantedSeat};
use crate::booking::seats::{SeatPlan, vehicle_name};
use crate::booking::trips::trip::in_sight;
use crate::booking::trips::{MyTrips, Trip};
use crate::components::unique::unique_by;
use crate::data::{Query, Remote};
use crate::hooks::{use_clock, use_query_value, use_query_values};
use crate::i18n::ticket::ticket;
use crate::routes::{AppRoute, login_from};
use crate::session::Session;
use crate::store::notice::NoticeStore;
use crate::time::{Day, Moment};

/// The shortest refresh interval of the departures and their numbers of free seats.
const VEHICLES_PAUSE: Duration = Duration::from_secs(30);
/// That interval while only changes are requested, and no seats.
const CHANGES_PAUSE: Duration = Duration::from_secs(10);
/// The refresh interval, within which a seat reserved by another user is displayed as taken.
const SEATS_PAUSE: Duration = Duration::from_secs(5);

/// Returns the published vehicles without duplicates.
fn on_offer(mut listed: Vec<OnSale>) -> Vec<OnSale> {
    listed.retain(|listed| listed.vehicle.published);
    unique_by(listed, |listed| listed.vehicle.id.clone())
}

/// Follows the vehicles on offer.
fn use_vehicles(chosen: Memo<Option<String>>) -> Remote<Vec<OnSale>> {
    let api = expect_context::<ApiService>();
    let pause = move |listed: Option<&Vec<OnSale>>| match listed {
        Some(_) if api.has_seat_counts() && chosen.with_untracked(Option::is_none) => CHANGES_PAUSE,
        _ => list_pause(api, listed.map_or(0, Vec::len)).max(VEHICLES_PAUSE),
    };
    Query::of_lists(|api| async move { Ok(api.offers().await?.map(on_offer)) }).paced(pause).start()
}

/// Follows the seats of the `chosen` vehicle. It has none while it is withdrawn.
fn use_plan(chosen: Memo<Option<String>>, vehicles: Remote<Vec<OnSale>>) -> Remote<SeatPlan> {
    let withdrawn = StoredValue::new(None::<String>);
    let plan = Query::keyed(chosen, move |api, chosen| async move {
        let Some(vehicle_id) = chosen else { return Ok(Partial::whole(SeatPlan::default())) };
        // A gateway cannot tell the refusal of these seats from a broken route, so the list has to show that they are back.
        let was_withdrawn = withdrawn.try_get_value().flatten().is_some_and(|id| id == vehicle_id);
        if was_withdrawn && is_withdrawn(api, &vehicle_id).await {
            return Ok(Partial::whole(SeatPlan::new(vehicle_id, Vec::new())));
        }

        withdrawn.try_set_value(None);
        match api.seats(&vehicle_id).await {
            Ok(seats) => Ok(seats.map(|seats| SeatPlan::new(vehicle_id, seats))),
            Err(ApiError::Refused { status: 404 | 410, .. }) if is_withdrawn(api, &vehicle_id).await => {
                withdrawn.try_set_value(Some(vehicle_id.clone()));
                vehicles.refresh();
                Ok(Partial::whole(SeatPlan::new(vehicle_id, Vec::new())))
            }
            Err(error) => Err(error),
        }
    });
    plan.every(SEATS_PAUSE).start()
}

/// Returns whether the vehicle is known not to be on offer.
async fn is_withdrawn(api: ApiService, vehicle_id: &str) -> bool {
    let is_it = |vehicle: &Vehicle| vehicle.id == vehicle_id && vehicle.published;
    api.vehicles().await.is_ok_and(|listed| listed.has(is_it) == Some(false))
}

/// A handle to the state of the page. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Booking {
    /// The page: that of a traveller, or that of a visitor.
    pub route: AppRoute,
    session: Session,
    notices: NoticeStore,
    pub vehicles: Remote<Vec<OnSale>>,
    /// The present time.
    pub now: Signal<Moment>,
    /// The search criteria, which are copied to the URL after the user has stopped typing.
    pub search: RwSignal<Search>,
    /// The departures that have not left yet, with what the search compares.
    pub offers: Memo<Vec<(Offer, Vehicle)>>,
    pub free: FreeSeats,
    pub plan: Remote<SeatPlan>,
    /// The seats of the selected vehicle, as they are offered.
    pub seats: Memo<Vec<Seat>>,
    /// The ids of those that the traveller holds.
    pub held: Memo<Vec<String>>,
    pub trips: MyTrips,
    pub orders: Orders,
    /// The selected vehicle. It is stored in the URL, so that links, reloads and the back button work.
    pub vehicle_id: Memo<Option<String>>,
    /// The selected seats, whether free or not, in the order of selection. Also stored in the URL.
    seat_ids: RwSignal<Vec<String>>,
    navigate: Callback<(String, NavigateOptions)>,
}

impl Booking {
    pub fn new(route: AppRoute) -> Self {
        let vehicle_id = use_query_value("vehicle");
        let navigate = use_navigate();
        let vehicles = use_vehicles(vehicle_id);
        let plan = use_plan(vehicle_id, vehicles);
        let now = use_clock();
        let on_sale = move || vehicles.value().try_get_untracked().flatten().map(vehicles_in);
        let trips = MyTrips::new(on_sale, |next, _, _| in_sight(next)).with_companies();
        let free = FreeSeats::new(vehicles, plan);
        let offers = Memo::new(move |_| {
            let now = now.get();
            let has_left = |vehicle: &Vehicle| vehicle.leaves_at().is_some_and(|at| at < now);
            vehicles.value().with(|vehicles| {
                let offered =
                    vehicles.iter().flatten().map(|listed| &listed.vehicle).filter(|vehicle| !has_left(vehicle));
                offered.map(|vehicle| (offer(vehicle, trips), vehicle.clone())).collect::<Vec<_>>()
            })
        });
        let held = Memo::new(move |_| vehicle_id.get().map(|vehicle| trips.held_seats(&vehicle)).unwrap_or_default());
        let state = Self {
            route,
            session: expect_context(),
            notices: expect_context(),
            vehicles,
            now,
            search: searched(),
            offers,
            free,
            plan,
            seats: offered_seats(vehicle_id, plan, held),
            held,
            trips,
            orders: expect_context(),
            vehicle_id,
            seat_ids: chosen_seats(),
            navigate: Callback::new(move |(to, options): (String, NavigateOptions)| navigate(&to, options)),
        };
        state.orders.report_problems_here();
        Effect::watch(move || vehicle_id.get(), move |_, _, _| state.orders.dismiss_problem(), false);
        Effect::new(move |_| state.deselect_taken());
        Effect::watch(move || state.orders.settled(), move |_, _, _| state.refresh(), false);
        Effect::new(move |_| state.sign_in_if_refused());
        Effect::new(move |_| state.chosen_vehicle().iter().for_each(|now| state.orders.tell_changes_since_login(now)));
        state
    }

    /// A backend may show its departures only to those who are signed in.
    fn sign_in_if_refused(self) {
        let is_refused = |error: &Option<ApiError>| {
            matches!(error, Some(ApiError::Unauthorized { .. } | ApiError::Refused { status: 401 | 403, .. }))
        };
        if self.vehicles.request().error().with(is_refused)
            && self.route == AppRoute::Departures
            && self.session.user_id().is_none()
        {
            self.sign_in(true);
        }
    }

    /// Opens the login, which leads back to the search and the selection.
    fn sign_in(self, replace: bool) {
        let Some(here) = self.here() else { return };
        self.navigate.try_run((login_from(&here), NavigateOptions { replace, ..NavigateOptions::default() }));
    }

    /// Deselects the seats that were taken meanwhile. Otherwise they would be selected again, unnoticed, if they became
    /// free later.
    fn deselect_taken(self) {
        let chosen = self.seat_ids.get_untracked();
        // While the outcome of a booking is unknown, the seat may be taken by the traveller.
        let is_taken =
            |seat: &&Seat| !seat.available && chosen.contains(&seat.id) && !untrack(|| self.orders.is_open(&seat.id));
        let taken: Vec<Seat> = self.seats.with(|seats| seats.iter().filter(is_taken).cloned().collect());
        if !taken.is_empty() {
            let gone = |id: &String| taken.iter().any(|seat| seat.id == *id);
            self.seat_ids.update(|ids| ids.retain(|id| !gone(id)));
            self.note_in_url();
            let by_others: Vec<Seat> = taken.into_iter().filter(|seat| !self.orders.has_reported(&seat.id)).collect();
            if !by_others.is_empty() {
                self.orders.tell_taken(self.vehicle_id.get_untracked().unwrap_or_default(), by_others);
            }
        }
    }

    /// Returns the selected vehicle if it is on offer, even if it has left.
    pub fn chosen_vehicle(self) -> Option<Vehicle> {
        let id = self.vehicle_id.get()?;
        self.vehicles.value().with(|all| Some(all.iter().flatten().find(|one| one.vehicle.id == id)?.vehicle.clone()))
    }

    /// Returns whether a vehicle is selected and its seats have been loaded.
    pub fn displays_seats(self) -> bool {
        self.vehicle_id.with(Option::is_some) && self.plan.value().with(Option::is_some)
    }

    /// Returns whether the selected vehicle has left, so that its seats cannot be booked any more.
    pub fn has_left(self) -> bool {
        self.chosen_vehicle().and_then(|vehicle| vehicle.leaves_at()).is_some_and(|at| at < self.now.get())
    }

    /// Returns the link to a vehicle, or back to the list without one. It preserves the search criteria.
    pub fn link(self, vehicle_id: Option<&str>) -> String {
        let vehicle = vehicle_id.map(|id| format!("&vehicle={}", encoded(id))).unwrap_or_default();
        self.address(&[vehicle, self.search.with(in_query)].concat())
    }

    /// Returns the link to the departures that go back, from the day on which the selected vehicle arrives, unless that is the way
    /// back itself.
    pub fn way_back(self) -> Option<String> {
        let vehicle = self.chosen_vehicle().filter(|_| self.back_after().is_none())?;
        let day = vehicle.arrives_at().or(vehicle.leaves_at()).map(|at| at.day().to_string()).unwrap_or_default();
        Some(self.address(&in_query(&Search {
            from: vehicle.destination?,
            to: vehicle.departure?,
            day,
            sort: Sort::Time,
            back_from: vehicle.id,
        })))
    }

    /// Returns when the traveller arrives, while the search is for the way back.
    pub fn back_after(self) -> Option<Moment> {
        self.vehicles.value().with(|all| arrival_before(&self.search.read(), all.as_deref()?))
    }

    /// Returns the URL of the page with a query whose values each follow an `&`.
    fn address(self, query: &str) -> String {
        let path = self.route.path();
        query.strip_prefix('&').map_or_else(|| path.to_owned(), |query| format!("{path}?{query}"))
    }

    /// Stores the search criteria and the selection in the URL without adding an entry to the browser's history.
    pub fn note_in_url(self) {
        let options = NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() };
        self.here().and_then(|here| self.navigate.try_run((here, options)));
    }

    /// Returns the URL of the present search and selection; `None` if the page has been closed.
    fn here(self) -> Option<String> {
        let (vehicle, seats) = (self.vehicle_id.try_get_untracked()?, self.seat_ids.try_get_untracked()?);
        let vehicle = vehicle.map(|id| ("vehicle", id));
        let chosen = vehicle.into_iter().chain(seats.into_iter().map(|id| ("seat", id)));
        let chosen = chosen.map(|(name, id)| format!("&{name}={}", encoded(&id)));
        Some(self.address(&chosen.chain([self.search.with_untracked(in_query)]).collect::<String>()))
    }

    /// Returns the departures that match the search on any day in this direction, in the requested order.
    pub fn found(self, direction: Direction) -> Vec<(Offer, Vehicle)> {
        let search = self.search.get();
        let mut found: Vec<(Offer, Vehicle)> =
            self.offers.with(|offers| search.on_any_day(offers, direction).into_iter().cloned().collect());
        if let Some(arrives) = self.back_after() {
            found.retain(|(offer, _)| offer.at.is_none_or(|at| at >= arrives.0));
        }
        if search.sort == Sort::FreeSeats {
            found.iter_mut().for_each(|(offer, vehicle)| offer.free = self.free.of(&vehicle.id));
        }
        failover::sort::by(&mut found, |(a, vehicle), (b, other)| {
            search.order(a, b).then_with(|| vehicle.id.cmp(&other.id))
        });
        found
    }

    /// Adds a seat to the selection or removes it.
    pub fn choose_seat(self, seat_id: &str, chosen: bool) {
        self.orders.dismiss_outcome();
        self.seat_ids.update(|ids| {
            ids.retain(|id| id != seat_id);
            ids.extend(chosen.then(|| seat_id.to_owned()));
        });
        self.note_in_url();
    }

    /// Returns the selected seats of the selected vehicle that are free, in the order of selection.
    pub fn chosen_seats(self) -> Vec<Seat> {
        let (seats, ids) = (self.seats.read(), self.seat_ids.read());
        let free = |id: &String| seats.iter().find(|seat| seat.id == *id && seat.available).cloned();
        ids.iter().filter_map(free).collect()
    }

    /// Books the selected seats.
    pub fn reserve(self) {
        let (vehicle, seats, has_left) = untrack(|| (self.chosen_vehicle(), self.chosen_seats(), self.has_left()));
        let Some(vehicle) = vehicle.filter(|_| !seats.is_empty() && !has_left) else {
            return self.notices.announce(crate::i18n::booking::booking().choose_seat_first);
        };
        let Some(user_id) = self.session.user_id() else {
            self.orders.keep_through_login(vehicle);
            return self.sign_in(false);
        };
        if self.route != AppRoute::User {
            return self.notices.error(ticket().travellers_only);
        }
        let wanted = |seat: Seat| {
            let reservation = NewReservation {
                user_id: user_id.clone(),
                provider_id: vehicle.provider_id.clone(),
                vehicle_id: vehicle.id.clone(),
                seat_id: seat.id,
            };
            WantedSeat { reservation, label: seat.label, departure: vehicle_name(&vehicle) }
        };
        let seats = seats.into_iter().map(wanted).collect();
        self.orders.place_as_seen(seats, Some(vehicle));
    }

    /// Returns the trips that are displayed beside the departures.
    pub fn next_trips(self) -> Vec<Trip> {
        self.trips.with(|next, _| in_sight(next).into_iter().cloned().collect())
    }

    fn refresh(self) {
        self.deselect_taken();
        self.vehicles.refresh();
        self.plan.refresh();
        self.free.refresh();
        self.trips.all.refresh();
    }
}

/// Follows the seats of the `chosen` vehicle. The plan may come from a node that has yet to learn of a booking, as after a reload,
/// so a seat that the traveller holds is never free.
fn offered_seats(chosen: Memo<Option<String>>, plan: Remote<SeatPlan>, held: Memo<Vec<String>>) -> Memo<Vec<Seat>> {
    Memo::new(move |_| {
        let (chosen, held) = (chosen.get().unwrap_or_default(), held.get());
        let offered = |seat: &Seat| Seat { available: seat.available && !held.contains(&seat.id), ..seat.clone() };
        plan.value().with(|plan| match plan {
            // The seats of a previously selected vehicle are about to be replaced.
            Some(SeatPlan { vehicle_id, seats }) if *vehicle_id == chosen => seats.iter().map(offered).collect(),
            _ => Vec::new(),
        })
    })
}

/// Returns when the traveller arrives, as long as `search` is for the way back. No earlier departure is one.
fn arrival_before(search: &Search, all: &[OnSale]) -> Option<Moment> {
    let there = &all.iter().find(|one| one.vehicle.id == search.back_from)?.vehicle;
    let is_back = there.destination.as_ref() == Some(&search.from) && there.departure.as_ref() == Some(&search.to);
    there.arrives_at().or(there.leaves_at()).filter(|_| is_back)
}

fn offer(vehicle: &Vehicle, trips: MyTrips) -> Offer {
    let at = vehicle.leaves_at();
    let text = |text: &Option<String>| text.clone().unwrap_or_default();
    Offer {
        from: text(&vehicle.departure),
        to: text(&vehicle.destination),
        others: [Some(vehicle.name.clone()), trips.company_of(&vehicle.provider_id)].into_iter().flatten().collect(),
        day: at.map(|at| at.day().to_string()),
        at: at.map(|at| at.0),
        price: vehicle.price,
        free: None,
    }
}

/// Reads the search criteria from the URL, and follows changes that do not come from the fields.
fn searched() -> RwSignal<Search> {
    // Links of earlier versions have one field for every place.
    let (from, place, to) = (use_query_value("from"), use_query_value("place"), use_query_value("to"));
    let (day, sort, back) = (use_query_value("day"), use_query_value("sort"), use_query_value("back"));
    let in_url = Memo::new(move |_| Search {
        from: from.get().or_else(|| place.get()).unwrap_or_default(),
        to: to.get().unwrap_or_default(),
        // A date field would display anything else as empty.
        day: day.get().and_then(|day| Day::parse(&day)).map(|day| day.to_string()).unwrap_or_default(),
        sort: Sort::parse(&sort.get().unwrap_or_default()),
        back_from: back.get().unwrap_or_default(),
    });
    let search = RwSignal::new(in_url.get_untracked());
    Effect::watch(move || in_url.get(), move |in_url, _, _| search.set(in_url.clone()), false);
    search
}

/// Reads the selected seats from the URL without duplicates, and follows changes that do not come from a selection.
fn chosen_seats() -> RwSignal<Vec<String>> {
    let in_url = use_query_values("seat");
    let in_url = Memo::new(move |_| unique_by(in_url.get(), String::clone));
    let chosen = RwSignal::new(in_url.get_untracked());
    Effect::watch(move || in_url.get(), move |in_url, _, _| chosen.set(in_url.clone()), false);
    chosen
}

/// Formats the search criteria as the end of a query. Empty criteria are omitted.
fn in_query(search: &Search) -> String {
    let (from, to) = (search.from.trim(), search.to.trim());
    let criteria = [
        ("from", from),
        ("to", to),
        ("day", search.day.as_str()),
        ("sort", search.sort.as_str()),
        ("back", search.back_from.as_str()),
    ];
    let given = criteria.into_iter().filter(|(_, value)| !value.is_empty());
    given.map(|(name, value)| format!("&{name}={}", encoded(value))).collect()
}

fn encoded(text: &str) -> String {
    js_sys::encode_uri_component(text).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_way_back_begins_after_the_arrival_and_any_other_search_at_any_time() {
        let there = serde_json::json!({ "id": "v", "providerId": "p", "departure": "Lyon", "destination": "Genève",
                                        "departureTime": "2090-05-01T21:00:00Z", "arrivalTime": "2090-05-01T23:15:00Z" });
        let all = [OnSale::from(serde_json::from_value::<Vehicle>(there).unwrap())];
        let back = Search { from: "Genève".into(), to: "Lyon".into(), back_from: "v".into(), ..Search::default() };
        assert_eq!(arrival_before(&back, &all), Moment::parse("2090-05-01T23:15:00Z"));
        assert_eq!(arrival_before(&Search { to: "Berne".into(), ..back }, &all), None);
    }

    #[test]
    fn a_vehicle_that_a_node_sends_twice_is_one_departure_and_a_hidden_one_is_none() {
        let vehicle = |id: &str, name: &str, published: bool| {
            let body = serde_json::json!({ "id": id, "name": name, "providerId": "p", "published": published });
            OnSale::from(serde_json::from_value::<Vehicle>(body).unwrap())
        };
        let sent = [("1", "a", true), ("2", "c", false), ("1", "b", true), ("3", "d", true)];
        let shown = on_offer(sent.map(|(id, name, published)| vehicle(id, name, published)).to_vec());
        assert_eq!(shown.iter().map(|listed| listed.vehicle.name.as_str()).collect::<Vec<_>>(), ["a", "d"]);
    }
}
