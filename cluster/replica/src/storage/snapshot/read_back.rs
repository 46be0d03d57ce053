//! Reads a new snapshot back before it gets its final name, so that compaction, followers and backups only see snapshots that load.

use std::io;
use std::sync::Arc;

use holdfast_model::Frozen;

use super::{Chunks, SnapshotFile, Snapshots, check_head};
use crate::host::disk::Disk;
use crate::types::catch_panic;

/// A snapshot that was written and then deleted, because it would not load.
#[derive(Debug, thiserror::Error)]
#[error(
    "the snapshot at entry {index} would not load and was discarded ({cause}): see \"A snapshot fails its check\" in \
     docs/operating/recovery.md"
)]
#[non_exhaustive]
pub struct FailedCheck {
    /// The index of the snapshot's last log entry.
    pub index: u64,
    /// The size that the file had, in bytes.
    pub size_bytes: u64,
    cause: String,
}

impl FailedCheck {
    /// Whether an error of [`Snapshots::write`] is a failed check rather than a failure of the disk.
    #[must_use]
    pub fn is_cause_of(error: &io::Error) -> bool {
        matches!(error.get_ref(), Some(cause) if cause.is::<Arc<Self>>())
    }
}

/// Checks that a snapshot of `state` would load, without writing one.
///
/// # Errors
/// Returns why it would not.
pub fn check_loadable(state: &Frozen) -> Result<(), String> {
    check_chunks(state, state.chunks())
}

fn check_chunks(state: &Frozen, chunks: impl Iterator<Item = Vec<u8>>) -> Result<(), String> {
    catch_panic(|| state.check_snapshot(chunks))?.map_err(|error| error.to_string())
}

impl<D: Disk> Snapshots<D> {
    /// Returns the last failed check, unless a snapshot has been written or received since.
    pub fn failed_check(&self) -> Option<Arc<FailedCheck>> {
        self.failed_check.lock().clone()
    }

    /// Checks that the temporary file `name`, which is to become `file`, loads to `state`. Remembers a failure.
    pub(super) fn read_back(&self, name: &str, file: &SnapshotFile, state: &Frozen) -> io::Result<()> {
        let read = Chunks::open(&self.disk, name).and_then(|(head, mut chunks)| {
            // Yields for the same reason as the writer.
            let checked = check_chunks(state, chunks.by_ref().inspect(|_| std::thread::yield_now()));
            chunks.finish()?;
            check_head(name, &head, state.digest(), state.last_seq())?;
            Ok(checked)
        });
        let cause = match read {
            Ok(Ok(())) => return Ok(()),
            Ok(Err(cause)) => cause,
            Err(error) if is_about_contents(&error) => error.to_string(),
            Err(error) => return Err(error),
        };
        let index = file.head.last.map_or(0, |last| last.index);
        let failure = Arc::new(FailedCheck { index, size_bytes: file.size_bytes, cause });
        *self.failed_check.lock() = Some(failure.clone());
        Err(io::Error::new(io::ErrorKind::InvalidData, failure))
    }
}

/// Whether a file could be read, but not understood.
pub(super) fn is_about_contents(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::InvalidData | io::ErrorKind::Unsupported)
}
