//! Movements: the ledger records that describe changes to stock rows. `apply` emits them, and the ledger and the change feed
//! deliver them to readers.

use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode};
use crate::{
    Actor, ClusterTime, EventId, HoldId, ItemId, MAX_TOTAL, OrderId, Reason, ReceiptKind, Reference, StoreId,
    TransferId, UtcMillis,
};

/// The sequence number of a ledger record. Numbers start at 1, have no gaps and are the same on every member. 0 means "before the
/// first record".
#[derive(
    Debug,
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Encode,
    BorrowDecode,
    Serialize,
    Deserialize,
)]
pub struct Seq(pub u64);

impl Seq {
    /// The next sequence number.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

impl std::fmt::Display for Seq {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

/// The effect of a movement on its row.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, BorrowDecode, Serialize, Deserialize,
)]
pub enum MovementKind {
    /// The row was created with `qty` on hand.
    Created,
    /// `qty` went from available to reserved.
    Reserved,
    /// `qty` that was reserved was sold.
    Confirmed,
    /// `qty` went back from reserved to available.
    Released,
    /// `qty` went back from reserved to available because the hold expired.
    Expired,
    /// The deadline of a hold on `qty` units was extended; no balance changed.
    Extended,
    /// `qty` was sold in a store.
    Sold,
    /// `qty` arrived from outside the chain.
    Received,
    /// Available was corrected by `qty`, which may be negative.
    Adjusted,
    /// On hand was corrected by `qty`, which may be negative or 0: after a count, or to cancel a late sale or receipt that the
    /// latest count already includes.
    Counted,
    /// `qty` left for another store.
    TransferOut,
    /// `qty` arrived from another store, or came back from a cancelled transfer.
    TransferIn,
    /// `qty` that was in transit to this store will never arrive; no balance changed.
    Shortfall,
    /// The safety stock or backorder limit changed; no balance changed.
    Policy,
    /// The row takes no new holds. On a row that is already retired, it means that the row was removed.
    Retired,
    /// A retired row takes holds again; no balance changed.
    Reactivated,
}

impl MovementKind {
    /// The kinds of model versions 1 and 2. The length is part of this constant's released type, so use [`Self::all`] to
    /// include later kinds.
    pub const ALL: [Self; 15] = [
        Self::Created,
        Self::Reserved,
        Self::Confirmed,
        Self::Released,
        Self::Expired,
        Self::Extended,
        Self::Sold,
        Self::Received,
        Self::Adjusted,
        Self::Counted,
        Self::TransferOut,
        Self::TransferIn,
        Self::Shortfall,
        Self::Policy,
        Self::Retired,
    ];

    /// Every kind that this release knows.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().chain([Self::Reactivated])
    }
}

/// A row's sales policy, which makes its sellable quantity smaller or larger than its available quantity.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct Policy {
    /// The number of units that holds and transfers may not take.
    pub safety_stock: u64,
    /// The number of units that holds may reserve before they are in stock.
    pub backorder_limit: u64,
}

impl Policy {
    /// Whether both values are at most `MAX_TOTAL`.
    pub(crate) fn is_possible(self) -> bool {
        self.safety_stock <= MAX_TOTAL && self.backorder_limit <= MAX_TOTAL
    }
}

/// The cause of a movement.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub enum Cause {
    /// A command that concerns only the row.
    Row,
    /// An operation on a hold.
    Hold {
        /// The hold.
        hold: HoldId,
        /// The hold's deadline after the movement, or `None` if it never expires.
        expires_at: Option<ClusterTime>,
        /// The order that the hold belongs to, if any.
        order: Option<OrderId>,
    },
    /// A transfer.
    Transfer {
        /// The transfer.
        transfer: TransferId,
    },
    /// A store event with an id.
    Event {
        /// The store's id for the event.
        event: EventId,
    },
    /// A policy change. It contains the new policy.
    Policy(Policy),
    /// A receipt, or a sale or count with a stated time, booked under model version 3 or later.
    Fact(FactCause),
}

/// What a store reported along with a sale, receipt or count.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FactCause {
    /// The store's id of the event.
    pub event: Option<EventId>,
    /// The stated time. None if no time was stated, or one in the future: then the fact occurred when it was committed.
    pub occurred_at: Option<UtcMillis>,
    /// Where received goods came from; None for a sale or count.
    pub receipt_kind: Option<ReceiptKind>,
    /// Set with `occurred_at`: the latest stated time among the row's earlier changes. It tells a look-up where to stop without
    /// relying on commit times, which can step back.
    pub newest_before: Option<UtcMillis>,
}

impl FactCause {
    /// A cause with the given fields.
    #[must_use]
    pub const fn new(
        event: Option<EventId>,
        occurred_at: Option<UtcMillis>,
        receipt_kind: Option<ReceiptKind>,
        newest_before: Option<UtcMillis>,
    ) -> Self {
        Self { event, occurred_at, receipt_kind, newest_before }
    }
}

/// An immutable record of one change to one stock row, with the resulting balances.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
pub struct Movement {
    /// The sequence number.
    pub seq: Seq,
    /// The commit time, in cluster time.
    pub at: ClusterTime,
    /// The commit time in UTC.
    pub at_utc: UtcMillis,
    /// The effect on the row.
    pub kind: MovementKind,
    /// The store.
    pub store: StoreId,
    /// The item.
    pub item: ItemId,
    /// The quantity. It is negative only where [`MovementKind`] allows it.
    pub qty: i64,
    /// The row's available quantity after the movement.
    pub available: i64,
    /// The row's reserved quantity after the movement.
    pub reserved: u64,
    /// The row's version after the movement.
    pub version: u64,
    /// The sequence number of the row's previous movement, or 0 if this is the first.
    pub prev_seq: Seq,
    /// The cause of the movement.
    pub cause: Cause,
    /// The caller that made the request.
    pub actor: Option<Actor>,
    /// A free-text reason.
    pub reason: Option<Reason>,
    /// A related external document.
    pub reference: Option<Reference>,
}

impl Movement {
    /// The row's on-hand quantity after the movement.
    #[must_use]
    pub const fn on_hand(&self) -> i64 {
        self.available.saturating_add_unsigned(self.reserved)
    }
}
