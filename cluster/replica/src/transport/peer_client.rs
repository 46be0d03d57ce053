//! The other members: what this one asks of them, on behalf of the consensus library and of itself.

use std::collections::BTreeMap;
use std::future::{Future, ready};
use std::io;
use std::sync::Arc;
use std::sync::atomic::AtomicU32;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::stream::{self, Stream, StreamExt};
use holdfast_model::{Seq, codec};
use openraft::alias::{SnapshotOf, VoteOf};
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{AsyncRuntime, OptionalSend};
use parking_lot::Mutex;

use crate::host::Host;
use crate::host::disk::Disk;
use crate::host::network::{Channel, Network};
use crate::storage::applied_state::State;
use crate::storage::identity::Identity;
use crate::storage::log::Log;
use crate::storage::snapshot::{SnapshotFile, Snapshots};
use crate::transport::append_pipeline::{AppendOutcome, AppendPipeline};
use crate::transport::commit_notice;
use crate::transport::follower_acks::FollowerAcks;
use crate::transport::message::{Envelope, PeerRequest, PeerResponse, ProbeAnswer, Refused, VoteAsk};
use crate::types::{Blob, LogIdRecord, Member, NodeId, Peer, Stop, Types, VoteRecord};

/// How long the last part of a snapshot may take: the peer reads and installs the whole of it.
const INSTALL_TIMEOUT: Duration = Duration::from_secs(600);

/// The other members, as this one reaches them. Cheap to clone: a handle.
pub struct Peers<H: Host>(Arc<Inner<H>>);

impl<H: Host> Clone for Peers<H> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

/// What peers are reached with.
pub struct Inner<H: Host> {
    /// Calls to peers.
    pub network: H::Network,
    /// The data directory.
    pub disk: H::Disk,
    /// The identity file of this member.
    pub identity: Arc<Identity<H::Disk>>,
    /// This member.
    pub me: Peer,
    /// What was applied.
    pub state: Arc<State>,
    /// Snapshot files.
    pub snapshots: Arc<Snapshots<H::Disk>>,
    /// The log.
    pub log: Log<H>,
    /// Whether, and why, this member has stopped.
    pub stop: Arc<Stop>,
    /// How long entries may take, at first.
    pub append_timeout: Duration,
    /// How long a part of a snapshot, or an answer with ledger blocks, may take.
    pub bulk_timeout: Duration,
    /// See [`crate::Parts::snapshot_part_bytes`].
    pub snapshot_part_bytes: usize,
    /// Who will have nothing to do with this member, and why.
    pub refusals: Mutex<BTreeMap<NodeId, Refused>>,
    /// Who follows this member.
    pub followers: FollowerAcks<H>,
}

/// Why a peer did not do what it was asked.
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    /// It cannot be reached, or did not answer in time.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// It said no.
    #[error("{0}")]
    Refused(#[from] Refused),
    /// Its answer does not belong to the question.
    #[error("it sent an invalid response")]
    InvalidResponse,
}

impl<H: Host> Peers<H> {
    /// The peers of a member.
    pub fn new(inner: Inner<H>) -> Self {
        Self(Arc::new(inner))
    }

    /// This member.
    pub fn me(&self) -> &Peer {
        &self.0.me
    }

    /// Who follows this member.
    pub fn followers(&self) -> &FollowerAcks<H> {
        &self.0.followers
    }

    /// Asks whoever answers at `address` who it is.
    pub async fn probe(
        &self,
        address: &str,
        founders: Vec<Member>,
        timeout: Duration,
    ) -> Result<ProbeAnswer, CallError> {
        match self.call(address, 0, 0, Channel::Control, PeerRequest::Probe { founders }, timeout).await? {
            PeerResponse::Probe(answer) => Ok(answer),
            _ => Err(CallError::InvalidResponse),
        }
    }

    /// Asks whoever answers at `address` to admit this member.
    pub async fn request_join(&self, address: &str, timeout: Duration) -> Result<PeerResponse, CallError> {
        self.call(address, 0, 0, Channel::Control, PeerRequest::Join, timeout).await
    }

    /// Asks `leader` for a read index; none when it does not lead, or cannot be reached.
    pub async fn read_index(&self, leader: NodeId, timeout: Duration) -> Option<u64> {
        let peer = self.peer(leader)?;
        match self.call_peer(&peer, Channel::Control, PeerRequest::ReadIndex, timeout).await {
            Ok(PeerResponse::ReadIndex(index)) => Some(index),
            _ => None,
        }
    }

