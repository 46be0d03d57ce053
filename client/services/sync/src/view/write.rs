//! The view's write path, which the follower calls. It loads a snapshot, and applies each batch of feed records atomically.

use std::collections::BTreeMap;

use holdfast_api::Movement;
use holdfast_sdk::model::{ItemId, StoreId};

use super::changes::Changes;
use super::error::ViewError;
use super::generation::Generation;
use super::outbox::StoreOutbox;
use super::packed::PackedRow;
use super::record::{Entry, InTransit, Promises, Row, RowDetail};
use super::state::Change;
use crate::config::Outbox;

/// A feed record, reduced to what the view needs.
#[derive(Debug, Clone)]
pub struct FeedRecord {
    /// The record's sequence number.
    pub seq: u64,
    /// The record's timestamp, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The movement, or `None` for any other kind of record.
    pub movement: Option<Box<Movement>>,
    /// For a movement of a transfer, the transfer's state after it.
    pub incoming: Option<Incoming>,
}

/// The state of a transfer or expected delivery.
#[derive(Debug, Clone)]
pub struct Incoming {
    /// The transfer's ID.
    pub transfer: String,
    /// The destination, which need not be the store of the movement that reports the transfer.
    pub to: StoreId,
    /// A quantity of 0 means that the transfer has ended.
    pub in_transit: InTransit,
}

/// A stock row from a snapshot.
#[derive(Debug, Clone)]
pub struct SnapshotRow {
    /// The row's store.
    pub store: StoreId,
    /// The row's item.
    pub item: ItemId,
    /// The row, whose incoming quantity is the sum of `transfers`.
    pub row: Row,
    /// The open transfers to the row.
    pub transfers: Vec<Incoming>,
}

/// The result of applying a batch.
#[derive(Debug, Default)]
pub struct WriteResult {
    /// The stores that have new movements, each with the sequence number of its last one.
    pub stores: Vec<(StoreId, u64)>,
}

impl Generation {
    /// Applies the next feed records atomically, skipping those that are already in the view. This call blocks if the disk is behind.
    ///
    /// `needed` returns the sequence number up to which a store's entries have been delivered to all its subscriptions.
    ///
    /// # Errors
    /// Fails if a record does not follow from the view's state, or the database cannot be written. The view is then unchanged.
    pub fn write(
        &self,
        records: &[FeedRecord],
        outbox: Outbox,
        needed: impl Fn(&StoreId) -> u64,
    ) -> Result<WriteResult, ViewError> {
        self.limit_unsaved()?;
        // Only the follower changes rows and outboxes, so what it prepares here still holds under the write lock.
        let state = self.state.read();
        let (mut mark, mut changes) = (state.mark.clone(), Changes::new(&state.rows, records.len()));
        let (mut entries, mut stores) = (Vec::with_capacity(records.len()), BTreeMap::new());
        let mut buffer = Vec::new();
        for fed in records.iter().filter(|fed| fed.seq > state.mark.seq) {
            if fed.seq != mark.seq + 1 {
                return Err(ViewError::Inconsistent(format!("record {} follows {}", fed.seq, mark.seq)));
            }
            (mark.seq, mark.at_ms) = (fed.seq, fed.at_ms);
            let Some(movement) = &fed.movement else { continue };
            let (store, item) = names(movement)?;
            let row = changes.row(&store, &item)?;
            *row = after(row.take(), movement)?;
            if let Some(incoming) = &fed.incoming {
                changes.set_incoming(&item, incoming)?;
            }
            let stored =
                || state.outboxes.get(&store).map(StoreOutbox::head).map_or(mark.base, |head| head.last);
            let prev = stores.insert(store.clone(), fed.seq).unwrap_or_else(stored);
            entries
                .push(Change::Append(store, Entry { seq: fed.seq, prev, json: json(movement, &mut buffer) }));
        }
        let changes = changes.finish();
        drop(state);

        let mut state = self.state.write();
        state.mark = mark;
        changes.into_iter().chain(entries).for_each(|change| state.change(change));
        for store in stores.keys() {
            if let Some(count) = state.outboxes[store].trim_target(outbox, || needed(store)) {
                state.change(Change::Trim(store.clone(), count));
            }
        }
        Ok(WriteResult { stores: stores.into_iter().collect() })
    }

