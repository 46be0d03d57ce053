//! Refunds are neither lost nor larger than their payment.

use holdfast_kit::{OrderService, Refunder, eventually};
use serde_json::json;

use super::{Shop, lines, text};

#[tokio::test]
async fn two_orders_with_one_refund_id_are_both_refunded() {
    let (shop, refunder) = (Shop::start(1, 5).await, Refunder::start(204).await);
    let _service = OrderService::start(&shop.cluster, &["--refund-url", &refunder.url]).await;
    let mut keys = Vec::new();
    for _ in 0..2 {
        let cancel = format!("/orders/{}/cancel", shop.paid_order(2).await);
        let cancelled = shop.post(&cancel, json!({"refundId": "R1"})).await;
        keys.push(text(&cancelled["refunds"][0]["idempotencyKey"]));
        shop.node.post(&cancel, json!({"refundId": "R2"})).await.expect_problem(409, "order_conflict");
    }
    let refund_requests =
        eventually("both refunds are sent", || async { Some(refunder.asked()).filter(|it| it.len() == 2) })
            .await;
    keys.sort();
    assert_eq!(Vec::from_iter(refund_requests.into_keys()), keys);
}

#[tokio::test]
async fn refunds_with_and_without_amounts_stay_within_the_payment() {
    let shop = Shop::start(1, 10).await;
    let priced = |id, amount| json!({"refundId": id, "lines": lines("S1", 1), "amountMinor": amount, "currency": "EUR"});
    let cancel = format!("/orders/{}/cancel", shop.paid_order(4).await);
    shop.post(&cancel, json!({"refundId": "R1", "lines": lines("S1", 3)})).await;
    shop.node.post(&cancel, priced("R2", 4000)).await.expect_problem(409, "refund_exceeds_payment");

    let cancel = format!("/orders/{}/cancel", shop.paid_order(4).await);
    shop.post(&cancel, priced("R1", 3000)).await;
    assert_eq!(shop.post(&cancel, json!({})).await["refunds"][1]["amountMinor"], 1000);
}

#[tokio::test]
async fn a_payment_after_cancelling_an_expired_order_is_due_for_a_refund() {
    let mut shop = Shop::start(1, 5).await;
    let placed = shop.post("/orders", json!({"lines": lines("S1", 2), "ttlSeconds": 1})).await;
    let path = format!("/orders/{}", text(&placed["orderId"]));
    eventually("the order expires", || async {
        (shop.get(&path).await["status"] == "EXPIRED").then_some(())
    })
    .await;
    assert_eq!(shop.post(&format!("{path}/cancel"), json!({})).await["status"], "CANCELLED");

    let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "reacquire": true});
    shop.node.post(&format!("{path}/payment"), payment).await;
    assert_eq!(shop.get(&path).await["payments"][0]["status"], "REFUND_DUE");
    assert_eq!(shop.row("S1", ["onHand", "sold"]).await, [5, 0]);
    shop.cluster.audit().await;
}

/// The second cluster simulates a restore from backup that lost the first cluster's fulfillment and refunds. Repeating the
/// cancellations there must produce the same refund keys, so that the customer is not refunded twice.
#[tokio::test]
async fn a_cancellation_repeated_after_a_restore_has_the_same_refund_key() {
    let (order, mut keys) = ("O-01981c50-0000-7000-8000-000000000001", Vec::new());
    let two = [lines("S1", 2), json!([lines("S1", 1)[0], lines("S1", 1)[0]])];
    for (is_restored, lines_of_two) in [false, true].into_iter().zip(two) {
        let shop = Shop::start(1, 5).await;
        shop.post("/orders", json!({"orderId": order, "lines": lines("S1", 5), "fulfillment": "DEFERRED"}))
            .await;
        shop.post(&format!("/orders/{order}/payment"), json!({"paymentId": "p1", "outcome": "SUCCEEDED"}))
            .await;
        if !is_restored {
            shop.post(
                &format!("/orders/{order}/fulfillments"),
                json!({"fulfillmentId": "f1", "lines": lines("S1", 1)}),
            )
            .await;
        }
        let cancel = format!("/orders/{order}/cancel");
        shop.post(&cancel, json!({"refundId": "R1", "lines": lines_of_two})).await;
        let refunds = shop.post(&cancel, json!({})).await["refunds"].take();
        keys.push([text(&refunds[0]["idempotencyKey"]), text(&refunds[1]["refundId"])]);
    }
    assert_eq!(keys[0], keys[1]);
}
