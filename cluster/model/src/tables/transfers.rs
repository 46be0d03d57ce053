//! The table of transfers between stores: those in transit, and ended ones until their retention window is over.
//!
//! The transfer and expiry commands change it. It also keeps the per-item totals with which the audit balances transfers.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Bound, RangeBounds};

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use super::digest::DigestInput;
use super::list_index::ListIndex;
use super::rows::{RowNames, RowPages};
use super::{DigestKind, RowSlot, TransferSlot, digest};
use crate::collections::paged::Paged;
use crate::collections::slab::{Identified, Slab};
use crate::collections::sum_tree::SumTree;
use crate::types::replies::detail::TransferExtension;
use crate::{
    BlockedGoods, ClusterTime, Incoming, MAX_TOTAL, Reference, Seq, StoreId, TaggedTransfer, TransferDetail,
    TransferId, TransferStatus, UtcMillis, spelling_key,
};

/// The most open and ended transfers to a row that one reference finds. They bound the work of a receipt.
const MAX_OPEN_PER_REFERENCE: usize = 16;
pub const MAX_ENDED_PER_REFERENCE: usize = 8;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    pub id: TransferId,
    /// The hash of the request, which distinguishes a retry from a reuse of the id.
    pub content: u64,
    /// The slots of the source and destination rows, which stay valid even if the rows are removed.
    pub from: RowSlot,
    pub to: RowSlot,
    pub status: TransferStatus,
    pub qty: u64,
    pub received: u64,
    pub shortfall: u64,
    pub returned: u64,
    /// The sequence number of the last movement that created the transfer. It is unique, so it breaks ties between equal end times.
    pub made_seq: u64,
    /// The sequence number of the transfer's most recent movement.
    pub last_seq: u64,
    /// The start of the transfer's retention window, or `None` while goods are in transit.
    pub ended_at: Option<ClusterTime>,
    /// A snapshot stores this apart from the transfer, whose encoding predates it.
    #[serde(skip)]
    pub detail: Option<Box<TransferDetail>>,
    #[serde(skip)]
    pub tagged: TaggedTransfer,
}

impl Identified for Transfer {
    fn uuid(&self) -> Uuid {
        self.id.uuid()
    }
}

impl Transfer {
    /// A transfer whose units are all in transit. `seq` is the movement that created it.
    pub fn shipped(
        (id, content): (TransferId, u64),
        (from, to): (RowSlot, RowSlot),
        qty: u64,
        seq: Seq,
    ) -> Self {
        Self {
            id,
            content,
            from,
            to,
            status: TransferStatus::Shipped,
            qty,
            received: 0,
            shortfall: 0,
            returned: 0,
            made_seq: seq.0,
            last_seq: seq.0,
            ended_at: None,
            detail: None,
            tagged: TaggedTransfer::default(),
        }
    }

    pub fn in_transit(&self) -> u64 {
        self.qty - self.received - self.shortfall - self.returned
    }

    /// Whether the goods come from a supplier. `from` then equals `to`.
    pub fn is_delivery(&self) -> bool {
        self.detail.as_ref().is_some_and(|detail| detail.is_delivery)
    }

    /// The fields that are encoded separately from the detail (blocked goods and excess units), or `None` if neither is set.
    pub fn extension(&self) -> Option<TransferExtension> {
        self.detail.as_ref()?.extension()
    }

    /// The units that arrived beyond those shipped.
    pub fn excess(&self) -> u64 {
        self.detail.as_ref().map_or(0, |detail| detail.excess)
    }

    pub fn blocked(&self) -> Option<&BlockedGoods> {
        self.detail.as_ref()?.blocked.as_deref()
    }

    /// Whether the transfer has units in transit that will be sellable when they arrive.
    pub fn is_incoming(&self) -> bool {
        self.ended_at.is_none() && self.blocked().is_none() && !self.is_request()
    }

    /// Whether this is a request: a transfer that was asked for and never shipped. It may be open or cancelled.
    pub const fn is_request(&self) -> bool {
        self.qty == 0 && self.tagged.requested.is_some()
    }

