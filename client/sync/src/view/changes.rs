//! Collects a batch's changes to rows and open transfers in memory, so that `write` can commit them together.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use holdfast_sdk::model::codec::CodecError;
use holdfast_sdk::model::{ItemId, StoreId};
use sled::IVec;

use super::error::ViewError;
use super::generation::{Generation, catch_sled_panic};
use super::record::{self, InTransit, Row};
use super::write::Incoming;

/// Maps each changed key to its stored bytes, which leave the checksum, and its new value. `None` stands for an absent key.
type Touched<T> = BTreeMap<Vec<u8>, (Option<IVec>, Option<T>)>;

/// Uncommitted changes to a view. Reads see the earlier changes of the same batch.
pub struct Changes<'a> {
    view: &'a Generation,
    rows: Touched<Row>,
    transfers: Touched<InTransit>,
    markers: Touched<()>,
}

impl<'a> Changes<'a> {
    /// Starts without changes.
    pub const fn new(view: &'a Generation) -> Self {
        Self { view, rows: Touched::new(), transfers: Touched::new(), markers: Touched::new() }
    }

    /// Returns a row for changing. Setting it to `None` removes the row.
    pub fn row(&mut self, store: &StoreId, item: &ItemId) -> Result<&mut Option<Row>, ViewError> {
        touch(self.view, &mut self.rows, record::row_key(store, item), Row::decode)
    }

    /// Replaces the state of a transfer, and updates the total of its destination row.
    pub fn set_incoming(&mut self, item: &ItemId, incoming: &Incoming) -> Result<(), ViewError> {
        let Incoming { transfer, to, in_transit } = incoming;
        let key = record::transfer_key(to, item, transfer);
        let stored = touch(self.view, &mut self.transfers, key, record::decode)?;
        // The view does not know a transfer from before model version 5 until it is backfilled, so there may be nothing to replace.
        let before = std::mem::replace(stored, (in_transit.qty > 0).then_some(*in_transit));
        let Some(row) = self.row(to, item)? else {
            return Err(ViewError::Inconsistent(format!("{transfer} goes to {to}/{item}, which has no row")));
        };
        let others = row.detail.incoming.checked_sub(before.map_or(0, |before| before.qty.into()));
        let others =
            others.ok_or_else(|| ViewError::damaged("a transfer exceeds its row's incoming quantity"))?;
        row.detail.incoming = others + u128::from(in_transit.qty);
        Ok(())
    }

    /// Records that every row has the fields of model version `version`.
    pub fn mark_has_details(&mut self, version: u32) -> Result<(), ViewError> {
        for (_, marker) in record::DETAIL_MARKERS.into_iter().filter(|&(since, _)| since <= version) {
            *touch(self.view, &mut self.markers, vec![marker], record::decode)? = Some(());
        }
        Ok(())
    }

    /// The number of rows created minus the number removed.
    pub fn rows_added(&self) -> i64 {
        self.rows.values().map(|(old, new)| i64::from(new.is_some()) - i64::from(old.is_some())).sum()
    }

    /// Each changed key with its old and new bytes.
    pub fn into_values(self) -> impl Iterator<Item = (Vec<u8>, Option<IVec>, Option<Vec<u8>>)> {
        encoded(self.rows, Row::encode)
            .chain(encoded(self.transfers, record::encode))
            .chain(encoded(self.markers, record::encode))
    }
}

fn touch<'a, T>(
    view: &Generation,
    touched: &'a mut Touched<T>,
    key: Vec<u8>,
    decode: fn(&[u8]) -> Result<T, CodecError>,
) -> Result<&'a mut Option<T>, ViewError> {
    let (_, value) = match touched.entry(key) {
        Entry::Occupied(entry) => entry.into_mut(),
        Entry::Vacant(entry) => {
            let stored = catch_sled_panic(|| view.tree().get(entry.key()))?;
            let value = stored.as_deref().map(decode).transpose()?;
            entry.insert((stored, value))
        }
    };
    Ok(value)
}

fn encoded<T>(
    touched: Touched<T>,
    encode: fn(&T) -> Vec<u8>,
) -> impl Iterator<Item = (Vec<u8>, Option<IVec>, Option<Vec<u8>>)> {
    touched.into_iter().map(move |(key, (old, new))| (key, old, new.as_ref().map(encode)))
}
