//! Tests stock changes in the dashboard's store view, in a real browser. Each task is checked against the cluster's state. The tests
//! are skipped without a browser.

use holdfast_kit::ADMIN_KEY;
use serde_json::{Value, json};

use crate::dashboard::store_page::{ENTER, StorePage, element, line};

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

/// Keeps the next write from being sent until the test calls `sendWrite`.
const DELAY_NEXT_WRITE: &str = "
    const send = window.fetch;
    window.sendWrite = null;
    window.fetch = async (path, options) => {
        if (options.headers['idempotency-key']) {
            window.fetch = send;
            await new Promise((resolve) => (window.sendWrite = resolve));
        }
        return send(path, options);
    };";

const CHANGED: &str = "Nothing was saved. Somebody has changed this";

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

    // This API key is authorized for both stores, so it is the page itself that must leave out the order lines of S2.
    let key = page.create_key("area", &["stock", "sell"], &["S1", "S2"]).await;
    page.open(&key, "#view=store&store=S1&tab=pick").await;
    page.has(".s-cards > li", 4).await;
    assert!(!page.browser.text("#store-screen").await.contains("JAM"));
    page.click("[aria-label='Hand over shared']").await;
    page.save("handed over shared").await;
    assert_eq!(units(&page, &shared, "S1", "TEA").await, json!([0, 2, 0]));
    assert_eq!(units(&page, &shared, "S2", "JAM").await, json!([1, 0, 0]));
    page.has(".s-cards > li", 3).await;

    page.short_pick("short").await;
    page.fill("[name=found-0]", "4").await;
    page.submit().await;
    page.shows("dialog .said", "from 0 to 3").await;
    page.fill("[name=found-0]", "1").await;
    page.click("[name=empty-0]").await;
    page.browser.run(LOSE_NEXT_RESPONSE).await;
    page.save("missing 2 × MUG; counted 2 × MUG in place of 10").await;
    assert_eq!(units(&page, &short, "S1", "MUG").await, json!([3, 0, 0]));
    page.click("[aria-label='Hand over part short']").await;
    page.save("handed over part of short").await;
    assert_eq!(units(&page, &short, "S1", "MUG").await, json!([2, 1, 0]));
    assert_eq!(page.fields(MUG, &["onHand", "blocked", "sellable"]).await, json!([1, 1, -2]));

    page.short_pick("refunded").await;
    page.fill("[name=found-0]", "0").await;
    page.click("[name=cancel]").await;
    page.submit().await;
    page.shows("dialog .said", "or the cancelled units go back on sale").await;
    page.click("[name=empty-0]").await;
    page.save("missing 2 × TEA").await;
    assert_eq!(page.fields(&refunded, &["status", "refundDue"]).await, json!(["CANCELLED", true]));
    assert_eq!(page.fields(TEA, &["onHand", "sellable"]).await, json!([0, 0]));

    // This API key may not correct stock counts, so the page must not offer to cancel the units that the picker could not find.
    // Without a corrected count, cancelling would put those missing units back on sale.
    let till = page.create_key("till", &["sell"], &["S1"]).await;
    page.open(&till, "#view=store&store=S1&tab=pick").await;
    page.short_pick("uncounted").await;
    page.fill("[name=found-0]", "1").await;
    page.shows("dialog .aside", "cannot correct the stock").await;
    page.has("[name=cancel], .s-stack:not([hidden])", 0).await;
    page.save("missing 2 × POT").await;
    page.click("[aria-label='Hand over part uncounted']").await;
    page.save("handed over part of uncounted").await;
    assert_eq!(units(&page, &uncounted, "S1", "POT").await, json!([2, 1, 0]));
    assert_eq!(page.fields("/inventory/S1/items/POT", &["sellable"]).await, json!([7]));

    // Another client fulfils the order while the dialog is open.
    page.tab("pick").await;
    page.shows(&format!("[data-key='{}']", uncounted.trim_start_matches("/orders/")), "1 handed over").await;
    page.click("[aria-label='Hand over uncounted']").await;
    page.admin
        .post(&format!("{uncounted}/fulfillments"), json!({"fulfillmentId": "other"}))
        .await
        .expect(200);
    page.submit().await;
    page.shows("dialog .said", CHANGED).await;
    page.cancel().await;

    // The picker finds fewer units than ordered. Another paid order has the same item, so the page also asks how many units are set
    // aside for that order. Before the picker submits, a colleague records the same partial fulfillment.
    let twice = page.paid_order("twice", &[line("S1", "POT", 3)]).await;
    page.paid_order("waiting", &[line("S1", "POT", 2)]).await;
    page.open(&key, "#view=store&store=S1&item=POT").await;
    page.shows("#store-balance [data-key=committed] dd", "5").await;
    page.short_pick("twice").await;
    page.fill("[name=found-0]", "1").await;
    page.click("[name=empty-0]").await;
    page.shows("dialog", "Other paid orders have 2").await;
    page.submit().await;
    page.shows("dialog .said", "Enter a whole number").await;
    page.fill("[name=others-0]", "2").await;
    let first = json!({"fulfillmentId": "first", "lines": [line("S1", "POT", 1)]});
    page.admin.post(&format!("{twice}/fulfillments"), first).await.expect(200);
    page.submit().await;
    page.shows("dialog .said", CHANGED).await;
    assert_eq!(units(&page, &twice, "S1", "POT").await, json!([2, 1, 0]));
    page.cancel().await;

    // The only mug left is blocked, so the rest of the short order cannot be handed over.
    page.tab("pick").await;
    let card = format!("[data-key='{}']", short.trim_start_matches("/orders/"));
    page.shows(&card, "Waiting for 2, no delivery date").await;
    page.has(&format!("{card} [data-action=fulfil]"), 0).await;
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
    // This input is too short to be recognised as a scan, but its Enter key must still not save the count.
    page.fill("[name=counted]", "").await;
    browser.press(&format!("15{ENTER}")).await;
    browser.until("the focus moves on", "document.activeElement.type === 'submit'").await;
    assert_eq!(page.fields(TEA, &["onHand"]).await, json!([20]));

    // Two sales arrive while the user is counting stock. The first happens now, after the count started. The second is dated long
    // before the count, so the counted quantity already reflects it.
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

    // The response to a partial receipt is lost. The page's retry must not record a second one.
    let from_store = "[aria-label='Receive TEA from S2']";
    page.browser.run(LOSE_NEXT_RESPONSE).await;
    page.click(from_store).await;
    page.fill("[name=qty]", "2").await;
    page.save("received 2 × TEA").await;
    page.has(".s-banner", 0).await;
    assert_eq!(page.fields(&transfer, &["received", "inTransit"]).await, json!([2, 4]));

    // A colleague records one received unit while the dialog is open. The transfer has enough units left to accept the user's entry
    // too, so the page must detect the change to avoid recording that unit twice.
    page.shows(".s-qty", "4 ×").await;
    page.click(from_store).await;
    page.fill("[name=qty]", "1").await;
    page.admin
        .post_with_key(&format!("{transfer}/receive"), "colleague", json!({"qty": 1, "reporter": "STAFF"}))
        .await
        .expect(200);
    page.shows(".s-qty", "3 ×").await;
    page.submit().await;
    page.shows("dialog .said", "which now expects 3").await;
    page.cancel().await;

    page.click(from_store).await;
    page.fill("[name=qty]", "2").await;
    page.click("[name=close]").await;
    page.save("1 missing").await;
    assert_eq!(page.fields(&transfer, &["status", "received", "shortfall"]).await, json!(["RECEIVED", 5, 1]));
    assert_eq!(page.fields(TEA, &["onHand", "incoming"]).await, json!([24, 0]));
}

