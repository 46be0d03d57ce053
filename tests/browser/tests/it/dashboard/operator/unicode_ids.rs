//! Unicode IDs in the dashboard, in a real browser.

use holdfast_kit::scenario::unicode::{create_row, ids};
use holdfast_kit::{Browser, Cluster};
use serde_json::json;

const ENTER: &str = "\u{e007}";
const TAB: &str = "\u{e004}";

async fn wait_for_row(browser: &Browser, store: &str, item: &str) {
    let title = format!("{store} / {item}");
    let script = format!("document.querySelector('#row .found b')?.textContent === {}", json!(title));
    browser.until(&title, &script).await;
}

#[tokio::test]
async fn unicode_ids_are_preserved_in_the_page_its_url_and_its_requests() {
    let Some(browser) = Browser::start().await else { return };
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    let mut rows: Vec<(String, String)> = ids().into_iter().map(|id| (id.clone(), id)).collect();
    rows.extend([("a/b", "c"), ("a", "b/c")].map(|(store, item)| (store.to_owned(), item.to_owned())));
    for (store, item) in &rows {
        create_row(&node, store, item).await;
    }
    let page = format!("http://{}/", cluster.nodes[0].http_address);
    browser.resize(1440, 1000, false).await;
    browser.open(&page).await;
    let buttons = "[...document.querySelectorAll('#feed button.link')]";
    let distinct = format!("new Set({buttons}.map((button) => button.dataset.key)).size === {}", rows.len());
    browser.until("every row has a button with its own key", &distinct).await;
    assert_eq!(browser.run("return document.querySelectorAll('#feed b').length;").await, 0);
    for (store, item) in &rows {
        let label = json!(format!("{store} / {item}"));
        browser.run(&format!("{buttons}.find((button) => button.textContent === {label}).click();")).await;
        wait_for_row(&browser, store, item).await;
    }
    browser.reload().await;
    wait_for_row(&browser, "a", "b/c").await;

    browser.run("document.querySelector('#row .found button').click();").await;
    browser.until("the dialog opens", "document.querySelector('dialog[open]')").await;
    browser.press(&format!("-3{TAB}broken{ENTER}")).await;
    let message = "document.querySelector('dialog .said').textContent";
    browser.until("the change is reviewed", &format!("{message}.includes('Take away 3')")).await;
    browser.press(ENTER).await;
    browser.until("the change is made", &format!("{message}.includes('Done')")).await;
    assert_eq!(node.get("/inventory/a/items/b%2Fc").await.expect(200).body["available"], 7);

    // The URL has the IDs in Unicode form NFD, and the hold's line has them in NFC.
    node.post("/inventory/K%C3%B6ln/items/K%C3%B6ln/reserve", json!({"qty": 4})).await.expect(201);
    browser.open(&format!("{page}#store=Ko%CC%88ln&item=Ko%CC%88ln")).await;
    wait_for_row(&browser, "Köln", "Köln").await;
    let units = "document.querySelector('#row .list .number')?.textContent.startsWith('4 ')";
    browser.until("the hold's units are shown", units).await;
}
