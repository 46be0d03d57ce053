//! Detects that the reader of the output has gone, as in `holdfast watch | head`, so that a streaming command can end quietly.

use std::io::{self, ErrorKind, Write};
use std::os::fd::AsFd;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::io::Interest;
use tokio::net::unix::pipe::Sender;

use crate::output::failure::CliResult;

/// Runs `command` until it ends or standard output loses its reader. A command that is waiting for data would otherwise notice
/// only at its next write, which may never come.
pub async fn while_stdout_is_read(command: impl Future<Output = CliResult>) -> CliResult {
    tokio::select! {
        done = command => done,
        // This fails for a regular file, which cannot be polled and has no reader to lose.
        Ok(()) = stdout_closed() => Ok(()),
    }
}

async fn stdout_closed() -> io::Result<()> {
    // The checked constructor would make the descriptor non-blocking, for this process's writes and for the shell's.
    let stdout = Sender::from_owned_fd_unchecked(io::stdout().as_fd().try_clone_to_owned()?)?;
    while !stdout.ready(Interest::WRITABLE).await?.is_write_closed() {
        // `WouldBlock` clears the readiness, so that the next wait lasts until the pipe's state changes.
        let _ = stdout.try_io(|| Err::<(), _>(ErrorKind::WouldBlock.into()));
    }
    Ok(())
}

/// Records whether a write failed on a closed pipe. The CSV, JSON and Parquet writers each wrap that error in their own way.
#[derive(Debug, Clone, Default)]
pub struct PipeMonitor(Arc<AtomicBool>);

impl PipeMonitor {
    /// Wraps a writer so that this monitor sees its errors.
    pub fn observe<W: Write>(&self, writer: W) -> impl Write + use<W> {
        MonitoredWriter { writer, monitor: self.clone() }
    }

    /// Returns whether an observed writer has lost its reader.
    pub fn is_closed(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    fn record(&self, error: &io::Error) {
        self.0.fetch_or(error.kind() == ErrorKind::BrokenPipe, Ordering::Relaxed);
    }
}

struct MonitoredWriter<W> {
    writer: W,
    monitor: PipeMonitor,
}

impl<W: Write> Write for MonitoredWriter<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.writer.write(bytes).inspect_err(|error| self.monitor.record(error))
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer.flush().inspect_err(|error| self.monitor.record(error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_closed_pipe_is_recorded() {
        let monitor = PipeMonitor::default();
        assert!(monitor.observe(&mut [0_u8; 0][..]).write_all(b"row").is_err());
        assert!(!monitor.is_closed());
        let (reader, writer) = io::pipe().unwrap();
        drop(reader);
        assert!(monitor.observe(writer).write_all(b"row").is_err());
        assert!(monitor.is_closed());
    }
}
