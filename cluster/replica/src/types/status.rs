//! The status report of a replica, which `node` serves to operators.

use holdfast_model::{Digest, Seq};

use crate::types::Member;

/// A member's role in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// The member is the Raft leader: it orders commands and replicates the log.
    Leader,
    /// The member replicates the leader's log and votes in elections.
    Follower,
    /// The member replicates the leader's log but does not vote.
    Learner,
    /// The member is campaigning to become the leader.
    Candidate,
    /// The member is waiting to bootstrap or join a cluster.
    Waiting,
    /// The member has stopped and no longer takes part in the cluster. [`Status::stopped`] has the reason.
    Stopped,
}

/// One member of the cluster, as the reporting member sees it.
#[derive(Debug, Clone)]
pub struct MemberStatus {
    /// The member's id and addresses.
    pub member: Member,
    /// Whether the member counts towards a quorum.
    pub voter: bool,
    /// The last log index known to be durable on that member. Only the current leader reports it.
    pub matched_index: Option<u64>,
}

/// A point-in-time status report of one replica.
#[derive(Debug, Clone)]
pub struct Status {
    /// The cluster's ID, or `None` until this member has bootstrapped or joined a cluster.
    pub cluster_id: Option<String>,
    /// The change feed's epoch: a prefix of the cluster ID. It changes when the cluster's history is replaced, such as by a restore.
    pub epoch: String,
    /// The ID and advertised addresses of the reporting member.
    pub me: Member,
    /// The reporting member's current role in the cluster, such as leader or follower.
    pub role: Role,
    /// The current Raft term, as far as this member knows.
    pub term: u64,
    /// The current leader, if known.
    pub leader: Option<Member>,
    /// The index of the last log entry removed by compaction, or 0 if none was. A follower that is further behind is sent a
    /// snapshot.
    pub purged_index: u64,
    /// The index of the last entry in this member's Raft log.
    pub last_log_index: u64,
    /// The index of the last log entry that this member has applied.
    pub applied_index: u64,
    /// The sequence number of the last movement that this member has applied.
    pub applied_seq: Seq,
    /// The index of the last log entry in the newest durable snapshot, or 0 if there is no snapshot.
    pub snapshot_index: u64,
    /// The size of the Raft log on disk, in bytes.
    pub log_size_bytes: u64,
    /// The size of the newest snapshot file in bytes, or 0 if there is no snapshot.
    pub snapshot_size_bytes: u64,
    /// The size of the ledger database on disk, in bytes.
    pub ledger_size_bytes: u64,
    /// The digest of this member's state at `applied_index`.
    pub digest: Digest,
    /// The status of every voter and learner in the cluster, as this member sees it.
    pub members: Vec<MemberStatus>,
    /// The number of commands waiting in this member's proposal queue.
    pub queued: usize,
    /// The reason why the replica stopped, if it has.
    pub stopped: Option<String>,
    /// Whether this member knows that it was removed from the cluster.
    pub is_removed: bool,
}

/// One member's copy of the archive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArchiveStatus {
    /// The extent of the archive, according to this member's applied state.
    pub bounds: holdfast_model::ArchiveBounds,
    /// The position up to which this member can look up ids.
    pub indexed: Seq,
    /// The records that this member lacks, as `(after, upto)`.
    pub gap: Option<(Seq, Seq)>,
    /// The first and last position of the records that no member has.
    pub lost: Option<(Seq, Seq)>,
    /// The size of the blocks on disk, in bytes.
    pub size_bytes: u64,
    /// The size of the index on disk, in bytes.
    pub index_size_bytes: u64,
    /// The number of look-ups that found their id, since this member started.
    pub hits: u64,
    /// The number of look-ups that did not.
    pub misses: u64,
}

/// What keeps a member from accepting every write as the leader, from the least to the most severe.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize, thiserror::Error,
)]
pub enum Impediment {
    /// It refuses writes that create something.
    #[error("is low on disk space")]
    LowDiskSpace,
    /// It refuses every id that it cannot look up.
    #[error("has an incomplete archive")]
    IncompleteArchive,
    /// It is about to stop.
    #[error("is shutting down")]
    ShuttingDown,
}
