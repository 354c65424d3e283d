//! The options of `cargo xtask test`, and the checks, suites and tests that they select.

use std::path::Path;

use clap::Args;

use super::lint::Check;
use super::programs::Program;
use super::suite::{ALL, OF_RELEASES, OF_SERVERS, Suite};
use super::{FIGURES, RECORDINGS, core_tests, journeys};
use crate::failure::Failure;

/// The package with the nodes.
const CLUSTER: &str = "reference-cluster";

#[derive(Args, Default)]
pub struct Options {
    /// Adds the documentation and all other suites to the short run: every page test, the release build, Firefox,
    /// WebKitGTK, Spring, nginx and Caddy.
    #[arg(long)]
    pub full: bool,
    /// Runs only what `--full` adds to the short run.
    #[arg(long, conflicts_with_all = ["full", "filter", "only", "engines", "lint", "long", "all"])]
    pub rest: bool,
    /// Runs only tests whose name contains this text, whether or not they belong to the short run.
    #[arg(long)]
    pub filter: Option<String>,
    /// Runs only one suite.
    #[arg(long, value_enum)]
    pub only: Option<Suite>,
    /// Runs only the core page tests, in Chromium, Firefox and WebKitGTK. With a filter: the page tests that match it.
    #[arg(long, conflicts_with = "only")]
    pub engines: bool,
    /// Runs everything this many times, to find flaky tests.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    pub repeat: u32,
    /// Checks formatting, clippy and the documentation first, whatever else is selected.
    #[arg(long)]
    pub lint: bool,
    /// Adds tests that take minutes to `--full`: the demo, page tests of endurance and of idle behaviour, a deeper exhaustive
    /// search through the interleavings of the failover core's events, Schemathesis against a node, and the site exactly as it
    /// is released.
    #[arg(long)]
    pub long: bool,
    /// Like `--full`, and runs every page test on the site exactly as it is released too.
    #[arg(long)]
    pub all: bool,
}

impl Options {
    /// Returns whether the user has named what to run, in place of the short run, the rest or both.
    pub fn is_narrowed(&self) -> bool {
        self.only.is_some() || self.filter.is_some() || self.engines
    }

    /// Returns whether to run something that belongs to the short run or, if `is_short` is false, to the rest.
    fn covers(&self, is_short: bool) -> bool {
        if self.full || self.long || self.all {
            return true;
        }
        if self.rest { !is_short } else { is_short }
    }

    /// Returns whether this is the short run and nothing else.
    pub fn is_short_run(&self) -> bool {
        !self.is_narrowed() && !self.covers(false)
    }

    pub fn checks(&self) -> Vec<Check> {
        let is_wanted = |check: &Check| self.lint || (!self.is_narrowed() && self.covers(check.is_short()));
        Check::ALL.into_iter().filter(is_wanted).collect()
    }

    pub fn suites(&self) -> Vec<Suite> {
        ALL.into_iter().filter(|suite| self.includes(*suite)).collect()
    }

    fn includes(&self, suite: Suite) -> bool {
        match self.only {
            Some(Suite::Page) => matches!(suite, Suite::Page | Suite::Journeys),
            Some(only) => only == suite,
            None if self.engines => matches!(suite, Suite::Page | Suite::Journeys) || suite.is_other_browser(),
            None if suite == Suite::Demo => self.long,
            // Some page tests require Chromium, and most the reference cluster.
            None if self.filter.is_some() => !suite.is_other_browser() && !suite.is_of_servers(),
            None => self.covers(suite.is_short()),
        }
    }

    /// Returns whether the run is sure to build a release. The journeys, and the few tests of a filter, end sooner on the quick
    /// build. For hundreds of tests a release pays, and the long ones measure it.
    pub fn builds_release(&self) -> bool {
        let has_page_tests = self.suites().into_iter().any(|suite| suite.is_of_pages() && suite != Suite::Journeys);
        has_page_tests && (self.filter.is_none() || self.long)
    }

    /// Returns whether the tests of releases need the site exactly as it is released, which takes minutes more to build.
    pub fn builds_exact_release(&self) -> bool {
        self.long || self.all || self.only == Some(Suite::Release)
    }

    /// Returns whether `suite` runs the test `name` of a native program.
    pub fn selects(&self, suite: Suite, program: &Program, name: &str) -> bool {
        let belongs = match program.name.as_str() {
            "page" => self.is_page_test_of(suite, name),
            "demo" => suite == Suite::Demo,
            _ if program.package == CLUSTER => suite == Suite::Cluster,
            _ => suite == Suite::Native,
        };
        belongs && self.matches(name)
    }

    /// Returns whether the filter, if any, lets a test run.
    pub fn matches(&self, name: &str) -> bool {
        self.filter.as_ref().is_none_or(|filter| name.contains(filter.as_str()))
    }

