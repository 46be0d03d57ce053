//! Reads the ledger for the summaries and the books: the next records, and the earlier ones that they refer to.

use std::cell::{OnceCell, RefCell};
use std::collections::HashSet;
use std::ops::RangeInclusive;

use holdfast_model::{Inventory, ItemId, Movement, OrderId, Record, Seq, UnitConversion, UtcMillis};
use holdfast_replica::{LedgerError, Replica, SLICE_RECORDS};
use holdfast_report::Lookup;

use super::SummaryError;
use super::store::SummaryStore;

/// The ledger as the summary reads it.
pub trait LedgerSource: Sized {
    /// Identifies the ledger's history, once the node belongs to a cluster.
    fn epoch(&self) -> Option<String>;
    /// The records that can be read.
    fn seqs(&self) -> RangeInclusive<Seq>;
    fn records(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError>;
    /// The cluster's current time in UTC.
    fn now(&self) -> UtcMillis;
    /// Reads the state, under its lock.
    fn with_state<T>(&self, read: impl FnOnce(&Inventory) -> T) -> T;

    /// The time of the oldest record, if earlier ones are trimmed.
    fn trimmed_until(&self) -> Result<Option<UtcMillis>, LedgerError> {
        let start = *self.seqs().start();
        (start > Seq(1)).then(|| time_of(self, start)).transpose()
    }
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

    fn with_state<T>(&self, read: impl FnOnce(&Inventory) -> T) -> T {
        self.read(read)
    }

    fn now(&self) -> UtcMillis {
        let offset_ms = self.read(Inventory::utc_offset_ms);
        // The log's offset is that of the last write, and so is behind after a restart. It can also be a little ahead of this clock.
        self.utc_now().max(self.cluster_time().to_utc(offset_ms.unwrap_or_default()))
    }
}

/// The commit time of a record, or the current time if it does not exist yet.
pub fn time_of(ledger: &impl LedgerSource, seq: Seq) -> Result<UtcMillis, LedgerError> {
    Ok(ledger.records(Seq(seq.0 - 1), 1)?.first().map_or_else(|| ledger.now(), Record::at_utc))
}

/// Reads the next slice of applied records after `through`. If those are trimmed, it skips to the oldest one and notes its time.
pub fn next_records(
    ledger: &impl LedgerSource,
    through: &mut Seq,
    trimmed_until: &mut Option<UtcMillis>,
) -> Result<Vec<Record>, LedgerError> {
    let seqs = ledger.seqs();
    if through.next() < *seqs.start() {
        *trimmed_until = Some(time_of(ledger, *seqs.start())?);
        *through = Seq(seqs.start().0 - 1);
    }
    // The ledger can have records that are not applied yet.
    let count = seqs.end().0.saturating_sub(through.0).min(SLICE_RECORDS) as usize;
    let records = ledger.records(*through, count)?;
    if records.len() < count {
        return Err(LedgerError::Damaged(format!("the records after {through} are missing")));
    }
    Ok(records)
}

pub struct LocalLookup<'a, L> {
    ledger: &'a L,
    /// The records that are being added. Most look-ups are for a neighbour.
    records: &'a [Record],
    /// The saved orders, which only the summaries need.
    store: Option<&'a SummaryStore>,
    /// Read for all of `records` at once, to take the state's lock only once.
    measured: OnceCell<HashSet<ItemId>>,
    /// Why a look-up has returned nothing although there may be something. The figures are then wrong.
    failure: RefCell<Option<SummaryError>>,
}

impl<'a, L> LocalLookup<'a, L> {
    pub fn new(ledger: &'a L, records: &'a [Record], store: Option<&'a SummaryStore>) -> Self {
        Self { ledger, records, store, measured: OnceCell::new(), failure: RefCell::default() }
    }

    /// Fails if a look-up has.
    pub fn finish(self) -> Result<(), SummaryError> {
        self.failure.into_inner().map_or(Ok(()), Err)
    }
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
        let row = self.ledger.with_state(|inventory| inventory.row(&movement.store, &movement.item));
        row.map_or(0, |row| row.policy.backorder_limit)
    }

    fn conversion(&self, item: &ItemId) -> Option<UnitConversion> {
        self.ledger.with_state(|inventory| inventory.item_tags(item).conversion)
    }

    fn trimmed_until(&self) -> Option<UtcMillis> {
        self.ledger.trimmed_until().unwrap_or_else(|error| {
            self.failure.replace(Some(error.into()));
            None
        })
    }

    fn is_measured(&self, item: &ItemId) -> bool {
        let measured = |inventory: &Inventory| {
            let moved =
                self.records.iter().filter_map(Record::movement).filter(|it| it.goods_moved().abs() > 1);
            moved
                .filter(|it| inventory.item_tags(&it.item).unit.is_some())
                .map(|it| it.item.clone())
                .collect()
        };
        self.measured.get_or_init(|| self.ledger.with_state(measured)).contains(item)
    }

    fn saved_order(&self, order: OrderId) -> Option<holdfast_report::PromisedLines> {
        let found = self.store?.order(order);
        found.unwrap_or_else(|error| {
            self.failure.replace(Some(SummaryError::Storage(error)));
            None
        })
    }
}
