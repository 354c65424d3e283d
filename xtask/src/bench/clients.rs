//! Compares the application's client with other HTTP clients under the same faults in the same run, and with a loop of
//! ten lines before etcd and Consul.

use std::fs;

use super::ADVICE;
use super::page::Site;
use crate::failure::Failure;
use crate::workspace::Workspace;
use crate::{process, tools};

/// The page test that performs the measurement.
pub const CLIENTS: &str = "figures::clients::";
/// The environment variable with the folder of the bundles for Chromium (`page.js`) and Node (`node.mjs`).
const FOLDER_VARIABLE: &str = "VCUBE_CLIENTS";
/// The environment variable with the number of measurements per client.
const ROUNDS_VARIABLE: &str = "VCUBE_CLIENTS_ROUNDS";
const ROUNDS: &str = "5";
const ROUNDS_QUICK: &str = "3";

/// Installs and bundles the clients, creates a release build of the application, and prints the tables.
///
/// # Errors
/// Returns an error when Node, npm or another tool is missing, when a build fails, or when nothing could be measured.
pub fn run(workspace: &Workspace, quick: bool) -> Result<(), Failure> {
    // This comes first, because it fails immediately if something is missing.
    let clients = tools::clients(workspace)?;
    tools::ETCD.ensure()?;
    let sources = workspace.root.join("xtask").join("clients");
    let folder = workspace.target.join("page-tests").join("clients");
    fs::create_dir_all(&folder).map_err(Failure::file("create", &folder))?;
    clients.bundle(&sources.join("page.mjs"), "browser", &folder.join("page.js"))?;
    clients.bundle(&sources.join("node.mjs"), "node", &folder.join("node.mjs"))?;
    let site = Site::build(workspace)?;
    let mut command = site.page_tests(workspace);
    command.arg(CLIENTS).env(FOLDER_VARIABLE, &folder);
    command.env(ROUNDS_VARIABLE, if quick { ROUNDS_QUICK } else { ROUNDS });
    process::run("the clients beside each other", &mut command, ADVICE)
}