    fn is_page_test_of(&self, suite: Suite, name: &str) -> bool {
        if name.starts_with(FIGURES) || name.starts_with(RECORDINGS) {
            return false;
        }
        if OF_RELEASES.iter().any(|tests| name.starts_with(tests)) {
            return suite == Suite::Release;
        }
        if let Some((_, needed)) = OF_SERVERS.iter().find(|(tests, _)| name.starts_with(tests)) {
            return suite == *needed;
        }

        let is_for_engines = self.filter.is_some() || core_tests::all().contains(&name);
        match suite {
            Suite::Journeys | Suite::Page if self.engines && !is_for_engines => false,
            Suite::Journeys => journeys::contains(name),
            Suite::Page => !journeys::contains(name),
            Suite::Release => self.all,
            Suite::Webkit if core_tests::WITH_SAVED_PASSWORD.contains(&name) => false,
            Suite::Firefox | Suite::Webkit if self.is_narrowed() => is_for_engines,
            Suite::Firefox | Suite::Webkit => {
                core_tests::FIRST.contains(&name) || (self.long && core_tests::SECOND.contains(&name))
            }
            Suite::Native | Suite::Cluster | Suite::Browser | Suite::Demo | Suite::Spring | Suite::Proxies => false,
        }
    }
}

/// Checks that every journey and every core test exists. One that was renamed would otherwise leave its run in silence.
///
/// # Errors
/// Returns an error that names a test which the program with the page tests lacks.
pub fn check_names(programs: &[Program]) -> Result<(), Failure> {
    let of_pages = programs.iter().filter(|program| program.name == "page").flat_map(|program| &program.tests);
    let runnable: Vec<&str> = of_pages.filter(|test| !test.is_ignored).map(|test| test.name.as_str()).collect();

    for (file, names) in [("journeys.rs", journeys::all().collect()), ("core_tests.rs", core_tests::all())] {
        if let Some(name) = names.iter().find(|name| !runnable.contains(name)) {
            let what = format!("no page test is called {name}, or it is ignored: correct the name, or remove it");
            return Err(Failure::unexpected(&Path::new("xtask/src/test").join(file), what));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::programs::Listed;

    const JOURNEY: &str = "booking::a_seat_is_booked_shown_and_cancelled";
    const OTHER: &str = "booking::a_withdrawn_departure_says_so";

    #[test]
    fn no_list_names_a_test_twice() {
        for mut names in [journeys::all().collect(), core_tests::all()] {
            names.sort_unstable();
            assert_eq!(names.windows(2).find(|pair| pair[0] == pair[1]), None);
        }
    }

    /// Returns the suites in which a page test runs.
    fn suites_of(options: &Options, name: &str) -> Vec<Suite> {
        options.suites().into_iter().filter(|suite| options.is_page_test_of(*suite, name)).collect()
    }

    #[test]
    fn the_short_run_and_the_rest_make_the_full_run_and_share_nothing() {
        let short = Options::default();
        let rest = Options { rest: true, ..Options::default() };
        let full = Options { full: true, ..Options::default() };

        assert_eq!(short.suites(), [Suite::Native, Suite::Cluster, Suite::Journeys]);
        for suite in ALL.into_iter().filter(|suite| *suite != Suite::Demo) {
            assert!(full.includes(suite), "{suite:?}");
            assert_ne!(short.includes(suite), rest.includes(suite), "{suite:?}");
        }

        assert_eq!(short.checks(), [Check::Formatting, Check::Clippy]);
        assert_eq!([short.checks(), rest.checks()].concat(), Check::ALL);
        assert_eq!(full.checks(), Check::ALL);
    }

    #[test]
    fn a_page_test_runs_once_in_chromium() {
        let full = Options { full: true, ..Options::default() };
        assert_eq!(suites_of(&full, JOURNEY), [Suite::Journeys]);
        assert_eq!(suites_of(&full, OTHER), [Suite::Page]);
        assert_eq!(suites_of(&full, "deployment::chunks::any"), [Suite::Release]);
        assert_eq!(suites_of(&full, "backends::spring::any"), [Suite::Spring]);
        assert_eq!(suites_of(&full, "figures::any"), []);
    }

    #[test]
    fn the_suite_page_and_a_filter_reach_the_journeys_and_the_other_page_tests() {
        let page = Options { only: Some(Suite::Page), ..Options::default() };
        let filtered = Options { filter: Some("booking".into()), ..Options::default() };
        for options in [page, filtered] {
            assert_eq!(suites_of(&options, JOURNEY), [Suite::Journeys]);
            assert_eq!(suites_of(&options, OTHER), [Suite::Page]);
            assert_eq!(options.checks(), []);
        }
    }

    #[test]
    fn engines_runs_the_core_tests_in_three_browsers() {
        let engines = Options { engines: true, ..Options::default() };
        assert_eq!(suites_of(&engines, JOURNEY), [Suite::Firefox, Suite::Webkit, Suite::Journeys]);
        assert_eq!(suites_of(&engines, OTHER), []);
    }

    #[test]
    fn a_journey_that_was_renamed_is_reported() {
        let page_tests = |renamed: &str| {
            let names = journeys::all().chain(core_tests::all()).filter(|name| *name != renamed);
            let tests = names.map(|name| Listed { name: name.into(), is_ignored: false }).collect();
            [Program { package: "e2e".into(), name: "page".into(), path: "".into(), folder: "".into(), tests }]
        };

        assert!(check_names(&page_tests("")).is_ok());
        let refusal = check_names(&page_tests(JOURNEY)).unwrap_err().to_string();
        assert!(refusal.contains("journeys.rs") && refusal.contains(JOURNEY), "{refusal}");
    }

    #[test]
    fn long_and_all_include_the_full_run() {
        assert_eq!(Options { long: true, ..Options::default() }.suites(), ALL);
        assert_eq!(suites_of(&Options { all: true, ..Options::default() }, OTHER), [Suite::Release, Suite::Page]);
    }
}
