//! Starts, monitors and ends other programs.
//!
//! Each program runs in a process group of its own, so that Ctrl-C reaches only xtask. xtask then ends every group in
//! an orderly way, including processes that the programs have started, in the same group or in another one. Paused
//! programs (SIGSTOP) are ended too.

use std::ffi::OsStr;
use std::io::{BufRead, BufReader, Read, Write as _};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process, kill_process_group};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use signal_hook::low_level::signal_name;

use crate::failure::Failure;

/// The interval at which interrupts and ended programs are checked for.
const POLL: Duration = Duration::from_millis(50);
/// The time that a program has to end its own child processes after it was asked to end.
const GRACE: Duration = Duration::from_secs(3);
/// How long to wait for killed processes to disappear. Where nothing collects orphans, they never do.
const REMOVED_WITHIN: Duration = Duration::from_secs(1);

static INTERRUPTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);

/// From now on, Ctrl-C, SIGTERM and a closed terminal end the task in an orderly way instead of immediately.
///
/// # Errors
/// Returns an error when the signal handler cannot be installed.
pub fn watch_for_interrupts() -> Result<(), Failure> {
    for signal in [SIGINT, SIGTERM, SIGHUP] {
        signal_hook::flag::register(signal, INTERRUPTED.clone()).map_err(|error| Failure::Option {
            what: format!("cannot listen for Ctrl-C: {error}"),
            advice: "start the task in an ordinary terminal".into(),
        })?;
    }
    Ok(())
}

pub fn interrupted() -> bool {
    INTERRUPTED.load(Ordering::SeqCst)
}

/// Waits for `duration`, or until Ctrl-C.
///
/// # Errors
/// Returns [`Failure::Interrupted`] after Ctrl-C.
pub fn pause(duration: Duration) -> Result<(), Failure> {
    let until = Instant::now() + duration;
    while Instant::now() < until {
        if interrupted() {
            return Err(Failure::Interrupted);
        }
        thread::sleep(POLL.min(until.saturating_duration_since(Instant::now())));
    }
    Ok(())
}

/// A program started by this process. Dropping this value ends its whole process group.
pub struct Running {
    child: Child,
    ended: Option<ExitStatus>,
    /// Whether the group has been ended. Its id may have been reused since.
    group_ended: bool,
}

impl Running {
    /// Starts `command` in a process group of its own, without standard input.
    ///
    /// # Errors
    /// Returns an error when the program cannot be started.
    pub fn start(step: &str, command: &mut Command, advice: &str) -> Result<Self, Failure> {
        Self::spawn(step, command.stdin(Stdio::null()), advice)
    }

    /// Like [`Running::start`], but with a standard input that stays open, and silent, for the lifetime of this
    /// process.
    ///
    /// # Errors
    /// Returns an error when the program cannot be started.
    pub fn start_with_lifeline(step: &str, command: &mut Command, advice: &str) -> Result<Self, Failure> {
        Self::spawn(step, command.stdin(Stdio::piped()), advice)
    }

    fn spawn(step: &str, command: &mut Command, advice: &str) -> Result<Self, Failure> {
        command.process_group(0);
        let child = command.spawn().map_err(|source| Failure::NotStarted {
            step: step.to_owned(),
            command: shown(command),
            source,
            advice: advice.to_owned(),
        })?;
        Ok(Self { child, ended: None, group_ended: false })
    }

    pub fn pid(&self) -> u32 {
        self.child.id()
    }

    /// Returns the line that the program has just been asked for, from its standard output, which must be a pipe. `None`
    /// if it has ended.
    pub fn read_line(&mut self) -> Option<String> {
        BufReader::new(self.child.stdout.as_mut()?).lines().next()?.ok()
    }

    /// Writes a line to the standard input of a program that was started with a lifeline. Returns whether it could be
    /// written.
    pub fn write_line(&mut self, line: &str) -> bool {
        self.child.stdin.as_mut().is_some_and(|stdin| writeln!(stdin, "{line}").is_ok())
    }

