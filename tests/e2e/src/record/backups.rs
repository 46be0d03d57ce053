//! Records backups, both plain and encrypted: single files, and the directories of `holdfast backup schedule`, whose full backups keep
//! their ledger in history files.

use std::process::Stdio;

use holdfast_kit::WAIT_LIMIT;
use holdfast_kit::compat::fixture::IDENTITY;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader};

use super::recording::Recording;

/// A key pair from `age-keygen`, for tests only.
const SECRET_KEY: &str = "AGE-SECRET-KEY-15CZX8QR5PR9TNL2KNXY60FA3RKKRKZJ6EP3WU9FKSLFZ8LSZYP8QJ9GL96\n";
const RECIPIENT: &str = "age1glthjqj3ayt0u9ta7xwryvkpzl8udey6rf76dtarzh9fhssdyqfqkxpx9e";

/// The backups of one form, plain or encrypted.
pub struct Backups {
    /// The start of every file's and directory's name.
    prefix: &'static str,
    write_flags: &'static [&'static str],
    read_flags: &'static [&'static str],
    /// The chains of the schedule, as paths relative to the fixture.
    scheduled: Vec<Vec<String>>,
}

impl Backups {
    pub const fn plain() -> Self {
        Self { prefix: "", write_flags: &[], read_flags: &[], scheduled: Vec::new() }
    }

    /// Also writes the identity that decrypts them.
    pub fn encrypted(recording: &Recording<'_>) -> Self {
        std::fs::write(recording.dir().join(IDENTITY), SECRET_KEY).expect("the identity is written");
        Self {
            prefix: "encrypted-",
            write_flags: &["--encrypt-to", RECIPIENT],
            read_flags: &["--identity", IDENTITY],
            scheduled: Vec::new(),
        }
    }

    /// Writes the full backup `name`, and starts a chain of the schedule.
    pub async fn take_full(&mut self, recording: &Recording<'_>, name: &str) {
        recording.cli.json(&[&["backup", &self.path(name)], self.write_flags].concat()).await;
        self.scheduled.push(vec![self.run_scheduler(recording, "1ms", true).await]);
    }

    /// Continues the schedule's chain, and that of `full.backup`.
    pub async fn take_incremental(&mut self, recording: &Recording<'_>) {
        let made = self.run_scheduler(recording, "24h", false).await;
        self.scheduled.last_mut().expect("a full backup").push(made);
        let [file, full] = ["incremental.backup", "full.backup"].map(|name| self.path(name));
        recording.cli.json(&[&["backup", &file, "--since", &full], self.write_flags].concat()).await;
    }

    /// The names of all files and directories.
    pub fn paths(&self) -> [String; 4] {
        ["full.backup", "incremental.backup", "final.backup", "scheduled"].map(|name| self.path(name))
    }

    /// Returns the chains of single files, each with the release's verification of it.
    pub async fn verify_files(&self, recording: &Recording<'_>) -> Vec<Value> {
        let [full, incremental, last, _] = self.paths();
        self.verify(recording, &[vec![full, incremental], vec![last]]).await
    }

    /// Returns the chains of the schedule, each with the release's verification of it.
    pub async fn verify_scheduled(&self, recording: &Recording<'_>) -> Vec<Value> {
        self.verify(recording, &self.scheduled).await
    }

    async fn verify(&self, recording: &Recording<'_>, chains: &[Vec<String>]) -> Vec<Value> {
        let mut verified = Vec::new();
        for chain in chains {
            let files = Vec::from_iter(chain.iter().map(String::as_str));
            let args = [&["backup", "verify"], self.read_flags, &files].concat();
            verified.push(json!({"files": chain, "verified": recording.cli.json(&args).await}));
        }
        verified
    }

    fn path(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }

    /// Runs the scheduler until it has written a backup of that kind, and returns the backup's path.
    async fn run_scheduler(&self, recording: &Recording<'_>, full_every: &str, is_full: bool) -> String {
        let dir = self.path("scheduled");
        std::fs::create_dir_all(recording.dir().join(&dir)).expect("a folder");
        let args =
            ["-o", "json", "backup", "schedule", "--to", &dir, "--every", "2s", "--full-every", full_every];
        let mut command = recording.cli.command(&[&args, self.write_flags].concat());
        let mut scheduler = command.stdout(Stdio::piped()).spawn().expect("the CLI starts");
        let mut events = BufReader::new(scheduler.stdout.take().expect("its output")).lines();
        let made = async {
            loop {
                let line = events.next_line().await.expect("text").expect("the scheduler is running");
                let event: Value = serde_json::from_str(&line).expect("JSON");
                if let Some(name) = event["made"].as_str().filter(|name| name.contains("_full_") == is_full) {
                    return format!("{dir}/{name}");
                }
            }
        };
        let path = tokio::time::timeout(WAIT_LIMIT, made).await.expect("the scheduler takes a backup");
        scheduler.kill().await.expect("the scheduler ends");
        path
    }
}
