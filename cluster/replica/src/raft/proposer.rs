//! The leader's background task that turns queued commands into log entries.
//!
//! All queued commands are batched into one entry, so they share one log record, one fsync and one message to each peer. Entries
//! are pipelined: the next one does not wait for the previous one to commit, which is slow when members are far apart. `admission`
//! bounds the work of each entry, and `unlogged` refuses requests for sold-out goods without one.
//!
//! On an idle cluster the proposer appends empty entries (ticks) to advance cluster time: when a hold is due or many are about to
//! be, once a second while any hold has a deadline, and when a clock has been set back.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

use bytes::Bytes;
use holdfast_model::{
    Applied, ArchiveLookup, ClusterTime, Command, ConfigChange, Entry, Footprint, LOWEST_SERVED_VERSION,
    MAX_CLOCK_STEP_MS, Refusal, Reply, Request, Setting, USUAL_TTL_MS, codec,
};
use openraft::alias::{InstantOf, OneshotReceiverOf};
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::errors::ClientWriteError;
use openraft::impls::OneshotResponder;
use openraft::raft::ClientWriteResponse;
use openraft::{AsyncRuntime, Raft};
use parking_lot::Mutex;
use tokio::sync::OwnedSemaphorePermit;

use crate::host::{Host, detach};
use crate::raft::admission::EntryAdmission;
use crate::raft::archive_lookup::ArchiveLookups;
use crate::raft::clock::Clock;
use crate::raft::peer_monitor::PeerMonitor;
use crate::raft::proposal_queue::{ProposalResult, Queue, QueuedCommands};
use crate::raft::read_index::ReadRounds;
use crate::raft::state_machine::Machine;
use crate::raft::versions::SupportedVersions;
use crate::storage::applied_state::State;
use crate::transport::inflight_limiter::InflightLimiter;
use crate::transport::peer_client::Peers;
use crate::types::{Proposal, Types};

/// How far the UTC time derived from cluster time may drift from the leader's time before an entry corrects the offset.
const UTC_TOLERANCE_MS: u64 = 1000;

/// The longest interval between log entries while any hold (reservation) has an expiry deadline, in milliseconds. A restarted
/// member resumes cluster time from the last timestamp in the log. If no running peer can supply the current time (see
/// `clock::sync`), this interval therefore bounds how much of a hold's elapsed lifetime is forgotten.
const CLOCK_CHECKPOINT_MS: u64 = 1000;

/// The longest that the proposer waits before it checks again for due holds or a change of leader.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// How long a new entry waits for the entries in flight to commit. Every entry has a fixed cost on every member, so a short delay
/// that batches more commands pays off. With a slow network or disk the delay runs out and entries are pipelined. The runtime's
/// timers have millisecond resolution, so in effect this waits until the next millisecond.
///
/// While more holds are overdue than one entry can expire, the wait is `POLL_INTERVAL` instead, so that only one entry is in
/// flight. Each entry then expires the maximum number of holds, so with pipelining its commands would queue behind the expiries of
/// all earlier entries.
const MAX_BATCH_DELAY: Duration = Duration::from_micros(10);

/// How many times the proposer yields to other tasks before it builds a log entry, as long as each yield brings more commands.
/// Clients that have just received a response usually send another request. Batching those requests cut the work per reservation on
/// the leader and both followers by a tenth.
const MAX_YIELDS: usize = 3;

/// The setting that a new cluster's first log entry makes: each entry expires at most this many overdue holds (reservations). It
/// overrides the state machine's default, which can never change because members that replay an old log start from that default. A
/// limit this low adds little to an entry's latency. A million expiries take longer as a result, but that loses no sales.
const FIRST_SETTING: ConfigChange = ConfigChange { setting: Setting::ExpiriesPerEntry, value: 32 };

