//! What the state remembers so that a late report gets the result that it would have had on time. Each record ends with the event
//! window, or earlier if it is the oldest of a class that is over its limit.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use super::arrivals::{ARRIVALS_WINDOW_MS, Arrivals};
use super::slots::RowSlot;
use crate::codec::tagged::tagged;
use crate::collections::paged::Paged;
use crate::collections::slab::{Identified, Slab};
use crate::inventory::tables::catalog::Components;
use crate::inventory::tables::digest;
use crate::inventory::tables::digest::DigestKind;
use crate::inventory::tables::followed::{Followed, Happening, MAX_VOID_CHAIN, Report};
use crate::inventory::tables::reports::Review;
use crate::version::Rules;
use crate::{
    ArchiveId, ClusterTime, CountTime, DeadLetterId, HoldId, ItemId, LetterBody, MergeBalances, OrderId,
    Original, Quantity, Reference, RunId, Seq, StoreId, TransferId, UtcMillis, codec, spelling_key,
};

/// The most orders with one reference that a till's sale considers, in memory and in the archive. It bounds the work of the sale.
pub const MAX_ORDERS_PER_REFERENCE: usize = 8;

/// How long paired totals may differ before a person is told.
pub const REVIEW_DELAY_MS: u64 = 24 * 60 * 60_000;

/// The bytes of a run's change that count as one against its class's limit. A new entry with a name and a barcode takes half.
pub const RUN_CHANGE_BYTES: usize = 256;

/// The classes of records. Each has its own limit, so that a flood of one cannot displace another.
#[derive(Clone, Copy)]
pub enum Class {
    /// Events that wait for the document which they name.
    Pending,
    /// Receipts whose reference names no delivery. Most never will.
    Unannounced,
    /// Voids, voided events, and events that have settled.
    Followed,
    /// The hand-overs of immediate orders and those on a till, which are everyday events.
    Prepaid,
    Catalog,
    Marks,
    /// When the steps of documents occurred, and the references of blocked transfers.
    Documents,
    /// These outlast the event window.
    Runs,
    /// The kits in carts.
    Carts,
    /// The references of archived orders, which a till may yet ring up.
    References,
    /// The returns of orders, which somebody else may yet report.
    Returns,
    /// The counts that have followed a step back of the clock, which may yet prove to be the mistake.
    Redated,
    /// The references of archived deliveries, which a till may yet report.
    Deliveries,
    /// The notices that wait for reports to agree.
    Reviews,
    /// The settings and catalog entries that runs have replaced.
    RunChanges,
    /// The latest receipts and count differences of rows, whose goods somebody may yet book again.
    Arrivals,
    /// The same for rows with a surplus while a delivery was due. They are kept longer.
    Surpluses,
}

impl Class {
    pub const ALL: [Self; 17] = [
        Self::Pending,
        Self::Unannounced,
        Self::Followed,
        Self::Prepaid,
        Self::Catalog,
        Self::Marks,
        Self::Documents,
        Self::Runs,
        Self::Carts,
        Self::References,
        Self::Returns,
        Self::Redated,
        Self::Deliveries,
        Self::Reviews,
        Self::RunChanges,
        Self::Arrivals,
        Self::Surpluses,
    ];

    /// How long the records are needed.
    pub fn window_ms(self, event_window_ms: u64) -> u64 {
        if matches!(self, Self::Arrivals) { event_window_ms.min(ARRIVALS_WINDOW_MS) } else { event_window_ms }
    }

