//! Store events that refer to an order, a delivery or another event, sent through the sync service.

use holdfast_kit::Sync;
use serde_json::{Value, json};

use super::Shop;

fn event(id: &str, at: &Value, kind: &str, mut members: Value) -> Value {
    (members["eventId"], members["occurredAt"], members["type"]) = (id.into(), at.clone(), kind.into());
    members
}

async fn report(sync: &Sync, event: &Value) -> Value {
    sync.http().post("/stores/S1/events", event.clone()).await.expect(200).body["results"][0].take()
}

#[tokio::test]
async fn out_of_order_events_complete_their_order_and_delivery() {
    let mut shop = Shop::start(3, 5).await;
    let sync = Sync::start(&shop.cluster, &[]).await;
    let order = shop.paid_order(2).await;
    let before = shop.now().await;
    let delivery = shop.expect_delivery(12).await;
    let after = shop.now().await;
    let events = [
        event("count", &after, "COUNT", json!({"itemId": "A", "counted": 14})),
        event("void", &after, "VOID", json!({"voidsEventId": "sale"})),
        event("sale", &before, "SALE", json!({"itemId": "A", "qty": 3})),
        event("waste", &before, "WASTE", json!({"itemId": "A", "qty": 1})),
        event("in", &before, "RECEIPT", json!({"itemId": "A", "qty": 12, "transferId": delivery})),
        event("out", &before, "FULFILLMENT", json!({"orderId": order, "lines": [{"itemId": "A", "qty": 2}]})),
    ];
    for event in events.iter().chain(events.iter().rev()) {
        let result = report(&sync, event).await;
        assert!(result["deadLetterId"].is_null(), "{result}");
    }
    assert_eq!(shop.row("S1", ["onHand", "available", "sold", "incoming"]).await, [14, 14, 2, 0]);
    assert_eq!(shop.get(&format!("/orders/{order}")).await["status"], "FULFILLED");
    assert_eq!(shop.get(&format!("/transfers/{delivery}")).await["status"], "RECEIVED");
    shop.cluster.equal_digests().await;
    shop.cluster.audit().await;
}

#[tokio::test]
async fn voiding_a_sale_does_not_change_a_later_count() {
    let mut shop = Shop::start(1, 15).await;
    let (sync, at) = (Sync::start(&shop.cluster, &[]).await, shop.now().await);
    report(&sync, &event("sale", &at, "SALE", json!({"itemId": "A", "qty": 3}))).await;
    shop.count(15).await;
    report(&sync, &event("void", &shop.now().await, "VOID", json!({"voidsEventId": "sale"}))).await;
    assert_eq!(shop.row("S1", ["onHand", "sold"]).await, [15, 0]);
    shop.cluster.audit().await;
}

#[tokio::test]
async fn a_fulfillment_event_for_a_cancelled_order_is_applied_with_one_dead_letter() {
    let mut shop = Shop::start(1, 5).await;
    let (sync, order) = (Sync::start(&shop.cluster, &[]).await, shop.paid_order(2).await);
    shop.post(&format!("/orders/{order}/cancel"), json!({})).await;
    let members = json!({"orderId": order, "lines": [{"itemId": "A", "qty": 2}]});
    let handover = event("out", &shop.now().await, "FULFILLMENT", members);

    let (first, again) = (report(&sync, &handover).await, report(&sync, &handover).await);
    assert_eq!((&first["status"], &again["status"]), (&json!("APPLIED"), &json!("REPEATED")));
    assert!(
        first["deadLetterId"].is_string() && first["deadLetterId"] == again["deadLetterId"],
        "{first} {again}"
    );
    assert_eq!(shop.get("/cluster").await["deadLetters"], 1);
    assert_eq!(shop.row("S1", ["onHand", "sold"]).await, [3, 2]);
    shop.cluster.audit().await;
}

#[tokio::test]
async fn a_void_in_a_backlog_is_applied_before_the_corrected_event() {
    let mut shop = Shop::start(1, 10).await;
    let (sync, order) = (Sync::start(&shop.cluster, &[]).await, shop.paid_order(2).await);
    let before = shop.now().await;
    let delivery = shop.expect_delivery(10).await;
    let after = shop.now().await;
    let handover = |id| {
        event(id, &before, "FULFILLMENT", json!({"orderId": order, "lines": [{"itemId": "A", "qty": 2}]}))
    };
    let receipt = |id, qty: u64| {
        event(id, &before, "RECEIPT", json!({"itemId": "A", "qty": qty, "transferId": delivery}))
    };
    let void = |id: &str| event(&format!("void-{id}"), &after, "VOID", json!({"voidsEventId": id}));
    report(&sync, &receipt("in-1", 10)).await;

    let miscount = event("count", &after, "COUNT", json!({"itemId": "A", "counted": 100}));
    let backlog = [
        handover("out-1"),
        void("out-1"),
        handover("out-2"),
        void("in-1"),
        receipt("in-2", 8),
        miscount,
        void("count"),
    ];
    sync.http().post("/stores/S1/events", json!(backlog)).await.expect(200);
    assert_eq!(shop.row("S1", ["onHand", "committed", "incoming", "sold"]).await, [16, 0, 2, 2]);
    assert_eq!(shop.get("/cluster").await["deadLetters"], 0);
    shop.cluster.audit().await;
}
