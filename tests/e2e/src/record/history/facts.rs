//! Fixture requests for the features of model versions 3 and 4: timestamped sales, receipts and counts, reactivation of retired rows,
//! and Unicode ids.

use holdfast_api::path_segment;
use reqwest::Method;
use serde_json::json;

use super::{History, LONG_TTL_SECONDS, minutes_ago};

impl History {
    /// Sends a sale, two receipts and a stock count, each with a timestamp but no event id. The count is dated before changes that are
    /// already applied, so the leader looks those up in the ledger and includes the result in the count's log entry.
    pub(super) async fn timed_facts(&mut self) {
        self.create("TIMED", 20).await;
        let facts = [
            ("sale", json!({"qty": 2, "reference": "till 5"}), 10),
            ("receive", json!({"qty": 4, "kind": "RETURN"}), 15),
            ("count", json!({"counted": 18, "reason": "weekly"}), 20),
            ("receive", json!({"qty": 6, "kind": "DELIVERY"}), 25),
        ];
        for (action, mut body, age_minutes) in facts {
            body["occurredAt"] = json!(minutes_ago(age_minutes));
            self.keyed(Method::POST, &self.row(&format!("TIMED/{action}")), body).await;
        }
    }

    pub(super) async fn reactivation(&mut self) {
        self.create("REACTIVATED", 3).await;
        for action in ["retire", "reactivate"] {
            self.keyed(Method::POST, &self.row(&format!("REACTIVATED/{action}")), json!({})).await;
        }
        self.hold(json!({"lines": [self.line("REACTIVATED", 1)]})).await;
    }

    /// Uses Unicode ids, which need model version 4, for a store, an item, an event and a payment.
    pub(super) async fn unicode_ids(&mut self) {
        let (store, item) = (format!("{} Zürich", self.store), "TEE/赤/M");
        let rows = format!("/inventory/{}/items", path_segment(&store));
        self.keyed(Method::POST, "/admin/newSKU", json!({"storeId": store, "itemId": item, "available": 9}))
            .await;
        let sale = json!({"qty": 1, "eventId": "Beleg № 1", "occurredAt": minutes_ago(5)});
        self.unkeyed(&format!("{rows}/{}/sale", path_segment(item)), sale).await;
        self.reads.push(rows);

        let lines = json!([{"storeId": store, "itemId": item, "qty": 2}]);
        let order = self.place(json!({"lines": lines, "ttlSeconds": LONG_TTL_SECONDS})).await;
        let payment = json!({"paymentId": "Überweisung 1/2", "outcome": "SUCCEEDED"});
        self.unkeyed(&format!("{order}/payment"), payment).await;
    }
}
