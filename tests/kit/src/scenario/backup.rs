//! A cluster with some trade, and the commands that back it up and restore it.

use std::path::PathBuf;

use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;

use crate::{Cluster, binary, scratch_dir};

/// Environment variables for the CLI.
pub type Variables = [(&'static str, String)];

/// Runs the CLI, and returns its exit code and its combined standard output and error.
pub async fn holdfast(endpoints: &[&str], args: &[&str]) -> (i32, String) {
    holdfast_with(&[], endpoints, args).await
}

async fn holdfast_with(variables: &Variables, endpoints: &[&str], args: &[&str]) -> (i32, String) {
    let mut command = Command::new(binary("holdfast"));
    command.args(["--endpoints", &endpoints.join(",")]).args(args).kill_on_drop(true);
    finish(command.envs(variables.iter().cloned())).await
}

async fn finish(command: &mut Command) -> (i32, String) {
    let output = command.output().await.expect("the command runs");
    let text =
        [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned()).concat();
    (output.status.code().expect("the process was not killed by a signal"), text)
}

/// Runs a command that needs no cluster and must succeed, and returns its JSON output.
pub async fn run_offline(args: &[&str]) -> Value {
    run_offline_with(&[], args).await
}

/// Like [`run_offline`], with environment variables.
pub async fn run_offline_with(variables: &Variables, args: &[&str]) -> Value {
    let (code, text) = holdfast_with(variables, &["127.0.0.1:1"], &[&["-o", "json"], args].concat()).await;
    assert_eq!(code, 0, "{args:?}: {text}");
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// A cluster to back up, and a directory for its backups.
pub struct Shop {
    /// The source of the backups.
    pub cluster: Cluster,
    dir: TempDir,
    /// The environment variables that the CLI needs, such as S3 credentials or an API key.
    pub variables: Vec<(&'static str, String)>,
    /// The command prefix under which [`Self::run`] and the scheduler run.
    pub wrapper: Vec<String>,
}

impl Shop {
    /// Starts three nodes.
    pub async fn open() -> Self {
        Self::of(Cluster::start(3).await)
    }

    /// Starts one node.
    pub async fn with_one_node() -> Self {
        Self::of(Cluster::start(1).await)
    }

    /// Uses a running cluster.
    pub fn of(cluster: Cluster) -> Self {
        let dir = scratch_dir();
        Self { cluster, dir, variables: Vec::new(), wrapper: Vec::new() }
    }

    /// Builds a CLI command for this cluster.
    pub fn command(&self) -> Command {
        let mut line = self.wrapper.iter().map(PathBuf::from).chain([binary("holdfast")]);
        let mut command = Command::new(line.next().expect("a program"));
        command.args(line).args(["--endpoints", &self.nodes().join(",")]);
        command.envs(self.variables.iter().cloned()).kill_on_drop(true);
        command
    }

    /// Runs the CLI, and returns its exit code and its combined standard output and error.
    pub async fn run(&self, args: &[&str]) -> (i32, String) {
        finish(self.command().args(args)).await
    }

    /// The path of `name` in the backup directory.
    pub fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    /// Posts to the leader, and returns the response body.
    pub async fn post(&mut self, path: &str, body: Value) -> Value {
        self.cluster.leader_http().await.post(path, body).await.body
    }

    /// Creates `rows` rows, and reserves and sells some units of each.
    pub async fn trade(&mut self, name: &str, rows: u64) {
        let commands = (0..rows).flat_map(|row| {
            let item = format!("{name}-{row}");
            let id = uuid::Uuid::now_v7();
            [
                json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": 10}),
                json!({"op": "reserve", "holdId": format!("H-{id}"), "ttlSeconds": 3600,
                    "lines": [{"storeId": "S1", "itemId": item, "qty": 3}]}),
                json!({"op": "sale", "storeId": "S1", "itemId": item, "qty": 1}),
            ]
        });
        let body = json!({"commands": commands.collect::<Vec<_>>()});
        let outcomes = self.post("/batch", body).await;
        let outcomes = outcomes["outcomes"].as_array().expect("outcomes");
        let failed = outcomes.iter().find(|outcome| outcome["status"].as_u64() >= Some(300));
        assert_eq!(failed, None);
    }

    /// The sequence number of the last ledger record.
    pub async fn seq(&mut self) -> u64 {
        self.cluster.leader_http().await.get("/cluster").await.body["appliedSeq"].as_u64().expect("a number")
    }

    fn nodes(&self) -> Vec<&str> {
        self.cluster.nodes.iter().map(|node| node.http_address.as_str()).collect()
    }

    /// Writes the backup `name`, and returns the report of `holdfast backup`.
    pub async fn back_up(&mut self, name: &str, more: &[&str]) -> Value {
        let (nodes, path) = (self.nodes(), self.path(name));
        let (code, text) = holdfast(&nodes, &[&["-o", "json", "backup", &path], more].concat()).await;
        assert_eq!(code, 0, "{text}");
        serde_json::from_str(&text).expect("JSON")
    }

    /// Restores `files` into a new three-node cluster and starts it. Also returns the report of `holdfast restore`.
    pub async fn restore(&self, into: &str, files: &[&str], more: &[&str]) -> (Cluster, Value) {
        let mut cluster = Cluster::prepare(3, &[]);
        let path = |file: &&str| if file.contains(':') { (*file).to_owned() } else { self.path(file) };
        let files: Vec<String> = files.iter().map(path).collect();
        let files: Vec<&str> = files.iter().map(String::as_str).collect();
        let (listing, into) = (cluster.listing(), PathBuf::from(self.path(into)));
        let args = ["restore", "--cluster", &listing, "--into", into.to_str().expect("a UTF-8 path")];
        let restored = run_offline_with(&self.variables, &[&args, more, files.as_slice()].concat()).await;
        for node in &cluster.nodes {
            std::fs::rename(into.join(format!("node-{}", node.id)), &node.dir)
                .expect("the data directory is moved");
        }
        for index in 0..3 {
            cluster.start_node(index);
        }
        cluster.leader().await;
        (cluster, restored)
    }
}

/// Asserts that all nodes have the same digest and pass the audit, and that the ledger runs from record 1 to `seq`.
pub async fn assert_consistent(cluster: &mut Cluster, seq: u64) {
    cluster.equal_digests().await;
    cluster.audit().await;
    let http = cluster.http(0);
    let first = http.get("/movements?after=0&limit=1").await.expect(200);
    assert_eq!(first.body["movements"][0]["seq"], 1, "the ledger starts at its first record");
    let status = http.get("/cluster").await.expect(200).body;
    assert_eq!(status["appliedSeq"], seq);
}
