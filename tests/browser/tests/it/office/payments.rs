//! A payment's life at its provider: authorized, captured, voided or revoked, and refunds that fail or are withdrawn.

use holdfast_kit::scenario::requests::{assert_fields, create, line, paid_order};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Office};
use serde_json::json;

use super::desk::Desk;

const MONEY: &str = "[data-list=money]";

#[tokio::test]
async fn head_office_follows_authorizations_revocations_and_failed_refunds() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let office = Office::start(&cluster, &[]).await;
    create(&admin, "S1", "MUG", 20).await;
    let Some(desk) = Desk::start(&office.url("")).await else { return };
    desk.open("/").await;
    desk.sign_in(ADMIN_KEY).await;
    capture_less_than_was_authorized(&desk, &admin).await;
    void_authorizations(&desk, &admin).await;
    list_only_money_that_has_arrived(&desk).await;
    fail_and_withdraw_a_refund(&desk, &admin).await;
    withhold_the_goods_of_a_revoked_payment(&desk, &admin).await;
}

async fn report(admin: &Http, order: &str, payment: &str, outcome: &str) {
    let body = json!({"paymentId": payment, "outcome": outcome, "amountMinor": 3000, "currency": "EUR"});
    admin.post(&format!("{order}/payment"), body).await.expect(200);
}

async fn authorized_order(admin: &Http, reference: &str) -> String {
    let body = json!({"reference": reference, "lines": [line("S1", "MUG", 3)]});
    let order = format!(
        "/orders/{}",
        admin.post("/orders", body).await.expect(201).body["orderId"].as_str().unwrap()
    );
    report(admin, &order, "p1", "AUTHORIZED").await;
    order
}

async fn offers(desk: &Desk, action: &str) -> bool {
    desk.count(&format!("[data-action={action}]")).await > 0
}

async fn capture_less_than_was_authorized(desk: &Desk, admin: &Http) {
    let order = authorized_order(admin, "CAPTURED").await;
    desk.open(&order).await;
    desk.sees("main", "Payment authorized").await;
    assert!(!offers(desk, "record-payment").await);
    desk.act("cancel").await;
    desk.fill("dialog [name=qty]", "1").await;
    desk.fill("[name=amount]", "10").await;
    desk.save("Capture that much less").await;
    desk.sees(MONEY, "Awaits the capture").await;
    assert!(!offers(desk, "refund-paid").await && !offers(desk, "refund-failed").await);
    desk.inspect("authorized-order").await;

    desk.act("capture").await;
    desk.fill("[name=amount]", "20").await;
    desk.save("20.00 EUR was recorded").await;
    let refunds = json!([{"status": "REFUNDED", "amountMinor": 0}]);
    assert_fields(
        &admin.get(&order).await.body,
        json!({"status": "PAID", "refundDue": false, "refunds": refunds}),
    );
}

async fn void_authorizations(desk: &Desk, admin: &Http) {
    let order = authorized_order(admin, "VOIDED").await;
    report(admin, &order, "p2", "AUTHORIZED").await;
    desk.open(&order).await;
    desk.sees(MONEY, "To be voided").await;
    assert!(!offers(desk, "refund-paid").await);
    desk.act("void").await;
    desk.save("The void was recorded").await;
    desk.sees(MONEY, "Voided").await;

    admin.post(&format!("{order}/cancel"), json!({})).await.expect(200);
    desk.open("/orders?status=REFUND_DUE").await;
    desk.sees("tbody", "30.00 EUR (not captured)").await;
    desk.follow("VOIDED").await;
    desk.act("void").await;
    desk.save("The void was recorded").await;
    desk.sees(MONEY, "Revoked").await;
    let payments = json!([{"status": "REVOKED"}, {"status": "REFUNDED", "captured": false}]);
    assert_fields(&admin.get(&order).await.body, json!({"refundDue": false, "payments": payments}));
}

async fn list_only_money_that_has_arrived(desk: &Desk) {
    desk.open("/orders?status=ALL").await;
    desk.sees("tbody", "20.00 EUR").await;
    assert!(!desk.browser.text("tbody").await.contains("30.00"));
    let rows = desk.download("orders").await;
    let money = |reference: &str| rows.iter().find(|row| row[0] == reference).unwrap()[5..8].to_vec();
    assert_eq!(money("CAPTURED"), ["20", "0", ""], "{rows:?}");
    assert_eq!(money("VOIDED"), ["", "", ""], "{rows:?}");
}

async fn fail_and_withdraw_a_refund(desk: &Desk, admin: &Http) {
    let order = paid_order(admin, json!({"lines": [line("S1", "MUG", 1)]})).await;
    let refund = json!({"refundId": "r1", "amountMinor": 900, "currency": "EUR"});
    admin.post(&format!("{order}/refunds"), refund).await.expect(200);
    let key = async || admin.get(&order).await.body["refunds"][0]["idempotencyKey"].take();
    let mut keys = vec![key().await];
    desk.open(&order).await;
    for _ in 0..2 {
        desk.act("refund-paid").await;
        desk.save("recorded as paid out").await;
        desk.sees(MONEY, "Paid out").await;
        desk.act("refund-failed").await;
        desk.save("The failure of the refund was recorded").await;
        desk.sees(MONEY, "Refund due").await;
        let renewed = key().await;
        assert!(!keys.contains(&renewed), "{renewed} is in {keys:?}");
        keys.push(renewed);
    }
    desk.inspect("due-refund").await;
    desk.act("withdraw-refund").await;
    desk.save("The refund was withdrawn").await;
    desk.sees(MONEY, "Withdrawn").await;
    assert_eq!(admin.get(&order).await.body["refundDue"], false);

    admin.post(&format!("{order}/refund"), json!({"refundId": "r1"})).await.expect(200);
    desk.open(&order).await;
    desk.sees(".o-banner", "A refund was paid that was not owed").await;
}

async fn withhold_the_goods_of_a_revoked_payment(desk: &Desk, admin: &Http) {
    let order = authorized_order(admin, "REVOKED").await;
    let first = json!({"fulfillmentId": "f", "lines": [line("S1", "MUG", 1)]});
    admin.post(&format!("{order}/fulfillments"), first).await.expect(200);
    desk.open(&order).await;
    desk.sees(".o-banner", "its payment is only authorized").await;
    report(admin, &order, "p1", "REVOKED").await;
    desk.browser.prefer("es").await;
    desk.open(&order).await;
    desk.sees(".o-banner", "No entregue la mercadería").await;
    desk.sees("ol.o-entries", "Pago revocado").await;
    assert!(!offers(desk, "hand-over").await);
    desk.inspect("revoked-payment").await;

    desk.act("record-payment").await;
    desk.fill("[name=amount]", "30").await;
    desk.fill("[name=currency]", "EUR").await;
    desk.save("Se registró un pago").await;
    desk.sees("[data-action=hand-over]", "").await;
    assert_eq!(desk.count(".o-banner").await, 0);
}
