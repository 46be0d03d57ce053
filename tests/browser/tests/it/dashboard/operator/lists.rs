//! The lists behind the dashboard's numbers, in a real browser.

use holdfast_browser_tests::axe_findings;
use holdfast_kit::scenario::requests::{create, line, report, silence};
use holdfast_kit::{Browser, Cluster, Http};
use serde_json::{Value, json};

const ENTER: &str = "\u{e007}";
const MARKUP: &str = "<img src=x><b>Tee";

pub async fn shows(browser: &Browser, selector: &str, text: &str) {
    let script = format!("document.querySelector({})?.innerText.includes({})", json!(selector), json!(text));
    browser.until(&format!("{selector} shows {text:?}"), &script).await;
}

/// Activates a button with the keyboard.
pub async fn activate(browser: &Browser, selector: &str) {
    let button = format!("document.querySelector({})", json!(selector));
    browser.until(selector, &button).await;
    browser.run(&format!("{button}.focus();")).await;
    browser.press(ENTER).await;
}

fn counter(list: &str) -> String {
    format!("[aria-controls=attention-{list}]")
}

async fn counts(browser: &Browser, list: &str, total: &str) {
    let script = format!("document.querySelector('{} b')?.textContent === '{total}'", counter(list));
    browser.until(&format!("the number of {list} is {total}"), &script).await;
}

/// Waits until the list has exactly these rows, each with all of its texts.
async fn lists(browser: &Browser, list: &str, rows: &[&[&str]]) {
    let selector = format!("#attention-{list} tbody tr");
    for (index, texts) in rows.iter().enumerate() {
        for text in *texts {
            shows(browser, &format!("{selector}:nth-child({})", index + 1), text).await;
        }
    }
    assert_eq!(
        browser.run(&format!("return document.querySelectorAll('{selector}').length;")).await,
        rows.len()
    );
}

async fn open(browser: &Browser, cluster: &Cluster) {
    browser.resize(1440, 1000, false).await;
    browser.open(&format!("http://{}/", cluster.nodes[0].http_address)).await;
}

async fn paid_order(http: &Http, reference: &str) -> String {
    let body = json!({"lines": [line("S1", "A", 2)], "fulfillment": "DEFERRED", "reference": reference});
    let id = http.post("/orders", body).await.expect(201).body["orderId"].as_str().unwrap().to_owned();
    let payment =
        json!({"paymentId": reference, "outcome": "SUCCEEDED", "amountMinor": 1250, "currency": "EUR"});
    http.post(&format!("/orders/{id}/payment"), payment).await.expect(200);
    id
}

/// Creates records that belong in each list, and similar ones that do not. Returns the id of the order with a refund due.
async fn fill(http: &Http) -> String {
    for (store, item, available) in [("S1", "A", 100), ("S1", "B", 1), ("S2", "A", 1)] {
        create(http, store, item, available).await;
    }
    let name = json!({"op": "putCatalogItem", "itemId": "A", "name": MARKUP});
    http.post("/batch", json!({"commands": [name]})).await.expect(200);
    for (row, qty) in [("S1/items/B", 3), ("S2/items/A", 8)] {
        http.post(&format!("/inventory/{row}/sale"), json!({"qty": qty})).await.expect(200);
    }
    let refunded = paid_order(http, "WEB-1").await;
    let part =
        json!({"refundId": "R1", "lines": [line("S1", "A", 1)], "amountMinor": 625, "currency": "EUR"});
    http.post(&format!("/orders/{refunded}/cancel"), part).await.expect(200);
    let (older, newer) = (paid_order(http, "WEB-2").await, paid_order(http, "WEB-3").await);
    for id in [newer, older] {
        http.post(&format!("/orders/{id}/picks"), json!({})).await.expect(200);
    }
    for (reference, year) in [("PO-1", 2021), ("PO-2", 2020), ("PO-3", 2999)] {
        let delivery = json!({"itemId": "A", "toStoreId": "S1", "qty": 4, "supplier": "Acme", "reference": reference,
                              "expectedAt": format!("{year}-01-01T00:00:00Z")});
        http.post("/transfers", delivery).await.expect(201);
    }
    report(http, "S1", &["a"]).await;
    silence(http, "S2").await;
    refunded
}

