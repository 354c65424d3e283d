//! The errors that can occur while a site is built.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

/// Why a site cannot be built.
#[derive(Debug)]
pub enum Error {
    /// A file could not be read or written.
    File { doing: &'static str, path: PathBuf, source: io::Error },
    /// A file does not have the expected content.
    Unexpected { path: PathBuf, what: String },
}

impl Error {
    /// Creates the function for `map_err` from the attempted action ("read", "write", …) and the file.
    pub(crate) fn file<'a>(doing: &'static str, path: &'a Path) -> impl FnOnce(io::Error) -> Self + 'a {
        move |source| Self::File { doing, path: path.to_owned(), source }
    }

    pub(crate) fn unexpected(path: &Path, what: impl fmt::Display) -> Self {
        Self::Unexpected { path: path.to_owned(), what: what.to_string() }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File { doing, path, source } => write!(out, "cannot {doing} {}: {source}", path.display()),
            Self::Unexpected { path, what } => write!(out, "{}: {what}", path.display()),
        }
    }
}

impl std::error::Error for Error {}