    /// Asks a member for the digest of its state after entry `index`; none when it does not know, or does not answer.
    pub async fn digest_at(&self, peer: &Peer, index: u64, timeout: Duration) -> Option<u128> {
        match self.call_peer(peer, Channel::Control, PeerRequest::Digest { index }, timeout).await {
            Ok(PeerResponse::Digest(digest)) => digest,
            _ => None,
        }
    }

    /// Requests a member's reading of cluster time. None if it does not respond, or runs a release without this request.
    pub async fn clock_reading(
        &self,
        peer: &Peer,
        timeout: Duration,
    ) -> Option<crate::transport::message::ClockReading> {
        match self.call_peer(peer, Channel::Control, PeerRequest::ClusterTime, timeout).await {
            Ok(PeerResponse::ClusterTime(reading)) => Some(reading),
            _ => None,
        }
    }

    /// Asks a member up to which version it knows the rules. One that does not know the question knows the first alone.
    pub async fn model_version(&self, peer: &Peer, timeout: Duration) -> Result<u32, CallError> {
        match self.call_peer(peer, Channel::Control, PeerRequest::ModelVersion, timeout).await {
            Ok(PeerResponse::ModelVersion(version)) => Ok(version),
            Ok(_) => Err(CallError::InvalidResponse),
            Err(CallError::Refused(Refused::Invalid(_))) => Ok(1),
            Err(error) => Err(error),
        }
    }

    /// Asks a member which movements its ledger lacks: those after the first and up to the second.
    pub async fn ledger_gap(&self, peer: &Peer, timeout: Duration) -> Result<Option<(Seq, Seq)>, CallError> {
        match self.call_peer(peer, Channel::Control, PeerRequest::LedgerGap, timeout).await? {
            PeerResponse::LedgerGap(gap) => Ok(gap),
            _ => Err(CallError::InvalidResponse),
        }
    }

    /// Asks a member for ledger blocks after `after` and up to `upto`: see [`PeerRequest::LedgerBlocks`].
    pub async fn ledger_blocks(
        &self,
        peer: &Peer,
        after: Seq,
        upto: Seq,
    ) -> Result<Vec<(Seq, Bytes)>, CallError> {
        let ask = PeerRequest::LedgerBlocks { after, upto };
        match self.call_peer(peer, Channel::Bulk, ask, self.0.bulk_timeout).await? {
            PeerResponse::LedgerBlocks(blocks) => {
                Ok(blocks.into_iter().map(|(seq, Blob(bytes))| (seq, bytes)).collect())
            }
            _ => Err(CallError::InvalidResponse),
        }
    }

    /// All other members of the cluster.
    pub fn others(&self) -> Vec<Peer> {
        let me = self.0.me.member.id;
        self.0
            .state
            .look(|at| at.membership.peers.values().filter(|peer| peer.member.id != me).cloned().collect())
    }

    /// A member of the cluster.
    pub fn peer(&self, id: NodeId) -> Option<Peer> {
        self.0.state.look(|at| at.membership.peers.get(&id).cloned())
    }

    /// Asks a member.
    pub async fn call_peer(
        &self,
        peer: &Peer,
        channel: Channel,
        ask: PeerRequest,
        timeout: Duration,
    ) -> Result<PeerResponse, CallError> {
        let id = peer.member.id;
        let start = Instant::now();
        let answer = self.call(&peer.member.peer, id, peer.incarnation, channel, ask, timeout).await;
        if answer.is_ok() {
            self.0.state.meters.round_trips_to(id, channel).since(start);
        }
        self.note_refusal(id, &answer);
        answer
    }

    async fn call(
        &self,
        address: &str,
        to: NodeId,
        to_incarnation: u128,
        channel: Channel,
        ask: PeerRequest,
        timeout: Duration,
    ) -> Result<PeerResponse, CallError> {
        let cluster = self.0.identity.cluster();
        let envelope = Envelope { cluster, from: self.0.me.clone(), to, to_incarnation, ask };
        let request = Bytes::from(codec::encode(&envelope));
        let answer = self.0.network.call(address, channel, request, timeout).await?;
        match codec::decode(&answer) {
            Ok(PeerResponse::Refused(refused)) => Err(refused.into()),
            Ok(answer) => Ok(answer),
            Err(_) => Err(CallError::InvalidResponse),
        }
    }

