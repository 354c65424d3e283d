//! Runs tests, each in a process of its own and several at a time.
//!
//! Unlike `cargo test`, this runs the tests of different programs at the same time, measures every test, and ends one
//! that hangs together with the browser and the nodes that it has started. cargo-nextest works in the same way, but a
//! newcomer would have to compile it for longer than all tests take.

use std::fmt;
use std::io::{Read as _, Seek as _};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use super::load::{self, Load};
use super::suite::Suite;
use super::summary::Counts;
use crate::failure::Failure;
use crate::process::{self, Running};

/// A test, and the command that runs it.
pub struct Test {
    pub suite: Suite,
    pub name: String,
    pub command: Command,
    /// Whether no other test may run at the same time.
    pub is_alone: bool,
    /// The time after which the test is ended and has failed.
    pub limit: Duration,
}

/// The result of a test.
#[derive(Clone, Debug, PartialEq)]
pub struct Outcome {
    pub suite: Suite,
    pub name: String,
    pub started: Instant,
    pub took: Duration,
    /// The output of a failed test.
    pub problem: Option<String>,
    /// Whether this was a second attempt, after a failure beside other tests.
    pub is_retry: bool,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:6.2} s  {:8} {}  ", self.took.as_secs_f64(), self.suite.name(), self.name)?;
        match &self.problem {
            Some(output) => write!(f, "FAILED\n{output}"),
            None => f.write_str("ok"),
        }
    }
}

/// Runs the tests in their order, as many at a time as the machine bears, and prints the output of those that fail.
///
/// A test that fails beside others is run again alone, and only that result counts: on a busy machine a browser may miss a
/// time limit of the application that is being tested. The summary names it, because it may also have found a race.
///
/// # Errors
/// Returns an error after Ctrl-C.
pub fn run(tests: Vec<Test>) -> Result<Vec<Outcome>, Failure> {
    let (mut alone, mut tests): (Vec<Test>, Vec<Test>) = tests.into_iter().partition(|test| test.is_alone);
    let mut load = Load::new();
    let mut outcomes = run_together(&mut tests, |running| load.has_room(running))?;
    if tests.len() > 1 {
        for outcome in outcomes.iter_mut().filter(|outcome| outcome.problem.is_some()) {
            let is_it = |test: &&mut Test| test.suite == outcome.suite && test.name == outcome.name;
            let Some(test) = tests.iter_mut().find(is_it) else { continue };
            println!("running again, alone: {}", test.name);
            *outcome = Outcome { is_retry: true, ..run_one(test)? };
            println!("{}", outcome.problem.as_deref().unwrap_or("ok"));
        }
    }
    outcomes.extend(run_together(&mut alone, |running| running == 0)?);
    Ok(outcomes)
}

/// Starts the next test whenever `has_room` allows it for the number of tests that are running.
fn run_together(tests: &mut [Test], mut has_room: impl FnMut(usize) -> bool) -> Result<Vec<Outcome>, Failure> {
    let count = tests.len();
    let (mut waiting, mut outcomes) = (tests.iter_mut(), Vec::with_capacity(count));
    let (report, ended) = mpsc::channel();
    thread::scope(|scope| {
        while outcomes.len() < count {
            if has_room(count - waiting.len() - outcomes.len())
                && let Some(test) = waiting.next()
            {
                scope.spawn(|| report.send(run_one(test)).is_ok());
            } else if let Ok(outcome) = ended.recv_timeout(load::WINDOW) {
                let outcome = outcome?;
                println!("{:4}/{count}  {outcome}", outcomes.len() + 1);
                outcomes.push(outcome);
            }
        }
        Ok(outcomes)
    })
}

/// Runs a test. One that cannot be started has failed, so that the others still run and are summarised.
fn run_one(test: &mut Test) -> Result<Outcome, Failure> {
    let started = Instant::now();
    let problem = match problem_of(test) {
        Ok(problem) => problem,
        Err(Failure::Interrupted) => return Err(Failure::Interrupted),
        Err(failure) => Some(failure.to_string()),
    };
    let took = started.elapsed();
    Ok(Outcome { suite: test.suite, name: test.name.clone(), started, took, problem, is_retry: false })
}

