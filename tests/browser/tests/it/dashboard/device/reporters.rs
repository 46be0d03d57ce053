//! Tests that goods which the till or the shop reports too are booked once, and that further ones are booked as well.

use serde_json::json;

use super::facts::{causes, go_offline, hand_over, start};
use crate::dashboard::store_phone::{Item, Phone, announce, order};

const COLA: Item = Item(0);
const TEA: Item = Item(1);

async fn undo(phone: &Phone) {
    phone.act("undo-last").await;
    phone.shows("#store-toast", "Undone").await;
}

#[tokio::test]
async fn staff_hand_over_the_same_or_further_goods_after_the_till() {
    let Some((mut cluster, admin, phone)) = start().await else { return };
    let ring_up = async |item: Item, reference: &str| {
        let sale = json!({"qty": 2, "orderReference": reference, "reporter": "TILL"});
        admin.post(&format!("{}/sale", item.row()), sale).await.expect(200);
    };
    let path = order(&admin, "WEB-1", &[(COLA, 3)]).await;
    let reported = async || admin.get(&path).await.body["lines"][0]["reported"].take();
    ring_up(COLA, "WEB-1").await;
    phone.tab("pick").await;
    for (answer, total) in [("same", 2), ("further", 3)] {
        phone.shows("#store-screen", "Till: 2").await;
        phone.act("fulfil").await;
        phone.submit().await;
        phone.shows("dialog .said", "Choose whether").await;
        phone.tap(&format!("[value={answer}]")).await;
        phone.audit("hand-over-after-till").await;
        phone.save("Saved: handed over").await;
        assert_eq!(reported().await, json!({"TILL": 2, "STAFF": total}));
        assert_eq!(COLA.on_hand(&admin).await, 20 - total);
        undo(&phone).await;
        assert_eq!(reported().await, json!({"TILL": 2}));
        assert_eq!(COLA.on_hand(&admin).await, 18);
    }

    // The till reports picked goods after the phone, so the undo cannot pick them again.
    let picked = order(&admin, "WEB-2", &[(TEA, 2)]).await;
    admin.post(&format!("{picked}/picks"), json!({})).await.expect(200);
    phone.shows("#store-screen", "Ready since").await;
    hand_over(&phone, "WEB-2").await;
    ring_up(TEA, "WEB-2").await;
    undo(&phone).await;
    assert_eq!(TEA.on_hand(&admin).await, 18);

    order(&admin, "WEB-3", &[(TEA, 3)]).await;
    phone.has_stored("WEB-3").await;
    go_offline(&phone).await;
    hand_over(&phone, "WEB-3").await;
    ring_up(TEA, "WEB-3").await;
    phone.link.cut(false);
    phone.in_sync().await;
    assert_eq!(TEA.on_hand(&admin).await, 15);
    assert_eq!(causes(&admin).await, [""; 0]);
    cluster.audit().await;
}

#[tokio::test]
async fn staff_receive_the_same_or_further_goods_after_the_shop() {
    let Some((mut cluster, admin, phone)) = start().await else { return };
    announce(&admin, "DN-1", &[(COLA, 3)]).await;
    let id = admin.get("/transfers").await.body["transfers"][0]["transferId"].take();
    let path = format!("/transfers/{}", id.as_str().expect("an id"));
    let receipt = json!({"qty": 2, "reporter": "SYSTEM"});
    admin.post_with_key(&format!("{path}/receive"), "shop", receipt).await.expect(200);
    phone.tab("receive").await;
    phone.tap("[data-open=delivery]").await;
    for (answer, total) in [("same", 2), ("further", 3)] {
        phone.shows("#store-lines", "(Shop or ERP: 2)").await;
        phone.act("receive").await;
        phone.tap(&format!("[value={answer}]")).await;
        phone.audit("receipt-after-shop").await;
        phone.save("Saved: received").await;
        assert_eq!(admin.get(&path).await.body["reported"], json!({"SYSTEM": 2, "STAFF": total}));
        assert_eq!(COLA.on_hand(&admin).await, 20 + total);
        undo(&phone).await;
        assert_eq!(admin.get(&path).await.body["reported"], json!({"SYSTEM": 2}));
        assert_eq!(COLA.on_hand(&admin).await, 22);
    }
    assert_eq!(causes(&admin).await, [""; 0]);
    cluster.audit().await;
}
