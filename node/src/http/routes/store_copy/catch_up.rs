//! Brings a device that is far behind up to date from the state, so that it costs about as much as a first load however long it was off.
//!
//! The state says which rows have moved or been removed since the device's cursor. It no longer has the orders, transfers and blocks
//! that have ended, and a change of incoming stock need not move its row, so those come from the store's documents in the ledger.
//! The cursor stays until the rows are sent. An interrupted catch-up therefore starts with them again.

use holdfast_api::CopyPart;
use holdfast_model::{Seq, StoreId};
use holdfast_replica::{LedgerError, LedgerKey, LedgerScan, Replica, ScanOrder};

use super::copier::STEP_RECORDS;
use super::position::Selection;
use super::touched::{Id, Touched};

/// The store's newest records are replayed as usual, because the device shows them as its activity.
const REPLAYED_RECORDS: usize = 100;

/// A device with no more than this many records of its store to read replays them all.
const MAX_REPLAY_RECORDS: usize = 2 * REPLAYED_RECORDS;

/// The most steps of the ledger's index in which to look for those records.
const MAX_SEARCH_STEPS: usize = 32;

/// The most rows that are examined at once, under the state's lock.
const EXAMINED_ROWS: usize = 2 * STEP_RECORDS;

#[derive(Clone, Copy)]
pub enum CatchUp {
    /// It is not known yet how far behind the device is in its own store.
    Undecided,
    /// The rows from this position on are next. The device will then be brought up to the record `target`.
    Rows {
        from: usize,
        target: Seq,
    },
    Documents {
        target: Seq,
    },
    /// The rest of the ledger is replayed.
    Finished,
}

pub struct CatchUpStep {
    pub touched: Touched,
    /// The device's cursor once it has what is touched.
    pub cursor: Seq,
    pub next: CatchUp,
}

impl CatchUp {
    /// For a device whose cursor is `lag` records of the whole chain behind.
    pub const fn new(selection: &Selection, lag: u64) -> Self {
        if selection.has(CopyPart::Movements) || lag <= MAX_REPLAY_RECORDS as u64 {
            Self::Finished
        } else {
            Self::Undecided
        }
    }

    pub const fn is_finished(self) -> bool {
        matches!(self, Self::Finished)
    }

    /// The last record that is skipped, or 0.
    pub const fn target(self) -> Seq {
        match self {
            Self::Rows { target, .. } | Self::Documents { target } => target,
            Self::Undecided | Self::Finished => Seq(0),
        }
    }

    /// Does a bounded amount of work, with blocking I/O.
    pub fn step(
        self,
        replica: &Replica,
        store: &StoreId,
        mut cursor: Seq,
    ) -> Result<CatchUpStep, LedgerError> {
        let mut touched = Touched::default();
        let next = match self {
            Self::Undecided => find_target(replica, store, cursor)?
                .map_or(Self::Finished, |target| Self::Rows { from: 0, target }),
            Self::Rows { from, target } => {
                let (changed, next) =
                    replica.read(|it| it.rows_changed_since(store, cursor, from, EXAMINED_ROWS));
                for (item, has_orders) in changed {
                    touched.insert(Id::Row(item.clone()));
                    // A shortage may have begun and ended meanwhile.
                    if has_orders {
                        touched.insert(Id::Queue(item));
                    }
                }
                next.map_or(Self::Documents { target }, |from| Self::Rows { from, target })
            }
            Self::Documents { target } => {
                let key = [LedgerKey::Documents(store.clone())];
                let (records, reached) = replica.records_with(&key, cursor, target, STEP_RECORDS)?;
                records.iter().for_each(|record| touched.add(store, record));
                cursor = reached;
                if reached < target { self } else { Self::Finished }
            }
            Self::Finished => self,
        };
        Ok(CatchUpStep { touched, cursor, next })
    }
}

/// The record after which the ledger is replayed, or `None` if so little has happened in the store that it is the cursor.
fn find_target(replica: &Replica, store: &StoreId, cursor: Seq) -> Result<Option<Seq>, LedgerError> {
    let key = [LedgerKey::Store(store.clone())];
    let mut scan =
        LedgerScan::new(&key, cursor.next().0..replica.applied_seq().next().0, ScanOrder::NewestFirst);
    let mut newest = Vec::new();
    for _ in 0..MAX_SEARCH_STEPS {
        let records = replica.scan_ledger(&mut scan, MAX_REPLAY_RECORDS - newest.len())?;
        newest.extend(records.iter().map(holdfast_model::Record::seq));
        if scan.remaining.is_empty() {
            return Ok(None);
        }
        if newest.len() == MAX_REPLAY_RECORDS {
            break;
        }
    }
    Ok(Some(newest.get(REPLAYED_RECORDS).copied().unwrap_or(Seq(scan.remaining.end - 1))))
}
