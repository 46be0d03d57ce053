//! How a store reaches the cluster: with a scoped key, through the sync service, and in batches.

use futures_util::future::join_all;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{Cluster, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};
use tempfile::NamedTempFile;

use super::{LIST, LONG_SECONDS, current, heartbeat, listed, overdue, status, stock, stop_monitoring};
use crate::security::authorization::key;

fn batch_of(op: &str, store: &str, mut fields: Value) -> Value {
    (fields["op"], fields["storeId"]) = (op.into(), store.into());
    json!({"commands": [fields]})
}

#[tokio::test]
async fn a_scoped_key_reports_and_sees_only_its_own_store_on_a_node_and_through_the_sync_service() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let service_key = NamedTempFile::new().unwrap();
    std::fs::write(&service_key, key(&admin, "sync", &["admin"], None).await).unwrap();
    let sync = Sync::start(&cluster, &["--api-key-file", service_key.path().to_str().unwrap()]).await;
    let store_key = key(&admin, "store", &["stock"], Some(&["S2"])).await;
    let shop_key = key(&admin, "shop", &["sell"], None).await;
    heartbeat(&admin, "S1", overdue()).await;

    for http in [admin.clone(), sync.http()] {
        let (store, shop) = (http.with_key(Some(&store_key)), http.with_key(Some(&shop_key)));
        assert_eq!(heartbeat(&store, "S2", overdue()).await["silent"], true);
        assert_eq!(listed(&admin.with_key(Some(&store_key)), "limit=1").await, json!([["S2"], null]));
        assert_eq!(status(&store, "S2").await["backlog"], 7);
        assert_eq!(stop_monitoring(&store, "S2").await["monitored"], false);
        store.get("/stores/S1").await.expect_problem(403, "forbidden");
        for caller in [&store, &shop] {
            let path = "/stores/S1/heartbeat";
            caller.post(path, current(LONG_SECONDS)).await.expect_problem(403, "forbidden");
            caller.send(Method::DELETE, path, &[], None).await.expect_problem(403, "forbidden");
        }
    }
    let store = admin.with_key(Some(&store_key));
    for (op, fields) in [("heartbeat", current(LONG_SECONDS)), ("stopMonitoring", json!({}))] {
        store.post("/batch", batch_of(op, "S1", fields.clone())).await.expect_problem(403, "forbidden");
        let own = store.post("/batch", batch_of(op, "S2", fields)).await.expect(200).body;
        let outcome = json!({"status": 200, "body": {"storeId": "S2", "monitored": op == "heartbeat"}});
        assert_contains(op, &outcome, &own["outcomes"][0]);
    }
    assert_eq!(listed(&admin, "silent=true").await, json!([["S1"], null]));
}

#[tokio::test]
async fn a_stock_key_may_store_only_dead_letters_from_its_own_store() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let store = admin.with_key(Some(&key(&admin, "store", &["stock"], Some(&["S1"])).await));
    let shop = admin.with_key(Some(&key(&admin, "shop", &["sell"], None).await));
    let letter = |store: &str, direction: &str| {
        batch_of("deadLetter", store, json!({"direction": direction, "reason": "r", "bodyBase64": "e30="}))
    };
    let stored =
        store.post("/batch", letter("S1", "FROM_STORE")).await.expect(200).body["outcomes"][0].take();
    assert_eq!(stored["status"], 201, "{stored}");
    let change = |op: &str| json!({"commands": [{"op": op, "deadLetterId": stored["body"]["deadLetterId"]}]});
    for batch in [
        letter("S2", "FROM_STORE"),
        letter("S1", "TO_STORE"),
        change("requeueDeadLetter"),
        change("removeDeadLetter"),
    ] {
        store.post("/batch", batch).await.expect_problem(403, "forbidden");
    }
    shop.post("/batch", letter("S1", "FROM_STORE")).await.expect_problem(403, "forbidden");
    assert_eq!(admin.get("/dead-letters").await.body["deadLetters"].as_array().map(Vec::len), Some(1));
}

#[tokio::test]
async fn the_sync_service_relays_heartbeats_of_a_store_whose_id_needs_encoding() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    let sync = Sync::start(&cluster, &[]).await;
    let (relay, store) = (sync.http(), "K%C3%B6ln%2FS%C3%BCd%201");
    let mut body = overdue();
    (body["agentId"], body["silentAfterSeconds"]) = ("till 3".into(), 60.into());
    let reported = heartbeat(&relay, store, body).await;
    let expected = json!({
        "storeId": "Köln/Süd 1", "silent": true, "backlog": 7, "silentAfterSeconds": 60, "agents": [{"agentId": "till 3"}],
    });
    assert_contains("the response", &expected, &reported);
    for http in [&node, &relay] {
        assert_contains("the status", &reported, &status(http, store).await);
    }
    stop_monitoring(&relay, store).await;
    assert_eq!(listed(&node, "").await, json!([[], null]));
}

