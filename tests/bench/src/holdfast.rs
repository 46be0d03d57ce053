//! Three nodes of Holdfast, and an order service where one is needed.

mod check;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use holdfast_sdk::{ApiKey, Client, Options};
use rustix::process::Signal;

use crate::credentials::Credentials;
use crate::delays::Delays;
use crate::endpoint::Endpoint;
use crate::failure::{During, Result, fail};
use crate::http::{Http, eventually};
use crate::load::{Ran, Wrk, holdfast_bench, output};
use crate::process::Daemon;
use crate::room::Room;

/// Members of a cluster unless it is started with others.
const NODES: usize = 3;
/// Where `holdfast bench` makes its rows, and wrk finds them.
pub const STORE: &str = "BENCH";
/// Items of a store. More rows are in further stores, which have the same items.
const ITEMS: u64 = 10_000;
/// How long a call of the command may take: a machine that is busy otherwise makes many rows slowly.
const PATIENCE_SECONDS: &str = "600";
/// Protocol durations of members that are far apart or slow: heartbeats take longer there.
const FAR_TIMING: [&str; 6] =
    ["--heartbeat-ms", "200", "--election-min-ms", "600", "--election-max-ms", "1200"];
const HTTP_PORT: u16 = 8082;
const PEER_PORT: u16 = 8087;
const ORDER_PORT: u16 = 8081;

/// A cluster that runs until it is dropped.
pub struct Holdfast {
    room: Room,
    dir: PathBuf,
    first_address: u8,
    count: usize,
    settings: &'static [&'static str],
    nodes: Vec<Option<Daemon>>,
    delays: Option<Delays>,
    order: Option<Daemon>,
    credentials: Option<Credentials>,
    http: Http,
    /// The node that leads, from 0.
    pub leader: usize,
    /// Reservations that were acknowledged.
    pub acknowledged: u64,
    /// Reservations that may have been carried out beside these: their load ended before the answer came.
    pub unanswered: u64,
}

impl Holdfast {
    /// Starts the `number`th cluster of this run, and makes `rows` rows.
    ///
    /// # Errors
    /// When it does not start.
    pub async fn start(room: &Room, number: u8, rows: u64) -> Result<Self> {
        Self::start_with(room, number, rows, &[]).await
    }

