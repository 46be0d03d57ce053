//! Stops and resumes the sale of an item in every store.
//!
//! The catalog entry has the stop-sale, and each of the item's rows a copy of it. A reservation therefore needs no look-up in the
//! catalog, and every store's feed gets a movement.

use std::collections::BTreeMap;

use crate::commands::booking::notices::{Notice, notice_cause};
use crate::commands::op::Op;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::RowSlot;
use crate::{
    Cause, FactKind, Inventory, ItemId, ItemRef, LetterCause, Movement, MovementKind, OrderId, Reason,
    ReasonCode, Record, StopSale, StoreEventKind, StoreId, UtcMillis, notice_id,
};

/// The cause of the notice for a sale that was reported in spite of a stop-sale.
pub const STOPPED_ITEM_SOLD: &str = "stopped_item_sold";

type StoppedGoods = BTreeMap<OrderId, BTreeMap<RowSlot, ItemId>>;

impl Inventory {
    /// Stops the sale of an item for a `reason`, or resumes it without one.
    pub(crate) fn set_stop_sale(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        named: &ItemId,
        reason: Option<&Reason>,
    ) -> Decision {
        let mut entry = self.entry_to_mark(named)?;
        let item = entry.item.clone();
        let old = entry.tagged.stop_sale.take();
        entry.tagged.stop_sale = reason.map(|reason| {
            let first = || StopSale { reason: None, since: self.clock.utc().0, by: by.actor.cloned() };
            Box::new(StopSale {
                reason: Some(reason.clone()),
                ..old.as_deref().cloned().unwrap_or_else(first)
            })
        });
        if entry.tagged.stop_sale != old {
            self.set_catalog_entry(&entry, false);
            self.copy_stop_sale_to_rows(step, by, &item);
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }

    /// Makes the rows of `item` agree with its entry, and also those that a merge into it has yet to move.
    pub(crate) fn copy_stop_sale_to_rows(&mut self, step: &mut Step, by: Attribution<'_>, item: &ItemId) {
        for id in self.ids_of(item) {
            for slot in self.item_slots(&id).to_vec() {
                self.copy_stop_sale(step, by, slot);
            }
        }
    }

    /// Stops the rows that were just created for a stopped item. It waits for the end of the command, whose movements must stay together.
    #[inline]
    pub(crate) fn stop_new_rows(&mut self, step: &mut Step) {
        while let Some(slot) = step.new_rows.pop() {
            self.copy_stop_sale(step, Attribution::default(), slot);
        }
    }

    fn copy_stop_sale(&mut self, step: &mut Step, by: Attribution<'_>, slot: RowSlot) {
        let stop = self.own_stop_sale(self.items.text(self.rows.get(slot).item));
        let (is_stopped, reason) = (stop.is_some(), stop.and_then(|stop| stop.reason.clone()));
        let Some(row) = self.live_row(slot).filter(|_| self.is_row_stopped(slot) != is_stopped) else {
            return;
        };
        let code = if is_stopped { ReasonCode::SaleStopped } else { ReasonCode::SaleResumed };
        let by = Attribution {
            actor: by.actor,
            reason: reason.as_ref(),
            code: Some(code),
            ..Attribution::default()
        };
        let cause = Cause::Policy(self.rows.get(slot).policy());
        self.book_with(step, by, row, (MovementKind::Policy, 0, cause), |_, extra| {
            extra.sale_stopped = is_stopped;
        });
    }

    /// Raises a notice for each stopped item that `op` has sold, with the records from position `first` on.
    #[cold]
    pub(crate) fn notice_stopped_sales(&self, step: &mut Step, first: usize, op: &Op<'_>) {
        let sales = step.records[first..].iter().filter_map(Record::movement);
        let kits = self.stopped_kits_among(sales.clone());
        let of_rows = sales.filter_map(|sale| self.notice_of_movement(sale, &kits));
        let mut notices = Vec::from_iter(of_rows);
        // A kit and an untracked item have no row.
        if notices.is_empty() {
            notices.extend(self.notice_of_report(op));
        }
        step.notices.append(&mut notices);
    }

    /// By order and row, the stopped goods that `sales` have taken from the orders with a stopped kit.
    fn stopped_kits_among<'a>(&self, sales: impl Iterator<Item = &'a Movement>) -> StoppedGoods {
        let mut left = BTreeMap::<OrderId, BTreeMap<RowSlot, u64>>::new();
        for sale in sales.filter(|sale| sale.kind == MovementKind::Confirmed) {
            if let Cause::Hold { order: Some(order), .. } = sale.cause
                && let Some(row) = self.row_slot(&sale.store, &sale.item)
            {
                *left.entry(order).or_default().entry(row).or_default() += sale.qty.unsigned_abs();
            }
        }
        let stopped = left.into_iter().filter_map(|(id, left)| {
            let order = self.orders.get(self.orders.find(id)?);
            let has_stopped_kit = order.tagged.kits.iter().any(|(kit, _)| self.own_stop_sale(kit).is_some());
            has_stopped_kit.then(|| (id, self.stopped_in_hand_over(order, &left)))
        });
        stopped.collect()
    }

