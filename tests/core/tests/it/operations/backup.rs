//! Full and incremental backups, their verification, and point-in-time restore.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use holdfast_kit::scenario::backup::{Shop, assert_consistent, holdfast, run_offline};
use holdfast_kit::{Cluster, Http, eventually};
use serde_json::{Value, json};

async fn row(http: &Http, item: &str) -> Option<(i64, u64, u64)> {
    let row = eventually("a row is read", || async {
        let response = http.get(&format!("/inventory/S1/items/{item}")).await;
        [200, 404].contains(&response.status).then_some(response)
    })
    .await;
    let number = |name: &str| row.body[name].as_u64();
    Some((row.body["available"].as_i64()?, number("reserved")?, number("lastSeq")?))
}

#[tokio::test]
async fn a_cluster_is_restored_from_a_full_and_an_incremental_backup() {
    let mut shop = Shop::open().await;
    shop.trade("a", 200).await;
    // The backup must cover both a snapshot and log entries written after it.
    for index in 0..3 {
        shop.cluster.http(index).post("/cluster/snapshot", json!({})).await.expect(200);
    }
    shop.trade("b", 50).await;
    let full = shop.back_up("full", &[]).await;
    assert_eq!(full["head"]["seq"], shop.seq().await);
    shop.trade("c", 50).await;
    let (since, before) = (shop.path("full"), shop.seq().await);
    let more = shop.back_up("more", &["--since", &since]).await;
    assert_eq!((&more["head"]["after-seq"], &more["head"]["seq"]), (&full["head"]["seq"], &json!(before)));
    assert!(more["sizeBytes"].as_u64() < full["sizeBytes"].as_u64(), "the incremental backup is smaller");
    let checked = run_offline(&["backup", "verify", &shop.path("more"), &shop.path("full")]).await;
    assert_eq!((&checked["seq"], &checked["violations"]), (&json!(before), &json!([])));
    assert_eq!((&checked["rows"], &checked["records"]), (&json!(300), &json!(before)));

    let (mut new_cluster, restored) = shop.restore("again", &["full", "more"], &[]).await;
    assert_eq!(restored["seq"], before);
    assert_consistent(&mut new_cluster, before).await;
    let old = shop.cluster.http(0).get("/cluster").await.body;
    let new = new_cluster.http(0).get("/cluster").await.body;
    assert_ne!(old["epoch"], new["epoch"], "a restore starts a new feed epoch");
    assert_eq!(old["digest"]["stock"], new["digest"]["stock"]);
    assert_eq!(old["digest"]["keys"], new["digest"]["keys"]);
    let stale = format!("/feed?after={}.{before}", old["epoch"].as_str().expect("an epoch"));
    new_cluster.http(1).get(&stale).await.expect_problem(409, "cursor_other_epoch");
    // The restored cluster accepts new writes.
    let body = json!({"qty": 1});
    new_cluster.leader_http().await.post("/inventory/S1/items/a-1/reserve", body).await.expect(201);
    assert_consistent(&mut new_cluster, before + 1).await;
}

#[tokio::test]
async fn point_in_time_restore_stops_at_the_requested_record_or_time() {
    let mut shop = Shop::open().await;
    shop.trade("a", 20).await;
    let (good, leader) = (shop.seq().await, shop.cluster.leader_http().await);
    let good_row = row(&leader, "a-7").await.expect("a row");
    let past = leader.get("/movements?after=0&limit=1000").await.body;
    let at = past["movements"].as_array().and_then(|all| all.last()).expect("a movement")["at"].clone();
    let at = at.as_str().expect("a time").to_owned();
    // Timestamps have millisecond resolution, and the next write must get a later one.
    eventually("a millisecond passes", || async { cluster_time(&leader).await.filter(|now| *now > at) })
        .await;
    let mistakes = (0..20).map(|row| {
        json!({"op": "adjust", "storeId": "S1", "itemId": format!("a-{row}"), "delta": -6, "reason": "a mistake"})
    });
    shop.post("/batch", json!({"commands": mistakes.collect::<Vec<_>>()})).await;
    assert_eq!(shop.seq().await, good + 20);
    shop.back_up("full", &[]).await;

    for (into, more) in [("by-seq", ["--seq", &good.to_string()]), ("by-time", ["--time", &at])] {
        let (mut new_cluster, _) = shop.restore(into, &["full"], &more).await;
        assert_consistent(&mut new_cluster, good).await;
        assert_eq!(row(&new_cluster.http(0), "a-7").await, Some(good_row), "{into}");
    }
    // This restore point is inside one log entry, between two of its commands.
    let (mut new_cluster, restored) =
        shop.restore("between", &["full"], &["--seq", &(good + 7).to_string()]).await;
    assert_eq!(restored["seq"], good + 7);
    assert_consistent(&mut new_cluster, good + 7).await;
    assert_eq!(row(&new_cluster.http(0), "a-7").await, Some(good_row));
    assert_eq!(row(&new_cluster.http(0), "a-6").await.map(|(available, ..)| available), Some(good_row.0 - 6));

    let (listing, full, into) = (new_cluster.listing(), shop.path("full"), shop.path("late"));
    let late = (good + 21).to_string();
    let end = format!("the backups end at record {}", good + 20);
    for (option, moment, expected) in [
        ("--seq", late.as_str(), end.as_str()),
        ("--time", "2020-01-01T00:00:00Z", "created after that time"),
    ] {
        let args = ["restore", "--cluster", &listing, "--into", &into, option, moment, &full];
        let (code, text) = holdfast(&["127.0.0.1:1"], &args).await;
        assert_eq!(code, 2, "{text}");
        assert!(text.contains(expected), "{text}");
        assert!(!Path::new(&into).exists(), "a failed restore leaves no directory");
    }
}

