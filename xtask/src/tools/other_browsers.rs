//! Firefox and WebKitGTK with their WebDriver servers, for the page tests that run in every browser engine.

use super::cargo_tool::{Accepts, CargoTool};
use super::debian::DebianPackages;
use super::on_path;
use crate::estimate::Cost;
use crate::failure::Failure;

/// The possible names of Firefox on PATH.
const FIREFOX: [&str; 2] = ["firefox", "firefox-esr"];

const FIREFOX_PACKAGES: DebianPackages =
    DebianPackages { what: "Firefox", names: &["firefox-esr"], megabytes: 70, elsewhere: "a Firefox on PATH" };

/// WebKitGTK has no headless mode, so it runs in a virtual X server.
const WEBKIT: [&str; 2] = ["WebKitWebDriver", "xvfb-run"];

const WEBKIT_PACKAGES: DebianPackages = DebianPackages {
    what: "WebKitGTK with WebKitWebDriver and xvfb-run",
    names: &["webkit2gtk-driver", "xvfb", "xauth"],
    megabytes: 90,
    elsewhere: "WebKitWebDriver, which is part of WebKitGTK, and xvfb-run on PATH",
};

/// Finds Firefox, or installs it. Its driver is [`geckodriver`].
///
/// # Errors
/// Returns an error when Firefox is missing and this is not Debian or not root.
pub fn ensure_firefox() -> Result<(), Failure> {
    FIREFOX_PACKAGES.ensure(|| FIREFOX.iter().any(|name| on_path(name).is_some()))
}

/// Finds WebKitGTK with its driver, or installs them.
///
/// # Errors
/// Returns an error when they are missing and this is not Debian or not root.
pub fn ensure_webkit() -> Result<(), Failure> {
    WEBKIT_PACKAGES.ensure(|| WEBKIT.iter().all(|name| on_path(name).is_some()))
}

/// The driver of Firefox, which Debian does not package.
pub fn geckodriver() -> CargoTool {
    CargoTool {
        package: "geckodriver",
        folder: "geckodriver",
        programs: &["geckodriver"],
        version: "0.36.0".to_owned(),
        accepts: Accepts::Fixes,
        on_conda_forge: true,
        locked: true,
        bare: false,
        optimised: &[],
        cost: Cost { crates: 200, seconds: 220, last: "geckodriver", last_seconds: 10 },
    }
}
