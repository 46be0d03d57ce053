//! Records the directory of `holdfast backup schedule`, whose full backups keep their ledger in history files.

use std::process::Stdio;

use holdfast_kit::WAIT_LIMIT;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader};

use super::recording::Recording;

/// The directory's name in the fixture.
pub const DIR: &str = "scheduled";

/// Runs the scheduler until it has written a full backup, with its history file.
pub async fn take_full(recording: &Recording<'_>) -> String {
    take(recording, "1ms", true).await
}

/// Runs the scheduler until it has continued the newest chain.
pub async fn take_incremental(recording: &Recording<'_>) -> String {
    take(recording, "24h", false).await
}

/// Returns the path of the new backup, relative to the fixture.
async fn take(recording: &Recording<'_>, full_every: &str, is_full: bool) -> String {
    std::fs::create_dir_all(recording.dir().join(DIR)).expect("a folder");
    let args = ["-o", "json", "backup", "schedule", "--to", DIR, "--every", "2s", "--full-every", full_every];
    let mut scheduler = recording.cli.command(&args).stdout(Stdio::piped()).spawn().expect("the CLI starts");
    let mut events = BufReader::new(scheduler.stdout.take().expect("its output")).lines();
    let made = async {
        loop {
            let line = events.next_line().await.expect("text").expect("the scheduler is running");
            let event: Value = serde_json::from_str(&line).expect("JSON");
            if let Some(name) = event["made"].as_str().filter(|name| name.contains("_full_") == is_full) {
                return format!("{DIR}/{name}");
            }
        }
    };
    let path = tokio::time::timeout(WAIT_LIMIT, made).await.expect("the scheduler takes a backup");
    scheduler.kill().await.expect("the scheduler ends");
    path
}

/// Returns each chain with the release's verification of it.
pub async fn verify(recording: &Recording<'_>, chains: &[Vec<String>]) -> Value {
    let mut verified = Vec::new();
    for chain in chains {
        let args = Vec::from_iter(["backup", "verify"].into_iter().chain(chain.iter().map(String::as_str)));
        verified.push(json!({"files": chain, "verified": recording.cli.json(&args).await}));
    }
    json!(verified)
}
