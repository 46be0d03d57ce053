//! The nemesis, which injects faults while the clients run. It injects one after another, and heals each after a while.

mod damage;
mod degraded;
mod isolated;
mod made;
mod power;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use clap::ValueEnum;
use holdfast_kit::LinkState;
use holdfast_sdk::api::HealthCheck;
use reqwest::Method;
use serde_json::json;
use tokio::time::{Instant, sleep};

use crate::doctor::{self, Cause};
use crate::history::History;
use crate::probes::Progress;
use crate::site::{Environment, MEMBERS, ON_SMALL_DISK, State, TestCluster, pairs};
use crate::wire::Request;

pub use made::FaultCounts;

/// The timeout for a node's required reaction to a fault, such as exiting on a full disk, rejecting a corrupt vote or catching up.
pub const TIME_LIMIT: Duration = Duration::from_secs(90);

/// A class of faults.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Fault {
    /// `kill -9` of the leader.
    LeaderKill,
    /// `kill -9` of a random node, sometimes of two.
    Kill,
    /// SIGSTOP of a random node, then SIGCONT.
    Pause,
    /// `kill -9` and restart of all nodes.
    RestartAll,
    /// One link, or every link of one node, is blocked in both directions.
    Cut,
    /// One link is blocked in one direction.
    OneWay,
    /// Random links delay their traffic.
    Delay,
    /// The connections of one link are reset repeatedly.
    Drop,
    /// A node's disk is full.
    DiskFull,
    /// Bits are flipped in the files of a stopped node.
    Damage,
    /// The kernel drops packets between network namespaces, in one direction or both.
    Partition,
    /// One, two or all nodes lose their unsynced writes.
    PowerLoss,
    /// A node's fsync fails.
    FsyncFails,
    /// A node's fsync persists nothing, and the node then loses power.
    FsyncLies,
    /// A node's fsync blocks for up to 5 s.
    FsyncStalls,
    /// SIGSTOP of the leader until every client has recovered.
    LeaderPause,
    /// The leader is cut off from its peers until every client has recovered.
    LeaderPartition,
    /// Each node in turn is cut off from its peers, including the one that the sync service follows.
    IsolateEach,
    /// A follower is killed, and the leader is asked to transfer leadership to it.
    DeadTransfer,
    /// A store agent's link to the cluster is cut.
    AgentCut,
    /// `kill -9` and restart of a store agent.
    AgentKill,
    /// A store agent is killed and loses its unsynced writes.
    AgentPowerLoss,
    /// Slow disks, slow links and a wrong clock last for a whole round, in which leaders are killed.
    Degraded,
    /// Each lasting fault in turn, once per run, until `holdfast doctor` names it.
    Diagnosis,
}

impl Fault {
    /// The environment that this fault needs, if it needs a specific one.
    #[must_use]
    pub const fn required_environment(self) -> Option<Environment> {
        match self {
            Self::Partition => Some(Environment::Namespaces),
            Self::Degraded | Self::Diagnosis => Some(Environment::Degraded),
            Self::DiskFull => Some(Environment::SmallDisk),
            Self::PowerLoss
            | Self::FsyncFails
            | Self::FsyncLies
            | Self::FsyncStalls
            | Self::AgentPowerLoss => Some(Environment::LossyDisks),
            Self::Cut | Self::OneWay | Self::Delay | Self::Drop => None,
            Self::LeaderKill | Self::Kill | Self::Pause | Self::RestartAll | Self::Damage => None,
            Self::LeaderPause | Self::LeaderPartition | Self::IsolateEach | Self::DeadTransfer => None,
            Self::AgentCut | Self::AgentKill => None,
        }
    }

    /// Whether this fault can be injected in an environment.
    #[must_use]
    pub fn fits(self, environment: Environment) -> bool {
        let is_link_fault = matches!(self, Self::Cut | Self::OneWay | Self::Delay | Self::Drop);
        let has_links = environment != Environment::Namespaces;
        match self.required_environment() {
            Some(only) => only == environment,
            None => environment != Environment::Degraded && (has_links || !is_link_fault),
        }
    }

