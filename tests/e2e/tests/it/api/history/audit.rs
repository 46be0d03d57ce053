//! The audit's progress stream, and audits that run concurrently with writes, ledger trims and other audits.

use std::cell::Cell;

use futures_util::future::{join, join_all};
use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::requests::create;
use holdfast_kit::{Cli, Cluster, Http, eventually};
use holdfast_sdk::{Client, Options};
use reqwest::Method;
use serde_json::{Value, json};

const BATCH_COMMANDS: u64 = 500;

async fn start() -> (Cluster, Http, Client) {
    let cluster = Cluster::start(1).await;
    let (http, client) = (cluster.http(0), Client::new(cluster.endpoints(), Options::default()).unwrap());
    create(&http, "S1", "A", 1_000_000).await;
    (cluster, http, client)
}

async fn reserve_batch(http: &Http, key: &str) {
    let reserve = json!({"op": "reserve", "lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]});
    let commands = vec![reserve; BATCH_COMMANDS as usize];
    http.post_with_key("/batch", key, json!({"commands": commands})).await.expect(200);
}

#[tokio::test]
async fn the_progress_stream_the_sdk_and_the_cli_return_the_same_audit_report() {
    let (cluster, http, client) = start().await;
    reserve_batch(&http, "first").await;
    let findings = |audit: &Value| {
        json!([audit["seq"], audit["rows"], audit["holds"], audit["movements"], audit["violations"]])
    };
    let expected = json!([BATCH_COMMANDS + 1, 1, BATCH_COMMANDS, BATCH_COMMANDS + 1, []]);
    for path in ["/audit", "/audit?progress=false"] {
        assert_eq!(findings(&http.get(path).await.expect(200).body), expected, "{path}");
    }
    http.get("/audit?progress=perhaps").await.expect(400);
    http.get("/audit?porgress=true").await.expect(400);

    let streamed = http.get("/audit?progress=true").await.expect(200);
    assert_eq!(streamed.header("content-type"), "application/x-ndjson");
    let lines: Vec<Value> = streamed.text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let (last, progress) = lines.split_last().unwrap();
    assert!(
        !progress.is_empty() && progress.iter().all(|line| line["progress"]["phase"].is_string()),
        "{lines:?}"
    );
    assert_eq!(findings(&last["audit"]), expected);

    let mut reports = 0;
    let audit = client.audit_with_progress(&cluster.endpoints()[0], |_| reports += 1).await.unwrap();
    assert_eq!(findings(&json!(audit)), expected);
    assert!(reports > 0);

    let work_dir = tempfile::tempdir().unwrap();
    let printed = Cli::new(&current_bin(), &cluster, work_dir.path()).json(&["audit"]).await;
    assert_eq!(findings(&printed["nodes"][0]["audit"]), expected);
}

#[tokio::test]
async fn concurrent_audits_pass_during_writes_archiving_and_trims() {
    let (cluster, http, client) = start().await;
    http.send(Method::PUT, "/config", &[], Some(json!({"recentHistoryBytes": 0}))).await.expect(200);
    let (endpoint, is_done) = (&cluster.endpoints()[0], Cell::new(false));
    let write = async {
        for round in 1..=10 {
            reserve_batch(&http, &format!("batch-{round}")).await;
            http.post("/ledger/trim", json!({"before": round * BATCH_COMMANDS - 100})).await.expect(200);
        }
        is_done.set(true);
    };
    let audits = (0..3).map(async |_| {
        while !is_done.get() {
            assert_eq!(client.audit_with_progress(endpoint, |_| {}).await.unwrap().violations, []);
        }
    });
    join(write, join_all(audits)).await;
    let archived = || async { http.get("/archive").await.body["last"].as_u64().filter(|&last| last > 0) };
    eventually("the idempotency keys are archived", archived).await;
    let audit = client.audit_of(endpoint).await.unwrap();
    assert_eq!((audit.movements, audit.violations), (102, vec![]));
}
