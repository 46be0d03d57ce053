//! The dashboard's report of promises, counts and losses, in a real browser.

use holdfast_browser_tests::axe_findings;
use holdfast_kit::scenario::requests::create;
use holdfast_kit::{Browser, Cluster};
use reqwest::Method;
use serde_json::{Value, json};

use super::lists::{activate, shows};

#[tokio::test]
async fn the_report_charts_all_stores_or_one_and_shows_reasons_as_text() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    for (store, counted) in [("S1", 10), ("S2", 7)] {
        create(&http, store, "A", 10).await;
        http.post(&format!("/inventory/{store}/items/A/count"), json!({"counted": counted}))
            .await
            .expect(200);
    }
    http.post("/inventory/S1/items/A/adjust", json!({"delta": -2, "reason": "<b>dropped"})).await.expect(200);
    browser.open(&format!("http://{}/", cluster.nodes[0].http_address)).await;
    activate(&browser, "#report-show").await;
    shows(&browser, "#report dl", "Exact counts, %\n50\nLost\n5 pieces").await;
    shows(&browser, "#report .losses", "<b>dropped").await;
    assert_eq!(
        browser.run("return document.querySelectorAll('#report [data-tone=warn] rect').length;").await,
        28
    );
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());

    browser.run("const list = document.getElementById('report-store'); list.value = 'S2'; list.dispatchEvent(new Event('change'));").await;
    shows(&browser, "#report dl", "Exact counts, %\n0\nLost\n3 pieces").await;

    let cost = json!({"amountMinor": 1200, "currency": "EUR"});
    let cheese = json!({"unit": {"name": "kg", "decimals": 3}, "cost": cost});
    http.send(Method::PUT, "/catalog/CHEESE", &[], Some(cheese)).await.expect(200);
    create(&http, "S2", "CHEESE", 4000).await;
    let waste = json!({"delta": -1500, "reason": "mould"});
    http.post("/inventory/S2/items/CHEESE/adjust", waste).await.expect(200);
    activate(&browser, "#report-show").await;
    shows(&browser, "#report dl", "Lost\n3 pieces + 1.500 kg\nLost at cost\n18.00 EUR").await;
    shows(&browser, "#report", "leaves out 1 lost item without a cost").await;

    http.send(Method::PUT, "/catalog/A/stop-sale", &[], Some(json!({"reason": "Recall"}))).await.expect(200);
    http.send(Method::PUT, "/stores/S2", &[], Some(json!({"tradingState": "CLOSED"}))).await.expect(200);
    browser.run("location.hash = 'store=S2&item=A';").await;
    shows(&browser, "#row .found", "sale stopped").await;
    shows(&browser, "#store-states", "store closed").await;
    browser.screenshot("operator-off-sale").await;
}
