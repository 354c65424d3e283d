//! The geometry of charts: ticks, scales, outlines, and the reading nearest to a position. Pure functions from
//! numbers to numbers and path data.

use std::fmt::Write;

/// The size of the drawing in its own units. It is stretched to the available space.
pub const WIDTH: f64 = 1_000.0;
pub const HEIGHT: f64 = 240.0;

/// A series with more than twice this number of readings is reduced to the minimum and the maximum of each column.
const COLUMNS: usize = 400;

/// A distance above this multiple of the usual one is a gap: a single late reading is tolerated, two missing ones are
/// not.
const GAP_FACTOR: f64 = 2.5;

/// A smaller maximum counts as zero. No measurement here is that small, and ticks below it would be lost to rounding.
const SMALLEST: f64 = 1e-12;

/// The fraction of its slot that a bar fills, with many and with few bars.
const BAR_SHARE: f64 = 0.7;
const WIDE_BAR_SHARE: f64 = 0.4;

/// Up to this number of bars counts as few.
const FEW_BARS: f64 = 6.0;

const SECOND: f64 = 1_000.0;
const MINUTE: f64 = 60.0 * SECOND;
const HOUR: f64 = 60.0 * MINUTE;
const DAY: f64 = 24.0 * HOUR;

/// The possible steps of a time axis, in milliseconds.
const TIME_STEPS: [f64; 19] = [
    SECOND,
    2.0 * SECOND,
    5.0 * SECOND,
    10.0 * SECOND,
    15.0 * SECOND,
    30.0 * SECOND,
    MINUTE,
    2.0 * MINUTE,
    5.0 * MINUTE,
    10.0 * MINUTE,
    15.0 * MINUTE,
    30.0 * MINUTE,
    HOUR,
    2.0 * HOUR,
    3.0 * HOUR,
    6.0 * HOUR,
    12.0 * HOUR,
    DAY,
    2.0 * DAY,
];

/// The maximum number of intervals between labels, on a time axis and on a value axis.
const TIME_INTERVALS: f64 = 6.0;
const VALUE_INTERVALS: f64 = 4.0;

/// One reading. A point without a value is a gap.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Point {
    /// Milliseconds since 1970, the number of the reading, or the number of the category, depending on the axis.
    pub at: f64,
    pub value: Option<f64>,
}

impl Point {
    pub const fn new(at: f64, value: f64) -> Self {
        Self { at, value: Some(value) }
    }
}

/// The quantity on the horizontal axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Axis {
    /// Milliseconds since 1970.
    Time,
    /// The number of the reading, counted from 1.
    Sample,
    /// The number of the category, counted from 0.
    Category,
}

/// Maps values to positions in the drawing, and determines the labelled ticks.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scale {
    from: f64,
    to: f64,
    top: f64,
    pub x_ticks: Vec<f64>,
    /// The distance between two labels on the horizontal axis.
    pub x_step: f64,
    pub y_ticks: Vec<f64>,
}

