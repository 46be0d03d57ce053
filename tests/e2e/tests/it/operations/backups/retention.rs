//! What the backup scheduler deletes: when its destination is full, when its newest chain is corrupt, and after a slip in `--keep`.
//! Also what a restore deletes when its destination is full.

use std::path::Path;
use std::time::Instant;

use holdfast_e2e::{Bucket, Quirks};
use holdfast_kit::scenario::backup::Shop;
use holdfast_kit::{SmallDisk, WAIT_LIMIT, binary};
use serde_json::Value;
use tokio::process::Command;

use super::history::until_doctor_says;
use super::schedule::Schedule;

const ONLY_FULL: &[&str] = &["--full-every", "1ms", "--self-contained"];

pub fn is_full(event: &Value) -> bool {
    event["made"].as_str().is_some_and(|name| name.contains("_full_"))
}

/// Starts `count` chains in `target`, and returns the names of their full backups.
async fn take_full_backups(shop: &Shop, target: &str, count: usize) -> Vec<String> {
    let mut schedule = Schedule::start(shop, target, ONLY_FULL);
    let mut names = Vec::new();
    while names.len() < count {
        names.push(schedule.until("a full backup", is_full).await["made"].as_str().unwrap().to_owned());
    }
    assert_eq!(schedule.stop().await, "");
    names
}

/// Runs the scheduler on a full destination until it has stored a full backup, and checks what it deleted and said.
async fn assert_recovers(shop: &Shop, target: &str, oldest: &str) {
    let mut schedule = Schedule::start(shop, target, ONLY_FULL);
    let first = schedule.until("a deletion", |event| event["made"].is_null()).await;
    assert_eq!(first["reason"], "full", "a deletion is announced first: {first}");
    assert_eq!(first["removing"].as_array().unwrap().last().unwrap(), oldest);
    schedule.until("a full backup", is_full).await;
    until_doctor_says(shop, &["backups_evicted", "deleted within --keep 14days"]).await;
    let errors = schedule.stop().await;
    assert!(errors.contains("the destination is full"), "{errors}");
    let (code, text) = shop.run(&["backup", "verify", target]).await;
    assert!(code == 0 && !text.contains(oldest), "{text}");

    let schedule = Schedule::start(shop, target, &["--keep", "13d"]);
    until_doctor_says(shop, &["backups_evicted", "deleted within --keep 13days"]).await;
    assert_eq!(shop.run(&["doctor"]).await.0, 1, "the failure outlasts a restart");
    schedule.stop().await;
    let schedule = Schedule::start(shop, target, &["--keep", "1ms", "--accept-data-loss"]);
    let begun = Instant::now();
    while shop.run(&["doctor"]).await.0 != 0 {
        assert!(begun.elapsed() < WAIT_LIMIT, "a --keep that the remaining backups cover ends the failure");
    }
    schedule.stop().await;
}

/// Runs the scheduler until it reports `expected`, and checks that it has deleted nothing.
async fn assert_deletes_nothing(shop: &Shop, target: &str, flags: &[&str], expected: &str) {
    let (_, before) = shop.run(&["backup", "verify", target]).await;
    let mut schedule = Schedule::start(shop, target, flags);
    schedule.until_error(expected).await;
    schedule.kill().await;
    let (code, after) = shop.run(&["backup", "verify", target]).await;
    assert_eq!(code, 0, "{after}");
    assert!(
        before.lines().filter(|line| line.starts_with("0000")).all(|name| after.contains(name)),
        "{after}"
    );
}

async fn shop_on_a_small_disk() -> Option<(Shop, SmallDisk, String)> {
    let mut shop = Shop::with_one_node().await;
    let target = shop.path("disk");
    let disk = SmallDisk::mount(Path::new(&target), 1).await?;
    shop.wrapper = disk.inside();
    shop.trade("a", 300).await;
    Some((shop, disk, target))
}

async fn fill(disk: &SmallDisk, dir: &str) {
    let inside = disk.inside();
    let mut dd = Command::new(&inside[0]);
    let output =
        dd.args(&inside[1..]).args(["dd", "if=/dev/zero", &format!("of={dir}/other")]).output().await;
    assert!(!output.unwrap().status.success(), "dd ends only when the disk is full");
}

#[tokio::test]
async fn a_full_directory_loses_its_oldest_chain_and_backups_continue() {
    let Some((shop, disk, target)) = shop_on_a_small_disk().await else { return };
    let fulls = take_full_backups(&shop, &target, 3).await;
    fill(&disk, &target).await;
    assert_recovers(&shop, &target, &fulls[0]).await;
}

#[tokio::test]
async fn a_full_directory_keeps_its_only_chain() {
    let Some((mut shop, disk, target)) = shop_on_a_small_disk().await else { return };
    let mut schedule = Schedule::start(&shop, &target, &[]);
    schedule.reaches(shop.seq().await).await;
    schedule.stop().await;
    fill(&disk, &target).await;
    assert_deletes_nothing(&shop, &target, ONLY_FULL, "the last good chain is never deleted").await;
}

#[tokio::test]
async fn nothing_is_deleted_for_a_backup_that_could_not_fit_anyway() {
    let Some((mut shop, disk, target)) = shop_on_a_small_disk().await else { return };
    take_full_backups(&shop, &target, 2).await;
    fill(&disk, &target).await;
    shop.trade("b", 2000).await;
    assert_deletes_nothing(&shop, &target, ONLY_FULL, "would not free enough").await;
}

