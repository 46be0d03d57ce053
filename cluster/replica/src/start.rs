//! Replica start-up, for both `open` and the simulator: recovers from disk, builds the Raft node and spawns its background tasks.

use std::error::Error as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_model::{ClusterTime, Inventory};
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::{Raft, SnapshotPolicy};
use parking_lot::Mutex;

use crate::host::disk::Disk;
use crate::host::{Host, Random, WallClock, detach};
use crate::membership::guard::Guard;
use crate::membership::removal::Removal;
use crate::membership::{bootstrap, handover, upgrade};
use crate::raft::archive_lookup::ArchiveLookups;
use crate::raft::clock::Clock;
use crate::raft::forks::{self, Forks};
use crate::raft::peer_monitor::PeerMonitor;
use crate::raft::peer_service::{self, Service};
use crate::raft::proposal_queue::{MAX_ENTRY_BYTES, Queue};
use crate::raft::proposer::Proposer;
use crate::raft::read_index::ReadRounds;
use crate::raft::state_machine::Machine;
use crate::raft::{
    RaftNode, archive_indexer, clock, compaction, consistency_check, election_backoff, gap_repair, retention,
};
use crate::replica::Replica;
use crate::storage::Files;
use crate::storage::applied_state::{ApplyObserver, At, State};
use crate::storage::archive::{Archive, Index};
use crate::storage::block_log::StoreLocation;
use crate::storage::identity::Identity;
use crate::storage::ledger::Ledger;
use crate::storage::log::{Limits, Log};
use crate::storage::snapshot::Snapshots;
use crate::transport::follower_acks::FollowerAcks;
use crate::transport::inflight_limiter::InflightLimiter;
use crate::transport::message::BlockLogKind;
use crate::transport::peer_client::{self, Peers};
use crate::transport::pre_vote_ties::PreVoteTies;
use crate::types::{ArchiveError, Options, Peer, StartError, Stop, stranded_units_warning};

/// The resources that a host supplies to a replica.
pub struct Parts<H: Host> {
    /// The data directory.
    pub disk: H::Disk,
    /// The location of the ledger's database.
    pub ledger: Arc<dyn StoreLocation>,
    /// The location of the archive's blocks.
    pub archive: Arc<dyn StoreLocation>,
    /// The archive's index.
    pub archive_index: Arc<dyn Index>,
    /// The segment and entry cache sizes of the Raft log.
    pub log_limits: Limits,
    /// The maximum number of snapshot bytes that one peer message carries.
    pub snapshot_part_bytes: usize,
    /// The transport for peer RPCs.
    pub network: H::Network,
    /// The source of UTC time, used to timestamp movements.
    pub wall: WallClock,
    /// The source of the IDs of the cluster and the data directory, and of jitter.
    pub random: Random,
    /// A test hook that observes applied entries. `None` in production.
    pub observer: Option<Arc<dyn ApplyObserver>>,
}

