//! The error returned when certificates cannot be loaded or used.

use std::path::PathBuf;

/// Why certificates cannot be used. The error names the file and never contains key material.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A file cannot be read.
    #[error("cannot read {}: {error}; give the path of a PEM file that this user can read", path.display())]
    Unreadable {
        /// The path of the file that could not be read.
        path: PathBuf,
        /// The underlying I/O error.
        error: std::io::Error,
    },
    /// A file of a certificate directory cannot be read.
    #[error(
        "cannot read {}: {error}; the directory must contain tls.crt (the certificate), tls.key (its private key) and ca.crt \
         (the CA), readable by this user. `holdfast cert dev --out DIR` creates a set for development",
        path.display()
    )]
    IncompleteDirectory {
        /// The path of the file that could not be read.
        path: PathBuf,
        /// The underlying I/O error.
        error: std::io::Error,
    },
    /// A file does not contain the expected PEM item.
    #[error("{} has no {what} in PEM form: replace it with a file that has a -----BEGIN block for one", path.display())]
    Missing {
        /// The path of the file that lacks the PEM item.
        path: PathBuf,
        /// The kind of item that was expected.
        what: &'static str,
    },
    /// The certificates or the key are invalid, or do not match each other.
    #[error("the certificates in {} cannot be used: {reason}", path.display())]
    Unusable {
        /// The directory or file that contains the rejected certificates or key.
        path: PathBuf,
        /// Why the certificates or the key were rejected.
        reason: String,
    },
}
