//! The dashboard's complete lists of rows and stores, in a real browser.

use holdfast_browser_tests::axe_findings;
use holdfast_kit::{Browser, Cluster, Sync};
use serde_json::{Value, json};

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
