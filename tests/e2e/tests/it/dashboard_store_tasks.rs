//! Changing stock in the dashboard's store view, in a real browser. Each task is checked against the cluster's state. Without a
//! browser these tests print a line and pass.

use serde_json::{Value, json};

use crate::dashboard_store_page::{ENTER, StorePage, element, line};

const TEA: &str = "/inventory/S1/items/TEA";
const MUG: &str = "/inventory/S1/items/MUG";

/// Lets the next write reach the node, and loses its response.
const LOSE_NEXT_RESPONSE: &str = "
    const send = window.fetch;
    window.fetch = async (path, options) => {
        const response = await send(path, options);
        if (!options.headers['idempotency-key']) return response;
        window.fetch = send;
        throw new TypeError('lost');
    };";

/// The open, fulfilled and cancelled units of an order's line.
async fn units(page: &StorePage, order: &str, store: &str, item: &str) -> Value {
    let order = page.admin.get(order).await.expect(200).body;
    let lines = order["lines"].as_array().expect("lines");
    let found =
        lines.iter().find(|line| line["storeId"] == store && line["itemId"] == item).expect("the line");
    json!([found["reserved"], found["confirmed"], found["released"]])
}

#[tokio::test]
async fn orders_are_picked_in_full_or_short_and_missing_units_stay_off_sale() {
    let rows = [("S1", "TEA", 10), ("S1", "MUG", 10), ("S1", "POT", 10), ("S2", "JAM", 10)];
    let Some(mut page) = StorePage::start(&rows).await else { return };
    let shared = page.paid_order("shared", &[line("S1", "TEA", 2), line("S2", "JAM", 1)]).await;
    let short = page.paid_order("short", &[line("S1", "MUG", 3)]).await;
    let refunded = page.paid_order("refunded", &[line("S1", "TEA", 2)]).await;
    let uncounted = page.paid_order("uncounted", &[line("S1", "POT", 3)]).await;
    page.admin
        .post("/blocks", json!({"reason": "chipped", "lines": [line("S1", "MUG", 1)]}))
        .await
        .expect(201);

    // This key may also fulfil the lines of S2, so only the page keeps them out.
    let key = page.create_key("area", &["stock", "sell"], &["S1", "S2"]).await;
    page.open(&key, "#view=store&store=S1&tab=pick").await;
    page.has(".s-cards > li", 4).await;
    assert!(!page.browser.text("#store-screen").await.contains("JAM"));
    page.click("[aria-label='Fulfil shared']").await;
    page.save("fulfilled shared").await;
    assert_eq!(units(&page, &shared, "S1", "TEA").await, json!([0, 2, 0]));
    assert_eq!(units(&page, &shared, "S2", "JAM").await, json!([1, 0, 0]));
    page.has(".s-cards > li", 3).await;

    page.click("[aria-label='Short pick short']").await;
    page.fill("[name=found-0]", "4").await;
    page.submit().await;
    page.shows("dialog .said", "from 0 to 3").await;
    page.fill("[name=found-0]", "1").await;
    page.browser.run(LOSE_NEXT_RESPONSE).await;
    page.submit().await;
    page.shows("dialog .said", "not known whether this was saved").await;
    page.save("missing 2 × MUG").await;
    assert_eq!(units(&page, &short, "S1", "MUG").await, json!([2, 1, 0]));
    assert_eq!(page.fields(MUG, &["onHand", "blocked", "sellable"]).await, json!([1, 1, -2]));

    page.click("[aria-label='Short pick refunded']").await;
    page.fill("[name=found-0]", "0").await;
    page.click("[name=cancel]").await;
    page.save("missing 2 × TEA").await;
    assert_eq!(page.fields(&refunded, &["status", "refundDue"]).await, json!(["CANCELLED", true]));
    assert_eq!(page.fields(TEA, &["onHand", "sellable"]).await, json!([0, 0]));

    // A key that cannot count is not offered a cancellation, which would put the missing units back on sale.
    let till = page.create_key("till", &["sell"], &["S1"]).await;
    page.open(&till, "#view=store&store=S1&tab=pick").await;
    page.click("[aria-label='Short pick uncounted']").await;
    page.fill("[name=found-0]", "1").await;
    page.shows("dialog .aside", "cannot correct the stock").await;
    page.has("[name=cancel]", 0).await;
    page.save("missing 2 × POT").await;
    assert_eq!(units(&page, &uncounted, "S1", "POT").await, json!([2, 1, 0]));
    assert_eq!(page.fields("/inventory/S1/items/POT", &["sellable"]).await, json!([7]));

    // Somebody else fulfils the order while the sheet is open.
    page.shows(&format!("[data-key='{}']", uncounted.trim_start_matches("/orders/")), "1 picked").await;
    page.click("[aria-label='Fulfil uncounted']").await;
    page.admin
        .post(&format!("{uncounted}/fulfillments"), json!({"fulfillmentId": "other"}))
        .await
        .expect(200);
    page.submit().await;
    page.shows("dialog .said", "Nothing was saved. Somebody has changed this").await;
    page.cancel().await;

    // Another paid order may have units set aside, so the picker must state them. A colleague then saves the same short pick first.
    let twice = page.paid_order("twice", &[line("S1", "POT", 3)]).await;
    page.paid_order("waiting", &[line("S1", "POT", 2)]).await;
    page.open(&key, "#view=store&store=S1&tab=pick").await;
    page.click("[aria-label='Short pick twice']").await;
    page.fill("[name=found-0]", "1").await;
    page.shows("dialog", "Other paid orders have 2").await;
    page.submit().await;
    page.shows("dialog .said", "Enter a whole number").await;
    page.fill("[name=others-0]", "2").await;
    let first = json!({"fulfillmentId": "first", "lines": [line("S1", "POT", 1)]});
    page.admin.post(&format!("{twice}/fulfillments"), first).await.expect(200);
    page.submit().await;
    page.shows("dialog .said", "Nothing was saved. Somebody has changed this").await;
    assert_eq!(units(&page, &twice, "S1", "POT").await, json!([2, 1, 0]));
    page.cancel().await;
    page.click("[aria-label='Fulfil short']").await;
    page.shows("dialog .aside", "short of MUG").await;
    page.assert_nothing_was_forbidden().await;
    page.cluster.audit().await;
}

