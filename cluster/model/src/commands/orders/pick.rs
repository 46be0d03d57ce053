//! Records which open units of an order are set aside, and which stores have all of theirs ready. No balance changes.

use crate::admission::work::LISTED;
use crate::commands::prelude::*;

/// A quantity for each row.
type Units = BTreeMap<RowSlot, u64>;

pub struct Pick<'a> {
    pub order: OrderId,
    /// The picked units of each row, in total. `None` means all open units.
    pub lines: Option<&'a [Line]>,
    /// The rows whose picked quantity is reset to 0.
    pub cleared: &'a [RowKey],
    /// A precondition: the picked quantity that the caller expects on each of these rows.
    pub if_picked: &'a [(RowKey, u64)],
    pub conditions: Conditions,
}

impl<'a> Handler<'a> for Pick<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: self.lines,
            other_role: Some(Role::Stock),
            allows_floor_role: true,
            ..Properties::new(Role::Sell, Target::Order(self.order))
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        self.cleared.iter().flat_map(|row| [row.store.as_str(), row.item.as_str()]).for_each(visit);
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        self.cleared.iter().try_for_each(|row| check.store(&row.store))?;
        check.open_units(self.order, self.lines)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        // Each store that becomes ready gets an order event.
        let stores =
            if scale.is_whole() { scale.size.stores } else { scale.lines.stores.min(scale.size.stores) };
        let listed = (self.cleared.len() + self.if_picked.len()) as u64;
        Work { changes: 1 + stores, is_recorded: true, ..scale.once().plus(listed * LISTED) }
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { lines, cleared, if_picked, conditions, .. } = *self;
        let ix = cx.order(self.order)?;
        state.check_awaits_fulfillment(ix)?;
        state.check_conditions(conditions, state.hold_of(ix), lines)?;
        let merged = match lines {
            // A request may only clear rows. Otherwise `merge_lines` refuses an empty list.
            Some([]) if !cleared.is_empty() => Some(Default::default()),
            lines => lines.map(merge_lines).transpose()?,
        };
        let recorded_lines = 0; // Picks replace each other, so they have no history.
        let named = state.open_units(ix, merged.as_deref(), recorded_lines)?;
        let before = state.picked(ix);
        for (row, expected) in if_picked {
            let slot = state.row_slot(&row.store, &row.item);
            let picked = slot.and_then(|slot| before.get(&slot).copied()).unwrap_or(0);
            if picked != *expected {
                return Err(Refusal::PicksChanged { picked });
            }
        }
        let mut picked = before.clone();
        for slot in cleared.iter().filter_map(|row| state.row_slot(&row.store, &row.item)) {
            picked.remove(&slot);
        }
        picked.extend(state.units_by_row(&named));
        if picked == before {
            return Ok(Success::unchanged(ix, Seq(0)));
        }
        let ready = state.store_picks(ix, &picked);
        let detail =
            OrderEventDetail { part: OrderPart::Picks, lines: state.orders.get(ix).progress().picks.clone() };
        state.emit_part_event(step, cx.by, ix, OrderEventKind::Picked, detail, None);
        state.announce_ready(step, cx.by, ix, ready);
        Ok(Success::applied(ix))
    }
}

impl Inventory {
    /// Adjusts the picks after the order's open units have changed, and emits `Ready` for each store that has become ready. Picked units
    /// are the first to be `fulfilled` and the last to be cancelled: with 2 of 3 picked, cancelling 1 leaves 2 picked.
    pub(crate) fn update_picks(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        fulfilled: &[Line],
    ) {
        let mut picked = self.picked(ix);
        if picked.is_empty() {
            return;
        }
        for (row, left) in self.units_by_row(fulfilled) {
            picked.entry(row).and_modify(|qty| *qty = qty.saturating_sub(left));
        }
        let ready = self.store_picks(ix, &picked);
        self.index_claims(ix);
        self.announce_ready(step, by, ix, ready);
    }

    pub(crate) fn picked(&self, ix: OrderSlot) -> Units {
        self.units_by_row(&self.orders.get(ix).progress().picks)
    }

    fn units_by_row(&self, lines: &[Line]) -> Units {
        let on_row = |line: &Line| Some((self.row_slot(&line.store, &line.item)?, line.qty.get()));
        lines.iter().filter_map(on_row).collect()
    }

    /// Saves `picked`, capped at each row's open units. Returns the stores that have become ready, which means fully picked.
    fn store_picks(&mut self, ix: OrderSlot, picked: &Units) -> Vec<StoreId> {
        let (mut picks, mut is_complete) = (Vec::new(), BTreeMap::new());
        for (row, open) in self.holds.get(self.hold_of(ix)).reserved_lines() {
            let qty = picked.get(&row).map_or(0, |&qty| qty.min(open));
            *is_complete.entry(self.row_key(row).store).or_insert(true) &= qty == open;
            picks.extend(self.line_on(row, qty));
        }
        debug_assert!(
            picks.is_empty() || self.orders.get(ix).awaits_fulfillment(),
            "only an order that awaits fulfillment has picks"
        );
        // A store that is still ready keeps its time. Removing it from `is_complete` leaves only the stores that may be newly ready.
        let mut ready = self.orders.get(ix).progress().ready.clone();
        ready.retain(|(store, _)| is_complete.remove(store) == Some(true));
        let new: Vec<StoreId> =
            is_complete.into_iter().filter_map(|(store, complete)| complete.then_some(store)).collect();
        ready.extend(new.iter().map(|store| (store.clone(), self.clock.utc().0)));
        self.change_order(ix, |order| {
            let progress = order.progress_mut();
            (progress.picks, progress.ready) = (picks, ready);
        });
        new
    }

    /// Emits a `Ready` event for each of `stores`, with the lines that were picked there.
    fn announce_ready(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, stores: Vec<StoreId>) {
        for store in stores {
            let picks = self.orders.get(ix).progress().picks.iter();
            let lines = picks.filter(|line| line.store == store).cloned().collect();
            let detail = OrderEventDetail { part: OrderPart::Picks, lines };
            self.emit_part_event(step, by, ix, OrderEventKind::Ready, detail, None);
        }
    }
}
