//! The folder of the record as the file system shows it, without SQLite.

use std::fs::{self, Metadata, OpenOptions};
use std::io::{ErrorKind, Read as _};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::error::Error;
use super::file::VERSION;

const FILE: &str = "record.sqlite";
/// SQLite's write-ahead log, which holds the latest changes while the file is open, and after a crash.
const LOG: &str = "record.sqlite-wal";
/// The header of an SQLite file begins with this text, and has its `user_version` at this offset.
const MAGIC: &[u8] = b"SQLite format 3\0";
const VERSION_AT: usize = 60;

#[derive(Clone)]
pub struct Folder(PathBuf);

impl Folder {
    pub fn new(path: &Path) -> Self {
        Self(path.to_owned())
    }

    pub fn file(&self) -> PathBuf {
        self.0.join(FILE)
    }

    pub fn stamps(&self) -> Stamps {
        Stamps { file: Stamp::of(&self.file()), log: Stamp::of(&self.0.join(LOG)) }
    }

    pub fn create(&self) -> Result<(), Error> {
        self.nearest_existing()?;
        fs::create_dir_all(&self.0).map_err(|error| Error::access(&self.0, error))
    }

    pub fn remove_log(&self) -> Result<(), Error> {
        fs::remove_file(self.0.join(LOG)).map_err(|error| Error::access(&self.0, error))
    }

    /// Checks that files can be created in the folder, or that the folder can be.
    pub fn check_writable(&self) -> Result<(), Error> {
        let folder = self.nearest_existing()?;
        let probe = folder.join(format!(".vcube-web-{}", std::process::id()));
        let result = fs::File::create_new(&probe).map(drop).and_then(|()| fs::remove_file(&probe));
        result.map_err(|error| Error::access(folder, error))
    }

    /// Checks that the files can be handed to SQLite, which would delete a log beside an empty file, and name no permission.
    ///
    /// This process must not have the file open, because closing any of its handles releases its lock.
    pub fn check_files(&self) -> Result<(), Error> {
        let header = read_header(&self.file())?;
        let has_log = !read_header(&self.0.join(LOG))?.is_empty();
        if header.is_empty() && has_log {
            return Err(Error::Damaged(format!("it is empty or missing, but {LOG} holds a part of it")));
        }
        if header.is_empty() {
            return Ok(());
        }

        let version = header.last_chunk().filter(|_| header.starts_with(MAGIC) && header.len() > VERSION_AT);
        match version.copied().map(u32::from_be_bytes) {
            None => Err(Error::Damaged("it is not a database".into())),
            Some(version) if version > VERSION => Err(Error::LaterVersion(version)),
            Some(_) => Ok(()),
        }
    }

    /// Returns what is wrong with the folder in place of an error of SQLite that does not say it.
    pub fn cause_of(&self, error: Error) -> Error {
        if !error.is_vague() {
            return error;
        }
        self.check_writable().err().unwrap_or(error)
    }

    /// Returns the folder, or the one in which it would be created.
    fn nearest_existing(&self) -> Result<&Path, Error> {
        let existing = self.0.ancestors().find(|path| path.symlink_metadata().is_ok()).unwrap_or(Path::new("."));
        match fs::metadata(existing) {
            Ok(metadata) if metadata.is_dir() => Ok(existing),
            Ok(_) => Err(Error::NoFolder(existing.to_owned())),
            Err(error) => Err(Error::access(existing, error)),
        }
    }
}

/// Returns the beginning of a file that may be written, up to the end of its version. One that is missing is empty.
fn read_header(path: &Path) -> Result<Vec<u8>, Error> {
    let mut header = Vec::new();
    let opened = OpenOptions::new().read(true).write(true).open(path);
    match opened.and_then(|file| file.take(VERSION_AT as u64 + 4).read_to_end(&mut header)) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(Error::access(path, error)),
        _ => Ok(header),
    }
}

/// Shows whether the file or its log was removed, replaced or written to. One that cannot be found has no stamp.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Stamps {
    pub file: Option<Stamp>,
    pub log: Option<Stamp>,
}

impl Stamps {
    /// Accepts this gateway's own writes to the log. A removal or replacement at the same time still shows.
    pub fn accept_log(&mut self, now: Self) {
        accept(&mut self.log, now.log);
    }

    /// Accepts this gateway's own writes to the file and the log.
    pub fn accept_both(&mut self, now: Self) {
        accept(&mut self.file, now.file);
        accept(&mut self.log, now.log);
    }
}

fn accept(known: &mut Option<Stamp>, now: Option<Stamp>) {
    if known.is_none_or(|known| now.is_some_and(|now| now.inode == known.inode)) {
        *known = now;
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Stamp {
    inode: u64,
    pub bytes: u64,
    modified: Option<SystemTime>,
}

impl Stamp {
    fn of(path: &Path) -> Option<Self> {
        let metadata = fs::metadata(path).ok()?;
        Some(Self { inode: inode(&metadata), bytes: metadata.len(), modified: metadata.modified().ok() })
    }
}

#[cfg(unix)]
fn inode(metadata: &Metadata) -> u64 {
    std::os::unix::fs::MetadataExt::ino(metadata)
}

/// Windows lets nobody remove or replace a file that SQLite has open.
#[cfg(not(unix))]
fn inode(_: &Metadata) -> u64 {
    0
}
