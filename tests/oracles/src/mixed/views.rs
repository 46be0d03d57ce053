//! Collects the results of every query on a state, and defines a feed consumer that must derive the same stock levels from the ledger
//! alone.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{
    HoldFilter, HoldKind, HoldStatus, HoldView, Incoming, Inventory, MAX_TOTAL, MovementKind, OrderEvent,
    OrderEventKind, OrderId, OrderQuery, OrderSelection, OrderStatus, OrderView, PairAvailability, PaymentId,
    Record, RowFilter, RowKey, RowView, Scan, Signal, SignalBasis, TradingState, TransferFilter, TransferId,
    TransferView,
};

use crate::commands::{ITEMS, parsed};
use crate::sequence::STORES;

#[derive(Debug, PartialEq)]
pub struct Views {
    pub rows: Vec<RowView>,
    pub holds: Vec<HoldView>,
    pub orders: Vec<OrderView>,
    pub transfers: Vec<TransferView>,
    requests: Vec<TransferView>,
    availability: Vec<Option<PairAvailability>>,
}

/// Reads a list in small pages.
fn all<T, C: Copy>(page: impl Fn(Option<C>, usize) -> Scan<T, C>) -> Vec<T> {
    let (mut items, mut after) = (Vec::new(), None);
    loop {
        let scan = page(after, 3);
        items.extend(scan.items.into_iter().map(|(_, item)| item));
        after = scan.resume;
        if after.is_none() {
            return items;
        }
    }
}

impl Views {
    pub fn of(inventory: &Inventory) -> Self {
        let stores = STORES.map(parsed);
        let rows = stores.iter().flat_map(|store| {
            all(|after, limit| inventory.scan_rows(store, &RowFilter::default(), after, limit))
        });
        let statuses = [HoldStatus::Held, HoldStatus::Confirmed, HoldStatus::Released, HoldStatus::Expired];
        let filters = statuses
            .map(|status| (status, None))
            .into_iter()
            .chain([(HoldStatus::Confirmed, Some(HoldKind::Block))]);
        let holds = filters.flat_map(|(status, kind)| {
            let mut filter = HoldFilter::default();
            (filter.status, filter.kind) = (Some(status), kind);
            all(|after, limit| inventory.scan_holds(&filter, after, limit))
        });
        let mut requested = TransferFilter::default();
        requested.requested = true;
        Self {
            rows: rows.collect(),
            requests: all(|after, limit| inventory.scan_transfers(&requested, after, limit)),
            holds: holds.collect(),
            orders: all(|after, limit| inventory.scan_orders(&OrderQuery::default(), after, limit)),
            transfers: all(|after, limit| inventory.scan_transfers(&TransferFilter::default(), after, limit)),
            availability: inventory.availability(&ITEMS.map(parsed), &stores),
        }
    }

    /// Storing an idempotency key restarts the retention of an ended hold, which moves it in its list.
    pub fn with_holds_by_id(mut self) -> Self {
        self.holds.sort_by_key(|hold| hold.hold);
        self
    }

    /// Checks that the lists are complete, and that each index selects what a filter over the whole list selects.
    pub fn check_indexes(&self, inventory: &Inventory, consumer: &Consumer) {
        let stats = inventory.stats();
        // An open request is listed in place of its hold.
        assert_eq!(
            (self.rows.len() as u64, (self.holds.len() + self.requests.len()) as u64),
            (stats.rows, stats.holds_open + stats.holds_ended)
        );
        let reference = parsed("ref0");
        let is_open = |order: &OrderView| order.hold.status == HoldStatus::Held;
        let check = |selection, reference, is_selected: &dyn Fn(&OrderView) -> bool| {
            let mut query = OrderQuery::default();
            (query.selection, query.reference) = (selection, reference);
            let listed = all(|after, limit| inventory.scan_orders(&query, after, limit));
            assert!(listed.iter().eq(self.orders.iter().filter(|order| is_selected(order))), "{query:?}");
        };
        check(OrderSelection::Open, None, &is_open);
        check(OrderSelection::AwaitingFulfillment, None, &|order| {
            is_open(order) && order.hold.detail.kind == HoldKind::Committed && !consumer.is_withheld(order)
        });
        check(OrderSelection::RefundDue, None, &OrderView::is_refund_due);
        check(OrderSelection::All, Some(&reference), &|order| order.reference.as_ref() == Some(&reference));
    }
}

