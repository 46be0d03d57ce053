//! The server side of peer RPCs, behind `Replica::handle_peer_message`. It validates the sender's identity, then passes the request to
//! openraft or serves it from local state.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use holdfast_model::{Seq, codec};
use openraft::alias::{EntryOf, InstantOf};
use openraft::raft::{AppendEntriesRequest, AppendError, TransferLeaderRequest, VoteRequest, VoteResponse};
use openraft::{EntryPayload, Instant, Raft};
use parking_lot::Mutex;

use crate::host::Host;
use crate::host::disk::Disk;
use crate::membership::guard::{Change, Guard};
use crate::membership::removal::Removal;
use crate::raft::clock::Clock;
use crate::raft::forks::Forks;
use crate::raft::peer_monitor::PeerMonitor;
use crate::raft::read_index::ReadRounds;
use crate::raft::state_machine::{Machine, snapshot_of};
use crate::storage::applied_state::State;
use crate::storage::identity::Identity;
use crate::storage::snapshot::{Incoming, Snapshots};
use crate::transport::message::{
    Append, AppendResponse, ArchiveHealth, BlockLogKind, EntryRecord, Envelope, PeerRequest, PeerResponse,
    ProbeResponse, Refused, VoteRequestRecord,
};
use crate::transport::peer_client::Peers;
use crate::types::{
    AdminError, Blob, LogIdRecord, Member, NodeId, PayloadRecord, Peer, Proposal, Stop, Types, VoteRecord,
};

/// The size limit for the ledger blocks in one response.
const LEDGER_RESPONSE_BYTES: usize = 4 << 20;

/// A learner that is at most this many entries behind the leader may become a voter.
const CAUGHT_UP_ENTRIES: u64 = 100;

/// Serves peer RPCs. Cheap to clone.
pub struct Service<H: Host>(Arc<Inner<H>>);

impl<H: Host> Clone for Service<H> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

/// The state that all clones of the peer RPC service share.
pub struct Inner<H: Host> {
    pub raft: Raft<Types<H>, Machine<H>>,
    pub guard: Guard<H>,
    pub removal: Removal,
    pub forks: Arc<Forks<H>>,
    pub peers: Peers<H>,
    pub identity: Arc<Identity<H::Disk>>,
    /// The initial members that this member was configured to bootstrap with.
    pub founders: Vec<Member>,
    /// See [`Service::misdirected_sender`].
    pub misdirected_sender: Mutex<Option<String>>,
    pub state: Arc<State>,
    pub clock: Arc<Clock<InstantOf<Types<H>>>>,
    pub monitor: Arc<PeerMonitor<H>>,
    /// Supplies the read index for followers' linearizable reads.
    pub reads: Arc<ReadRounds<H>>,
    pub snapshots: Arc<Snapshots<H::Disk>>,
    pub disk: H::Disk,
    /// Set while this member has lost part of its log and has not caught up. It does not vote during that time.
    pub suspect: Arc<AtomicBool>,
    pub stop: Arc<Stop>,
    /// How long to wait for the next part of a snapshot before discarding it.
    pub snapshot_part_timeout: Duration,
    /// The snapshot that is being received.
    pub incoming: Mutex<Option<IncomingSnapshot<H>>>,
}

/// A partially received snapshot, and when its latest part arrived.
type IncomingSnapshot<H> = (Incoming<<H as Host>::Disk>, InstantOf<Types<H>>);

impl<H: Host> Service<H> {
    pub fn new(inner: Inner<H>) -> Self {
        Self(Arc::new(inner))
    }

    pub fn guard(&self) -> &Guard<H> {
        &self.0.guard
    }

    pub fn removal(&self) -> &Removal {
        &self.0.removal
    }

    pub fn forks(&self) -> &Forks<H> {
        &self.0.forks
    }

    /// The peer address of the last member that sent a request for another member to this one's address. For an empty member, this is
    /// evidence that its predecessor's cluster still exists.
    pub fn misdirected_sender(&self) -> Option<String> {
        self.0.misdirected_sender.lock().clone()
    }

    /// Handles one encoded request and returns the encoded response.
    pub async fn answer(self, message: Bytes) -> Bytes {
        let answer = match codec::decode::<Envelope>(&message) {
            Ok(envelope) => self.handle(envelope).await.unwrap_or_else(PeerResponse::Refused),
            Err(error) => PeerResponse::Refused(Refused::Invalid(error.to_string())),
        };
        Bytes::from(codec::encode(&answer))
    }

