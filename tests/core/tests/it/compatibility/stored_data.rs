//! This build opens the data directories, sync views and backups of earlier releases without losing data.

use holdfast_kit::compat::fixture::{
    BACKUP_CHAINS, Fixture, IDENTITY, SNAPSHOT_STORE, read_all, retry, wait_for_view, with_defaults_of_0_6,
};
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::{current_bin, view_rebuilds};
use holdfast_kit::scenario::upgrade::{
    HELD_VERSION, RAISE_SOON, check_model_version, check_stays_at, finish_upgrade, fixture_dir, start,
    wait_for_newest_version,
};
use holdfast_kit::{ADMIN_KEY, Cli, Cluster, Http};
use reqwest::Method;
use serde_json::{Value, json};

macro_rules! releases {
    ($($module:ident = $commit:literal,)*) => {$(
        mod $module {
            #[tokio::test]
            async fn the_data_directory_serves_at_version_10_at_once_and_recognises_retries() {
                super::data_directory($commit).await;
            }

            #[tokio::test]
            async fn retries_are_recognised_if_the_upgrade_finishes_first() {
                super::retries_after_raise($commit).await;
            }

            #[tokio::test]
            async fn the_backups_verify_and_restore() {
                super::backups($commit).await;
            }

            #[tokio::test]
            async fn a_cluster_with_a_dead_member_serves_at_version_10_until_that_is_removed() {
                super::dead_member($commit).await;
            }

            #[tokio::test]
            async fn the_sync_view_is_reused() {
                super::sync_view($commit).await;
            }
        }
    )*};
}

releases! {
    written_by_9c8d1cd = "9c8d1cd",
    written_by_42a3f96 = "42a3f96",
    written_by_6adace1 = "6adace1",
    written_by_0bb03c7 = "0bb03c7",
    written_by_dc21c3a = "dc21c3a",
    written_by_4f4417c = "4f4417c",
    written_by_0f35f4f = "0f35f4f",
}

async fn data_directory(commit: &str) {
    let fixture = unpack(commit);
    let expected = &fixture.expected;
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let status = node.get("/cluster").await.expect(200).body;
    assert_eq!(status["snapshotIndex"], expected["snapshotIndex"], "the state must come from the log tail");
    assert_eq!(status["modelVersion"], HELD_VERSION);
    check_state(&node, expected).await;
    check_archive(&node, expected).await;
    let retried = fixture.state_after_retries();
    check_stored_retries(&node, expected).await;
    check_state(&node, &retried).await;
    check_model_version(&node, HELD_VERSION).await;

    finish_upgrade(&mut cluster).await;
    check_stored_retries(&node, expected).await;
    check_state(&node, &retried).await;

    // A snapshot that this build writes of the old state must load as the same state.
    node.post("/cluster/snapshot", json!({})).await.expect(200);
    cluster.nodes[0].kill().await;
    cluster.start_node(0);
    check_state(&cluster.leader_http().await, &retried).await;
}

/// The upgrade finishes before the first retry, so the newest rules must find the old release's records in the on-disk archive.
async fn retries_after_raise(commit: &str) {
    let fixture = unpack(commit);
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    finish_upgrade(&mut cluster).await;
    check_state(&node, &fixture.expected).await;
    check_stored_retries(&node, &fixture.expected).await;
    check_state(&node, &fixture.state_after_retries()).await;
    for recorded in recorded_retries(&fixture.expected).filter(|it| is_dropped_refusal(it)) {
        check_retry(&node, recorded).await;
        assert_eq!(retry(&node, &recorded["request"]).await["replayed"], true);
    }
}

/// Unpacks a release's main fixture, with its responses as model version 10 shows them. The item `PRE` has one unit in stock, a cart of
/// two and a later, paid order of two. Earlier versions give that unit to the cart, and version 10 to the order.
fn unpack(commit: &str) -> Fixture {
    fn serve_paid_order(recorded: &mut Value) {
        match recorded {
            line if line["itemId"] == "PRE" && line["backordered"] == 2 => line["backordered"] = 1.into(),
            Value::Object(fields) => fields.values_mut().for_each(serve_paid_order),
            Value::Array(items) => items.iter_mut().for_each(serve_paid_order),
            _ => {}
        }
    }
    let mut fixture = Fixture::unpack(&fixture_dir(commit));
    if fixture.expected["modelVersion"].as_u64() < Some(HELD_VERSION.into()) {
        serve_paid_order(&mut fixture.expected);
    }
    fixture
}

