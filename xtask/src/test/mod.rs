//! `cargo xtask test`: runs the selected suites, and prints the slowest tests, the time of each suite and a summary line.

mod core_tests;
mod durations;
mod forecast;
mod journeys;
mod lint;
mod load;
mod programs;
mod report;
mod runner;
mod selection;
mod setup;
mod sites;
mod suite;
mod summary;

use std::path::Path;
use std::sync::OnceLock;
use std::thread;
use std::time::{Duration, Instant};

use crate::failure::Failure;
use crate::tools::Toolbox;
use crate::workspace::Workspace;
use crate::{cluster_process, demo, process};

use durations::Durations;
use programs::Program;
use report::{Report, conclude};
use runner::Test;
pub use selection::Options;
use sites::{Site, Sites};
use suite::{ALONE, Suite};
use summary::{Counts, counts_of, failed_test};

/// The environment variable with the folder of the site that the page tests serve.
pub const DIST_VARIABLE: &str = "VCUBE_DIST";
/// The environment variable with the path of axe-core for the page tests.
const AXE_VARIABLE: &str = "VCUBE_AXE";
/// The environment variable with the path of a Chromium without a user interface, which most page tests can use.
const SHELL_VARIABLE: &str = "VCUBE_HEADLESS_SHELL";
/// The environment variable with the browser of the page tests. The default is Chromium.
const ENGINE_VARIABLE: &str = "VCUBE_ENGINE";
/// The environment variable with the number of additional steps for the exhaustive search through all interleavings
/// of the failover core's events.
const DEPTH_VARIABLE: &str = "VCUBE_MODEL_DEPTH";
/// Each additional step takes six times as long as the previous one.
const DEEPER: &str = "1";
/// A browser test without output for this long counts as failed. Starting Chromium on a busy machine takes some of
/// this time.
const BROWSER_TIMEOUT_S: &str = "120";
const DRIVER_TIMEOUT_S: &str = "60";
/// The cargo features of the application in page tests.
pub const FEATURES: &str = "test-hooks";
/// A test that takes longer has failed. With `--long`, the monitor's stories take more than an hour on slow cores.
const LIMIT: Duration = Duration::from_secs(240);
const LONG_LIMIT: Duration = Duration::from_secs(10_800);

/// The prefix of the page tests that measure. They are run by `cargo xtask bench`.
pub const FIGURES: &str = "figures::";
/// The prefix of the programs among the page tests that `cargo xtask record` runs.
pub const RECORDINGS: &str = "recordings::";

/// # Errors
/// Returns an error when a tool is missing and cannot be installed, when a test fails, or when a suite runs no test.
pub fn run(workspace: &Workspace, options: &Options) -> Result<(), Failure> {
    let started = Instant::now();
    forecast::print(workspace, options)?;
    let (tools, suites) = setup::install(workspace, options)?;
    let sites = Sites::new(workspace, &tools);
    let runner = Runner { workspace, tools: &tools, options, suites, programs: OnceLock::new(), sites };

    let mut reports = Vec::new();
    for round in 1..=options.repeat {
        if options.repeat > 1 {
            println!("\nround {round} of {}", options.repeat);
        }
        runner.round(&mut reports)?;
    }

    println!("\nThe run took {} s, including compilation.", started.elapsed().as_secs());
    conclude(&reports, options.filter.is_some())
}

struct Runner<'a> {
    workspace: &'a Workspace,
    tools: &'a Toolbox,
    options: &'a Options,
    suites: Vec<Suite>,
    /// The native test programs, compiled once for all suites.
    programs: OnceLock<Vec<Program>>,
    sites: Sites<'a>,
}

