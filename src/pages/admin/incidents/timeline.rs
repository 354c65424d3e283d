//! A timeline with one lane per node and one bar per period of trouble or maintenance. It can be zoomed by keyboard, wheel or
//! buttons.

use std::collections::BTreeSet;

use leptos::ev::{KeyboardEvent, WheelEvent};
use leptos::prelude::*;

use crate::api_service::ApiService;
use crate::hooks::{focused, is_shortcut, scoped, use_now};
use crate::i18n::format;
use crate::i18n::incidents::incidents;
use crate::incidents::episode_store::EpisodeStore;
use crate::incidents::episodes::{Episodes, Subject};
use crate::incidents::log::{Incident, IncidentKind};
use crate::store::cluster::ClusterStore;
use crate::words::node_name_of;

/// The zoom levels in milliseconds, from a quarter of an hour to everything that is stored.
const SPANS: [u64; 6] =
    [15 * MINUTE, 60 * MINUTE, 6 * 60 * MINUTE, 24 * 60 * MINUTE, 7 * 24 * 60 * MINUTE, 90 * 24 * 60 * MINUTE];
const MINUTE: u64 = 60_000;

/// The initial zoom level: one hour.
const FIRST: usize = 1;

/// The width of the drawing in its own units, and the minimum width of a visible bar.
const WIDTH: f64 = 1_000.0;
const LEAST: f64 = 4.0;

/// The position and the width of a bar in its lane.
#[derive(Clone, Debug, PartialEq)]
struct Bar {
    x: f64,
    width: f64,
    class: &'static str,
}

const PLANNED: &str = "timeline-bar timeline-planned";
const FAILED: &str = "timeline-bar";
const SLOW: &str = "timeline-bar timeline-slow";
const OPEN: &str = "timeline-bar timeline-open";

/// Returns the bars of the node at `url` between `from_ms` and `to_ms`.
fn bars(all: &[Incident], episodes: &Episodes, url: &str, from_ms: u64, to_ms: u64) -> Vec<Bar> {
    let span = to_ms.saturating_sub(from_ms).max(1) as f64;
    let place = |ms: u64| ms.saturating_sub(from_ms) as f64 / span * WIDTH;
    let bar = |began: u64, ended: Option<u64>, class| {
        let end = ended.unwrap_or(to_ms).min(to_ms);
        let width = (place(end) - place(began)).max(LEAST);
        (end >= from_ms && began <= to_ms).then(|| Bar { x: place(began).min(WIDTH - width), width, class })
    };
    let mut bars: Vec<Bar> = episodes
        .periods_of(Subject::Maintenance(url.to_owned()))
        .filter_map(|(from, to)| bar(from, to, PLANNED))
        .collect();
    let cuts = episodes.periods_of(Subject::CutOff(url.to_owned()));
    bars.extend(cuts.filter_map(|(from, to)| bar(from, to, if to.is_some() { FAILED } else { OPEN })));
    for incident in all {
        for trouble in incident.periods.iter().filter(|trouble| trouble.node == url) {
            let class = match (incident.kind, trouble.to_ms) {
                (IncidentKind::Slow, _) => SLOW,
                (_, None) => OPEN,
                (_, Some(_)) => FAILED,
            };
            bars.extend(bar(trouble.from_ms, trouble.to_ms, class));
        }
    }
    bars
}

/// Returns the nodes of the list, followed by former nodes with an incident between `from_ms` and `to_ms`. If there are
/// more than [`MAX_LANES`], only nodes with an incident are returned, and no more than that.
fn lanes(listed: Vec<String>, all: &[Incident], from_ms: u64, to_ms: u64) -> Vec<String> {
    let periods = all.iter().flat_map(|incident| &incident.periods);
    let visible = periods.filter(|one| one.from_ms <= to_ms && one.to_ms.is_none_or(|ended| ended >= from_ms));
    let troubled: BTreeSet<&str> = visible.map(|trouble| &*trouble.node).collect();
    let known: BTreeSet<&str> = listed.iter().map(String::as_str).collect();
    let former: Vec<String> = troubled.difference(&known).map(|node| (*node).to_owned()).collect();
    let mut lanes = listed;
    lanes.extend(former);
    if lanes.len() > MAX_LANES {
        lanes.retain(|node| troubled.contains(&**node));
        lanes.truncate(MAX_LANES);
    }
    lanes
}

/// Maximum number of lanes.
const MAX_LANES: usize = 16;