    /// The records' name for an operator.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pending => "events that wait for their document",
            Self::Unannounced => "receipts without a delivery",
            Self::Followed => "voids and settled events",
            Self::Prepaid => "hand-overs",
            Self::Catalog => "earlier barcodes and kits",
            Self::Marks => "superseded counts and pre-order lines",
            Self::Documents => "times of payments and shipments",
            Self::Runs => "imports and stocktakes that can be undone",
            Self::Carts => "kits in carts",
            Self::References => "references of archived orders",
            Self::Returns => "returns of orders",
            Self::Deliveries => "references of archived deliveries",
            Self::Reviews => "reports that differ",
            Self::RunChanges => "settings and catalog entries that an undo can restore",
            Self::Arrivals => "receipts that are checked for a second booking",
            Self::Surpluses => "surpluses that may be unreceived deliveries",
            Self::Redated => "counts that a clock correction has moved",
        }
    }

    /// The most lines or entries. An event takes about 1.4 KB plus 0.5 KB per line, and an entry of another class about 200 bytes.
    pub const fn limit(self) -> u64 {
        match self {
            Self::Pending | Self::Unannounced | Self::Followed | Self::Prepaid | Self::Returns => 50_000,
            Self::Catalog | Self::Carts | Self::References | Self::Deliveries | Self::Arrivals => 500_000,
            Self::Marks | Self::Documents | Self::Runs | Self::Redated | Self::Reviews | Self::Surpluses => {
                100_000
            }
            Self::RunChanges => crate::MAX_RUN_CHANGES,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recent {
    pub id: u128,
    pub at: ClusterTime,
    pub memo: Arc<Memo>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Memo {
    Event(Box<Followed>),
    /// What a code stood for until each time, oldest first.
    Code(Vec<(UtcMillis, (ItemId, Quantity))>),
    /// What a kit consisted of until each time, oldest first.
    Kit(Vec<(UtcMillis, Components)>),
    /// The last ledger record at which a [`Topic`] was marked.
    Mark(Seq),
    /// The first and the last movement of a run.
    Run(Seq, Seq),
    /// The row's total of arrived units beyond which arrivals supply a hold's line.
    Preorder(i64),
    /// When a [`Topic`] occurred.
    Time(UtcMillis),
    /// The blocked transfers with a [`Topic::Reference`]. They are not incoming, so their row does not list them.
    Blocked(Vec<TransferId>),
    /// The kits as they were when a cart was filled.
    Cart(Vec<(ItemId, Components)>),
    /// The archived orders with a [`Topic::OrderReference`].
    Orders(Vec<OrderId>),
    Merge(Box<MergedRow>),
    Redated(Box<RedatedCount>),
    /// The archived transfers with a [`Topic::Deliveries`], each after its creation number, newest first.
    Deliveries(Vec<(u64, TransferId)>),
    /// See [`Topic::MergedRows`].
    Rows(Vec<RowSlot>),
    Review(Box<Review>),
    /// See [`Topic::SharedReference`].
    Reference(RowSlot, Reference),
    /// An encoded [`crate::RunChange`], which takes a fifth of the memory of a decoded one.
    RunChange(LetterBody),
    /// See [`Topic::RunChanges`].
    RunChanges(u64),
    Arrivals(Arrivals),
}

tagged! {
    /// A row's latest count before and after the clock stepped back.
    pub struct RedatedCount {
        /// The row's slot.
        1 => pub row: RowSlot,
        2 => pub original: Option<CountTime>,
        3 => pub moved: Option<CountTime>,
    }
}

/// What late reports need to know about a row that a merge has removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MergedRow {
    /// When the row was merged, in the form that orders it with counts.
    pub time: CountTime,
    pub latest_count: Option<CountTime>,
    /// `None` if the target had no row.
    pub balances: Option<MergeBalances>,
}

/// What a record is about, or is found by.
#[derive(Serialize)]
pub enum Topic<'a> {
    Code(&'a str),
    Kit(&'a ItemId),
    Run(RunId),
    /// A count of the row with this creation number was booked or withdrawn without changing it.
    IdleCount(u64),
    Document(ArchiveId),
    Reference(&'a StoreId, &'a ItemId, &'a Reference),
    Movement(Seq),
    Notice(DeadLetterId),
    /// The hold took incoming units of the row in this slot.
    PreorderLine(HoldId, RowSlot),
    /// The fulfillment or return with this order event.
    Part(Seq),
    /// The payment of an immediate order.
    Payment(OrderId),
    Departure(TransferId),
    Cart(HoldId),
    /// A store has a list of its own only for the orders that do not fit the cluster's.
    OrderReference(Option<&'a StoreId>, &'a Reference),
    /// See [`Followed::pairing_order`].
    Pairing(OrderId),
    Merge(&'a StoreId, &'a ItemId),
    /// The receipts that wait under any [`Topic::Reference`] of the row.
    Unannounced(&'a StoreId, &'a ItemId),
    /// One store's part of the shop's return with this order event.
    Return(Seq, &'a StoreId),
    /// The latest count of the row in this slot.
    Redated(RowSlot),
    /// The transfers to a row whose reference has this [`spelling_key`].
    Deliveries(RowSlot, &'a str),
    /// The rows that were merged into this one.
    MergedRows(RowSlot),
    Review(ArchiveId),
    /// When the report with this id has handed over units of an immediate order.
    Prepaid(u128),
    /// See [`named_order_topic`].
    NamedOrder(&'a str),
    /// The report with this creation number.
    Unnamed(u64),
    /// The destination and the reference of an archived transfer that shares both with others.
    SharedReference(TransferId),
    /// A run's change with this number, from 1.
    RunChange(RunId, u64),
    /// The number of a run's changes. It outlasts them, so that an undo can say what it has missed.
    RunChanges(RunId),
    /// Like [`Topic::Reference`], for all references with this [`spelling_key`].
    Spelling(&'a StoreId, &'a ItemId, &'a str),
    Arrivals(RowSlot),
}

/// How a receipt's reference is compared with a delivery's.
#[derive(Clone, Copy)]
pub enum ReferenceMatch {
    Exact,
    AnySpelling,
}

impl ReferenceMatch {
    pub const fn under(rules: Rules) -> Self {
        if rules.filed_reports { Self::AnySpelling } else { Self::Exact }
    }

    /// The topic under which a row's receipts wait for a delivery with `reference`.
    pub fn topic(self, store: &StoreId, item: &ItemId, reference: &Reference) -> u128 {
        match self {
            Self::Exact => Topic::Reference(store, item, reference).id(),
            Self::AnySpelling => Topic::Spelling(store, item, &spelling_key(reference.as_str())).id(),
        }
    }
}

impl Topic<'_> {
    pub fn id(&self) -> u128 {
        xxh3_128(&codec::encode(self))
    }
}

impl Identified for Recent {
    fn uuid(&self) -> Uuid {
        Uuid::from_u128(self.id)
    }
}

impl Recent {
    pub fn digest(&self) -> u128 {
        digest::hash(DigestKind::Recent, &codec::encode(self))
    }

    /// The record's class, what it counts against that class's limit, and the topics by which it is found.
    fn index_entries(&self) -> (usize, u64, Vec<u128>) {
        let (class, weight) = match &*self.memo {
            Memo::Event(event) => (class_of(event), event.lines()),
            Memo::Code(past) => (Class::Catalog, past.len()),
            Memo::Kit(past) => (Class::Catalog, past.iter().map(|(_, parts)| parts.len()).sum()),
            Memo::Mark(_) | Memo::Preorder(_) => (Class::Marks, 1),
            Memo::Merge(_) | Memo::Rows(_) => (Class::Catalog, 1),
            Memo::Deliveries(transfers) => (Class::Deliveries, transfers.len()),
            Memo::Reference(..) => (Class::Deliveries, 1),
            Memo::Review(_) => (Class::Reviews, 1),
            Memo::Arrivals(arrivals) => {
                let class = if arrivals.awaits_delivery() { Class::Surpluses } else { Class::Arrivals };
                (class, (arrivals.list.len() + arrivals.gains.len()).max(1))
            }
            Memo::Time(_) => (Class::Documents, 1),
            Memo::Blocked(transfers) => (Class::Documents, transfers.len()),
            Memo::Cart(kits) => (Class::Carts, kits.iter().map(|(_, parts)| parts.len()).sum()),
            Memo::Orders(orders) => (Class::References, orders.len()),
            Memo::Redated(_) => (Class::Redated, 1),
            Memo::Run(..) | Memo::RunChanges(_) => (Class::Runs, 1),
            Memo::RunChange(encoded) => (Class::RunChanges, 1 + encoded.as_bytes().len() / RUN_CHANGE_BYTES),
        };
        (
            class as usize,
            weight as u64,
            if let Memo::Event(event) = &*self.memo { topics_of(event) } else { Vec::new() },
        )
    }
}

fn class_of(event: &Followed) -> Class {
    match &event.report {
        Some(Report { what: Happening::NamedSale(_), .. }) if event.is_pending => Class::Pending,
        Some(report) if event.is_pending && report.what.document().is_none() => Class::Unannounced,
        _ if event.is_pending => Class::Pending,
        Some(Report { what: Happening::Return(Some(_)), .. }) => Class::Returns,
        _ if !event.handed_over.is_empty() || event.pairing_order().is_some() => Class::Prepaid,
        _ => Class::Followed,
    }
}

fn topics_of(event: &Followed) -> Vec<u128> {
    let seqs = event
        .booked
        .iter()
        .map(|original| original.seq)
        .chain(event.first_booked.iter().map(|(seq, _)| *seq));
    let mut topics = Vec::from_iter(seqs.map(|seq| Topic::Movement(seq).id()));
    topics.extend(event.notice().map(|letter| Topic::Notice(letter).id()));
    topics.extend(event.pairing_order().map(|order| Topic::Pairing(order).id()));
    if event.is_pending || !event.handed_over.is_empty() {
        // The index serves the rules before and after a raise of the model version.
        for matching in [ReferenceMatch::Exact, ReferenceMatch::AnySpelling] {
            topics.extend(event.report.iter().flat_map(|report| awaited_topics(report, matching)));
        }
    }
    if let (Some(report), Class::Unannounced) = (&event.report, class_of(event)) {
        topics.extend(report.goods.iter().map(|(item, _)| Topic::Unannounced(&report.store, item).id()));
    }
    let unmoved = event.handed_over.iter().filter(|line| line.sale.is_none() && !line.is_dated);
    topics.extend(unmoved.map(|line| payment_topic(line.row, line.paid_seq.0)));
    topics
}

/// Unlike the hash of a [`Topic`], this sorts by row and then by the payment's movement.
fn payment_topic(row: RowSlot, seq: u64) -> u128 {
    (u128::from(u32::from(row)) << 64) | u128::from(seq)
}

/// The topic under which sales wait for an order with this reference. A cashier may not mind its case.
pub fn named_order_topic(reference: &Reference) -> u128 {
    Topic::NamedOrder(&reference.as_str().trim().to_ascii_lowercase()).id()
}

/// The topics under which a report waits for its document.
pub fn awaited_topics(report: &Report, matching: ReferenceMatch) -> Vec<u128> {
    if let Happening::NamedSale(reference) = &report.what {
        return vec![named_order_topic(reference)];
    }
    match (report.what.document(), &report.reference) {
        (Some(document), _) => vec![Topic::Document(document).id()],
        (None, Some(reference)) => {
            report.goods.iter().map(|(item, _)| matching.topic(&report.store, item, reference)).collect()
        }
        (None, None) => Vec::new(),
    }
}

#[derive(Default)]
pub struct RecentTable {
    records: Slab<Recent>,
    by_age: [BTreeSet<(ClusterTime, u128)>; Class::ALL.len()],
    weights: [u64; Class::ALL.len()],
    by_topic: BTreeSet<(u128, u128)>,
}

impl RecentTable {
    pub fn get(&self, id: u128) -> Option<&Memo> {
        Some(&self.records.get(self.records.find(Uuid::from_u128(id))?).memo)
    }

    pub fn event(&self, id: u128) -> Option<&Followed> {
        if let Memo::Event(event) = self.get(id)? { Some(event) } else { None }
    }

    pub fn mark(&self, topic: &Topic<'_>) -> Option<Seq> {
        if let Memo::Mark(seq) = self.get(topic.id())? { Some(*seq) } else { None }
    }

    pub fn time(&self, topic: &Topic<'_>) -> Option<UtcMillis> {
        if let Memo::Time(time) = self.get(topic.id())? { Some(*time) } else { None }
    }

    pub fn blocked_transfers(&self, topic: &Topic<'_>) -> &[TransferId] {
        if let Some(Memo::Blocked(transfers)) = self.get(topic.id()) { transfers } else { &[] }
    }

    pub fn archived_orders(&self, topic: &Topic<'_>) -> &[OrderId] {
        if let Some(Memo::Orders(orders)) = self.get(topic.id()) { orders } else { &[] }
    }

    pub fn archived_deliveries(&self, topic: &Topic<'_>) -> &[(u64, TransferId)] {
        if let Some(Memo::Deliveries(transfers)) = self.get(topic.id()) { transfers } else { &[] }
    }

    pub fn merged_rows(&self, row: RowSlot) -> &[RowSlot] {
        if let Some(Memo::Rows(rows)) = self.get(Topic::MergedRows(row).id()) { rows } else { &[] }
    }

    pub fn has_topics(&self) -> bool {
        !self.by_topic.is_empty()
    }

    /// The events that a topic finds, with their ids.
    pub fn events_of(&self, topic: u128) -> impl Iterator<Item = (u128, &Followed)> {
        self.by_topic
            .range((topic, 0)..=(topic, u128::MAX))
            .filter_map(|&(_, id)| Some((id, self.event(id)?)))
    }

    /// The hand-overs on a row whose sale is still that of an undated payment after `seen`.
    pub fn prepaid_after(&self, row: RowSlot, seen: Seq) -> impl Iterator<Item = (u128, &Followed)> {
        self.by_topic
            .range((payment_topic(row, seen.0), u128::MAX)..=(payment_topic(row, u64::MAX), u128::MAX))
            .filter_map(|&(_, id)| Some((id, self.event(id)?)))
    }

    /// The event that the ledger record `seq` was booked for.
    pub fn event_with(&self, seq: Seq) -> Option<(u128, &Followed)> {
        self.events_of(Topic::Movement(seq).id()).next()
    }

    /// The movements that have replaced record `seq`. A caller knows an event by its first booking.
    pub fn rebooked(&self, seq: Seq) -> Option<Vec<Original>> {
        let (_, event) = self.event_with(seq)?;
        let (_, item) = event.first_booked.iter().find(|(first, _)| *first == seq)?;
        let is_named = |it: &&Original| item.as_ref().is_none_or(|item| *item == it.row.item);
        let is_replaced = event.booked.first()?.seq > event.first_booked.last()?.0;
        is_replaced.then(|| event.booked.iter().filter(is_named).cloned().collect())
    }

    /// The event `id`, the event that it voids, and so on.
    pub fn chain(&self, id: u128) -> impl Iterator<Item = u128> {
        std::iter::successors(Some(id), |&id| self.event(id)?.voided_event()).take(MAX_VOID_CHAIN + 1)
    }

    #[inline]
    pub fn weight(&self, class: Class) -> u64 {
        self.weights[class as usize]
    }

    #[inline]
    pub fn has_pending(&self) -> bool {
        self.weight(Class::Pending) + self.weight(Class::Unannounced) > 0
    }

    pub fn count(&self, class: Class) -> u64 {
        self.by_age[class as usize].len() as u64
    }

    /// Each redated count, with the time at which it was moved.
    pub fn redated_counts(&self) -> impl Iterator<Item = (ClusterTime, &RedatedCount)> {
        self.by_age[Class::Redated as usize].iter().filter_map(|&(at, id)| match self.get(id)? {
            Memo::Redated(count) => Some((at, &**count)),
            _ => None,
        })
    }

    pub fn oldest(&self, class: Class) -> Option<(ClusterTime, u128)> {
        self.by_age[class as usize].first().copied()
    }

    /// Replaces or removes a record, and returns the previous one.
    pub fn set(&mut self, id: u128, record: Option<Recent>) -> Option<Recent> {
        let old = self.records.find(Uuid::from_u128(id)).map(|ix| self.records.remove(ix));
        if let Some(old) = &old {
            let (class, weight, topics) = old.index_entries();
            self.by_age[class].remove(&(old.at, id));
            self.weights[class] -= weight;
            topics.into_iter().for_each(|topic| _ = self.by_topic.remove(&(topic, id)));
        }
        if let Some(record) = record {
            let (class, weight, topics) = record.index_entries();
            self.by_age[class].insert((record.at, id));
            self.weights[class] += weight;
            self.by_topic.extend(topics.into_iter().map(|topic| (topic, id)));
            self.records.insert(record);
        }
        old
    }

    pub fn frozen(&self) -> Paged<Option<Recent>> {
        self.records.slots()
    }
}