    /// Returns the exit status if the program has ended.
    pub fn poll(&mut self) -> Option<ExitStatus> {
        if self.ended.is_none() {
            self.ended = self.child.try_wait().ok().flatten();
        }
        self.ended
    }

    /// Waits until the program has ended.
    ///
    /// # Errors
    /// Returns [`Failure::Interrupted`] after Ctrl-C.
    pub fn wait(&mut self) -> Result<ExitStatus, Failure> {
        self.wait_unless(|| false)
    }

    /// Waits until the program has ended, and ends it when `stop` returns true.
    fn wait_unless(&mut self, stop: impl Fn() -> bool) -> Result<ExitStatus, Failure> {
        loop {
            if let Some(status) = self.poll() {
                return Ok(status);
            }
            if interrupted() {
                return Err(Failure::Interrupted);
            }
            if stop() {
                self.end();
            }
            thread::sleep(POLL);
        }
    }

    /// Waits until the program has ended, and passes each line of `output` to `line`.
    fn wait_reading(
        mut self,
        output: Option<impl Read + Send>,
        mut line: impl FnMut(&str) + Send,
        stop: impl Fn() -> bool,
    ) -> Result<ExitStatus, Failure> {
        thread::scope(|scope| {
            if let Some(output) = output {
                scope.spawn(move || {
                    for text in BufReader::new(output).split(b'\n').map_while(Result::ok) {
                        line(&String::from_utf8_lossy(&text));
                    }
                });
            }
            let status = self.wait_unless(stop);
            // This ends any process that still holds the pipe open. The reader would otherwise wait forever.
            self.end();
            status
        })
    }

    /// Sends a signal to the program's process group.
    fn signal(&self, signal: Signal) {
        // This fails only if the group has already ended.
        let _ = kill_process_group(Pid::from_child(&self.child), signal);
    }

    /// Asks the process group to end, and kills the remaining processes after a while.
    pub fn end(&mut self) {
        if std::mem::replace(&mut self.group_ended, true) {
            return;
        }
        let mut started = Vec::new();
        if self.poll().is_none() {
            // This has to happen while the group's leader runs. Afterwards, the processes that it started in other
            // groups cannot be found.
            started = family::descendants(self.child.id());
            self.signal(Signal::TERM);
            // A paused program handles SIGTERM only after it has been resumed.
            self.signal(Signal::CONT);
            let until = Instant::now() + GRACE;
            while self.poll().is_none() && Instant::now() < until {
                thread::sleep(Duration::from_millis(10));
            }
        }
        // The leader has ended or used up its time, but its child processes may still be running.
        self.signal(Signal::KILL);
        if self.ended.is_none() {
            self.ended = self.child.wait().ok();
        }
        for pid in
            started.iter().filter(|process| process.is_running()).filter_map(|process| Pid::from_raw(process.pid))
        {
            // This fails only if the process has just ended.
            let _ = kill_process(pid, Signal::KILL);
        }
        // A killed process keeps its ports until the system has removed it.
        let until = Instant::now() + REMOVED_WITHIN;
        while started.iter().any(family::Process::is_running) && Instant::now() < until {
            thread::sleep(Duration::from_millis(10));
        }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.end();
    }
}

/// Runs `command` until it ends, and displays its output.
///
/// # Errors
/// Returns an error when the command cannot be started, is interrupted, or fails.
pub fn run(step: &str, command: &mut Command, advice: &str) -> Result<(), Failure> {
    let status = Running::start(step, command, advice)?.wait()?;
    if status.success() { Ok(()) } else { Err(Failure::command(step, command, ended(status), advice)) }
}

