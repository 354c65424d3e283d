//! Latency statistics: log-linear histograms with eight buckets per octave (error ≤ 12.5 %).

use std::time::Duration;

use super::policy::{STATS_WINDOW, WINDOW_SAMPLES};
use super::time::{Timestamp, micros_of};

/// Sub-buckets per octave, as a power of two.
const SUB_BITS: u32 = 3;
/// Durations up to 2^33 µs (more than two hours) have buckets of their own; longer ones fall into the last.
const BUCKETS: usize = (33 - SUB_BITS as usize) * (1 << SUB_BITS) + (1 << SUB_BITS);

/// A histogram of durations. Its size does not depend on the number of samples, and it allocates on the first one.
#[derive(Clone, Debug, Default)]
pub struct Histogram {
    counts: Option<Box<[u32; BUCKETS]>>,
    total: u32,
}

impl Histogram {
    pub fn record(&mut self, duration: Duration) {
        let bucket = bucket_of(micros_of(duration));
        let counts = self.counts.get_or_insert_with(|| Box::new([0; BUCKETS]));
        counts[bucket] = counts[bucket].saturating_add(1);
        self.total = self.total.saturating_add(1);
    }

    /// Returns the number of recorded durations.
    pub fn samples(&self) -> u32 {
        self.total
    }

    /// Returns the duration that `percent` % of the recorded ones do not exceed; `None` while nothing was recorded.
    pub fn percentile(&self, percent: u32) -> Option<Duration> {
        percentile(&[self], percent)
    }

    /// Clears the histogram but keeps its allocation.
    fn clear(&mut self) {
        if let Some(counts) = &mut self.counts {
            counts.fill(0);
        }
        self.total = 0;
    }
}

/// Returns the percentile over several histograms together.
fn percentile(histograms: &[&Histogram], percent: u32) -> Option<Duration> {
    let total: u64 = histograms.iter().map(|histogram| u64::from(histogram.total)).sum();
    if total == 0 {
        return None;
    }

    // Rounded up: the 95th percentile of three samples is the third.
    let rank = (total * u64::from(percent.min(100))).div_ceil(100).max(1);

    let mut seen = 0_u64;
    for bucket in 0..BUCKETS {
        let counts = histograms.iter().filter_map(|histogram| histogram.counts.as_ref());
        seen += counts.map(|counts| u64::from(counts[bucket])).sum::<u64>();
        if seen >= rank {
            return Some(Duration::from_micros(upper_bound(bucket)));
        }
    }

    None
}

/// The latency of one kind of request at one node, since the page was loaded and over the last 30 to 60 s.
#[derive(Clone, Debug, Default)]
pub struct Latency {
    lifetime: Histogram,
    /// The window being filled, and the previous one.
    windows: [Histogram; 2],
    window_began: Timestamp,
    p95: Option<Duration>,
}

impl Latency {
    pub fn record(&mut self, took: Duration, now: Timestamp) {
        let is_new_window = self.rotate_windows(now);
        self.lifetime.record(took);
        self.windows[0].record(took);

        let samples = self.lifetime.samples();
        if is_new_window || samples <= WINDOW_SAMPLES || samples.is_multiple_of(8) {
            self.p95 = self.routing_histogram().percentile(95);
        }
    }

    /// Returns the histogram of all answers since the page was loaded.
    pub fn lifetime(&self) -> &Histogram {
        &self.lifetime
    }

    /// Returns the percentile of the last 30 to 60 s in which this node received requests.
    pub fn lately(&self, percent: u32) -> Option<Duration> {
        percentile(&[&self.windows[0], &self.windows[1]], percent)
    }

    /// Returns the 95th percentile that controls hedging and suspicion; `None` until `samples` answers were measured.
    pub fn p95(&self, samples: u32) -> Option<Duration> {
        self.p95.filter(|_| self.lifetime.samples() >= samples)
    }

    /// Returns the histogram that p95 is computed from: the previous window if it has enough samples, else the
    /// present one, else all answers.
    fn routing_histogram(&self) -> &Histogram {
        let [current, previous] = &self.windows;

        if previous.samples() >= WINDOW_SAMPLES {
            previous
        } else if current.samples() >= WINDOW_SAMPLES {
            current
        } else {
            &self.lifetime
        }
    }

    /// Begins a new window when the present one is over, and returns whether it did.
    fn rotate_windows(&mut self, now: Timestamp) -> bool {
        let age = now.since(self.window_began);
        if age < STATS_WINDOW {
            return false;
        }

        self.window_began = now;
        self.windows.swap(0, 1);
        self.windows[0].clear();
        if age >= STATS_WINDOW.saturating_mul(2) {
            self.windows[1].clear();
        }

        true
    }
}

