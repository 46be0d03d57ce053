//! Keeps the node's summary of the ledger for `GET /report` and the count lists.
//!
//! The ledger's follower reads each new record into a [`Summary`], and every few minutes adds that to the [`SummaryStore`]. A report reads
//! its stores' days from there, and adds what is still in memory. A summary that is lost or corrupt is built again from the ledger.
//!
//! The follower also appends the movements that matter for counts to their stores' [journals](journal), and keeps the [books].

mod books;
mod count_list;
mod journal;
mod source;
mod store;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{fmt, io};

use holdfast_api::Report;
use holdfast_api::time::rfc3339;
use holdfast_model::{ItemId, Movement, Record, Seq, StoreId};
use holdfast_replica::LedgerError;
use holdfast_replica::storage::block_log::is_corrupt;
use holdfast_report::books::valued_entry;
use holdfast_report::count_list::Entry;
use holdfast_report::{Day, ReportBuilder, Summary, Zone};
use parking_lot::Mutex;

pub use self::books::{NodeBooks, ROWS_PER_READ, check_not_trimmed};
pub use self::count_list::CountListQuery;
use self::journal::Unsaved;
pub use self::source::LedgerSource;
use self::source::{LocalLookup, next_records, time_of};
use self::store::{Position, SummaryStore};

/// How far a report may reach back. Older days are deleted.
pub const MAX_AGE_DAYS: i64 = 365;

/// A new summary starts this long before the oldest day of a report, to learn the lines of the orders that were open on it. That
/// also covers the hours by which the day begins earlier east of UTC.
const LEAD_DAYS: i64 = 7;

/// How long a request waits for its turn and reads the ledger before it responds with partial figures.
const READ_BUDGET: Duration = Duration::from_millis(500);

/// How long the follower keeps folding journals before it releases the mutex.
const FOLD_BUDGET: Duration = Duration::from_millis(20);

/// The summary is saved after this many records, or this long after the first. A crash costs reading them again, and each save
/// rewrites one day of every store that has traded.
const SAVE_RECORDS: u64 = 1 << 17;
const SAVE_INTERVAL: Duration = Duration::from_secs(300);

/// The subdirectory of the data directory. It can be deleted while the node is stopped.
const SUMMARIES_DIR: &str = "summaries";

#[derive(Debug)]
pub enum SummaryError {
    Ledger(LedgerError),
    Storage(io::Error),
}

impl From<LedgerError> for SummaryError {
    fn from(error: LedgerError) -> Self {
        Self::Ledger(error)
    }
}

impl From<io::Error> for SummaryError {
    fn from(error: io::Error) -> Self {
        Self::Storage(error)
    }
}

impl fmt::Display for SummaryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ledger(error) => error.fmt(f),
            Self::Storage(error) => write!(f, "the directories {SUMMARIES_DIR} and books: {error}"),
        }
    }
}

/// The stores and days of a report.
pub struct ReportQuery {
    pub zone: Zone,
    pub days: RangeInclusive<Day>,
    pub stores: Option<Vec<StoreId>>,
    /// Whether the caller may see costs.
    pub shows_costs: bool,
}

/// The node's summary. Its methods do blocking I/O.
pub struct LedgerSummary {
    dir: PathBuf,
    state: Mutex<State>,
    count_lists: Mutex<count_list::Cache>,
    pub books: NodeBooks,
}

#[derive(Default)]
struct State {
    /// `None` before the first use, and after it has failed.
    store: Option<Arc<SummaryStore>>,
    /// `None` before the first use, and after any failure.
    open: Option<OpenSummary>,
}

struct OpenSummary {
    store: Arc<SummaryStore>,
    /// The figures of the records that the store lacks.
    unsaved: Summary,
    /// The entries of the same records, by store.
    journals: BTreeMap<StoreId, Unsaved>,
    /// The stores whose saved journals are due to be folded. `None` after a start or a save, until the follower has looked.
    to_fold: Option<Vec<StoreId>>,
    position: Position,
    saved: (Seq, Instant),
}

impl LedgerSummary {
    pub fn new(data_dir: &Path) -> Self {
        Self {
            dir: data_dir.join(SUMMARIES_DIR),
            state: Mutex::default(),
            count_lists: Mutex::default(),
            books: NodeBooks::new(data_dir),
        }
    }