impl Runner<'_> {
    /// Runs each suite once. The compiler uses only one core for most of the site, so the suites that need neither the site
    /// nor a quiet machine run meanwhile. They leave it that core, because all others wait for the site.
    fn round(&self, reports: &mut Vec<Report>) -> Result<(), Failure> {
        let (later, meanwhile): (Vec<Suite>, Vec<Suite>) = self.suites.iter().partition(|suite| suite.needs_quiet());
        thread::scope(|scope| {
            if let Some(site) = self.site_in_advance() {
                // After a failure, the suite itself tries again and reports it.
                scope.spawn(move || self.sites.get(site));
            }
            let beside = scope.spawn(|| {
                load::give_way();
                let checks = self.options.checks();
                if !checks.is_empty() {
                    reports.push(lint::run(self.workspace, self.tools, &checks)?);
                }
                self.run_suites(&meanwhile, reports)?;
                if !later.is_empty() {
                    // After a failure, the first suite that needs them tries again and reports it.
                    let _ = self.programs();
                }
                Ok::<_, Failure>(())
            });
            beside.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })?;
        self.run_suites(&later, reports)
    }

    /// Returns the site that most page tests of this run need. A filter may leave no test that needs it, which is known only
    /// when the tests are compiled.
    fn site_in_advance(&self) -> Option<Site> {
        if self.options.filter.is_some() && self.options.only.is_none() {
            return None;
        }
        self.suites.last().and_then(|suite| Site::of(*suite, self.options))
    }

    /// Runs the suites. Their tests share one queue, so that no core waits for the last test of a suite.
    fn run_suites(&self, suites: &[Suite], reports: &mut Vec<Report>) -> Result<(), Failure> {
        // These come first, because they can use only the one core that the compiler of the site leaves.
        if suites.contains(&Suite::Browser) {
            reports.push(self.browser().or_else(|failure| broken(Suite::Browser, failure))?);
        }
        let queued: Vec<Suite> = suites.iter().copied().filter(|suite| *suite != Suite::Browser).collect();
        if !queued.is_empty() {
            println!("\n── {} tests ──", queued.iter().map(|suite| suite.name()).collect::<Vec<_>>().join(", "));
        }
        let (mut queue, mut listed) = (Vec::new(), Vec::new());
        for suite in queued {
            match self.tests_of(suite) {
                Ok((mut tests, skipped)) => {
                    let durations = Durations::load(&self.workspace.target, suite.name());
                    durations.sort(&mut tests);
                    queue.extend(tests);
                    listed.push((suite, skipped, durations));
                }
                Err(failure) => reports.push(broken(suite, failure)?),
            }
        }
        let mut outcomes = runner::run(queue)?;
        for (suite, skipped, durations) in listed {
            let outcomes: Vec<_> = outcomes.extract_if(.., |outcome| outcome.suite == suite).collect();
            durations.store(&outcomes);
            reports.push(Report::of(suite.name(), runner::counts(&outcomes, skipped), outcomes));
        }
        Ok(())
    }

    fn programs(&self) -> Result<&[Program], Failure> {
        if let Some(programs) = self.programs.get() {
            return Ok(programs);
        }
        let programs = programs::compile(self.workspace, self.tools, &self.suites)?;
        selection::check_names(&programs)?;
        Ok(self.programs.get_or_init(|| programs))
    }

    /// Prepares a suite. Returns the tests to run, and the number of those that only `--long` runs.
    fn tests_of(&self, suite: Suite) -> Result<(Vec<Test>, u32), Failure> {
        let mut tests = Vec::new();
        let mut skipped = 0;
        let site = Site::of(suite, self.options);
        for program in self.programs()? {
            for listed in program.tests.iter().filter(|listed| self.options.selects(suite, program, &listed.name)) {
                // The only test of the demo is ignored elsewhere, because it needs the tools that are installed here.
                if listed.is_ignored && !self.options.long && suite != Suite::Demo {
                    skipped += 1;
                    continue;
                }
                // The site is built only if a test needs it.
                let folder = site.map(|site| self.sites.get(site)).transpose()?;
                tests.push(self.test(suite, program, &listed.name, folder.as_deref()));
            }
        }

        if suite == Suite::Native {
            tests.extend(Some(self.doctests()).filter(|test| self.options.matches(&test.name)));
        }
        Ok((tests, skipped))
    }

    /// Returns the examples in the documentation of all packages as one test, because only cargo can run them.
    fn doctests(&self) -> Test {
        let mut command = self.tools.command(self.workspace, "cargo");
        command.args(["test", "--doc", "--workspace"]);
        Test { suite: Suite::Native, name: "doctests".into(), command, is_alone: false, limit: LONG_LIMIT }
    }

    /// Returns a test with the command that runs it.
    fn test(&self, suite: Suite, program: &Program, name: &str, site: Option<&Path>) -> Test {
        let mut command = program.command(self.workspace, self.tools);
        if suite == Suite::Webkit {
            // WebKitGTK has no headless mode.
            let mut framed = self.tools.command(self.workspace, "xvfb-run");
            framed.args(["--auto-servernum", "--server-args=-screen 0 1600x1600x24"]).arg(&program.path);
            framed.current_dir(&program.folder);
            command = framed;
        }
        command.args([name, "--exact", "--include-ignored"]);
        if let Some(site) = site {
            command.env(DIST_VARIABLE, site);
        }
        if suite.is_other_browser() {
            command.env(ENGINE_VARIABLE, suite.name());
        }
        // The other suites, and the site exactly as it is released, use the browser that people have.
        let needs_no_interface = matches!(suite, Suite::Journeys | Suite::Page)
            || (suite == Suite::Release && !self.options.builds_exact_release());
        if let Some(shell) = self.tools.headless_shell.as_ref().filter(|_| needs_no_interface) {
            command.env(SHELL_VARIABLE, shell);
        }
        if let Some(axe) = &self.tools.axe {
            command.env(AXE_VARIABLE, axe);
        }
        if self.options.long {
            command.env(DEPTH_VARIABLE, DEEPER);
        } else if suite == Suite::Demo {
            command.env(demo::NODE_VARIABLE, cluster_process::program(self.workspace));
        }
        let is_alone = ALONE.iter().any(|tests| name.starts_with(tests));
        let limit = if self.options.long || suite == Suite::Demo { LONG_LIMIT } else { LIMIT };
        Test { suite, name: format!("{} {} {name}", program.package, program.name), command, is_alone, limit }
    }

    /// Runs the tests that are compiled to wasm.
    fn browser(&self) -> Result<Report, Failure> {
        println!("\n── browser tests ──");
        let started = Instant::now();
        let mut command = self.tools.command(self.workspace, "cargo");
        // With the features of the quick site, the application is compiled once for both.
        command.args(["test", "--no-fail-fast", "--target", "wasm32-unknown-unknown", "--features", FEATURES]);
        command.args(["--test", "browser", "--"]);
        command.args(&self.options.filter);
        command.env("WASM_BINDGEN_TEST_TIMEOUT", BROWSER_TIMEOUT_S);
        command.env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", DRIVER_TIMEOUT_S);
        let (mut counts, mut problems) = (Counts::default(), Vec::new());
        let status = process::follow("browser", &mut command, "install Rust from https://rustup.rs", |line| {
            println!("{line}");
            counts += counts_of(line).unwrap_or_default();
            problems.extend(failed_test(line).map(str::to_owned));
        })?;
        if !status.success() && counts.failed == 0 {
            // The compilation failed or the test runner crashed, which the counts do not reveal.
            counts.failed = 1;
            problems.push(format!("{}: {}", process::shown(&command), process::ended(status)));
        }
        Ok(Report { problems, took: started.elapsed(), ..Report::of("browser", counts, Vec::new()) })
    }
}

/// Turns the failure of a suite into its report, so that the other suites still run.
fn broken(suite: Suite, failure: Failure) -> Result<Report, Failure> {
    match failure {
        Failure::Interrupted => Err(failure),
        _ => Ok(Report::broken(suite.name(), failure.to_string())),
    }
}
