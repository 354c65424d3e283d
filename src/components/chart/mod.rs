//! Charts: lines over time and bars by category. The SVG drawing is stretched to the available space, while the
//! labels are HTML and keep their proportions.
//!
//! A chart is a single tab stop. The arrow keys, Page Up, Page Down, Home and End select a reading, as does the
//! pointer, and the readings are also available as a table. New data updates the existing paths. Lines differ by
//! their dashes and not only by colour.

pub mod geometry;
pub mod series;
pub mod sliding_window;
mod table;

use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::prelude::*;

pub use geometry::{Axis, Point};

use crate::hooks::is_shortcut;
use crate::i18n::chart::chart;
use crate::i18n::format;
use crate::time::{Moment, zone};
use geometry::{HEIGHT, Scale, Summary, WIDTH};

/// One series of a chart.
#[derive(Clone, Copy)]
pub struct Line {
    pub name: Signal<String>,
    /// The readings from left to right.
    pub points: Signal<Vec<Point>>,
    /// Whether readings arrive at a steady rate, so that a longer distance is a gap. Otherwise only explicit gaps
    /// count.
    pub steady: bool,
}

/// A period that is shaded on an axis of seconds, or a moment if it ends when it begins.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Mark {
    pub from: f64,
    pub to: f64,
}

/// The time that all charts of a page cover, so that what happened at one moment stands at the same place in each. A page
/// provides it in context before it creates its charts.
#[derive(Clone, Copy, Default)]
pub struct TimeRange(RwSignal<Vec<Memo<Option<Extent>>>>);

/// The times of the first and the last reading.
type Extent = (f64, f64);

impl TimeRange {
    /// Extends the range by the readings of a chart while this chart exists.
    fn include(self, lines: StoredValue<Vec<Line>>) {
        let extent = Memo::new(move |_| {
            let of_line = |line: &Line| line.points.with(|points| Some((points.first()?.at, points.last()?.at)));
            lines.with_value(|lines| joined(lines.iter().filter_map(of_line)))
        });
        self.0.update(|all| all.push(extent));
        on_cleanup(move || {
            self.0.try_update(|all| all.retain(|other| *other != extent));
        });
    }

    fn get(self) -> Option<(f64, f64)> {
        self.0.with(|all| joined(all.iter().filter_map(Memo::get)))
    }
}

/// Returns the range that covers all these ranges; `None` if there are none.
fn joined(ranges: impl Iterator<Item = (f64, f64)>) -> Option<(f64, f64)> {
    ranges.reduce(|(from, to), (first, last)| (from.min(first), to.max(last)))
}

/// The description of a chart.
#[derive(Clone, Copy)]
pub struct Chart {
    /// The id used by tests, unique on the page.
    pub id: &'static str,
    pub title: Signal<String>,
    /// The unit appended to every value, such as "ms" or "%". Empty for counts.
    pub unit: Signal<String>,
    pub axis: Axis,
    pub bars: bool,
    /// Whether values are integers, so that only integers are labelled.
    pub whole: bool,
    /// The names of the categories; empty for other axes.
    pub labels: Signal<Vec<String>>,
    /// The text to display while there is no data, with advice if possible.
    pub empty: Signal<String>,
}

impl Chart {
    pub fn lines(
        id: &'static str,
        axis: Axis,
        title: Signal<String>,
        unit: Signal<String>,
        empty: Signal<String>,
    ) -> Self {
        Self { id, title, unit, axis, bars: false, whole: false, labels: Signal::stored(Vec::new()), empty }
    }

    /// Creates a bar chart of counts by category.
    pub fn bars(
        id: &'static str,
        title: Signal<String>,
        unit: Signal<String>,
        labels: Signal<Vec<String>>,
        empty: Signal<String>,
    ) -> Self {
        Self { bars: true, whole: true, labels, ..Self::lines(id, Axis::Category, title, unit, empty) }
    }

