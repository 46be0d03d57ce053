//! The operator's look-up of orders, holds and transfers, and the complete lists of rows and stores, in a real browser.

use holdfast_browser_tests::axe_findings;
use holdfast_kit::scenario::requests::{create, line};
use holdfast_kit::{Browser, Cluster, Http, Sync};
use serde_json::{Value, json};

const ENTER: &str = "\u{e007}";
const MARKUP: &str = "<b>PO</b> 7&8";

async fn create_record(http: &Http, path: &str, id: &str, body: Value) -> String {
    http.post(path, body).await.expect(201).body[id].as_str().unwrap().to_owned()
}

/// Waits for the search to end, and returns the ids of the records that are shown.
async fn results(browser: &Browser) -> Value {
    browser
        .until("the search ends", "document.querySelector('#record-status').textContent.includes('found')")
        .await;
    browser
        .run("return [...document.querySelectorAll('#records .record')].map((record) => record.dataset.id);")
        .await
}

async fn find(browser: &Browser, text: &str) -> Value {
    browser
        .run("document.querySelector('#record-status').replaceChildren(); const input = document.querySelector('#record-text'); input.focus(); input.select();")
        .await;
    browser.press(&format!("{text}{ENTER}")).await;
    results(browser).await
}

#[tokio::test]
async fn orders_holds_and_transfers_are_found_by_id_and_reference() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    for store in ["S1", "S2"] {
        create(&http, store, "A", 100).await;
    }
    let lines = json!([line("S1", "A", 2)]);
    let shipment = |reference| json!({"itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 3, "reference": reference});
    let order =
        create_record(&http, "/orders", "orderId", json!({"lines": lines, "reference": MARKUP})).await;
    let transfer = create_record(&http, "/transfers", "transferId", shipment(MARKUP)).await;
    let block = create_record(
        &http,
        "/blocks",
        "holdId",
        json!({"lines": lines, "reason": "wet", "reference": MARKUP}),
    )
    .await;
    let hold = create_record(&http, "/holds", "holdId", json!({"lines": lines, "owner": "cart-7"})).await;
    http.post(&format!("/holds/{hold}/release"), json!({})).await.expect(200);

    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/", cluster.nodes[0].http_address)).await;
    browser.until("the page has started", "document.querySelector('#nodes .node')").await;
    for id in [&order, &transfer, &hold] {
        assert_eq!(find(&browser, &format!(" {id} ")).await, json!([id]));
    }
    assert_eq!(find(&browser, &order[2..].to_uppercase()).await, json!([order]));
    assert_eq!(find(&browser, "cart-7").await, json!([hold]));
    assert!(browser.text("#records").await.contains("released"));
    for unknown in ["nothing", "O-01981c50-0000-7000-8000-000000000001"] {
        assert_eq!(find(&browser, unknown).await, json!([]));
    }
    assert_eq!(find(&browser, MARKUP).await, json!([order, transfer, block]));
    assert!(browser.text("#records").await.contains(MARKUP));
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());
    browser.screenshot("operator-lookup").await;
    browser.resize(390, 800, true).await;
    assert_eq!(browser.run("return document.documentElement.scrollWidth <= innerWidth;").await, true);

    // After the ledger is trimmed, the search must still work, starting from the oldest record that remains.
    http.post("/ledger/trim", json!({"before": 3})).await.expect(200);
    assert_eq!(find(&browser, MARKUP).await, json!([order, transfer, block]));
    assert!(browser.text("#records").await.contains("The ledger is trimmed"));
}

#[tokio::test]
async fn every_row_and_every_store_is_listed() {
    let Some(browser) = Browser::start().await else { return };
    let mut cluster = Cluster::prepare(1, &[]);
    let mut sync = Sync::prepare(&cluster, &[]);
    let listing = cluster.listing();
    cluster.nodes[0].start(&["--cluster", &listing, "--sync-address", &sync.address]);
    let http = cluster.leader_http().await;
    let row = |store: String, item: String| json!({"op": "createSku", "storeId": store, "itemId": item, "available": 1});
    let rows = (0..450).map(|item| row("S0".to_owned(), format!("I{item}")));
    let stores = (1..30).map(|store| row(format!("S{store}"), "I0".to_owned()));
    http.post("/batch", json!({"commands": rows.chain(stores).collect::<Vec<_>>()})).await.expect(200);
    sync.run();
    sync.ready().await;
    // The dashboard lists a store only after the sync service has seen a stock change in it, so make one sale in each store.
    for store in 0..30 {
        http.post(&format!("/inventory/S{store}/items/I0/sale"), json!({"qty": 1})).await.expect(200);
    }

    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/#store=S0", cluster.nodes[0].http_address)).await;
    for shown in [200, 400] {
        browser
            .until(
                "a page of rows",
                &format!("document.querySelectorAll('#row tbody tr').length === {shown}"),
            )
            .await;
        browser.run("document.querySelector('#row-more').click();").await;
    }
    let all_rows =
        "document.querySelectorAll('#row tbody tr').length === 450 && !document.querySelector('#row-more')";
    browser.until("all rows", all_rows).await;
    browser.until("all stores", "document.querySelectorAll('#stores a').length === 30").await;
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());
}

#[tokio::test]
async fn an_order_is_found_by_its_owner_and_shows_its_progress() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    for (store, item, available) in [("S1", "A", 5), ("S1", "B", 5), ("S2", "C", 0)] {
        create(&http, store, item, available).await;
    }
    let due = "2999-06-15T12:00:00Z";
    let delivery = json!({"itemId": "C", "toStoreId": "S2", "qty": 1, "expectedAt": due});
    http.post("/transfers", delivery).await.expect(201);
    let order = json!({"fulfillment": "DEFERRED", "owner": "auth0|123", "metadata": {"note": MARKUP}, "lines": [line("S1", "A", 2)]});
    let id = create_record(&http, "/orders", "orderId", order).await;
    let commands = json!([
        {"op": "payOrder", "orderId": id, "paymentId": "gift", "outcome": "SUCCEEDED", "partial": true},
        {"op": "commitOrder", "orderId": id},
        {"op": "replaceOrderLines", "orderId": id, "editId": "swap", "acceptUntil": due, "lines": [line("S1", "B", 2), line("S2", "C", 1)]},
        {"op": "cancelOrder", "orderId": id, "refundId": "less", "lines": [line("S1", "B", 1)]},
        {"op": "pickOrder", "orderId": id, "lines": [line("S1", "B", 1)]},
    ]);
    http.post("/batch", json!({"atomic": true, "commands": commands})).await.expect(200);

    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/", cluster.nodes[0].http_address)).await;
    browser.until("the page has started", "document.querySelector('#nodes .node')").await;
    assert_eq!(find(&browser, "auth0|123").await[0], id);
    let shown = browser.run("return document.querySelector('#records .record').textContent;").await;
    for text in [
        "committed, unpaid",
        "gift (partial, accepted)",
        "swap (+2 S1/B, +1 S2/C, −2 S1/A)",
        "less (−1 S1/B)",
        "S1 since",
        "/06/2999",
        "PickedBackordered",
        &format!("note: {MARKUP}"),
    ] {
        assert!(shown.as_str().unwrap().contains(text), "{text} is not in {shown}");
    }
    for event in ["partly paid", "committed", "edited", "picked", "ready"] {
        browser.until(event, &format!("document.body.textContent.includes('order {event}')")).await;
    }
    // This is too long for an owner, but not for a reference.
    assert_eq!(find(&browser, &"x".repeat(129)).await, json!([]));
}
