//! Backups of a running cluster, and clusters that are made of them.

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use holdfast_e2e::{ADMIN_KEY, Bucket, Cluster, Http, WAIT_LIMIT, binary, eventually};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader, Lines};
use tokio::process::{Child, ChildStdout, Command};

/// Variables of the environment.
type Variables = [(&'static str, String)];

/// Runs the command; returns its exit code and what it said.
async fn holdfast(endpoints: &[&str], args: &[&str]) -> (i32, String) {
    holdfast_with(&[], endpoints, args).await
}

async fn holdfast_with(variables: &Variables, endpoints: &[&str], args: &[&str]) -> (i32, String) {
    let mut command = Command::new(binary("holdfast"));
    command.args(["--endpoints", &endpoints.join(",")]).args(args).kill_on_drop(true);
    command.envs(variables.iter().cloned());
    let output = command.output().await.expect("the command runs");
    let text =
        [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned()).concat();
    (output.status.code().expect("it was not ended by a signal"), text)
}

pub async fn done(args: &[&str]) -> Value {
    done_with(&[], args).await
}

async fn done_with(variables: &Variables, args: &[&str]) -> Value {
    let (code, text) = holdfast_with(variables, &["127.0.0.1:1"], &[&["-o", "json"], args].concat()).await;
    assert_eq!(code, 0, "{args:?}: {text}");
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// A shop whose cluster is saved.
pub struct Shop {
    pub cluster: Cluster,
    dir: TempDir,
    /// What its backups need to be found.
    variables: Vec<(&'static str, String)>,
}

impl Shop {
    pub async fn open() -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        Self { cluster: Cluster::start(3).await, dir, variables: Vec::new() }
    }

    pub fn path(&self, name: &str) -> String {
        self.dir.path().join(name).display().to_string()
    }

    async fn post(&mut self, path: &str, body: Value) -> Value {
        self.cluster.leader_http().await.post(path, body).await.body
    }

    /// Makes rows, and sells and holds some of each.
    async fn trade(&mut self, name: &str, rows: u64) {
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

    /// Restores into a cluster of three and starts it.
    pub async fn restore(&self, into: &str, files: &[&str], more: &[&str]) -> (Cluster, Value) {
        let mut cluster = Cluster::prepare(3, &[]);
        let path = |file: &&str| if file.contains(':') { (*file).to_owned() } else { self.path(file) };
        let files: Vec<String> = files.iter().map(path).collect();
        let files: Vec<&str> = files.iter().map(String::as_str).collect();
        let (listing, into) = (cluster.listing(), PathBuf::from(self.path(into)));
        let args = ["restore", "--cluster", &listing, "--into", into.to_str().expect("a plain path")];
        let restored = done_with(&self.variables, &[&args, more, files.as_slice()].concat()).await;
        for node in &cluster.nodes {
            std::fs::rename(into.join(format!("node-{}", node.id)), &node.dir).expect("it moves into place");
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
        let answer = http.get(&format!("/inventory/S1/items/{item}")).await;
        [200, 404].contains(&answer.status).then_some(answer)
    })
    .await;
    let number = |name: &str| row.body[name].as_u64();
    Some((row.body["available"].as_i64()?, number("reserved")?, number("lastSeq")?))
}

/// The same balances and sequences, and the audit of every node finds nothing.
async fn is_sound(cluster: &mut Cluster, seq: u64) {
    cluster.equal_digests().await;
    cluster.audit().await;
    let http = cluster.http(0);
    let first = http.get("/movements?after=0&limit=1").await.expect(200);
    assert_eq!(first.body["movements"][0]["seq"], 1, "the whole ledger is there");
    let status = http.get("/cluster").await.expect(200).body;
    assert_eq!(status["appliedSeq"], seq);
}

#[tokio::test]
async fn a_cluster_is_restored_from_a_full_backup_and_those_that_go_on_from_it() {
    let mut shop = Shop::open().await;
    shop.trade("a", 200).await;
    // Some of it is in a snapshot, some in the log alone.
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
    assert!(more["sizeBytes"].as_u64() < full["sizeBytes"].as_u64(), "it has only what is new");
    let checked = done(&["backup", "verify", &shop.path("more"), &shop.path("full")]).await;
    assert_eq!((&checked["seq"], &checked["violations"]), (&json!(before), &json!([])));
    assert_eq!((&checked["rows"], &checked["records"]), (&json!(300), &json!(before)));

    let (mut again, restored) = shop.restore("again", &["full", "more"], &[]).await;
    assert_eq!(restored["seq"], before);
    is_sound(&mut again, before).await;
    let old = shop.cluster.http(0).get("/cluster").await.body;
    let new = again.http(0).get("/cluster").await.body;
    assert_ne!(old["epoch"], new["epoch"], "whoever follows the feed must notice");
    assert_eq!(old["digest"]["stock"], new["digest"]["stock"]);
    assert_eq!(old["digest"]["keys"], new["digest"]["keys"]);
    let stale = format!("/feed?after={}.{before}", old["epoch"].as_str().expect("an epoch"));
    again.http(1).get(&stale).await.expect_problem(409, "cursor_other_epoch");
    // It goes on, and is saved and restored in turn.
    let body = json!({"qty": 1});
    again.leader_http().await.post("/inventory/S1/items/a-1/reserve", body).await.expect(201);
    is_sound(&mut again, before + 1).await;
}

#[tokio::test]
async fn a_cluster_is_restored_to_any_record_and_any_time_that_the_log_reaches_back_to() {
    let mut shop = Shop::open().await;
    shop.trade("a", 20).await;
    let (good, leader) = (shop.seq().await, shop.cluster.leader_http().await);
    let good_row = row(&leader, "a-7").await.expect("a row");
    let past = leader.get("/movements?after=0&limit=1000").await.body;
    let at = past["movements"].as_array().and_then(|all| all.last()).expect("a movement")["at"].clone();
    let at = at.as_str().expect("a time").to_owned();
    // Time for people has milliseconds: what comes next must be later.
    eventually("a millisecond passes", || async { shop_time(&leader).await.filter(|now| *now > at) }).await;
    let ruin = (0..20).map(|row| {
        json!({"op": "adjust", "storeId": "S1", "itemId": format!("a-{row}"), "delta": -6, "reason": "a mistake"})
    });
    shop.post("/batch", json!({"commands": ruin.collect::<Vec<_>>()})).await;
    assert_eq!(shop.seq().await, good + 20);
    shop.back_up("full", &[]).await;

    for (into, more) in [("by-seq", ["--seq", &good.to_string()]), ("by-time", ["--time", &at])] {
        let (mut again, _) = shop.restore(into, &["full"], &more).await;
        is_sound(&mut again, good).await;
        assert_eq!(row(&again.http(0), "a-7").await, Some(good_row), "{into}");
    }
    // In the middle of one entry, between two of its commands.
    let (mut again, restored) = shop.restore("between", &["full"], &["--seq", &(good + 7).to_string()]).await;
    assert_eq!(restored["seq"], good + 7);
    is_sound(&mut again, good + 7).await;
    assert_eq!(row(&again.http(0), "a-7").await, Some(good_row));
    assert_eq!(row(&again.http(0), "a-6").await.map(|(available, ..)| available), Some(good_row.0 - 6));

    let (listing, full, into) = (again.listing(), shop.path("full"), shop.path("late"));
    let late = (good + 21).to_string();
    let end = format!("the backups end at record {}", good + 20);
    for (option, moment, said) in [
        ("--seq", late.as_str(), end.as_str()),
        ("--time", "2020-01-01T00:00:00Z", "created after that time"),
    ] {
        let args = ["restore", "--cluster", &listing, "--into", &into, option, moment, &full];
        let (code, text) = holdfast(&["127.0.0.1:1"], &args).await;
        assert_eq!(code, 2, "{text}");
        assert!(text.contains(said), "{text}");
        assert!(!Path::new(&into).exists(), "nothing is left of it");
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
    let checked = done(&["backup", "verify", &shop.path("full")]).await;
    assert_eq!((&checked["seq"], &checked["violations"]), (&json!(seq), &json!([])));
    let (all, past): (&[&str], _) = (&[], (seq / 4).to_string());
    for (into, more, last) in [("end", all, seq), ("past", &["--seq", &past][..], seq / 4)] {
        let (mut again, restored) = shop.restore(into, &["full"], more).await;
        assert_eq!(restored["seq"], last);
        again.audit().await;
        // What it makes from now on is in its ledger.
        let http = again.leader_http().await;
        http.post("/inventory/S1/items/a-0/reserve", json!({"qty": 1})).await.expect(201);
        let next = http.get(&format!("/movements?after={last}")).await.expect(200);
        assert_eq!(next.body["movements"][0]["seq"], last + 1);
    }
}

/// A time that the cluster has reached, by a command that makes no movement.
async fn shop_time(leader: &Http) -> Option<String> {
    leader
        .post("/inventory/S1/items/none/reserve", json!({"qty": 1}))
        .await
        .expect_problem(404, "unknown_item");
    let head = leader.get("/snapshot").await.text;
    let line: Value = serde_json::from_str(head.lines().next()?).ok()?;
    line["snapshot"]["at"].as_str().map(str::to_owned)
}

#[tokio::test]
async fn every_damage_to_a_backup_is_seen_and_no_part_is_taken_for_a_whole() {
    let mut shop = Shop::open().await;
    shop.trade("a", 5).await;
    shop.back_up("full", &[]).await;
    shop.trade("b", 5).await;
    let full = shop.path("full");
    shop.back_up("more", &["--since", &full]).await;
    let more = shop.path("more");
    shop.back_up("most", &["--since", &more]).await;
    let whole = std::fs::read(&full).expect("a backup");
    let mode = std::fs::metadata(&full).expect("a backup").permissions().mode();
    assert_eq!(mode & 0o077, 0, "it has secrets, and nobody else reads it");
    let damaged = shop.path("damaged");
    let size = whole.len();
    for place in (0..size).step_by(size / 12) {
        let mut bytes = whole.clone();
        bytes[place] ^= 4;
        std::fs::write(&damaged, bytes).expect("a file");
        assert_eq!(holdfast(&["127.0.0.1:1"], &["backup", "verify", &damaged]).await.0, 2, "byte {place}");
        std::fs::write(&damaged, &whole[..place]).expect("a file");
        assert_eq!(holdfast(&["127.0.0.1:1"], &["backup", "verify", &damaged]).await.0, 2, "{place} bytes");
    }
    // What does not belong together.
    let most = shop.path("most");
    for files in [&[&more][..], &[&full, &most], &[&full, &full]] {
        let args: Vec<&str> =
            ["backup", "verify"].into_iter().chain(files.iter().map(|file| file.as_str())).collect();
        let (code, text) = holdfast(&["127.0.0.1:1"], &args).await;
        assert_eq!(code, 2, "{text}");
    }
    assert_eq!(holdfast(&["127.0.0.1:1"], &["backup", "verify", &most, &full, &more]).await.0, 0);
    // Another cluster does not go on from it, and a file is not written over.
    let other = Cluster::start(1).await;
    let node = other.nodes[0].http_address.as_str();
    let (code, text) = holdfast(&[node], &["backup", &shop.path("other"), "--since", &full]).await;
    assert_eq!(code, 1, "{text}");
    assert!(text.contains("backup_base"), "{text}");
    assert_eq!(holdfast(&[node], &["backup", &full]).await.0, 2);
    assert_eq!(std::fs::read(&full).expect("a backup"), whole);
}

/// `holdfast backup schedule` while it runs.
struct Schedule {
    child: Child,
    told: Lines<BufReader<ChildStdout>>,
}

impl Schedule {
    fn start(shop: &Shop, place: &str, more: &[&str]) -> Self {
        let mut command = Command::new(binary("holdfast"));
        command.args([
            "--endpoints",
            &shop.nodes().join(","),
            "-o",
            "json",
            "backup",
            "schedule",
            "--to",
            place,
        ]);
        command.args(["--every", "1s"]).args(more).envs(shop.variables.iter().cloned());
        command.stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
        let mut child = command.spawn().expect("the command runs");
        let told = BufReader::new(child.stdout.take().expect("it was asked for")).lines();
        Self { child, told }
    }

    /// Waits until it tells of something that `is_it`.
    async fn until(&mut self, what: &str, is_it: impl Fn(&Value) -> bool) -> Value {
        let found = tokio::time::timeout(WAIT_LIMIT, async {
            loop {
                let line = self.told.next_line().await.expect("text").expect("it goes on");
                let told = serde_json::from_str(&line).unwrap_or_else(|error| panic!("{error}: {line}"));
                if is_it(&told) {
                    return told;
                }
            }
        });
        found.await.unwrap_or_else(|_| panic!("waited in vain: {what}"))
    }

    /// Waits for a backup up to a record.
    async fn reaches(&mut self, seq: u64) -> String {
        let made = self.until("a backup", |told| told["seq"] == seq).await;
        made["made"].as_str().expect("a name").to_owned()
    }

    /// Asks it to stop; returns what it had to complain of.
    async fn stop(mut self) -> String {
        let pid = self.child.id().expect("it runs").to_string();
        assert!(Command::new("kill").arg(&pid).status().await.expect("kill runs").success());
        let mut complaints = String::new();
        self.child
            .stderr
            .take()
            .expect("it was asked for")
            .read_to_string(&mut complaints)
            .await
            .expect("text");
        assert!(self.child.wait().await.expect("it ends").success(), "{complaints}");
        complaints
    }
}

#[tokio::test]
async fn scheduled_backups_survive_what_is_missing_and_keep_all_that_is_needed() {
    let mut shop = Shop::open().await;
    shop.trade("a", 20).await;
    let (place, first) = (shop.path("place"), shop.seq().await);
    let mut schedule = Schedule::start(&shop, &place, &[]);
    let mut complaints = BufReader::new(schedule.child.stderr.take().expect("it was asked for")).lines();
    let complaint = complaints.next_line().await.expect("text").expect("there is no directory");
    assert!(complaint.contains("tried again") && complaint.contains("place"), "{complaint}");
    std::fs::create_dir(&place).expect("a directory");
    assert!(schedule.reaches(first).await.contains("_full_"));
    schedule.child.kill().await.expect("it is killed");
    assert_eq!(complaints.next_line().await.expect("text"), None, "it says so once");

    // Another one goes on from what is there.
    shop.trade("b", 5).await;
    let second = shop.seq().await;
    let mut schedule = Schedule::start(&shop, &place, &[]);
    let more = schedule.reaches(second).await;
    assert!(!more.contains("_full_"));
    assert_eq!(schedule.stop().await, "");
    let checked = done(&["backup", "verify", &format!("{place}/{more}")]).await;
    assert_eq!(checked["seq"], second, "one stands for what it goes on from, too");
    let (mut again, restored) = shop.restore("again", &["place"], &["--seq", &first.to_string()]).await;
    assert_eq!(restored["seq"], first);
    is_sound(&mut again, first).await;

    // A new chain begins, and the old one goes once nothing that is kept needs it.
    let mut schedule = Schedule::start(&shop, &place, &["--full-every", "1s", "--keep", "1s"]);
    schedule
        .until("the first is removed", |told| {
            told["removed"].as_str().is_some_and(|name| name.starts_with("000001_"))
        })
        .await;
    assert_eq!(schedule.stop().await, "");
    let (code, text) = holdfast(&["127.0.0.1:1"], &["backup", "verify", &place]).await;
    assert_eq!(code, 0, "{text}");
    assert!(!text.contains("000001_") && text.contains(&format!("ends at record {second}")), "{text}");

    // One is missing: nobody takes what is left for everything.
    let cut_off = Path::new(&place).join("900000_2026-11-24T130500Z_900000_900001");
    std::fs::write(cut_off, "").expect("a file");
    let (code, text) = holdfast(&["127.0.0.1:1"], &["backup", "verify", &place]).await;
    assert_eq!(code, 2, "{text}");
    assert!(text.contains("a backup is missing before 900000_"), "{text}");
    let into = shop.path("without");
    let restore = ["restore", "--cluster", "1=127.0.0.1:1/127.0.0.1:2", "--into", &into];
    let (code, text) = holdfast(&["127.0.0.1:1"], &[&restore[..], &[place.as_str()]].concat()).await;
    assert_eq!(code, 2, "{text}");
    let (_, last) = text.trim().rsplit_once(' ').expect("it names the last one that can be used");
    let restored = done(&[&restore[..], &[last]].concat()).await;
    assert_eq!(restored["seq"], second);
}

#[tokio::test]
async fn a_key_that_is_refused_ends_no_chain() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let variables = vec![("HOLDFAST_API_KEY", ADMIN_KEY.to_owned())];
    let mut shop = Shop { cluster: Cluster::start_with_auth(1, &[]).await, dir, variables };
    shop.trade("a", 1).await;
    let (place, seq) = (shop.path("place"), shop.seq().await);
    std::fs::create_dir(&place).expect("a directory");
    let mut schedule = Schedule::start(&shop, &place, &[]);
    schedule.reaches(seq).await;
    assert_eq!(schedule.stop().await, "");
    shop.variables = vec![("HOLDFAST_API_KEY", "another".to_owned())];
    let mut schedule = Schedule::start(&shop, &place, &[]);
    let mut complaints = BufReader::new(schedule.child.stderr.take().expect("it was asked for")).lines();
    let complaint = complaints.next_line().await.expect("text").expect("it may not ask");
    assert!(complaint.contains("unauthenticated"), "{complaint}");
    schedule.child.kill().await.expect("it is killed");
    assert_eq!(schedule.told.next_line().await.expect("text"), None, "it tells of no end");
}

#[tokio::test]
async fn scheduled_backups_lie_in_a_bucket_and_are_restored_from_there() {
    let Some(bucket) = Bucket::start().await else { return };
    let mut shop = Shop::open().await;
    shop.variables = bucket.variables();
    let place = "s3://backups/of/the-shop";
    shop.trade("a", 20).await;
    let first = shop.seq().await;
    let mut schedule = Schedule::start(&shop, place, &[]);
    assert!(schedule.reaches(first).await.contains("_full_"));
    shop.trade("b", 5).await;
    let second = shop.seq().await;
    assert!(!schedule.reaches(second).await.contains("_full_"));
    assert_eq!(schedule.stop().await, "");
    let checked = done_with(&shop.variables, &["backup", "verify", place]).await;
    assert_eq!((&checked["seq"], &checked["violations"]), (&json!(second), &json!([])));
    let (mut again, _) = shop.restore("again", &[place], &["--seq", &(first + 1).to_string()]).await;
    is_sound(&mut again, first + 1).await;
}