    pub fn expected_at(&self) -> Option<UtcMillis> {
        self.detail.as_ref()?.expected_at
    }

    /// The rows that the goods leave and arrive at. A delivery has only one.
    fn rows(&self) -> impl Iterator<Item = RowSlot> + use<> {
        (self.from != self.to).then_some(self.from).into_iter().chain([self.to])
    }

    /// The units that are still in transit. `to` is the id of the destination store.
    pub fn incoming(&self, to: StoreId) -> Incoming {
        Incoming { transfer: self.id, to, qty: self.in_transit(), expected_at: self.expected_at() }
    }

    /// Whether the received, shortfall and returned quantities fit within the quantity sent.
    pub fn is_consistent(&self) -> bool {
        let gone = self.received.checked_add(self.shortfall).and_then(|gone| gone.checked_add(self.returned));
        gone.is_some_and(|gone| gone <= self.qty)
    }

    pub fn digest(&self, names: impl Fn(RowSlot) -> RowNames) -> u128 {
        let (from, to) = (names(self.from), names(self.to));
        let numbers = [
            self.content,
            self.status as u64,
            self.qty,
            self.received,
            self.shortfall,
            self.returned,
            self.made_seq,
            self.last_seq,
        ];
        DigestInput::new()
            .wide(self.id.uuid().as_u128())
            .wide(from.store)
            .wide(to.store)
            .wide(from.item)
            .numbers(&numbers)
            .optional(self.ended_at.map(|at| at.0))
            .hash(DigestKind::Transfer)
            .wrapping_add(digest::of_tagged(DigestKind::TaggedTransfer, self.id.uuid(), self.tagged.if_any()))
            .wrapping_add(digest::of_optional(DigestKind::TransferDetail, self.id, self.detail.as_ref()))
            .wrapping_add(digest::of_optional(
                DigestKind::TransferExtension,
                self.id,
                self.extension().as_ref(),
            ))
    }
}

/// An item's transfer totals that cannot be derived from live rows and retained transfers. The audit needs them to check that every
/// unit sent has arrived, is in transit or was booked as a shortfall.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemSums {
    /// The total shortfall of all transfers so far. It never exceeds `MAX_TOTAL`.
    pub shortfall: u64,
    /// The total that removed rows had sent to other stores, minus the total that they had received from them.
    pub net_out: i128,
}

impl ItemSums {
    /// The item's contribution to the digest, which is 0 if both totals are 0.
    pub fn digest(&self, item: u128) -> u128 {
        if *self == Self::default() {
            return 0;
        }
        let net_out = self.net_out.cast_unsigned();
        DigestInput::new().wide(item).wide(net_out).numbers(&[self.shortfall]).hash(DigestKind::ItemSums)
    }
}

/// The open transfers to one row.
#[derive(Default)]
struct Arrivals {
    qty: u128,
    /// The hash of each transfer's reference, and its slot.
    slots: BTreeSet<(u32, TransferSlot)>,
}

/// The hash by which a reference is indexed, or 0 for none. All spellings of a reference, such as `ALB-080` and `alb 80`, share it.
pub fn hash_of(reference: Option<&Reference>) -> u32 {
    reference.map_or(0, |reference| xxh3_64(spelling_key(reference.as_str()).as_bytes()) as u32)
}

/// The transfer's key in `Transfers::by_reference`, or `None` if it has no reference or has not been shipped.
fn reference_key(transfer: &Transfer) -> Option<(RowSlot, u32, bool, u64)> {
    let reference = transfer.tagged.reference.as_ref().filter(|_| !transfer.is_request())?;
    Some((transfer.to, hash_of(Some(reference)), transfer.ended_at.is_none(), transfer.made_seq))
}

