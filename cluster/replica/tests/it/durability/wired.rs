//! Members that are wired together: they share a runtime, whose time passes as fast as nothing is left to do, and a network
//! that carries out what a test says.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeFrom;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use holdfast_model::{Command, ItemId, Request, StoreId, UtcMillis, codec};
use holdfast_replica::storage::archive::LsmIndex;
use holdfast_replica::storage::block_log::DirLocation;
use holdfast_replica::storage::log::Limits;
use holdfast_replica::transport::message::{Envelope, PeerResponse};
use holdfast_replica::{Member, Options, Parts, Replica, Timing};
use tempfile::TempDir;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::{Bytes, Channel, Duration, Host, MemoryDisk, Network, TokioRuntime, io};

/// Short elections.
pub const TIMING: Timing = Timing { heartbeat_ms: 50, election_min_ms: 200, election_max_ms: 400 };

/// How often digests are compared.
pub const COMPARE_EVERY: Duration = Duration::from_secs(2);

/// Longer than anything takes that is waited for here, even when calls for the last part are given up before.
pub const PATIENCE: Duration = Duration::from_secs(3600);

/// How long what a member sends takes once it is no longer frozen.
const AFTER_THAW: Duration = Duration::from_millis(5);

/// Items have names of so many characters.
const NAME: usize = 60;

/// Members on disks in memory, wired together.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Wired;

impl Host for Wired {
    type Runtime = TokioRuntime;
    type Disk = MemoryDisk;
    type Network = Wires;
}

/// What becomes of a message.
#[derive(Debug, Clone, Copy)]
pub enum Cut {
    /// It does not arrive, and its sender is told so.
    Request,
    /// It arrives, and its answer does not.
    Answer,
    /// It does not arrive, and nobody is told.
    Silence,
    /// Its sender is cut off from everybody.
    Sender,
}

/// Responds in place of a request's recipient after the returned delay, or returns `None` to deliver the request.
pub type Interceptor = Box<dyn FnMut(Channel, Envelope) -> Option<(Duration, PeerResponse)> + Send>;

/// What lies between the members.
#[derive(Default)]
pub struct Exchange {
    /// Who is there, by address.
    pub members: BTreeMap<String, Replica<Wired>>,
    /// Addresses that nobody reaches, and from which nobody is reached.
    pub away: BTreeSet<String>,
    /// Addresses from which nobody is reached; they are.
    pub mute: BTreeSet<String>,
    /// Log entries do not arrive anywhere; all else does.
    pub holds_entries_back: bool,
    /// How long the answers to log entries take.
    pub answers_take: Duration,
    /// Members that start have no lease for reads: each is confirmed by a majority.
    pub grants_no_lease: bool,
    /// Whose process stands still, and until when.
    pub frozen: Option<(String, Instant)>,
    /// Large messages since the last cut was made,
    pub large: u64,
    /// from which of them on it is made, and how often.
    pub cut: Option<(RangeFrom<u64>, Cut, u64)>,
    /// Sees every request first.
    pub interceptor: Option<Interceptor>,
}

impl Exchange {
    /// When a frozen member goes on: what it was answered reaches it then, and a while later what it sends reaches others.
    fn thaws(&self, address: &str) -> Option<Instant> {
        self.frozen.as_ref().filter(|(who, _)| who == address).map(|(_, until)| *until)
    }

    /// The cut that is meant for the next large message.
    fn next_cut(&mut self) -> Option<Cut> {
        self.large += 1;
        let (from, cut, times) = self.cut.as_mut()?;
        if !from.contains(&self.large) || *times == 0 {
            return None;
        }
        *times -= 1;
        Some(*cut)
    }
}

/// A member's end of the wires.
#[derive(Clone)]
pub struct Wires {
    me: String,
    exchange: Arc<Mutex<Exchange>>,
}

impl Network for Wires {
    async fn call(
        &self,
        address: &str,
        channel: Channel,
        request: Bytes,
        patience: Duration,
    ) -> io::Result<Bytes> {
        let intercepted = {
            let mut exchange = self.exchange.lock().unwrap();
            exchange
                .interceptor
                .as_mut()
                .and_then(|intercept| intercept(channel, codec::decode(&request).unwrap()))
        };
        if let Some((delay, response)) = intercepted {
            sleep(delay).await;
            return Ok(Bytes::from(codec::encode(&response)));
        }
        let gone = || io::Error::from(io::ErrorKind::ConnectionReset);
        let thaws = |address: &str| self.exchange.lock().unwrap().thaws(address);
        if let Some(thaw) = thaws(&self.me) {
            sleep_until(thaw.max(Instant::now()) + AFTER_THAW).await;
        }
        if thaws(address).is_some_and(|thaw| Instant::now() < thaw) {
            sleep(patience).await;
            return Err(io::ErrorKind::TimedOut.into());
        }
        let (peer, cut, way_back) = {
            let mut exchange = self.exchange.lock().unwrap();
            let is_held_back = exchange.holds_entries_back && channel == Channel::Entries;
            let is_cut_off = exchange.away.contains(address) || exchange.away.contains(&self.me);
            if is_held_back || is_cut_off || exchange.mute.contains(&self.me) {
                return Err(gone());
            }
            let peer = exchange.members.get(address).cloned().ok_or_else(gone)?;
            let cut = if channel == Channel::Bulk { exchange.next_cut() } else { None };
            if matches!(cut, Some(Cut::Sender)) {
                exchange.away.insert(self.me.clone());
            }
            let way_back = if channel == Channel::Entries { exchange.answers_take } else { Duration::ZERO };
            (peer, cut, way_back)
        };
        match cut {
            Some(Cut::Request | Cut::Sender) => return Err(gone()),
            Some(Cut::Silence) => sleep(patience).await,
            None | Some(Cut::Answer) => {
                if let Ok(answer) = timeout(patience, peer.handle_peer_message(request)).await {
                    sleep(way_back).await;
                    if let Some(thaw) = thaws(&self.me) {
                        sleep_until(thaw + Duration::from_millis(peer.me().id)).await;
                    }
                    return if cut.is_none() { Ok(answer) } else { Err(gone()) };
                }
            }
        }
        Err(io::ErrorKind::TimedOut.into())
    }
}

