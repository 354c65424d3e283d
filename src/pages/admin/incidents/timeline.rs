//! A timeline with a lane for each node. With a record of the gateways, it also has bookings and the availability of each.
//! It can be zoomed by keyboard, wheel or buttons.

use std::ops::Range;

use leptos::ev::{KeyboardEvent, WheelEvent};
use leptos::prelude::*;
use status_record::{History, Incident, Spans};

use super::lanes::{self, Lane, Shade};
use crate::config::topology;
use crate::hooks::{focused, is_shortcut, use_now};
use crate::i18n::format;
use crate::i18n::incidents::incidents;
use crate::i18n::maintenance::maintenance;
use crate::i18n::record::record;
use crate::i18n::template::capitalised;
use crate::operator::Operator;
use crate::operator::words::incident::lasted;
use crate::words::node_name_of;

const HOUR: u64 = 3_600_000;
const DAY: u64 = 24 * HOUR;
/// The zoom levels in milliseconds, up to everything that is stored.
const SPANS: [u64; 7] = [HOUR / 4, HOUR, 6 * HOUR, DAY, 7 * DAY, 30 * DAY, 90 * DAY];

#[derive(Clone, Copy)]
struct Zoom {
    chosen: RwSignal<Option<u64>>,
    span: Memo<u64>,
}

impl Zoom {
    /// It begins with the last day, or with less if the record is younger. A browser alone has seen little of a night.
    fn new(operator: Operator) -> Self {
        let chosen = RwSignal::new(None);
        let fitting = move || {
            let began_ms = operator.history().began()?;
            let age = operator.now_ms().saturating_sub(began_ms);
            SPANS.into_iter().find(|span| *span >= age.min(DAY))
        };
        Self { chosen, span: Memo::new(move |_| chosen.get().or_else(fitting).unwrap_or(HOUR)) }
    }

    fn next(self, closer: bool) -> Option<u64> {
        let now = self.span.get();
        if closer { SPANS.into_iter().rfind(|span| *span < now) } else { SPANS.into_iter().find(|span| *span > now) }
    }

    /// Returns whether there was a further level.
    fn step(self, closer: bool) -> bool {
        untrack(|| self.next(closer)).inspect(|span| self.chosen.set(Some(*span))).is_some()
    }

    fn on_key(self, event: &KeyboardEvent) {
        if !is_shortcut(event) && ["+", "=", "-"].contains(&&*event.key()) {
            event.prevent_default();
            self.step(event.key() != "-");
        }
    }

    /// Without the focus, the wheel scrolls the page.
    fn on_wheel(self, event: &WheelEvent) {
        let has_focus = focused().is_some_and(|focused| event.current_target().as_ref() == Some(focused.as_ref()));
        if has_focus && self.step(event.delta_y() < 0.0) {
            event.prevent_default();
        }
    }

    fn step_button(self, id: &'static str, closer: bool) -> impl IntoView {
        view! {
            <button
                type="button"
                class="btn btn-small"
                data-testid=id
                title=move || incidents().timeline_hint
                aria-disabled=move || self.next(closer).is_none().then_some("true")
                on:click=move |_| {
                    self.step(closer);
                }
            >
                {move || if closer { incidents().zoom_in } else { incidents().zoom_out }}
            </button>
        }
    }

    fn span_button(self, id: &'static str, span: u64, words: fn() -> &'static str) -> impl IntoView {
        view! {
            <button
                type="button"
                class="btn btn-small"
                data-testid=id
                aria-pressed=move || (self.span.get() == span).to_string()
                on:click=move |_| self.chosen.set(Some(span))
            >
                {move || words()}
            </button>
        }
    }
}

