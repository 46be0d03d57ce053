//! What only a person can decide: a refund's amount, held refunds, a payment for goods that are gone, a won dispute, a merge after its
//! preview, and a changed transfer.

use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, paid_order, put, row};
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
    collect_for_a_weighed_order(&desk, &admin).await;
    find_documents_by_number(&desk, &admin).await;
    cancel_a_changed_delivery(&desk, &admin).await;
    preview_a_merge(&desk, &admin).await;
    count_from_the_list(&desk, &admin).await;
    win_a_dispute(&desk, &admin).await;
}

/// The books have 300 vases after a receipt of 240 for 24, and the shelf has 84.
async fn count_from_the_list(desk: &Desk, admin: &Http) {
    create(admin, "S3", "VASE", 12).await;
    for (note, qty) in [24, 24, 240].into_iter().enumerate() {
        let receipt = json!({"qty": qty, "reference": format!("ALB-9{note}")});
        admin.post("/inventory/S3/items/VASE/receive", receipt).await.expect(200);
    }
    let list = async || admin.get("/stores/S3/count-list").await.body;
    eventually("the vases are listed", || async {
        (list().await["rows"][0]["itemId"] == "VASE").then_some(())
    })
    .await;
    desk.open("/stores/S3").await;
    desk.follow("Count list").await;
    desk.sees("[data-list=count-list] tbody", "VASE").await;
    desk.inspect("count-list").await;

    desk.act("new-stocktake").await;
    desk.click("[name=blind]", "").await;
    desk.save("The stocktake was opened").await;
    desk.sees("[data-list=stocktake]", "VASE").await;
    assert!(!desk.browser.text("[data-list=stocktake]").await.contains("300"));
    desk.follow("Review the differences").await;
    desk.follow("Not counted").await;
    desk.sees("[data-list=stocktake]", "300").await;

    desk.open("/stocktakes/count-list?store=S3").await;
    desk.act("count").await;
    desk.fill("[name=qty]", "84").await;
    desk.save("On hand: 84").await;
    eventually("the count is in the results", || async {
        (list().await["results"]["counts"] == 1).then_some(())
    })
    .await;
    desk.open("/stocktakes/count-list?store=S3").await;
    desk.sees(".o-figures", "Found an error1 (100.0").await;
}

/// Only a cluster at model version 10 raises the notice.
#[tokio::test]
async fn a_count_settles_a_stored_receipt_notice() {
    let mut cluster = Cluster::start_with_auth(1, &["--hold-model-version"]).await;
    let admin = cluster.leader_http().await;
    let office = Office::start(&cluster, &[]).await;
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    create(&admin, "S1", "JUG", 0).await;
    for (reporter, reference) in [("STAFF", "ALB-80"), ("TILL", "REC-7")] {
        let receipt = json!({"qty": 10, "reporter": reporter, "reference": reference});
        admin.post("/inventory/S1/items/JUG/receive", receipt).await.expect(200);
    }
    desk.open("/attention/letters").await;
    assert!(!desk.browser.text("main").await.contains("received twice"));
    desk.open("/").await;
    desk.click(".o-tiles a", "Notices").await;
    desk.follow("A delivery may have been received twice").await;
    desk.sees("[data-action=count]", "Count").await;
    desk.inspect("double-receipt").await;
    desk.act("count").await;
    desk.fill("[name=qty]", "10").await;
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
    let body = json!({"rerouteGroupId": "north", "lines": lines});
    begin_a_payment(desk, admin, body).await;
    create(admin, "S2", "RUG", 1).await;
    admin.post("/inventory/S1/items/RUG/sale", json!({"qty": 1})).await.expect(200);
    desk.click(SUBMIT, "").await;
    desk.sees(".o-banner", "Unless another store of north").await;
    desk.save("The goods now come from S2").await;
    desk.sees(&format!("{HISTORY} li:nth-child(2)"), "Moved 1 × RUG from S1 to S2").await;
    desk.sees(&format!("{HISTORY} li:nth-child(3)"), "Order paid").await;
}

async fn collect_for_a_weighed_order(desk: &Desk, admin: &Http) {
    put(admin, "/catalog/BRIE", json!({"name": "Brie", "unit": {"name": "kg", "decimals": 3}})).await;
    create(admin, "S4", "BRIE", 5000).await;
    create(admin, "S4", "JAM", 9).await;
    let lines = [line("S4", "JAM", 2), line("S4", "BRIE", 750)];
    let body = json!({"reference": "LATER-1", "lines": lines});
    let id = admin.post("/orders", body).await.expect(201).body["orderId"].take();
    let order = format!("/orders/{}", id.as_str().unwrap());
    admin.post(&format!("{order}/commit"), json!({})).await.expect(200);
    let edit = json!({"editId": "w", "reason": "weighed", "lines": [lines[0], line("S4", "BRIE", 780)]});
    let edited = put(admin, &format!("{order}/lines"), edit).await.expect(200).body;
    assert_fields(&edited, json!({"edits": [{"weighed": [line("S4", "BRIE", 780)]}]}));
    admin.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "f"})).await.expect(200);

    desk.open("/orders?status=PAYMENT_DUE").await;
    desk.sees("tbody", "LATER-1").await;
    desk.section("Home").await;
    desk.click(".o-tiles a", "1Payments due").await;
    desk.follow("LATER-1").await;
    desk.sees(&format!("{HISTORY} li:nth-child(3)"), "Brie: weighed 0.780 kg").await;
    desk.sees(&format!("{HISTORY} li:nth-child(4)"), "Order handed over").await;
    desk.act("record-payment").await;
    desk.fill("[name=amount]", "12").await;
    desk.fill("[name=currency]", "EUR").await;
    desk.save("12.00 EUR").await;
    assert_eq!(admin.get("/orders?paymentDue=true&storeId=S4").await.body["orders"], json!([]));
}

async fn find_documents_by_number(desk: &Desk, admin: &Http) {
    let receipt = json!({"qty": 6, "reference": "NOTE-077"});
    admin.post("/inventory/S4/items/JAM/receive", receipt).await.expect(200);
    let sent_back = json!({"delta": -1, "toSupplier": true, "reason": "mouldy", "reference": "RET-5"});
    admin.post("/inventory/S4/items/JAM/adjust", sent_back).await.expect(200);
    for (typed, number) in [("note 77", "NOTE-077"), ("ret-5", "RET-5")] {
        desk.search(typed, "Movements").await;
        desk.sees("tbody", number).await;
        assert_eq!(desk.count("tbody tr").await, 1);
    }
    desk.open("/movements?movements.q=note77").await;
    desk.sees("tbody", "NOTE-077").await;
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
        let entry = json!({"name": item, "cost": {"amountMinor": qty, "currency": "EUR"}});
        put(admin, &format!("/catalog/{item}"), entry).await.expect(200);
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
    desk.sees("[data-list=merge-preview]", "today's revaluation").await;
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
