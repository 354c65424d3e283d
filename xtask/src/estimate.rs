//! Estimates how long builds will still take, from what cargo has printed.

use std::time::Duration;

/// Until this fraction of the work is done, the estimate assumes two cores; from then on, it uses the pace so far.
const KNOWN_FROM: f64 = 0.1;
/// Nothing shows how far a single crate is, so this share of the last one is always left.
const ALWAYS_LEFT: f64 = 0.1;

/// What a build from scratch takes, in seconds of one core.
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

    pub fn percent(&self, now: Duration) -> u32 {
        (100.0 * (1.0 - (self.libraries_left() + self.last_left(now)) / self.total())) as u32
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

    fn last_left(&self, now: Duration) -> f64 {
        let whole = f64::from(self.cost.last_seconds);
        match self.stage {
            Stage::Waiting | Stage::Libraries { .. } => whole,
            Stage::Last { since } => (whole - now.saturating_sub(since).as_secs_f64()).max(whole * ALWAYS_LEFT),
            Stage::Done => 0.0,
        }
    }

    fn is_overdue(&self, now: Duration) -> bool {
        matches!(self.stage, Stage::Last { since } if now > since + Duration::from_secs(u64::from(self.cost.last_seconds) + 30))
    }
}

/// Returns the remaining time in words. The `lanes` share the cores, and the builds of each run one after another.
pub fn in_words(lanes: &[Vec<Progress>], now: Duration) -> String {
    match seconds_left(lanes, now) as u64 {
        0..45 if lanes.iter().flatten().any(|build| build.is_overdue(now)) => "taking longer than usual".to_owned(),
        0..45 => "less than a minute left".to_owned(),
        seconds => format!("about {} min left", (seconds + 30) / 60),
    }
}

fn seconds_left(lanes: &[Vec<Progress>], now: Duration) -> f64 {
    let total: f64 = lanes.iter().flatten().map(Progress::total).sum();
    let left: f64 = lanes.iter().flatten().map(|build| build.libraries_left() + build.last_left(now)).sum();
    let pace = if total - left > total * KNOWN_FROM { now.as_secs_f64() / (total - left) } else { 0.5 };

    // More cores do not shorten a last crate.
    let of_lane =
        |lane: &Vec<Progress>| lane.iter().map(|build| build.libraries_left() * pace + build.last_left(now)).sum();
    lanes.iter().map(of_lane).fold(left * pace, f64::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    const COST: Cost = Cost { crates: 100, seconds: 600, last: "app", last_seconds: 120 };

    fn said(stages: &[Stage], seconds: u64) -> String {
        let lanes: Vec<_> = stages.iter().map(|stage| vec![Progress { cost: COST, stage: *stage }]).collect();
        in_words(&lanes, Duration::from_secs(seconds))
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
