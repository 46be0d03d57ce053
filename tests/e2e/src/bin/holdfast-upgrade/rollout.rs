//! Replaces the programs of a three-node cluster one at a time, while an order service, a sync service and an agent keep using it.

use std::cell::Cell;
use std::path::{Path, PathBuf};

use holdfast_kit::compat::{current_bin, set_recent_history, view_rebuilds};
use holdfast_kit::{ADMIN_KEY, Agent, Cli, Cluster, Http, OrderService, Refunder, Sync, eventually};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::archived::ReleasedWrites;
use crate::load::Load;
use crate::nodes::{Nodes, read_ledger, status};
use crate::shop::Shop;
use crate::shop_floor::{self, ShopFloor};

/// Which `holdfast-node` a member runs.
#[derive(Clone, Copy)]
pub enum Build {
    Released,
    /// This build, with these extra flags.
    Current(&'static [&'static str]),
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
    order: OrderService,
    sync: Sync,
    agent: Agent,
    pub cluster: Nodes,
    load: Load,
    released_writes: ReleasedWrites,
    /// The ledger at the last check.
    ledger: Vec<Value>,
    released: PathBuf,
    dir: TempDir,
}

impl Rollout {
    /// Starts the services and the agent in the directory `released`, for a cluster that runs that release's nodes.
    pub async fn start(mut cluster: Nodes, released: &Path) -> Self {
        let dir = TempDir::with_prefix("holdfast-upgrade-").expect("a temporary directory");
        let key_file = dir.path().join("admin-key");
        std::fs::write(&key_file, ADMIN_KEY).expect("the key is written");
        let key = ["--api-key-file", key_file.to_str().expect("a UTF-8 path")];
        let leader = cluster.leader_http().await;
        let refunder = Refunder::start(200).await;
        let mut order = OrderService::prepare(&cluster, &[key, ["--refund-url", &refunder.url]].concat());
        let mut sync = Sync::prepare(&cluster, &key);
        let mut agent = Agent::prepare(&cluster.endpoints(), shop_floor::STORE, &key);
        for service in [&mut *order, &mut *sync, &mut *agent] {
            service.run_from(released);
            service.run();
            service.ready().await;
        }
        let nodes: Vec<Http> = (0..3).map(|index| cluster.http(index)).collect();
        let [order_http, sync_http, agent_http] =
            [order.http(), sync.http(), agent.http()].map(|http| http.with_key(Some(ADMIN_KEY)));
        // With a memory limit of 0, each hold or order moves to the on-disk archive as soon as it completes. Both the old and the new
        // nodes therefore write to the archive and read from it.
        set_recent_history(&leader, &json!(0)).await;
        let shop = Shop::open(&leader, &order_http, refunder).await;
        let floor = ShopFloor::open(nodes.clone(), agent_http).await;
        let load = Load::new(nodes, order_http, sync_http, shop, floor).await;
        let released_writes = ReleasedWrites::write(&leader).await;
        let released = released.to_owned();
        let mut rollout =
            Self { order, sync, agent, cluster, load, released_writes, ledger: Vec::new(), released, dir };
        rollout.exercise().await;
        assert_eq!(view_rebuilds(&rollout.sync.http()).await, 1, "a new service builds its view once");
        rollout
    }

    /// Stops a node and starts it again under load.
    pub async fn restart(&mut self, index: usize, build: Build, catch_up: CatchUp) {
        let (done, cluster) = (Cell::new(false), &mut self.cluster);
        let released = self.released.join("holdfast-node");
        let replace = async {
            cluster.stop(index).await;
            let others = [1, 2].map(|offset| cluster.http((index + offset) % 3));
            let last = status(&others[0], "lastLogIndex").await.max(status(&others[1], "lastLogIndex").await);
            if catch_up == CatchUp::Snapshot {
                for other in &others {
                    compact_beyond(other, last).await;
                }
            }
            match build {
                Build::Released => cluster.start_released(index, &released),
                Build::Current(flags) => cluster.start_current(index, flags),
            }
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
        self.cluster.elect(index).await;
        self.exercise().await;
    }

    /// Restarts the services and the agent on their directories, with the programs in `bin`.
    pub async fn replace_services(&mut self, bin: &Path) {
        self.compare_view().await;
        for service in [&mut *self.order, &mut *self.sync, &mut *self.agent] {
            assert_eq!(service.stop().await, 0);
            service.run_from(bin);
            service.run();
            service.ready().await;
        }
        self.exercise().await;
        assert_eq!(view_rebuilds(&self.sync.http()).await, 0, "the sync view was rebuilt");
    }

    /// Keeps the clients running until `event` has happened.
    pub async fn under_load(&mut self, event: impl AsyncFnOnce(&mut Cluster)) {
        let done = Cell::new(false);
        tokio::join!(self.load.run(&done), async {
            event(&mut self.cluster).await;
            done.set(true);
        });
        self.check().await;
    }

    /// Runs every client once, and retries the requests that the release has applied.
    pub async fn exercise(&mut self) {
        self.load.run(&Cell::new(true)).await;
        self.released_writes.check(&mut self.cluster).await;
        self.check().await;
    }

    /// Runs the last checks, stops the services, and returns a summary of the run.
    pub async fn finish(mut self) -> String {
        self.exercise().await;
        self.compare_view().await;
        let cli = self.cli();
        cli.json(&["backup", "final.backup"]).await;
        assert_eq!(cli.json(&["backup", "verify", "final.backup"]).await["seq"], self.ledger.len());
        for service in [&mut *self.order, &mut *self.sync, &mut *self.agent] {
            assert_eq!(service.stop().await, 0);
        }
        let version = status(&self.cluster.leader_http().await, "modelVersion").await;
        format!("{}, {} ledger records, model version {version}", self.load.summary(), self.ledger.len())
    }

    fn cli(&self) -> Cli {
        Cli::new(&current_bin(), &self.cluster, self.dir.path())
    }

    async fn compare_view(&self) {
        let compared = self.cli().json(&["compare", "--sync", &self.sync.address]).await;
        assert_eq!(compared["different"], 0, "{compared}");
    }

    /// Checks that all members agree and pass their audit, that the balances are those that the clients expect, and that the ledger has
    /// only grown.
    async fn check(&mut self) {
        self.cluster.equal_digests().await;
        self.cluster.audit().await;
        let leader = self.cluster.leader_http().await;
        self.load.check(&leader).await;
        self.ledger = read_ledger(&leader, &self.ledger).await;
    }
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
