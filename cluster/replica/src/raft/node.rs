//! The running components of one member, and the operations that [`crate::Replica`] and the background tasks share.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::{Command, Explanations, Inventory, Reply, Request, Seq, split_requests};
use openraft::alias::InstantOf;
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::{AsyncRuntime, Raft};
use tokio::sync::watch;

use super::clock::Clock;
use super::peer_monitor::PeerMonitor;
use super::peer_service::Service;
use super::proposal_queue::{ProposalResult, Queue, Ticket};
use super::read_index::ReadRounds;
use super::state_machine::Machine;
use super::versions::SupportedVersions;
use crate::host::{Host, Moment};
use crate::storage::Files;
use crate::storage::applied_state::State;
use crate::transport::peer_client::Peers;
use crate::types::{ArchiveError, Member, ReadError, Stop, SubmitError, Submitted, Types};

/// How often to retry while there is no leader, or the leader cannot accept commands yet.
pub const LEADER_POLL: Duration = Duration::from_millis(10);

/// The commands on orders that a batch submits at a time. Each takes as long as 15 to 60 plain reservations, so another caller's
/// write waits a few milliseconds behind these, which is about what a checkout takes by itself.
const ORDER_COMMANDS_PER_TURN: usize = 50;

pub struct RaftNode<H: Host> {
    pub raft: Raft<Types<H>, Machine<H>>,
    pub peers: Peers<H>,
    pub monitor: Arc<PeerMonitor<H>>,
    pub service: Service<H>,
    pub state: Arc<State>,
    pub queue: Arc<Queue>,
    pub clock: Arc<Clock<InstantOf<Types<H>>>>,
    pub reads: Arc<ReadRounds<H>>,
    pub stop: Arc<Stop>,
    pub files: Files<H>,
    pub before_trim: std::sync::OnceLock<super::retention::BeforeTrim>,
    /// The term in which the successor of this member's last leadership transfer campaigns.
    pub successor_term: watch::Sender<u64>,
}

/// The current leader, as far as this member knows.
enum Leader {
    Me,
    Other(Member),
    Nobody,
}

/// How far a submission has come. It outlives the timeout.
#[derive(Default)]
struct Progress {
    ticket: Option<Ticket>,
    /// The reason for which the last attempt was not proposed, if it was the archive.
    obstacle: Option<ArchiveError>,
    replies: Vec<Reply>,
    explanations: Explanations,
    /// The requests that have a reply without having been proposed.
    refused: Vec<Request>,
}

/// The position of the first request that waits for a later turn. An atomic batch is never divided.
fn end_of_turn(requests: &[Request]) -> Option<usize> {
    requests.get(ORDER_COMMANDS_PER_TURN)?;
    let divisible = requests.iter().take_while(|it| !matches!(it.command, Command::Atomic { .. }));
    let mut on_orders =
        divisible.enumerate().filter(|(_, it)| matches!(it.command.plain(), Command::Order { .. }));
    on_orders.nth(ORDER_COMMANDS_PER_TURN).map(|(position, _)| position)
}

impl<H: Host> RaftNode<H> {
    /// Proposes `requests` and waits until they are applied. They take several entries, in order, if they are too much work for one.
    pub async fn submit(
        &self,
        requests: &mut Vec<Request>,
        timeout: Duration,
    ) -> Result<Submitted, SubmitError> {
        let mut progress = Progress::default();
        let (start, mut later) = (Moment::<H>::now(), Vec::new());
        let in_turns = async {
            loop {
                // Each turn takes a round trip, which must not make a batch miss its deadline if the members are far apart.
                if let Some(end) = end_of_turn(requests).filter(|_| start.elapsed() < timeout / 3) {
                    later = split_requests(requests, end);
                }
                self.submit_with_retries(requests, &mut progress, &start, timeout).await?;
                if later.is_empty() {
                    return Ok(());
                }
                *requests = std::mem::take(&mut later);
            }
        };
        let attempt = H::Runtime::timeout(timeout, in_turns).await;
        let Progress { ticket, obstacle, replies, explanations, mut refused } = progress;
        let error = match attempt {
            Ok(Ok(())) => {
                self.state.meters.count_refusals(&replies);
                return Ok(Submitted { replies, explanations, applied_seq: self.state.applied_seq() });
            }
            Ok(Err(error)) => error,
            Err(_) if ticket.is_some_and(|ticket| !ticket.cancel()) => SubmitError::OutcomeUnknown,
            Err(_) => obstacle.map_or(SubmitError::NoLeader, SubmitError::Archive),
        };
        // Any other error tells the caller that nothing was applied.
        if replies.len() > refused.len() {
            return Err(SubmitError::OutcomeUnknown);
        }
        refused.append(requests);
        refused.append(&mut later);
        *requests = refused;
        Err(error)
    }

