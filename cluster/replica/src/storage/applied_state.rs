//! The applied state of a member: the inventory, its position in the log and the ledger. The Raft state machine is its only
//! writer, and many tasks read it concurrently.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Instant;

use holdfast_model::{
    Applied, ArchiveBounds, ArchiveLookup, ClusterTime, Command, Entry, Inventory, Record, Request, Seq,
};
use parking_lot::{Mutex, RwLock};
use tokio::sync::Notify;

use crate::storage::archive::Archive;
use crate::storage::digest_history::DigestHistory;
use crate::storage::history_log::HistoryMark;
use crate::storage::ledger::Ledger;
use crate::storage::ledger::index::LedgerIndex;
use crate::storage::meters::Meters;
use crate::storage::tail_cache::TailCache;
use crate::types::{Impediment, LedgerError, LogIdRecord, MembershipRecord};

/// Observes every change to a member's applied state. The simulator implements it to check each step.
pub trait ApplyObserver: Send + Sync {
    /// Called after an entry of commands is applied. `state` is the resulting inventory.
    fn applied(&self, at: LogIdRecord, entry: &Entry, applied: &Applied, state: &Inventory);

    /// Called when the leader refuses `requests` at `now` without an entry, from its `state` after entry `at`.
    fn refused(
        &self,
        at: LogIdRecord,
        now: ClusterTime,
        requests: &[Request],
        applied: &Applied,
        state: &Inventory,
    );

    /// Called when the whole state is replaced, either by recovery at start-up or by a snapshot from the leader.
    fn replaced(&self, at: Option<LogIdRecord>, state: &Inventory);
}

/// One member's applied state and its progress through the log.
pub struct State {
    at: RwLock<At>,
    progress: Notify,
    applied_index: AtomicU64,
    log_bytes: AtomicU64,
    digests: Mutex<DigestHistory>,
    observer: Option<Arc<dyn ApplyObserver>>,
    /// The ledger records of all applied entries.
    pub ledger: Ledger,
    /// The ledger's records by store, reference, author and run.
    pub index: LedgerIndex,
    /// The records that applied entries have evicted.
    pub archive: Archive,
    /// This member's counters and latency histograms.
    pub meters: Meters,
    /// Whether the member's disk is so full that it refuses writes that create something.
    pub is_low_on_space: AtomicBool,
    /// Whether the member has begun to shut down.
    pub is_shutting_down: AtomicBool,
}

/// Streams an entry's records into the ledger while the entry is being applied, so that they are written and freed while still
/// in the CPU cache.
struct LedgerWriter<'a> {
    ledger: &'a Ledger,
    done: Result<(), LedgerError>,
    /// The records written so far, if the tail cache or an observer needs them.
    kept: Option<Vec<Record>>,
}

impl LedgerWriter<'_> {
    /// Writes the records that already fill complete blocks, and removes them from `records`.
    fn write_full_blocks(&mut self, records: &mut Vec<Record>) {
        if self.done.is_err() {
            return;
        }
        match self.ledger.append_full_blocks(records) {
            Ok(whole) => {
                let written = records.drain(..whole);
                if let Some(kept) = &mut self.kept {
                    kept.extend(written);
                }
            }
            Err(error) => self.done = Err(error),
        }
    }

    /// Writes `last`, the entry's remaining ledger records. Returns the combined result of all writes for the entry, and all of its
    /// records if the tail cache or an observer needs them.
    fn finish(self, last: Vec<Record>) -> (Result<(), LedgerError>, Vec<Record>) {
        let done = self.done.and_then(|()| self.ledger.append(&last));
        let kept = match self.kept {
            None => Vec::new(),
            Some(kept) if kept.is_empty() => last,
            Some(mut kept) => {
                kept.extend(last);
                kept
            }
        };
        (done, kept)
    }
}

/// A member's applied state as of one position in the Raft log.
pub struct At {
    /// The inventory after applying the log up to `last`.
    pub inventory: Inventory,
    /// The last applied entry, or `None` before the first.
    pub last: Option<LogIdRecord>,
    /// The cluster membership as of the last applied entry.
    pub membership: MembershipRecord,
    /// The cache of the newest ledger records.
    pub fresh: TailCache,
}

impl At {
    /// Wraps a recovered or received state. The tail cache starts empty.
    pub fn new(inventory: Inventory, last: Option<LogIdRecord>, membership: MembershipRecord) -> Self {
        Self { inventory, last, membership, fresh: TailCache::default() }
    }
}

