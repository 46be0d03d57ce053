//! A gain, a loss, a payment or a refund that somebody has booked already is not booked again without a question.

use holdfast_kit::scenario::requests::{create, deferred, line, new_id, paid_order, row};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office, eventually};
use serde_json::json;

use super::desk::Desk;

const SUBMIT: &str = ".o-form [type=submit]";

#[tokio::test]
async fn the_back_office_asks_before_it_books_a_change_again() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let office = Office::start(&cluster, &[]).await;
    create(&admin, "S1", "PLATE", 20).await;
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    confirm_repeated_quantities(&desk, &admin).await;
    post_a_shortage_that_was_written_off(&desk, &admin).await;
    confirm_a_repeated_deposit_and_refund(&desk, &admin).await;
    receive_a_plan_and_its_delivery_note(&desk, &admin).await;
    record_a_return_that_the_store_took_back(&desk, &admin).await;
    send_back_what_the_store_has_sent_back(&desk, &admin).await;
    enter_paperwork_after_a_count(&desk, &admin).await;
    cancel_a_transfer_whose_goods_were_counted(&desk, &admin).await;
}

async fn cancel_a_transfer_whose_goods_were_counted(desk: &Desk, admin: &Http) {
    create(admin, "S1", "BOWL", 15).await;
    create(admin, "S2", "BOWL", 0).await;
    let sent = json!({"fromStoreId": "S1", "toStoreId": "S2", "itemId": "BOWL", "qty": 3});
    let sent = admin.post("/transfers", sent).await.expect(201).body;
    admin.post("/inventory/S1/items/BOWL/count", json!({"counted": 15})).await.expect(200);
    desk.open(&format!("/transfers/{}", sent["transferId"].as_str().unwrap())).await;
    desk.act("cancel").await;
    desk.click(SUBMIT, "").await;
    desk.sees("dialog .o-banner", "A recent count may have booked these goods").await;
    assert_eq!(row(admin, "S1", "BOWL").await["onHand"], 15);
    desk.click("[name=count-checked]", "").await;
    desk.save("cancelled").await;
    assert_eq!(row(admin, "S1", "BOWL").await["onHand"], 18);
}

/// A customer takes 5 of 36 mugs and later brings them back. Each time, the shelf is counted before the order is changed.
async fn enter_paperwork_after_a_count(desk: &Desk, admin: &Http) {
    create(admin, "S1", "MUG", 36).await;
    let order = paid_order(admin, deferred(&[line("S1", "MUG", 5)])).await;
    for (action, shelf, doubled) in [("hand-over", 31, 26), ("take-return", 36, 41)] {
        let count = || admin.post("/inventory/S1/items/MUG/count", json!({"counted": shelf}));
        count().await.expect(200);
        desk.open(&order).await;
        desk.act(action).await;
        desk.fill("dialog [name=qty]", "5").await;
        desk.click(SUBMIT, "").await;
        desk.sees("dialog .o-banner", "A recent count may have booked these goods").await;
        assert_eq!(row(admin, "S1", "MUG").await["onHand"], shelf);
        desk.click("[name=count-checked]", "").await;
        if action == "take-return" {
            desk.click("[name=no-refund]", "").await;
        }
        desk.save("was recorded").await;
        assert_eq!(row(admin, "S1", "MUG").await["onHand"], doubled);
        count().await.expect(200);
    }
}

async fn send_back_what_the_store_has_sent_back(desk: &Desk, admin: &Http) {
    create(admin, "S1", "JUG", 9).await;
    let sent = json!({"delta": -1, "toSupplier": true, "reason": "Faulty"});
    admin.post("/inventory/S1/items/JUG/adjust", sent).await.expect(200);
    desk.open("/transfers/return?store=S1&item=JUG").await;
    desk.click(SUBMIT, "").await;
    desk.sees(".o-banner", "have left the stock already").await;
    assert_eq!(row(admin, "S1", "JUG").await["onHand"], 8);
    desk.click("[name=other-goods]", "").await;
    desk.save("A return of 1 line").await;
    assert_eq!(row(admin, "S1", "JUG").await["onHand"], 7);
}

