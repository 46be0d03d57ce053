//! Raises a notice when a store reports the sale of an item whose sale is stopped.

use crate::commands::booking::notices::item_notice_cause;
use crate::commands::prelude::*;
use crate::{ItemRef, Movement, notice_id};

/// The cause of the notice for a sale that was reported in spite of a stop-sale.
pub const STOPPED_ITEM_SOLD: &str = "stopped_item_sold";

/// The store, the item or code, and the time of a sale.
pub type ReportedSale<'a> = (&'a StoreId, ItemRef, Option<UtcMillis>);

type StoppedGoods = BTreeMap<OrderId, BTreeMap<RowSlot, ItemId>>;

impl Inventory {
    /// Raises a notice for each stopped item that `step.records[first..]` have sold. `reported` is the sale as its store named it.
    #[cold]
    pub(crate) fn notice_stopped_sales(
        &self,
        step: &mut Step,
        first: usize,
        reported: Option<ReportedSale<'_>>,
    ) {
        let sales = step.records[first..].iter().filter_map(Record::movement);
        let kits = self.stopped_kits_among(sales.clone());
        let mut notices = Vec::from_iter(sales.filter_map(|sale| self.notice_of_movement(sale, &kits)));
        // A kit and an untracked item have no row.
        if notices.is_empty()
            && let Some((store, named, at)) = reported
            && let Ok(sold) = self.resolve(&named, at)
        {
            notices.extend(self.sale_notice(store, &sold.item, at));
        }
        step.notices.append(&mut notices);
    }

    /// For each order with a stopped kit, the rows on which `sales` have handed over stopped units, each with the stopped kit or item.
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

    /// The notice for a movement that sold stopped goods, if it did. It names the kit if the units were part of a stopped one.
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

    /// Builds the notice for a sale of `item`, unless the item is not stopped or the sale occurred before the stop. The id is the same for
    /// all sales of the item in one store during one stop-sale, so they share one notice.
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
        let cause = item_notice_cause(STOPPED_ITEM_SOLD, item);
        Some(Notice::raise(id, store.clone(), cause, reason, body))
    }
}
