//! Tests lots on a phone: dates at goods-in, the date check, and the tasks for blocked lots.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use holdfast_api::Date;
use holdfast_kit::{Cluster, Http, eventually};
use holdfast_model::Code;
use reqwest::Method;
use serde_json::{Value, json};

use crate::dashboard::store_phone::{Item, Phone, STORE, announce, order, stock};

const TEA: Item = Item(1);
const OATS: Item = Item(2);
const BEANS: Item = Item(3);
const CREAM: Item = Item(4);

fn in_days(days: i32) -> String {
    let today = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs() / 86_400;
    Date(i32::try_from(today).expect("a day") + days).to_string()
}

fn label(ean: &str, lot: &str, days: i32) -> String {
    format!("010{ean}17{}10{lot}", &in_days(days).replace('-', "")[2..])
}

/// The code and the likely units of each lot, by their dates.
async fn lots(admin: &Http, item: Item) -> Value {
    let page = admin.get(&format!("/stores/{STORE}/lots?itemId={}", item.id())).await.expect(200).body;
    page["lots"].as_array().expect("lots").iter().map(|lot| json!([lot["lot"], lot["likelyQty"]])).collect()
}

async fn blocked(admin: &Http, item: Item) -> Value {
    admin.get(&item.row()).await.expect(200).body["blocked"].clone()
}

async fn receives_dates_from_labels_and_by_hand(phone: &Phone, admin: &Http) {
    phone.scan("DN-1").await;
    phone.shows("#store-lines", &OATS.name()).await;
    phone.scan(&label(&OATS.case_code(), "A7", 4)).await;
    phone.shows("dialog", "Expiry date").await;
    phone.scan(&label(&OATS.case_code(), "A8", 50)).await;
    phone.enter("[name=qty]", "2").await;
    phone.shows(".s-lots", "Quantity with this date: 24").await;
    phone.scan(&CREAM.case_code()).await;
    phone.shows(".s-subject", &CREAM.name()).await;
    let script = format!(
        "const field = document.querySelector('[name=lot-0-date]');
        field.value = '{}';
        field.dispatchEvent(new Event('input', {{bubbles: true}}));",
        in_days(20)
    );
    phone.shows("dialog", "Expiry date").await;
    phone.browser.run(&script).await;
    phone.audit("receive-date").await;
    phone.save("12 ×").await;
    phone.in_sync().await;
    assert_eq!(lots(admin, OATS).await, json!([["A7", 12], ["A8", 24]]));
    assert_eq!(lots(admin, CREAM).await, json!([["C1", 10], [null, 12]]));

    phone.tab("stock").await;
    phone.scan(&label(&OATS.ean(), "A8", 50)).await;
    phone.shows("#store-lots", "lot A7").await;
    phone.act("waste").await;
    phone.save("1 ×").await;
    phone.shows(".s-movements li", "lot A8").await;
    assert_eq!(lots(admin, OATS).await, json!([["A7", 12], ["A8", 23]]));
}

async fn clears_lots_and_checks_dates_offline(phone: &Phone) {
    phone.scan("WEB-1").await;
    phone.shows(".s-heading h2", "WEB-1").await;
    phone.scan(&label(&BEANS.ean(), "b1", 90)).await;
    phone.shows("#store-toast", "Recalled: do not sell.").await;
    phone.shows("#store-lines .s-qty", "0").await;
    phone.tab("blocked").await;
    phone.shows(".s-cards li", "Recalled").await;
    assert_eq!(
        phone.browser.run("return document.querySelector('[data-action=release]');").await,
        Value::Null
    );
    phone.scan(&label(&TEA.ean(), "T1", -3)).await;
    phone.shows("#store-item + .s-stop", "Expired: do not sell.").await;
    phone.act("clear-lot").await;
    phone.enter("[name=found]", "1").await;
    phone.save("wrote off 1 ×").await;

    phone.tab("count").await;
    phone.act("dates").await;
    phone.shows("#store-lot-tasks", "Glass in some tins").await;
    phone.act("clear-lot").await;
    phone.scan(&label(&BEANS.ean(), "B2", 120)).await;
    phone.shows("dialog .said", "another lot").await;
    phone.enter("[name=found]", "3").await;
    phone.audit("lot-task").await;
    phone.save("wrote off 3 ×").await;

    phone.tap(&format!("#store-dates [data-key='{}'] button", CREAM.id())).await;
    phone.enter("[name=lot-0-qty]", "7").await;
    phone.scan(&label(&CREAM.ean(), "C0", -3)).await;
    phone.shows("dialog", "Write off what is out of date: 1").await;
    phone.audit("date-check").await;
    phone.save("checked the dates of 20 ×").await;
    phone.shows("#store-dates li:last-child", "Checked").await;
}

