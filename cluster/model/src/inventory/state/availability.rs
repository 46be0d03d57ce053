//! Reads the availability of many items in many stores at once, and the groups that name such stores.

use std::collections::BTreeMap;
use std::ops::{Bound, RangeInclusive};

use super::Inventory;
use crate::{GroupId, GroupView, ItemId, MAX_TOTAL, Quantity, StoreId, UtcMillis};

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
    /// row. The caller must keep the number of pairs within [`crate::MAX_PAIRS`].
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
        let stores: Vec<Option<u32>> = stores.iter().map(|store| self.stores.find(store.as_str())).collect();
        let of_row = |store: Option<u32>, item: Option<u32>| {
            let ix = self.find_interned_row(store?, item?)?;
            let transfers = self
                .transfers
                .arriving_at(ix)
                .map(|transfer| (transfer.expected_at(), transfer.in_transit()));
            let row = self.rows.get(ix);
            Some(
                PairAvailability::new(row.offered(), row.on_hand(), transfers)
                    .accepting(due.filter(|_| !row.retired)),
            )
        };
        let mut pairs = Vec::with_capacity(items.len() * stores.len());
        for item in items {
            if let Some(components) = self.catalog.components(item) {
                let parts: Vec<_> =
                    components.iter().map(|(part, per)| (self.items.find(part.as_str()), *per)).collect();
                let in_store = |&store| parts.iter().map(move |&(part, per)| (of_row(store, part), per));
                pairs.extend(stores.iter().map(in_store).map(PairAvailability::of_kit));
            } else {
                let item = self.items.find(item.as_str());
                pairs.extend(stores.iter().map(|&store| of_row(store, item)));
            }
        }
        pairs
    }

    /// The number of rows that an availability read of `items` looks up in each store. A kit takes one for each component.
    #[must_use]
    pub fn rows_per_store(&self, items: &[ItemId]) -> usize {
        items.iter().map(|item| self.catalog.components(item).map_or(1, |components| components.len())).sum()
    }

    /// The stores of a group, in order of preference.
    #[must_use]
    pub fn group(&self, group: &GroupId) -> Option<&[StoreId]> {
        self.groups.get(group).map(|stores| &**stores)
    }

    /// The groups whose ids sort after `after`, in that order.
    pub fn groups(&self, after: Option<&GroupId>) -> impl Iterator<Item = GroupView> + use<'_> {
        let later = self
            .groups
            .range::<GroupId, _>((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        later.map(|(group, stores)| GroupView { group: group.clone(), stores: stores.to_vec() })
    }
}
