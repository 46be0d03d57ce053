//! Movements: the ledger records that describe changes to stock rows. `apply` emits them, and the ledger and the change feed
//! deliver them to readers.

use serde::{Deserialize, Serialize};

use crate::codec::{BorrowDecode, Encode, without_detail};
use crate::types::replies::detail::MovementExtension;
use crate::{
    Actor, ClusterTime, EventId, HoldId, ItemId, MAX_TOTAL, MovementDetail, OrderId, Reason, ReasonCode,
    ReceiptKind, Reference, Reversal, SignalBasis, Signals, StoreId, TransferId, UtcMillis,
};

/// The reason of the correction that cancels a change which the row's latest count already includes.
pub(crate) const ALREADY_COUNTED: &str =
    "the previous movement occurred before the latest count, which includes it";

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
    /// A hold reserved `qty` units, which moved from available to reserved.
    Reserved,
    /// A hold was confirmed or an order was fulfilled, which sold `qty` reserved units.
    Confirmed,
    /// A hold released `qty` units, which moved from reserved back to available.
    Released,
    /// A hold expired, which moved `qty` units from reserved back to available.
    Expired,
    /// The deadline of a hold on `qty` units was extended; no balance changed.
    Extended,
    /// A store reported a sale of `qty` units that did not go through a hold.
    Sold,
    /// `qty` units arrived as a supplier's delivery or a customer's return.
    Received,
    /// The available quantity was adjusted by `qty`, which may be negative.
    Adjusted,
    /// The on-hand quantity was corrected by `qty`, which may be negative or 0. This follows a stock count, or cancels a late change
    /// that the latest count already includes.
    Counted,
    /// `qty` units were shipped to another store.
    TransferOut,
    /// `qty` arrived from another store, or came back from a cancelled transfer.
    TransferIn,
    /// `qty` that was in transit to this store will never arrive; no balance changed.
    Shortfall,
    /// The safety stock, backorder limit or low-stock level changed; no balance changed.
    Policy,
    /// The row was retired and accepts no new holds. On a row that is already retired, this kind means that the row was removed.
    Retired,
    /// A retired row was reactivated and accepts new holds again; no balance changed.
    Reactivated,
    /// A payment committed `qty` reserved units, which stay on hand until they are fulfilled; no balance changed.
    Committed,
    /// `qty` units were blocked, and moved from available to reserved.
    Blocked,
    /// `qty` blocked units were written off. They left the on-hand quantity as an adjustment, not as a sale.
    WrittenOff,
    /// A delivery of `qty` units was announced, or withdrawn if `qty` is negative; no balance changed.
    Expected,
    /// An earlier movement never happened. `qty` is the change to the on-hand quantity, and may be negative.
    Reversed,
}

impl MovementKind {
    /// The movement kinds of model versions 1 and 2. The array's length is part of the released API and cannot grow, so use
    /// [`Self::all`] to include later kinds.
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

    /// All movement kinds that this release supports.
    pub fn all() -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().chain([
            Self::Reactivated,
            Self::Committed,
            Self::Blocked,
            Self::WrittenOff,
            Self::Expected,
            Self::Reversed,
        ])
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
    /// The movement came from a command on the row itself, with no hold, transfer or store event involved.
    Row,
    /// The movement came from an operation on a hold.
    Hold {
        /// The hold that caused the movement.
        hold: HoldId,
        /// The hold's deadline after the movement, or `None` if it never expires.
        expires_at: Option<ClusterTime>,
        /// The order that the hold belongs to, if any.
        order: Option<OrderId>,
    },
    /// The movement came from a transfer between two stores.
    Transfer {
        /// The transfer that caused the movement.
        transfer: TransferId,
    },
    /// The movement came from a sale, receipt or count that a store reported with an event id.
    Event {
        /// The id that the store assigned to the event.
        event: EventId,
    },
    /// The movement came from a change of the row's policy. Contains the new policy.
    Policy(Policy),
    /// The movement came from a receipt, or from a sale or count with a stated time. Used from model version 3 on.
    Fact(FactCause),
}

