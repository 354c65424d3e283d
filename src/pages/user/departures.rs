//! The list of departures by day, of which one can be selected.

use leptos::html::Li;
use leptos::prelude::*;

use super::booking::Booking;
use super::place::PlaceInList;
use super::search::{Direction, Offer, Search, Sort, days_near};
use crate::api_service::endpoints::fleet::Vehicle;
use crate::booking::older_backend::free_seats::SORTED_AT_MOST;
use crate::booking::seats::vehicle_name;
use crate::booking::trips::changes;
use crate::components::section::{continue_at, data_section};
use crate::components::show_more::Excerpt;
use crate::hooks::keep_focus;
use crate::i18n::booking::booking;
use crate::i18n::format::{self, Currency};
use crate::i18n::ticket::ticket;
use crate::i18n::times;
use crate::time::Day;

/// The number of departures displayed at first and added by each "show more".
const STEP: usize = 40;

/// The departures below one heading: those of a day, or all of them if they are not in the order of time.
#[derive(Clone, Debug, PartialEq)]
struct Group {
    /// The day as in `<input type=date>`; `None` for departures without a time, or of any day.
    day: Option<String>,
    vehicles: Vec<Vehicle>,
}

fn grouped(found: Vec<(Offer, Vehicle)>, sort: Sort) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for (offer, vehicle) in found {
        let day = offer.day.filter(|_| sort == Sort::Time);
        match groups.last_mut().filter(|group| group.day == day) {
            Some(group) => group.vehicles.push(vehicle),
            None => groups.push(Group { day, vehicles: vec![vehicle] }),
        }
    }
    groups
}

/// Returns the ids of the departures in the order of time, which does not depend on their free seats.
fn soonest(found: &[(Offer, Vehicle)]) -> Vec<String> {
    let mut found: Vec<&(Offer, Vehicle)> = found.iter().collect();
    failover::sort::by(&mut found, |(a, vehicle), (b, other)| {
        Search::default().order(a, b).then_with(|| vehicle.id.cmp(&other.id))
    });
    found.into_iter().map(|(_, vehicle)| vehicle.id.clone()).collect()
}

pub fn departures(state: Booking) -> impl IntoView {
    let vehicles = state.vehicles;
    let excerpt = Excerpt::new(STEP);
    provide_context(PlaceInList::keep(state, excerpt));
    let on_any_day = Memo::new(move |_| state.found(Direction::Wanted));
    let found = Memo::new(move |_| {
        let search = state.search.get();
        on_any_day.with(|all| all.iter().filter(|(offer, _)| search.is_on_day(offer)).cloned().collect::<Vec<_>>())
    });
    let is_by_seats = Memo::new(move |_| state.search.with(|search| search.sort == Sort::FreeSeats));
    Effect::new(move |_| {
        state.free.order_by(if is_by_seats.get() { found.with(|found| soonest(found)) } else { Vec::new() })
    });
    let is_partly_sorted = move || is_by_seats.get() && state.free.sorts_only_some_of(found.with(Vec::len));
    let groups = Memo::new(move |_| {
        let sort = state.search.with(|search| search.sort);
        grouped(found.with(|found| excerpt.of(found)), sort)
    });
    let empty = Memo::new(move |_| state.offers.with(Vec::is_empty));
    let none_found = Memo::new(move |_| !empty.get() && found.with(Vec::is_empty));
    let days = move || groups.with(|groups| groups.iter().map(|group| group.day.clone()).collect::<Vec<_>>());
    let content = view! {
        <p hidden=move || !empty.get()>{move || booking().no_vehicles}</p>
        <p class="muted departures-zone" data-testid="zone" hidden=empty>
            {move || booking().times_in.fill([&times::zone_name()])}
        </p>
        <p data-testid="none-found" hidden=move || !none_found.get()>
            {move || none_found_words(state, on_any_day.with(Vec::is_empty))}
        </p>
        <p class="muted" data-testid="partly-sorted" hidden=move || !is_partly_sorted()>
            {move || ticket().partly_sorted.number(SORTED_AT_MOST as u64)}
        </p>
        <For each=days key=Clone::clone let:day>
            {group_view(state, found, groups, day)}
        </For>
        {excerpt.button("show-more", move || found.with(Vec::len))}
        {other_days(state, on_any_day)}
        {other_direction(state, on_any_day)}
    };
    data_section("vehicles", || booking().vehicles.to_owned(), vehicles, content)
}