/// The deadlines of a new cluster. An upgraded one keeps its own, because its callers may count on holds that never expire.
const FIRST_DEADLINES: [ConfigChange; 2] = [
    ConfigChange { setting: Setting::DefaultOrderTtlMs, value: USUAL_TTL_MS },
    ConfigChange { setting: Setting::DefaultHoldTtlMs, value: USUAL_TTL_MS },
];

/// The task that batches queued commands into log entries.
pub struct Proposer<H: Host> {
    pub raft: Raft<Types<H>, Machine<H>>,
    pub peers: Peers<H>,
    pub queue: Arc<Queue>,
    pub state: Arc<State>,
    pub clock: Arc<Clock<InstantOf<Types<H>>>>,
    /// The source of UTC, used to maintain its offset from cluster time.
    pub monitor: Arc<PeerMonitor<H>>,
    pub reads: Arc<ReadRounds<H>>,
    pub lookups: ArchiveLookups<H>,
    /// The maximum number of commands in one entry. A single caller's batch may exceed it.
    pub max_entry_commands: usize,
    /// Limits the number of entries that are proposed but not yet committed.
    pub inflight: InflightLimiter,
}

/// openraft's result for one proposed entry.
type WriteResult<H> = Result<ClientWriteResponse<Types<H>>, ClientWriteError<Types<H>>>;

/// The outcome of one proposed entry.
enum EntryOutcome {
    /// The entry was committed and applied, with this result.
    Applied(Box<Applied>),
    /// The entry had no effect, because this member cannot currently act as leader or its archive look-up was outdated. Holds its
    /// commands.
    NotAppended(Vec<Request>),
    /// The entry may or may not be in the log.
    Unknown,
}

impl EntryOutcome {
    /// The outcome of the committed entry `bytes`, which has the callers' `commands` and may end with an archive look-up.
    fn of_applied(mut applied: Box<Applied>, commands: usize, bytes: &[u8]) -> Self {
        if applied.replies.get(commands).is_some_and(|lookup| lookup.result == Err(Refusal::StaleLookup)) {
            // No command ran, so the callers can propose them again.
            return codec::decode_fast(bytes)
                .map_or(Self::Unknown, |entry: Entry| Self::NotAppended(entry.requests));
        }
        applied.replies.truncate(commands);
        Self::Applied(applied)
    }
}

impl<H: Host> Proposer<H> {
    /// Proposes entries until openraft stops.
    pub async fn run(self) {
        let (proposer, mut admission) = (Arc::new(self), EntryAdmission::default());
        loop {
            let mut permit = proposer.inflight.take(1).await;
            proposer.delay_to_fill_batch(admission.must_drain()).await;
            proposer.yield_to_fill_batch().await;
            let mut callers = proposer.next().await;
            let may_refuse = proposer.prepare_refusals(&mut callers).await;
            let needed = proposer.inflight.needed(callers.iter().map(QueuedCommands::bytes).sum());
            permit.merge(proposer.inflight.take(needed - 1).await);
            proposer.wait_for_current_term().await;
            proposer.monitor.compare_clocks().await;
            if !(proposer.initialize_new_cluster().await && proposer.leave_old_rules().await) {
                return;
            }
            let lookup = proposer.lookups.run(&mut callers).await;
            // The term may have changed meanwhile.
            proposer.wait_for_current_term().await;
            if !proposer.raft.is_leader() || proposer.has_old_rules() {
                callers.into_iter().for_each(QueuedCommands::give_back);
                continue;
            }
            let now = proposer.clock.now();
            callers.extract_if(.., |caller| caller.is_expired(now)).for_each(QueuedCommands::give_back);
            let footprint =
                admission.run(&proposer.state, &proposer.queue, &mut callers, lookup.as_ref(), now);
            // An entry would correct the offset first, and a launch starts by UTC.
            if may_refuse && proposer.new_utc_offset(now, &[]).is_none() {
                proposer.refuse_unlogged(&mut callers, lookup.as_ref(), now);
            }
            callers.retain(QueuedCommands::hand_over);
            if callers.is_empty() && !proposer.tick_is_due() {
                continue;
            }
            if !proposer.propose(callers, lookup, (footprint, permit)).await {
                return;
            }
        }
    }

