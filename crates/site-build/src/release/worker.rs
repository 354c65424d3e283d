//! Creates the service worker of the site from `src/service_worker/worker.js`.

use std::fs;
use std::path::Path;

use super::{Chunks, as_javascript};
use crate::error::Error;
use crate::service_worker::{self, PAGES, SCRIPT};

const SOURCE: &str = "src/service_worker/worker.js";

/// Returns the tag in the page's head that announces the service worker (`src/store/site_copy.rs`).
pub fn mark() -> String {
    format!("<meta name=\"service-worker\" content=\"/{SCRIPT}\">")
}

/// Writes the script for the files in `site`, which must be complete except for this script. The `optional`
/// files are stored only when a page asks for their chunk.
///
/// # Errors
/// Returns an error when a file cannot be read or written.
pub fn write(root: &Path, site: &Path, optional: &Chunks) -> Result<(), Error> {
    let source = root.join(SOURCE);
    let code = fs::read_to_string(&source).map_err(Error::file("read", &source))?;
    service_worker::write(site, &format!("self.PAGES = {PAGES:?};\nself.CHUNKS = {};\n{code}", as_javascript(optional)))
}

/// Turns the complete site in the folder `site` into one without a service worker.
///
/// # Errors
/// Returns an error when a file cannot be read or written.
pub fn remove(root: &Path, site: &Path) -> Result<(), Error> {
    let page = site.join("index.html");
    let html = fs::read_to_string(&page).map_err(Error::file("read", &page))?;
    fs::write(&page, html.replace(&mark(), "")).map_err(Error::file("write", &page))?;
    service_worker::write_removal(root, site)
}