    fn notice_of_movement(&self, sale: &Movement, kits: &StoppedGoods) -> Option<Notice> {
        let order = match (sale.kind, &sale.cause) {
            (MovementKind::Confirmed, &Cause::Hold { order, .. }) => order,
            (MovementKind::Sold, _) => None,
            _ => return None,
        };
        let kit = order.and_then(|id| {
            if self.rules().recalls_by_unit {
                kits.get(&id)?.get(&self.row_slot(&sale.store, &sale.item)?)
            } else {
                self.stopped_kit_with(&self.orders.get(self.orders.find(id)?).tagged.kits, &sale.item)
            }
        });
        let item = kit.unwrap_or(&sale.item);
        self.sale_notice(&sale.store, item, sale.fact().and_then(|fact| fact.occurred_at))
    }

    fn notice_of_report(&self, op: &Op<'_>) -> Option<Notice> {
        let (store, named, at) = match op {
            Op::Report(fact) if matches!(fact.kind, FactKind::Sale(_)) => {
                (fact.store, ItemRef::Id(fact.item.clone()), fact.occurred_at)
            }
            Op::Event(event) => match &event.kind {
                StoreEventKind::Scan { code, kind: FactKind::Sale(_) } => {
                    (&event.store, ItemRef::Code(code.clone()), Some(event.event.occurred_at))
                }
                _ => return None,
            },
            _ => return None,
        };
        self.sale_notice(store, &self.resolve(&named, at).ok()?.item, at)
    }

    /// One notice stands for all sales of an item in a store during one stop-sale. A late report of an earlier sale raises none.
    fn sale_notice(&self, store: &StoreId, item: &ItemId, occurred_at: Option<UtcMillis>) -> Option<Notice> {
        let since = self.stop_sale(item)?.since;
        if occurred_at.is_some_and(|at| at < since) {
            return None;
        }
        let text = "an item was sold although its sale is stopped; the sale is booked. Take it off the shelf";
        let reason = Reason::new(format!("{STOPPED_ITEM_SOLD}: {text}")).ok()?;
        let escaped = item.as_str().replace('\\', "\\\\").replace('"', "\\\"");
        let body = format!(
            r#"{{"notice":"{STOPPED_ITEM_SOLD}","itemId":"{escaped}","seq":{}}}"#,
            self.clock.last_seq
        );
        let id = notice_id(STOPPED_ITEM_SOLD, &format!("{store}\n{item}\n{}", since.0));
        let cause = LetterCause { item: Some(item.clone()), ..notice_cause(STOPPED_ITEM_SOLD) };
        Some(Notice::raise(id, store.clone(), cause, reason, body))
    }
}
