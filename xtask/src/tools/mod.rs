//! Provides the tools that a task needs besides Rust: uses the user's own installation, or installs into the
//! project's cache.
//!
//! Invariants: a tool that is available in an accepted version is never installed again; the user's own installations
//! are never modified; every failure states the step, the command and what to do.

mod cargo_tool;
mod chromium;
mod debian;
mod need;
mod npm;
mod other_browsers;
mod schemathesis;
mod servers;
mod version;
mod wasm_target;

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use cargo_tool::{Accepts, CargoTool, Found};
pub use debian::obstacle;
pub use need::Need;
use npm::Packages;
pub use npm::clients;
pub use servers::{ETCD, LOAD_TOOLS, PROXIES};

use crate::estimate::Cost;
use crate::failure::Failure;
use crate::jobs::{self, Job};
use crate::process;
use crate::workspace::Workspace;

const TRUNK_VERSION: &str = "0.22.1";
/// The seconds of one slow core that trunk needs to make a page of what was built beside it.
const ASSEMBLING_SECONDS: u32 = 30;

/// The available tools. Programs started with [`Toolbox::command`] find them first on their PATH.
pub struct Toolbox {
    folders: Vec<PathBuf>,
    /// The path of the WebDriver server, if requested.
    pub chromedriver: Option<PathBuf>,
    /// The path of a browser without a user interface, if requested and available.
    pub headless_shell: Option<PathBuf>,
    /// The path of axe-core, which checks the accessibility of a page, if requested.
    pub axe: Option<PathBuf>,
    /// The folder with the packages installed by npm, if an optimised build was requested and Node is available.
    pub packages: Option<PathBuf>,
}

impl Toolbox {
    /// Creates a toolbox that contains only the user's own installations.
    pub fn new() -> Self {
        Self { folders: Vec::new(), chromedriver: None, headless_shell: None, axe: None, packages: None }
    }

    /// Adds the tools for `trunk build`, and runs the builds in `beside` in parallel with their installation.
    /// `optimised` builds also need `wasm-opt`.
    ///
    /// # Errors
    /// Returns an error when a tool can neither be found nor installed, or when one of the builds fails.
    pub fn with_trunk(mut self, workspace: &Workspace, optimised: bool, beside: Vec<Job>) -> Result<Self, Failure> {
        let tools = [trunk(), wasm_bindgen(workspace)?];
        self.install(workspace, &tools, beside)?;
        if optimised {
            self.take(&npm::ensure(workspace)?);
        }
        Ok(self)
    }

    /// Adds the packages from npm that a release uses. If Node or npm is not on PATH, prints what the site will lack.
    ///
    /// # Errors
    /// Returns an error when npm fails.
    pub fn with_packages_of_a_release(mut self, workspace: &Workspace) -> Result<Self, Failure> {
        match npm::for_release(workspace)? {
            Some(packages) => self.take(&packages),
            None if self.has("wasm-opt") => {}
            None => println!("Without Node and npm on PATH there is no wasm-opt, and the code of the site is larger."),
        }
        Ok(self)
    }

    fn take(&mut self, packages: &Packages) {
        self.add(Some(packages.programs()));
        self.packages = Some(packages.folder().to_owned());
    }

    /// Adds `wasm-bindgen` and its test runner, in exactly the version in Cargo.lock.
    ///
    /// # Errors
    /// Returns an error when they can neither be found nor installed.
    pub fn with_bindgen(mut self, workspace: &Workspace) -> Result<Self, Failure> {
        self.provide(workspace, Need::Bindgen)?;
        Ok(self)
    }

    fn install(&mut self, workspace: &Workspace, tools: &[CargoTool], beside: Vec<Job>) -> Result<(), Failure> {
        wasm_target::ensure(workspace)?;
        let is_missing = |tool: &&CargoTool| tool.find(workspace) == Found::Missing;
        tools.iter().filter(is_missing).for_each(|tool| tool.fetch(workspace));
        let missing: Vec<&CargoTool> = tools.iter().filter(is_missing).collect();
        if !missing.is_empty() || !beside.is_empty() {
            let builds: Vec<Job> = missing.iter().map(|tool| tool.build(workspace)).collect();
            let names: Vec<&str> = builds.iter().chain(&beside).map(|job| job.name.as_str()).collect();
            println!("Building {}", names.join(", "));
            if !builds.is_empty() {
                println!("Tools are built once, and kept in {}", workspace.cache.join("tools").display());
            }
            let afterwards = if beside.is_empty() { 0 } else { ASSEMBLING_SECONDS };
            jobs::run(vec![builds, beside], afterwards)?;
        }
        for tool in tools {
            match tool.find(workspace) {
                Found::OnPath => {}
                Found::Cached(bin) => self.add(Some(bin)),
                Found::Missing => return Err(unusable(workspace, tool)),
            }
        }
        Ok(())
    }

