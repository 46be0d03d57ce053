//! Scheduled backups, to a directory and to S3.

use std::path::Path;
use std::process::Stdio;

use holdfast_e2e::{Bucket, Quirks};
use holdfast_kit::scenario::backup::{Shop, assert_consistent, holdfast, run_offline, run_offline_with};
use holdfast_kit::{ADMIN_KEY, Cluster, WAIT_LIMIT};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

/// A running `holdfast backup schedule` process.
pub struct Schedule {
    child: Child,
    events: Lines<BufReader<ChildStdout>>,
}

impl Schedule {
    pub fn start(shop: &Shop, target: &str, more: &[&str]) -> Self {
        let mut command = shop.command();
        command.args(["-o", "json", "backup", "schedule", "--to", target, "--every", "1s"]).args(more);
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("the command runs");
        let events = BufReader::new(child.stdout.take().expect("stdout is piped")).lines();
        Self { child, events }
    }

    /// Waits for a JSON event on standard output that satisfies `is_match`, and returns it.
    pub async fn until(&mut self, what: &str, is_match: impl Fn(&Value) -> bool) -> Value {
        let found = tokio::time::timeout(WAIT_LIMIT, async {
            loop {
                let line = self.events.next_line().await.expect("text").expect("the scheduler is running");
                let event = serde_json::from_str(&line).unwrap_or_else(|error| panic!("{error}: {line}"));
                if is_match(&event) {
                    return event;
                }
            }
        });
        found.await.unwrap_or_else(|_| panic!("timed out waiting for: {what}"))
    }

    /// Waits for a line on standard error that contains `part`.
    pub async fn until_error(&mut self, part: &str) {
        let mut errors = BufReader::new(self.child.stderr.as_mut().expect("stderr is piped")).lines();
        let found = tokio::time::timeout(WAIT_LIMIT, async {
            while !errors.next_line().await.expect("text").expect("the scheduler is running").contains(part) {
            }
        });
        found.await.unwrap_or_else(|_| panic!("timed out waiting for: {part}"));
    }

    pub async fn kill(mut self) {
        self.child.kill().await.expect("the scheduler is killed");
    }

    /// Waits for a backup that ends at record `seq`, and returns its name.
    pub async fn reaches(&mut self, seq: u64) -> String {
        let made = self.until("a backup", |event| event["seq"] == seq).await;
        made["made"].as_str().expect("a name").to_owned()
    }

    /// Stops the scheduler with SIGTERM, and returns its standard error.
    pub async fn stop(mut self) -> String {
        let pid = self.child.id().expect("the scheduler is running").to_string();
        assert!(Command::new("kill").arg(&pid).status().await.expect("kill runs").success());
        let mut errors = String::new();
        self.child.stderr.take().expect("stderr is piped").read_to_string(&mut errors).await.expect("text");
        assert!(self.child.wait().await.expect("the scheduler exits").success(), "{errors}");
        errors
    }
}

