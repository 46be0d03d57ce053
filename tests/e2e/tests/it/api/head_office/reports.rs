//! Losses by unit and at cost, the value of the stock, and each item's balances.

use holdfast_kit::scenario::store::{now_ms, time};
use serde_json::json;

use super::{Chain, column, euros, text};
use crate::security::authorization::key;

#[tokio::test]
async fn losses_are_totalled_by_unit_and_at_cost_and_a_supplier_return_is_none() {
    let chain = Chain::start().await;
    let kg = json!({"name": "kg", "decimals": 3});
    chain.put("/catalog/cheese", json!({"unit": kg, "category": "Food", "cost": euros(1200)})).await;
    for (item, available) in [("cheese", 4000), ("uncosted", 5)] {
        chain.post("/admin/newSKU", json!({"storeId": "East", "itemId": item, "available": available})).await;
    }
    for (item, delta) in [("cheese", -1500), ("mug", -3), ("uncosted", -1)] {
        chain
            .post(
                &format!("/inventory/East/items/{item}/adjust"),
                json!({"delta": delta, "reason": "spoilt"}),
            )
            .await;
    }
    chain
        .post(
            "/inventory/East/items/mug/adjust",
            json!({"delta": -2, "reason": "chipped", "toSupplier": true}),
        )
        .await;
    chain.post("/inventory/East/items/mug/receive", json!({"qty": 6})).await;
    chain.post("/inventory/East/items/mug/sale", json!({"qty": 4})).await;

    // Two days, because midnight may pass.
    let first = chain.get("/movements?limit=1").await["movements"][0]["at"].take();
    let from = &text(&first)[..10];
    let report = chain.get(&format!("/report?from={from}")).await;
    assert_eq!(report["lostValue"], json!([euros(1800 + 750)]));
    assert_eq!(column(&report["lostByUnit"], "qty"), json!([4, 1500]));
    assert_eq!(
        (&report["itemsWithoutCost"], column(&report["losses"], "reason")),
        (&json!(1), json!(["spoilt"]))
    );

    let value = chain.get("/report/stock-value?storeId=East").await["stores"][0].take();
    assert_eq!((&value["value"], &value["itemsWithoutCost"]), (&json!([euros(3000 + 1750)]), &json!(1)));
    assert_eq!(column(&value["categories"], "category"), json!(["Food", "Kitchen", null]));
    let items = format!("/report/items?storeId=East&category=kitchen&from={from}");
    let mugs = json!({"opening": 0, "corrected": 10, "received": 6, "sold": 4, "lost": 3, "toSupplier": 2, "closing": 7});
    chain.assert_has(&items, json!({"items": [mugs]})).await;

    let phone = chain.node.with_key(Some(&key(&chain.node, "phone", &["floor"], Some(&["East"])).await));
    for path in [
        "/catalog/mug",
        "/catalog?storeId=East",
        "/report?storeId=East",
        "/report/stock-value",
        "/report/period",
        &items,
    ] {
        let response = phone.get(path).await;
        assert!(matches!(response.status, 200 | 403), "{path}: {}", response.body);
        assert!(!response.body.to_string().contains("amountMinor"), "{path}: {}", response.body);
    }
}

