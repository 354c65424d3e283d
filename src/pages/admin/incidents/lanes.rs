//! What the timeline shows of bookings and of each node, and their availability. This module is pure.

use std::collections::BTreeSet;
use std::ops::Range;

use status_record::{Incident, Kind, OPEN, Source, Spans};

/// Maximum number of lanes of nodes.
const MAX_LANES: usize = 16;
/// The width of a lane in its own units, and the least width of a bar, with which it can still be seen.
const WIDTH: f64 = 1_000.0;
const LEAST: f64 = 4.0;
/// Many short bars share this width, down to a hairline each, so that they do not look like one long failure.
const LEAST_OF_ALL: f64 = 60.0;
const HAIRLINE: f64 = 0.1;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shade {
    Available,
    Unwatched,
    Planned,
    Impaired,
    Failed,
    StillFailed,
}

impl Shade {
    /// In the order in which they are drawn. A short failure is widened, and covers its neighbours.
    pub const ALL: [Self; 6] =
        [Self::Available, Self::Unwatched, Self::Planned, Self::Impaired, Self::Failed, Self::StillFailed];

    fn of(kind: Kind, span: &Range<u64>) -> Self {
        match kind {
            Kind::Maintenance => Self::Planned,
            Kind::Slow | Kind::Lagging | Kind::Unstable | Kind::Misconfigured => Self::Impaired,
            _ if span.end == OPEN => Self::StillFailed,
            _ => Self::Failed,
        }
    }

    pub const fn class(self) -> &'static str {
        match self {
            Self::Available => "timeline-available",
            Self::Unwatched => "timeline-unwatched",
            Self::Planned => "timeline-bar timeline-planned",
            Self::Impaired => "timeline-bar timeline-slow",
            Self::Failed => "timeline-bar",
            Self::StillFailed => "timeline-bar timeline-open",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    window: Range<u64>,
    bars: Vec<(Shade, Range<u64>)>,
}

impl Lane {
    /// Returns the lane of the node at `url`, or else that of bookings. Where gateways have `watched`, only their word counts,
    /// so that everybody has the same figures.
    pub fn new(all: &[Incident], url: Option<&str>, watched: Option<&Spans>, window: Range<u64>) -> Self {
        let mut bars = Vec::new();
        if let Some(watched) = watched {
            bars.extend(watched.within(window.clone()).map(|span| (Shade::Available, span)));
            bars.extend(watched.gaps(window.clone()).iter().map(|span| (Shade::Unwatched, span)));
        }

        for one in all.iter().filter(|one| url.is_none_or(|url| one.subject.iter().any(|node| node == url))) {
            let periods = one.node_periods().into_iter().filter(|period| Some(&*period.node) == url);
            let whole = (url.is_none() && one.kind.is_of_bookings()).then(|| one.span());
            for span in periods.map(|period| period.began..period.ended.unwrap_or(OPEN)).chain(whole) {
                let shade = Shade::of(one.kind, &span);
                let visible = span.start.max(window.start)..span.end.min(window.end);
                match watched {
                    _ if visible.is_empty() => {}
                    Some(watched) if one.source == Source::Gateways => {
                        bars.extend(watched.within(visible).map(|part| (shade, part)))
                    }
                    Some(watched) => bars.extend(watched.gaps(visible).iter().map(|part| (shade, part))),
                    None => bars.push((shade, visible)),
                }
            }
        }
        Self { window, bars }
    }

    fn times(&self, shades: &[Shade]) -> Spans {
        self.bars.iter().filter(|(shade, _)| shades.contains(shade)).map(|(_, span)| span.clone()).collect()
    }

    /// Returns the share of the watched time, outside of maintenance, without a failure.
    pub fn availability(&self) -> Option<f64> {
        let due = self.times(&[Shade::Available]).without(&self.times(&[Shade::Planned]));
        let served = due.without(&self.times(&[Shade::Failed, Shade::StillFailed]));
        (due.total_ms() > 0).then(|| served.total_ms() as f64 / due.total_ms() as f64)
    }

