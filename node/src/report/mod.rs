//! Keeps the node's summary of the ledger for `GET /report` and the count lists.
//!
//! The ledger's follower reads each new record into a [`Summary`], and every few minutes adds that to the [`SummaryStore`]. A report reads
//! its stores' days from there, and adds what is still in memory. A summary that is lost or corrupt is built again from the ledger.
//!
//! The follower also appends the movements that matter for counts to their stores' [journals](journal).

mod count_list;
mod journal;
mod store;
#[cfg(test)]
mod tests;

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, HashSet};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};
use std::{fmt, io};

use holdfast_api::Report;
use holdfast_api::time::rfc3339;
use holdfast_model::{CatalogItem, ItemId, Movement, OrderId, Record, Seq, StoreId, UtcMillis};
use holdfast_replica::storage::block_log::is_corrupt;
use holdfast_replica::{LedgerError, Replica, SLICE_RECORDS};
use holdfast_report::count_list::Entry;
use holdfast_report::{Day, Lookup, ReportBuilder, Summary, Zone};
use parking_lot::Mutex;

pub use self::count_list::CountListQuery;
use self::journal::Unsaved;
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

/// The ledger as the summary reads it.
pub trait LedgerSource {
    /// Identifies the ledger's history, once the node belongs to a cluster.
    fn epoch(&self) -> Option<String>;
    /// The records that can be read.
    fn seqs(&self) -> RangeInclusive<Seq>;
    fn records(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError>;
    fn backorder_limit(&self, movement: &Movement) -> u64;
    /// The entry of an item, or of the one that it was merged into. It is blank if the catalog has none.
    fn catalog_entry(&self, item: &ItemId) -> CatalogItem {
        CatalogItem::new(item.clone())
    }
    /// The weighed or measured items that `records` move.
    fn measured_items(&self, _records: &[Record]) -> HashSet<ItemId> {
        HashSet::new()
    }
    /// The cluster's current time in UTC.
    fn now(&self) -> UtcMillis;
}

impl LedgerSource for Replica {
    fn epoch(&self) -> Option<String> {
        Self::epoch(self)
    }

    fn seqs(&self) -> RangeInclusive<Seq> {
        self.ledger_start().max(Seq(1))..=self.applied_seq()
    }

    fn records(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError> {
        self.movements(after, limit)
    }

    fn backorder_limit(&self, movement: &Movement) -> u64 {
        let row = self.read(|inventory| inventory.row(&movement.store, &movement.item));
        row.map_or(0, |row| row.policy.backorder_limit)
    }

    fn catalog_entry(&self, item: &ItemId) -> CatalogItem {
        self.read(|inventory| holdfast_api::entry_or_blank(inventory, item))
    }

    fn measured_items(&self, records: &[Record]) -> HashSet<ItemId> {
        let moved = records.iter().filter_map(Record::movement).filter(|it| it.goods_moved().abs() > 1);
        self.read(|inventory| {
            moved
                .filter(|it| inventory.item_tags(&it.item).unit.is_some())
                .map(|it| it.item.clone())
                .collect()
        })
    }

    fn now(&self) -> UtcMillis {
        let offset_ms = self.read(holdfast_model::Inventory::utc_offset_ms);
        self.cluster_time().to_utc(offset_ms.unwrap_or_default())
    }
}

#[derive(Debug)]
pub enum SummaryError {
    Ledger(LedgerError),
    Storage(io::Error),
}

impl fmt::Display for SummaryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ledger(error) => error.fmt(f),
            Self::Storage(error) => write!(f, "the directory {SUMMARIES_DIR}: {error}"),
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
        Self { dir: data_dir.join(SUMMARIES_DIR), state: Mutex::default(), count_lists: Mutex::default() }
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
        saved.inspect_err(|_| *open = None)
    }

    /// Adds the next slice of records, and returns them. There are none once it has caught up.
    pub fn advance(&self, ledger: &impl LedgerSource) -> io::Result<Vec<Record>> {
        if ledger.epoch().is_none() || ledger.seqs().is_empty() {
            return Ok(Vec::new());
        }
        match self.with_open(ledger, |open| open.fold_next(ledger).and_then(|()| open.read_next(ledger))) {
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
                SummaryStore::delete(&self.dir).map_err(SummaryError::Storage)?;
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
        let store = self.store.take().map_or_else(open_store, Ok).map_err(SummaryError::Storage)?;
        OpenSummary::resume(self.store.insert(store).clone(), ledger)
    }
}

impl OpenSummary {
    fn resume(store: Arc<SummaryStore>, ledger: &impl LedgerSource) -> Result<Self, SummaryError> {
        let position = match store.position().map_err(SummaryError::Storage)? {
            Some(position) => position,
            None => starting_position(ledger).map_err(SummaryError::Ledger)?,
        };
        let unsaved =
            Summary::resume(&position.pending).ok_or_else(store::corrupt).map_err(SummaryError::Storage)?;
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
        let (due, began) = (self.to_fold.insert(due.map_err(SummaryError::Storage)?), Instant::now());
        while began.elapsed() < FOLD_BUDGET
            && let Some(store) = due.pop()
        {
            self.store.fold(&store, ledger.now()).map_err(SummaryError::Storage)?;
        }
        Ok(())
    }

