//! The latency of causal delivery compared with that of consensus.

use leptos::prelude::*;
use serde::Deserialize;

use super::badge::{DRAW_MS, ask_without_stream, stream_badge};
use crate::api_service::browser::stream::StreamKind;
use crate::api_service::endpoints::series::Series;
use crate::api_service::sse::SseEvent;
use crate::api_service::{decode, lenient};
use crate::components::chart::geometry::Summary;
use crate::components::chart::series::{by_number, part, use_series};
use crate::components::chart::sliding_window::SlidingWindow;
use crate::components::chart::{Axis, Chart, Line, Point, words};
use crate::components::figures::counts;
use crate::components::section::data_section;
use crate::hooks::{StreamNotice, StreamState, use_polling, use_stream};
use crate::i18n::format;
use crate::i18n::live::live;
use crate::time::Moment;

/// Maximum number of origins to count, and maximum length of their names in characters.
const MAX_ORIGINS: usize = 64;
const MAX_NAME_CHARS: usize = 40;

/// The events of the vcube stream since the page was opened.
#[derive(Clone)]
struct Deliveries {
    sliding_window: SlidingWindow,
    /// The number of messages per origin, sorted by name.
    origins: Vec<(String, u64)>,
    changed: bool,
}

impl Deliveries {
    const fn new() -> Self {
        Self { sliding_window: SlidingWindow::new(1_000.0), origins: Vec::new(), changed: false }
    }

    fn apply(&mut self, event: &SseEvent, now_ms: f64) {
        // Events that are not valid deliveries are ignored.
        let Some(Delivery { origin, latency_ms, timestamp }) = Delivery::read(&event.data) else { return };
        self.sliding_window.push(timestamp.map_or(now_ms, |at| at.0), latency_ms);
        let origin: String = origin.chars().take(MAX_NAME_CHARS).collect();
        match self.origins.binary_search_by(|(name, _)| name.cmp(&origin)) {
            Ok(place) => self.origins[place].1 += 1,
            Err(place) if self.origins.len() < MAX_ORIGINS => self.origins.insert(place, (origin, 1)),
            // The number of origins is limited, because a stream may contain any number of names.
            Err(_) => {}
        }
        self.changed = true;
    }
}

/// One causal delivery. Its vector clock is not displayed and therefore not parsed.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Delivery {
    /// The node that sent the message.
    origin: String,
    /// The time from the broadcast to the delivery at the reporting node.
    latency_ms: f64,
    #[serde(default, deserialize_with = "lenient::or_none")]
    timestamp: Option<Moment>,
}

impl Delivery {
    fn read(data: &str) -> Option<Self> {
        decode::from_text(data).ok()
    }
}

/// The displayed deliveries, updated once a second.
#[derive(Clone, Copy)]
pub struct DeliverySignals {
    pub points: RwSignal<Vec<Point>>,
    pub origins: RwSignal<Vec<(String, u64)>>,
    pub state: Signal<StreamState>,
}

fn deliveries() -> DeliverySignals {
    let known = StoredValue::new_local(Deliveries::new());
    let listener = move |notice: StreamNotice<'_>| {
        let now = js_sys::Date::now();
        known.try_update_value(|known| match notice {
            StreamNotice::Event(event) => known.apply(event, now),
            StreamNotice::Gap | StreamNotice::Silence => {
                known.sliding_window.break_off();
                known.changed = true;
            }
        });
    };
    let shown = DeliverySignals {
        points: RwSignal::new(Vec::new()),
        origins: RwSignal::new(Vec::new()),
        state: use_stream(StreamKind::Vcube, Box::new(listener)),
    };
    use_polling(DRAW_MS, move || {
        known.try_update_value(|known| {
            if std::mem::take(&mut known.changed) {
                shown.points.set(known.sliding_window.points().to_vec());
                if shown.origins.with_untracked(|origins| *origins != known.origins) {
                    shown.origins.set(known.origins.clone());
                }
            }
        });
        std::future::ready(())
    });
    shown
}

fn milliseconds(value: Option<f64>) -> String {
    value.map_or_else(|| format::ABSENT.to_owned(), format::milliseconds)
}

/// Renders the section, and returns the deliveries for use by other sections.
pub fn latency() -> (impl IntoView, DeliverySignals) {
    let shown = deliveries();
    let remote = use_series(&[Series::Latency, Series::RaftChart]);
    ask_without_stream(shown.state, move || remote.refresh());
    let (history, _) = part(remote, 0, || "");
    let (consensus, empty) = part(remote, 1, || live().latency_empty);
    let mean = move |points: Signal<Vec<Point>>| {
        Signal::derive(move || {
            let summary = points.with(|points| Summary::of(points.iter().filter_map(|point| point.value)));
            milliseconds(summary.map(|summary| summary.mean))
        })
    };
    let list = vec![(words(|| live().latency_mean), mean(history)), (words(|| live().consensus_mean), mean(consensus))];
    let lines = move |axis, causal, consensus, steady| {
        let title = match axis {
            Axis::Time => words(|| live().latency_chart),
            _ => words(|| live().latency_readings),
        };
        let lines = vec![
            Line { name: words(|| live().vcube), points: causal, steady: false },
            Line { name: words(|| live().raft), points: consensus, steady },
        ];
        Chart::lines("chart-latency", axis, title, words(|| "ms"), empty).view(lines).into_any()
    };
    let streamed = Memo::new(move |_| shown.state.get() != StreamState::Unsupported);
    let chart = move || {
        if streamed.get() {
            return lines(Axis::Time, shown.points.into(), consensus, true);
        }
        // The history, whose readings have no times.
        lines(Axis::Sample, by_number(history), by_number(consensus), false)
    };
    let content = view! {
        <p class="muted">{move || live().latency_text}</p>
        {stream_badge(|text| text.stream_vcube, shown.state)}
        <div class="stack">{counts(list)} {chart}</div>
    };
    (data_section("latency", move || live().latency.to_owned(), remote, content.into_any()), shown)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn deliveries_are_counted_by_origin_and_what_is_none_is_left_out() {
        let mut known = Deliveries::new();
        let event = |data: &str| SseEvent { name: "message".into(), id: None, data: data.into() };
        for data in [
            r#"{"origin":2,"sequence":1,"latencyMs":4.5,"clock":{"0":1},"timestamp":1000}"#,
            r#"{"origin":0,"sequence":7,"latencyMs":2,"clock":[1,2],"timestamp":"1970-01-01T00:00:02Z"}"#,
            r#"{"origin":"2","sequence":2,"latencyMs":3}"#,
            "{}",
            "not JSON",
        ] {
            known.apply(&event(data), 3_000.0);
        }
        assert_eq!(known.origins, [("0".to_owned(), 1), ("2".to_owned(), 2)]);
        assert_eq!(
            known.sliding_window.points(),
            [Point::new(1_000.0, 4.5), Point::new(2_000.0, 2.0), Point::new(3_000.0, 3.0)]
        );
    }

    #[test]
    fn a_stream_that_names_origins_without_end_takes_no_memory_without_end() {
        let mut known = Deliveries::new();
        for origin in 0..1_000 {
            let data = format!(r#"{{"origin":"{origin}{}","latencyMs":1}}"#, "x".repeat(10_000));
            known.apply(&SseEvent { name: "message".into(), id: None, data }, 1.0);
        }
        assert_eq!(known.origins.len(), MAX_ORIGINS);
        assert!(known.origins.iter().all(|(name, _)| name.chars().count() == MAX_NAME_CHARS));
    }
}