    /// The same with settings of the nodes.
    ///
    /// # Errors
    /// When it does not start.
    pub async fn start_with(
        room: &Room,
        number: u8,
        rows: u64,
        settings: &'static [&'static str],
    ) -> Result<Self> {
        let mut cluster = Self::new(room, number, NODES)?;
        cluster.settings = settings;
        cluster.begin(rows).await?;
        Ok(cluster)
    }

    /// The same with so many members, whose messages and syncs can be held up.
    ///
    /// # Errors
    /// When it does not start.
    pub async fn start_delayed(room: &Room, number: u8, rows: u64, count: usize) -> Result<Self> {
        let mut cluster = Self::new(room, number, count)?;
        cluster.settings = &FAR_TIMING;
        let peers: Vec<String> = (0..count).map(|node| cluster.peer_address(node)).collect();
        cluster.delays = Some(Delays::prepare(&room.dir.join(format!("delays-{number}")), &peers)?);
        cluster.begin(rows).await?;
        Ok(cluster)
    }

    /// Restores a backup to a sequence, and starts the cluster that comes of it.
    ///
    /// # Errors
    /// When it cannot be restored, or does not start.
    pub async fn restore(room: &Room, number: u8, backup: &Path, seq: u64) -> Result<Self> {
        let mut cluster = Self::new(room, number, NODES)?;
        let (backup, dir, seq) = (backup.to_string_lossy(), cluster.dir.to_string_lossy(), seq.to_string());
        let arguments = ["restore", &backup, "--into", &dir, "--cluster", &cluster.listing(), "--seq", &seq];
        let restored = cluster.command(&arguments).output().await.during("holdfast restore")?;
        if !restored.status.success() {
            return fail(format!("holdfast restore: {}", String::from_utf8_lossy(&restored.stderr)));
        }
        cluster.nodes.resize_with(NODES, || None);
        cluster.restart().await?;
        Ok(cluster)
    }

    fn new(room: &Room, number: u8, count: usize) -> Result<Self> {
        let dir = room.dir.join(format!("holdfast-{number}"));
        let first_address = 10 * number + 1;
        // The address after the members' is the order service's.
        let hosts: Vec<String> = (first_address..).take(count + 1).map(|last| room.address(last)).collect();
        let credentials =
            Credentials::generate(room, room.dir.join(format!("credentials-{number}")), &hosts)?;
        Ok(Self {
            room: room.clone(),
            dir,
            first_address,
            count,
            settings: &[],
            nodes: Vec::new(),
            delays: None,
            order: None,
            http: Http::new(credentials.as_ref())?,
            credentials,
            leader: 0,
            acknowledged: 0,
            unanswered: 0,
        })
    }

    async fn begin(&mut self, rows: u64) -> Result<()> {
        for node in 0..self.count {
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

    /// Makes the rows that are missing to `rows`.
    ///
    /// # Errors
    /// When they cannot be made.
    pub async fn grow(&mut self, rows: u64) -> Result<()> {
        // A load makes them first. This one reads, so that they stand in memory by themselves, without holds.
        let rows = rows.to_string();
        holdfast_bench(self.command(&["bench", "read", "--seconds", "1", "--rows", &rows])).await?;
        Ok(())
    }

    fn start_node(&self, node: usize) -> Result<Daemon> {
        let dir = self.node_dir(node);
        fs::create_dir_all(&dir).during(dir.display())?;
        let mut command = Command::new(&self.room.node);
        command.args(["--id", &(node + 1).to_string(), "--stop-when-stdin-closes"]);
        command.args(["--http", &self.address(node), "--peer", &self.peer_address(node)]);
        command.args(["--cluster", &self.listing()]).arg("--dir").arg(&dir);
        command.args(self.settings);
        if let Some(credentials) = &self.credentials {
            credentials.configure_node(&mut command);
        }
        if let Some(delays) = &self.delays {
            command.args(["--via", delays.via(node)]).envs(delays.environment());
        }
        Daemon::start(command, &dir.join("output.log"), Signal::TERM, &self.room.register)
    }

    /// All members, as `--cluster` has them.
    fn listing(&self) -> String {
        let member = |node| format!("{}={}/{}", node + 1, self.peer_address(node), self.address(node));
        self.members().map(member).collect::<Vec<_>>().join(",")
    }

    /// Where a node keeps its data.
    pub fn node_dir(&self, node: usize) -> PathBuf {
        self.dir.join(format!("node-{}", node + 1))
    }

    fn host(&self, node: usize) -> String {
        self.room.address(self.first_address + u8::try_from(node).expect("few nodes"))
    }

    /// `host:port` of a node.
    pub fn address(&self, node: usize) -> String {
        format!("{}:{HTTP_PORT}", self.host(node))
    }

    /// The URL of `path` on a node.
    pub fn url(&self, node: usize, path: &str) -> String {
        format!("{}://{}{path}", self.scheme(), self.address(node))
    }

    fn scheme(&self) -> &'static str {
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

    /// The port that peers are reached on.
    pub fn peer_port(&self) -> u16 {
        PEER_PORT
    }

    /// All members, from 0.
    pub fn members(&self) -> std::ops::Range<usize> {
        0..self.count
    }

    /// `host:port` of every node.
    pub fn endpoints(&self) -> Vec<String> {
        self.members().map(|node| self.address(node)).collect()
    }

    /// A node that follows.
    pub fn follower(&self) -> usize {
        (self.leader + 1) % self.count
    }

    /// Finds out who leads now.
    ///
    /// # Errors
    /// When nobody does.
    pub async fn find_leader(&mut self) -> Result<()> {
        let running: Vec<usize> = self.members().filter(|&node| self.pid(node).is_some()).collect();
        let this = &*self;
        let leader = eventually("a leader of Holdfast", async || {
            let mut named = Vec::new();
            for &node in &running {
                let status = this.status(node).await?;
                named.push(status["leader"]["id"].as_u64().during("a leader")?);
            }
            let leader = usize::try_from(named[0]).during("a leader")? - 1;
            if named.iter().any(|&other| other != named[0]) || !running.contains(&leader) {
                return fail("the nodes do not agree");
            }
            this.look(leader, "/readyz").await?;
            Ok(leader)
        });
        self.leader = leader.await?;
        Ok(())
    }

    /// Process id of a node; none while it does not run.
    pub fn pid(&self, node: usize) -> Option<u32> {
        self.nodes.get(node)?.as_ref().map(Daemon::pid)
    }

    /// What runs, by its part in the work.
    pub fn processes(&self) -> Vec<(String, u32)> {
        let role = |node| if node == self.leader { "leader" } else { "follower" };
        let nodes = self.members().filter_map(|node| Some((role(node).to_owned(), self.pid(node)?)));
        nodes.chain(self.order.iter().map(|order| ("order".to_owned(), order.pid()))).collect()
    }

    /// The command `holdfast`, with the answer in JSON.
    pub fn command(&self, arguments: &[&str]) -> tokio::process::Command {
        self.command_at(&self.endpoints(), arguments)
    }

    fn command_at(&self, endpoints: &[String], arguments: &[&str]) -> tokio::process::Command {
        let mut command = tokio::process::Command::new(self.room.bin.join("holdfast"));
        command.args(["--endpoints", &endpoints.join(","), "-o", "json", "--timeout", PATIENCE_SECONDS]);
        if let Some(credentials) = &self.credentials {
            credentials.configure_cli(command.as_std_mut());
        }
        command.args(arguments);
        command
    }

    /// Sends requests of wrk's script to an address.
    ///
    /// # Errors
    /// When any fails.
    pub async fn wrk(&self, address: &str, kind: &str, rows: u64, connections: u64) -> Result<Ran> {
        self.wrk_of_size(address, kind, rows, connections, 1).await
    }

    /// The same, with so many commands in a request.
    ///
    /// # Errors
    /// When any fails.
    pub async fn wrk_of_size(
        &self,
        address: &str,
        kind: &str,
        rows: u64,
        connections: u64,
        size: u64,
    ) -> Result<Ran> {
        let (script, seconds) = (self.room.script(), self.room.seconds);
        let credentials = self.credentials.as_ref();
        let wrk =
            Wrk { script: &script, address, credentials, kind, rows, size, file: None, connections, seconds };
        let mut ran = wrk.run().await?.checked(kind)?;
        ran.ok *= size;
        Ok(ran)
    }

    /// Posts `bodies` to `path` on the leader, in random order.
    ///
    /// # Errors
    /// If the bodies cannot be written to a file, or requests fail.
    pub async fn wrk_bodies(
        &self,
        path: &str,
        bodies: &[serde_json::Value],
        connections: u64,
    ) -> Result<Ran> {
        let file = self.dir.join("requests.txt");
        let lines: Vec<String> = bodies.iter().map(ToString::to_string).collect();
        fs::write(&file, format!("{path}\n{}\n", lines.join("\n"))).during(file.display())?;
        let (script, address, seconds) = (&self.room.script(), &self.address(self.leader), self.room.seconds);
        let wrk = Wrk {
            script,
            address,
            credentials: self.credentials.as_ref(),
            kind: "listed",
            rows: 0,
            size: 1,
            file: Some(&file),
            connections,
            seconds,
        };
        wrk.run().await?.checked(path)
    }

    /// Counts what a load was told, and what it may have done beside that.
    pub fn count(&mut self, ran: &Ran, unanswered: u64) {
        self.acknowledged += ran.ok;
        self.unanswered += ran.failed() + unanswered;
    }

    /// Starts the order service; returns its `host:port`.
    ///
    /// # Errors
    /// When it does not start.
    pub async fn start_order(&mut self) -> Result<String> {
        let dir = self.dir.join("order");
        fs::create_dir_all(&dir).during(dir.display())?;
        let address = format!("{}:{ORDER_PORT}", self.host(self.count));
        let mut command = Command::new(self.room.bin.join("holdfast-order"));
        command.args(["--endpoints", &self.endpoints().join(","), "--http", &address]);
        command.arg("--stop-when-stdin-closes").arg("--log-dir").arg(dir.join("log"));
        if let Some(credentials) = &self.credentials {
            credentials.configure_service(&mut command);
        }
        self.order =
            Some(Daemon::start(command, &dir.join("output.log"), Signal::TERM, &self.room.register)?);
        let url = format!("{}://{address}/readyz", self.scheme());
        eventually("the order service", async || self.http.get(&url).await).await?;
        Ok(address)
    }

    /// Kills the leader at once; it stays dead.
    ///
    /// # Errors
    /// When it does not run.
    pub fn kill_leader(&mut self) -> Result<usize> {
        let leader = self.leader;
        self.kill(leader)?;
        Ok(leader)
    }

    /// Lets the leader stand still for a time, as a busy core or a machine that is moved does; returns whether that cost it the
    /// leadership.
    ///
    /// # Errors
    /// When nobody leads afterwards.
    pub async fn stall_leader(&mut self, time: Duration) -> Result<bool> {
        let term = async |this: &Self| this.status(this.leader).await?["term"].as_u64().during("a term");
        let before = term(self).await?;
        let leader = self.nodes[self.leader].as_ref().during("a leader")?;
        leader.signal(Signal::STOP);
        tokio::time::sleep(time).await;
        leader.signal(Signal::CONT);
        self.find_leader().await?;
        Ok(term(self).await? != before)
    }

    /// Kills a node at once; it stays dead.
    ///
    /// # Errors
    /// When it does not run.
    pub fn kill(&mut self, node: usize) -> Result<()> {
        self.nodes[node].take().during("a node")?.kill()
    }

    /// Ends every node, starts all again, and waits until they lead and read.
    ///
    /// # Errors
    /// When they do not.
    pub async fn restart(&mut self) -> Result<Duration> {
        self.nodes.iter_mut().for_each(|node| *node = None);
        let began = Instant::now();
        for node in self.members() {
            self.nodes[node] = Some(self.start_node(node)?);
        }
        self.find_leader().await?;
        Ok(began.elapsed())
    }

    /// Starts a node that was killed.
    ///
    /// # Errors
    /// When it does not start.
    pub fn revive(&mut self, node: usize) -> Result<()> {
        self.nodes[node] = Some(self.start_node(node)?);
        Ok(())
    }

    /// Asks a node to stop, and waits until it has.
    ///
    /// # Errors
    /// When it does not run.
    pub async fn stop(&mut self, node: usize) -> Result<()> {
        let daemon = self.nodes[node].take().during("a node")?;
        // Its guard waits, which would hold up the load of this program.
        tokio::task::spawn_blocking(move || drop(daemon)).await.during("stop")
    }

    /// Waits until a node is ready.
    ///
    /// # Errors
    /// When it is not for a minute.
    pub async fn until_ready(&self, node: usize) -> Result<()> {
        let url = self.url(node, "/readyz");
        eventually("a node that is ready", async || self.http.get(&url).await.map(drop)).await
    }

    /// Waits until all members have applied the same.
    ///
    /// # Errors
    /// When they have not for a minute.
    pub async fn until_even(&self) -> Result<()> {
        eventually("members that have applied the same", async || {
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

    /// Lets a node take a snapshot.
    ///
    /// # Errors
    /// When it does not, or takes longer than a request may.
    pub async fn snapshot(&self, node: usize) -> Result<()> {
        let url = self.url(node, "/cluster/snapshot");
        self.http.post(&url, &serde_json::Value::Null).await.map(drop)
    }

    /// Holds up messages and syncs from now on, when it was started for that.
    ///
    /// # Errors
    /// When it was not.
    pub fn hold_up(&self, round_trip: Duration, sync: Duration) -> Result<()> {
        self.delays.as_ref().during("delays")?.set(round_trip, sync)
    }

    /// What a node answers to a GET.
    ///
    /// # Errors
    /// When it is no success.
    pub async fn look(&self, node: usize, path: &str) -> Result<serde_json::Value> {
        self.http.get(&self.url(node, path)).await
    }

    /// An HTTP client that authenticates as the administrator.
    pub fn http(&self) -> Http {
        self.http.clone()
    }

    /// An SDK client. It has the admin key, because parts also use it for setup.
    ///
    /// # Errors
    /// When there can be none.
    pub fn client(&self) -> Result<Client> {
        let credentials = self.credentials.as_ref();
        let options = Options {
            ca: credentials.map(Credentials::ca),
            api_key: credentials.map(|credentials| ApiKey::new(&credentials.admin_key)),
            ..Options::default()
        };
        Client::new(self.endpoints(), options).during("a client of Holdfast")
    }

    /// What a node says of itself.
    ///
    /// # Errors
    /// When it does not answer.
    pub async fn status(&self, node: usize) -> Result<serde_json::Value> {
        self.look(node, "/cluster").await
    }
}

fn store_of(number: u64) -> String {
    if number == 0 { STORE.to_owned() } else { format!("{STORE}-{number}") }
}

/// The path of a row.
pub fn path_of(row: u64) -> String {
    format!("/inventory/{}/items/ITEM-{}", store_of(row / ITEMS), row % ITEMS)
}

impl Drop for Holdfast {
    fn drop(&mut self) {
        self.order = None;
        // Nobody needs its data any more. One that cannot be killed is asked to stop by its guard.
        self.nodes.drain(..).flatten().for_each(|node| drop(node.kill()));
        // What is left behind is removed with the run's directory.
        let _ = fs::remove_dir_all(&self.dir);
    }
}