pub(super) fn timeline(all: Memo<Vec<Incident>>, operator: Operator, has_record: Memo<bool>) -> impl IntoView {
    let store = operator.cluster;
    let zoom = Zoom::new(operator);
    let tick = use_now(10_000);
    let window = Memo::new(move |_| {
        tick.track();
        // What has just begun lies within the window.
        drop(operator.history());
        let now = operator.now_ms() + 1;
        now.saturating_sub(zoom.span.get())..now
    });
    let subjects = move || {
        let listed = store.urls().iter().map(ToString::to_string).collect();
        let nodes = all.with(|all| lanes::nodes(listed, all, window.get())).into_iter().map(Some);
        has_record.get().then_some(None).into_iter().chain(nodes).collect::<Vec<_>>()
    };

    let edge = move |ms: u64| {
        if zoom.span.get() >= DAY { format::date_time(ms as f64) } else { format::time_of_day(ms as f64) }
    };
    let label = move || {
        let Range { start, end } = window.get();
        let count = all.read().iter().filter(|one| one.span().end >= start).count();
        incidents().timeline_label.fill([&edge(start), &edge(end), &count.to_string()])
    };
    view! {
        <div class="timeline-head">
            <h3>{move || if has_record.get() { record().availability } else { incidents().timeline }}</h3>
            {zoom.span_button("timeline-day", DAY, || record().day)}
            {zoom.span_button("timeline-month", 30 * DAY, || record().month)}
            {zoom.step_button("timeline-closer", true)}
            {zoom.step_button("timeline-farther", false)}
        </div>
        <div
            class="timeline"
            data-testid="incident-timeline"
            data-span-ms=move || zoom.span.get().to_string()
            role="group"
            tabindex="0"
            aria-label=label
            on:keydown=move |event| zoom.on_key(&event)
            on:wheel=move |event| zoom.on_wheel(&event)
        >
            <For each=subjects key=Option::clone children=move |url| lane(all, operator, window, url) />
            <p class="timeline-edges muted">
                <span>{move || edge(window.get().start)}</span>
                <span>{move || edge(window.get().end)}</span>
            </p>
        </div>
        {move || has_record.get().then(|| legend(operator, window))}
    }
}

/// Returns when the node at `url`, or else the cluster, was watched, as far as its incidents have been loaded.
fn watched(history: &History, url: Option<&str>, window: Range<u64>) -> Spans {
    let all = url.map_or(Some(&history.watched), |url| history.watched_nodes.get(url));
    all.map(|all| all.within(window.start.max(history.complete_from)..window.end).collect()).unwrap_or_default()
}

/// Renders the lane of the node at `url`, or else that of bookings.
fn lane(all: Memo<Vec<Incident>>, operator: Operator, window: Memo<Range<u64>>, url: Option<String>) -> impl IntoView {
    let store = operator.cluster;
    let node = url.clone();
    let name = Memo::new(move |_| match &node {
        Some(url) if store.index_of(url).is_some() || topology::name_of(url).is_some() => {
            capitalised(&node_name_of(&store.urls(), url))
        }
        Some(url) => node_name_of(&store.urls(), url),
        None => record().bookings.to_owned(),
    });
    let lane = Memo::new(move |_| {
        let window = window.get();
        let history = operator.history();
        let watched = history.is_shared.then(|| watched(&history, url.as_deref(), window.clone()));
        Lane::new(&all.read(), url.as_deref(), watched.as_ref(), window)
    });
    let path = |shade: Shade| view! { <path class=shade.class() d=move || lane.read().outline(shade)></path> };
    view! {
        <div class="timeline-lane">
            <bdi class="timeline-name">{name}</bdi>
            <span class="timeline-share">{move || lane.read().availability().map(format::availability)}</span>
            <svg viewBox="0 0 1000 20" preserveAspectRatio="none" aria-hidden="true" focusable="false">
                <path class="timeline-axis" d="M0 10H1000" />
                {Shade::ALL.map(path).into_iter().collect_view()}
            </svg>
        </div>
    }
}

fn legend(operator: Operator, window: Memo<Range<u64>>) -> impl IntoView {
    let key = |shade: Shade, words: fn() -> &'static str| {
        view! {
            <span>
                <svg viewBox="0 0 10 10" width="10" height="10" aria-hidden="true" focusable="false">
                    <path class=shade.class() d="M0 0h10v10H0z" />
                </svg>
                " "
                {move || words()}
            </span>
        }
    };
    let basis = move || {
        let watched_ms = watched(&operator.history(), None, window.get()).total_ms();
        record().of_watched.fill([&lasted(watched_ms, false)])
    };
    view! {
        <p class="timeline-legend muted">
            {key(Shade::Available, || record().available)}
            {key(Shade::Impaired, || record().impaired)}
            {key(Shade::Failed, || record().unavailable)}
            {key(Shade::Planned, || maintenance().is_planned)}
            {key(Shade::Unwatched, || record().unwatched)}
            <span>{basis}</span>
        </p>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_watched_only_while_it_was_listed_and_as_far_back_as_the_record_is_loaded() {
        let since = |began| std::iter::once(began..1_000).collect::<Spans>();
        let watched_nodes = [("late".to_owned(), since(700))].into();
        let history = History { watched: since(0), watched_nodes, complete_from: 200, ..History::default() };
        let totals = [None, Some("late"), Some("never")].map(|url| watched(&history, url, 100..900).total_ms());
        assert_eq!(totals, [700, 200, 0]);
    }
}
