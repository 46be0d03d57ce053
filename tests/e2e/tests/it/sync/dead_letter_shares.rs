//! Checks that one store cannot fill the dead-letter queue and leave no space for other stores.

use futures_util::future::join_all;
use holdfast_kit::{Cluster, Http, Sync};
use reqwest::Method;
use serde_json::{Value, json};

async fn create_stores(http: &Http, stores: &[&str], settings: Value) {
    for store in stores {
        http.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": 1}))
            .await
            .expect(201);
    }
    http.send(Method::PUT, "/config", &[], Some(settings)).await.expect(200);
}

/// Sends invalid events and returns how many became dead letters. Checks that all others get the status `RETRY`.
async fn send_invalid(sync: &Http, store: &str, ids: std::ops::Range<usize>) -> usize {
    let events: Vec<Value> = ids.map(|id| json!({"eventId": format!("e{id}")})).collect();
    let body = sync.post(&format!("/stores/{store}/events"), json!(events)).await.expect(207).body;
    let results = body["results"].as_array().expect("results");
    assert_eq!(results.len(), events.len());
    let (stored, rejected): (Vec<&Value>, Vec<&Value>) =
        results.iter().partition(|result| result["status"] == "DEAD_LETTERED");
    for result in rejected {
        assert!(result["status"] == "RETRY" && result["problem"]["code"] == "dead_letters_full", "{result}");
    }
    stored.len()
}

#[tokio::test]
async fn one_store_cannot_exceed_its_share_of_the_dead_letter_queue() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    create_stores(&node, &["S1", "S2", "S3", "S4"], json!({"maxDeadLetters": 80})).await;
    let sync = Sync::start(&cluster, &[]).await;
    let http = sync.http();

    // A single store can fill at most half of the queue. Resending an event that is already in the queue succeeds even at that limit.
    assert_eq!(send_invalid(&http, "S1", 0..200).await, 40);
    assert_eq!(send_invalid(&http, "S1", 39..41).await, 1);

    // The last quarter of the queue is reserved for stores that exist. Unknown store ids cannot use it, and each remaining real
    // store gets only its own share of it.
    let mut invented = 0;
    for store in 0..30 {
        invented += send_invalid(&http, &format!("X{store}"), 0..1).await;
    }
    assert_eq!(invented, 20);
    for store in ["S2", "S3", "S4"] {
        assert_eq!(send_invalid(&http, store, 0..200).await, 5, "{store}");
    }
    assert_eq!(node.get("/cluster").await.expect(200).body["deadLetters"], 75);
    let metrics = node.get("/metrics").await.expect(200).text;
    assert!(metrics.contains("holdfast_refusals_total{code=\"dead_letters_full\"}"), "{metrics}");
}

#[tokio::test]
async fn concurrent_undelivered_webhooks_are_limited_by_size_across_leaders() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    // Each letter counts as 1,536 bytes of body and 512 of overhead, so the queue holds 20.
    create_stores(&http, &["S1", "S2"], json!({"deadLetterCapBytes": 20 * 2048})).await;
    let letter = |store: &str| json!({"storeId": store, "direction": "TO_STORE", "reason": "r", "bodyBase64": "A".repeat(2048)});
    let responses = join_all((0..40).map(|_| http.post("/dead-letters", letter("S1")))).await;
    let (stored, rejected): (Vec<_>, Vec<_>) =
        responses.into_iter().partition(|response| response.status == 201);
    assert_eq!(stored.len(), 10, "{rejected:?}");
    for response in rejected {
        response.expect_problem(503, "dead_letters_full");
    }

    let leader = cluster.leader().await;
    cluster.nodes[leader].kill().await;
    let http = cluster.leader_http().await;
    http.post("/dead-letters", letter("S1")).await.expect_problem(503, "dead_letters_full");

    // Removing a dead letter frees space for the next command in the same batch.
    let mut keep = letter("S1");
    keep["op"] = json!("deadLetter");
    let remove = json!({"op": "removeDeadLetter", "deadLetterId": stored[0].body["deadLetterId"]});
    let batch = http.post("/batch", json!({"commands": [keep, remove, keep, keep]})).await.expect(200).body;
    let statuses: Vec<Value> = (0..4).map(|index| batch["outcomes"][index]["status"].clone()).collect();
    assert_eq!(statuses, [503, 200, 201, 503], "{batch}");
    http.post("/dead-letters", letter("S2")).await.expect(201);
}