    async fn handle(&self, envelope: Envelope) -> Result<PeerResponse, Refused> {
        if self.0.stop.reason().is_some() {
            return Err(Refused::Stopped);
        }
        // These two come from outside the cluster.
        if !matches!(envelope.ask, PeerRequest::Probe { .. } | PeerRequest::Fence(_)) {
            self.validate_envelope(&envelope).await?;
        }
        if !envelope.ask.crosses_forks() && !self.shares_history(&envelope).await {
            return Err(Refused::OtherHistory);
        }
        match envelope.ask {
            PeerRequest::Probe { .. } => Ok(PeerResponse::Probe(self.probe_response())),
            PeerRequest::Fence(replaced) => {
                if let Some(successor) = envelope.cluster
                    && self.0.identity.cluster() == Some(replaced)
                {
                    self.0.stop.halt(self.0.identity.fence(successor));
                }
                Ok(PeerResponse::Probe(self.probe_response()))
            }
            PeerRequest::Join => self.admit(envelope.from, true).await.map_err(invalid),
            PeerRequest::Append(append) => self.append(append).await.map(PeerResponse::Append),
            PeerRequest::PreVote(ask) => self.vote(ask, false).await,
            PeerRequest::Vote(ask) => self.vote(ask, true).await,
            PeerRequest::TransferLeader { from_leader, last } => {
                self.accept_leadership(from_leader, last).await
            }
            PeerRequest::ReadIndex => Ok(match self.0.reads.leader_index(&self.0.raft).await {
                Some(index) => PeerResponse::ReadIndex(index),
                None => PeerResponse::NotLeader(self.leader()),
            }),
            PeerRequest::SnapshotPart { name, offset, bytes, install } => {
                self.receive_snapshot_part(name, offset, bytes.0, install).await
            }
            PeerRequest::LedgerBlocks { after, upto } => self.blocks(BlockLogKind::Ledger, after, upto).await,
            PeerRequest::ArchiveBlocks { after, upto } => {
                self.blocks(BlockLogKind::Archive, after, upto).await
            }
            PeerRequest::ArchiveHealth => Ok(PeerResponse::ArchiveHealth(ArchiveHealth {
                has_gap: self.0.state.archive.gap().is_some(),
                is_ready: self.0.state.is_archive_ready(),
            })),
            PeerRequest::Impediment => Ok(PeerResponse::Impediment(self.0.state.impediment())),
            PeerRequest::Digest { index } => Ok(PeerResponse::Digest(self.0.state.digest_at(index))),
            PeerRequest::ModelVersion => Ok(PeerResponse::ModelVersion(self.0.monitor.supported_version())),
            PeerRequest::ClusterTime => Ok(PeerResponse::ClusterTime(self.0.clock.reading())),
            PeerRequest::Report => Ok(PeerResponse::Report(self.0.monitor.report())),
            PeerRequest::LedgerGap => Ok(PeerResponse::LedgerGap(self.0.state.ledger.gap())),
            PeerRequest::Fingerprint(kind, upto) => {
                Ok(PeerResponse::Fingerprint(Box::pin(self.0.forks.fingerprint(kind, upto)).await))
            }
        }
    }

    /// Whether this member takes part in the history that the sender of a request has.
    async fn shares_history(&self, Envelope { from, ask, .. }: &Envelope) -> bool {
        let forks = &self.0.forks;
        self.0.identity.lost_after().is_none()
            && match ask {
                // Its sender has no history yet.
                PeerRequest::Join => true,
                PeerRequest::Append(append) => forks.permits(from, append).await,
                _ => forks.agrees_with(from).await,
            }
    }

    async fn blocks(&self, kind: BlockLogKind, after: Seq, upto: Seq) -> Result<PeerResponse, Refused> {
        // Read before the blocks, so that a record up to `applied` that they lack is truly missing, not just unapplied.
        let (applied, records) = match kind {
            BlockLogKind::Ledger => (self.0.state.applied_seq(), "movements"),
            BlockLogKind::Archive => (self.0.state.archive_bounds().last, "archived records"),
        };
        let log = kind.of(&self.0.state).clone();
        let read = move || log.blocks(after, upto, LEDGER_RESPONSE_BYTES);
        let blocks = self.0.disk.run(read).await.map_err(invalid)?;
        let has_next = blocks.first().is_some_and(|(first, _)| *first <= after.next());
        if !has_next && applied < upto {
            return Err(Refused::Invalid(format!("it has applied {records} up to {applied} only")));
        }
        Ok(PeerResponse::LedgerBlocks(blocks.into_iter().map(|(seq, bytes)| (seq, Blob(bytes))).collect()))
    }

