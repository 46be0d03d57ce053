//! Holds the issuer's current keys for `Tokens`, and keeps them up to date from a file or a URL. If an update fails, the last
//! good keys stay in use.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use axum::http::Uri;
use holdfast_api::{ErrorCode, Problem};
use holdfast_jwt::jwks::{self, Key, Origin};
use holdfast_jwt::proxy::ProviderProxy;
use holdfast_tls::watch_for_changes;
use parking_lot::RwLock;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};

use super::provider::Provider;

/// The minimum time between two downloads for unknown keys, so that made-up tokens cannot flood the provider.
const REFETCH_INTERVAL: Duration = Duration::from_secs(5);

/// The delay before the first retry of a failed download. It doubles with each further failure.
const FIRST_RETRY_DELAY: Duration = Duration::from_secs(1);

/// The longest delay between retries, and so the longest time to notice that the provider is back.
const MAX_RETRY_DELAY: Duration = Duration::from_secs(30);

/// Where the issuer's JWK set comes from.
#[derive(Debug, Clone)]
pub enum KeySource {
    /// A file, which is reloaded when it changes.
    File(PathBuf),
    /// The issuer's JWKS endpoint.
    Url {
        /// The URL of the JWK set.
        url: Uri,
        /// The file with the CA certificates of the endpoint, or `None` for the system trust store.
        ca: Option<PathBuf>,
        /// The route to the endpoint.
        proxy: ProviderProxy,
        /// The interval between downloads.
        refresh: Duration,
    },
}

/// The issuer's keys. Cheap to clone.
#[derive(Clone)]
pub struct KeyStore {
    current: Arc<RwLock<KeySet>>,
    loader: Loader,
}

/// The parsed keys, and the document that they came from for detecting changes.
#[derive(Default)]
struct KeySet {
    document: Vec<u8>,
    keys: Vec<Arc<Key>>,
}

#[derive(Clone)]
enum Loader {
    File(PathBuf),
    /// The lock is held during a download, so concurrent requests wait for one download instead of starting their own.
    Url {
        downloader: Arc<Mutex<Downloader>>,
        refresh: Duration,
    },
}

struct Downloader {
    provider: Provider,
    /// When the last download for an unknown key ended.
    refetched_at: Option<Instant>,
    /// Why the last download failed, so that each distinct reason is logged once.
    failure: Option<String>,
}

impl KeyStore {
    /// Loads a file at once. A URL is left to [`Self::keep_current`], so that a node starts while the provider is down.
    ///
    /// # Errors
    /// Returns a message, which names the setting, if the JWK set file or the CA file is unusable.
    pub fn open(source: KeySource) -> Result<Self, String> {
        let loader = match source {
            KeySource::File(path) => Loader::File(path),
            KeySource::Url { url, ca, proxy, refresh } => {
                let provider =
                    Provider::new(url, ca.as_deref(), &proxy).map_err(|error| format!("jwks_ca: {error}"))?;
                let downloader = Downloader { provider, refetched_at: None, failure: None };
                Loader::Url { downloader: Arc::new(Mutex::new(downloader)), refresh }
            }
        };
        let store = Self { current: Arc::default(), loader };
        if let Loader::File(path) = &store.loader {
            store.reload(path).map_err(|error| format!("jwks_file: {error}"))?;
        }
        Ok(store)
    }

    /// Reloads the file when it changes, or downloads the keys periodically. Never returns.
    pub async fn keep_current(self) {
        match &self.loader {
            Loader::File(path) => watch_for_changes("keys", path, || self.reload(path)).await,
            Loader::Url { downloader, refresh } => self.poll(downloader, *refresh).await,
        }
    }

    async fn poll(&self, downloader: &Mutex<Downloader>, refresh: Duration) {
        let mut retry_delay = FIRST_RETRY_DELAY;
        loop {
            let mut locked = downloader.lock().await;
            let succeeded = self.download(&mut locked).await;
            drop(locked);
            if succeeded {
                retry_delay = FIRST_RETRY_DELAY;
                sleep(refresh).await;
            } else {
                sleep(retry_delay.min(refresh)).await;
                retry_delay = (retry_delay * 2).min(MAX_RETRY_DELAY);
            }
        }
    }

    /// Finds a key. If none matches, the provider may have rotated its keys, so they are downloaded again first.
    ///
    /// # Errors
    /// Fails with a retryable error if no keys have been downloaded yet, because the caller's token may well be valid.
    pub async fn find(&self, is_wanted: impl Fn(&Key) -> bool) -> Result<Option<Arc<Key>>, Problem> {
        if let Some(key) = self.cached(&is_wanted) {
            return Ok(Some(key));
        }
        let Loader::Url { downloader, .. } = &self.loader else { return Ok(None) };
        let mut locked = downloader.clone().lock_owned().await;
        let may_refetch = locked.refetched_at.is_none_or(|at| at.elapsed() >= REFETCH_INTERVAL);
        if may_refetch && self.cached(&is_wanted).is_none() {
            let store = self.clone();
            // A separate task finishes even if the client disconnects, which could otherwise evade the rate limit.
            let refetch = tokio::spawn(async move {
                store.download(&mut locked).await;
                locked.refetched_at = Some(Instant::now());
            });
            // The task fails only if the runtime is shutting down.
            let _ = refetch.await;
        }
        if self.current.read().keys.is_empty() {
            let detail =
                "this node cannot validate tokens until it has fetched the keys from --jwks-url: retry later";
            return Err(Problem::new(ErrorCode::Overloaded, detail));
        }
        Ok(self.cached(&is_wanted))
    }

    /// Finds a key among those that are already loaded.
    pub fn cached(&self, is_wanted: &impl Fn(&Key) -> bool) -> Option<Arc<Key>> {
        self.current.read().keys.iter().find(|key| is_wanted(key)).cloned()
    }

    /// Reads the keys from a file. Returns whether they have changed.
    pub fn reload(&self, path: &Path) -> Result<bool, String> {
        let document = holdfast_process::read_text(path).map_err(|error| error.to_string());
        let replaced = document.and_then(|document| self.replace(document.as_bytes(), Origin::File));
        replaced.map_err(|error| format!("{}: {error}", path.display()))
    }

    /// Downloads the keys and logs any change. Returns whether the download succeeded.
    async fn download(&self, downloader: &mut Downloader) -> bool {
        let document = downloader.provider.fetch().await;
        let url = downloader.provider.name();
        match document.and_then(|document| self.replace(&document, Origin::Url)) {
            Ok(is_new) => {
                let has_recovered = downloader.failure.take().is_some();
                if is_new || has_recovered {
                    tracing::info!(url, "fetched the token issuer's keys");
                }
                true
            }
            Err(reason) => {
                if downloader.failure.as_ref() != Some(&reason) {
                    tracing::warn!(
                        url,
                        reason,
                        "cannot fetch the token issuer's keys; any earlier ones stay in use"
                    );
                }
                downloader.failure = Some(reason);
                false
            }
        }
    }

    /// Replaces the keys with those in `document`. Returns whether the document has changed.
    fn replace(&self, document: &[u8], origin: Origin) -> Result<bool, String> {
        let keys = jwks::parse(document, origin)?;
        let mut current = self.current.write();
        let is_new = current.document != document;
        if is_new {
            *current = KeySet { document: document.to_vec(), keys: keys.into_iter().map(Arc::new).collect() };
        }
        Ok(is_new)
    }
}
