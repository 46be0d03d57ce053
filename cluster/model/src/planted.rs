//! Deliberate bugs that prove that the simulator can find them. This module is compiled only with the `planted-bugs` feature, which
//! only the simulator's own test enables.

use std::cell::Cell;

/// A planted bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// The log acknowledges a batch before its fsync, which it delays until the next batch.
    AcknowledgedBeforeSync,
    /// A request with a known idempotency key is applied again.
    DuplicateKeyApplied,
    /// An overdue hold is confirmed.
    ConfirmedAfterExpiry,
    /// A linearizable read skips the read index and trusts the member's own applied state.
    ReadWithoutIndex,
    /// The last line of a hold is lost.
    LostLine,
    /// A reservation is refused for stock that only overdue holds reserve.
    RefusedForAHoldThatIsOver,
    /// A sequence number is occasionally skipped.
    SkippedSequence,
    /// Corruption at the end of the log is truncated as if it were a torn write.
    DamageTakenForTorn,
    /// Log compaction purges up to the newest snapshot instead of the older one.
    PurgedBeyondOlderSnapshot,
    /// Only the first vote is persisted.
    VoteNotDurable,
    /// Restoring a snapshot loses the idempotency key table.
    SnapshotForgetsKeys,
    /// The change feed delivers entries that are not committed.
    FeedBeyondCommitted,
    /// `apply` uses the member's wall clock instead of the entry's timestamp.
    WallClockInApply,
    /// The leader derives an entry's timestamp from its wall clock.
    WallClockInStamp,
    /// A restarted leader resumes leadership in its old term.
    LeaderRestored,
    /// A restarted member votes immediately, although a leader's lease may still depend on it.
    LeaseForgotten,
    /// A sale that occurred before the latest count is subtracted from that count.
    LateSaleSubtractedAfterCount,
}

impl Bug {
    /// Every planted bug.
    pub const ALL: [Self; 17] = [
        Self::AcknowledgedBeforeSync,
        Self::DuplicateKeyApplied,
        Self::ConfirmedAfterExpiry,
        Self::ReadWithoutIndex,
        Self::LostLine,
        Self::RefusedForAHoldThatIsOver,
        Self::SkippedSequence,
        Self::DamageTakenForTorn,
        Self::PurgedBeyondOlderSnapshot,
        Self::VoteNotDurable,
        Self::SnapshotForgetsKeys,
        Self::FeedBeyondCommitted,
        Self::WallClockInApply,
        Self::WallClockInStamp,
        Self::LeaderRestored,
        Self::LeaseForgotten,
        Self::LateSaleSubtractedAfterCount,
    ];
}

thread_local! {
    static PLANTED: Cell<Option<Bug>> = const { Cell::new(None) };
}

/// Activates `bug` on the current thread, replacing any earlier one.
pub fn plant(bug: Option<Bug>) {
    PLANTED.set(bug);
}

/// Whether `bug` is active on the current thread.
#[must_use]
pub fn is(bug: Bug) -> bool {
    PLANTED.get() == Some(bug)
}
