//! Scheduled backups copy the ledger once, into history files that their full backups share.

use std::path::{Path, PathBuf};

use holdfast_e2e::{Bucket, Quirks};
use holdfast_kit::scenario::backup::{Shop, assert_consistent, run_offline};
use reqwest::Method;
use serde_json::{Value, json};

use super::retention::is_full;
use super::schedule::Schedule;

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
pub async fn until_doctor_says(shop: &Shop, parts: &[&str]) {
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
    until_doctor_says(&shop, &["backup_repaired", "repaired from the cluster", "(corrupt)"]).await;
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
    let Some(bucket) = Bucket::start(Quirks::default()).await else { return };
    let (mut shop, target) = (Shop::with_one_node().await, "s3://backups/shop");
    shop.variables = bucket.variables();
    shop.trade("a", 20).await;
    let mut schedule = Schedule::start(&shop, target, &[]);
    let history =
        schedule.until("a history file", |event| event["history"].is_string()).await["history"].take();
    let first = schedule.until("a full backup", is_full).await["made"].take();
    schedule.stop().await;
    let archive =
        |name: &Value| bucket.change(|quirks| quirks.archived.push(name.as_str().unwrap().to_owned()));

    archive(&history);
    let mut schedule = Schedule::start(&shop, target, &["--full-every", "1ms"]);
    assert_eq!(schedule.until("a repair", is_repair).await["repaired"], history);
    schedule.until("a full backup", is_full).await;
    assert!(schedule.stop().await.contains("remove the lifecycle rule"));
    let (code, text) = shop.run(&["backup", "verify", target]).await;
    assert_eq!(code, 0, "{text}");

    archive(&first);
    let mut schedule = Schedule::start(&shop, target, &["--keep", "1ms", "--accept-data-loss"]);
    schedule.until("the archived backup is deleted", |event| event["removed"] == first).await;
    schedule.stop().await;
    let (code, text) = shop.run(&["backup", "verify", target]).await;
    assert_eq!(code, 0, "{text}");
}

#[tokio::test]
async fn a_bucket_like_google_cloud_storage_is_locked_repaired_and_pruned_without_options() {
    let Some(bucket) = Bucket::start(Quirks { is_like_google: true, ..Quirks::default() }).await else {
        return;
    };
    let (mut shop, target) = (Shop::with_one_node().await, "s3://backups/shop");
    shop.variables = bucket.variables();
    shop.trade("a", 20).await;
    let mut schedule = Schedule::start(&shop, target, &[]);
    let history =
        schedule.until("a history file", |event| event["history"].is_string()).await["history"].take();
    let first = schedule.until("a full backup", is_full).await["made"].take();
    shop.trade("b", 5).await;
    schedule.reaches(shop.seq().await).await;
    assert_eq!(schedule.stop().await, "");
    assert_eq!(bucket.send(Method::HEAD, "shop/in-use").await, 404, "the lease is released");

    assert_eq!(bucket.send(Method::DELETE, &format!("shop/{}", history.as_str().unwrap())).await, 204);
    let mut schedule = Schedule::start(&shop, target, &[]);
    assert_eq!(schedule.until("a repair", is_repair).await["history"], history);
    assert!(schedule.stop().await.contains("is missing"));

    let mut schedule = Schedule::start(&shop, target, &["--full-every", "1ms", "--keep", "1ms"]);
    schedule.until("the first chain is deleted", |event| event["removed"] == first).await;
    assert_eq!(schedule.stop().await, "");
    assert_eq!(bucket.send(Method::HEAD, &format!("shop/{}", first.as_str().unwrap())).await, 404);
    let (code, text) = shop.run(&["backup", "verify", target]).await;
    assert_eq!(code, 0, "{text}");
}

#[tokio::test]
async fn a_huge_checks_file_is_replaced_and_backups_continue() {
    let mut shop = Shop::with_one_node().await;
    back_up_a_day(&mut shop, "a", &[]).await;
    for name in ["checks.json", "in-use"] {
        std::fs::File::create(shop.path(name)).unwrap().set_len(1 << 40).unwrap();
    }
    let mut schedule = Schedule::start(&shop, &shop.path(""), &[]);
    for _ in 0..2 {
        schedule.until("a backup", |event| event["made"].is_string()).await;
    }
    let warnings = schedule.stop().await;
    assert!(warnings.contains("checks.json has more than") && warnings.lines().count() == 1, "{warnings}");
    assert!(std::fs::metadata(shop.path("checks.json")).unwrap().len() < 10_000);
}
