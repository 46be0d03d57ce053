//! An in-process three-member cluster. The members share one runtime with virtual time, and a network into which tests inject
//! faults.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::RangeFrom;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::BoxFuture;
use holdfast_model::{Command, ItemId, Request, StoreId, UtcMillis, codec};
use holdfast_replica::host::Host;
use holdfast_replica::host::network::{Channel, Network};
use holdfast_replica::storage::archive::LsmIndex;
use holdfast_replica::storage::block_log::DirLocation;
use holdfast_replica::storage::log::Limits;
use holdfast_replica::transport::message::{Envelope, PeerResponse};
use holdfast_replica::{Member, Options, Parts, Replica, Timing};
use openraft_rt_tokio::TokioRuntime;
use tempfile::TempDir;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::MemoryDisk;

/// Timing with short election timeouts.
pub const TIMING: Timing = Timing { heartbeat_ms: 50, election_min_ms: 200, election_max_ms: 400 };

/// How often members compare their state digests.
pub const COMPARE_EVERY: Duration = Duration::from_secs(2);

/// A timeout, in virtual time, longer than any wait in these tests, including a snapshot transfer whose requests time out first.
pub const LONG_TIMEOUT: Duration = Duration::from_secs(3600);

/// The delay on requests that a member sends after it resumes from a pause.
const DELAY_AFTER_RESUME: Duration = Duration::from_millis(5);

/// The length of item IDs, in characters.
const ITEM_ID_LENGTH: usize = 60;

/// A [`Host`] that gives a member an in-memory disk and an in-process network.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct WiredHost;

impl Host for WiredHost {
    type Runtime = TokioRuntime;
    type Disk = MemoryDisk;
    type Network = WiredNetwork;
}

/// A fault injected into a message on the bulk channel, which carries snapshots and ledger blocks.
#[derive(Debug, Clone, Copy)]
pub enum Fault {
    /// The request is dropped, and the sender gets a connection error.
    DropRequest,
    /// The request is delivered, but its response is lost.
    DropResponse,
    /// The request is dropped silently, so the sender times out.
    Timeout,
    /// The request is dropped, and the sender is partitioned from all other members.
    PartitionSender,
}

/// A hook that can intercept a request. It returns a delay and a fake response, or `None` to let the request be delivered.
pub type Interceptor = Box<dyn FnMut(Channel, Envelope) -> Option<(Duration, PeerResponse)> + Send>;

/// The state of the simulated network, including its injected faults.
#[derive(Default)]
pub struct NetworkState {
    /// The running members, by peer address.
    pub members: BTreeMap<String, Replica<WiredHost>>,
    /// The addresses of members that can neither send nor receive requests.
    pub partitioned: BTreeSet<String>,
    /// The addresses of members that can receive requests but not send them.
    pub muted: BTreeSet<String>,
    /// Whether requests that replicate log entries fail. Heartbeats, votes and snapshots are still delivered.
    pub drops_entries: bool,
    /// The delay added to responses to requests that replicate log entries.
    pub entries_response_delay: Duration,
    /// Whether members start without a read lease, so that a quorum must confirm every linearizable read.
    pub disables_read_lease: bool,
    /// The segment and cache sizes with which members open their logs.
    pub log_limits: Limits,
    /// The address of a member whose process is paused, and the time at which it resumes.
    pub paused: Option<(String, Instant)>,
    /// The number of messages sent on the bulk channel (snapshots and ledger blocks) since the test last reset this counter.
    pub bulk_messages: u64,
    /// The fault to inject: the numbers of the bulk-channel messages that it applies to, its kind, and the injections remaining.
    pub fault: Option<(RangeFrom<u64>, Fault, u64)>,
    /// A hook that sees every request before any fault is applied.
    pub interceptor: Option<Interceptor>,
}

impl NetworkState {
    /// Returns the time at which the member at `address` resumes, if it was paused. It receives pending responses at that time, and
    /// the requests that it sends are delivered shortly afterwards.
    fn resumes_at(&self, address: &str) -> Option<Instant> {
        self.paused
            .as_ref()
            .filter(|(paused_address, _)| paused_address == address)
            .map(|(_, resume_at)| *resume_at)
    }

    /// Counts a message on the bulk channel, and returns the fault to inject into it, if any.
    fn next_fault(&mut self) -> Option<Fault> {
        self.bulk_messages += 1;
        let (from, fault, times) = self.fault.as_mut()?;
        if !from.contains(&self.bulk_messages) || *times == 0 {
            return None;
        }
        *times -= 1;
        Some(*fault)
    }
}