fn recorded_retries(expected: &Value) -> impl Iterator<Item = &Value> {
    expected["retries"].as_array().expect("a list of retries").iter()
}

/// Whether the release may not have stored a refusal under its key. The retry stores it, which changes the digest.
fn is_dropped_refusal(recorded: &Value) -> bool {
    recorded["response"]["body"]["code"] == "store_silent"
}

async fn check_stored_retries(node: &Http, expected: &Value) {
    for recorded in recorded_retries(expected).filter(|it| !is_dropped_refusal(it)) {
        check_retry(node, recorded).await;
    }
}

async fn backups(commit: &str) {
    for (index, chain) in BACKUP_CHAINS.into_iter().enumerate() {
        let fixture = unpack(commit);
        let (_cluster, node) = verify_and_restore(&fixture, chain, &fixture.expected["backups"][index]).await;
        check_retries(&node, &fixture.expected).await;
    }
}

/// `backup` is the files of a chain, with the flags that reading them takes.
async fn verify_and_restore(fixture: &Fixture, backup: &[&str], recorded: &Value) -> (Cluster, Http) {
    let cluster = fixture.prepare_cluster();
    let cli = Cli::new(&current_bin(), &cluster, fixture.dir());
    // `backup verify` replays offline under the recorded rules. No leader raises the version or advances the clock, so the whole digest
    // is reproducible.
    let verified = cli.json(&[&["backup", "verify"], backup].concat()).await;
    assert_contains("backup verify", recorded, &verified);

    cli.json(&[&["restore", "--cluster", &cluster.listing(), "--into", "restored"], backup].concat()).await;
    let (cluster, node) = start(fixture, cluster, "restored/node-1").await;
    check_model_version(&node, HELD_VERSION).await;
    check_state(&node, &fixture.expected).await;
    check_archive(&node, &fixture.expected).await;
    (cluster, node)
}

/// Both chains end at the final state. The full backup of the first needs one history file, and that of the second needs two.
#[tokio::test]
async fn the_scheduled_backups_of_4f4417c_verify_and_restore_with_their_history_files() {
    listed_backups("4f4417c", "scheduledBackups", &[]).await;
}

#[tokio::test]
async fn the_scheduled_backups_of_0f35f4f_verify_and_restore_with_their_history_files() {
    listed_backups("0f35f4f", "scheduledBackups", &[]).await;
}

#[tokio::test]
async fn the_encrypted_backups_of_0f35f4f_verify_and_restore_with_their_identity() {
    listed_backups("0f35f4f", "encryptedBackups", &["--identity", IDENTITY]).await;
}

/// Verifies and restores each chain in the record's list `list`.
async fn listed_backups(commit: &str, list: &str, flags: &[&str]) {
    let chains = unpack(commit).expected[list].as_array().expect("a list of chains").clone();
    assert!(!chains.is_empty());
    for recorded in chains {
        let files = recorded["files"].as_array().expect("a chain").iter();
        let files = Vec::from_iter(files.map(|file| file.as_str().expect("a path")));
        verify_and_restore(&unpack(commit), &[&files, flags].concat(), &recorded["verified"]).await;
    }
}

/// Restores three members, of which the third never starts.
async fn dead_member(commit: &str) {
    let fixture = unpack(commit);
    let mut cluster = fixture.prepare_members(3);
    let cli = Cli::new(&current_bin(), &cluster, fixture.dir());
    let restore = ["restore", "--cluster", &cluster.listing(), "--into", "restored"];
    cli.json(&[&restore, BACKUP_CHAINS[0]].concat()).await;
    for index in 0..2 {
        let restored = fixture.dir().join(format!("restored/node-{}", index + 1));
        std::fs::rename(restored, &cluster.nodes[index].dir).expect("the directory moves into place");
        cluster.start_node_with(index, &[RAISE_SOON]);
    }
    let leader = cluster.leader_http().await;
    check_model_version(&leader, HELD_VERSION).await;
    check_state(&leader, &fixture.expected).await;
    check_stored_retries(&leader, &fixture.expected).await;
    check_stays_at(&mut cluster, HELD_VERSION).await;

    leader.send(Method::DELETE, "/cluster/members/3", &[], None).await.expect(200);
    wait_for_newest_version(&mut cluster).await;
    cluster.equal_digests().await;
    check_state(&cluster.leader_http().await, &fixture.state_after_retries()).await;
}

