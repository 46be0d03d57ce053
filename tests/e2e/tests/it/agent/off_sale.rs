//! The agent with stop-sales, a store that is not open, requested transfers and supplier returns.

use holdfast_kit::eventually;
use holdfast_kit::scenario::requests::{assert_fields, create, put};
use holdfast_kit::scenario::store::{CASE, EAN, OPENING, Store, event, now_ms, time, until};
use reqwest::Method;
use serde_json::json;

use super::folders::Sources;

#[tokio::test]
async fn look_ups_tell_of_a_stop_sale_and_a_pause_also_offline() {
    let mut store = Store::open(&[]).await;
    let (centre, till) = (store.centre.clone(), store.agent.http());
    let entry = json!({"name": "Ink", "category": "Office", "cost": {"amountMinor": 120, "currency": "EUR"}});
    put(&centre, "/catalog/B", entry).await.expect(200);
    put(&centre, "/catalog/OLD", json!({})).await.expect(200);
    centre.post("/catalog/OLD/merge", json!({"into": "A"})).await.expect(200);
    put(&centre, "/catalog/A/stop-sale", json!({"reason": "recall 7"})).await.expect(200);
    put(&centre, "/stores/S1", json!({"tradingState": "PAUSED"})).await.expect(200);
    until(&till, "/state/S1/A", |row| row["saleStopped"] == true && row["tradingState"] == "PAUSED").await;
    let found = until(&till, "/catalog?category=Office", |page| page["items"][0]["name"] == "Ink").await;
    assert_eq!(found["items"][0].get("cost"), None);

    store.link.cut(true);
    store.crash_and_restart().await;
    let stop = json!({"stopSale": {"reason": "recall 7"}});
    for name in ["A", "OLD", EAN, CASE] {
        let row = store.local(name).await;
        assert_fields(
            &row,
            json!({"sellable": 0, "onHand": OPENING, "saleStopped": true, "tradingState": "PAUSED"}),
        );
        assert_fields(&row, stop.clone());
    }
    assert_fields(&till.get("/state/S1/KIT").await.expect(404).body, stop.clone());
    assert_fields(&till.get("/catalog/KIT").await.expect(200).body, stop);
    let query = json!({"itemIds": ["KIT", EAN, "B"], "storeIds": ["S1"]});
    let items = till.post("/availability", query.clone()).await.expect(200).body["items"].take();
    let stopped = json!({"saleStopped": true, "total": 0});
    assert_fields(&items, json!([stopped, stopped, {"total": 0, "stores": [{"tradingState": "PAUSED"}]}]));
    let sold = store.report(event("s", "SALE", json!({"itemId": "KIT", "qty": 1}))).await.expect(200).body;
    assert_fields(&sold["results"][0]["warnings"], json!([{"code": "sale_stopped", "itemId": "KIT"}]));

    store.link.cut(false);
    store.delivered().await;
    assert_fields(&store.letters().await.into(), json!([{"kind": "NOTICE", "cause": "stopped_item_sold"}]));
    assert!(till.get("/dead-letters").await.expect(200).text.contains("stopped_item_sold"));
    centre.send(Method::DELETE, "/catalog/A/stop-sale", &[], Some(json!({}))).await.expect(200);
    put(&centre, "/stores/S1", json!({"tradingState": "OPEN"})).await.expect(200);
    until(&till, "/state/S1/A", |row| row["sellable"] == OPENING - 2 && row["tradingState"].is_null()).await;
    assert_eq!(till.post("/availability", query).await.body["items"][0]["total"], OPENING / 2 - 1);
}

#[tokio::test]
async fn write_back_follows_the_shelf_through_a_request_a_supplier_return_and_a_stop_sale() {
    let sources = Sources::new();
    std::fs::create_dir(sources.path("in")).unwrap();
    let file =
        sources.write("folder = 'in'\nsettle_ms = 0\n[write_back]\nfile = 'stock.csv'\ninterval_ms = 50");
    let store = Store::open(&["--sources", &file]).await;
    let written = async |item: &str, units: i64| {
        eventually(&format!("the file has {units} of {item}"), || async {
            let text = std::fs::read_to_string(sources.path("stock.csv")).ok()?;
            let row = text.lines().find(|line| line.starts_with(&format!("{item},")))?;
            row.split(',').any(|cell| cell == units.to_string()).then_some(())
        })
        .await;
    };
    let centre = &store.centre;
    create(centre, "S2", "A", 0).await;
    put(centre, "/catalog/NEW", json!({})).await.expect(200);
    let request = json!({"itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 6, "requested": true});
    let request = centre.post("/transfers", request).await.expect(201).body;
    put(centre, "/catalog/A/stop-sale", json!({"reason": "recall"})).await.expect(200);
    until(&store.agent.http(), "/state/S1/A", |row| row["reserved"] == 6 && row["saleStopped"] == true).await;

    let now = time(now_ms());
    let rows = format!(
        "occurredAt,type,itemId,qty,toSupplier\n{now},SALE,A,1,\n{now},WASTE,A,20,yes\n{now},RECEIPT,NEW,5,\n"
    );
    std::fs::write(sources.path("in/day.csv"), rows).unwrap();
    store.until_gone("A", 21).await;
    let history = centre.get("/inventory/S1/items/A/movements").await.expect(200).body;
    assert_eq!(history["movements"][0]["reasonCode"], "SUPPLIER_RETURN");
    written("NEW", 5).await;
    written("A", OPENING - 21).await;

    // The notice of the sale does not make the balance an estimate.
    store.delivered().await;
    assert_eq!(store.letters().await.len(), 1);
    store.report(event("x", "SALE", json!({"itemId": "UNKNOWN", "qty": 1}))).await.expect(200);
    store.delivered().await;
    let path = format!("/transfers/{}/ship", request["transferId"].as_str().unwrap());
    centre.post(&path, json!({"qty": 4})).await.expect(200);
    written("A", OPENING - 25).await;
}
