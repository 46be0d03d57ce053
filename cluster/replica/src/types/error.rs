//! The results and errors that the replica's operations return to `node`.

use holdfast_model::{Explanation, Explanations, Refusal, Reply, Seq};

use crate::types::Member;

/// The result of commands that were committed and applied.
#[derive(Debug, Clone)]
pub struct Submitted {
    /// One reply per request, in request order.
    pub replies: Vec<Reply>,
    /// The sequence number of the last movement applied when the response was built.
    pub applied_seq: Seq,
    /// What the state showed at the time of each refusal.
    pub explanations: Explanations,
}

impl Submitted {
    /// Replies that have no explanations.
    #[must_use]
    pub const fn new(replies: Vec<Reply>, applied_seq: Seq) -> Self {
        Self { replies, applied_seq, explanations: Vec::new() }
    }

    /// The explanation of the reply at `position`, if it has one.
    #[must_use]
    pub fn explanation(&self, position: usize) -> Option<&Explanation> {
        let found = self.explanations.binary_search_by_key(&position, |(position, _)| *position);
        found.ok().map(|index| &self.explanations[index].1)
    }

    /// Inserts the refusals of requests that were not submitted. `verdicts` has `None` for each request that was.
    #[must_use]
    pub fn with_refusals(self, verdicts: impl IntoIterator<Item = Option<Refusal>>) -> Self {
        let mut merged = Self::new(Vec::new(), self.applied_seq);
        let mut replies = self.replies.into_iter().enumerate();
        let mut explanations = self.explanations.into_iter().peekable();
        for verdict in verdicts {
            if let Some(refusal) = verdict {
                merged.replies.push(Reply { result: Err(refusal), seq: Seq(0), replayed: false });
            } else if let Some((position, reply)) = replies.next() {
                let own = explanations.next_if(|(of, _)| *of == position);
                merged.explanations.extend(own.map(|(_, it)| (merged.replies.len(), it)));
                merged.replies.push(reply);
            }
        }
        merged
    }

    /// Replaces the replies at `positions`, which ascend, with those of a retry of their requests.
    pub fn replace(&mut self, positions: &[usize], retried: Self) {
        self.applied_seq = retried.applied_seq;
        for (&position, reply) in positions.iter().zip(retried.replies) {
            self.replies[position] = reply;
        }
        self.explanations.retain(|(position, _)| positions.binary_search(position).is_err());
        self.explanations.extend(retried.explanations.into_iter().map(|(index, it)| (positions[index], it)));
        self.explanations.sort_by_key(|(position, _)| *position);
    }
}

/// Why submitted commands were not applied, or are not known to have been.
#[derive(Debug, Clone, thiserror::Error)]
pub enum SubmitError {
    /// Another member is the leader. Nothing was applied.
    #[error("this member is not the leader")]
    NotLeader {
        /// The current leader, to which the caller should resubmit the commands.
        leader: Member,
    },
    /// No leader accepted the commands before the deadline. Nothing was applied.
    #[error("no leader accepted the request in time: a majority of the members is needed")]
    NoLeader,
    /// The proposal queue is full. Nothing was applied.
    #[error("overloaded: {queued} commands are queued")]
    Overloaded {
        /// The number of commands that were waiting in the proposal queue.
        queued: usize,
    },
    /// The leader could not tell whether the commands' ids are archived. Nothing was applied.
    #[error(transparent)]
    Archive(ArchiveError),
    /// The commands were proposed and may or may not be committed. Retry with the same id or idempotency key.
    #[error("the outcome is not known: retry with the same id or idempotency key")]
    OutcomeUnknown,
    /// This member has stopped, for the given reason. Nothing was applied.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why a linearizable read failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum ReadError {
    /// The deadline passed before a leader supplied a read index and this member applied the log up to it.
    #[error("no leader: a majority of the members is needed")]
    NoLeader,
    /// This member has stopped, for the given reason, and no longer serves linearizable reads.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// Why an admin operation failed, or is not known to have succeeded.
#[derive(Debug, Clone, thiserror::Error)]
pub enum AdminError {
    /// Another member is the leader. Nothing was changed.
    #[error("this member is not the leader")]
    NotLeader {
        /// The current leader, to which the caller should send the operation.
        leader: Member,
    },
    /// The cluster has no leader, or the leader has no quorum.
    #[error("no leader: a majority of the members is needed")]
    NoLeader,
    /// The requested change is invalid, for the given reason.
    #[error("{0}")]
    Invalid(String),
    /// The requested model version (version of the state machine's rules) is lower than the current one, or not every member
    /// supports it. The message says which.
    #[error("{0}")]
    ModelVersion(String),
    /// Too few of the current or the resulting voters respond for the membership to change. Nothing was changed.
    #[error("{0}")]
    NoMajority(String),
    /// Another membership change is in progress.
    #[error("another membership change is in progress")]
    InProgress,
    /// The member cannot be removed yet, because other members are still fetching ledger records of which it may have the only copy.
    #[error("{0}")]
    LedgerNeeded(String),
    /// The snapshot would not load and was discarded.
    #[error("{0}")]
    SnapshotCheck(String),
    /// The operation was started and may or may not take effect.
    #[error("the outcome is not known")]
    OutcomeUnknown,
    /// This member has stopped, for the given reason, and no longer performs admin operations.
    #[error("this member has stopped: {0}")]
    Stopped(String),
}

/// The error from a replica that failed to start: a one-line message that tells the operator what to do.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct StartError(pub String);

/// Why a ledger operation failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum LedgerError {
    /// The requested records have been trimmed from the start of the ledger.
    #[error("the ledger starts at {oldest}")]
    Compacted {
        /// The oldest sequence number that is retained.
        oldest: Seq,
    },
    /// The requested movements fall in a gap in this member's ledger, which is being filled from other members.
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

/// Why an id could not be looked up in the archive.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ArchiveError {
    /// This member is still fetching or indexing records.
    #[error("this member's archive is catching up: it has indexed {indexed} of {needed} records")]
    CatchingUp {
        /// The position that the index has reached.
        indexed: Seq,
        /// The position that the look-up needs.
        needed: Seq,
    },
    /// No member has these records, and no operator has accepted their loss.
    #[error(
        "archived records {first} to {last} are lost on every member: restore a backup, or accept the loss with `holdfast cluster accept-archive-loss`"
    )]
    Lost {
        /// The position of the first lost record.
        first: Seq,
        /// The position of the last lost record.
        last: Seq,
    },
    /// The archive or its index could not be read, for the given reason.
    #[error("the archive cannot be read: {0}")]
    Unreadable(String),
    /// The archived records that a batch names do not fit into one log entry.
    #[error("the batch names more than {limit_bytes} bytes of archived records: split it")]
    TooLarge {
        /// The most bytes of archived records in one entry.
        limit_bytes: usize,
    },
}

impl ArchiveError {
    /// Whether the look-up may succeed in a moment, without any change by the caller or an operator.
    #[must_use]
    pub const fn is_transient(&self) -> bool {
        matches!(self, Self::CatchingUp { .. } | Self::Unreadable(_))
    }
}

impl From<LedgerError> for ArchiveError {
    fn from(error: LedgerError) -> Self {
        Self::Unreadable(match error {
            LedgerError::Damaged(why) | LedgerError::Full(why) => why,
            LedgerError::Compacted { oldest } => format!("it starts at record {oldest}"),
            LedgerError::Rebuilding { after, upto } => {
                format!("records after {after} and up to {upto} are being fetched from other members")
            }
        })
    }
}