    fn probe_response(&self) -> ProbeResponse {
        let membership = self.0.state.look(|at| at.membership.clone());
        ProbeResponse {
            me: self.0.peers.me().clone(),
            cluster: self.0.identity.cluster(),
            membership: (!membership.peers.is_empty()).then_some(membership),
            founders: self.0.founders.clone(),
        }
    }

    /// Checks the member IDs, incarnation IDs (random IDs of the data directories) and cluster ID of a request. If this member has
    /// no cluster yet, it adopts the cluster of the first peer that addresses it by both its member ID and its incarnation ID.
    async fn validate_envelope(&self, envelope: &Envelope) -> Result<(), Refused> {
        let inner = &self.0;
        let me = inner.peers.me();
        if envelope.to != 0 && envelope.to != me.member.id {
            *inner.misdirected_sender.lock() = Some(envelope.from.member.peer.clone());
            return Err(Refused::OtherMember(me.member.id));
        }
        if envelope.to_incarnation != 0 && envelope.to_incarnation != me.incarnation {
            return Err(Refused::WipedHere);
        }
        let from = envelope.from.member.id;
        let known = inner.state.look(|at| at.membership.peers.get(&from).map(|peer| peer.incarnation));
        if known.is_some_and(|incarnation| incarnation != envelope.from.incarnation) {
            return Err(Refused::Wiped(from));
        }
        match (envelope.cluster, inner.identity.cluster()) {
            (Some(theirs), Some(mine)) if theirs != mine => {
                let is_fenced = inner.identity.replaced().any(|old| old.cluster == theirs);
                Err(if is_fenced { Refused::Replaced(mine) } else { Refused::OtherCluster(mine) })
            }
            (None, Some(mine)) if !matches!(envelope.ask, PeerRequest::Join) => {
                Err(Refused::OtherCluster(mine))
            }
            (Some(theirs), None)
                if envelope.to == me.member.id && envelope.to_incarnation == me.incarnation =>
            {
                let identity = inner.identity.clone();
                inner.disk.run(move || identity.found(theirs)).await.map_err(invalid)
            }
            (_, None) => Err(Refused::Invalid("it has no cluster".to_owned())),
            _ => Ok(()),
        }
    }

    async fn append(&self, append: Append) -> Result<AppendResponse, Refused> {
        let request = AppendEntriesRequest {
            leader_commit: self.0.forks.commit_of(&append).map(LogIdRecord::log_id::<H>),
            vote: append.vote.vote::<H>(),
            prev_log_id: append.prev.map(LogIdRecord::log_id::<H>),
            entries: append.entries.into_iter().map(entry::<H>).collect::<Result<_, _>>()?,
        };
        let outcome = self.0.raft.append_entries(request).await.map_err(|_| Refused::Stopped)?;
        if !matches!(outcome, Err(AppendError::HigherVote(_))) {
            self.0.removal.note_leader();
        }
        Ok(match outcome {
            Ok(_) => AppendResponse::Success,
            Err(AppendError::Conflict { .. }) => AppendResponse::Conflict,
            Err(AppendError::HigherVote(vote)) => AppendResponse::HigherVote(VoteRecord::of::<H>(&vote)),
        })
    }

