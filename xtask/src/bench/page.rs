//! Measures the page in Chromium and compares it with the existing frontend.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use site_build::{compress, files};

use super::clients::CLIENTS;
use super::soak::SOAK;
use super::{ADVICE, Options};
use crate::failure::Failure;
use crate::tools::Toolbox;
use crate::workspace::Workspace;
use crate::{cluster_process, process, release, test};

/// The page tests in which nodes are killed and stopped while a page reads, reserves seats and receives events.
const OUTAGES: [&str; 3] =
    ["failover::endurance::", "failover::rolling_restart::", "failover::streams::a_stream_goes_on"];

/// The page tests that measure how long users wait.
const WAITS: &str = "figures::waits::";
/// The environment variable with the folder of the build that users receive, without test hooks.
const PRODUCTION_VARIABLE: &str = "VCUBE_PRODUCTION";
/// The environment variable with the folder of the existing application, if given.
const REACT_VARIABLE: &str = "VCUBE_REACT";
/// The environment variable with the folder of another version of this application, if given.
const BASELINE_VARIABLE: &str = "VCUBE_BASELINE";

/// The compressed release build with test hooks, as a browser receives it.
pub struct Site {
    tools: Toolbox,
    dist: PathBuf,
}

impl Site {
    /// # Errors
    /// Returns an error when a tool is missing and cannot be installed, or when the build fails.
    pub fn build(workspace: &Workspace) -> Result<Self, Failure> {
        let tools = Toolbox::new().with_trunk(workspace, true, Vec::new())?.with_browser(workspace)?;
        process::run(
            "building the nodes",
            cluster_process::build(workspace, &tools).command.args(["--profile", "test"]),
            ADVICE,
        )?;
        let dist = build(workspace, &tools, test::FEATURES, "figures")?;
        Ok(Self { tools, dist })
    }

    /// Returns a command that runs page tests on this site sequentially and displays their output.
    pub fn page_tests(&self, workspace: &Workspace) -> Command {
        let mut command = self.tools.command(workspace, "cargo");
        command.args(["test", "--package", "e2e", "--test", "page", "--"]);
        command.args(["--test-threads=1", "--nocapture"]).env(test::DIST_VARIABLE, &self.dist);
        command
    }
}

/// Builds the site with these cargo `features` in the folder `name` of the page tests.
fn build(workspace: &Workspace, tools: &Toolbox, features: &str, name: &str) -> Result<PathBuf, Failure> {
    let dist = workspace.target.join("page-tests").join(name);
    fs::create_dir_all(&dist).map_err(Failure::file("create", &dist))?;
    release::build(workspace, tools, features, &dist)?;
    compress::beside(&dist)?;
    Ok(dist)
}

/// Measures how long users wait, further properties of the page, and the effect of killed and stopped nodes.
///
/// # Errors
/// Returns an error when a build or a page test fails.
pub fn run(workspace: &Workspace, options: &Options) -> Result<(), Failure> {
    let mut others = Vec::new();
    for (variable, name, folder) in
        [(REACT_VARIABLE, "react", &options.react), (BASELINE_VARIABLE, "baseline", &options.baseline)]
    {
        if let Some(folder) = folder {
            others.push((variable, compressed_copy(folder, workspace.target.join("page-tests").join(name))?));
        }
    }

    let site = Site::build(workspace)?;
    let production = build(workspace, &site.tools, "", "production")?;
    let page_tests = || {
        let mut command = site.page_tests(workspace);
        command.env(PRODUCTION_VARIABLE, &production);
        command.envs(others.clone());
        command
    };
    println!(
        "\nHow long users wait (medians): this application and, with --react, the React application and the ratio"
    );
    process::run("measuring how long users wait", page_tests().arg(WAITS), ADVICE)?;
    if options.quick {
        return Ok(());
    }
    println!("        {:<58} {:>18} {:>18} {:>7}", "", "measured", "existing", "ratio");
    process::run(
        "measuring the page",
        page_tests().args([test::FIGURES, "--skip", WAITS, "--skip", CLIENTS, "--skip", SOAK]),
        ADVICE,
    )?;
    let mut command = page_tests();
    command.args(OUTAGES).arg("--include-ignored").env("VCUBE_ENDURANCE_S", "60");
    process::run("measuring how long users wait while a node fails", &mut command, ADVICE)
}

/// Creates a compressed copy of another application, so that its own folder is not modified.
fn compressed_copy(folder: &Path, copy: PathBuf) -> Result<PathBuf, Failure> {
    let built = folder.join("dist");
    if !built.join("index.html").is_file() {
        return Err(Failure::Option {
            what: format!("{} contains no build: dist/index.html does not exist", folder.display()),
            advice: "build it there as its own documentation says, then try again".into(),
        });
    }
    files::replace(&built, &copy)?;
    compress::beside(&copy)?;
    Ok(copy)
}