    /// Returns all bars of a shade as one SVG path; `None` if there are none.
    pub fn outline(&self, shade: Shade) -> Option<String> {
        let Range { start, end } = self.window;
        let ms_per_unit = (end - start) as f64 / WIDTH;
        let times = self.times(&[shade]);
        let least = (LEAST_OF_ALL / times.iter().count() as f64).clamp(HAIRLINE, LEAST);
        let least_ms = if shade == Shade::Available { 0 } else { (least * ms_per_unit) as u64 };
        let widened = |span: Range<u64>| span.start.min(end - least_ms)..span.end.max(span.start + least_ms).min(end);

        let bar = |span: Range<u64>| {
            let [x, width] = [span.start - start, span.end - span.start].map(|ms| ms as f64 / ms_per_unit);
            format!("M{x:.1} 3h{width:.1}v14h-{width:.1}z")
        };
        let outline: String = times.iter().map(widened).collect::<Spans>().iter().map(bar).collect();
        (!outline.is_empty()).then_some(outline)
    }
}

/// Returns the nodes of the list, followed by former nodes with an incident in the `window`. If there are more than
/// [`MAX_LANES`], only nodes with an incident are returned, and no more than that.
pub fn nodes(listed: Vec<String>, all: &[Incident], window: Range<u64>) -> Vec<String> {
    let periods = all.iter().flat_map(Incident::node_periods);
    let visible = periods.filter(|one| one.began <= window.end && one.ended.is_none_or(|ended| ended >= window.start));
    let troubled: BTreeSet<String> = visible.map(|trouble| trouble.node).collect();
    let known: BTreeSet<&String> = listed.iter().collect();
    let former: Vec<String> = troubled.iter().filter(|node| !known.contains(node)).cloned().collect();
    let mut lanes = listed;
    lanes.extend(former);
    if lanes.len() > MAX_LANES {
        lanes.retain(|node| troubled.contains(node));
        lanes.truncate(MAX_LANES);
    }
    lanes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(kind: Kind, node: &str, began: u64, ended: Option<u64>) -> Incident {
        Incident { ended, source: Source::Gateways, ..Incident::new(kind, vec![node.into()], began) }
    }

    #[test]
    fn a_bar_is_as_long_as_the_trouble_and_never_too_narrow_to_be_seen() {
        let all = [(100, Some(200)), (300, Some(301)), (900, None)].map(|(from, to)| entry(Kind::Down, "a", from, to));
        let outline = |window, shade| Lane::new(&all, Some("a"), None, window).outline(shade).unwrap_or_default();
        assert_eq!(outline(0..1_000, Shade::Failed), "M100.0 3h100.0v14h-100.0zM300.0 3h4.0v14h-4.0z");
        assert_eq!(outline(0..1_000, Shade::StillFailed), "M900.0 3h100.0v14h-100.0z");
        assert_eq!(outline(400..800, Shade::Failed), "");
        assert_eq!(outline(0..1_000, Shade::Available), "", "nothing is green without a record");
    }

    #[test]
    fn availability_counts_neither_what_nobody_watched_nor_maintenance_nor_what_only_this_browser_saw() {
        let own = Incident { source: Source::Browser, ..entry(Kind::Unreachable, "a", 0, Some(50)) };
        let all = [entry(Kind::Down, "a", 150, Some(750)), entry(Kind::Maintenance, "a", 900, None), own];
        let watched = [0..200, 700..OPEN].into_iter().collect();
        let lane = |url, window| Lane::new(&all, url, Some(&watched), window);
        assert_eq!([Some("a"), None].map(|url| lane(url, 0..1_000).availability()), [Some(0.75), Some(1.0)]);
        assert_eq!((lane(None, 300..600).availability(), lane(None, 300..600).outline(Shade::Available)), (None, None));
    }

    #[test]
    fn a_node_that_left_the_list_keeps_its_lane_while_its_trouble_is_seen() {
        let all = [entry(Kind::Down, "gone", 100, Some(200))];
        assert_eq!(nodes(vec!["a".into()], &all, 0..300), ["a", "gone"]);
        assert_eq!(nodes(vec!["a".into()], &all, 201..300), ["a"]);
    }

    #[test]
    fn of_many_nodes_only_those_with_an_incident_have_a_lane() {
        let listed: Vec<String> = (0..1_000).map(|index| index.to_string()).collect();
        let all: Vec<_> = listed.iter().map(|node| entry(Kind::Down, node, 100, None)).collect();
        assert_eq!(nodes(listed.clone(), &all[7..8], 0..300), ["7"]);
        assert_eq!(nodes(listed.clone(), &all, 0..300), listed[..MAX_LANES]);
    }

    #[test]
    fn only_a_stop_counts_against_bookings_and_a_slow_node_is_impaired_but_available() {
        let all = [
            entry(Kind::Stopped, "a", 100, Some(200)),
            entry(Kind::Slow, "a", 300, Some(500)),
            entry(Kind::Down, "b", 0, Some(400)),
        ];
        let watched = [0..500, 1_000..OPEN].into_iter().collect();
        let lanes = [None, Some("a"), Some("b")].map(|url| Lane::new(&all, url, Some(&watched), 0..1_000));
        assert_eq!(lanes.each_ref().map(Lane::availability), [Some(0.8), Some(1.0), Some(0.2)]);
        assert_eq!(lanes[1].outline(Shade::Impaired).as_deref(), Some("M300.0 3h200.0v14h-200.0z"));
        assert_eq!(lanes[1].outline(Shade::Unwatched).as_deref(), Some("M500.0 3h500.0v14h-500.0z"));
    }

    #[test]
    fn a_bar_is_placed_within_its_window_and_one_that_has_just_begun_grows_to_the_left() {
        let all = [entry(Kind::Down, "a", 500, Some(1_200)), entry(Kind::Down, "a", 2_999, None)];
        let lane = Lane::new(&all, Some("a"), None, 1_000..3_000);
        assert_eq!(lane.outline(Shade::Failed).as_deref(), Some("M0.0 3h100.0v14h-100.0z"));
        assert_eq!(lane.outline(Shade::StillFailed).as_deref(), Some("M996.0 3h4.0v14h-4.0z"));
    }
}
