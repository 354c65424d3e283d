//! Measures `vcube-web` beside nginx and Caddy, which run with their samples from `docs`.
//!
//! A server has the first processor to itself. The load and the node share the second. The node answers from memory, so that
//! the server in front of it is what is measured.

mod load;
mod memory;
mod servers;

use std::env;
use std::path::{Path, PathBuf};

use site_build::{compress, files};

use crate::failure::Failure;
use crate::package::{self, SITE_VARIABLE};
use crate::release;
use crate::tools::{self, Toolbox};
use crate::workspace::Workspace;
use servers::Bench;

/// # Errors
/// Returns an error when a tool is missing and cannot be installed, when a build fails, or when a request fails.
pub fn run(workspace: &Workspace, quick: bool) -> Result<(), Failure> {
    tools::PROXIES.ensure()?;
    tools::LOAD_TOOLS.ensure()?;
    let (site, program) = build(workspace)?;
    let bench = Bench::new(&workspace.root, site, program).map_err(failed)?;
    load::print(&bench, if quick { 1 } else { 7 }).map_err(failed)?;
    memory::print(&bench).map_err(failed)
}

/// Returns the folder of the site and the program, as `cargo xtask package` builds them. `VCUBE_SITE` may name a finished site.
fn build(workspace: &Workspace) -> Result<(PathBuf, PathBuf), Failure> {
    let site = match env::var_os(SITE_VARIABLE) {
        Some(finished) => PathBuf::from(finished),
        None => {
            let tools = Toolbox::new().with_bindgen(workspace)?.with_packages_of_a_release(workspace)?;
            let site = workspace.target.join("gateway-bench");
            files::empty(&site)?;
            release::build(workspace, &tools, "", &site)?;
            compress::beside(&site)?;
            site
        }
    };
    let program = package::build_program(workspace, &Toolbox::new(), &site)?;
    Ok((site, program))
}

fn failed(error: std::io::Error) -> Failure {
    Failure::unexpected(Path::new("the benchmark of the gateway"), error.to_string())
}
