//! The check for refunds that stay due. The state does not say since when one is, so each node times them itself.

use std::collections::HashMap;
use std::time::Duration;

use holdfast_api::{HealthCheck, HealthFinding};
use holdfast_model::{Inventory, ListStart, OrderId, OrderQuery, OrderSelection};
use tokio::time::Instant;

use super::duration_text;

/// The same as the alert `HoldfastRefundsDue`.
const MAX_WAIT: Duration = Duration::from_secs(3600);
/// Bounds the cost of the check. Refunded orders leave the list, so a stuck one reaches its head.
const MAX_TIMED_ORDERS: usize = 100;

/// Since when the first orders with a refund due have had one.
#[derive(Default)]
pub struct DueRefunds(HashMap<OrderId, Instant>);

/// The orders to pass to [`DueRefunds::record`].
pub fn first_orders(inventory: &Inventory) -> Vec<OrderId> {
    let mut query = OrderQuery::default();
    query.selection = OrderSelection::RefundDue;
    let listed = inventory.candidate_orders(&query, ListStart::After(0), MAX_TIMED_ORDERS);
    listed.into_iter().map(|(_, order)| order).filter(|&order| inventory.has_refund_to_pay(order)).collect()
}

impl DueRefunds {
    pub fn record(&mut self, now: Instant, orders: Vec<OrderId>) {
        self.0 =
            orders.into_iter().map(|order| (order, self.0.get(&order).copied().unwrap_or(now))).collect();
    }

    pub fn check(&self, now: Instant) -> Option<HealthFinding> {
        let (order, since) = self.0.iter().min_by_key(|(order, since)| (**since, **order))?;
        let wait = now.duration_since(*since);
        let length = duration_text(wait.as_secs() * 1000);
        let message = format!("Order {order} has had a refund due for at least {length}.");
        (wait > MAX_WAIT).then(|| HealthCheck::RefundOverdue.finding("cluster", message))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_refund_that_stays_due_is_overdue_but_a_stream_of_prompt_ones_is_not() {
        let [first, second] =
            [(); 2].map(|()| format!("O-{}", uuid::Uuid::now_v7()).parse::<OrderId>().unwrap());
        let (start, mut due) = (Instant::now(), DueRefunds::default());
        due.record(start, vec![first]);
        due.record(start + MAX_WAIT, vec![first, second]);
        assert_eq!(due.check(start + MAX_WAIT), None);
        let later = start + MAX_WAIT * 2;
        let message = format!("Order {first} has had a refund due for at least 2 hours.");
        assert_eq!(due.check(later).unwrap().message, message);
        due.record(later, vec![second]);
        assert_eq!(due.check(later), None);
    }
}
