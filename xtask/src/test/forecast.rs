//! Says before a run what it consists of, what it will install, and how long it is expected to take.

use super::lint::Check;
use super::selection::Options;
use super::setup;
use super::sites::Site;
use super::suite::Suite;
use crate::failure::Failure;
use crate::workspace::Workspace;

/// The times below are those of two quick cores. Slow ones take this many times as long.
const SLOW: f64 = 1.7;
/// The average time that an installation takes. Tools that are compiled take longer than packages.
const INSTALLATION_S: u32 = 25;
/// What `--long` adds to all suites, and `--all` to the suite of releases.
const LONG_S: u32 = 3_600;
const ALL_S: u32 = 900;

/// The seconds that a compilation adds to a run.
#[derive(Clone, Copy)]
struct Compilation {
    first: u32,
    after_edit: u32,
}

const NATIVE_TESTS: Compilation = Compilation { first: 400, after_edit: 50 };
const CLIPPY: Compilation = Compilation { first: 260, after_edit: 35 };
const RUSTDOC: Compilation = Compilation { first: 80, after_edit: 10 };
const QUICK_SITE: Compilation = Compilation { first: 210, after_edit: 30 };
/// The application is compiled on one core, for twice as long, while other steps use the second.
const RELEASE_SITE: Compilation = Compilation { first: 330, after_edit: 160 };

/// What earlier runs have left in the target folder.
#[derive(Clone, Copy)]
struct Built {
    tests: bool,
    quick_site: bool,
    release_site: bool,
}

/// # Errors
/// Returns an error when Cargo.lock cannot be read.
pub fn print(workspace: &Workspace, options: &Options) -> Result<(), Failure> {
    let checks = options.checks().into_iter().map(Check::name);
    let parts: Vec<&str> = checks.chain(options.suites().into_iter().map(Suite::name)).collect();
    println!("Running: {}.", parts.join(", "));
    if options.is_short_run() {
        println!("This is the short run. `cargo xtask test --full` adds the other page tests, browsers and servers.");
    }

    let missing = setup::to_install(workspace, options)?;
    println!("To install:{}", if missing.is_empty() { " nothing." } else { "" });
    for thing in &missing {
        println!("  {thing}");
    }

    let built = Built {
        tests: super::durations::folder(&workspace.target).is_dir(),
        quick_site: Site::Quick.folder(workspace).is_dir(),
        release_site: Site::Release.folder(workspace).is_dir(),
    };
    let installing: u32 = missing.iter().map(|_| INSTALLATION_S).sum();
    let expected = in_words(installing + compiling_seconds(options, built) + testing_seconds(options));
    let unknown = if options.filter.is_some() { ", and the time of the tests that match" } else { "" };
    println!("Expected on two cores: {expected}{unknown}.\n");
    Ok(())
}

fn compiling_seconds(options: &Options, built: Built) -> u32 {
    let suites = options.suites();
    let checks = options.checks();
    let needs_quick_site = suites.iter().any(|suite| Site::of(*suite, options) == Some(Site::Quick));

    let mut seconds = 0;
    for (is_needed, compilation, was_built) in [
        (suites != [Suite::Browser], NATIVE_TESTS, built.tests),
        (checks.contains(&Check::Clippy), CLIPPY, built.tests),
        (checks.contains(&Check::Documentation), RUSTDOC, built.release_site),
        (needs_quick_site || suites.contains(&Suite::Browser), QUICK_SITE, built.quick_site),
        (options.builds_release(), RELEASE_SITE, built.release_site),
    ] {
        if is_needed {
            seconds += if was_built { compilation.after_edit } else { compilation.first };
        }
    }
    seconds
}

fn testing_seconds(options: &Options) -> u32 {
    if options.filter.is_some() {
        return 0;
    }

    let mut seconds = 0;
    for suite in options.suites() {
        seconds += match suite {
            // These two arms are for the core tests.
            Suite::Firefox | Suite::Webkit if options.is_narrowed() => 200,
            Suite::Journeys | Suite::Page if options.engines => 50,
            Suite::Native => 100,
            Suite::Cluster => 85,
            Suite::Browser => 10,
            Suite::Journeys if options.builds_release() => 160,
            Suite::Journeys => 270,
            Suite::Page => 550,
            Suite::Firefox | Suite::Webkit | Suite::Proxies => 15,
            Suite::Spring => 35,
            Suite::Release if options.all => ALL_S,
            Suite::Release => 90,
            Suite::Demo => 180,
        };
    }
    if options.long && !options.is_narrowed() {
        seconds += LONG_S;
    }
    seconds * options.repeat
}

fn in_words(quick_seconds: u32) -> String {
    let quick = (f64::from(quick_seconds) / 60.0).round().max(1.0);
    format!("{quick} to {} min, depending on their speed", (quick * SLOW).ceil())
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOTHING: Built = Built { tests: false, quick_site: false, release_site: false };
    const EVERYTHING: Built = Built { tests: true, quick_site: true, release_site: true };

    #[test]
    fn a_first_run_expects_to_compile_for_longer_than_one_after_an_edit() {
        let short = Options::default();
        assert!(compiling_seconds(&short, NOTHING) > 3 * compiling_seconds(&short, EVERYTHING));
    }

    #[test]
    fn only_a_run_that_needs_a_release_counts_its_build() {
        let without_release = Built { release_site: false, ..EVERYTHING };
        let short = Options::default();
        let full = Options { full: true, ..Options::default() };
        assert_eq!(compiling_seconds(&short, without_release), compiling_seconds(&short, EVERYTHING));
        assert!(compiling_seconds(&full, without_release) > compiling_seconds(&full, EVERYTHING));
    }

    #[test]
    fn the_time_is_a_range_of_whole_minutes() {
        assert_eq!(in_words(590), "10 to 17 min, depending on their speed");
        assert_eq!(in_words(5), "1 to 2 min, depending on their speed");
    }
}
