//! The change feed under node failures, stalled readers and ledger trims.

use std::time::Duration;

use holdfast_e2e::LazyReader;
use holdfast_kit::{Cluster, Http, Stream, binary, eventually, seqs};
use serde_json::{Value, json};

/// Commands per batch. The movements of one batch take several megabytes on the feed.
const BATCH: usize = 10_000;

/// The node disconnects a reader that stalls for this long.
const STALL: Duration = Duration::from_secs(3);
const STALL_MS: &str = "3000";

async fn create(http: &Http, item: &str) {
    let body = json!({"storeId": "S1", "itemId": item, "available": 1_000_000});
    http.post("/admin/newSKU", body).await.expect(201);
}

fn address(cluster: &Cluster, index: usize) -> String {
    cluster.nodes[index].http_address.clone()
}

/// Makes `times` sales of one unit. Each sale is retried across the nodes under one idempotency key, so it applies once.
async fn sell(nodes: Vec<Http>, item: &'static str, times: usize) {
    for number in 0..times {
        let key = format!("{item}-{number}");
        let path = format!("/inventory/S1/items/{item}/sale");
        let mut turn = number;
        eventually("the sale is acknowledged", || {
            turn += 1;
            let (node, path, key) = (nodes[turn % nodes.len()].clone(), path.clone(), key.clone());
            async move { (node.post_with_key(&path, &key, json!({"qty": 1})).await.status == 200).then_some(()) }
        })
        .await;
    }
}

/// Reads the feed up to sequence number `last`, switching to the next node every 50 lines. Returns the sequence numbers read.
async fn follow(addresses: &[String], last: u64) -> Vec<u64> {
    let (mut cursor, mut found, mut turn) = ("0".to_owned(), Vec::new(), 0);
    while found.last() != Some(&last) {
        turn += 1;
        let address = &addresses[turn % addresses.len()];
        let path = format!("/feed?after={cursor}");
        let mut stream = eventually("a node serves the feed", || async {
            match Stream::try_open(address, &path).await {
                Some(stream) => Some(Some(stream)),
                // This node is down, so the loop tries the next one.
                None => Some(None),
            }
        })
        .await;
        let Some(stream) = &mut stream else { continue };
        for _ in 0..50 {
            let Some(line) = stream.json().await else { break };
            let Some(next) = line["cursor"].as_str() else { break };
            cursor = next.to_owned();
            found.extend(seqs(std::slice::from_ref(&line)));
            if found.last() == Some(&last) {
                break;
            }
        }
    }
    found
}

#[tokio::test]
async fn a_consumer_that_switches_nodes_misses_no_record_across_a_leader_kill() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    for item in ["A", "B", "C"] {
        create(&cluster.http(leader), item).await;
    }
    let nodes: Vec<Http> = (0..3).map(|index| cluster.http(index)).collect();
    let writers = ["A", "B", "C"].map(|item| tokio::spawn(sell(nodes.clone(), item, 100)));
    let addresses: Vec<String> = (0..3).map(|index| address(&cluster, index)).collect();
    let consumer = tokio::spawn(async move { follow(&addresses, 303).await });
    // `holdfast watch` is a second consumer, which fails over between the nodes by itself.
    let endpoints: Vec<String> = (0..3).map(|index| address(&cluster, index)).collect();
    let watch = tokio::process::Command::new(binary("holdfast"))
        .args(["--endpoints", &endpoints.join(","), "-o", "json", "watch", "--after", "0", "--count", "303"])
        .kill_on_drop(true)
        .output();
    let watch = tokio::spawn(watch);
    let mut progress = Stream::open(&endpoints[(leader + 1) % 3], "/feed?after=0").await;
    progress.records(60).await;
    cluster.nodes[leader].kill().await;
    progress.records(120).await;
    cluster.start_node(leader);
    for writer in writers {
        writer.await.unwrap();
    }
    let all: Vec<u64> = (1..=303).collect();
    assert_eq!(consumer.await.unwrap(), all);
    let output = watch.await.unwrap().unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{stderr}");
    let lines = String::from_utf8(output.stdout).unwrap();
    let lines: Vec<Value> = lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!(seqs(&lines), all, "{stderr}");
}

