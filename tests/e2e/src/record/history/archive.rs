//! Fixture requests for the on-disk archive of completed records, which model version 6 introduced. They move records into the
//! archive, load them back into memory, and delete the oldest.

use std::time::Duration;

use holdfast_kit::compat::archive_everything;
use holdfast_kit::compat::fixture::retry;
use holdfast_kit::eventually;
use reqwest::Method;
use serde_json::{Value, json};

use super::{History, minutes_ago};

/// The id of the store whose completed holds, orders and transfers are already archived when the snapshot is taken.
const ARCHIVED_STORE: &str = "OLD";

/// The minimum retention window for idempotency keys, events and ended records.
const SHORTEST_WINDOW: Duration = Duration::from_secs(60);

impl History {
    /// Archives one idempotency key, and then one record of each kind. Call this before any other request, so that the key is the
    /// oldest archived record, which [`Self::archive_again`] later deletes.
    pub async fn archive_first_records(&mut self) {
        self.enter(ARCHIVED_STORE);
        let row = json!({"storeId": ARCHIVED_STORE, "itemId": "A", "available": 50});
        self.node.post_with_key("/admin/newSKU", "trimmed", row).await.expect(201);
        archive_everything(&self.node).await;

        self.create("B", 10).await;
        let sale = json!({"qty": 1, "eventId": "archived", "occurredAt": minutes_ago(0)});
        self.unkeyed(&self.row("A/sale"), sale).await;
        let hold = self.create_by_id("/holds", ("holdId", "H"), json!({"lines": [self.line("A", 1)]})).await;
        self.unkeyed(&format!("{hold}/confirm"), json!({})).await;
        self.groups().await;
        self.blocks().await;
        self.incoming_stock().await;
        self.deferred_order().await;
        self.atomic_batches().await;
        archive_everything(&self.node).await;
        let limits = json!({"ledgerRetentionMs": 3_000_000_000_000_u64, "ledgerRetentionBytes": 1_u64 << 40});
        self.keyed(Method::PUT, "/config", limits).await;
    }

    /// Retries every request, which loads its archived record into memory, and archives all completed records again. Then waits until
    /// retention has deleted the oldest archived record. The ledger's first record must already have been trimmed.
    pub async fn archive_again(&mut self) {
        for request in &self.retries {
            retry(&self.node, request).await;
        }
        archive_everything(&self.node).await;

        // Shortening the retention windows deletes only the oldest archived record: no completed record is in memory, and the archive
        // is never trimmed further than the ledger.
        self.set_windows(SHORTEST_WINDOW.as_millis().try_into().expect("a minute fits")).await;
        tokio::time::sleep(SHORTEST_WINDOW).await;
        eventually("the archive is trimmed", || async {
            (self.read("/archive").await["start"] == 2).then_some(())
        })
        .await;
        self.widen_windows().await;
    }

    /// The positions of the archive's oldest and newest records.
    pub async fn archive_bounds(&self) -> Value {
        let status = self.read("/archive").await;
        assert_eq!(status["covered"], status["last"], "the next entry would change the digest");
        json!({"start": status["start"], "last": status["last"]})
    }
}