impl State {
    /// Creates the shared state from the one that was recovered at start-up.
    pub fn new(at: At, ledger: Ledger, archive: Archive, observer: Option<Arc<dyn ApplyObserver>>) -> Self {
        let index = at.last.map_or(0, |last| last.index);
        if let Some(observer) = &observer {
            observer.replaced(at.last, &at.inventory);
        }
        Self {
            at: RwLock::new(at),
            progress: Notify::new(),
            applied_index: AtomicU64::new(index),
            log_bytes: AtomicU64::new(0),
            digests: Mutex::default(),
            observer,
            ledger,
            index: LedgerIndex::default(),
            archive,
            meters: Meters::default(),
            is_low_on_space: AtomicBool::new(false),
            is_shutting_down: AtomicBool::new(false),
        }
    }

    /// Whether a test observes this state.
    pub fn is_observed(&self) -> bool {
        self.observer.is_some()
    }

    /// Runs `look` on the state under the read lock.
    pub fn look<T>(&self, look: impl FnOnce(&At) -> T) -> T {
        look(&self.at.read())
    }

    /// Applies one entry of commands. Its records are in the ledger by the time readers can see the new state, and are not
    /// included in the result. If `wants_replies` is false and there is no observer, the result has replies only for rejected
    /// commands.
    ///
    /// # Errors
    /// Fails if the ledger or the archive cannot be written. The member must then stop.
    pub fn apply(
        &self,
        last: LogIdRecord,
        entry: &Entry,
        (bytes, wants_replies): (usize, bool),
    ) -> Result<Applied, LedgerError> {
        let start = Instant::now();
        let mut at = self.at.write();
        let archived = at.inventory.archive_bounds();
        let history = HistoryMark::of(&at.inventory);
        let has_readers = at.fresh.has_readers();
        let is_kept = has_readers || self.observer.is_some();
        let mut writing = LedgerWriter { ledger: &self.ledger, done: Ok(()), kept: is_kept.then(Vec::new) };
        let wants_replies = wants_replies || self.observer.is_some();
        let mut applied = at
            .inventory
            .apply_in_parts(entry, wants_replies, &mut |records| writing.write_full_blocks(records));
        let (written, records) = writing.finish(std::mem::take(&mut applied.records));
        let written = written.and_then(|()| self.archive.append(&at.inventory, archived.last));
        let archive_start = at.inventory.archive_bounds().start;
        history.log_changes(&at.inventory, last.index);
        at.last = Some(last);
        self.digests.lock().record(last.index, at.inventory.digest().total());
        applied.records = records;
        if let Some(observer) = &self.observer {
            observer.applied(last, entry, &applied, &at.inventory);
        }
        // Return a ledger error only after updating `last`: the member serves reads until it has stopped, so its position must
        // match its state.
        written?;
        let records = std::mem::take(&mut applied.records);
        if has_readers {
            at.fresh.add(records);
        }
        drop(at);
        if archive_start > archived.start {
            self.archive.trim(archive_start)?;
        }
        self.meters.apply.since(start);
        let has_lookup =
            entry.requests.last().is_some_and(|last| matches!(last.command, Command::ArchiveLookup(_)));
        holdfast_metrics::add(&self.meters.commands, (entry.requests.len() - usize::from(has_lookup)) as u64);
        self.log_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
        self.advance(last.index);
        Ok(applied)
    }

