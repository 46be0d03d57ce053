//! A node whose disk fills up logs the error and stops. Once space is available, it restarts with every acknowledged write.

use holdfast_kit::{Cluster, SmallDisk, WAIT_LIMIT, eventually};
use serde_json::{Value, json};

/// Rows per batch, and the length of an item id. A batch is small enough that many fit on the disk.
const BATCH: u64 = 100;
const NAME_BYTES: usize = 64;

/// Far more batches than fit on the disk. The test fails at this limit if the disk never fills up.
const MAX_BATCHES: u64 = 10_000;

fn batch(number: u64) -> Value {
    let rows = (number * BATCH..(number + 1) * BATCH).map(|row| {
        let item = format!("{row:0>NAME_BYTES$}");
        json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": row})
    });
    json!({"commands": rows.collect::<Vec<_>>()})
}

/// Writes batches until one fails, and returns the number of acknowledged rows.
async fn fill(cluster: &Cluster) -> u64 {
    let http = cluster.http(0);
    for number in 0..MAX_BATCHES {
        let response = http.post_with_key("/batch", &format!("batch-{number}"), batch(number)).await;
        if response.status != 200 {
            return number * BATCH;
        }
        let outcomes = response.body["outcomes"].as_array().unwrap();
        let is_created = |outcome: &&Value| outcome["status"] == 201 || outcome["replayed"] == true;
        let failed = outcomes.iter().find(|outcome| !is_created(outcome));
        assert_eq!(failed, None, "batch {number}");
    }
    panic!("the disk never filled up");
}

/// Checks that the node reports a full disk without a panic, and with one message: at most once in its log and once on exit.
fn assert_one_clear_message(output: &str) {
    assert!(!output.contains("panicked"), "{output}");
    let errors: Vec<&str> = output.lines().filter(|line| line.contains("No space left on device")).collect();
    let last = errors.last().unwrap_or_else(|| panic!("the full disk is not reported: {output}"));
    let message = last.trim_start_matches("holdfast-node: ").trim_start_matches("stopped: ");
    assert!(!message.contains("std::io"), "{message}");
    assert!(errors.len() <= 2 && errors.iter().all(|line| line.ends_with(message)), "{errors:#?}");
}

/// Runs a node until its disk of `mib` MiB is full, then grows the disk and checks that the node recovers.
async fn fill_disk_and_recover(mib: u32) {
    let mut cluster = Cluster::prepare(1, &["--snapshot-min-log-mib", "1", "--min-free-mib", "0"]);
    let Some(disk) = SmallDisk::mount(&cluster.nodes[0].dir, mib).await else { return };
    cluster.nodes[0].run_on(&disk);
    cluster.start_node(0);
    cluster.leader().await;
    let acknowledged = fill(&cluster).await;
    assert!(acknowledged > 0);
    assert_eq!(cluster.nodes[0].wait().await, 1);
    let output = cluster.nodes[0].output();
    assert_one_clear_message(&output);

    // While the disk is full, a restarted node fails at startup or soon after, and reports why.
    cluster.start_node(0);
    let ends = async {
        while cluster.nodes[0].is_running() {
            fill(&cluster).await;
        }
    };
    tokio::time::timeout(WAIT_LIMIT, ends).await.expect("the node stops on the full disk again");
    assert_ne!(cluster.nodes[0].wait().await, 0);
    assert_one_clear_message(&cluster.nodes[0].output()[output.len()..]);

    disk.resize(256).await;
    cluster.start_node(0);
    cluster.leader().await;
    let http = cluster.http(0);
    let last = eventually("the node reads its ledger", || async {
        let page = http.get(&format!("/movements?after={}&limit=1", acknowledged - 1)).await;
        (page.status == 200).then_some(page.body)
    })
    .await;
    assert_eq!(last["movements"][0]["seq"], acknowledged, "{last}");
    let audit = http.get("/audit").await.expect(200).body;
    assert_eq!(audit["violations"], json!([]));
    assert!(audit["movements"].as_u64() >= Some(acknowledged), "{audit}");
    // The batch that was not acknowledged can be retried.
    let number = acknowledged / BATCH;
    http.post_with_key("/batch", &format!("batch-{number}"), batch(number)).await.expect(200);
}

/// The disk size decides whether the log, the ledger or a snapshot is the first to run out of space.
#[tokio::test]
async fn a_node_on_a_full_disk_reports_it_stops_and_loses_no_acknowledged_write() {
    for mib in [6, 10, 12, 14] {
        fill_disk_and_recover(mib).await;
    }
}