    /// Waits briefly for the entries in flight, so that the next entry batches more commands.
    async fn delay_to_fill_batch(&self, must_drain: bool) {
        let at_most = if must_drain || self.state.is_sweeping() { POLL_INTERVAL } else { MAX_BATCH_DELAY };
        // On timeout, the next entry is proposed while the earlier ones are still in flight.
        let _ = H::Runtime::timeout(at_most, self.inflight.wait_for_others()).await;
    }

    /// Yields to other ready tasks, so that requests that have already arrived are queued in time for this entry.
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

    /// On the leader, waits until an entry of the current term has been applied, and with it all entries of earlier leaders. Only
    /// then has this member's clock seen those leaders' timestamps. Proposing earlier could give an entry a lower timestamp, which
    /// the other members' clocks would ignore, and cluster time would then jump under the next leader.
    async fn wait_for_current_term(&self) {
        let has_applied_current_term = || {
            let term = self.raft.metrics().borrow_watched().current_term;
            self.state.look(|at| at.last.is_some_and(|last| last.term == term))
        };
        while self.raft.is_leader() && !has_applied_current_term() {
            // The timeout makes the loop re-check leadership.
            let _ = H::Runtime::timeout(POLL_INTERVAL, self.state.wait_until(|_| has_applied_current_term()))
                .await;
        }
        while self.clock.would_repeat_stamp() {
            H::Runtime::sleep(Duration::from_millis(1)).await;
        }
    }

    /// Proposes a new cluster's initial settings and waits for them, so that they cannot overwrite an operator's settings. Returns
    /// false if openraft has stopped.
    async fn initialize_new_cluster(&self) -> bool {
        while self.raft.is_leader() && self.is_new_cluster() {
            let mut commands = vec![Command::Configure { changes: vec![FIRST_SETTING] }];
            // A member that does not respond is assumed to run this release, so that a crash does not leave a new cluster on old rules.
            let version = self.supported_versions().await.lowest().filter(|it| *it >= LOWEST_SERVED_VERSION);
            commands.extend(version.map(|to| Command::RaiseModelVersion { to }));
            let deadlines = Command::Configure { changes: FIRST_DEADLINES.to_vec() };
            commands.extend((version >= Some(deadlines.model_version())).then_some(deadlines));
            if !self.write_own(commands).await {
                return false;
            }
        }
        true
    }

    /// Raises a state that is too old to be served, as soon as a quorum supports that. A member of an earlier release stops at the
    /// entry. Without such a quorum, `membership::upgrade` transfers the leadership. Returns false if openraft has stopped.
    async fn leave_old_rules(&self) -> bool {
        while self.raft.is_leader() && self.has_old_rules() {
            let voter_sets = self.state.look(|at| at.membership.voters.clone());
            if !self.supported_versions().await.has_quorum_for(LOWEST_SERVED_VERSION, &voter_sets) {
                H::Runtime::sleep(POLL_INTERVAL).await;
                continue;
            }
            // The term may have changed meanwhile.
            self.wait_for_current_term().await;
            if !self.has_old_rules() {
                break;
            }
            tracing::info!(
                "raising the model version to {LOWEST_SERVED_VERSION}, the lowest that this release serves"
            );
            if !self.write_own(vec![Command::RaiseModelVersion { to: LOWEST_SERVED_VERSION }]).await {
                return false;
            }
        }
        true
    }

    /// Proposes an entry that has no caller, and waits for its outcome. Returns false if openraft has stopped.
    async fn write_own(&self, mut commands: Vec<Command>) -> bool {
        // Once records are archived, an entry without a look-up is refused.
        commands.extend(self.lookups.run(&mut Vec::new()).await.map(Command::ArchiveLookup));
        let requests = commands.into_iter().map(|command| Request { command, key: None, actor: None });
        let (is_proposed, written) = self.write(self.proposal(requests.collect())).await;
        if is_proposed && !matches!(written.await, Ok(Ok(_))) {
            H::Runtime::sleep(POLL_INTERVAL).await;
        }
        is_proposed
    }

