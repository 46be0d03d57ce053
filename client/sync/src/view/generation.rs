//! One generation of the view: a sled database in its own directory, built from a snapshot and then updated from the feed. This
//! file opens and reads it; `write` updates it.
//!
//! Rows, outbox entries and the mark are written in one atomic batch, so after a crash they agree on the sequence number. Any
//! inconsistency is an error that triggers a rebuild. A view is never repaired.

use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_sdk::model::{ItemId, RowFilter, StoreId, SubscriptionId};
use parking_lot::{Mutex, RwLock};

use super::error::{OpenError, ViewError};
use super::record::{self, Entry, Head, MARK, Mark, Position, Row};

/// The number of rows that a filtered page examines. The writer waits while a page is read.
const MAX_EXAMINED_ROWS: usize = 20_000;
/// The size of sled's page cache, in bytes.
const CACHE_BYTES: u64 = 64 << 20;
/// The interval at which sled flushes to disk. Writes lost in a crash are replayed from the feed.
const FLUSH_EVERY_MS: u64 = 250;

/// The number of attempts to take the database lock, and the pause between them: 2 s in total. The lock can be held briefly by
/// sled's background threads after the last handle is dropped, or by a process that was just killed.
const LOCK_TRIES: u32 = 200;
const LOCK_PAUSE: Duration = Duration::from_millis(10);

/// One build of the view, which is the service's local copy of the stock in a sled database. A rebuild creates a new generation.
/// Dropping a generation that has been replaced deletes its directory.
pub struct Generation {
    /// The generation number. A later generation has a higher number.
    pub number: u64,
    pub(super) dir: PathBuf,
    /// The sled database, in an `Option` so that `drop` can close it before deleting the directory.
    db: Option<sled::Db>,
    /// The writer holds this lock exclusively while it applies a batch, so that readers never see part of one.
    pub(super) gate: RwLock<()>,
    pub(super) state: Mutex<WriterState>,
    is_replaced: AtomicBool,
}

/// An in-memory copy of the view's checkpoint and of the summary (`Head`) of each store's outbox, which saves reading them from
/// the database.
pub(super) struct WriterState {
    pub mark: Mark,
    pub heads: BTreeMap<StoreId, Head>,
}

/// The result of reading a store's outbox (its retained stock movements) after a sequence number.
pub enum Entries {
    /// The next entries, oldest first. The list is empty if there are none yet.
    Next(Vec<Entry>),
    /// Some of the requested movements are no longer retained, so the reader needs a reset: a full copy of the store's rows.
    Missed,
}

/// A consistent page of one store's rows.
pub struct Page {
    /// Item IDs and their rows, ordered by item ID.
    pub rows: Vec<(String, Row)>,
    /// The item after which the next page starts, or `None` on the last page.
    pub next: Option<String>,
    /// The view's position in the feed when the page was read.
    pub mark: Mark,
}

impl Generation {
    /// Opens an existing view and verifies its checksum.
    pub(super) fn open(dir: &Path, number: u64) -> Result<Self, OpenError> {
        let db = open_database(dir)?;
        let read = catch_sled_panic(|| Ok((db.get(MARK)?, load_heads(&db)?))).map_err(OpenError::of)?;
        let (Some(bytes), heads) = read else { return Err(OpenError::Unfinished) };
        let mark: Mark = record::decode(&bytes).map_err(|error| OpenError::Broken(error.to_string()))?;
        let view = Self::new(db, dir, number, WriterState { mark, heads });
        view.verify().map_err(|error| OpenError::Broken(error.to_string()))?;
        Ok(view)
    }

    /// Creates an empty database for a new view. It cannot be reopened until `finish` has written the view's checkpoint (`Mark`).
    pub(super) fn create(dir: &Path, number: u64, mark: Mark) -> Result<Self, OpenError> {
        let db = open_database(dir)?;
        Ok(Self::new(db, dir, number, WriterState { mark, heads: BTreeMap::new() }))
    }

    fn new(db: sled::Db, dir: &Path, number: u64, state: WriterState) -> Self {
        Self {
            number,
            dir: dir.to_owned(),
            db: Some(db),
            gate: RwLock::new(()),
            state: Mutex::new(state),
            is_replaced: AtomicBool::new(false),
        }
    }

    pub(super) fn tree(&self) -> &sled::Tree {
        self.db.as_ref().expect("the database is there until the view is dropped")
    }

