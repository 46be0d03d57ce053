//! A temporary directory for copies of backups.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use tempfile::{Builder, TempDir};
use tokio::select;
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::JoinHandle;

use crate::CliResult;
use crate::failure::Failure;

/// For its owner alone: backups have the secrets of webhooks.
const SECRET_DIR_MODE: u32 = 0o700;

/// What a process that was ended by a signal ends with, less the signal's number.
const ENDED_BY_SIGNAL: i32 = 128;

/// The directory. It is gone when this is dropped.
pub struct TempCopies {
    dir: TempDir,
    removal: Option<JoinHandle<()>>,
}

impl TempCopies {
    /// Makes it.
    pub fn new() -> Result<Self, Failure> {
        let made = Builder::new()
            .prefix("holdfast-backups-")
            .permissions(Permissions::from_mode(SECRET_DIR_MODE))
            .tempdir();
        let dir = made.map_err(|error| Failure::file(&std::env::temp_dir(), &error))?;
        Ok(Self { dir, removal: None })
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Removes it also when the process is interrupted or asked to stop, which would drop nothing, and ends the process then:
    /// for a command that does not listen for signals itself.
    pub fn remove_on_signal(&mut self) -> CliResult {
        let unheard =
            |error: std::io::Error| Failure::Usage(format!("cannot install the signal handlers: {error}"));
        let mut interrupt = signal(SignalKind::interrupt()).map_err(unheard)?;
        let mut terminate = signal(SignalKind::terminate()).map_err(unheard)?;
        let dir = self.path().to_owned();
        self.removal = Some(tokio::spawn(async move {
            let heard = select! {
                _ = interrupt.recv() => SignalKind::interrupt(),
                _ = terminate.recv() => SignalKind::terminate(),
            };
            // The process ends whether it can be removed or not.
            let _ = std::fs::remove_dir_all(dir);
            std::process::exit(ENDED_BY_SIGNAL + heard.as_raw_value())
        }));
        Ok(())
    }
}

impl Drop for TempCopies {
    fn drop(&mut self) {
        if let Some(removal) = &self.removal {
            removal.abort();
        }
    }
}
