//! Tells which goods are off sale regardless of stock: those under a *stop-sale* (a ban, as for a recall), those in a store that is not
//! open, and those held back by a *launch* (a start time or a purchase limit per owner).

use crate::collections::btree::set_of;
use crate::tables::catalog::Components;
use crate::tables::{Hold, RowSlot};
use crate::{
    Inventory, ItemId, Launch, MAX_LAUNCH_OWNERS, Owner, RowKey, Seq, StopSale, Target, TradingState,
    UtcMillis,
};

impl Inventory {
    /// The stop-sale of an item, or of a component if it is a kit.
    #[must_use]
    pub fn stop_sale(&self, item: &ItemId) -> Option<&StopSale> {
        if !self.catalog.has_stop_sales() {
            return None;
        }
        let of_component =
            || self.catalog.components(item)?.iter().find_map(|(part, _)| self.own_stop_sale(part));
        self.own_stop_sale(item).or_else(of_component)
    }

    /// The stopped items, their aliases and the kits that contain them, sorted by id.
    #[must_use]
    pub fn stopped_items(&self) -> Vec<ItemId> {
        self.with_aliases_and_kits(self.catalog.stopped_items())
    }

    /// Whether an item has a catalog entry or a row, so that it can have a stop-sale or a launch.
    #[must_use]
    pub fn is_known_item(&self, item: &ItemId) -> bool {
        self.catalog.contains(item) || self.has_rows(item)
    }

    /// The launch of an item, without those of its components.
    #[must_use]
    pub fn launch(&self, item: &ItemId) -> Option<&Launch> {
        self.catalog.launches().get(self.final_id(item))
    }

    /// Whether an ended launch still has purchase counters, which the following entries remove.
    #[must_use]
    pub fn has_ended_launches(&self) -> bool {
        !self.recent.ended_launches().list(()).is_empty()
    }

    /// The number of owners with units that count against an item's launch.
    #[must_use]
    pub fn launch_owners(&self, item: &ItemId) -> u64 {
        self.launch(item).map_or(0, |launch| self.recent.launch_totals.owner_count_with_merged(launch))
    }

    /// The number of owners at which a launch refuses new ones.
    ///
    /// The limit doubles while overdue holds await expiry, because no index tells which owners have only such holds. A launch full of
    /// abandoned carts then blocks no buyer, and the command need not search for holds to expire.
    pub(crate) fn max_launch_owners(&self) -> u64 {
        let is_behind = self.rules().overdue_owners_make_room && self.holds.has_overdue();
        if is_behind { 2 * MAX_LAUNCH_OWNERS } else { MAX_LAUNCH_OWNERS }
    }

    /// The units of an item that count against an owner's purchase limit in the item's launch.
    #[must_use]
    pub fn launch_units(&self, item: &ItemId, owner: &Owner) -> u64 {
        let counted = self.launch(item).map_or(0, |launch| self.recent.launch_totals.counted(launch, owner));
        counted.min(crate::MAX_TOTAL)
    }

    /// The latest start time among the launches of an item and its components, if that is after `now`.
    #[must_use]
    pub fn upcoming_start(&self, item: &ItemId, now: UtcMillis) -> Option<UtcMillis> {
        if !self.catalog.has_launches() {
            return None;
        }
        let starts = self.launches_in(item).filter_map(|(item, _)| self.launch(item)?.starts_at);
        starts.max().filter(|&start| start > now)
    }

    /// Every id that has an [`Self::upcoming_start`], in order and with that time.
    #[must_use]
    pub fn upcoming_starts(&self, now: UtcMillis) -> Vec<(ItemId, UtcMillis)> {
        let upcoming = self.catalog.launches().iter().filter(|(_, launch)| launch.starts_at > Some(now));
        let ids = self.with_aliases_and_kits(upcoming.map(|(item, _)| item.clone()));
        ids.into_iter().filter_map(|id| self.upcoming_start(&id, now).map(|start| (id, start))).collect()
    }

