//! Reloads files when they change. Used for certificates and for the node's JWK set.

use std::fmt::Display;
use std::path::Path;
use std::time::Duration;

use tokio::signal::unix::{SignalKind, signal};
use tokio::time::sleep;

/// How often the files are looked at: they are changed days before the old ones end, and a look reads a few KiB.
pub(crate) const RELOAD_INTERVAL: Duration = Duration::from_secs(2);

/// Has files read again by `reload` when they may have changed, at SIGHUP at once; never ends. It is false when they are as
/// they were, and leaves the old ones in use when the new ones cannot be; `what` and `path` are how the log names them.
pub async fn keep_fresh<E: Display>(what: &str, path: &Path, reload: impl Fn() -> Result<bool, E>) {
    let mut hangup = signal(SignalKind::hangup()).ok();
    let mut told = String::new();
    loop {
        let asked = async {
            match &mut hangup {
                Some(hangup) => drop(hangup.recv().await),
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            () = asked => told.clear(),
            () = sleep(RELOAD_INTERVAL) => {}
        }
        match reload() {
            Ok(true) => tracing::info!(path = %path.display(), "new {what} are in use"),
            Ok(false) => told.clear(),
            // Files that are changed one after another do not fit together in between.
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
