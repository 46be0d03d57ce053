//! The table of stock rows, indexed by key, and by store and by item in creation order.
//!
//! Commands change a row's balances only by booking a movement. The ledger replay reuses the row type and its digest.

pub mod extras;
pub mod supply;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use self::extras::RowExtra;
use self::supply::SupplyIndex;
use super::digest::DigestInput;
use super::row_times::{narrow, widen};
use super::{DigestKind, RowSlot};
use crate::collections::index::{Index, IndexBuilder};
use crate::collections::interner::Interner;
use crate::collections::paged::Paged;
use crate::collections::u56::U56;
use crate::{ItemId, MAX_TOTAL, Policy, RowDetail, RowKey, RowView, Seq, StoreId};

/// A stored stock row. Every field can be rebuilt from the ledger.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub store: u32,
    pub item: u32,
    pub available: i64,
    pub reserved: u64,
    pub version: U56,
    pub last_seq: u64,
    pub opening: U56,
    pub received: U56,
    pub adjusted: i64,
    pub counted: i64,
    pub transferred_in: U56,
    pub transferred_out: U56,
    pub sold: U56,
    pub safety_stock: U56,
    pub backorder_limit: U56,
    pub retired: bool,
    /// The creation number. A row that is removed and created again gets a new one.
    pub number: Number,
    /// Whether the row has been removed. It keeps its slot, because holds and transfers may still refer to it, and reuses that slot
    /// if it is created again.
    pub removed: bool,
}

const _: () = assert!(size_of::<Row>() == 112);

/// Stock rows, stored in pages of 2 KiB. With 4 KiB pages, writes during a snapshot of millions of rows cost 50 % more, because the
/// copied pages need fresh memory from the kernel.
pub type RowPages = Paged<Row, 18, RowSlot>;

impl Row {
    pub fn new((store, item): (u32, u32), number: Number, opening: u64) -> Self {
        Self {
            store,
            item,
            available: signed(opening),
            reserved: 0,
            version: U56::default(),
            last_seq: 0,
            opening: U56::of(opening),
            received: U56::default(),
            adjusted: 0,
            counted: 0,
            transferred_in: U56::default(),
            transferred_out: U56::default(),
            sold: U56::default(),
            safety_stock: U56::default(),
            backorder_limit: U56::default(),
            retired: false,
            number,
            removed: false,
        }
    }

    pub fn policy(&self) -> Policy {
        Policy { safety_stock: self.safety_stock.get(), backorder_limit: self.backorder_limit.get() }
    }

    pub fn set_policy(&mut self, policy: Policy) {
        self.safety_stock = U56::of(policy.safety_stock);
        self.backorder_limit = U56::of(policy.backorder_limit);
    }

    pub fn on_hand(&self) -> i64 {
        self.available.saturating_add_unsigned(self.reserved)
    }

    /// Whether units were booked onto the row after its removal, which only model version 7 allows.
    pub fn has_stranded_units(&self) -> bool {
        self.removed && (self.available != 0 || self.reserved != 0)
    }

    /// The quantity that a new hold could reserve.
    pub fn sellable(&self) -> i64 {
        self.sendable().saturating_add_unsigned(self.backorder_limit.get())
    }

    /// The sellable quantity that readers see, which is 0 for a retired row.
    #[inline]
    pub fn offered(&self) -> i64 {
        if self.retired { 0 } else { self.sellable() }
    }

    /// Whether the row exists and has units to sell, which is the condition for being in the supply index.
    #[inline]
    pub fn has_supply(&self) -> bool {
        self.offered() > 0 && !self.removed
    }

    /// Whether more is reserved or sold than the stock, the backorder limit and the pre-ordered units cover.
    pub fn is_oversold(&self, preordered: u64) -> bool {
        self.shortage() > self.backorder_limit.get() + preordered
    }

    /// The units that are reserved or sold beyond those on hand.
    #[inline]
    pub fn shortage(&self) -> u64 {
        self.available.min(0).unsigned_abs()
    }

