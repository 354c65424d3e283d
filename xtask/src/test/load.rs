//! Decides whether another test may start. Some tests compute and others mostly wait, so any fixed number of them would leave
//! the processors idle at one time and overload them at another.

use std::fs;
use std::thread;
use std::time::{Duration, Instant};

/// The time over which the load is measured. A test that has just been started shows in it.
pub const WINDOW: Duration = Duration::from_millis(250);
/// The share of the processors that may be busy when another test starts.
const ROOM_BELOW: f64 = 0.8;
/// Limits the memory of the browsers, and the load when many tests stop waiting at once.
const MOST_PER_CORE: usize = 5;
/// The unit of `/proc/stat`.
const TICK: Duration = Duration::from_millis(10);

pub struct Load {
    cores: usize,
    /// When the load was last measured, and the busy time until then.
    last: (Instant, Option<Duration>),
}

impl Load {
    pub fn new() -> Self {
        Self { cores: thread::available_parallelism().map_or(2, usize::from), last: (Instant::now(), busy_time()) }
    }

    /// Returns whether a test may start beside `running` others.
    pub fn has_room(&mut self, running: usize) -> bool {
        admits(self.cores, running, self.busy_cores())
    }

    /// Returns how many cores were busy since the last measurement; `None` if that is too recent, or if the system does not
    /// say.
    fn busy_cores(&mut self) -> Option<f64> {
        let (elapsed, before) = (self.last.0.elapsed(), self.last.1);
        if elapsed < WINDOW {
            return None;
        }
        self.last = (Instant::now(), busy_time());
        Some(self.last.1?.saturating_sub(before?).div_duration_f64(elapsed))
    }
}

/// Lowers the priority of this thread, and of the programs that it starts. Only Linux has one for each thread.
pub fn give_way() {
    if cfg!(target_os = "linux") {
        // If this fails, the run only takes longer.
        let _ = rustix::process::nice(10);
    }
}

fn admits(cores: usize, running: usize, busy_cores: Option<f64>) -> bool {
    let is_idle = busy_cores.is_some_and(|busy| busy < ROOM_BELOW * cores as f64);
    running <= cores || (is_idle && running < MOST_PER_CORE * cores)
}

/// Returns for how long all processors together have been busy. Idle time would mislead in a container, which sees
/// processors that it may not use.
fn busy_time() -> Option<Duration> {
    busy_time_in(&fs::read_to_string("/proc/stat").ok()?)
}

fn busy_time_in(stat: &str) -> Option<Duration> {
    let ticks: Vec<u64> = stat.strip_prefix("cpu ")?.split_whitespace().map_while(|ticks| ticks.parse().ok()).collect();
    let [user, nice, system, _idle, _disk, irq, soft_irq, stolen, ..] = ticks[..] else { return None };
    Some(TICK.mul_f64((user + nice + system + irq + soft_irq + stolen) as f64))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_tests_start_only_while_processors_are_known_to_be_idle() {
        assert!(admits(2, 2, Some(2.0)) && admits(2, 2, None));
        assert!(admits(2, 3, Some(1.0)) && !admits(2, 3, Some(1.9)) && !admits(2, 3, None));
        assert!(!admits(2, 10, Some(0.0)));
    }

    #[test]
    fn a_processor_that_waits_is_not_busy() {
        assert_eq!(busy_time_in("cpu  100 0 50 9000 700 0 25 25 0 0\ncpu0 1 2"), Some(Duration::from_secs(2)));
        assert_eq!(busy_time_in("cpu  1 2"), None);
    }
}
