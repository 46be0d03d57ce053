//! Keeps the node's books: the [postings](holdfast_report::books) of every movement, by store and by the time at which they occurred.
//! The [lots](holdfast_report::lots) are kept with them, because they need the same postings.
//!
//! The ledger's follower posts each new record, saves the postings every few minutes, and condenses the blocks that have ended. A
//! request posts what the follower has not reached yet, but only the follower writes. Books that are lost or corrupt are built again.

mod store;

use std::collections::{BTreeMap, HashMap};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use holdfast_api::time::rfc3339;
use holdfast_api::{ErrorCode, LotStay, Problem};
use holdfast_model::{ItemId, LotCode, Record, Seq, StoreId, UtcMillis};
use holdfast_replica::SLICE_RECORDS;
use holdfast_replica::storage::block_log::is_corrupt;
use holdfast_report::books::{
    Averages, Block, Condensed, PeriodQuery, Poster, Posting, PostingSource, RowPeriod, StoreFlow,
};
use holdfast_report::lots::{LotBook, stays};
use parking_lot::Mutex;

use self::store::{Batch, Position, PostingStore, StorePostings};
use super::source::{LedgerSource, LocalLookup, next_records};
use super::{SAVE_INTERVAL, SAVE_RECORDS, SummaryError};
use crate::errors::of_ledger_error;

/// The subdirectory of the data directory. It can be deleted while the node is stopped.
const BOOKS_DIR: &str = "books";

/// The rows that are read at once, under the state's lock.
pub const ROWS_PER_READ: usize = 512;

/// The condensed postings that wait for a save take at most about this much memory.
const MAX_CONDENSED_BYTES: usize = 4 << 20;

/// The node's books. Their methods do blocking I/O.
pub struct NodeBooks {
    dir: PathBuf,
    /// `None` before the first use.
    open: Mutex<Option<OpenBooks>>,
    is_corrupt: AtomicBool,
}

struct OpenBooks {
    store: Arc<PostingStore>,
    poster: Poster,
    lots: LotBook,
    /// It includes the unsaved postings.
    position: Position,
    unsaved: HashMap<StoreId, BTreeMap<Block, Vec<Posting>>>,
    condensed: Batch,
    condensed_bytes: usize,
    saved: (Seq, Instant),
    /// Whether a failure may have left some of a record's postings in memory. The books then resume from their last save.
    has_failed: bool,
}

impl NodeBooks {
    pub fn new(data_dir: &Path) -> Self {
        Self { dir: data_dir.join(BOOKS_DIR), open: Mutex::default(), is_corrupt: AtomicBool::new(false) }
    }

    /// Takes the follower's next step. `read` are the records that it has just read for the summaries. If the books are behind those,
    /// it posts and returns the next slice instead.
    pub(super) fn advance(
        &self,
        ledger: &impl LedgerSource,
        read: Vec<Record>,
    ) -> Result<Vec<Record>, SummaryError> {
        if self.is_corrupt.load(Ordering::Relaxed) {
            tracing::warn!(dir = %self.dir.display(), "the summaries are corrupt, and are rebuilt from the ledger");
            let mut open = self.open.lock();
            *open = None;
            *open = Some(OpenBooks::resume(self.open_store(ledger, true)?)?);
            self.is_corrupt.store(false, Ordering::Relaxed);
        }
        let (records, saved) = self.with_open(ledger, |open| {
            let next = open.position.through.next();
            let records = if read.first().is_none_or(|first| first.seq() > next) {
                open.read_next(ledger)?
            } else {
                open.post(ledger, &read[read.partition_point(|record| record.seq() < next)..])?;
                read
            };
            // A busy ledger has grown again by now, so only a short slice shows that the books have caught up.
            let has_caught_up = (records.len() as u64) < SLICE_RECORDS;
            let has_condensed = has_caught_up && open.condense_next(ledger.now())?;
            let (saved_through, saved_at) = open.saved;
            let unsaved = open.position.through.0 - saved_through.0;
            let is_due = unsaved >= SAVE_RECORDS
                || (unsaved > 0 && saved_at.elapsed() >= SAVE_INTERVAL)
                || open.condensed_bytes >= if has_condensed { MAX_CONDENSED_BYTES } else { 1 };
            Ok((records, if is_due { Some((open.store.clone(), open.save(ledger)?)) } else { None }))
        })?;
        saved.map_or(Ok(()), |(store, oldest)| store.compact(oldest)).map_err(|error| self.failure(error))?;
        Ok(records)
    }

    /// Saves what is in memory, so that the next start need not post it again.
    pub(super) fn save(&self, ledger: &impl LedgerSource) -> Result<(), SummaryError> {
        let mut open = self.open.lock();
        let unsaved = open.as_mut().filter(|open| !open.has_failed && open.position.through > open.saved.0);
        unsaved.map_or(Ok(()), |open| open.save(ledger).map(drop))
    }

