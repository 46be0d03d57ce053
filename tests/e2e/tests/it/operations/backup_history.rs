//! Scheduled backups copy the ledger once, into history files that their full backups share.

use std::path::{Path, PathBuf};

use holdfast_e2e::Bucket;
use holdfast_kit::scenario::backup::{Shop, assert_consistent, run_offline};
use serde_json::{Value, json};

use super::backup::Schedule;
use super::backup_retention::is_full;

/// The mock reads the region from this, and checks no signature.
const MOCK_AUTHORIZATION: &str =
    "AWS4-HMAC-SHA256 Credential=someone/20260101/us-east-1/s3/aws4_request, SignedHeaders=host, Signature=0";

/// Trades, and runs the scheduler until it has a full backup of that. Returns its name, and what the scheduler warned of.
pub async fn back_up_a_day(shop: &mut Shop, day: &str, flags: &[&str]) -> (String, String) {
    shop.trade(day, 20).await;
    let seq = shop.seq().await;
    let mut schedule = Schedule::start(shop, &shop.path(""), &[&["--full-every", "1ms"], flags].concat());
    let made = schedule.until("a full backup", |event| is_full(event) && event["seq"] == seq).await;
    (made["made"].as_str().unwrap().to_owned(), schedule.stop().await)
}

/// The files that begin a series.
pub fn first_history_files(dir: &str) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    paths.filter(|path| path.to_string_lossy().ends_with("_start")).collect()
}

/// Flips one bit in the middle of what follows the header line.
pub fn flip_a_bit(path: &Path) {
    let mut bytes = std::fs::read(path).unwrap();
    let middle = usize::midpoint(bytes.iter().position(|&byte| byte == b'\n').unwrap(), bytes.len());
    bytes[middle] ^= 1;
    std::fs::write(path, bytes).unwrap();
}

/// Waits until `doctor` prints all of `parts`.
async fn until_doctor_says(shop: &Shop, parts: &[&str]) {
    let begun = std::time::Instant::now();
    loop {
        let (_, text) = shop.run(&["-o", "json", "doctor"]).await;
        if parts.iter().all(|part| text.contains(part)) {
            return;
        }
        assert!(begun.elapsed() < holdfast_kit::WAIT_LIMIT, "{parts:?}: {text}");
    }
}

pub fn is_repair(event: &Value) -> bool {
    event["repaired"].is_string()
}

#[tokio::test]
async fn the_whole_ledger_is_restored_after_the_chains_that_copied_it_have_expired() {
    let mut shop = Shop::with_one_node().await;
    let (first, _) = back_up_a_day(&mut shop, "a", &[]).await;
    for day in ["b", "c", "d"] {
        assert_eq!(back_up_a_day(&mut shop, day, &[]).await.1, "");
    }
    let mut schedule = Schedule::start(&shop, &shop.path(""), &["--keep", "1ms", "--accept-data-loss"]);
    schedule.until("the first chain is deleted", |event| event["removed"] == first.as_str()).await;
    assert_eq!(schedule.stop().await, "");
    assert_eq!(first_history_files(&shop.path("")).len(), 1);
    let seq = shop.seq().await;
    let (mut restored, _) = shop.restore("again", &[""], &[]).await;
    assert_consistent(&mut restored, seq).await;
}