    /// Whether a hold can reserve `qty` units: they are sellable, and the reserved total stays within `MAX_TOTAL`.
    pub fn may_reserve(&self, qty: u64) -> bool {
        self.sellable() >= signed(qty) && self.reserved + qty <= MAX_TOTAL
    }

    /// The quantity that a transfer could send: available stock minus safety stock.
    pub fn sendable(&self) -> i64 {
        self.available.saturating_sub_unsigned(self.safety_stock.get())
    }

    /// Whether available and on hand stay within `MAX_TOTAL` after a change of `delta`.
    pub fn can_change_by(&self, delta: i64) -> bool {
        let fits =
            |total: i64| total.checked_add(delta).is_some_and(|total| total.unsigned_abs() <= MAX_TOTAL);
        fits(self.available) && fits(self.on_hand())
    }

    /// The on-hand quantity that the lifetime totals imply: opening + received + adjusted + counted + in − out − sold.
    pub fn accounted(&self) -> i128 {
        let plus = i128::from(self.opening) + i128::from(self.received) + i128::from(self.transferred_in);
        let minus = i128::from(self.transferred_out) + i128::from(self.sold);
        plus + i128::from(self.adjusted) + i128::from(self.counted) - minus
    }

    /// The net change in physical stock since the row was created: the on-hand quantity minus opening stock and count corrections.
    pub fn net_changes(&self) -> i64 {
        self.on_hand() - signed(self.opening.get()) - self.counted
    }

    /// The total sent to other stores minus the total received from them.
    pub fn net_out(&self) -> i128 {
        i128::from(self.transferred_out) - i128::from(self.transferred_in)
    }

    pub fn digest(&self, names: RowNames) -> u128 {
        let numbers = [
            self.available.cast_unsigned(),
            self.reserved,
            self.version.get(),
            self.last_seq,
            self.opening.get(),
            self.received.get(),
            self.adjusted.cast_unsigned(),
            self.counted.cast_unsigned(),
            self.transferred_in.get(),
            self.transferred_out.get(),
            self.sold.get(),
            self.safety_stock.get(),
            self.backorder_limit.get(),
            u64::from(self.retired),
            self.number.get(),
        ];
        DigestInput::new().wide(names.store).wide(names.item).numbers(&numbers).hash(DigestKind::Row)
    }
}

/// A row's creation number: the number of rows created before it. It has 48 bits, so that it fits in the row's padding.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Number([u8; 6]);

impl Number {
    pub fn get(self) -> u64 {
        widen(self.0)
    }

    /// The next creation number. It panics after 2^48 rows, which takes nine years at a million new rows per second.
    pub fn next(self) -> Self {
        Self(narrow(self.get() + 1).expect("fewer than 2^48 rows are made"))
    }
}

/// Converts a total to a signed integer. It always fits, because totals are limited to 53 bits.
pub fn signed(total: u64) -> i64 {
    i64::try_from(total).expect("totals fit 53 bits")
}

/// The hashes of a row's store id and item id, which represent them in digests.
#[derive(Clone, Copy)]
pub struct RowNames {
    pub store: u128,
    pub item: u128,
}

/// The table of rows and its indexes. A row's slot is the same on every member and never changes, because archived records refer
/// to rows by slot.
#[derive(Clone, Default)]
pub struct Rows {
    rows: RowPages,
    /// The index by key. It includes removed rows.
    index: Index<RowSlot>,
    /// Live rows by store and by item, in creation order.
    by_store: Vec<Vec<RowSlot>>,
    by_item: Vec<Vec<RowSlot>>,
    /// See [`Self::roster`]. A store that has never lost a row is left out, because its list in `by_store` is the same.
    rosters: BTreeMap<u32, Vec<RowSlot>>,
    supply: SupplyIndex,
    live: u64,
    next_number: Number,
}

/// A row's hash in the key index, from its store number and the hash of its item id. Using that hash saves an interner look-up.
#[expect(clippy::cast_possible_truncation, reason = "half of a hash spreads as well")]
pub fn spread(store: u32, item: u128) -> u64 {
    xxh3_64(&(u64::from(store) ^ item as u64).to_le_bytes())
}

