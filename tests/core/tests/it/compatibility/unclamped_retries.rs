//! Release 0.3 stored a date beyond the year 9999 as it was sent. This build clamps such dates, and still recognises the retries.

use holdfast_api::header::IDEMPOTENCY_REPLAYED;
use holdfast_kit::compat::faults::Fault;
use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::scenario::upgrade::{fixture_dir, start};
use reqwest::Method;
use serde_json::json;

const NO_DATE: &str = "9999-12-31T23:59:59-05:00";

#[tokio::test]
async fn a_retry_by_transfer_id_is_recognised_even_after_the_date_has_changed() {
    let fixture = Fixture::unpack(&fixture_dir("0bb03c7").join(Fault::FarDate.dir()));
    let (_cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let listed = node.get("/transfers").await.expect(200).body;
    let id = listed["transfers"][0]["transferId"].as_str().unwrap();
    let path = format!("/transfers/{id}");
    let delivery = |qty: u64| json!({"transferId": id, "itemId": "A", "toStoreId": "S1", "qty": qty, "expectedAt": NO_DATE});

    for (date, movements) in [(NO_DATE, 0), ("2099-01-01T00:00:00Z", 1)] {
        node.send(Method::PATCH, &path, &[], Some(json!({"expectedAt": date}))).await.expect(200);
        let retry = node.post("/transfers", delivery(5)).await;
        assert_eq!(retry.header(IDEMPOTENCY_REPLAYED), "true", "{}", retry.body);
        node.post("/transfers", delivery(6)).await.expect(409);
        let seq = fixture.expected["audit"]["seq"].as_u64().unwrap() + movements;
        assert_eq!(node.get("/audit").await.expect(200).body["seq"], seq);
    }
}
