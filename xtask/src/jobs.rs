//! Runs builds in parallel and displays the remaining time, because a first start takes minutes.

use std::collections::VecDeque;
use std::io::{IsTerminal as _, Write as _};
use std::process::Command;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use crate::estimate::{Cost, Estimate, Progress, Stage};
use crate::failure::Failure;
use crate::process;

/// The intervals at which the progress is displayed: on a terminal, where the line is updated, and elsewhere, where
/// each update adds a line.
const REDRAW: Duration = Duration::from_secs(1);
const NEW_LINE: Duration = Duration::from_secs(15);
/// The number of output lines displayed for a failed build.
const SHOWN_LINES: usize = 60;

/// A build by cargo, whose output reveals the progress.
pub struct Job {
    /// The name displayed to the user.
    pub name: String,
    pub command: Command,
    pub cost: Cost,
    /// The advice displayed if it fails.
    pub advice: String,
}

/// Applies a change to the progress of one job, which is shared with the progress line.
type ChangeState<'a> = dyn Fn(&dyn Fn(&mut Progress)) + Sync + 'a;

/// Runs the `lanes` in parallel, and the jobs of each lane sequentially. The first failure ends all of them. The
/// estimate is that of builds from scratch, and includes the seconds of one slow core that the user waits `afterwards`.
///
/// # Errors
/// Returns an error when a job cannot be started, fails, or is interrupted.
pub fn run(lanes: Vec<Vec<Job>>, afterwards: u32) -> Result<(), Failure> {
    let names: Vec<String> = lanes.iter().flatten().map(|job| job.name.clone()).collect();
    let waiting = |job: &Job| Progress { cost: job.cost, stage: Stage::Waiting };
    let builds = lanes.iter().map(|jobs| jobs.iter().map(waiting).collect()).collect();
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let states = Mutex::new(Estimate::new(builds, afterwards, cores));
    let failure: Mutex<Option<Failure>> = Mutex::new(None);
    let started = Instant::now();
    thread::scope(|scope| {
        let running: Vec<_> = lanes
            .into_iter()
            .enumerate()
            .map(|(lane, jobs)| {
                let (states, failure) = (&states, &failure);
                scope.spawn(move || {
                    for (at, job) in jobs.into_iter().enumerate() {
                        if locked(failure).is_some() {
                            return;
                        }
                        let change = |change: &dyn Fn(&mut Progress)| change(&mut locked(states).lanes[lane][at]);
                        if let Err(problem) = run_job(job, started, &change, failure) {
                            locked(failure).get_or_insert(problem);
                            return;
                        }
                    }
                })
            })
            .collect();
        let mut line = ProgressLine::new();
        while !running.iter().all(thread::ScopedJoinHandle::is_finished) {
            thread::sleep(Duration::from_millis(100));
            let text = progress(started.elapsed(), &names, &mut locked(&states));
            line.show(&text);
        }
        line.end();
    });
    match failure.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner) {
        Some(failure) => Err(failure),
        None => Ok(()),
    }
}

/// Locks the mutex even if a job panicked: that job has failed, but the state of the others is still valid.
fn locked<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
}

fn run_job(
    mut job: Job,
    started: Instant,
    change: &ChangeState<'_>,
    failure: &Mutex<Option<Failure>>,
) -> Result<(), Failure> {
    change(&|state| state.stage = Stage::Libraries { begun: 0 });
    let mut last = VecDeque::with_capacity(SHOWN_LINES);
    let status = process::watch(
        &job.name,
        &mut job.command,
        &job.advice,
        |line| {
            change(&|state| state.read(line, started.elapsed()));
            if last.len() == SHOWN_LINES {
                last.pop_front();
            }
            last.push_back(line.to_owned());
        },
        // After another job has failed, the remaining ones are ended too.
        || locked(failure).is_some(),
    )?;
    if status.success() {
        change(&|state| state.stage = Stage::Done);
        return Ok(());
    }
    if locked(failure).is_none() {
        eprintln!();
        last.iter().for_each(|line| eprintln!("{line}"));
    }
    Err(Failure::command(&format!("building {}", job.name), &job.command, process::ended(status), &job.advice))
}

/// Displays the progress in one line on a terminal, and as occasional lines elsewhere.
struct ProgressLine {
    terminal: bool,
    shown: Option<Instant>,
}

impl ProgressLine {
    fn new() -> Self {
        Self { terminal: std::io::stdout().is_terminal(), shown: None }
    }

    fn show(&mut self, text: &str) {
        let every = if self.terminal { REDRAW } else { NEW_LINE };
        if self.shown.is_some_and(|at| at.elapsed() < every) {
            return;
        }
        self.shown = Some(Instant::now());
        if self.terminal {
            // Returns to the start of the line, and clears the remainder of a longer previous text.
            print!("\r{text}\u{1b}[K");
            // If the terminal cannot be written to, the progress is simply not displayed.
            let _ = std::io::stdout().flush();
        } else {
            println!("{text}");
        }
    }

    fn end(self) {
        if self.terminal && self.shown.is_some() {
            println!();
        }
    }
}

/// Returns the running jobs and the estimated remaining time.
fn progress(elapsed: Duration, names: &[String], estimate: &mut Estimate) -> String {
    estimate.measure(elapsed);
    let builds = names.iter().zip(estimate.builds());
    let running = builds.filter(|(_, build)| !matches!(build.stage, Stage::Waiting | Stage::Done));
    let mut parts: Vec<String> =
        running.map(|(name, build)| format!("{name} {} %", estimate.percent(build, elapsed))).collect();
    parts.push(estimate.in_words(elapsed));
    let seconds = elapsed.as_secs();
    format!("  {}:{:02}  {}", seconds / 60, seconds % 60, parts.join(" · "))
}

#[cfg(test)]
mod tests {
    use super::*;

    const COST: Cost = Cost { crates: 100, seconds: 300, last: "trunk", last_seconds: 0 };

    #[test]
    fn progress_names_what_is_under_way_and_how_long_it_will_take() {
        let lanes = [Stage::Libraries { begun: 50 }, Stage::Done].map(|stage| vec![Progress { cost: COST, stage }]);
        let line = progress(
            Duration::from_secs(375),
            &["trunk".into(), "nodes".into()],
            &mut Estimate::new(lanes.into(), 0, 2),
        );
        assert_eq!(line, "  6:15  trunk 50 % · about 2 min left");
    }

    #[test]
    fn a_job_that_fails_ends_the_others_and_is_the_failure() {
        let job = |script: &str| {
            let mut command = Command::new("sh");
            command.args(["-c", script]);
            Job { name: script.to_owned(), command, cost: COST, advice: String::new() }
        };
        let started = Instant::now();
        let failed = run(vec![vec![job("sleep 60")], vec![job("exit 3"), job("sleep 50")]], 0);
        assert!(matches!(failed, Err(Failure::Command { ref ended, .. }) if ended.contains('3')), "{failed:?}");
        assert!(started.elapsed() < Duration::from_secs(20));
        assert!(run(vec![vec![job("true"), job("true")], vec![job("true")]], 0).is_ok());
    }
}