impl<H: Host> Replica<H> {
    /// Recovers from the files in `parts` and starts Raft. The caller must pass incoming peer requests to
    /// [`Replica::handle_peer_message`].
    ///
    /// # Errors
    /// Fails if the files cannot be recovered or the timing options are invalid. The message says what to do.
    pub async fn start_on(options: Options, parts: Parts<H>) -> Result<Self, StartError> {
        let disk = parts.disk.clone();
        let identity = Identity::open_or_create(disk.clone(), options.me.id, (parts.random)())
            .map_err(|error| StartError(error.to_string()))?;
        let me = Peer { member: options.me.clone(), incarnation: identity.incarnation() };
        let recovered = recover(&parts)?;
        let identity = Arc::new(identity);
        let stop = Arc::new(Stop::default());
        let queue = Arc::new(Queue::new(options.max_queue));
        let clock = Arc::new(Clock::starting_at(recovered.now));
        let state = recovered.state;
        let snapshots = recovered.snapshots;
        let log = recovered.log;
        let peers = Peers::new(peer_client::Inner {
            network: parts.network.clone(),
            disk: disk.clone(),
            identity: identity.clone(),
            me,
            state: state.clone(),
            snapshots: snapshots.clone(),
            stop: stop.clone(),
            append_timeout: options.timing.append_timeout(),
            bulk_timeout: options.timing.bulk_timeout(),
            snapshot_part_bytes: parts.snapshot_part_bytes,
            refusals: Mutex::default(),
            followers: FollowerAcks::default(),
            pre_votes: PreVoteTies::new(options.timing.clone()),
        });
        let machine = Machine {
            state: state.clone(),
            clock: clock.clone(),
            snapshots: snapshots.clone(),
            disk: disk.clone(),
            log: log.clone(),
            #[cfg(feature = "planted-bugs")]
            wall: parts.wall.clone(),
        };
        let config = config(&options)?;
        let raft = Raft::build(options.me.id, config, peers.clone(), log.clone(), machine)
            .await
            .map_err(|error| StartError(format!("the replica cannot start: {error}")))?;
        if let Some(warning) = stranded_units_warning(&state.look(|at| at.inventory.freeze())) {
            tracing::warn!("{warning}");
        }
        let suspect = Arc::new(AtomicBool::new(recovered.suspect));
        if recovered.suspect {
            raft.runtime_config().elect(false);
        }
        let vote_writes = log.vote_writes();
        raft.run();
        let is_held = options.raise_model_version_after.is_none();
        let monitor =
            Arc::new(PeerMonitor::new(peers.clone(), state.clone(), clock.clone(), parts.wall, is_held));
        let forks =
            Arc::new(Forks::new(peers.clone(), state.clone(), log.clone(), disk.clone(), &options.timing));
        let reads =
            Arc::new(ReadRounds::new(options.read_lease, peers.clone(), forks.clone(), state.clone()));
        let service = Service::new(peer_service::Inner {
            raft: raft.clone(),
            guard: Guard::new(raft.clone(), peers.clone()),
            removal: Removal::default(),
            forks,
            peers: peers.clone(),
            identity: identity.clone(),
            founders: options.cluster.clone(),
            misdirected_sender: Mutex::default(),
            state: state.clone(),
            clock: clock.clone(),
            monitor: monitor.clone(),
            reads: reads.clone(),
            snapshots: snapshots.clone(),
            disk: disk.clone(),
            suspect: suspect.clone(),
            stop: stop.clone(),
            snapshot_part_timeout: options.timing.snapshot_part_timeout(),
            incoming: Mutex::default(),
        });
        let proposer = Proposer {
            raft: raft.clone(),
            peers: peers.clone(),
            queue: queue.clone(),
            state: state.clone(),
            clock: clock.clone(),
            monitor: monitor.clone(),
            reads: reads.clone(),
            lookups: ArchiveLookups::new(state.clone(), disk.clone()),
            max_entry_commands: options.max_entry_commands,
            inflight: InflightLimiter::new(options.max_entries_in_flight, MAX_ENTRY_BYTES),
        };
        let files = Files { disk, identity, snapshots, log };
        let replica = Self(Arc::new(RaftNode {
            raft,
            peers,
            monitor,
            service,
            state,
            queue,
            clock,
            reads,
            stop,
            files,
            before_trim: std::sync::OnceLock::new(),
            successor_term: tokio::sync::watch::Sender::new(0),
        }));
        detach::<H>(election_backoff::run(
            replica.0.clone(),
            vote_writes,
            suspect.clone(),
            parts.random.clone(),
        ));
        replica.spawn_tasks(options, proposer, suspect, parts.random);
        Ok(replica)
    }

    /// Handles one encoded peer request and returns the encoded response.
    pub async fn handle_peer_message(&self, message: bytes::Bytes) -> bytes::Bytes {
        self.0.service.clone().answer(message).await
    }

    fn spawn_tasks(&self, options: Options, proposer: Proposer<H>, suspect: Arc<AtomicBool>, random: Random) {
        let node = &self.0;
        detach::<H>(proposer.run());
        detach::<H>(node.reads.clone().run(node.raft.clone()));
        detach::<H>(watch_raft_exit(node.clone()));
        detach::<H>(compaction::compaction_loop(node.clone(), options.snapshot_min_log_bytes));
        detach::<H>(gap_repair::run(node.clone(), BlockLogKind::Ledger));
        detach::<H>(gap_repair::run(node.clone(), BlockLogKind::Archive));
        detach::<H>(archive_indexer::run(node.clone()));
        detach::<H>(node.monitor.clone().run(node.stop.clone()));
        detach::<H>(forks::watch(node.clone()));
        detach::<H>(forks::store_commit_index(node.clone()));
        detach::<H>(handover::run(node.clone()));
        detach::<H>(handover::watch_clock(node.clone()));
        detach::<H>(upgrade::run(node.clone(), options.raise_model_version_after));
        detach::<H>(retention::run(node.clone()));
        detach::<H>(compaction::migrate_ledger(node.clone()));
        detach::<H>(clock::sync::run(node.clone()));
        detach::<H>(compaction::drop_trimmed(node.clone()));
        if let Some(every) = options.compare_every {
            detach::<H>(consistency_check::run(node.clone(), every));
        }
        if suspect.load(Ordering::Acquire) {
            detach::<H>(clear_suspicion(node.clone(), suspect));
        }
        detach::<H>(bootstrap::bootstrap_or_join(node.clone(), options, random));
    }
}

struct Recovered<H: Host> {
    state: Arc<State>,
    snapshots: Arc<Snapshots<H::Disk>>,
    log: Log<H>,
    now: ClusterTime,
    suspect: bool,
}

