//! The cluster under test: three node processes, their network, their disks and their clocks.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use holdfast_kit::{FakeClock, LinkState, Links, Node, Requirement, SmallDisk, own_address, skip};
use tokio::time::{Instant, sleep};

use crate::auth;
use crate::conditions::Conditions;
use crate::disk::{FsyncMode, LossyDisk};
use crate::namespaces::Namespaces;
use crate::web::ApiClient;

/// The number of nodes in the cluster.
pub const MEMBERS: usize = 3;

/// The index of the node whose disk can be filled, in [`Environment::SmallDisk`].
pub const ON_SMALL_DISK: usize = 2;

/// Size of the small disk, in MiB: more than a round writes.
const SMALL_DISK_MIB: u32 = 256;

/// The liveness bound: how long a new or healed cluster may take to become ready.
pub const RECOVERY_TIMEOUT: Duration = Duration::from_secs(90);

/// How long a node may work on a request. A short limit frees clients from a hung node. On slow disks it would leave the outcomes of
/// healthy writes unknown, so those get the product's default.
const NODE_TIMEOUT_MS: u64 = 2000;
const NODE_TIMEOUT_ON_SLOW_DISKS_MS: u64 = 5000;

/// The timeout of a request for a node's status.
const STATUS_TIMEOUT: Duration = Duration::from_millis(500);

/// The network and disks that a round's nodes run on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Environment {
    /// The nodes connect through the harness's proxies on loopback addresses.
    Proxies,
    /// Like `Proxies`, with one node on a small disk that can be filled.
    SmallDisk,
    /// Like `Proxies`, with every node on a [`LossyDisk`].
    LossyDisks,
    /// Each node runs in its own network namespace, without proxies.
    Namespaces,
    /// Like `LossyDisks`, with a wall clock for each node that can be wrong.
    Degraded,
}

/// What a cluster starts with.
pub struct ClusterSetup<'a> {
    pub environment: Environment,
    /// The conditions from the first start on, if not perfect.
    pub conditions: Option<Conditions>,
    /// The directory of `holdfast-node`, if not that of this build.
    pub nodes_from: Option<&'a Path>,
    /// Further flags of every node.
    pub flags: &'static [&'static str],
}

/// The state that the harness has put a node in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// The node is expected to be running.
    Up,
    /// The node was killed, or exited because of an injected fault.
    Down,
    /// The node is stopped by SIGSTOP.
    Paused,
}

/// A cluster of processes.
pub struct TestCluster {
    /// The HTTP client for the nodes.
    pub api: Arc<ApiClient>,
    /// The path of the file with the admin key.
    pub admin_key_file: String,
    /// The proxies, unless the environment uses namespaces.
    pub links: Option<Links>,
    /// The network namespaces, if the environment uses them.
    pub namespaces: Option<Namespaces>,
    small: Option<SmallDisk>,
    lossy: Vec<LossyDisk>,
    nodes: Vec<Node>,
    clocks: Vec<FakeClock>,
    conditions: Conditions,
    flags: &'static [&'static str],
    states: [State; MEMBERS],
}

