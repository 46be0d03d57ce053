//! A node is killed repeatedly while it writes its log, its ledger and its snapshots.

use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_kit::{Cluster, Http, by_length, eventually};
use serde_json::{Value, json};

/// Rows per batch. About a dozen batches grow the log enough to trigger the next snapshot.
const BATCH: u64 = 500;

/// The number of batches to write before each kill. The node starts several snapshots over the run.
const BATCHES_BEFORE_KILL: [u64; 5] = [20, 7, 26, 11, 33];

fn batch(number: u64) -> Value {
    let rows = (number * BATCH..(number + 1) * BATCH).map(
        |row| json!({"op": "createSku", "storeId": "S1", "itemId": format!("{row:0>64}"), "available": row}),
    );
    json!({"commands": rows.collect::<Vec<_>>()})
}

/// Writes batches until one fails, and counts the acknowledged ones in `acknowledged`.
async fn write(http: &Http, acknowledged: &AtomicU64) {
    loop {
        let number = acknowledged.load(Ordering::SeqCst);
        let response = http.post_with_key("/batch", &format!("batch-{number}"), batch(number)).await;
        if response.status != 200 {
            return;
        }
        acknowledged.store(number + 1, Ordering::SeqCst);
    }
}

/// Lists the partially written files in the node's data directory.
fn partial_files(cluster: &Cluster) -> Vec<String> {
    let files = std::fs::read_dir(&cluster.nodes[0].dir).unwrap().map(|file| file.unwrap().file_name());
    let names = files.map(|name| name.to_string_lossy().into_owned());
    names.filter(|name| name.ends_with(".partial")).collect()
}

#[tokio::test]
async fn a_node_killed_during_snapshots_keeps_every_acknowledged_write() {
    let mut cluster = Cluster::start_on_disk(1, &["--snapshot-min-log-mib", "1"]).await;
    let http = cluster.http(0);
    let acknowledged = AtomicU64::new(0);
    for more in BATCHES_BEFORE_KILL.into_iter().take(by_length(3, 5)) {
        let enough = acknowledged.load(Ordering::SeqCst) + more;
        let kill = async {
            eventually("enough batches are acknowledged", || async {
                (acknowledged.load(Ordering::SeqCst) >= enough).then_some(())
            })
            .await;
            cluster.nodes[0].kill().await;
        };
        tokio::join!(write(&http, &acknowledged), kill);
        cluster.start_node(0);
        cluster.leader().await;
        let rows = acknowledged.load(Ordering::SeqCst) * BATCH;
        let page = http.get(&format!("/movements?after={}&limit=1", rows - 1)).await.expect(200);
        assert_eq!(page.body["movements"][0]["seq"], rows);
        cluster.audit().await;
        // The restarted node may be writing a new snapshot, so a partial file can exist briefly.
        eventually("no partial file remains", || async { partial_files(&cluster).is_empty().then_some(()) })
            .await;
    }
    let status = http.get("/cluster").await.expect(200).body;
    assert!(status["snapshotIndex"].as_u64() > Some(0), "{status}");
}
