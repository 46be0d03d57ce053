//! What only a person can decide: a refund's amount, held refunds, a payment for goods that are gone, a won dispute, a merge after its
//! preview, and a changed transfer.

use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, new_id, paid_order, put, row};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office, eventually};
use serde_json::{Value, json};

use super::desk::Desk;

const SUBMIT: &str = ".o-form [type=submit]";
const HISTORY: &str = "ol.o-entries";
const TAB: &str = "\u{e004}";

#[tokio::test]
async fn head_office_decides_on_held_refunds_disputes_and_merges() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let office = Office::start(&cluster, &[]).await;
    create(&admin, "S1", "MUG", 20).await;
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    let shared = cancel_as_a_store_manager(&desk, &admin).await;
    desk.sign_in(ADMIN_KEY).await;
    price_a_stores_cancellation(&desk, &admin, &shared).await;
    refund_after_one_without_an_amount(&desk, &admin).await;
    release_and_dismiss_refunds(&desk, &admin).await;
    let paid = pay_for_goods_that_are_gone(&desk, &admin).await;
    record_a_providers_refund(&desk, &admin, &paid).await;
    pay_an_order_that_moves(&desk, &admin).await;
    cancel_a_changed_delivery(&desk, &admin).await;
    preview_a_merge(&desk, &admin).await;
    count_after_a_double_receipt(&desk, &admin).await;
    post_a_tally_that_included_a_delivery(&desk, &admin).await;
    heed_warnings_about_an_open_delivery(&desk, &admin).await;
    win_a_dispute(&desk, &admin).await;
}

/// Ten bowls are on the shelf, and their delivery has not been received.
async fn heed_warnings_about_an_open_delivery(desk: &Desk, admin: &Http) {
    create(admin, "S1", "BOWL", 0).await;
    let delivery =
        json!({"itemId": "BOWL", "toStoreId": "S1", "qty": 10, "supplier": "Loza", "reference": "PO-9"});
    admin.post("/transfers", delivery).await.expect(201);
    desk.open("/transfers/new?kind=delivery&to=S1").await;
    desk.fill("[name=supplier]", &format!("loza S.L.{TAB}")).await;
    desk.sees(".o-banner", "Open PO-9").await;

    desk.open("/stores/S1/items/BOWL").await;
    desk.act("count").await;
    desk.sees("dialog .o-banner", "Still expected: 10").await;

    let id = new_id("ST");
    admin.post("/stocktakes", json!({"stocktakeId": id, "storeId": "S1"})).await.expect(201);
    let tallies = json!([{"tallyId": "t", "itemId": "BOWL", "qty": 10}]);
    admin.post(&format!("/stocktakes/{id}/tallies"), tallies).await.expect(200);
    desk.open(&format!("/stocktakes/{id}")).await;
    desk.act("post").await;
    desk.sees("dialog .o-banner", "an open delivery (1): BOWL").await;

    let receipt = json!({"qty": 10, "reporter": "TILL", "reference": "REC-8"});
    admin.post("/inventory/S1/items/BOWL/receive", receipt).await.expect(200);
    desk.open("/stores/S1/items/BOWL").await;
    desk.act("receive").await;
    desk.sees("dialog .o-banner", "REC-8").await;

    desk.open("/stores/S1/items/BOWL").await;
    desk.act("adjust").await;
    desk.sees("dialog .o-banner", "Do not add those goods").await;
    admin.post("/inventory/S1/items/BOWL/count", json!({"counted": 11})).await.expect(200);
    desk.open("/stores/S1/items/BOWL").await;
    desk.act("receive").await;
    desk.sees("dialog .o-banner", "while the delivery was expected").await;
}

