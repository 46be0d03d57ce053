//! Makes log entries of waiting commands, on the leader: everything that has gathered becomes one entry, so that many
//! commands share one record, one sync and one message to each peer. The next entry does not wait until the last one is
//! committed, which takes long where members are far apart. On an idle cluster it proposes empty entries: when a hold is due
//! or many are about to be, and once a second while any hold has a deadline.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

use bytes::Bytes;
use holdfast_model::{
    Applied, ClusterTime, Command, ConfigChange, Entry, MODEL_VERSION, Reply, Request, Setting, codec,
};
use openraft::alias::{InstantOf, OneshotReceiverOf};
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::errors::ClientWriteError;
use openraft::impls::OneshotResponder;
use openraft::raft::ClientWriteResponse;
use openraft::{AsyncRuntime, Raft};
use parking_lot::Mutex;
use tokio::sync::OwnedSemaphorePermit;

use crate::host::{Host, WallClock, detach};
use crate::raft::cluster_clock::Clock;
use crate::raft::proposal_queue::{ProposalResult, Queue, QueuedCommands};
use crate::raft::state_machine::Machine;
use crate::storage::applied_state::State;
use crate::transport::PROBE_TIMEOUT;
use crate::transport::inflight_limiter::InflightLimiter;
use crate::transport::peer_client::Peers;
use crate::types::{Proposal, Types};

/// How far UTC as the state knows it may be from the leader's wall clock, in milliseconds, before it is set anew.
const UTC_TOLERANCE_MS: u64 = 1000;

/// The longest gap between entries while a hold has a deadline, in milliseconds. A restarted member resumes cluster time from the
/// last stamp in the log, so this bounds the time that a hold gets back when no peer kept the time: see `clock_sync`.
const CLOCK_CHECKPOINT_MS: u64 = 1000;

/// How long the proposer waits at most before it looks again whether a hold is due.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How long an entry waits at most until those before it are committed. Each costs every member something, whatever it carries,
/// so commands that come meanwhile had better travel together; where the network or a disk is slow, several are under way.
/// The runtime's timers go off by whole milliseconds: this is until the next one.
///
/// While more holds are over than an entry ends, they go one by one: each ends as many as it may, and what it carries beside
/// that would wait for all those before it.
const MAX_BATCH_DELAY: Duration = Duration::from_micros(10);

/// How often the callers are heard once more before an entry is made, as long as more commands come each time. Those that were just
/// answered have more to ask: what the leader and both followers did for a reservation fell by a tenth.
const MAX_YIELDS: usize = 3;

/// What a new cluster has in place of a default of the model. Those can never change, since members that replay an old log
/// begin with them. So few holds take an entry little longer; to end a million takes longer for it, which costs no sale.
const FIRST_SETTING: ConfigChange = ConfigChange { setting: Setting::ExpiriesPerEntry, value: 32 };

/// What the proposer works with.
pub struct Proposer<H: Host> {
    /// The consensus library's handle.
    pub raft: Raft<Types<H>, Machine<H>>,
    /// The other members.
    pub peers: Peers<H>,
    /// Commands that wait.
    pub queue: Arc<Queue>,
    /// What was applied.
    pub state: Arc<State>,
    /// Cluster time.
    pub clock: Arc<Clock<InstantOf<Types<H>>>>,
    /// UTC.
    pub wall: WallClock,
    /// The most commands in one entry.
    pub max_entry_commands: usize,
    /// Permits for entries that are proposed and not committed yet.
    pub inflight: InflightLimiter,
}

/// What the consensus library says of an entry.
type WriteResult<H> = Result<ClientWriteResponse<Types<H>>, ClientWriteError<Types<H>>>;

/// What became of an entry.
enum EntryOutcome {
    /// It was committed, and did this.
    Applied(Box<Applied>),
    /// It is not in the log, and these are its commands: this member does not lead, or not safely.
    NotAppended(Vec<Request>),
    /// It may be in the log.
    Unknown,
}

impl<H: Host> Proposer<H> {
    /// Proposes for as long as the consensus library runs.
    pub async fn run(self) {
        let proposer = Arc::new(self);
        loop {
            let mut permit = proposer.inflight.take(1).await;
            proposer.delay_to_fill_batch().await;
            proposer.yield_to_fill_batch().await;
            let mut callers = proposer.next().await;
            let needed = proposer.inflight.needed(callers.iter().map(QueuedCommands::bytes).sum());
            permit.merge(proposer.inflight.take(needed - 1).await);
            proposer.wait_for_current_term().await;
            proposer.initialize_new_cluster().await;
            if !proposer.raft.is_leader() {
                callers.into_iter().for_each(QueuedCommands::give_back);
                continue;
            }
            let now = proposer.clock.now();
            callers.extract_if(.., |caller| caller.is_expired(now)).for_each(QueuedCommands::give_back);
            callers.retain(QueuedCommands::hand_over);
            if callers.is_empty() && !proposer.tick_is_due() {
                continue;
            }
            if !proposer.propose(callers, permit).await {
                return;
            }
        }
    }

