//! The checks of the sources, each of which counts as one test.

use std::time::Instant;

use super::report::Report;
use super::summary::Counts;
use crate::failure::Failure;
use crate::process;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Check {
    Formatting,
    Clippy,
    Documentation,
}

impl Check {
    pub const ALL: [Self; 3] = [Self::Formatting, Self::Clippy, Self::Documentation];

    pub fn name(self) -> &'static str {
        match self {
            Self::Formatting => "formatting",
            Self::Clippy => "clippy",
            Self::Documentation => "rustdoc",
        }
    }

    /// Returns whether the check belongs to the short run.
    pub fn is_short(self) -> bool {
        self != Self::Documentation
    }

    fn arguments_of_cargo(self) -> &'static [&'static str] {
        match self {
            Self::Formatting => &["fmt", "--all", "--check"],
            Self::Clippy => &["clippy", "--workspace", "--all-targets", "--all-features", "--", "--deny", "warnings"],
            Self::Documentation => &["doc", "--workspace", "--no-deps", "--all-features"],
        }
    }
}

/// # Errors
/// Returns an error after Ctrl-C. A check that fails is part of the report.
pub fn run(workspace: &Workspace, tools: &Toolbox, checks: &[Check]) -> Result<Report, Failure> {
    println!("\n── lint ──");
    let started = Instant::now();
    let mut report = Report::of("lint", Counts::default(), Vec::new());

    for check in checks {
        let mut command = tools.command(workspace, "cargo");
        command.args(check.arguments_of_cargo()).env("RUSTDOCFLAGS", "--deny warnings");
        match process::run("lint", &mut command, "see the messages above") {
            Ok(()) => report.counts.passed += 1,
            Err(Failure::Interrupted) => return Err(Failure::Interrupted),
            Err(_) => {
                report.counts.failed += 1;
                report.problems.push(process::shown(&command));
            }
        }
    }

    report.took = started.elapsed();
    Ok(report)
}
