//! Keeps a daemon's key and password files current, and logs what happens to them.

use holdfast_sdk::{ApiKey, SecretFile};
use holdfast_tls::watch_for_changes;

/// Spawns a task that reloads `file`, if there is one, when it changes and on SIGHUP. `what` is the plural that the log uses for it.
pub fn watch_secret(what: &'static str, file: Option<&SecretFile>) {
    if let Some(file) = file.cloned() {
        tokio::spawn(async move { watch_for_changes(what, file.path(), || file.reload()).await });
    }
}

/// Like [`watch_secret`], for the daemon's own API key.
pub fn watch_api_key(key: Option<&ApiKey>) {
    watch_secret("API keys", key.and_then(ApiKey::file));
}
