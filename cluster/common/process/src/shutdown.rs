//! Waits for a shutdown signal. Each daemon's `run` function uses it to start a graceful shutdown.

use tokio::io::AsyncReadExt;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// Keeps SIGHUP, which asks a daemon to reload its files, from ending the process. Call it outside a runtime, as soon as the process
/// is known to be a daemon: reading its settings can take seconds.
pub fn survive_hangups() {
    // Tokio never removes a handler, so it outlives this runtime.
    let installed = tokio::runtime::Builder::new_current_thread().enable_io().build().and_then(|runtime| {
        let _context = runtime.enter();
        signal(SignalKind::hangup()).map(drop)
    });
    if let Err(error) = installed {
        crate::print_stderr(format_args!(
            "warning: SIGHUP cannot be handled, and will end this process: {error}"
        ));
    }
}

/// Listens for SIGTERM and SIGINT.
#[derive(Debug)]
pub struct ShutdownSignal {
    terminate: Signal,
    interrupt: Signal,
    watches_stdin: bool,
}

impl ShutdownSignal {
    /// Installs the signal handlers. With `watches_stdin`, `wait` also exits the process immediately when standard input closes.
    ///
    /// # Errors
    /// Fails if a handler cannot be installed.
    pub fn new(watches_stdin: bool) -> std::io::Result<Self> {
        let terminate = signal(SignalKind::terminate())?;
        Ok(Self { terminate, interrupt: signal(SignalKind::interrupt())?, watches_stdin })
    }

    /// Waits for SIGTERM or SIGINT.
    pub async fn wait(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
            () = stdin_closes(), if self.watches_stdin => std::process::exit(0),
        }
    }
}

async fn stdin_closes() {
    let mut stdin = tokio::io::stdin();
    let mut ignored = [0; 64];
    while !matches!(stdin.read(&mut ignored).await, Ok(0) | Err(_)) {}
}
