//! The table of the stores' records, with the times at which their pauses begin and end.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::digest::{self, DigestKind};
use crate::{StoreId, StoreRecord, TradingState, UtcMillis, codec};

/// The records by store. The map is shared with snapshots until it is next written.
pub type StoreRecordMap = Arc<BTreeMap<StoreId, StoreRecord>>;

#[derive(Default)]
pub struct StoreRecords {
    by_store: StoreRecordMap,
    /// Each store's state by its interned number, because every reservation reads it.
    states: Vec<TradingState>,
    closed: BTreeSet<u32>,
    changes: BTreeSet<(UtcMillis, StoreId)>,
}

pub fn digest(store: &StoreId, record: &StoreRecord) -> u128 {
    digest::hash(DigestKind::StoreRecord, &codec::encode(&(store, record)))
}

impl StoreRecords {
    pub const fn all(&self) -> &StoreRecordMap {
        &self.by_store
    }

    #[inline]
    pub fn state(&self, number: u32) -> TradingState {
        self.states.get(number as usize).copied().unwrap_or_default()
    }

    /// The interned numbers of the closed stores.
    pub const fn closed(&self) -> &BTreeSet<u32> {
        &self.closed
    }

    /// The earliest scheduled start or end of a pause, with its store.
    #[inline]
    pub fn next_change(&self) -> Option<&(UtcMillis, StoreId)> {
        self.changes.first()
    }

    /// Replaces or removes the record of the store with this interned `number`, and returns the previous one.
    pub fn set(&mut self, store: &StoreId, number: u32, record: Option<StoreRecord>) -> Option<StoreRecord> {
        let by_store = Arc::make_mut(&mut self.by_store);
        let old = by_store.remove(store);
        if let Some(at) = old.as_ref().and_then(StoreRecord::next_change) {
            self.changes.remove(&(at, store.clone()));
        }
        let state = record.as_ref().map_or_default(|record| record.state);
        self.states.resize(self.states.len().max(number as usize + 1), TradingState::Open);
        self.states[number as usize] = state;
        if state == TradingState::Closed {
            self.closed.insert(number);
        } else {
            self.closed.remove(&number);
        }
        if let Some(record) = record {
            self.changes.extend(record.next_change().map(|at| (at, store.clone())));
            by_store.insert(store.clone(), record);
        }
        old
    }
}
