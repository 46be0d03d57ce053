//! Tests how the store view's pick list shows backordered, unpaid and picked orders, in a real browser.

use holdfast_browser_tests::axe_findings;
use serde_json::{Value, json};

use crate::dashboard::store_page::{StorePage, line};

const PICK: &str = "#view=store&store=S1&tab=pick";
const MARKUP: &str = "<img src=x>";

/// The selector of an order's card, from the order's API path.
fn card(order: &str) -> String {
    format!("[data-key='{}']", order.trim_start_matches("/orders/"))
}

/// Places an order, commits it without a payment, and returns its API path.
async fn committed_order(page: &StorePage, order: Value) -> String {
    let placed = page.admin.post("/orders", order).await.expect(201);
    let path = format!("/orders/{}", placed.body["orderId"].as_str().expect("an id"));
    page.admin.post(&format!("{path}/commit"), json!({})).await.expect(200);
    path
}

/// The open, fulfilled and cancelled units of an order's first line.
async fn units(page: &StorePage, order: &str) -> Value {
    let line = &page.fields(order, &["lines"]).await[0][0];
    json!([line["reserved"], line["confirmed"], line["released"]])
}

#[tokio::test]
async fn backordered_units_show_their_date_and_cannot_be_fulfilled() {
    let Some(mut page) = StorePage::start(&[("S1", MARKUP, 0), ("S1", "TEA", 2), ("S1", "MUG", 2)]).await
    else {
        return;
    };
    let delivery =
        json!({"itemId": MARKUP, "toStoreId": "S1", "qty": 5, "expectedAt": "2999-06-15T12:00:00Z"});
    let delivery = page.admin.post("/transfers", delivery).await.expect(201).body;
    let preorder = json!({"reference": "early", "acceptUntil": "2999-07-01T00:00:00Z", "lines": [line("S1", MARKUP, 3)]});
    let early = committed_order(&page, preorder).await;
    let allow_backorders =
        |item| json!({"op": "policy", "storeId": "S1", "itemId": item, "backorderLimit": 5});
    let commands = ["TEA", "MUG"].map(allow_backorders);
    page.admin.post("/batch", json!({"atomic": true, "commands": commands})).await.expect(200);
    let tea = page.paid_order("tea", &[line("S1", "TEA", 3)]).await;
    let mugs = page.paid_order("mugs", &[line("S1", "MUG", 3)]).await;

    let key = page.create_key("floor", &["stock", "sell"], &["S1"]).await;
    page.open(&key, PICK).await;
    for text in ["Waiting for goods", "Waiting for 3, expected", "Jun", "2999", MARKUP] {
        page.shows(&card(&early), text).await;
    }
    page.has(&format!("{} [data-action=fulfil]", card(&early)), 0).await;
    page.has("#store-screen img", 0).await;
    assert_eq!(axe_findings(&page.browser).await, Vec::<Value>::new());

    page.shows(&card(&tea), "Waiting for 1, no delivery date").await;
    page.click("[aria-label='Hand over part tea']").await;
    page.save("handed over part of tea").await;
    assert_eq!(units(&page, &tea).await, json!([1, 2, 0]));
    page.has(&format!("{} [data-action=fulfil]", card(&tea)), 0).await;

    // The backordered mug is not missing, so it stays on the order.
    page.short_pick("mugs").await;
    page.shows("dialog", "Units found, of 2").await;
    page.fill("[name=found-0]", "1").await;
    page.click("[name=empty-0]").await;
    page.click("[name=cancel]").await;
    page.save("missing 1 × MUG").await;
    assert_eq!(units(&page, &mugs).await, json!([2, 0, 1]));
    page.click("[aria-label='Hand over part mugs']").await;
    page.save("handed over part of mugs").await;
    assert_eq!(units(&page, &mugs).await, json!([1, 1, 1]));
    page.tab("pick").await;

    let receive = format!("/transfers/{}/receive", delivery["transferId"].as_str().expect("an id"));
    page.admin.post(&receive, json!({})).await.expect(200);
    page.click("[aria-label='Hand over early']").await;
    page.save("handed over early").await;
    assert_eq!(units(&page, &early).await, json!([0, 3, 0]));
    page.assert_nothing_was_forbidden().await;
    page.cluster.audit().await;
}

#[tokio::test]
async fn a_fulfillment_is_not_sent_if_its_goods_were_sold_while_the_dialog_was_open() {
    let Some(page) = StorePage::start(&[("S1", "TEA", 3)]).await else { return };
    let first = page.paid_order("first", &[line("S1", "TEA", 2)]).await;
    page.paid_order("second", &[line("S1", "TEA", 1)]).await;
    page.admin.post("/inventory/S1/items/TEA/sale", json!({"qty": 1})).await.expect(200);
    page.open(&page.create_key("floor", &["stock"], &["S1"]).await, PICK).await;
    page.click("[aria-label='Hand over first']").await;
    page.shows("dialog .aside", "short of TEA").await;
    page.has("[data-action=fulfil]", 1).await;

    page.admin.post("/inventory/S1/items/TEA/sale", json!({"qty": 1})).await.expect(200);
    page.submit().await;
    page.shows("dialog .said", "Somebody has changed this").await;
    assert_eq!(units(&page, &first).await, json!([2, 0, 0]));
}

#[tokio::test]
async fn unpaid_picked_and_ready_orders_are_marked() {
    let Some(page) = StorePage::start(&[("S1", "TEA", 20), ("S2", "TEA", 20)]).await else { return };
    let unpaid = committed_order(&page, json!({"reference": "cash", "lines": [line("S1", "TEA", 1)]})).await;
    let started = page.paid_order("started", &[line("S1", "TEA", 3)]).await;
    let ready = page.paid_order("ready", &[line("S1", "TEA", 2), line("S2", "TEA", 1)]).await;
    let elsewhere = page.paid_order("elsewhere", &[line("S1", "TEA", 2), line("S2", "TEA", 2)]).await;
    for (order, store) in [(&started, "S1"), (&ready, "S1"), (&elsewhere, "S2")] {
        page.admin
            .post(&format!("{order}/picks"), json!({"lines": [line(store, "TEA", 2)]}))
            .await
            .expect(200);
    }

    page.open(&page.create_key("area", &["stock"], &["S1", "S2"]).await, PICK).await;
    page.shows(&card(&started), "2 picked").await;
    page.shows(&card(&ready), "Ready since").await;
    for (order, expected) in [(&unpaid, "Unpaid"), (&started, "Partly picked")] {
        assert_eq!(page.browser.text(&format!("{} .s-badges", card(order))).await, expected);
    }
    page.has(&format!("{} .tag", card(&elsewhere)), 0).await;

    page.click("[aria-label='Hand over cash']").await;
    page.shows("dialog .aside", "not paid yet").await;
    page.save("handed over cash").await;
    assert_eq!(page.fields(&unpaid, &["status"]).await, json!(["FULFILLED"]));
}
