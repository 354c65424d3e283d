//! The charts of the bookings: the activity of the cluster by second and by hour.

use leptos::prelude::*;

use crate::api_service::endpoints::series::Series;
use crate::components::chart::series::{part, use_series};
use crate::components::chart::{Axis, Chart, Line, Point, TimeRange, words};
use crate::components::section::data_section;
use crate::i18n::admin::admin;
use crate::spreadsheet;
use crate::time::{Moment, zone};

/// Renders the section of charts.
pub(super) fn charts() -> impl IntoView {
    provide_context(TimeRange::default());
    let remote = use_series(&[Series::AdminReservations, Series::AdminProcessing, Series::AdminHours]);
    let lines = move |index: usize, id, title: fn() -> &'static str, unit: fn() -> &'static str| {
        let (points, empty) = part(remote, index, || admin().chart_empty);
        let name = words(title);
        let line = Line { name, points, steady: true };
        Chart::lines(id, Axis::Time, name, words(unit), empty).view(vec![line])
    };
    let (in_utc, empty) = part(remote, 2, || admin().no_reservations_yet);
    let now = js_sys::Date::now();
    let offset_minutes = zone::offset_ms(Moment(now)) / 60_000;
    let hours = Signal::derive(move || in_utc.with(|hours| at_the_site(hours, offset_minutes)));
    let labels = Signal::derive(move || (0..24).map(|hour| label(hour, offset_minutes)).collect::<Vec<_>>());
    let name = Signal::derive(move || admin().chart_site_hours.fill([&spreadsheet::zone(now)]));
    let by_hour = Chart::bars("chart-hours", name, words(|| ""), labels, empty).view(vec![Line {
        name,
        points: hours,
        steady: false,
    }]);
    let content = view! {
        <div class="charts charts-3">
            {lines(0, "chart-reservations", || admin().chart_reservations, || admin().per_second)}
            {lines(1, "chart-processing", || admin().chart_processing, || "ms")}
            {by_hour}
        </div>
    };
    data_section("charts", move || admin().charts.to_owned(), remote, content.into_any())
}

/// Moves the hours of the day from UTC to a zone. The contract has no dates here, so the present offset applies to all of them.
fn at_the_site(in_utc: &[Point], offset_minutes: i64) -> Vec<Point> {
    let moved = |hour: &Point| Point { at: (hour.at + offset_minutes.div_euclid(60) as f64).rem_euclid(24.0), ..*hour };
    let mut hours: Vec<Point> = in_utc.iter().map(moved).collect();
    failover::sort::by(&mut hours, |a, b| a.at.total_cmp(&b.at));
    hours
}

/// Returns when a bar begins, which is not on the hour in every zone.
fn label(hour: usize, offset_minutes: i64) -> String {
    match offset_minutes.rem_euclid(60) {
        0 => (admin().hour)(hour),
        minute => format!("{hour:02}:{minute:02}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn a_booking_at_two_utc_stands_at_its_hour_in_toronto_delhi_and_newfoundland() {
        let in_utc: Vec<Point> = (0..24).map(|hour| Point::new(f64::from(hour), f64::from(hour == 2))).collect();
        let shown = |offset_minutes| {
            let bar = at_the_site(&in_utc, offset_minutes).iter().position(|hour| hour.value == Some(1.0));
            speaking(Lang::En, || label(bar.unwrap_or_default(), offset_minutes))
        };
        assert_eq!([-300, 330, -210].map(shown), ["21:00", "07:30", "22:30"]);
    }
}
