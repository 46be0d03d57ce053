//! A gain, a loss, a payment or a refund that somebody has booked already is not booked again without a question.

use holdfast_kit::scenario::requests::{create, deferred, line, paid_order, row};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office};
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
    confirm_doubtful_entries(&desk, &admin).await;
    confirm_a_repeated_deposit_and_refund(&desk, &admin).await;
    record_a_return_that_the_store_took_back(&desk, &admin).await;
    send_back_what_the_store_has_sent_back(&desk, &admin).await;
}

async fn send_back_what_the_store_has_sent_back(desk: &Desk, admin: &Http) {
    create(admin, "S1", "JUG", 9).await;
    let sent = json!({"delta": -2, "toSupplier": true, "reason": "Faulty"});
    admin.post("/inventory/S1/items/JUG/adjust", sent).await.expect(200);
    desk.open("/transfers/return?store=S1&item=JUG").await;
    desk.fill("[name=qty]", "2").await;
    desk.click(SUBMIT, "").await;
    desk.sees(".o-banner", "JUG: The same entry").await;
    assert_eq!(row(admin, "S1", "JUG").await["onHand"], 7);
    desk.click("[name=entry-checked]", "").await;
    desk.save("A return of 1 line").await;
    assert_eq!(row(admin, "S1", "JUG").await["onHand"], 5);
}

/// A customer brings back two of three pans, and the store books them without the order's number.
async fn record_a_return_that_the_store_took_back(desk: &Desk, admin: &Http) {
    create(admin, "S1", "PAN", 5).await;
    let order = paid_order(admin, json!({"fulfillment": "IMMEDIATE", "lines": [line("S1", "PAN", 3)]})).await;
    admin.post("/inventory/S1/items/PAN/receive", json!({"qty": 2, "kind": "RETURN"})).await.expect(200);
    desk.open(&order).await;
    desk.act("take-return").await;
    desk.fill("dialog [name=qty]", "2").await;
    desk.click("[name=no-refund]", "").await;
    desk.click(SUBMIT, "").await;
    desk.sees("dialog .o-banner", "PAN: The same entry").await;
    assert_eq!(row(admin, "S1", "PAN").await["onHand"], 4);
    desk.click("[name=entry-checked]", "").await;
    desk.save("The return was recorded").await;
    assert_eq!(row(admin, "S1", "PAN").await["onHand"], 6);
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

/// A colleague has just received 12 plates on the note ALB-7, and written off 3.
async fn confirm_doubtful_entries(desk: &Desk, admin: &Http) {
    let receipt = json!({"qty": 12, "reporter": "STAFF", "reference": "ALB-7"});
    admin.post("/inventory/S1/items/PLATE/receive", receipt).await.expect(200);
    let waste = json!({"delta": -3, "reason": "waste: Damaged"});
    admin.post("/inventory/S1/items/PLATE/adjust", waste).await.expect(200);
    for (action, qty, reference, question) in [
        ("write-off", "3", None, "The same entry was saved"),
        ("count", "2222", None, "far more than is usual"),
        ("receive", "8", Some("alb 7"), "ALB-7 has already been received"),
    ] {
        desk.open("/stores/S1/items/PLATE").await;
        desk.act(action).await;
        desk.fill("[name=qty]", qty).await;
        if let Some(reference) = reference {
            desk.fill("[name=reference]", reference).await;
        }
        desk.click(SUBMIT, "").await;
        desk.sees("dialog .o-banner", question).await;
        assert_eq!(row(admin, "S1", "PLATE").await["onHand"], 29);
    }
    desk.inspect("repeated-receipt").await;
    desk.fill("[name=qty]", "12").await;
    desk.fill("[name=reference]", "ALB-8").await;
    desk.save("On hand: 41").await;
}