#[tokio::test]
async fn a_closed_period_keeps_its_costs_and_has_the_goods_in_transit_and_a_late_note() {
    let (chain, now) = (Chain::start().await, now_ms());
    let ago = |days: i64| time(now - days * 86_400_000);
    let day = |days: i64| ago(days)[..10].to_owned();
    chain.put("/catalog/oil", json!({"cost": euros(635), "costFrom": ago(20)})).await;
    let receive = "/inventory/East/items/oil/receive";
    chain.post(receive, json!({"qty": 100, "occurredAt": ago(9)})).await;
    chain.post("/inventory/East/items/oil/sale", json!({"qty": 30, "occurredAt": ago(8)})).await;
    chain
        .post(
            "/inventory/East/items/oil/adjust",
            json!({"delta": -2, "reason": "broken", "occurredAt": ago(7)}),
        )
        .await;
    let bottles =
        json!({"itemId": "oil", "fromStoreId": "East", "toStoreId": "West", "qty": 12, "occurredAt": ago(5)});
    let transfer = text(&chain.post("/transfers", bottles).await["transferId"]);
    chain.put("/catalog/oil", json!({"cost": euros(790), "costFrom": ago(3)})).await;
    chain.post(receive, json!({"qty": 24, "occurredAt": ago(5)})).await;
    chain
        .assert_has(
            "/report/stock-value?storeId=West",
            json!({"stores": [{"inTransit": {"value": [euros(12 * 790)]}}]}),
        )
        .await;
    chain.post(&format!("/transfers/{transfer}/receive"), json!({"occurredAt": ago(2)})).await;

    let closed = format!("from={}&to={}", day(10), day(5));
    let east = json!({
        "opening": 0, "received": 124 * 635, "transferredOut": 12 * 635, "sold": 30 * 635, "lost": 2 * 635, "revaluation": 0,
        "closing": 80 * 635,
    });
    let first_page = json!({"stores": [{"storeId": "East", "values": [east]}], "next": "East"});
    chain.assert_has(&format!("/report/period?{closed}&limit=1"), first_page).await;
    let west = json!({"stores": [{"values": [{"closing": 0, "inTransitClosing": 12 * 635}]}]});
    chain.assert_has(&format!("/report/period?{closed}&after=East"), west).await;
    let values =
        json!([{"value": [euros(80 * 635)]}, {"items": 0, "inTransit": {"value": [euros(12 * 635)]}}]);
    chain.assert_has(&format!("/report/stock-value?at={}", day(5)), json!({"stores": values})).await;
    chain
        .assert_has(
            &format!("/report?{closed}"),
            json!({"lostValue": [euros(2 * 635)], "total": {"soldItems": 30}}),
        )
        .await;
    let oil = json!({"closingValue": euros(80 * 635), "lostValue": euros(2 * 635)});
    chain.assert_has(&format!("/report/items?storeId=East&{closed}"), json!({"items": [oil]})).await;

    let next = json!([
        {"values": [{"opening": 80 * 635, "revaluation": 80 * 155, "closing": 80 * 790}]},
        {"values": [{"inTransitOpening": 12 * 635, "inTransitRevaluation": 12 * 155, "transferredIn": 12 * 790}]},
    ]);
    chain.assert_has(&format!("/report/period?from={}&to={}", day(4), day(1)), json!({"stores": next})).await;

    for (query, cause) in [
        ("stock-value?at=yesterday", "RFC 3339"),
        ("stock-value?at=2999-01-01", "future"),
        ("stock-value?at=2026-01-01&timeZone=Mars", "time zone"),
        ("period?limit=0", "limit"),
    ] {
        let refused = chain.node.get(&format!("/report/{query}")).await.expect(400).body;
        assert!(text(&refused["detail"]).contains(cause), "{refused}");
    }
}

#[tokio::test]
async fn a_stocktake_of_one_category_values_its_differences() {
    let chain = Chain::start().await;
    let kg = json!({"name": "kg", "decimals": 3});
    chain.put("/catalog/potato", json!({"unit": kg, "category": "Mixed", "cost": euros(100)})).await;
    chain.put("/catalog/tv", json!({"category": "mixed", "cost": euros(40_000)})).await;
    for (item, available) in [("potato", 5000), ("tv", 5)] {
        chain.post("/admin/newSKU", json!({"storeId": "East", "itemId": item, "available": available})).await;
    }
    chain.node.post("/stocktakes", json!({"storeId": "East", "category": "Mxed"})).await.expect(404);
    let stocktake = chain.post("/stocktakes", json!({"storeId": "East", "category": "Mixed"})).await;
    let path = format!("/stocktakes/{}", text(&stocktake["stocktakeId"]));
    let tallies = json!([{"tallyId": "a", "itemId": "potato", "qty": 4700}, {"tallyId": "b", "itemId": "tv", "qty": 3}]);
    chain.post(&format!("{path}/tallies"), tallies).await;
    assert_eq!(
        column(&chain.get(&path).await["lines"], "varianceValue"),
        json!([euros(-30), euros(-80_000)])
    );
}