impl Scale {
    /// Returns the scale that shows every reading of `series`. The value axis begins at zero, so that heights can be
    /// compared. `zone_ms` is the offset of local time from UTC, so that labels fall on full local hours. `shared` is the
    /// time from the first to the last reading of all charts of the page that have the same range.
    pub fn of<'a>(
        series: impl Iterator<Item = &'a [Point]>,
        axis: Axis,
        whole: bool,
        zone_ms: f64,
        shared: Option<(f64, f64)>,
    ) -> Self {
        let (mut from, mut to, mut highest) = (f64::INFINITY, f64::NEG_INFINITY, f64::NEG_INFINITY);
        for point in series.flatten() {
            from = from.min(point.at);
            to = to.max(point.at);
            highest = highest.max(point.value.unwrap_or(f64::NEG_INFINITY));
        }
        // Gaps alone are nothing to draw.
        if highest == f64::NEG_INFINITY {
            return Self::default();
        }
        if let Some((first, last)) = shared {
            (from, to) = (from.min(first), to.max(last));
        }
        match axis {
            Axis::Category => {
                from -= 0.5;
                to += 0.5;
            }
            // A single reading is centred.
            Axis::Time if from == to => {
                from -= 30.0 * SECOND;
                to += 30.0 * SECOND;
            }
            Axis::Sample if from == to => {
                from -= 1.0;
                to += 1.0;
            }
            Axis::Time | Axis::Sample => {}
        }
        let (y_ticks, top) = value_ticks(highest, whole);
        let (x_ticks, x_step) = match axis {
            Axis::Time => time_ticks(from, to, zone_ms),
            Axis::Sample => sample_ticks(from, to),
            Axis::Category => category_ticks((to - from) as usize),
        };
        Self { from, to, top, x_ticks, x_step, y_ticks }
    }

    /// Returns the horizontal position of `at`, from 0 at the left edge to 1.
    pub fn across(&self, at: f64) -> f64 {
        if self.to > self.from { (at - self.from) / (self.to - self.from) } else { 0.5 }
    }

    /// Returns the vertical position of `value`, from 0 at the upper edge to 1.
    pub fn down(&self, value: f64) -> f64 {
        if self.top > 0.0 { 1.0 - value / self.top } else { 1.0 }
    }

    /// Returns the axis value at the horizontal position `share`, from 0 to 1.
    pub fn at(&self, share: f64) -> f64 {
        self.from + share * (self.to - self.from)
    }

    /// Returns the distance up to which two readings count as simultaneous.
    pub fn tolerance(&self) -> f64 {
        (self.to - self.from) / 200.0
    }

    /// Returns the path of the horizontal grid lines.
    pub fn grid(&self) -> String {
        let mut path = String::new();
        for tick in &self.y_ticks {
            let _ = write!(path, "M0 {}H{}", rounded(self.down(*tick) * HEIGHT), WIDTH);
        }
        path
    }
}

/// Rounds to a tenth of a unit of the drawing: smaller differences are not visible.
fn rounded(value: f64) -> f64 {
    // Adding zero converts negative zero, which would be written with a sign.
    (value * 10.0).round() / 10.0 + 0.0
}

/// Returns the smallest of 1, 2 or 5 times a power of ten that is not below `least`.
fn nice_step(least: f64) -> f64 {
    if !least.is_finite() || least <= 0.0 {
        return 1.0;
    }
    let mut power = 1.0;
    while power > least {
        power /= 10.0;
    }
    while power * 10.0 <= least {
        power *= 10.0;
    }
    // Powers of ten below one are inexact in their last bit.
    [1.0, 2.0, 5.0, 10.0].iter().map(|digit| digit * power).find(|step| *step >= least * 0.999_999).unwrap_or(power)
}

/// Returns the ticks from zero to the first one that no reading exceeds. With `whole`, all ticks are integers.
fn value_ticks(highest: f64, whole: bool) -> (Vec<f64>, f64) {
    if highest < SMALLEST {
        return (vec![0.0, 1.0], 1.0);
    }
    let mut step = nice_step(highest / VALUE_INTERVALS);
    if whole {
        step = step.max(1.0);
    }
    let intervals = (highest / step - 1e-9).ceil().max(1.0);
    // Above the largest readings the next tick may be infinite, and every position on such an axis would be NaN.
    let tick = |index: f64| (index * step).min(f64::MAX);
    ((0..=intervals as usize).map(|index| tick(index as f64)).collect(), tick(intervals))
}

fn ticks_between(first: f64, to: f64, step: f64) -> Vec<f64> {
    let count = ((to - first) / step + 1e-9).floor();
    if count < 0.0 { Vec::new() } else { (0..=count as usize).map(|index| first + index as f64 * step).collect() }
}

