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

/// The authorities in a file, whose word is taken for who others are. The file is read again when it changes.
#[derive(Debug)]
pub struct Trust {
    path: Option<PathBuf>,
    loaded: Mutex<LoadedRoots>,
}

#[derive(Debug)]
struct LoadedRoots {
    /// What the file had, whether it could be used or not.
    pem: Vec<u8>,
    at: Instant,
    config: Arc<ClientConfig>,
}

impl Trust {
    /// Trusts the authorities in the file at `path`, or, without one, nobody.
    ///
    /// # Errors
    /// When there is no authority in it.
    pub fn open(path: Option<&Path>) -> Result<Self, TlsError> {
        let pem = path.map(read).transpose()?.unwrap_or_default();
        let config = match path {
            Some(path) => trusting(roots(&pem, path)?, path)?,
            None => trusting(RootCertStore::empty(), Path::new(AUTHORITY_FILE))?,
        };
        let loaded = Mutex::new(LoadedRoots { pem, at: Instant::now(), config: Arc::new(config) });
        Ok(Self { path: path.map(Path::to_owned), loaded })
    }

    /// How others are reached; another one after a change of the file, which is looked at every few seconds at most. What
    /// cannot be used is told, and those from before stay.
    #[must_use]
    pub fn client(&self) -> Arc<ClientConfig> {
        let mut loaded = self.loaded.lock();
        if let Some(path) = &self.path
            && loaded.at.elapsed() >= RELOAD_INTERVAL
        {
            loaded.at = Instant::now();
            // One that is being replaced may not be there.
            if let Some(pem) = read(path).ok().filter(|pem| *pem != loaded.pem) {
                match roots(&pem, path).and_then(|roots| trusting(roots, path)) {
                    Ok(config) => {
                        tracing::info!(file = %path.display(), "new CA certificates are in use");
                        loaded.config = Arc::new(config);
                    }
                    Err(error) => {
                        tracing::warn!(%error, "new CA certificates cannot be used; the old ones stay in use")
                    }
                }
                loaded.pem = pem;
            }
        }
        loaded.config.clone()
    }
}

/// How to reach servers that are not Holdfast's: those known to an authority in the file at `path`, or, without one, to any
/// that this machine trusts.
///
/// # Errors
/// When there is no authority in the file.
pub fn trusting_strangers(path: Option<&Path>) -> Result<ClientConfig, TlsError> {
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
