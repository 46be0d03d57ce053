//! The sender or the receiver of a snapshot is killed during the transfer. The transfer must restart and leave no partial files.

use holdfast_kit::{Cluster, Http, Link, eventually};
use serde_json::json;

/// Enough rows for a snapshot to be sent in several chunks.
const ROWS: u64 = 40_000;
const BATCH: u64 = 2000;

/// The transfer stalls after this many bytes, in the second of at least three chunks of 1 MiB.
const STALL_AFTER_BYTES: u64 = 1536 << 10;

/// Which end of the transfer is killed.
#[derive(Debug, Clone, Copy, PartialEq)]
enum KillTarget {
    Receiver,
    Sender,
}

/// A cluster, the links to its nodes, and the number of rows written to it.
struct Fixture {
    cluster: Cluster,
    links: Vec<Link>,
    rows: u64,
}

impl Fixture {
    async fn start() -> Self {
        // On a busy machine, writing a snapshot of this size outlasts the default request timeout.
        let mut cluster = Cluster::prepare_on_disk(3, &["--request-timeout-ms", "20000"]);
        let links = cluster.start_behind_links().await;
        let mut fixture = Self { cluster, links, rows: 0 };
        for _ in 0..ROWS / BATCH {
            fixture.write(BATCH).await;
        }
        fixture
    }

    /// Creates `count` rows.
    async fn write(&mut self, count: u64) {
        let rows: Vec<_> = (self.rows..self.rows + count)
            .map(|row| json!({"op": "createSku", "storeId": "S1", "itemId": format!("{row:0>64}"), "available": row}))
            .collect();
        let leader = self.cluster.leader().await;
        let body = json!({"commands": rows});
        self.cluster.write(leader, "/batch", &format!("batch-{}", self.rows), &body).await.expect(200);
        self.rows += count;
    }

    /// Kills a follower, and compacts the others' logs until it can catch up only from a snapshot. Returns the follower's index.
    async fn leave_one_behind(&mut self) -> usize {
        let down = self.cluster.follower().await;
        let last = status_field(&self.cluster.http(down), "lastLogIndex").await;
        self.cluster.nodes[down].kill().await;
        let others: Vec<Http> =
            (0..3).filter(|&index| index != down).map(|index| self.cluster.http(index)).collect();
        for _ in 0..2 {
            self.write(1).await;
            self.cluster.equal_digests().await;
            for other in &others {
                other.post("/cluster/snapshot", json!({})).await.expect(200);
            }
        }
        for other in &others {
            eventually("the log is compacted past the dead node's last entry", || async {
                (status_field(other, "purgedIndex").await > last).then_some(())
            })
            .await;
        }
        down
    }

    /// Counts the partially received snapshot files in a member's data directory.
    fn partial_files(&self, index: usize) -> usize {
        let files = std::fs::read_dir(&self.cluster.nodes[index].dir).into_iter().flatten().flatten();
        files.filter(|file| file.file_name().to_string_lossy().contains("-received-")).count()
    }

    /// Restarts a lagging member and kills `target` during the snapshot transfer.
    async fn interrupt_transfer(&mut self, target: KillTarget) {
        let down = self.leave_one_behind().await;
        let sender = self.cluster.leader().await;
        self.links[down].cut_after(STALL_AFTER_BYTES);
        self.cluster.start_node(down);
        eventually("the snapshot transfer starts", || async { (self.partial_files(down) > 0).then_some(()) })
            .await;
        let victim = if target == KillTarget::Receiver { down } else { sender };
        self.cluster.nodes[victim].kill().await;
        assert!(self.partial_files(down) > 0, "the transfer finished before the {target:?} was killed");
        self.links[down].cut(false);
        if target == KillTarget::Sender {
            // The two remaining members must make progress before the sender restarts.
            self.write(1).await;
            self.cluster.equal_digests().await;
        }
        self.cluster.start_node(victim);
        self.cluster.equal_digests().await;
        self.check(down).await;
    }

    /// Checks that the member caught up from a snapshot, has the complete ledger and kept no partial files.
    async fn check(&mut self, down: usize) {
        let leader = self.cluster.leader_http().await;
        let http = self.cluster.http(down);
        assert!(status_field(&http, "snapshotIndex").await >= status_field(&leader, "purgedIndex").await);
        assert_eq!(self.partial_files(down), 0, "no partial snapshot file remains");
        let path = format!("/movements?after={}&limit=1", self.rows - 1);
        eventually("the member's ledger is complete", || async {
            let first = http.get("/movements?after=0&limit=1").await;
            let last = http.get(&path).await;
            (first.body["movements"][0]["seq"] == 1 && last.body["movements"][0]["seq"] == self.rows)
                .then_some(())
        })
        .await;
    }
}

async fn status_field(http: &Http, name: &str) -> u64 {
    http.get("/cluster").await.expect(200).body[name].as_u64().expect("a number")
}

#[tokio::test]
async fn a_snapshot_transfer_restarts_after_its_receiver_or_its_sender_is_killed() {
    let mut fixture = Fixture::start().await;
    for target in [KillTarget::Receiver, KillTarget::Sender] {
        fixture.interrupt_transfer(target).await;
    }
    fixture.cluster.audit().await;
}
