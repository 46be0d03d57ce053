//! Trusted certificate authorities for clients that present no certificate of their own.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rustls::{ClientConfig, RootCertStore};

use crate::TlsError;
use crate::files::{AUTHORITY_FILE, read, roots};
use crate::reload::RELOAD_INTERVAL;
use crate::tls::{Use, provider, versions};

/// The CA certificates that a client verifies servers against. They come from a file, which is reloaded when it changes.
#[derive(Debug)]
pub struct Trust {
    path: Option<PathBuf>,
    loaded: Mutex<LoadedRoots>,
}

#[derive(Debug)]
struct LoadedRoots {
    /// The contents last read from the file, even if they were invalid.
    pem: Vec<u8>,
    at: Instant,
    config: Arc<ClientConfig>,
}

impl Trust {
    /// Trusts the CA certificates in the file at `path`. Without a path, no server is trusted.
    ///
    /// # Errors
    /// Fails if the file cannot be read or contains no valid CA certificate.
    pub fn open(path: Option<&Path>) -> Result<Self, TlsError> {
        let pem = path.map(read).transpose()?.unwrap_or_default();
        let config = match path {
            Some(path) => trusting(roots(&pem, path)?, path)?,
            None => trusting(RootCertStore::empty(), Path::new(AUTHORITY_FILE))?,
        };
        let loaded = Mutex::new(LoadedRoots { pem, at: Instant::now(), config: Arc::new(config) });
        Ok(Self { path: path.map(Path::to_owned), loaded })
    }

    /// The current client configuration. Checks the file at most every few seconds, and returns a new `Arc` if it changed. If the
    /// new contents are invalid, logs a warning and keeps the previous configuration.
    #[must_use]
    pub fn client(&self) -> Arc<ClientConfig> {
        let mut loaded = self.loaded.lock();
        if let Some(path) = &self.path
            && loaded.at.elapsed() >= RELOAD_INTERVAL
        {
            loaded.at = Instant::now();
            // The file may be briefly missing while it is being replaced.
            if let Some(pem) = read(path).ok().filter(|pem| *pem != loaded.pem) {
                match roots(&pem, path).and_then(|roots| trusting(roots, path)) {
                    Ok(config) => {
                        tracing::info!(file = %path.display(), "new CA certificates are in use");
                        loaded.config = Arc::new(config);
                    }
                    Err(error) => {
                        tracing::warn!(%error, "new CA certificates cannot be used; the old ones stay in use");
                    }
                }
                loaded.pem = pem;
            }
        }
        loaded.config.clone()
    }
}

/// Builds a client configuration for third-party servers. It trusts the CA certificates in the file at `path`, or the system
/// trust store if there is no path.
///
/// # Errors
/// Fails if the file cannot be read or contains no valid CA certificate.
pub fn external_client_config(path: Option<&Path>) -> Result<ClientConfig, TlsError> {
    if let Some(path) = path {
        return trusting(roots(&read(path)?, path)?, path);
    }
    let found = rustls_native_certs::load_native_certs();
    for error in found.errors {
        tracing::warn!(%error, "cannot read a CA certificate from the system trust store");
    }
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(found.certs);
    trusting(roots, Path::new(AUTHORITY_FILE))
}

fn trusting(roots: RootCertStore, path: &Path) -> Result<ClientConfig, TlsError> {
    let config = ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(versions(Use::Clients))
        .map_err(|error| TlsError::Unusable { path: path.to_owned(), reason: error.to_string() })?;
    Ok(config.with_root_certificates(roots).with_no_client_auth())
}
