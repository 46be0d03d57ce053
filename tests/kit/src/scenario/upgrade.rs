//! Clusters that run this build on the data of an earlier release.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::compat::fixture::Fixture;
use crate::{Cluster, Http};

/// The directory of a fixture under `tests/fixtures`.
pub fn fixture_dir(commit: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../fixtures").join(commit)
}

/// Starts a node on a data directory of release 42a3f96, which is at model version 2.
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

/// Asserts that the model version is still the recorded one.
pub async fn check_model_version(node: &Http, expected: &Value) {
    let version = &node.get("/cluster").await.expect(200).body["modelVersion"];
    assert_eq!(*version, expected["modelVersion"], "the model version changed without an operator");
}
