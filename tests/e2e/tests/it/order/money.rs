//! Requested refunds, chargebacks and order versions, through the order service.

use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, paid_order};
use holdfast_kit::{ADMIN_KEY, Cluster, OrderService, Refunder, Sync, eventually};
use serde_json::{Value, json};

use crate::security::authorization::key;

/// The number of refunds that the service sends at a time.
const IN_FLIGHT: usize = 8;

fn refund(id: usize) -> Value {
    json!({"refundId": format!("r{id}"), "amountMinor": 100, "currency": "EUR"})
}

#[tokio::test]
async fn a_chargeback_stops_queued_refunds_and_those_in_flight_are_recorded() {
    let mut cluster = Cluster::start(1).await;
    let (node, refunder) = (cluster.leader_http().await, Refunder::start(204).await);
    create(&node, "S1", "A", 5).await;
    let order = paid_order(&node, json!({"lines": [line("S1", "A", 1)]})).await;
    for id in 0..=IN_FLIGHT {
        node.post(&format!("{order}/refunds"), refund(id)).await.expect(200);
    }
    refunder.delay();
    let service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
    let shop = service.http();
    eventually("refunds are in flight", || async { (refunder.asked().len() == IN_FLIGHT).then_some(()) })
        .await;
    shop.post(&format!("{order}/chargebacks"), json!({"paymentId": "p1"})).await.expect(200);
    refunder.answer(204);

    // The service finds this refund only after it has finished with the others.
    let later = paid_order(&shop, json!({"lines": [line("S1", "A", 1)]})).await;
    shop.post(&format!("{later}/refunds"), refund(0)).await.expect(200);
    eventually("the later refund is paid", || async {
        (shop.get(&later).await.body["refundDue"] == false).then_some(())
    })
    .await;
    assert_eq!(refunder.asked().len(), IN_FLIGHT + 1);
    let paid = vec![json!({"status": "REFUNDED"}); IN_FLIGHT];
    assert_fields(
        &shop.get(&order).await.body,
        json!({"refunds": paid, "withdrawnRefunds": [{"status": "WITHDRAWN"}]}),
    );

    let sync = Sync::start(&cluster, &[]).await;
    let notices = node.get("/dead-letters").await.expect(200).body;
    let id = notices["deadLetters"][0]["deadLetterId"].as_str().unwrap();
    sync.http().post(&format!("/dlq/{id}/replay"), json!({})).await.expect_problem(400, "malformed");
    node.post(&format!("/dead-letters/{id}/requeue"), json!({})).await.expect(200);
    eventually("the notice is as it was", || async {
        (node.get("/dead-letters").await.body == notices).then_some(())
    })
    .await;
    cluster.audit().await;
}

#[tokio::test]
async fn money_needs_all_of_an_orders_stores_and_its_current_version() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (node, key_file) = (cluster.leader_http().await, tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&key_file, ADMIN_KEY).unwrap();
    let service = OrderService::start(&cluster, &["--api-key-file", key_file.path().to_str().unwrap()]).await;
    let shop = service.http().with_key(Some(ADMIN_KEY));
    let staff = shop.with_key(Some(&key(&node, "staff", &["sell"], Some(&["S1"])).await));
    for store in ["S1", "S2"] {
        create(&node, store, "A", 5).await;
    }
    let order = paid_order(&shop, deferred(&[line("S1", "A", 1), line("S2", "A", 1)])).await;
    let stale = shop.get(&order).await.body["version"].take();
    shop.post(&format!("{order}/picks"), json!({"ifVersion": stale})).await.expect(200);

    let cancel = json!({"refundId": "c", "lines": [line("S1", "A", 1)], "chargedBack": ["p1"]});
    for (action, mut body) in
        [("refunds", refund(0)), ("cancel", cancel), ("chargebacks", json!({"paymentId": "p1"}))]
    {
        let path = format!("{order}/{action}");
        staff.post(&path, body.clone()).await.expect_problem(403, "forbidden");
        body["ifVersion"] = stale.clone();
        shop.post(&path, body).await.expect_problem(409, "version_conflict");
    }
}

#[tokio::test]
async fn a_store_sees_its_refund_and_a_capped_one_waits_for_the_one_before() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let (node, key_file) = (cluster.leader_http().await, tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&key_file, ADMIN_KEY).unwrap();
    let staff = node.with_key(Some(&key(&node, "staff", &["sell"], Some(&["S1"])).await));
    create(&node, "S1", "A", 5).await;
    let order = paid_order(&node, deferred(&[line("S1", "A", 2)])).await;
    let requested = staff.post(&format!("{order}/refunds"), refund(0)).await.expect(200).body;
    assert_fields(&requested, json!({"refundDue": true, "refunds": [{"refundId": "r0"}]}));

    for id in ["first", "second"] {
        let cancel = json!({"refundId": id, "lines": [line("S1", "A", 1)]});
        node.post(&format!("{order}/cancel"), cancel).await.expect(200);
    }
    let refunder = Refunder::start(504).await;
    let flags = ["--api-key-file", key_file.path().to_str().unwrap(), "--refund-url", &refunder.url];
    let _service = OrderService::start(&cluster, &flags).await;
    let attempts =
        |id: &str| refunder.asked().into_values().flatten().filter(|it| it["refundId"] == id).count();
    eventually("the first is retried", || async { (attempts("first") > 1).then_some(()) }).await;
    assert_eq!(attempts("second"), 0);
    refunder.answer(204);
    eventually("the second is sent", || async { (attempts("second") > 0).then_some(()) }).await;
}
