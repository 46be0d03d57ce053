//! Checks that raising the model version (the version of the state machine's rules) migrates the ledger from a sled database to
//! segment files, and that the change feed returns the same records afterwards.

use holdfast_kit::{Cluster, Http, Node, eventually};
use serde_json::Value;

use crate::release::Release;

/// The files that identify a directory as a sled database.
const SLED_FILES: [&str; 2] = ["db", "conf"];

const PAGE_RECORDS: usize = 1000;

/// The records that the change feed returned before the ledger was migrated.
pub struct EarlierLedger(Vec<Value>);

impl EarlierLedger {
    /// Checks that every node could still be downgraded, and reads the whole feed.
    pub async fn read(cluster: &mut Cluster, release: Release) -> Self {
        let expected = if release.has_archive() { 0 } else { SLED_FILES.len() };
        for node in &cluster.nodes {
            assert_eq!(
                sled_files(node),
                expected,
                "node {} no longer uses the released ledger format",
                node.id
            );
        }
        let records = feed(&cluster.leader_http().await).await;
        assert!(!records.is_empty(), "the feed is empty");
        Self(records)
    }

    /// Waits until no node has sled files, and checks that each still serves the same feed.
    pub async fn check_migrated(&self, cluster: &Cluster) {
        for node in &cluster.nodes {
            eventually("the sled files are removed", || async { (sled_files(node) == 0).then_some(()) })
                .await;
            let records = feed(&node.http()).await;
            assert!(
                records.starts_with(&self.0),
                "raising the model version changed the feed of node {}",
                node.id
            );
        }
    }
}

fn sled_files(node: &Node) -> usize {
    SLED_FILES.iter().filter(|name| node.dir.join("ledger").join(name).exists()).count()
}

/// Reads every ledger record, and checks that none is missing.
async fn feed(node: &Http) -> Vec<Value> {
    let mut records = Vec::new();
    loop {
        let path = format!("/movements?after={}&limit={PAGE_RECORDS}", records.len());
        let mut page = node.get(&path).await.expect(200).body;
        let page = page["movements"].as_array_mut().expect("a list of records");
        if page.is_empty() {
            return records;
        }
        for record in page.drain(..) {
            assert_eq!(record["seq"], records.len() + 1, "{record}");
            records.push(record);
        }
    }
}
