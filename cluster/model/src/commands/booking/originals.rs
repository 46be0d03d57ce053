//! Finds where the goods of an earlier movement are now. A merge may have moved them to another row.

use super::live_row::LiveRow;
use crate::tables::recent::Class;
use crate::tables::{IndexKey, RowSlot};
use crate::{
    ArchiveId, Inventory, Irreversible, MovementKind, OrderId, Original, Reference, Refusal, RowKey,
};

impl Inventory {
    pub(crate) fn row_of_original(&self, original: &Original) -> Result<LiveRow, Refusal> {
        let row = self.find_live_row(&original.row.store, &original.row.item);
        let row = row.filter(|&ix| Some(self.rows.get(ix.slot()).number.get()) == original.row_number);
        row.or_else(|| self.merged_row_of(original)).ok_or(irreversible(Irreversible::RowRemoved))
    }

    /// The leader cannot search a removed row for an earlier reversal, and only within the event window is the state sure to
    /// remember one. A count cannot be withdrawn, because that needs the history of its row.
    fn merged_row_of(&self, original: &Original) -> Option<LiveRow> {
        let RowKey { store, item } = &original.row;
        let oldest = self.clock.utc().0.0.saturating_sub_unsigned(self.config.event_window_ms);
        let can_follow = original.kind != MovementKind::Counted && original.committed_at.0 >= oldest;
        self.merges_of(store, item).next().filter(|_| can_follow)?;
        self.find_live_row(store, &self.stocked_as(store, item))
    }

    /// The goods that have left for an order without being booked on it, whether they are filed or still wait.
    pub(crate) fn uncovered_hand_overs(
        &self,
        order: Option<OrderId>,
        reference: Option<&Reference>,
    ) -> impl Iterator<Item = (RowSlot, u64)> {
        let known = order.and_then(|order| self.orders.find(order)).into_iter();
        let filed = known.flat_map(|ix| &self.orders.get(ix).tagged.rare.uncovered).filter_map(|line| {
            Some((self.current_slot(self.row_slot(&line.store, &line.item)?), line.qty.get()))
        });
        let order = order.filter(|_| self.recent.weight(Class::Pending) > 0).into_iter();
        let events = order
            .flat_map(move |order| {
                reference
                    .map(IndexKey::named_order)
                    .into_iter()
                    .chain([IndexKey::document(ArchiveId::Order(order))])
            })
            .flat_map(|key| self.recent.events_under(key));
        let sales =
            events.flat_map(|(_, event)| event.uncovered()).filter(|it| it.kind == MovementKind::Sold);
        sales
            .filter_map(|it| Some((self.row_of_original(it).ok()?.slot(), it.delta.unsigned_abs())))
            .chain(filed)
    }
}

pub const fn irreversible(cause: Irreversible) -> Refusal {
    Refusal::NotReversible { cause }
}