    /// Reads towards the record `last` for a request that `began` then, so that queued requests share one time limit.
    pub fn report(
        &self,
        ledger: &impl LedgerSource,
        query: &ReportQuery,
        (last, began): (Seq, Instant),
    ) -> Result<Report, SummaryError> {
        self.with_open(ledger, |open| {
            open.read_towards(ledger, (last, began))?;
            open.report(ledger, query, last)
        })
    }

    /// Saves what is in memory, so that the next start need not read it again.
    pub fn save(&self, ledger: &impl LedgerSource) -> Result<(), SummaryError> {
        let open = &mut self.state.lock().open;
        let saved = open.as_mut().map_or(Ok(()), |open| open.save(ledger));
        saved.inspect_err(|_| *open = None).and(self.books.save(ledger))
    }

    /// Adds the next slice of records, and returns them. There are none once it has caught up.
    pub fn advance(&self, ledger: &impl LedgerSource) -> io::Result<Vec<Record>> {
        if ledger.epoch().is_none() || ledger.seqs().is_empty() {
            return Ok(Vec::new());
        }
        let read =
            self.with_open(ledger, |open| open.fold_next(ledger).and_then(|()| open.read_next(ledger)));
        match read.and_then(|read| self.books.advance(ledger, read)) {
            // The node reports the gap itself.
            Err(SummaryError::Ledger(LedgerError::Rebuilding { .. })) => Ok(Vec::new()),
            result => result.map_err(|error| io::Error::other(error.to_string())),
        }
    }

    /// Any failure drops what is unsaved, which may lack part of a record. A corrupt store is deleted, and `work` runs again.
    fn with_open<T>(
        &self,
        ledger: &impl LedgerSource,
        work: impl Fn(&mut OpenSummary) -> Result<T, SummaryError>,
    ) -> Result<T, SummaryError> {
        let mut state = self.state.lock();
        let mut attempt = || {
            let result = state.take_open(&self.dir, ledger).and_then(|mut open| {
                let result = work(&mut open)?;
                state.open = Some(open);
                Ok(result)
            });
            if matches!(result, Err(SummaryError::Storage(_)))
                && let Some(store) = state.store.take().and_then(Arc::into_inner)
            {
                store.close();
            }
            result
        };
        match attempt() {
            Err(SummaryError::Storage(error)) if is_corrupt(&error) => {
                tracing::warn!(%error, dir = %self.dir.display(), "the summaries are corrupt, and are rebuilt from the ledger");
                SummaryStore::delete(&self.dir)?;
                attempt()
            }
            result => result,
        }
    }
}

impl State {
    fn take_open(&mut self, dir: &Path, ledger: &impl LedgerSource) -> Result<OpenSummary, SummaryError> {
        if let Some(open) = self.open.take() {
            return Ok(open);
        }
        let open_store = || {
            let epoch = ledger.epoch().unwrap_or_default();
            if *ledger.seqs().start() > Seq(1) {
                SummaryStore::adopt_previous(dir, &epoch)?;
            }
            SummaryStore::open(dir, &epoch).map(Arc::new)
        };
        let store = self.store.take().map_or_else(open_store, Ok)?;
        OpenSummary::resume(self.store.insert(store).clone(), ledger)
    }
}

impl OpenSummary {
    fn resume(store: Arc<SummaryStore>, ledger: &impl LedgerSource) -> Result<Self, SummaryError> {
        let position = match store.position()? {
            Some(position) => position,
            None => starting_position(ledger)?,
        };
        let unsaved = Summary::resume(&position.pending).ok_or_else(store::corrupt)?;
        let (journals, to_fold) = Default::default();
        Ok(Self { store, unsaved, journals, to_fold, saved: (position.through, Instant::now()), position })
    }

    fn read_towards(
        &mut self,
        ledger: &impl LedgerSource,
        (last, began): (Seq, Instant),
    ) -> Result<(), SummaryError> {
        while self.position.through < last {
            self.read_next(ledger)?;
            if began.elapsed() >= READ_BUDGET {
                break;
            }
        }
        Ok(())
    }

