//! Tests stocktakes on the phones of staff and of a supervisor, in a real browser.

use std::time::Duration;

use holdfast_kit::{Cluster, Http, eventually};
use serde_json::json;

use crate::dashboard::store_phone::{Item, Phone, STORE, stock};

const COLA: Item = Item(0);
const TEA: Item = Item(1);
const OATS: Item = Item(2);

/// A store with 20 units each of three items, and an open stocktake of the whole store.
async fn start() -> (Cluster, Http) {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    stock(&admin, &[20, 20, 20]).await;
    admin.post("/stocktakes", json!({"storeId": STORE, "reference": "Aisle 4"})).await.expect(201);
    (cluster, admin)
}

async fn join(cluster: &Cluster, admin: &Http, name: &str, role: &str) -> Option<Phone> {
    let phone = Phone::start(&cluster.endpoints(), Duration::ZERO, &[]).await?;
    phone.enrol_as(admin, name, role).await;
    phone.tab("count").await;
    phone.act("join").await;
    phone.shows("#store-screen", "Scan an item").await;
    phone.in_sync().await;
    Some(phone)
}

async fn scan_and_key(phone: &Phone, code: &str, digits: &str) {
    phone.scan(code).await;
    for digit in digits.chars() {
        phone.tap(&format!("[data-digit='{digit}']")).await;
    }
}

async fn balances_become(admin: &Http, expected: [i64; 3]) {
    eventually(&format!("the balances are {expected:?}"), || async {
        ([COLA.on_hand(admin).await, TEA.on_hand(admin).await, OATS.on_hand(admin).await] == expected)
            .then_some(())
    })
    .await;
}

#[tokio::test]
async fn a_supervisor_is_told_of_an_offline_phone_and_its_late_tallies_are_kept() {
    let (mut cluster, admin) = start().await;
    let Some(ann) = join(&cluster, &admin, "ann", "stock").await else { return };
    let Some(bob) = join(&cluster, &admin, "bob", "floor").await else { return };
    bob.link.cut(true);
    bob.tap("[data-place=BACK_ROOM]").await;
    scan_and_key(&bob, &COLA.ean(), "8").await;
    scan_and_key(&bob, &TEA.ean(), "19").await;
    bob.act("finish").await;
    scan_and_key(&ann, &COLA.ean(), "12").await;
    ann.in_sync().await;
    ann.tap("[data-open=review]").await;
    ann.shows("#store-counters", "bobNot finished").await;
    ann.audit("stocktake-counters").await;
    ann.act("post").await;
    ann.submit().await;
    ann.shows("dialog .said", "bob has not finished").await;
    ann.audit("stocktake-unfinished").await;
    ann.save("posted Aisle 4").await;
    balances_become(&admin, [12, 20, 20]).await;

    bob.link.cut(false);
    bob.in_sync().await;
    balances_become(&admin, [20, 20, 20]).await;
    ann.shows("#store-lines", "Late: not posted yet").await;
    ann.audit("stocktake-late").await;
    ann.act("post-late").await;
    ann.shows("dialog", "This corrects 1 item").await;
    ann.save("posted Aisle 4").await;
    balances_become(&admin, [20, 19, 20]).await;
    cluster.audit().await;
}

#[tokio::test]
async fn zeroing_most_of_a_store_is_in_the_headline_and_takes_a_typed_confirmation() {
    let (cluster, admin) = start().await;
    let Some(phone) = join(&cluster, &admin, "ann", "stock").await else { return };
    scan_and_key(&phone, &COLA.ean(), "20").await;
    phone.in_sync().await;
    phone.tap("[data-open=review]").await;
    phone.act("post").await;
    phone.shows("dialog", "This changes no stock").await;
    phone.tap("[name=zero]").await;
    phone.shows("dialog strong", "This corrects 2 items: it adds 0 units and removes 40.").await;
    phone.submit().await;
    phone.shows("dialog .said", "type the number of items").await;
    phone.audit("stocktake-zeroing").await;
    phone.enter("[name=emptied]", "2").await;
    phone.submit().await;
    phone.shows("dialog .said", "40 units of 2 items that nobody counted").await;
    phone.save("posted Aisle 4").await;
    balances_become(&admin, [20, 0, 0]).await;
}

#[tokio::test]
async fn a_blind_stocktake_shows_the_records_only_to_a_supervisor_who_asks() {
    let (cluster, admin) = start().await;
    let Some(phone) = join(&cluster, &admin, "ann", "stock").await else { return };
    scan_and_key(&phone, &COLA.ean(), "77").await;
    phone.shows("#store-tally", "The records have 20").await;
    phone.act("blind").await;
    phone.browser.until("the figure is hidden", "!document.querySelector('#store-tally .tag')").await;
    phone.act("blind").await;

    phone.tab("count").await;
    phone.act("start").await;
    phone.tap("[name=blind]").await;
    phone.save("started").await;
    scan_and_key(&phone, &TEA.ean(), "2222").await;
    phone.shows("#store-tally", "Check the digits").await;
    phone.in_sync().await;
    phone.tap("[data-open=review]").await;
    phone.shows("#store-totals", "This count is blind").await;
    let lines = phone.browser.text("#store-lines").await;
    assert!(lines.contains("Counted 2,222") && !lines.contains("20"), "{lines}");
    phone.act("reveal").await;
    phone.shows("#store-lines", "records 20").await;
    let listed = admin.get("/stocktakes").await.expect(200).body;
    assert!(listed["stocktakes"].as_array().expect("a list").iter().any(|it| it["blind"] == true));
}
