//! Loads compatibility fixtures. A fixture holds the files that a release wrote (a node's data directory, the sync
//! service's copy of the stock, and backups), together with the API responses that the release gave for that data.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::Command;

use reqwest::Method;
use serde_json::{Map, Value, json};
use tempfile::TempDir;

use super::read_json;
use crate::scenario::upgrade::HOLD;
use crate::{ADMIN_KEY, Agent, Cluster, Http, Sync, eventually, scratch_dir};

/// The name of a fixture's packed files.
pub const ARCHIVE: &str = "data.tar.gz";
/// The name of a fixture's recorded responses.
pub const EXPECTED: &str = "expected.json";
/// The name of the file that decrypts a fixture's encrypted backups.
pub const IDENTITY: &str = "identity.txt";

/// The id of the store whose requests are sent before the snapshot. Its data is in the snapshot, the full backup and the sync
/// service's copy of the stock.
pub const SNAPSHOT_STORE: &str = "EARLY";
/// The id of the store whose requests are sent after the snapshot. Its data is only in the Raft log tail and the incremental backup.
pub const TAIL_STORE: &str = "LATE";

/// Two backup chains that reach the final state: one replays the log tail, and the other has a snapshot of that state.
pub const BACKUP_CHAINS: [&[&str]; 2] = [&["full.backup", "incremental.backup"], &["final.backup"]];

/// Response fields that depend on the time of the request. Only whether they are null is recorded.
const CLOCK_FIELDS: [&str; 3] = ["expiresAt", "expiresInMs", "lagMs"];

/// A fixture, unpacked into a temporary directory.
pub struct Fixture {
    /// The responses recorded from the release.
    pub expected: Value,
    dir: TempDir,
}

impl Fixture {
    /// Unpacks the fixture in the directory `source`.
    #[must_use]
    pub fn unpack(source: &Path) -> Self {
        let mut fixture = Self { expected: read_json(&source.join(EXPECTED)), dir: work_dir() };
        if fixture.expected["modelVersion"].as_u64() <= Some(2) {
            correct_sellable(&mut fixture.expected);
            list_undated_holds(&mut fixture.expected["contents"]);
        }
        forget_key_uses(&mut fixture.expected);
        tar(fixture.dir(), "-xzf", &source.join(ARCHIVE), &["--no-same-owner"]);
        fixture
    }

    /// Returns the read responses and the audit result that are expected after every recorded request has been retried. They can
    /// differ from those before, because a retry loads its archived record into memory, which changes list responses and the state
    /// digest.
    #[must_use]
    pub fn state_after_retries(&self) -> Value {
        let mut state = json!({"contents": self.expected["contents"], "audit": self.expected["audit"]});
        if let Some(after) = self.expected.get("afterRetries") {
            state["audit"] = after["audit"].clone();
            for (path, response) in after["changedContents"].as_object().into_iter().flatten() {
                state["contents"][path] = response.clone();
            }
        }
        state
    }

    /// The directory of the unpacked fixture. It contains the data directories `node` and `sync`, and the backup files.
    #[must_use]
    pub fn dir(&self) -> &Path {
        self.dir.path()
    }

    /// A cluster of one stopped node that holds its model version, and authenticates requests if the release did.
    #[must_use]
    pub fn prepare_cluster(&self) -> Cluster {
        let mut cluster = self.prepare_members(1);
        cluster.add_flag(HOLD);
        cluster
    }

    /// A cluster of `count` stopped nodes that authenticate requests if the release did.
    #[must_use]
    pub fn prepare_members(&self, count: u64) -> Cluster {
        prepare_cluster(count, self.dir(), self.expected["authenticated"] == true)
    }

    /// A stopped sync service for a cluster from [`Self::prepare_cluster`].
    #[must_use]
    pub fn prepare_sync(&self, cluster: &Cluster) -> Sync {
        prepare_sync(self.dir(), cluster, self.expected["authenticated"] == true)
    }
}

/// Reads each path and returns the responses by path.
pub async fn read_all(http: &Http, paths: impl IntoIterator<Item = impl AsRef<str>>) -> Value {
    let mut responses = Map::new();
    for path in paths {
        let body = http.get(path.as_ref()).await.expect(200).body;
        responses.insert(path.as_ref().to_owned(), without_clock(body));
    }
    Value::Object(responses)
}

