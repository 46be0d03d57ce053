//! Upgrades a three-node cluster one node at a time, while the same order service, sync service, agent and CLI keep using it.

use std::cell::Cell;
use std::path::{Path, PathBuf};

use holdfast_kit::compat::{set_recent_history, view_rebuilds};
use holdfast_kit::{ADMIN_KEY, Agent, Cluster, Http, OrderService, Refunder, Sync, eventually};
use serde_json::json;
use tempfile::TempDir;

use crate::load::Load;
use crate::release::Release;
use crate::released_cli::ReleasedCli;
use crate::shop::Shop;
use crate::shop_floor::{self, ShopFloor};

/// The maximum number of leadership transfer attempts. A transfer fails while the target lags.
const TRANSFER_ATTEMPTS: u32 = 50;

/// The number of lines of each node's log that are printed on failure.
const OUTPUT_LINES: usize = 20;

/// Which `holdfast-node` a member runs.
#[derive(Clone, Copy, PartialEq)]
pub enum Build {
    Released,
    Current,
}

/// How a restarted node catches up.
#[derive(Clone, Copy, PartialEq)]
pub enum CatchUp {
    /// The other nodes still have the log entries that the restarted node lacks.
    Log,
    /// The others have compacted their logs, so the leader sends a snapshot.
    Snapshot,
}

pub struct Rollout {
    pub release: Release,
    pub cli: ReleasedCli,
    order: OrderService,
    sync: Sync,
    agent: Agent,
    pub cluster: Cluster,
    load: Load,
    released_node: PathBuf,
    _dir: TempDir,
}

impl Rollout {
    /// Starts a cluster with the node in the directory `released`, and its clients with the programs in `bin`.
    pub async fn start(released: &Path, bin: &Path) -> Self {
        let dir = TempDir::with_prefix("holdfast-upgrade-").expect("a temporary directory");
        let key_file = dir.path().join("admin-key");
        std::fs::write(&key_file, ADMIN_KEY).expect("the key is written");
        let key_file = key_file.to_str().expect("a UTF-8 path");
        let released_node = released.join("holdfast-node");
        let mut cluster = Cluster::prepare_on_disk(3, &["--admin-key-file", key_file]);
        for index in 0..3 {
            cluster.nodes[index].use_key(ADMIN_KEY);
            cluster.nodes[index].run_program(Some(released_node.clone()));
            cluster.start_node(index);
        }
        let leader = cluster.leader_http().await;
        let release = Release::of(&leader).await;
        let refunder = Refunder::start(200).await;
        let mut order =
            OrderService::prepare(&cluster, &["--api-key-file", key_file, "--refund-url", &refunder.url]);
        let mut sync = Sync::prepare(&cluster, &["--api-key-file", key_file]);
        for service in [&mut *order, &mut *sync] {
            service.run_from(bin);
            service.run();
            service.ready().await;
        }
        let nodes: Vec<Http> = (0..3).map(|index| cluster.http(index)).collect();
        let [order_http, sync_http] = [order.http(), sync.http()].map(|http| http.with_key(Some(ADMIN_KEY)));
        let shop = if release.has_archive() {
            // With a memory limit of 0, each hold or order moves to the on-disk archive as soon as it completes. Both the old and the
            // new nodes therefore write to the archive and read from it.
            set_recent_history(&leader, &json!(0)).await;
            Some(Shop::open(&leader, &order_http, refunder).await)
        } else {
            None
        };
        let mut agent =
            Agent::prepare(&cluster.endpoints(), shop_floor::STORE, &["--api-key-file", key_file]);
        let floor = if release.has_shop_floor() {
            agent.run_from(bin);
            agent.run();
            agent.ready().await;
            Some(ShopFloor::open(nodes.clone(), agent.http().with_key(Some(ADMIN_KEY))).await)
        } else {
            None
        };
        let load = Load::new(nodes, order_http, sync_http, shop, floor).await;
        let cli = ReleasedCli::start(bin, &cluster, dir.path());
        Self { release, cli, order, sync, agent, cluster, load, released_node, _dir: dir }
    }