impl Rows {
    /// The slot of the row that has this hash and satisfies `has_key`, even if the row has been removed.
    pub fn find(&self, hash: u64, has_key: impl Fn(&Row) -> bool) -> Option<RowSlot> {
        self.index.find(hash, |ix| has_key(self.rows.get(ix)))
    }

    /// The probable slot of a row, for prefetching. It reads only the hash index, so a collision can return another row's slot.
    pub fn glance(&self, hash: u64) -> Option<RowSlot> {
        self.index.glance(hash)
    }

    pub fn get(&self, ix: RowSlot) -> &Row {
        self.rows.get(ix)
    }

    /// The caller must call [`Self::index_supply`] if it changes [`Row::has_supply`].
    pub fn get_mut(&mut self, ix: RowSlot) -> &mut Row {
        self.rows.get_mut(ix)
    }

    /// Updates the supply index after the row in slot `ix` was changed through [`Self::get_mut`].
    pub fn index_supply(&mut self, ix: RowSlot) {
        self.supply.update(self.rows.get(ix));
    }

    pub const fn supply(&self) -> &SupplyIndex {
        &self.supply
    }

    /// Creates a row and returns its slot. A row that was removed earlier gets its old slot back.
    pub fn create(&mut self, hash: u64, (store, item): (u32, u32), opening: u64) -> RowSlot {
        let row = Row::new((store, item), self.next_number, opening);
        if let Some(ix) = self.find(hash, |old| (old.store, old.item) == (store, item)) {
            *self.rows.get_mut(ix) = row;
            self.add_to_indexes(ix);
            return ix;
        }
        let ix = self.rows.push(row);
        self.index.insert(hash, ix);
        if let Some(roster) = self.rosters.get_mut(&store) {
            roster.push(ix);
        }
        self.add_to_indexes(ix);
        ix
    }

    /// Restores the previous value of a row, to roll back a transaction.
    pub fn put_back(&mut self, ix: RowSlot, old: Row) {
        let is_removed = self.rows.get(ix).removed;
        let was_removed = old.removed;
        if was_removed && !is_removed {
            self.remove(ix);
        }
        *self.rows.get_mut(ix) = old;
        self.index_supply(ix);
        if is_removed && !was_removed {
            self.add_to_indexes(ix);
        }
    }

    /// Removes the last slot, to roll back the creation of its row.
    pub fn pop(&mut self, items: &Interner<ItemId>) {
        let ix = RowSlot::from(u32::try_from(self.rows.len() - 1).expect("fewer than 2^32 rows"));
        self.remove(ix);
        let row = self.rows.pop().expect("the row was added");
        self.rosters.get_mut(&row.store).and_then(Vec::pop);
        self.index.remove(spread(row.store, items.hash(row.item)), ix);
    }

    pub fn next_number(&self) -> Number {
        self.next_number
    }

    /// Rewinds the next creation number after a rollback, because the ledger replay expects the numbers to have no gaps.
    pub fn reset_next_number(&mut self, number: Number) {
        self.next_number = number;
    }

    /// Marks a row as removed and takes it out of the lists of live rows. It keeps its slot, and its place in the store's roster.
    pub fn remove(&mut self, ix: RowSlot) {
        let row = self.rows.get_mut(ix);
        row.removed = true;
        self.supply.update(row);
        let Row { store, item, number, .. } = *row;
        // The store's list of live rows is about to differ from its roster, so the roster needs a copy of its own.
        self.rosters.entry(store).or_insert_with(|| list_of(&mut self.by_store, store).clone());
        let rows = &self.rows;
        for list in [list_of(&mut self.by_store, store), list_of(&mut self.by_item, item)] {
            if let Ok(at) = list.binary_search_by_key(&number, |&ix| rows.get(ix).number) {
                list.remove(at);
            }
        }
        self.live -= 1;
    }

