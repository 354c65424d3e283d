//! Runs trunk.

use std::path::Path;
use std::process::Command;

use crate::failure::Failure;
use crate::process;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

/// The parameters of a build.
#[derive(Clone, Copy)]
pub struct Site<'a> {
    /// Whether to use the release profile, which optimises for size.
    pub release: bool,
    /// The cargo features of the application, separated by commas.
    pub features: &'a str,
    /// The folder for the site.
    pub dist: &'a Path,
}

const ADVICE: &str = "read the messages above, starting with the first error";

/// Builds the site with a single wasm file.
///
/// # Errors
/// Returns an error when the build fails or is interrupted.
pub fn build(workspace: &Workspace, tools: &Toolbox, site: Site<'_>) -> Result<(), Failure> {
    fetch_dependencies(workspace, tools)?;
    process::run("building the site", &mut command(workspace, tools, "build", site), ADVICE)
}

/// Returns the command that serves the site on the loopback interface and rebuilds it when a file changes.
///
/// # Errors
/// Returns an error when the application's dependencies cannot be fetched.
pub fn serve(workspace: &Workspace, tools: &Toolbox, site: Site<'_>, port: u16) -> Result<Command, Failure> {
    fetch_dependencies(workspace, tools)?;
    let mut command = command(workspace, tools, "serve", site);
    command.arg("--port").arg(port.to_string()).args(["--address", "127.0.0.1"]);
    Ok(command)
}

fn command(workspace: &Workspace, tools: &Toolbox, task: &str, site: Site<'_>) -> Command {
    let mut command = tools.command(workspace, "trunk");
    // Without `--offline`, trunk would download its own copies of tools that are already available.
    command.args(["--offline", "--skip-version-check", task, "--dist"]).arg(site.dist);
    if site.release {
        command.arg("--release");
    }
    if !site.features.is_empty() {
        command.args(["--features", site.features]);
    }
    // Both trunk and cargo read this variable, but trunk accepts only `true` and `false`.
    command.env_remove("NO_COLOR");
    command
}

/// Fetches the dependencies in advance, because trunk passes `--offline` on to cargo.
fn fetch_dependencies(workspace: &Workspace, tools: &Toolbox) -> Result<(), Failure> {
    let mut command = tools.command(workspace, "cargo");
    command.args(["fetch", "--quiet"]);
    process::run("fetching dependencies", &mut command, "check that cargo can reach crates.io, then try again")
}

#[cfg(test)]
mod tests {
    use std::path::{Path, PathBuf};

    /// Folders written by cargo, trunk and git. If trunk watched them, its watcher would crash or trigger endless
    /// builds.
    const WRITTEN: [&str; 3] = ["target", "dist", ".git"];
    /// The sources of the application.
    const SOURCES: [&str; 7] = ["src", "style", "crates", "index.html", "Cargo.toml", "Cargo.lock", "Trunk.toml"];

    fn root() -> PathBuf {
        Path::new("..").canonicalize().unwrap_or_default()
    }

    fn configuration() -> toml::Table {
        std::fs::read_to_string(root().join("Trunk.toml")).ok().and_then(|text| text.parse().ok()).unwrap_or_default()
    }

    #[test]
    fn trunk_watches_every_source_and_nothing_that_is_written_by_a_build() {
        let configuration = configuration();
        let watch = configuration.get("watch").and_then(|watch| watch.get("watch")?.as_array());
        let watched: Vec<&str> = watch.into_iter().flatten().filter_map(toml::Value::as_str).collect();
        let there: Vec<&str> = SOURCES.into_iter().filter(|name| root().join(name).exists()).collect();
        let sorted = |mut names: Vec<&str>| {
            names.sort_unstable();
            names.join(" ")
        };
        assert_eq!(sorted(watched.clone()), sorted(there), "trunk refuses to start when one is missing");
        for path in watched.into_iter().map(|name| root().join(name)) {
            assert!(path.starts_with(root()) && path != root(), "{}", path.display());
            for written in WRITTEN.map(|name| root().join(name)) {
                assert!(!written.starts_with(&path), "{} is below {}", written.display(), path.display());
            }
            assert!(!WRITTEN.iter().any(|name| path.join(name).exists()), "{}", path.display());
        }
    }

    #[test]
    fn the_hook_of_trunk_is_the_portable_program() {
        let configuration = configuration();
        let hooks = configuration.get("hooks").and_then(toml::Value::as_array).cloned().unwrap_or_default();
        let arguments =
            |hook: &toml::Value| Some(hook.get("command_arguments")?.as_array()?.last()?.as_str()?.to_owned());
        let programs: Vec<String> = hooks.iter().filter_map(arguments).collect();
        assert_eq!(programs, ["post-build"]);
        assert!(root().join("crates/site-build/src/bin/post-build.rs").is_file());
    }

    #[test]
    fn trunk_alone_takes_the_optimiser_that_npm_gives_to_a_release() {
        let configuration = configuration();
        let version = configuration.get("tools").and_then(|tools| tools.get("wasm_opt")?.as_str()).unwrap_or_default();
        let packages = std::fs::read_to_string(root().join("xtask/npm/package.json")).unwrap_or_default();
        let binaryen = version.replace("version_", "\"binaryen\": \"") + ".";
        assert!(!version.is_empty() && packages.contains(&binaryen), "{version}, and {packages}");
    }
}
