//! The cluster under test: three node processes, their network and their disks.

use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use holdfast_kit::{LinkState, Links, Node, Requirement, SmallDisk, own_address, skip};
use tokio::time::{Instant, sleep};

use crate::auth;
use crate::disk::LossyDisk;
use crate::namespaces::Namespaces;
use crate::web::ApiClient;

/// The number of nodes in the cluster.
pub const MEMBERS: usize = 3;

/// The index of the node whose disk can be filled, in [`Environment::SmallDisk`].
pub const ON_SMALL_DISK: usize = 2;

/// Size of the small disk, in MiB: more than a round writes.
const SMALL_DISK_MIB: u32 = 256;

/// The nodes' IP addresses. All rounds reuse them, because a long run would otherwise exhaust the available ones.
static ADDRESSES: LazyLock<Vec<String>> = LazyLock::new(|| (0..MEMBERS).map(|_| own_address()).collect());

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
    states: [State; MEMBERS],
}

impl TestCluster {
    /// Starts a cluster in `dir`. If the environment is unavailable on this machine, reports a skip and returns `None`.
    ///
    /// # Errors
    /// Fails if the admin key cannot be written or the proxies cannot be started.
    pub async fn start(dir: &Path, environment: Environment) -> Result<Option<Self>, String> {
        let admin_key_file = auth::write_admin_key(dir)?;
        let namespaces = match environment {
            Environment::Namespaces => match Namespaces::make(MEMBERS).await {
                Ok(namespaces) => Some(namespaces),
                Err(why) => {
                    skip(Requirement::NetworkNamespace, &why);
                    return Ok(None);
                }
            },
            Environment::Proxies | Environment::SmallDisk | Environment::LossyDisks => None,
        };
        let address =
            |node: usize| namespaces.as_ref().map_or(ADDRESSES[node].clone(), |net| net.address(node));
        let mut nodes: Vec<Node> =
            (0..MEMBERS).map(|node| Node::at(node as u64 + 1, dir, &address(node))).collect();
        nodes.iter_mut().for_each(Node::use_default_election_timeouts);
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
        if environment == Environment::LossyDisks {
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
        let api = Arc::new(ApiClient::new(nodes.iter().map(|node| node.http_address.clone()).collect()));
        let mut cluster = Self {
            api,
            admin_key_file,
            links,
            namespaces,
            small,
            lossy,
            nodes,
            states: [State::Down; MEMBERS],
        };
        for node in 0..MEMBERS {
            cluster.start_node(node);
        }
        Ok(Some(cluster))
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

    /// A node's log output so far.
    #[must_use]
    pub fn output(&self, node: usize) -> String {
        self.nodes[node].output()
    }

    /// Starts a node that is down.
    pub fn start_node(&mut self, node: usize) {
        let listing = self.nodes.iter().map(Node::listing).collect::<Vec<_>>().join(",");
        let mut flags = vec!["--cluster", &listing, "--snapshot-min-log-mib", "1", "--min-free-mib", "0"];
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

    /// The nodes that have exited unexpectedly.
    pub fn crashed(&mut self) -> Vec<usize> {
        let up = self.all(State::Up);
        up.into_iter().filter(|&node| !self.nodes[node].is_running()).collect()
    }

    /// Heals all links, resumes paused nodes and restarts stopped ones.
    ///
    /// # Errors
    /// Fails if a partition cannot be healed.
    pub async fn heal(&mut self) -> Result<(), String> {
        self.clear_links().await?;
        for node in self.all(State::Paused) {
            self.resume(node).await;
        }
        for node in self.all(State::Down) {
            self.start_node(node);
        }
        Ok(())
    }

    /// Heals all links.
    ///
    /// # Errors
    /// Fails if a partition cannot be healed.
    pub async fn clear_links(&self) -> Result<(), String> {
        if let Some(links) = &self.links {
            links.clear();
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