    /// Leaves time between the last entry and the next one, so that fewer carry as much.
    async fn delay_to_fill_batch(&self) {
        let at_most = if self.is_sweeping() { POLL_INTERVAL } else { MAX_BATCH_DELAY };
        // After it the next one goes, whatever has become of the others.
        let _ = H::Runtime::timeout(at_most, self.inflight.wait_for_others()).await;
    }

    /// Lets everything else that is due go first, so that commands that have come already travel along.
    async fn yield_to_fill_batch(&self) {
        let mut previous = 0;
        for _ in 0..MAX_YIELDS {
            let waiting = self.queue.len();
            if waiting == previous {
                return;
            }
            previous = waiting;
            tokio::task::yield_now().await;
        }
    }

    /// Waits until this member has applied what leaders before it left in the log, when it leads. Its clock knows their stamps
    /// only then: an earlier one of its own would set no other member's clock, and time would leap with the next leader.
    async fn wait_for_current_term(&self) {
        let has_applied_current_term = || {
            let term = self.raft.metrics().borrow_watched().current_term;
            self.state.look(|at| at.last.is_some_and(|last| last.term == term))
        };
        while self.raft.is_leader() && !has_applied_current_term() {
            // Whether it still leads is looked up now and then.
            let _ = H::Runtime::timeout(POLL_INTERVAL, self.state.wait_until(|_| has_applied_current_term()))
                .await;
        }
    }

    /// Proposes the first entry of a new cluster, and waits for it, so that what somebody sets comes later.
    async fn initialize_new_cluster(&self) {
        while self.raft.is_leader() && self.is_new_cluster() {
            let mut commands = vec![Command::Configure { changes: vec![FIRST_SETTING] }];
            if !self.has_older_member().await {
                commands.push(Command::RaiseModelVersion { to: MODEL_VERSION });
            }
            let requests = commands.into_iter().map(|command| Request { command, key: None, actor: None });
            let proposal = self.proposal(requests.collect());
            let (is_proposed, written) = self.write(proposal).await;
            if !is_proposed {
                // The consensus library has stopped, as the next entry will show.
                return;
            }
            if !matches!(written.await, Ok(Ok(_))) {
                H::Runtime::sleep(POLL_INTERVAL).await;
            }
        }
    }

    fn is_new_cluster(&self) -> bool {
        self.state.look(|at| at.inventory.utc_offset_ms().is_none())
    }

    /// Whether a member reports an older model version, which happens when a cluster is upgraded before its first write. A member
    /// that does not respond is assumed to run this release: one crash must not leave a new cluster on the oldest rules.
    async fn has_older_member(&self) -> bool {
        for peer in self.peers.others() {
            if self
                .peers
                .model_version(&peer, PROBE_TIMEOUT)
                .await
                .is_ok_and(|version| version < MODEL_VERSION)
            {
                return true;
            }
        }
        false
    }

    /// The callers whose commands make the next entry; none when only time has to pass.
    async fn next(&self) -> Vec<QueuedCommands> {
        loop {
            let callers = self.queue.take(self.max_entry_commands);
            if !callers.is_empty() || self.tick_is_due() {
                return callers;
            }
            let wait = self.until_tick();
            // A time-out is the other way on: time has passed.
            let _ = H::Runtime::timeout(wait, self.queue.arrived()).await;
        }
    }

    fn next_tick(&self) -> Option<ClusterTime> {
        if self.is_new_cluster() {
            return Some(ClusterTime(0));
        }
        self.state
            .look(|at| Some(at.inventory.next_tick()?.min(at.inventory.now().plus(CLOCK_CHECKPOINT_MS))))
    }

    /// Whether time must pass, and no entry is under way that lets it pass.
    fn tick_is_due(&self) -> bool {
        self.raft.is_leader()
            && self.next_tick().is_some_and(|at| at <= self.clock.now())
            && self.inflight.taken() <= 1
    }

    /// Whether the last entry left holds that were over by its own time.
    fn is_sweeping(&self) -> bool {
        self.state
            .look(|at| at.inventory.next_deadline().is_some_and(|deadline| deadline <= at.inventory.now()))
    }

    fn until_tick(&self) -> Duration {
        let least = Duration::from_millis(1);
        self.next_tick().map_or(POLL_INTERVAL, |at| self.clock.until(at).clamp(least, POLL_INTERVAL))
    }

