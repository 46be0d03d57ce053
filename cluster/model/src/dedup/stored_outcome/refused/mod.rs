//! The stored form of a refusal. `pack` converts a [`Refusal`] to it, and `unpack` rebuilds that for a retry.

mod pack;
mod unpack;

use serde::{Deserialize, Serialize};

use super::parts::{FirstLine, Id, Int, Lines, Rest, RowPosition, Rows};
use crate::{
    Currency, HoldStatus, Irreversible, OrderStatus, PaymentState, Refusal, Setting, TransferStatus,
};

/// The compact form in which the dedup table stores a refusal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refused {
    UnknownItem(Rows),
    ItemRetired(Rows),
    SkuExists {
        current_version: Int,
    },
    InsufficientStock(Lines),
    /// `InsufficientStock` for a confirm of a whole hold. Such a command lists no lines, so the requested quantity is stored here.
    WholeInsufficientStock {
        row: RowPosition,
        requested: Int,
        available: Int,
        rest: Rest,
    },
    UnknownHold {
        hold: Id,
    },
    HoldExists {
        hold: Id,
        state: HoldStatus,
    },
    HoldExpired {
        hold: Id,
    },
    HoldReleased {
        hold: Id,
    },
    HoldConfirmed {
        hold: Id,
    },
    ExceedsHold(Lines),
    HoldOfOrder {
        order: Id,
    },
    UnknownOrder {
        order: Id,
    },
    OrderExists {
        order: Id,
        state: OrderStatus,
    },
    OrderConflict {
        order: Id,
        state: OrderStatus,
    },
    UnknownPayment,
    PaymentExists {
        state: PaymentState,
    },
    RefundNotDue {
        state: PaymentState,
    },
    TooManyPayments {
        limit: Int,
    },
    NoLines,
    TooManyLines {
        got: Int,
        limit: Int,
    },
    TtlOutOfRange {
        max_ms: Int,
    },
    QuantityOutOfRange {
        row: Option<RowPosition>,
    },
    BelowZero {
        available: Int,
    },
    VersionConflict {
        current_version: Int,
    },
    CursorCompacted {
        oldest: Int,
    },
    SeqAhead {
        last: Int,
    },
    UnknownTransfer {
        transfer: Id,
    },
    TransferExists {
        transfer: Id,
        state: TransferStatus,
    },
    OverReceipt {
        transfer: Id,
        remaining: Int,
    },
    TransferConflict {
        transfer: Id,
        state: TransferStatus,
        received: Int,
    },
    SameStore,
    NotEmpty {
        on_hand: Int,
        reserved: Int,
        in_transit: Int,
    },
    EventExists,
    EventTooOld {
        window_ms: Int,
    },
    UnknownSubscription {
        subscription: Id,
    },
    SubscriptionExists {
        subscription: Id,
    },
    UnknownDeadLetter {
        letter: Id,
    },
    DeadLetterExists {
        letter: Id,
    },
    DeadLetterTooLarge {
        limit_bytes: Int,
    },
    SettingOutOfRange {
        setting: Setting,
        min: Int,
        max: Int,
    },
    ModelVersion {
        current: Int,
        supported: Int,
    },
    UnknownApiKey,
    ApiKeyExists,
    TooManyStores {
        limit: Int,
    },
    /// The position of the first line that names the group. A command that deletes a group has no lines.
    UnknownGroup {
        line: Int,
    },
    GroupSize {
        got: Int,
    },
    TooManyPairs {
        got: Int,
    },
    Unsourced(Lines),
    HoldIsBlock {
        hold: Id,
    },
    NotABlock {
        hold: Id,
    },
    ExceedsOrder(Lines),
    OverReturn(Lines),
    /// The items are not stored, because the command need not name them.
    TotalsChanged {
        items: Int,
    },
    PartExists,
    UnknownRefund,
    RefundExceedsPayment {
        remaining: Int,
        currency: Currency,
    },
    OrderHistoryFull,
    StockBlocked(FirstLine),
    WriteOffBelowZero(FirstLine),
    /// `ExceedsHold` for a transfer from a block.
    ExceedsBlock(Id, Int),
    HoldChanged(Id),
    OpenQtyChanged(Int),
    RefundsMixed(Int, Currency, bool),
    NotReversible(Irreversible),
    AlreadyReversed,
    PicksChanged(Int),
    /// `PaymentExists`, or without a state `UnknownPayment`, for the payment at this position of the `charged_back` option.
    Chargeback(Int, Option<PaymentState>),
    /// `UnknownGroup` for the group of the `rerouting` option.
    UnknownReroutingGroup,
    /// `InsufficientStock` for a row to which a group or a kit has added units.
    BoundInsufficientStock(FirstLine),
    /// A refusal that has no compact form, such as one that names a store or an item which its command does not.
    Verbatim(Box<Refusal>),
    /// The refusal of a launch, with the part of its line that the line's encoding omits.
    Launch(Box<(crate::UnsourcedLine, Option<Box<crate::LaunchRefusal>>)>),
}
