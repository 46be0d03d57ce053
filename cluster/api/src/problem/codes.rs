//! The error codes that operations of several resources share.

use crate::problem::ErrorCode as Code;

/// Error codes of a reservation.
pub const RESERVE: &[Code] = &[
    Code::UnknownItem,
    Code::ItemRetired,
    Code::InsufficientStock,
    Code::StoreSilent,
    Code::HoldExists,
    Code::NoLines,
    Code::TooManyLines,
    Code::TtlOutOfRange,
    Code::QuantityOutOfRange,
];

/// Error codes of lines that name a group.
pub const SOURCE: &[Code] = &[Code::UnknownGroup, Code::TooManyPairs];

/// Error codes of a ledger read.
pub const LEDGER: &[Code] =
    &[Code::CursorCompacted, Code::SeqAhead, Code::LedgerRebuilding, Code::LedgerDamaged];

/// Error codes of confirming a hold.
pub const CONFIRM: &[Code] = &[
    Code::UnknownHold,
    Code::UnknownItem,
    Code::ItemRetired,
    Code::HoldExpired,
    Code::HoldReleased,
    Code::HoldConfirmed,
    Code::HoldOfOrder,
    Code::HoldIsBlock,
    Code::ExceedsHold,
    Code::InsufficientStock,
    Code::StockBlocked,
    Code::IdempotencyKeyRequired,
    Code::NoLines,
    Code::TooManyLines,
    Code::QuantityOutOfRange,
];

/// Error codes of releasing a hold.
pub const RELEASE: &[Code] = &[
    Code::UnknownHold,
    Code::HoldExpired,
    Code::HoldReleased,
    Code::HoldConfirmed,
    Code::HoldOfOrder,
    Code::HoldIsBlock,
    Code::ExceedsHold,
    Code::IdempotencyKeyRequired,
    Code::NoLines,
    Code::TooManyLines,
    Code::QuantityOutOfRange,
];

/// Error codes of a request that changes or takes over an open hold.
pub const CART: &[Code] = &[
    Code::UnknownHold,
    Code::HoldExpired,
    Code::HoldReleased,
    Code::HoldConfirmed,
    Code::HoldOfOrder,
    Code::HoldIsBlock,
];