#[tokio::test]
async fn a_node_that_caught_up_from_a_snapshot_resumes_the_feed_at_the_consumers_cursor() {
    let mut cluster = Cluster::start(3).await;
    let down = cluster.follower().await;
    create(&cluster.http(down), "A").await;
    let seen = Stream::open(&address(&cluster, down), "/feed?after=0").await.records(1).await;
    cluster.nodes[down].kill().await;
    let leader = cluster.leader().await;
    let http = cluster.http(leader);
    compact_log_past(&cluster, down).await;
    cluster.start_node(down);
    let cursor = seen[0]["cursor"].as_str().unwrap();
    let node_address = address(&cluster, down);
    // The node's ledger has a gap until it is rebuilt. The feed must wait for the rebuild instead of skipping records.
    let path = format!("/feed?after={cursor}");
    let mut stream = eventually("the node serves the feed", || Stream::try_open(&node_address, &path)).await;
    let writing = tokio::spawn(sell(vec![http.clone()], "A", 10));
    assert_eq!(seqs(&stream.records(76).await), (2..=77).collect::<Vec<u64>>());
    writing.await.unwrap();
    // The node also serves the feed from the start, including records whose log entries it never applied.
    let mut whole = Stream::open(&node_address, "/feed?after=0").await;
    assert_eq!(seqs(&whole.records(77).await), (1..=77).collect::<Vec<u64>>());
    assert!(has_installed_snapshot(&cluster.http(down)).await);
}

#[tokio::test]
async fn a_stream_stays_open_and_gapless_across_a_snapshot_install() {
    let mut cluster = Cluster::start(3).await;
    let paused = cluster.follower().await;
    // A node ends its feeds once it has been behind for three election timeouts. The pause must fit into those on a busy machine.
    let members = cluster.listing();
    cluster.nodes[paused].stop().await;
    cluster.nodes[paused].start(&[
        "--cluster",
        &members,
        "--election-min-ms",
        "19000",
        "--election-max-ms",
        "20000",
    ]);
    let leader = cluster.leader().await;
    let http = cluster.http(leader);
    create(&http, "A").await;
    let mut stream = Stream::open(&address(&cluster, paused), "/feed?after=0").await;
    stream.records(1).await;
    // The node is paused rather than killed, so its streams stay open. When it resumes, the entries it needs have been compacted.
    cluster.nodes[paused].signal("STOP").await;
    compact_log_past(&cluster, paused).await;
    cluster.nodes[paused].signal("CONT").await;
    assert_eq!(seqs(&stream.records(66).await), (2..=67).collect::<Vec<u64>>());
    sell(vec![http], "A", 5).await;
    assert_eq!(seqs(&stream.records(5).await), (68..=72).collect::<Vec<u64>>());
    assert!(has_installed_snapshot(&cluster.http(paused)).await);
}

/// Writes 66 records and takes snapshots, so that the node `away` can catch up only from a snapshot.
///
/// The log is compacted twice. Until the first compaction the leader still sends entries, and a paused node finds them in its socket
/// buffers when it resumes. It is never sent the entries that the second compaction drops.
async fn compact_log_past(cluster: &Cluster, away: usize) {
    let others: Vec<Http> = (0..3).filter(|&node| node != away).map(|node| cluster.http(node)).collect();
    write_and_compact(&others, ["B", "C", "D"]).await;
    write_and_compact(&others, ["E", "F", "G"]).await;
}