    /// Renders the chart with `lines`, of which there may be at most four.
    pub fn view(self, lines: Vec<Line>) -> impl IntoView {
        self.shown(lines, None).view()
    }

    /// Renders a chart of [`Axis::Sample`] whose positions are seconds since something began, each reading in the middle of its
    /// second.
    pub(crate) fn over_seconds(self, lines: Vec<Line>, marks: Signal<Vec<Mark>>) -> AnyView {
        self.shown(lines, Some(marks)).view().into_any()
    }

    fn shown(self, lines: Vec<Line>, marks: Option<Signal<Vec<Mark>>>) -> Shown {
        let lines = StoredValue::new(lines);
        let shared = use_context::<TimeRange>().filter(|_| self.axis == Axis::Time);
        if let Some(shared) = shared {
            shared.include(lines);
        }
        let scale = Memo::new(move |_| {
            lines.with_value(|lines| {
                let points: Vec<_> = lines.iter().map(|line| line.points.get()).collect();
                let newest = points.iter().filter_map(|points| points.last()).map(|point| point.at).fold(0.0, f64::max);
                let zone_ms = if self.axis == Axis::Time { zone::offset_ms(Moment(newest)) as f64 } else { 0.0 };
                Scale::of(
                    points.iter().map(|points| points.as_slice()),
                    self.axis,
                    self.whole,
                    zone_ms,
                    shared.and_then(TimeRange::get),
                )
            })
        });
        Shown { chart: self, lines, marks, scale, selected: RwSignal::new(None), table: RwSignal::new(false) }
    }

    fn value(self, value: f64) -> String {
        self.unit.with(|unit| match unit.as_str() {
            "" => format::measured(value),
            "%" => format::percent(value / 100.0),
            unit => format!("{}\u{a0}{unit}", format::measured(value)),
        })
    }
}

/// The state of a rendered chart.
#[derive(Clone, Copy)]
struct Shown {
    chart: Chart,
    lines: StoredValue<Vec<Line>>,
    /// Only an axis of seconds has them.
    marks: Option<Signal<Vec<Mark>>>,
    scale: Memo<Scale>,
    /// The selected position. It is stored as a position and not as an index, so that new data does not move it.
    selected: RwSignal<Option<f64>>,
    table: RwSignal<bool>,
}

impl Shown {
    /// Returns the text for a position on the horizontal axis.
    fn place(self, at: f64) -> String {
        match self.chart.axis {
            Axis::Time => format::time_of_day(at),
            Axis::Sample if self.marks.is_some() => {
                format!("{}–{}\u{a0}s", format::integer(at as u64), format::integer(at as u64 + 1))
            }
            Axis::Sample => chart().reading_number.fill([&format::integer(at as u64)]),
            Axis::Category => self.chart.labels.with(|labels| labels.get(at as usize).cloned().unwrap_or_default()),
        }
    }

    /// Returns the short label of a position for the axis.
    fn tick(self, at: f64, step: f64) -> String {
        match self.chart.axis {
            Axis::Time => format::time_label(at, step),
            Axis::Sample if self.marks.is_some() => format!("{}\u{a0}s", format::integer(at as u64)),
            Axis::Sample => format::compact(at),
            Axis::Category => self.place(at),
        }
    }

    /// Returns the line below the chart: the selected reading, or what the numbers of the axis are.
    fn caption(self) -> Option<String> {
        let is_numbered = self.chart.axis == Axis::Sample && self.marks.is_none();
        self.selected.get().map(|at| self.reading(at)).or(is_numbered.then(|| chart().by_number.to_owned()))
    }

    fn shades(self) -> Option<AnyView> {
        let (marks, scale) = (self.marks?, self.scale);
        let shade = move |Mark { from, to }| {
            let [left, right] = [from, to].map(|at| scale.with(|scale| scale.across(at)).clamp(0.0, 1.0));
            let (width, left) = (percent(right - left), percent(left));
            view! { <span class="chart-mark" class:chart-moment=from == to style:left=left style:width=width></span> }
        };
        Some((move || marks.get().into_iter().map(shade).collect_view()).into_any())
    }