/// The details that a store reported with a sale, receipt or stock count, as recorded on the resulting movement.
#[derive(Debug, Clone, PartialEq, Eq, Encode, BorrowDecode, Serialize, Deserialize)]
#[non_exhaustive]
pub struct FactCause {
    /// The id that the store assigned to this event, if it sent one.
    pub event: Option<EventId>,
    /// When the fact occurred according to the store. `None` if the store stated no time or a future one; the fact then counts as
    /// having occurred when it was committed.
    pub occurred_at: Option<UtcMillis>,
    /// Where received goods came from; None for a sale or count.
    pub receipt_kind: Option<ReceiptKind>,
    /// The latest store-reported time among the row's earlier sales and receipts, set only together with `occurred_at`. When the
    /// leader reads the row's movements backwards for a past stock count, this tells it where to stop. Commit times cannot, because
    /// they can go backwards.
    pub newest_before: Option<UtcMillis>,
}

impl FactCause {
    /// Creates a cause from all of its fields. Other crates need this because the struct is non-exhaustive.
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
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Movement {
    /// The movement's position in the ledger.
    pub seq: Seq,
    /// The commit time, in cluster time.
    pub at: ClusterTime,
    /// The commit time in UTC.
    pub at_utc: UtcMillis,
    /// The type of change that the movement made to the row.
    pub kind: MovementKind,
    /// The store whose stock row changed.
    pub store: StoreId,
    /// The item whose stock row changed.
    pub item: ItemId,
    /// The number of units that the movement concerns. It is negative only where [`MovementKind`] allows it.
    pub qty: i64,
    /// The row's available quantity after the movement.
    pub available: i64,
    /// The row's reserved quantity after the movement.
    pub reserved: u64,
    /// The row's version after the movement.
    pub version: u64,
    /// The sequence number of the row's previous movement, or 0 if this is the first.
    pub prev_seq: Seq,
    /// The hold, transfer, store event or other operation that caused the movement.
    pub cause: Cause,
    /// The caller that made the request.
    pub actor: Option<Actor>,
    /// A free-text reason for the change.
    pub reason: Option<Reason>,
    /// A reference to the external document behind the change, such as a delivery note.
    pub reference: Option<Reference>,
    /// Further balances, stock signals and goods in transit. `None` stands for the default of each.
    #[serde(skip)]
    pub detail: Option<Box<MovementDetail>>,
}

without_detail!(Movement {
    seq,
    at,
    at_utc,
    kind,
    store,
    item,
    qty,
    available,
    reserved,
    version,
    prev_seq,
    cause,
    actor,
    reason,
    reference,
});

impl Movement {
    /// The thresholds that the movement's command took the row across.
    #[must_use]
    pub fn signals(&self) -> Signals {
        self.detail.as_ref().map_or_default(|detail| detail.signals)
    }

    /// The event and time that were reported with the movement, if any.
    #[must_use]
    pub fn fact(&self) -> Option<&FactCause> {
        if let Cause::Fact(fact) = &self.cause { Some(fact) } else { self.extension()?.fact.as_ref() }
    }

    /// The id of the store event that caused the movement, if any.
    #[must_use]
    pub fn event(&self) -> Option<&EventId> {
        if let Cause::Event { event } = &self.cause { Some(event) } else { self.fact()?.event.as_ref() }
    }

    /// For a [`MovementKind::Reversed`] movement, what it reverses.
    #[must_use]
    pub fn reversal(&self) -> Option<Reversal> {
        self.extension()?.reversal
    }

