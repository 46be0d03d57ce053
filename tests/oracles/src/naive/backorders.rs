//! Which units of an order wait for goods. A row's goods are handed out from the front of its queue, whereas the real model takes the
//! shortage off the end.

use holdfast_model::{Backorder, OrderId, RowKey, Seq, UtcMillis, codec};

use super::orders::of_row;
use super::rows::unsigned;
use super::{Naive, Order};

/// An order's place in the queue for a row's goods.
#[derive(Clone)]
pub struct Claim {
    row: RowKey,
    since: Seq,
    /// If the order had to wait then, the units of the holds without an order.
    holds_ahead: i128,
}

impl Naive {
    /// Queues an order for the goods that it has just reserved. `had` is what it reserved before. It keeps its place on those rows,
    /// unless it needs more of one than there is.
    pub(super) fn queue(&mut self, id: OrderId, had: &[(RowKey, u64)]) {
        for (row, qty) in self.open_lines(self.find_order(id).expect("the order was looked up").hold) {
            let (before, waits) = (of_row(had, &row), self.available(&row) < 0);
            if before == 0 || (qty > before && waits) {
                let holds_ahead = if waits { self.held_without_order(&row) } else { 0 };
                let claim = Claim { row, since: self.last_seq(), holds_ahead };
                self.change_order(id, |order| order.claims.insert(0, claim));
            }
        }
    }

    pub(super) fn backorders(&self, order: &Order) -> Vec<Backorder> {
        let waiting = self.open_lines(order.hold).into_iter().filter_map(|(row, own)| {
            let (since, holds_ahead) = place(order, &row);
            let earlier = self.orders.iter().filter(|other| place(other, &row).0 < since);
            let orders_ahead: i128 =
                earlier.map(|other| i128::from(of_row(&self.open_lines(other.hold), &row))).sum();
            let left =
                self.row(&row)?.on_hand() - orders_ahead - holds_ahead.min(self.held_without_order(&row));
            let qty = own - unsigned(left.clamp(0, own.into()));
            // Only the model can construct this type, so decode it from its fields. These commands date no delivery.
            (qty > 0).then(|| {
                codec::decode(&codec::encode(&(row, qty, None::<UtcMillis>)))
                    .expect("the fields are those of `Backorder`")
            })
        });
        waiting.collect()
    }

    fn held_without_order(&self, row: &RowKey) -> i128 {
        let lines = self.holds.iter().filter(|hold| hold.order.is_none()).flat_map(|hold| &hold.lines);
        lines.filter(|line| line.row == *row).map(|line| i128::from(line.reserved)).sum()
    }
}

/// An order's latest claim on a row. Without one, it has waited since it was placed.
fn place(order: &Order, row: &RowKey) -> (Seq, i128) {
    let claim = order.claims.iter().find(|claim| claim.row == *row);
    claim.map_or((order.created_seq, 0), |claim| (claim.since, claim.holds_ahead))
}