/// Blocks units in S1, and returns the block's id.
async fn create_block(page: &StorePage, item: &str, qty: u64) -> String {
    let block = json!({"reason": "recall", "lines": [line("S1", item, qty)]});
    let block = page.admin.post("/blocks", block).await.expect(201).body;
    block["holdId"].as_str().expect("an id").to_owned()
}

/// Announces a delivery to S1, and returns its path.
async fn announce_delivery(page: &StorePage, item: &str, qty: u64) -> String {
    let delivery = json!({"itemId": item, "toStoreId": "S1", "qty": qty, "supplier": "Acme"});
    let delivery = page.admin.post("/transfers", delivery).await.expect(201).body;
    format!("/transfers/{}", delivery["transferId"].as_str().expect("an id"))
}

/// Submits the open dialog, and posts `body` as another user between the page's last read and its write.
async fn race(page: &StorePage, path: &str, body: Value) {
    page.browser.run(DELAY_NEXT_WRITE).await;
    page.submit().await;
    page.browser.until("the page is about to send its write", "window.sendWrite").await;
    page.admin.post_with_key(path, &uuid::Uuid::now_v7().to_string(), body).await.expect(200);
    page.browser.run("window.sendWrite();").await;
}

async fn lose_race(page: &StorePage, path: &str, body: Value) {
    race(page, path, body).await;
    page.shows("dialog .said", CHANGED).await;
    page.cancel().await;
}

