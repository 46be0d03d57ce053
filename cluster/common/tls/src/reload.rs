//! Reloads files when they change. Used for certificates and for the node's JWK set.

use std::fmt::Display;
use std::path::Path;
use std::time::Duration;

#[cfg(unix)]
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::sleep;

/// How often the files are polled. Rotation happens days before expiry, and a poll reads only a few KiB.
pub(crate) const RELOAD_INTERVAL: Duration = Duration::from_secs(2);

/// Calls `reload` periodically, and immediately on SIGHUP where the system has it. Never returns.
///
/// `reload` must return whether the files changed, and must keep the old contents in use if it fails. `what` and `path` identify
/// the files in log messages.
pub async fn watch_for_changes<E: Display>(what: &str, path: &Path, reload: impl Fn() -> Result<bool, E>) {
    watch(what, path, move || std::future::ready(reload().map_err(|error| error.to_string()))).await;
}

/// Like [`watch_for_changes`], with an asynchronous `reload`.
pub(crate) async fn watch<E: Display, F: Future<Output = Result<bool, E>>>(
    what: &str,
    path: &Path,
    reload: impl Fn() -> F,
) {
    #[cfg(unix)]
    let mut hangup = signal(SignalKind::hangup()).ok();
    let mut told = String::new();
    loop {
        let asked = async {
            #[cfg(unix)]
            if let Some(hangup) = &mut hangup {
                hangup.recv().await;
                return;
            }
            std::future::pending::<()>().await;
        };
        tokio::select! {
            () = asked => told.clear(),
            () = sleep(RELOAD_INTERVAL) => {}
        }
        let reloading = reload();
        match reloading.await {
            Ok(true) => {
                told.clear();
                tracing::info!(path = %path.display(), "new {what} are in use");
            }
            Ok(false) => told.clear(),
            // Files that are replaced one at a time can mismatch briefly, so keep polling and log each distinct error once.
            Err(error) => {
                let reason = error.to_string();
                if reason != told {
                    tracing::warn!(reason, "new {what} cannot be used; the old ones stay");
                    told = reason;
                }
            }
        }
    }
}
