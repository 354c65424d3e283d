//! Creates the service worker of the site: the modules of workbox and `src/service_worker/worker.js`, combined into one
//! script, so that nothing is loaded from other hosts.

use std::fs;
use std::path::Path;

use crate::error::Error;
use crate::service_worker::{self, PAGES, SCRIPT};

const SOURCE: &str = "src/service_worker/worker.js";
/// The modules of workbox in dependency order.
const MODULES: [&str; 4] = ["workbox-core", "workbox-routing", "workbox-strategies", "workbox-precaching"];

/// Returns the tag in the page's head that announces the service worker (`src/store/site_copy.rs`).
pub fn mark() -> String {
    format!("<meta name=\"service-worker\" content=\"/{SCRIPT}\">")
}

/// Writes the script for the files in `site`, which must be complete except for this script. `packages` is the folder
/// with the packages installed by npm.
///
/// # Errors
/// Returns an error when a file cannot be read or written.
pub fn write(root: &Path, packages: &Path, site: &Path) -> Result<(), Error> {
    let modules = MODULES.map(|module| packages.join(module).join("build").join(format!("{module}.prod.js")));
    let mut code = format!("self.PAGES={PAGES:?};\n");
    for file in modules.iter().chain([&root.join(SOURCE)]) {
        let text = fs::read_to_string(file).map_err(Error::file("read", file))?;
        // The source maps of the modules are not served.
        let lines = text.lines().filter(|line| !line.starts_with("//# sourceMappingURL="));
        code.extend(lines.flat_map(|line| [line, "\n"]));
    }
    service_worker::write(site, &code)
}

/// Turns the complete site in the folder `site` into one without a service worker, as if npm had been missing.
///
/// # Errors
/// Returns an error when a file cannot be read or written.
pub fn remove(root: &Path, site: &Path) -> Result<(), Error> {
    let page = site.join("index.html");
    let html = fs::read_to_string(&page).map_err(Error::file("read", &page))?;
    fs::write(&page, html.replace(&mark(), "")).map_err(Error::file("write", &page))?;
    service_worker::write_removal(root, site)
}
