//! Installs packages from npm in the versions of a lock file: from `xtask/npm`, `wasm-opt` for a release,
//! and axe-core, which checks the accessibility of a page; from `xtask/clients`, the clients that a benchmark compares
//! with the application's own client.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use sha2::{Digest as _, Sha256};

use super::debian::DebianPackages;
use super::{on_path, version, version_line};
use crate::failure::Failure;
use crate::process;
use crate::workspace::Workspace;

/// The files that npm reads in each of these folders.
const FILES: [&str; 2] = ["package.json", "package-lock.json"];
/// The name of a marker file that is written after a complete installation.
const MARK: &str = "installed";

const NODE: DebianPackages = DebianPackages {
    what: "Node with npm",
    names: &["nodejs", "npm"],
    megabytes: 60,
    elsewhere: "Node with npm (https://nodejs.org)",
    is_installed: || on_path("npm").is_some(),
};

/// The oldest major version of Node on which the clients are measured.
const OLDEST_NODE: u32 = 26;

/// Packages that are installed together.
struct Set {
    /// The name of the folder in `xtask`.
    folder: &'static str,
    /// The description for the user.
    what: &'static str,
    /// The approximate download size in megabytes.
    megabytes: u32,
}

const TOOLS: Set = Set { folder: "npm", what: "wasm-opt and axe-core", megabytes: 30 };
const CLIENTS: Set = Set { folder: "clients", what: "the clients for the comparison", megabytes: 30 };

impl Set {
    /// Returns the folder of the repository with the list of the packages.
    fn source(&self, workspace: &Workspace) -> PathBuf {
        workspace.root.join("xtask").join(self.folder)
    }

    /// Returns the folder of the cache into which the packages are installed.
    fn root(&self, workspace: &Workspace) -> Result<PathBuf, Failure> {
        Ok(super::folder(workspace, self.folder, &hash_of_lock(&self.source(workspace))?))
    }
}

/// The folder with the packages installed by npm.
pub struct Packages(PathBuf);

impl Packages {
    /// Returns the folder that contains one subfolder per package.
    pub fn folder(&self) -> &Path {
        &self.0
    }

    /// Returns the folder of `wasm-opt`.
    pub fn programs(&self) -> PathBuf {
        self.0.join(".bin")
    }

    pub fn axe_script(&self) -> PathBuf {
        self.0.join("axe-core").join("axe.min.js")
    }
}

/// The folder with the installed clients, and the path of Node.
pub struct Clients {
    packages: PathBuf,
    node: PathBuf,
}

impl Clients {
    /// Bundles `source` and its imports for `platform` ("browser" or "node") into `target`.
    ///
    /// # Errors
    /// Returns an error when the bundler cannot be started or fails.
    pub fn bundle(&self, source: &Path, platform: &str, target: &Path) -> Result<(), Failure> {
        let mut command = Command::new(&self.node);
        command.arg(self.packages.join("esbuild").join("bin").join("esbuild")).arg(source);
        command.args(["--bundle", "--log-level=warning", &format!("--platform={platform}")]);
        command.arg(format!("--outfile={}", target.display())).env("NODE_PATH", &self.packages);
        if platform == "node" {
            // Some of the packages still load Node's modules with `require`.
            let require =
                "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);";
            command.args(["--format=esm", &format!("--banner:js={require}")]);
        }
        process::run("bundling the clients to measure", &mut command, "see the messages above")
    }
}

/// Installs the packages into the project's cache, unless those of this lock file are already installed.
///
/// # Errors
/// Returns an error when the packages are missing, and npm fails or can neither be found nor installed.
pub fn ensure(workspace: &Workspace) -> Result<Packages, Failure> {
    Ok(Packages(install(workspace, &TOOLS)?))
}

/// Describes what [`ensure`] would install.
pub fn to_install(workspace: &Workspace) -> Vec<String> {
    if TOOLS.root(workspace).is_ok_and(|root| root.join(MARK).is_file()) {
        return Vec::new();
    }
    let packages = format!("{}: with npm, about {} MB", TOOLS.what, TOOLS.megabytes);
    NODE.to_install().into_iter().chain([packages]).collect()
}