    async fn vote(&self, ask: VoteRequestRecord, is_real: bool) -> Result<PeerResponse, Refused> {
        if self.0.suspect.load(Ordering::Acquire) {
            return Err(Refused::CatchingUp);
        }
        let mut request =
            VoteRequest::<Types<H>>::new(ask.vote.vote::<H>(), ask.last.map(LogIdRecord::log_id::<H>));
        if ask.leadership_transfer {
            // The message does not name the leader that authorized the transfer. Its successor campaigns in the next term and a
            // term has one leader, so the terms show whether it is the one that this member follows.
            let own = self.0.raft.with_raft_state(|state| VoteRecord::of::<H>(state.vote_ref()));
            let own = own.await.map_err(|_| Refused::Stopped)?;
            let is_from_own_leader = own.committed && ask.vote.term.checked_sub(1) == Some(own.term);
            request.leadership_transfer_from = is_from_own_leader.then(|| own.vote::<H>());
        }
        let response: Result<VoteResponse<Types<H>>, _> =
            if is_real { self.0.raft.vote(request).await } else { self.0.raft.pre_vote(request).await };
        let response = response.map_err(|_| Refused::Stopped)?;
        if response.vote_granted && !is_real {
            self.0.peers.pre_votes().note_granted(&ask);
        }
        Ok(PeerResponse::Vote {
            vote: VoteRecord::of::<H>(&response.vote),
            granted: response.vote_granted,
            last: response.last_log_id.as_ref().map(LogIdRecord::of::<H>),
        })
    }

    async fn accept_leadership(
        &self,
        from_leader: VoteRecord,
        last: Option<LogIdRecord>,
    ) -> Result<PeerResponse, Refused> {
        if self.0.suspect.load(Ordering::Acquire) {
            return Err(Refused::CatchingUp);
        }
        let request = TransferLeaderRequest::new(
            from_leader.vote::<H>(),
            self.0.peers.me().member.id,
            last.map(LogIdRecord::log_id::<H>),
        );
        match self.0.raft.handle_transfer_leader(request).await.map_err(|_| Refused::Stopped)? {
            Ok(()) => Ok(PeerResponse::TransferTaken),
            Err(error) => Ok(PeerResponse::TransferRefused(error.to_string())),
        }
    }

    async fn receive_snapshot_part(
        &self,
        name: String,
        offset: u64,
        bytes: Bytes,
        install: Option<VoteRecord>,
    ) -> Result<PeerResponse, Refused> {
        let earlier = self.take_incoming(|(incoming, _)| offset == 0 || incoming.expects(&name, offset));
        if offset > 0 && earlier.is_none() {
            return Err(Refused::Invalid(format!(
                "part {offset} of {name} does not follow what was received"
            )));
        }
        let snapshots = self.0.snapshots.clone();
        let write = move || {
            let mut incoming = match earlier.filter(|_| offset > 0) {
                Some(incoming) => incoming,
                None => snapshots.receive(&name)?,
            };
            incoming.append(&name, offset, &bytes)?;
            Ok::<_, std::io::Error>(incoming)
        };
        let incoming = self.0.disk.run(write).await.map_err(invalid)?;
        let Some(vote) = install else {
            let end = incoming.size_bytes();
            *self.0.incoming.lock() = Some((incoming, InstantOf::<Types<H>>::now()));
            return Ok(PeerResponse::PartTaken(end));
        };
        self.install_snapshot(incoming, vote).await.map(PeerResponse::Installed)
    }

    /// Installs a completely received snapshot from the leader with `vote`, unless the log already contains its last entry.
    /// Returns this member's vote once everything up to that entry is durable.
    async fn install_snapshot(
        &self,
        incoming: Incoming<H::Disk>,
        vote: VoteRecord,
    ) -> Result<VoteRecord, Refused> {
        let read_head = move || incoming.head().map(|head| (incoming, head.last));
        let (incoming, last) = self.0.disk.run(read_head).await.map_err(invalid)?;
        // A member cannot start if its log contradicts its snapshot, so conflicting entries must be truncated before `finish`
        // makes the snapshot durable. An empty append after the snapshot's last entry does that. If it succeeds instead, the log
        // is durable that far and the snapshot is not needed.
        let check = Append { vote, prev: last, entries: Vec::new(), commit: last };
        let vote_without_install = match self.append(check).await? {
            AppendResponse::Success => Some(vote),
            AppendResponse::HigherVote(higher) => Some(higher),
            AppendResponse::Conflict | AppendResponse::Partial(_) => None,
        };
        if let Some(vote) = vote_without_install {
            self.0.disk.run(move || drop(incoming)).await;
            return Ok(vote);
        }
        let file = self.0.disk.run(move || incoming.finish()).await.map_err(invalid)?;
        let snapshot = snapshot_of::<H>(file).map_err(invalid)?;
        let installed = self.0.raft.install_full_snapshot(vote.vote::<H>(), snapshot).await;
        // openraft may have ignored the snapshot as obsolete. If so, free the state that was loaded from it.
        let snapshots = self.0.snapshots.clone();
        self.0.disk.run(move || snapshots.forget_loaded()).await;
        let response = installed.map_err(|_| Refused::Stopped)?;
        Ok(VoteRecord::of::<H>(&response.vote))
    }

