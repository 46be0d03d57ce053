//! Retention by age and by size trims the ledger and frees disk space.

use std::path::Path;

use holdfast_kit::scenario::requests::{create, line, paid_order, put};
use holdfast_kit::{Cluster, Http, eventually};
use serde_json::{Value, json};

use crate::api::history::archive::Archiving;

const MIB: u64 = 1 << 20;

/// Returns the total size of the files under `path`. A file that is deleted during the scan counts as empty.
fn bytes_under(path: &Path) -> u64 {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.flatten().map(|entry| bytes_under(&entry.path())).sum(),
        Err(_) => path.metadata().map_or(0, |file| file.len()),
    }
}

async fn status(http: &Http, field: &str) -> u64 {
    http.get("/cluster").await.expect(200).body[field].as_u64().expect("a number")
}

/// Creates rows until the ledger has `bytes` bytes. Their ids are random, so that the records do not compress.
async fn fill_ledger(http: &Http, bytes: u64) {
    eventually("the ledger is large enough", || async {
        let row = |_| {
            let item: String = std::iter::repeat_with(fastrand::alphanumeric).take(64).collect();
            json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": 1})
        };
        let commands: Vec<Value> = (0..2000).map(row).collect();
        http.post("/batch", json!({"commands": commands})).await.expect(200);
        (status(http, "ledgerSizeBytes").await >= bytes).then_some(())
    })
    .await;
}

/// Fills a ledger to 4 MiB, applies the retention `settings`, and waits until the ledger's files have shrunk to less than half their
/// size. Returns the sequence numbers of the oldest record that remains and of the newest record written.
async fn trim_with(settings: Value) -> (u64, u64) {
    let mut cluster = Cluster::start_on_disk(1, &[]).await;
    let archiving = Archiving::configure(&mut cluster).await;
    let (http, ledger) = (&archiving.http, cluster.nodes[0].dir.join("ledger"));
    create(http, "S1", "A", 1).await;
    let order = paid_order(http, json!({"fulfillment": "IMMEDIATE", "lines": [line("S1", "A", 1)]})).await;
    archiving.archive_all().await;
    fill_ledger(http, 4 * MIB).await;
    let (before, last) = (bytes_under(&ledger), status(http, "appliedSeq").await);
    http.get("/movements?after=1&limit=1").await.expect(200);

    put(http, "/config?acceptDataLoss=true", settings).await.expect(200);
    eventually("disk space is freed", || async { (bytes_under(&ledger) < before / 2).then_some(()) }).await;
    let trimmed = http.get("/movements?after=1&limit=1").await.expect_problem(410, "cursor_compacted").body;
    // Trimming the ledger must not lose the archived order: the archive keeps a record for at least the retention windows of
    // idempotency keys, event ids and ended records.
    assert_eq!(archiving.after_archiving(http.get(&order)).await.expect(200).body["status"], "PAID");
    (trimmed["oldestSeq"].as_u64().expect("a number"), last)
}

#[tokio::test]
async fn retention_by_size_frees_disk_space_and_keeps_the_newest_records() {
    let (oldest, last) = trim_with(json!({"ledgerRetentionBytes": 3 * MIB / 2})).await;
    assert!((last / 2..last).contains(&oldest), "the ledger starts at {oldest} of {last}");
}

#[tokio::test]
async fn retention_by_age_frees_disk_space() {
    let (oldest, last) = trim_with(json!({"ledgerRetentionMs": 1000})).await;
    assert!(oldest > last / 3, "the ledger starts at {oldest} of {last}");
}
