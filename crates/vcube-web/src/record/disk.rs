//! Keeps the record in an SQLite file. One that cannot be read is left exactly as it is.

use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, SyncSender};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;
use std::{fs, io};

use rusqlite::config::DbConfig;
use rusqlite::{Connection, ErrorCode, OptionalExtension as _};
use status_record::Storage;

use super::content::Content;
use crate::attempts::Attempts;
use crate::locked;

const FILE: &str = "record.sqlite";
/// The `user_version` of the file.
const VERSION: u32 = 1;
/// The end of the process is known to within this time.
const SAVE_EVERY: Duration = Duration::from_secs(1);

const SCHEMA: &str = "
    CREATE TABLE IF NOT EXISTS head (id INTEGER PRIMARY KEY, json TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS entries (number INTEGER PRIMARY KEY, json TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS minutes (at INTEGER PRIMARY KEY, succeeded INTEGER, refused INTEGER, failed INTEGER);";

#[derive(Debug, thiserror::Error)]
enum Error {
    #[error("{0}")]
    Folder(#[from] io::Error),
    #[error("{0}")]
    Database(#[from] rusqlite::Error),
    #[error("{0}")]
    Json(#[from] serde_json::Error),
    #[error("{0}")]
    Damaged(String),
    #[error("it has format {0}, and this program reads format {VERSION}")]
    LaterVersion(u32),
}

impl Error {
    fn storage(&self) -> Storage {
        match self {
            Self::Folder(error) if error.kind() == io::ErrorKind::StorageFull => Storage::Full,
            Self::Folder(_) => Storage::Unwritable,
            Self::Json(_) | Self::Damaged(_) => Storage::Damaged,
            Self::LaterVersion(_) => Storage::LaterVersion,
            Self::Database(error) => match error.sqlite_error_code() {
                Some(ErrorCode::DiskFull) => Storage::Full,
                Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase | ErrorCode::Unknown) | None => {
                    Storage::Damaged
                }
                Some(_) => Storage::Unwritable,
            },
        }
    }
}

/// A handle to the thread that saves.
pub struct Writer(SyncSender<()>);

impl Writer {
    /// Fills `content` from the folder, and saves it there from now on. Returns `None` if it cannot be read.
    pub fn start(folder: &Path, content: &Arc<Mutex<Content>>) -> Option<Self> {
        let (mut file, stored) = match File::open(folder) {
            Ok(opened) => opened,
            Err(error) => {
                report(&folder.join(FILE), Err(error), content, "restart the gateway");
                return None;
            }
        };

        *locked(content) = stored;
        file.save_and_report(content);
        let (wake, woken) = mpsc::sync_channel(1);
        let content = Arc::clone(content);
        thread::spawn(move || file.save_regularly(&content, &woken));
        Some(Self(wake))
    }

    pub fn save_now(&self) {
        // If this fails, the thread has been woken already.
        let _ = self.0.try_send(());
    }
}

/// Publishes where the record is kept, and logs a change. `then` says what follows a repair.
fn report(path: &Path, result: Result<(), Error>, content: &Mutex<Content>, then: &str) {
    let storage = result.as_ref().map_or_else(Error::storage, |()| Storage::Disk);
    if std::mem::replace(&mut locked(content).storage, storage) == storage {
        return;
    }

    let path = path.display();
    let Err(error) = result else { return tracing::info!("The record is kept in {path}.") };
    let (what, remedy) = match storage {
        Storage::Full => ("is on a full disk", "Free some space"),
        Storage::Damaged => ("is damaged", "Restore its folder from a backup or empty it"),
        Storage::LaterVersion => ("was written by a later version", "Install that version or use another --state"),
        _ => ("cannot be written", "Check the disk and the permissions, and that no other gateway uses it"),
    };
    tracing::error!(
        "The record {path} {what}: {error}. It stays as it is, and what happens now is kept in memory. {remedy}, then {then}."
    );
}

struct File {
    path: PathBuf,
    connection: Connection,
    /// The number of the first entry that has not been saved.
    next: u64,
    /// The last minute that was saved, whose counts may have grown.
    minute: u64,
    is_prepared: bool,
}

impl File {
    fn open(folder: &Path) -> Result<(Self, Content), Error> {
        fs::create_dir_all(folder)?;
        let path = folder.join(FILE);
        let connection = Connection::open(&path)?;
        // Closing would otherwise write to a file that turns out to be damaged.
        connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
        connection.busy_timeout(SAVE_EVERY)?;
        connection.pragma_update(None, "locking_mode", "exclusive")?;

        let content = read(&connection)?;
        let next = content.first + content.ended.len() as u64;
        let minute = content.minutes.back().map_or(0, |(at, _)| *at);
        Ok((Self { path, connection, next, minute, is_prepared: false }, content))
    }

    fn save_regularly(mut self, content: &Mutex<Content>, woken: &Receiver<()>) {
        while woken.recv_timeout(SAVE_EVERY) != Err(RecvTimeoutError::Disconnected) {
            self.save_and_report(content);
        }
    }

    fn save_and_report(&mut self, content: &Mutex<Content>) {
        let result = self.save(content);
        locked(content).confirm_saved(self.next);
        report(&self.path, result, content, "saving is tried again by itself");
    }

    /// Saves all that has changed since the last success, or nothing.
    fn save(&mut self, content: &Mutex<Content>) -> Result<(), Error> {
        let content = locked(content);
        let (head, first, next) = (content.head.clone(), content.first, self.next.max(content.first));
        let entries: Vec<_> = content.ended.range((next - first) as usize..).cloned().collect();
        let minutes: Vec<_> = content.minutes.iter().rev().take_while(|(at, _)| *at >= self.minute).copied().collect();
        let first_minute = content.minutes.front().map_or(self.minute + 1, |(at, _)| *at);
        drop(content);

        if !self.is_prepared {
            self.prepare()?;
        }
        // An ended entry outlasts a power cut too. The rest is not worth waiting for the disk every second.
        self.connection.pragma_update(None, "synchronous", if entries.is_empty() { "normal" } else { "full" })?;
        let transaction = self.connection.transaction()?;
        transaction.execute("REPLACE INTO head VALUES (0, ?)", [serde_json::to_string(&head)?])?;
        for (number, entry) in (next..).zip(&entries) {
            transaction.execute("REPLACE INTO entries VALUES (?, ?)", (number, serde_json::to_string(entry)?))?;
        }
        for (at, Attempts { succeeded, refused, failed }) in &minutes {
            transaction.execute("REPLACE INTO minutes VALUES (?, ?, ?, ?)", (at, succeeded, refused, failed))?;
        }
        transaction.execute("DELETE FROM entries WHERE number < ?", [first])?;
        transaction.execute("DELETE FROM minutes WHERE at < ?", [first_minute])?;
        transaction.commit()?;

        self.next = next + entries.len() as u64;
        self.minute = minutes.first().map_or(self.minute, |(at, _)| *at);
        Ok(())
    }

    fn prepare(&mut self) -> Result<(), Error> {
        let transaction = self.connection.transaction()?;
        transaction.execute_batch(SCHEMA)?;
        transaction.pragma_update(None, "user_version", VERSION)?;
        transaction.commit()?;

        self.connection.pragma_update(None, "journal_mode", "wal")?;
        // The log is then written into the file every few minutes.
        self.connection.pragma_update(None, "wal_autocheckpoint", 256)?;
        self.is_prepared = true;
        Ok(())
    }
}

fn read(connection: &Connection) -> Result<Content, Error> {
    let mut content = Content::default();
    let version: u32 = connection.pragma_query_value(None, "user_version", |row| row.get(0))?;
    let tables: u32 = connection.query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))?;
    if version > VERSION {
        return Err(Error::LaterVersion(version));
    }
    if tables == 0 {
        return Ok(content);
    }

    let verdict: String = connection.pragma_query_value(None, "quick_check", |row| row.get(0))?;
    if verdict != "ok" {
        return Err(Error::Damaged(verdict.lines().last().unwrap_or_default().to_owned()));
    }

    if let Some(json) = connection.query_row("SELECT json FROM head", [], |row| row.get::<_, String>(0)).optional()? {
        content.head = serde_json::from_str(&json)?;
    }

    let mut entries = connection.prepare("SELECT number, json FROM entries ORDER BY number")?;
    for row in entries.query_map([], |row| <(u64, String)>::try_from(row))? {
        let (number, json) = row?;
        content.first = number.saturating_sub(content.ended.len() as u64);
        content.ended.push_back(serde_json::from_str(&json)?);
    }

    let mut minutes = connection.prepare("SELECT at, succeeded, refused, failed FROM minutes ORDER BY at")?;
    for row in minutes.query_map([], |row| row.try_into())? {
        let (at, succeeded, refused, failed) = row?;
        content.minutes.push_back((at, Attempts { succeeded, refused, failed }));
    }
    Ok(content)
}

#[cfg(test)]
mod tests {
    use status_record::Entry;

    use super::*;

    #[test]
    fn what_does_not_fit_on_the_disk_is_saved_when_there_is_room_again() {
        let folder = tempfile::tempdir().unwrap();
        let (mut file, content) = File::open(folder.path()).unwrap();
        let content = Mutex::new(content);
        file.save_and_report(&content);
        let attempts = Attempts { succeeded: 1, refused: 2, failed: 3 };
        locked(&content).update(Vec::new(), vec![Entry::default(); 500], attempts, 61_000);

        for (pages, storage) in [(1, Storage::Full), (1_000, Storage::Disk)] {
            file.connection.pragma_update(None, "max_page_count", pages).unwrap();
            file.save_and_report(&content);
            assert_eq!(locked(&content).storage, storage);
        }
        drop(file);
        let (_, stored) = File::open(folder.path()).unwrap();
        assert_eq!((stored.ended.len(), stored.minutes), (500, [(60_000, attempts)].into()));
    }
}
