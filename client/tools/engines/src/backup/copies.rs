//! A temporary directory for backups downloaded from a bucket, so that `holdfast-node` can read them as files.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use tempfile::{Builder, TempDir};
use tokio::select;
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::JoinHandle;

use crate::output::failure::{CliResult, Failure};

/// The mode of the temporary directory: owner-only access, because backups contain webhook secrets.
const SECRET_DIR_MODE: u32 = 0o700;

/// By shell convention, a process terminated by a signal exits with this code plus the signal number.
const ENDED_BY_SIGNAL: i32 = 128;

/// A temporary directory for backups downloaded from a bucket. It is removed on drop.
pub struct TempCopies {
    dir: TempDir,
    removal: Option<JoinHandle<()>>,
}

impl TempCopies {
    pub fn new() -> Result<Self, Failure> {
        let made = Builder::new()
            .prefix("holdfast-backups-")
            .permissions(Permissions::from_mode(SECRET_DIR_MODE))
            .tempdir();
        let dir = made.map_err(|error| Failure::file(&std::env::temp_dir(), &error))?;
        Ok(Self { dir, removal: None })
    }

    pub fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Installs a handler that removes the directory and exits on SIGINT or SIGTERM, which would otherwise end the process
    /// without running destructors. Only for commands that do not handle signals themselves.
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
            // The process exits even if the removal fails.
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
