//! The keys of recent records and of the index of tracked events. Each is a hash of the ids that it refers to.

use serde::Serialize;
use xxhash_rust::xxh3::xxh3_128;

use super::events::{EventKind, Report};
use crate::tables::RowSlot;
use crate::version::Rules;
use crate::{
    ArchiveId, DeadLetterId, HoldId, ItemId, OrderId, Reference, RunId, Seq, StoreId, TransferId, codec,
    spelling_key,
};

/// The input of a key's hash. The position of each variant and its fields are part of the storage format.
#[derive(Serialize)]
pub(super) enum HashedKey<'a> {
    Code(&'a str),
    Kit(&'a ItemId),
    Run(RunId),
    IdleCount(u64),
    Document(ArchiveId),
    Reference(&'a StoreId, &'a ItemId, &'a Reference),
    Movement(Seq),
    Notice(DeadLetterId),
    PreorderLine(HoldId, RowSlot),
    Part(Seq),
    Payment(OrderId),
    Departure(TransferId),
    Cart(HoldId),
    OrderReference(Option<&'a StoreId>, &'a Reference),
    Pairing(OrderId),
    Merge(&'a StoreId, &'a ItemId),
    Unannounced(&'a StoreId, &'a ItemId),
    Return(Seq, &'a StoreId),
    Redated(RowSlot),
    Deliveries(RowSlot, &'a str),
    MergedRows(RowSlot),
    Review(ArchiveId),
    Prepaid(u128),
    NamedOrder(&'a str),
    Unnamed(u64),
    SharedReference(TransferId),
    RunChange(RunId, u64),
    RunChanges(RunId),
    Spelling(&'a StoreId, &'a ItemId, &'a str),
    Arrivals(RowSlot),
    LaunchBasket(u64),
    EndedLaunches,
    LooseSets(HoldId),
    Books,
    PeriodTotals(u32, &'a StoreId),
    AverageCosts(u32, u32),
    LotItem(Option<&'a ItemId>),
    StoppedLots,
    LotEvent(u128),
}

impl HashedKey<'_> {
    pub(super) fn hash(&self) -> u128 {
        xxh3_128(&codec::encode(self))
    }
}

/// The id of a record that has no event id from a store.
#[derive(Clone, Copy)]
pub enum DerivedId<'a> {
    /// The hand-over of an immediate order's units by the report with this id.
    Prepaid(u128),
    /// The report with this creation number.
    Unnamed(u64),
    /// The request on a document that follows this ledger record.
    Request(Seq),
    /// Under model version 8, the report with this first movement.
    FirstMovement(Seq),
    /// Under model version 8, one store's part of the shop's return with this order event.
    Return(Seq, &'a StoreId),
    /// The launch counters of the cart or the order with this `made_seq`.
    LaunchBasket(u64),
}

impl DerivedId<'_> {
    pub fn get(self) -> u128 {
        let key = match self {
            Self::Prepaid(report) => HashedKey::Prepaid(report),
            Self::Unnamed(number) => HashedKey::Unnamed(number),
            Self::Request(seq) => HashedKey::Part(seq),
            Self::FirstMovement(seq) => HashedKey::Movement(seq),
            Self::Return(seq, store) => HashedKey::Return(seq, store),
            Self::LaunchBasket(made_seq) => HashedKey::LaunchBasket(made_seq),
        };
        key.hash()
    }
}

/// A key under which [`super::RecentTable::events_under`] finds tracked events.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct IndexKey(u128);

impl IndexKey {
    /// The events that wait for a document.
    pub fn document(id: ArchiveId) -> Self {
        Self(HashedKey::Document(id).hash())
    }

    /// The key of the sales that wait for an order with this reference. It ignores case and outer spaces, because cashiers type it.
    pub fn named_order(reference: &Reference) -> Self {
        Self(HashedKey::NamedOrder(&reference.as_str().trim().to_ascii_lowercase()).hash())
    }

    /// The key of a row's *unannounced* receipts: those whose reference matches no known delivery.
    pub fn unannounced(store: &StoreId, item: &ItemId) -> Self {
        Self(HashedKey::Unannounced(store, item).hash())
    }

    /// The key of the events that may describe the same goods of `order`. See [`super::events::TrackedEvent::pairing_order`].
    pub fn pairing(order: OrderId) -> Self {
        Self(HashedKey::Pairing(order).hash())
    }

    pub fn notice(letter: DeadLetterId) -> Self {
        Self(HashedKey::Notice(letter).hash())
    }

    pub(super) fn movement(seq: Seq) -> Self {
        Self(HashedKey::Movement(seq).hash())
    }

    /// The key of the hand-overs whose units were sold by the payment movement `seq`. It is not hashed, so that it allows range scans.
    pub(super) fn payment(row: RowSlot, seq: u64) -> Self {
        Self((u128::from(u32::from(row)) << 64) | u128::from(seq))
    }

    /// Admission counts a document's reports that are in flight under this key. No stored event has it.
    pub fn reports_in_flight(document: ArchiveId) -> Self {
        Self(HashedKey::Review(document).hash())
    }

    /// Admission keeps the work of the costliest report in flight under this key. No stored event has it.
    pub fn costliest_report() -> Self {
        Self(HashedKey::Unnamed(0).hash())
    }

    /// Wraps the key as a document id, so that receipts without a document can use the tables that are keyed by document.
    pub const fn as_document(self) -> ArchiveId {
        ArchiveId::Event(self.0)
    }
}

/// How a receipt's reference is compared with a delivery's.
#[derive(Clone, Copy)]
pub enum ReferenceMatch {
    Exact,
    AnySpelling,
}

impl ReferenceMatch {
    /// The comparison that `rules` prescribe: from model version 9 on, `ALB-080` also matches `alb 80`.
    pub const fn under(rules: Rules) -> Self {
        if rules.filed_reports { Self::AnySpelling } else { Self::Exact }
    }

    /// The key under which a row's receipts wait for a delivery with `reference`.
    pub fn index_key(self, store: &StoreId, item: &ItemId, reference: &Reference) -> IndexKey {
        IndexKey(match self {
            Self::Exact => HashedKey::Reference(store, item, reference).hash(),
            Self::AnySpelling => HashedKey::Spelling(store, item, &spelling_key(reference.as_str())).hash(),
        })
    }
}

/// The index keys under which a report waits for its document: one for a named document, or one for each item if it has only a reference.
pub fn awaited_keys(report: &Report, matching: ReferenceMatch) -> Vec<IndexKey> {
    if let EventKind::NamedSale(reference) = &report.what {
        return vec![IndexKey::named_order(reference)];
    }
    match (report.what.document(), &report.reference) {
        (Some(document), _) => vec![IndexKey::document(document)],
        (None, Some(reference)) => {
            report.goods.iter().map(|(item, _)| matching.index_key(&report.store, item, reference)).collect()
        }
        (None, None) => Vec::new(),
    }
}
