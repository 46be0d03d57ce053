//! Look-ups at the agent: offline, by barcode, and with the store's pending events.

use holdfast_kit::scenario::store::{CASE, EAN, OPENING, Store, event, now_ms, sale, sales, time, until};
use serde_json::{Value, json};

#[tokio::test]
async fn a_till_sees_its_own_pending_events_offline_and_after_a_restart() {
    let mut store = Store::open(&[]).await;
    store.link.cut(true);
    let events = json!([
        sale("by-id", 1),
        event("by-case", "SALE", json!({"code": CASE, "qty": 2})),
        event("code-as-id", "SALE", json!({"itemId": EAN, "qty": 1})),
        event("kit", "SALE", json!({"itemId": "KIT", "qty": 1})),
        sale("mistake", 500),
        event("void", "VOID", json!({"voidsEventId": "mistake"})),
        event("early-void", "VOID", json!({"voidsEventId": "late"})),
        sale("late", 70),
        event("return", "RETURN", json!({"itemId": "A", "qty": 3})),
    ]);
    store.report(events).await.expect(200);
    store.crash_and_restart().await;

    let (till, left) = (store.agent.http(), OPENING - 25);
    for name in ["A", EAN, &format!("0{EAN}")] {
        let row = store.local(name).await;
        assert_eq!(
            (&row["itemId"], &row["sellable"], &row["online"]),
            (&json!("A"), &json!(left), &json!(false))
        );
    }
    assert_eq!(till.get(&format!("/state/S1?code={CASE}")).await.body["rows"][0]["onHand"], left);
    assert_eq!(till.get(&format!("/catalog?code={CASE}")).await.body["codeQty"], 12);
    let page = till.get("/state/S1?limit=1").await.expect(200).body;
    assert_eq!((&page["rows"][0]["onHand"], &page["next"]), (&json!(left), &json!("A")));
    let query = json!({"itemIds": ["KIT", EAN, "Z"], "storeIds": ["S1"]});
    let found = till.post("/availability", query).await.expect(200).body;
    assert_eq!((&found["items"][0]["total"], &found["items"][1]["total"]), (&json!(left / 2), &json!(left)));
    assert_eq!(found["unknown"], json!([{"storeId": "S1", "itemId": "Z"}]));
    let age = found["lagMs"].as_u64().unwrap();
    until(&till, "/state/S1/A", |row| row["lagMs"].as_u64() > Some(age + 500)).await;

    store.link.cut(false);
    store.delivered().await;
    assert_eq!((store.gone("A").await, store.gone("B").await), (25, 1));
    until(&till, "/state/S1/A", |row| row["onHand"] == left && row["pendingEvents"] == 0).await;
}

#[tokio::test]
async fn the_local_quantity_never_jumps_while_a_backlog_is_delivered() {
    let store = Store::open(&[]).await;
    store.link.cut(true);
    store.report(sales("backlog", 3000)).await.expect(200);
    store.link.cut(false);
    until(&store.agent.http(), "/state/S1/A", |row| {
        assert_eq!(row["onHand"], OPENING - 3000, "{row}");
        row["pendingEvents"] == 0
    })
    .await;
}

#[tokio::test]
async fn a_sale_that_takes_promised_units_is_accepted_with_a_warning() {
    let store = Store::open(&[]).await;
    let order =
        json!({"fulfillment": "DEFERRED", "lines": [{"storeId": "S1", "itemId": "A", "qty": OPENING - 2}]});
    let order = store.centre.post("/orders", order).await.expect(201).body["orderId"].clone();
    store.centre.post(&format!("/orders/{}/commit", order.as_str().unwrap()), json!({})).await.expect(200);
    until(&store.agent.http(), "/state/S1/A", |row| row["committed"] == OPENING - 2).await;
    store.link.cut(true);

    let handover =
        event("handover", "FULFILLMENT", json!({"orderId": order, "lines": [{"itemId": "A", "qty": 100}]}));
    let reply = store.report(json!([sale("free", 1), handover, sale("too-many", 3)])).await.expect(200).body;
    let warnings = |index: usize| &reply["results"][index]["warnings"];
    assert_eq!((warnings(0), warnings(1)), (&Value::Null, &Value::Null));
    assert_eq!((&warnings(2)[0]["code"], &warnings(2)[0]["qty"]), (&json!("promised_to_order"), &json!(2)));
    assert!(reply["lagMs"].is_u64());
    let row = store.local("A").await;
    assert_eq!(
        (&row["available"], &row["committed"], &row["oversold"]),
        (&json!(-2), &json!(OPENING - 102), &json!(true))
    );
}

#[tokio::test]
async fn the_agent_follows_new_rows_codes_and_deliveries() {
    let store = Store::open(&[]).await;
    let commands = json!([
        {"op": "createSku", "storeId": "S1", "itemId": "NEW", "available": 4},
        {"op": "putCatalogItem", "itemId": "NEW", "codes": [{"code": "12345670"}]},
    ]);
    store.centre.post("/batch", json!({"commands": commands})).await.expect(200);
    let delivery = json!({"itemId": "NEW", "toStoreId": "S1", "qty": 6, "supplier": "Acme"});
    store.centre.post("/transfers", delivery).await.expect(201);
    until(&store.agent.http(), "/state/S1/12345670", |row| row["onHand"] == 4 && row["incoming"] == 6).await;
}

#[tokio::test]
async fn an_agent_that_has_never_reached_the_cluster_takes_events() {
    let mut store = Store::prepare(&[]).await;
    store.link.cut(true);
    store.agent.run();
    store.agent.ready().await;
    assert_eq!(store.report(sale("first", 2)).await.expect(200).body["lagMs"], Value::Null);
    store.agent.http().get("/state/S1/A").await.expect_problem(503, "view_rebuilding");
    store.link.cut(false);
    until(&store.agent.http(), "/state/S1/A", |row| {
        row["onHand"] == OPENING - 2 && row["pendingEvents"] == 0
    })
    .await;
}

#[tokio::test]
async fn a_delivered_count_absorbs_a_pending_sale_from_before_it() {
    let store = Store::open(&[]).await;
    store.report(event("count", "COUNT", json!({"itemId": "A", "counted": 20}))).await.expect(200);
    until(&store.agent.http(), "/state/S1/A", |row| row["onHand"] == 20 && row["pendingEvents"] == 0).await;
    store.link.cut(true);
    let late = |id, at_ms| event(id, "SALE", json!({"itemId": "A", "qty": 3, "occurredAt": time(at_ms)}));
    let reply =
        store.report(json!([late("late", now_ms() - 60_000), late("reset", 978_307_200_000)])).await.body;
    assert_eq!(reply["results"][1]["warnings"][0]["code"], "event_too_old");
    assert_eq!(store.local("A").await["onHand"], 20);
}

#[tokio::test]
async fn a_mistyped_store_is_reported_and_can_be_corrected_while_the_outbox_is_empty() {
    let mut store = Store::prepare(&[]).await;
    let mut mistyped = holdfast_kit::Agent::prepare(std::slice::from_ref(&store.link.address), "S11", &[]);
    mistyped.dir.clone_from(&store.agent.dir);
    mistyped.run();
    until(&mistyped.http(), "/status", |status| status["problems"].to_string().contains("check --store"))
        .await;
    mistyped.kill().await;
    store.start().await;
    assert_eq!(store.local("A").await["onHand"], OPENING);
}
