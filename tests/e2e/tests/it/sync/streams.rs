//! The sync service disconnects a stalled reader of a store feed and frees its slot, but keeps an idle reader that does read.
//! It tells proxies not to buffer the feed.

use std::time::Duration;

use holdfast_e2e::LazyReader;
use holdfast_kit::{Cluster, Stream, Sync, eventually};
use serde_json::{Value, json};

/// Enough rows for the initial balances to exceed all the buffers between the service and a reader.
const ROWS: usize = 30_000;
const BATCH: usize = 10_000;

/// The service disconnects a reader that stalls for this long.
const STALL: Duration = Duration::from_secs(3);
const STALL_MS: &str = "3000";

const FEED: &str = "/stores/S1/feed";
const EVENTS: &str = "text/event-stream";

/// Starts a cluster with `count` rows, and a sync service that has caught up with it.
async fn start_with_rows(count: usize, flags: &[&str]) -> (Cluster, Sync) {
    let mut cluster = Cluster::start(1).await;
    let leader = cluster.leader_http().await;
    let rows: Vec<Value> = (0..count)
        .map(|row| json!({"op": "createSku", "storeId": "S1", "itemId": format!("{row:0>64}"), "available": row}))
        .collect();
    for (number, chunk) in rows.chunks(BATCH).enumerate() {
        let key = format!("fill-{number}");
        leader.post_with_key("/batch", &key, json!({"commands": chunk})).await.expect(200);
    }
    let sync = Sync::start(&cluster, flags).await;
    let http = sync.http();
    eventually("the view has caught up", || async {
        let page = http.get("/state/S1?limit=1").await;
        (page.body["seq"].as_u64()? >= count as u64).then_some(())
    })
    .await;
    (cluster, sync)
}

/// Returns the name and data of the last event in a stream.
fn last_event(text: &str) -> (&str, Value) {
    let mut lines = text.lines();
    let data = lines.rfind(|line| line.starts_with("data:")).expect("a last event");
    let name = lines.rfind(|line| line.starts_with("event:")).expect("the last event has a name");
    (name["event:".len()..].trim(), serde_json::from_str(&data["data:".len()..]).expect("data is JSON"))
}

#[tokio::test]
async fn a_stalled_reader_is_disconnected_with_a_slow_reader_error() {
    let (_cluster, sync) = start_with_rows(ROWS, &["--stall-timeout-ms", STALL_MS]).await;
    let reader = LazyReader::open(&sync.address, FEED, EVENTS).await;
    // The sleep is deliberate: the reader stalls for this long.
    tokio::time::sleep(STALL * 2).await;
    let (text, is_complete) = reader.rest().await;
    assert!(is_complete, "the response body is complete");
    let (name, problem) = last_event(&text);
    assert_eq!((name, &problem["code"], &problem["limitMs"]), ("error", &json!("slow_reader"), &json!(3000)));
}

#[tokio::test]
async fn a_reader_that_never_resumes_frees_its_stream_slot() {
    let (_cluster, sync) = start_with_rows(ROWS, &["--stall-timeout-ms", "500", "--max-streams", "1"]).await;
    let reader = LazyReader::open(&sync.address, FEED, EVENTS).await;
    let mut next = eventually("the stream slot is free", || {
        Stream::try_open_with(&sync.address, FEED, &[("accept", EVENTS)])
    })
    .await;
    next.line().await.expect("the next reader is served");
    let (_, is_complete) = reader.rest().await;
    assert!(!is_complete, "the stalled response is aborted");
}

#[tokio::test]
async fn an_idle_stream_stays_open_beyond_the_stall_timeout() {
    let (mut cluster, sync) = start_with_rows(2, &["--stall-timeout-ms", "500"]).await;
    let mut reader =
        Stream::try_open_with(&sync.address, FEED, &[("accept", EVENTS)]).await.expect("a stream");
    let mut keep_alives = 0;
    // Each keep-alive comment follows an idle period that is longer than the stall timeout.
    while keep_alives < 2 {
        let line = reader.line().await.expect("the stream stays open");
        assert!(!line.starts_with("event: error"), "{line}");
        keep_alives += u32::from(line.trim_end() == ":");
    }
    let path = format!("/inventory/S1/items/{:0>64}/adjust", 1);
    cluster.leader_http().await.post(&path, json!({"delta": 1, "reason": "found"})).await.expect(200);
    while !reader.line().await.expect("the stream stays open").starts_with("event: movement") {}
}

#[tokio::test]
async fn the_store_feed_tells_proxies_not_to_buffer_it() {
    let cluster = Cluster::start(1).await;
    let sync = Sync::start(&cluster, &[]).await;
    for query in ["", "?after=0", "?signal=OUT_OF_STOCK"] {
        let path = format!("{FEED}{query}");
        let stream = eventually("the feed opens", || {
            Stream::try_open_with(&sync.address, &path, &[("accept", EVENTS)])
        })
        .await;
        assert_eq!(stream.header("x-accel-buffering"), "no", "{path}");
        assert_eq!(stream.header("content-type"), EVENTS, "{path}");
    }
}