pub(super) fn timeline(all: Signal<Vec<Incident>>) -> impl IntoView {
    let api = expect_context::<ApiService>();
    let store = expect_context::<ClusterStore>();
    let episodes = expect_context::<EpisodeStore>();
    let zoom = RwSignal::new(FIRST);
    // In ten seconds, a bar grows by less than one unit.
    let tick = use_now(10_000);
    let window = Memo::new(move |_| {
        tick.track();
        // What has just begun lies within the window.
        all.track();
        episodes.with(|_| ());
        let now = api.wall_clock_ms(api.now()) as u64;
        (now.saturating_sub(SPANS[zoom.get()]), now)
    });
    let rows = Memo::new(move |_| {
        let (from, to) = window.get();
        let listed = store.urls().iter().map(ToString::to_string).collect();
        all.with(|all| {
            let row = |url: String| {
                let bars = episodes.with(|episodes| bars(all, episodes, &url, from, to));
                (url, bars)
            };
            lanes(listed, all, from, to).into_iter().map(row).collect::<Vec<_>>()
        })
    });
    let step = move |closer: bool| {
        zoom.update(|zoom| *zoom = if closer { zoom.saturating_sub(1) } else { (*zoom + 1).min(SPANS.len() - 1) });
    };
    let is_at_end = move |closer: bool| zoom.get() == if closer { 0 } else { SPANS.len() - 1 };
    let on_key = move |event: KeyboardEvent| match event.key().as_str() {
        _ if is_shortcut(&event) => {}
        "+" | "=" => {
            event.prevent_default();
            step(true);
        }
        "-" => {
            event.prevent_default();
            step(false);
        }
        _ => {}
    };
    // Otherwise, the wheel scrolls the page.
    let on_wheel = move |event: WheelEvent| {
        let closer = event.delta_y() < 0.0;
        let own = event.current_target();
        let has_focus = focused().is_some_and(|focused| own.as_ref() == Some(focused.as_ref()));
        if has_focus && !untrack(|| is_at_end(closer)) {
            event.prevent_default();
            step(closer);
        }
    };
    let edge = move |ms: u64| {
        let at = ms as f64;
        if SPANS[zoom.get()] >= 24 * 60 * MINUTE { format::date_time(at) } else { format::time_of_day(at) }
    };
    let label = move || {
        let (from, to) = window.get();
        let seen = |one: &&Incident| one.ended_ms.is_none_or(|ended| ended >= from);
        let count = all.with(|all| all.iter().filter(seen).count());
        incidents().timeline_label.fill([&edge(from), &edge(to), &count.to_string()])
    };
    let zoom_button = move |id: &'static str, closer: bool| {
        let words = move || {
            let text = incidents();
            if closer { text.zoom_in } else { text.zoom_out }
        };
        view! {
            <button
                type="button"
                class="btn btn-small"
                data-testid=id
                aria-disabled=move || is_at_end(closer).then_some("true")
                on:click=move |_| step(closer)
            >
                {words}
            </button>
        }
    };
    view! {
        <div class="timeline-head">
            <h3>{move || incidents().timeline}</h3>
            {zoom_button("timeline-closer", true)}
            {zoom_button("timeline-farther", false)}
            <span class="muted">{move || incidents().timeline_hint}</span>
        </div>
        <div
            class="timeline"
            data-testid="incident-timeline"
            data-span-ms=move || SPANS[zoom.get()].to_string()
            role="img"
            tabindex="0"
            aria-label=label
            on:keydown=on_key
            on:wheel=on_wheel
        >
            <For
                each=move || rows.with(|rows| rows.iter().map(|(url, _)| url.clone()).collect::<Vec<_>>())
                key=|url| url.clone()
                let:url
            >
                {lane(rows, url)}
            </For>
            <p class="timeline-edges muted">
                <span>{move || edge(window.get().0)}</span>
                <span>{move || edge(window.get().1)}</span>
            </p>
        </div>
    }
}

/// Renders the lane of the node at `url`. All bars of one kind are a single path, so the number of elements does not
/// depend on that of the incidents.
fn lane(rows: Memo<Vec<(String, Vec<Bar>)>>, url: String) -> impl IntoView {
    let store = expect_context::<ClusterStore>();
    let of = url.clone();
    let name = scoped(move || node_name_of(&store.urls(), &url));
    let bars = scoped(move || {
        rows.with(|rows| rows.iter().find(|(url, _)| *url == of).map(|(_, bars)| bars.clone()).unwrap_or_default())
    });
    let path =
        |class: &'static str| view! { <path class=class d=move || bars.with(|bars| outline_of(bars, class))></path> };
    view! {
        <div class="timeline-lane">
            <bdi class="timeline-name">{name}</bdi>
            <svg viewBox="0 0 1000 20" preserveAspectRatio="none" aria-hidden="true" focusable="false">
                <path class="timeline-axis" d="M0 10H1000" />
                {[PLANNED, FAILED, SLOW, OPEN].map(path).into_iter().collect_view()}
            </svg>
        </div>
    }
}