/// Sends a recorded request again; returns its status, its body and whether it was marked as a replay.
///
/// # Panics
/// When the record is not a request.
pub async fn retry(http: &Http, request: &Value) -> Value {
    let text = |name: &str| request[name].as_str().expect("a recorded request");
    let headers = Vec::from_iter(request["key"].as_str().map(|key| ("Idempotency-Key", key)));
    let method = text("method").parse().expect("an HTTP method");
    let response = http.send(method, text("path"), &headers, Some(request["body"].clone())).await;
    let replayed = response.header("idempotency-replayed") == "true";
    let mut body = without_clock(response.body);
    if response.status >= 400 {
        remove_wording(&mut body);
    }
    json!({"status": response.status, "replayed": replayed, "body": body})
}

/// States the defaults of release 0.6 that `body` leaves out. `operation` is its path, or its `op` in a batch.
#[must_use]
pub fn with_defaults_of_0_6(operation: &str, mut body: Value) -> Value {
    let defaults = match operation.rsplit('/').next() {
        Some("orders" | "placeOrder") => vec![("fulfillment", json!("IMMEDIATE"))],
        Some("payment" | "payOrder") => vec![("merge", json!(false)), ("reacquire", json!(false))],
        Some("confirm") => vec![("ifShort", json!("ACCEPT"))],
        _ => Vec::new(),
    };
    for (name, value) in defaults {
        if body.get(name).is_none() {
            body[name] = value;
        }
    }
    for command in body.get_mut("commands").and_then(Value::as_array_mut).into_iter().flatten() {
        *command = with_defaults_of_0_6(command["op"].as_str().unwrap_or_default(), command.clone());
    }
    body
}

/// Removes the human-readable text from an error response, because releases are free to reword it.
fn remove_wording(problem: &mut Value) {
    let Some(members) = problem.as_object_mut() else { return };
    members.retain(|name, _| name != "title" && name != "detail");
    members.get_mut("failures").and_then(Value::as_array_mut).into_iter().flatten().for_each(remove_wording);
}

/// Waits until a sync service has applied everything that the node has.
pub async fn wait_for_view(sync: &Http, node: &Http) {
    let seq = &node.get("/cluster").await.expect(200).body["appliedSeq"];
    eventually("the sync view catches up", || async {
        (sync.get(&format!("/state/{SNAPSHOT_STORE}")).await.body["seq"] == *seq).then_some(())
    })
    .await;
}

/// Compacts the log up to the applied index, so that a restart or a backup must use a snapshot.
///
/// # Panics
/// When the node does not compact it.
pub async fn compact_log(node: &Http) {
    let index = async |name: &str| node.get("/cluster").await.body[name].as_u64().expect("an index");
    let applied = index("appliedIndex").await;
    node.post("/cluster/snapshot", json!({})).await.expect(200);
    // A node compacts its log only up to the older of its two snapshots, so a second snapshot is needed. The empty settings update
    // adds a log entry between the two.
    node.send(Method::PUT, "/config", &[], Some(json!({}))).await.expect(200);
    node.post("/cluster/snapshot", json!({})).await.expect(200);
    eventually("the log is compacted", || async { (index("purgedIndex").await >= applied).then_some(()) })
        .await;
}

/// Creates a temporary directory that contains the admin key.
pub fn work_dir() -> TempDir {
    let dir = scratch_dir();
    std::fs::write(dir.path().join("admin-key"), ADMIN_KEY).expect("the key is written");
    dir
}

/// Returns the flags for a node or a service. Log files are kept out of the data directories, so that local paths do not end up
/// in the fixture.
fn flags(work: &Path, key_flag: &str, authenticated: bool) -> Vec<String> {
    let flag = |name: &str, path: PathBuf| format!("{name}={}", path.display());
    let key = authenticated.then(|| flag(key_flag, work.join("admin-key")));
    key.into_iter().chain([flag("--log-dir", work.join("logs"))]).collect()
}