    /// Returns the period of each row that a store has ever had.
    ///
    /// # Errors
    /// If the books do not reach the present by the `deadline`, do not reach back to the period, or cannot be read.
    pub fn rows(
        &self,
        ledger: &impl LedgerSource,
        (store, query): (&StoreId, &PeriodQuery),
        averages: &mut Averages,
        deadline: Instant,
    ) -> Result<Vec<RowPeriod>, Problem> {
        let mut flow = StoreFlow::new(store.clone(), query.clone());
        while ledger.with_state(|inventory| flow.load(inventory, ROWS_PER_READ, averages)) {}
        let read = |open: &mut OpenBooks| Ok((open.postings_of(store), open.position.trimmed_until));
        let (postings, trimmed_until) = self.once_through(ledger, (flow.through(), deadline), read)?;
        check_not_trimmed(trimmed_until, *query.times.start())?;
        flow.read(&postings, averages).map_err(|error| problem(&self.failure(error)))
    }

    /// Calls `work` with the lots and the last record that they include, once that is the last applied one or later.
    ///
    /// # Errors
    /// If the books do not reach it by the `deadline`, or cannot be read.
    pub fn with_lots<T>(
        &self,
        ledger: &impl LedgerSource,
        deadline: Instant,
        work: impl FnOnce(&mut LotBook, Seq) -> T,
    ) -> Result<T, Problem> {
        self.once_through(ledger, (*ledger.seqs().end(), deadline), |open| {
            Ok(work(&mut open.lots, open.position.through))
        })
    }

    /// Returns a lot's stays, each with its first movement.
    ///
    /// # Errors
    /// As for [`Self::with_lots`].
    pub fn stays(
        &self,
        ledger: &impl LedgerSource,
        deadline: Instant,
        lot: (&ItemId, &LotCode),
    ) -> Result<Vec<(LotStay, Seq)>, Problem> {
        self.once_through(ledger, (*ledger.seqs().end(), deadline), |open| {
            Ok(stays(&open.lots, lot, open.store.stays(lot.0, lot.1)?, ledger.now()))
        })
    }

    /// Posts the records through `last`, releasing the mutex after each slice, and then calls `work`.
    fn once_through<T>(
        &self,
        ledger: &impl LedgerSource,
        (last, deadline): (Seq, Instant),
        work: impl FnOnce(&mut OpenBooks) -> Result<T, SummaryError>,
    ) -> Result<T, Problem> {
        let mut work = Some(work);
        loop {
            let step = self.with_open(ledger, |open| match work.take_if(|_| open.position.through >= last) {
                Some(work) => work(open).map(Ok),
                None => open.read_next(ledger).map(|_| Err(open.position.through)),
            });
            match step.map_err(|error| problem(&error))? {
                Ok(result) => return Ok(result),
                Err(through) if through < last && Instant::now() >= deadline => {
                    let left = last.0 - through.0;
                    let detail = format!(
                        "this node is building its books, and has {left} ledger records left to read; retry"
                    );
                    return Err(Problem::new(ErrorCode::LedgerRebuilding, detail));
                }
                Err(_) => {}
            }
        }
    }

    fn open_store(&self, ledger: &impl LedgerSource, is_new: bool) -> io::Result<Arc<PostingStore>> {
        PostingStore::open(&self.dir, &ledger.epoch().unwrap_or_default(), is_new).map(Arc::new)
    }

    fn with_open<T>(
        &self,
        ledger: &impl LedgerSource,
        work: impl FnOnce(&mut OpenBooks) -> Result<T, SummaryError>,
    ) -> Result<T, SummaryError> {
        let mut slot = self.open.lock();
        let attempt = || {
            let open = match &mut *slot {
                Some(open) => open,
                none => none.insert(OpenBooks::resume(self.open_store(ledger, false)?)?),
            };
            if open.has_failed {
                *open = OpenBooks::resume(open.store.clone())?;
            }
            work(open)
        };
        attempt().map_err(
            |error| if let SummaryError::Storage(error) = error { self.failure(error) } else { error },
        )
    }

    fn failure(&self, error: io::Error) -> SummaryError {
        self.is_corrupt.fetch_or(is_corrupt(&error), Ordering::Relaxed);
        SummaryError::Storage(error)
    }
}

/// Refuses a period that begins at `start`, if records from then on may have been trimmed.
///
/// # Errors
/// If `start` is not after the time of the oldest record.
pub fn check_not_trimmed(trimmed_until: Option<UtcMillis>, start: UtcMillis) -> Result<(), Problem> {
    let Some(oldest) = trimmed_until.filter(|&oldest| oldest >= start) else { return Ok(()) };
    let detail = format!(
        "the ledger is trimmed, and reaches back only to {}; choose a later day or a whole closed period, or restore an older backup",
        rfc3339(oldest)
    );
    Err(Problem::new(ErrorCode::CursorCompacted, detail))
}

