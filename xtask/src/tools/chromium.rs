//! The browser for tests, and its WebDriver server.

use std::env;
use std::path::{Path, PathBuf};

use super::debian::DebianPackages;
use super::{on_path, version, version_line};
use crate::failure::Failure;

/// The possible names of the browser on PATH.
const BROWSERS: [&str; 4] = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];

pub const PACKAGES: DebianPackages = DebianPackages {
    what: "Chromium with chromedriver",
    names: &["chromium", "chromium-driver"],
    megabytes: 100,
    elsewhere: "a Chrome or Chromium, and the chromedriver of the same version on PATH or in CHROMEDRIVER",
    is_installed: || chosen_driver().is_some() || on_path("chromedriver").zip(browser()).is_some(),
};

/// A Chromium without a user interface, which needs a third of the processor time. Only Debian has a package with it.
pub const SHELL: DebianPackages = DebianPackages {
    what: "Chromium without a user interface",
    names: &["chromium-headless-shell"],
    megabytes: 60,
    elsewhere: "chrome-headless-shell, in the version of the browser, on PATH",
    is_installed: || shell().is_some(),
};
const SHELLS: [&str; 2] = ["chromium-headless-shell", "chrome-headless-shell"];

/// Finds the Chromium without a user interface that fits `driver`, or installs it. Tests run without it too, but take
/// longer.
pub fn headless_shell(driver: &Path) -> Option<PathBuf> {
    SHELL.ensure().ok()?;
    let shell = shell()?;
    // The shell has no option that prints its version. Debian's packages always have the same one.
    (shell.parent() == driver.parent()).then_some(shell)
}

/// Finds the driver, or installs it together with the browser. `CHROMEDRIVER` selects another one.
///
/// # Errors
/// Returns an error when the driver is missing and this is not Debian or not root, or when the versions of driver and
/// browser do not match.
pub fn ensure() -> Result<PathBuf, Failure> {
    if let Some(driver) = chosen_driver() {
        return Ok(driver);
    }

    PACKAGES.ensure()?;
    let driver = on_path("chromedriver").unwrap_or_default();
    let browser = browser().unwrap_or_default();
    match (major(&driver), major(&browser)) {
        (Some(driver_version), Some(browser_version)) if driver_version != browser_version => Err(Failure::Missing {
            what: format!("a chromedriver for {}", browser.display()),
            why: format!("the browser is version {browser_version}, {} is {driver_version}", driver.display()),
            advice: "install both in the same version, or name another driver in CHROMEDRIVER".into(),
        }),
        _ => Ok(driver),
    }
}

fn chosen_driver() -> Option<PathBuf> {
    env::var_os("CHROMEDRIVER").filter(|driver| !driver.is_empty()).map(PathBuf::from)
}

fn browser() -> Option<PathBuf> {
    BROWSERS.iter().find_map(|name| on_path(name))
}

fn shell() -> Option<PathBuf> {
    SHELLS.iter().find_map(|name| on_path(name))
}

fn major(program: &Path) -> Option<u32> {
    version::major(version::first(&version_line(program)?)?)
}
