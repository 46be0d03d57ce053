//! Polls the other members for their wall clocks and the state of their links. The proposer and the node take UTC from here.
//!
//! A peer's reading is carried forward on this member's monotonic clock, so a jump of the local wall clock is noticed at once.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use holdfast_model::{LOWEST_SERVED_VERSION, MODEL_VERSION, UtcMillis};
use openraft::AsyncRuntime;
use openraft::alias::InstantOf;
use parking_lot::Mutex;

use super::clock::Clock;
use super::clock::majority::{Reading, judge};
use crate::host::{Host, Moment, WallClock};
use crate::storage::applied_state::State;
use crate::transport::message::PeerReport;
use crate::transport::peer_client::Peers;
use crate::types::{ClockVerdict, NodeId, Peer, PeerHealth, Stop, Types};

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The time limit for a report. A reading is off by at most half of it.
const REPORT_TIMEOUT: Duration = Duration::from_secs(1);

/// A link's latency is the shortest of this many round trips, which leaves out the pauses of busy hosts.
const KEPT_ROUND_TRIPS: usize = 5;

pub struct PeerMonitor<H: Host> {
    peers: Peers<H>,
    state: Arc<State>,
    clock: Arc<Clock<InstantOf<Types<H>>>>,
    /// This machine's clock.
    pub wall: WallClock,
    /// Its reading at start-up. Until a poll finds a time in the log, this shows which side of a dispute has jumped.
    started: (UtcMillis, Moment<H>),
    /// The Unix time of the last completed backup from any member.
    pub last_backup_seconds: AtomicU64,
    holds_model_version: bool,
    observed: Mutex<Observations<H>>,
}

/// It has copies of what it needs from the applied state, so that the time can be read while that is locked.
#[derive(Default)]
struct Observations<H: Host> {
    voters: BTreeSet<NodeId>,
    utc_offset_ms: Option<i64>,
    /// The applied term at the start of the last complete poll.
    polled_term: u64,
    links: BTreeMap<NodeId, Link<H>>,
}

#[derive(Default)]
struct Link<H: Host> {
    /// The peer's wall clock at a moment.
    clock: Option<(UtcMillis, Moment<H>)>,
    model_version: Option<u32>,
    round_trips: VecDeque<Duration>,
    /// Since when requests have failed, and the last error.
    outage: Option<(Moment<H>, String)>,
}

impl<H: Host> Link<H> {
    fn reading(&self, own: UtcMillis) -> Option<Reading> {
        let (wall, at) = self.clock?;
        let ahead_ms = later(wall, at.elapsed()).0.saturating_sub(own.0);
        Some(Reading { ahead_ms, is_live: self.outage.is_none() })
    }
}

fn later(time: UtcMillis, by: Duration) -> UtcMillis {
    UtcMillis(time.0.saturating_add(i64::try_from(by.as_millis()).unwrap_or(i64::MAX)))
}

impl<H: Host> PeerMonitor<H> {
    pub fn new(
        peers: Peers<H>,
        state: Arc<State>,
        clock: Arc<Clock<InstantOf<Types<H>>>>,
        wall: WallClock,
        holds_model_version: bool,
    ) -> Self {
        let started = (wall(), Moment::now());
        Self {
            peers,
            state,
            clock,
            wall,
            started,
            last_backup_seconds: AtomicU64::new(0),
            holds_model_version,
            observed: Mutex::default(),
        }
    }

    pub async fn run(self: Arc<Self>, stop: Arc<Stop>) {
        while stop.reason().is_none() {
            self.poll_until(|_| false).await;
            H::Runtime::sleep(POLL_INTERVAL).await;
        }
    }

    /// This member's own report.
    pub fn report(&self) -> PeerReport {
        let last_backup_seconds = self.last_backup_seconds.load(Ordering::Relaxed);
        PeerReport { wall: (self.wall)(), model_version: self.supported_version(), last_backup_seconds }
    }

    /// The highest model version to which this member lets a leader raise the cluster.
    pub fn supported_version(&self) -> u32 {
        if !self.holds_model_version {
            return MODEL_VERSION;
        }
        self.state.look(|at| at.inventory.model_version()).max(LOWEST_SERVED_VERSION)
    }

    /// The current time: this machine's, unless the other voters' clocks show that it is wrong.
    pub fn utc_now(&self) -> UtcMillis {
        let own = (self.wall)();
        UtcMillis(own.0.saturating_sub(self.verdict_on(own).ahead_ms()))
    }

