//! The keys by which ledger records are looked up.

use holdfast_model::{
    Actor, Cause, Description, Movement, MovementKind, OrderEventKind, OrderStatus, Record, Reference, RunId,
    StoreId,
};
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// A property by which records are looked up.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum LedgerKey {
    /// The records that [concern](Record::concerned_stores) a store.
    Store(StoreId),
    /// Those of a store's records that can change its open orders, transfers and blocks, or add a row. They are what a device that
    /// is far behind cannot learn from the state.
    Documents(StoreId),
    /// A movement's reference, or that of the order which an event announces.
    Reference(Reference),
    /// An API key, or a token's subject.
    Actor(Actor),
    /// The name in a request's `Holdfast-Staff`.
    Staff(Description),
    /// An import or a stocktake.
    Run(RunId),
}

/// A key as the index stores it. Two keys can share one, so a scan checks each record that it finds.
pub type KeyHash = u32;

/// The seeds of the hashes, which are storage format.
#[derive(Clone, Copy)]
enum Kind {
    /// The records of a store that are not among its documents.
    Rows = 1,
    Documents = 2,
    Reference = 3,
    Actor = 4,
    Staff = 5,
    Run = 6,
}

fn hash(kind: Kind, bytes: impl AsRef<[u8]>) -> KeyHash {
    xxh3_64_with_seed(bytes.as_ref(), kind as u64) as KeyHash
}

impl LedgerKey {
    pub(super) fn hashes(&self) -> impl Iterator<Item = KeyHash> {
        let (first, second) = match self {
            Self::Store(store) => {
                (hash(Kind::Rows, store.as_str()), Some(hash(Kind::Documents, store.as_str())))
            }
            Self::Documents(store) => (hash(Kind::Documents, store.as_str()), None),
            Self::Reference(reference) => (hash(Kind::Reference, reference.as_str()), None),
            Self::Actor(actor) => (hash(Kind::Actor, actor.as_str()), None),
            Self::Staff(staff) => (hash(Kind::Staff, staff.as_str()), None),
            Self::Run(run) => (hash(Kind::Run, run.uuid().as_bytes()), None),
        };
        std::iter::once(first).chain(second)
    }

    /// Whether `record` has this key.
    #[must_use]
    pub fn matches(&self, record: &Record) -> bool {
        let concerns = |store| record.concerned_stores().any(|other| other == store);
        match self {
            Self::Store(store) => concerns(store),
            Self::Documents(store) => is_of_documents(record) && concerns(store),
            Self::Reference(reference) => reference_of(record) == Some(reference),
            Self::Actor(actor) => record.actor() == Some(actor),
            Self::Staff(staff) => record.staff() == Some(staff),
            Self::Run(run) => run_of(record) == Some(*run),
        }
    }
}

/// The keys of a record's stores. They may repeat.
pub fn store_hashes(record: &Record) -> impl Iterator<Item = KeyHash> {
    let kind = if is_of_documents(record) { Kind::Documents } else { Kind::Rows };
    record.concerned_stores().map(move |store| hash(kind, store.as_str()))
}

/// The other keys of a record.
pub fn label_hashes(record: &Record) -> impl Iterator<Item = KeyHash> {
    let labels = [
        reference_of(record).map(|reference| hash(Kind::Reference, reference.as_str())),
        record.actor().map(|actor| hash(Kind::Actor, actor.as_str())),
        record.staff().map(|staff| hash(Kind::Staff, staff.as_str())),
        run_of(record).map(|run| hash(Kind::Run, run.uuid().as_bytes())),
    ];
    labels.into_iter().flatten()
}

const fn reference_of(record: &Record) -> Option<&Reference> {
    match record {
        Record::Movement(movement) => movement.reference.as_ref(),
        Record::Order(event) => event.reference.as_ref(),
    }
}

fn run_of(record: &Record) -> Option<RunId> {
    record.movement()?.tagged()?.run
}

fn is_of_documents(record: &Record) -> bool {
    match record {
        Record::Order(event) => (event.kind, event.status) != (OrderEventKind::Placed, OrderStatus::Placed),
        Record::Movement(movement) => changes_document(movement),
    }
}

fn changes_document(movement: &Movement) -> bool {
    match movement.cause {
        Cause::Transfer { .. } => true,
        // A cart's release looks like a block's.
        Cause::Hold { order: None, .. } => !matches!(
            movement.kind,
            MovementKind::Reserved | MovementKind::Confirmed | MovementKind::Extended
        ),
        _ => movement.kind == MovementKind::Created,
    }
}