#[derive(Default)]
pub struct Transfers {
    transfers: Slab<Transfer, TransferSlot>,
    ended: BTreeSet<(ClusterTime, u64, TransferSlot)>,
    pub lists: ListIndex<u64, TransferSlot>,
    /// The incoming units that have a date, by the slot of their destination row and then by that date.
    dated: SumTree<(RowSlot, i64)>,
    /// The transfers with incoming goods, by the slot of their destination row.
    arriving: BTreeMap<RowSlot, Arrivals>,
    /// By row slot, whether `arriving` has the row. It saves a tree look-up in every view of a row, since most rows expect nothing.
    has_arrivals: Vec<bool>,
    /// The quantity in transit to or from each row, by row slot. It is a `u128` because many stores can send to one row, so the sum
    /// can exceed `MAX_TOTAL`.
    under_way: BTreeMap<RowSlot, u128>,
    sums: Paged<ItemSums>,
    /// The transfers with a reference: by destination, the hash of the reference, whether they are open, and creation.
    by_reference: BTreeMap<(RowSlot, u32, bool, u64), TransferSlot>,
    /// The size of the ended transfers' reports.
    ended_report_bytes: usize,
    open_requests: u64,
}

impl Transfers {
    pub fn find(&self, id: TransferId) -> Option<TransferSlot> {
        self.transfers.find(id.uuid())
    }

    pub fn slot(&self, ix: TransferSlot) -> Option<&Transfer> {
        self.transfers.slot(ix)
    }

    pub fn get(&self, ix: TransferSlot) -> &Transfer {
        self.transfers.get(ix)
    }

    /// Adds a transfer with a new id and returns its slot.
    pub fn insert(&mut self, transfer: Transfer) -> TransferSlot {
        let ix = self.transfers.insert(transfer);
        self.add_to_indexes(ix);
        ix
    }

    /// Changes a transfer and updates every index.
    pub fn change(&mut self, ix: TransferSlot, change: impl FnOnce(&mut Transfer)) {
        self.remove_from_indexes(ix);
        change(self.transfers.get_mut(ix));
        self.add_to_indexes(ix);
    }

    pub fn evict(&mut self, ix: TransferSlot) -> Transfer {
        self.remove_from_indexes(ix);
        self.transfers.remove(ix)
    }

    fn add_to_indexes(&mut self, ix: TransferSlot) {
        self.lists.changed.insert(ix);
        let transfer = self.transfers.get(ix);
        self.by_reference.extend(reference_key(transfer).map(|key| (key, ix)));
        if let Some(at) = transfer.ended_at {
            self.ended_report_bytes += transfer.tagged.reports.bytes();
            self.ended.insert((at, transfer.made_seq, ix));
            return;
        }
        self.open_requests += u64::from(transfer.is_request());
        let qty = u128::from(transfer.in_transit());
        if transfer.is_incoming() {
            let arrivals = self.arriving.entry(transfer.to).or_default();
            self.has_arrivals.resize(self.has_arrivals.len().max(transfer.to.index() + 1), false);
            self.has_arrivals[transfer.to.index()] = true;
            arrivals.qty += qty;
            arrivals.slots.insert((hash_of(transfer.tagged.reference.as_ref()), ix));
            if let Some(at) = transfer.expected_at() {
                self.dated.update((transfer.to, at.0), |sum| sum + qty);
            }
        }
        for row in transfer.rows() {
            *self.under_way.entry(row).or_default() += qty;
        }
    }

    fn remove_from_indexes(&mut self, ix: TransferSlot) {
        self.lists.changed.insert(ix);
        let transfer = self.transfers.get(ix);
        if let Some(key) = reference_key(transfer) {
            self.by_reference.remove(&key);
        }
        if let Some(at) = transfer.ended_at {
            self.ended_report_bytes -= transfer.tagged.reports.bytes();
            self.ended.remove(&(at, transfer.made_seq, ix));
            return;
        }
        self.open_requests -= u64::from(transfer.is_request());
        let qty = u128::from(transfer.in_transit());
        if transfer.is_incoming()
            && let Some(arrivals) = self.arriving.get_mut(&transfer.to)
        {
            arrivals.qty -= qty;
            arrivals.slots.remove(&(hash_of(transfer.tagged.reference.as_ref()), ix));
            if let Some(at) = transfer.expected_at() {
                self.dated.update((transfer.to, at.0), |sum| sum - qty);
            }
            if arrivals.slots.is_empty() {
                self.arriving.remove(&transfer.to);
                self.has_arrivals[transfer.to.index()] = false;
            }
        }
        for row in transfer.rows() {
            let rest = self.under_way.get(&row).map_or(0, |sum| sum - qty);
            if rest == 0 {
                self.under_way.remove(&row);
            } else {
                self.under_way.insert(row, rest);
            }
        }
    }

