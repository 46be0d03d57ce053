//! Tests that the leader clamps extreme values before it proposes them, and that the sync service reads them back.

use holdfast_api::BatchCommand;
use holdfast_kit::{Cluster, Sync, eventually};
use holdfast_model::{Command, Outcome, UtcMillis};
use holdfast_sdk::{Client, Options};
use serde_json::json;

const TRANSFER: &str = "T-00000000-0000-7000-8000-000000000001";

#[tokio::test]
async fn a_date_outside_the_years_1_to_9999_is_stored_clamped_and_its_retry_is_recognised() {
    let mut cluster = Cluster::start(3).await;
    let (node, sync) = (cluster.follower_http().await, Sync::start(&cluster, &[]).await);
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 0})).await.expect(201);
    let delivery = |qty: u64| {
        let no_date = "9999-12-31T23:59:59-05:00";
        json!({"transferId": TRANSFER, "toStoreId": "S1", "itemId": "A", "qty": qty, "expectedAt": no_date})
    };
    let created = node.post_with_key("/transfers", "first", delivery(5)).await.expect(201);
    assert_eq!(created.body["expectedAt"], "9999-12-31T23:59:59.999Z");

    // A binary reply has the stored value. The first change is a replay only if the delivery was stored clamped.
    let client = Client::new(cluster.endpoints(), Options::default()).unwrap();
    for (sent, stored, is_replay) in
        [(i64::MAX, UtcMillis::LATEST, true), (i64::MIN, UtcMillis::EARLIEST, false)]
    {
        let command =
            Command::Reschedule { transfer: TRANSFER.parse().unwrap(), expected_at: Some(UtcMillis(sent)) };
        let reply =
            client.batch(vec![BatchCommand { command, idempotency_key: None }]).await.unwrap().remove(0);
        let Ok(Outcome::Transfer(transfer)) = &reply.result else { panic!("{reply:?}") };
        assert_eq!((transfer.detail.expected_at, reply.replayed), (Some(stored), is_replay));
    }

    for key in ["first", "second"] {
        let retry = node.post_with_key("/transfers", key, delivery(5)).await;
        assert_eq!(retry.header(holdfast_api::header::IDEMPOTENCY_REPLAYED), "true", "{}", retry.body);
    }
    node.post("/transfers", delivery(6)).await.expect(409);

    let (view, query) = (sync.http(), json!({"itemIds": ["A"], "storeIds": ["S1"]}));
    let found = eventually("the view has all three movements", || async {
        Some(view.post("/availability", query.clone()).await.body).filter(|found| found["seq"] == 3)
    })
    .await;
    let incoming = json!([{"qty": 5, "expectedAt": "0001-01-01T00:00:00.000Z"}]);
    assert_eq!(found["items"][0]["stores"][0]["incoming"], incoming);
    cluster.equal_digests().await;
}
