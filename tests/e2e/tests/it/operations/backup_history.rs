//! Scheduled backups copy the ledger once, into history files that their full backups share.

use std::path::PathBuf;

use holdfast_kit::scenario::backup::{Shop, assert_consistent, run_offline};
use serde_json::json;

use super::backup::Schedule;
use super::backup_retention::is_full;

/// Trades, and runs the scheduler until it has a full backup of that. Returns its name, and what the scheduler warned of.
async fn back_up_a_day(shop: &mut Shop, day: &str, flags: &[&str]) -> (String, String) {
    shop.trade(day, 20).await;
    let seq = shop.seq().await;
    let mut schedule = Schedule::start(shop, &shop.path(""), &[&["--full-every", "1ms"], flags].concat());
    let made = schedule.until("a full backup", |event| is_full(event) && event["seq"] == seq).await;
    (made["made"].as_str().unwrap().to_owned(), schedule.stop().await)
}

/// The files that begin a series.
fn first_history_files(dir: &str) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path());
    paths.filter(|path| path.to_string_lossy().ends_with("_start")).collect()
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
async fn a_lost_history_file_is_reported_and_the_ledger_is_copied_again() {
    let mut shop = Shop::with_one_node().await;
    back_up_a_day(&mut shop, "a", &[]).await;
    let (broken, _) = back_up_a_day(&mut shop, "b", &[]).await;
    let lost = first_history_files(&shop.path("")).remove(0);
    std::fs::remove_file(&lost).unwrap();
    let (code, text) = shop.run(&["backup", "verify", &shop.path(&broken)]).await;
    let pattern = lost.file_name().unwrap().to_str().unwrap().replace("_start", "_*");
    assert!(code == 2 && text.contains(&format!("{pattern}, which is not beside it")), "{text}");

    let (repaired, warnings) = back_up_a_day(&mut shop, "c", &[]).await;
    assert!(warnings.contains("the ledger is copied again"), "{warnings}");
    assert_eq!(run_offline(&["backup", "verify", &shop.path(&repaired)]).await["violations"], json!([]));

    let (alone, _) = back_up_a_day(&mut shop, "d", &["--self-contained"]).await;
    let elsewhere = tempfile::NamedTempFile::new().unwrap();
    std::fs::copy(shop.path(&alone), &elsewhere).unwrap();
    assert_eq!(
        run_offline(&["backup", "verify", elsewhere.path().to_str().unwrap()]).await["seq"],
        shop.seq().await
    );
}
