//! Tests hand-overs, weights and returns in the store view while others work on the same orders, in a real browser.

use holdfast_browser_tests::ean13;
use holdfast_kit::Http;
use serde_json::{Value, json};

use super::corrections::{go_offline, reconnect, start};
use crate::dashboard::store_phone::{Item, Phone, STORE, apply, order};

const COLA: Item = Item(0);
const TEA: Item = Item(1);

fn line(store: &str, item: Item, qty: i64) -> Value {
    json!({"storeId": store, "itemId": item.id(), "qty": qty})
}

async fn hand_over(phone: &Phone, reference: &str) {
    phone.act("fulfil").await;
    phone.save(reference).await;
}

async fn status(admin: &Http, order: &str) -> Value {
    admin.get(order).await.expect(200).body["status"].take()
}

async fn notices(admin: &Http) -> usize {
    admin.get("/dead-letters").await.expect(200).body["deadLetters"].as_array().expect("a list").len()
}

#[tokio::test]
async fn one_label_or_one_number_picks_a_weighed_line() {
    let Some((mut cluster, admin, phone)) = start().await else { return };
    let (cheese, label) = (Item(4), |grams: u64| ean13(210_012_300_000 + grams));
    let mut entry = cheese.catalog_entry();
    entry["codes"] = json!([{"code": cheese.ean()}, {"code": "00123"}]);
    entry["unit"] = json!({"name": "kg", "decimals": 3});
    apply(
        &admin,
        [entry, json!({"op": "createSku", "storeId": STORE, "itemId": cheese.id(), "available": 5000})],
    )
    .await;
    let vectors: Value = serde_json::from_str(include_str!("../../../../../data/barcodes.json")).unwrap();
    let rules = json!({"rules": vectors["scaleLabels"]});
    admin.send("PUT".parse().unwrap(), "/scale-labels", &[], Some(rules)).await.expect(200);
    let mut orders = Vec::new();
    for reference in ["WEB-1", "WEB-2", "WEB-3"] {
        orders.push(order(&admin, reference, &[(cheese, 500)]).await);
    }
    phone.has_stored("21IIIIIWWWWW").await;
    phone.has_stored("WEB-3").await;

    phone.scan("WEB-1").await;
    phone.scan(&label(540)).await;
    phone.shows(".s-heading", "0.540 kg of 0.500 kg").await;
    phone.in_sync().await;
    phone.act("unpick").await;
    phone.scan(&label(515)).await;
    phone.scan(&label(515)).await;
    phone.shows("#store-toast", "already picked").await;
    phone.in_sync().await;
    assert!(admin.get(&orders[0]).await.body["ready"][0].is_null());
    phone.browser.reload().await;
    phone.shows(".s-heading", "0.515 kg of 0.500 kg").await;
    hand_over(&phone, "WEB-1").await;

    phone.browser.prefer("es-AR").await;
    phone.link.cut(true);
    phone.browser.reload().await;
    phone.shows("#store-live", "Sin conexión").await;
    phone.scan("WEB-2").await;
    phone.scan(&cheese.ean()).await;
    phone.enter("[name=qty]", "480").await;
    phone.submit().await;
    phone.shows("dialog .said", "pidió 0,500 kg y recibiría 480,000 kg").await;
    phone.enter("[name=qty]", "0,48").await;
    phone.audit("weigh-es").await;
    phone.submit().await;
    phone.shows(".s-heading", "0,480 kg de 0,500 kg").await;
    phone.audit("weighed-es").await;
    hand_over(&phone, "WEB-2").await;
    phone.scan("WEB-3").await;
    phone.scan(&label(240)).await;
    phone.scan(&label(270)).await;
    phone.shows(".s-heading", "0,510 kg de 0,500 kg").await;
    hand_over(&phone, "WEB-3").await;
    reconnect(&phone).await;
    phone.tab("stock").await;
    phone.open(cheese).await;
    phone.shows(".s-movements", "Pesado para un pedido").await;
    assert!(!phone.browser.text(".s-movements").await.contains("sustitución"));

    assert_eq!(cheese.on_hand(&admin).await, 5000 - 515 - 480 - 510);
    for path in &orders {
        assert_eq!(status(&admin, path).await, "FULFILLED");
    }
    assert_eq!(notices(&admin).await, 0);
    cluster.audit().await;
}

