//! The quoted and the unquoted form of an `Idempotency-Key` header are the same key.

use holdfast_kit::{Cluster, Http, OrderService};
use serde_json::json;

async fn create_row(http: &Http) {
    http.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 100})).await.expect(201);
}

/// Reserves one unit and returns the status: 201 for a new hold, and 200 for a replay.
async fn reserve(http: &Http, key: &str) -> u16 {
    http.post_with_key("/inventory/S1/items/A/reserve", key, json!({"qty": 1})).await.status
}

#[tokio::test]
async fn quoted_and_unquoted_keys_are_equal_on_the_node_and_the_order_service() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    create_row(&node).await;
    let orders = OrderService::start(&cluster, &[]).await;
    for (name, http) in [("n", node.clone()), ("o", orders.http())] {
        let longest = name.repeat(255);
        for (first, second) in [
            (format!("{name}1"), format!(r#""{name}1""#)),
            (format!(r#""{name}2""#), format!("{name}2")),
            (format!(r#""{name}\"\\3""#), format!(r#"{name}"\3"#)),
            (format!(r#""{longest}""#), longest.clone()),
            // An unterminated quote is part of the key.
            (format!(r#""{name}4"#), format!(r#""\"{name}4""#)),
        ] {
            assert_eq!((reserve(&http, &first).await, reserve(&http, &second).await), (201, 200), "{first}");
        }
        // Only one level of quotes is removed.
        assert_eq!(reserve(&http, &format!(r#""\"{name}5\"""#)).await, 201);
        assert_eq!(reserve(&http, &format!(r#""{name}5""#)).await, 201);
        for invalid in [format!(r#""{longest}x""#), r#""""#.to_owned()] {
            assert_eq!(reserve(&http, &invalid).await, 400, "{invalid}");
        }
    }

    let adjust = json!({"op": "adjust", "storeId": "S1", "itemId": "A", "delta": 1, "reason": "found"});
    let longest = "b".repeat(240);
    for key in [format!(r#""{longest}""#), longest] {
        node.post_with_key("/batch", &key, json!({"commands": [adjust]})).await.expect(200);
    }
    // This command stores its idempotency key with the quotes, exactly as release 42a3f96 stores the header value `"old"` for the
    // first command of a batch.
    let mut legacy = adjust.clone();
    legacy["idempotencyKey"] = json!("\"old\"#0");
    node.post("/batch", json!({"commands": [legacy]})).await.expect(200);
    for key in [r#""old""#, "old"] {
        node.post_with_key("/batch", key, json!({"commands": [adjust]})).await.expect(200);
    }
    assert_eq!(node.get("/inventory/S1/items/A").await.expect(200).body["onHand"], 102);
}