impl TestCluster {
    /// Starts a cluster in `dir`. If the environment is unavailable on this machine, reports a skip and returns `None`.
    ///
    /// # Errors
    /// Fails if the admin key cannot be written or the proxies cannot be started.
    pub async fn start(dir: &Path, setup: &ClusterSetup<'_>) -> Result<Option<Self>, String> {
        let environment = setup.environment;
        let admin_key_file = auth::write_admin_key(dir)?;
        let namespaces = match environment {
            Environment::Namespaces => match Namespaces::make(MEMBERS).await {
                Ok(namespaces) => Some(namespaces),
                Err(why) => {
                    skip(Requirement::NetworkNamespace, &why);
                    return Ok(None);
                }
            },
            Environment::Proxies
            | Environment::SmallDisk
            | Environment::LossyDisks
            | Environment::Degraded => None,
        };
        let address = |node: usize| namespaces.as_ref().map_or_else(own_address, |net| net.address(node));
        let mut nodes: Vec<Node> =
            (0..MEMBERS).map(|node| Node::at(node as u64 + 1, dir, &address(node))).collect();
        let mut clocks = Vec::new();
        for node in &mut nodes {
            node.use_default_election_timeouts();
            if let Some(bin) = setup.nodes_from {
                node.run_from(bin);
            }
            if environment == Environment::Degraded {
                let Some(clock) = FakeClock::create() else { return Ok(None) };
                node.run_inside(clock.inside());
                clocks.push(clock);
            }
        }
        if let Some(net) = &namespaces {
            for (index, node) in nodes.iter_mut().enumerate() {
                node.run_inside(net.inside(index));
            }
        }
        let mut small = None;
        if environment == Environment::SmallDisk {
            let node = &mut nodes[ON_SMALL_DISK];
            let Some(mounted) = SmallDisk::mount(&node.dir, SMALL_DISK_MIB).await else { return Ok(None) };
            node.run_on(&mounted);
            small = Some(mounted);
        }
        let mut lossy = Vec::new();
        if matches!(environment, Environment::LossyDisks | Environment::Degraded) {
            let mounted = LossyDisk::self_test(&dir.join("proof"))
                .and_then(|()| nodes.iter().map(|node| LossyDisk::mount(&node.dir)).collect());
            match mounted {
                Ok(mounted) => lossy = mounted,
                Err(why) => {
                    skip(Requirement::Fuse, &why.to_string());
                    return Ok(None);
                }
            }
        }
        let links = if environment == Environment::Namespaces {
            None
        } else {
            let members: Vec<(String, String)> =
                nodes.iter().map(|node| (node.peer_address.clone(), node.http_address.clone())).collect();
            Some(Links::between(&members).await.map_err(|error| error.to_string())?)
        };
        let timeout_ms =
            if setup.conditions.is_some() { NODE_TIMEOUT_ON_SLOW_DISKS_MS } else { NODE_TIMEOUT_MS };
        let addresses = nodes.iter().map(|node| node.http_address.clone()).collect();
        let api = Arc::new(ApiClient::new(addresses, timeout_ms));
        let mut cluster = Self {
            api,
            admin_key_file,
            links,
            namespaces,
            small,
            lossy,
            nodes,
            clocks,
            conditions: setup.conditions.unwrap_or_default(),
            flags: setup.flags,
            states: [State::Down; MEMBERS],
        };
        cluster.heal().await?;
        Ok(Some(cluster))
    }

    /// The conditions that last for the cluster's whole life.
    #[must_use]
    pub const fn conditions(&self) -> Conditions {
        self.conditions
    }

    /// The nodes that are in the given state.
    #[must_use]
    pub fn all(&self, state: State) -> Vec<usize> {
        (0..MEMBERS).filter(|&node| self.states[node] == state).collect()
    }

    /// A node's data directory, or `None` if it is on the small disk, which this process cannot access.
    #[must_use]
    pub fn dir(&self, node: usize) -> Option<PathBuf> {
        let is_hidden = node == ON_SMALL_DISK && self.small.is_some();
        (!is_hidden).then(|| self.nodes[node].dir.clone())
    }

    /// A node's [`LossyDisk`].
    ///
    /// # Errors
    /// Fails if the environment has no such disks.
    pub fn disk(&self, node: usize) -> Result<&LossyDisk, String> {
        self.lossy.get(node).ok_or_else(|| "the nodes run on real disks".to_owned())
    }

    /// A node's wall clock.
    ///
    /// # Errors
    /// Fails if the nodes use the machine's clock.
    pub fn clock(&self, node: usize) -> Result<&FakeClock, String> {
        self.clocks.get(node).ok_or_else(|| "the nodes use the machine's clock".to_owned())
    }

    /// Sets both directions of the link between two nodes.
    ///
    /// # Errors
    /// Fails if the environment has no proxies.
    pub fn set_link(&self, one: usize, other: usize, state: LinkState) -> Result<(), String> {
        let links = self.links.as_ref().ok_or("there are no proxies")?;
        links.set(one, other, state);
        links.set(other, one, state);
        Ok(())
    }

    /// A node's log output so far.
    #[must_use]
    pub fn output(&self, node: usize) -> String {
        self.nodes[node].output()
    }

    /// Starts a node that is down.
    pub fn start_node(&mut self, node: usize) {
        let listing = self.nodes.iter().map(Node::listing).collect::<Vec<_>>().join(",");
        let mut flags = vec!["--cluster", &listing, "--snapshot-min-log-mib", "1"];
        flags.extend(self.flags);
        flags.extend(["--admin-key-file", &self.admin_key_file]);
        if let Some(links) = &self.links {
            flags.extend(["--via", links.via(node)]);
        } else {
            flags.push("--insecure-listen-any");
        }
        // The first node has no read lease, so it confirms every linearizable read with a quorum.
        if node > 0 {
            flags.extend(["--read-lease-ms", "100"]);
        }
        self.api.next_incarnation(node);
        self.nodes[node].start(&flags);
        self.states[node] = State::Up;
    }

