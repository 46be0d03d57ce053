//! Finds the current row of an *original*, an earlier movement that may be reversed. A merge may have moved its goods to another row.

use super::live_row::LiveRow;
use crate::Irreversible;
use crate::commands::prelude::*;
use crate::tables::recent::Class;

impl Inventory {
    /// The row on which to reverse `original`: its own, unless that was removed or recreated since, or else the row it was merged into.
    pub(crate) fn row_of_original(&self, original: &Original) -> Result<LiveRow, Refusal> {
        let row = self.find_live_row(&original.row.store, &original.row.item);
        let row = row.filter(|&ix| Some(self.rows.get(ix.slot()).number.get()) == original.row_number);
        row.or_else(|| self.merged_row_of(original)).ok_or(irreversible(Irreversible::RowRemoved))
    }

    /// The row into which the row of `original` was merged, if the movement can be reversed there. It must be within the event window,
    /// because beyond it neither the state nor the leader's look-up can detect an earlier reversal. A count needs its own row's history.
    fn merged_row_of(&self, original: &Original) -> Option<LiveRow> {
        let RowKey { store, item } = &original.row;
        let oldest = self.clock.utc().0.0.saturating_sub_unsigned(self.config.event_window_ms);
        let can_follow = original.kind != MovementKind::Counted && original.committed_at.0 >= oldest;
        if !can_follow || self.merges_of(store, item).next().is_none() {
            return None;
        }
        self.find_live_row(store, &self.stocked_as(store, item))
    }

    /// The rows and quantities that were handed over for an order which could not take them, for example because it was cancelled or did
    /// not exist yet. They come from the pending matches under its id or `reference`, and from the order's own `uncovered` list.
    pub(crate) fn uncovered_hand_overs(
        &self,
        order: Option<OrderId>,
        reference: Option<&Reference>,
    ) -> impl Iterator<Item = (RowSlot, u64)> {
        let known = order.and_then(|order| self.orders.find(order)).into_iter();
        let on_order = known.flat_map(|ix| &self.orders.get(ix).tagged.rare.uncovered).filter_map(|line| {
            Some((self.current_slot(self.row_slot(&line.store, &line.item)?), line.qty.get()))
        });
        // Skip the index look-ups if no event at all waits for its document.
        let order = order.filter(|_| self.recent.weight(Class::Pending) > 0).into_iter();
        let keys = order.flat_map(move |order| {
            let by_id = IndexKey::document(ArchiveId::Order(order));
            reference.map(IndexKey::named_order).into_iter().chain([by_id])
        });
        let events = keys.flat_map(|key| self.recent.events_under(key));
        events
            .flat_map(|(_, event)| event.uncovered())
            .filter(|original| original.kind == MovementKind::Sold)
            .filter_map(|sale| Some((self.row_of_original(sale).ok()?.slot(), sale.delta.unsigned_abs())))
            .chain(on_order)
    }
}

pub const fn irreversible(cause: Irreversible) -> Refusal {
    Refusal::NotReversible { cause }
}
