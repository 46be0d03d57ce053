//! Deliberate bugs that prove that the simulator can find them. This module is compiled only with the `planted-bugs` feature, which
//! only the simulator's own test enables.

use std::cell::Cell;

/// A deliberate bug that a test can activate to check that the simulator detects it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bug {
    /// Planted bug: the log acknowledges a batch before its fsync, which it delays until the next batch.
    AcknowledgedBeforeSync,
    /// Planted bug: `apply` executes a request again although its idempotency key is already known.
    DuplicateKeyApplied,
    /// Planted bug: a confirm succeeds on a hold whose deadline has passed.
    ConfirmedAfterExpiry,
    /// Planted bug: a linearizable read skips the read index and trusts the member's own applied state.
    ReadWithoutIndex,
    /// Planted bug: a reservation with several lines silently drops its last line.
    LostLine,
    /// Planted bug: a reservation is refused for lack of stock, although overdue holds reserve that stock and should be expired.
    RefusedForAHoldThatIsOver,
    /// Planted bug: the ledger occasionally skips a sequence number.
    SkippedSequence,
    /// Planted bug: log recovery mistakes corruption at the end of the log for a torn write and truncates it.
    DamageTakenForTorn,
    /// Planted bug: log compaction purges entries up to the newest snapshot, instead of only up to the older retained snapshot.
    PurgedBeyondOlderSnapshot,
    /// Planted bug: a member persists only its first Raft vote, so a restart loses later ones.
    VoteNotDurable,
    /// Planted bug: restoring a snapshot loses the idempotency key table.
    SnapshotForgetsKeys,
    /// Planted bug: the change feed delivers entries that are not committed.
    FeedBeyondCommitted,
    /// Planted bug: `apply` uses the member's wall clock instead of the entry's timestamp.
    WallClockInApply,
    /// Planted bug: the leader derives an entry's timestamp from its wall clock.
    WallClockInStamp,
    /// Planted bug: a restarted member votes immediately, although a leader's lease may still depend on it.
    LeaseForgotten,
    /// Planted bug: a sale that occurred before the latest stock count is subtracted from the counted quantity, which already
    /// reflects it.
    LateSaleSubtractedAfterCount,
    /// Planted bug: paying a deferred order takes its goods off the books while they are still on the shelf.
    DeferredSoldAtPayment,
    /// Planted bug: a return ignores the order's earlier returns.
    ReturnedTwice,
    /// Planted bug: `apply` ignores what the leader found in the archive, so an archived id is taken for new.
    ArchivedIdTakenForNew,
    /// Planted bug: a leader whose archive is incomplete treats an id that it cannot find as new.
    ArchiveGapIgnored,
    /// Planted bug: a fulfillment that occurred before the latest count is subtracted from the counted quantity.
    LateFulfillmentSubtractedAfterCount,
    /// Planted bug: a reversal changes the on-hand quantity although a later count has absorbed its original.
    ReversalAddedAfterCount,
    /// Planted bug: `apply` trusts the node's check of a caller's stores, although the order may have moved since.
    ScopeCheckedOnlyByNode,
    /// Planted bug: a pre-order ignores the units of a delivery that are promised already.
    DeliverySoldTwice,
    /// Planted bug: cancelling a paid order makes a refund due although the caller has waived it.
    RefundAfterChargeback,
    /// Planted bug: a chargeback leaves the refunds of its payment due.
    RefundNotWithdrawn,
    /// Planted bug: an amount is promised from a payment of which a refund without an amount may take everything.
    UnpricedRefundIgnored,
    /// Planted bug: the audit takes an order for unpaid unless its status or a refund of its final payment says otherwise.
    AuditExpectsFinalRefund,
    /// Planted bug: a time outside the years that RFC 3339 allows is accepted, and written in a form that no client can parse.
    TimeBeyondYear9999,
    /// Planted bug: a vote takes four serial fsyncs, and elections neither wait for them nor back off, as in release 0.4.
    ElectionOutrunsDisk,
    /// Planted bug: a leader uses its own wall clock although a majority disagrees with it, as in release 0.4.
    OwnClockTrusted,
    /// Planted bug: members do not compare their histories, so one that has lost writes goes on serving them, as in release 0.6.
    HistoriesNotCompared,
    /// Planted bug: members that grant each other's pre-votes all campaign, as in release 0.6.
    PreVoteTieNotBroken,
    /// Planted bug: the totals of all reporters are added up.
    ReportsAddedUp,
    /// Planted bug: a refund stays due although its goods have left.
    RefundNotHeld,
    /// Planted bug: a book entry that has agreed never gets the movement that a late fact needs.
    AgreedCountStaysUnbooked,
    /// Planted bug: a payment is accepted although a till has sold its goods, as in release 0.5.
    PaidForGoodsThatAreGone,
    /// Planted bug: carts and unpaid orders count against a payment on an oversold row, so it is refunded while its goods are there.
    RefundedForGoodsThatAreThere,
    /// Planted bug: an authorization commits an order although a till has sold its goods, so its capture is kept.
    AuthorizedForGoodsThatAreGone,
    /// Planted bug: an order stays paid although its payment is revoked, so its goods are handed over.
    RevokedOrderStaysPaid,
    /// Planted bug: a capture for less than was authorized leaves the refunds at their amounts.
    RefundsExceedCapture,
    /// Planted bug: the leader refuses a sold-out request after a read index alone, while earlier entries are in flight.
    RefusedAheadOfTheLog,
}

impl Bug {
    /// The planted bugs that the cluster simulation must find. The shelf oracle must find the others.
    pub const ALL: [Self; 24] = [
        Self::RefusedAheadOfTheLog,
        Self::HistoriesNotCompared,
        Self::ElectionOutrunsDisk,
        Self::OwnClockTrusted,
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
        Self::LeaseForgotten,
        Self::LateSaleSubtractedAfterCount,
        Self::DeferredSoldAtPayment,
        Self::ReturnedTwice,
        Self::ArchivedIdTakenForNew,
        Self::ArchiveGapIgnored,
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