    /// The change in physical stock that the movement represents. It is 0 for opening stock and count corrections, which only change
    /// the records.
    #[must_use]
    pub const fn goods_moved(&self) -> i64 {
        match self.kind {
            MovementKind::Reversed if self.withdraws_count() => 0,
            MovementKind::Received
            | MovementKind::Adjusted
            | MovementKind::TransferIn
            | MovementKind::Reversed => self.qty,
            MovementKind::Sold
            | MovementKind::Confirmed
            | MovementKind::TransferOut
            | MovementKind::WrittenOff => self.qty.saturating_neg(),
            MovementKind::Created
            | MovementKind::Counted
            | MovementKind::Reserved
            | MovementKind::Released
            | MovementKind::Expired
            | MovementKind::Extended
            | MovementKind::Shortfall
            | MovementKind::Policy
            | MovementKind::Retired
            | MovementKind::Reactivated
            | MovementKind::Committed
            | MovementKind::Blocked
            | MovementKind::Expected => 0,
        }
    }

    /// Whether this is the reversal of a count.
    #[must_use]
    pub const fn withdraws_count(&self) -> bool {
        let Some(detail) = &self.detail else { return false };
        let Some(extension) = &detail.extension else { return false };
        matches!(extension.reversal, Some(Reversal { kind: MovementKind::Counted, .. }))
    }

    /// Whether this `Counted` movement is not a real count, but the correction that offsets a late event which a count already includes.
    #[must_use]
    pub fn is_already_counted_correction(&self) -> bool {
        if let Some(tagged) = self.tagged() {
            return tagged.reason_code == Some(ReasonCode::AlreadyCounted);
        }
        // Before model version 8 there are no reason codes, and only the text of the reason tells.
        (self.kind, &self.cause) == (MovementKind::Counted, &Cause::Row)
            && self.reason.as_ref().is_some_and(|reason| reason.as_str() == ALREADY_COUNTED)
    }

    /// Stores a store event's id and time: in `cause` if that is free, and in the extension if it names a hold, transfer or the like.
    pub(crate) fn set_fact(&mut self, fact: FactCause) {
        match &mut self.cause {
            Cause::Row => self.cause = Cause::Fact(fact),
            Cause::Fact(known) => *known = FactCause { receipt_kind: known.receipt_kind, ..fact },
            Cause::Hold { .. } | Cause::Transfer { .. } | Cause::Event { .. } | Cause::Policy(_) => {
                self.extension_mut().fact = Some(fact);
            }
        }
    }

    /// The row's pre-ordered units after the movement.
    #[must_use]
    pub fn preordered(&self) -> u64 {
        self.extension().map_or(0, |extension| extension.promises.0)
    }

    /// The quantity that the row's signals follow after the movement.
    #[must_use]
    pub fn signal_basis(&self) -> SignalBasis {
        self.extension().map_or_default(|extension| extension.promises.1)
    }

    pub(crate) fn planned_buffer(&self) -> u64 {
        self.extension().map_or(0, |extension| extension.planned_buffer)
    }

    /// The pre-ordered units that this movement's goods have supplied.
    pub(crate) fn supplied_preorders(&self) -> u64 {
        self.extension().map_or(0, |extension| extension.supplied)
    }

    pub(crate) fn add_supplied_preorders(&mut self, units: u64) {
        self.extension_mut().supplied += units;
    }

    pub(crate) fn set_promises(&mut self, preordered: u64, basis: SignalBasis) {
        self.extension_mut().promises = (preordered, basis);
    }

    pub(crate) fn set_reversal(&mut self, reversal: Reversal) {
        self.extension_mut().reversal = Some(reversal);
    }

    fn extension(&self) -> Option<&MovementExtension> {
        self.detail.as_ref()?.extension.as_deref()
    }

    fn extension_mut(&mut self) -> &mut MovementExtension {
        self.detail.get_or_insert_default().extension.get_or_insert_default()
    }

    /// The row's on-hand quantity after the movement.
    #[must_use]
    pub const fn on_hand(&self) -> i64 {
        self.available.saturating_add_unsigned(self.reserved)
    }
}