/// The success rate of requests and health checks over the last 30 to 60 s.
#[derive(Clone, Copy, Debug, Default)]
pub struct Rate {
    /// The window being filled and the previous one, as pairs of successes and failures.
    windows: [(u32, u32); 2],
    window_began: Timestamp,
}

impl Rate {
    pub fn record(&mut self, success: bool, now: Timestamp) {
        let age = now.since(self.window_began);
        if age >= STATS_WINDOW {
            let before = if age >= STATS_WINDOW.saturating_mul(2) { (0, 0) } else { self.windows[0] };
            self.windows = [(0, 0), before];
            self.window_began = now;
        }

        let (successes, failures) = &mut self.windows[0];
        let count = if success { successes } else { failures };
        *count = count.saturating_add(1);
    }

    /// Returns the percentage that succeeded, rounded down so that 100 means all; `None` while nothing ended.
    pub fn percent(&self) -> Option<u32> {
        let successes: u64 = self.windows.iter().map(|(successes, _)| u64::from(*successes)).sum();
        let failures: u64 = self.windows.iter().map(|(_, failures)| u64::from(*failures)).sum();

        let all = successes + failures;
        let percent = (successes * 100).checked_div(all)?;
        u32::try_from(percent).ok()
    }
}

fn bucket_of(micros: u64) -> usize {
    let per_octave = 1_u64 << SUB_BITS;
    if micros < per_octave {
        return micros as usize;
    }

    let octave = 63 - micros.leading_zeros() - SUB_BITS;
    let sub = (micros >> octave) - per_octave;
    let bucket = (u64::from(octave) + 1) * per_octave + sub;
    (bucket as usize).min(BUCKETS - 1)
}

/// Returns the largest number of microseconds that falls into `bucket`.
fn upper_bound(bucket: usize) -> u64 {
    let per_octave = 1_u64 << SUB_BITS;
    let bucket = bucket as u64;
    if bucket < per_octave {
        return bucket;
    }

    let octave = bucket / per_octave - 1;
    let sub = bucket % per_octave;
    ((per_octave + sub + 1) << octave) - 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentile_is_off_by_at_most_an_eighth() {
        for micros in [1_u64, 7, 8, 9, 100, 999, 20_000, 1_234_567, 60_000_000] {
            let mut histogram = Histogram::default();
            histogram.record(Duration::from_micros(micros));
            let read = histogram.percentile(50).map(micros_of).unwrap_or_default();
            assert!(read >= micros && read <= micros + micros / 8 + 1, "{micros} µs read as {read} µs");
        }
    }

    #[test]
    fn the_median_and_the_tail_are_told_apart() {
        let mut histogram = Histogram::default();
        for _ in 0..94 {
            histogram.record(Duration::from_millis(20));
        }
        for _ in 0..6 {
            histogram.record(Duration::from_millis(900));
        }

        let p50 = histogram.percentile(50).unwrap_or_default();
        let p95 = histogram.percentile(95).unwrap_or_default();
        assert!(p50 < Duration::from_millis(23), "{p50:?}");
        assert!(p95 > Duration::from_millis(899), "{p95:?}");
    }

    #[test]
    fn the_histogram_has_a_bucket_for_the_longest_duration() {
        let mut histogram = Histogram::default();
        histogram.record(Duration::MAX);
        assert!(histogram.percentile(99) > Some(Duration::from_secs(3_600)));
    }

    #[test]
    fn routing_uses_recent_latency_and_display_uses_all() {
        let mut latency = Latency::default();
        record_every_100_ms(&mut latency, 100, Duration::from_millis(20), 0);
        assert!(latency.p95(16) < Some(Duration::from_millis(24)));

        record_every_100_ms(&mut latency, 200, Duration::from_millis(200), 40_000);
        record_every_100_ms(&mut latency, 100, Duration::from_millis(200), 70_000);
        assert!(latency.p95(16) > Some(Duration::from_millis(199)), "{:?}", latency.p95(16));
        assert!(latency.lately(50) > Some(Duration::from_millis(199)));
        assert_eq!(latency.lifetime().samples(), 400);
    }

    fn record_every_100_ms(latency: &mut Latency, count: u64, took: Duration, from_ms: u64) {
        for n in 0..count {
            latency.record(took, Timestamp::from_millis(from_ms + n * 100));
        }
    }
}
