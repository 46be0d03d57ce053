//! The error returned when certificates cannot be loaded or used.

use std::path::PathBuf;

/// Why certificates cannot be used: names the file. Nothing of a key is ever in it.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A file cannot be read.
    #[error("cannot read {}: {error}", path.display())]
    Unreadable {
        /// The file.
        path: PathBuf,
        /// Why.
        error: std::io::Error,
    },
    /// A file has not what it should have.
    #[error("{} has no {what} in PEM form", path.display())]
    Missing {
        /// The file.
        path: PathBuf,
        /// What was looked for.
        what: &'static str,
    },
    /// What the files have does not fit together, or is not accepted.
    #[error("the certificates in {} cannot be used: {reason}", path.display())]
    Unusable {
        /// The directory or file.
        path: PathBuf,
        /// Why.
        reason: String,
    },
}
