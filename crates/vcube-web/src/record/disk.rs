//! Saves the record whenever that is possible, and says when it is not.
//!
//! The memory holds the whole record, so the file may be busy, unreadable, removed or replaced at any time. While no file is
//! open, the one in the folder is tried every second. Once it can be read, the memory joins it, and what it is missing is saved
//! in one transaction. The start of the program is only the first such attempt.

mod condition;
mod error;
mod file;
mod folder;

use std::path::Path;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, SyncSender};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use super::content::Content;
use crate::locked;
use condition::Condition;
use error::Error;
use file::File;
use folder::{Folder, Stamps};

/// The end of the process is known to within this time.
const SAVE_EVERY: Duration = Duration::from_secs(1);
/// A disk that hangs delays the end of the program by no more than this.
const CLOSE_WITHIN: Duration = Duration::from_secs(5);

/// A handle to the thread that saves. Dropping it saves once more, and closes the file.
pub struct Writer {
    wake: Option<SyncSender<()>>,
    closed: Receiver<()>,
    condition: Arc<Mutex<Condition>>,
}

impl Writer {
    /// Fills `content` from the folder if it can be read, and saves it there from now on.
    pub fn start(folder: &Path, content: &Arc<Mutex<Content>>) -> Self {
        let mut disk = Disk::new(folder, content);
        disk.open_and_save();

        let condition = Arc::clone(&disk.condition);
        let (wake, woken) = mpsc::sync_channel(1);
        let (confirm_closed, closed) = mpsc::channel();
        thread::spawn(move || {
            while woken.recv_timeout(SAVE_EVERY) != Err(RecvTimeoutError::Disconnected) {
                disk.save_if_possible();
            }
            disk.close();
            // If this fails, the program has given up waiting.
            let _ = confirm_closed.send(());
        });
        Self { wake: Some(wake), closed, condition }
    }

    /// Call this regularly, because the thread cannot say so itself.
    pub fn notice_hang(&self) {
        locked(&self.condition).notice_hang(Instant::now());
    }

    pub fn save_now(&self) {
        if let Some(wake) = &self.wake {
            // If this fails, the thread has been woken already.
            let _ = wake.try_send(());
        }
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.wake = None;
        if self.closed.recv_timeout(CLOSE_WITHIN).is_err() {
            tracing::error!("The record could not be closed in time, and its end may be lost. Check the disk.");
        }
    }
}

/// Returns why the record could not be saved in `folder`, as far as that shows without disturbing a gateway that uses it.
pub fn warning(folder: &Path) -> Option<String> {
    let folder = Folder::new(folder);
    let error = folder.check_writable().and_then(|()| folder.check_files()).err()?;
    Some(error.explain(&folder.file()))
}

struct Disk {
    folder: Folder,
    content: Arc<Mutex<Content>>,
    file: Option<File>,
    /// The files as they were when one was last given up.
    abandoned: Option<Stamps>,
    /// The files at the last look while none was open.
    seen: Stamps,
    /// Files that could not be understood. They are read again when they have changed.
    unreadable: Option<Stamps>,
    condition: Arc<Mutex<Condition>>,
}

impl Disk {
    fn new(folder: &Path, content: &Arc<Mutex<Content>>) -> Self {
        let folder = Folder::new(folder);
        Self {
            seen: folder.stamps(),
            condition: Arc::new(Mutex::new(Condition::new(folder.file(), content))),
            folder,
            content: Arc::clone(content),
            file: None,
            abandoned: None,
            unreadable: None,
        }
    }

    fn save_if_possible(&mut self) {
        if self.file.is_some() {
            return self.open_and_save();
        }

        // Files that are still changing are being copied, or belong to another gateway.
        let stamps = self.folder.stamps();
        let previous = std::mem::replace(&mut self.seen, stamps);
        if stamps == previous && Some(stamps) != self.unreadable {
            self.open_and_save();
        }
    }

    fn open_and_save(&mut self) {
        locked(&self.condition).begin_save(Instant::now());
        let result = self.try_to_save().map_err(|error| self.folder.cause_of(error));
        locked(&self.condition).end_save(result);
    }

    fn try_to_save(&mut self) -> Result<(), Error> {
        let mut file = match self.file.take() {
            Some(file) => file,
            None => self.open()?,
        };

        let result = file.save(&self.content);
        if result.as_ref().is_err_and(Error::needs_reopening) {
            self.abandoned = Some(file.stamps());
            drop(file);
            self.remove_stale_log()?;
            self.seen = self.folder.stamps();
        } else {
            self.file = Some(file);
        }
        result
    }

    fn open(&mut self) -> Result<File, Error> {
        self.remove_stale_log()?;

        let stamps = self.folder.stamps();
        let result = File::open(&self.folder, &self.content);
        self.unreadable = result.as_ref().is_err_and(Error::is_unreadable).then_some(stamps);
        if result.is_ok() {
            self.abandoned = None;
        }
        result
    }

    /// Removes this gateway's own write-ahead log from beside another file, to which SQLite would apply it.
    fn remove_stale_log(&self) -> Result<(), Error> {
        let Some(abandoned) = self.abandoned else { return Ok(()) };
        let stamps = self.folder.stamps();
        if stamps.log.is_some() && stamps.log == abandoned.log && stamps.file != abandoned.file {
            self.folder.remove_log()?;
        }
        Ok(())
    }

