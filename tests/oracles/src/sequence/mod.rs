//! Generates long random command sequences with many conflicts: they use few rows, few ids, small limits and jumps in time.
//!
//! The strategies generate drafts with relative references, such as "the latest hold" or "the row's current version", which shrink
//! well. [`Writer`] resolves them against the current state, as a client and a leader would. A sequence starts at model version 10
//! or the newest, and may raise the version on its way.

/// Like `prop_oneof!`, but compiled once for each type of value instead of once for each use.
macro_rules! one_of {
    ($($weight:expr => $strategy:expr),+ $(,)?) => {
        proptest::strategy::Union::new_weighted(vec![$(($weight, Strategy::boxed($strategy))),+])
    };
    ($($strategy:expr),+ $(,)?) => {
        one_of![$(1 => $strategy),+]
    };
}

mod commands;
mod steps;
mod writer;

use holdfast_model::{Actor, Command, HoldId, ItemId, OrderId, RowKey, StoreId, TransferId};
use uuid::Uuid;

pub use steps::{Scale, steps};
pub use writer::Writer;

/// A template for one log entry, whose relative ids and times are resolved against the state later.
#[derive(Debug, Clone)]
pub struct Step {
    /// The time since the previous entry. It may be negative.
    pub passes_ms: i64,
    pub utc_offset_ms: Option<i64>,
    pub drafts: Vec<Draft>,
}

/// A request whose ids, versions and times are still relative to the state.
#[derive(Debug, Clone)]
pub enum Draft {
    /// A new request. In its command, the hold, transfer or order id `n` means the nth most recently created one. Id 0 means a new id
    /// if the command creates the record, and otherwise the last id assigned. Versions are relative to the row's current version,
    /// sequence numbers count back from the last record, and event times are relative to now.
    New { command: Command, key: Option<KeyDraft>, is_generated: bool, actor: Option<Actor> },
    /// A retry of the request `back` requests ago. If the server generated its id, the retry gets a new one.
    Retry { back: usize },
    /// A copy of the request `back` requests ago, with the same id but one field changed.
    Altered { back: usize, field: ChangedField },
}

/// The field in which a [`Draft::Altered`] differs from the original request.
#[derive(Debug, Clone, Copy)]
pub enum ChangedField {
    Owner,
    Time,
    Flag,
}

/// The choice of an idempotency key.
#[derive(Debug, Clone, Copy)]
pub enum KeyDraft {
    /// A key that has not been used before.
    New,
    /// A key from a small pool, which has probably been used before.
    Number(u8),
}

/// The names of the stores that sequences use.
pub const STORES: [&str; 3] = ["S1", "S2", "Köln Süd/3"];
/// The names of the items that sequences use.
pub const ITEMS: [&str; 2] = ["A", "B"];

/// A sentinel for the sequence number just past the end of the ledger. Other values in a [`Draft`] count back from the last record.
pub const AHEAD: u64 = u64::MAX;

/// Every row that a sequence can name.
pub fn rows() -> Vec<RowKey> {
    let store = |text| StoreId::new(text).expect("a store");
    let item = |text| ItemId::new(text).expect("an item");
    let row = |store: &StoreId, item: ItemId| RowKey { store: store.clone(), item };
    STORES.map(store).iter().flat_map(|store| ITEMS.map(item).map(|item| row(store, item))).collect()
}

pub fn hold(number: u128) -> HoldId {
    HoldId::from_uuid(Uuid::from_u128(number))
}

pub fn transfer(number: u128) -> TransferId {
    TransferId::from_uuid(Uuid::from_u128(number))
}

pub fn order(number: u128) -> OrderId {
    OrderId::from_uuid(Uuid::from_u128(number))
}