#[tokio::test]
async fn counts_blocks_and_receipts_take_effect_once() {
    let Some(mut page) = StorePage::start(&[("S1", "TEA", 20), ("S2", "TEA", 9)]).await else { return };
    page.paid_order("WEB-1", &[line("S1", "TEA", 2)]).await;
    let key = page.create_key("floor", &["stock"], &["S1"]).await;
    page.open(&key, "#view=store&store=S1&item=TEA").await;
    count(&page).await;
    block(&page).await;
    receive(&page).await;
    page.assert_nothing_was_forbidden().await;
    page.cluster.audit().await;
}

async fn count(page: &StorePage) {
    let browser = &page.browser;
    let field = element("[name=counted]");
    page.click("[data-action=count]").await;
    browser.until("the field has the focus", "document.activeElement.name === 'counted'").await;
    page.scan_at_full_speed("4011").await;
    page.shows("dialog .said", "That was a scan").await;
    assert_eq!(browser.run(&format!("return {field}.value;")).await, "");
    for invalid in ["", "-1", "1.5", "1e3", "5012345000007"] {
        page.fill("[name=counted]", invalid).await;
        page.submit().await;
        page.shows("dialog .said", "Enter a whole number").await;
    }
    // Too short to be told from typing, and still not saved by its Enter.
    page.fill("[name=counted]", "").await;
    browser.press(&format!("15{ENTER}")).await;
    browser.until("the focus moves on", "document.activeElement.type === 'submit'").await;
    assert_eq!(page.fields(TEA, &["onHand"]).await, json!([20]));

    // One sale happens after the count started. The other happened long before, so the count already reflects it.
    page.admin.post(&format!("{TEA}/sale"), json!({"qty": 3})).await.expect(200);
    let late = json!({"qty": 1, "occurredAt": "2020-01-01T00:00:00Z"});
    page.admin.post(&format!("{TEA}/sale"), late).await.expect(200);
    page.shows("#store-balance [data-key=onHand] dd", "16").await;
    assert_eq!(
        browser.run(&format!("return {field}.value;")).await,
        "15",
        "a refresh leaves the sheet alone"
    );
    page.save("12 on hand").await;
    assert_eq!(page.fields(TEA, &["onHand", "committed", "sellable"]).await, json!([12, 2, 10]));
    page.shows(".s-movements li", "by floor · shelf count").await;
}

