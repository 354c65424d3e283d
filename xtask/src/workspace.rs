//! The locations of the repository, cargo's target folder and the project's cache.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde::Deserialize;

use crate::failure::Failure;

/// The name of this project's folder in the cache.
const CACHE_NAME: &str = "vcube-raft-frontend";

/// The repository and related folders.
pub struct Workspace {
    /// The absolute path of the repository's root.
    pub root: PathBuf,
    /// The absolute path of cargo's target folder.
    pub target: PathBuf,
    /// `$XDG_CACHE_HOME/vcube-raft-frontend`, or a folder in `~/.cache`.
    pub cache: PathBuf,
}

impl Workspace {
    /// # Errors
    /// Returns an error when cargo cannot read the workspace, or when neither the home folder nor `XDG_CACHE_HOME` is
    /// known.
    pub fn find() -> Result<Self, Failure> {
        // Cargo sets this variable at run time. The value from compile time is used when the binary is started
        // directly.
        let manifest =
            env::var_os("CARGO_MANIFEST_DIR").map_or_else(|| env!("CARGO_MANIFEST_DIR").into(), PathBuf::from);
        let root = manifest.parent().unwrap_or(&manifest).to_owned();
        let target = target_of(&root)?;
        let cache = cache_home(env::var_os("XDG_CACHE_HOME").map(PathBuf::from), env::home_dir())?.join(CACHE_NAME);
        Ok(Self { root, target, cache })
    }

    /// Returns the version of `package` in Cargo.lock.
    ///
    /// # Errors
    /// Returns an error when the file cannot be read or does not contain the package.
    pub fn locked_version(&self, package: &str) -> Result<String, Failure> {
        let path = self.root.join("Cargo.lock");
        let text = fs::read_to_string(&path).map_err(Failure::file("read", &path))?;
        locked_version(&text, package)
            .ok_or_else(|| Failure::unexpected(&path, format!("the package {package} is not in it")))
    }

    /// Formats a path for the user: relative to the repository if it is inside.
    pub fn shown(&self, path: &Path) -> String {
        path.trim_prefix(&self.root).display().to_string()
    }
}

/// Returns cargo's target folder, which can be set in the environment and in several configuration files.
fn target_of(root: &Path) -> Result<PathBuf, Failure> {
    #[derive(Deserialize)]
    struct Metadata {
        target_directory: PathBuf,
    }
    let mut command = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.args(["metadata", "--no-deps", "--format-version", "1"]).current_dir(root);
    let output = command.output().map_err(Failure::file("run cargo metadata in", root))?;
    let metadata: Metadata = serde_json::from_slice(&output.stdout)
        .map_err(|_| Failure::unexpected(root, String::from_utf8_lossy(&output.stderr).into_owned()))?;
    Ok(metadata.target_directory)
}

fn cache_home(configured: Option<PathBuf>, home: Option<PathBuf>) -> Result<PathBuf, Failure> {
    // The specification requires that relative paths are ignored.
    configured.filter(|path| path.is_absolute()).or_else(|| home.map(|home| home.join(".cache"))).ok_or_else(|| {
        Failure::Missing {
            what: "a folder for tools".into(),
            why: "neither HOME nor XDG_CACHE_HOME is set".into(),
            advice: "set XDG_CACHE_HOME to a folder that this user may write to".into(),
        }
    })
}

fn locked_version(lock: &str, package: &str) -> Option<String> {
    let name = format!("name = \"{package}\"");
    let mut lines = lock.lines().skip_while(|line| *line != name);
    lines.next()?;
    let version = lines.next()?.strip_prefix("version = \"")?;
    version.strip_suffix('"').map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOCK: &str = "[[package]]\nname = \"wasm-bindgen-futures\"\nversion = \"0.4.80\"\n\n\
                        [[package]]\nname = \"wasm-bindgen\"\nversion = \"0.2.130\"\nsource = \"registry\"\n";

    #[test]
    fn a_locked_version_is_that_of_the_very_package() {
        assert_eq!(locked_version(LOCK, "wasm-bindgen").as_deref(), Some("0.2.130"));
        assert_eq!(locked_version(LOCK, "wasm").as_deref(), None);
    }

    #[test]
    fn a_relative_cache_folder_is_ignored() {
        let home = Some(PathBuf::from("/home/someone"));
        let relative = cache_home(Some("cache".into()), home.clone()).ok();
        assert_eq!(relative.as_deref(), Some(Path::new("/home/someone/.cache")));
        let absolute = cache_home(Some("/cache".into()), home).ok();
        assert_eq!(absolute.as_deref(), Some(Path::new("/cache")));
        assert!(cache_home(None, None).is_err());
    }
}
