//! Wrong clocks at the tills, and counts that arrive late.

use holdfast_kit::scenario::store::{Store, event, now_ms, time, until};
use serde_json::json;

const HOUR_MS: i64 = 3_600_000;
/// 2001-01-01T00:00:00Z.
const RESET_MS: i64 = 978_307_200_000;

#[tokio::test]
async fn a_till_with_a_wrong_clock_leaves_the_shelf_right_if_it_sends_sent_at() {
    let mut store = Store::open(&[]).await;
    store.link.cut(true);
    let count = event(
        "count",
        "COUNT",
        json!({"itemId": "A", "counted": 50, "occurredAt": time(now_ms() - HOUR_MS / 2)}),
    );
    store.report(count).await.expect(200);
    let mut retries = Vec::new();
    for (till, clock_ms) in [now_ms() - HOUR_MS, now_ms() + HOUR_MS, RESET_MS].into_iter().enumerate() {
        // One sale is from before the count, and one from after it.
        let sale = |name, qty, age_ms, sent_ms| {
            let members = json!({"itemId": "A", "qty": qty, "occurredAt": time(clock_ms - age_ms), "sentAt": time(sent_ms)});
            event(&format!("{name}-{till}"), "SALE", members)
        };
        let events = |sent_ms| {
            json!([sale("before", 10, HOUR_MS * 3 / 4, sent_ms), sale("after", 1, HOUR_MS / 4, sent_ms)])
        };
        store.report(events(clock_ms)).await.expect(200);
        retries.push(events(clock_ms + HOUR_MS));
    }
    store.crash_and_restart().await;
    for events in retries {
        assert_eq!(store.report(events).await.expect(200).body["results"][1]["status"], "REPEATED");
    }
    assert_eq!(store.local("A").await["onHand"], 47);

    store.link.cut(false);
    store.delivered().await;
    let row = store.centre.get("/inventory/S1/items/A").await.body;
    assert_eq!((&row["onHand"], &row["sold"], store.letters().await.len()), (&json!(47), &json!(33), 0));
}

#[tokio::test]
async fn an_offline_count_does_not_undo_an_order_that_the_store_had_not_heard_of() {
    let store = Store::open(&[]).await;
    store.link.cut(true);
    let hold = store.centre.post("/inventory/S1/items/A/reserve", json!({"qty": 3})).await.expect(201).body;
    store
        .centre
        .post(&format!("/holds/{}/confirm", hold["holdId"].as_str().unwrap()), json!({}))
        .await
        .expect(200);
    // The three units are still on the shelf, and are counted.
    store.report(event("count", "COUNT", json!({"itemId": "A", "counted": 20}))).await.expect(200);
    store.link.cut(false);
    store.delivered().await;
    assert_eq!(store.centre.get("/inventory/S1/items/A").await.body["onHand"], 17);
    until(&store.agent.http(), "/state/S1/A", |row| row["onHand"] == 17).await;
}

#[tokio::test]
async fn an_invalid_sent_at_is_named() {
    let store = Store::open(&[]).await;
    let reply = store
        .report(event("1", "SALE", json!({"itemId": "A", "qty": 1, "sentAt": 7})))
        .await
        .expect(207)
        .body;
    assert!(
        reply["results"][0]["problem"]["detail"].as_str().unwrap().contains("sentAt must be RFC 3339"),
        "{reply}"
    );
}