    /// Whether this fault hits the store agents. Those faults run concurrently with the cluster's, and not through the nemesis.
    #[must_use]
    pub const fn hits_agents(self) -> bool {
        matches!(self, Self::AgentCut | Self::AgentKill | Self::AgentPowerLoss)
    }

    /// Whether this fault is injected alone, into a fully recovered cluster, so that the outage it causes can be measured.
    const fn is_isolated(self) -> bool {
        matches!(
            self,
            Self::LeaderKill
                | Self::LeaderPause
                | Self::LeaderPartition
                | Self::IsolateEach
                | Self::DeadTransfer
        )
    }

    /// Whether this fault only kills or pauses processes, and so may overlap a network fault.
    const fn is_process_fault(self) -> bool {
        matches!(self, Self::LeaderKill | Self::Kill | Self::Pause | Self::RestartAll)
    }
}

/// Formats the fault as `--fault` spells it.
impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_possible_value().map_or(Ok(()), |value| f.write_str(value.get_name()))
    }
}

/// The fault injector of one round.
pub struct Nemesis<'a> {
    cluster: TestCluster,
    history: Arc<History>,
    progress: Arc<Progress>,
    faults: Vec<Fault>,
    random: fastrand::Rng,
    /// The fault counts of the whole run.
    run: &'a mut FaultCounts,
    /// The fault counts of this round.
    pub injected: FaultCounts,
}

impl<'a> Nemesis<'a> {
    /// Creates a nemesis for a running cluster. It chooses among `faults`, and adds each injected fault to the counts in `run`.
    #[must_use]
    pub fn new(
        cluster: TestCluster,
        history: &Arc<History>,
        progress: Arc<Progress>,
        faults: &[Fault],
        seed: u64,
        run: &'a mut FaultCounts,
    ) -> Self {
        let faults = faults.iter().copied().filter(|fault| !fault.hits_agents()).collect();
        let random = fastrand::Rng::with_seed(seed);
        Self {
            cluster,
            history: history.clone(),
            progress,
            faults,
            random,
            run,
            injected: FaultCounts::default(),
        }
    }

    /// The cluster under test.
    pub fn cluster(&mut self) -> &mut TestCluster {
        &mut self.cluster
    }

    /// Consumes the nemesis and returns the cluster.
    #[must_use]
    pub fn into_cluster(self) -> TestCluster {
        self.cluster
    }

    /// Injects faults for `length` and until the run has had each of them, then heals the cluster. Beforehand, it injects each fault
    /// that must run alone and that this run has not had yet.
    ///
    /// # Errors
    /// Fails if a node reacts incorrectly to a fault.
    pub async fn inject_faults(&mut self, length: Duration) -> Result<(), String> {
        if self.faults.contains(&Fault::Degraded) {
            return self.run_degraded(length).await;
        }
        for fault in self.faults.clone() {
            if fault.is_isolated() && self.run.times(fault) == 0 {
                self.inject(fault).await?;
            }
        }
        let end = Instant::now() + length;
        while Instant::now() < end || self.faults.iter().any(|&fault| self.run.times(fault) == 0) {
            self.pause(300, 2000).await;
            if self.random.bool() {
                self.take_snapshot().await;
            }
            if let Some(fault) = self.choose(|_| true) {
                self.inject(fault).await?;
                if let Some(crashed) = self.cluster.crashed().first() {
                    return Err(format!(
                        "node {} exited unexpectedly: {}",
                        crashed + 1,
                        last_lines(&self.cluster.output(*crashed))
                    ));
                }
            }
        }
        self.cluster.heal().await
    }

    /// Among the faults that satisfy `is_wanted`, chooses the one injected least often in this round, then in the whole run. Remaining
    /// ties favour a fault that can run only in this round's environment.
    fn choose(&mut self, is_wanted: impl Fn(Fault) -> bool) -> Option<Fault> {
        self.random.shuffle(&mut self.faults);
        let times = |fault: Fault| {
            (self.injected.times(fault), self.run.times(fault), fault.required_environment().is_none())
        };
        self.faults.iter().copied().filter(|&fault| is_wanted(fault)).min_by_key(|&fault| times(fault))
    }