    fn add_to_indexes(&mut self, ix: RowSlot) {
        let row = self.rows.get(ix);
        let Row { store, item, number, .. } = *row;
        self.next_number = self.next_number.max(number.next());
        self.supply.update(row);
        let rows = &self.rows;
        for list in [list_of(&mut self.by_store, store), list_of(&mut self.by_item, item)] {
            // The row nearly always belongs at the end.
            let is_last = list.last().is_none_or(|&last| rows.get(last).number < number);
            let before = |&other: &RowSlot| rows.get(other).number < number;
            let at = if is_last { list.len() } else { list.partition_point(before) };
            // Doubling would leave a quarter of the lists' memory unused.
            if list.len() == list.capacity() {
                list.reserve_exact(list.len() / 8 + 1);
            }
            list.insert(at, ix);
        }
        self.live += 1;
    }

    /// The number of rows that are not removed.
    pub fn count(&self) -> u64 {
        self.live
    }

    /// The number of slots, including those of removed rows.
    pub fn slot_count(&self) -> u64 {
        self.rows.len() as u64
    }

    pub fn of_store(&self, store: u32) -> &[RowSlot] {
        self.by_store.get(store as usize).map_or(&[], Vec::as_slice)
    }

    /// All slots of a store in ascending order, including those of removed rows. A slot's position in it never changes.
    pub fn roster(&self, store: u32) -> &[RowSlot] {
        self.rosters.get(&store).map_or_else(|| self.of_store(store), Vec::as_slice)
    }

    /// The position of a row in its store's [`Self::roster`]. It never changes, so agreements use it as the row's bit number.
    pub fn ordinal(&self, ix: RowSlot) -> usize {
        self.roster(self.rows.get(ix).store).partition_point(|&other| other < ix)
    }

    pub fn of_item(&self, item: u32) -> &[RowSlot] {
        self.by_item.get(item as usize).map_or(&[], Vec::as_slice)
    }

    /// A copy of the rows without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> RowPages {
        self.rows.clone()
    }
}

/// Builds [`Rows`] from the rows of a snapshot, in the order of their slots. It never reads an earlier row back, which would miss
/// the CPU cache.
#[derive(Default)]
pub struct RowsBuilder {
    rows: RowPages,
    index: IndexBuilder<RowSlot>,
    by_store: Vec<ListBuilder>,
    by_item: Vec<ListBuilder>,
    /// The slots of the removed rows, by store.
    removed: BTreeMap<u32, Vec<RowSlot>>,
    supply: SupplyIndex,
    live: u64,
    last_number: Option<Number>,
}

/// The live rows of one store or item.
#[derive(Default)]
struct ListBuilder {
    slots: Vec<RowSlot>,
    last_number: u64,
    /// Whether slot order differs from creation order, because a row was removed and created again.
    is_unsorted: bool,
}

impl RowsBuilder {
    /// Adds a row in the next slot.
    #[inline]
    pub fn push(&mut self, hash: u64, row: Row) {
        let Row { store, item, number, removed, .. } = row;
        self.supply.update(&row);
        let ix = self.rows.push(row);
        self.index.add(hash, ix);
        // Later rows must get higher numbers than removed ones too.
        self.last_number = self.last_number.max(Some(number));
        if removed {
            self.removed.entry(store).or_default().push(ix);
            return;
        }
        for list in [list_of(&mut self.by_store, store), list_of(&mut self.by_item, item)] {
            list.is_unsorted |= number.get() < list.last_number;
            list.last_number = number.get();
            list.slots.push(ix);
        }
        self.live += 1;
    }

    /// Returns the table, or `None` if two rows have the same key.
    pub fn finish(self) -> Option<Rows> {
        let rows = self.rows;
        let key = |ix: RowSlot| (rows.get(ix).store, rows.get(ix).item);
        let index = self.index.finish(|one, other| key(one) == key(other))?;
        // A store needs its own roster if it has a removed or recreated row. Otherwise its list of live rows serves as one.
        let mut rosters = self.removed;
        for (store, list) in (0..).zip(&self.by_store) {
            if list.is_unsorted || rosters.contains_key(&store) {
                let roster = rosters.entry(store).or_default();
                roster.extend(&list.slots);
                roster.sort_unstable();
            }
        }
        let sorted = |mut list: ListBuilder| {
            list.slots.shrink_to_fit();
            if list.is_unsorted {
                list.slots.sort_by_cached_key(|&ix| rows.get(ix).number.get());
            }
            list.slots
        };
        let [by_store, by_item] =
            [self.by_store, self.by_item].map(|lists| lists.into_iter().map(sorted).collect());
        let next_number = self.last_number.map_or_default(Number::next);
        let supply = self.supply;
        Some(Rows { rows, index, by_store, by_item, rosters, supply, live: self.live, next_number })
    }
}

