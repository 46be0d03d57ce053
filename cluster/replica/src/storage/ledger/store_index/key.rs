//! The keys of the ledger indexes.

use holdfast_model::{Actor, Description, Record, StoreId};

/// A property by which records are looked up. Each has an index of its own, so a reader of one does not pay for the other.
pub trait IndexKey: Ord + Clone {
    /// The memory for positions.
    const MAX_POSITION_BYTES: usize;
    /// The memory for copies of records.
    const MAX_COPY_BYTES: usize;

    /// The keys under which a record is found. They may repeat.
    fn of(record: &Record) -> impl Iterator<Item = Self>;

    /// Whether two neighbouring records probably have the same keys.
    fn are_alike(one: &Record, next: &Record) -> bool;
}

impl IndexKey for StoreId {
    /// It covers 60 million records of 1,000 interleaved stores, or four nights that import and plan their rows. Each catch-up over
    /// more than that builds the index again.
    const MAX_POSITION_BYTES: usize = 256 << 20;
    /// It covers an import of 3 million interleaved rows and the trading around it.
    const MAX_COPY_BYTES: usize = 192 << 20;

    fn of(record: &Record) -> impl Iterator<Item = Self> {
        record.concerned_stores().cloned()
    }

    fn are_alike(one: &Record, next: &Record) -> bool {
        one.store().is_some() && one.store() == next.store()
    }
}

/// The caller or the person behind a record.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Author {
    /// An API key, or a token's subject.
    Actor(Actor),
    /// The name in a request's `Holdfast-Staff`.
    Staff(Description),
}

impl IndexKey for Author {
    /// People wait for these lists and no device does, so the index gets a quarter of the memory.
    const MAX_POSITION_BYTES: usize = 64 << 20;
    const MAX_COPY_BYTES: usize = 48 << 20;

    fn of(record: &Record) -> impl Iterator<Item = Self> {
        record.actor().cloned().map(Self::Actor).into_iter().chain(record.staff().cloned().map(Self::Staff))
    }

    fn are_alike(one: &Record, next: &Record) -> bool {
        one.actor() == next.actor()
    }
}
