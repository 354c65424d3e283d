//! The live readings of the last hour, one per time step.

use super::geometry::Point;

/// The length of the retained period in milliseconds.
pub const WINDOW_MS: f64 = 3_600_000.0;

/// A sliding window of live readings. Readings within the same step are combined into their mean.
#[derive(Clone, Debug, PartialEq)]
pub struct SlidingWindow {
    points: Vec<Point>,
    step_ms: f64,
    /// The number of readings in the mean of the last point.
    in_last: u32,
}

impl SlidingWindow {
    pub const fn new(step_ms: f64) -> Self {
        Self { points: Vec::new(), step_ms, in_last: 0 }
    }

    pub fn points(&self) -> &[Point] {
        &self.points
    }

    /// Adds a reading taken at `at`, in milliseconds since 1970. A reading older than the last one is ignored.
    pub fn push(&mut self, at: f64, value: f64) {
        let at = (at / self.step_ms).floor() * self.step_ms;
        match self.points.last_mut() {
            Some(Point { at: last, value: Some(mean) }) if *last == at => {
                self.in_last += 1;
                *mean += (value - *mean) / f64::from(self.in_last);
            }
            Some(last) if last.at > at => {}
            _ => {
                self.points.push(Point::new(at, value));
                self.in_last = 1;
                self.forget_before(at - WINDOW_MS);
            }
        }
    }

    /// Begins a gap after the last reading, which lasts until the next one. The browser's clock plays no part, because it
    /// may be ahead of those of the nodes.
    pub fn break_off(&mut self) {
        if let Some(Point { at, value: Some(_) }) = self.points.last().copied() {
            self.points.push(Point { at, value: None });
        }
    }

    fn forget_before(&mut self, at: f64) {
        let kept = self.points.partition_point(|point| point.at < at);
        self.points.drain(..kept);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn readings_of_the_same_second_are_their_mean() {
        let mut sliding_window = SlidingWindow::new(1_000.0);
        for (at, value) in [(1_100.0, 2.0), (1_900.0, 4.0), (1_950.0, 6.0), (2_000.0, 1.0)] {
            sliding_window.push(at, value);
        }
        assert_eq!(sliding_window.points(), [Point::new(1_000.0, 4.0), Point::new(2_000.0, 1.0)]);
    }

    #[test]
    fn an_hour_is_kept() {
        let mut sliding_window = SlidingWindow::new(1_000.0);
        for second in 0..4_000 {
            sliding_window.push(f64::from(second) * 1_000.0, 1.0);
        }
        assert_eq!(sliding_window.points().len(), 3_601);
        assert_eq!(sliding_window.points().first().map(|point| point.at), Some(399_000.0));
    }

    #[test]
    fn a_break_is_a_gap_and_a_late_reading_changes_nothing() {
        let mut sliding_window = SlidingWindow::new(1_000.0);
        sliding_window.push(5_000.0, 1.0);
        sliding_window.break_off();
        sliding_window.break_off();
        sliding_window.push(4_000.0, 9.0);
        sliding_window.push(9_000.0, 2.0);
        assert_eq!(
            sliding_window.points(),
            [Point::new(5_000.0, 1.0), Point { at: 5_000.0, value: None }, Point::new(9_000.0, 2.0)]
        );
    }

    #[test]
    fn the_mean_of_a_second_knows_nothing_of_the_second_before() {
        let mut sliding_window = SlidingWindow::new(1_000.0);
        for (at, value) in [(1_100.0, 9.0), (1_200.0, 9.0), (2_100.0, 2.0), (2_200.0, 4.0)] {
            sliding_window.push(at, value);
        }
        assert_eq!(sliding_window.points().last(), Some(&Point::new(2_000.0, 3.0)));
    }
}