    fn read_next(&mut self, ledger: &impl LedgerSource) -> Result<Vec<Record>, SummaryError> {
        let seqs = ledger.seqs();
        if self.position.through.next() < *seqs.start() {
            self.position.trimmed_until = Some(time_of(ledger, *seqs.start()).map_err(SummaryError::Ledger)?);
            self.position.through = Seq(seqs.start().0 - 1);
        }
        // The ledger can have records that are not applied yet.
        let count = seqs.end().0.saturating_sub(self.position.through.0).min(SLICE_RECORDS) as usize;
        let records = ledger.records(self.position.through, count).map_err(SummaryError::Ledger)?;
        if records.len() < count {
            let text = format!("the records after {} are missing", self.position.through);
            return Err(SummaryError::Ledger(LedgerError::Damaged(text)));
        }
        let lookup = LocalLookup {
            ledger,
            records: &records,
            store: &self.store,
            measured: OnceCell::new(),
            failure: RefCell::default(),
        };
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
        lookup.failure.into_inner().map_or(Ok(()), Err)?;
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
                self.store.append(&mut batch, &store, &unsaved).map_err(SummaryError::Storage)?;
            }
            self.to_fold = None;
            let changes = self.unsaved.take_changes();
            self.position.pending = self.unsaved.pending();
            let oldest = Day(Day::of(ledger.now()).0 - MAX_AGE_DAYS - LEAD_DAYS);
            self.store.save(batch, changes, &self.position, oldest).map_err(SummaryError::Storage)?;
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
            let mut entry = ledger.catalog_entry(item);
            if !query.shows_costs {
                entry.tagged.hide_costs();
            }
            entry
        };
        let mut builder = ReportBuilder::new(&query.zone, query.days.clone(), &catalog);
        let (days, stores) = (builder.utc_days(), query.stores.as_deref());
        let read =
            self.store.visit_days(stores, days, |store, day, figures| builder.add(store, day, figures));
        read.map_err(SummaryError::Storage)?;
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

/// The commit time of a record, or the current time if it does not exist yet.
fn time_of(ledger: &impl LedgerSource, seq: Seq) -> Result<UtcMillis, LedgerError> {
    Ok(ledger.records(Seq(seq.0 - 1), 1)?.first().map_or_else(|| ledger.now(), Record::at_utc))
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

struct LocalLookup<'a, L> {
    ledger: &'a L,
    /// The records that are being added. Most look-ups are for a neighbour.
    records: &'a [Record],
    store: &'a SummaryStore,
    /// Read for all of `records` at once, to take the state's lock only once.
    measured: OnceCell<HashSet<ItemId>>,
    /// Why a look-up has returned nothing although there may be something. The figures are then wrong.
    failure: RefCell<Option<SummaryError>>,
}

impl<L: LedgerSource> Lookup for LocalLookup<'_, L> {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        if let Ok(position) = self.records.binary_search_by_key(&seq, Record::seq) {
            return self.records[position].movement().cloned();
        }
        match self.ledger.records(Seq(seq.0.checked_sub(1)?), 1) {
            Ok(mut records) => records.pop()?.into_movement(),
            Err(LedgerError::Compacted { .. }) => None,
            Err(error) => {
                self.failure.replace(Some(SummaryError::Ledger(error)));
                None
            }
        }
    }

    fn backorder_limit(&self, movement: &Movement) -> u64 {
        self.ledger.backorder_limit(movement)
    }

    fn is_measured(&self, item: &ItemId) -> bool {
        self.measured.get_or_init(|| self.ledger.measured_items(self.records)).contains(item)
    }

    fn saved_order(&self, order: OrderId) -> Option<holdfast_report::PromisedLines> {
        let found = self.store.order(order);
        found.unwrap_or_else(|error| {
            self.failure.replace(Some(SummaryError::Storage(error)));
            None
        })
    }
}