/// Runs `command` until it ends. Its output is displayed only if it fails.
///
/// # Errors
/// Returns an error when the command cannot be started or fails.
pub fn run_quietly(step: &str, command: &mut Command, advice: &str) -> Result<(), Failure> {
    let output = command.stdin(Stdio::null()).output().map_err(|source| Failure::NotStarted {
        step: step.to_owned(),
        command: shown(command),
        source,
        advice: advice.to_owned(),
    })?;
    if output.status.success() {
        return Ok(());
    }
    eprint!("{}", String::from_utf8_lossy(&output.stderr));
    Err(Failure::command(step, command, ended(output.status), advice))
}

/// Runs `command` until it ends, and passes each line of its standard output to `line`.
///
/// # Errors
/// Returns an error when the command cannot be started or is interrupted.
pub fn follow(
    step: &str,
    command: &mut Command,
    advice: &str,
    line: impl FnMut(&str) + Send,
) -> Result<ExitStatus, Failure> {
    let mut running = Running::start(step, command.stdout(Stdio::piped()), advice)?;
    let output = running.child.stdout.take();
    running.wait_reading(output, line, || false)
}

/// Runs `command` until it ends without displaying anything, and passes each line of its standard error to `line`.
/// Ends the command early when `stop` returns true.
///
/// # Errors
/// Returns an error when the command cannot be started or is interrupted.
pub fn watch(
    step: &str,
    command: &mut Command,
    advice: &str,
    line: impl FnMut(&str) + Send,
    stop: impl Fn() -> bool,
) -> Result<ExitStatus, Failure> {
    let mut running = Running::start(step, command.stdout(Stdio::null()).stderr(Stdio::piped()), advice)?;
    let output = running.child.stderr.take();
    running.wait_reading(output, line, stop)
}

/// Returns the standard output of `command` if it succeeds.
pub fn capture(command: &mut Command) -> Option<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Describes how a program ended.
pub fn ended(status: ExitStatus) -> String {
    match (status.code(), status.signal()) {
        (Some(code), _) => format!("ended with exit code {code}"),
        (None, Some(signal)) => match signal_name(signal) {
            Some(name) => format!("ended by {name}"),
            None => format!("ended by signal {signal}"),
        },
        (None, None) => "ended".to_owned(),
    }
}

/// Formats a command for use in a shell, with the environment variables that were set for it.
pub fn shown(command: &Command) -> String {
    let variables = command
        .get_envs()
        .filter(|(name, _)| *name != OsStr::new("PATH"))
        .filter_map(|(name, value)| Some(format!("{}={}", name.to_string_lossy(), quoted(value?))));
    let words = std::iter::once(command.get_program()).chain(command.get_args()).map(quoted);
    variables.chain(words).collect::<Vec<_>>().join(" ")
}

