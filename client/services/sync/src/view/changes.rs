//! Collects and checks a batch's changes to rows and open transfers, so that `write` can apply all of them or none.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use holdfast_sdk::model::{ItemId, StoreId};

use super::error::ViewError;
use super::packed::PackedRow;
use super::record::{InTransit, Row};
use super::rows::Rows;
use super::state::Change;
use super::write::Incoming;

/// Uncommitted changes to a view. Reads see the earlier changes of the same batch.
pub struct Changes<'a> {
    stored: &'a Rows,
    /// The changed rows in the order of the feed, which compresses better than that of a hash map.
    rows: Vec<(StoreId, ItemId, Option<Row>)>,
    places: HashMap<(StoreId, ItemId), usize>,
    transfers: HashMap<(StoreId, ItemId, String), InTransit>,
}

impl<'a> Changes<'a> {
    /// Starts without changes, and with capacity for `rows` rows.
    pub fn new(stored: &'a Rows, rows: usize) -> Self {
        Self {
            stored,
            rows: Vec::with_capacity(rows),
            places: HashMap::with_capacity(rows),
            transfers: HashMap::new(),
        }
    }

    /// Returns a row for changing. Setting it to `None` removes the row.
    pub fn row(&mut self, store: &StoreId, item: &ItemId) -> Result<&mut Option<Row>, ViewError> {
        let place = match self.places.entry((store.clone(), item.clone())) {
            Entry::Occupied(entry) => *entry.get(),
            Entry::Vacant(entry) => {
                let row = self.stored.get(store, item).map(PackedRow::unpack).transpose()?;
                self.rows.push((store.clone(), item.clone(), row));
                *entry.insert(self.rows.len() - 1)
            }
        };
        Ok(&mut self.rows[place].2)
    }

    /// Replaces the state of a transfer, and updates the total of its destination row.
    pub fn set_incoming(&mut self, item: &ItemId, incoming: &Incoming) -> Result<(), ViewError> {
        let Incoming { transfer, to, in_transit } = incoming;
        let staged = self.transfers.insert((to.clone(), item.clone(), transfer.clone()), *in_transit);
        // A view that awaits its backfill may not know the transfer, so there may be nothing to replace.
        let before = staged.or_else(|| self.stored.transfer(to, item, transfer));
        let Some(row) = self.row(to, item)? else {
            return Err(ViewError::Inconsistent(format!("{transfer} goes to {to}/{item}, which has no row")));
        };
        let others = row.detail.incoming.checked_sub(before.map_or(0, |before| before.qty.into()));
        let others =
            others.ok_or_else(|| ViewError::damaged("a transfer exceeds its row's incoming quantity"))?;
        row.detail.incoming = others + u128::from(in_transit.qty);
        Ok(())
    }

    /// The new value of each changed row and transfer.
    pub fn finish(self) -> Vec<Change> {
        let rows = self
            .rows
            .into_iter()
            .map(|(store, item, row)| Change::Row(store, item, row.as_ref().map(PackedRow::of)));
        let transfers = self
            .transfers
            .into_iter()
            .map(|((store, item, id), left)| Change::Transfer(store, item, id, left));
        rows.chain(transfers).collect()
    }
}
