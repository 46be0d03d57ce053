//! The results and errors that the replica's operations return to `node`.

use holdfast_model::{Reply, Seq};

use crate::types::Member;

/// The result of commands that were committed and applied.
#[derive(Debug, Clone)]
pub struct Submitted {
    /// One reply per request, in request order.
    pub replies: Vec<Reply>,
    /// The last applied movement at the time of the response.
    pub applied_seq: Seq,
}

/// Why submitted commands were not applied, or are not known to have been.
#[derive(Debug, Clone, thiserror::Error)]
pub enum SubmitError {
    /// Another member is the leader. Nothing was applied.
    #[error("this member is not the leader")]
    NotLeader {
        /// The current leader.
        leader: Member,
    },
    /// No leader accepted the commands before the deadline. Nothing was applied.
    #[error("no leader accepted the request in time: a majority of the members is needed")]
    NoLeader,
    /// The proposal queue is full. Nothing was applied.
    #[error("overloaded: {queued} commands are queued")]
    Overloaded {
        /// The number of queued commands.
        queued: usize,
    },
    /// The commands were proposed and may or may not be committed. Retry with the same id or idempotency key.
    #[error("the outcome is not known: retry with the same id or idempotency key")]
    OutcomeUnknown,
    /// This member has stopped. Nothing was applied.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why a linearizable read failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ReadError {
    /// No leader supplied a read index, or this member did not reach it, before the deadline.
    #[error("no leader: a majority of the members is needed")]
    NoLeader,
    /// This member has stopped.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why an admin operation failed, or is not known to have succeeded.
#[derive(Debug, Clone, thiserror::Error)]
pub enum AdminError {
    /// Another member is the leader. Nothing was changed.
    #[error("this member is not the leader")]
    NotLeader {
        /// The current leader.
        leader: Member,
    },
    /// The cluster has no leader, or the leader has no quorum.
    #[error("no leader: a majority of the members is needed")]
    NoLeader,
    /// The requested change is invalid, for the given reason.
    #[error("{0}")]
    Invalid(String),
    /// The model version is lower than the current one, or not every member supports it. The message says which.
    #[error("{0}")]
    ModelVersion(String),
    /// Another membership change is in progress.
    #[error("another membership change is in progress")]
    InProgress,
    /// Other members are still fetching movements that only the member being removed may have.
    #[error("{0}")]
    LedgerNeeded(String),
    /// The operation was started and may or may not take effect.
    #[error("the outcome is not known")]
    OutcomeUnknown,
    /// This member has stopped.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why a replica did not start, as one line that says what to do.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct StartError(pub String);

/// Why a ledger operation failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum LedgerError {
    /// The requested records have been trimmed.
    #[error("the ledger starts at {oldest}")]
    Compacted {
        /// The oldest sequence number that is retained.
        oldest: Seq,
    },
    /// Movements are missing here and are being fetched from other members.
    #[error("movements after {after} and up to {upto} are being fetched from other members")]
    Rebuilding {
        /// The last sequence number before the gap.
        after: Seq,
        /// The last sequence number in the gap.
        upto: Seq,
    },
    /// The ledger could not be read or written.
    #[error("the ledger cannot be read or written: {0}")]
    Damaged(String),
    /// The ledger's disk is full. The ledger is intact but unavailable, and this member stops at the next command.
    #[error("the ledger cannot be read or written: {0}")]
    Full(String),
}