    /// Proposes one entry; its callers are told of its fate when that is known. False when the consensus library has stopped.
    async fn propose(
        self: &Arc<Self>,
        mut callers: Vec<QueuedCommands>,
        permit: OwnedSemaphorePermit,
    ) -> bool {
        let requests = match &mut callers[..] {
            // A large batch comes alone, and is not copied.
            [caller] => std::mem::take(&mut caller.requests),
            callers => callers.iter_mut().flat_map(|caller| std::mem::take(&mut caller.requests)).collect(),
        };
        let start = Instant::now();
        let proposal = self.proposal(requests);
        let made = proposal.entry.clone();
        let (is_proposed, written) = self.write(proposal).await;
        let proposer = self.clone();
        detach::<H>(async move {
            let outcome = match written.await {
                Ok(Ok(response)) => EntryOutcome::Applied(response.data.unwrap_or_default()),
                Ok(Err(ClientWriteError::ForwardToLeader(_))) => {
                    match made.and_then(|made| made.lock().take()) {
                        Some(entry) => EntryOutcome::NotAppended(entry.requests),
                        None => EntryOutcome::Unknown,
                    }
                }
                Ok(Err(_)) | Err(_) => EntryOutcome::Unknown,
            };
            proposer.settle(outcome, callers, start).await;
            drop(permit);
        });
        is_proposed
    }

    /// An entry of these commands, for now.
    fn proposal(&self, requests: Vec<Request>) -> Proposal {
        let stamp = self.clock.stamp();
        #[cfg(feature = "planted-bugs")]
        let stamp = self.stamp_by_wall().unwrap_or(stamp);
        let entry = Entry { stamp, utc_offset_ms: self.new_utc_offset(stamp, &requests), requests };
        let bytes = Bytes::from(codec::encode_fast(&entry));
        Proposal { bytes, entry: Some(Arc::new(Mutex::new(Some(entry)))) }
    }

    /// Hands an entry to the consensus library. False when that has stopped; what became of the entry comes later.
    async fn write(&self, proposal: Proposal) -> (bool, OneshotReceiverOf<Types<H>, WriteResult<H>>) {
        let (responder, written) = OneshotResponder::new_pair();
        (self.raft.client_write_ff(proposal, Some(responder)).await.is_ok(), written)
    }

    /// Tells callers what became of their entry.
    async fn settle(&self, outcome: EntryOutcome, callers: Vec<QueuedCommands>, start: Instant) {
        let is_tick = callers.is_empty();
        self.record_metrics(&outcome, callers.iter().map(QueuedCommands::commands).sum(), start);
        match outcome {
            EntryOutcome::Applied(applied) => {
                let is_one = callers.len() == 1;
                let mut replies = applied.replies.into_iter();
                for caller in callers {
                    // Those of a large batch, which comes alone, are handed on as they are.
                    let own: Vec<Reply> = if is_one {
                        std::mem::take(&mut replies).collect()
                    } else {
                        replies.by_ref().take(caller.commands()).collect()
                    };
                    caller.settle(ProposalResult::Applied(own));
                }
            }
            EntryOutcome::NotAppended(requests) => {
                let mut requests = requests.into_iter();
                for caller in callers {
                    let own = requests.by_ref().take(caller.commands()).collect();
                    caller.settle(ProposalResult::NotHanded(own));
                }
                if is_tick {
                    // The lease is gone, or leadership is being handed over: not before the next heartbeat.
                    H::Runtime::sleep(POLL_INTERVAL).await;
                }
            }
            EntryOutcome::Unknown => {
                for caller in callers {
                    caller.settle(ProposalResult::Unknown);
                }
            }
        }
    }

    fn record_metrics(&self, outcome: &EntryOutcome, commands: usize, start: Instant) {
        let meters = &self.state.meters;
        let count = |counter: &AtomicU64| holdfast_metrics::add(counter, commands as u64);
        match outcome {
            EntryOutcome::Applied(_) => {
                meters.commit.since(start);
                meters.entry_commands.observe(commands as u64);
                count(&meters.applied_here);
            }
            EntryOutcome::NotAppended(_) => count(&meters.not_handed),
            EntryOutcome::Unknown => count(&meters.unknown),
        }
    }

    /// A new offset from cluster time to UTC, if the one in the state has drifted beyond the tolerance, or lags by just enough that
    /// a fact from the past would appear to be in the future.
    fn new_utc_offset(&self, stamp: ClusterTime, requests: &[Request]) -> Option<i64> {
        let wall = (self.wall)();
        let offset = wall.0.saturating_sub_unsigned(stamp.0);
        let known = self.state.look(|at| at.inventory.utc_offset_ms());
        let misdates_a_fact = |known: i64| {
            let mut times = requests.iter().filter_map(|request| request.command.occurred_at());
            times.any(|time| stamp.to_utc(known) < time && time <= wall)
        };
        match known {
            Some(known) if known.abs_diff(offset) <= UTC_TOLERANCE_MS && !misdates_a_fact(known) => None,
            _ => Some(offset),
        }
    }
}

#[cfg(feature = "planted-bugs")]
impl<H: Host> Proposer<H> {
    /// Cluster time as the wall clock has it: right until that jumps.
    fn stamp_by_wall(&self) -> Option<ClusterTime> {
        let offset = self.state.look(|at| at.inventory.utc_offset_ms())?;
        let since = u64::try_from((self.wall)().0 - offset).unwrap_or(0);
        holdfast_model::planted::is(holdfast_model::planted::Bug::WallClockInStamp)
            .then_some(ClusterTime(since))
    }
}
