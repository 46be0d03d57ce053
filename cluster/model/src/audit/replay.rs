//! Rebuilds the stock rows and the open quantity of every hold from the ledger alone. The caller of an audit feeds it every
//! record that the ledger retains. It takes more memory than the rows themselves, so a running node uses `compact` instead.

use super::open_work::OpenWork;
use super::replayed_row::ReplayedRow;
use crate::collections::index::Index;
use crate::collections::interner::Interner;
use crate::collections::paged::Paged;
use crate::tables::rows;
use crate::tables::rows::Number;
use crate::{ItemId, Movement, Record, Seq, StoreId, Violation};

/// The stock rows and open hold quantities, rebuilt from the ledger.
///
/// A trimmed ledger has less information about rows and holds that predate its start. It gives their balances from their first
/// retained movement on, but not their history.
pub struct Replay {
    pub(super) work: OpenWork,
    pub(super) rows: ReplayedRows,
}

#[derive(Default)]
pub(super) struct ReplayedRows {
    /// The creation number of the next row. It is correct only if the ledger is untrimmed.
    next_number: Number,
    /// Store and item ids, in order of first appearance in the ledger.
    stores: Interner<StoreId>,
    items: Interner<ItemId>,
    /// Rows in order of first appearance in the ledger. Deleted rows stay, marked as removed.
    rows: Paged<ReplayedRow>,
    /// Maps a row's key to its slot in `rows`.
    places: Index,
}

impl Default for Replay {
    fn default() -> Self {
        Self::starting_at(Seq(1))
    }
}

impl Replay {
    /// An empty replay of a ledger that starts at `first`, which is 1 unless the ledger was trimmed.
    #[must_use]
    pub fn starting_at(first: Seq) -> Self {
        Self { work: OpenWork::starting_at(first), rows: ReplayedRows::default() }
    }

    /// The sequence number at which the replay starts.
    #[must_use]
    pub fn first_seq(&self) -> Seq {
        self.work.first
    }

    /// The sequence number of the last applied record, or the number before the first if none has been applied.
    #[must_use]
    pub fn last_seq(&self) -> Seq {
        self.work.last_seq
    }

    /// The digest of the rebuilt rows: equal to [`crate::Digest::stock`] of the state at the same sequence, unless the
    /// ledger was trimmed.
    #[must_use]
    pub fn stock_digest(&self) -> u128 {
        let digest = |replayed: &ReplayedRow| {
            let names = rows::names(&replayed.row, &self.rows.stores, &self.rows.items);
            replayed.row.digest(names).wrapping_add(replayed.extra.digest(names))
        };
        self.rows.iter().fold(0, |sum, replayed| sum.wrapping_add(digest(replayed)))
    }

    /// Applies the next ledger record. It fails if the record is inconsistent with the preceding ones.
    pub fn apply(&mut self, record: &Record) -> Result<(), Violation> {
        let first = self.work.first;
        self.work.apply(record, |movement| self.rows.apply(movement, first))
    }
}

impl ReplayedRows {
    /// All rows that exist or may exist.
    pub fn iter(&self) -> impl Iterator<Item = &ReplayedRow> {
        self.rows.iter().filter(|replayed| !replayed.row.removed)
    }

    /// The row in a slot, or `None` if it was removed.
    pub fn row(&self, place: u32) -> Option<&ReplayedRow> {
        Some(self.rows.get(place)).filter(|replayed| !replayed.row.removed)
    }

    /// The slot of a row, if the row appears in the ledger.
    pub fn slot_of(&self, store: &StoreId, item: &ItemId) -> Option<u32> {
        let (store, item) = (self.stores.find(store.as_str())?, self.items.find(item.as_str())?);
        self.places.find(self.row_hash((store, item)), |place| self.rows.get(place).names() == (store, item))
    }

    fn row_hash(&self, (store, item): (u32, u32)) -> u64 {
        rows::spread(store, self.items.hash(item))
    }

    /// Applies a movement to its row and returns the row's slot.
    fn apply(&mut self, movement: &Movement, first: Seq) -> Result<u32, String> {
        let place = self.slot_of(&movement.store, &movement.item).unwrap_or_else(|| self.add_slot(movement));
        self.rows.get_mut(place).apply(movement, first, &mut self.next_number)?;
        Ok(place)
    }

    /// Allocates a slot for a row that has not appeared before.
    fn add_slot(&mut self, movement: &Movement) -> u32 {
        let names = (self.stores.intern(&movement.store), self.items.intern(&movement.item));
        let place = self.rows.push(ReplayedRow::absent(names));
        self.places.insert(self.row_hash(names), place);
        place
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::{Command, Inventory, Request};

    /// If these hashes collided, an audit would slow down in proportion to the number of stores.
    #[test]
    fn the_same_item_in_different_stores_has_different_row_hashes() {
        let create = |number: u32| {
            let store = StoreId::new(format!("S{}", number / 100)).unwrap();
            let item = ItemId::new(format!("I{}", number % 100)).unwrap();
            Request { command: Command::CreateSku { store, item, opening: 1 }, key: None, actor: None }
        };
        let entry = crate::Entry { requests: (0..10_000).map(create).collect(), ..crate::Entry::default() };
        let mut replay = Replay::default();
        for record in Inventory::new().apply(&entry).records {
            replay.apply(&record).unwrap();
        }
        let hashes: BTreeSet<u64> =
            replay.rows.iter().map(|replayed| replay.rows.row_hash(replayed.names())).collect();
        assert_eq!(hashes.len(), 10_000);
    }
}
