//! Helpers for the archive and backup tests. They drive a cluster that moves each hold (a stock reservation) from memory to the
//! on-disk archive as soon as the hold ends.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use holdfast_model::{Command, ConfigChange, HoldId, Line, Quantity, Request, Seq, Setting, StoreId};
use holdfast_replica::{Replica, SubmitError, Submitted};
use tempfile::TempDir;
use uuid::Uuid;

use super::wired::{Cluster, NetworkState, WiredHost, item, run_in_virtual_time, wait_until};
use super::{CRASHES, MemoryDisk};

/// Long enough for an election, and for a member to fetch and index a small archive.
pub const TIMEOUT: Duration = Duration::from_secs(10);

/// Returns the ID of hold `number`. The ID has no timestamp, so only an archive lookup can show that it is new.
pub fn hold(number: u64) -> HoldId {
    HoldId::from_uuid(Uuid::from_u128(number.into()))
}

pub fn line(row: u64) -> Line {
    Line { store: StoreId::new("S1").unwrap(), item: item(row), qty: Quantity::new(1).unwrap() }
}

pub fn reserve_lines(number: u64, lines: Vec<Line>) -> Command {
    Command::Reserve { hold: hold(number), lines, ttl_ms: None, allow_partial: false, owner: None }
}

pub fn reserve(number: u64) -> Command {
    reserve_lines(number, vec![line(1)])
}

pub fn release(number: u64) -> Command {
    Command::Release { hold: hold(number), lines: None, reason: None }
}

pub fn configure(setting: Setting, value: u64) -> Command {
    Command::Configure { changes: vec![ConfigChange { setting, value }] }
}

pub async fn submit(
    to: &Replica<WiredHost>,
    commands: Vec<Command>,
    timeout: Duration,
) -> Result<Submitted, SubmitError> {
    let mut requests =
        commands.into_iter().map(|command| Request { command, key: None, actor: None }).collect();
    to.submit(&mut requests, timeout).await
}

pub async fn has_hold(member: &Replica<WiredHost>, number: u64) -> bool {
    member.read_history(TIMEOUT, |history| history.hold(hold(number)).is_some()).await.unwrap()
}

impl Cluster {
    /// Starts a new cluster that archives holds as soon as they end, and creates stock row 1 with one unit.
    pub async fn archiving() -> Self {
        let mut cluster = Self::start(&Default::default(), 0, NetworkState::default()).await;
        cluster.begin_archiving().await;
        cluster
    }

    async fn begin_archiving(&mut self) {
        self.write(2).await;
        self.apply(vec![configure(Setting::RecentHistoryBytes, 0)]).await;
    }

    pub async fn leader_replica(&self) -> &Replica<WiredHost> {
        &self.members[self.leader().await]
    }

    /// Applies commands that must all succeed in one entry, and returns the ledger's last sequence number.
    pub async fn apply(&self, commands: Vec<Command>) -> Seq {
        let submitted = submit(self.leader_replica().await, commands, TIMEOUT).await.unwrap();
        assert!(submitted.replies.iter().all(|reply| reply.result.is_ok()), "{:?}", submitted.replies);
        submitted.applied_seq
    }

    /// Reserves and releases each of these holds, which writes two ledger records per hold.
    pub async fn end_holds(&self, numbers: RangeInclusive<u64>) -> Seq {
        self.apply(numbers.flat_map(|number| [reserve(number), release(number)]).collect()).await
    }

    /// Like [`Self::end_holds`], but also waits until the holds are evicted from memory to the archive.
    pub async fn archive_holds(&self, numbers: RangeInclusive<u64>) {
        self.end_holds(numbers).await;
        self.drain_memory().await;
    }

    /// Proposes log entries until every reachable member has moved all ended records from memory to its archive.
    pub async fn drain_memory(&self) {
        let leader = self.leader_replica().await;
        let is_drained = |member: &Replica<WiredHost>| {
            member.read(|state| {
                state.recent_history_bytes() == 0
                    && state.archive_bounds().covered == state.archive_bounds().last
            })
        };
        while !is_drained(leader) {
            self.apply(vec![Command::Tick]).await;
            wait_until("the index has caught up", || {
                leader.archive_status().indexed >= leader.archive_status().bounds.last
            })
            .await;
        }
        for index in (0..3).filter(|&index| !self.is_partitioned(index)) {
            self.members[index].read_barrier(TIMEOUT).await.unwrap();
        }
    }

    /// Asserts that every member finds the hold, and that a retry of its reservation moves no stock.
    pub async fn assert_remembers(&self, number: u64) {
        for member in &self.members {
            member.read_barrier(TIMEOUT).await.unwrap();
            assert!(has_hold(member, number).await, "member {} lacks hold {number}", member.me().id);
        }
        let before = self.leader_replica().await.applied_seq();
        assert_eq!(self.apply(vec![reserve(number)]).await, before, "hold {number} was reserved again");
    }
}

/// The files of a stopped cluster. Holds 1 to [`Self::IN_SNAPSHOT`] were archived before its snapshots, and ten more after them.
pub struct Stopped {
    dir: Arc<TempDir>,
    disks: [MemoryDisk; 3],
}

impl Stopped {
    /// The number of holds archived before the snapshots. It is large enough for the archive index to have files.
    pub const IN_SNAPSHOT: u64 = 1100;

    pub fn new() -> Self {
        let stopped = Self { dir: Arc::new(TempDir::new().unwrap()), disks: Default::default() };
        run_in_virtual_time(async {
            let mut cluster = stopped.start(NetworkState::default()).await;
            cluster.begin_archiving().await;
            cluster.archive_holds(1..=Self::IN_SNAPSHOT).await;
            for member in &cluster.members {
                member.snapshot(TIMEOUT).await.unwrap();
            }
            cluster.archive_holds(Self::IN_SNAPSHOT + 1..=Self::IN_SNAPSHOT + 10).await;
        });
        for disk in &stopped.disks {
            disk.crash(CRASHES[0]);
        }
        stopped
    }

    pub fn delete(&self, name: &str) {
        std::fs::remove_dir_all(self.dir.path().join(name)).unwrap();
    }

    pub async fn start(&self, network: NetworkState) -> Cluster {
        Cluster::start_in(self.dir.clone(), &self.disks, 0, network).await
    }

    /// Starts the members without their archive files, and waits until each has recorded the loss of the records that were archived
    /// before its snapshot.
    pub async fn start_after_loss(&self) -> Cluster {
        (1..=3).for_each(|id| self.delete(&format!("archive-{id}")));
        (1..=3).for_each(|id| self.delete(&format!("archive-index-{id}")));
        let cluster = self.start(NetworkState::default()).await;
        for member in &cluster.members {
            member.read_barrier(TIMEOUT).await.unwrap();
            wait_until("the member has detected the loss", || {
                member.archive_status().lost == Some((Seq(1), Seq(Self::IN_SNAPSHOT)))
            })
            .await;
        }
        cluster
    }
}
