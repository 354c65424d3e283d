//! Says whether the record is being saved. A disk that hangs returns no error, so another thread has to notice that.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use status_record::Storage;

use super::error::Error;
use crate::locked;
use crate::record::content::Content;

/// A save that takes longer hangs. A sound disk needs milliseconds, and a busy one a few seconds.
pub const SAVES_WITHIN: Duration = Duration::from_secs(10);

pub struct Condition {
    file: PathBuf,
    content: Arc<Mutex<Content>>,
    /// When the save began that is in progress.
    saving_since: Option<Instant>,
    logged: String,
}

impl Condition {
    pub fn new(file: PathBuf, content: &Arc<Mutex<Content>>) -> Self {
        Self { file, content: Arc::clone(content), saving_since: None, logged: String::new() }
    }

    pub fn begin_save(&mut self, now: Instant) {
        self.saving_since = Some(now);
    }

    /// Reports the save in progress as failed if it has taken too long. Its result corrects that.
    pub fn notice_hang(&mut self, now: Instant) {
        if self.saving_since.is_some_and(|since| now.saturating_duration_since(since) >= SAVES_WITHIN) {
            self.end_save(Err(Error::Hangs));
        }
    }

    /// Publishes where the record is kept, and logs a change.
    pub fn end_save(&mut self, result: Result<(), Error>) {
        self.saving_since = None;
        locked(&self.content).storage = result.as_ref().map_or_else(Error::storage, |()| Storage::Disk);

        let line = match &result {
            Ok(()) => format!("The record is kept in {}.", self.file.display()),
            Err(error) => error.explain(&self.file),
        };
        if line == self.logged {
            return;
        }

        match result {
            Ok(()) => tracing::info!("{line}"),
            Err(_) => tracing::error!("{line} What happens now is kept in memory, and saved as soon as possible."),
        }
        self.logged = line;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Regression test: nothing said that the disk hung, and a restart of the gateway lost a minute of the record.
    #[test]
    fn a_save_that_hangs_is_reported_until_it_ends() {
        let (content, began) = (Arc::default(), Instant::now());
        let mut condition = Condition::new("record".into(), &content);
        let storage_after = |condition: &mut Condition, seconds| {
            condition.notice_hang(began + Duration::from_secs(seconds));
            locked(&content).storage
        };
        condition.end_save(Ok(()));

        condition.begin_save(began);
        assert_eq!(storage_after(&mut condition, 9), Storage::Disk);
        assert_eq!(storage_after(&mut condition, 10), Storage::Unwritable);
        assert!(condition.logged.contains("has not answered for 10 s. Check that path and its disk"));

        condition.end_save(Ok(()));
        assert_eq!(storage_after(&mut condition, 60), Storage::Disk);
    }
}