    /// A member that a majority will have nothing to do with must not wait for ever in silence.
    fn note_refusal(&self, from: NodeId, answer: &Result<PeerResponse, CallError>) {
        let mut refusals = self.0.refusals.lock();
        match answer {
            Err(CallError::Refused(refused @ (Refused::OtherCluster(_) | Refused::Wiped(_)))) => {
                refusals.insert(from, refused.clone());
            }
            Ok(_) => {
                refusals.remove(&from);
                return;
            }
            Err(_) => return,
        }
        let (voters, refusing) = self.0.state.look(|at| {
            let voters: Vec<NodeId> = at.membership.voters.iter().flatten().copied().collect();
            let refusing = voters.iter().filter(|id| refusals.contains_key(id)).count();
            (voters.len(), refusing)
        });
        if refusing * 2 > voters
            && let Some(refused) = refusals.values().next()
        {
            let id = self.0.me.member.id;
            self.0.stop.halt(match refused {
                Refused::OtherCluster(other) => format!(
                    "the data directory of member {id} belongs to another cluster than its peers, which are cluster \
                     {other}: start it with its own directory, or with an empty one and a new id and --join"
                ),
                _ => format!(
                    "the cluster knows member {id} by another data directory: a member that lost its log \
                     must join again with an empty directory, a new id and --join"
                ),
            });
        }
    }
}

/// A way to one member, on one channel, as the consensus library uses it.
pub struct Link<H: Host> {
    peers: Peers<H>,
    to: Peer,
    channel: Channel,
    /// See [`AppendPipeline::consecutive_timeouts`].
    consecutive_timeouts: Arc<AtomicU32>,
}

impl<H: Host> Link<H> {
    async fn ask(&self, ask: PeerRequest, option: &RPCOption) -> Result<PeerResponse, RPCError<Types<H>>> {
        let answer = self.peers.call_peer(&self.to, self.channel, ask, option.soft_ttl()).await;
        answer.map_err(|error| unreachable(&error).into())
    }
}

/// As the consensus library is told that a peer did not do what it was asked.
pub fn unreachable<H: Host>(error: &CallError) -> Unreachable<Types<H>> {
    Unreachable::new(error)
}

impl<H: Host> RaftNetworkFactory<Types<H>> for Peers<H> {
    type Network = Link<H>;

    async fn new_client(&mut self, _id: NodeId, to: &Peer) -> Link<H> {
        Link {
            peers: self.clone(),
            to: to.clone(),
            channel: Channel::Entries,
            consecutive_timeouts: Arc::default(),
        }
    }

    async fn new_heartbeat_client(&mut self, _id: NodeId, to: &Peer) -> Link<H> {
        Link {
            peers: self.clone(),
            to: to.clone(),
            channel: Channel::Control,
            consecutive_timeouts: Arc::default(),
        }
    }

    async fn new_snapshot_client(&mut self, _id: NodeId, to: &Peer) -> Link<H> {
        Link {
            peers: self.clone(),
            to: to.clone(),
            channel: Channel::Bulk,
            consecutive_timeouts: Arc::default(),
        }
    }
}