    pub fn clock_verdict(&self) -> ClockVerdict {
        self.verdict_on((self.wall)())
    }

    fn verdict_on(&self, own: UtcMillis) -> ClockVerdict {
        #[cfg(feature = "planted-bugs")]
        if holdfast_model::planted::is(holdfast_model::planted::Bug::OwnClockTrusted) {
            return ClockVerdict::Confirmed;
        }
        let now = self.clock.now();
        let observed = self.observed.lock();
        let reading = |id: &NodeId| {
            if *id == self.peers.me().member.id {
                return Some(Reading { ahead_ms: 0, is_live: true });
            }
            observed.links.get(id)?.reading(own)
        };
        let readings = Vec::from_iter(observed.voters.iter().filter_map(reading));
        let logged = match observed.utc_offset_ms {
            Some(offset_ms) => now.to_utc(offset_ms),
            None => later(self.started.0, self.started.1.elapsed()),
        };
        judge(&readings, observed.voters.len(), logged.0.saturating_sub(own.0))
    }

    fn knows_majority(&self) -> bool {
        matches!(self.clock_verdict(), ClockVerdict::Confirmed | ClockVerdict::Outvoted { .. })
    }

    /// Polls at once if no majority's time is known, as after a start. It does so once per term, so a dispute delays little.
    pub async fn compare_clocks(&self) {
        let term = self.state.applied_term();
        let has_polled = self.observed.lock().polled_term >= term;
        if !has_polled && !self.knows_majority() {
            self.poll_until(Self::knows_majority).await;
        }
    }

    /// Polls all other members concurrently.
    async fn poll_until(&self, is_enough: fn(&Self) -> bool) {
        let term = self.state.applied_term();
        let others = self.peers.others();
        self.copy_applied_state(&others);
        let mut polls = FuturesUnordered::new();
        for peer in &others {
            polls.push(self.poll(peer));
        }
        while !is_enough(self) && polls.next().await.is_some() {}
        self.observed.lock().polled_term = term;
    }

    fn copy_applied_state(&self, others: &[Peer]) {
        let voters = self.state.look(|at| at.membership.voters.iter().flatten().copied().collect());
        let utc_offset_ms = self.state.look(|at| at.inventory.utc_offset_ms());
        let mut observed = self.observed.lock();
        observed.voters = voters;
        observed.utc_offset_ms = utc_offset_ms;
        observed.links.retain(|id, _| others.iter().any(|peer| peer.member.id == *id));
    }

    async fn poll(&self, peer: &Peer) {
        let sent = Moment::<H>::now();
        let response = self.peers.report(peer, REPORT_TIMEOUT).await;
        let round_trip = sent.elapsed();
        let mut observed = self.observed.lock();
        let link = observed.links.entry(peer.member.id).or_default();
        let failing_since = link.outage.take().map_or(sent, |(since, _)| since);
        let report = match response {
            Ok(report) => report,
            Err(error) => {
                link.outage = Some((failing_since, error.to_string()));
                return;
            }
        };
        link.round_trips.push_front(round_trip);
        link.round_trips.truncate(KEPT_ROUND_TRIPS);
        // A release that has no report supports too little in any case.
        link.model_version = Some(report.map_or(1, |report| report.model_version));
        // A response can be older than its time limit if this process was paused.
        if round_trip <= REPORT_TIMEOUT {
            link.clock = report.map(|report| (later(report.wall, round_trip / 2), Moment::now()));
        }
        self.last_backup_seconds.fetch_max(report.map_or(0, |it| it.last_backup_seconds), Ordering::Relaxed);
    }

    /// The other members, in the order of their ids.
    pub fn peers(&self) -> Vec<PeerHealth> {
        let others = self.peers.others();
        let own = (self.wall)();
        let unpolled = Link::default();
        let observed = self.observed.lock();
        let health = |Peer { member, .. }| {
            let link = observed.links.get(&member.id).unwrap_or(&unpolled);
            PeerHealth {
                is_voter: observed.voters.contains(&member.id),
                outage: link.outage.as_ref().map(|(since, error)| (since.elapsed(), error.clone())),
                round_trip: link
                    .round_trips
                    .iter()
                    .min()
                    .copied()
                    .filter(|_| link.round_trips.len() == KEPT_ROUND_TRIPS),
                clock_ahead_ms: link.reading(own).map(|reading| reading.ahead_ms),
                model_version: link.model_version,
                member,
            }
        };
        others.into_iter().map(health).collect()
    }
}
