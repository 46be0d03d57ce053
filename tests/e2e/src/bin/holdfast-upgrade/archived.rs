//! Checks that an order, a store event and an idempotency key written by the released build still deduplicate retries once archived.

use holdfast_kit::compat::{archive_everything, metric};
use holdfast_kit::{Cluster, Http};
use reqwest::Method;
use serde_json::{Value, json};
use uuid::Uuid;

const ROW: &str = "/inventory/ARCHIVED/items/A";
const OPENING: u64 = 100;
const ORDERED: u64 = 3;
const SOLD: u64 = 5;
const FOUND: u64 = 11;

/// The number of records that retries must find in the archive: one order, one sale event and one idempotency key.
const RECORDS: u64 = 3;

/// Writes that the cluster applied while it still ran the old release. They are retried after the upgrade.
pub struct ReleasedWrites {
    order: String,
    /// The path, idempotency key and body of each request.
    requests: [(String, Option<&'static str>, Value); 4],
}

impl ReleasedWrites {
    /// Creates a stock row, and then places and pays an order, records a sale and adjusts the stock.
    pub async fn write(leader: &Http) -> Self {
        let row = json!({"storeId": "ARCHIVED", "itemId": "A", "available": OPENING});
        leader.post("/admin/newSKU", row).await.expect(201);
        let order = format!("O-{}", Uuid::now_v7());
        let lines = json!([{"storeId": "ARCHIVED", "itemId": "A", "qty": ORDERED}]);
        let sale = json!({"qty": SOLD, "eventId": "receipt-1", "occurredAt": "2100-01-01T00:00:00Z"});
        let requests = [
            (
                "/orders".to_owned(),
                None,
                json!({"orderId": order, "fulfillment": "IMMEDIATE", "lines": lines}),
            ),
            (format!("/orders/{order}/payment"), None, json!({"paymentId": "p1", "outcome": "SUCCEEDED"})),
            (format!("{ROW}/sale"), None, sale),
            (format!("{ROW}/adjust"), Some("adjustment-1"), json!({"delta": FOUND, "reason": "found"})),
        ];
        let writes = Self { order, requests };
        writes.send(leader, false).await;
        writes
    }

    /// Moves all completed records to the on-disk archive. Then checks that every node still finds the order, and that the leader uses
    /// the archive to recognise each retried write as a duplicate.
    pub async fn check(&self, cluster: &mut Cluster) {
        let leader = cluster.leader_http().await;
        archive_everything(&leader).await;
        assert_eq!(
            metric(&leader, "holdfast_recent_history_bytes").await,
            0,
            "ended records are still in memory"
        );
        for node in &cluster.nodes {
            let order = node.http().get(&format!("/orders/{}", self.order)).await.expect(200).body;
            assert_eq!(order["status"], "PAID", "node {}: {order}", node.id);
        }
        let hits_before = hits(cluster).await;
        self.send(&leader, true).await;
        let new_hits = hits(cluster).await - hits_before;
        assert!(new_hits >= RECORDS, "only {new_hits} of {RECORDS} records were found in the archive");
    }

    /// Sends every request, and checks that each has taken effect exactly once.
    async fn send(&self, leader: &Http, is_retry: bool) {
        for (path, key, body) in &self.requests {
            let headers = Vec::from_iter(key.map(|key| ("Idempotency-Key", key)));
            let response = leader.send(Method::POST, path, &headers, Some(body.clone())).await;
            assert!(matches!(response.status, 200 | 201), "POST {path}: {response:?}");
            let is_replayed =
                response.headers.get("idempotency-replayed").is_some_and(|value| value == "true");
            assert_eq!(is_replayed, is_retry, "POST {path}: {response:?}");
        }
        let row = leader.get(ROW).await.expect(200).body;
        let on_hand = OPENING - ORDERED - SOLD + FOUND;
        assert_eq!((&row["onHand"], &row["reserved"]), (&json!(on_hand), &json!(0)), "{row}");
    }
}

/// Sums the successful archive lookups of all nodes, because any node may have been the leader that served a retry.
async fn hits(cluster: &Cluster) -> u64 {
    let mut total = 0;
    for node in &cluster.nodes {
        total += metric(&node.http(), "holdfast_archive_lookups_total{result=\"hit\"}").await;
    }
    total
}
