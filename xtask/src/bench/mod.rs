//! `cargo xtask bench`: measures the target figures of the failover and of the rules that it replaces, the cost of an
//! event, the page, and other HTTP clients.

mod clients;
mod gateway;
mod page;
mod soak;

use std::path::PathBuf;
use std::process::Command;

use clap::{Args, ValueEnum};

use crate::failure::Failure;
use crate::process;
use crate::workspace::Workspace;

#[derive(Args)]
pub struct Options {
    /// Fewer seeds, clients and repetitions, which takes a minute instead of several. Measures only the waiting times
    /// of the page.
    #[arg(long)]
    quick: bool,
    /// The folder of the existing React application, built according to its own documentation (so that DIR/dist
    /// exists). Its login page is then measured in the same run.
    #[arg(long, value_name = "DIR")]
    react: Option<PathBuf>,
    /// A checkout of another version with a release build in DIR/dist. Its waiting times are then measured in the same run.
    #[arg(long, value_name = "DIR")]
    baseline: Option<PathBuf>,
    /// Runs only one kind of measurement.
    #[arg(long, value_enum)]
    only: Option<Kind>,
    /// The duration of the soak test in minutes. Slopes are measured after the first ten minutes.
    #[arg(long, value_name = "N", default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..=1_440))]
    minutes: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Kind {
    /// The target figures of the failover, in a simulation.
    Targets,
    /// The cost of a single event.
    Cost,
    /// The page in Chromium with real nodes.
    Page,
    /// The application's client compared with others, in Chromium with real nodes, and with a plain loop before etcd and, if
    /// it is on PATH, Consul. Runs only on request.
    Clients,
    /// The resource use of the browser and the nodes, measured with ten open tabs during an hour of repeated outages.
    /// Runs only on request.
    Soak,
    /// The speed and the memory of `vcube-web`, beside nginx and Caddy. Runs only on request.
    Gateway,
}

const ADVICE: &str = "see the messages above";

/// Prints the simulated target figures, each with its goal, result, seed and the result of the existing rules;
/// criterion's benchmarks of the core; the measurements of the page in Chromium, compared with the existing frontend;
/// and the effect of killed and stopped nodes on it. `cargo xtask build --release` prints the sizes.
///
/// # Errors
/// Returns an error when a benchmark cannot be built or fails.
pub fn run(workspace: &Workspace, options: &Options) -> Result<(), Failure> {
    let wanted = |kind: Kind| options.only.is_none_or(|only| only == kind);
    if wanted(Kind::Targets) {
        let mut targets = bench(workspace, "targets");
        if options.quick {
            targets.args(["--", "quick"]);
        }
        process::run("the targets of the failover", &mut targets, ADVICE)?;
    }
    if wanted(Kind::Cost) {
        process::run("the cost of an event", &mut bench(workspace, "failover"), ADVICE)?;
    }
    if wanted(Kind::Page) {
        page::run(workspace, options)?;
    }
    if options.only == Some(Kind::Clients) {
        clients::run(workspace, options.quick)?;
    }
    if options.only == Some(Kind::Gateway) {
        gateway::run(workspace, options.quick)?;
    }
    if options.only == Some(Kind::Soak) {
        soak::run(workspace, options.minutes)?;
    }
    Ok(())
}

fn bench(workspace: &Workspace, name: &str) -> Command {
    let mut command = Command::new("cargo");
    command.current_dir(&workspace.root).args(["bench", "--package", "failover", "--bench", name]);
    command
}
