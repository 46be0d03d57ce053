//! The view's write path, which the follower calls. It loads a snapshot, and applies each batch of feed records atomically.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry as Slot;

use holdfast_api::Movement;
use holdfast_sdk::model::{ItemId, StoreId};

use super::error::ViewError;
use super::generation::{Generation, WriterState, catch_sled_panic};
use super::record::{self, Entry, Head, MARK, Mark, Row};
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
}

/// The result of applying a batch.
#[derive(Debug, Default)]
pub struct WriteResult {
    /// The stores that have new movements, each with the sequence number of its last one.
    pub stores: Vec<(StoreId, u64)>,
}

/// Maps the key of each row that a batch changes to the row's previously stored bytes and its new value.
type TouchedRows = BTreeMap<Vec<u8>, (Option<sled::IVec>, Option<Row>)>;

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
        let mut touched = TouchedRows::new();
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
                self.change_row(&mut touched, record::row_key(&store, &item), movement)?;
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
        self.commit(batch, state.mark, touched, &stores)?;
        Ok(WriteResult { stores: stores.into_iter().map(|(store, head)| (store, head.last)).collect() })
    }

    fn head(&self, store: &StoreId, base: u64) -> Head {
        self.state.lock().heads.get(store).copied().unwrap_or(Head { last: base, count: 0 })
    }

    fn change_row(
        &self,
        touched: &mut TouchedRows,
        key: Vec<u8>,
        movement: &Movement,
    ) -> Result<(), ViewError> {
        let slot = match touched.entry(key) {
            Slot::Occupied(slot) => slot.into_mut(),
            Slot::Vacant(place) => {
                let found = catch_sled_panic(|| self.tree().get(place.key()))?;
                let row = found.as_ref().map(|bytes| record::decode(bytes)).transpose()?;
                place.insert((found, row))
            }
        };
        slot.1 = after(slot.1.take(), movement)?;
        Ok(())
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

    /// Writes the changed stock rows, outbox entries, outbox summaries and the new checkpoint in one atomic batch, and updates
    /// the view's checksum.
    fn commit(
        &self,
        mut batch: sled::Batch,
        mut mark: Mark,
        touched: TouchedRows,
        stores: &BTreeMap<StoreId, Head>,
    ) -> Result<(), ViewError> {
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
        let (mut made, mut gone) = (0, 0);
        for (key, (old, new)) in touched {
            made += u64::from(old.is_none() && new.is_some());
            gone += u64::from(old.is_some() && new.is_none());
            change(key, old.as_deref(), new.as_ref().map(record::encode));
        }
        for (store, head) in stores {
            let old = self.state.lock().heads.get(store).map(record::encode);
            change(record::head_key(store), old.as_deref(), Some(record::encode(head)));
        }
        mark.rows = mark.rows + made - gone;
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
    pub fn load(&self, rows: &[(StoreId, ItemId, Row)]) -> Result<(), ViewError> {
        let mut batch = sled::Batch::default();
        let mut sum = 0_u128;
        for (store, item, row) in rows {
            let (key, value) = (record::row_key(store, item), record::encode(row));
            sum = sum.wrapping_add(record::checksum(&key, &value));
            batch.insert(key, value);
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
/// Fails if the movement's `prev_seq` is not the row's last movement.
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
    if retires && was_retired {
        return Ok(None);
    }
    let (safety_stock, backorder_limit) = row.map_or((0, 0), |row| (row.safety_stock, row.backorder_limit));
    Ok(Some(Row {
        available: movement.available,
        reserved: movement.reserved,
        version: movement.version,
        last_seq: movement.seq,
        safety_stock: movement.safety_stock.unwrap_or(safety_stock),
        backorder_limit: movement.backorder_limit.unwrap_or(backorder_limit),
        retired: (was_retired || retires) && movement.kind != "REACTIVATED",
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
