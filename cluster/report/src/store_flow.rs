//! Takes a store's items from their current balances back to a past period. The reports on stock value, on items and on a period
//! in money all come from here.

use std::collections::HashMap;
use std::ops::RangeInclusive;

use holdfast_api::entry_or_blank;
use holdfast_model::{Inventory, ItemId, Movement, Reference, Seq, StoreId, UtcMillis, is_same_name};

use crate::Lookup;
use crate::item_books::{ItemBooks, ItemPeriod};
use crate::item_flow::{ItemFlow, destination, may_reach};

struct LoadedItem {
    /// The position in the store at which the next item is loaded.
    cursor: u64,
    /// The last record that its balances include.
    through: Seq,
    /// The last movement of each of its rows.
    heads: Vec<Seq>,
    flow: ItemFlow,
}

/// The flows of a store's items. Load them first, and then add the store's movements, newest first.
pub struct StoreFlow {
    store: StoreId,
    period: RangeInclusive<UtcMillis>,
    items: Vec<LoadedItem>,
    /// The positions in `items`, also by the ids that were merged into them.
    positions: HashMap<ItemId, usize>,
}

impl StoreFlow {
    /// Starts without items. For the balances at one time, the period starts right after its end.
    #[must_use]
    pub fn new(store: StoreId, period: RangeInclusive<UtcMillis>) -> Self {
        Self { store, period, items: Vec::new(), positions: HashMap::new() }
    }

    /// Loads the items of `category`, or all, among `limit` rows from the position `from` on. Returns the next position, if any.
    pub fn load(
        &mut self,
        inventory: &Inventory,
        from: u64,
        limit: usize,
        category: Option<&Reference>,
    ) -> Option<u64> {
        let scan = inventory.row_heads(&self.store, usize::try_from(from).unwrap_or(usize::MAX), limit);
        for (cursor, (item, rows)) in scan.items {
            let own = inventory.item_tags(&item).category.as_ref();
            if category
                .is_some_and(|wanted| !own.is_some_and(|own| is_same_name(own.as_str(), wanted.as_str())))
            {
                continue;
            }
            let ids = inventory.ids_of(&item);
            let in_transit = ids.iter().map(|id| inventory.shipped_to(&self.store, id)).sum();
            let balances = [rows.iter().map(|(_, on_hand)| on_hand).sum(), in_transit];
            let books = ItemBooks::new(self.period.clone(), entry_or_blank(inventory, &item), balances);
            self.positions.extend(ids.into_iter().map(|id| (id, self.items.len())));
            let heads = rows.into_iter().map(|(head, _)| head).collect();
            self.items.push(LoadedItem {
                cursor,
                through: inventory.last_seq(),
                heads,
                flow: ItemFlow::new(books),
            });
        }
        scan.resume
    }

    /// The last record that any item needs.
    #[must_use]
    pub fn through(&self) -> Seq {
        self.items.last().map_or(Seq(0), |item| item.through)
    }

    /// The last movement of each row of the item at `position`, if there is such an item.
    #[must_use]
    pub fn heads(&self, position: usize) -> Option<Vec<Seq>> {
        Some(self.items.get(position)?.heads.clone())
    }

    /// Keeps only the first `count` items. Returns the position at which to load the others, if there are any.
    pub fn truncate(&mut self, count: usize) -> Option<u64> {
        let has_more = self.items.len() > count;
        self.items.truncate(count);
        self.items.last().filter(|_| has_more).map(|last| last.cursor)
    }

    /// Whether a record that was committed at this time can matter. No record before the first that cannot is needed.
    #[must_use]
    pub const fn needs(&self, committed: UtcMillis) -> bool {
        may_reach(committed, *self.period.start())
    }

    /// Adds a movement, unless it concerns neither the store nor a loaded item.
    pub fn add(&mut self, movement: &Movement, lookup: &impl Lookup) {
        if (movement.store == self.store || destination(movement) == Some(&self.store))
            && let Some(item) =
                self.positions.get(&movement.item).and_then(|&position| self.items.get_mut(position))
            && movement.seq <= item.through
        {
            item.flow.add(&self.store, movement, lookup);
        }
    }

    /// Returns each item, with the position at which the next one is loaded.
    pub fn finish(self, lookup: &impl Lookup) -> impl Iterator<Item = (u64, ItemPeriod)> {
        self.items.into_iter().map(|item| (item.cursor, item.flow.finish(lookup)))
    }
}