    async fn supported_versions(&self) -> SupportedVersions {
        SupportedVersions::ask(&self.peers, self.monitor.supported_version()).await
    }

    fn has_old_rules(&self) -> bool {
        self.state.look(|at| at.inventory.model_version()) < LOWEST_SERVED_VERSION
    }

    fn is_new_cluster(&self) -> bool {
        self.state.look(|at| at.inventory.utc_offset_ms().is_none())
    }

    /// Waits for the commands of the next entry. Returns an empty list if the entry is needed only to advance cluster time.
    async fn next(&self) -> Vec<QueuedCommands> {
        loop {
            let callers = self.queue.take(self.max_entry_commands);
            if !callers.is_empty() || self.tick_is_due() {
                return callers;
            }
            let wait = self.until_tick();
            // A timeout is not an error here: a tick may have become due.
            let _ = H::Runtime::timeout(wait, self.queue.arrived()).await;
        }
    }

    /// Whether a clock that was ahead has been corrected since the last entry. The state must learn that before a count is looked up.
    fn is_logged_time_ahead(&self) -> bool {
        let offset_ms = self.state.look(|at| at.inventory.utc_offset_ms()).unwrap_or_default();
        self.clock.now().to_utc(offset_ms).0.saturating_sub(self.monitor.utc_now().0) > MAX_CLOCK_STEP_MS
    }

    fn next_tick(&self) -> Option<ClusterTime> {
        if self.is_new_cluster()
            || (self.raft.is_leader() && (self.has_old_rules() || self.is_logged_time_ahead()))
        {
            return Some(ClusterTime(0));
        }
        self.state
            .look(|at| Some(at.inventory.next_tick()?.min(at.inventory.now().plus(CLOCK_CHECKPOINT_MS))))
    }

    /// Whether the leader should propose an empty entry (a tick) now: cluster time needs to advance, and no entry in flight will
    /// advance it. The proposer itself holds one permit of the in-flight limiter, so one permit in use means that no entry is in
    /// flight.
    fn tick_is_due(&self) -> bool {
        self.raft.is_leader()
            && self.next_tick().is_some_and(|at| at <= self.clock.now())
            && self.inflight.taken() <= 1
    }

    fn until_tick(&self) -> Duration {
        let least = Duration::from_millis(1);
        self.next_tick().map_or(POLL_INTERVAL, |at| self.clock.until(at).clamp(least, POLL_INTERVAL))
    }

    /// Proposes one entry, and spawns a task that reports the outcome to its callers. Returns false if openraft has stopped.
    async fn propose(
        self: &Arc<Self>,
        mut callers: Vec<QueuedCommands>,
        lookup: Option<ArchiveLookup>,
        in_flight: (Arc<Footprint>, OwnedSemaphorePermit),
    ) -> bool {
        let mut requests = match &mut callers[..] {
            // A large batch gets an entry of its own, so avoid copying it.
            [caller] => std::mem::take(&mut caller.requests),
            callers => callers.iter_mut().flat_map(|caller| std::mem::take(&mut caller.requests)).collect(),
        };
        let commands = requests.len();
        requests.extend(lookup.map(|lookup| Request {
            command: Command::ArchiveLookup(lookup),
            key: None,
            actor: None,
        }));
        let start = Instant::now();
        let proposal = self.proposal(requests);
        let made = proposal.entry.clone();
        let bytes = proposal.bytes.clone();
        let (is_proposed, written) = self.write(proposal).await;
        let proposer = self.clone();
        detach::<H>(async move {
            let outcome = match written.await {
                Ok(Ok(response)) => {
                    EntryOutcome::of_applied(response.data.unwrap_or_default(), commands, &bytes)
                }
                Ok(Err(ClientWriteError::ForwardToLeader(_))) => {
                    match made.and_then(|made| made.lock().take()) {
                        Some(entry) => EntryOutcome::NotAppended(entry.requests),
                        None => EntryOutcome::Unknown,
                    }
                }
                Ok(Err(_)) | Err(_) => EntryOutcome::Unknown,
            };
            proposer.settle(outcome, callers, start).await;
            drop(in_flight);
        });
        is_proposed
    }

