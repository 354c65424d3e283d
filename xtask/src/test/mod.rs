//! `cargo xtask test`: runs every suite, and prints the slowest tests, the time of each suite and a summary line.

mod core_tests;
mod durations;
mod load;
mod programs;
mod report;
mod runner;
mod suite;
mod summary;

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::thread;
use std::time::{Duration, Instant};

use clap::Args;
use site_build::Effort;

use crate::failure::Failure;
use crate::tools::{self, Toolbox};
use crate::workspace::Workspace;
use crate::{cluster_process, demo, process, release};

use durations::Durations;
use programs::Program;
use report::{Report, conclude};
use runner::Test;
use suite::{ALL, ALONE, OF_RELEASES, OF_SERVERS, Suite};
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
/// A test that takes longer has failed. With `--long`, some take many minutes.
const LIMIT: Duration = Duration::from_secs(240);
const LONG_LIMIT: Duration = Duration::from_secs(3_600);

#[derive(Args)]
pub struct Options {
    /// Runs only tests whose name contains this text.
    #[arg(long)]
    filter: Option<String>,
    /// Runs only one suite.
    #[arg(long, value_enum)]
    only: Option<Suite>,
    /// Runs only the core page tests, in Chromium, Firefox and WebKitGTK. With a filter: the page tests that match it.
    #[arg(long, conflicts_with = "only")]
    engines: bool,
    /// Runs everything this many times, to find flaky tests.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    repeat: u32,
    /// Checks formatting, clippy and the documentation first, as a run of all suites does anyway.
    #[arg(long)]
    lint: bool,
    /// Includes tests that take minutes: the demo, page tests of endurance and of idle behaviour, a deeper exhaustive search
    /// through the interleavings of the failover core's events, Schemathesis against a node, and the site exactly as it is
    /// released.
    #[arg(long)]
    long: bool,
    /// Runs every page test on the release build too, not only those that need one. A filter does the same.
    #[arg(long)]
    all: bool,
}

/// The prefix of the page tests that measure. They are run by `cargo xtask bench`.
pub const FIGURES: &str = "figures::";
/// The prefix of the programs among the page tests that `cargo xtask record` runs.
pub const RECORDINGS: &str = "recordings::";
/// The folder of the package with the reference cluster.
const CLUSTER: &str = "crates/reference-cluster";

impl Options {
    /// Returns whether to run `suite`. A filter without a suite runs page tests only in Chromium, which some require, and
    /// with the reference cluster.
    fn includes(&self, suite: Suite) -> bool {
        match self.only {
            Some(only) => only == suite,
            None if self.engines => suite == Suite::Page || suite.is_other_browser(),
            None if suite == Suite::Demo => self.long,
            None => self.filter.is_none() || !(suite.is_other_browser() || suite.is_of_servers()),
        }
    }

    fn lints(&self) -> bool {
        self.lint || (self.only.is_none() && self.filter.is_none() && !self.engines)
    }

    /// Returns whether the tests of releases need the site exactly as it is released, which takes minutes to build.
    /// Otherwise they run on a quick build with the same chunks.
    fn builds_release(&self) -> bool {
        self.long || self.all || self.only == Some(Suite::Release)
    }
}

/// # Errors
/// Returns an error when a tool is missing and cannot be installed, when a test fails, or when a suite runs no test.
pub fn run(workspace: &Workspace, options: &Options) -> Result<(), Failure> {
    let started = Instant::now();
    let mut suites: Vec<Suite> = ALL.into_iter().filter(|suite| options.includes(*suite)).collect();
    let mut tools = tools(workspace, &suites)?;
    if options.long && suites.contains(&Suite::Cluster) {
        tools = tools.with_schemathesis(workspace)?;
    }
    add_other_browsers(workspace, &mut tools, &mut suites, options)?;
    add_servers(&mut suites, options);
    let runner = Runner { workspace, tools, options, programs: OnceLock::new(), site: OnceLock::new() };
    let mut reports = Vec::new();
    for round in 1..=options.repeat {
        if options.repeat > 1 {
            println!("\nround {round} of {}", options.repeat);
        }
        runner.round(&suites, &mut reports)?;
    }
    println!("\nThe run took {} s, including compilation.", started.elapsed().as_secs());
    conclude(&reports, options.filter.is_some())
}

