//! Why the record cannot be saved, and what an operator can do about it.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use rusqlite::ErrorCode;
use status_record::Storage;

use super::condition::SAVES_WITHIN;
use super::file::VERSION;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{}: {source}", path.display())]
    Access { path: PathBuf, source: io::Error },
    #[error("{} is not a folder", .0.display())]
    NoFolder(PathBuf),
    #[error("it was removed or changed from outside")]
    Replaced,
    #[error("the disk has not answered for {} s", SAVES_WITHIN.as_secs())]
    Hangs,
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
    pub fn access(path: &Path, source: io::Error) -> Self {
        Self::Access { path: path.to_owned(), source }
    }

    pub fn storage(&self) -> Storage {
        match self {
            Self::Access { source, .. } if source.kind() == ErrorKind::StorageFull => Storage::Full,
            Self::Access { .. } | Self::NoFolder(_) | Self::Replaced | Self::Hangs => Storage::Unwritable,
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

    /// Returns whether the cause is in the bytes of the file.
    pub fn is_unreadable(&self) -> bool {
        matches!(self.storage(), Storage::Damaged | Storage::LaterVersion)
    }

    pub fn needs_reopening(&self) -> bool {
        matches!(self, Self::Replaced) || self.is_unreadable()
    }

    /// Returns whether SQLite has failed to write without saying why.
    pub fn is_vague(&self) -> bool {
        matches!(self, Self::Database(_)) && self.storage() == Storage::Unwritable && !self.is_locked()
    }

    /// Says in whole sentences what is wrong with the record in `file`, and what to do.
    pub fn explain(&self, file: &Path) -> String {
        let state = match self.storage() {
            Storage::Full => "is on a full disk",
            Storage::Damaged => "is damaged, and stays as it is",
            Storage::LaterVersion => "was written by a later version, and stays as it is",
            _ => "cannot be written",
        };
        format!("The record {} {state}: {self}. {}.", file.display(), self.remedy())
    }

    fn remedy(&self) -> &'static str {
        match (self, self.storage()) {
            (_, Storage::Full) => "Free some space",
            (_, Storage::Damaged) => "Empty its folder, and put a backup there if you have one",
            (_, Storage::LaterVersion) => "Install that version or use another --state",
            (Self::Replaced, _) => "It is opened again in a moment",
            (Self::NoFolder(_), _) => "Put a folder there or use another --state",
            (Self::Access { source, .. }, _) if source.kind() == ErrorKind::PermissionDenied => {
                "Give the user of the gateway permission to read and write there"
            }
            _ if self.is_locked() => "Another program uses it: let that end, or give each gateway its own --state",
            _ => "Check that path and its disk",
        }
    }

    fn is_locked(&self) -> bool {
        matches!(self, Self::Database(error) if error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy))
    }
}

#[cfg(test)]
mod tests {
    use rusqlite::ffi;

    use super::*;

    #[test]
    fn each_cause_has_its_state_and_its_remedy() {
        let of_system = |kind: ErrorKind| Error::access(Path::new("state"), kind.into());
        let of_sqlite = |code| Error::Database(rusqlite::Error::SqliteFailure(ffi::Error::new(code), None));
        let cases = [
            (of_system(ErrorKind::StorageFull), Storage::Full, false, "Free some space"),
            (of_system(ErrorKind::PermissionDenied), Storage::Unwritable, false, "Give the user"),
            (of_system(ErrorKind::ReadOnlyFilesystem), Storage::Unwritable, false, "Check that path"),
            (of_sqlite(ffi::SQLITE_BUSY), Storage::Unwritable, false, "Another program"),
            (of_sqlite(ffi::SQLITE_CORRUPT), Storage::Damaged, true, "Empty its folder"),
            (of_sqlite(ffi::SQLITE_NOTADB), Storage::Damaged, true, "Empty its folder"),
            (Error::LaterVersion(2), Storage::LaterVersion, true, "Install that version"),
            (Error::Replaced, Storage::Unwritable, true, "It is opened again"),
        ];

        for (error, storage, reopens, remedy) in cases {
            assert_eq!((error.storage(), error.needs_reopening()), (storage, reopens), "{error}");
            assert!(error.remedy().starts_with(remedy), "{error}: {}", error.remedy());
        }
    }
}