    fn view(self) -> impl IntoView {
        let Self { chart: spec, table, scale, .. } = self;
        let title_id = format!("{}-title", spec.id);
        let empty = Signal::derive(move || scale.with(|scale| scale.y_ticks.is_empty()));
        let heading = Signal::derive(move || {
            let (title, unit) = (spec.title.get(), spec.unit.get());
            if unit.is_empty() { title } else { format!("{title} ({unit})") }
        });
        let rows = move || (table.get() && !empty.get()).then(|| table::view(self));
        view! {
            <figure
                class="chart"
                data-testid=spec.id
                data-empty=move || empty.get().to_string()
                aria-labelledby=title_id.clone()
            >
                <div class="chart-head">
                    <h3 class="chart-title" id=title_id.clone()>
                        {heading}
                    </h3>
                    <button
                        type="button"
                        class="btn btn-small"
                        data-testid="chart-table"
                        aria-label=move || format!("{} – {}", self.toggle_words(), spec.title.get())
                        hidden=empty
                        on:click=move |_| table.update(|table| *table = !*table)
                    >
                        {move || self.toggle_words()}
                    </button>
                </div>
                {self.legend()}
                <p class="chart-empty" hidden=move || !empty.get()>
                    {spec.empty}
                </p>
                <div class="chart-frame" hidden=move || empty.get() || table.get()>
                    {self.value_labels()} {self.plot()} {self.place_labels()}
                </div>
                <p class="chart-text" hidden=move || empty.get() || table.get()>
                    {move || self.caption()}
                </p>
                {rows}
            </figure>
        }
    }