/// One member's connection to the simulated network.
#[derive(Clone)]
pub struct WiredNetwork {
    me: String,
    network: Arc<Mutex<NetworkState>>,
}

/// Boxed, because handling a request can call other members, which makes the future's type recursive.
fn deliver(peer: &Replica<WiredHost>, request: Bytes) -> BoxFuture<'_, Bytes> {
    Box::pin(peer.handle_peer_message(request))
}

impl Network for WiredNetwork {
    async fn call(
        &self,
        address: &str,
        channel: Channel,
        request: Bytes,
        call_timeout: Duration,
    ) -> io::Result<Bytes> {
        let intercepted = {
            let mut network = self.network.lock().unwrap();
            network
                .interceptor
                .as_mut()
                .and_then(|intercept| intercept(channel, codec::decode(&request).unwrap()))
        };
        if let Some((delay, response)) = intercepted {
            sleep(delay).await;
            return Ok(Bytes::from(codec::encode(&response)));
        }
        let connection_reset = || io::Error::from(io::ErrorKind::ConnectionReset);
        let resumes_at = |address: &str| self.network.lock().unwrap().resumes_at(address);
        if let Some(resume_at) = resumes_at(&self.me) {
            sleep_until(resume_at.max(Instant::now()) + DELAY_AFTER_RESUME).await;
        }
        if resumes_at(address).is_some_and(|resume_at| Instant::now() < resume_at) {
            sleep(call_timeout).await;
            return Err(io::ErrorKind::TimedOut.into());
        }
        let (peer, fault, response_delay) = {
            let mut network = self.network.lock().unwrap();
            let is_dropped = network.drops_entries && channel == Channel::Entries;
            let is_unreachable =
                network.partitioned.contains(address) || network.partitioned.contains(&self.me);
            if is_dropped || is_unreachable || network.muted.contains(&self.me) {
                return Err(connection_reset());
            }
            let peer = network.members.get(address).cloned().ok_or_else(connection_reset)?;
            let fault = if channel == Channel::Bulk { network.next_fault() } else { None };
            if matches!(fault, Some(Fault::PartitionSender)) {
                network.partitioned.insert(self.me.clone());
            }
            let response_delay =
                if channel == Channel::Entries { network.entries_response_delay } else { Duration::ZERO };
            (peer, fault, response_delay)
        };
        match fault {
            Some(Fault::DropRequest | Fault::PartitionSender) => return Err(connection_reset()),
            Some(Fault::Timeout) => sleep(call_timeout).await,
            None | Some(Fault::DropResponse) => {
                if let Ok(response) = timeout(call_timeout, deliver(&peer, request)).await {
                    sleep(response_delay).await;
                    if let Some(resume_at) = resumes_at(&self.me) {
                        sleep_until(resume_at + Duration::from_millis(peer.me().id)).await;
                    }
                    return if fault.is_none() { Ok(response) } else { Err(connection_reset()) };
                }
            }
        }
        Err(io::ErrorKind::TimedOut.into())
    }
}

/// A three-member cluster. Methods take and return indexes into `members`, which are member IDs minus one.
pub struct Cluster {
    network: Arc<Mutex<NetworkState>>,
    pub members: Vec<Replica<WiredHost>>,
    pub disks: Vec<MemoryDisk>,
    /// The number of stock rows created so far.
    pub rows: u64,
    dir: Arc<TempDir>,
}

/// Returns the ID and addresses of member `id`.
pub fn member(id: u64) -> Member {
    Member { id, peer: format!("member-{id}:1"), http: format!("member-{id}:2") }
}

async fn start(
    id: u64,
    disk: &MemoryDisk,
    dir: &Path,
    network: &Arc<Mutex<NetworkState>>,
) -> Replica<WiredHost> {
    let me = member(id);
    let last = AtomicU64::new(0);
    let parts = Parts {
        disk: disk.clone(),
        ledger: Arc::new(DirLocation::new(&dir.join(format!("ledger-{id}")))),
        archive: Arc::new(DirLocation::new(&dir.join(format!("archive-{id}")))),
        archive_index: Arc::new(LsmIndex::open(&dir.join(format!("archive-index-{id}"))).unwrap()),
        log_limits: network.lock().unwrap().log_limits,
        snapshot_part_bytes: 1 << 20,
        network: WiredNetwork { me: me.peer.clone(), network: network.clone() },
        wall: Arc::new(|| UtcMillis(0)),
        random: Arc::new(move || u128::from(last.fetch_add(1, Ordering::Relaxed) * 10 + id)),
        observer: None,
    };
    // All members share one clock, so the longest allowed lease is safe.
    let read_lease =
        if network.lock().unwrap().disables_read_lease { Duration::ZERO } else { TIMING.lease() };
    let options = Options {
        cluster: (1..=3).map(member).collect(),
        me: me.clone(),
        listen: String::new(),
        dir: "/nonexistent".into(),
        join: Vec::new(),
        timing: TIMING,
        max_queue: 10_000,
        max_entry_commands: 10_000,
        max_entries_in_flight: 4,
        // This disables automatic snapshots. Tests trigger them explicitly.
        snapshot_min_log_bytes: u64::MAX,
        read_lease,
        compare_every: Some(COMPARE_EVERY),
        raise_model_version_after: Some(Duration::from_secs(60)),
    };
    let replica = Replica::start_on(options, parts).await.unwrap();
    network.lock().unwrap().members.insert(me.peer, replica.clone());
    replica
}