fn tools(workspace: &Workspace, suites: &[Suite]) -> Result<Toolbox, Failure> {
    let mut tools = Toolbox::new();
    if suites.contains(&Suite::Demo) {
        tools = tools.with_trunk(workspace, false, Vec::new())?;
    } else if suites.iter().any(|suite| *suite == Suite::Browser || suite.is_of_pages()) {
        tools = tools.with_bindgen(workspace)?;
    }
    if suites.iter().any(|suite| suite.is_of_pages()) {
        tools = tools.with_packages_of_tests(workspace)?;
    }
    if suites.iter().any(|suite| *suite == Suite::Browser || (suite.is_of_pages() && !suite.is_other_browser())) {
        tools = tools.with_browser()?;
    }
    if suites.contains(&Suite::Page) || suites.contains(&Suite::Release) {
        tools = tools.with_headless_shell();
    }
    Ok(tools)
}

/// Installs the other browsers. On a system where xtask cannot install them, a run of all suites skips those that are
/// missing.
fn add_other_browsers(
    workspace: &Workspace,
    tools: &mut Toolbox,
    suites: &mut Vec<Suite>,
    options: &Options,
) -> Result<(), Failure> {
    let may_be_skipped = !options.engines && options.only.is_none() && tools::obstacle().is_some();
    for suite in suites.clone() {
        let added = match suite {
            Suite::Firefox => tools.add_firefox(workspace),
            Suite::Webkit => tools.add_webkit(),
            _ => Ok(()),
        };
        match added {
            Err(Failure::Missing { what, why, .. }) if may_be_skipped => {
                println!("Skipping the {} tests: {what} is missing, and {why}", suite.name());
                suites.retain(|other| *other != suite);
            }
            added => added?,
        }
    }
    Ok(())
}

/// Installs the servers that some page tests need. A run of all suites skips those that cannot be installed, except in
/// continuous integration, where nobody would notice. There the suite fails.
fn add_servers(suites: &mut Vec<Suite>, options: &Options) {
    let may_be_skipped = options.only.is_none() && env::var_os("CI").is_none_or(|value| value != "true");
    suites.retain(|suite| match ensure_server(*suite) {
        Err(Failure::Missing { what, why, .. }) if may_be_skipped => {
            println!("Skipping the {} tests: {what} is missing, and {why}", suite.name());
            false
        }
        _ => true,
    });
}

fn ensure_server(suite: Suite) -> Result<(), Failure> {
    match suite {
        Suite::Spring => tools::ensure_spring(),
        Suite::Proxies => tools::ensure_proxies(),
        _ => Ok(()),
    }
}

struct Runner<'a> {
    workspace: &'a Workspace,
    tools: Toolbox,
    options: &'a Options,
    /// The native test programs, compiled once for all suites.
    programs: OnceLock<Vec<Program>>,
    /// The folders of the quick build of the site.
    site: OnceLock<QuickSite>,
}

/// A build of the site for tests, which is a release without the last step of optimisation.
struct QuickSite {
    /// With its service worker, like a release.
    whole: PathBuf,
    /// Without a service worker, which would load every file in every test.
    plain: PathBuf,
}

impl QuickSite {
    fn build(workspace: &Workspace, tools: &Toolbox, folder: &Path) -> Result<Self, Failure> {
        let (whole, plain) = (folder.join("whole"), folder.join("plain"));
        fs::create_dir_all(&whole).map_err(Failure::file("create", &whole))?;
        release::build_with(workspace, tools, FEATURES, Effort::Light, &whole)?;
        site_build::files::replace(&whole, &plain)?;
        site_build::remove_service_worker(&workspace.root, &plain)?;
        Ok(Self { whole, plain })
    }
}

