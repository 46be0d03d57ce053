//! What a view holds in memory. Its tables change only through a [`Change`], so replaying the journal restores them.

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Unbounded};

use holdfast_sdk::model::{ItemId, StoreId, SubscriptionId};
use serde::{Deserialize, Serialize};

use super::outbox::{BlockWrite, StoreOutbox};
use super::packed::PackedRow;
use super::record::{Entry, InTransit, Mark, Position};
use super::rows::Rows;

/// An element of the journal. It is storage format: append variants, and never alter one.
#[derive(Clone, Serialize, Deserialize)]
pub enum Change {
    /// Sets or removes a row.
    Row(StoreId, ItemId, Option<PackedRow>),
    /// Sets the transfer with this ID to a row. A quantity of 0 removes it.
    Transfer(StoreId, ItemId, String, InTransit),
    /// Appends a movement to a store's outbox.
    Append(StoreId, Entry),
    /// Trims a store's outbox to this many entries.
    Trim(StoreId, u64),
    /// Replaces a store's outbox.
    Outbox(StoreId, Box<StoreOutbox>),
    /// Sets or removes a subscription's delivery position.
    Position(SubscriptionId, Option<Position>),
}

/// What the next flush must write.
#[derive(Default)]
pub struct Unsaved {
    pub changes: Vec<Change>,
    pub blocks: Vec<BlockWrite>,
}

/// The contents of a view.
pub struct State {
    pub mark: Mark,
    pub rows: Rows,
    pub outboxes: BTreeMap<StoreId, StoreOutbox>,
    pub positions: BTreeMap<SubscriptionId, Position>,
    pub unsaved: Unsaved,
}

impl State {
    pub fn new(mark: Mark) -> Self {
        let (rows, outboxes, positions, unsaved) = Default::default();
        Self { mark, rows, outboxes, positions, unsaved }
    }

    /// Applies a change and queues it for the journal.
    pub fn change(&mut self, change: Change) {
        self.unsaved.changes.push(change.clone());
        self.apply(change);
    }

    /// Applies a change from the journal. After compaction, the journal's first changes lack their predecessors. What they make
    /// of an outbox is wrong, until the copy that follows them replaces it.
    pub fn replay(&mut self, change: Change) {
        self.apply(change);
        self.unsaved.blocks.clear();
    }

    /// The outboxes of the stores after `after`, in order.
    pub fn outboxes_after(&self, after: Option<&StoreId>) -> impl Iterator<Item = (&StoreId, &StoreOutbox)> {
        self.outboxes.range::<StoreId, _>((after.map_or(Unbounded, Excluded), Unbounded))
    }

    fn apply(&mut self, change: Change) {
        let blocks = &mut self.unsaved.blocks;
        match change {
            Change::Row(store, item, row) => self.rows.set(store, item, row),
            Change::Transfer(store, item, id, in_transit) => {
                self.rows.set_transfer(store, item, id, in_transit);
            }
            Change::Append(store, entry) => self.outboxes.entry(store).or_default().push(entry, blocks),
            Change::Trim(store, count) => self.outboxes.entry(store).or_default().trim_to(count, blocks),
            Change::Outbox(store, outbox) => _ = self.outboxes.insert(store, *outbox),
            Change::Position(id, Some(position)) => _ = self.positions.insert(id, position),
            Change::Position(id, None) => _ = self.positions.remove(&id),
        }
    }
}
