//! Moves a ledger from sled into segments while it is in use.
//!
//! Each step copies blocks that the segments lack, so appends and fills between steps need no tracking. The segments carry a note
//! that marks them as unfinished, and a restart discards them. The switch clears that note, and is durable with the next flush.
//! Until then a crash returns to sled, and loses only unflushed writes.

use std::io;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_model::Seq;
use parking_lot::{Mutex, RwLock};

use super::location::{DirLocation, SEGMENTS_DIR};
use super::missing::{self, NOTES};
use super::segments::SegmentStore;
use super::sled_store;
use super::store::{Blocks, Store};
use crate::storage::ledger::Ledger;

/// A note that is not empty while the segments are an unfinished copy.
const UNFINISHED: &str = "unfinished-copy";

/// The most bytes of blocks that a step copies and fsyncs. A concurrent trim waits for the step.
const STEP_BYTES: usize = if cfg!(test) { 16 << 10 } else { 2 << 20 };

/// The most disk space that a migration leaves for the log and snapshots. A smaller ledger needs only its own size.
const RESERVE_BYTES: u64 = 1 << 30;

/// The pause while a reader still uses sled after the switch.
const READER_PAUSE: Duration = Duration::from_millis(5);

/// A ledger that was in sled when it was opened.
pub(super) struct MigratingStore {
    dir: PathBuf,
    /// Writes hold the read lock, so that none is in flight during the switch.
    current: RwLock<Arc<dyn Store>>,
    phase: Mutex<Phase>,
    free_bytes: fn(&Path) -> io::Result<u64>,
}

enum Phase {
    NotStarted,
    Copying {
        target: SegmentStore,
        reserve_bytes: u64,
    },
    /// The segments are in use. Holds sled until its last reader is done.
    Switched(Option<Arc<dyn Store>>),
    Done,
}

pub(super) fn is_unfinished(segments: &SegmentStore) -> io::Result<bool> {
    Ok(segments.note(UNFINISHED)?.is_some_and(|note| !note.is_empty()))
}

/// Copies up to about `max_bytes` of the blocks that `target` lacks. Returns whether that was all of them.
fn copy(source: &dyn Store, target: &SegmentStore, max_bytes: usize) -> io::Result<bool> {
    let mut bytes = 0;
    for hole in target.holes() {
        for entry in source.from(*hole.start()) {
            let (first, block) = entry?;
            if first > *hole.end() {
                break;
            }
            if bytes >= max_bytes {
                return Ok(false);
            }
            let last =
                Ledger::last_in(&block).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
            target.insert(first..=last, &block)?;
            bytes += block.len();
        }
    }
    Ok(true)
}

/// Durably adds the blocks to `segments` that only `sled` has, and records what neither has as the gap. Returns false and changes
/// nothing if they disagree, as after a new cluster was forced under an earlier release.
pub(super) fn merge(sled: &dyn Store, segments: &SegmentStore) -> io::Result<bool> {
    let Some(oldest) = sled.first()? else { return Ok(true) };
    // Histories that have diverged stay different, so the newest record that both have decides.
    let newest = |store: &dyn Store, seq| store.upto(seq).ok().flatten();
    if let Some((ours, _)) = newest(segments, Seq(u64::MAX))
        && let Some((first, theirs)) = sled.upto(ours)?
        && let Some((start, ours)) = newest(segments, first)
        && Ledger::last_in(&ours).is_ok_and(|last| last >= first)
        && (start, ours) != (first, theirs)
    {
        return Ok(false);
    }
    copy(sled, segments, usize::MAX)?;
    let start = missing::start_of(segments)?.min(missing::start_of(sled)?.max(oldest));
    let mut holes = segments.holes();
    holes.retain(|hole| (start..Seq(u64::MAX)).contains(hole.end()));
    let gap = holes.first().zip(holes.last()).map(|(first, last)| *first.start()..=*last.end());
    missing::overwrite(segments, start, gap)?;
    segments.flush()?;
    tracing::info!("merged the ledger's sled database into its segment files");
    Ok(true)
}