/// The shelf has 10 vases and 12 from a delivery, which is received only after they have been tallied.
async fn post_a_tally_that_included_a_delivery(desk: &Desk, admin: &Http) {
    create(admin, "S3", "VASE", 10).await;
    let delivery =
        json!({"itemId": "VASE", "toStoreId": "S3", "qty": 12, "supplier": "Vidrio", "reference": "ALB-90"});
    let transfer = admin.post("/transfers", delivery).await.expect(201).body["transferId"].take();
    let tally_the_vases = async || {
        let id = new_id("ST");
        admin.post("/stocktakes", json!({"stocktakeId": id, "storeId": "S3"})).await.expect(201);
        let tallies = json!([{"tallyId": "t", "itemId": "VASE", "qty": 22}]);
        admin.post(&format!("/stocktakes/{id}/tallies"), tallies).await.expect(200);
        format!("/stocktakes/{id}")
    };
    let stocktake = tally_the_vases().await;
    admin.post(&format!("/transfers/{}/receive", transfer.as_str().unwrap()), json!({})).await.expect(200);
    desk.open(&stocktake).await;
    desk.act("post").await;
    desk.sees("dialog .o-banner", "since they were counted (1): VASE").await;
    admin.post(&format!("{stocktake}/post"), json!({"uncounted": "KEEP"})).await;
    eventually("the stocktake is posted", || async {
        (admin.get(&stocktake).await.body["status"] == "POSTED").then_some(())
    })
    .await;

    // Counting the vases as expected would close the notice, and keep 34.
    desk.open(&tally_the_vases().await).await;
    desk.act("exclude-line").await;
    desk.sees("dialog .o-banner", "may be booked twice").await;
    assert_eq!(desk.count("dialog [value=accept]").await, 0);

    desk.open("/attention/letters").await;
    desk.follow("A delivery may have been counted before it was received").await;
    desk.sees("[data-list=letters]", "Surplus in the count").await;
    desk.inspect("counted-before-receipt").await;
    desk.act("count").await;
    desk.fill("[name=qty]", "22").await;
    desk.save("The count was saved").await;
    desk.sees(".o-problem", "All settled").await;
    assert_fields(&admin.get("/inventory/S3/items/VASE").await.body, json!({"onHand": 22}));
}

async fn count_after_a_double_receipt(desk: &Desk, admin: &Http) {
    create(admin, "S1", "JUG", 0).await;
    for (reporter, reference) in [("STAFF", "ALB-80"), ("TILL", "REC-7")] {
        let receipt = json!({"qty": 10, "reporter": reporter, "reference": reference});
        admin.post("/inventory/S1/items/JUG/receive", receipt).await.expect(200);
    }
    desk.open("/attention/letters").await;
    desk.sees("main a", "A delivery may have been received twice").await;
    desk.open("/stores/S1/items/JUG").await;
    desk.sees(".o-banner", "may be wrong until the item is counted").await;
    desk.follow("A delivery may have been received twice").await;
    desk.sees("[data-action=count]", "Count").await;
    desk.inspect("double-receipt").await;
    desk.act("count").await;
    desk.fill("[name=qty]", "10").await;
    desk.fill("[name=confirmation]", "10").await;
    desk.save("The count was saved").await;
    desk.sees(".o-problem", "All settled").await;
    assert_fields(&admin.get("/inventory/S1/items/JUG").await.body, json!({"onHand": 10}));
}

/// Returns the path of a shared order, whose part in the manager's store is cancelled.
async fn cancel_as_a_store_manager(desk: &Desk, admin: &Http) -> String {
    create(admin, "S2", "MUG", 20).await;
    let key = json!({"name": "manager", "roles": ["read", "sell"], "stores": ["S2"]});
    desk.sign_in(admin.post("/keys", key).await.expect(201).body["secret"].as_str().unwrap()).await;
    let own = paid_order(admin, deferred(&[line("S2", "MUG", 3)])).await;
    desk.open(&own).await;
    desk.act("cancel").await;
    desk.fill("[name=qty]", "1").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "Enter the amount").await;
    desk.fill("[name=amount]", "10").await;
    desk.save("10.00 EUR is now due").await;

    let shared = paid_order(admin, deferred(&[line("S1", "MUG", 2), line("S2", "MUG", 1)])).await;
    desk.open(&shared).await;
    desk.act("cancel").await;
    desk.sees(".o-banner", "only head office can enter amounts").await;
    desk.save("A refund is held").await;
    assert_eq!(desk.count("[data-action=release-refund]").await, 0);
    for order in [&own, &shared] {
        let later = json!({"refundId": "later", "amountMinor": 500, "currency": "EUR"});
        admin.post(&format!("{order}/refunds"), later).await.expect(200);
    }
    desk.click(".o-viewer", "").await;
    desk.act("sign-out").await;
    desk.sees("#key", "").await;
    shared
}

