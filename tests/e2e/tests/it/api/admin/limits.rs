//! Administrative commands work when a table, the disk quota or the memory budget is exhausted.

use holdfast_e2e::Caller;
use holdfast_kit::compat::current_bin;
use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::scenario::upgrade::{recorded_cluster, upgraded_cluster};
use holdfast_kit::{ADMIN_KEY, Cli, Cluster, Http, eventually};
use reqwest::Method;
use serde_json::{Value, json};

/// Starts two nodes at model version 5, the last version of the state machine's rules in which the idempotency key table can fill up.
async fn cluster_at_version_5() -> (Fixture, Cluster) {
    let (fixture, mut cluster) = recorded_cluster();
    // `holdfast recover` replaces the addresses stored in the fixture, at which a second node could not reach the first.
    let (peer, address) = (cluster.nodes[0].peer_address.clone(), cluster.nodes[0].http_address.clone());
    let dir = cluster.nodes[0].dir.to_str().expect("a UTF-8 path");
    let recover =
        ["recover", "--id", "1", "--dir", dir, "--peer", &peer, "--http", &address, "--accept-data-loss"];
    Cli::new(&current_bin(), &cluster, fixture.dir()).text(&recover).await;
    cluster.start_node(0);
    let raised = cluster.leader_http().await.post("/cluster/model-version", json!({"to": 5})).await;
    assert_eq!(raised.expect(200).body["modelVersion"], 5);

    let second = cluster.add_node(2);
    let key_flag = format!("--admin-key-file={}", fixture.dir().join("admin-key").display());
    cluster.nodes[second].use_key(ADMIN_KEY);
    cluster.nodes[second].start(&["--join", &peer, &key_flag]);
    let http = cluster.http(second);
    eventually("the second node becomes a voter", || async {
        (http.get("/cluster").await.body["role"] == "FOLLOWER").then_some(())
    })
    .await;
    (fixture, cluster)
}

fn subscription(secret: &str) -> Value {
    json!({"storeId": "S1", "url": "http://127.0.0.1:9/hook", "secret": format!("whsec_{}", secret.repeat(32))})
}

async fn configure(http: &Http, key: &str, settings: Value) -> holdfast_kit::HttpResponse {
    http.send(Method::PUT, "/config", &[("Idempotency-Key", key)], Some(settings)).await
}

/// Fills the idempotency key table, runs each administrative command with an idempotency key, and enlarges the table again.
async fn run_admin_commands_on_a_full_key_table(http: &Http, cli: &Cli) {
    let row = json!({"storeId": "S1", "itemId": "new", "available": 1});
    let caps = json!({"keyTableCapBytes": 64, "eventTableCapBytes": 64});
    configure(http, "shrink", caps.clone()).await.expect(200);
    http.post_with_key("/admin/newSKU", "row", row.clone()).await.expect_problem(503, "key_table_full");

    // Idempotency keys that are already in the full table are still recognized.
    assert_eq!(configure(http, "shrink", caps).await.expect(200).header("idempotency-replayed"), "true");
    configure(http, "shrink", json!({"maxHoldLines": 9})).await.expect_problem(422, "idempotency_key_reused");

    cli.text(&["ledger", "trim", "1"]).await;
    let api_key = json!({"name": "leaked", "roles": ["read"], "secretHash": "ab".repeat(32)});
    http.post_with_key("/keys", "create", api_key).await.expect(201);
    cli.text(&["key", "revoke", "leaked"]).await;

    // A retry creates no duplicate subscription, although the full table could not store its idempotency key.
    let created = http.post_with_key("/subscriptions", "subscribe", subscription("A")).await.expect(201).body;
    let retried = http.post_with_key("/subscriptions", "subscribe", subscription("A")).await.expect(200).body;
    assert_eq!(created, retried);

    // A batch runs in order, and only its administrative commands are exempt from the key table's limit.
    let id = created["subscriptionId"].as_str().expect("an id");
    let mut subscribe = subscription("B");
    subscribe["op"] = json!("subscribe");
    subscribe["subscriptionId"] = json!(id);
    let commands = json!([
        {"op": "unsubscribe", "subscriptionId": id, "idempotencyKey": "unsubscribe"},
        {"op": "createSku", "storeId": "S1", "itemId": "new", "available": 1, "idempotencyKey": "row"},
        subscribe,
    ]);
    let batch = http.post("/batch", json!({"commands": commands})).await.expect(200).body;
    let statuses: Vec<Value> = (0..3).map(|index| batch["outcomes"][index]["status"].clone()).collect();
    assert_eq!(statuses, [200, 503, 201], "{batch}");
    let with_key = [("Idempotency-Key", "delete")];
    http.send(Method::DELETE, &format!("/subscriptions/{id}"), &with_key, None).await.expect(200);

    let letter = json!({"storeId": "S1", "direction": "FROM_STORE", "reason": "r", "bodyBase64": ""});
    let letter = http.post_with_key("/dead-letters", "letter", letter).await.expect(201).body;
    let path = format!("/dead-letters/{}", letter["deadLetterId"].as_str().expect("an id"));
    http.post_with_key(&format!("{path}/requeue"), "requeue", json!({})).await.expect(200);
    http.send(Method::DELETE, &path, &with_key, None).await.expect(200);

    cli.text(&["cluster", "config", "set", "keyTableCapBytes=1048576"]).await;
    http.post_with_key("/admin/newSKU", "row", row).await.expect(201);
}