#[tokio::test]
async fn a_return_that_the_shop_also_records_is_booked_once() {
    let Some((mut cluster, admin, phone)) = start().await else { return };
    for (item, reference, is_offline) in [(COLA, "WEB-1001", false), (TEA, "WEB-1002", true)] {
        let path = order(&admin, reference, &[(item, 2)]).await;
        admin.post(&format!("{path}/fulfillments"), json!({"fulfillmentId": "f"})).await.expect(200);
        if is_offline {
            go_offline(&phone).await;
        }
        phone.open(item).await;
        phone.act("return").await;
        phone.shows("dialog", "Order number").await;
        phone.scan(reference).await;
        phone.audit("return-of-order").await;
        phone.save(&format!("from {reference}")).await;
        let recorded = json!({"returnId": "r", "lines": [line(STORE, item, 1)]});
        admin.post(&format!("{path}/returns"), recorded).await.expect(200);
        reconnect(&phone).await;
        assert_eq!(item.on_hand(&admin).await, 19);
    }

    // A second report of staff would be added, so the phone asks.
    phone.act("return").await;
    phone.submit().await;
    phone.shows("dialog .said", "The same entry was saved a few minutes ago: 1").await;
    assert_eq!(TEA.on_hand(&admin).await, 19);
    assert_eq!(notices(&admin).await, 0);
    cluster.audit().await;
}

#[tokio::test]
async fn the_counter_is_told_that_a_payment_was_revoked() {
    const TOLD: &str = "was revoked. Do not hand its goods over";
    let Some((_cluster, admin, phone)) = start().await else { return };
    let report = async |order: &str, outcome: &str| {
        admin
            .post(&format!("{order}/payment"), json!({"paymentId": "p", "outcome": outcome}))
            .await
            .expect(200);
    };
    let placed = admin.post("/orders", json!({"reference": "WEB-1", "lines": [line(STORE, COLA, 2)]})).await;
    let authorized = format!("/orders/{}", placed.expect(201).body["orderId"].as_str().unwrap());
    report(&authorized, "AUTHORIZED").await;
    let begun = order(&admin, "WEB-2", &[(TEA, 3)]).await;
    let first = json!({"fulfillmentId": "f", "lines": [line(STORE, TEA, 1)]});
    admin.post(&format!("{begun}/fulfillments"), first).await.expect(200);
    phone.has_stored("WEB-2").await;

    phone.scan("WEB-1").await;
    phone.shows(".s-heading", "WEB-1").await;
    assert!(!phone.browser.text(".s-progress").await.contains("Unpaid"));
    report(&authorized, "REVOKED").await;
    phone.shows(".s-empty", TOLD).await;

    // The second order keeps its status and its units, and its sheet is already open.
    phone.scan("WEB-2").await;
    phone.act("fulfil").await;
    report(&begun, "REVOKED").await;
    phone.submit().await;
    phone.shows("dialog .said", TOLD).await;
    assert_eq!(TEA.on_hand(&admin).await, 19);
    phone.tap("dialog .s-secondary").await;
    phone.shows(".s-empty", "Nothing left to pick").await;
    phone.scan("WEB-2").await;
    phone.shows(".s-empty", TOLD).await;

    phone.tab("stock").await;
    phone.scan("WEB-1").await;
    phone.shows(".s-heading", "WEB-1").await;
    phone.shows(".s-empty", TOLD).await;
    phone.audit("revoked-order").await;
    admin.post(&format!("{authorized}/commit"), json!({})).await.expect(200);
    hand_over(&phone, "WEB-1").await;
    assert_eq!(status(&admin, &authorized).await, "FULFILLED");
}
