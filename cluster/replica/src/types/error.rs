//! What a replica answers when it does not do what it is asked.

use holdfast_model::{Reply, Seq};

use crate::types::Member;

/// Commands that were applied.
#[derive(Debug, Clone)]
pub struct Submitted {
    /// One for each request, in order.
    pub replies: Vec<Reply>,
    /// The last movement applied when they were answered.
    pub applied_seq: Seq,
}

/// Why commands were not applied, or not known to be.
#[derive(Debug, Clone, thiserror::Error)]
pub enum SubmitError {
    /// Another member leads; nothing was done.
    #[error("this member is not the leader")]
    NotLeader {
        /// Who does.
        leader: Member,
    },
    /// Nobody leads, and nobody did before the deadline; nothing was done.
    #[error("no leader accepted the request in time: a majority of the members is needed")]
    NoLeader,
    /// Too many commands wait already; nothing was done.
    #[error("overloaded: {queued} commands are queued")]
    Overloaded {
        /// How many wait.
        queued: usize,
    },
    /// The commands were handed to the log and their fate is not known: repeat with the same id or key.
    #[error("the outcome is not known: retry with the same id or idempotency key")]
    OutcomeUnknown,
    /// This member has stopped; nothing was done.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why an up-to-date read could not be had.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ReadError {
    /// Nobody leads, and nobody did before the deadline.
    #[error("no leader: a majority of the members is needed")]
    NoLeader,
    /// This member has stopped.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why a change of the cluster was not made, or not known to be.
#[derive(Debug, Clone, thiserror::Error)]
pub enum AdminError {
    /// Another member leads; nothing was done.
    #[error("this member is not the leader")]
    NotLeader {
        /// Who does.
        leader: Member,
    },
    /// Nobody leads.
    #[error("no leader: a majority of the members is needed")]
    NoLeader,
    /// It makes no sense, in words.
    #[error("{0}")]
    Invalid(String),
    /// Not every member knows rules of that version, or they were left behind; in words.
    #[error("{0}")]
    ModelVersion(String),
    /// Another change of members is under way.
    #[error("another membership change is in progress")]
    InProgress,
    /// Other members are still fetching movements that the one which is to go may have alone; in words.
    #[error("{0}")]
    LedgerNeeded(String),
    /// It was handed on, and its fate is not known.
    #[error("the outcome is not known")]
    OutcomeUnknown,
    /// This member has stopped.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why a replica did not start. Each is one line that says what to do.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct StartError(pub String);

/// Why the ledger did not answer.
#[derive(Debug, Clone, thiserror::Error)]
pub enum LedgerError {
    /// It no longer reaches back that far.
    #[error("the ledger starts at {oldest}")]
    Compacted {
        /// The oldest sequence that is kept.
        oldest: Seq,
    },
    /// Movements are missing here and are being fetched from other members.
    #[error("movements after {after} and up to {upto} are being fetched from other members")]
    Rebuilding {
        /// The last one before those that are missing.
        after: Seq,
        /// The last one that is missing.
        upto: Seq,
    },
    /// It could not be read or written.
    #[error("the ledger cannot be read or written: {0}")]
    Damaged(String),
    /// Its disk is full. It is whole, but not to be had any more: this member stops with the next command.
    #[error("the ledger cannot be read or written: {0}")]
    Full(String),
}
