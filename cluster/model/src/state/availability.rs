//! Reads the availability of many items in many stores at once, and the groups that name such stores.

use std::collections::BTreeMap;
use std::hint::black_box;
use std::ops::{Bound, RangeInclusive};

use crate::tables::RowSlot;
use crate::{GroupId, GroupView, Inventory, ItemId, MAX_TOTAL, Quantity, StoreId, UtcMillis};

/// An item's rows are scanned, instead of looked up by key, if it has at most this many rows per wanted store. A look-up has
/// dependent cache misses, and costs about as much as scanning this many rows.
const SCANNED_ROWS_PER_STORE: usize = 3;

/// The availability of one item in one store.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct PairAvailability {
    /// The quantity that a new hold could reserve, as in [`crate::RowView::sellable`].
    pub sellable: i64,
    /// The quantity that is physically present according to the books.
    pub on_hand: i64,
    /// The quantity in transit to the row by expected arrival, earliest first. The quantity without a date comes last.
    pub incoming: Vec<(Option<UtcMillis>, u64)>,
}

impl PairAvailability {
    /// Builds the availability of a row from its balances and each of its open transfers.
    pub fn new(
        sellable: i64,
        on_hand: i64,
        transfers: impl Iterator<Item = (Option<UtcMillis>, u64)>,
    ) -> Self {
        let mut transfers = transfers.peekable();
        if transfers.peek().is_none() {
            return Self { sellable, on_hand, incoming: Vec::new() };
        }
        // The key's flag sorts the units without a date last.
        let mut by_date: BTreeMap<(bool, Option<UtcMillis>), u64> = BTreeMap::new();
        for (expected_at, qty) in transfers {
            let sum = by_date.entry((expected_at.is_none(), expected_at)).or_default();
            *sum = sum.saturating_add(qty).min(MAX_TOTAL);
        }
        Self { sellable, on_hand, incoming: by_date.into_iter().map(|((_, at), qty)| (at, qty)).collect() }
    }

    /// Adds the incoming units that are expected within `due` to the sellable quantity. Pass `None` for a retired row.
    #[must_use]
    #[inline]
    pub fn accepting(mut self, due: Option<&RangeInclusive<UtcMillis>>) -> Self {
        let Some(due) = due else { return self };
        let accepted = self.incoming.iter().filter(|(at, _)| at.is_some_and(|at| due.contains(&at)));
        let units = accepted.fold(0, |sum, (_, qty)| (sum + qty).min(MAX_TOTAL));
        self.sellable = self.sellable.saturating_add_unsigned(units);
        self
    }

    /// The whole kits in one store, from each component's availability and its quantity in one kit. Returns `None` if a component has
    /// no row there.
    pub fn of_kit(components: impl Iterator<Item = (Option<Self>, Quantity)>) -> Option<Self> {
        let mut kit = Self { sellable: i64::MAX, on_hand: i64::MAX, incoming: Vec::new() };
        for (part, per) in components {
            let (part, per) = (part?, per.get().cast_signed());
            kit.sellable = kit.sellable.min(part.sellable.div_euclid(per));
            kit.on_hand = kit.on_hand.min(part.on_hand.div_euclid(per));
        }
        Some(kit)
    }
}

impl Inventory {
    /// The availability of the first item in each store, then of the second item, and so on. `None` stands for a pair without a
    /// row. The caller must limit the number of pairs.
    #[must_use]
    pub fn availability(&self, items: &[ItemId], stores: &[StoreId]) -> Vec<Option<PairAvailability>> {
        self.availability_accepting(items, stores, None)
    }

    /// Like [`Self::availability`]. Incoming units that are expected within `due` count as sellable.
    #[must_use]
    pub fn availability_accepting(
        &self,
        items: &[ItemId],
        stores: &[StoreId],
        due: Option<&RangeInclusive<UtcMillis>>,
    ) -> Vec<Option<PairAvailability>> {
        let interned = stores
            .iter()
            .zip(0_usize..)
            .filter_map(|(store, at)| Some((self.stores.find(store.as_str())?, at)));
        // A store that is listed twice is read once. `repeats` pairs the position that is read with each duplicate.
        let (mut wanted, mut repeats, mut found) = (Vec::from_iter(interned), Vec::new(), Vec::new());
        wanted.sort_unstable();
        wanted.dedup_by(|later, first| {
            repeats.extend((later.0 == first.0).then_some((first.1, later.1)));
            later.0 == first.0
        });
        let of_row = |ix| self.row_availability(ix, due);
        let of_component = |ix| self.component_availability(ix, due);
        // Appends one result per store. A store without a row for `item` falls back to the item that it was merged into.
        let mut append = |item: &ItemId,
                          read: &dyn Fn(RowSlot) -> PairAvailability,
                          pairs: &mut Vec<Option<PairAvailability>>| {
            let start = pairs.len();
            pairs.resize(start + stores.len(), None);
            let ids = std::iter::successors(Some(item), |item| self.merged_into(item));
            for item in ids.filter_map(|item| self.items.find(item.as_str())) {
                self.find_item_rows(item, &wanted, &mut found);
                for (position, ix) in found.drain(..) {
                    pairs[start + position].get_or_insert_with(|| read(ix));
                }
            }
            for &(first, later) in &repeats {
                pairs[start + later] = pairs[start + first].clone();
            }
        };
        let mut pairs = Vec::with_capacity(items.len() * stores.len());
        for item in items {
            let Some(components) = self.stocked_components(item) else {
                append(item, &of_row, &mut pairs);
                continue;
            };
            // For a kit, read each component in all stores, and then combine the components store by store.
            let mut parts = Vec::new();
            components.iter().for_each(|(part, _)| append(part, &of_component, &mut parts));
            let is_stopped = self.stop_sale(item).is_some();
            for store in 0..stores.len() {
                let in_store = parts.iter_mut().skip(store).step_by(stores.len()).map(Option::take);
                let kit = PairAvailability::of_kit(in_store.zip(components.iter().map(|(_, per)| *per)));
                let stop = |kit| if is_stopped { PairAvailability { sellable: 0, ..kit } } else { kit };
                pairs.push(kit.map(stop));
            }
        }
        pairs
    }

