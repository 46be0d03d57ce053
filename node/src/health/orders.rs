//! The checks for unpaid orders: abandoned ones, which reserve their stock for ever, and too many that were handed over.

use holdfast_api::{HealthCheck, HealthFinding};
use holdfast_model::{
    Inventory, ListStart, OrderQuery, OrderSelection, OrderStatus, OrderView, PaymentState, UtcMillis,
};

/// A buyer who has not paid within a day rarely comes back.
const MAX_UNPAID_AGE_MS: i64 = 86_400_000;
/// A few such orders may be waiting for a bank transfer.
const MIN_ABANDONED_ORDERS: usize = 10;
/// Bounds the cost of the check. Orders with a deadline leave the list, so those without one reach its head.
const MAX_EXAMINED_ORDERS: usize = 200;

pub fn check(inventory: &Inventory, now: UtcMillis) -> Option<HealthFinding> {
    let mut query = OrderQuery::default();
    query.selection = OrderSelection::Status(OrderStatus::Placed);
    let oldest_first = inventory.candidate_orders(&query, ListStart::After(0), MAX_EXAMINED_ORDERS);
    // An order from before model version 7 has no time, and counts as old.
    let limit = Some(UtcMillis(now.0.saturating_sub(MAX_UNPAID_AGE_MS)));
    let mut abandoned = oldest_first
        .into_iter()
        .filter_map(|(_, order)| inventory.order(order))
        .take_while(|order| order.detail.as_ref().and_then(|detail| detail.created_at) < limit)
        .filter(|order| order.hold.expires_at.is_none() && !has_deposit(order));
    let example = abandoned.nth(MIN_ABANDONED_ORDERS - 1)?.order;
    let message = format!(
        "At least {MIN_ABANDONED_ORDERS} unpaid orders, such as {example}, are more than a day old and have no deadline, so their stock \
         stays reserved."
    );
    Some(HealthCheck::OrdersNeverExpire.finding("cluster", message))
}

/// Warns before the list of payments due loses an order.
pub fn check_payments_due(inventory: &Inventory) -> Option<HealthFinding> {
    let (bytes, limit) = inventory.unpaid_orders_bytes();
    let message =
        format!("Unpaid orders that were handed over take {} of their {} MiB.", bytes >> 20, limit >> 20);
    (bytes >= limit / 4 * 3).then(|| HealthCheck::PaymentsDueNearLimit.finding("cluster", message))
}

fn has_deposit(order: &OrderView) -> bool {
    order.payments.iter().any(|payment| payment.state == PaymentState::Accepted)
}

#[cfg(test)]
mod tests {
    use holdfast_api::BatchCommand;
    use holdfast_model::{ClusterTime, Command, Entry, MODEL_VERSION, Request};
    use serde_json::{Value, json};

    use super::*;

    const START_MS: i64 = 1_798_416_000_000;

    fn apply(inventory: &mut Inventory, mut command: Command) {
        command.assign_ids(uuid::Uuid::now_v7);
        let requests = vec![Request { command, key: None, actor: None }];
        let entry = Entry { stamp: ClusterTime(0), utc_offset_ms: Some(START_MS), requests };
        inventory.apply(&entry).replies[0].result.as_ref().unwrap();
    }

    fn send(inventory: &mut Inventory, request: &Value) {
        apply(inventory, serde_json::from_str::<BatchCommand>(&request.to_string()).unwrap().command);
    }

    fn place(inventory: &mut Inventory, ttl_seconds: Option<u64>) -> String {
        let order = format!("O-{}", uuid::Uuid::now_v7());
        let lines = json!([{"storeId": "S1", "itemId": "A", "qty": 1}]);
        send(
            inventory,
            &json!({"op": "placeOrder", "orderId": order, "lines": lines, "ttlSeconds": ttl_seconds}),
        );
        order
    }

    #[test]
    fn only_many_old_orders_without_a_deadline_or_a_deposit_are_reported() {
        let (day_old, older) =
            (UtcMillis(START_MS + MAX_UNPAID_AGE_MS), UtcMillis(START_MS + MAX_UNPAID_AGE_MS + 1));
        let mut inventory = Inventory::default();
        apply(&mut inventory, Command::RaiseModelVersion { to: MODEL_VERSION });
        send(&mut inventory, &json!({"op": "createSku", "storeId": "S1", "itemId": "A", "available": 100}));
        place(&mut inventory, Some(3600));
        let layaway = place(&mut inventory, None);
        let deposit = json!({"op": "payOrder", "orderId": layaway, "paymentId": "p", "outcome": "SUCCEEDED", "partial": true});
        send(&mut inventory, &deposit);
        for _ in 1..MIN_ABANDONED_ORDERS {
            place(&mut inventory, None);
        }
        assert_eq!(check(&inventory, older), None);

        let last = place(&mut inventory, None);
        assert_eq!(check(&inventory, day_old), None);
        let finding = check(&inventory, older).unwrap();
        assert_eq!(finding.code, "orders_never_expire");
        assert!(finding.message.contains(&last), "{}", finding.message);
    }
}