fn free_bytes(dir: &Path) -> io::Result<u64> {
    let disk = rustix::fs::statvfs(dir)?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

impl MigratingStore {
    pub fn new(dir: &Path, sled: Arc<dyn Store>) -> Self {
        Self {
            dir: dir.to_owned(),
            current: RwLock::new(sled),
            phase: Mutex::new(Phase::NotStarted),
            free_bytes,
        }
    }

    fn store(&self) -> Arc<dyn Store> {
        self.current.read().clone()
    }

    /// A member stops when its disk is full, so the migration gives up before that.
    fn require_free(&self, needed: u64) -> io::Result<()> {
        let free = (self.free_bytes)(&self.dir)?;
        if free < needed {
            let text =
                format!("migrating the ledger needs {needed} bytes of free disk space, but there are {free}");
            return Err(io::Error::new(io::ErrorKind::StorageFull, text));
        }
        Ok(())
    }

    fn start(&self) -> io::Result<Phase> {
        self.discard_copy()?;
        let size_bytes = self.store().size_bytes();
        let reserve_bytes = size_bytes.min(RESERVE_BYTES);
        self.require_free(size_bytes + reserve_bytes)?;
        let target = SegmentStore::open(&self.dir.join(SEGMENTS_DIR))?;
        target.put_notes(&[(UNFINISHED, vec![1])])?;
        tracing::info!(size_bytes, "migrating the ledger from sled to segment files");
        Ok(Phase::Copying { target, reserve_bytes })
    }

    fn copy_step(&self, target: SegmentStore, reserve_bytes: u64) -> io::Result<Phase> {
        self.require_free(reserve_bytes)?;
        let is_complete = copy(&*self.store(), &target, STEP_BYTES)?;
        target.flush()?;
        if !is_complete {
            return Ok(Phase::Copying { target, reserve_bytes });
        }
        // Appends wait only while the blocks written during that flush are copied.
        let mut current = self.current.write();
        copy(&**current, &target, usize::MAX)?;
        let mut notes = vec![(UNFINISHED, Vec::new())];
        for name in NOTES {
            notes.extend(current.note(name)?.map(|note| (name, note.to_vec())));
        }
        target.put_notes(&notes)?;
        Ok(Phase::Switched(Some(std::mem::replace(&mut *current, Arc::new(target)))))
    }

    fn discard_copy(&self) -> io::Result<()> {
        let exists = self.dir.join(SEGMENTS_DIR).try_exists()?;
        if exists { DirLocation::new(&self.dir).discard_segments() } else { Ok(()) }
    }

    /// Applies a removal to the copy too. If that fails, the migration starts over.
    fn remove_from_copy(&self, firsts: RangeInclusive<Seq>) {
        let mut phase = self.phase.lock();
        if let Phase::Copying { target, .. } = &*phase
            && let Err(error) = target.remove(firsts)
        {
            tracing::warn!(%error, "restarting the migration of the ledger");
            *phase = Phase::NotStarted;
        }
    }
}

impl Store for MigratingStore {
    fn first(&self) -> io::Result<Option<Seq>> {
        self.store().first()
    }

    fn upto(&self, seq: Seq) -> io::Result<Option<(Seq, Bytes)>> {
        self.store().upto(seq)
    }

    fn from(&self, seq: Seq) -> Blocks {
        let store = self.store();
        let mut blocks = store.from(seq);
        Box::new(std::iter::from_fn(move || {
            // Keeps sled's files from being deleted under the iterator.
            let _in_use = &store;
            blocks.next()
        }))
    }

    fn insert(&self, seqs: RangeInclusive<Seq>, block: &[u8]) -> io::Result<()> {
        self.current.read().insert(seqs, block)
    }

    fn remove(&self, firsts: RangeInclusive<Seq>) -> io::Result<()> {
        self.current.read().remove(firsts.clone())?;
        self.remove_from_copy(firsts);
        Ok(())
    }

    fn remove_before(&self, start: Seq) -> Option<io::Result<()>> {
        self.current.read().remove_before(start)
    }

    fn reclaim(&self) -> io::Result<()> {
        self.store().reclaim()
    }

    fn note(&self, name: &str) -> io::Result<Option<Bytes>> {
        self.store().note(name)
    }

    fn put_notes(&self, notes: &[(&str, Vec<u8>)]) -> io::Result<()> {
        self.current.read().put_notes(notes)
    }

    fn flush(&self) -> io::Result<()> {
        self.store().flush()
    }

    fn size_bytes(&self) -> u64 {
        self.store().size_bytes()
    }

    fn damaged(&self) -> Option<RangeInclusive<Seq>> {
        self.store().damaged()
    }

    fn start_within(&self, max_bytes: u64) -> Option<Seq> {
        self.store().start_within(max_bytes)
    }

    fn migrate(&self) -> io::Result<bool> {
        let mut phase = self.phase.lock();
        let next = match &mut *phase {
            Phase::Done => return Ok(false),
            Phase::Switched(sled) => {
                self.store().flush()?;
                if sled.as_ref().is_some_and(|sled| Arc::strong_count(sled) > 1) {
                    std::thread::sleep(READER_PAUSE);
                    return Ok(true);
                }
                *sled = None;
                sled_store::delete_files(&self.dir)?;
                tracing::info!(size_bytes = self.size_bytes(), "the ledger is migrated to segment files");
                *phase = Phase::Done;
                return Ok(false);
            }
            unfinished => match std::mem::replace(unfinished, Phase::NotStarted) {
                Phase::Copying { target, reserve_bytes } => self.copy_step(target, reserve_bytes),
                _ => self.start(),
            },
        };
        if next.is_err()
            && let Err(error) = self.discard_copy()
        {
            tracing::warn!(%error, "cannot delete the unfinished copy of the ledger");
        }
        *phase = next?;
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::super::{SledLocation, StoreLocation};
    use super::*;

    #[test]
    fn a_migration_without_disk_space_cleans_up_and_can_be_retried() {
        let dir = TempDir::new().unwrap();
        let mut store = MigratingStore::new(dir.path(), SledLocation::new(dir.path()).open().unwrap());
        for records in crate::tests::inventory(1000).1 {
            let seq = records[0].seq();
            store.insert(seq..=seq, &holdfast_model::codec::encode(&records)).unwrap();
        }
        store.flush().unwrap();
        for steps in [0, 2] {
            store.free_bytes = free_bytes;
            (0..steps).for_each(|_| assert!(store.migrate().unwrap()));
            store.free_bytes = |_| Ok(0);
            assert_eq!(store.migrate().unwrap_err().kind(), io::ErrorKind::StorageFull);
            assert!(!dir.path().join(SEGMENTS_DIR).exists());
        }
        store.free_bytes = free_bytes;
        while store.migrate().unwrap() {}
        assert_eq!(store.from(Seq(0)).map(Result::unwrap).count(), 1000);
    }
}