/// The element for the interned store or item `number`. The vector grows to include it.
fn list_of<T: Default>(lists: &mut Vec<T>, number: u32) -> &mut T {
    let number = number as usize;
    if lists.len() <= number {
        lists.resize_with(number + 1, T::default);
    }
    &mut lists[number]
}

/// Builds the public view of a row.
pub fn view(row: &Row, key: RowKey, extra: RowExtra, incoming: u128) -> RowView {
    let RowExtra {
        committed,
        blocked,
        low_stock_at,
        preordered,
        signal_basis,
        planned_buffer,
        ranking_buffer,
        sale_stopped,
    } = extra;
    let incoming = u64::try_from(incoming).unwrap_or(MAX_TOTAL).min(MAX_TOTAL);
    RowView {
        row: key,
        available: row.available,
        reserved: row.reserved,
        version: row.version.get(),
        last_seq: Seq(row.last_seq),
        policy: row.policy(),
        retired: row.retired,
        opening: row.opening.get(),
        received: row.received.get(),
        adjusted: row.adjusted,
        counted: row.counted,
        transferred_in: row.transferred_in.get(),
        transferred_out: row.transferred_out.get(),
        sold: row.sold.get(),
        detail: RowDetail {
            committed,
            blocked,
            incoming,
            low_stock_at,
            preordered,
            signal_basis,
            planned_buffer,
            ranking_buffer,
            sale_stopped,
        },
    }
}

/// The row's store id and item id.
pub fn key(row: &Row, stores: &Interner<StoreId>, items: &Interner<ItemId>) -> RowKey {
    RowKey { store: stores.text(row.store).clone(), item: items.text(row.item).clone() }
}

/// The hashes of the row's store id and item id, which stand for them in digests.
pub fn names(row: &Row, stores: &Interner<StoreId>, items: &Interner<ItemId>) -> RowNames {
    RowNames { store: stores.hash(row.store), item: items.hash(row.item) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_recreated_row_reuses_its_slot_and_gets_a_new_number() {
        let hash = |store: u32, item: u32| spread(store, item.into());
        let create =
            |rows: &mut Rows, store, item, opening| rows.create(hash(store, item), (store, item), opening);
        let mut rows = Rows::default();
        let places: Vec<RowSlot> = (0..600).map(|item| create(&mut rows, 0, item, 5)).collect();
        rows.remove(places[300]);
        assert_eq!((rows.count(), rows.of_store(0).len(), rows.of_item(300)), (599, 599, &[][..]));
        assert!(rows.get(places[300]).removed);
        assert_eq!(create(&mut rows, 0, 300, 9), places[300]);
        assert_eq!(*rows.get(places[300]), Row::new((0, 300), Number([0, 0, 0, 0, 2, 88]), 9));
        assert_eq!((rows.count(), rows.slot_count()), (600, 600));
        let mut by_number = [&places[..300], &places[301..]].concat();
        by_number.push(places[300]);
        assert_eq!(rows.of_store(0), by_number);

        let rebuild = |extra: Option<&Row>| {
            let mut builder = RowsBuilder::default();
            for row in rows.frozen().iter().chain(extra) {
                builder.push(hash(row.store, row.item), row.clone());
            }
            builder.finish()
        };
        assert!(rebuild(Some(rows.get(places[7]))).is_none(), "a duplicate key");
        let mut again = rebuild(None).unwrap();
        assert_eq!(again.of_store(0), by_number, "the order does not depend on the restore order");
        let next = create(&mut again, 1, 0, 1);
        assert_eq!(again.get(next).number.get(), 601);
    }
}