/// Renders the departures that go the other way, if there is none in the direction of the search.
fn other_direction(state: Booking, on_any_day: Memo<Vec<(Offer, Vehicle)>>) -> impl IntoView {
    /// The number of departures to offer.
    const OFFERED: usize = 5;
    let reverse = Memo::new(move |_| {
        let is_wanted = state.back_after().is_none() && on_any_day.with(Vec::is_empty);
        let found = if is_wanted { state.found(Direction::Reverse) } else { Vec::new() };
        let on_day = found.into_iter().filter(|(offer, _)| state.search.with(|search| search.is_on_day(offer)));
        on_day.map(|(_, vehicle)| vehicle).take(OFFERED).collect::<Vec<_>>()
    });
    view! {
        <div hidden=move || reverse.with(Vec::is_empty)>
            <h3 class="departures-day">{move || ticket().other_direction}</h3>
            <ul class="departures">
                <For each=keep_focus(move || reverse.get()) key=row_key let:vehicle>
                    {departure(state, true, Direction::Reverse, vehicle)}
                </For>
            </ul>
        </div>
    }
}

fn none_found_words(state: Booking, none_on_any_day: bool) -> String {
    match state.search.with(|search| Day::parse(&search.day)).filter(|_| !none_on_any_day) {
        Some(day) => booking().none_on_day.fill([&times::day(day)]),
        None if state.back_after().is_some() => ticket().no_way_back.to_owned(),
        None => booking().none_found.to_owned(),
    }
}

/// Renders links to the next days with departures when a day is selected.
fn other_days(state: Booking, on_any_day: Memo<Vec<(Offer, Vehicle)>>) -> impl IntoView {
    let days = Memo::new(move |_| {
        let day = state.search.with(|search| search.day.clone());
        let near = || on_any_day.with(|all| days_near(&day, all.iter().map(|(offer, _)| offer)));
        if day.is_empty() { Vec::new() } else { near() }
    });
    let link = move |(day, count): (String, usize)| {
        let words = {
            let day = Day::parse(&day);
            move || {
                let day = day.map(times::day).unwrap_or_default();
                booking().departures_on.of(count).fill([&day, &format::integer(count as u64)])
            }
        };
        view! {
            <li>
                <button
                    type="button"
                    class="btn btn-small btn-quiet"
                    data-testid="other-day"
                    on:click=move |_| {
                        state.search.update(|search| search.day.clone_from(&day));
                        state.note_in_url();
                    }
                >
                    {words}
                </button>
            </li>
        }
    };
    view! {
        <ul class="other-days" hidden=move || days.with(Vec::is_empty)>
            <For each=move || days.get() key=Clone::clone let:day>
                {link(day)}
            </For>
        </ul>
    }
}

fn group_view(
    state: Booking,
    found: Memo<Vec<(Offer, Vehicle)>>,
    groups: Memo<Vec<Group>>,
    day: Option<String>,
) -> impl IntoView {
    let parsed = day.as_deref().and_then(Day::parse);
    // The last group may be displayed only in part.
    let whole_day = day.clone();
    let count =
        Memo::new(move |_| found.with(|found| found.iter().filter(|(offer, _)| offer.day == whole_day).count()));
    let of_group = Memo::new(move |_| {
        let group =
            |groups: &Vec<Group>| groups.iter().find(|group| group.day == day).map(|group| group.vehicles.clone());
        groups.with(group).unwrap_or_default()
    });
    let title = move || parsed.map(times::day);
    // Departures without a time follow those with one, and need no heading unless there are others.
    let count = move || {
        let count = count.get();
        booking().departures.of(count).fill([&format::integer(count as u64)])
    };
    view! {
        <h3 class="departures-day" hidden=parsed.is_none()>
            {title} " " <small class="muted">{count}</small>
        </h3>
        <ul class="departures">
            <For each=keep_focus(move || of_group.get()) key=row_key let:vehicle>
                {departure(state, parsed.is_none(), Direction::Wanted, vehicle)}
            </For>
        </ul>
    }
}

/// Returns the key of a row, which is rendered anew when the provider has edited one of these values.
fn row_key(vehicle: &Vehicle) -> (String, String, [Option<String>; 4]) {
    let times = [&vehicle.departure_time, &vehicle.arrival_time].map(|time| time.as_ref().map(ToString::to_string));
    let [leaves, arrives] = times;
    (
        vehicle.id.clone(),
        vehicle_name(vehicle),
        [leaves, arrives, vehicle.price.map(|price| price.to_string()), vehicle.boarding_point.clone()],
    )
}

