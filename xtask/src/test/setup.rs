//! Installs what the suites of a run need.

use std::collections::BTreeSet;
use std::env;

use super::selection::Options;
use super::suite::Suite;
use crate::failure::Failure;
use crate::tools::{self, Need, Toolbox};
use crate::workspace::Workspace;

/// Describes each thing that [`install`] would install.
///
/// # Errors
/// Returns an error when Cargo.lock cannot be read.
pub fn to_install(workspace: &Workspace, options: &Options) -> Result<Vec<String>, Failure> {
    let mut missing = Vec::new();
    for need in needs_of_run(options) {
        missing.extend(need.to_install(workspace)?);
    }
    Ok(missing)
}

/// Finds or installs the tools, and returns them with the suites that can run.
///
/// # Errors
/// Returns an error when something can neither be found nor installed, and its suite may not be skipped.
pub fn install(workspace: &Workspace, options: &Options) -> Result<(Toolbox, Vec<Suite>), Failure> {
    let mut tools = Toolbox::new();
    let mut suites = options.suites();

    for need in needs_of_run(options) {
        match tools.provide(workspace, need) {
            Err(Failure::Missing { what, why, .. }) if may_be_missing(need, options) => {
                for suite in suites.extract_if(.., |suite| needs_of(*suite, options).contains(&need)) {
                    println!("Skipping the {} tests: {what} is missing, and {why}", suite.name());
                }
            }
            provided => provided?,
        }
    }

    Ok((tools, suites))
}

/// Returns whether a run goes on without the suite that needs this. A suite that the user has named is never skipped.
fn may_be_missing(need: Need, options: &Options) -> bool {
    if options.only.is_some() || options.engines {
        return false;
    }
    match need {
        Need::Firefox | Need::WebKit => tools::obstacle().is_some(),
        // In continuous integration, nobody would notice.
        Need::Spring | Need::Proxies => env::var_os("CI").is_none_or(|value| value != "true"),
        _ => false,
    }
}

fn needs_of_run(options: &Options) -> BTreeSet<Need> {
    options.suites().into_iter().flat_map(|suite| needs_of(suite, options)).collect()
}

fn needs_of(suite: Suite, options: &Options) -> Vec<Need> {
    let mut needs = match suite {
        Suite::Native | Suite::Cluster => vec![],
        Suite::Browser => vec![Need::Bindgen, Need::Chromium],
        Suite::Journeys => vec![Need::Bindgen, Need::Chromium, Need::HeadlessShell],
        Suite::Page | Suite::Release => vec![Need::Bindgen, Need::Chromium, Need::HeadlessShell, Need::NpmPackages],
        Suite::Firefox => vec![Need::Bindgen, Need::Firefox, Need::NpmPackages],
        Suite::Webkit => vec![Need::Bindgen, Need::WebKit, Need::NpmPackages],
        Suite::Spring => vec![Need::Bindgen, Need::Chromium, Need::Spring],
        Suite::Proxies => vec![Need::Bindgen, Need::Chromium, Need::Proxies],
        Suite::Demo => vec![Need::Bindgen, Need::Trunk],
    };

    match suite {
        Suite::Native if options.long => needs.push(Need::Prometheus),
        Suite::Cluster if options.long => needs.push(Need::Schemathesis),
        Suite::Page if options.long => needs.push(Need::Etcd),
        _ => {}
    }
    needs
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_short_run_needs_no_other_browser_than_chromium_and_no_server() {
        let needs = needs_of_run(&Options::default());
        assert_eq!(needs, BTreeSet::from([Need::Chromium, Need::HeadlessShell, Need::Bindgen]));
    }

    #[test]
    fn the_native_tests_need_nothing_but_rust() {
        assert_eq!(needs_of_run(&Options { only: Some(Suite::Native), ..Options::default() }), BTreeSet::new());
    }
}