/// Installs the packages that a release uses. Returns `None` if Node is not on PATH, or if npm is not and the packages
/// are not installed yet. A release can be built without them.
///
/// # Errors
/// Returns an error when npm fails.
pub fn for_release(workspace: &Workspace) -> Result<Option<Packages>, Failure> {
    // `wasm-opt` is a script for Node.
    if on_path("node").is_none() {
        return Ok(None);
    }
    match ensure(workspace) {
        Ok(packages) => Ok(Some(packages)),
        Err(Failure::Missing { .. }) => Ok(None),
        Err(failure) => Err(failure),
    }
}

/// Installs the clients for the benchmark, which also need Node.
///
/// # Errors
/// Returns an error when Node is missing or too old, or when the packages are missing and npm is missing or fails.
pub fn clients(workspace: &Workspace) -> Result<Clients, Failure> {
    let missing = |why: String| Failure::Missing {
        what: format!("Node {OLDEST_NODE} or newer"),
        why: format!("the clients for the comparison are bundled in Node, where one of them also runs, and {why}"),
        advice: "install Node with npm (https://nodejs.org), then try again".into(),
    };
    let node = on_path("node").ok_or_else(|| missing("it is not on PATH".into()))?;
    let reported = version_line(&node).unwrap_or_default();
    // The output has the form `v26.15.1`.
    if version::major(reported.trim_start_matches('v')).is_none_or(|major| major < OLDEST_NODE) {
        return Err(missing(format!("{} reports version “{}”", node.display(), reported.trim())));
    }
    Ok(Clients { packages: install(workspace, &CLIENTS)?, node })
}

fn install(workspace: &Workspace, set: &Set) -> Result<PathBuf, Failure> {
    let source = set.source(workspace);
    let root = set.root(workspace)?;
    let packages = root.join("node_modules");
    let mark = root.join(MARK);
    if mark.is_file() {
        return Ok(packages);
    }
    NODE.ensure()?;
    println!("{}: installing with npm, about {} MB", set.what, set.megabytes);
    fs::create_dir_all(&root).map_err(Failure::file("create", &root))?;
    for name in FILES {
        let file = source.join(name);
        fs::copy(&file, root.join(name)).map_err(Failure::file("copy", &file))?;
    }
    let mut command = Command::new("npm");
    // None of the packages needs an installation script.
    command.args(["ci", "--ignore-scripts", "--no-audit", "--no-fund"]).current_dir(&root);
    process::run("installing npm's packages", &mut command, "check that npm can reach its registry, then try again")?;
    fs::write(&mark, "").map_err(Failure::file("write", &mark))?;
    Ok(packages)
}

/// Returns the hash of the lock file, so that each version of it has a separate folder.
fn hash_of_lock(source: &Path) -> Result<String, Failure> {
    let lock = source.join("package-lock.json");
    let text = fs::read(&lock).map_err(Failure::file("read", &lock))?;
    Ok(Sha256::digest(text)[..8].iter().map(|byte| format!("{byte:02x}")).collect())
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{CLIENTS, Set, TOOLS};

    #[test]
    fn the_lock_files_pin_every_package_by_its_content_and_name_no_registry() {
        [TOOLS, CLIENTS].iter().for_each(pins_every_package);
    }

    fn pins_every_package(set: &Set) {
        let lock = Path::new(set.folder).join("package-lock.json");
        let text = std::fs::read_to_string(lock).unwrap_or_default();
        let lock: serde_json::Value = serde_json::from_str(&text).unwrap_or_default();
        let packages = lock["packages"].as_object().cloned().unwrap_or_default();
        assert!(packages.len() > 1, "{text}");
        for (name, package) in packages.iter().filter(|(name, _)| !name.is_empty()) {
            assert!(package["integrity"].as_str().is_some_and(|hash| hash.starts_with("sha512-")), "{name}");
            assert!(package["resolved"].is_null(), "{name} names a registry");
        }
    }
}