#[tokio::test]
async fn a_concurrent_change_refuses_a_decision_but_not_a_fact() {
    let Some(mut page) = StorePage::start(&[("S1", "TEA", 20), ("S1", "MUG", 10)]).await else { return };
    let order = page.paid_order("WEB-1", &[line("S1", "TEA", 4)]).await;
    let block = create_block(&page, "MUG", 4).await;
    let delivery = announce_delivery(&page, "MUG", 6).await;
    let key = page.create_key("floor", &["stock", "sell"], &["S1"]).await;
    page.open(&key, "#view=store&store=S1&tab=pick").await;

    // Each decision below would still be valid after the other user's concurrent write. It is refused only because the page sends a
    // precondition on the state that it read.
    page.short_pick("WEB-1").await;
    page.fill("[name=found-0]", "1").await;
    page.click("[name=empty-0]").await;
    page.click("[name=cancel]").await;
    let first = json!({"fulfillmentId": "first", "lines": [line("S1", "TEA", 1)]});
    race(&page, &format!("{order}/fulfillments"), first).await;
    page.shows("#store-toast", "Somebody has changed this").await;
    assert_eq!(units(&page, &order, "S1", "TEA").await, json!([3, 1, 0]));
    assert_eq!(page.fields(TEA, &["onHand"]).await, json!([0]), "the count stands");
    page.admin.post(&format!("{TEA}/receive"), json!({"qty": 19})).await.expect(200);

    // Another user moves the order to store S2 and back. Its lines end up the same, and only its hold id changes.
    page.tab("pick").await;
    page.shows(".s-qty", "3 ×").await;
    page.click("[data-action=fulfil]").await;
    let elsewhere = json!({"storeId": "S2", "itemId": "TEA", "available": 3});
    page.admin.post("/admin/newSKU", elsewhere).await.expect(201);
    let order_id = order.trim_start_matches("/orders/");
    let move_to =
        |store| json!({"op": "replaceOrderLines", "orderId": order_id, "lines": [line(store, "TEA", 3)]});
    race(&page, "/batch", json!({"atomic": true, "commands": [move_to("S2"), move_to("S1")]})).await;
    page.shows("#store-toast", "Saved: handed over part").await;
    assert_eq!(page.fields(TEA, &["onHand", "committed"]).await, json!([18, 2]), "the picked unit has left");

    page.tab("blocked").await;
    let one = json!({"lines": [line("S1", "MUG", 1)]});
    page.click("[data-action=release]").await;
    page.fill("[name=qty]", "1").await;
    lose_race(&page, &format!("/blocks/{block}/release"), one).await;
    page.shows(".s-qty", "3 ×").await;
    page.click("[data-action=write-off]").await;
    page.fill("[name=qty]", "1").await;
    race(&page, &format!("/blocks/{block}/release"), json!({})).await;
    page.shows("#store-toast", "Saved: wrote off 1").await;
    assert_eq!(page.fields(MUG, &["onHand", "blocked"]).await, json!([9, 0]));

    // The goods are booked, but a rest that has changed is not recorded as missing.
    page.tab("receive").await;
    for (open, arrived, closes) in [(6, "0", true), (5, "1", false), (3, "1", true)] {
        page.shows(".s-qty", &format!("{open} ×")).await;
        page.click("[data-action=receive]").await;
        page.fill("[name=qty]", arrived).await;
        if closes {
            page.click("[name=close]").await;
        }
        let (path, colleague) = (format!("{delivery}/receive"), json!({"qty": 1, "reporter": "STAFF"}));
        if arrived == "0" {
            lose_race(&page, &path, colleague).await;
        } else {
            race(&page, &path, colleague).await;
            page.shows("#store-toast", "Saved: received 1").await;
        }
    }
    assert_eq!(page.fields(&delivery, &["received", "inTransit"]).await, json!([5, 1]));
    page.cluster.audit().await;
}