    /// The items with a launch among `item` and its components, each with its units in one `item`.
    pub(crate) fn launches_in<'a>(&'a self, item: &'a ItemId) -> impl Iterator<Item = (&'a ItemId, u64)> {
        let parts = self.catalog.components(item).into_iter().flat_map(|parts| parts.iter());
        let goods = [(item, 1)].into_iter().chain(parts.map(|(part, per)| (part, per.get())));
        goods.filter(|(item, _)| self.launch(item).is_some())
    }

    /// Extends `items` with their aliases and the kits that contain any of them, sorted and without duplicates.
    fn with_aliases_and_kits(&self, items: impl Iterator<Item = ItemId>) -> Vec<ItemId> {
        let ids = Vec::from_iter(items.flat_map(|item| self.ids_of(&item)));
        let kits = ids.iter().flat_map(|id| self.catalog.kit_entries_with(id)).map(|kit| kit.item);
        set_of(kits.chain(ids.iter().cloned())).into_iter().collect()
    }

    /// The last movement of each row that an item or its aliases have ever had, sorted by row key.
    #[must_use]
    pub fn item_heads(&self, item: &ItemId) -> Vec<(RowKey, Seq)> {
        let ids = self.ids_of(item);
        let slots = self.stores.iter().flat_map(|store| ids.iter().filter_map(|id| self.row_slot(store, id)));
        set_of(slots.map(|ix| (self.row_key(ix), Seq(self.rows.get(ix).last_seq)))).into_iter().collect()
    }

    pub(crate) fn own_stop_sale(&self, item: &ItemId) -> Option<&StopSale> {
        self.item_tags(item).stop_sale.as_deref()
    }

    #[inline]
    pub(crate) fn is_row_stopped(&self, row: RowSlot) -> bool {
        self.extras.get(row).sale_stopped
    }

    #[inline]
    pub(crate) fn state_of_row(&self, row: RowSlot) -> TradingState {
        self.store_records.state(self.rows.get(row).store)
    }

    /// Whether a row takes no new reservations for buyers.
    #[inline]
    pub(crate) fn is_off_sale(&self, row: RowSlot) -> bool {
        self.state_of_row(row) != TradingState::Open || self.is_row_stopped(row)
    }

    /// The stopped item that may affect a hold's units on `row`: the row's own item, or a kit of the hold that contains it.
    /// [`Self::stopped_rows`] determines how many units are affected.
    pub(crate) fn stopped_item_on<'a>(&'a self, hold: &Hold, row: RowSlot) -> Option<&'a ItemId> {
        let item = self.item_on(row);
        if self.is_row_stopped(row) { Some(item) } else { self.stopped_kit_with(self.kits_of(hold), item) }
    }

    /// The stopped items and kits of which a cart or an order has units left.
    #[must_use]
    pub fn stopped_items_of(&self, record: Target<'_>) -> Vec<ItemId> {
        let hold = match record {
            Target::Hold(hold) => Some(hold),
            Target::Order(order) => self.order_record(order).map(|order| order.hold),
            _ => None,
        };
        let Some(hold) = hold.and_then(|id| self.hold_record(id)) else {
            return Vec::new();
        };
        let open = hold.lines.iter().filter(|line| line.reserved + line.expired() > 0);
        let stopped = self.stopped_rows(hold);
        open.filter_map(|line| Some(stopped.get(&line.row)?.0.clone())).collect()
    }

    /// The first of `kits` that contains `item` and has a stop-sale of its own.
    pub(crate) fn stopped_kit_with<'a>(
        &self,
        kits: &'a [(ItemId, Components)],
        item: &ItemId,
    ) -> Option<&'a ItemId> {
        let has_item =
            |parts: &Components| parts.iter().any(|(part, _)| self.final_id(part) == self.final_id(item));
        kits.iter()
            .find(|(kit, parts)| has_item(parts) && self.own_stop_sale(kit).is_some())
            .map(|(kit, _)| kit)
    }

    /// The kits of a cart or an order, as they were ordered.
    pub(crate) fn kits_of(&self, hold: &Hold) -> &[(ItemId, Components)] {
        if let Some(order) = hold.order.and_then(|order| self.order_record(order)) {
            return &order.tagged.kits;
        }
        if self.catalog.has_kits() { self.recent.cart_kits().list(hold.id) } else { &[] }
    }
}
