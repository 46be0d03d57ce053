//! The oracle's copy of the committed log. Each entry is recorded when the first member applies it, and is replayed on a separate state
//! machine. The checks use that replay as their reference.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{
    Applied, ArchivedRecord, Digest, Entry, Fetched, History, Inventory, Movement, Record, RowKey, RowView,
};
use holdfast_replica::types::LogIdRecord;

/// A committed entry, with its outcome and the digest after it.
pub struct Step {
    pub at: LogIdRecord,
    pub entry: Entry,
    pub applied: Applied,
    pub digest: Digest,
}

/// The committed log entries, and the state that results from replaying them.
#[derive(Default)]
pub struct Committed {
    pub inventory: Inventory,
    pub movements: Vec<Movement>,
    pub records: Vec<Record>,
    /// Every evicted record, in order.
    pub archived: Vec<ArchivedRecord>,
    /// The newest version of each evicted record.
    newest: Fetched,
    pub steps: BTreeMap<u64, Step>,
    /// For each state digest, the first and the last log index at which the state had that digest.
    pub by_digest: BTreeMap<Vec<u8>, (u64, u64)>,
    /// The versions of each row, with the index from which each was current.
    rows: BTreeMap<RowKey, Vec<(u64, Option<RowView>)>>,
}

/// Encodes a digest for use as a map key.
pub fn key_of(digest: Digest) -> Vec<u8> {
    holdfast_model::codec::encode(&digest)
}

impl Committed {
    /// Whether the log is committed up to `index`.
    pub fn has(&self, index: u64) -> bool {
        self.steps.keys().next_back().is_some_and(|last| index <= *last)
    }

    /// The index of the last committed entry, and the state digest after it.
    pub fn last(&self) -> (u64, Digest) {
        self.upto(u64::MAX)
    }

    /// The index of the last entry with commands at or before `index`, and the state digest after it.
    pub fn upto(&self, index: u64) -> (u64, Digest) {
        let last = self.steps.range(..=index).next_back();
        last.map_or_else(|| (0, Inventory::new().digest()), |(index, step)| (*index, step.digest))
    }

    /// Appends and replays the next entry, and returns its outcome.
    pub fn take(&mut self, at: LogIdRecord, entry: &Entry) -> Applied {
        let last_archived = self.inventory.archive_bounds().last;
        let applied = self.inventory.apply(entry);
        for record in self.inventory.archived_after(last_archived) {
            self.newest.extend(record.ids().map(|id| (id, Some(record.clone()))));
            self.archived.push(record.clone());
        }
        let digest = self.inventory.digest();
        self.movements.extend(applied.movements().cloned());
        self.records.extend(applied.records.iter().cloned());
        let mut touched = BTreeSet::new();
        for movement in applied.movements() {
            // Shipping changes the incoming stock of the destination without a movement there.
            let destination = movement.detail.as_ref().and_then(|detail| Some(&detail.incoming.as_ref()?.to));
            let stores = destination.into_iter().chain([&movement.store]);
            touched.extend(stores.map(|store| RowKey { store: store.clone(), item: movement.item.clone() }));
        }
        for row in touched {
            let view = self.inventory.row(&row.store, &row.item);
            self.rows.entry(row).or_default().push((at.index, view));
        }
        let range = self.by_digest.entry(key_of(digest)).or_insert((at.index, at.index));
        range.1 = at.index;
        self.steps.insert(at.index, Step { at, entry: entry.clone(), applied: applied.clone(), digest });
        applied
    }

    /// A read view of the committed state that includes all archived records.
    pub fn history(&self) -> History<'_> {
        self.inventory.history(&self.newest)
    }

    /// The state of a row after the entry at `index`.
    pub fn row_at(&self, row: &RowKey, index: u64) -> Option<&RowView> {
        let views = self.rows.get(row)?;
        let upto = views.partition_point(|(from, _)| *from <= index);
        views[..upto].last()?.1.as_ref()
    }
}