    /// Returns the refusals for the requests of each of `callers`, up to the first that needs an entry. It changes nothing, but runs the
    /// rules, which take the write lock.
    pub fn refuse_unlogged<'a>(
        &self,
        callers: impl Iterator<Item = &'a [Request]>,
        lookup: Option<&ArchiveLookup>,
        now: ClusterTime,
    ) -> Vec<Applied> {
        let mut at = self.at.write();
        let refuse = |requests| {
            let (last, applied) = (at.last?, at.inventory.refuse_unlogged(requests, lookup, now)?);
            if let Some(observer) = &self.observer {
                observer.refused(last, now, requests, &applied, &at.inventory);
            }
            Some(applied)
        };
        callers.map_while(refuse).collect()
    }

    /// Applies an entry without commands: a blank entry or a membership change.
    pub fn pass(&self, last: LogIdRecord, membership: Option<MembershipRecord>) {
        let mut at = self.at.write();
        at.last = Some(last);
        self.digests.lock().record(last.index, at.inventory.digest().total());
        if let Some(membership) = membership {
            at.membership = membership;
        }
        drop(at);
        self.advance(last.index);
    }

    /// Replaces the whole state and returns the old one.
    #[must_use = "dropping the old state is slow"]
    pub fn replace(&self, with: At) -> At {
        let index = with.last.map_or(0, |last| last.index);
        if let Some(observer) = &self.observer {
            observer.replaced(with.last, &with.inventory);
        }
        let mut at = self.at.write();
        let old = std::mem::replace(&mut *at, with);
        self.digests.lock().clear();
        drop(at);
        self.log_bytes.store(0, Ordering::Relaxed);
        self.advance(index);
        old
    }

    fn advance(&self, index: u64) {
        self.applied_index.store(index, Ordering::Release);
        self.progress.notify_waiters();
    }

    /// Wakes the tasks in [`Self::wait_until`] after missing ledger records have been fetched from a peer.
    pub fn ledger_filled(&self) {
        self.progress.notify_waiters();
    }

    /// Returns the index of the last applied entry.
    pub fn applied_index(&self) -> u64 {
        self.applied_index.load(Ordering::Acquire)
    }

    /// Returns the digest of the whole state after entry `index`. Returns `None` if the entry is too old or this member did not
    /// apply it itself.
    pub fn digest_at(&self, index: u64) -> Option<u128> {
        self.digests.lock().at(index)
    }

    /// Returns the sequence number of the last applied ledger record.
    pub fn applied_seq(&self) -> Seq {
        self.look(|at| at.inventory.last_seq())
    }

    /// Whether holds (reservations) that are past their deadline remain after the last applied entry, which could expire only some.
    pub fn is_sweeping(&self) -> bool {
        self.look(|at| at.inventory.next_deadline().is_some_and(|deadline| deadline <= at.inventory.now()))
    }

    /// Returns the extent of the archive as of the last applied entry.
    pub fn archive_bounds(&self) -> ArchiveBounds {
        self.look(|at| at.inventory.archive_bounds())
    }

    /// Whether this member has the whole archive, and can look up every id that is no longer in its state.
    pub fn is_archive_ready(&self) -> bool {
        self.archive.gap().is_none()
            && !self.archive.is_index_corrupt()
            && self.archive.indexed() >= self.archive_bounds().covered
    }

    /// The term of the last applied entry, or 0 if there is none.
    pub fn applied_term(&self) -> u64 {
        self.look(|at| at.last.map_or(0, |last| last.term))
    }

    /// The most severe reason for which this member would refuse writes as the leader, if there is one.
    pub fn impediment(&self) -> Option<Impediment> {
        if self.is_shutting_down.load(Ordering::Relaxed) {
            Some(Impediment::ShuttingDown)
        } else if !self.is_archive_ready() {
            Some(Impediment::IncompleteArchive)
        } else {
            self.is_low_on_space.load(Ordering::Relaxed).then_some(Impediment::LowDiskSpace)
        }
    }

    /// Records that the state starts from, or jumps to, the snapshot `inventory`. The ledger and archive records that this member
    /// lacks become gaps to fetch. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the ledger or the archive cannot be read or written.
    pub fn note_snapshot(
        ledger: &Ledger,
        archive: &Archive,
        inventory: &Inventory,
    ) -> Result<(), LedgerError> {
        let bounds = inventory.archive_bounds();
        ledger.note_snapshot(inventory.last_seq(), inventory.ledger_start())?;
        archive.note_snapshot(bounds.last, bounds.start)
    }

    /// Makes the ledger and the archive durable. Does blocking I/O.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn flush(&self) -> Result<(), LedgerError> {
        self.ledger.flush()?;
        self.archive.flush()
    }

    /// Returns the size in bytes of the entries applied since the last snapshot.
    pub fn log_bytes_since_snapshot(&self) -> u64 {
        self.log_bytes.load(Ordering::Relaxed)
    }

    /// Resets the count of log bytes applied since the last snapshot. Called when a new snapshot starts.
    pub fn snapshot_begun(&self) {
        self.log_bytes.store(0, Ordering::Relaxed);
    }

    /// Waits until `ready` returns true. It is evaluated immediately and after every change to the state.
    pub async fn wait_until(&self, ready: impl Fn(&Self) -> bool) {
        loop {
            let step = self.progress.notified();
            tokio::pin!(step);
            step.as_mut().enable();
            if ready(self) {
                return;
            }
            step.await;
        }
    }
}
