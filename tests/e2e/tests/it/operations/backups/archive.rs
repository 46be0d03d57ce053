//! Archived orders survive a backup, an incremental backup and a point-in-time restore.

use holdfast_kit::scenario::backup::{Shop, run_offline};
use holdfast_kit::scenario::requests::{assert_fields, create, line, new_id, paid_order, put, row};
use holdfast_kit::{Cluster, Http, eventually};
use serde_json::{Value, json};

pub fn new_order() -> Value {
    json!({"orderId": new_id("O"), "fulfillment": "IMMEDIATE", "lines": [line("S1", "lamp", 1)]})
}

fn payment() -> Value {
    json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 3000, "currency": "EUR"})
}

/// Places and pays `order`, and sends dummy writes until it has moved from memory to the on-disk archive. Returns the order's path.
pub async fn sell_and_archive(leader: &Http, order: &Value) -> String {
    let path = paid_order(leader, order.clone()).await;
    let write = || async { put(leader, "/config", json!({"recentHistoryBytes": 0})).await.expect(200) };
    write().await;
    let archived = leader.get("/archive").await.expect(200).body["last"].as_u64().unwrap();
    assert!(archived > 0);
    eventually("the order has left memory", || async {
        write().await;
        (leader.get("/archive").await.expect(200).body["covered"].as_u64()? >= archived).then_some(())
    })
    .await;
    path
}

/// Retries the order and its payment, and checks that no stock is sold twice. Then records a customer return for the order.
pub async fn retry_and_return(cluster: &mut Cluster, order: &Value, path: &str) {
    for index in 0..3 {
        assert_eq!(cluster.http(index).get(path).await.expect(200).body["status"], "PAID");
    }
    let leader = cluster.leader_http().await;
    let before = row(&leader, "S1", "lamp").await;
    assert_fields(
        &leader.post("/orders", order.clone()).await.body,
        json!({"orderId": order["orderId"], "status": "PAID"}),
    );
    leader.post(&format!("{path}/payment"), payment()).await.expect(200);
    assert_fields(
        &row(&leader, "S1", "lamp").await,
        json!({"onHand": before["onHand"], "lastSeq": before["lastSeq"]}),
    );

    let back = json!({"returnId": "B1", "lines": [line("S1", "lamp", 1)]});
    leader.post(&format!("{path}/returns"), back).await.expect(200);
    assert_eq!(row(&leader, "S1", "lamp").await["onHand"], before["onHand"].as_u64().unwrap() + 1);
}

#[tokio::test]
async fn archived_orders_are_retried_and_returned_after_a_restore() {
    let mut shop = Shop::open().await;
    let leader = shop.cluster.leader_http().await;
    put(&leader, "/config", json!({"recentHistoryBytes": 0})).await.expect(200);
    create(&leader, "S1", "lamp", 10).await;
    let orders = [new_order(), new_order(), new_order()];
    let first = sell_and_archive(&leader, &orders[0]).await;
    shop.back_up("full", &[]).await;
    let second = sell_and_archive(&leader, &orders[1]).await;
    let point = shop.seq().await;
    let third = sell_and_archive(&leader, &orders[2]).await;
    let (full, next) = (shop.path("full"), shop.path("next"));
    shop.back_up("next", &["--since", &full]).await;

    let archived = leader.get("/archive").await.expect(200).body["last"].clone();
    let checked = run_offline(&["backup", "verify", &full, &next]).await;
    assert_fields(&checked, json!({"archivedRecords": archived, "violations": []}));

    let (mut latest, _) = shop.restore("latest", &["full", "next"], &[]).await;
    retry_and_return(&mut latest, &orders[0], &first).await;
    retry_and_return(&mut latest, &orders[2], &third).await;
    latest.audit().await;
    drop(latest);

    let (mut earlier, restored) =
        shop.restore("earlier", &["full", "next"], &["--seq", &point.to_string()]).await;
    assert_eq!(restored["seq"], point);
    retry_and_return(&mut earlier, &orders[1], &second).await;
    let leader = earlier.leader_http().await;
    leader.get(&third).await.expect(404);
    leader.post("/orders", orders[2].clone()).await.expect(201);
    earlier.equal_digests().await;
    earlier.audit().await;
}