#[tokio::test]
async fn each_number_opens_its_list_and_each_entry_its_record() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    let refunded = fill(&http).await;
    open(&browser, &cluster).await;
    for (list, total) in
        [("refunds", "1"), ("oversold", "2"), ("uncollected", "2"), ("overdue", "2"), ("silent", "1")]
    {
        counts(&browser, list, total).await;
    }

    activate(&browser, "#figures button").await;
    lists(&browser, "refunds", &[&["WEB-1", &format!("1 × {MARKUP}"), "EUR\u{a0}6.25"]]).await;
    activate(&browser, "#attention-refunds tbody button").await;
    shows(&browser, &format!("#records [data-id='{refunded}']"), MARKUP).await;

    activate(&browser, &counter("oversold")).await;
    lists(&browser, "oversold", &[&["S2", MARKUP, "−7"], &["S1", "−2"]]).await;
    activate(&browser, "#attention-oversold tbody button").await;
    shows(&browser, "#row .found", "S2 / A").await;

    activate(&browser, &counter("overdue")).await;
    lists(&browser, "overdue", &[&["PO-2", "Acme", MARKUP, "2020"], &["PO-1"]]).await;
    activate(&browser, "#attention-overdue tbody button").await;
    shows(&browser, "#records", "Acme").await;

    activate(&browser, "#heartbeats-summary button").await;
    lists(&browser, "silent", &[&["S2", "42"]]).await;

    // The order that was picked first leads, although it was placed last.
    activate(&browser, &counter("uncollected")).await;
    lists(&browser, "uncollected", &[&["WEB-3", &format!("2 × {MARKUP}")], &["WEB-2"]]).await;
    assert_eq!(browser.run("return document.querySelectorAll('main img').length;").await, 0);
    browser.screenshot("operator-lists").await;
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());
    browser.resize(390, 844, true).await;
    browser.until("the page has no horizontal overflow", "document.documentElement.scrollWidth <= 390").await;
    browser.screenshot("operator-lists-narrow").await;
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());

    browser.run("document.querySelector('#attention select').focus();").await;
    browser.press("1").await;
    shows(&browser, "#attention-uncollected", "No such order is waiting").await;
    shows(&browser, &counter("uncollected"), "1 day or more").await;

    http.post(&format!("/orders/{refunded}/refund"), json!({"refundId": "R1"})).await.expect(200);
    activate(&browser, "#attention-refresh").await;
    counts(&browser, "refunds", "0").await;
}

#[tokio::test]
async fn a_long_list_is_paged_and_says_when_it_is_incomplete_or_unknown() {
    let Some(browser) = Browser::start().await else { return };
    let mut cluster = Cluster::start(1).await;
    let commands = (1..=1010).flat_map(|qty| {
        let item = format!("I{qty}");
        [
            json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": 0}),
            json!({"op": "sale", "storeId": "S1", "itemId": item, "qty": qty}),
        ]
    });
    cluster.http(0).post("/batch", json!({"commands": Vec::from_iter(commands)})).await.expect(200);
    open(&browser, &cluster).await;
    counts(&browser, "oversold", "1,000+").await;
    activate(&browser, &counter("oversold")).await;
    shows(&browser, "#attention-oversold", "Only the first 1,000").await;
    activate(&browser, "#attention-oversold [data-key=read-more]").await;
    counts(&browser, "oversold", "1,010").await;
    shows(&browser, "#attention-oversold tbody tr", "I1010").await;

    activate(&browser, "#attention-oversold [data-page=next]").await;
    shows(&browser, "#attention-oversold", "26–50 of 1,010").await;
    shows(&browser, "#attention-oversold tbody tr", "I985").await;
    browser.press(&ENTER.repeat(45)).await;
    shows(&browser, "#attention-oversold", "1,001–1,010 of 1,010").await;
    assert_eq!(axe_findings(&browser).await, Vec::<Value>::new());

    cluster.nodes[0].kill().await;
    activate(&browser, "#attention-refresh").await;
    counts(&browser, "oversold", "unknown").await;
    shows(&browser, "#attention-oversold", "This node does not answer").await;
}

#[tokio::test]
async fn an_unpaid_order_is_listed_after_an_hour() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    create(&http, "S1", "A", 9).await;
    paid_order(&http, "paid").await;
    http.post("/orders", json!({"lines": [line("S1", "A", 2)], "reference": "abandoned"})).await.expect(201);
    open(&browser, &cluster).await;
    counts(&browser, "unpaid", "0").await;
    browser.run("const now = Date.now; Date.now = () => now() + 7_200_000;").await;
    activate(&browser, &counter("unpaid")).await;
    lists(&browser, "unpaid", &[&["abandoned", "never"]]).await;
}
