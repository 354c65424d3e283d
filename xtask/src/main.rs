//! `cargo xtask`: sets up the project and runs its demonstration, tests and builds.
//!
//! ```text
//! main ── demo ──┬── cluster_process   runs `vcube-node cluster`
//!      │         ├── ports             checks ports before anything is started
//!      │         └── http              a minimal client to see when the page is served
//!      ├─ test ──┬── selection         what the options select: the short run, the rest, a suite or a test
//!      │         ├── journeys          the page tests of the short run
//!      │         ├── forecast, setup   says what will be installed and how long it takes, then installs it
//!      │         ├── sites             the quick build and the release builds that page tests serve
//!      │         ├── programs          compiles the native tests and lists them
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
//! jobs       runs builds in parallel and displays the remaining time, which `estimate` works out
//! process    the only module that starts, monitors and ends other programs
//! failure    every error with its step, cause and remedy
//! ```

#![cfg_attr(not(feature = "release"), allow(dead_code, unused_imports, reason = "the other tasks use the rest"))]

#[cfg(feature = "release")]
mod bench;
#[cfg(feature = "release")]
mod build;
mod cluster_process;
mod demo;
mod estimate;
mod failure;
mod http;
mod jobs;
#[cfg(feature = "release")]
mod package;
mod ports;
mod process;
#[cfg(feature = "release")]
mod record;
#[cfg(feature = "release")]
mod release;
#[cfg(feature = "release")]
mod sizes;
#[cfg(feature = "release")]
mod test;
mod tools;
mod trunk;
mod workspace;

use std::env;
use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};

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
    /// Makes the short run: formatting, clippy, the native and cluster tests, and journeys with real nodes in Chromium.
    #[cfg(feature = "release")]
    Test(test::Options),
    /// Builds the static site in dist/ and prints the size of what a browser loads.
    #[cfg(feature = "release")]
    Build(build::Options),
    /// Writes archives to install elsewhere: the static site, and vcube-web with the site inside.
    #[cfg(feature = "release")]
    Package(package::Options),
    /// Measures the failover compared with the rules that it replaces, the cost of an event, the page, and other HTTP
    /// clients.
    #[cfg(feature = "release")]
    Bench(bench::Options),
    /// Uses the page in Chromium with real nodes, and keeps the result.
    #[command(subcommand)]
    #[cfg(feature = "release")]
    Record(record::Subject),
}

fn main() -> ExitCode {
    if !cfg!(feature = "release") && env::args_os().nth(1).is_none_or(|task| task != "demo") {
        return restart_with_all_tasks();
    }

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

fn restart_with_all_tasks() -> ExitCode {
    let error = Command::new("cargo").args(["run", "--package", "xtask", "--"]).args(env::args_os().skip(1)).exec();
    eprintln!("error: cargo cannot be started: {error}");
    ExitCode::FAILURE
}

fn run(task: Task) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    process::watch_for_interrupts()?;
    match task {
        Task::Demo(options) => demo::run(&workspace, &options),
        #[cfg(feature = "release")]
        Task::Test(options) => test::run(&workspace, &options),
        #[cfg(feature = "release")]
        Task::Bench(options) => bench::run(&workspace, &options),
        #[cfg(feature = "release")]
        Task::Record(subject) => record::run(&workspace, &subject),
        #[cfg(feature = "release")]
        Task::Build(options) => build::run(&workspace, &options),
        #[cfg(feature = "release")]
        Task::Package(options) => package::run(&workspace, &options),
    }
}
