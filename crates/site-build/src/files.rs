//! Operations on folders.

use std::fs;
use std::path::{Path, PathBuf};

use sha2::{Digest as _, Sha256};

use crate::error::Error;

/// Returns the files in `folder` and its subfolders, sorted.
///
/// # Errors
/// Returns an error when a folder cannot be read.
pub fn files_below(folder: &Path) -> Result<Vec<PathBuf>, Error> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder).map_err(Error::file("read", folder))?.flatten() {
        let path = entry.path();
        if path.is_dir() { files.extend(files_below(&path)?) } else { files.push(path) }
    }
    files.sort();
    Ok(files)
}

/// Returns 64 bits of the hash of `files`, which must be sorted, as 16 hexadecimal digits.
pub fn hash_of(files: &[PathBuf]) -> Result<String, Error> {
    let mut digest = Sha256::new();
    for file in files {
        digest.update(fs::read(file).map_err(Error::file("read", file))?);
    }
    Ok(digest.finalize()[..8].iter().map(|byte| format!("{byte:02x}")).collect())
}

/// Creates an empty folder, deleting an existing one.
pub fn empty(folder: &Path) -> Result<(), Error> {
    if folder.exists() {
        fs::remove_dir_all(folder).map_err(Error::file("remove", folder))?;
    }
    fs::create_dir_all(folder).map_err(Error::file("create", folder))
}

/// Replaces the folder `old` by a copy of `new`.
pub fn replace(new: &Path, old: &Path) -> Result<(), Error> {
    empty(old)?;
    copy_all(new, old)
}

pub fn copy_all(from: &Path, to: &Path) -> Result<(), Error> {
    fs::create_dir_all(to).map_err(Error::file("create", to))?;
    for entry in fs::read_dir(from).map_err(Error::file("read", from))?.flatten() {
        let (path, target) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            copy_all(&path, &target)?;
        } else {
            fs::copy(&path, &target).map_err(Error::file("copy", &path))?;
        }
    }
    Ok(())
}