#[tokio::test]
async fn the_sync_service_relays_the_idempotency_key_of_a_heartbeat() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    let sync = Sync::start(&cluster, &[]).await;
    let (relay, path) = (sync.http(), "/stores/S1/heartbeat");
    let stop = |key| {
        let relay = relay.clone();
        async move { relay.send(Method::DELETE, path, &[("Idempotency-Key", key)], None).await }
    };
    stop("stop").await.expect(200);
    relay.post_with_key(path, "beat", overdue()).await.expect(200);
    stop("stop").await.expect(200);
    assert_eq!(listed(&node, "").await, json!([["S1"], null]), "the retry has no effect");
    relay.post_with_key(path, "beat", current(60)).await.expect_problem(422, "idempotency_key_reused");
    relay.post_with_key(path, "", overdue()).await.expect_problem(400, "malformed");
    stop("").await.expect_problem(400, "malformed");
}

#[tokio::test]
async fn an_invalid_heartbeat_is_refused_with_its_cause_and_changes_nothing() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    let sync = Sync::start(&cluster, &[]).await;
    let faults = [
        ("completeThrough", Value::Null, "expected a string"),
        ("completeThrough", json!("yesterday"), "completeThrough must be RFC 3339"),
        ("completeThrough", json!("2026-01-01T00:00:00"), "completeThrough must be RFC 3339"),
        ("silentAfterSeconds", json!(0), "silentAfterSeconds must be 1 to"),
        ("silentAfterSeconds", json!(366 * 86_400 + 1), "silentAfterSeconds must be 1 to"),
        ("silentAfterSeconds", json!(u64::MAX), "silentAfterSeconds must be 1 to"),
        ("backlog", json!(1_u64 << 53), "backlog must be at most"),
        ("agentId", json!("a".repeat(1000)), "bytes"),
        ("silentAfter", json!(60), "silentAfter"),
    ];
    for http in [&node, &sync.http()] {
        for (member, value, cause) in faults.clone() {
            let mut body = current(60);
            body[member] = value;
            let refused = http.post("/stores/S1/heartbeat", body).await.expect_problem(400, "malformed");
            assert!(refused.text.contains(cause), "{member}: {}", refused.text);
        }
        let mut negative = current(60);
        negative["backlog"] = json!(-1);
        http.post("/stores/S1/heartbeat", negative).await.expect_problem(422, "quantity_out_of_range");
        for body in [json!({}), json!([])] {
            http.post("/stores/S1/heartbeat", body).await.expect_problem(400, "malformed");
        }
        http.post("/stores/%00/heartbeat", current(60)).await.expect_problem(400, "malformed");
    }
    for query in ["silent=perhaps", "limit=0", "quiet=true"] {
        node.get(&format!("{LIST}?{query}")).await.expect_problem(400, "malformed");
    }
    let mut atomic = batch_of("heartbeat", "S1", current(60));
    atomic["atomic"] = true.into();
    node.post("/batch", atomic).await.expect_problem(400, "malformed");
    assert_eq!(listed(&node, "").await, json!([[], null]));
}

#[tokio::test]
async fn concurrent_background_batches_are_each_applied_once() {
    let mut cluster = Cluster::start(3).await;
    let nodes = [cluster.leader_http().await, cluster.follower_http().await];
    stock(&nodes[0], &["S1"]).await;
    let occurred_at = &current(60)["completeThrough"];
    // Each batch is sent twice, once to each node.
    let responses = join_all((0..40_usize).map(|index| {
        let sale = json!({"itemId": "A", "qty": 1, "eventId": format!("sale-{}", index / 2), "occurredAt": occurred_at});
        let (node, batch) = (&nodes[index % 2], batch_of("sale", "S1", sale));
        // A batch that waits too long for its turn is told to retry.
        eventually("the batch gets its turn", move || {
            let response = node.post("/batch?background=true", batch.clone());
            async { Some(response.await).filter(|response| response.body["code"] != "overloaded") }
        })
    }))
    .await;
    for response in responses {
        assert_eq!(response.expect(200).body["outcomes"][0]["status"], 200);
    }
    assert_eq!(nodes[1].get("/inventory/S1/items/A").await.body["sold"], 20);
    cluster.audit().await;
}
