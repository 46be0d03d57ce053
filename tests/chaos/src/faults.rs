//! What is done to the cluster while clients work: one fault after another, each held for a while and healed.

mod damage;
mod isolated;
mod made;
mod power;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use clap::ValueEnum;
use reqwest::Method;
use serde_json::json;
use tokio::time::{Instant, sleep};

use crate::history::History;
use crate::probes::Progress;
use crate::proxy::Weather;
use crate::site::{Ground, MEMBERS, ON_SMALL_DISK, Site, State, pairs};
use crate::wire::Request;

pub use made::Made;

/// How long a node may take for what it must do: stop on a full disk, refuse a damaged vote, catch up.
pub const PATIENCE: Duration = Duration::from_secs(90);

/// A class of faults.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Fault {
    /// `kill -9` of the leader.
    LeaderKill,
    /// `kill -9` of any node, sometimes of two.
    Kill,
    /// SIGSTOP of any node, then SIGCONT.
    Pause,
    /// `kill -9` of all, and a start of all.
    RestartAll,
    /// A link passes nothing either way, or a member is cut off.
    Cut,
    /// A link passes nothing one way.
    OneWay,
    /// Links are slow.
    Delay,
    /// Connections of a link break again and again.
    Drop,
    /// A node's disk is full.
    DiskFull,
    /// Files of one node are damaged while it is down.
    Damage,
    /// The kernel loses packets between namespaces, one way or both.
    Partition,
    /// One node, two or all lose what they had not synced.
    PowerLoss,
    /// A node's fsync fails.
    FsyncFails,
    /// A node's fsync does nothing, and the node loses its power.
    FsyncLies,
    /// A node's fsync takes long.
    FsyncStalls,
    /// SIGSTOP of the leader until every client has recovered.
    LeaderPause,
    /// The leader is cut off from its peers until every client has recovered.
    LeaderPartition,
    /// Each node in turn is cut off from its peers, including the one that the sync service follows.
    IsolateEach,
    /// A follower is killed, and the leader is asked to transfer leadership to it.
    DeadTransfer,
}

impl Fault {
    /// The only ground on which it can be made, where there is one.
    #[must_use]
    pub const fn only_on(self) -> Option<Ground> {
        match self {
            Self::Partition => Some(Ground::Namespaces),
            Self::DiskFull => Some(Ground::SmallDisk),
            Self::PowerLoss | Self::FsyncFails | Self::FsyncLies | Self::FsyncStalls => {
                Some(Ground::LossyDisks)
            }
            Self::Cut | Self::OneWay | Self::Delay | Self::Drop => None,
            Self::LeaderKill | Self::Kill | Self::Pause | Self::RestartAll | Self::Damage => None,
            Self::LeaderPause | Self::LeaderPartition | Self::IsolateEach | Self::DeadTransfer => None,
        }
    }

    /// Whether it can be made on a ground.
    #[must_use]
    pub fn fits(self, ground: Ground) -> bool {
        let is_of_links = matches!(self, Self::Cut | Self::OneWay | Self::Delay | Self::Drop);
        let has_links = ground != Ground::Namespaces;
        self.only_on().map_or(has_links || !is_of_links, |only| only == ground)
    }

    /// Whether it is injected into a settled cluster, and its outage measured.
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

    /// Whether processes end or stop and nothing else happens: then links may be in trouble at the same time.
    const fn is_of_processes(self) -> bool {
        matches!(self, Self::LeaderKill | Self::Kill | Self::Pause | Self::RestartAll)
    }
}

/// As it is asked for.
impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_possible_value().map_or(Ok(()), |value| f.write_str(value.get_name()))
    }
}

/// One who makes faults.
pub struct Nemesis<'a> {
    site: Site,
    history: Arc<History>,
    progress: Arc<Progress>,
    faults: Vec<Fault>,
    random: fastrand::Rng,
    /// What was made in this run.
    run: &'a mut Made,
    /// What was made by this one.
    pub made: Made,
}

impl<'a> Nemesis<'a> {
    /// One for a cluster that runs, which chooses among `faults`, and adds to those of the `run`.
    #[must_use]
    pub fn new(
        site: Site,
        history: &Arc<History>,
        progress: Arc<Progress>,
        faults: &[Fault],
        seed: u64,
        run: &'a mut Made,
    ) -> Self {
        let (faults, random) = (faults.to_vec(), fastrand::Rng::with_seed(seed));
        Self { site, history: history.clone(), progress, faults, random, run, made: Made::default() }
    }

