//! Tools from crates.io, installed as a binary if `cargo binstall` or conda is available and has one, otherwise built
//! from source.

use std::path::{Path, PathBuf};
use std::process::Command;

use super::{folder, is_executable, on_path, version, version_line};
use crate::estimate::Cost;
use crate::jobs::Job;
use crate::process;
use crate::workspace::Workspace;

/// The profile for tools that are built from source. They have little to compute: a light build is finished minutes
/// earlier and costs about a second when the tool runs.
const LIGHT_PROFILE: [(&str, &str); 5] = [
    ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0"),
    ("CARGO_PROFILE_RELEASE_LTO", "off"),
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"),
    ("CARGO_PROFILE_RELEASE_DEBUG", "false"),
    ("CARGO_PROFILE_RELEASE_STRIP", "true"),
];

/// The programs that install packages from conda-forge, all with the same arguments.
const CONDA: [&str; 3] = ["micromamba", "mamba", "conda"];

/// Which versions of a tool are accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Accepts {
    /// Exactly the version that would be installed.
    Exactly,
    /// The version that would be installed, and later patch releases of it.
    Fixes,
}

/// A tool that cargo can install.
pub struct CargoTool {
    /// The name on crates.io.
    pub package: &'static str,
    /// The name in the cache.
    pub folder: &'static str,
    /// The programs that it installs. The first one is asked for its version.
    pub programs: &'static [&'static str],
    /// The version to install.
    pub version: String,
    /// Which versions are accepted from PATH.
    pub accepts: Accepts,
    /// Whether conda-forge has a package of the same name.
    pub on_conda_forge: bool,
    /// Whether to build with the lock file of the release.
    pub locked: bool,
    /// The features to build with instead of the default ones, separated by commas.
    pub features: Option<&'static str>,
    /// The libraries in which it spends its time. Only these are optimised.
    pub optimised: &'static [&'static str],
    pub cost: Cost,
}

/// Where a tool was found.
#[derive(Debug, PartialEq, Eq)]
pub enum Found {
    OnPath,
    /// Installed in this folder of the cache.
    Cached(PathBuf),
    Missing,
}

impl CargoTool {
    /// Looks for the tool on PATH and then in the project's cache.
    pub fn find(&self, workspace: &Workspace) -> Found {
        let beside = |main: PathBuf| main.parent().is_some_and(|bin| self.is_complete(bin, self.accepts));
        if on_path(self.programs[0]).is_some_and(beside) {
            return Found::OnPath;
        }
        let bin = self.root(workspace).join("bin");
        if self.is_complete(&bin, Accepts::Exactly) { Found::Cached(bin) } else { Found::Missing }
    }

    /// Describes the tool if it has to be installed.
    pub fn to_install(&self, workspace: &Workspace) -> Option<String> {
        let is_missing = self.find(workspace) == Found::Missing;
        is_missing.then(|| format!("{} {}: into {}", self.package, self.version, self.root(workspace).display()))
    }

    /// Returns the folder of the cache into which the tool is installed.
    pub fn root(&self, workspace: &Workspace) -> PathBuf {
        folder(workspace, self.folder, &self.version)
    }

    fn is_complete(&self, bin: &Path, accepts: Accepts) -> bool {
        self.programs.iter().all(|program| is_executable(&bin.join(program)))
            && version_line(&bin.join(self.programs[0]))
                .is_some_and(|line| version::first(&line).is_some_and(|found| does(found, &self.version, accepts)))
    }

    /// Installs a prebuilt binary if a program is available that can download one. If this fails, the program prints
    /// the reason itself, and the tool remains missing.
    pub fn fetch(&self, workspace: &Workspace) {
        for mut command in self.downloads(workspace) {
            println!("{} {}: looking for a prebuilt binary", self.package, self.version);
            if process::run(self.package, &mut command, "").is_ok() {
                return;
            }
        }
    }

    fn downloads(&self, workspace: &Workspace) -> Vec<Command> {
        let root = self.root(workspace);
        let binstall = on_path("cargo-binstall").map(|_| {
            let mut command = Command::new("cargo");
            command.args(["binstall", "--no-confirm", "--disable-strategies", "compile", "--root"]).arg(&root);
            command.arg(format!("{}@{}", self.package, self.version));
            command
        });
        let conda = CONDA.into_iter().find_map(on_path).filter(|_| self.on_conda_forge).map(|conda| {
            let mut command = Command::new(conda);
            command.args(["create", "--quiet", "--yes", "--override-channels", "--channel", "conda-forge", "--prefix"]);
            command.arg(&root).arg(format!("{}={}", self.package, self.version));
            command
        });
        binstall.into_iter().chain(conda).collect()
    }

    /// Returns the job that builds the tool from source.
    pub fn build(&self, workspace: &Workspace) -> Job {
        // The builds beside it end with a long crate on one core. With a low priority, this one is left for the other cores.
        let mut command = Command::new("nice");
        command
            .args(["-n", "19", "cargo", "install", self.package, "--version", &self.version, "--root"])
            .arg(self.root(workspace));
        if self.locked {
            command.arg("--locked");
        }
        if let Some(features) = self.features {
            command.args(["--no-default-features", "--features", features]);
        }
        // A separate target folder, so that the tools can share compiled dependencies.
        command.env("CARGO_TARGET_DIR", workspace.cache.join("tools-target"));
        command.envs(LIGHT_PROFILE);
        for library in self.optimised {
            command.args(["--config", &format!("profile.release.package.{library}.opt-level=1")]);
        }
        Job {
            name: self.package.to_owned(),
            command,
            cost: self.cost,
            advice: format!(
                "read cargo's message above; when crates.io is out of reach, put {} {} on PATH yourself",
                self.programs.join(" and "),
                self.version
            ),
        }
    }
}

/// Returns whether the version `found` is acceptable where `wanted` is required.
fn does(found: &str, wanted: &str, accepts: Accepts) -> bool {
    let parts = |version: &str| -> Vec<u32> { version.split('.').filter_map(|part| part.parse().ok()).collect() };
    match (accepts, parts(found).as_slice(), parts(wanted).as_slice()) {
        (Accepts::Fixes, [major, minor, fix, ..], [wanted_major, wanted_minor, wanted_fix, ..]) => {
            (major, minor) == (wanted_major, wanted_minor) && fix >= wanted_fix
        }
        _ => found == wanted,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_fix_of_a_tool_does_where_fixes_are_accepted_and_nothing_else_does() {
        let fixes = |found| does(found, "0.21.14", Accepts::Fixes);
        assert!(fixes("0.21.14") && fixes("0.21.20"));
        assert!(!fixes("0.21.13") && !fixes("0.22.0") && !fixes("1.21.14") && !fixes("unknown"));
        assert!(does("0.2.130", "0.2.130", Accepts::Exactly));
        assert!(!does("0.2.131", "0.2.130", Accepts::Exactly));
    }
}
