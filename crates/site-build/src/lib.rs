//! Builds the site, in two parts:
//!
//! - [`complete`] adds what every site needs, whether trunk or a release build created it: the combined style sheet, the
//!   run-time configuration, the Content-Security-Policy, and a script that removes the service worker of an earlier
//!   build. trunk calls it through the program `post-build`.
//! - The feature `release` adds the release build: chunks, bindings, the service worker and compressed copies.
//!
//! Without that feature the package has two small dependencies, so that `trunk serve` starts quickly. It uses no Unix
//! API, so that trunk also works on Windows.

#[cfg(feature = "release")]
pub mod compress;
pub mod csp;
mod error;
pub mod files;
pub mod page;
#[cfg(feature = "release")]
mod release;
pub mod service_worker;
mod style;

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

pub use error::Error;
// Only for `cargo xtask test`.
#[cfg(feature = "release")]
#[doc(hidden)]
pub use release::build_quickly;
#[cfg(feature = "release")]
pub use release::{Bindings, Chunks, Effort, Kind, Release, START_PAGES, TARGET, Tools, build, remove_service_worker};

/// The environment variable with the path of a file to serve as `/config.json` instead of the default.
pub const CONFIG_VARIABLE: &str = "VCUBE_CONFIG";

/// Adds the style sheet, the run-time configuration, the Content-Security-Policy, and the script that removes an
/// earlier service worker to the site in `staging`. `root` is the repository that contains its source.
///
/// # Errors
/// Returns an error when a file cannot be read or written, or when the page does not have the expected structure.
pub fn complete(root: &Path, staging: &Path) -> Result<(), Error> {
    if let Some(config) = env::var_os(CONFIG_VARIABLE).filter(|path| !path.is_empty()).map(PathBuf::from) {
        fs::copy(&config, staging.join("config.json")).map_err(Error::file("copy", &config))?;
    }
    let index = staging.join("index.html");
    let html = fs::read_to_string(&index).map_err(Error::file("read", &index))?;
    let sheet = style::bundle(root)?;
    let (html, name) = complete_page(&html, &sheet).map_err(|problem| Error::unexpected(&index, problem))?;
    let file = staging.join(name);
    fs::write(&file, sheet).map_err(Error::file("write", &file))?;
    fs::write(&index, html).map_err(Error::file("write", &index))?;
    service_worker::write_removal(root, staging)
}

/// Returns the completed page, and the name under which it links `sheet`.
fn complete_page(html: &str, sheet: &str) -> Result<(String, String), page::Problem> {
    // Browsers normalise line ends before they hash a script, and git may have written other line ends on Windows.
    let html = html.replace("\r\n", "\n");
    let (html, name) = style::link(&html, sheet)?;
    let html = page::without_preload_integrity(&page::settle_reload_script(&page::without_comments(&html)));
    // The policy comes last, because a script that changes after it was hashed does not run.
    Ok((csp::insert(&html)?, name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_is_the_same_whatever_ends_its_lines() {
        let html = "<head>\n<link rel=stylesheet href=/style.css>\n<script>one\ntwo</script>\n</head>";
        let page = complete_page(html, "a{}").map(|(page, _)| page);
        assert!(page.as_ref().is_ok_and(|page| page.contains("'sha256-")), "{page:?}");
        assert_eq!(complete_page(&html.replace('\n', "\r\n"), "a{}").map(|(page, _)| page), page);
    }

    #[test]
    fn this_package_uses_no_unix_api() {
        let folder = Path::new(".");
        let sources = files::files_below(&folder.join("src")).into_iter().flatten();
        let mut read = 0;
        for path in sources.chain([folder.join("Cargo.toml")]) {
            let text = fs::read_to_string(&path).unwrap_or_default();
            read += usize::from(!text.is_empty());
            for unix in [concat!("os::", "unix"), concat!("ni", "x::"), concat!("\nni", "x"), concat!("cfg(", "unix)")]
            {
                assert!(!text.contains(unix), "{} names {unix}", path.display());
            }
        }
        assert!(read >= 6, "only {read} files were read");
    }
}
