//! The results of the suites, and how they are printed at the end.

use std::time::{Duration, Instant};

use super::runner::Outcome;
use super::summary::Counts;
use crate::failure::Failure;

/// The number of tests that are listed as the slowest.
const SLOWEST: usize = 10;

/// The result of a suite.
pub struct Report {
    pub name: &'static str,
    pub counts: Counts,
    /// For how long any of its tests was running. Suites overlap.
    pub took: Duration,
    /// The failed tests, and other problems.
    pub problems: Vec<String>,
    /// The tests that passed only at their second attempt.
    pub flaky: Vec<String>,
    /// The duration of each test, where it is known.
    pub tests: Vec<(String, Duration)>,
}

impl Report {
    pub fn of(name: &'static str, counts: Counts, outcomes: Vec<Outcome>) -> Self {
        let failed = outcomes.iter().filter(|outcome| outcome.problem.is_some());
        let problems = failed.map(|outcome| outcome.name.clone()).collect();
        let flaky = outcomes.iter().filter(|outcome| outcome.is_retry && outcome.problem.is_none());
        let flaky = flaky.map(|outcome| outcome.name.clone()).collect();
        let took = covered(outcomes.iter().map(|outcome| (outcome.started, outcome.took)).collect());
        let tests = outcomes.into_iter().map(|outcome| (outcome.name, outcome.took)).collect();
        Self { name, counts, took, problems, flaky, tests }
    }

    pub fn broken(name: &'static str, problem: String) -> Self {
        Self { problems: vec![problem], ..Self::of(name, Counts { failed: 1, ..Counts::default() }, Vec::new()) }
    }
}

/// Returns the time that at least one of these spans covers.
fn covered(mut spans: Vec<(Instant, Duration)>) -> Duration {
    spans.sort();
    let (mut total, mut counted_until) = (Duration::ZERO, None);
    for (start, length) in spans {
        let from = counted_until.unwrap_or(start).max(start);
        let until = from.max(start + length);
        total += until - from;
        counted_until = Some(until);
    }
    total
}

/// Prints the slowest tests and the summary.
///
/// # Errors
/// Returns an error when a test failed, or when a suite ran none although nothing was `filtered` out.
pub fn conclude(reports: &[Report], filtered: bool) -> Result<(), Failure> {
    let mut total = Counts::default();
    println!("\n── the slowest tests ──");
    let mut tests: Vec<_> =
        reports.iter().flat_map(|report| report.tests.iter().map(move |test| (report, test))).collect();
    tests.sort_by_key(|(_, (_, took))| std::cmp::Reverse(*took));
    for (report, (name, took)) in tests.iter().take(SLOWEST) {
        println!("{:6.2} s  {:8} {name}", took.as_secs_f64(), report.name);
    }
    println!("\n── summary ──");
    for report in reports {
        println!("{:8} {} ({:.1} s)", report.name, report.counts, report.took.as_secs_f64());
        total += report.counts;
    }
    let mut good = total.failed == 0 && total.ran() > 0;
    for report in reports {
        for name in &report.flaky {
            println!("FLAKY    {}: {name} passed only alone; its first failure is printed above", report.name);
        }
        for problem in &report.problems {
            println!("FAILED   {}: {problem}", report.name);
        }
        // With a filter, a suite may legitimately run no test. Without one, this would hide a problem.
        if report.counts.ran() == 0 && !filtered {
            println!("FAILED   {}: no tests ran", report.name);
            total.failed += 1;
            good = false;
        }
    }
    if filtered && total.ran() == 0 {
        println!("FAILED   no test name contains the filter");
    }
    println!("{total}");
    if good { Ok(()) } else { Err(Failure::Tests) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(passed: u32, failed: u32) -> Report {
        let counts = Counts { passed, failed, skipped: 0 };
        Report::of("native", counts, Vec::new())
    }

    #[test]
    fn a_suite_without_a_test_is_a_failure_unless_a_filter_left_it_empty() {
        assert!(conclude(&[report(3, 0), report(1, 0)], false).is_ok());
        assert!(conclude(&[report(3, 0), report(0, 0)], false).is_err());
        assert!(conclude(&[report(3, 0), report(0, 0)], true).is_ok());
        assert!(conclude(&[report(0, 0)], true).is_err());
    }

    #[test]
    fn the_time_of_a_suite_counts_tests_that_overlap_once_and_pauses_not_at_all() {
        let (now, s) = (Instant::now(), Duration::from_secs);
        assert_eq!(covered(vec![(now + s(20), s(1)), (now, s(5)), (now + s(1), s(1)), (now + s(4), s(3))]), s(8));
    }

    #[test]
    fn one_failure_is_enough() {
        assert!(conclude(&[report(3, 1), report(1, 0)], false).is_err());
    }
}
