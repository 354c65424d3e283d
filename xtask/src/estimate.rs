//! Estimates how long builds will still take, from what cargo has printed.

use std::time::Duration;

/// Until this fraction of the work is done, the estimate assumes cores as slow as those of a [`Cost`].
const KNOWN_FROM: f64 = 0.1;
/// Nothing shows how far a single crate is, so this share of the last one is always left.
const ALWAYS_LEFT: f64 = 0.1;
/// Crates wait for each other, so further cores are mostly idle.
const BUSY_CORES: usize = 4;

/// What a build from scratch takes, in seconds of one slow core.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// The number of libraries, which are compiled on all cores, and their time.
    pub crates: u32,
    pub seconds: u32,
    /// The package that is compiled last, on one core, and its time.
    pub last: &'static str,
    pub last_seconds: u32,
}

/// How far a build is. Times count from the start of all builds.
#[derive(Clone, Copy, Debug)]
pub enum Stage {
    Waiting,
    Libraries { begun: u32 },
    Last { since: Duration },
    Done,
}

#[derive(Clone, Copy, Debug)]
pub struct Progress {
    pub cost: Cost,
    pub stage: Stage,
}

impl Progress {
    pub fn read(&mut self, line: &str, now: Duration) {
        let mut words = line.split_whitespace();
        if words.next() == Some("Compiling")
            && let Stage::Libraries { begun } = self.stage
        {
            // A build script makes cargo name its package long before the end.
            let is_last = begun >= self.cost.crates
                || (words.next() == Some(self.cost.last) && begun * 10 >= self.cost.crates * 9);
            self.stage = if is_last { Stage::Last { since: now } } else { Stage::Libraries { begun: begun + 1 } };
        }
    }

    fn total(&self) -> f64 {
        f64::from(self.cost.seconds + self.cost.last_seconds)
    }

    fn libraries_left(&self) -> f64 {
        let share = match self.stage {
            Stage::Waiting => 1.0,
            Stage::Libraries { begun } => 1.0 - f64::from(begun) / f64::from(self.cost.crates),
            Stage::Last { .. } | Stage::Done => 0.0,
        };
        f64::from(self.cost.seconds) * share
    }

    /// Returns seconds of a machine with this `slowness`.
    fn last_left(&self, now: Duration, slowness: f64) -> f64 {
        let whole = f64::from(self.cost.last_seconds) * slowness;
        match self.stage {
            Stage::Waiting | Stage::Libraries { .. } => whole,
            Stage::Last { since } => (whole - now.saturating_sub(since).as_secs_f64()).max(whole * ALWAYS_LEFT),
            Stage::Done => 0.0,
        }
    }

    fn is_overdue(&self, now: Duration, slowness: f64) -> bool {
        let Stage::Last { since } = self.stage else { return false };
        now.saturating_sub(since).as_secs_f64() > f64::from(self.cost.last_seconds) * slowness + 30.0
    }
}

/// All that the user waits for.
pub struct Estimate {
    /// The lanes share the cores, and the builds of each run one after another.
    pub lanes: Vec<Vec<Progress>>,
    /// The seconds of one slow core for what follows the builds.
    afterwards: u32,
    busy_cores: f64,
    /// The time that a core of this machine needs for one second of a [`Cost`].
    slowness: f64,
}

impl Estimate {
    pub fn new(lanes: Vec<Vec<Progress>>, afterwards: u32, cores: usize) -> Self {
        Self { lanes, afterwards, busy_cores: cores.min(BUSY_CORES) as f64, slowness: 1.0 }
    }

    /// Returns the remaining time in words.
    pub fn in_words(&self, now: Duration) -> String {
        let is_overdue = self.builds().any(|build| build.is_overdue(now, self.slowness));
        match self.seconds_left(now) as u64 {
            0..90 if is_overdue => "taking longer than usual".to_owned(),
            0..45 => "less than a minute left".to_owned(),
            seconds => format!("about {} min left", (seconds + 30) / 60),
        }
    }