    fn toggle_words(self) -> &'static str {
        let text = chart();
        if self.table.get() { text.as_graph } else { text.as_table }
    }

    /// Renders the legend: the name of each line with a sample of it.
    fn legend(self) -> AnyView {
        if self.lines.with_value(|lines| lines.len() == 1) {
            return ().into_any();
        }
        let names = self.lines.get_value().into_iter().enumerate().map(|(index, line)| {
            let sample = view! {
                <li>
                    <svg class="chart-sample" viewBox="0 0 28 8" aria-hidden="true" focusable="false">
                        <path class=line_class(index) d="M2 4H26" />
                    </svg>
                    {line.name}
                </li>
            };
            sample.into_any()
        });
        view! { <ul class="chart-legend">{names.collect_view()}</ul> }.into_any()
    }

    fn value_labels(self) -> impl IntoView {
        let Self { scale, .. } = self;
        // Highest first, in visual order.
        let labels = move || {
            let ticks = scale.with(|scale| scale.y_ticks.clone());
            // "10k" is no time that anybody reads.
            let written = if self.chart.unit.with(|unit| unit == "ms") { format::measured } else { format::compact };
            let label = |tick| view! { <span>{written(tick)}</span> }.into_any();
            ticks.into_iter().rev().map(label).collect_view().into_any()
        };
        view! {
            <div class="chart-values" aria-hidden="true">
                {labels}
            </div>
        }
    }

    fn place_labels(self) -> impl IntoView {
        let Self { scale, .. } = self;
        let labels = move || {
            scale.with(|scale| {
                let step = scale.x_step;
                let label = |tick: &f64| {
                    let left = percent(scale.across(*tick));
                    view! { <span style:left=left>{self.tick(*tick, step)}</span> }.into_any()
                };
                scale.x_ticks.iter().map(label).collect_view().into_any()
            })
        };
        view! {
            <div class="chart-places" aria-hidden="true">
                {labels}
            </div>
        }
    }

    fn plot(self) -> impl IntoView {
        let Self { chart: spec, scale, selected, .. } = self;
        let on_point = move |event: PointerEvent| {
            let target: web_sys::Element = event_target(&event);
            let share = f64::from(event.offset_x()) / f64::from(target.client_width().max(1));
            self.select_near(scale.with_untracked(|scale| scale.at(share)));
        };
        let now = move || scale.with(|scale| selected.get().map_or(100.0, |at| scale.across(at) * 100.0));
        let cross = move || selected.get().map(|at| percent(scale.with(|scale| scale.across(at))));
        let marks = (0..self.lines.with_value(Vec::len)).map(|index| self.mark(index)).collect_view();
        view! {
            <div
                class="chart-plot"
                role="slider"
                tabindex="0"
                aria-readonly="true"
                aria-label=spec.title
                aria-valuemin="0"
                aria-valuemax="100"
                aria-valuenow=move || now().round().to_string()
                aria-valuetext=self.words()
                on:keydown=move |event: KeyboardEvent| self.on_key(&event)
                on:blur=move |_| selected.set(None)
                on:pointermove=on_point
                on:pointerdown=on_point
                on:pointerleave=move |_| selected.set(None)
            >
                {self.shades()}
                <svg
                    viewBox=format!("0 0 {} {}", WIDTH, HEIGHT)
                    preserveAspectRatio="none"
                    aria-hidden="true"
                    focusable="false"
                >
                    <path class="chart-grid" d=move || scale.with(Scale::grid) />
                    {self.outlines()}
                </svg>
                <span
                    class="chart-cross"
                    style:left=Signal::derive(move || cross().unwrap_or_default())
                    hidden=move || selected.get().is_none()
                >
                </span>
                {marks}
            </div>
        }
    }

    fn outlines(self) -> Vec<AnyView> {
        let Self { chart: Chart { bars, .. }, scale, .. } = self;
        let lines = self.lines.get_value().into_iter().enumerate();
        let outline = move |(index, line): (usize, Line)| {
            let d = Signal::derive(move || {
                line.points.with(|points| {
                    scale.with(|scale| {
                        if bars {
                            return geometry::bars(points, scale);
                        }
                        let gap = if line.steady { geometry::usual_gap(points) } else { None };
                        geometry::line(points, scale, gap)
                    })
                })
            });
            let class = if bars { "chart-bars" } else { line_class(index) };
            view! { <path class=class d=d /> }.into_any()
        };
        lines.map(outline).collect()
    }

    /// Renders the marker of one line at the selected position.
    fn mark(self, index: usize) -> impl IntoView {
        let Self { scale, selected, .. } = self;
        let place = Memo::new(move |_| {
            let at = selected.get()?;
            let line = self.lines.with_value(|lines| lines.get(index).copied())?;
            scale.with(|scale| {
                let value = line.points.with(|points| geometry::reading(points, at, scale.tolerance()))?;
                Some((percent(scale.across(at)), percent(scale.down(value))))
            })
        });
        let left = Signal::derive(move || place.get().map(|(left, _)| left).unwrap_or_default());
        let top = Signal::derive(move || place.get().map(|(_, top)| top).unwrap_or_default());
        view! { <span class="chart-dot" style:left=left style:top=top hidden=move || place.get().is_none()></span> }
    }

    fn positions(self) -> Vec<f64> {
        self.lines.with_value(|lines| {
            let points: Vec<_> = lines.iter().map(|line| line.points.get_untracked()).collect();
            geometry::positions(points.iter().map(|points| points.as_slice()))
        })
    }

    fn select_near(self, at: f64) {
        let positions = self.positions();
        let near = geometry::nearest(&positions, at).map(|index| positions[index]);
        if self.selected.get_untracked() != near {
            self.selected.set(near);
        }
    }

    fn on_key(self, event: &KeyboardEvent) {
        if is_shortcut(event) {
            return;
        }
        let positions = self.positions();
        let selected = self.selected.get_untracked().and_then(|at| geometry::nearest(&positions, at));
        if event.key() == "Escape" && selected.is_some() {
            self.selected.set(None);
        } else if let Some(index) = geometry::moved(selected, positions.len(), &event.key()) {
            event.prevent_default();
            self.selected.set(positions.get(index).copied());
        }
    }

    /// Returns the description of the selected reading, or a summary of all readings.
    fn words(self) -> Signal<String> {
        Signal::derive(move || match self.selected.get() {
            Some(at) => self.reading(at),
            None => self.summary(),
        })
    }

    fn reading(self, at: f64) -> String {
        let tolerance = self.scale.with(Scale::tolerance);
        let values = self.of_each(move |line| {
            let value = line.points.with(|points| geometry::reading(points, at, tolerance));
            value.map_or_else(|| format::ABSENT.to_owned(), |value| self.chart.value(value))
        });
        format!("{}{values}", chart().lead.fill([&self.place(at)]))
    }

    fn summary(self) -> String {
        self.of_each(move |line| {
            let summary = line.points.with(|points| Summary::of(points.iter().filter_map(|point| point.value)));
            let Some(summary) = summary else { return format::ABSENT.to_owned() };
            let value = |value| self.chart.value(value);
            let count = format::integer(summary.count as u64);
            let (mean, least, most) = (value(summary.mean), value(summary.lowest), value(summary.highest));
            if self.chart.bars {
                return chart().bars.of(summary.count).fill([&mean, &least, &most, &count]);
            }
            chart().summary.of(summary.count).fill([&value(summary.last), &mean, &least, &most, &count])
        })
    }

    /// Joins the text for each line, prefixed with the line's name if there are several.
    fn of_each(self, words: impl Fn(&Line) -> String) -> String {
        self.lines.with_value(|lines| {
            let named = |line: &Line| match lines.len() {
                1 => words(line),
                _ => format!("{}{}", chart().lead.fill([&line.name.get()]), words(line)),
            };
            lines.iter().map(named).collect::<Vec<_>>().join(" · ")
        })
    }
}

