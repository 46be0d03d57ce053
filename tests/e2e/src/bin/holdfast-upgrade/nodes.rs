//! A three-node cluster whose members run different releases.

use std::ops::{Deref, DerefMut};
use std::path::Path;

use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{ADMIN_KEY, Cluster, Http};
use serde_json::{Value, json};
use tempfile::NamedTempFile;

/// The number of lines of each node's log that are printed on failure.
const OUTPUT_LINES: usize = 20;

/// The maximum number of leadership transfer attempts. A transfer fails while the target lags.
const TRANSFER_ATTEMPTS: u32 = 50;

const PAGE_RECORDS: usize = 1000;

pub struct Nodes {
    cluster: Cluster,
    _key_file: NamedTempFile,
}

impl Nodes {
    /// Bootstraps a cluster with the released node `program`.
    pub async fn bootstrap(program: &Path) -> Self {
        let key_file = NamedTempFile::new().expect("a temporary file");
        std::fs::write(&key_file, ADMIN_KEY).expect("the key is written");
        let flags = ["--admin-key-file", key_file.path().to_str().expect("a UTF-8 path")];
        let mut nodes = Self { cluster: Cluster::prepare_on_disk(3, &flags), _key_file: key_file };
        for index in 0..3 {
            nodes.nodes[index].use_key(ADMIN_KEY);
            nodes.start_released(index, program);
        }
        nodes.leader().await;
        nodes
    }

    pub fn start_released(&mut self, index: usize, program: &Path) {
        self.nodes[index].run_program(Some(program.to_owned()));
        self.start_node(index);
    }

    pub fn start_current(&mut self, index: usize, flags: &[&str]) {
        self.nodes[index].run_program(None);
        self.start_node_with(index, flags);
    }

    pub async fn stop(&mut self, index: usize) {
        assert_eq!(self.nodes[index].stop().await, 0);
    }

    /// Makes a node the leader.
    pub async fn elect(&mut self, index: usize) {
        let to = json!({"to": self.nodes[index].id});
        for _ in 0..TRANSFER_ATTEMPTS {
            if self.leader().await == index {
                break;
            }
            self.leader_http().await.post("/cluster/leader", to.clone()).await;
        }
        assert_eq!(self.leader().await, index);
    }
}

impl Deref for Nodes {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.cluster
    }
}

impl DerefMut for Nodes {
    fn deref_mut(&mut self) -> &mut Cluster {
        &mut self.cluster
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        for node in self.nodes.iter().filter(|_| std::thread::panicking()) {
            let output = node.output();
            let lines = Vec::from_iter(output.lines());
            eprintln!(
                "node {} wrote:\n{}",
                node.id,
                lines[lines.len().saturating_sub(OUTPUT_LINES)..].join("\n")
            );
        }
    }
}

/// A number in a node's `GET /cluster`.
pub async fn status(node: &Http, field: &str) -> u64 {
    node.get("/cluster").await.expect(200).body[field].as_u64().expect("a number")
}

/// Reads every ledger record. Checks that none is missing, and that the first ones are still `earlier`.
pub async fn read_ledger(node: &Http, earlier: &[Value]) -> Vec<Value> {
    let mut records = Vec::new();
    loop {
        let path = format!("/movements?after={}&limit={PAGE_RECORDS}", records.len());
        let mut page = node.get(&path).await.expect(200).body;
        let page = page["movements"].as_array_mut().expect("a list of records");
        if page.is_empty() {
            assert!(records.len() >= earlier.len(), "the ledger has lost records");
            return records;
        }
        for record in page.drain(..) {
            assert_eq!(record["seq"], records.len() + 1, "{record}");
            if let Some(before) = earlier.get(records.len()) {
                assert_contains("a ledger record", before, &record);
            }
            records.push(record);
        }
    }
}