#[tokio::test]
async fn a_lost_or_corrupt_history_file_is_repaired_for_older_backups_too_and_doctor_is_told() {
    let mut shop = Shop::with_one_node().await;
    back_up_a_day(&mut shop, "a", &[]).await;
    let (broken, _) = back_up_a_day(&mut shop, "b", &[]).await;
    let lost = first_history_files(&shop.path("")).remove(0);
    std::fs::remove_file(&lost).unwrap();
    let (code, text) = shop.run(&["backup", "verify", &shop.path(&broken)]).await;
    let pattern = lost.file_name().unwrap().to_str().unwrap().replace("_start", "_*");
    assert!(code == 2 && text.contains(&format!("{pattern}, which is not beside it")), "{text}");

    let (repaired, warnings) = back_up_a_day(&mut shop, "c", &[]).await;
    assert!(warnings.contains(&format!("{pattern} is missing")), "{warnings}");
    for name in [&broken, &repaired] {
        assert_eq!(run_offline(&["backup", "verify", &shop.path(name)]).await["violations"], json!([]));
    }

    // The second file of the series has a predecessor and a successor.
    let paths = std::fs::read_dir(shop.path("")).unwrap().map(|entry| entry.unwrap().path());
    let after_first = format!("_{}-", pattern.split('_').nth(2).unwrap());
    let second = paths.filter(|path| path.to_string_lossy().contains(&after_first)).last().unwrap();
    flip_a_bit(&second);
    assert_eq!(shop.run(&["backup", "verify", &shop.path(&broken)]).await.0, 2);
    let mut schedule = Schedule::start(&shop, &shop.path(""), &["--check-within", "1s"]);
    let event = schedule.until("a repair", is_repair).await;
    assert_eq!(event["repaired"], second.file_name().unwrap().to_str().unwrap());
    until_doctor_says(&shop, &["backup_damaged", "repaired from the cluster", "(corrupt)"]).await;
    schedule.stop().await;
    let (code, text) = shop.run(&["backup", "verify", &shop.path("")]).await;
    assert_eq!(code, 0, "{text}");

    let schedule = Schedule::start(&shop, &shop.path("unmounted"), &[]);
    until_doctor_says(&shop, &["backup_failing", "unmounted"]).await;
    schedule.stop().await;

    let (alone, _) = back_up_a_day(&mut shop, "d", &["--self-contained"]).await;
    let elsewhere = tempfile::NamedTempFile::new().unwrap();
    std::fs::copy(shop.path(&alone), &elsewhere).unwrap();
    assert_eq!(
        run_offline(&["backup", "verify", elsewhere.path().to_str().unwrap()]).await["seq"],
        shop.seq().await
    );
}

#[tokio::test]
async fn files_in_glacier_count_as_lost_and_backups_and_pruning_continue() {
    let Some(bucket) = Bucket::start().await else { return };
    let (mut shop, target) = (Shop::with_one_node().await, "s3://backups/shop");
    shop.variables = bucket.variables();
    shop.trade("a", 20).await;
    let mut schedule = Schedule::start(&shop, target, &[]);
    let history =
        schedule.until("a history file", |event| event["history"].is_string()).await["history"].take();
    let first = schedule.until("a full backup", is_full).await["made"].take();
    schedule.stop().await;
    let archive = async |name: &Value| {
        let path = format!("/backups/shop/{}", name.as_str().unwrap());
        let client = reqwest::Client::builder().no_proxy().build().unwrap();
        let copy = client.put(format!("{}{path}", bucket.variables()[0].1)).header("x-amz-copy-source", path);
        let copy = copy.header("x-amz-storage-class", "GLACIER").header("authorization", MOCK_AUTHORIZATION);
        copy.send().await.unwrap().error_for_status().unwrap();
    };

    archive(&history).await;
    let mut schedule = Schedule::start(&shop, target, &["--full-every", "1ms"]);
    assert_eq!(schedule.until("a repair", is_repair).await["repaired"], history);
    schedule.until("a full backup", is_full).await;
    assert!(schedule.stop().await.contains("remove the lifecycle rule"));
    let (code, text) = shop.run(&["backup", "verify", target]).await;
    assert_eq!(code, 0, "{text}");

    archive(&first).await;
    let mut schedule = Schedule::start(&shop, target, &["--keep", "1ms", "--accept-data-loss"]);
    schedule.until("the archived backup is deleted", |event| event["removed"] == first).await;
    schedule.stop().await;
    let (code, text) = shop.run(&["backup", "verify", target]).await;
    assert_eq!(code, 0, "{text}");
}