    /// Checks the stored rows, open transfers and outbox heads against the checksum and row count in the view's checkpoint.
    fn verify(&self) -> Result<(), ViewError> {
        let mark = self.mark();
        let (mut sum, mut rows) = (0_u128, 0);
        catch_sled_panic(|| {
            for kind in
                [record::ROWS, record::TRANSFERS, record::HEADS, record::HAS_DETAILS, record::HAS_PROMISES]
            {
                for pair in self.tree().scan_prefix([kind]) {
                    let (key, value) = pair?;
                    sum = sum.wrapping_add(record::checksum(&key, &value));
                    rows += u64::from(kind == record::ROWS);
                }
            }
            Ok(())
        })?;
        if (sum, rows) == (mark.checksum, mark.rows) {
            Ok(())
        } else {
            Err(ViewError::damaged("its rows do not match its checksum"))
        }
    }

    /// Returns the view's checkpoint, which includes its current position in the feed.
    pub fn mark(&self) -> Mark {
        self.state.lock().mark.clone()
    }

    /// The sequence number of the last record applied.
    pub fn seq(&self) -> u64 {
        self.state.lock().mark.seq
    }

    /// The newest model version whose fields every row has, or 0. Of newer fields, a view that was built below their version or by an
    /// earlier release has only what movements have reported since.
    ///
    /// # Errors
    /// Fails if the database cannot be read.
    pub fn details_version(&self) -> Result<u32, ViewError> {
        for (version, marker) in record::DETAIL_MARKERS.into_iter().rev() {
            if catch_sled_panic(|| self.tree().contains_key([marker]))? {
                return Ok(version);
            }
        }
        Ok(0)
    }

    /// Returns the outbox summary (last sequence number and entry count) of each store that has movements, ordered by store ID.
    pub fn heads(&self) -> Vec<(StoreId, Head)> {
        self.state.lock().heads.iter().map(|(store, head)| (store.clone(), *head)).collect()
    }

    /// Whether a store has any row. One without rows has been removed.
    ///
    /// # Errors
    /// Fails if the database cannot be read or is corrupt.
    pub fn has_rows(&self, store: &StoreId) -> Result<bool, ViewError> {
        catch_sled_panic(|| Ok(self.tree().scan_prefix(record::rows_of(store)).next().transpose()?.is_some()))
    }

    /// Reads a row, together with the view's position at that moment.
    ///
    /// # Errors
    /// Fails if the database cannot be read or is corrupt.
    pub fn row(&self, store: &StoreId, item: &ItemId) -> Result<(Option<Row>, Mark), ViewError> {
        let _gate = self.gate.read();
        let found = catch_sled_panic(|| self.tree().get(record::row_key(store, item)))?;
        Ok((found.map(|bytes| Row::decode(&bytes)).transpose()?, self.mark()))
    }

    /// Reads up to `limit` of a store's rows that follow the item `after`.
    ///
    /// # Errors
    /// Fails if the database cannot be read or is corrupt.
    pub fn rows(&self, store: &StoreId, after: Option<&ItemId>, limit: usize) -> Result<Page, ViewError> {
        self.find_rows(store, &RowFilter::default(), after, limit)
    }

    /// Like [`Self::rows`], for the rows that match `filter`. The page is short if few of the examined rows match.
    ///
    /// # Errors
    /// Fails if the database cannot be read or is corrupt.
    pub fn find_rows(
        &self,
        store: &StoreId,
        filter: &RowFilter<'_>,
        after: Option<&ItemId>,
        limit: usize,
    ) -> Result<Page, ViewError> {
        let _gate = self.gate.read();
        let prefix = [&record::rows_of(store), filter.prefix.as_bytes()].concat();
        // Appending a zero byte gives the smallest key after that item's key.
        let resume = after.map(|item| [&record::row_key(store, item)[..], &[0]].concat()).unwrap_or_default();
        let mut stored = self.tree().range(resume.max(prefix.clone())..);
        let (mut rows, mut last, mut next) = (Vec::new(), None, None);
        for examined in 0.. {
            let found = catch_sled_panic(|| stored.next().transpose())?;
            let Some((key, value)) = found.filter(|(key, _)| key.starts_with(&prefix)) else { break };
            if rows.len() == limit || examined == MAX_EXAMINED_ROWS.max(limit) {
                next = last;
                break;
            }
            let item = record::item_of(&key).ok_or_else(|| ViewError::damaged("a row key is invalid"))?;
            let row = Row::decode(&value)?;
            if (!filter.low_stock || row.is_low()) && (!filter.oversold || row.is_oversold()) {
                rows.push((item.to_owned(), row));
            }
            last = Some(item.to_owned());
        }
        Ok(Page { rows, next, mark: self.mark() })
    }

