//! Recent history: what the rules must remember to give a late report the result that it would have had on time. Each record belongs to a
//! [`Class`] and has a *weight*, roughly its number of lines. It is evicted when the event window ends, or earlier if it is the oldest of a
//! class whose total weight is over the limit. Most limits apply to each store separately: see [`shares`].
//!
//! All records share one storage, which snapshots, the digest and the undo log see. The rules see only the [`typed`] tables over it, as
//! in `self.recent.arrivals().get(row)` and `self.recent_mut().arrivals().set(row, arrivals)`.

pub mod events;
pub mod keys;
pub mod launches;
pub mod shares;
pub mod typed;

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use self::events::{EventKind, MAX_VOID_CHAIN, Report};
use self::keys::{ReferenceMatch, awaited_keys};
use self::launches::{LaunchBasket, LaunchTotals};
use self::shares::{Owner, Shares};
use self::typed::{RedatedCount, StoredValue};
use super::arrivals::ARRIVALS_WINDOW_MS;
use super::reports::Review;
use super::{DigestKind, IndexKey, RowSlot, TrackedEvent, digest};
use crate::collections::paged::Paged;
use crate::collections::slab::{Identified, Slab};
use crate::{ClusterTime, Original, Seq, codec};

/// The most orders with one reference that a till's sale considers, in memory and in the archive. It bounds the work of the sale.
pub const MAX_ORDERS_PER_REFERENCE: usize = 8;

/// How long the totals of different reporters may disagree before a notice is raised.
pub const REVIEW_DELAY_MS: u64 = 24 * 60 * 60_000;

/// A run's change weighs 1, plus 1 for every this many encoded bytes. A new entry with a name and a barcode takes half of that.
pub const RUN_CHANGE_BYTES: usize = 256;

/// How long a store keeps its records beyond [`Class::lasting_limit`]. It is twice the time within which receipts pair.
pub const CROWDED_WINDOW_MS: u64 = ARRIVALS_WINDOW_MS;

/// The classes of records. Each has its own limit, so that a flood of one cannot displace another.
#[derive(Clone, Copy)]
pub enum Class {
    /// Events that wait for the document which they name.
    Pending,
    /// Receipts whose reference names no delivery. Most never will.
    Unannounced,
    /// Voids, voided events, and events that have settled.
    Settled,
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
    /// The units that count against launches. They end with their launch, and have no window.
    Launches,
    /// The time zone, the closed periods, the items with lots and the recalled lots, which are kept for good.
    Books,
}

impl Class {
    pub const ALL: [Self; 19] = [
        Self::Pending,
        Self::Unannounced,
        Self::Settled,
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
        Self::Launches,
        Self::Books,
    ];

    /// How long records of this class are kept: the event window, which is capped for `Arrivals`.
    pub fn window_ms(self, event_window_ms: u64) -> u64 {
        if matches!(self, Self::Arrivals) { event_window_ms.min(ARRIVALS_WINDOW_MS) } else { event_window_ms }
    }

