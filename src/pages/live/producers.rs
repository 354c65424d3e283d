//! The nodes that broadcast the most, and the results of reservations at the same time.

use std::time::Duration;

use leptos::prelude::*;

use super::badge::{DRAW_MS, ask_without_stream, stream_badge};
use super::latency::DeliverySignals;
use crate::api_service::ApiService;
use crate::api_service::browser::stream::StreamKind;
use crate::api_service::endpoints::metrics::ReservationMetrics;
use crate::api_service::endpoints::series::Series;
use crate::components::chart::series::{Readings, part, use_series};
use crate::components::chart::{Axis, Chart, Line, Point, words};
use crate::components::figures::{counts, figure_of};
use crate::components::section::{data_section, left_out};
use crate::data::{Query, Remote};
use crate::hooks::{StreamNotice, StreamState, use_polling, use_stream};
use crate::i18n::format;
use crate::i18n::live::live;
use crate::words::named_node;

/// The polling interval. No event reveals a booking that was refused.
const PAUSE: Duration = Duration::from_secs(5);

/// Returns the number of successful reservations, or else the node's own percentage. One that this page worked out would say
/// 100 % while requests get nowhere.
fn successful(metrics: &ReservationMetrics) -> Option<String> {
    metrics
        .successful_reservations
        .map(format::integer)
        .or_else(|| Some(format::percent(metrics.success_rate? / 100.0)))
}

/// Renders the section. `deliveries` come from the stream of the latency section.
pub fn producers(deliveries: DeliverySignals) -> impl IntoView {
    let remote = Query::new(|api| api.reservation_metrics()).every(PAUSE).start();
    // An event shows that something has changed. Its figures are those of the node that sends it, and not the leader's.
    let changed = StoredValue::new(false);
    let listener = move |notice: StreamNotice<'_>| {
        changed.try_set_value(!matches!(notice, StreamNotice::Silence));
    };
    use_polling(DRAW_MS, move || {
        if changed.try_update_value(std::mem::take) == Some(true) {
            remote.refresh();
        }
        std::future::ready(())
    });
    let state = use_stream(StreamKind::Reservations, Box::new(listener));
    ask_without_stream(state, move || remote.refresh());
    let list = vec![
        figure_of(remote, || live().total, |all| Some(format::integer(all.total_reservations?))),
        figure_of(remote, || live().success_rate, successful),
        figure_of(remote, || live().failed, |all| Some(format::integer(all.failed_reservations?))),
        figure_of(remote, || live().redirected, |all| Some(format::integer(all.redirected_reservations?))),
        figure_of(remote, || live().processing_time, |all| Some(format::milliseconds(all.average_processing_time_ms?))),
    ];
    let rate = use_series(&[Series::ReservationsChart]);
    let content = view! {
        <p class="muted">{move || live().producers_text}</p>
        {left_out(rate.request().unreadable())}
        {stream_badge(|text| text.stream_reservations, state)}
        <div class="stack">
            <div>{counts(list)} <p class="field-note">{|| live().counted_by_leader}</p></div>
            <div class="charts">{by_origin(deliveries)} {rate_chart(rate)}</div>
        </div>
    };
    data_section("producers", move || live().producers.to_owned(), remote, content.into_any())
}

fn by_origin(deliveries: DeliverySignals) -> impl IntoView {
    let (api, origins) = (expect_context::<ApiService>(), deliveries.origins);
    let counts = Signal::derive(move || {
        let count = |(index, (_, count)): (usize, &(String, u64))| Point::new(index as f64, *count as f64);
        origins.with(|origins| origins.iter().enumerate().map(count).collect::<Vec<_>>())
    });
    let labels = Signal::derive(move || {
        let label = |(id, _): &(String, u64)| named_node(&api.position_of_id(id));
        origins.with(|origins| origins.iter().map(label).collect::<Vec<_>>())
    });
    let name = words(|| live().by_origin);
    let state = deliveries.state;
    let empty = Signal::derive(move || {
        let text = live();
        // Only the stream reveals the origin of a message.
        let words = if state.get() == StreamState::Unsupported { text.origin_unknown } else { text.origin_empty };
        words.to_owned()
    });
    Chart::bars("chart-origins", name, words(|| ""), labels, empty).view(vec![Line {
        name,
        points: counts,
        steady: false,
    }])
}

fn rate_chart(remote: Remote<Vec<Readings>>) -> impl IntoView {
    let (points, empty) = part(remote, 0, || live().reservations_empty);
    let name = words(|| live().reservations_chart);
    let unit = words(|| live().per_second);
    Chart::lines("chart-rate", Axis::Time, name, unit, empty).view(vec![Line { name, points, steady: true }])
}