    /// Reads a store's movements after the sequence number `after`: at most `limit` of them, and about `max_bytes` in total.
    ///
    /// # Errors
    /// Fails if the database cannot be read or is corrupt.
    pub fn entries(
        &self,
        store: &StoreId,
        after: u64,
        limit: usize,
        max_bytes: usize,
    ) -> Result<Entries, ViewError> {
        let _gate = self.gate.read();
        let (last, base) = {
            let state = self.state.lock();
            (state.heads.get(store).map(|head| head.last), state.mark.base)
        };
        let last = last.unwrap_or(base);
        if last <= after {
            return Ok(Entries::Next(Vec::new()));
        }
        let (first, end) =
            (record::entry_key(store, after.saturating_add(1)), record::entry_key(store, u64::MAX));
        let (mut found, mut size, mut upto) = (Vec::new(), 0, after);
        for pair in catch_sled_panic(|| Ok(self.tree().range(first..=end).take(limit).collect::<Vec<_>>()))? {
            let (key, value) = pair?;
            if size + value.len() > max_bytes && !found.is_empty() {
                break;
            }
            size += value.len();
            let entry = Entry::decode(&key, &value).map_err(ViewError::damaged)?;
            let follows = if found.is_empty() { entry.prev <= upto } else { entry.prev == upto };
            if !follows {
                return Ok(Entries::Missed);
            }
            upto = entry.seq;
            found.push(entry);
        }
        // The head says that a later movement exists, so finding none means that it is no longer retained.
        Ok(if found.is_empty() { Entries::Missed } else { Entries::Next(found) })
    }

    /// Reads how far webhook delivery to a subscription has progressed, or `None` if this view stores no position for it.
    ///
    /// # Errors
    /// Fails if the database cannot be read or is corrupt.
    pub fn position(&self, subscription: SubscriptionId) -> Result<Option<Position>, ViewError> {
        let found = catch_sled_panic(|| self.tree().get(record::position_key(subscription)))?;
        Ok(found.map(|bytes| record::decode(&bytes)).transpose()?)
    }

    /// Writes a subscription's delivery position.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn set_position(&self, subscription: SubscriptionId, position: Position) -> Result<(), ViewError> {
        let value = record::encode(&position);
        catch_sled_panic(|| self.tree().insert(record::position_key(subscription), value))?;
        Ok(())
    }

    /// Deletes a subscription's delivery position.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn forget_position(&self, subscription: SubscriptionId) -> Result<(), ViewError> {
        catch_sled_panic(|| self.tree().remove(record::position_key(subscription)))?;
        Ok(())
    }

    /// Flushes and fsyncs all writes. This call blocks.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn flush(&self) -> Result<(), ViewError> {
        catch_sled_panic(|| self.tree().flush())?;
        Ok(())
    }

    /// The size of the view's database on disk in bytes, or 0 if it cannot be determined.
    pub fn size_bytes(&self) -> u64 {
        self.db.as_ref().and_then(|db| db.size_on_disk().ok()).unwrap_or_default()
    }

    /// Marks the view as replaced, so that dropping it deletes its directory.
    pub(super) fn replace(&self) {
        self.is_replaced.store(true, Ordering::Release);
    }
}

impl Drop for Generation {
    fn drop(&mut self) {
        drop(self.db.take());
        if self.is_replaced.load(Ordering::Acquire)
            && let Err(error) = std::fs::remove_dir_all(&self.dir)
        {
            tracing::warn!(dir = %self.dir.display(), %error, "cannot remove a replaced view");
        }
    }
}

/// Runs a sled operation and converts a panic into an error, because sled panics on some kinds of corruption.
///
/// # Errors
/// Fails if the operation fails or panics.
pub(super) fn catch_sled_panic<T>(work: impl FnOnce() -> sled::Result<T>) -> Result<T, ViewError> {
    std::panic::catch_unwind(AssertUnwindSafe(work))
        .map_err(|_| ViewError::damaged("sled panicked"))?
        .map_err(ViewError::from)
}

/// Opens a database, retrying briefly while it is locked.
fn open_database(dir: &Path) -> Result<sled::Db, OpenError> {
    let config =
        sled::Config::new().path(dir).cache_capacity(CACHE_BYTES).flush_every_ms(Some(FLUSH_EVERY_MS));
    let mut opened = catch_sled_panic(|| config.open());
    for _ in 1..LOCK_TRIES {
        match &opened {
            Err(error) if error.to_string().contains("could not acquire lock") => {
                std::thread::sleep(LOCK_PAUSE);
                opened = catch_sled_panic(|| config.open());
            }
            _ => break,
        }
    }
    opened.map_err(OpenError::of)
}

fn load_heads(tree: &sled::Tree) -> sled::Result<BTreeMap<StoreId, Head>> {
    let mut heads = BTreeMap::new();
    for pair in tree.scan_prefix([record::HEADS]) {
        let (key, value) = pair?;
        let head = record::store_of_head(&key).zip(record::decode::<Head>(&value).ok());
        let (store, head) =
            head.ok_or_else(|| sled::Error::ReportableBug("a head cannot be read".to_owned()))?;
        heads.insert(store, head);
    }
    Ok(heads)
}