    /// Makes a random node compact its log, so that a lagging node needs a snapshot and the `damage` fault has one to corrupt.
    async fn take_snapshot(&mut self) {
        let node = self.random.usize(..MEMBERS);
        let request = Request {
            method: Method::POST,
            path: "/cluster/snapshot".to_owned(),
            key: None,
            body: Some(json!({})),
        };
        // A failure is acceptable: the node may have nothing new to snapshot, or may time out.
        drop(self.cluster.api.send_request(node, request, Duration::from_secs(5)).await);
    }

    async fn pause(&mut self, least_ms: u64, most_ms: u64) {
        sleep(Duration::from_millis(self.random.u64(least_ms..=most_ms))).await;
    }

    fn note(&mut self, fault: Fault, what: &str) {
        self.history.fault(&format!("{fault}: {what}"));
        self.count(fault);
    }

    /// Counts one injection of a fault, in the round and in the run.
    pub fn count(&mut self, fault: Fault) {
        self.injected.note(fault);
        self.run.note(fault);
    }

    async fn inject(&mut self, fault: Fault) -> Result<(), String> {
        match fault {
            Fault::LeaderKill => self.kill_leader().await?,
            Fault::LeaderPause => self.pause_leader().await?,
            Fault::LeaderPartition => self.partition_leader().await?,
            Fault::IsolateEach => self.isolate_each().await?,
            Fault::DeadTransfer => self.transfer_to_dead().await?,
            Fault::Kill | Fault::Pause | Fault::RestartAll => self.inject_process_fault(fault).await?,
            Fault::Cut | Fault::OneWay | Fault::Delay | Fault::Drop => self.inject_link_fault(fault).await?,
            Fault::Partition => self.partition().await?,
            Fault::DiskFull => self.fill_disk().await?,
            Fault::PowerLoss => self.lose_power().await?,
            Fault::FsyncFails => self.fail_fsync().await?,
            Fault::FsyncLies => self.lie_about_fsync().await?,
            Fault::FsyncStalls => self.stall_fsync().await?,
            Fault::Damage => self.damage().await?,
            Fault::Degraded | Fault::Diagnosis => unreachable!("{fault} has its clusters to itself"),
            Fault::AgentCut | Fault::AgentKill | Fault::AgentPowerLoss => {
                unreachable!("the nemesis has only the cluster's faults")
            }
        }
        self.history.fault("healed");
        Ok(())
    }

    async fn inject_process_fault(&mut self, fault: Fault) -> Result<(), String> {
        let mut nodes: Vec<usize> = (0..MEMBERS).collect();
        self.random.shuffle(&mut nodes);
        match fault {
            Fault::LeaderKill => nodes = vec![self.cluster.await_leader(TIME_LIMIT).await?],
            Fault::Kill => nodes.truncate(if self.random.u32(..4) == 0 { 2 } else { 1 }),
            Fault::RestartAll => {}
            _ => {
                let node = nodes[0];
                self.note(fault, &format!("node {}", node + 1));
                self.cluster.pause(node).await;
                self.pause(200, 4000).await;
                self.cluster.resume(node).await;
                return Ok(());
            }
        }
        self.note(fault, &format!("nodes {nodes:?} from 0"));
        for &node in &nodes {
            self.cluster.kill(node).await;
        }
        self.pause(0, 3000).await;
        for &node in &nodes {
            self.cluster.start_node(node);
        }
        Ok(())
    }

    /// Keeps a network fault active for a while, and sometimes injects a process fault during it.
    async fn hold_network_fault(&mut self, most_ms: u64) -> Result<(), String> {
        self.pause(500, most_ms).await;
        match self.choose(Fault::is_process_fault) {
            Some(second) if self.random.bool() => self.inject_process_fault(second).await,
            _ => Ok(()),
        }
    }