    /// Removes and returns the partially received snapshot, if there is one and the predicate `is_meant` accepts it.
    fn take_incoming(
        &self,
        is_meant: impl FnOnce(&IncomingSnapshot<H>) -> bool,
    ) -> Option<Incoming<H::Disk>> {
        let mut slot = self.0.incoming.lock();
        let is_meant = slot.as_ref().is_some_and(is_meant);
        slot.take_if(|_| is_meant).map(|(incoming, _)| incoming)
    }

    /// Discards a partially received snapshot that has been idle for so long that its sender must have timed out.
    pub async fn drop_stale_incoming(&self) {
        let is_stale = |(_, at): &IncomingSnapshot<H>| at.elapsed() > self.0.snapshot_part_timeout;
        if let Some(stale) = self.take_incoming(is_stale) {
            tracing::info!(received_bytes = stale.size_bytes(), "discarding a partially received snapshot");
            self.0.disk.run(move || drop(stale)).await;
        }
    }

    /// Advances a member's admission by one step: adds it as a learner, or promotes it if `voter` is set and it has caught up.
    ///
    /// # Errors
    /// Fails if too few voters respond, or another membership change is in progress.
    pub async fn admit(&self, peer: Peer, voter: bool) -> Result<PeerResponse, AdminError> {
        let raft = &self.0.raft;
        if !raft.is_leader() || !self.has_committed_in_term().await {
            return Ok(PeerResponse::NotLeader(self.leader()));
        }
        let id = peer.member.id;
        let (known, is_voter) = self.0.state.look(|at| {
            (at.membership.peers.contains_key(&id), at.membership.voters.iter().any(|set| set.contains(&id)))
        });
        if !known {
            self.0.guard.apply(Change::AddLearner(peer)).await?;
        } else if voter && !is_voter && self.has_caught_up(id) {
            self.0.guard.apply(Change::Promote(id)).await?;
        }
        Ok(PeerResponse::Admitted)
    }

    /// Waits for at most one lease until an entry of the current term is committed. Before that, a new leader must not change the
    /// membership, and openraft refuses to.
    pub async fn has_committed_in_term(&self) -> bool {
        let lease = Duration::from_millis(self.0.raft.config().election_timeout_max);
        let is_committed = |metrics: &openraft::RaftMetrics<Types<H>>| {
            metrics.cluster_committed.is_some_and(|id| LogIdRecord::of::<H>(&id).term == metrics.current_term)
        };
        self.0.raft.wait(Some(lease)).metrics(is_committed, "the term's first commit").await.is_ok()
    }

    fn has_caught_up(&self, id: NodeId) -> bool {
        use openraft::async_runtime::watch::WatchReceiver as _;
        let metrics = self.0.raft.metrics();
        let metrics = metrics.borrow_watched();
        let matched = metrics.replication.as_ref().and_then(|progress| progress.get(&id).copied().flatten());
        matched.is_some_and(|matched| {
            matched.index() + CAUGHT_UP_ENTRIES >= metrics.last_log_index.unwrap_or_default()
        })
    }

    fn leader(&self) -> Option<Member> {
        use openraft::async_runtime::watch::WatchReceiver as _;
        let leader = self.0.raft.metrics().borrow_watched().current_leader?;
        self.0.state.look(|at| at.membership.peers.get(&leader).map(|peer| peer.member.clone()))
    }
}

fn entry<H: Host>(record: EntryRecord) -> Result<EntryOf<Types<H>>, Refused> {
    let payload = match record.payload {
        PayloadRecord::Blank => EntryPayload::Blank,
        PayloadRecord::Normal => EntryPayload::Normal(Proposal { bytes: record.bytes.0, entry: None }),
        PayloadRecord::Membership(membership) => {
            EntryPayload::Membership(membership.membership().map_err(invalid)?)
        }
    };
    Ok(openraft::entry::RaftEntry::new(record.log_id.log_id::<H>(), payload))
}

fn invalid(error: impl std::fmt::Display) -> Refused {
    Refused::Invalid(error.to_string())
}