fn time_ticks(from: f64, to: f64, zone_ms: f64) -> (Vec<f64>, f64) {
    let range = to - from;
    let fits = |step: &&f64| range / **step <= TIME_INTERVALS;
    let step =
        TIME_STEPS.iter().find(fits).copied().unwrap_or_else(|| nice_step(range / DAY / TIME_INTERVALS).ceil() * DAY);
    let first = ((from + zone_ms) / step).ceil() * step - zone_ms;
    (ticks_between(first, to, step), step)
}

fn sample_ticks(from: f64, to: f64) -> (Vec<f64>, f64) {
    let step = nice_step((to - from) / TIME_INTERVALS).max(1.0);
    let first = (from / step).ceil() * step;
    (ticks_between(first, to, step), step)
}

/// Labels every category if there are few, otherwise every third.
fn category_ticks(count: usize) -> (Vec<f64>, f64) {
    let step = if count > 8 { 3 } else { 1 };
    ((0..count).step_by(step).map(|index| index as f64).collect(), step as f64)
}

/// Returns the distance above which two consecutive `points` are not connected; `None` when there are too few to
/// tell.
pub fn usual_gap(points: &[Point]) -> Option<f64> {
    let mut distances: Vec<f64> = points.array_windows().map(|[earlier, later]| later.at - earlier.at).collect();
    if distances.len() < 2 {
        return None;
    }
    distances.sort_unstable_by(f64::total_cmp);
    Some(distances[distances.len() / 2] * GAP_FACTOR).filter(|gap| *gap > 0.0)
}

/// The length of the line that represents a single reading.
const LONE_READING: f64 = 8.0;

/// Returns the path of a line. Gaps stay open, and a reading between two gaps becomes a short line.
pub fn line(points: &[Point], scale: &Scale, gap: Option<f64>) -> String {
    let mut path = String::new();
    let mut run: Vec<(f64, f64)> = Vec::new();
    let mut last = f64::NEG_INFINITY;
    for point in points {
        let far = gap.is_some_and(|gap| point.at - last > gap);
        if far || point.value.is_none() {
            draw_run(&mut path, &mut run, scale);
        }
        if let Some(value) = point.value {
            run.push((point.at, value));
            last = point.at;
        }
    }
    draw_run(&mut path, &mut run, scale);
    path
}

fn draw_run(path: &mut String, run: &mut Vec<(f64, f64)>, scale: &Scale) {
    if let [(at, value)] = run[..] {
        // A point of the line's width would hardly be visible.
        let (x, y) = (rounded(scale.across(at) * WIDTH - LONE_READING / 2.0), rounded(scale.down(value) * HEIGHT));
        let _ = write!(path, "M{x} {y}h{LONE_READING}");
        return run.clear();
    }
    for (index, (at, value)) in thinned(run, scale).into_iter().enumerate() {
        let (x, y) = (rounded(scale.across(at) * WIDTH), rounded(scale.down(value) * HEIGHT));
        let _ = write!(path, "{}{x} {y}", if index == 0 { 'M' } else { 'L' });
    }
    run.clear();
}

/// Returns the minimum and the maximum of each column in their original order, or all readings if there are few.
fn thinned(run: &[(f64, f64)], scale: &Scale) -> Vec<(f64, f64)> {
    if run.len() <= 2 * COLUMNS {
        return run.to_vec();
    }
    let column = |at: f64| (scale.across(at) * COLUMNS as f64) as usize;
    let mut kept = Vec::with_capacity(2 * COLUMNS);
    for part in run.chunk_by(|a, b| column(a.0) == column(b.0)) {
        let by_value = |a: &&(f64, f64), b: &&(f64, f64)| a.1.total_cmp(&b.1);
        let (Some(low), Some(high)) = (part.iter().min_by(by_value), part.iter().max_by(by_value)) else { continue };
        kept.extend(if low.0 <= high.0 { [*low, *high] } else { [*high, *low] });
    }
    kept
}