    async fn submit_with_retries(
        &self,
        requests: &mut Vec<Request>,
        progress: &mut Progress,
        start: &Moment<H>,
        timeout: Duration,
    ) -> Result<(), SubmitError> {
        let Progress { ticket, obstacle, replies, explanations, refused } = progress;
        loop {
            self.check_running().map_err(SubmitError::Stopped)?;
            match self.leader() {
                Leader::Other(leader) => return Err(SubmitError::NotLeader { leader }),
                Leader::Nobody => {
                    *obstacle = None;
                    H::Runtime::sleep(LEADER_POLL).await;
                }
                Leader::Me => {
                    let now = self.clock.now();
                    let (bytes, looks_sold_out) =
                        self.read(|it| (it.memory_bytes(requests), it.looks_sold_out(requests, now)));
                    // Computed for each attempt, because cluster time can jump while this member takes over as leader.
                    let deadline = self.clock.after(timeout.saturating_sub(start.elapsed()));
                    let term = self.term();
                    let mine =
                        match self.queue.push(std::mem::take(requests), bytes, deadline, looks_sold_out) {
                            Ok(mine) => ticket.insert(mine),
                            Err((queued, _)) if replies.is_empty() => {
                                return Err(SubmitError::Overloaded { queued });
                            }
                            Err((_, rest)) => {
                                *requests = rest;
                                H::Runtime::sleep(LEADER_POLL).await;
                                continue;
                            }
                        };
                    match mine.result().await {
                        ProposalResult::Applied(mut more, explained, rest) => {
                            for (position, explanation) in explained {
                                explanations.push((replies.len() + position, explanation));
                            }
                            if replies.is_empty() {
                                *replies = more;
                            } else {
                                replies.append(&mut more);
                            }
                            *requests = rest;
                            if requests.is_empty() {
                                return Ok(());
                            }
                        }
                        ProposalResult::Refused(refusals, given_back) => {
                            *requests = given_back;
                            // A leader that has been replaced may have judged a state that is out of date.
                            if self.reads.next_index().await.is_none()
                                || !self.raft.is_leader()
                                || self.term() != term
                            {
                                H::Runtime::sleep(LEADER_POLL).await;
                                continue;
                            }
                            let rest = split_requests(requests, refusals.len());
                            refused.append(&mut std::mem::replace(requests, rest));
                            let reply =
                                |refusal| Reply { result: Err(refusal), seq: Seq(0), replayed: false };
                            replies.extend(refusals.into_iter().map(reply));
                            if requests.is_empty() {
                                return Ok(());
                            }
                        }
                        ProposalResult::Unknown => return Err(SubmitError::OutcomeUnknown),
                        ProposalResult::NotLookedUp(_, error) if !error.is_transient() => {
                            return Err(SubmitError::Archive(error));
                        }
                        ProposalResult::NotLookedUp(given_back, error) => {
                            (*requests, *ticket, *obstacle) = (given_back, None, Some(error));
                            H::Runtime::sleep(LEADER_POLL).await;
                        }
                        ProposalResult::NotHanded(given_back) => {
                            *requests = given_back;
                            *ticket = None;
                            H::Runtime::sleep(LEADER_POLL).await;
                        }
                    }
                }
            }
        }
    }

    /// Waits until a local read is linearizable.
    pub async fn read_barrier(&self, timeout: Duration) -> Result<(), ReadError> {
        let wait = async {
            loop {
                self.check_running().map_err(ReadError::Stopped)?;
                if let Some(index) = self.reads.next_index().await {
                    self.state.wait_until(|state| state.applied_index() >= index).await;
                    return Ok(());
                }
                H::Runtime::sleep(LEADER_POLL).await;
            }
        };
        H::Runtime::timeout(timeout, wait).await.unwrap_or(Err(ReadError::NoLeader))
    }

    pub fn read<T>(&self, look: impl FnOnce(&Inventory) -> T) -> T {
        self.state.look(|at| look(&at.inventory))
    }

    /// Returns the sequence number of the oldest movement that this member can serve.
    pub fn ledger_start(&self) -> Seq {
        self.read(Inventory::ledger_start).max(self.state.ledger.start())
    }

    /// The current leader, as far as this member knows.
    pub fn leading(&self) -> Option<Member> {
        match self.leader() {
            Leader::Me => Some(self.peers.me().member.clone()),
            Leader::Other(member) => Some(member),
            Leader::Nobody => None,
        }
    }

    /// Asks every member which model versions it supports.
    pub async fn supported_versions(&self) -> SupportedVersions {
        SupportedVersions::ask(&self.peers, self.monitor.supported_version()).await
    }

    pub fn check_running(&self) -> Result<(), String> {
        self.stop.reason().map_or(Ok(()), |reason| Err(reason.to_owned()))
    }

    fn term(&self) -> u64 {
        self.raft.metrics().borrow_watched().current_term
    }

    fn leader(&self) -> Leader {
        if self.raft.is_leader() {
            return Leader::Me;
        }
        let leader = self.raft.metrics().borrow_watched().current_leader;
        match leader.and_then(|id| self.peers.peer(id)) {
            Some(peer) if peer.member.id != self.peers.me().member.id => Leader::Other(peer.member),
            _ => Leader::Nobody,
        }
    }
}
