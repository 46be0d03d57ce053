//! Reads the availability of many items in many stores at once, and the groups that name such stores.

use std::collections::BTreeMap;
use std::ops::Bound;

use super::Inventory;
use crate::{GroupId, GroupView, ItemId, MAX_TOTAL, StoreId, UtcMillis};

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
}

impl Inventory {
    /// The availability of the first item in each store, then of the second item, and so on. `None` stands for a pair without a
    /// row. The caller must keep the number of pairs within [`crate::MAX_PAIRS`].
    #[must_use]
    pub fn availability(&self, items: &[ItemId], stores: &[StoreId]) -> Vec<Option<PairAvailability>> {
        let stores: Vec<Option<u32>> = stores.iter().map(|store| self.stores.find(store.as_str())).collect();
        let mut pairs = Vec::with_capacity(items.len() * stores.len());
        for item in items {
            let item = self.items.find(item.as_str());
            pairs.extend(stores.iter().map(|&store| {
                let ix = self.find_interned_row(store?, item?)?;
                let transfers = self
                    .transfers
                    .arriving_at(ix)
                    .map(|transfer| (transfer.expected_at(), transfer.in_transit()));
                let row = self.rows.get(ix);
                Some(PairAvailability::new(row.offered(), row.on_hand(), transfers))
            }));
        }
        pairs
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