fn quoted(word: &OsStr) -> String {
    let word = word.to_string_lossy();
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:=,@%+".contains(&byte);
    if !word.is_empty() && word.bytes().all(plain) {
        word.into_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

/// Finds child processes on Linux. On other systems nothing is known about them, and only process groups are ended.
mod family {
    use std::collections::HashMap;
    use std::fs;

    /// A process. The start time distinguishes it from a later process with the same id.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Process {
        pub pid: i32,
        started: u64,
    }

    impl Process {
        pub fn is_running(&self) -> bool {
            read(self.pid).is_some_and(|(process, _)| process == *self)
        }
    }

    /// Returns every running process that was started by `pid` or one of its descendants.
    pub fn descendants(pid: u32) -> Vec<Process> {
        let mut children: HashMap<i32, Vec<Process>> = HashMap::new();
        let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
        for (process, parent) in entries.filter_map(|entry| read(entry.file_name().to_str()?.parse().ok()?)) {
            children.entry(parent).or_default().push(process);
        }
        let mut found = children.remove(&i32::try_from(pid).unwrap_or(-1)).unwrap_or_default();
        let mut next = 0;
        while let Some(process) = found.get(next).copied() {
            found.extend(children.remove(&process.pid).unwrap_or_default());
            next += 1;
        }
        found
    }

    /// Returns a process and its parent.
    fn read(pid: i32) -> Option<(Process, i32)> {
        parse(pid, &fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
    }

    /// Parses fields 4 (parent) and 22 (start, in clock ticks since boot) of proc(5)'s `stat`. Field 2 may contain
    /// any characters.
    pub fn parse(pid: i32, stat: &str) -> Option<(Process, i32)> {
        let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
        let parent = fields.get(1)?.parse().ok()?;
        Some((Process { pid, started: fields.get(19)?.parse().ok()? }, parent))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustix::process::{getpgid, test_kill_process};

    #[test]
    fn a_command_is_shown_as_it_can_be_typed() {
        let mut command = Command::new("cargo");
        command.args(["test", "--test", "page*"]).env("VCUBE_DIST", "/tmp/a b").env("PATH", "/bin");
        assert_eq!(shown(&command), "VCUBE_DIST='/tmp/a b' cargo test --test 'page*'");
    }

    #[test]
    fn a_paused_program_ends_with_what_it_started() {
        let mut command = Command::new("sh");
        command.args(["-c", "sleep 60 & echo $!; wait"]).stdout(Stdio::piped());
        let mut running = Running::start("sleep", &mut command, "").ok();
        let child = running.as_mut().and_then(|running| {
            let stdout = running.child.stdout.take()?;
            let line = BufReader::new(stdout).lines().next()?.ok()?;
            running.signal(Signal::STOP);
            line.trim().parse::<i32>().ok()
        });
        let child = child.and_then(Pid::from_raw).unwrap();
        assert!(test_kill_process(child).is_ok(), "the grandchild does not run");
        let started = Instant::now();
        drop(running);
        assert!(started.elapsed() < GRACE, "it did not end after the signal");
        // The grandchild is reaped by another process, so it may remain visible for a moment.
        let until = Instant::now() + Duration::from_secs(2);
        while test_kill_process(child).is_ok() && !zombie(child) && Instant::now() < until {
            thread::sleep(Duration::from_millis(10));
        }
        assert!(test_kill_process(child).is_err() || zombie(child), "the grandchild still runs");
    }

    fn zombie(pid: Pid) -> bool {
        std::fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|text| text.contains(") Z "))
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn what_a_program_started_in_another_group_ends_with_it() {
        let mut command = Command::new("sh");
        command.args(["-c", "setsid sleep 60 & echo $!; wait"]).stdout(Stdio::piped());
        let mut running = Running::start("sleep", &mut command, "").ok();
        let line = running.as_mut().and_then(|running| running.child.stdout.take()).map(BufReader::new);
        let job = line.and_then(|line| line.lines().next()?.ok()?.trim().parse::<i32>().ok());
        let job = job.and_then(Pid::from_raw).unwrap();
        assert!(test_kill_process(job).is_ok(), "the job does not run");
        // The process leaves the group only after it has started to run.
        let until = Instant::now() + Duration::from_secs(2);
        while getpgid(Some(job)) != Ok(job) && Instant::now() < until {
            thread::sleep(Duration::from_millis(10));
        }
        assert_eq!(getpgid(Some(job)), Ok(job), "the job is still in the program's group");
        drop(running);
        let until = Instant::now() + Duration::from_secs(2);
        while test_kill_process(job).is_ok() && !zombie(job) && Instant::now() < until {
            thread::sleep(Duration::from_millis(10));
        }
        assert!(test_kill_process(job).is_err() || zombie(job), "the job still runs");
    }

    #[test]
    fn a_process_is_read_whatever_its_name_is() {
        let stat = "42 (a) b (c) S 7 42 42 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 98765 1 2";
        assert_eq!(family::parse(42, stat).map(|(process, parent)| (process.pid, parent)), Some((42, 7)));
        assert!(format!("{:?}", family::parse(42, stat)).contains("98765"));
    }

    #[test]
    fn the_end_of_a_program_is_told_in_words() {
        assert_eq!(ended(ExitStatus::from_raw(9)), "ended by SIGKILL");
        assert_eq!(ended(ExitStatus::from_raw(2 << 8)), "ended with exit code 2");
    }
}
