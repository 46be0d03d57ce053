//! Agreements: the book entries of a run that agree with the records, and so write no movement.

use serde::{Deserialize, Serialize};

use crate::{ItemId, RunId, Seq, StoreId, UtcMillis};

/// The most rows that one command records or withdraws. Applying it takes about as long as a batch of as many reservations.
pub const MAX_AGREEMENT_ROWS: usize = 5000;

/// The most agreements that a store keeps, each of which takes one bit per row. That is five days of hourly files.
pub const MAX_STORE_AGREEMENTS: usize = 128;

/// How long an agreement is kept, unless the event window is longer. It covers a monthly file.
pub const AGREEMENT_RETENTION_MS: u64 = 35 * 86_400_000;

/// The rows of one store that the leader has found to agree with a run. [`crate::AgreementQuery::run`] builds it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AgreedRows {
    /// The run.
    pub run: RunId,
    /// The store.
    pub store: StoreId,
    /// When the run's quantities were true.
    pub occurred_at: UtcMillis,
    /// The ledger's last record at the time of the look-up. A row that has moved since is left out.
    pub(crate) read_at: Seq,
    /// The differences between the rows' ascending slots, which take the log a byte or three each.
    pub(crate) slot_gaps: Vec<u32>,
}

impl AgreedRows {
    /// Decodes the rows' slots in ascending order from `slot_gaps`, which stores the difference between each slot and the previous one.
    pub(crate) fn slots(&self) -> impl Iterator<Item = u32> {
        self.slot_gaps.iter().take(MAX_AGREEMENT_ROWS).scan(0_u32, |slot, &gap| {
            *slot = slot.checked_add(gap)?;
            Some(*slot)
        })
    }
}

/// The book entries of one run, in one store, that have agreed with the records.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct AgreementView {
    /// The run.
    pub run: RunId,
    /// The store.
    pub store: StoreId,
    /// When the run's quantities were true.
    pub occurred_at: UtcMillis,
    /// When the first of them was committed.
    pub recorded_at: UtcMillis,
    /// The entries that stand and have no movement.
    pub rows: u64,
    /// The entries that have been withdrawn.
    pub withdrawn_rows: u64,
}

/// A row of an agreement.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct AgreedRowView {
    /// The row's item.
    pub item: ItemId,
    /// The units on hand now.
    pub on_hand: i64,
    /// Whether the row has a later count, so that the entry cannot be withdrawn.
    pub is_counted_since: bool,
}
