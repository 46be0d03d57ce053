//! Bob loses the network and goes on working. Ann and head office, who do not know, work on the same goods and orders.

use serde_json::{Value, json};

use super::day::{ALSO_IN_YORK, Day, report};
use super::orders::{SUBSTITUTE, cancel_line, order_of_two_stores, share_with_york, yorks_line};
use crate::dashboard::store_page::line;
use crate::dashboard::store_phone::{Item, Phone, STORE, announce, order};

const WASTED: Item = Item(44);
const ORDERED: Item = Item(57);
const STOLEN: Item = Item(58);
const DELIVERED: Item = Item(59);

pub async fn work_offline(day: &Day) {
    let Day { ann, bob, admin, .. } = day;
    let moved = order(admin, "WEB-1044", &[(ORDERED, 2), (ALSO_IN_YORK, 1)]).await;
    let reduced = order_of_two_stores(admin, "WEB-1045", &[(ORDERED, 1)]).await;
    let cancelled = order_of_two_stores(admin, "WEB-1046", &[(ORDERED, 1)]).await;
    announce(admin, "DN-4714", &[(DELIVERED, 6)]).await;
    bob.has_stored("DN-4714").await;
    bob.link.cut(true);
    let sales_before = day.shelf.lock().await.sales;
    bob.browser.reload().await;
    bob.shows("#store-live", day.text("Offline", "Sin conexión")).await;

    bob.open(WASTED).await;
    bob.act("waste").await;
    day.moves(WASTED, -1).await;
    bob.save(day.text("Waiting to be sent: waste of", "Pendiente de envío: merma de")).await;
    day.inspect(bob, "offline").await;

    // Bob's phone hears of neither sale. His count includes the first and not the second, and finds that three units were stolen.
    // Ann's count arrives before his earlier waste, which must not be subtracted from it.
    day.sell(STOLEN).await;
    day.moves(STOLEN, -3).await;
    day.step_up_to(&[STOLEN, WASTED]).await;
    count(day, ann, WASTED).await;
    count(day, bob, STOLEN).await;
    let head_office = async {
        share_with_york(admin, &moved, &[(ORDERED, 2)]).await;
        cancel_line(admin, &reduced, yorks_line()).await;
        cancel_line(admin, &cancelled, line(STORE, &ORDERED.id(), 1)).await;
    };
    tokio::join!(serve_customers(day), head_office, day.step_back());
    day.sell(STOLEN).await;

    // One delivery arrives, and both book it.
    day.moves(DELIVERED, 6).await;
    for phone in [bob, ann] {
        phone.scan("DN-4714").await;
        phone.act("receive-all").await;
        phone.save(day.text("received DN-4714", "recepción de DN-4714")).await;
    }
    ann.in_sync().await;
    report(&[bob], "offline: waste, count, three orders, a delivery", 18);

    bob.tap("#store-live").await;
    bob.shows("#store-screen [data-key=waiting]", "DN-4714").await;
    day.inspect(bob, "pending").await;
    assert!(day.shelf.lock().await.sales > sales_before + 2, "the till sold during the outage");
    bob.link.cut(false);
    bob.in_sync().await;

    for path in [&moved, &cancelled] {
        let shipment = json!({"fulfillmentId": "york", "lines": [yorks_line()]});
        admin.post(&format!("{path}/fulfillments"), shipment).await.expect(200);
    }
    for (path, has_substitute) in [(&reduced, true), (&cancelled, false)] {
        let order = admin.get(path).await.expect(200).body;
        let lines = order["lines"].as_array().expect("lines");
        assert_eq!(lines.iter().any(|line| line["itemId"] == SUBSTITUTE.id()), has_substitute, "{order}");
    }
}

async fn count(day: &Day, phone: &Phone, item: Item) {
    phone.open(item).await;
    phone.act("count").await;
    phone.enter("[name=counted]", &day.units(item).await.to_string()).await;
    if item == STOLEN {
        day.inspect(phone, "count").await;
    }
    phone.save(day.text("counted", "conteo de")).await;
}

async fn serve_customers(day: &Day) {
    let bob = &day.bob;
    bob.scan("WEB-1044").await;
    for _ in 0..2 {
        bob.scan(&ORDERED.ean()).await;
    }
    bob.shows(".s-heading", day.text("2 of 3", "2 de 3")).await;
    bob.act("fulfil").await;
    day.moves(ORDERED, -2).await;
    bob.save(day.text("handed over part of WEB-1044", "entrega parcial de WEB-1044")).await;

    for reference in ["WEB-1045", "WEB-1046"] {
        bob.scan(reference).await;
        bob.shows(".s-heading", reference).await;
        bob.act("substitute").await;
        bob.scan(&SUBSTITUTE.ean()).await;
        bob.save(reference).await;
        bob.act("ready").await;
        bob.shows(".s-badges", day.text("Ready since", "Listo desde")).await;
        bob.act("fulfil").await;
        day.moves(SUBSTITUTE, -1).await;
        bob.save(&format!("{} {reference}", day.text("handed over", "entrega de"))).await;
    }
}

/// Bob dismisses every conflict unread, and head office keeps its notices.
pub async fn dismiss_conflicts(day: &Day) {
    let bob = &day.bob;
    bob.shows("section[data-key=conflicts]", "WEB-1046").await;
    day.inspect(bob, "after-outage").await;
    bob.shows("section[data-key=refused]", "DN-4714").await;
    bob.tap("[data-key=refused] [data-action=dismiss]").await;
    bob.act("dismiss-all").await;
    bob.shows("#store-screen", day.text("Everything is saved", "Todo está guardado")).await;

    let page = day.admin.get("/dead-letters").await.expect(200).body;
    let cause = |letter: &Value| letter["reason"].as_str()?.split(':').next().map(str::to_owned);
    let mut causes: Vec<_> =
        page["deadLetters"].as_array().expect("letters").iter().filter_map(cause).collect();
    causes.sort();
    assert_eq!(causes, ["exceeds_order", "exceeds_order", "late_tally", "reported_twice"], "{page}");
}
