//! Reads a certificate directory. The file names are those that Kubernetes and cert-manager mount.

use std::path::{Path, PathBuf};

use holdfast_file::read_pem;
use rustls::RootCertStore;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::TlsError;
use crate::expiry::{self, Usage};

/// The file with this process's certificate, followed by any intermediates, in PEM form.
pub const CERTIFICATE_FILE: &str = "tls.crt";
/// The file with the certificate's private key, in PEM form.
pub const KEY_FILE: &str = "tls.key";
/// The file with the trusted CA certificates, in PEM form.
pub const AUTHORITY_FILE: &str = "ca.crt";

/// The raw contents of a certificate directory, read in one pass.
#[derive(Clone, PartialEq, Eq)]
pub struct Files {
    dir: PathBuf,
    certificate: Vec<u8>,
    key: Vec<u8>,
    authority: Vec<u8>,
}

impl Files {
    /// Reads the three files in `dir`.
    ///
    /// # Errors
    /// Fails if one of them cannot be read.
    pub fn read(dir: &Path) -> Result<Self, TlsError> {
        let read_file = |name: &str| {
            let path = dir.join(name);
            read_pem(&path).map_err(|error| TlsError::IncompleteDirectory { path, error })
        };
        Ok(Self {
            dir: dir.to_owned(),
            certificate: read_file(CERTIFICATE_FILE)?,
            key: read_file(KEY_FILE)?,
            authority: read_file(AUTHORITY_FILE)?,
        })
    }

    /// Parses the certificate chain.
    ///
    /// # Errors
    /// Fails if the file is malformed or contains no certificate.
    pub fn chain(&self) -> Result<Vec<CertificateDer<'static>>, TlsError> {
        certificates(&self.certificate, &self.dir.join(CERTIFICATE_FILE))
    }

    /// Parses the private key.
    ///
    /// # Errors
    /// Fails if the file contains no private key.
    pub fn key(&self) -> Result<PrivateKeyDer<'static>, TlsError> {
        let missing = |_| TlsError::Missing { path: self.dir.join(KEY_FILE), what: "private key" };
        PrivateKeyDer::from_pem_slice(&self.key).map_err(missing)
    }

    /// Parses the trusted CA certificates.
    ///
    /// # Errors
    /// Fails if there are none, or one is invalid.
    pub fn authorities(&self) -> Result<RootCertStore, TlsError> {
        roots(&self.authority, &self.dir.join(AUTHORITY_FILE))
    }

    /// Reports these certificates to the expiry metrics. Call it once they are in use.
    pub fn record_expiry(&self, usage: Usage) {
        expiry::record(usage, &self.dir.join(CERTIFICATE_FILE), &self.certificate);
        expiry::record(usage, &self.dir.join(AUTHORITY_FILE), &self.authority);
    }

    /// The directory that the files were read from.
    pub fn dir(&self) -> &Path {
        &self.dir
    }
}

/// Reads a PEM file.
///
/// # Errors
/// Fails with an error that names the file.
pub fn read(path: &Path) -> Result<Vec<u8>, TlsError> {
    read_pem(path).map_err(|error| TlsError::Unreadable { path: path.to_owned(), error })
}

/// Parses the CA certificates in `pem`. `path` is used only in errors.
///
/// # Errors
/// Fails if there are none, or one is invalid.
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