/// A customer brings back one of three pans, and the store books it without the order's number.
async fn record_a_return_that_the_store_took_back(desk: &Desk, admin: &Http) {
    create(admin, "S1", "PAN", 5).await;
    let order = paid_order(admin, json!({"lines": [line("S1", "PAN", 3)]})).await;
    admin.post("/inventory/S1/items/PAN/receive", json!({"qty": 1, "kind": "RETURN"})).await.expect(200);
    // The second round has another quantity, so only the order's own return raises its question.
    for (qty, before, after) in [("1", 3, 4), ("2", 4, 6)] {
        desk.open(&order).await;
        desk.act("take-return").await;
        desk.fill("dialog [name=qty]", qty).await;
        desk.click("[name=no-refund]", "").await;
        desk.click(SUBMIT, "").await;
        desk.sees("dialog .o-banner", "taken back already, and are in the stock: PAN").await;
        assert_eq!(row(admin, "S1", "PAN").await["onHand"], before);
        desk.inspect("repeated-return").await;
        desk.click("[name=other-goods]", "").await;
        desk.save("The return was recorded").await;
        assert_eq!(row(admin, "S1", "PAN").await["onHand"], after);
    }
}

/// Six bottles of oil are planned, and the supplier confirms them under a number of its own.
async fn receive_a_plan_and_its_delivery_note(desk: &Desk, admin: &Http) {
    create(admin, "S1", "OIL", 15).await;
    let plan =
        json!({"toStoreId": "S1", "itemId": "OIL", "qty": 6, "supplier": "Olivar", "reference": "PLAN-4"});
    let plan = admin.post("/transfers", plan).await.expect(201).body;
    let plan = format!("/transfers/{}", plan["transferId"].as_str().unwrap());

    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("note.csv");
    std::fs::write(&file, "SKU,Quantity,Reference,Supplier\nOIL,6,ALB-92,Olivar SL\n").unwrap();
    desk.open("/upload/transfers").await;
    desk.choose("as", "Deliveries").await;
    desk.choose("to", "S1").await;
    desk.fill("[name=file]", file.to_str().unwrap()).await;
    desk.sees(".o-banner", "PLAN-4: OIL · 6 · S1").await;
    desk.act("apply").await;
    desk.sees(".o-banner", "The file was applied").await;

    desk.open(&plan).await;
    desk.sees(".o-banner", "ALB-92: OIL · 6").await;
    desk.follow("ALB-92").await;
    desk.sees(".o-banner", "PLAN-4: OIL · 6").await;
    desk.follow("Receive").await;
    desk.save("1 line was received").await;

    desk.open(&plan).await;
    desk.follow("Receive").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "Nothing was saved").await;
    desk.sees(".o-banner", "ALB-92: OIL · 6 · S1 · Received").await;
    desk.inspect("duplicate-delivery").await;
    assert_eq!(row(admin, "S1", "OIL").await["onHand"], 21);
    desk.click("[name=other-goods]", "").await;
    desk.save("1 line was received").await;
    assert_eq!(row(admin, "S1", "OIL").await["onHand"], 27);
}