/// Opens the log, loads the newest intact snapshot, and opens the ledger and the archive.
fn recover<H: Host>(parts: &Parts<H>) -> Result<Recovered<H>, StartError> {
    let disk = &parts.disk;
    let fail = |error: std::io::Error| StartError(error.to_string());
    let snapshots = Snapshots::open(disk.clone()).map_err(fail)?;
    let log = Log::<H>::open_with(disk.clone(), parts.log_limits).map_err(fail)?;
    let remedy =
        "this member cannot recover by itself; start it with an empty directory, a new id and --join";
    let (inventory, last, membership) = match snapshots.load_for(&log, remedy).map_err(fail)? {
        Some((head, inventory)) => (inventory, head.last, head.membership),
        None => (Inventory::new(), None, crate::types::MembershipRecord::default()),
    };
    let (ledger, set_aside) =
        Ledger::open_at(&*parts.ledger).map_err(|error| StartError(error.to_string()))?;
    if let Some(aside) = set_aside {
        tracing::warn!(%aside, "cannot open the ledger; moving it aside and rebuilding it from the other members");
    }
    let (archive, set_aside) = Archive::open_at(&*parts.archive, parts.archive_index.clone())
        .map_err(|error| StartError(ArchiveError::from(error).to_string()))?;
    if let Some(aside) = set_aside {
        tracing::warn!(%aside, "cannot open the archive; moving it aside and rebuilding it from the other members");
    }
    State::note_snapshot(&ledger, &archive, &inventory).map_err(|error| StartError(error.to_string()))?;
    let now = inventory.now();
    let suspect = log.is_suspect().map_err(fail)?;
    if suspect {
        tracing::error!(
            "a part of the log is damaged and may have been acknowledged: this member does not vote until it has caught up"
        );
    }
    let state =
        Arc::new(State::new(At::new(inventory, last, membership), ledger, archive, parts.observer.clone()));
    Ok(Recovered { state, snapshots: Arc::new(snapshots), log, now, suspect })
}

fn config(options: &Options) -> Result<Arc<openraft::Config>, StartError> {
    let timing = &options.timing;
    let config = openraft::Config {
        cluster_name: "holdfast".to_owned(),
        heartbeat_interval: timing.heartbeat_ms,
        election_timeout_min: timing.election_min_ms,
        election_timeout_max: timing.election_max_ms,
        enable_pre_vote: Some(true),
        // `compaction_loop` triggers snapshots by log size, and purges the log up to the older of the two retained snapshots.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: u64::MAX,
        // A lagging follower gets entries rather than a snapshot for as long as the log has them.
        replication_lag_threshold: u64::MAX,
        max_payload_entries: 64,
        // A follower's log may safely get shorter: a member that lost part of its log does not vote until it has caught up, and a
        // wiped member is rejected.
        allow_log_reversion: Some(true),
        // By default a restarted leader campaigns at once, even with elections disabled. One that has lost part of its log must not.
        enable_leader_restore: Some(false),
        ..openraft::Config::default()
    };
    config
        .validate()
        .map(Arc::new)
        .map_err(|error| StartError(format!("the heartbeat and election timeouts are invalid: {error}")))
}

/// Counts leader changes until openraft exits, then stops the replica with the cause.
async fn watch_raft_exit<H: Host>(node: Arc<RaftNode<H>>) {
    let mut metrics = node.raft.metrics();
    let mut last_leader = None;
    loop {
        let (state, leader) = {
            let seen = metrics.borrow_watched();
            (seen.running_state.clone(), seen.current_leader)
        };
        if leader.is_some() && leader != last_leader {
            holdfast_metrics::one(&node.state.meters.leader_changes);
            last_leader = leader;
        }
        if let Err(fatal) = state {
            // openraft's error describes the operation at length. The operator needs only the underlying cause.
            let cause = fatal.source().map_or_else(|| fatal.to_string(), ToString::to_string);
            node.stop.halt(cause);
            return;
        }
        if metrics.changed().await.is_err() {
            node.stop.halt("the Raft task exited".to_owned());
            return;
        }
    }
}

/// Re-enables voting on a member that lost log entries to corruption, once it has applied everything that was committed when it
/// restarted.
async fn clear_suspicion<H: Host>(node: Arc<RaftNode<H>>, suspect: Arc<AtomicBool>) {
    while node.stop.reason().is_none() {
        if node.read_barrier(Duration::from_secs(5)).await.is_err() {
            continue;
        }
        let log = node.files.log.clone();
        match node.files.disk.run(move || log.clear_suspect()).await {
            Ok(()) => {
                suspect.store(false, Ordering::Release);
                node.raft.runtime_config().elect(true);
                tracing::info!("this member has caught up past the damage and votes again");
            }
            Err(error) => node.stop.halt(error.to_string()),
        }
        return;
    }
}