/// Returns the class with the dashes and colour of the line at this index.
const fn line_class(index: usize) -> &'static str {
    match index {
        0 => "chart-line chart-line-1",
        1 => "chart-line chart-line-2",
        2 => "chart-line chart-line-3",
        _ => "chart-line chart-line-4",
    }
}

/// Formats a fraction as a percentage for a style, rounded to a thousandth of a percent, because smaller differences
/// are not visible.
fn percent(share: f64) -> String {
    format!("{}%", (share * 100_000.0).round() / 1_000.0 + 0.0)
}

/// Returns a text in the current language.
pub fn words(read: fn() -> &'static str) -> Signal<String> {
    Signal::derive(move || read().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(axis: Axis, positions: [f64; 2]) -> Shown {
        let none = Signal::default();
        let points = Signal::stored(positions.map(|at| Point::new(at, 1.0)).to_vec());
        Chart::lines("chart", axis, none, none, none).shown(vec![Line { name: none, points, steady: false }], None)
    }

    #[test]
    fn the_charts_of_a_page_cover_the_same_time_as_long_as_they_exist() {
        zone::set_site(Some("UTC".into()));
        Owner::new().with(|| {
            provide_context(TimeRange::default());
            let early = shown(Axis::Time, [1_000.0, 2_000.0]);
            let covered = || early.scale.with_untracked(|scale| (scale.at(0.0), scale.at(1.0)));

            let part = Owner::new();
            part.with(|| shown(Axis::Time, [1_500.0, 5_000.0]));
            shown(Axis::Sample, [1.0, 2.0]);
            assert_eq!(covered(), (1_000.0, 5_000.0));

            part.cleanup();
            assert_eq!(covered(), (1_000.0, 2_000.0));
        });
    }

    #[test]
    fn the_pointer_selects_the_nearest_reading() {
        Owner::new().with(|| {
            let chart = shown(Axis::Sample, [10.0, 20.0]);
            chart.select_near(16.0);
            assert_eq!(chart.selected.get_untracked(), Some(20.0));
        });
    }
}