async fn price_a_stores_cancellation(desk: &Desk, admin: &Http, order: &str) {
    desk.open(order).await;
    desk.act("release-refund").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "Enter the amount").await;
    desk.fill("[name=amount]", "10").await;
    desk.save("is now due").await;
    assert_fields(
        &admin.get(order).await.body,
        json!({"refunds": [{"amountMinor": 500}, {"amountMinor": 1000}]}),
    );
}

async fn refund_after_one_without_an_amount(desk: &Desk, admin: &Http) {
    let order = paid_order(admin, deferred(&[line("S2", "MUG", 3)])).await;
    let cancellation = json!({"refundId": "short", "lines": [line("S2", "MUG", 1)]});
    admin.post(&format!("{order}/cancel"), cancellation).await.expect(200);
    admin.post(&format!("{order}/refund"), json!({"refundId": "short"})).await.expect(200);
    desk.open(&order).await;
    desk.act("refund").await;
    desk.fill("[name=amount]", "5").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "An earlier refund has no amount").await;
    desk.open(&order).await;
    desk.act("refund-amount").await;
    desk.fill("[name=amount]", "10").await;
    desk.save("paid out").await;
    desk.act("refund").await;
    desk.fill("[name=amount]", "20").await;
    desk.save("20.00 EUR is now due").await;
}

/// Returns the path of a cancelled order whose goods had left.
async fn order_with_held_refund(admin: &Http) -> String {
    let order = paid_order(admin, deferred(&[line("S1", "MUG", 2)])).await;
    admin.post(&format!("{order}/cancel"), json!({})).await.expect(200);
    let sale = json!({"qty": 2, "orderReference": order.trim_start_matches("/orders/")});
    admin.post("/inventory/S1/items/MUG/sale", sale).await.expect(200);
    order
}

async fn release_and_dismiss_refunds(desk: &Desk, admin: &Http) {
    let released = order_with_held_refund(admin).await;
    desk.open("/").await;
    desk.click(".o-tiles a", "1Held refunds").await;
    desk.click("[data-list=held-refunds] tbody a", "").await;
    desk.sees("[data-list=held-refunds]", "The goods have left").await;
    desk.inspect("held-refund").await;
    desk.act("release-refund").await;
    desk.fill("[name=amount]", "12.50").await;
    desk.save("is now due").await;
    assert_fields(
        &admin.get(&released).await.body,
        json!({"refunds": [{"amountMinor": 1250, "status": "REFUND_DUE"}]}),
    );

    let dismissed = order_with_held_refund(admin).await;
    desk.open(&dismissed).await;
    desk.act("dismiss-refund").await;
    desk.save("was dismissed").await;
    let actor = admin.get("/whoami").await.expect(200).body["name"].take();
    desk.sees(HISTORY, &format!("dismissed{}", actor.as_str().unwrap())).await;
    assert_eq!(admin.get(&dismissed).await.body["refundDue"], false);
    assert_eq!(admin.get("/orders?status=REFUND_HELD").await.body["orders"], json!([]));
}

/// Places an order, opens its payment dialog, and returns its path.
async fn begin_a_payment(desk: &Desk, admin: &Http, body: Value) -> String {
    let placed = admin.post("/orders", body).await.expect(201).body;
    let order = format!("/orders/{}", placed["orderId"].as_str().unwrap());
    desk.open(&order).await;
    enter_a_payment(desk).await;
    order
}

async fn enter_a_payment(desk: &Desk) {
    desk.act("record-payment").await;
    desk.fill("[name=amount]", "30").await;
    desk.fill("[name=currency]", "EUR").await;
}

/// Returns the path of the order, which its second payment has bought.
async fn pay_for_goods_that_are_gone(desk: &Desk, admin: &Http) -> String {
    create(admin, "S1", "LAMP", 1).await;
    let order = begin_a_payment(desk, admin, deferred(&[line("S1", "LAMP", 1)])).await;
    admin.post("/inventory/S1/items/LAMP/sale", json!({"qty": 1})).await.expect(200);
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "Nothing was saved").await;
    assert_eq!(admin.get(&order).await.body["payments"], json!([]));
    desk.inspect("short-payment").await;
    desk.click(SUBMIT, "").await;
    desk.sees(".s-toast [data-state=bad]", "must be refunded. The goods were gone").await;
    desk.sees("[data-list=money]", "The goods were gone").await;

    enter_a_payment(desk).await;
    desk.sees(".o-banner", "S1 no longer has enough of LAMP").await;
    desk.click("[name=goods-in-hand]", "").await;
    desk.save("30.00 EUR was recorded").await;
    let payments = json!([{"status": "REFUND_DUE", "cause": "INSUFFICIENT_STOCK"}, {"status": "ACCEPTED"}]);
    assert_fields(&admin.get(&order).await.body, json!({"status": "PAID", "payments": payments}));
    order
}