#[tokio::test]
async fn a_full_key_table_does_not_block_administrative_commands() {
    let (fixture, mut cluster) = cluster_at_version_5().await;
    let cli = Cli::new(&current_bin(), &cluster, fixture.dir());
    run_admin_commands_on_a_full_key_table(&cluster.follower_http().await, &cli).await;
    cluster.equal_digests().await;
}

#[tokio::test]
async fn a_full_key_table_does_not_block_administrative_commands_at_model_version_2() {
    let (fixture, cluster) = upgraded_cluster().await;
    let http = cluster.http(0);
    run_admin_commands_on_a_full_key_table(&http, &Cli::new(&current_bin(), &cluster, fixture.dir())).await;
    assert_eq!(http.get("/cluster").await.expect(200).body["modelVersion"], 2);
}

#[tokio::test]
async fn an_exhausted_disk_quota_does_not_block_administrative_commands() {
    let mut cluster = Cluster::start_with(1, &["--max-data-mib", "1", "--min-free-mib", "0"]).await;
    let http = cluster.leader_http().await;
    let created = http.post("/subscriptions", subscription("A")).await.expect(201).body;
    let mut next = 0_u64;
    eventually("the quota is exhausted", || {
        let row = |row: u64| json!({"op": "createSku", "storeId": "S1", "itemId": format!("{row:0>60}"), "available": 1});
        let body = json!({"commands": (next..next + 500).map(row).collect::<Vec<_>>()});
        next += 500;
        let http = http.clone();
        async move { (http.post("/batch", body).await.code() == "storage_low").then_some(()) }
    })
    .await;
    let mut rotation = subscription("B");
    rotation["subscriptionId"] = created["subscriptionId"].clone();
    http.post("/subscriptions", rotation).await.expect(201);
    configure(&http, "shrink", json!({"keyTableCapBytes": 64})).await.expect(200);
    http.post_with_key("/ledger/trim", "trim", json!({"before": 2})).await.expect(200);
}

#[tokio::test]
async fn an_exhausted_memory_budget_does_not_block_administrative_commands() {
    const UPLOAD_BYTES: usize = 64 << 20;
    let mut cluster = Cluster::start_with(1, &["--request-timeout-ms", "60000"]).await;
    let http = cluster.leader_http().await;
    let created = http.post("/subscriptions", subscription("A")).await.expect(201).body;

    // Four uploads that each stall one byte before their end use up the node's whole memory budget.
    let head = format!(
        "POST /batch HTTP/1.1\r\nhost: h\r\ncontent-type: application/json\r\ncontent-length: {UPLOAD_BYTES}\r\n\r\n"
    );
    let (mut uploads, padding) = (Vec::new(), vec![b' '; UPLOAD_BYTES - 1]);
    for _ in 0..4 {
        let mut upload = Caller::sending(&cluster.nodes[0].http_address, &head).await;
        upload.send(&padding).await.expect("the node reads the upload");
        uploads.push(upload);
    }
    // This probe request is deliberately malformed, so that it releases its share of the memory budget as soon as its body has been
    // read.
    eventually("the budget is exhausted", || async {
        (http.post("/admin/newSKU", json!({})).await.code() == "overloaded").then_some(())
    })
    .await;

    configure(&http, "config", json!({"maxHoldLines": 9})).await.expect(200);
    http.post("/ledger/trim", json!({"before": 1})).await.expect(200);
    let unsubscribe = json!({"op": "unsubscribe", "subscriptionId": created["subscriptionId"]});
    let batch = http.post("/batch", json!({"commands": [unsubscribe]})).await.expect(200).body;
    assert_eq!(batch["outcomes"][0]["status"], 200, "{batch}");
    let create = json!({"op": "createSku", "storeId": "S1", "itemId": "A", "available": 1});
    http.post("/batch", json!({"commands": [create]})).await.expect_problem(503, "overloaded");
    drop(uploads);
}
