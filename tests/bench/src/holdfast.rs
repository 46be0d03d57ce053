//! Starts and controls a Holdfast cluster, and optionally an order service.

mod check;
mod services;

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use holdfast_kit::{Process, Signal};
use holdfast_sdk::Client;

pub use self::services::Service;
use crate::credentials::Credentials;
use crate::endpoint::Endpoint;
use crate::failure::{During, Result, fail};
use crate::http::{Http, eventually};
use crate::load::{LoadResult, Wrk, holdfast_bench, output};
use crate::room::RunConfig;

/// The cluster size.
const NODES: usize = 3;
/// The store in which `holdfast bench` creates its rows, and which wrk's script addresses.
pub const STORE: &str = "BENCH";
/// Items per store. Further rows go into additional stores with the same items.
const ITEMS: u64 = 10_000;
/// The timeout of the `holdfast` CLI, which is long because a busy machine creates many rows slowly.
const CLI_TIMEOUT_SECONDS: &str = "600";
const HTTP_PORT: u16 = 8082;
const PEER_PORT: u16 = 8087;

/// A cluster that runs until it is dropped.
pub struct Holdfast {
    config: RunConfig,
    dir: PathBuf,
    first_address: u8,
    settings: &'static [&'static str],
    nodes: Vec<Option<Process>>,
    order: Option<Process>,
    credentials: Option<Credentials>,
    http: Http,
    /// The duration of one run of wrk.
    pub seconds: u64,
    /// The zero-based index of the last known leader.
    pub leader: usize,
    /// The number of acknowledged reservations.
    pub acknowledged: u64,
    /// Reservations that may also have been applied, because they failed or were in flight when their load stopped.
    pub unanswered: u64,
    /// The units of acknowledged checkouts.
    pub sold: u64,
}

impl Holdfast {
    /// Starts the `number`th cluster of this run, and creates `rows` rows.
    pub async fn start(config: &RunConfig, number: u8, rows: u64) -> Result<Self> {
        Self::start_with(config, number, rows, &[]).await
    }