async fn record_a_providers_refund(desk: &Desk, admin: &Http, order: &str) {
    desk.act("refund").await;
    desk.fill("[name=amount]", "3").await;
    desk.click("[name=paid]", "").await;
    desk.save("recorded as paid out").await;
    desk.sees(HISTORY, "Refund paid out · 3.00 EUR").await;
    let refunds = json!([{"amountMinor": 300, "status": "REFUNDED"}]);
    assert_fields(&admin.get(order).await.body, json!({"refunds": refunds}));
}

async fn pay_an_order_that_moves(desk: &Desk, admin: &Http) {
    create(admin, "S1", "RUG", 1).await;
    put(admin, "/groups/north", json!({"storeIds": ["S1", "S2"]})).await.expect(200);
    let lines = [json!({"groupId": "north", "itemId": "RUG", "qty": 1})];
    let body = json!({"fulfillment": "DEFERRED", "rerouteGroupId": "north", "lines": lines});
    begin_a_payment(desk, admin, body).await;
    create(admin, "S2", "RUG", 1).await;
    admin.post("/inventory/S1/items/RUG/sale", json!({"qty": 1})).await.expect(200);
    desk.click(SUBMIT, "").await;
    desk.sees(".o-banner", "Unless another store of north").await;
    desk.save("The goods now come from S2").await;
    desk.sees(&format!("{HISTORY} li:nth-child(2)"), "Moved, and now in S2").await;
    desk.sees(&format!("{HISTORY} li:nth-child(3)"), "Order paid").await;
}

async fn cancel_a_changed_delivery(desk: &Desk, admin: &Http) {
    let delivery = json!({"itemId": "MUG", "toStoreId": "S1", "qty": 5, "supplier": "Acme"});
    let id = admin.post("/transfers", delivery).await.expect(201).body["transferId"].take();
    desk.open(&format!("/transfers/{}", id.as_str().unwrap())).await;
    let change = json!({"op": "changeTransfer", "transferId": id, "expectedAt": "2099-01-01T00:00:00Z"});
    admin.post("/batch", json!({"atomic": true, "commands": [change]})).await.expect(200);
    desk.act("cancel").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "has changed since").await;
    assert_eq!(row(admin, "S1", "MUG").await["incoming"], 5);
}

async fn preview_a_merge(desk: &Desk, admin: &Http) {
    for (item, qty) in [("CUP-OLD", 4), ("CUP", 7)] {
        put(admin, &format!("/catalog/{item}"), json!({"name": item})).await.expect(200);
        create(admin, "S1", item, qty).await;
    }
    desk.open("/items/CUP-OLD").await;
    desk.act("merge").await;
    desk.click("[value=ADD]", "").await;
    // An id that is only typed has no preview until the form is submitted. Tab closes the suggestions.
    desk.fill("[name=item]", &format!("CUP{TAB}")).await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "Nothing is merged yet").await;
    desk.sees("[data-list=merge-preview] tbody", &["S1", "4", "7", "11", "7"].concat()).await;
    desk.inspect("merge-preview").await;
    desk.save("were merged").await;
    assert_eq!(row(admin, "S1", "CUP").await["onHand"], 11);
}

async fn win_a_dispute(desk: &Desk, admin: &Http) {
    let order = paid_order(admin, deferred(&[line("S1", "MUG", 1)])).await;
    admin.post(&format!("{order}/chargebacks"), json!({"paymentId": "p1"})).await.expect(200);
    admin.post(&format!("{order}/cancel"), json!({})).await.expect(200);
    desk.browser.prefer("es").await;
    desk.open(&order).await;
    desk.act("dispute-won").await;
    desk.save("disputa ganada").await;
    desk.sees(".o-banner", "se cancelaron unidades sin reembolso").await;
    assert_eq!(desk.count("[data-action=dispute-won]").await, 0);
}
