//! The view's write path, which the follower calls. It loads a snapshot, and applies each batch of feed records atomically.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry as Slot;

use holdfast_api::Movement;
use holdfast_sdk::model::{ItemId, StoreId};

use super::changes::Changes;
use super::error::ViewError;
use super::generation::{Generation, WriterState, catch_sled_panic};
use super::record::{self, Entry, Head, InTransit, MARK, Mark, Promises, Row, RowDetail};
use crate::config::Outbox;

/// A store's outbox of retained movements may exceed its retention limit by this many entries before it is trimmed, so that
/// trimming is done in batches.
const TRIM_SLACK: u64 = 256;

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
    /// Applies the next feed records atomically, skipping those that are already in the view. This call blocks.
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
        let mut state = self.state.lock().clone_for_write();
        let mut batch = sled::Batch::default();
        let mut changes = Changes::new(self);
        let mut stores: BTreeMap<StoreId, Head> = BTreeMap::new();
        for fed in records.iter().filter(|fed| fed.seq > self.seq()) {
            if fed.seq != state.mark.seq + 1 {
                return Err(ViewError::Inconsistent(format!(
                    "record {} follows {}",
                    fed.seq, state.mark.seq
                )));
            }
            if let Some(movement) = &fed.movement {
                let (store, item) = names(movement)?;
                let row = changes.row(&store, &item)?;
                *row = after(row.take(), movement)?;
                if let Some(incoming) = &fed.incoming {
                    changes.set_incoming(&item, incoming)?;
                }
                let head = match stores.entry(store.clone()) {
                    Slot::Occupied(head) => head.into_mut(),
                    Slot::Vacant(place) => place.insert(self.head(&store, state.mark.base)),
                };
                push(&mut batch, &store, head, movement)?;
            }
            state.mark.seq = fed.seq;
            state.mark.at_ms = fed.at_ms;
        }
        for (store, head) in &mut stores {
            self.trim(&mut batch, store, head, outbox, needed(store))?;
        }
        self.commit(batch, state.mark, changes, &stores)?;
        Ok(WriteResult { stores: stores.into_iter().map(|(store, head)| (store, head.last)).collect() })
    }

    fn head(&self, store: &StoreId, base: u64) -> Head {
        self.state.lock().heads.get(store).copied().unwrap_or(Head { last: base, count: 0 })
    }

    /// Gives the rows their details from a snapshot at the view's sequence number, and marks the view as having all those of
    /// model version `version`. Outboxes and delivery positions stay as they are. This call blocks.
    ///
    /// # Errors
    /// Fails if the snapshot does not match the view, or the database cannot be written. The view is then unchanged.
    pub fn backfill(&self, seq: u64, rows: &[SnapshotRow], version: u32) -> Result<(), ViewError> {
        if seq != self.seq() {
            return Err(ViewError::Inconsistent(format!(
                "the snapshot is at {seq}, the view at {}",
                self.seq()
            )));
        }
        let mut changes = Changes::new(self);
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
        changes.mark_has_details(version)?;
        self.commit(sled::Batch::default(), self.mark(), changes, &BTreeMap::new())
    }

    /// Trims a store's outbox of retained movements, oldest first. Entries up to the sequence number `delivered` are removed
    /// until `outbox.keep` remain. Undelivered entries are removed only until `outbox.max` remain.
    fn trim(
        &self,
        batch: &mut sled::Batch,
        store: &StoreId,
        head: &mut Head,
        outbox: Outbox,
        delivered: u64,
    ) -> Result<(), ViewError> {
        if head.count <= outbox.keep.saturating_add(TRIM_SLACK) {
            return Ok(());
        }
        let (surplus, excess) = (head.count - outbox.keep, head.count.saturating_sub(outbox.max));
        let surplus = usize::try_from(surplus).unwrap_or(usize::MAX);
        // Stop at the first entry that stays. The rest may be the whole backlog of a receiver that is down.
        let goes = |key: &sled::IVec, place: u64| {
            place < excess || record::seq_of(key).is_none_or(|seq| seq <= delivered)
        };
        let cut = catch_sled_panic(|| {
            let keys = self.tree().scan_prefix(record::entries_of(store)).keys().take(surplus).zip(0_u64..);
            keys.take_while(|(key, place)| key.as_ref().map_or(true, |key| goes(key, *place)))
                .map(|(key, _)| key)
                .collect::<Result<Vec<_>, _>>()
        })?;
        for key in cut {
            record::seq_of(&key).ok_or_else(|| ViewError::damaged("an entry's key is too short"))?;
            batch.remove(key);
            head.count -= 1;
        }
        Ok(())
    }

    /// Writes the changed stock rows and transfers, outbox entries, outbox summaries and the new checkpoint in one atomic batch, and updates
    /// the view's checksum.
    fn commit(
        &self,
        mut batch: sled::Batch,
        mut mark: Mark,
        changes: Changes<'_>,
        stores: &BTreeMap<StoreId, Head>,
    ) -> Result<(), ViewError> {
        mark.rows = mark.rows.saturating_add_signed(changes.rows_added());
        let mut change = |key: Vec<u8>, old: Option<&[u8]>, new: Option<Vec<u8>>| {
            if let Some(old) = old {
                mark.checksum = mark.checksum.wrapping_sub(record::checksum(&key, old));
            }
            match new {
                Some(new) => {
                    mark.checksum = mark.checksum.wrapping_add(record::checksum(&key, &new));
                    batch.insert(key, new);
                }
                None => batch.remove(key),
            }
        };
        for (key, old, new) in changes.into_values() {
            change(key, old.as_deref(), new);
        }
        for (store, head) in stores {
            let old = self.state.lock().heads.get(store).map(record::encode);
            change(record::head_key(store), old.as_deref(), Some(record::encode(head)));
        }
        batch.insert(MARK, record::encode(&mark));
        let _gate = self.gate.write();
        catch_sled_panic(|| self.tree().apply_batch(batch))?;
        let mut state = self.state.lock();
        state.mark = mark;
        state.heads.extend(stores.iter().map(|(store, head)| (store.clone(), *head)));
        Ok(())
    }

    /// Adds snapshot rows to a view that is being built. This call blocks.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn load(&self, rows: &[SnapshotRow]) -> Result<(), ViewError> {
        let mut batch = sled::Batch::default();
        let mut sum = 0_u128;
        let mut insert = |key: Vec<u8>, value: Vec<u8>| {
            sum = sum.wrapping_add(record::checksum(&key, &value));
            batch.insert(key, value);
        };
        for SnapshotRow { store, item, row, transfers } in rows {
            insert(record::row_key(store, item), row.encode());
            for Incoming { transfer, in_transit, .. } in transfers {
                insert(record::transfer_key(store, item, transfer), record::encode(in_transit));
            }
        }
        catch_sled_panic(|| self.tree().apply_batch(batch))?;
        let mut state = self.state.lock();
        state.mark.checksum = state.mark.checksum.wrapping_add(sum);
        state.mark.rows += rows.len() as u64;
        Ok(())
    }

    /// Completes a build by writing the view's checkpoint, after which the view can be reopened. This call blocks.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn finish(&self) -> Result<(), ViewError> {
        // Flush the rows first, because the mark asserts that they are on disk.
        self.flush()?;
        let mark = record::encode(&self.mark());
        catch_sled_panic(|| self.tree().insert(MARK, mark))?;
        self.flush()
    }
}

impl WriterState {
    /// Copies the checkpoint for a new batch. Outbox heads are not copied; they are read on demand.
    fn clone_for_write(&self) -> Self {
        Self { mark: self.mark.clone(), heads: BTreeMap::new() }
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

/// Appends a movement to its store's outbox.
fn push(
    batch: &mut sled::Batch,
    store: &StoreId,
    head: &mut Head,
    movement: &Movement,
) -> Result<(), ViewError> {
    let json = serde_json::to_string(movement).map_err(|error| {
        ViewError::Inconsistent(format!("cannot serialize movement {}: {error}", movement.seq))
    })?;
    let entry = Entry { seq: movement.seq, prev: head.last, json };
    batch.insert(record::entry_key(store, entry.seq), entry.encode());
    (head.last, head.count) = (entry.seq, head.count + 1);
    Ok(())
}