/// Returns the path of the bars, one per category.
pub fn bars(points: &[Point], scale: &Scale) -> String {
    let share = if scale.to - scale.from > FEW_BARS { BAR_SHARE } else { WIDE_BAR_SHARE };
    let mut path = String::new();
    for point in points {
        let Some(value) = point.value.filter(|value| *value > 0.0) else { continue };
        let left = rounded(scale.across(point.at - share / 2.0) * WIDTH);
        let right = rounded(scale.across(point.at + share / 2.0) * WIDTH);
        let (floor, top) = (HEIGHT, rounded(scale.down(value) * HEIGHT));
        let _ = write!(path, "M{left} {floor}V{top}H{right}V{floor}Z");
    }
    path
}

/// Returns every position at which one of `series` has a reading, from left to right.
pub fn positions<'a>(series: impl Iterator<Item = &'a [Point]>) -> Vec<f64> {
    let mut all: Vec<f64> = series.flatten().filter(|point| point.value.is_some()).map(|point| point.at).collect();
    all.sort_unstable_by(f64::total_cmp);
    all.dedup();
    all
}

/// Returns the index of the position nearest to `at`; `None` when there are no positions.
pub fn nearest(positions: &[f64], at: f64) -> Option<usize> {
    let after = positions.partition_point(|place| *place < at);
    let candidates = [after.checked_sub(1), Some(after).filter(|index| *index < positions.len())];
    candidates.into_iter().flatten().min_by(|a, b| (positions[*a] - at).abs().total_cmp(&(positions[*b] - at).abs()))
}

/// Returns the value of the reading nearest to `at` within `tolerance`.
pub fn reading(points: &[Point], at: f64, tolerance: f64) -> Option<f64> {
    let with_value = |point: &&Point| point.value.is_some() && (point.at - at).abs() <= tolerance;
    let distance = |point: &&Point| (point.at - at).abs();
    points.iter().filter(with_value).min_by(|a, b| distance(a).total_cmp(&distance(b)))?.value
}

/// Returns the selected index after a key press. `None` for a key without a meaning here, or when there is nothing to
/// select.
pub fn moved(selected: Option<usize>, count: usize, key: &str) -> Option<usize> {
    let last = count.checked_sub(1)?;
    let from = selected.unwrap_or(last).min(last);
    match key {
        "ArrowLeft" | "ArrowDown" => Some(from.saturating_sub(1)),
        "ArrowRight" | "ArrowUp" => Some((from + 1).min(last)),
        "PageDown" => Some(from.saturating_sub(10)),
        "PageUp" => Some((from + 10).min(last)),
        "Home" => Some(0),
        "End" => Some(last),
        _ => None,
    }
}

/// Summary statistics of a series.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Summary {
    pub count: usize,
    pub last: f64,
    pub lowest: f64,
    pub highest: f64,
    pub mean: f64,
}

impl Summary {
    /// Returns `None` when there are no values.
    pub fn of(values: impl Iterator<Item = f64>) -> Option<Self> {
        /// A power of two, with which the sum of the largest numbers stays finite and no digit is lost.
        const SCALE: f64 = 1.0 / (1_u64 << 40) as f64;
        let mut summary: Option<(Self, f64)> = None;
        for value in values {
            let (known, sum) = summary
                .get_or_insert((Self { count: 0, last: value, lowest: value, highest: value, mean: value }, 0.0));
            known.count += 1;
            known.last = value;
            known.lowest = known.lowest.min(value);
            known.highest = known.highest.max(value);
            *sum += value * SCALE;
        }
        summary.map(|(known, sum)| Self { mean: sum / known.count as f64 / SCALE, ..known })
    }
}

/// Returns the value that the fraction `share` of `values` does not exceed; `None` when there are none.
pub fn percentile(values: &[f64], share: f64) -> Option<f64> {
    let mut sorted = values.to_vec();
    sorted.sort_unstable_by(f64::total_cmp);
    let rank = (share * sorted.len() as f64).ceil() as usize;
    sorted.get(rank.max(1) - 1).copied()
}