    pub fn builds(&self) -> impl Iterator<Item = &Progress> {
        self.lanes.iter().flatten()
    }

    pub fn percent(&self, build: &Progress, now: Duration) -> u32 {
        (100.0 * (1.0 - self.cost_left(build, now) / build.total())) as u32
    }

    fn cost_left(&self, build: &Progress, now: Duration) -> f64 {
        build.libraries_left() + build.last_left(now, self.slowness) / self.slowness
    }

    /// Measures this machine while libraries keep its cores busy. The progress of a last crate cannot be seen.
    pub fn measure(&mut self, now: Duration) {
        let total: f64 = self.builds().map(Progress::total).sum();
        let left: f64 = self.builds().map(|build| self.cost_left(build, now)).sum();
        let is_busy = self.builds().any(|build| matches!(build.stage, Stage::Libraries { .. }));
        if is_busy && total - left > total * KNOWN_FROM {
            self.slowness = now.as_secs_f64() * self.busy_cores / (total - left);
        }
    }

    fn seconds_left(&self, now: Duration) -> f64 {
        let pace = self.slowness / self.busy_cores;
        let together: f64 = self.builds().map(|build| self.cost_left(build, now) * pace).sum();

        // More cores do not shorten a last crate.
        let alone = |build: &Progress| build.libraries_left() * pace + build.last_left(now, self.slowness);
        let builds = self.lanes.iter().map(|lane| lane.iter().map(alone).sum()).fold(together, f64::max);
        builds + f64::from(self.afterwards) * self.slowness
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const COST: Cost = Cost { crates: 100, seconds: 600, last: "app", last_seconds: 120 };

    fn estimate(stages: &[Stage], afterwards: u32) -> Estimate {
        Estimate::new(stages.iter().map(|stage| vec![Progress { cost: COST, stage: *stage }]).collect(), afterwards, 2)
    }

    fn said(stages: &[Stage], seconds: u64) -> String {
        let mut estimate = estimate(stages, 0);
        estimate.measure(Duration::from_secs(seconds));
        estimate.in_words(Duration::from_secs(seconds))
    }

    #[test]
    fn the_last_crate_and_what_follows_it_take_longer_on_a_slower_machine() {
        let mut estimate = estimate(&[Stage::Libraries { begun: 100 }], 30);
        let now = Duration::from_secs(600);
        estimate.measure(now);
        estimate.lanes[0][0].stage = Stage::Last { since: now };
        assert_eq!(estimate.in_words(now), "about 5 min left");
    }

    #[test]
    fn builds_share_the_cores_at_the_pace_of_this_machine() {
        assert_eq!(said(&[Stage::Waiting; 2], 0), "about 12 min left");
        assert_eq!(said(&[Stage::Libraries { begun: 60 }; 2], 1_200), "about 20 min left");
    }

    /// Regression test: "a few seconds left" was displayed for over a minute.
    #[test]
    fn the_last_crate_counts_with_its_own_time_and_no_time_is_promised_once_that_is_over() {
        let last = [Stage::Last { since: Duration::from_secs(30) }];
        assert_eq!(said(&last, 30), "about 2 min left");
        assert_eq!(said(&last, 140), "less than a minute left");
        assert_eq!(said(&last, 200), "taking longer than usual");
    }

    #[test]
    fn the_last_crate_is_recognised_although_there_were_fewer_or_more_libraries_than_expected() {
        for (begun, name, is_last) in [(95, "app", true), (100, "other", true), (95, "other", false), (9, "app", false)]
        {
            let mut build = Progress { cost: COST, stage: Stage::Libraries { begun } };
            build.read(&format!("   Compiling {name} v1.0.0"), Duration::ZERO);
            assert_eq!(matches!(build.stage, Stage::Last { .. }), is_last, "{begun} {name}");
        }
    }
}
