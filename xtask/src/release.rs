//! Runs the release build (`crates/site-build`) with the tools of the project.

use std::cmp::Reverse;
use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use site_build::{Bindings, Chunks, Effort, Kind, Release};

use crate::failure::Failure;
use crate::process;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

const ADVICE: &str = "read the messages above; the first error is the one to start with";

/// Builds the site with these cargo `features`, separated by commas, in the folder `dist`.
///
/// # Errors
/// Returns an error when a step fails or is interrupted.
pub fn build(workspace: &Workspace, tools: &Toolbox, features: &str, dist: &Path) -> Result<Chunks, Failure> {
    build_with(workspace, tools, features, Effort::Full, dist)
}

/// Builds a site like [`build`], optimised with this effort.
///
/// # Errors
/// Returns an error when a step fails or is interrupted.
pub fn build_with(
    workspace: &Workspace,
    tools: &Toolbox,
    features: &str,
    effort: Effort,
    dist: &Path,
) -> Result<Chunks, Failure> {
    let packages = tools.packages.as_deref();
    let release = Release { root: &workspace.root, target: &workspace.target, features, packages, effort };
    site_build::build(release, &Installed { workspace, tools }, dist)
}

/// Builds a site without optimisation, chunks or a service worker, which takes seconds after an edit.
///
/// # Errors
/// Returns an error when a step fails or is interrupted.
pub fn build_quickly(workspace: &Workspace, tools: &Toolbox, features: &str, dist: &Path) -> Result<(), Failure> {
    site_build::build_quickly(&workspace.root, &workspace.target, features, &Installed { workspace, tools }, dist)
}

/// The programs that xtask finds or installs.
struct Installed<'a> {
    workspace: &'a Workspace,
    tools: &'a Toolbox,
}

impl site_build::Tools for Installed<'_> {
    type Error = Failure;

    fn cargo(&self) -> Command {
        self.tools.command(self.workspace, "cargo")
    }

    fn run(&self, step: &str, command: &mut Command) -> Result<(), Failure> {
        process::run(step, command, ADVICE)
    }

    fn bind(&self, wasm: &Path, bindings: Bindings<'_>, folder: &Path) -> Result<(), Failure> {
        let mut command = self.tools.command(self.workspace, "wasm-bindgen");
        match bindings.kind {
            Kind::Page => command.args(["--target", "web", "--keep-lld-exports"]),
            Kind::Worker => command.args(["--target", "no-modules"]),
        };
        command.args(["--no-typescript", "--out-name", bindings.name, "--out-dir"]).arg(folder).arg(wasm);
        self.run(&format!("binding {} to the browser", bindings.name), &mut command)
    }

    fn optimise(&self, options: &[String], wasm: &Path) -> Result<(), Failure> {
        if !self.tools.has("wasm-opt") {
            return Ok(());
        }
        let mut command = self.tools.command(self.workspace, "wasm-opt");
        command.args(options).arg(wasm).arg("-o").arg(wasm);
        println!("optimising {}", wasm.file_name().unwrap_or_default().to_string_lossy());
        // `wasm-opt` warns about names that the splitter gives to locations in functions. They are removed here, like
        // all other names.
        process::run_quietly("optimising the application", &mut command, ADVICE)
    }

    /// The `wasm-opt` of npm has one thread, so each core takes the largest file that is left.
    fn optimise_all(&self, options: &[String], mut files: Vec<PathBuf>) -> Result<(), Failure> {
        files.sort_by_cached_key(|file| Reverse(file.metadata().map_or(0, |metadata| metadata.len())));
        let next = AtomicUsize::new(0);
        let work = || {
            while let Some(file) = files.get(next.fetch_add(1, Ordering::Relaxed)) {
                self.optimise(options, file)?;
            }
            Ok(())
        };

        let cores = thread::available_parallelism().map_or(1, usize::from);
        thread::scope(|scope| {
            let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
            workers.into_iter().try_for_each(|worker| worker.join().unwrap_or_else(|panic| resume_unwind(panic)))
        })
    }
}