    /// The cluster.
    pub fn site(&mut self) -> &mut Site {
        &mut self.site
    }

    /// The cluster, for good.
    #[must_use]
    pub fn into_site(self) -> Site {
        self.site
    }

    /// Makes faults for `length`, and heals the last. Before that time starts, it makes each isolated fault that the run has not
    /// had yet, so that even the shortest run covers them.
    ///
    /// # Errors
    /// When a node does not behave under a fault as it must.
    pub async fn rage(&mut self, length: Duration) -> Result<(), String> {
        for fault in self.faults.clone() {
            if fault.is_isolated() && self.run.times(fault) == 0 {
                self.make(fault).await?;
            }
        }
        let end = Instant::now() + length;
        while Instant::now() < end {
            self.pause(300, 2000).await;
            if self.random.bool() {
                self.take_snapshot().await;
            }
            if let Some(fault) = self.choose(|_| true) {
                self.make(fault).await?;
                if let Some(fallen) = self.site.fallen().first() {
                    return Err(format!(
                        "node {} has ended: {}",
                        fallen + 1,
                        last_lines(&self.site.output(*fallen))
                    ));
                }
            }
        }
        self.site.heal().await
    }

    /// Of the faults that are wanted, the one that was made least often here, and then in the whole run; of several, one that
    /// only this ground has.
    fn choose(&mut self, is_wanted: impl Fn(Fault) -> bool) -> Option<Fault> {
        self.random.shuffle(&mut self.faults);
        let times = |fault: Fault| (self.made.times(fault), self.run.times(fault), fault.only_on().is_none());
        self.faults.iter().copied().filter(|&fault| is_wanted(fault)).min_by_key(|&fault| times(fault))
    }

    /// Lets some node cut its log, so that who comes back later must be sent a snapshot, and who is damaged has one.
    async fn take_snapshot(&mut self) {
        let node = self.random.usize(..MEMBERS);
        let request = Request {
            method: Method::POST,
            path: "/cluster/snapshot".to_owned(),
            key: None,
            body: Some(json!({})),
        };
        // It need not come about: the node may have nothing new, or no time.
        drop(self.site.web.ask(node, request, Duration::from_secs(5)).await);
    }

    async fn pause(&mut self, least_ms: u64, most_ms: u64) {
        sleep(Duration::from_millis(self.random.u64(least_ms..=most_ms))).await;
    }

    fn note(&mut self, fault: Fault, what: &str) {
        self.history.fault(&format!("{fault}: {what}"));
        self.made.note(fault);
        self.run.note(fault);
    }

    async fn make(&mut self, fault: Fault) -> Result<(), String> {
        match fault {
            Fault::LeaderKill => self.kill_leader().await?,
            Fault::LeaderPause => self.pause_leader().await?,
            Fault::LeaderPartition => self.partition_leader().await?,
            Fault::IsolateEach => self.isolate_each().await?,
            Fault::DeadTransfer => self.transfer_to_dead().await?,
            Fault::Kill | Fault::Pause | Fault::RestartAll => self.trouble_processes(fault).await?,
            Fault::Cut | Fault::OneWay | Fault::Delay | Fault::Drop => self.trouble_links(fault).await?,
            Fault::Partition => self.partition().await?,
            Fault::DiskFull => self.fill_disk().await?,
            Fault::PowerLoss => self.lose_power().await?,
            Fault::FsyncFails => self.fail_fsync().await?,
            Fault::FsyncLies => self.lie_about_fsync().await?,
            Fault::FsyncStalls => self.stall_fsync().await?,
            Fault::Damage => self.damage().await?,
        }
        self.history.fault("healed");
        Ok(())
    }

    async fn trouble_processes(&mut self, fault: Fault) -> Result<(), String> {
        let mut nodes: Vec<usize> = (0..MEMBERS).collect();
        self.random.shuffle(&mut nodes);
        match fault {
            Fault::LeaderKill => nodes = vec![self.site.await_leader(PATIENCE).await?],
            Fault::Kill => nodes.truncate(if self.random.u32(..4) == 0 { 2 } else { 1 }),
            Fault::RestartAll => {}
            _ => {
                let node = nodes[0];
                self.note(fault, &format!("node {}", node + 1));
                self.site.pause(node).await;
                self.pause(200, 4000).await;
                self.site.go_on(node).await;
                return Ok(());
            }
        }
        self.note(fault, &format!("nodes {nodes:?} from 0"));
        for &node in &nodes {
            self.site.kill(node).await;
        }
        self.pause(0, 3000).await;
        for &node in &nodes {
            self.site.start_node(node);
        }
        Ok(())
    }

