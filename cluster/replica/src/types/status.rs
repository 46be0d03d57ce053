//! The status report of a replica, which `node` serves to operators.

use holdfast_model::{Digest, Seq};

use crate::types::Member;

/// A member's role in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// Orders commands and replicates the log.
    Leader,
    /// Replicates the leader's log and votes in elections.
    Follower,
    /// Replicates the leader's log but does not vote.
    Learner,
    /// Is campaigning in an election.
    Candidate,
    /// Is waiting to bootstrap or join a cluster.
    Waiting,
    /// No longer participates. [`Status::stopped`] has the reason.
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
    /// The cluster's id, once there is one.
    pub cluster_id: Option<String>,
    /// The feed's epoch. It identifies the cluster's history and changes when that history is replaced.
    pub epoch: String,
    /// This member.
    pub me: Member,
    /// This member's role.
    pub role: Role,
    /// Raft term.
    pub term: u64,
    /// The current leader, if known.
    pub leader: Option<Member>,
    /// The last index removed by log compaction. A member that is further behind is sent a snapshot.
    pub purged_index: u64,
    /// Last index in the log.
    pub last_log_index: u64,
    /// Last index applied.
    pub applied_index: u64,
    /// Last movement applied.
    pub applied_seq: Seq,
    /// Index of the newest durable snapshot.
    pub snapshot_index: u64,
    /// Bytes of the log on disk.
    pub log_size_bytes: u64,
    /// Bytes of the newest snapshot.
    pub snapshot_size_bytes: u64,
    /// Bytes of the ledger on disk.
    pub ledger_size_bytes: u64,
    /// Digest of the state at `applied_index`.
    pub digest: Digest,
    /// All voters and learners.
    pub members: Vec<MemberStatus>,
    /// Commands waiting to be proposed.
    pub queued: usize,
    /// The reason why the replica stopped, if it has.
    pub stopped: Option<String>,
}