/// Three members.
pub struct Three {
    exchange: Arc<Mutex<Exchange>>,
    pub members: Vec<Replica<Wired>>,
    pub disks: Vec<MemoryDisk>,
    /// Rows that were made.
    pub rows: u64,
    dir: Arc<TempDir>,
}

/// Member `id` as the others know it.
pub fn member(id: u64) -> Member {
    Member { id, peer: format!("member-{id}:1"), http: format!("member-{id}:2") }
}

async fn start(id: u64, disk: &MemoryDisk, dir: &Path, exchange: &Arc<Mutex<Exchange>>) -> Replica<Wired> {
    let me = member(id);
    let last = AtomicU64::new(0);
    let parts = Parts {
        disk: disk.clone(),
        ledger: Arc::new(DirLocation::new(&dir.join(format!("ledger-{id}")))),
        archive: Arc::new(DirLocation::new(&dir.join(format!("archive-{id}")))),
        archive_index: Arc::new(LsmIndex::open(&dir.join(format!("archive-index-{id}"))).unwrap()),
        log_limits: Limits::default(),
        snapshot_part_bytes: 1 << 20,
        network: Wires { me: me.peer.clone(), exchange: exchange.clone() },
        wall: Arc::new(|| UtcMillis(0)),
        random: Arc::new(move || u128::from(last.fetch_add(1, Ordering::Relaxed) * 10 + id)),
        observer: None,
    };
    // As long as it can be where all go by one clock.
    let read_lease = if exchange.lock().unwrap().grants_no_lease { Duration::ZERO } else { TIMING.lease() };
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
        // Snapshots are taken when the test asks for one.
        snapshot_min_log_bytes: u64::MAX,
        read_lease,
        compare_every: Some(COMPARE_EVERY),
    };
    let replica = Replica::start_on(options, parts).await.unwrap();
    exchange.lock().unwrap().members.insert(me.peer, replica.clone());
    replica
}

/// Waits until something holds.
pub async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let waiting = async {
        while !holds() {
            sleep(Duration::from_millis(10)).await;
        }
    };
    timeout(PATIENCE, waiting).await.unwrap_or_else(|_| panic!("waited in vain: {what}"));
}

impl Drop for Three {
    /// The wires and the members hold each other.
    fn drop(&mut self) {
        self.exchange().members.clear();
    }
}

impl Three {
    /// Starts them on disks that have `rows` rows already.
    pub async fn start(disks: &[MemoryDisk; 3], rows: u64, exchange: Exchange) -> Self {
        Self::start_in(Arc::new(TempDir::new().unwrap()), disks, rows, exchange).await
    }

    /// Like [`Self::start`], with the ledgers, archives and indexes in `dir`: `ledger-ID`, `archive-ID` and `archive-index-ID`.
    pub async fn start_in(dir: Arc<TempDir>, disks: &[MemoryDisk; 3], rows: u64, exchange: Exchange) -> Self {
        let exchange = Arc::new(Mutex::new(exchange));
        let mut members = Vec::new();
        for (id, disk) in (1..).zip(disks) {
            members.push(start(id, disk, dir.path(), &exchange).await);
        }
        Self { exchange, members, disks: disks.to_vec(), rows, dir }
    }

    /// Starts one again that was shut down, without its ledger, which is made anew from the log.
    pub async fn start_again(&mut self, index: usize) {
        let (id, dir) = (index as u64 + 1, self.dir.path().join("again"));
        self.members[index] = start(id, &self.disks[index], &dir, &self.exchange).await;
    }

    /// What lies between them.
    pub fn exchange(&self) -> std::sync::MutexGuard<'_, Exchange> {
        self.exchange.lock().unwrap()
    }

    /// Whether one is cut off.
    pub fn is_away(&self, index: usize) -> bool {
        self.exchange().away.contains(&member(index as u64 + 1).peer)
    }

    /// The one who leads those that are there.
    pub async fn leader(&self) -> usize {
        let find = || (0..3).find(|&index| !self.is_away(index) && self.members[index].leads());
        until("somebody leads", || find().is_some()).await;
        find().unwrap()
    }

    /// Makes so many rows.
    pub async fn write(&mut self, count: u64) {
        let leader = self.members[self.leader().await].clone();
        let mut requests = (self.rows..self.rows + count).map(long_named).peekable();
        while requests.peek().is_some() {
            let mut some = requests.by_ref().take(5000).collect();
            let submitted = leader.submit(&mut some, PATIENCE).await.unwrap();
            assert!(submitted.replies.iter().all(|reply| reply.result.is_ok()));
        }
        self.rows += count;
    }
}

/// The item of row `number`, counted from 0, in store `S1`.
pub fn item(number: u64) -> ItemId {
    ItemId::new(format!("{number:0>NAME$}")).unwrap()
}

fn long_named(number: u64) -> Request {
    let item = item(number);
    let command = Command::CreateSku { store: StoreId::new("S1").unwrap(), item, opening: number };
    Request { command, key: None, actor: None }
}

/// One life of members: everything of them is gone afterwards, as after a kill. Time is virtual: it goes on when nobody has
/// anything to do, so that to sleep is to wait until all that is due by then is done.
pub fn live<T>(life: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().start_paused(true).build();
    runtime.unwrap().block_on(life)
}