    /// A row's sellable quantity, and whether its incoming units may be added to that.
    fn units_on_offer(&self, ix: RowSlot) -> (i64, bool) {
        let row = self.rows.get(ix);
        if self.is_off_sale(ix) { (0, false) } else { (row.offered(), !row.retired) }
    }

    fn row_availability(&self, ix: RowSlot, due: Option<&RangeInclusive<UtcMillis>>) -> PairAvailability {
        let arriving = self.transfers.arriving_at(ix);
        let transfers = arriving.map(|transfer| (transfer.expected_at(), transfer.in_transit()));
        let (offered, takes_holds) = self.units_on_offer(ix);
        PairAvailability::new(offered, self.rows.get(ix).on_hand(), transfers)
            .accepting(due.filter(|_| takes_holds))
    }

    /// Sums a component's incoming units without listing them: a kit shows no deliveries, and many kits can share the row.
    fn component_availability(
        &self,
        ix: RowSlot,
        due: Option<&RangeInclusive<UtcMillis>>,
    ) -> PairAvailability {
        let (offered, takes_holds) = self.units_on_offer(ix);
        let due = due.filter(|due| takes_holds && !due.is_empty());
        let accepted = due.map_or(0, |due| self.transfers.due_within(ix, due.clone()));
        let sellable = offered.saturating_add_unsigned(accepted);
        PairAvailability::new(sellable, self.rows.get(ix).on_hand(), std::iter::empty())
    }

    /// Finds the rows of `item` in `stores`, which is a sorted list of (interned store, position in the caller's list). Pushes (position,
    /// row slot) for each row onto `found`, which must be empty.
    pub(crate) fn find_item_rows(
        &self,
        item: u32,
        stores: &[(u32, usize)],
        found: &mut Vec<(usize, RowSlot)>,
    ) {
        let rows = self.rows.of_item(item);
        if rows.len() > SCANNED_ROWS_PER_STORE * stores.len() {
            let look_up =
                |&(store, position): &(u32, usize)| Some((position, self.find_interned_row(store, item)?));
            found.extend(stores.iter().filter_map(look_up));
            return;
        }
        // Touch all rows in a separate loop, so that their cache misses overlap. Each field is in another cache line.
        found.extend(rows.iter().map(|&ix| {
            let row = self.rows.get(ix);
            black_box((row.available, row.backorder_limit, row.retired));
            (row.store as usize, ix)
        }));
        // Keep the rows of the wanted stores, and replace each store's number with its position.
        found.retain_mut(|(store, _)| {
            let wanted = stores.binary_search_by_key(store, |&(number, _)| number as usize);
            wanted.map(|index| *store = stores[index].1).is_ok()
        });
    }

    /// The number of rows that an availability read of `items` looks up in each store. A kit takes one for each component.
    #[must_use]
    pub fn rows_per_store(&self, items: &[ItemId]) -> usize {
        items.iter().map(|item| self.catalog.components(item).map_or(1, |components| components.len())).sum()
    }

    /// The stores of a group, in order of preference.
    #[must_use]
    pub fn group(&self, group: &GroupId) -> Option<&[StoreId]> {
        self.groups.get(group).map(|known| &*known.stores)
    }

    /// A group's stores and its strategy.
    #[must_use]
    pub fn group_view(&self, group: &GroupId) -> Option<GroupView> {
        self.groups.get(group).map(|known| known.view(group))
    }

    /// The groups whose ids sort after `after`, in that order.
    pub fn groups(&self, after: Option<&GroupId>) -> impl Iterator<Item = GroupView> + use<'_> {
        let range = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        let later = self.groups.range::<GroupId, _>(range);
        later.map(|(id, group)| group.view(id))
    }
}