    fn close(mut self) {
        let mut result = self.try_to_save();
        if matches!(result, Err(Error::Replaced)) {
            result = self.try_to_save();
        }

        let path = self.folder.file();
        if let Err(error) = result {
            let explanation = self.folder.cause_of(error).explain(&path);
            tracing::error!("{explanation} The gateway ends, and what it has not saved is lost.");
        } else if let Some(Err(error)) = self.file.map(File::close) {
            let path = path.display();
            tracing::warn!("A part of the record stays in {path}-wal: {error}. Keep that file with {path}.");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use status_record::{Entry, Storage};

    use super::super::content::Machine;
    use super::*;
    use crate::attempts::Attempts;

    const ATTEMPTS: Attempts = Attempts { succeeded: 1, refused: 2, failed: 3 };

    /// Starts to save in `folder`, and records 500 entries.
    fn with_unsaved_entries(folder: &Path) -> Disk {
        let mut disk = Disk::new(folder, &Arc::default());
        disk.open_and_save();

        let mut content = locked(&disk.content);
        content.begin_run(vec![Machine { name: None, address: "a".into(), id: None }], 0);
        content.update(Vec::new(), vec![Entry::default(); 500], ATTEMPTS, 61_000);
        drop(content);
        disk
    }

    fn assert_all_is_saved(folder: &Path) {
        let stored = Mutex::default();
        File::open(&Folder::new(folder), &stored).unwrap();
        let stored = locked(&stored);
        assert_eq!(stored.ended.len(), 500);
        assert_eq!(stored.minutes, [(60_000, ATTEMPTS)]);
    }

    #[test]
    fn what_does_not_fit_on_the_disk_is_saved_when_there_is_room_again() {
        let folder = tempfile::tempdir().unwrap();
        let mut disk = with_unsaved_entries(folder.path());

        for (pages, storage) in [(1, Storage::Full), (1_000, Storage::Disk)] {
            disk.file.as_ref().unwrap().limit_pages(pages);
            disk.save_if_possible();
            assert_eq!(locked(&disk.content).storage, storage);
        }
        drop(disk);
        assert_all_is_saved(folder.path());
    }

    #[cfg(unix)]
    #[test]
    fn a_file_or_a_log_that_is_removed_just_before_the_end_is_written_again() {
        for name in ["record.sqlite", "record.sqlite-wal"] {
            let folder = tempfile::tempdir().unwrap();
            let mut disk = with_unsaved_entries(folder.path());
            disk.save_if_possible();

            fs::remove_file(folder.path().join(name)).unwrap();
            disk.close();
            assert_all_is_saved(folder.path());
        }
    }

    #[test]
    fn the_log_stays_small_and_writing_it_into_the_file_is_not_taken_for_a_replacement() {
        let folder = tempfile::tempdir().unwrap();
        let mut disk = with_unsaved_entries(folder.path());

        for second in 62..700 {
            locked(&disk.content).update(Vec::new(), Vec::new(), Attempts::default(), second * 1_000);
            disk.save_if_possible();
            assert_eq!(locked(&disk.content).storage, Storage::Disk);
        }
        assert!(fs::metadata(folder.path().join("record.sqlite-wal")).unwrap().len() < 1_200_000);
    }

    #[test]
    fn what_was_moved_or_forgotten_in_memory_is_so_in_the_file_and_the_entries_keep_their_numbers() {
        let folder = tempfile::tempdir().unwrap();
        let mut disk = with_unsaved_entries(folder.path());
        locked(&disk.content).update(Vec::new(), Vec::new(), ATTEMPTS, 300_000);
        disk.save_if_possible();

        let mut content = locked(&disk.content);
        content.correct(120_000, status_record::Agreement::Agreed);
        content.ended.drain(..498);
        content.first = 498;
        content.minutes.pop_front();
        content.note_booking(5_000);
        drop(content);
        disk.close();

        let stored = Mutex::default();
        File::open(&Folder::new(folder.path()), &stored).unwrap();
        let stored = locked(&stored);
        let page = stored.page(u64::MAX, 999);
        assert_eq!(page.ended.iter().map(|entry| entry.began).collect::<Vec<_>>(), [120_000; 2]);
        assert_eq!((page.first, page.last_booking), (498, Some(5_000)));
        assert_eq!(stored.minutes, [(420_000, ATTEMPTS)]);
    }

    #[test]
    fn an_end_is_published_as_soon_as_it_is_saved_and_the_file_is_named_once() {
        let folder = tempfile::tempdir().unwrap();
        let mut disk = with_unsaved_entries(folder.path());
        let ended = vec![Entry { ended: Some(61_000), ..Entry::default() }];
        locked(&disk.content).update(Vec::new(), ended, Attempts::default(), 61_000);
        assert_eq!(locked(&disk.content).page(u64::MAX, 0).open.len(), 1);

        assert_eq!(crate::testing::logged(|| disk.save_if_possible()), [""; 0]);
        assert_eq!(locked(&disk.content).page(u64::MAX, 0).open.len(), 0);
    }
}
