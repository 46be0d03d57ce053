//! Follows "An entry crashes every node" in docs/operating/recovery.md.
//!
//! The crash is a real panic of `apply`, and needs no hook in the product: an edit of the snapshots uses up the rows' creation numbers.

use std::fs;
use std::path::{Path, PathBuf};

use holdfast_kit::{Cluster, Node, binary, eventually};
use serde_json::{Value, json};
use tokio::process::Command;

/// Enough receipts for the crashing entry to write ledger blocks before it panics.
const RECEIPTS: usize = 900;

fn file_in(dir: &Path, prefix: &str) -> PathBuf {
    let mut files = fs::read_dir(dir).unwrap().map(Result::unwrap);
    files.find(|file| file.file_name().to_string_lossy().starts_with(prefix)).unwrap().path()
}

/// Gives the snapshot's last row the highest creation number. That row is removed, so no digest covers it.
fn exhaust_row_numbers(dir: &Path) {
    let path = file_in(dir, "snapshot-");
    let (mut bytes, mut body) = (fs::read(&path).unwrap(), 0..0);
    for _record in ["head", "header", "stores", "items", "rows"] {
        let length = u32::from_le_bytes(*bytes[body.end..].first_chunk().unwrap()) as usize;
        body = body.end + 8..body.end + 8 + length;
    }
    bytes[body.end - 7..body.end - 1].copy_from_slice(&[0xff, 0xff, 0xff, 0xff, 0xff, 0xfe]);
    let crc = crc32fast::hash(&bytes[body.clone()]);
    bytes[body.start - 4..body.start].copy_from_slice(&crc.to_le_bytes());
    fs::write(path, bytes).unwrap();
}

/// Runs `holdfast recover`, checks its exit code, and returns what it printed.
async fn recover(node: &Node, flags: &[&str], code: i32) -> String {
    let mut command = Command::new(binary("holdfast"));
    command.args(["recover", "--id", &node.id.to_string(), "--dir"]).arg(&node.dir);
    command.args(["--peer", &node.peer_address, "--http", &node.http_address]).args(flags);
    let output = command.output().await.unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(code), "{text}");
    text
}

fn create(item: &str) -> Value {
    json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": 0})
}

fn receive(qty: u64) -> Value {
    json!({"op": "receive", "storeId": "S1", "itemId": "MUG", "qty": qty})
}

/// Starts a cluster in which the next new row crashes every node.
async fn doomed_cluster() -> Cluster {
    let mut cluster = Cluster::start_on_disk(3, &[]).await;
    let leader = cluster.leader().await;
    let rows = [create("MUG"), create("GONE"), json!({"op": "remove", "storeId": "S1", "itemId": "GONE"})];
    cluster.write(leader, "/batch", "rows", &json!({"commands": rows})).await.expect(200);
    cluster.equal_digests().await;
    for node in &mut cluster.nodes {
        node.http().post("/cluster/snapshot", json!({})).await.expect(200);
        node.kill().await;
        exhaust_row_numbers(&node.dir);
    }
    (0..3).for_each(|index| cluster.start_node(index));
    cluster
}

#[tokio::test]
async fn discarding_an_entry_that_crashes_every_node_keeps_all_acknowledged_writes() {
    let mut cluster = doomed_cluster().await;
    let leader = cluster.leader().await;
    let acknowledged = json!({"commands": [receive(7)]});
    cluster.write(leader, "/batch", "acknowledged", &acknowledged).await.expect(200);
    let http = cluster.http(leader);
    let epoch = http.get("/cluster").await.body["epoch"].clone();
    let fatal = json!({"commands": ([vec![receive(1); RECEIPTS], vec![create("FATAL")]].concat())});
    assert_ne!(http.post_with_key("/batch", "fatal", fatal).await.status, 200);

    assert_eq!(cluster.nodes[leader].wait().await, 1);
    let output = cluster.nodes[leader].output();
    let (_, advice) = output.split_once("--discard-from ").expect(&output);
    let (index, _) = advice.split_once('`').unwrap();
    let crash = format!("log entry {index} crashes the state machine");
    let others = [(leader + 1) % 3, (leader + 2) % 3];
    eventually("another node crashes", || async {
        others.iter().any(|&other| cluster.nodes[other].output().contains(&crash)).then_some(())
    })
    .await;
    for other in others {
        cluster.nodes[other].kill().await;
    }

    let node = &mut cluster.nodes[leader];
    let replayed = recover(node, &["--accept-data-loss", "--print-entries"], 2).await;
    assert!(
        replayed.contains(&format!("applying entry {index}\n")) && replayed.contains(&crash),
        "{replayed}"
    );
    for wrong in ["1", "1000000"] {
        let refused = recover(node, &["--accept-data-loss", "--discard-from", wrong], 2).await;
        assert!(refused.contains("cannot discard"), "{refused}");
    }
    recover(node, &["--discard-from", index], 2).await;
    let summary = recover(node, &["--accept-data-loss", "--discard-from", index], 0).await;
    assert!(summary.contains(&format!("their {} commands", RECEIPTS + 1)), "{summary}");
    assert!(fs::read_to_string(file_in(&node.dir, "discarded-")).unwrap().contains("FATAL"));

    let seed = node.peer_address.clone();
    cluster.start_node(leader);
    cluster.leader().await;
    let http = cluster.http(leader);
    assert_ne!(http.get("/cluster").await.body["epoch"], epoch);
    cluster.write(leader, "/batch", "later", &json!({"commands": [receive(20)]})).await.expect(200);
    assert_eq!(http.get("/inventory/S1/items/MUG").await.expect(200).body["available"], 27);
    let joiner = cluster.add_node(4);
    cluster.nodes[joiner].start(&["--join", &seed]);
    cluster.leader().await;
    cluster.equal_digests().await;
    cluster.audit().await;
}