    /// Adds a browser and its driver.
    ///
    /// # Errors
    /// Returns an error when they can neither be found nor installed.
    pub fn with_browser(mut self, workspace: &Workspace) -> Result<Self, Failure> {
        self.provide(workspace, Need::Chromium)?;
        Ok(self)
    }

    fn add(&mut self, folder: Option<PathBuf>) {
        self.folders.extend(folder.filter(|folder| !self.folders.contains(folder)));
    }

    /// Returns whether `program` is among these tools or on PATH.
    pub fn has(&self, program: &str) -> bool {
        self.folders.iter().any(|folder| is_executable(&folder.join(program))) || on_path(program).is_some()
    }

    /// Creates a command that runs in the repository, with these tools first on its PATH.
    pub fn command(&self, workspace: &Workspace, program: &str) -> Command {
        let mut command = Command::new(program);
        command.current_dir(&workspace.root).env("PATH", self.path());
        // `cargo run` sets these for xtask itself. The build script of ring watches them, so that everything above it would be
        // compiled again whenever somebody alternates between `cargo xtask` and plain cargo.
        let is_of_xtask = |name: &str| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
        for (name, _) in env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_of_xtask)) {
            command.env_remove(name);
        }
        if let Some(driver) = &self.chromedriver {
            command.env("CHROMEDRIVER", driver);
        }
        command
    }

    fn path(&self) -> std::ffi::OsString {
        let inherited = env::var_os("PATH").unwrap_or_default();
        let all = self.folders.iter().cloned().chain(env::split_paths(&inherited));
        // A folder whose name contains the separator cannot be added to PATH. The inherited PATH is used instead.
        env::join_paths(all).unwrap_or(inherited)
    }
}

fn trunk() -> CargoTool {
    CargoTool {
        package: "trunk",
        folder: "trunk",
        programs: &["trunk"],
        version: TRUNK_VERSION.to_owned(),
        accepts: Accepts::Fixes,
        on_conda_forge: true,
        locked: true,
        // Without the check for new versions. TLS is not needed with `--offline`, but trunk does not compile without it.
        features: Some("rustls"),
        optimised: &[],
        cost: Cost { crates: 485, seconds: 700, last: "trunk", last_seconds: 30 },
    }
}

fn wasm_bindgen(workspace: &Workspace) -> Result<CargoTool, Failure> {
    Ok(CargoTool {
        package: "wasm-bindgen-cli",
        folder: "wasm-bindgen",
        programs: &["wasm-bindgen", "wasm-bindgen-test-runner"],
        version: workspace.locked_version("wasm-bindgen")?,
        // The output of the crate can only be processed by the tool of the same version.
        accepts: Accepts::Exactly,
        on_conda_forge: false,
        // Version 0.2.130 was released with a lock file that does not build.
        locked: false,
        features: Some(""),
        // These read and write the application after every edit.
        optimised: &[
            "foldhash",
            "hashbrown",
            "id-arena",
            "indexmap",
            "leb128",
            "leb128fmt",
            "rustc-demangle",
            "walrus",
            "wasm-bindgen-cli-support",
            "wasm-encoder",
            "wasmparser",
        ],
        cost: Cost { crates: 150, seconds: 270, last: "wasm-bindgen-cli", last_seconds: 70 },
    })
}

fn unusable(workspace: &Workspace, tool: &CargoTool) -> Failure {
    let root = tool.root(workspace);
    Failure::Missing {
        what: format!("{} {}", tool.programs.join(" and "), tool.version),
        why: format!("{} was installed into {}, but its programs do not run", tool.package, root.display()),
        advice: format!("remove {} and try again", root.display()),
    }
}

/// Returns the folder of the cache for one version of a tool. Its programs are in `bin`.
fn folder(workspace: &Workspace, tool: &str, version: &str) -> PathBuf {
    workspace.cache.join("tools").join(format!("{tool}-{version}"))
}

/// Returns the path of `program` on PATH.
pub fn on_path(program: &str) -> Option<PathBuf> {
    env::split_paths(&env::var_os("PATH")?).map(|folder| folder.join(program)).find(|path| is_executable(path))
}

fn are_on_path(programs: &[&str]) -> bool {
    programs.iter().all(|program| on_path(program).is_some())
}

fn is_executable(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt;
    path.metadata().is_ok_and(|meta| meta.is_file() && meta.permissions().mode() & 0o111 != 0)
}

/// Returns the output of `program --version`.
fn version_line(program: &Path) -> Option<String> {
    process::capture(Command::new(program).arg("--version"))
}
