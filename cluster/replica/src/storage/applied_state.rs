//! What a member has applied, shared between the one task that changes it and the many that look.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use holdfast_model::{Applied, Entry, Inventory, Record, Seq};
use parking_lot::{Mutex, RwLock};
use tokio::sync::Notify;

use crate::storage::digest_history::DigestHistory;
use crate::storage::ledger::Ledger;
use crate::storage::meters::Meters;
use crate::storage::tail_cache::TailCache;
use crate::types::{LedgerError, LogIdRecord, MembershipRecord};

/// Sees what a member applies, as it happens: a seam for the simulator, which checks every step.
pub trait ApplyObserver: Send + Sync {
    /// An entry of commands was applied; `state` is what came of it.
    fn applied(&self, at: LogIdRecord, entry: &Entry, applied: &Applied, state: &Inventory);

    /// A state was put in place as a whole: the one that was recovered, or a snapshot of the leader.
    fn replaced(&self, at: Option<LogIdRecord>, state: &Inventory);
}

/// The state of one member and how far it is.
pub struct State {
    at: RwLock<At>,
    progress: Notify,
    applied_index: AtomicU64,
    log_bytes: AtomicU64,
    digests: Mutex<DigestHistory>,
    observer: Option<Arc<dyn ApplyObserver>>,
    /// Every record that was applied.
    pub ledger: Ledger,
    /// What is counted and measured.
    pub meters: Meters,
}

/// What an entry records on its way into the ledger: written and let go of while it is in the processor's cache.
struct LedgerWriter<'a> {
    ledger: &'a Ledger,
    done: Result<(), LedgerError>,
    /// What was written, where somebody wants it.
    kept: Option<Vec<Record>>,
}

impl LedgerWriter<'_> {
    /// Takes what can be written before the entry's end.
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

    /// Writes the last ones; returns all that are wanted.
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

/// The state at one position of the log.
pub struct At {
    /// What the model made of the log so far.
    pub inventory: Inventory,
    /// The last entry applied; none before the first.
    pub last: Option<LogIdRecord>,
    /// The last membership applied.
    pub membership: MembershipRecord,
    /// The newest records of the ledger.
    pub fresh: TailCache,
}

impl At {
    /// A state that did not come about here.
    pub fn new(inventory: Inventory, last: Option<LogIdRecord>, membership: MembershipRecord) -> Self {
        Self { inventory, last, membership, fresh: TailCache::default() }
    }
}

impl State {
    /// The state as it was recovered.
    pub fn new(at: At, ledger: Ledger, observer: Option<Arc<dyn ApplyObserver>>) -> Self {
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
            meters: Meters::default(),
        }
    }

    /// Looks at the state, which does not change meanwhile.
    pub fn look<T>(&self, look: impl FnOnce(&At) -> T) -> T {
        look(&self.at.read())
    }

    /// Applies one entry of commands. A movement can be found in the ledger as soon as the state shows it. The entry's records
    /// stay here: what is returned has none. Where nobody is asked for replies, it has only refusals, unless there is a observer.
    ///
    /// # Errors
    /// When the ledger cannot be written: the member must stop.
    pub fn apply(
        &self,
        last: LogIdRecord,
        entry: &Entry,
        (bytes, wants_replies): (usize, bool),
    ) -> Result<Applied, LedgerError> {
        let start = Instant::now();
        let mut at = self.at.write();
        let has_readers = at.fresh.has_readers();
        let is_kept = has_readers || self.observer.is_some();
        let mut writing = LedgerWriter { ledger: &self.ledger, done: Ok(()), kept: is_kept.then(Vec::new) };
        let wants_replies = wants_replies || self.observer.is_some();
        let mut applied = at
            .inventory
            .apply_in_parts(entry, wants_replies, &mut |records| writing.write_full_blocks(records));
        let (written, records) = writing.finish(std::mem::take(&mut applied.records));
        at.last = Some(last);
        self.digests.lock().record(last.index, at.inventory.digest().total());
        applied.records = records;
        if let Some(observer) = &self.observer {
            observer.applied(last, entry, &applied, &at.inventory);
        }
        // Only now, since a member whose ledger fails is read until it has stopped: it must know how far its state is.
        written?;
        let records = std::mem::take(&mut applied.records);
        if has_readers {
            at.fresh.add(records);
        }
        drop(at);
        self.meters.apply.since(start);
        self.meters.applied(entry.requests.len(), &applied);
        self.log_bytes.fetch_add(bytes as u64, Ordering::Relaxed);
        self.advance(last.index);
        Ok(applied)
    }

    /// Takes note of an entry that carries no commands.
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

    /// Puts another state in place of this one, which is returned.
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

    /// Missing parts of the ledger have come: who waits for them looks again.
    pub fn ledger_filled(&self) {
        self.progress.notify_waiters();
    }

    /// The last index applied.
    pub fn applied_index(&self) -> u64 {
        self.applied_index.load(Ordering::Acquire)
    }

    /// The digest of the state after entry `index`, in one number; none when that is too long ago, or was not applied here.
    pub fn digest_at(&self, index: u64) -> Option<u128> {
        self.digests.lock().at(index)
    }

    /// The last movement applied.
    pub fn applied_seq(&self) -> Seq {
        self.look(|at| at.inventory.last_seq())
    }

    /// Bytes of commands that were applied since the last snapshot.
    pub fn log_bytes_since_snapshot(&self) -> u64 {
        self.log_bytes.load(Ordering::Relaxed)
    }

    /// A snapshot of the state was begun after which `log_bytes` more had been applied.
    pub fn snapshot_begun(&self) {
        self.log_bytes.store(0, Ordering::Relaxed);
    }

    /// Waits until `ready` says so; it is asked now and after every step.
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