    /// Kills a node with SIGKILL.
    pub async fn kill(&mut self, node: usize) {
        self.nodes[node].kill().await;
        self.states[node] = State::Down;
    }

    /// Waits until a node exits by itself, and returns its exit code.
    ///
    /// # Errors
    /// Fails if the node is still running after `time_limit`.
    pub async fn await_exit(&mut self, node: usize, time_limit: Duration) -> Result<i32, String> {
        let ended = async {
            while self.nodes[node].is_running() {
                // The polling interval is arbitrary.
                sleep(Duration::from_millis(20)).await;
            }
        };
        let in_time = tokio::time::timeout(time_limit, ended).await;
        in_time.map_err(|_| format!("node {} did not exit", node + 1))?;
        self.states[node] = State::Down;
        Ok(self.nodes[node].wait().await)
    }

    /// Pauses a node with SIGSTOP.
    pub async fn pause(&mut self, node: usize) {
        self.nodes[node].signal("STOP").await;
        self.states[node] = State::Paused;
    }

    /// Resumes a paused node with SIGCONT.
    pub async fn resume(&mut self, node: usize) {
        self.nodes[node].signal("CONT").await;
        self.states[node] = State::Up;
    }

    /// Silently drops all traffic between a node and its peers. Clients still reach it.
    ///
    /// # Errors
    /// Fails if a link between namespaces cannot be cut.
    pub async fn isolate(&self, node: usize) -> Result<(), String> {
        for (from, to) in pairs().filter(|&(from, to)| from == node || to == node) {
            if let Some(links) = &self.links {
                links.set(from, to, LinkState::Cut { breaks: false });
            }
            if let Some(namespaces) = &self.namespaces {
                namespaces.cut(from, to).await?;
            }
        }
        Ok(())
    }

    /// The node that claims to lead in the highest term, and that term.
    async fn leader(&self) -> Option<(usize, u64)> {
        let mut best: Option<(u64, u64)> = None;
        for node in self.all(State::Up) {
            let Some(status) = self.api.get(node, "/cluster", STATUS_TIMEOUT).await else { continue };
            let leads = status["role"] == "LEADER";
            if let (true, Some(term), Some(id)) = (leads, status["term"].as_u64(), status["nodeId"].as_u64())
            {
                best = best.max(Some((term, id)));
            }
        }
        best.and_then(|(term, id)| Some((usize::try_from(id - 1).ok()?, term)))
    }

    /// Waits for a leader and returns its index.
    ///
    /// # Errors
    /// Fails if there is none within `time_limit`.
    pub async fn await_leader(&self, time_limit: Duration) -> Result<usize, String> {
        self.await_leader_and_term(time_limit).await.map(|(leader, _)| leader)
    }

    /// Waits for a leader, and returns it with its term.
    ///
    /// # Errors
    /// Fails if there is none within `time_limit`.
    pub async fn await_leader_and_term(&self, time_limit: Duration) -> Result<(usize, u64), String> {
        let deadline = Instant::now() + time_limit;
        loop {
            match self.leader().await {
                Some(leader) => return Ok(leader),
                None if Instant::now() > deadline => {
                    return Err(format!("no leader was elected within {time_limit:?}"));
                }
                None => sleep(Duration::from_millis(50)).await,
            }
        }
    }

    /// Waits until every node is ready.
    ///
    /// # Errors
    /// Fails if one is not within [`RECOVERY_TIMEOUT`].
    pub async fn await_ready(&self) -> Result<(), String> {
        let deadline = Instant::now() + RECOVERY_TIMEOUT;
        for node in 0..MEMBERS {
            while self.api.get(node, "/readyz", Duration::from_secs(2)).await.is_none() {
                if Instant::now() > deadline {
                    let elections = self.describe_elections().await;
                    return Err(format!(
                        "node {} was not ready within {RECOVERY_TIMEOUT:?}: {elections}",
                        node + 1
                    ));
                }
                sleep(Duration::from_millis(50)).await;
            }
        }
        Ok(())
    }