/// Runs a test, and returns its output if it has failed.
fn problem_of(test: &mut Test) -> Result<Option<String>, Failure> {
    let limit = test.limit;
    // One file for both streams keeps their lines in order.
    let mut output = tempfile::tempfile().map_err(Failure::file("create a file in", &std::env::temp_dir()))?;
    let copy = || output.try_clone().map_or_else(|_| Stdio::null(), Stdio::from);
    test.command.stdout(copy()).stderr(copy());
    // Browsers and servers that are killed leave their temporary files behind.
    let scratch = tempfile::tempdir().map_err(Failure::file("create a folder in", &std::env::temp_dir()))?;
    test.command.env("TMPDIR", scratch.path());
    let started = Instant::now();
    let mut running = Running::start(&test.name, &mut test.command, "run the command again")?;
    let status = loop {
        if let Some(status) = running.poll() {
            break Some(status);
        }
        if process::interrupted() {
            return Err(Failure::Interrupted);
        }
        if started.elapsed() > limit {
            break None;
        }
        // Most native tests end within milliseconds.
        thread::sleep((started.elapsed() / 8).clamp(Duration::from_millis(1), Duration::from_millis(50)));
    };
    running.end();
    Ok(match status {
        Some(status) if status.success() => None,
        status => {
            let mut text = String::new();
            // If the output cannot be read, the reason below remains.
            let _ = output.rewind().and_then(|()| output.read_to_string(&mut text));
            let end = status.map_or_else(|| format!("ended after {} s", limit.as_secs()), process::ended);
            Some(format!("{text}\n{}: {end}", process::shown(&test.command)))
        }
    })
}

/// Counts the results. `skipped` is the number of tests that were not to be run.
pub fn counts(outcomes: &[Outcome], skipped: u32) -> Counts {
    let failed = outcomes.iter().filter(|outcome| outcome.problem.is_some()).count();
    let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    Counts { passed: number(outcomes.len() - failed), failed: number(failed), skipped }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn test(script: &str) -> Test {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        Test { suite: Suite::Native, name: script.to_owned(), command, is_alone: false, limit: Duration::from_secs(20) }
    }

    #[test]
    fn tests_run_at_the_same_time_and_the_output_of_a_failure_is_kept() {
        let Ok(folder) = tempfile::tempdir() else { panic!("no temporary folder") };
        let meet = |own: &str, other: &str| {
            test(&format!("cd '{}'; touch {own}; until [ -e {other} ]; do sleep 0.01; done", folder.path().display()))
        };
        let tests = vec![meet("a", "b"), meet("b", "a"), test("echo out; echo err >&2; exit 3")];
        let outcomes = run(tests).unwrap_or_default();
        assert_eq!(outcomes.iter().filter(|outcome| outcome.is_retry).count(), 1);
        assert_eq!(counts(&outcomes, 2), Counts { passed: 2, failed: 1, skipped: 2 });
        let problem = outcomes.iter().find_map(|outcome| outcome.problem.as_deref()).unwrap_or_default();
        assert!(problem.starts_with("out\nerr\n") && problem.contains("exit code 3"), "{problem}");
    }

    #[test]
    fn a_test_that_fails_only_beside_others_passes_and_is_marked() {
        let first = tempfile::tempdir().map(|folder| folder.path().join("first")).unwrap_or_default();
        let script = format!("mkdir -p '{0}' && rmdir '{0}/seen' || {{ mkdir '{0}/seen'; exit 1; }}", first.display());
        let outcomes = run(vec![test(&script), test("exit 1")]).unwrap_or_default();
        assert_eq!(counts(&outcomes, 0), Counts { passed: 1, failed: 1, skipped: 0 });
        assert_eq!(super::super::Report::of("native", Counts::default(), outcomes).flaky, [script]);
    }

    #[test]
    fn the_temporary_files_of_a_test_are_removed() {
        let outcomes = run(vec![test("mktemp; exit 1")]).unwrap_or_default();
        let file = outcomes[0].problem.as_deref().and_then(|output| output.lines().next()).map(std::path::Path::new);
        assert!(file.is_some_and(|file| file.is_absolute() && !file.exists()), "{file:?}");
    }

    #[test]
    fn a_test_that_cannot_be_started_has_failed_and_the_others_run() {
        let missing = Test { command: Command::new("no-such-program"), ..test("missing") };
        let outcomes = run(vec![missing, test("true")]).unwrap_or_default();
        assert_eq!(counts(&outcomes, 0), Counts { passed: 1, failed: 1, skipped: 0 });
    }

    #[test]
    fn a_test_that_hangs_is_ended_and_has_failed() {
        let outcomes = run(vec![Test { limit: Duration::from_millis(200), ..test("sleep 60") }]).unwrap_or_default();
        assert!(outcomes[0].problem.is_some() && outcomes[0].took < Duration::from_secs(20), "{outcomes:?}");
    }
}
