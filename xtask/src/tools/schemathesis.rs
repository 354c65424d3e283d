//! Schemathesis, which generates requests from `docs/openapi.yaml`. It is installed from PyPI into the project's cache.

use std::path::PathBuf;
use std::process::Command;

use super::debian::DebianPackages;
use crate::failure::Failure;
use crate::process;
use crate::workspace::Workspace;

const VERSION: &str = "4.32.5";

const PYTHON: DebianPackages = DebianPackages {
    what: "Python with venv and pip",
    names: &["python3-venv"],
    megabytes: 15,
    elsewhere: "python3 on PATH, version 3.10 or later",
};

/// Returns the folder with the program `schemathesis`, which is installed if it is missing.
///
/// # Errors
/// Returns an error when Python is missing and cannot be installed, or when pip fails.
pub fn ensure(workspace: &Workspace) -> Result<PathBuf, Failure> {
    let environment = workspace.cache.join("tools").join(format!("schemathesis-{VERSION}"));
    let programs = environment.join("bin");
    if !programs.join("schemathesis").is_file() {
        PYTHON.ensure(|| process::capture(Command::new("python3").args(["-c", "import ensurepip"])).is_some())?;
        let (step, advice) = ("installing Schemathesis", "check that pip can reach PyPI, then try again");
        process::run(step, Command::new("python3").args(["-m", "venv"]).arg(&environment), advice)?;
        let package = format!("schemathesis=={VERSION}");
        process::run(step, Command::new(programs.join("pip")).args(["install", "--quiet", &package]), advice)?;
    }
    Ok(programs)
}