    /// Gives the rows their details from a snapshot at the view's sequence number, and marks the view as having all of them.
    /// Outboxes and delivery positions stay as they are.
    ///
    /// # Errors
    /// Fails if the snapshot does not match the view, which is then unchanged.
    pub fn backfill(&self, seq: u64, rows: &[SnapshotRow]) -> Result<(), ViewError> {
        if seq != self.seq() {
            return Err(ViewError::Inconsistent(format!(
                "the snapshot is at {seq}, the view at {}",
                self.seq()
            )));
        }
        let mut state = self.state.write();
        let mut changes = Changes::new(&state.rows, rows.len());
        for SnapshotRow { store, item, row, transfers } in rows {
            let stored = changes.row(store, item)?.as_mut().filter(|stored| stored.last_seq == row.last_seq);
            let Some(stored) = stored else {
                return Err(ViewError::Inconsistent(format!("{store}/{item} differs from the snapshot")));
            };
            stored.detail = RowDetail { incoming: stored.detail.incoming, ..row.detail };
            for incoming in transfers {
                changes.set_incoming(item, incoming)?;
            }
        }
        changes.finish().into_iter().for_each(|change| state.change(change));
        state.mark.details_level = super::ALL_DETAILS;
        Ok(())
    }

    /// Adds snapshot rows to a view that is being built. This call blocks.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn load(&self, rows: &[SnapshotRow]) -> Result<(), ViewError> {
        self.limit_unsaved()?;
        let mut state = self.state.write();
        for SnapshotRow { store, item, row, transfers } in rows {
            state.change(Change::Row(store.clone(), item.clone(), Some(PackedRow::of(row))));
            for Incoming { transfer, in_transit, .. } in transfers {
                state.change(Change::Transfer(store.clone(), item.clone(), transfer.clone(), *in_transit));
            }
        }
        Ok(())
    }
}

fn names(movement: &Movement) -> Result<(StoreId, ItemId), ViewError> {
    let unfit =
        |error: holdfast_sdk::model::IdError| ViewError::Inconsistent(format!("{}: {error}", movement.seq));
    let store = StoreId::new(&movement.store_id).map_err(unfit)?;
    Ok((store, ItemId::new(&movement.item_id).map_err(unfit)?))
}

/// Returns the row after a movement, or `None` if the movement removes it.
///
/// # Errors
/// Fails if the movement's `prev_seq` is not the row's last movement, or it removes a row that has goods in transit.
fn after(row: Option<Row>, movement: &Movement) -> Result<Option<Row>, ViewError> {
    let stands_at = row.as_ref().map_or(0, |row| row.last_seq);
    if movement.prev_seq != stands_at {
        return Err(ViewError::Inconsistent(format!(
            "{} of {}/{} follows {}, but the row is at {stands_at}",
            movement.seq, movement.store_id, movement.item_id, movement.prev_seq
        )));
    }
    let was_retired = row.as_ref().is_some_and(|row| row.retired);
    let retires = movement.kind == "RETIRED";
    let Row { safety_stock, backorder_limit, detail, .. } = row.unwrap_or_default();
    if retires && was_retired {
        if detail.incoming > 0 {
            return Err(ViewError::Inconsistent(format!(
                "{} removes a row with goods in transit",
                movement.seq
            )));
        }
        return Ok(None);
    }
    Ok(Some(Row {
        available: movement.available,
        reserved: movement.reserved,
        version: movement.version,
        last_seq: movement.seq,
        safety_stock: movement.safety_stock.unwrap_or(safety_stock),
        backorder_limit: movement.backorder_limit.unwrap_or(backorder_limit),
        retired: (was_retired || retires) && movement.kind != "REACTIVATED",
        detail: RowDetail {
            committed: movement.committed.unwrap_or(0),
            blocked: movement.blocked.unwrap_or(0),
            low_stock_at: movement.low_stock_at,
            incoming: detail.incoming,
            promises: Promises::of(movement.preordered, movement.signal_basis.as_deref()),
        },
    }))
}

/// Serializes a movement through a reused buffer, so that the result has no spare capacity.
fn json(movement: &Movement, buffer: &mut Vec<u8>) -> String {
    buffer.clear();
    serde_json::to_writer(&mut *buffer, movement).expect("a movement has plain keys");
    str::from_utf8(buffer).expect("JSON is UTF-8").to_owned()
}
