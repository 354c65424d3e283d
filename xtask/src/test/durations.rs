//! How long each test took last time. The longest tests start first, so that no core waits for one of them at the end.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::runner::{Outcome, Test};

/// The durations in milliseconds by the name of the test, in a file of the target folder. Without the file, tests run in
/// their own order.
pub struct Durations {
    file: PathBuf,
    known: BTreeMap<String, u64>,
}

/// Returns the folder of the files. It exists once tests have run.
pub fn folder(target: &Path) -> PathBuf {
    target.join("test-durations")
}

impl Durations {
    /// Reads the durations of the tests of `suite`.
    pub fn load(target: &Path, suite: &str) -> Self {
        let file = folder(target).join(format!("{suite}.json"));
        let known = fs::read(&file).ok().and_then(|text| serde_json::from_slice(&text).ok()).unwrap_or_default();
        Self { file, known }
    }

    pub fn sort(&self, tests: &mut [Test]) {
        tests.sort_by_key(|test| Reverse(self.known.get(&test.name).copied().unwrap_or_default()));
    }

    /// Remembers how long the tests took that passed.
    pub fn store(mut self, outcomes: &[Outcome]) {
        for outcome in outcomes.iter().filter(|outcome| outcome.problem.is_none()) {
            let ms = u64::try_from(outcome.took.as_millis()).unwrap_or(u64::MAX);
            self.known.insert(outcome.name.clone(), ms);
        }
        let folder = self.file.parent().unwrap_or(Path::new("."));
        // The next run is as long as this one if it fails.
        let _ = fs::create_dir_all(folder)
            .and_then(|()| fs::write(&self.file, serde_json::to_vec_pretty(&self.known).unwrap_or_default()));
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;
    use std::time::{Duration, Instant};

    use super::*;
    use crate::test::suite::Suite;

    fn test(name: &str) -> Test {
        let (suite, limit) = (Suite::Page, Duration::MAX);
        Test { suite, name: name.to_owned(), command: Command::new("true"), is_alone: false, limit }
    }

    fn took(name: &str, seconds: u64) -> Outcome {
        let (started, took) = (Instant::now(), Duration::from_secs(seconds));
        Outcome { suite: Suite::Page, name: name.to_owned(), started, took, problem: None, is_retry: false }
    }

    #[test]
    fn the_tests_that_took_longest_last_time_start_first() {
        let folder = tempfile::tempdir().map(|folder| folder.path().join("target")).unwrap_or_default();
        Durations::load(&folder, "page").store(&[took("short", 1), took("long", 9)]);
        let mut tests = [test("new"), test("short"), test("long")];
        Durations::load(&folder, "page").sort(&mut tests);
        assert_eq!(tests.map(|test| test.name), ["long", "short", "new"]);
    }
}