/// A change-feed consumer that tracks whether each row is low or out of stock, using only its opening stock and stock-level signals. It
/// also tracks which orders have lost a payment.
#[derive(Default)]
pub struct Consumer {
    /// Whether each row is out of stock, and whether it is low on stock.
    levels: BTreeMap<RowKey, [bool; 2]>,
    incoming: BTreeMap<(RowKey, TransferId), Incoming>,
    /// The payments that count towards the price of their orders.
    accepted: BTreeSet<(OrderId, PaymentId)>,
    /// The orders of which such a payment was revoked after goods had left, and that have not been committed since.
    revoked: BTreeSet<OrderId>,
}

impl Consumer {
    fn follow_payments(&mut self, event: &OrderEvent) {
        use OrderEventKind::{Committed, Paid, PartlyPaid, PaymentAuthorized, PaymentRevoked, RefundDue};
        if event.kind == Committed {
            self.revoked.remove(&event.order);
        }
        let Some(payment) = event.payment.clone().map(|id| (event.order, id)) else { return };
        match event.kind {
            Committed | Paid | PartlyPaid | PaymentAuthorized => _ = self.accepted.insert(payment),
            RefundDue => _ = self.accepted.remove(&payment),
            PaymentRevoked
                if self.accepted.remove(&payment)
                    && matches!(event.status, OrderStatus::Committed | OrderStatus::Fulfilled) =>
            {
                self.revoked.insert(event.order);
            }
            _ => {}
        }
    }

    /// Whether the remaining units of an order must stay in their stores, because no final payment has followed a revoked one.
    fn is_withheld(&self, order: &OrderView) -> bool {
        let deposits = order.detail.iter().flat_map(|it| &it.progress).flat_map(|it| &it.deposits);
        let is_final = |id: &PaymentId| {
            self.accepted.contains(&(order.order, id.clone())) && deposits.clone().all(|it| it != id)
        };
        self.revoked.contains(&order.order) && !order.payments.iter().any(|it| is_final(&it.id))
    }

    pub fn follow(&mut self, records: &[Record]) {
        for record in records {
            if let Record::Order(event) = record {
                self.follow_payments(event);
            }
        }
        for movement in records.iter().filter_map(Record::movement) {
            let row = RowKey { store: movement.store.clone(), item: movement.item.clone() };
            if movement.kind == MovementKind::Created {
                self.levels.insert(row.clone(), [movement.qty == 0, false]);
            }
            for signal in movement.signals().iter() {
                let threshold = usize::from(matches!(signal, Signal::LowStock | Signal::LowStockCleared));
                let is_below = matches!(signal, Signal::LowStock | Signal::OutOfStock);
                let level = &mut self.levels.get_mut(&row).expect("the row was created")[threshold];
                assert_ne!(
                    std::mem::replace(level, is_below),
                    is_below,
                    "a signal without a change: {movement:?}"
                );
            }
            if let Some(incoming) = movement.detail.as_ref().and_then(|detail| detail.incoming.clone()) {
                self.incoming
                    .insert((RowKey { store: incoming.to.clone(), ..row }, incoming.transfer), incoming);
            }
        }
        self.incoming.retain(|_, incoming| incoming.qty > 0);
    }

    pub fn check(&self, views: &Views, inventory: &Inventory) {
        for row in &views.rows {
            let is_on_shelf =
                row.detail.signal_basis == SignalBasis::Shelf && !row.retired && !row.detail.sale_stopped;
            let signalled =
                row.sellable() - if is_on_shelf { row.policy.backorder_limit.cast_signed() } else { 0 };
            let is_low = !row.detail.sale_stopped
                && row.detail.low_stock_at.is_some_and(|level| signalled <= level.cast_signed());
            assert_eq!(self.levels[&row.row], [signalled <= 0, is_low], "the signals of {row:?}");
            let incoming =
                || self.incoming.iter().filter(|((to, _), _)| *to == row.row).map(|(_, incoming)| incoming);
            assert_eq!(
                incoming().map(|incoming| incoming.qty).sum::<u64>().min(MAX_TOTAL),
                row.detail.incoming,
                "{row:?}"
            );
            let dated = incoming().map(|incoming| (incoming.expected_at, incoming.qty));
            let read = inventory
                .availability(std::slice::from_ref(&row.row.item), std::slice::from_ref(&row.row.store));
            let is_open = inventory.trading_state(&row.row.store) == TradingState::Open;
            assert_eq!(
                read,
                [Some(PairAvailability::new(if is_open { row.sellable() } else { 0 }, row.on_hand(), dated))]
            );
        }
    }
}