    async fn inject_link_fault(&mut self, fault: Fault) -> Result<(), String> {
        let from = self.random.usize(..MEMBERS);
        let to = (from + self.random.usize(1..MEMBERS)) % MEMBERS;
        let breaks = self.random.bool();
        let (link_state, links) = match fault {
            Fault::Cut => {
                // Cuts either one link or all links of one member.
                let alone = self.random.bool();
                let is_hit = |(a, b): &(usize, usize)| {
                    if alone {
                        *a == from || *b == from
                    } else {
                        [*a, *b] == [from, to] || [*b, *a] == [from, to]
                    }
                };
                (LinkState::Cut { breaks }, pairs().filter(is_hit).collect::<Vec<_>>())
            }
            Fault::OneWay => (LinkState::Cut { breaks }, vec![(from, to)]),
            Fault::Delay => {
                let max_ms = self.random.u64(2..150);
                (LinkState::Slow { max_ms }, pairs().filter(|_| self.random.bool()).collect())
            }
            _ => {
                let permille = self.random.u32(5..200);
                (LinkState::Lossy { permille }, vec![(from, to), (to, from)])
            }
        };
        self.note(fault, &format!("{link_state:?} on {links:?} from 0"));
        let between = self.cluster.links.as_ref().ok_or("there are no proxies")?;
        for &(from, to) in &links {
            between.set(from, to, link_state);
        }
        self.hold_network_fault(5000).await?;
        self.cluster.clear_links().await
    }

    async fn partition(&mut self) -> Result<(), String> {
        let from = self.random.usize(..MEMBERS);
        let to = (from + self.random.usize(1..MEMBERS)) % MEMBERS;
        let links: Vec<(usize, usize)> = match self.random.u32(..4) {
            0 => vec![(from, to)],
            1 => vec![(from, to), (to, from)],
            2 => pairs().filter(|(a, _)| *a == from).collect(),
            _ => pairs().filter(|(a, b)| *a == from || *b == from).collect(),
        };
        self.note(Fault::Partition, &format!("{links:?} from 0"));
        let namespaces = self.cluster.namespaces.as_ref().ok_or("there are no namespaces")?;
        for &(from, to) in &links {
            namespaces.cut(from, to).await?;
        }
        self.hold_network_fault(6000).await?;
        self.cluster.clear_links().await
    }

    /// Fills a node's disk. The node must exit and log the cause, and must recover once there is space again.
    async fn fill_disk(&mut self) -> Result<(), String> {
        let node = ON_SMALL_DISK;
        self.note(Fault::DiskFull, &format!("node {}", node + 1));
        let log_offset = self.cluster.output(node).len();
        self.cluster.fill_disk(true).await?;
        let code = self.cluster.await_exit(node, TIME_LIMIT).await?;
        let output = self.cluster.output(node);
        let is_logged = output[log_offset..].contains("No space left on device");
        doctor::await_causes(&self.cluster, &[Cause::of_node(HealthCheck::NodeUnreachable, node)]).await?;
        self.cluster.fill_disk(false).await?;
        self.cluster.start_node(node);
        if code != 1 || !is_logged {
            return Err(format!(
                "on a full disk node {} exited with code {code}: {}",
                node + 1,
                last_lines(&output)
            ));
        }
        self.catch_up(node).await
    }

    /// Waits until a node is ready and has applied everything that any running node had applied when this call began.
    async fn catch_up(&mut self, node: usize) -> Result<(), String> {
        let request_timeout = Duration::from_secs(1);
        let mut wanted = 0;
        for other in self.cluster.all(State::Up) {
            let status = self.cluster.api.get(other, "/cluster", request_timeout).await.unwrap_or_default();
            wanted = wanted.max(status["appliedIndex"].as_u64().unwrap_or_default());
        }
        let deadline = Instant::now() + TIME_LIMIT;
        while Instant::now() < deadline {
            if self.cluster.crashed().contains(&node) {
                let output = self.cluster.output(node);
                return Err(format!("node {} exited unexpectedly: {}", node + 1, last_lines(&output)));
            }
            let status = self.cluster.api.get(node, "/cluster", request_timeout).await.unwrap_or_default();
            let is_ready = self.cluster.api.get(node, "/readyz", request_timeout).await.is_some();
            if is_ready && status["appliedIndex"].as_u64() >= Some(wanted) {
                return Ok(());
            }
            sleep(Duration::from_millis(50)).await;
        }
        Err(format!("node {} did not catch up: {}", node + 1, last_lines(&self.cluster.output(node))))
    }
}

/// The last five lines of a node's output.
#[must_use]
pub fn last_lines(output: &str) -> String {
    let lines: Vec<&str> = output.lines().collect();
    lines[lines.len().saturating_sub(5)..].join("\n")
}