    #[inline]
    fn arrivals(&self, row: RowSlot) -> Option<&Arrivals> {
        if *self.has_arrivals.get(row.index())? { self.arriving.get(&row) } else { None }
    }

    /// The quantity in transit to a row.
    pub fn incoming(&self, row: RowSlot) -> u128 {
        self.arrivals(row).map_or(0, |arrivals| arrivals.qty)
    }

    /// The transfers with goods in transit to a row, in an order that can differ between members.
    pub fn arriving_at(&self, row: RowSlot) -> impl Iterator<Item = &Transfer> {
        self.arrivals(row).into_iter().flat_map(|arrivals| &arrivals.slots).map(|&(_, ix)| self.get(ix))
    }

    /// Like `arriving_at`, for the transfers whose reference has the same hash as `reference`.
    pub fn arriving_with_reference(
        &self,
        row: RowSlot,
        reference: &Reference,
    ) -> impl Iterator<Item = &Transfer> {
        let hash = hash_of(Some(reference));
        let keys = (hash, TransferSlot::default())..=(hash, TransferSlot::MAX);
        let matching = self.arrivals(row).map(|arrivals| arrivals.slots.range(keys));
        matching.into_iter().flatten().map(|&(_, ix)| self.get(ix))
    }

    /// The transfers to `row` that a receipt with `reference`, in any spelling, may belong to: the 16 oldest open and 8 newest ended.
    pub fn with_reference(&self, row: RowSlot, reference: &Reference) -> impl Iterator<Item = TransferSlot> {
        let hash = hash_of(Some(reference));
        let range =
            |is_open| self.by_reference.range((row, hash, is_open, 0)..=(row, hash, is_open, u64::MAX));
        let oldest_open = range(true).take(MAX_OPEN_PER_REFERENCE);
        let newest_ended = range(false).rev().take(MAX_ENDED_PER_REFERENCE);
        // Different references can share a hash, so each one is compared.
        let key = spelling_key(reference.as_str());
        let has_key = move |known: &Reference| spelling_key(known.as_str()) == key;
        let slots = oldest_open.chain(newest_ended).map(|(_, ix)| *ix);
        slots.filter(move |&ix| self.get(ix).tagged.reference.as_ref().is_some_and(&has_key))
    }

    /// The units expected at `row` within `times`, capped at `MAX_TOTAL`: those due by the range's end, less those due before its start.
    pub fn due_within(&self, row: RowSlot, times: impl RangeBounds<UtcMillis>) -> u64 {
        if self.arrivals(row).is_none() {
            return 0;
        }
        let from = (times.start_bound(), Bound::Unbounded);
        let until = (Bound::Unbounded, times.end_bound());
        // Both prefix sums also include all earlier rows, which cancel out.
        let early =
            self.dated.prefix_sum(|(to, at)| to < row || (to == row && !from.contains(&UtcMillis(at))));
        let due = self.dated.prefix_sum(|(to, at)| to < row || (to == row && until.contains(&UtcMillis(at))));
        due.saturating_sub(early).min(MAX_TOTAL.into()) as u64
    }

    /// The earliest date by which the dated transfers to `row` add up to `qty` units, or `None` if they never do. `qty` must not be 0.
    pub fn arrival_of(&self, row: RowSlot, qty: u64) -> Option<UtcMillis> {
        let of_earlier_rows = self.dated.prefix_sum(|(to, _)| to < row);
        let (to, at) = self.dated.key_reaching(of_earlier_rows + u128::from(qty))?;
        (to == row).then_some(UtcMillis(at))
    }

