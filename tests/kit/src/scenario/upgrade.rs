//! Clusters that run this build on the data of an earlier release.

use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_model::MODEL_VERSION;

use crate::compat::fixture::Fixture;
use crate::{Cluster, Http, eventually};

/// The model version at which a node serves the data of any release, until the upgrade finishes.
pub const HELD_VERSION: u32 = 10;
/// The node's flag that keeps an upgrade from finishing.
pub const HOLD: &str = "--hold-model-version";
/// The node's flag that finishes an upgrade after a second instead of a minute.
pub const RAISE_SOON: &str = "--raise-model-version-after=1s";
/// A leader with [`RAISE_SOON`] that has not raised the version after this time is waiting for something else.
const RAISE_PATIENCE: Duration = Duration::from_secs(4);

/// The directory of a fixture under `tests/fixtures`.
pub fn fixture_dir(commit: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../fixtures").join(commit)
}

/// Starts a node on a data directory of release 0.1. It serves at [`HELD_VERSION`] until [`finish_upgrade`].
pub async fn upgraded_cluster() -> (Fixture, Cluster) {
    let (fixture, mut cluster) = recorded_cluster();
    cluster.start_node(0);
    cluster.leader().await;
    (fixture, cluster)
}

/// Like [`upgraded_cluster`], but does not start the node.
pub fn recorded_cluster() -> (Fixture, Cluster) {
    let fixture = Fixture::unpack(&fixture_dir("42a3f96"));
    let cluster = fixture.prepare_cluster();
    std::fs::rename(fixture.dir().join("node"), &cluster.nodes[0].dir).expect("the data moves into place");
    (fixture, cluster)
}

/// Starts the only node of `cluster` on a directory of the fixture.
pub async fn start(fixture: &Fixture, mut cluster: Cluster, dir: &str) -> (Cluster, Http) {
    std::fs::rename(fixture.dir().join(dir), &cluster.nodes[0].dir).expect("the directory moves into place");
    cluster.start_node(0);
    let node = cluster.leader_http().await;
    // Clients follow the `Holdfast-Leader` header, so it must have the node's current address, not the one stored in the fixture.
    assert_eq!(node.get("/config").await.header("holdfast-leader"), cluster.nodes[0].http_address);
    (cluster, node)
}

/// Restarts the only node of a fixture's cluster without its hold, and waits until it has raised the model version to the newest.
pub async fn finish_upgrade(cluster: &mut Cluster) {
    assert_eq!(cluster.nodes[0].stop().await, 0);
    cluster.remove_flag(HOLD);
    cluster.start_node_with(0, &[RAISE_SOON]);
    wait_for_newest_version(cluster).await;
}

/// Waits until every running node has the newest model version.
pub async fn wait_for_newest_version(cluster: &mut Cluster) {
    for node in running(cluster) {
        eventually("the leader raises the model version", || async {
            (node.get("/cluster").await.body["modelVersion"] == MODEL_VERSION).then_some(())
        })
        .await;
    }
    cluster.leader().await;
}

/// Asserts that a cluster whose nodes have [`RAISE_SOON`] stays at `version`.
pub async fn check_stays_at(cluster: &mut Cluster, version: u32) {
    tokio::time::sleep(RAISE_PATIENCE).await;
    for node in running(cluster) {
        check_model_version(&node, version).await;
    }
}

/// Asserts that a node has the model version `version`.
pub async fn check_model_version(node: &Http, version: u32) {
    assert_eq!(node.get("/cluster").await.expect(200).body["modelVersion"], version);
}

fn running(cluster: &mut Cluster) -> Vec<Http> {
    cluster.nodes.iter_mut().filter_map(|node| node.is_running().then(|| node.http())).collect()
}