impl Runner<'_> {
    /// Runs each suite once. The compiler uses only one core for most of the site, so the suites that need neither the site
    /// nor a quiet machine run meanwhile. They leave it that core, because all others wait for the site.
    fn round(&self, suites: &[Suite], reports: &mut Vec<Report>) -> Result<(), Failure> {
        let (later, meanwhile): (Vec<Suite>, Vec<Suite>) = suites.iter().partition(|suite| suite.needs_quiet());
        thread::scope(|scope| {
            if let Some(suite) = suites.iter().find(|suite| suite.is_of_pages() && **suite != Suite::Release) {
                // After a failure, the suite itself tries again and reports it.
                scope.spawn(|| self.site(*suite));
            }
            let beside = scope.spawn(|| {
                load::give_way();
                if self.options.lints() {
                    reports.push(self.lint()?);
                }
                self.run_suites(&meanwhile, reports)
            });
            beside.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        })?;
        self.run_suites(&later, reports)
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

    /// Returns whether a test of a native program belongs to a suite.
    fn belongs(&self, suite: Suite, program: &Program, name: &str) -> bool {
        match suite {
            Suite::Browser => false,
            Suite::Demo => program.name == "demo",
            Suite::Native => {
                !program.is_in(self.workspace, CLUSTER) && program.name != "demo" && !is_page_test(program)
            }
            Suite::Cluster => program.is_in(self.workspace, CLUSTER),
            Suite::Page | Suite::Firefox | Suite::Webkit | Suite::Release | Suite::Spring | Suite::Proxies => {
                is_page_test(program) && self.is_page_test_of(suite, name)
            }
        }
    }

    fn programs(&self) -> Result<&[Program], Failure> {
        if self.programs.get().is_none() {
            // This fails only if it is already set.
            let _ = self.programs.set(programs::compile(self.workspace, &self.tools)?);
        }
        Ok(self.programs.get().map_or(&[], Vec::as_slice))
    }

    /// Returns whether a page test belongs to a suite.
    fn is_page_test_of(&self, suite: Suite, name: &str) -> bool {
        let of_releases = OF_RELEASES.iter().any(|tests| name.starts_with(tests));
        if name.starts_with(FIGURES) || name.starts_with(RECORDINGS) || (of_releases && suite != Suite::Release) {
            return false;
        }
        let server = OF_SERVERS.iter().find(|(tests, _)| name.starts_with(tests));
        if server.is_some() || suite.is_of_servers() {
            return server.is_some_and(|(_, needed)| *needed == suite);
        }
        if suite == Suite::Webkit && core_tests::WITH_SAVED_PASSWORD.contains(&name) {
            return false;
        }
        if self.options.filter.is_some() {
            return suite != Suite::Release || of_releases || self.options.all;
        }
        match suite {
            Suite::Release => of_releases || self.options.all,
            Suite::Firefox | Suite::Webkit if !self.options.engines && self.options.only.is_none() => {
                core_tests::FIRST.contains(&name) || (self.options.long && core_tests::SECOND.contains(&name))
            }
            Suite::Page if !self.options.engines => true,
            _ => core_tests::all().contains(&name),
        }
    }

    /// Prepares a suite. Returns the tests to run, and the number of those that only `--long` runs.
    fn tests_of(&self, suite: Suite) -> Result<(Vec<Test>, u32), Failure> {
        ensure_server(suite)?;
        if suite == Suite::Native && self.options.long {
            tools::ensure_prometheus()?;
        }
        if suite == Suite::Page && self.options.long {
            tools::ensure_etcd()?;
        }
        let site = if suite.is_of_pages() { Some(self.site(suite)?) } else { None };
        let wanted = |name: &String| self.options.filter.as_ref().is_none_or(|filter| name.contains(filter.as_str()));
        let mut tests = Vec::new();
        let mut skipped = 0;
        for program in self.programs()? {
            let belonging = |ignored| -> Result<Vec<String>, Failure> {
                let names = program.tests(self.workspace, &self.tools, ignored)?;
                Ok(names.into_iter().filter(|name| self.belongs(suite, program, name) && wanted(name)).collect())
            };
            let (mut names, ignored) = (belonging(false)?, belonging(true)?);
            // The only test of the demo is ignored elsewhere, because it needs the tools that are installed here.
            if self.options.long || suite == Suite::Demo {
                names.extend(ignored);
            } else {
                skipped += u32::try_from(ignored.len()).unwrap_or(u32::MAX);
            }
            tests.extend(names.into_iter().map(|name| self.test(suite, program, name, site.as_deref())));
        }
        if suite == Suite::Native {
            tests.extend(Some(self.doctests()).filter(|test| wanted(&test.name)));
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
    fn test(&self, suite: Suite, program: &Program, name: String, site: Option<&Path>) -> Test {
        let mut command = program.command(self.workspace, &self.tools);
        if suite == Suite::Webkit {
            // WebKitGTK has no headless mode.
            let mut framed = self.tools.command(self.workspace, "xvfb-run");
            framed.args(["--auto-servernum", "--server-args=-screen 0 1600x1600x24"]).arg(&program.path);
            framed.current_dir(&program.folder);
            command = framed;
        }
        command.args([&name, "--exact", "--include-ignored"]);
        if let Some(site) = site {
            command.env(DIST_VARIABLE, site);
        }
        if suite.is_other_browser() {
            command.env(ENGINE_VARIABLE, suite.name());
        }
        // The other suites, and the site exactly as it is released, use the browser that people have.
        let is_quick = suite == Suite::Page || (suite == Suite::Release && !self.options.builds_release());
        if let Some(shell) = self.tools.headless_shell.as_ref().filter(|_| is_quick) {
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
        command.args(["test", "--no-fail-fast", "--target", "wasm32-unknown-unknown", "--test", "browser", "--"]);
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

    /// Builds the site for the tests of a suite and returns its folder.
    fn site(&self, suite: Suite) -> Result<PathBuf, Failure> {
        // `dist` is not used, because a build with test hooks must not be deployed by mistake.
        let folder = self.workspace.target.join("page-tests");
        if suite == Suite::Release && self.options.builds_release() {
            let dist = folder.join("release");
            fs::create_dir_all(&dist).map_err(Failure::file("create", &dist))?;
            release::build(self.workspace, &self.tools, FEATURES, &dist)?;
            return Ok(dist);
        }
        if self.site.get().is_none() {
            let site = QuickSite::build(self.workspace, &self.tools, &folder)?;
            // This fails only if it is already set.
            let _ = self.site.set(site);
        }
        let site = self.site.get().ok_or_else(|| Failure::unexpected(&folder, "the site was not built"))?;
        Ok(if suite == Suite::Release { site.whole.clone() } else { site.plain.clone() })
    }

    /// Checks formatting, clippy and the documentation, each of which counts as one test.
    fn lint(&self) -> Result<Report, Failure> {
        println!("\n── lint ──");
        let started = Instant::now();
        let mut report = Report::of("lint", Counts::default(), Vec::new());
        let checks: [&[&str]; 3] = [
            &["fmt", "--all", "--check"],
            &["clippy", "--workspace", "--all-targets", "--all-features", "--", "--deny", "warnings"],
            &["doc", "--workspace", "--no-deps", "--all-features"],
        ];
        for arguments in checks {
            let mut command = self.tools.command(self.workspace, "cargo");
            command.env("RUSTDOCFLAGS", "--deny warnings");
            match process::run("lint", command.args(arguments), "see the messages above") {
                Ok(()) => report.counts.passed += 1,
                Err(Failure::Interrupted) => return Err(Failure::Interrupted),
                Err(_) => {
                    report.counts.failed += 1;
                    report.problems.push(process::shown(&command));
                }
            }
        }
        report.took = started.elapsed();
        Ok(report)
    }
}

/// Turns the failure of a suite into its report, so that the other suites still run.
fn broken(suite: Suite, failure: Failure) -> Result<Report, Failure> {
    match failure {
        Failure::Interrupted => Err(failure),
        _ => Ok(Report::broken(suite.name(), failure.to_string())),
    }
}

fn is_page_test(program: &Program) -> bool {
    program.name == "page"
}