fn problem(error: &SummaryError) -> Problem {
    match error {
        SummaryError::Ledger(error) => of_ledger_error(error),
        SummaryError::Storage(error) => Problem::new(
            ErrorCode::Overloaded,
            format!("this node cannot report now; try another: the directory {BOOKS_DIR}: {error}"),
        ),
    }
}

impl OpenBooks {
    fn resume(store: Arc<PostingStore>) -> io::Result<Self> {
        let position = store.position()?;
        Ok(Self {
            lots: store.lots()?,
            store,
            poster: Poster::default(),
            saved: (position.through, Instant::now()),
            position,
            unsaved: HashMap::new(),
            condensed: Batch::default(),
            condensed_bytes: 0,
            has_failed: false,
        })
    }

    fn read_next(&mut self, ledger: &impl LedgerSource) -> Result<Vec<Record>, SummaryError> {
        let records = next_records(ledger, &mut self.position.through, &mut self.position.trimmed_until)?;
        self.post(ledger, &records).map(|()| records)
    }

    fn post(&mut self, ledger: &impl LedgerSource, records: &[Record]) -> Result<(), SummaryError> {
        let lookup = LocalLookup::new(ledger, records, None);
        for movement in records.iter().filter_map(Record::movement) {
            let (has_lots, mut changes) = (self.lots.concerns(movement), Vec::new());
            self.poster.add(movement, &lookup, |store, posting| {
                changes.extend(posting.change_on_hand().filter(|_| has_lots));
                self.unsaved
                    .entry(store.clone())
                    .or_default()
                    .entry(Block::of(posting.at))
                    .or_default()
                    .push(posting);
            });
            if has_lots {
                self.lots.add(movement, &changes, &lookup);
            }
        }
        self.position.through = records.last().map_or(self.position.through, Record::seq);
        lookup.finish().inspect_err(|_| self.has_failed = true)
    }

    fn postings_of(&self, store: &StoreId) -> StorePostings {
        let unsaved = self.unsaved.get(store).cloned().unwrap_or_default();
        let mut blocks = self.position.blocks.clone();
        blocks.extend(unsaved.keys());
        let (saved, saved_through) = (self.store.clone(), self.saved.0);
        StorePostings { saved, store: store.clone(), blocks: Vec::from_iter(blocks), saved_through, unsaved }
    }

    /// Condenses saved blocks that have ended, for a few milliseconds. Returns whether there was one.
    fn condense_next(&mut self, now: UtcMillis) -> io::Result<bool> {
        let (began, mut has_condensed) = (Instant::now(), false);
        while let Some((block, store)) = self.position.uncondensed.first().cloned()
            && block < Block::of(now)
            && (!has_condensed || began.elapsed() < super::FOLD_BUDGET)
        {
            let source = StorePostings { unsaved: BTreeMap::new(), ..self.postings_of(&store) };
            let (earlier, mut later) = (source.condensed(block)?, Vec::new());
            source
                .postings(block, earlier.as_ref().map_or(Seq(0), |it| *it.seqs.end()), |it| later.push(it))?;
            if let Some(condensed) = Condensed::of(earlier, later) {
                self.condensed_bytes += self.condensed.add_condensed(block, &store, &condensed);
            }
            self.position.uncondensed.pop_first();
            has_condensed = true;
        }
        Ok(has_condensed)
    }

    /// Returns the oldest block to keep, if the ledger is trimmed. A close that has begun may need the one before the trim.
    fn save(&mut self, ledger: &impl LedgerSource) -> Result<Option<Block>, SummaryError> {
        let oldest = ledger.trimmed_until()?.map(|time| Block(Block::of(time).0 - 1));
        self.has_failed = true;
        let (mut batch, position) = (std::mem::take(&mut self.condensed), &mut self.position);
        for (store, blocks) in std::mem::take(&mut self.unsaved) {
            for (block, postings) in blocks {
                batch.add_postings(block, &store, &postings);
                position.blocks.insert(block);
                position.uncondensed.insert((block, store.clone()));
            }
        }
        // The block of 1970 has the restatements of opening stock, which belong to the creations of their rows.
        position.blocks.retain(|&block| Some(block) >= oldest || block == Block(0));
        batch.add_lots(&mut self.lots);
        self.store.save(batch, position)?;
        (self.saved, self.condensed_bytes, self.has_failed) = ((position.through, Instant::now()), 0, false);
        Ok(oldest)
    }
}
