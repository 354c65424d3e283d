//! Firefox and WebKitGTK with their WebDriver servers, for the page tests that run in every browser engine.

use super::cargo_tool::{Accepts, CargoTool};
use super::debian::DebianPackages;
use super::{are_on_path, on_path};
use crate::estimate::Cost;

/// Its driver is [`geckodriver`].
pub const FIREFOX: DebianPackages = DebianPackages {
    what: "Firefox",
    names: &["firefox-esr"],
    megabytes: 70,
    elsewhere: "a Firefox on PATH",
    is_installed: || on_path("firefox").is_some() || on_path("firefox-esr").is_some(),
};

/// WebKitGTK has no headless mode, so it runs in a virtual X server.
pub const WEBKIT: DebianPackages = DebianPackages {
    what: "WebKitGTK with WebKitWebDriver and xvfb-run",
    names: &["webkit2gtk-driver", "xvfb", "xauth"],
    megabytes: 90,
    elsewhere: "WebKitWebDriver, which is part of WebKitGTK, and xvfb-run on PATH",
    is_installed: || are_on_path(&["WebKitWebDriver", "xvfb-run"]),
};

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
        features: None,
        optimised: &[],
        cost: Cost { crates: 200, seconds: 220, last: "geckodriver", last_seconds: 10 },
    }
}