#[tokio::test]
async fn lots_are_received_checked_and_taken_off_the_shelves_with_and_without_a_connection() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let Some(phone) = Phone::start(&cluster.endpoints(), Duration::ZERO, &[]).await else { return };
    let admin = cluster.leader_http().await;
    stock(&admin, &[5, 0, 0, 0, 0]).await;
    for (item, lot, days, qty) in
        [(TEA, "T1", -3, 4), (BEANS, "B1", 90, 8), (BEANS, "B2", 120, 5), (CREAM, "C1", 3, 10)]
    {
        let receipt = json!({"qty": qty, "lot": lot, "expiresOn": in_days(days)});
        admin.post(&format!("{}/receive", item.row()), receipt).await.expect(200);
    }
    announce(&admin, "DN-1", &[(OATS, 36), (CREAM, 12)]).await;
    order(&admin, "WEB-1", &[(BEANS, 1)]).await;
    phone.enrol(&admin, "phone").await;
    phone.has_stored("C1").await;
    receives_dates_from_labels_and_by_hand(&phone, &admin).await;

    let recall = format!("/catalog/{}/lots/B1/stop-sale", BEANS.id());
    admin.send(Method::PUT, &recall, &[], Some(json!({"reason": "Glass in some tins"}))).await.expect(200);
    phone.tab("stock").await;
    phone.act("recalls").await;
    phone.shows("#store-dates", &OATS.name()).await;
    phone.audit("dates").await;
    phone.has_stored(r#""reason":"Glass in some tins","since""#).await;
    phone.link.cut(true);
    phone.browser.reload().await;
    phone.shows("#store-lot-tasks", "lot B1").await;
    phone.browser.run("dispatchEvent(new Event('offline'));").await;
    // The leader shrinks the block to less than the phone is about to find.
    admin
        .post(&format!("{}/sale", BEANS.row()), json!({"qty": 6, "lot": "B1", "expiresOn": in_days(90)}))
        .await
        .expect(200);
    eventually("the block has shrunk", || async { (blocked(&admin, BEANS).await == 2).then_some(()) }).await;
    clears_lots_and_checks_dates_offline(&phone).await;

    phone.link.cut(false);
    phone.in_sync().await;
    phone.tap("#store-live").await;
    phone.shows(".s-empty", "saved").await;
    for (item, on_hand) in [(TEA, 3), (BEANS, 4), (CREAM, 19)] {
        assert_eq!(
            (item.on_hand(&admin).await, blocked(&admin, item).await),
            (on_hand, json!(0)),
            "{item:?}"
        );
    }
    assert_eq!(lots(&admin, TEA).await, json!([]));
    assert_eq!(lots(&admin, CREAM).await, json!([["C1", 7], [null, 12]]));
}

/// client/web/tests holds the page to the same file.
#[test]
fn the_cluster_reads_the_lots_of_the_shared_labels() {
    let vectors: Value =
        serde_json::from_str(include_str!("../../../../../data/barcodes.json")).expect("JSON");
    for label in vectors["labels"].as_array().expect("labels") {
        let code = label["code"].as_str().expect("a code");
        let lot = Code::new(code).expect("a valid code").lot().unwrap_or_default();
        assert_eq!(json!({"code": code, "lot": lot.code, "expiresOn": lot.expires_on.map(Date)}), *label);
    }
}