    /// Builds and encodes an entry with these commands, stamped with the current cluster time.
    fn proposal(&self, requests: Vec<Request>) -> Proposal {
        let stamp = self.clock.stamp();
        #[cfg(feature = "planted-bugs")]
        let stamp = self.stamp_by_wall().unwrap_or(stamp);
        let entry = Entry { stamp, utc_offset_ms: self.new_utc_offset(stamp, &requests), requests };
        let bytes = Bytes::from(codec::encode_fast(&entry));
        Proposal { bytes, entry: Some(Arc::new(Mutex::new(Some(entry)))) }
    }

    /// Submits an entry to openraft. Returns whether openraft is still running, and a receiver for the result.
    async fn write(&self, proposal: Proposal) -> (bool, OneshotReceiverOf<Types<H>, WriteResult<H>>) {
        let (responder, written) = OneshotResponder::new_pair();
        (self.raft.client_write_ff(proposal, Some(responder)).await.is_ok(), written)
    }

    /// Sends each caller its share of the entry's outcome.
    async fn settle(&self, outcome: EntryOutcome, callers: Vec<QueuedCommands>, start: Instant) {
        let is_tick = callers.is_empty();
        self.record_metrics(&outcome, callers.iter().map(QueuedCommands::commands).sum(), start);
        match outcome {
            EntryOutcome::Applied(applied) => {
                let is_one = callers.len() == 1;
                let mut replies = applied.replies.into_iter();
                let mut explanations = applied.explanations.into_iter().peekable();
                let mut first = 0;
                for caller in callers {
                    // A single caller gets all the replies without a copy, which matters for a large batch.
                    let own: Vec<Reply> = if is_one {
                        std::mem::take(&mut replies).collect()
                    } else {
                        replies.by_ref().take(caller.commands()).collect()
                    };
                    let mut explained = Vec::new();
                    while let Some((position, it)) =
                        explanations.next_if(|(position, _)| *position < first + own.len())
                    {
                        explained.push((position - first, it));
                    }
                    first += own.len();
                    caller.settle(ProposalResult::Applied(own, explained, Vec::new()));
                }
            }
            EntryOutcome::NotAppended(requests) => {
                let mut requests = requests.into_iter();
                for caller in callers {
                    let own = requests.by_ref().take(caller.commands()).collect();
                    caller.settle(ProposalResult::NotHanded(own));
                }
                if is_tick {
                    // The lease has lapsed or leadership is being transferred, so a retry before the next heartbeat would fail
                    // too.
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

    /// Returns a new offset from cluster time to UTC, in milliseconds, or `None` if the stored offset can stay. The stored offset
    /// is replaced if it is unset, has drifted by more than `UTC_TOLERANCE_MS`, or would make a command's past `occurred_at` time
    /// appear to be in the future.
    fn new_utc_offset(&self, stamp: ClusterTime, requests: &[Request]) -> Option<i64> {
        let wall = self.monitor.utc_now();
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
    /// A deliberate bug that the tests must detect: derives the entry timestamp from the wall clock, which is correct only until
    /// that clock jumps.
    fn stamp_by_wall(&self) -> Option<ClusterTime> {
        let offset = self.state.look(|at| at.inventory.utc_offset_ms())?;
        let since = u64::try_from((self.monitor.wall)().0 - offset).unwrap_or(0);
        holdfast_model::planted::is(holdfast_model::planted::Bug::WallClockInStamp)
            .then_some(ClusterTime(since))
    }
}