/// Numbers readings without times from 1.
pub fn numbered(values: &[f64]) -> Vec<Point> {
    values.iter().enumerate().map(|(index, value)| Point::new(index as f64 + 1.0, *value)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: the drawing contained NaN.
    #[test]
    fn the_largest_numbers_are_drawn_beside_zero() {
        let series = points(&[(1.0, 0.0), (2.0, f64::MAX), (3.0, 1.8e307), (4.0, f64::MAX)]);
        let scale = Scale::of([series.as_slice()].into_iter(), Axis::Sample, false, 0.0, None);
        assert_eq!((scale.down(f64::MAX), scale.down(0.0)), (0.0, 1.0));
        let drawn = [line(&series, &scale, None), bars(&series, &scale), scale.grid()].concat();
        assert!(!drawn.contains("NaN") && !drawn.contains("inf"), "{drawn}");
        let mean = Summary::of(series.iter().filter_map(|point| point.value)).map(|summary| summary.mean);
        assert!(mean.is_some_and(f64::is_finite), "{mean:?}");
    }

    #[test]
    fn of_a_hundred_readings_five_exceed_the_95th_percentile() {
        let values: Vec<f64> = (1..=100).rev().map(f64::from).collect();
        assert_eq!([0.5, 0.95, 0.99, 1.0].map(|share| percentile(&values, share)), [50.0, 95.0, 99.0, 100.0].map(Some));
        assert_eq!((percentile(&[7.0], 0.95), percentile(&[], 0.95)), (Some(7.0), None));
    }

    #[test]
    fn charts_that_share_a_range_have_the_same_time_at_the_same_place() {
        let shared = Some((0.0, 100.0 * SECOND));
        let scale = |points: &[Point]| Scale::of([points].into_iter(), Axis::Time, false, 0.0, shared);
        let (early, late) = (points(&[(0.0, 1.0), (40.0 * SECOND, 2.0)]), points(&[(50.0 * SECOND, 5.0)]));
        assert_eq!((scale(&early).across(50.0 * SECOND), scale(&late).across(50.0 * SECOND)), (0.5, 0.5));
        assert_eq!(scale(&[]), Scale::default(), "a chart without readings stays empty");
    }

    fn points(values: &[(f64, f64)]) -> Vec<Point> {
        values.iter().map(|(at, value)| Point::new(*at, *value)).collect()
    }

    fn scale(points: &[Point], axis: Axis) -> Scale {
        Scale::of([points].into_iter(), axis, false, 0.0, None)
    }

    #[test]
    fn value_ticks_are_round_begin_at_zero_and_reach_over_every_reading() {
        assert_eq!(value_ticks(9.3, false), (vec![0.0, 5.0, 10.0], 10.0));
        assert_eq!(value_ticks(100.0, false), (vec![0.0, 50.0, 100.0], 100.0));
        assert_eq!(value_ticks(0.07, false).1, 0.08);
        assert_eq!(value_ticks(1_234.0, false).0, [0.0, 500.0, 1_000.0, 1_500.0]);
        for highest in [0.001, 0.3, 1.0, 7.0, 42.0, 99.9, 1e9] {
            let (ticks, top) = value_ticks(highest, false);
            assert!(top >= highest * 0.999 && (2..=6).contains(&ticks.len()), "{highest}: {ticks:?}");
        }
    }

    #[test]
    fn counts_have_no_ticks_between_whole_numbers() {
        assert_eq!(value_ticks(2.0, true).0, [0.0, 1.0, 2.0]);
        assert_eq!(value_ticks(0.0, true).0, [0.0, 1.0]);
    }

    #[test]
    fn values_and_times_at_the_ends_of_what_a_number_holds_have_few_ticks() {
        for highest in [2e-323, f64::MIN_POSITIVE, 1e-13] {
            assert_eq!(value_ticks(highest, false), (vec![0.0, 1.0], 1.0), "{highest} counts as zero");
        }
        for highest in [1e-11, 1e25, 1.7e308, f64::MAX] {
            assert!(value_ticks(highest, false).0.len() < 9 && value_ticks(highest, true).0.len() < 9, "{highest}");
            assert!(sample_ticks(0.0, highest).0.len() < 9, "{highest}");
        }
        let last = 8.64e15;
        assert!(time_ticks(-last, last, 0.0).0.len() < 9 && time_ticks(last, last + 1.0, 0.0).0.len() < 9);
        let points = [Point::new(0.0, 2e-323), Point::new(1.0, 5e-324)];
        let scale = Scale::of([&points[..]].into_iter(), Axis::Time, false, 0.0, None);
        assert_eq!(scale.down(2e-323), 1.0);
    }

    #[test]
    fn times_are_labelled_on_whole_local_minutes_and_hours() {
        let (ticks, step) = time_ticks(10.0 * HOUR + 2.0 * MINUTE, 11.0 * HOUR, 0.0);
        assert_eq!((ticks.first(), step), (Some(&(10.0 * HOUR + 10.0 * MINUTE)), 10.0 * MINUTE));
        let (ticks, step) = time_ticks(0.0, 60.0 * HOUR, 5.5 * HOUR);
        assert_eq!(step, 12.0 * HOUR);
        assert!(ticks.iter().all(|tick| (tick + 5.5 * HOUR) % step == 0.0), "{ticks:?}");
        assert!(time_ticks(0.0, 4_000.0 * DAY, 0.0).0.len() < 9);
    }

    #[test]
    fn readings_are_numbered_from_one_and_labelled_by_round_numbers() {
        assert_eq!(sample_ticks(1.0, 60.0).0, [10.0, 20.0, 30.0, 40.0, 50.0, 60.0]);
        assert_eq!(sample_ticks(1.0, 3.0).0, [1.0, 2.0, 3.0]);
        assert_eq!(numbered(&[4.0]), points(&[(1.0, 4.0)]));
    }

    #[test]
    fn a_line_is_open_where_readings_lack_and_a_lone_reading_is_a_dash() {
        let line_of = |points: &[Point]| line(points, &scale(points, Axis::Sample), usual_gap(points));
        let whole = line_of(&points(&[(0.0, 0.0), (1.0, 1.0), (2.0, 2.0)]));
        assert_eq!(whole, "M0 240L500 120L1000 0");
        let torn = line_of(&points(&[(0.0, 0.0), (1.0, 1.0), (2.0, 2.0), (10.0, 2.0)]));
        assert_eq!(torn.matches('M').count(), 2);
        assert!(torn.ends_with("M996 0h8"), "{torn}");
        let mut marked = points(&[(0.0, 1.0), (1.0, 1.0), (2.0, 1.0)]);
        marked[1].value = None;
        assert_eq!(line_of(&marked).matches('M').count(), 2);
    }

    #[test]
    fn an_hour_of_seconds_keeps_its_peaks_in_a_short_outline() {
        let many: Vec<Point> = (0..3_600)
            .map(|second| Point::new(f64::from(second) * SECOND, if second == 1_800 { 9.0 } else { 1.0 }))
            .collect();
        let path = line(&many, &scale(&many, Axis::Time), usual_gap(&many));
        assert_eq!(path.matches('M').count(), 1, "downsampling creates no gaps");
        assert!(path.matches('L').count() < 2 * COLUMNS + 2);
        assert!(path.contains(&format!(" {}", rounded((1.0 - 9.0 / 10.0) * HEIGHT))), "the peak is preserved");
    }

    #[test]
    fn every_category_has_a_bar_of_its_height_and_zero_has_none() {
        let hours = points(&[(0.0, 4.0), (1.0, 0.0), (2.0, 2.0)]);
        let path = bars(&hours, &scale(&hours, Axis::Category));
        assert_eq!(path.matches('M').count(), 2);
        assert!(path.contains("V0H") && path.contains("V120H"), "{path}");
    }

    #[test]
    fn the_nearest_reading_is_found_on_both_sides_and_at_the_ends() {
        let places = [0.0, 10.0, 20.0];
        let found: Vec<_> = [-5.0, 4.0, 6.0, 99.0].iter().map(|at| nearest(&places, *at)).collect();
        assert_eq!(found, [Some(0), Some(0), Some(1), Some(2)]);
        assert_eq!(nearest(&[], 1.0), None);
        assert_eq!(reading(&points(&[(0.0, 1.0), (9.0, 2.0)]), 10.0, 2.0), Some(2.0));
        assert_eq!(reading(&points(&[(0.0, 1.0)]), 10.0, 2.0), None);
    }

    #[test]
    fn keys_step_through_the_readings_and_stop_at_the_ends() {
        assert_eq!(moved(None, 3, "ArrowLeft"), Some(1));
        assert_eq!(moved(Some(0), 3, "ArrowLeft"), Some(0));
        assert_eq!(moved(Some(0), 30, "PageUp"), Some(10));
        assert_eq!(moved(Some(0), 3, "Tab"), None);
        assert_eq!(moved(None, 0, "End"), None);
    }

    #[test]
    fn nothing_to_show_makes_no_scale_and_a_single_reading_stands_in_the_middle() {
        assert_eq!(scale(&[], Axis::Time), Scale::default());
        assert_eq!(scale(&[Point { at: 1.0, value: None }], Axis::Category), Scale::default());
        let one = points(&[(5_000.0, 3.0)]);
        assert_eq!(scale(&one, Axis::Time).across(5_000.0), 0.5);
    }

    #[test]
    fn a_summary_tells_last_least_most_and_mean() {
        let summary = Summary::of([4.0, 1.0, 7.0].into_iter());
        assert_eq!(summary, Some(Summary { count: 3, last: 7.0, lowest: 1.0, highest: 7.0, mean: 4.0 }));
        assert_eq!(Summary::of([].into_iter()), None);
    }

    #[test]
    fn every_key_moves_in_its_own_direction() {
        let keys = ["ArrowDown", "ArrowRight", "ArrowUp", "PageDown", "Home", "End"];
        assert_eq!(keys.map(|key| moved(Some(15), 30, key)), [14, 16, 16, 5, 0, 29].map(Some));
        assert_eq!(["ArrowRight", "PageUp"].map(|key| moved(Some(2), 3, key)), [Some(2); 2]);
    }

    #[test]
    fn the_positions_of_several_series_are_in_order_without_gaps_and_each_once() {
        let (one, other) = (points(&[(2.0, 1.0), (3.0, 1.0)]), points(&[(1.0, 1.0), (2.0, 1.0)]));
        let gap = [Point { at: 4.0, value: None }];
        assert_eq!(positions([&one[..], &other[..], &gap[..]].into_iter()), [1.0, 2.0, 3.0]);
    }

    #[test]
    fn a_place_in_the_drawing_leads_back_to_its_position_and_the_grid_follows_the_ticks() {
        let scale = scale(&points(&[(10.0, 1.0), (50.0, 10.0)]), Axis::Sample);
        assert_eq!((scale.at(0.25), scale.across(20.0)), (20.0, 0.25));
        assert_eq!(scale.grid(), "M0 240H1000M0 120H1000M0 0H1000");
    }

    #[test]
    fn a_bar_stands_in_the_middle_of_its_slot_and_many_bars_have_fewer_labels() {
        let two = points(&[(0.0, 4.0), (1.0, 2.0)]);
        assert_eq!(bars(&two, &scale(&two, Axis::Category)), "M150 240V0H350V240ZM650 240V120H850V240Z");
        assert_eq!((category_ticks(8).0.len(), category_ticks(9).0), (8, vec![0.0, 3.0, 6.0]));
    }

    #[test]
    fn one_missing_reading_is_bridged_and_two_are_a_gap() {
        let parts = |last: f64| {
            let all = points(&[(0.0, 1.0), (1.0, 1.0), (2.0, 1.0), (last, 1.0)]);
            line(&all, &scale(&all, Axis::Sample), usual_gap(&all)).matches('M').count()
        };
        assert_eq!([4.0, 5.0].map(parts), [1, 2]);
    }
}