#[tokio::test]
async fn a_bucket_over_its_quota_loses_its_oldest_chain_and_backups_continue() {
    let Some(bucket) = Bucket::start(Quirks::default()).await else { return };
    let (mut shop, target) = (Shop::with_one_node().await, "s3://backups/shop");
    shop.variables = bucket.variables();
    shop.trade("a", 300).await;
    let fulls = take_full_backups(&shop, target, 3).await;
    bucket.limit_to_current_size().await;
    assert_recovers(&shop, target, &fulls[0]).await;
}

#[tokio::test]
async fn an_expired_chain_is_kept_until_a_newer_one_passes_verification() {
    let mut shop = Shop::with_one_node().await;
    shop.trade("a", 20).await;
    let target = shop.path("");
    let oldest = take_full_backups(&shop, &target, 2).await.remove(0);
    for entry in std::fs::read_dir(&target).unwrap().map(Result::unwrap) {
        let name = entry.file_name().into_string().unwrap();
        if name.contains("_full_") && name != oldest {
            let bytes = std::fs::read(entry.path()).unwrap();
            std::fs::write(entry.path(), &bytes[..bytes.len() - 20]).unwrap();
        }
    }
    let mut schedule = Schedule::start(&shop, &target, &["--keep", "1ms", "--accept-data-loss"]);
    let is_oldest = |event: &Value| event["removed"] == oldest.as_str();
    let first = schedule.until("a full backup", |event| is_full(event) || is_oldest(event)).await;
    assert!(is_full(&first), "the only good chain was deleted: {first}");
    schedule.until("the expired chain is deleted", is_oldest).await;
    assert!(schedule.stop().await.contains("ends too early"));
}

#[tokio::test]
async fn a_keep_with_the_wrong_unit_deletes_history_only_when_confirmed() {
    let mut shop = Shop::with_one_node().await;
    shop.trade("a", 20).await;
    let target = shop.path("");
    let fulls = take_full_backups(&shop, &target, 3).await;
    assert_deletes_nothing(&shop, &target, &["--keep", "14ms"], "--keep 14ms would delete the backups from")
        .await;
    let as_frequent = ["--full-every", "10ms", "--keep", "14ms"];
    assert_deletes_nothing(&shop, &target, &as_frequent, "--keep 14ms would delete the backups from").await;
    let mut schedule = Schedule::start(&shop, &target, &["--keep", "14ms", "--accept-data-loss"]);
    let first = schedule.until("a deletion", |event| event["made"].is_null()).await;
    assert_eq!(first["reason"], "expired", "a deletion is announced first: {first}");
    schedule.until("the oldest chain is deleted", |event| event["removed"] == fulls[0].as_str()).await;
    assert_eq!(schedule.stop().await, "");
}

#[tokio::test]
async fn a_restore_that_ran_out_of_space_or_was_killed_can_be_run_again() {
    let Some((mut shop, disk, into)) = shop_on_a_small_disk().await else { return };
    shop.back_up("full", &[]).await;
    let (full, members) = (shop.path("full"), (1..=40).map(|id| format!("{id}=n{id}:1/n{id}:2")));
    let members = Vec::from_iter(members).join(",");
    let restore = ["restore", &full, "--into", &into, "--cluster", &members];
    let listed = async || {
        let inside = disk.inside();
        let output = Command::new(&inside[0]).args(&inside[1..]).args(["ls", &into]).output().await;
        String::from_utf8(output.unwrap().stdout).unwrap()
    };
    let (code, text) = shop.run(&restore).await;
    assert!(code == 2 && text.contains("No space left"), "{text}");
    assert_eq!(listed().await, "");

    let into = shop.path("large");
    std::fs::create_dir_all(format!("{into}/node-1.partial/stale")).unwrap();
    let (code, text) = shop.run(&["restore", &full, "--into", &into, "--cluster", "1=n1:1/n1:2"]).await;
    assert_eq!(code, 0, "{text}");
    let exists = |name: &str| Path::new(&into).join(name).exists();
    assert_eq!(["node-1", "node-1/stale", "node-1.partial"].map(exists), [true, false, false]);
}

/// Returns the default of a flag, as a number of its own unit, from a program's help.
async fn default_of(program: &str, command: &[&str], flag: &str, unit: &str) -> u64 {
    let help = Command::new(binary(program)).args(command).arg("--help").output().await.unwrap().stdout;
    let help = Vec::from_iter(String::from_utf8(help).unwrap().split_whitespace()).join(" ");
    let default = help.split_once(&format!("{flag} <")).unwrap().1.split_once("[default: ").unwrap().1;
    default.split_once(&format!("{unit}]")).unwrap().0.parse().unwrap()
}

#[tokio::test]
async fn agents_keep_the_events_since_the_oldest_backup_by_default() {
    /// The time between choosing a backup and starting the restored cluster, during which the old one may still run.
    const MARGIN_DAYS: u64 = 5;
    let schedule = ["backup", "schedule"];
    let keep_days = default_of("holdfast", &schedule, "--keep", "d").await;
    let chain_days = default_of("holdfast", &schedule, "--full-every", "h").await.div_ceil(24);
    let agent_days = default_of("holdfast-agent", &[], "--keep-days", "").await;
    assert!(agent_days >= keep_days + chain_days + MARGIN_DAYS, "agents keep {agent_days} days");
}
