//! One member's share of the replicated store: what `node` holds and calls.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use holdfast_metrics::Histogram;
use holdfast_model::{ClusterTime, Inventory, Movement, Record, Request, Seq};
use openraft::async_runtime::watch::WatchReceiver as _;
use openraft::{AsyncRuntime, ServerState};

use crate::backup::{Backup, BackupError};
use crate::host::disk::Disk as _;
use crate::host::{Host, ProductionHost};
use crate::membership::change;
use crate::raft::{LEADER_POLL, RaftNode};
use crate::storage::ledger::Reader;
use crate::storage::meters::Meters;
use crate::types::{
    AdminError, LedgerError, Member, MemberStatus, NodeId, ReadError, Role, Status, SubmitError, Submitted,
};

/// One member's share of the replicated store. Cheap to clone: a handle.
pub struct Replica<H: Host = ProductionHost>(pub(crate) Arc<RaftNode<H>>);

impl<H: Host> Clone for Replica<H> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<H: Host> Replica<H> {
    /// Proposes `requests` in one go and waits until they are applied. Only on the leader.
    ///
    /// Commands that this member could not hand to the log yet are tried again until `timeout`: a new leader needs a
    /// moment before it may decide. They are taken out of `requests`, since a large batch had better not be copied, and are
    /// in it again when another member leads. Commands are never handed to the log after `timeout`, or after this future is
    /// dropped.
    ///
    /// # Errors
    /// See [`SubmitError`]: each says whether anything may have been done.
    pub async fn submit(
        &self,
        requests: &mut Vec<Request>,
        timeout: Duration,
    ) -> Result<Submitted, SubmitError> {
        self.0.submit(requests, timeout).await
    }

    /// Waits until this member's state includes all that was acknowledged anywhere before the call.
    ///
    /// # Errors
    /// When that cannot be had before `timeout`.
    pub async fn read_barrier(&self, timeout: Duration) -> Result<(), ReadError> {
        self.0.read_barrier(timeout).await
    }

    /// Looks at the state as this member has it.
    pub fn read<T>(&self, look: impl FnOnce(&Inventory) -> T) -> T {
        self.0.read(look)
    }

    /// Records of the ledger after `after`, at most `limit`, oldest first.
    ///
    /// # Errors
    /// When the ledger no longer, or not yet again, has them.
    pub fn movements(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError> {
        self.check_kept(after.next())?;
        self.0.state.ledger.movements(after, limit)
    }

    /// The record `seq`, when it has happened.
    ///
    /// # Errors
    /// When the ledger no longer, or not yet again, has it.
    pub fn movement(&self, seq: Seq) -> Result<Option<Record>, LedgerError> {
        self.0.state.ledger.movement(seq)
    }

    /// Waits until this member has applied the movement `seq`.
    pub async fn wait_for(&self, seq: Seq) {
        self.0.state.wait_until(|state| state.applied_seq() >= seq).await;
    }

    /// The last `limit` movements of a row at or before `from`, which is one of its movements; newest first.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn history(&self, from: Seq, limit: usize) -> Result<Vec<Movement>, LedgerError> {
        let start = self.ledger_start();
        let mut found = self.0.state.ledger.history(from, limit)?;
        found.retain(|movement| movement.seq >= start);
        Ok(found)
    }

    /// The newest movement of a row at or before `seq`, given the row's last movement; none when the row came later.
    ///
    /// # Errors
    /// When the ledger no longer, or not yet again, reaches back that far.
    pub fn at(&self, last: Seq, seq: Seq) -> Result<Option<Movement>, LedgerError> {
        self.check_kept(seq.next())?;
        self.0.state.ledger.at(last, seq)
    }

