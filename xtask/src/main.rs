//! `cargo xtask`: sets up the project and runs its demonstration, tests and builds.
//!
//! ```text
//! main ── demo ──┬── cluster_process   runs `vcube-node cluster`
//!      │         ├── ports             checks ports before anything is started
//!      │         └── http              a minimal client to see when the page is served
//!      ├─ test ──┬── programs          compiles the native tests and lists them
//!      │         ├── runner            runs each test in a process, several at a time
//!      │         ├── summary           counts results
//!      │         └── core_tests        the page tests that run in every browser engine
//!      ├─ bench              target figures of the failover, criterion, the page, other clients
//!      ├─ build ──┬─ trunk             runs trunk, for everything except releases
//!      │          ├─ release           runs the release build with the tools of the project
//!      │          └─ sizes             the size of what a browser loads, by chunk
//!      ├─ record             the picture of the README, and fixtures of what a build stores
//!      └─ package            archives of the site and of vcube-web
//! tools/     installs missing tools; never modifies the user's installations
//! jobs       runs builds in parallel and displays the remaining time
//! process    the only module that starts, monitors and ends other programs
//! failure    every error with its step, cause and remedy
//! ```

mod bench;
mod build;
mod cluster_process;
mod demo;
mod failure;
mod http;
mod jobs;
mod package;
mod ports;
mod process;
mod record;
mod release;
mod sizes;
mod test;
mod tools;
mod trunk;
mod workspace;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

use failure::Failure;
use workspace::Workspace;

/// Sets up the project and runs its demonstration, tests and builds.
#[derive(Parser)]
#[command(bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    command: Task,
}

#[derive(Subcommand)]
enum Task {
    /// Starts a real cluster on this machine and serves the application, until Ctrl-C.
    Demo(demo::Options),
    /// Runs all tests: native tests, the reference cluster, browser tests, and the whole page.
    Test(test::Options),
    /// Builds the static site in dist/ and prints the size of what a browser loads.
    Build(build::Options),
    /// Writes archives to install elsewhere: the static site, and vcube-web with the site inside.
    Package(package::Options),
    /// Measures the failover compared with the rules that it replaces, the cost of an event, the page, and other HTTP
    /// clients.
    Bench(bench::Options),
    /// Uses the page in Chromium with real nodes, and keeps the result.
    #[command(subcommand)]
    Record(record::Subject),
}

fn main() -> ExitCode {
    let cli = Cli::parse();
    match run(cli.command) {
        Ok(()) => ExitCode::SUCCESS,
        Err(Failure::Interrupted) => {
            eprintln!("\nStopped.");
            // The exit code that a shell reports for a program ended by Ctrl-C.
            ExitCode::from(130)
        }
        Err(failure) => {
            eprintln!("\nerror: {failure}");
            ExitCode::FAILURE
        }
    }
}

fn run(task: Task) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    process::watch_for_interrupts()?;
    match task {
        Task::Demo(options) => demo::run(&workspace, &options),
        Task::Test(options) => test::run(&workspace, &options),
        Task::Bench(options) => bench::run(&workspace, &options),
        Task::Record(subject) => record::run(&workspace, &subject),
        Task::Build(options) => build::run(&workspace, &options),
        Task::Package(options) => package::run(&workspace, &options),
    }
}
