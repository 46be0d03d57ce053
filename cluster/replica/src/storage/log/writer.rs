//! The log's group commit loop: take everything that is queued, write it, fsync once, notify the waiters, and repeat. `Log`
//! schedules it, and it runs only on the log's disk lane. Writing on the Raft thread is slightly faster on tmpfs, but a slow disk
//! would then stall everything.

use std::io;
use std::sync::Arc;
use std::time::Instant;

use holdfast_metrics::Histogram;
use parking_lot::Mutex;

use super::memory::{Batch, DiskFailure, DiskOp, InMemoryLog};
use super::{segment_name, vote};
use crate::host::Host;
use crate::host::disk::{Disk, DiskFile};

/// Owns the segment file that is being appended to.
pub struct Writer<D: Disk> {
    disk: D,
    segment: Option<D::File>,
    /// The latency of each fsync.
    syncs: Arc<Histogram>,
}

/// Commits batches until the queue is empty.
pub fn drain_queue<H: Host>(memory: &Mutex<InMemoryLog<H>>, writer: &Mutex<Writer<H::Disk>>) {
    let mut writer = writer.lock();
    loop {
        let mut locked = memory.lock();
        let Some(batch) = locked.take_batch() else { return };
        // After a failed fsync the kernel may have dropped the dirty pages, so nothing more is written after an error.
        let earlier = locked.failure().cloned();
        drop(locked);
        let written = earlier.map_or_else(|| writer.write(&batch.ops).map_err(DiskFailure::from), Err);
        let remove = batch.remove.filter(|_| written.is_ok());
        complete_batch(memory, batch, written);
        if let Some(Err(error)) = remove.map(|number| writer.remove(number)) {
            memory.lock().fail(error.into());
        }
    }
}

/// Records the outcome of a batch and notifies its waiters.
fn complete_batch<H: Host>(
    memory: &Mutex<InMemoryLog<H>>,
    mut batch: Batch<H>,
    written: Result<(), DiskFailure>,
) {
    let waiters = std::mem::take(&mut batch.waiters);
    let mut locked = memory.lock();
    match &written {
        Ok(()) => locked.mark_durable(&batch),
        Err(failure) => locked.fail(failure.clone()),
    }
    locked.recycle(batch.ops);
    drop(locked);
    for waiter in waiters {
        waiter.notify(written.as_ref().copied().map_err(DiskFailure::error));
    }
}

impl<D: Disk> Writer<D> {
    /// Creates a writer that appends to `segment`, which is `None` if the log has no segment yet.
    pub fn new(disk: D, segment: Option<D::File>, syncs: Arc<Histogram>) -> Self {
        Self { disk, segment, syncs }
    }

    fn write(&mut self, ops: &[DiskOp]) -> io::Result<()> {
        let mut is_dirty = false;
        #[cfg(feature = "planted-bugs")]
        let is_put_off = holdfast_model::planted::is(holdfast_model::planted::Bug::AcknowledgedBeforeSync);
        #[cfg(feature = "planted-bugs")]
        if let Some(segment) = self.segment.as_mut().filter(|_| is_put_off) {
            segment.sync()?;
        }
        for op in ops {
            match op {
                DiskOp::Write(bytes) => {
                    let no_segment = || io::Error::other("no segment of the log was started");
                    self.segment.as_mut().ok_or_else(no_segment)?.append(bytes)?;
                    is_dirty = true;
                }
                DiskOp::Start(number, bytes) => {
                    self.start(*number, bytes)?;
                    is_dirty = true;
                }
                #[cfg(feature = "planted-bugs")]
                DiskOp::Vote(_)
                    if holdfast_model::planted::is(holdfast_model::planted::Bug::VoteNotDurable)
                        && self.disk.list()?.iter().any(|name| name == vote::FILES[0]) => {}
                DiskOp::Vote(vote) => {
                    // Fsync earlier entries first. If a bootstrapping member's vote survived a crash but its first entry did
                    // not, it would consider the cluster bootstrapped and yet have no membership.
                    if std::mem::take(&mut is_dirty) {
                        self.sync()?;
                    }
                    vote::save(&self.disk, *vote)?;
                }
            }
        }
        #[cfg(feature = "planted-bugs")]
        let is_dirty = is_dirty && !is_put_off;
        if is_dirty { self.sync() } else { Ok(()) }
    }

    fn sync(&mut self) -> io::Result<()> {
        let Some(segment) = &mut self.segment else { return Ok(()) };
        let start = Instant::now();
        segment.sync()?;
        self.syncs.since(start);
        Ok(())
    }

    /// Starts a new segment. The previous one is fsynced first, so that only the last segment can end in a torn record.
    fn start(&mut self, number: u64, bytes: &[u8]) -> io::Result<()> {
        if let Some(mut full) = self.segment.take() {
            full.sync()?;
        }
        let mut segment = self.disk.create(&segment_name(number))?;
        segment.append(bytes)?;
        self.segment = Some(segment);
        self.disk.sync_dir()
    }

    /// Deletes a segment durably. Segments are deleted one at a time, oldest first, so that a crash leaves no gap.
    fn remove(&self, number: u64) -> io::Result<()> {
        self.disk.remove(&segment_name(number))?;
        self.disk.sync_dir()
    }
}
