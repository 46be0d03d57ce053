//! Stops and resumes the sale of an item in every store.
//!
//! The catalog entry has the stop-sale, and each of the item's rows a copy of it. A reservation therefore needs no look-up in the
//! catalog, and every store's feed gets a movement.

use crate::commands::prelude::*;
use crate::{Caps, RunChange, StopSale};

pub struct SetStopSale<'a> {
    pub item: &'a ItemId,
    /// Why the item must not be sold. `None` resumes its sale.
    pub reason: Option<&'a Reason>,
}

impl<'a> Handler<'a> for SetStopSale<'a> {
    fn properties(&self) -> Properties<'a> {
        // Its effect is an update, because a recall must go through even while disk space is low.
        Properties { batchable: false, ..Properties::new(Role::Stock, Target::Cluster) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.item.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        // It books a movement in each store that has the item.
        scale.once().plus(Caps::LATEST.group_stores as u64 * RESERVATION)
    }

    fn record_version(&self, state: &Inventory) -> Option<u64> {
        Some(state.catalog.tags(state.final_id(self.item)).stop_sale.as_deref().map_or(0, StopSale::version))
    }

    fn begin_change(&self, state: &Inventory) -> Option<RunChange> {
        Some(state.begin_change(None, state.final_id(self.item)))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let mut entry = state.entry_for_restriction(self.item)?;
        let item = entry.item.clone();
        let old = entry.tagged.stop_sale.take();
        entry.tagged.stop_sale = self.reason.map(|reason| {
            // Changing the reason keeps the time and the actor of the first stop.
            let first = || StopSale { reason: None, since: state.clock.utc().0, by: cx.by.actor.cloned() };
            let stop = old.as_deref().cloned().unwrap_or_else(first);
            Box::new(StopSale { reason: Some(reason.clone()), ..stop })
        });
        if entry.tagged.stop_sale != old {
            state.set_catalog_entry(&entry);
            state.copy_stop_sale_to_rows(step, cx.by, &item);
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}

impl Inventory {
    /// Copies the stop-sale state of `item` to all its rows, including those of items whose merge into it is still in progress.
    pub(crate) fn copy_stop_sale_to_rows(&mut self, step: &mut Step, by: Attribution<'_>, item: &ItemId) {
        for id in self.ids_of(item) {
            for slot in self.item_slots(&id).to_vec() {
                self.copy_stop_sale(step, by, slot);
            }
        }
    }

    /// Applies stop-sales to the rows that the command has created. It runs last, so that the command's own movements stay contiguous.
    #[inline]
    pub(crate) fn apply_stop_sales_to_new_rows(&mut self, step: &mut Step) {
        while let Some(slot) = step.new_rows.pop() {
            self.copy_stop_sale(step, Attribution::default(), slot);
        }
    }

    /// Books a `Policy` movement that sets a row's `sale_stopped` flag, if the flag differs from the item's catalog entry.
    fn copy_stop_sale(&mut self, step: &mut Step, by: Attribution<'_>, slot: RowSlot) {
        let stop = self.own_stop_sale(self.items.text(self.rows.get(slot).item));
        let (is_stopped, reason) = (stop.is_some(), stop.and_then(|stop| stop.reason.clone()));
        let Some(row) = self.live_row(slot).filter(|_| self.is_row_stopped(slot) != is_stopped) else {
            return;
        };
        let code = if is_stopped { ReasonCode::SaleStopped } else { ReasonCode::SaleResumed };
        let by = Attribution { actor: by.actor, code: Some(code), ..Attribution::default() };
        let by = by.with_note(reason.as_ref(), None);
        let cause = Cause::Policy(self.rows.get(slot).policy());
        self.book_with(step, by, row, (MovementKind::Policy, 0, cause), |_, extra| {
            extra.sale_stopped = is_stopped;
        });
    }
}
