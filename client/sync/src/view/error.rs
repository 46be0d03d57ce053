//! The view's errors, classified by whether a rebuild would fix them.

use std::io;

use holdfast_sdk::model::codec::CodecError;

/// Why a view cannot be read or updated.
#[derive(Debug, thiserror::Error)]
pub enum ViewError {
    /// The view is corrupt and must be rebuilt.
    #[error("the view is corrupt: {0}")]
    Damaged(String),
    /// The view cannot be written, for example because the disk is full. A rebuild would not help.
    #[error("the view cannot be written: {0}")]
    Blocked(String),
    /// A feed record is inconsistent with what the local view already holds, so the view must be rebuilt.
    #[error("the view is inconsistent with the feed: {0}")]
    Inconsistent(String),
}

impl ViewError {
    pub(super) fn damaged(detail: impl Into<String>) -> Self {
        Self::Damaged(detail.into())
    }
}

impl From<CodecError> for ViewError {
    fn from(error: CodecError) -> Self {
        Self::Damaged(error.to_string())
    }
}

impl From<sled::Error> for ViewError {
    fn from(error: sled::Error) -> Self {
        let text = format!("sled: {error}");
        if is_corruption(&error) { Self::Damaged(text) } else { Self::Blocked(text) }
    }
}

/// Whether an error means that the files are corrupt, as opposed to inaccessible.
fn is_corruption(error: &sled::Error) -> bool {
    use io::ErrorKind::{InvalidData, InvalidInput, IsADirectory, NotADirectory, NotFound, UnexpectedEof};
    match error {
        sled::Error::Io(error) => matches!(
            error.kind(),
            InvalidData | InvalidInput | IsADirectory | NotADirectory | NotFound | UnexpectedEof
        ),
        _ => true,
    }
}

/// Why a database could not be opened as a view.
pub(super) enum OpenError {
    /// The database is corrupt, so the view must be rebuilt.
    Broken(String),
    /// The database may be intact but is inaccessible: another process has locked it, the disk is full, or permission is denied.
    Blocked(String),
    /// The view's build from a snapshot was interrupted before it finished.
    Unfinished,
}

impl OpenError {
    pub fn of(error: ViewError) -> Self {
        match error {
            ViewError::Damaged(text) | ViewError::Inconsistent(text) => Self::Broken(text),
            ViewError::Blocked(text) => Self::Blocked(text),
        }
    }
}
