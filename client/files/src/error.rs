//! The error for a file that cannot be read at all. A fault in a single record is reported with that record instead.

use std::fmt::Display;
use std::path::{Path, PathBuf};

/// A file that is unreadable, in an unsupported format or beyond a limit.
#[derive(Debug, thiserror::Error)]
#[error("{}: {reason}", path.display())]
pub struct FileError {
    path: PathBuf,
    reason: String,
}

impl FileError {
    pub(crate) fn new(path: &Path, reason: &dyn Display) -> Self {
        Self { path: path.to_owned(), reason: reason.to_string() }
    }
}
