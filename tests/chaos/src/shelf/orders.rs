//! The model of orders. An order's hold has the same number as the order.

use std::collections::BTreeMap;

use super::{EndedBy, Shelf, fresh, refused, replayed};
use crate::op::{Lines, OpResponse, OrderStatus, OrderView, PaymentStatus, Reply};

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Order {
    pub(super) status: OrderStatus,
    payments: BTreeMap<u64, PaymentStatus>,
}

impl Shelf {
    pub(super) fn place(&mut self, order: u64, lines: Lines, ttl_seconds: Option<u64>) -> OpResponse {
        if self.orders.contains_key(&order) {
            return replayed(self.show_order(order));
        }
        if let Err(refusal) = self.take(order, lines, ttl_seconds, true) {
            return fresh(refusal);
        }
        self.orders.insert(order, Order { status: OrderStatus::Placed, payments: BTreeMap::new() });
        fresh(self.show_order(order))
    }

    pub(super) fn pay(&mut self, order: u64, payment: u64) -> OpResponse {
        let Some(known) = self.orders.get(&order) else { return refused("unknown_order") };
        if known.payments.contains_key(&payment) {
            return replayed(self.show_order(order));
        }
        let sale = match known.status {
            OrderStatus::Placed => Some(self.sell(order, None)),
            OrderStatus::Expired => Some(self.reacquire(order)),
            OrderStatus::Paid | OrderStatus::Cancelled => None,
        };
        let known = self.orders.get_mut(&order).expect("the order exists");
        if let Some(OpResponse { reply: Reply::Hold(_), .. }) = sale {
            known.status = OrderStatus::Paid;
            known.payments.insert(payment, PaymentStatus::Accepted);
        } else {
            known.payments.insert(payment, PaymentStatus::RefundDue);
        }
        fresh(self.show_order(order))
    }

    pub(super) fn cancel(&mut self, order: u64) -> OpResponse {
        let Some(known) = self.orders.get_mut(&order) else { return refused("unknown_order") };
        match known.status {
            OrderStatus::Placed => {
                known.status = OrderStatus::Cancelled;
                self.settle_part(order, None, EndedBy::Release);
                fresh(self.show_order(order))
            }
            // The expiry already freed the stock, which now counts as released.
            OrderStatus::Expired => {
                known.status = OrderStatus::Cancelled;
                let hold = self.holds.get_mut(&order).expect("an order has a hold");
                hold.released = std::mem::take(&mut hold.expired);
                hold.ended_by = Some(EndedBy::Release);
                fresh(self.show_order(order))
            }
            OrderStatus::Cancelled => replayed(self.show_order(order)),
            OrderStatus::Paid => refused("order_conflict"),
        }
    }

    pub(super) fn show_order(&self, order: u64) -> Reply {
        match (self.orders.get(&order), self.lines(order)) {
            (Some(known), Some((_, lines))) => {
                Reply::Order(OrderView { status: known.status, lines, payments: known.payments.clone() })
            }
            _ => Reply::Refused("unknown_order".to_owned()),
        }
    }
}
