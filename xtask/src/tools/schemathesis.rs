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
    is_installed: || process::capture(Command::new("python3").args(["-c", "import ensurepip"])).is_some(),
};

/// Describes what [`ensure`] would install.
pub fn to_install(workspace: &Workspace) -> Vec<String> {
    if is_installed(workspace) {
        return Vec::new();
    }
    PYTHON.to_install().into_iter().chain([format!("Schemathesis {VERSION}: with pip")]).collect()
}

/// Returns the folder with the program `schemathesis`, which is installed if it is missing.
///
/// # Errors
/// Returns an error when Python is missing and cannot be installed, or when pip fails.
pub fn ensure(workspace: &Workspace) -> Result<PathBuf, Failure> {
    let environment = environment(workspace);
    let programs = environment.join("bin");
    if !is_installed(workspace) {
        PYTHON.ensure()?;
        let (step, advice) = ("installing Schemathesis", "check that pip can reach PyPI, then try again");
        process::run(step, Command::new("python3").args(["-m", "venv"]).arg(&environment), advice)?;
        let package = format!("schemathesis=={VERSION}");
        process::run(step, Command::new(programs.join("pip")).args(["install", "--quiet", &package]), advice)?;
    }
    Ok(programs)
}

/// Returns the folder of Python's virtual environment.
fn environment(workspace: &Workspace) -> PathBuf {
    super::folder(workspace, "schemathesis", VERSION)
}

fn is_installed(workspace: &Workspace) -> bool {
    environment(workspace).join("bin").join("schemathesis").is_file()
}