/// Writes and takes snapshots until the log is compacted past its current last index. It does so on every node in `others`, because
/// any of them may be the leader that later brings the lagging node up to date.
async fn write_and_compact(others: &[Http], items: [&'static str; 3]) {
    let mut before = None;
    for node in others {
        before = before.max(node.get("/cluster").await.expect(200).body["lastLogIndex"].as_u64());
    }
    for item in items {
        create(&others[0], item).await;
        sell(others.to_vec(), item, 10).await;
        for node in others {
            node.get(&format!("/inventory/S1/items/{item}")).await.expect(200);
            node.post("/cluster/snapshot", json!({})).await.expect(200);
        }
    }
    for node in others {
        eventually("the log is compacted", || async {
            (node.get("/cluster").await.body["purgedIndex"].as_u64() > before).then_some(())
        })
        .await;
    }
}

/// The node under test never takes a snapshot itself, so any snapshot that it has came from the leader.
async fn has_installed_snapshot(http: &Http) -> bool {
    http.get("/cluster").await.expect(200).body["snapshotIndex"].as_u64() > Some(0)
}

/// Writes a ledger that is larger than all the buffers between a node and a feed reader.
async fn fill(http: &Http) {
    create(http, "A").await;
    let sale = json!({"op": "sale", "storeId": "S1", "itemId": "A", "qty": 1, "reason": "r".repeat(200)});
    let batch = json!({"commands": vec![sale; BATCH]});
    for number in 0..3 {
        // On a busy machine the batch may exceed the request timeout, so it is retried under an idempotency key.
        let key = format!("fill-{number}");
        eventually("a batch is applied", || async {
            (http.post_with_key("/batch", &key, batch.clone()).await.status == 200).then_some(())
        })
        .await;
    }
}

/// Opens the feed from the start and does not read from it.
async fn lazy_reader(address: &str) -> LazyReader {
    LazyReader::open(address, "/feed?after=0", "application/x-ndjson").await
}

/// Extracts the problem from the last error line of a chunked response body.
fn final_problem(text: &str) -> Value {
    let line = text
        .lines()
        .rfind(|line| line.starts_with("{\"error\""))
        .expect("the stream ends with an error line");
    serde_json::from_str::<Value>(line).unwrap()["error"].clone()
}

#[tokio::test]
async fn a_stalled_reader_is_disconnected_with_a_slow_reader_error() {
    let mut cluster = Cluster::start_with(1, &["--stall-timeout-ms", STALL_MS]).await;
    let http = cluster.leader_http().await;
    fill(&http).await;
    let leader = cluster.leader().await;
    let node_address = address(&cluster, leader);
    let reader = lazy_reader(&node_address).await;
    // The sleep is deliberate: the reader stalls for this long while writes continue.
    let pause = tokio::time::sleep(STALL * 2);
    tokio::join!(pause, sell(vec![http.clone()], "A", 50));
    let (text, is_complete) = reader.rest().await;
    assert!(is_complete, "the response body is complete");
    assert_eq!(final_problem(&text)["code"], "slow_reader");
}

#[tokio::test]
async fn a_reader_that_never_resumes_frees_its_feed_slot() {
    let flags = ["--stall-timeout-ms", "500", "--max-feeds", "1"];
    let mut cluster = Cluster::start_with(1, &flags).await;
    let http = cluster.leader_http().await;
    fill(&http).await;
    let leader = cluster.leader().await;
    let node_address = address(&cluster, leader);
    let reader = lazy_reader(&node_address).await;
    let mut next = eventually("the feed slot is free", || Stream::try_open(&node_address, "/feed")).await;
    next.json().await.unwrap();
    sell(vec![http], "A", 1).await;
    assert_eq!(next.records(1).await.len(), 1);
    let (_, is_complete) = reader.rest().await;
    assert!(!is_complete, "the stalled response is aborted");
}

#[tokio::test]
async fn a_ledger_trim_ends_a_stream_that_is_behind_the_trim_point() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    fill(&http).await;
    let leader = cluster.leader().await;
    let node_address = address(&cluster, leader);
    let reader = lazy_reader(&node_address).await;
    let mut live = Stream::open(&node_address, "/feed").await;
    live.json().await.unwrap();
    let last = 3 * BATCH as u64 + 1;
    http.post("/ledger/trim", json!({"before": last})).await.expect(200);
    let (text, is_complete) = reader.rest().await;
    assert!(is_complete, "the response body is complete");
    let problem = final_problem(&text);
    assert_eq!((&problem["code"], &problem["oldestSeq"]), (&json!("cursor_compacted"), &json!(last)));
    // A stream that is already past the trimmed records continues.
    sell(vec![http], "A", 1).await;
    assert_eq!(seqs(&live.records(1).await), [last + 1]);
}

#[tokio::test]
async fn a_node_that_stops_on_a_storage_error_ends_its_streams_with_the_reason() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let failing = cluster.follower().await;
    create(&cluster.http(leader), "A").await;
    let mut stream = Stream::open(&address(&cluster, failing), "/feed?after=0").await;
    stream.records(1).await;
    // The election after the leader's death makes this node persist a vote, which fails without its data directory.
    std::fs::remove_dir_all(&cluster.nodes[failing].dir).unwrap();
    cluster.nodes[leader].kill().await;
    assert_eq!(stream.final_error().await["code"], "stopped");
    assert_eq!(cluster.nodes[failing].wait().await, 1);
}
