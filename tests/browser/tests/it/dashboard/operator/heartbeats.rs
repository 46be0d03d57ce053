//! The operator's panel of live and silent stores, on a node without a sync service.

use holdfast_browser_tests::axe_findings;
use holdfast_kit::scenario::requests::{report, silence};
use holdfast_kit::{Browser, Cluster};
use serde_json::{Value, json};

use super::shows;

const MARKUP: &str = "<img src=x><b>Köln";

#[tokio::test]
async fn silent_stores_and_duplicate_agents_are_listed_first_and_ids_stay_text() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/", cluster.nodes[0].http_address)).await;
    shows(&browser, "#heartbeats", "No store sends heartbeats").await;

    report(&node, "1-LIVE", &["a"]).await;
    report(&node, MARKUP, &["<i>till</i>", "office", "<i>till</i>"]).await;
    silence(&node, "ZWICKAU").await;
    shows(&browser, "#heartbeats-summary", "1 of 3 silent").await;
    assert!(browser.text("#heartbeats-summary").await.contains("1 with duplicate agents"));
    for (position, parts) in [
        (1, ["ZWICKAU", "Silent since", "backlog of 42 events"]),
        (2, [MARKUP, "duplicate agents", "office, <i>till</i>"]),
        (3, ["1-LIVE", "live", "Last heartbeat"]),
    ] {
        let shown = browser.text(&format!("#heartbeats li:nth-child({position})")).await;
        assert!(parts.iter().all(|part| shown.contains(part)), "{parts:?}: {shown}");
    }
    let since = browser.run("return document.querySelector('#heartbeats time').dateTime;").await;
    assert_eq!(since, node.get("/stores/ZWICKAU").await.expect(200).body["silentSince"]);
    assert_eq!(
        browser.run("return document.querySelectorAll('#heartbeats :is(img, b, i)').length;").await,
        0
    );
    browser.screenshot("dashboard-heartbeats").await;
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());

    browser.resize(390, 844, true).await;
    browser
        .until("the page has no horizontal overflow", "document.documentElement.scrollWidth <= innerWidth")
        .await;
    report(&node, "ZWICKAU", &["a"]).await;
    shows(&browser, "#heartbeats-summary", "0 of 3 silent").await;
}

#[tokio::test]
async fn a_silent_store_is_listed_however_many_live_stores_sort_before_it() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    // One page has 10,000 stores.
    for thousand in 0..10 {
        let commands = Vec::from_iter((0..1000).map(|number| {
            json!({"op": "heartbeat", "storeId": format!("S{thousand}-{number}"),
                   "completeThrough": "2200-01-01T00:00:00Z", "silentAfterSeconds": 3600})
        }));
        node.post("/batch", json!({"commands": commands})).await.expect(200);
    }
    silence(&node, "ZWICKAU").await;
    browser.open(&format!("http://{}/", cluster.nodes[0].http_address)).await;
    shows(&browser, "#heartbeats-summary", "1 of 10,001 silent").await;
    assert!(browser.text("#heartbeats li").await.contains("ZWICKAU"));
    assert!(browser.text("#heartbeats .more").await.contains("9,801 more"));
}
