//! Bookings per minute, and how many seats are taken.

use std::time::Duration;

use leptos::prelude::*;

use super::minute_bars::{HEIGHT, WIDTH, by_minute, path, top};
use crate::api_service::endpoints::reservations::Reservation;
use crate::components::section::{data_section, figures_section};
use crate::data::{Freshness, Query};
use crate::i18n::admin::admin;
use crate::i18n::format;
use crate::operator::Operator;
use crate::routes::AppRoute;

/// The shortest refresh interval of the seats.
const SEATS_EVERY: Duration = Duration::from_secs(10);
/// That of the bookings. Their list may be long.
const BOOKINGS_EVERY: Duration = Duration::from_secs(30);

/// What the chart needs to know of all reservations.
#[derive(Clone, Debug, PartialEq)]
struct Activity {
    /// The number of reservations that hold a seat.
    active: usize,
    /// The number of reservations by minute in the last hour.
    minutes: Vec<u32>,
    /// When the last minute was, in milliseconds since 1970.
    until: f64,
}

impl Activity {
    fn of(reservations: &[Reservation], now_ms: f64) -> Self {
        let times = reservations.iter().filter_map(|reservation| Some(reservation.created_at?.0));
        Self {
            active: reservations.iter().filter(|reservation| reservation.holds()).count(),
            minutes: by_minute(times, now_ms),
            until: now_ms,
        }
    }
}

pub(super) fn activity() -> impl IntoView {
    let remote = Query::of_lists(|api| async move {
        let now_ms = api.wall_clock_ms(api.now());
        Ok(api.reservations().await?.map(|all| Activity::of(&all, now_ms)))
    });
    let remote = remote.start_for_operator(BOOKINGS_EVERY);
    let value = remote.value();
    let minutes =
        Memo::new(move |_| value.with(|value| value.as_ref().map(|value| value.minutes.clone()).unwrap_or_default()));
    let scale = Memo::new(move |_| minutes.with(|minutes| top(minutes)));
    let until = Memo::new(move |_| value.with(|value| value.as_ref().map(|value| value.until)));
    // There are no times before the data, because the first one that a page formats would delay the nodes.
    let ago = move |ms: f64| move || until.get().map(|until| format::time_label(until - ms, 60_000.0));
    let label = move || {
        let sum: u32 = minutes.with(|minutes| minutes.iter().sum());
        admin().last_hour.fill([&format::integer(u64::from(sum))])
    };
    let bars = view! {
        <div class="minute-bars" role="img" aria-label=label title=label>
            <div class="minute-scale" aria-hidden="true">
                <span>{move || format::integer(u64::from(scale.get()))}</span>
                <span>{move || format::integer(u64::from(scale.get() / 2))}</span>
                <span>"0"</span>
            </div>
            <svg
                viewBox=format!("0 0 {WIDTH} {HEIGHT}")
                preserveAspectRatio="none"
                aria-hidden="true"
                focusable="false"
            >
                <path
                    class="minute-grid"
                    d=format!("M0 .5H{WIDTH}M0 {}H{WIDTH}M0 {}.5H{WIDTH}", HEIGHT / 2, HEIGHT - 1)
                />
                <path class="minute-bar" d=move || minutes.with(|minutes| path(minutes, scale.get())) />
            </svg>
            <div class="minute-times" aria-hidden="true">
                <span>{ago(3_600_000.0)}</span>
                <span>{ago(1_800_000.0)}</span>
                <span>{move || admin().now}</span>
            </div>
        </div>
    };
    let active = Memo::new(move |_| value.with(|value| value.as_ref().map(|value| value.active)));
    view! {
        <div class="activity">
            {data_section("charts", move || admin().per_minute.to_owned(), remote, bars)} {seats(active)}
        </div>
    }
}

/// Renders the number of active reservations and of free seats in one line.
fn seats(active: Memo<Option<usize>>) -> impl IntoView {
    let stats = Query::new(|api| api.admin_stats()).start_for_operator(SEATS_EVERY);

    // While this read succeeds, nodes that fail the requests for their reports have not stopped.
    let freshness = stats.request().freshness();
    expect_context::<Operator>().follow_read(move || freshness.get() == Freshness::Ready);

    let words = move || {
        let number = |value: Option<u64>| value.map_or_else(|| format::ABSENT.to_owned(), format::integer);
        let active = number(active.get().map(|active| active as u64));
        stats.value().with(|stats| {
            let (free, all) = stats.as_ref().map_or((None, None), |stats| (stats.available_seats, stats.total_seats));
            admin().seats_taken.fill([&active, &number(free), &number(all)])
        })
    };
    let counted = move || stats.value().with(|stats| stats.as_ref().is_some_and(|stats| stats.counted));
    let content = view! {
        <p class="activity-seats">
            {words} " "
            <a class="quiet-link" href=AppRoute::Bookings.path() data-testid="to-bookings">
                {move || admin().to_bookings}
            </a>
        </p>
        <p class="muted" hidden=move || !counted()>
            {move || admin().counted_from_lists}
        </p>
    };
    figures_section("stats", move || admin().figures.to_owned(), stats, content)
}