async fn block(page: &StorePage) {
    page.click("[data-action=block]").await;
    page.fill("[name=qty]", "13").await;
    page.submit().await;
    page.shows("dialog .said", "from 1 to 12").await;
    page.fill("[name=qty]", "5").await;
    page.fill("[name=reason]", "Water damage").await;
    let submit = element("dialog [type=submit]");
    page.browser.run(&format!("const button = {submit}; button.click(); button.click();")).await;
    page.has("dialog", 0).await;
    page.shows("[data-key=blocks]", "Water damage").await;
    assert_eq!(page.fields(TEA, &["onHand", "blocked"]).await, json!([12, 5]));

    page.click("[data-action=release]").await;
    page.fill("[name=qty]", "2").await;
    page.save("released 2 × TEA").await;
    assert_eq!(page.fields(TEA, &["onHand", "blocked"]).await, json!([12, 3]));
    page.tab("blocked").await;
    page.shows(".s-qty", "3 ×").await;
    page.click("[data-action=write-off]").await;
    page.save("wrote off 3 × TEA").await;
    assert_eq!(page.fields(TEA, &["onHand", "blocked"]).await, json!([9, 0]));
}

async fn receive(page: &StorePage) {
    let transfer = json!({"itemId": "TEA", "fromStoreId": "S2", "toStoreId": "S1", "qty": 6});
    let transfer = page.admin.post("/transfers", transfer).await.expect(201).body;
    let transfer = format!("/transfers/{}", transfer["transferId"].as_str().expect("an id"));
    let delivery = json!({"itemId": "TEA", "toStoreId": "S1", "qty": 10, "supplier": "Acme"});
    page.admin.post("/transfers", delivery).await.expect(201);
    page.tab("receive").await;
    page.click("[aria-label='Receive TEA from Acme']").await;
    page.save("received 10 × TEA").await;
    assert_eq!(page.fields(TEA, &["onHand", "incoming"]).await, json!([19, 6]));

    // The response is lost and the page reloaded. Starting the task again leads to the retry, not to a second receipt.
    let from_store = "[aria-label='Receive TEA from S2']";
    page.browser.run(LOSE_NEXT_RESPONSE).await;
    page.click(from_store).await;
    page.fill("[name=qty]", "2").await;
    page.submit().await;
    page.shows("dialog .said", "not known whether this was saved").await;
    page.browser.reload().await;
    page.shows(".s-banner", "Not confirmed: received 2 × TEA").await;
    page.click(from_store).await;
    page.shows("dialog h2", "Was this saved?").await;
    page.save("received 2 × TEA").await;
    page.has(".s-banner", 0).await;
    assert_eq!(page.fields(&transfer, &["received", "inTransit"]).await, json!([2, 4]));

    // A colleague books a unit while the sheet is open. Entering it again would fit the transfer, and count it twice.
    page.shows(".s-qty", "4 ×").await;
    page.click(from_store).await;
    page.fill("[name=qty]", "1").await;
    page.admin
        .post_with_key(&format!("{transfer}/receive"), "colleague", json!({"qty": 1}))
        .await
        .expect(200);
    page.submit().await;
    page.shows("dialog .said", "Nothing was saved. Somebody has changed this").await;
    page.cancel().await;

    page.shows(".s-qty", "3 ×").await;
    page.click(from_store).await;
    page.fill("[name=qty]", "2").await;
    page.click("[name=close]").await;
    page.save("1 missing").await;
    assert_eq!(page.fields(&transfer, &["status", "received", "shortfall"]).await, json!(["RECEIVED", 5, 1]));
    assert_eq!(page.fields(TEA, &["onHand", "incoming"]).await, json!([24, 0]));
}