#[tokio::test]
async fn blocked_units_are_not_fulfilled_and_are_sent_blocked() {
    let Some(mut page) = StorePage::start(&[("S1", "TEA", 5), ("S2", "TEA", 0)]).await else { return };
    let order = page.paid_order("WEB-1", &[line("S1", "TEA", 2)]).await;
    // The list offers to fulfil blocked units only if they were picked before.
    page.admin.post(&format!("{order}/picks"), json!({})).await.expect(200);
    create_block(&page, "TEA", 5).await;
    page.admin.post(&format!("{TEA}/sale"), json!({"qty": 1})).await.expect(200);
    let key = page.create_key("floor", &["stock"], &["S1"]).await;
    page.open(&key, "#view=store&store=S1&tab=pick").await;
    page.click("[data-action=fulfil]").await;
    page.submit().await;
    page.shows("dialog .said", "This would take blocked units of TEA").await;
    page.cancel().await;

    page.tab("blocked").await;
    page.click("[data-action=write-off]").await;
    page.shows("dialog .s-preview", "→ −").await;
    page.cancel().await;

    page.click("[data-action=send]").await;
    page.fill("[name=qty]", "3").await;
    page.shows("#sheet-stores", "S2").await;
    for (store, message) in
        [("", "Choose the store"), ("S9", "No store with that id"), ("S1", "That is this store")]
    {
        page.fill("[name=to]", store).await;
        page.submit().await;
        page.shows("dialog .said", message).await;
    }
    page.fill("[name=to]", "S2").await;
    page.browser.run(LOSE_NEXT_RESPONSE).await;
    page.save("sent 3 × TEA to S2").await;
    assert_eq!(page.fields(TEA, &["onHand", "blocked"]).await, json!([1, 2]));

    let receiver = page.create_key("returns", &["stock"], &["S2"]).await;
    page.open(&receiver, "#view=store&store=S2&item=TEA").await;
    page.shows("[data-key=incoming] .tag", "Blocked").await;
    page.click("[data-action=receive]").await;
    page.shows("dialog .aside", "These units are blocked").await;
    page.save("received 3 × TEA").await;
    assert_eq!(page.fields("/inventory/S2/items/TEA", &["onHand", "blocked"]).await, json!([3, 3]));
    page.assert_nothing_was_forbidden().await;
    page.cluster.audit().await;
}

#[tokio::test]
async fn a_mistake_is_undone_and_both_views_show_the_reversal_with_its_sign() {
    let Some(mut page) = StorePage::start(&[("S1", "TEA", 20)]).await else { return };
    page.admin.post(&format!("{TEA}/receive"), json!({"qty": 5})).await.expect(200);
    page.admin.post(&format!("{TEA}/count"), json!({"counted": 20})).await.expect(200);
    let order = page.paid_order("WEB-1", &[line("S1", "TEA", 2)]).await;
    page.admin.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "wrong"})).await.expect(200);
    let reader = page.create_key("reader", &["read"], &["S1"]).await;
    page.open(&reader, "#view=store&store=S1&item=TEA").await;
    page.shows(".s-movements", "Sold").await;
    page.has("[data-action=undo]", 0).await;

    let key = page.create_key("floor", &["stock"], &["S1"]).await;
    page.open(&key, "#view=store&store=S1&item=TEA").await;
    page.has("[data-action=undo]", 3).await;
    page.click("[aria-label^='Undo: Sold']").await;
    page.submit().await;
    page.shows("dialog .said", "Say what the mistake was").await;
    page.fill("[name=reason]", "wrong order").await;
    page.save("20 on hand").await;
    page.shows(".s-movements li", "Sale undone").await;
    page.shows(".s-movements li .s-figure b", "+2").await;
    page.has("[data-action=undo]", 2).await;
    assert_eq!(units(&page, &order, "S1", "TEA").await, json!([2, 0, 0]));

    // A later stock count has already corrected the mistaken receipt, so undoing the receipt must not change the stock on hand.
    page.click("[aria-label^='Undo: Delivery received']").await;
    page.fill("[name=reason]", "never came").await;
    page.save("20 on hand").await;
    page.shows(".s-movements li", "Already in the last count").await;
    page.shows(".s-movements li:nth-child(2)", "Receipt undone").await;
    page.shows(".s-movements li:nth-child(2) .s-figure b", "−5").await;
    page.has(".s-movements .tag", 2).await;
    page.assert_nothing_was_forbidden().await;

    page.browser.run(&format!("sessionStorage.setItem('holdfast-api-key', {});", json!(ADMIN_KEY))).await;
    page.browser.open(&page.url("")).await;
    for text in ["reversed: confirmed", "+2", "reversed: received", "−5", "already counted", "order reversed"]
    {
        page.shows("#feed", text).await;
    }
    page.cluster.audit().await;
}