    /// A reader for single records of the ledger.
    pub fn ledger_reader(&self) -> Reader<'_> {
        Reader::new(&self.0.state.ledger)
    }

    /// The first movement that is to be had of this member: the same on every member, unless this one has lost a part
    /// of its ledger that no other has either.
    pub fn ledger_start(&self) -> Seq {
        self.0.ledger_start()
    }

    /// The ledger is trimmed block by block, but what is to be seen of it starts at one sequence.
    fn check_kept(&self, first: Seq) -> Result<(), LedgerError> {
        let oldest = self.ledger_start();
        if first < oldest { Err(LedgerError::Compacted { oldest }) } else { Ok(()) }
    }

    /// This member.
    pub fn me(&self) -> &Member {
        &self.0.peers.me().member
    }

    /// Who leads, as far as this member knows.
    pub fn leading(&self) -> Option<Member> {
        self.0.leading()
    }

    /// Whether this member leads.
    pub fn leads(&self) -> bool {
        self.0.raft.is_leader()
    }

    /// The last movement applied.
    pub fn applied_seq(&self) -> Seq {
        self.0.state.applied_seq()
    }

    /// Cluster time, as this member reads it now.
    pub fn cluster_time(&self) -> ClusterTime {
        self.0.clock.now()
    }

    /// How it stands.
    pub fn status(&self) -> Status {
        let metrics = self.0.raft.metrics().borrow_watched().clone();
        let (applied, seq, digest, membership) = self
            .0
            .state
            .look(|at| (at.last, at.inventory.last_seq(), at.inventory.digest(), at.membership.clone()));
        let voters: Vec<NodeId> = membership.voters.iter().flatten().copied().collect();
        let members = membership.peers.iter().map(|(id, peer)| MemberStatus {
            member: peer.member.clone(),
            voter: voters.contains(id),
            matched_index: metrics
                .replication
                .as_ref()
                .and_then(|progress| progress.get(id))
                .and_then(|matched| matched.as_ref().map(openraft::LogId::index)),
        });
        let files = &self.0.files;
        let newest = files.snapshots.newest();
        Status {
            cluster_id: files.identity.cluster().map(|id| id.to_string()),
            epoch: files.identity.cluster().map(crate::types::ClusterId::epoch).unwrap_or_default(),
            me: self.0.peers.me().member.clone(),
            role: self.role_in(metrics.state),
            term: metrics.current_term,
            leader: metrics
                .current_leader
                .and_then(|id| membership.peers.get(&id))
                .map(|peer| peer.member.clone()),
            purged_index: files.log.last_purged().map_or(0, |last| last.index),
            last_log_index: metrics.last_log_index.unwrap_or_default(),
            applied_index: applied.map_or(0, |last| last.index),
            applied_seq: seq,
            snapshot_index: newest.as_ref().and_then(|file| file.head.last).map_or(0, |last| last.index),
            log_size_bytes: files.log.size_bytes(),
            snapshot_size_bytes: newest.map_or(0, |file| file.size_bytes),
            ledger_size_bytes: self.0.state.ledger.size_bytes(),
            digest,
            members: members.collect(),
            queued: self.0.queue.len(),
            stopped: self.0.stop.reason().map(str::to_owned),
        }
    }

    /// What it does in its cluster.
    #[must_use]
    pub fn role(&self) -> Role {
        let state = self.0.raft.metrics().borrow_watched().state;
        self.role_in(state)
    }

    fn role_in(&self, state: ServerState) -> Role {
        if self.0.stop.reason().is_some() {
            return Role::Stopped;
        }
        if self.0.files.identity.cluster().is_none() {
            return Role::Waiting;
        }
        match state {
            ServerState::Leader => Role::Leader,
            ServerState::Follower => Role::Follower,
            ServerState::Candidate => Role::Candidate,
            ServerState::Learner => Role::Learner,
            ServerState::Shutdown => Role::Stopped,
        }
    }

    /// What it counts and measures.
    #[must_use]
    pub fn meters(&self) -> &Meters {
        &self.0.state.meters
    }

    /// How long it took until entries that were written together were durable here.
    #[must_use]
    pub fn syncs(&self) -> &Histogram {
        self.0.files.log.syncs()
    }

    /// Resolves when this replica has stopped by itself, with the reason.
    pub async fn stopped(&self) -> String {
        self.0.stop.stopped().await.to_owned()
    }

    /// Adds an empty member that waits for a cluster: as a learner, and once it has caught up as a voter when `voter`.
    ///
    /// # Errors
    /// See [`AdminError`].
    pub async fn add_member(&self, member: Member, voter: bool, timeout: Duration) -> Result<(), AdminError> {
        self.within(timeout, change::add(&self.0, member, voter)).await
    }

    /// Makes a learner a voter.
    ///
    /// # Errors
    /// See [`AdminError`].
    pub async fn promote(&self, id: NodeId, timeout: Duration) -> Result<(), AdminError> {
        self.within(timeout, change::promote(&self.0, id)).await
    }

    /// Takes a member out for good.
    ///
    /// # Errors
    /// See [`AdminError`].
    pub async fn remove_member(&self, id: NodeId, timeout: Duration) -> Result<(), AdminError> {
        self.within(timeout, change::remove(&self.0, id)).await
    }

    /// Hands leadership to `to`, or to the most up-to-date voter.
    ///
    /// # Errors
    /// See [`AdminError`].
    pub async fn transfer_leadership(&self, to: Option<NodeId>, timeout: Duration) -> Result<(), AdminError> {
        self.within(timeout, change::transfer(&self.0, to)).await
    }

    /// Raises the version of the rules to `to`, or to the highest that this member knows. It never goes back.
    ///
    /// # Errors
    /// See [`AdminError`]; [`AdminError::ModelVersion`] names the members that do not know it, or do not say so.
    pub async fn raise_model_version(&self, to: Option<u32>, timeout: Duration) -> Result<(), AdminError> {
        self.within(timeout, change::raise_model_version(&self.0, to)).await
    }

    /// Takes a snapshot now; returns its index.
    ///
    /// # Errors
    /// See [`AdminError`].
    pub async fn snapshot(&self, timeout: Duration) -> Result<u64, AdminError> {
        let take = async {
            let upto = self.0.state.applied_index();
            loop {
                // While one is being written, which may lack the last entries, this begins no other: so it is said again.
                let trigger = self.0.raft.trigger().snapshot().await;
                trigger.map_err(|error| AdminError::Stopped(error.to_string()))?;
                H::Runtime::sleep(LEADER_POLL).await;
                self.0.check_running().map_err(AdminError::Stopped)?;
                let newest = self.0.files.snapshots.newest().and_then(|file| file.head.last);
                if let Some(last) = newest.filter(|last| last.index >= upto) {
                    return Ok(last.index);
                }
            }
        };
        self.within(timeout, take).await
    }

    /// Begins a backup of what this member has applied, that goes on from the backup whose first line is `since`; a full
    /// one when there is none. Blocks.
    ///
    /// # Errors
    /// When it cannot go on from that, or this member lacks a part of the ledger.
    pub fn backup(&self, since: Option<&str>) -> Result<Backup<H>, BackupError> {
        Backup::begin(&self.0, since)
    }

    /// Hands over leadership, stops, and makes everything durable.
    pub async fn shutdown(&self, timeout: Duration) {
        if self.0.raft.is_leader() {
            // Nobody to hand over to, or no time for it: the others elect a leader when they miss this one.
            let _ = self.transfer_leadership(None, timeout).await;
        }
        // Ends only with the library's own tasks, which do not fail by being asked to stop.
        let _ = self.0.raft.shutdown().await;
        self.0.stop.halt("it was shut down".to_owned());
        let ledger = self.0.state.ledger.clone();
        if let Err(error) = self.0.files.disk.run(move || ledger.flush()).await {
            tracing::error!(%error, "cannot flush the ledger; the next start replays it from the log");
        }
    }

    async fn within<T>(
        &self,
        timeout: Duration,
        work: impl Future<Output = Result<T, AdminError>> + Send,
    ) -> Result<T, AdminError> {
        H::Runtime::timeout(timeout, work).await.unwrap_or(Err(AdminError::OutcomeUnknown))
    }
}
