//! `cargo xtask record`: runs a program of `tests/e2e/page/recordings.rs`, which uses the page and keeps the result.

use std::fs;
use std::path::PathBuf;

use clap::Subcommand;
use site_build::Effort;

use crate::failure::Failure;
use crate::test::{DIST_VARIABLE, FEATURES, RECORDINGS};
use crate::tools::Toolbox;
use crate::workspace::Workspace;
use crate::{process, release};

/// The environment variable with the file or folder that a recording writes.
const DESTINATION_VARIABLE: &str = "VCUBE_RECORDING";

#[derive(Subcommand)]
pub enum Subject {
    /// Writes the picture of the README: /admin after a node has crashed.
    Picture,
    /// Writes what the page stores in a browser and exports to a new folder of tests/fixtures/stored.
    Stored {
        /// The name of the folder, such as the version of a release.
        name: String,
        /// Uses this site, built with the feature test-hooks, in place of the present sources.
        #[arg(long, value_name = "DIR")]
        site: Option<PathBuf>,
    },
}

/// # Errors
/// Returns an error when a tool is missing and cannot be installed, or when a build or the recording fails.
pub fn run(workspace: &Workspace, subject: &Subject) -> Result<(), Failure> {
    let (program, destination, site) = match subject {
        Subject::Picture => ("picture", "docs/admin.png".to_owned(), None),
        Subject::Stored { name, site } => ("stored", format!("tests/fixtures/stored/{name}"), site.as_ref()),
    };
    let tools = Toolbox::new().with_bindgen(workspace)?.with_browser(workspace)?;
    let site = match site {
        Some(site) => site.canonicalize().map_err(Failure::file("read", site))?,
        None => {
            let site = workspace.target.join("page-tests").join("recorded");
            fs::create_dir_all(&site).map_err(Failure::file("create", &site))?;
            release::build_with(workspace, &tools, FEATURES, Effort::Light, &site)?;
            site
        }
    };
    let mut command = tools.command(workspace, "cargo");
    // The whole workspace is selected, so that cargo reuses what `cargo xtask test` has compiled. It also builds the nodes.
    command.args(["test", "--workspace", "--tests", "--quiet", "--", "--ignored", "--exact"]);
    command.arg(format!("{RECORDINGS}{program}"));
    command.env(DIST_VARIABLE, site).env(DESTINATION_VARIABLE, workspace.root.join(&destination));
    let mut report = String::new();
    let status = process::follow("recording", &mut command, "install Rust from https://rustup.rs", |line| {
        report.extend([line, "\n"]);
    })?;
    if !status.success() {
        print!("{report}");
        return Err(Failure::command("recording", &command, process::ended(status), "see the messages above"));
    }
    println!("Wrote {destination}");
    Ok(())
}