/// Returns the outlines of the bars that are displayed with this class; `None` if there are none.
fn outline_of(bars: &[Bar], class: &str) -> Option<String> {
    let outline = |bar: &Bar| format!("M{:.1} 3h{:.1}v14h-{1:.1}z", bar.x, bar.width);
    let outlines: String = bars.iter().filter(|bar| bar.class == class).map(outline).collect();
    (!outlines.is_empty()).then_some(outlines)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::incidents::log::AffectedPeriod;

    fn incident(periods: &[(&str, u64, Option<u64>)]) -> Incident {
        let trouble =
            |&(node, from_ms, to_ms): &(&str, u64, Option<u64>)| AffectedPeriod { node: node.into(), from_ms, to_ms };
        Incident {
            began_ms: periods[0].1,
            ended_ms: periods[0].2,
            kind: IncidentKind::NodeFailed,
            nodes: periods.iter().map(|trouble| trouble.0.to_owned()).collect(),
            cause: None,
            moved: 0,
            failed: 0,
            longest_ms: None,
            end: None,
            periods: periods.iter().map(trouble).collect(),
            outage_ms: None,
            is_outage: false,
            note: String::new(),
        }
    }

    #[test]
    fn a_bar_is_as_long_as_the_trouble_and_never_too_narrow_to_be_seen() {
        let all = [incident(&[("a", 100, Some(200)), ("b", 150, Some(151)), ("a", 900, None)])];
        let of_a = bars(&all, &Episodes::default(), "a", 0, 1_000);
        assert_eq!((of_a[0].x, of_a[0].width, of_a[0].class), (100.0, 100.0, FAILED));
        assert_eq!((of_a[1].x, of_a[1].width, of_a[1].class), (900.0, 100.0, OPEN));
        assert_eq!(bars(&all, &Episodes::default(), "b", 0, 1_000)[0].width, LEAST);
        assert_eq!(bars(&all, &Episodes::default(), "a", 300, 800), []);
        let cut = &bars(&all, &Episodes::default(), "a", 150, 1_150)[0];
        assert_eq!((cut.x, cut.width), (0.0, 50.0));
    }

    #[test]
    fn a_maintenance_has_a_bar_of_its_own_kind_in_the_lane_of_its_node() {
        let mut episodes = Episodes::default();
        for (is_out, at_ms) in [(true, 100), (false, 300)] {
            episodes.see(&Subject::Maintenance("a".into()), is_out, at_ms);
        }
        assert_eq!(bars(&[], &episodes, "a", 0, 1_000), [Bar { x: 100.0, width: 200.0, class: PLANNED }]);
        assert_eq!(bars(&[], &episodes, "b", 0, 1_000), []);
    }

    #[test]
    fn the_bars_of_one_kind_are_one_outline() {
        let all = [incident(&[("a", 100, Some(200)), ("a", 300, Some(350)), ("a", 900, None)])];
        let of_a = bars(&all, &Episodes::default(), "a", 0, 1_000);
        assert_eq!(outline_of(&of_a, FAILED).as_deref(), Some("M100.0 3h100.0v14h-100.0zM300.0 3h50.0v14h-50.0z"));
        assert_eq!(outline_of(&of_a, OPEN).as_deref(), Some("M900.0 3h100.0v14h-100.0z"));
        assert_eq!(outline_of(&of_a, SLOW), None);
    }

    #[test]
    fn a_node_that_left_the_list_keeps_its_lane_while_its_trouble_is_seen() {
        let all = [incident(&[("gone", 100, Some(200))])];
        assert_eq!(lanes(vec!["a".into()], &all, 0, 300), ["a", "gone"]);
        assert_eq!(lanes(vec!["a".into()], &all, 201, 300), ["a"]);
    }

    #[test]
    fn of_many_nodes_only_those_with_an_incident_have_a_lane() {
        let listed: Vec<String> = (0..1_000).map(|index| index.to_string()).collect();
        assert_eq!(lanes(listed.clone(), &[incident(&[("7", 100, None)])], 0, 300), ["7"]);
        let periods: Vec<(&str, u64, Option<u64>)> = listed.iter().map(|node| (&**node, 100, None)).collect();
        assert_eq!(lanes(listed.clone(), &[incident(&periods)], 0, 300), listed[..MAX_LANES]);
    }
}