    /// Folds a few journals. Many stores become due at the same save, and folding all at once would keep requests waiting.
    fn fold_next(&mut self, ledger: &impl LedgerSource) -> Result<(), SummaryError> {
        let due = self.to_fold.take().map_or_else(|| self.store.due_journals(), Ok);
        let (due, began) = (self.to_fold.insert(due?), Instant::now());
        while began.elapsed() < FOLD_BUDGET
            && let Some(store) = due.pop()
        {
            self.store.fold(&store, ledger.now())?;
        }
        Ok(())
    }

    fn read_next(&mut self, ledger: &impl LedgerSource) -> Result<Vec<Record>, SummaryError> {
        let records = next_records(ledger, &mut self.position.through, &mut self.position.trimmed_until)?;
        let lookup = LocalLookup::new(ledger, &records, Some(&self.store));
        for record in &records {
            self.unsaved.add(record, &lookup);
            let mut append = |movement: &Movement| {
                if let Some(entry) = Entry::of(movement) {
                    self.journals.entry(movement.store.clone()).or_default().push(record.seq(), &entry);
                }
            };
            match record {
                Record::Movement(movement) => append(movement),
                Record::Order(event) => journal::substituted(event, &lookup).iter().for_each(append),
            }
            self.position.through = record.seq();
        }
        lookup.finish()?;
        let (saved_through, saved_at) = self.saved;
        if self.position.through.0 - saved_through.0 >= SAVE_RECORDS || saved_at.elapsed() >= SAVE_INTERVAL {
            self.save(ledger)?;
        }
        Ok(records)
    }

    fn save(&mut self, ledger: &impl LedgerSource) -> Result<(), SummaryError> {
        if self.position.through > self.saved.0 {
            let mut batch = sled::Batch::default();
            for (store, unsaved) in std::mem::take(&mut self.journals) {
                self.store.append(&mut batch, &store, &unsaved)?;
            }
            self.to_fold = None;
            let changes = self.unsaved.take_changes();
            self.position.pending = self.unsaved.pending();
            let oldest = Day(Day::of(ledger.now()).0 - MAX_AGE_DAYS - LEAD_DAYS);
            self.store.save(batch, changes, &self.position, oldest)?;
        }
        self.saved = (self.position.through, Instant::now());
        Ok(())
    }

    fn report(
        &self,
        ledger: &impl LedgerSource,
        query: &ReportQuery,
        last: Seq,
    ) -> Result<Report, SummaryError> {
        let catalog = |item: &ItemId| {
            let mut entry = ledger.with_state(|inventory| valued_entry(inventory, item));
            if !query.shows_costs {
                entry.tagged.hide_costs();
            }
            entry
        };
        let mut builder = ReportBuilder::new(&query.zone, query.days.clone(), &catalog);
        let (days, stores) = (builder.utc_days(), query.stores.as_deref());
        let read =
            self.store.visit_days(stores, days, |store, day, figures| builder.add(store, day, figures));
        read?;
        self.unsaved.add_to(&mut builder, stores);
        let (mut report, through) = (builder.finish(), self.position.through);
        report.items_without_cost.take_if(|_| !query.shows_costs);
        report.complete = through >= last;
        report.unread_records = last.0.saturating_sub(through.0);
        let trimmed_until =
            self.position.trimmed_until.filter(|&at| query.zone.day_of(at) >= *query.days.start());
        report.ledger_starts_at = trimmed_until.map(rfc3339);
        Ok(report)
    }
}

/// Finds the first record that a report can need.
fn starting_position(ledger: &impl LedgerSource) -> Result<Position, LedgerError> {
    let (seqs, first_day) = (ledger.seqs(), Day::of(ledger.now()).0 - MAX_AGE_DAYS - LEAD_DAYS);
    let (mut low, mut high) = (seqs.start().0, seqs.end().0 + 1);
    while low < high {
        let middle = low.midpoint(high);
        if Day::of(time_of(ledger, Seq(middle))?).0 < first_day {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    // If that is the ledger's first record, the first read notes whether older ones are trimmed.
    let through = if low == seqs.start().0 { Seq(0) } else { Seq(low - 1) };
    Ok(Position { through, trimmed_until: None, pending: Summary::default().pending() })
}