#[tokio::test]
async fn a_trimmed_cluster_is_restored_to_its_end_and_to_before_the_trim() {
    let mut shop = Shop::open().await;
    shop.trade("a", 20).await;
    let seq = shop.seq().await;
    let trimmed = shop.post("/ledger/trim", json!({"before": seq / 2})).await;
    assert_eq!(trimmed["oldestSeq"], seq / 2);
    shop.back_up("full", &[]).await;
    let checked = run_offline(&["backup", "verify", &shop.path("full")]).await;
    assert_eq!((&checked["seq"], &checked["violations"]), (&json!(seq), &json!([])));
    let (all, past): (&[&str], _) = (&[], (seq / 4).to_string());
    for (into, more, last) in [("end", all, seq), ("past", &["--seq", &past][..], seq / 4)] {
        let (mut new_cluster, restored) = shop.restore(into, &["full"], more).await;
        assert_eq!(restored["seq"], last);
        new_cluster.audit().await;
        // New movements continue the restored ledger without a gap.
        let http = new_cluster.leader_http().await;
        http.post("/inventory/S1/items/a-0/reserve", json!({"qty": 1})).await.expect(201);
        let next = http.get(&format!("/movements?after={last}")).await.expect(200);
        assert_eq!(next.body["movements"][0]["seq"], last + 1);
    }
}

/// Advances the cluster time with a refused command, which writes no movement, and returns that time.
async fn cluster_time(leader: &Http) -> Option<String> {
    leader
        .post("/inventory/S1/items/none/reserve", json!({"qty": 1}))
        .await
        .expect_problem(404, "unknown_item");
    let head = leader.get("/snapshot").await.text;
    let line: Value = serde_json::from_str(head.lines().next()?).ok()?;
    line["snapshot"]["at"].as_str().map(str::to_owned)
}

#[tokio::test]
async fn corrupt_truncated_and_mismatched_backups_are_rejected() {
    let mut shop = Shop::open().await;
    shop.trade("a", 5).await;
    shop.back_up("full", &[]).await;
    shop.trade("b", 5).await;
    let full = shop.path("full");
    shop.back_up("more", &["--since", &full]).await;
    let more = shop.path("more");
    shop.back_up("most", &["--since", &more]).await;
    let intact = std::fs::read(&full).expect("a backup");
    let mode = std::fs::metadata(&full).expect("a backup").permissions().mode();
    assert_eq!(mode & 0o077, 0, "a backup contains secrets, so only its owner may read it");
    let corrupt = shop.path("damaged");
    let size = intact.len();
    for offset in (0..size).step_by(size / 12) {
        let mut bytes = intact.clone();
        bytes[offset] ^= 4;
        std::fs::write(&corrupt, bytes).expect("a file");
        assert_eq!(holdfast(&["127.0.0.1:1"], &["backup", "verify", &corrupt]).await.0, 2, "byte {offset}");
        std::fs::write(&corrupt, &intact[..offset]).expect("a file");
        assert_eq!(holdfast(&["127.0.0.1:1"], &["backup", "verify", &corrupt]).await.0, 2, "{offset} bytes");
    }
    // These chains are invalid: one has no full backup, one has a gap, and one has a duplicate.
    let most = shop.path("most");
    for files in [&[&more][..], &[&full, &most], &[&full, &full]] {
        let args: Vec<&str> =
            ["backup", "verify"].into_iter().chain(files.iter().map(|file| file.as_str())).collect();
        let (code, text) = holdfast(&["127.0.0.1:1"], &args).await;
        assert_eq!(code, 2, "{text}");
    }
    assert_eq!(holdfast(&["127.0.0.1:1"], &["backup", "verify", &most, &full, &more]).await.0, 0);
    // An incremental backup cannot be based on another cluster's backup, and an existing file is not overwritten.
    let other = Cluster::start(1).await;
    let node = other.nodes[0].http_address.as_str();
    let (code, text) = holdfast(&[node], &["backup", &shop.path("other"), "--since", &full]).await;
    assert_eq!(code, 1, "{text}");
    assert!(text.contains("backup_base"), "{text}");
    assert_eq!(holdfast(&[node], &["backup", &full]).await.0, 2);
    assert_eq!(std::fs::read(&full).expect("a backup"), intact);
}