    /// The description of the class in messages to operators.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Pending => "events that wait for their document",
            Self::Unannounced => "receipts without a delivery",
            Self::Settled => "voids and settled events",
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
            Self::Launches => "units that count against launches",
            Self::Books => "closed periods and lots",
            Self::Redated => "counts that a clock correction has moved",
        }
    }

    /// Whether, from model version 10 on, the class's limit applies to each store separately instead of to the whole cluster.
    pub const fn is_per_store(self) -> bool {
        matches!(
            self,
            Self::Pending
                | Self::Unannounced
                | Self::Settled
                | Self::Prepaid
                | Self::Returns
                | Self::Marks
                | Self::Documents
                | Self::Deliveries
        )
    }

    /// The weight above which a store's records are evicted after [`CROWDED_WINDOW_MS`] instead of the full event window. For the classes
    /// that everyday trade fills it is 4 % of the limit, because they would otherwise keep a month of records in every store.
    pub const fn lasting_limit(self) -> u64 {
        match self {
            Self::Unannounced | Self::Prepaid | Self::Documents | Self::Deliveries => self.limit() / 25,
            _ => self.limit(),
        }
    }

    /// The weight at which an operator is warned: 99 % of the limit.
    pub const fn nearly_full(self) -> u64 {
        self.limit() / 100 * 99
    }

    /// The class's maximum total weight. An event takes about 1.4 KB plus 0.5 KB per line, and another entry about 200 bytes.
    pub const fn limit(self) -> u64 {
        match self {
            Self::Pending | Self::Unannounced | Self::Settled | Self::Prepaid | Self::Returns => 50_000,
            Self::Catalog | Self::Carts | Self::References | Self::Deliveries | Self::Arrivals => 500_000,
            Self::Marks | Self::Documents | Self::Runs | Self::Redated | Self::Reviews | Self::Surpluses => {
                100_000
            }
            Self::RunChanges => crate::MAX_RUN_CHANGES,
            Self::Launches | Self::Books => u64::MAX,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recent {
    pub id: u128,
    at: ClusterTime,
    value: Arc<StoredValue>,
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

    pub fn launch_basket(&self) -> Option<&LaunchBasket> {
        if let StoredValue::LaunchBasket(basket) = &*self.value { Some(basket) } else { None }
    }

    /// The store whose limit the record counts against, or the default if it names none.
    fn owner(&self) -> Owner {
        match &*self.value {
            StoredValue::Owned(owner, _) => *owner,
            StoredValue::Event(event) => event.store().map_or_default(Owner::of),
            _ => Owner::default(),
        }
    }

    /// The record's class, what it counts against that class's limit, and the index keys by which it is found.
    fn index_entries(&self) -> (Class, u64, Vec<IndexKey>) {
        let value = self.value.content();
        let (class, weight) = match value {
            StoredValue::Owned(..) => unreachable!("the content has no owner"),
            StoredValue::Event(event) => (class_of(event), event.lines()),
            StoredValue::Code(past) => (Class::Catalog, past.len()),
            StoredValue::Kit(past) => (Class::Catalog, past.iter().map(|(_, parts)| parts.len()).sum()),
            StoredValue::Mark(_) | StoredValue::Preorder(_) => (Class::Marks, 1),
            StoredValue::Merge(_) | StoredValue::Rows(_) => (Class::Catalog, 1),
            StoredValue::Deliveries(transfers) => (Class::Deliveries, transfers.len()),
            StoredValue::Reference(..) => (Class::Deliveries, 1),
            StoredValue::Review(_) => (Class::Reviews, 1),
            StoredValue::Arrivals(arrivals) => {
                let class = if arrivals.awaits_delivery() { Class::Surpluses } else { Class::Arrivals };
                (class, (arrivals.list.len() + arrivals.gains.len()).max(1))
            }
            StoredValue::Time(_) => (Class::Documents, 1),
            StoredValue::Blocked(transfers) => (Class::Documents, transfers.len()),
            StoredValue::Cart(kits) => (Class::Carts, kits.iter().map(|(_, parts)| parts.len()).sum()),
            StoredValue::LooseSets(kits) => (Class::Carts, kits.len()),
            StoredValue::Orders(orders) => (Class::References, orders.len()),
            StoredValue::Redated(_) => (Class::Redated, 1),
            StoredValue::Run(..) | StoredValue::RunChanges(_) => (Class::Runs, 1),
            StoredValue::LaunchBasket(basket) => (Class::Launches, basket.units.len()),
            StoredValue::EndedLaunches(_) => (Class::Launches, 1),
            StoredValue::Books(books) => (Class::Books, books.periods.len()),
            StoredValue::Totals(totals) => (Class::Books, 2 * totals.amounts.len()),
            StoredValue::Averages(averages) => (Class::Books, averages.len()),
            StoredValue::LotItem(_) => (Class::Books, 1),
            StoredValue::StoppedLots(stops) => (Class::Books, stops.len()),
            StoredValue::LotEvent(event) => (Class::Documents, event.rows.len()),
            StoredValue::RunChange(encoded) => {
                (Class::RunChanges, 1 + encoded.as_bytes().len() / RUN_CHANGE_BYTES)
            }
        };
        let keys = if let StoredValue::Event(event) = value { index_keys_of(event) } else { Vec::new() };
        (class, weight as u64, keys)
    }
}

/// The class whose limit a tracked event counts against. It changes when the event stops waiting for its document.
fn class_of(event: &TrackedEvent) -> Class {
    match &event.report {
        Some(Report { what: EventKind::NamedSale(_), .. }) if event.is_pending => Class::Pending,
        Some(report) if event.is_pending && report.what.document().is_none() => Class::Unannounced,
        _ if event.is_pending => Class::Pending,
        Some(Report { what: EventKind::Return(Some(_)), .. }) => Class::Returns,
        _ if !event.handed_over.is_empty() || event.pairing_order().is_some() => Class::Prepaid,
        _ => Class::Settled,
    }
}

/// Every key by which the event can be found: its movements, its notice, and the documents and payments that it waits for or pairs with.
fn index_keys_of(event: &TrackedEvent) -> Vec<IndexKey> {
    let booked = event.booked.iter().map(|original| original.seq);
    let seqs = booked.chain(event.first_booked.iter().map(|(seq, _)| *seq));
    let mut keys = Vec::from_iter(seqs.map(IndexKey::movement));
    keys.extend(event.notice().map(IndexKey::notice));
    keys.extend(event.pairing_order().map(IndexKey::pairing));
    if event.is_pending || !event.handed_over.is_empty() {
        // Both forms are indexed, so that the index stays valid when the model version is raised.
        for matching in [ReferenceMatch::Exact, ReferenceMatch::AnySpelling] {
            keys.extend(event.report.iter().flat_map(|report| awaited_keys(report, matching)));
        }
    }
    if let (Some(report), Class::Unannounced) = (&event.report, class_of(event)) {
        keys.extend(report.goods.iter().map(|(item, _)| IndexKey::unannounced(&report.store, item)));
    }
    // These are the hand-overs that `RecentTable::prepaid_after` finds.
    let sold_at_payment = event.handed_over.iter().filter(|line| line.sale.is_none() && !line.is_dated);
    keys.extend(sold_at_payment.map(|line| IndexKey::payment(line.row, line.paid_seq.0)));
    keys
}

#[derive(Default)]
pub struct RecentTable {
    records: Slab<Recent>,
    by_age: [BTreeSet<(ClusterTime, u128)>; Class::ALL.len()],
    weights: [u64; Class::ALL.len()],
    shares: [Shares; Class::ALL.len()],
    event_index: BTreeSet<(IndexKey, u128)>,
    pub launch_totals: LaunchTotals,
}

impl RecentTable {
    fn value(&self, id: u128) -> Option<&StoredValue> {
        Some(self.records.get(self.records.find(Uuid::from_u128(id))?).value.content())
    }

    pub fn has_indexed_events(&self) -> bool {
        !self.event_index.is_empty()
    }

    /// The events under an index key, with their ids.
    pub fn events_under(&self, key: IndexKey) -> impl Iterator<Item = (u128, &TrackedEvent)> {
        self.event_index
            .range((key, 0)..=(key, u128::MAX))
            .filter_map(|&(_, id)| Some((id, self.events().get(id)?)))
    }

    /// The hand-overs on `row` whose sale is still booked at the time of an undated payment that follows the ledger record `seen`.
    pub fn prepaid_after(&self, row: RowSlot, seen: Seq) -> impl Iterator<Item = (u128, &TrackedEvent)> {
        let keys =
            (IndexKey::payment(row, seen.0), u128::MAX)..=(IndexKey::payment(row, u64::MAX), u128::MAX);
        self.event_index.range(keys).filter_map(|&(_, id)| Some((id, self.events().get(id)?)))
    }

    /// The event that the ledger record `seq` was booked for.
    pub fn event_with(&self, seq: Seq) -> Option<(u128, &TrackedEvent)> {
        self.events_under(IndexKey::movement(seq)).next()
    }

    /// If `seq` is from the first booking of an event that has since been booked again, the movements that have replaced it.
    pub fn rebooked(&self, seq: Seq) -> Option<Vec<Original>> {
        let (_, event) = self.event_with(seq)?;
        let (_, item) = event.first_booked.iter().find(|(first, _)| *first == seq)?;
        let is_named = |movement: &&Original| item.as_ref().is_none_or(|item| *item == movement.row.item);
        // Sequence numbers only grow, so a later booking starts after the last record of the first one.
        let is_replaced = event.booked.first()?.seq > event.first_booked.last()?.0;
        is_replaced.then(|| event.booked.iter().filter(is_named).cloned().collect())
    }

    /// Follows a chain of voids: yields `id`, then the event that it voids, and so on, up to [`MAX_VOID_CHAIN`] steps.
    pub fn chain(&self, id: u128) -> impl Iterator<Item = u128> {
        std::iter::successors(Some(id), |&id| self.events().get(id)?.voided_event()).take(MAX_VOID_CHAIN + 1)
    }

    #[inline]
    pub fn weight(&self, class: Class) -> u64 {
        self.weights[class as usize]
    }

    #[inline]
    pub fn has_pending(&self) -> bool {
        self.weight(Class::Pending) + self.weight(Class::Unannounced) > 0
    }

    pub const fn shares(&self, class: Class) -> &Shares {
        &self.shares[class as usize]
    }

    pub fn count(&self, class: Class) -> u64 {
        self.by_age[class as usize].len() as u64
    }

    /// Each count whose time was moved because the clock stepped back, with the time at which that happened.
    pub fn redated_counts(&self) -> impl Iterator<Item = (ClusterTime, &RedatedCount)> {
        self.by_age[Class::Redated as usize].iter().filter_map(|&(at, id)| match self.value(id)? {
            StoredValue::Redated(count) => Some((at, &**count)),
            _ => None,
        })
    }

    /// When the oldest record of a class was stored.
    pub fn oldest(&self, class: Class) -> Option<ClusterTime> {
        self.by_age[class as usize].first().map(|&(at, _)| at)
    }

    pub fn oldest_review(&self) -> Option<&Review> {
        let &(_, id) = self.by_age[Class::Reviews as usize].first()?;
        if let StoredValue::Review(review) = self.value(id)? { Some(review) } else { None }
    }

    /// Replaces or removes a record, updates the indexes, and returns the previous record. Rules write through `RecentWriter` instead,
    /// which also updates the digest and the undo log.
    pub fn set(&mut self, id: u128, record: Option<Recent>) -> Option<Recent> {
        let old = self.records.find(Uuid::from_u128(id)).map(|ix| self.records.remove(ix));
        if let Some(old) = &old {
            let (class, weight, keys) = old.index_entries();
            self.by_age[class as usize].remove(&(old.at, id));
            self.weights[class as usize] -= weight;
            if class.is_per_store() {
                self.shares[class as usize].remove(class, old.owner(), (old.at, id), weight);
            }
            keys.into_iter().for_each(|key| _ = self.event_index.remove(&(key, id)));
            if let Some(basket) = old.launch_basket() {
                self.launch_totals.remove(id, basket);
            }
        }
        if let Some(record) = record {
            let (class, weight, keys) = record.index_entries();
            self.by_age[class as usize].insert((record.at, id));
            self.weights[class as usize] += weight;
            if class.is_per_store() {
                self.shares[class as usize].add(class, record.owner(), (record.at, id), weight);
            }
            self.event_index.extend(keys.into_iter().map(|key| (key, id)));
            if let Some(basket) = record.launch_basket() {
                self.launch_totals.add(id, basket);
            }
            self.records.insert(record);
        }
        old
    }

    pub fn frozen(&self) -> Paged<Option<Recent>> {
        self.records.slots()
    }
}