    /// The quantity in transit to or from a row.
    pub fn in_transit_on(&self, row: RowSlot) -> u128 {
        self.under_way.get(&row).copied().unwrap_or_default()
    }

    /// The end time and slot of the next ended transfer to evict.
    pub fn first_ended(&self) -> Option<(ClusterTime, TransferSlot)> {
        self.ended.first().map(|&(at, _, ix)| (at, ix))
    }

    /// The approximate memory of the ended transfers, which counts against the limit on recent history. It decides eviction, so
    /// changing it needs a new model version.
    pub fn ended_bytes(&self) -> u64 {
        (256 * self.ended.len() + self.ended_report_bytes) as u64
    }

    /// The number of transfers with goods in transit.
    pub fn open_count(&self) -> u64 {
        (self.transfers.len() - self.ended.len()) as u64 - self.open_requests
    }

    #[inline]
    pub const fn has_open_requests(&self) -> bool {
        self.open_requests > 0
    }

    /// The audit totals of the item with this interned number.
    pub fn sums(&self, item: u32) -> ItemSums {
        if (item as usize) < self.sums.len() { *self.sums.get(item) } else { ItemSums::default() }
    }

    pub fn set_sums(&mut self, item: u32, sums: ItemSums) {
        self.sums.grow_to(item as usize + 1);
        *self.sums.get_mut(item) = sums;
    }

    /// A copy of the transfers and the per-item totals without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> (Paged<Option<Transfer>>, Paged<ItemSums>) {
        (self.transfers.slots(), self.sums.clone())
    }
}

/// For the audit: by item, the units that were sent but have not arrived, are not in transit and are no shortfall. It should be empty.
pub fn unbalanced_items(
    rows: &RowPages,
    transfers: &Paged<Option<Transfer>>,
    sums: &Paged<ItemSums>,
) -> BTreeMap<u32, i128> {
    let mut open: BTreeMap<u32, i128> = BTreeMap::new();
    for row in rows.iter().filter(|row| !row.removed && row.net_out() != 0) {
        *open.entry(row.item).or_default() += row.net_out();
    }
    for transfer in transfers.iter().flatten().filter(|transfer| !transfer.is_delivery()) {
        *open.entry(rows.get(transfer.from).item).or_default() -= i128::from(transfer.in_transit());
    }
    for (item, sums) in (0..).zip(sums.iter()).filter(|(_, sums)| **sums != ItemSums::default()) {
        *open.entry(item).or_default() += sums.net_out - i128::from(sums.shortfall);
    }
    open.retain(|_, units| *units != 0);
    open
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_transit_totals_track_transfer_changes() {
        let transfer = |seq: u64, from: u32, to: u32, qty| {
            let id = TransferId::from_uuid(Uuid::from_u128(u128::from(seq)));
            Transfer::shipped((id, 0), (RowSlot::from(from), RowSlot::from(to)), qty, Seq(seq))
        };
        let mut transfers = Transfers::default();
        let first = transfers.insert(transfer(1, 10, 11, 5));
        let second = transfers.insert(transfer(2, 11, 12, u64::MAX));
        assert_eq!(
            [10, 11, 12, 13].map(|row| transfers.in_transit_on(RowSlot::from(row))),
            [5, u128::from(u64::MAX) + 5, u128::from(u64::MAX), 0]
        );
        transfers.change(first, |transfer| transfer.received = 3);
        transfers.change(second, |transfer| transfer.ended_at = Some(ClusterTime(9)));
        assert_eq!([10, 11, 12].map(|row| transfers.in_transit_on(RowSlot::from(row))), [2, 2, 0]);
        assert_eq!((transfers.open_count(), transfers.first_ended()), (1, Some((ClusterTime(9), second))));
        transfers.evict(second);
        assert_eq!((transfers.first_ended(), transfers.find(transfer(2, 0, 0, 0).id)), (None, None));
    }
}