/// A cluster of `count` stopped nodes, whose key and logs are in `work`.
pub fn prepare_cluster(count: u64, work: &Path, authenticated: bool) -> Cluster {
    let flags = flags(work, "--admin-key-file", authenticated);
    let mut cluster = Cluster::prepare(count, &Vec::from_iter(flags.iter().map(String::as_str)));
    for node in &mut cluster.nodes {
        node.use_key(ADMIN_KEY);
    }
    cluster
}

/// A stopped sync service, whose key and logs are in `work`.
pub fn prepare_sync(work: &Path, cluster: &Cluster, authenticated: bool) -> Sync {
    let flags = flags(work, "--api-key-file", authenticated);
    Sync::prepare(cluster, &Vec::from_iter(flags.iter().map(String::as_str)))
}

/// A stopped agent, whose key and logs are in `work`.
pub fn prepare_agent(work: &Path, cluster: &Cluster, store: &str, more: &[&str]) -> Agent {
    let flags = flags(work, "--api-key-file", true);
    let flags = flags.iter().map(String::as_str).chain(more.iter().copied());
    Agent::prepare(&cluster.endpoints(), store, &Vec::from_iter(flags))
}

/// Packs or unpacks `archive` in `dir`.
pub fn tar(dir: &Path, mode: &str, archive: &Path, more: &[impl AsRef<OsStr>]) {
    let status = Command::new("tar").arg("-C").arg(dir).arg(mode).arg(archive).args(more).status();
    assert!(status.expect("tar runs").success(), "tar {mode} {}", archive.display());
}

fn without_clock(value: Value) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(without_clock).collect(),
        Value::Object(fields) => {
            // The `at` field of a dead letter or an API key is converted from the cluster's internal clock to UTC on every read, so it
            // can change between reads. Ledger records store UTC, so their `at` field is stable.
            let shifts = fields.contains_key("deadLetterId") || fields.contains_key("roles");
            let is_clock = |name: &str| CLOCK_FIELDS.contains(&name) || (shifts && name == "at");
            let mask = |(name, value): (String, Value)| {
                let value =
                    if is_clock(&name) && !value.is_null() { json!("(clock)") } else { without_clock(value) };
                (name, value)
            };
            fields.into_iter().map(mask).collect()
        }
        other => other,
    }
}

/// Removes the times at which API keys were used from recorded responses. A node keeps them only in memory.
fn forget_key_uses(recorded: &mut Value) {
    if let Value::Object(fields) = recorded {
        fields.retain(|name, _| name != "lastUsedAt" && name != "usesSince");
        fields.values_mut().for_each(forget_key_uses);
    } else if let Value::Array(items) = recorded {
        items.iter_mut().for_each(forget_key_uses);
    }
}

/// Corrects a known bug in recorded responses. Releases up to model version 2 report the stock of a retired (discontinued) row as
/// `sellable`. This build computes the field on each read and reports 0.
fn correct_sellable(recorded: &mut Value) {
    match recorded {
        Value::Object(row) if row.get("retired") == Some(&Value::Bool(true)) => row["sellable"] = 0.into(),
        Value::Object(fields) => fields.values_mut().for_each(correct_sellable),
        Value::Array(items) => items.iter_mut().for_each(correct_sellable),
        _ => {}
    }
}

/// Corrects a known bug in recorded responses. Releases up to model version 2 omit open holds that never expire from the list of
/// holds, although `total` counts them. This function appends those holds in creation order, from their individually recorded
/// responses.
fn list_undated_holds(contents: &mut Value) {
    let responses = contents.as_object().expect("responses by path");
    let records: Vec<&Value> =
        responses.values().filter_map(|page| page["movements"].as_array()).flatten().collect();
    let listed = contents["/holds"]["holds"].as_array().expect("a list of holds");
    let is_missing =
        |hold: &&Value| hold["status"] == "HELD" && hold["expiresAt"].is_null() && !listed.contains(hold);
    let mut undated: Vec<&Value> = responses.values().filter(is_missing).collect();
    undated.sort_by_key(|hold| records.iter().position(|record| record["holdId"] == hold["holdId"]));
    let holds: Vec<Value> = listed.iter().chain(undated).cloned().collect();
    assert_eq!(contents["/holds"]["total"], holds.len(), "the record has every open hold");
    contents["/holds"]["holds"] = holds.into();
}