    /// Like [`Self::start`], with additional flags for every node.
    pub async fn start_with(
        config: &RunConfig,
        number: u8,
        rows: u64,
        settings: &'static [&'static str],
    ) -> Result<Self> {
        let mut cluster = Self::new(config, number)?;
        cluster.settings = settings;
        cluster.begin(rows).await?;
        Ok(cluster)
    }

    fn new(config: &RunConfig, number: u8) -> Result<Self> {
        let dir = config.dir.join(format!("holdfast-{number}"));
        let first_address = 10 * number + 1;
        // The address after the members' is that of the services.
        let hosts: Vec<String> = (first_address..).take(NODES + 1).map(|last| config.address(last)).collect();
        let credentials =
            Credentials::generate(config, config.dir.join(format!("credentials-{number}")), &hosts)?;
        Ok(Self {
            config: config.clone(),
            dir,
            first_address,
            settings: &[],
            nodes: Vec::new(),
            order: None,
            http: Http::new(credentials.as_ref())?,
            credentials,
            seconds: config.seconds,
            leader: 0,
            acknowledged: 0,
            unanswered: 0,
            sold: 0,
        })
    }

    async fn begin(&mut self, rows: u64) -> Result<()> {
        for node in 0..NODES {
            let daemon = self.start_node(node)?;
            self.nodes.push(Some(daemon));
        }
        self.find_leader().await?;
        if let Some(credentials) = &self.credentials {
            let mut command = self.command(&[]);
            credentials.create_load_key(command.as_std_mut());
            output(command, &[0]).await?;
        }
        self.grow(rows).await
    }

    /// Creates rows until the cluster has `rows` of them.
    pub async fn grow(&mut self, rows: u64) -> Result<()> {
        // `holdfast bench` creates missing rows before its load. A read load adds no holds that would distort memory figures.
        let rows = rows.to_string();
        holdfast_bench(self.command(&["bench", "read", "--seconds", "1", "--rows", &rows])).await?;
        Ok(())
    }

    fn start_node(&self, node: usize) -> Result<Process> {
        let dir = self.node_dir(node);
        fs::create_dir_all(&dir).during(dir.display())?;
        let mut command = Command::new(&self.config.node);
        command.args(["--id", &(node + 1).to_string(), "--stop-when-stdin-closes"]);
        command.args(["--http", &self.address(node), "--peer", &self.peer_address(node)]);
        command.args(["--cluster", &self.cluster_flag()]).arg("--dir").arg(&dir);
        command.args(self.settings);
        if let Some(credentials) = &self.credentials {
            credentials.configure_node(&mut command);
        }
        self.config.registry.start(command, &dir.join("output.log"), Signal::TERM)
    }

    /// The value of the `--cluster` flag.
    fn cluster_flag(&self) -> String {
        let member = |node| format!("{}={}/{}", node + 1, self.peer_address(node), self.address(node));
        self.members().map(member).collect::<Vec<_>>().join(",")
    }

    /// The data directory of a node.
    pub fn node_dir(&self, node: usize) -> PathBuf {
        self.dir.join(format!("node-{}", node + 1))
    }

    fn host(&self, node: usize) -> String {
        self.config.address(self.first_address + u8::try_from(node).expect("the node index fits in u8"))
    }

    /// `host:port` of a node.
    pub fn address(&self, node: usize) -> String {
        format!("{}:{HTTP_PORT}", self.host(node))
    }

    /// The URL of `path` on a node.
    pub fn url(&self, node: usize, path: &str) -> String {
        format!("{}://{}{path}", self.scheme(), self.address(node))
    }

    pub fn scheme(&self) -> &'static str {
        if self.credentials.is_some() { "https" } else { "http" }
    }

    /// The leader, for load generators that write their own requests.
    ///
    /// # Errors
    /// Fails if the CA certificate cannot be read.
    pub fn leader_endpoint(&self) -> Result<Endpoint> {
        Endpoint::new(self.address(self.leader), self.credentials.as_ref())
    }

    fn peer_address(&self, node: usize) -> String {
        format!("{}:{PEER_PORT}", self.host(node))
    }

    pub fn peer_port(&self) -> u16 {
        PEER_PORT
    }

    /// The zero-based indexes of all members.
    pub fn members(&self) -> std::ops::Range<usize> {
        0..NODES
    }

    /// `host:port` of every node.
    pub fn endpoints(&self) -> Vec<String> {
        self.members().map(|node| self.address(node)).collect()
    }

    /// The index of one of the followers.
    pub fn follower(&self) -> usize {
        (self.leader + 1) % NODES
    }

    /// Waits until all running nodes agree on a leader that is ready, and stores its index in [`Self::leader`].
    ///
    /// # Errors
    /// Fails if that takes more than a minute.
    pub async fn find_leader(&mut self) -> Result<()> {
        let running: Vec<usize> = self.members().filter(|&node| self.pid(node).is_some()).collect();
        let this = &*self;
        let leader = eventually("a leader of Holdfast", async || {
            let mut leaders = Vec::new();
            for &node in &running {
                let status = this.status(node).await?;
                leaders.push(status["leader"]["id"].as_u64().during("a leader")?);
            }
            let leader = usize::try_from(leaders[0]).during("a leader")? - 1;
            if leaders.iter().any(|&other| other != leaders[0]) || !running.contains(&leader) {
                return fail("the nodes do not agree on a running leader");
            }
            this.get(leader, "/readyz").await?;
            Ok(leader)
        });
        self.leader = leader.await?;
        Ok(())
    }

    /// A node's process ID, or `None` if it is not running.
    pub fn pid(&self, node: usize) -> Option<u32> {
        self.nodes.get(node)?.as_ref().map(Process::pid)
    }

    /// The process IDs of the nodes and the order service, by role.
    pub fn processes(&self) -> Vec<(String, u32)> {
        let role = |node| if node == self.leader { "leader" } else { "follower" };
        let nodes = self.members().filter_map(|node| Some((role(node).to_owned(), self.pid(node)?)));
        nodes.chain(self.order.iter().map(|order| ("order".to_owned(), order.pid()))).collect()
    }

    /// A `holdfast` CLI command for this cluster, with JSON output.
    pub fn command(&self, arguments: &[&str]) -> tokio::process::Command {
        self.command_at(&self.endpoints(), arguments)
    }

    fn command_at(&self, endpoints: &[String], arguments: &[&str]) -> tokio::process::Command {
        let mut command = tokio::process::Command::new(self.config.bin.join("holdfast"));
        command.args(["--endpoints", &endpoints.join(","), "-o", "json", "--timeout", CLI_TIMEOUT_SECONDS]);
        if let Some(credentials) = &self.credentials {
            credentials.configure_cli(command.as_std_mut());
        }
        command.args(arguments);
        command
    }

    /// Runs wrk against `address` with one kind of request from its script.
    ///
    /// # Errors
    /// Fails if too many requests fail.
    pub async fn wrk(&self, address: &str, kind: &str, rows: u64, connections: u64) -> Result<LoadResult> {
        self.wrk_of_size(address, kind, rows, connections, 1).await
    }

    /// Like [`Self::wrk`], with `size` commands per request. The result counts commands.
    pub async fn wrk_of_size(
        &self,
        address: &str,
        kind: &str,
        rows: u64,
        connections: u64,
        size: u64,
    ) -> Result<LoadResult> {
        let (script, seconds) = (self.config.script(), self.seconds);
        let credentials = self.credentials.as_ref();
        let wrk = Wrk { script: &script, address, credentials, kind, rows, size, connections, seconds };
        let mut result = wrk.run().await?.checked(kind)?;
        result.ok *= size;
        Ok(result)
    }

    /// Adds a load's reservations to the totals that the final check expects. `unanswered` is the number of reservations that may have
    /// been in flight when the load stopped.
    pub fn count(&mut self, result: &LoadResult, unanswered: u64) {
        self.acknowledged += result.ok;
        self.unanswered += result.failed() + unanswered;
    }

    /// Kills the leader with SIGKILL, without restarting it, and returns its index.
    pub fn kill_leader(&mut self) -> Result<usize> {
        let leader = self.leader;
        self.kill(leader)?;
        Ok(leader)
    }

    /// Pauses the leader with SIGSTOP for `time`, as a CPU stall or a VM migration would. Returns whether that caused an election.
    ///
    /// # Errors
    /// Fails if the cluster has no leader afterwards.
    pub async fn stall_leader(&mut self, time: Duration) -> Result<bool> {
        let term = async |this: &Self| this.status(this.leader).await?["term"].as_u64().during("a term");
        let before = term(self).await?;
        let leader = self.nodes[self.leader].as_ref().during("a leader")?;
        leader.signal(Signal::STOP).during("pause")?;
        tokio::time::sleep(time).await;
        leader.signal(Signal::CONT).during("resume")?;
        self.find_leader().await?;
        Ok(term(self).await? != before)
    }

    /// Kills a node with SIGKILL, without restarting it.
    pub fn kill(&mut self, node: usize) -> Result<()> {
        self.nodes[node].take().during("a node")?.blocking_kill().during("kill")
    }

    /// Stops all nodes and starts them again. Returns the time from their start until a leader is ready.
    pub async fn restart(&mut self) -> Result<Duration> {
        self.nodes.iter_mut().for_each(|node| *node = None);
        let began = Instant::now();
        for node in self.members() {
            self.nodes[node] = Some(self.start_node(node)?);
        }
        self.find_leader().await?;
        Ok(began.elapsed())
    }

    /// Restarts a node that was killed or stopped.
    pub fn restart_node(&mut self, node: usize) -> Result<()> {
        self.nodes[node] = Some(self.start_node(node)?);
        Ok(())
    }

    /// Waits until a node is ready.
    ///
    /// # Errors
    /// Fails if that takes more than a minute.
    pub async fn until_ready(&self, node: usize) -> Result<()> {
        let url = self.url(node, "/readyz");
        eventually("a node that is ready", async || self.http.get(&url).await.map(drop)).await
    }

    /// Waits until all members have the same applied index.
    ///
    /// # Errors
    /// Fails if that takes more than a minute.
    pub async fn until_converged(&self) -> Result<()> {
        eventually("equal applied indexes on all members", async || {
            let mut applied = Vec::new();
            for node in self.members() {
                applied.push(self.status(node).await?["appliedIndex"].as_u64().during("an index")?);
            }
            if applied.iter().all(|&index| index == applied[0]) {
                Ok(())
            } else {
                fail(format!("{applied:?}"))
            }
        })
        .await
    }

    /// Makes a node take a snapshot.
    ///
    /// # Errors
    /// Fails if the snapshot fails or outlasts the request timeout.
    pub async fn snapshot(&self, node: usize) -> Result<()> {
        let url = self.url(node, "/cluster/snapshot");
        self.http.post(&url, &serde_json::Value::Null).await.map(drop)
    }

    /// Waits until every node of an idle cluster has a snapshot of its whole state, so that none overlaps the next measurement.
    pub async fn await_snapshots(&self) -> Result<()> {
        // A snapshot can outlast the request timeout.
        let all =
            self.members().map(|node| eventually("a snapshot", async move || self.snapshot(node).await));
        try_join_all(all).await.map(drop)
    }

    /// Sends a GET request to a node and returns the JSON response.
    pub async fn get(&self, node: usize, path: &str) -> Result<serde_json::Value> {
        self.http.get(&self.url(node, path)).await
    }

    /// An HTTP client that authenticates as the administrator.
    pub fn http(&self) -> Http {
        self.http.clone()
    }

    /// Returns an SDK client. It has the admin key, because benchmarks also use it for setup.
    pub fn client(&self) -> Result<Client> {
        self.client_with(self.admin_key())
    }

    /// The administrator's key, unless the cluster has no authentication.
    pub fn admin_key(&self) -> Option<&str> {
        self.credentials.as_ref().map(|credentials| credentials.admin_key.as_str())
    }

    /// A node's response to `GET /cluster`.
    pub async fn status(&self, node: usize) -> Result<serde_json::Value> {
        self.get(node, "/cluster").await
    }
}

fn store_of(number: u64) -> String {
    if number == 0 { STORE.to_owned() } else { format!("{STORE}-{number}") }
}

/// The URL path of the row with this number.
pub fn path_of(row: u64) -> String {
    format!("/inventory/{}/items/ITEM-{}", store_of(row / ITEMS), row % ITEMS)
}

impl Drop for Holdfast {
    fn drop(&mut self) {
        self.order = None;
        // The data is discarded, so a graceful stop is unnecessary. If the kill fails, dropping the `Process` stops the node.
        self.nodes.drain(..).flatten().for_each(|mut node| drop(node.blocking_kill()));
        // Anything left behind is removed with the run's directory.
        let _ = fs::remove_dir_all(&self.dir);
    }
}