async fn confirm_a_repeated_deposit_and_refund(desk: &Desk, admin: &Http) {
    let placed = admin.post("/orders", deferred(&[line("S1", "PLATE", 2)])).await.expect(201).body;
    let order = format!("/orders/{}", placed["orderId"].as_str().unwrap());
    let deposit = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 5000, "currency": "EUR", "partial": true});
    admin.post(&format!("{order}/payment"), deposit).await.expect(200);
    let payments = async || admin.get(&order).await.body["payments"].as_array().unwrap().len();
    desk.open(&order).await;
    desk.act("record-payment").await;
    desk.fill("[name=amount]", "50").await;
    desk.click(SUBMIT, "").await;
    desk.sees("[role=alert]", "already has a payment of 50.00 EUR").await;
    assert_eq!(payments().await, 1);
    desk.click("[name=further-payment]", "").await;
    desk.save("50.00 EUR").await;
    assert_eq!(payments().await, 2);

    // The two payments share the second refund.
    for (id, amount) in [("r1", 4000), ("r2", 2000)] {
        let refund = json!({"refundId": id, "amountMinor": amount, "currency": "EUR"});
        admin.post(&format!("{order}/refunds"), refund).await.expect(200);
    }
    let refunds = async || admin.get(&order).await.body["refunds"].as_array().unwrap().len();
    for action in ["cancel", "refund"] {
        desk.open(&order).await;
        desk.act(action).await;
        desk.fill("[name=amount]", "20").await;
        desk.click(SUBMIT, "").await;
        desk.sees("[role=alert]", "already has a refund of 20.00 EUR").await;
        assert_eq!(refunds().await, 3);
    }
    desk.click("[name=further-refund]", "").await;
    desk.save("20.00 EUR is now due").await;
    assert_eq!(refunds().await, 4);
}

/// A colleague has received 12 plates without a reference, and written off 3.
async fn confirm_repeated_quantities(desk: &Desk, admin: &Http) {
    admin
        .post("/inventory/S1/items/PLATE/receive", json!({"qty": 12, "reporter": "STAFF"}))
        .await
        .expect(200);
    admin
        .post("/inventory/S1/items/PLATE/adjust", json!({"delta": -3, "reason": "waste: Damaged"}))
        .await
        .expect(200);
    for (action, qty, warning) in [
        ("write-off", "3", "have left the stock already"),
        ("adjust", "12", "in the stock already"),
        ("receive", "12", "in the stock already"),
    ] {
        desk.open("/stores/S1/items/PLATE").await;
        desk.act(action).await;
        desk.sees("dialog .o-banner", warning).await;
        desk.fill("[name=qty]", qty).await;
        desk.click(SUBMIT, "").await;
        desk.sees("[role=alert]", &format!("the same quantity ({qty})")).await;
        assert_eq!(row(admin, "S1", "PLATE").await["onHand"], 29);
    }
    desk.inspect("repeated-receipt").await;
    desk.click("[name=other-goods]", "").await;
    desk.save("On hand: 41").await;
}

/// The books have 30 bottles and the shelf 27. The missing ones are written off after the tally.
async fn post_a_shortage_that_was_written_off(desk: &Desk, admin: &Http) {
    create(admin, "S2", "WINE", 30).await;
    let id = new_id("ST");
    let stocktake = format!("/stocktakes/{id}");
    admin.post("/stocktakes", json!({"stocktakeId": id, "storeId": "S2"})).await.expect(201);
    let tallies = json!([{"tallyId": "t", "itemId": "WINE", "qty": 27}]);
    admin.post(&format!("{stocktake}/tallies"), tallies).await.expect(200);
    admin
        .post("/inventory/S2/items/WINE/adjust", json!({"delta": -3, "reason": "waste: Damaged"}))
        .await
        .expect(200);
    desk.open(&stocktake).await;
    desk.act("post").await;
    desk.sees("dialog .o-banner", "written off or adjusted after they were counted (1): WINE").await;

    // The warning's remedy.
    admin.post("/inventory/S2/items/WINE/count", json!({"counted": 27})).await.expect(200);
    desk.open(&stocktake).await;
    desk.act("post").await;
    desk.sees("dialog .o-banner", "will not be posted").await;
    assert_eq!(desk.count("dialog .o-banner:not([hidden] *)").await, 1);
    desk.click(SUBMIT, "").await;
    eventually("the stocktake is posted", || async {
        (admin.get(&stocktake).await.body["status"] == "POSTED").then_some(())
    })
    .await;
    assert_eq!(row(admin, "S2", "WINE").await["onHand"], 27);
}