impl<H: Host> RaftNetworkV2<Types<H>> for Link<H> {
    type SnapshotData = SnapshotFile;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types<H>>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<Types<H>>, RPCError<Types<H>>> {
        let outcome = self.stream_append(stream::iter([request]), option).await?.next().await;
        Ok(outcome.ok_or_else(|| unreachable(&CallError::InvalidResponse))??.into())
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, AppendOutcome<H>>, RPCError<Types<H>>>>
    where
        S: Stream<Item = AppendEntriesRequest<Types<H>>> + OptionalSend + Unpin + 'static,
    {
        let log = self.peers.0.log.clone();
        let is_cut = move |after| log.last_purged().is_some_and(|purged| after < purged.index);
        let timeout = match self.channel {
            // They take as long as the peer's disk does.
            Channel::Entries => self.peers.0.append_timeout,
            Channel::Control | Channel::Bulk => option.soft_ttl(),
        };
        let (peers, to, consecutive_timeouts) =
            (self.peers.clone(), self.to.clone(), self.consecutive_timeouts.clone());
        let pipeline = AppendPipeline { peers, to, channel: self.channel, timeout, consecutive_timeouts };
        Box::pin(ready(Ok(pipeline.send(commit_notice::to_send::<H, S>(input, is_cut)))))
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types<H>>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types<H>>, RPCError<Types<H>>> {
        vote_response(self.ask(PeerRequest::Vote(vote_ask::<H>(&request)), &option).await?)
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types<H>>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types<H>>, RPCError<Types<H>>> {
        vote_response(self.ask(PeerRequest::PreVote(vote_ask::<H>(&request)), &option).await?)
    }

    async fn full_snapshot(
        &mut self,
        vote: VoteOf<Types<H>>,
        snapshot: SnapshotOf<Types<H>, SnapshotFile>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<Types<H>>, StreamingError<Types<H>>> {
        let send = send_snapshot(self, VoteRecord::of::<H>(&vote), &snapshot.snapshot);
        match H::Runtime::select2(cancel, send).await {
            openraft::async_runtime::Select2::First(closed) => Err(closed.into()),
            openraft::async_runtime::Select2::Second(sent) => match sent {
                Ok(vote) => Ok(SnapshotResponse::new(vote.vote::<H>())),
                Err(error) => {
                    if let CallError::Refused(Refused::Invalid(why)) = &error
                        && why.contains("is damaged")
                    {
                        let (snapshots, name) =
                            (self.peers.0.snapshots.clone(), snapshot.snapshot.name.clone());
                        // What goes wrong here goes wrong again when the file is read to be sent.
                        let _ = self.peers.0.disk.run(move || snapshots.look_again(&name)).await;
                    }
                    Err(unreachable(&error).into())
                }
            },
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types<H>>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types<H>>, RPCError<Types<H>>> {
        // Every member is told; only the one that is to lead may stand for election. Its call for votes says who wants it to.
        if *request.to_node_id() != self.to.member.id {
            return Ok(Ok(()));
        }
        let ask = PeerRequest::TransferLeader {
            from_leader: VoteRecord::of::<H>(request.from_leader()),
            last: request.last_log_id().map(LogIdRecord::of::<H>),
        };
        match self.ask(ask, &option).await? {
            PeerResponse::TransferTaken => Ok(Ok(())),
            PeerResponse::TransferRefused(why) => Err(Unreachable::from_string(why).into()),
            _ => Err(unreachable(&CallError::InvalidResponse).into()),
        }
    }

    fn backoff(&self) -> Option<openraft::network::Backoff> {
        let steps = [20, 50, 100, 200].into_iter().chain(std::iter::repeat(300));
        Some(openraft::network::Backoff::new(steps.map(Duration::from_millis)))
    }
}

/// Sends a snapshot part by part; returns the vote that the peer holds after it has installed it.
async fn send_snapshot<H: Host>(
    link: &Link<H>,
    vote: VoteRecord,
    file: &SnapshotFile,
) -> Result<VoteRecord, CallError> {
    let inner = &link.peers.0;
    let (snapshots, name) = (inner.snapshots.clone(), file.name.clone());
    let outgoing = Arc::new(inner.disk.run(move || snapshots.open_to_send(&name)).await?);
    let max_bytes = inner.snapshot_part_bytes;
    let mut offset = 0;
    loop {
        let reading = outgoing.clone();
        let part = inner.disk.run(move || reading.part(offset, max_bytes)).await?;
        let end = offset + part.len() as u64;
        let is_last = end >= file.size_bytes;
        let ask = PeerRequest::SnapshotPart {
            name: file.name.clone(),
            offset,
            bytes: Blob(part.into()),
            install: is_last.then_some(vote),
        };
        let timeout = if is_last { INSTALL_TIMEOUT } else { inner.bulk_timeout };
        match link.peers.call_peer(&link.to, link.channel, ask, timeout).await? {
            PeerResponse::Installed(vote) => return Ok(vote),
            PeerResponse::PartTaken(taken) if taken == end && !is_last => offset = end,
            _ => return Err(CallError::InvalidResponse),
        }
    }
}

fn vote_ask<H: Host>(request: &VoteRequest<Types<H>>) -> VoteAsk {
    VoteAsk {
        vote: VoteRecord::of::<H>(&request.vote),
        last: request.last_log_id.as_ref().map(LogIdRecord::of::<H>),
        leadership_transfer: request.leadership_transfer,
    }
}

fn vote_response<H: Host>(answer: PeerResponse) -> Result<VoteResponse<Types<H>>, RPCError<Types<H>>> {
    match answer {
        PeerResponse::Vote { vote, granted, last } => {
            Ok(VoteResponse::new(vote.vote::<H>(), last.map(LogIdRecord::log_id::<H>), granted))
        }
        _ => Err(unreachable(&CallError::InvalidResponse).into()),
    }
}
