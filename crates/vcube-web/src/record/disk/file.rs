//! The record as an SQLite file. One that cannot be read is left exactly as it is.

use std::sync::Mutex;

use rusqlite::config::DbConfig;
use rusqlite::{Connection, OptionalExtension as _};

use super::SAVE_EVERY;
use super::error::Error;
use super::folder::{Folder, Stamps};
use crate::attempts::Attempts;
use crate::locked;
use crate::record::content::{Content, Unsaved};

/// The `user_version` of the file.
pub const VERSION: u32 = 1;
/// The log is written into the file at this size, which is every few minutes.
const LONGEST_LOG_BYTES: u64 = 1 << 20;

const SCHEMA: &str = "
    CREATE TABLE IF NOT EXISTS head (id INTEGER PRIMARY KEY, json TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS entries (number INTEGER PRIMARY KEY, json TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS minutes (at INTEGER PRIMARY KEY, succeeded INTEGER, refused INTEGER, failed INTEGER);";

/// A file that has been read, and that no other gateway can open.
pub struct File {
    folder: Folder,
    connection: Connection,
    /// The files as this gateway has left them.
    stamps: Stamps,
    unsaved: Unsaved,
    is_prepared: bool,
}

impl File {
    /// Reads the file, or creates it, and adds what it holds to `content`.
    pub fn open(folder: &Folder, content: &Mutex<Content>) -> Result<Self, Error> {
        folder.create()?;
        folder.check_files()?;

        let connection = Connection::open(folder.file())?;
        // Closing would otherwise write to a file that turns out to be damaged.
        connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
        connection.busy_timeout(SAVE_EVERY)?;
        connection.pragma_update(None, "locking_mode", "exclusive")?;
        // The lock stays. Two gateways that had both read a new file would keep each other from writing it.
        connection.execute_batch("BEGIN EXCLUSIVE; ROLLBACK")?;

        let stamps = folder.stamps();
        let stored = read(&connection)?;
        let unsaved = locked(content).join(stored);
        Ok(Self { folder: folder.clone(), connection, stamps, unsaved, is_prepared: false })
    }

    pub fn stamps(&self) -> Stamps {
        self.stamps
    }

    /// Saves all that has changed since the last success, or nothing.
    pub fn save(&mut self, content: &Mutex<Content>) -> Result<(), Error> {
        if self.folder.stamps() != self.stamps {
            return Err(Error::Replaced);
        }

        if !self.is_prepared {
            let prepared = self.prepare();
            self.stamps.accept_both(self.folder.stamps());
            prepared?;
        }

        let written = self.write(content);
        self.stamps.accept_log(self.folder.stamps());
        if self.folder.stamps() != self.stamps {
            return Err(Error::Replaced);
        }
        written?;
        locked(content).confirm_saved(self.unsaved.entry);

        if self.stamps.log.is_some_and(|log| log.bytes > LONGEST_LOG_BYTES) {
            // If this fails, the log still holds everything.
            let _ = self.checkpoint();
        }
        Ok(())
    }

    /// Leaves the whole record in the one file.
    pub fn close(mut self) -> Result<(), Error> {
        self.checkpoint()?;
        // SQLite then removes the log.
        self.connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, false)?;
        Ok(())
    }

    #[cfg(test)]
    pub fn limit_pages(&self, pages: u32) {
        self.connection.pragma_update(None, "max_page_count", pages).unwrap();
    }

    fn prepare(&mut self) -> Result<(), Error> {
        // Only `checkpoint` writes to the file from now on, so that any other change is known to come from outside.
        self.connection.pragma_update(None, "wal_autocheckpoint", 0)?;

        let transaction = self.connection.transaction()?;
        transaction.execute_batch(SCHEMA)?;
        transaction.pragma_update(None, "user_version", VERSION)?;
        transaction.commit()?;

        self.connection.pragma_update(None, "journal_mode", "wal")?;
        self.is_prepared = true;
        Ok(())
    }

    fn write(&mut self, content: &Mutex<Content>) -> Result<(), Error> {
        let mut content = locked(content);
        if let Some(changed) = content.changed.take() {
            self.unsaved = self.unsaved.earlier(changed);
        }

        let head = content.head.clone();
        let first = content.first;
        let next = self.unsaved.entry.max(first);
        let entries: Vec<_> = content.ended.range((next - first) as usize..).cloned().collect();
        let end = next + entries.len() as u64;
        let minutes: Vec<_> =
            content.minutes.iter().rev().take_while(|(at, _)| *at >= self.unsaved.minute).copied().collect();
        let first_minute = content.minutes.front().map_or(self.unsaved.minute + 1, |(at, _)| *at);
        drop(content);

        // An ended entry outlasts a power cut too. The rest is not worth waiting for the disk every second.
        self.connection.pragma_update(None, "synchronous", if entries.is_empty() { "normal" } else { "full" })?;
        let transaction = self.connection.transaction()?;
        transaction.execute("REPLACE INTO head VALUES (0, ?)", [serde_json::to_string(&head)?])?;
        for (number, entry) in (next..).zip(&entries) {
            let mut statement = transaction.prepare_cached("REPLACE INTO entries VALUES (?, ?)")?;
            statement.execute((number, serde_json::to_string(entry)?))?;
        }
        transaction.execute("DELETE FROM minutes WHERE at >= ?", [self.unsaved.minute])?;
        for (at, Attempts { succeeded, refused, failed }) in minutes.iter().rev() {
            let mut statement = transaction.prepare_cached("REPLACE INTO minutes VALUES (?, ?, ?, ?)")?;
            statement.execute((at, succeeded, refused, failed))?;
        }
        transaction.execute("DELETE FROM entries WHERE number < ?", [first])?;
        transaction.execute("DELETE FROM entries WHERE number >= ?", [end])?;
        transaction.execute("DELETE FROM minutes WHERE at < ?", [first_minute])?;
        transaction.commit()?;

        self.unsaved = Unsaved { entry: end, minute: minutes.first().map_or(self.unsaved.minute, |(at, _)| *at) };
        Ok(())
    }

    /// Writes the log into the file, and empties it.
    fn checkpoint(&mut self) -> Result<(), Error> {
        let result = self.connection.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(()));
        self.stamps.accept_both(self.folder.stamps());
        Ok(result?)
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