    /// The role and term of each running node, for an error message.
    pub async fn describe_elections(&self) -> String {
        let mut parts = Vec::new();
        for node in self.all(State::Up) {
            let status = self.api.get(node, "/cluster", STATUS_TIMEOUT).await.unwrap_or_default();
            parts.push(match status["role"].as_str() {
                Some(role) => format!("node {} is {role} in term {}", node + 1, status["term"]),
                None => format!("node {} does not respond", node + 1),
            });
        }
        parts.join(", ")
    }

    /// The nodes that have exited unexpectedly.
    pub fn crashed(&mut self) -> Vec<usize> {
        let up = self.all(State::Up);
        up.into_iter().filter(|&node| !self.nodes[node].is_running()).collect()
    }

    /// Returns links, disks and clocks to the cluster's conditions, resumes paused nodes and starts stopped ones.
    ///
    /// # Errors
    /// Fails if a partition cannot be healed.
    pub async fn heal(&mut self) -> Result<(), String> {
        self.clear_links().await?;
        for (disk, conditions) in self.lossy.iter().zip(self.conditions.0) {
            disk.set(FsyncMode::Normal);
            disk.set_latency(Duration::from_millis(conditions.fsync_ms));
            disk.report_free_bytes(None);
        }
        for (clock, conditions) in self.clocks.iter().zip(self.conditions.0) {
            clock.set_ahead_ms(conditions.clock_ahead_ms);
        }
        for node in self.all(State::Paused) {
            self.resume(node).await;
        }
        for node in self.all(State::Down) {
            self.start_node(node);
        }
        Ok(())
    }

    /// Heals all links. They keep the latency of the cluster's conditions.
    ///
    /// # Errors
    /// Fails if a partition cannot be healed.
    pub async fn clear_links(&self) -> Result<(), String> {
        if let Some(links) = &self.links {
            for (from, to) in pairs() {
                let latency = Duration::from_millis(self.conditions.link_ms(from, to));
                links.set(
                    from,
                    to,
                    if latency.is_zero() { LinkState::Clear } else { LinkState::Delayed { latency } },
                );
            }
        }
        if let Some(namespaces) = &self.namespaces {
            for (from, to) in pairs() {
                namespaces.heal(from, to).await?;
            }
        }
        Ok(())
    }

    /// Fills the small disk completely with a ballast file, or removes that file.
    ///
    /// # Errors
    /// Fails if the ballast cannot be written or removed.
    pub async fn fill_disk(&self, is_full: bool) -> Result<(), String> {
        let disk = self.small.as_ref().ok_or("there is no small disk")?;
        let ballast = self.nodes[ON_SMALL_DISK].dir.join("ballast");
        let mut line = disk.inside();
        let program: &[&str] =
            if is_full { &["dd", "if=/dev/zero", "bs=64k", "status=none"] } else { &["rm", "-f"] };
        line.extend(program.iter().map(|&word| word.to_owned()));
        let path = ballast.display().to_string();
        line.push(if is_full { format!("of={path}") } else { path });
        let mut command = tokio::process::Command::new(&line[0]);
        // `dd` is expected to fail once the disk is full.
        let status = command.args(&line[1..]).stderr(std::process::Stdio::null()).status().await;
        let status = status.map_err(|error| error.to_string())?;
        if is_full != status.success() {
            Ok(())
        } else {
            Err(format!("unexpected result of the ballast command: {status}"))
        }
    }

    /// Stops the cluster. If `keep_files` is set, the contents of the lossy disks are copied into the nodes' directories.
    ///
    /// # Errors
    /// Fails if those contents cannot be copied.
    pub async fn end(mut self, keep_files: bool) -> Result<(), String> {
        // A process cannot exit during a stalled fsync.
        for disk in &self.lossy {
            disk.set(FsyncMode::Normal);
        }
        for node in 0..MEMBERS {
            if self.states[node] != State::Down {
                self.nodes[node].kill().await;
            }
        }
        if let Some(namespaces) = self.namespaces.take() {
            namespaces.remove().await;
        }
        for disk in std::mem::take(&mut self.lossy) {
            if keep_files {
                disk.keep().map_err(|error| format!("cannot keep a node's files: {error}"))?;
            }
        }
        Ok(())
    }
}

/// All directed links.
pub fn pairs() -> impl Iterator<Item = (usize, usize)> {
    (0..MEMBERS).flat_map(|from| (0..MEMBERS).map(move |to| (from, to))).filter(|(from, to)| from != to)
}