#[tokio::test]
async fn scheduled_backups_retry_resume_prune_and_detect_a_gap_in_the_chain() {
    let mut shop = Shop::open().await;
    shop.trade("a", 20).await;
    let (target, first) = (shop.path("place"), shop.seq().await);
    let mut schedule = Schedule::start(&shop, &target, &[]);
    let mut errors = BufReader::new(schedule.child.stderr.take().expect("stderr is piped")).lines();
    let error = errors.next_line().await.expect("text").expect("an error for the missing directory");
    assert!(error.contains("tried again") && error.contains("place"), "{error}");
    std::fs::create_dir(&target).expect("a directory");
    assert!(schedule.reaches(first).await.contains("_full_"));
    schedule.child.kill().await.expect("the scheduler is killed");
    assert_eq!(errors.next_line().await.expect("text"), None, "the error is logged only once");

    // A restarted scheduler continues the existing chain with an incremental backup.
    shop.trade("b", 5).await;
    let second = shop.seq().await;
    let mut schedule = Schedule::start(&shop, &target, &[]);
    let more = schedule.reaches(second).await;
    assert!(!more.contains("_full_"));
    assert_eq!(schedule.stop().await, "");
    let checked = run_offline(&["backup", "verify", &format!("{target}/{more}")]).await;
    assert_eq!(checked["seq"], second, "verifying an incremental backup includes its base");
    let (mut new_cluster, restored) = shop.restore("again", &["place"], &["--seq", &first.to_string()]).await;
    assert_eq!(restored["seq"], first);
    assert_consistent(&mut new_cluster, first).await;

    // A new full backup starts a new chain, and the old chain is deleted once no retained backup depends on it.
    let mut schedule = Schedule::start(&shop, &target, &["--full-every", "1s", "--keep", "1s"]);
    schedule
        .until("the first is removed", |event| {
            event["removed"].as_str().is_some_and(|name| name.starts_with("000001_"))
        })
        .await;
    assert_eq!(schedule.stop().await, "");
    let (code, text) = holdfast(&["127.0.0.1:1"], &["backup", "verify", &target]).await;
    assert_eq!(code, 0, "{text}");
    assert!(!text.contains("000001_") && text.contains(&format!("ends at record {second}")), "{text}");

    // With a gap in the chain, verify and restore must fail instead of silently using only the backups before the gap.
    let after_gap = Path::new(&target).join("900000_2026-11-24T130500Z_900000_900001");
    std::fs::write(after_gap, "").expect("a file");
    let (code, text) = holdfast(&["127.0.0.1:1"], &["backup", "verify", &target]).await;
    assert_eq!(code, 2, "{text}");
    assert!(text.contains("a backup is missing before 900000_"), "{text}");
    let into = shop.path("without");
    let restore = ["restore", "--cluster", "1=127.0.0.1:1/127.0.0.1:2", "--into", &into];
    let (code, text) = holdfast(&["127.0.0.1:1"], &[&restore[..], &[target.as_str()]].concat()).await;
    assert_eq!(code, 2, "{text}");
    let (_, last) = text.trim().rsplit_once(' ').expect("the error names the last usable backup");
    let restored = run_offline(&[&restore[..], &[last]].concat()).await;
    assert_eq!(restored["seq"], second);
}

#[tokio::test]
async fn a_rejected_api_key_does_not_end_the_backup_chain() {
    let mut shop = Shop::of(Cluster::start_with_auth(1, &[]).await);
    shop.variables = vec![("HOLDFAST_API_KEY", ADMIN_KEY.to_owned())];
    shop.trade("a", 1).await;
    let (target, seq) = (shop.path("place"), shop.seq().await);
    std::fs::create_dir(&target).expect("a directory");
    let mut schedule = Schedule::start(&shop, &target, &[]);
    schedule.reaches(seq).await;
    assert_eq!(schedule.stop().await, "");
    shop.variables = vec![("HOLDFAST_API_KEY", "another".to_owned())];
    let mut schedule = Schedule::start(&shop, &target, &[]);
    let mut errors = BufReader::new(schedule.child.stderr.take().expect("stderr is piped")).lines();
    let error = errors.next_line().await.expect("text").expect("an authentication error");
    assert!(error.contains("unauthenticated"), "{error}");
    schedule.child.kill().await.expect("the scheduler is killed");
    assert_eq!(
        schedule.events.next_line().await.expect("text"),
        None,
        "the end of the chain is not reported"
    );
}

#[tokio::test]
async fn scheduled_backups_are_stored_in_s3_and_restored_from_it() {
    let Some(bucket) = Bucket::start(Quirks::default()).await else { return };
    let mut shop = Shop::open().await;
    shop.variables = bucket.variables();
    let target = "s3://backups/of/the-shop";
    shop.trade("a", 20).await;
    let first = shop.seq().await;
    let mut schedule = Schedule::start(&shop, target, &[]);
    assert!(schedule.reaches(first).await.contains("_full_"));
    shop.trade("b", 5).await;
    let second = shop.seq().await;
    assert!(!schedule.reaches(second).await.contains("_full_"));
    assert_eq!(schedule.stop().await, "");
    let checked = run_offline_with(&shop.variables, &["backup", "verify", target]).await;
    assert_eq!((&checked["seq"], &checked["violations"]), (&json!(second), &json!([])));
    let (mut new_cluster, _) = shop.restore("again", &[target], &["--seq", &(first + 1).to_string()]).await;
    assert_consistent(&mut new_cluster, first + 1).await;
}