    /// Stops a node and starts it again under load.
    pub async fn restart(&mut self, index: usize, build: Build, catch_up: CatchUp) {
        let (done, cluster) = (Cell::new(false), &mut self.cluster);
        let program = (build == Build::Released).then(|| self.released_node.clone());
        let replace = async {
            cluster.nodes[index].signal("TERM").await;
            assert_eq!(cluster.nodes[index].wait().await, 0);
            let others = [1, 2].map(|offset| cluster.http((index + offset) % 3));
            let last = status(&others[0], "lastLogIndex").await.max(status(&others[1], "lastLogIndex").await);
            if catch_up == CatchUp::Snapshot {
                for other in &others {
                    compact_beyond(other, last).await;
                }
            }
            cluster.nodes[index].run_program(program);
            cluster.start_node(index);
            cluster.leader().await;
            done.set(true);
            last
        };
        let ((), last) = tokio::join!(self.load.run(&done), replace);
        self.check().await;
        let got_snapshot = status(&self.cluster.http(index), "snapshotIndex").await > last;
        assert_eq!(got_snapshot, catch_up == CatchUp::Snapshot);
    }

    /// Makes a node the leader, and runs every client against it.
    pub async fn lead(&mut self, index: usize) {
        let to = json!({"to": self.cluster.nodes[index].id});
        for _ in 0..TRANSFER_ATTEMPTS {
            if self.cluster.leader().await == index {
                break;
            }
            self.cluster.leader_http().await.post("/cluster/leader", to.clone()).await;
        }
        assert_eq!(self.cluster.leader().await, index);
        self.exercise().await;
    }

    /// Runs every client and every command of the released CLI once.
    pub async fn exercise(&mut self) {
        self.load.run(&Cell::new(true)).await;
        self.cli.exercise(&self.order.address, &self.sync.address).await;
        self.check().await;
    }

    pub async fn expect_model_version(&self, version: u32) {
        for node in &self.cluster.nodes {
            assert_eq!(status(&node.http(), "modelVersion").await, u64::from(version), "node {}", node.id);
        }
    }

    /// Runs the last checks, stops the services, and returns a summary of the run.
    pub async fn finish(&mut self) -> String {
        self.exercise().await;
        let leader = self.cluster.leader_http().await;
        let (last_seq, version) =
            (status(&leader, "appliedSeq").await, status(&leader, "modelVersion").await);
        self.cli.check_watch(last_seq).await;
        assert_eq!(view_rebuilds(&self.sync.http()).await, 1, "the sync view was built more than once");
        assert_eq!((self.order.stop().await, self.sync.stop().await), (0, 0));
        if self.release.has_shop_floor() {
            assert_eq!(self.agent.stop().await, 0);
        }
        let (load, rounds) = (self.load.summary(), self.cli.rounds());
        format!("{load}, {rounds} rounds of CLI commands, {last_seq} ledger records, model version {version}")
    }

    /// Checks that all members agree, pass their audit, and have the balances that the clients expect.
    async fn check(&mut self) {
        self.cluster.equal_digests().await;
        self.cluster.audit().await;
        self.load.check(&self.cluster.leader_http().await).await;
    }
}

impl Drop for Rollout {
    fn drop(&mut self) {
        for node in self.cluster.nodes.iter().filter(|_| std::thread::panicking()) {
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

async fn status(node: &Http, field: &str) -> u64 {
    node.get("/cluster").await.expect(200).body[field].as_u64().expect("a number")
}

/// Takes snapshots until the node has purged the entry `index` from its log.
async fn compact_beyond(node: &Http, index: u64) {
    eventually("the log is compacted", || async {
        let response = node.post("/cluster/snapshot", json!({})).await;
        // The request can time out while an earlier snapshot is being written.
        assert!(response.status == 200 || response.code() == "outcome_unknown", "{response:?}");
        (status(node, "purgedIndex").await > index).then_some(())
    })
    .await;
}