    /// Lets links be in trouble for a while, and now and then a process as well.
    async fn let_last(&mut self, most_ms: u64) -> Result<(), String> {
        self.pause(500, most_ms).await;
        match self.choose(Fault::is_of_processes) {
            Some(second) if self.random.bool() => self.trouble_processes(second).await,
            _ => Ok(()),
        }
    }

    async fn trouble_links(&mut self, fault: Fault) -> Result<(), String> {
        let from = self.random.usize(..MEMBERS);
        let to = (from + self.random.usize(1..MEMBERS)) % MEMBERS;
        let breaks = self.random.bool();
        let (weather, links) = match fault {
            Fault::Cut => {
                // A link, or all links of a member.
                let alone = self.random.bool();
                let is_hit = |(a, b): &(usize, usize)| {
                    if alone {
                        *a == from || *b == from
                    } else {
                        [*a, *b] == [from, to] || [*b, *a] == [from, to]
                    }
                };
                (Weather::Cut { breaks }, pairs().filter(is_hit).collect::<Vec<_>>())
            }
            Fault::OneWay => (Weather::Cut { breaks }, vec![(from, to)]),
            Fault::Delay => {
                let max_ms = self.random.u64(2..150);
                (Weather::Slow { max_ms }, pairs().filter(|_| self.random.bool()).collect())
            }
            _ => {
                let permille = self.random.u32(5..200);
                (Weather::Lossy { permille }, vec![(from, to), (to, from)])
            }
        };
        self.note(fault, &format!("{weather:?} on {links:?} from 0"));
        let between = self.site.links.as_ref().ok_or("there are no proxies")?;
        for &(from, to) in &links {
            between.set(from, to, weather);
        }
        self.let_last(5000).await?;
        self.site.clear_links().await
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
        let namespaces = self.site.namespaces.as_ref().ok_or("there are no namespaces")?;
        for &(from, to) in &links {
            namespaces.cut(from, to).await?;
        }
        self.let_last(6000).await?;
        self.site.clear_links().await
    }

    /// The node stops and says why; with room it starts again.
    async fn fill_disk(&mut self) -> Result<(), String> {
        let node = ON_SMALL_DISK;
        self.note(Fault::DiskFull, &format!("node {}", node + 1));
        let said = self.site.output(node).len();
        self.site.fill_disk(true).await?;
        let code = self.site.ends(node, PATIENCE).await?;
        let output = self.site.output(node);
        let is_told = output[said..].contains("No space left on device");
        self.site.fill_disk(false).await?;
        self.site.start_node(node);
        if code != 1 || !is_told {
            return Err(format!(
                "on a full disk node {} ended with {code}: {}",
                node + 1,
                last_lines(&output)
            ));
        }
        self.catch_up(node).await
    }

    /// Waits until a node has what the others had when it was asked.
    async fn catch_up(&mut self, node: usize) -> Result<(), String> {
        let look = Duration::from_secs(1);
        let mut wanted = 0;
        for other in self.site.all(State::Up) {
            let status = self.site.web.get(other, "/cluster", look).await.unwrap_or_default();
            wanted = wanted.max(status["appliedIndex"].as_u64().unwrap_or_default());
        }
        let deadline = Instant::now() + PATIENCE;
        while Instant::now() < deadline {
            if self.site.fallen().contains(&node) {
                let output = self.site.output(node);
                return Err(format!("node {} has ended: {}", node + 1, last_lines(&output)));
            }
            let status = self.site.web.get(node, "/cluster", look).await.unwrap_or_default();
            let is_ready = self.site.web.get(node, "/readyz", look).await.is_some();
            if is_ready && status["appliedIndex"].as_u64() >= Some(wanted) {
                return Ok(());
            }
            sleep(Duration::from_millis(50)).await;
        }
        Err(format!("node {} does not catch up: {}", node + 1, last_lines(&self.site.output(node))))
    }
}

/// The end of what a node has written.
#[must_use]
pub fn last_lines(output: &str) -> String {
    let lines: Vec<&str> = output.lines().collect();
    lines[lines.len().saturating_sub(5)..].join("\n")
}
