//! The view's errors, classified by whether a rebuild would fix them.

use std::io;

use holdfast_sdk::model::codec::CodecError;

/// Why a view cannot be read or updated.
#[derive(Debug, Clone, thiserror::Error)]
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

impl From<io::Error> for ViewError {
    fn from(error: io::Error) -> Self {
        use io::ErrorKind::{
            InvalidData, InvalidInput, IsADirectory, NotADirectory, NotFound, UnexpectedEof,
        };
        match error.kind() {
            InvalidData | InvalidInput | IsADirectory | NotADirectory | NotFound | UnexpectedEof => {
                Self::Damaged(error.to_string())
            }
            _ => Self::Blocked(error.to_string()),
        }
    }
}

impl From<rusqlite::Error> for ViewError {
    fn from(error: rusqlite::Error) -> Self {
        use rusqlite::ErrorCode::{
            ConstraintViolation, DatabaseCorrupt, NotADatabase, TypeMismatch, Unknown,
        };
        let text = format!("SQLite: {error}");
        match error.sqlite_error_code() {
            // The statements are fixed, so only a corrupt schema or value can fail to fit them.
            None | Some(DatabaseCorrupt | NotADatabase | ConstraintViolation | TypeMismatch | Unknown) => {
                Self::Damaged(text)
            }
            Some(_) => Self::Blocked(text),
        }
    }
}

impl From<sled::Error> for ViewError {
    fn from(error: sled::Error) -> Self {
        match error {
            sled::Error::Io(error) => error.into(),
            error => Self::Damaged(format!("sled: {error}")),
        }
    }
}