/// Renders a departure. `with_day` says that no heading above it names the day.
fn departure(state: Booking, with_day: bool, direction: Direction, vehicle: Vehicle) -> impl IntoView {
    let id = vehicle.id.clone();
    let chosen = Memo::new(move |_| state.vehicle_id.with(|chosen| chosen.as_ref() == Some(&id)));
    let row = NodeRef::<Li>::new();
    state.free.follow(row, vehicle.id.clone());
    let (leaves, arrives) = (vehicle.leaves_at(), vehicle.arrives_at());
    let time = {
        let written = vehicle.departure_time.clone();
        move || leaves.map(times::time).or_else(|| written.as_ref().map(times::written))
    };
    let day = move || leaves.filter(|_| with_day).map(|at| times::short_day(at.day()));
    let days_later =
        leaves.zip(arrives).map(|(leaves, arrives)| arrives.day().since(leaves.day())).filter(|days| *days > 0);
    let arrival = move || {
        let later = days_later.map(|days| ticket().days_later.number(days.unsigned_abs())).unwrap_or_default();
        arrives.map(|at| format!("→\u{a0}{} {later}", times::time(at)))
    };
    let boarding = changes::boarding_point(&vehicle).map(|point| {
        view! { <span class="departure-boarding" data-testid="vehicle-boarding"><bdi>{point}</bdi></span> }
    });
    let place = use_context::<PlaceInList>();
    let choose = move |_| {
        if let Some(place) = place {
            place.leave_by_row();
        }
        continue_at("seats-title");
    };
    let company = {
        let (provider, name) = (vehicle.provider_id.clone(), vehicle.name.trim().to_owned());
        // Without a route, the name of the vehicle is the title of the departure.
        let is_route = vehicle.departure.is_some() && vehicle.destination.is_some();
        move || match state.trips.company_of(&provider) {
            // Nothing stands here that would be replaced a moment later.
            None if !state.trips.has_companies() => Some("\u{a0}".to_owned()),
            None => is_route.then(|| name.clone()),
            company => company,
        }
    };
    let free = {
        let id = vehicle.id.clone();
        Memo::new(move |_| state.free.of(&id))
    };
    let currency = use_context::<Currency>().unwrap_or_default();
    let price = vehicle.price.map(|price| {
        view! {
            <span class="departure-price" data-testid="vehicle-price">
                {move || currency.price(price)}
            </span>
        }
    });
    let link = {
        let id = vehicle.id.clone();
        move || state.link(Some(&id))
    };
    view! {
        <li node_ref=row>
            <a
                class="departure"
                href=link
                data-testid="vehicle"
                data-vehicle-id=vehicle.id.clone()
                aria-current=move || chosen.get().then_some("true")
                data-direction=(direction == Direction::Reverse).then_some("reverse")
                data-sold-out=move || (free.get() == Some(0)).then_some("true")
                on:click=choose
            >
                <strong data-testid="vehicle-name">
                    <bdi>{vehicle_name(&vehicle)}</bdi>
                </strong>
                <span class="muted">
                    <span class="departure-when">
                        <span class="departure-day">{day}</span>
                        " "
                        <time class="departure-time" data-testid="vehicle-time" datetime=leaves.map(|at| at.to_iso())>
                            {time}
                        </time>
                        " "
                        <span class="departure-arrival">{arrival}</span>
                    </span>
                    " "
                    <span class="departure-company">{company}</span>
                    " "
                    {boarding}
                    " "
                    {price}
                    " "
                    <span class="departure-seats" data-testid="vehicle-seats">
                        {move || free.get().map(booking().free_seats)}
                    </span>
                </span>
            </a>
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn departures_are_grouped_by_day_only_in_the_order_of_time() {
        let entry = |id: &str, day: Option<&str>| {
            let vehicle = serde_json::from_value(serde_json::json!({ "id": id, "providerId": "p" })).unwrap();
            (Offer { day: day.map(str::to_owned), ..Offer::default() }, vehicle)
        };
        let found = [entry("a", Some("2026-05-04")), entry("b", Some("2026-05-04")), entry("c", None)];
        let sizes = |sort| grouped(found.to_vec(), sort).iter().map(|group| group.vehicles.len()).collect::<Vec<_>>();
        assert_eq!((sizes(Sort::Time), sizes(Sort::Price)), (vec![2, 1], vec![3]));
    }

    #[test]
    fn seats_are_counted_for_the_soonest_departures_however_many_each_has() {
        let entry = |id: &str, at: f64, free: usize| {
            let vehicle = serde_json::from_value(serde_json::json!({ "id": id, "providerId": "p" })).unwrap();
            (Offer { at: Some(at), free: Some(free), ..Offer::default() }, vehicle)
        };
        assert_eq!(soonest(&[entry("a", 2.0, 9), entry("c", 1.0, 5), entry("b", 1.0, 1)]), ["b", "c", "a"]);
    }

    #[test]
    fn a_row_is_rendered_anew_after_any_edit_that_it_displays() {
        let key = |field: &str, value: serde_json::Value| {
            let body = serde_json::json!({ "id": "v", "providerId": "p", field: value });
            row_key(&serde_json::from_value(body).unwrap())
        };
        for field in ["name", "departureTime", "arrivalTime", "boardingPoint"] {
            assert_ne!(key(field, "2090-05-04T08:00Z".into()), key(field, "2090-05-04T09:00Z".into()), "{field}");
        }
        assert_ne!(key("price", 10.into()), key("price", 20.into()));
    }
}