/// Polls until `condition` is true, and panics with `what` on timeout.
pub async fn wait_until(what: &str, mut condition: impl FnMut() -> bool) {
    let waiting = async {
        while !condition() {
            sleep(Duration::from_millis(10)).await;
        }
    };
    timeout(LONG_TIMEOUT, waiting).await.unwrap_or_else(|_| panic!("timed out waiting until {what}"));
}

impl Drop for Cluster {
    /// Breaks the reference cycle between the network and the members.
    fn drop(&mut self) {
        self.network().members.clear();
    }
}

impl Cluster {
    /// Starts the members on `disks`, which already hold `rows` stock rows.
    pub async fn start(disks: &[MemoryDisk; 3], rows: u64, network: NetworkState) -> Self {
        Self::start_in(Arc::new(TempDir::new().unwrap()), disks, rows, network).await
    }

    /// Like [`Self::start`], with the ledgers, archives and indexes in `dir`: `ledger-ID`, `archive-ID` and `archive-index-ID`.
    pub async fn start_in(
        dir: Arc<TempDir>,
        disks: &[MemoryDisk; 3],
        rows: u64,
        network: NetworkState,
    ) -> Self {
        let network = Arc::new(Mutex::new(network));
        let mut members = Vec::new();
        for (id, disk) in (1..).zip(disks) {
            members.push(start(id, disk, dir.path(), &network).await);
        }
        Self { network, members, disks: disks.to_vec(), rows, dir }
    }

    /// Restarts a member that was shut down. It gets an empty ledger, which it rebuilds from its log.
    pub async fn restart(&mut self, index: usize) {
        let (id, dir) = (index as u64 + 1, self.dir.path().join("again"));
        self.members[index] = start(id, &self.disks[index], &dir, &self.network).await;
    }

    /// Locks the network state, so that a test can inject faults.
    pub fn network(&self) -> std::sync::MutexGuard<'_, NetworkState> {
        self.network.lock().unwrap()
    }

    /// Returns whether the member at `index` is partitioned.
    pub fn is_partitioned(&self, index: usize) -> bool {
        self.network().partitioned.contains(&member(index as u64 + 1).peer)
    }

    /// Waits until a member that is not partitioned is the leader, and returns its index.
    pub async fn leader(&self) -> usize {
        let find = || (0..3).find(|&index| !self.is_partitioned(index) && self.members[index].leads());
        wait_until("a leader is elected", || find().is_some()).await;
        find().unwrap()
    }

    /// Creates `count` stock rows through the leader.
    pub async fn write(&mut self, count: u64) {
        let leader = self.members[self.leader().await].clone();
        let mut requests = (self.rows..self.rows + count).map(create_row).peekable();
        while requests.peek().is_some() {
            let mut batch = requests.by_ref().take(5000).collect();
            let submitted = leader.submit(&mut batch, LONG_TIMEOUT).await.unwrap();
            assert!(submitted.replies.iter().all(|reply| reply.result.is_ok()));
        }
        self.rows += count;
    }
}

/// Returns the item ID of stock row `number`, counted from 0, in store `S1`.
pub fn item(number: u64) -> ItemId {
    ItemId::new(format!("{number:0>ITEM_ID_LENGTH$}")).unwrap()
}

fn create_row(number: u64) -> Request {
    let item = item(number);
    let command = Command::CreateSku { store: StoreId::new("S1").unwrap(), item, opening: number };
    Request { command, key: None, actor: None }
}

/// Runs `test` on a new runtime and then drops all its tasks, as if the processes were killed. Time is virtual: it advances only
/// when every task is idle, so a sleep returns once all work due by then is done.
pub fn run_in_virtual_time<T>(test: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().start_paused(true).build();
    runtime.unwrap().block_on(test)
}
