//! Tests backup, verification and restore: full and incremental backups, point-in-time restore, corruption, schedules and S3.

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use holdfast_kit::{ADMIN_KEY, Bucket, Cluster, Http, WAIT_LIMIT, binary, eventually};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

/// Environment variables for the CLI.
type Variables = [(&'static str, String)];

/// Runs the CLI, and returns its exit code and its combined standard output and error.
async fn holdfast(endpoints: &[&str], args: &[&str]) -> (i32, String) {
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

pub async fn run_offline(args: &[&str]) -> Value {
    run_offline_with(&[], args).await
}

async fn run_offline_with(variables: &Variables, args: &[&str]) -> Value {
    let (code, text) = holdfast_with(variables, &["127.0.0.1:1"], &[&["-o", "json"], args].concat()).await;
    assert_eq!(code, 0, "{args:?}: {text}");
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// A cluster to back up, and a directory for its backups.
pub struct Shop {
    pub cluster: Cluster,
    dir: TempDir,
    /// The environment variables that the CLI needs, such as S3 credentials or an API key.
    pub variables: Vec<(&'static str, String)>,
    /// The command prefix under which [`Self::run`] and the scheduler run.
    pub wrapper: Vec<String>,
}

impl Shop {
    pub async fn open() -> Self {
        Self::of(Cluster::start(3).await)
    }

    pub async fn with_one_node() -> Self {
        Self::of(Cluster::start(1).await)
    }

    fn of(cluster: Cluster) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        Self { cluster, dir, variables: Vec::new(), wrapper: Vec::new() }
    }

    fn command(&self) -> Command {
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

    pub fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    async fn post(&mut self, path: &str, body: Value) -> Value {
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

    pub async fn seq(&mut self) -> u64 {
        self.cluster.leader_http().await.get("/cluster").await.body["appliedSeq"].as_u64().expect("a number")
    }

    fn nodes(&self) -> Vec<&str> {
        self.cluster.nodes.iter().map(|node| node.http_address.as_str()).collect()
    }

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

async fn row(http: &Http, item: &str) -> Option<(i64, u64, u64)> {
    let row = eventually("a row is read", || async {
        let response = http.get(&format!("/inventory/S1/items/{item}")).await;
        [200, 404].contains(&response.status).then_some(response)
    })
    .await;
    let number = |name: &str| row.body[name].as_u64();
    Some((row.body["available"].as_i64()?, number("reserved")?, number("lastSeq")?))
}

/// Asserts that all nodes have the same digest and pass the audit, and that the ledger runs from record 1 to `seq`.
async fn assert_consistent(cluster: &mut Cluster, seq: u64) {
    cluster.equal_digests().await;
    cluster.audit().await;
    let http = cluster.http(0);
    let first = http.get("/movements?after=0&limit=1").await.expect(200);
    assert_eq!(first.body["movements"][0]["seq"], 1, "the ledger starts at its first record");
    let status = http.get("/cluster").await.expect(200).body;
    assert_eq!(status["appliedSeq"], seq);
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
    let variables = vec![("HOLDFAST_API_KEY", ADMIN_KEY.to_owned())];
    let mut shop = Shop { variables, ..Shop::of(Cluster::start_with_auth(1, &[]).await) };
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
    let Some(bucket) = Bucket::start().await else { return };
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