async fn sync_view(commit: &str) {
    let fixture = Fixture::unpack(&fixture_dir(commit));
    let view = &fixture.expected["view"];
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    remove_subscriptions(&node).await;
    let mut sync = fixture.prepare_sync(&cluster);
    std::fs::rename(fixture.dir().join("sync"), &sync.dir).expect("the view moves into place");
    let views = sync.views();
    sync.run();
    sync.ready().await;
    let http = sync.http().with_key(Some(ADMIN_KEY));

    // The sync service's data in the fixture is older than the node's, so the service must first catch up through the change feed.
    wait_for_view(&http, &node).await;
    let state = http.get(&format!("/state/{SNAPSHOT_STORE}")).await.expect(200).body;
    assert_contains("the view", &view["rows"], &state["rows"]);
    let cli = Cli::new(&current_bin(), &cluster, fixture.dir());
    assert_eq!(cli.json(&["compare", "--sync", &sync.address]).await["different"], 0);

    check_retry(&http, &view["retry"]).await;
    finish_upgrade(&mut cluster).await;
    sync.ready().await;
    check_retry(&http, &view["retry"]).await;
    assert_eq!((view_rebuilds(&http).await, sync.views()), (0, views), "the view was rebuilt");
}

pub async fn check_state(node: &Http, expected: &Value) {
    let paths = expected["contents"].as_object().expect("responses by path").keys();
    assert_contains("the contents", &expected["contents"], &read_all(node, paths).await);
    // The leader raises the version and advances the clock, which changes the `config` and `total` digests, so the comparison skips those two.
    let mut audit = expected["audit"].clone();
    audit["digest"].as_object_mut().expect("a digest").retain(|part, _| part != "config" && part != "total");
    assert_contains("the audit", &audit, &node.get("/audit").await.expect(200).body);
}

/// Checks the positions of the archive's oldest and newest records. If the release had no archive, the archive must be empty.
async fn check_archive(node: &Http, expected: &Value) {
    let bounds = expected.get("archive").cloned().unwrap_or_else(|| json!({"last": 0}));
    assert_contains("the archive", &bounds, &node.get("/archive").await.expect(200).body);
}

pub async fn check_retries(node: &Http, expected: &Value) {
    for recorded in recorded_retries(expected) {
        check_retry(node, recorded).await;
    }
}

/// Advice in recorded responses that applies only to superseded rules, and what this build says instead.
const REWORDED_ADVICE: [(&str, &str); 3] = [
    (
        "block them if they are damaged, and void this event before they are received from a transfer",
        "block damaged ones. An early event settles by itself",
    ),
    ("; below model version 8, void it before a transfer receives them", ""),
    ("; below model version 8, void it before the order sells the units", ""),
];

/// A request that relied on a default of 0.6 gets its recorded response if it states that default. As it was, it has no second effect.
async fn check_retry(http: &Http, recorded: &Value) {
    let (sent, mut request) = (&recorded["request"], recorded["request"].clone());
    request["body"] = with_defaults_of_0_6(sent["path"].as_str().expect("a path"), sent["body"].clone());
    if request != *sent {
        let unchanged = retry(http, sent).await;
        let is_conflict = matches!(unchanged["status"].as_u64(), Some(409 | 422));
        let outcomes = unchanged["body"]["outcomes"].as_array();
        let is_replayed = outcomes.map_or(unchanged["replayed"] == true, |outcomes| {
            outcomes.iter().all(|it| it["replayed"] == true || it["status"].as_u64() >= Some(400))
        });
        assert!(is_conflict || is_replayed, "{sent} took effect again: {unchanged}");
    }
    let expected = REWORDED_ADVICE
        .iter()
        .fold(recorded["response"].to_string(), |text, (old, new)| text.replace(old, new));
    let expected: Value = serde_json::from_str(&expected).expect("JSON");
    assert_contains(&format!("the retry of {request}"), &expected, &retry(http, &request).await);
}

/// Deletes the fixture's webhook subscriptions. Otherwise the sync service would post to their URLs, where nothing listens.
async fn remove_subscriptions(node: &Http) {
    let page = node.get("/subscriptions").await.expect(200).body;
    for subscription in page["subscriptions"].as_array().expect("subscriptions") {
        let path = format!("/subscriptions/{}", subscription["subscriptionId"].as_str().expect("an id"));
        node.send(Method::DELETE, &path, &[], None).await.expect(200);
    }
}
