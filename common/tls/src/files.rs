//! Reads a certificate directory. The file names are those that Kubernetes and cert-manager mount.

use std::path::{Path, PathBuf};

use rustls::RootCertStore;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::TlsError;

/// The certificate that is shown, followed by those between it and the authority, in PEM form.
pub const CERTIFICATE_FILE: &str = "tls.crt";
/// Its private key, in PEM form.
pub const KEY_FILE: &str = "tls.key";
/// The authorities that are trusted, in PEM form.
pub const AUTHORITY_FILE: &str = "ca.crt";

/// What the files of a directory have, as they were read together.
#[derive(Clone, PartialEq, Eq)]
pub struct Files {
    dir: PathBuf,
    certificate: Vec<u8>,
    key: Vec<u8>,
    authority: Vec<u8>,
}

impl Files {
    /// Reads them.
    ///
    /// # Errors
    /// When one cannot be read.
    pub fn read(dir: &Path) -> Result<Self, TlsError> {
        Ok(Self {
            dir: dir.to_owned(),
            certificate: read(&dir.join(CERTIFICATE_FILE))?,
            key: read(&dir.join(KEY_FILE))?,
            authority: read(&dir.join(AUTHORITY_FILE))?,
        })
    }

    /// The certificate and those that lead to its authority.
    ///
    /// # Errors
    /// When there is none.
    pub fn chain(&self) -> Result<Vec<CertificateDer<'static>>, TlsError> {
        certificates(&self.certificate, &self.dir.join(CERTIFICATE_FILE))
    }

    /// The private key.
    ///
    /// # Errors
    /// When there is none.
    pub fn key(&self) -> Result<PrivateKeyDer<'static>, TlsError> {
        let missing = |_| TlsError::Missing { path: self.dir.join(KEY_FILE), what: "private key" };
        PrivateKeyDer::from_pem_slice(&self.key).map_err(missing)
    }

    /// The authorities.
    ///
    /// # Errors
    /// When there is none, or one is damaged.
    pub fn authorities(&self) -> Result<RootCertStore, TlsError> {
        roots(&self.authority, &self.dir.join(AUTHORITY_FILE))
    }

    /// Where they are.
    pub fn dir(&self) -> &Path {
        &self.dir
    }
}

/// The bytes of a file.
///
/// # Errors
/// When it cannot be read.
pub fn read(path: &Path) -> Result<Vec<u8>, TlsError> {
    std::fs::read(path).map_err(|error| TlsError::Unreadable { path: path.to_owned(), error })
}

/// The authorities in the bytes of the file at `path`.
///
/// # Errors
/// When there is none, or one is damaged.
pub fn roots(pem: &[u8], path: &Path) -> Result<RootCertStore, TlsError> {
    let mut roots = RootCertStore::empty();
    for certificate in certificates(pem, path)? {
        let unusable = |error: rustls::Error| TlsError::Unusable {
            path: path.to_owned(),
            reason: format!("a CA certificate is invalid: {error}"),
        };
        roots.add(certificate).map_err(unusable)?;
    }
    Ok(roots)
}

fn certificates(pem: &[u8], path: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let missing = || TlsError::Missing { path: path.to_owned(), what: "certificate" };
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    found.ok().filter(|certificates| !certificates.is_empty()).ok_or_else(missing)
}
